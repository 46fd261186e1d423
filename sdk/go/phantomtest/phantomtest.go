// Package phantomtest runs a test over many seeds, against a phantomd --faults of its own.
//
//	err := phantomtest.ForSeeds(t.Context(), 200, func(ctx context.Context, world *phantomtest.World) error {
//		if _, err := world.Conn.Exec(ctx, schema); err != nil {
//			return err
//		}
//		if _, err := world.Run(ctx, pay, pay); err != nil { // side by side, under faults
//			return err
//		}
//		return checkAccounts(ctx, world.Conn)
//	})
//
// The server is the program that the variable PHANTOMD names, or else phantomd in PATH. PHANTOMDB_SEED runs that seed
// alone; PHANTOMDB_SEEDS replaces the count.
package phantomtest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	phantomdb "github.com/phantomdb/phantomdb/sdk/go"
)

// Fault is something that the server does on purpose.
type Fault string

// The faults.
const (
	LateAnswer        Fault = "late_answer"
	DroppedConnection Fault = "dropped_connection"
	Conflict          Fault = "conflict"
	LostAnswer        Fault = "lost_answer"
)

const storyLines = 80

// Scenario is one run of a test. It fails by returning an error.
type Scenario func(context.Context, *World) error

// Client is a part of the program under test.
type Client func(context.Context, *phantomdb.DB) error

// Failure says that a run has gone wrong.
type Failure struct {
	Seed  uint64
	Err   error
	Story []string // the last statements and faults that the server saw
}

func (f *Failure) Error() string {
	command := "go test"
	if !strings.HasSuffix(os.Args[0], ".test") {
		command = strings.Join(os.Args, " ")
	}
	return fmt.Sprintf("seed %d: %v\n  %s\nReplay it: PHANTOMDB_SEED=%[1]d %[4]s", f.Seed, f.Err, strings.Join(f.Story, "\n  "), command)
}

func (f *Failure) Unwrap() error { return f.Err }

// World is one run: an empty database.
type World struct {
	Seed    uint64
	URL     string    // reaches the database without faults
	Conn    *pgx.Conn // a connection to URL
	baseURL string
	clients atomic.Int64
}

// ClientURL is the URL of one more client that meets faults: for an ORM, or another process.
func (w *World) ClientURL() string {
	return fmt.Sprintf("%s%d.%d", w.baseURL, w.Seed, w.clients.Add(1))
}

// Run calls the clients side by side, each with a database of its own that meets faults, and waits for all.
// It returns for each the error that it gave up with, if faults cause such errors; err joins all others.
func (w *World) Run(ctx context.Context, clients ...Client) (gaveUp []error, err error) {
	databases := make([]*phantomdb.DB, len(clients))
	for i := range clients {
		if databases[i], err = phantomdb.Connect(ctx, w.ClientURL()); err != nil {
			return nil, err
		}
		defer databases[i].Close()
	}
	gaveUp = make([]error, len(clients))
	others := make([]error, len(clients))
	var all sync.WaitGroup
	for i, client := range clients {
		all.Go(func() {
			switch err := client(ctx, databases[i]); phantomdb.KindOf(err) {
			case phantomdb.Conflict, phantomdb.Unavailable, phantomdb.UnknownOutcome:
				gaveUp[i] = err
			default:
				others[i] = err
			}
		})
	}
	all.Wait()
	return gaveUp, errors.Join(others...)
}

// Server is a phantomd --faults on a free port and a temporary directory. Tests may share one, one at a time.
type Server struct {
	folder, port string
	process      *exec.Cmd
	ended        chan struct{}
	runs         int
}

// Start starts a server that makes the given faults, or else all. It ends with Close, or with this process.
func Start(faults ...Fault) (*Server, error) {
	folder, err := os.MkdirTemp("", "phantomdb-faults-")
	if err != nil {
		return nil, err
	}
	options := []string{"--data=" + folder + "/data", "--port-file=" + folder + "/port", "--faults=0", "--stop-at-eof",
		"--listen=127.0.0.1:0", "--http", "", "--set=fsync=off", "--log-level=error"}
	for _, fault := range faults {
		options = append(options, "--fault-kinds="+string(fault))
	}
	s := &Server{folder: folder, ended: make(chan struct{})}
	s.process = exec.Command(cmp.Or(os.Getenv("PHANTOMD"), "phantomd"), options...)
	var complaint bytes.Buffer
	s.process.Stderr = &complaint
	if _, err = s.process.StdinPipe(); err == nil {
		err = s.process.Start()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%w: put phantomd in PATH, or name it in PHANTOMD", err), os.RemoveAll(folder))
	}
	go func() {
		_ = s.process.Wait()
		close(s.ended)
	}()
	for deadline := time.After(time.Minute); ; {
		if port, err := os.ReadFile(filepath.Join(folder, "port")); err == nil {
			s.port = strings.TrimSpace(string(port))
			return s, nil
		}
		select {
		case <-time.After(5 * time.Millisecond):
			continue
		case <-s.ended:
		case <-deadline:
		}
		s.Close()
		return nil, fmt.Errorf("phantomd does not start: %s", &complaint)
	}
}

// Close ends the server and removes its directory.
func (s *Server) Close() {
	_ = s.process.Process.Kill()
	<-s.ended
	_ = os.RemoveAll(s.folder)
}

// ForSeeds calls scenario for the seeds 1 to count. The first run that returns an error ends it with a [*Failure].
// If a run panics or calls t.Fatal, the same text goes to standard error.
func (s *Server) ForSeeds(ctx context.Context, count int, scenario Scenario) error {
	first, last, err := seeds(count)
	if err != nil {
		return err
	}
	keeper, err := pgx.Connect(ctx, s.baseURL("postgres")+"off")
	if err != nil {
		return err
	}
	defer keeper.Close(ctx)
	for seed := first; seed <= last; seed++ {
		s.runs++
		name := fmt.Sprint("run_", s.runs)
		if _, err := keeper.Exec(ctx, "create database "+name); err != nil {
			return err
		}
		if err := s.play(ctx, &World{Seed: seed, URL: s.baseURL(name) + "off", baseURL: s.baseURL(name)}, scenario); err != nil {
			return err
		}
		if _, err := keeper.Exec(ctx, "drop database "+name+" with (force)"); err != nil {
			return err
		}
	}
	return nil
}

// ForSeeds is [Server.ForSeeds] on a server of its own.
func ForSeeds(ctx context.Context, count int, scenario Scenario, faults ...Fault) error {
	server, err := Start(faults...)
	if err != nil {
		return err
	}
	defer server.Close()
	return server.ForSeeds(ctx, count, scenario)
}

func (s *Server) play(ctx context.Context, world *World, scenario Scenario) (err error) {
	story := filepath.Join(s.folder, "data", "phantomdb.faults")
	if err := os.Truncate(story, 0); err != nil {
		return err
	}
	if world.Conn, err = pgx.Connect(ctx, world.URL); err != nil {
		return err
	}
	defer world.Conn.Close(ctx)
	failure := func(err error) *Failure {
		text, _ := os.ReadFile(story)
		lines := strings.Split(strings.TrimSpace(string(text)), "\n")
		return &Failure{world.Seed, err, lines[max(0, len(lines)-storyLines):]}
	}
	hasReturned := false
	defer func() {
		if !hasReturned {
			fmt.Fprintln(os.Stderr, failure(errors.New("the scenario has not returned")))
		}
	}()
	err, hasReturned = scenario(ctx, world), true
	if err != nil {
		return failure(err)
	}
	return nil
}

func (s *Server) baseURL(database string) string {
	return "postgresql://postgres@127.0.0.1:" + s.port + "/" + database + "?sslmode=disable&options=-c%20phantomdb.faults%3D"
}

func seeds(count int) (first, last uint64, err error) {
	if replayed := os.Getenv("PHANTOMDB_SEED"); replayed != "" {
		first, err = strconv.ParseUint(replayed, 10, 63)
		return first, first, err
	}
	last, err = strconv.ParseUint(cmp.Or(os.Getenv("PHANTOMDB_SEEDS"), strconv.Itoa(count)), 10, 63)
	if err == nil && last == 0 {
		err = errors.New("a test over no seeds tests nothing")
	}
	return 1, last, err
}
