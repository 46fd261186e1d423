// The runner of the Go SDK: conform pgx|gorm. See ../README.md.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	phantomdb "github.com/phantomdb/phantomdb/sdk/go"
	"github.com/phantomdb/phantomdb/sdk/go/gormphantom"
)

type object = phantomdb.M

type request struct {
	Op, URL, ID, Documents, Name, Within string
	To, SQL                              string
	Parameters                           []any
	Program, Setup                       string
	Size, Times, Seeds                   int
	Clients                              [][]string
	Deadline                             float64
	Since                                string
	Isolation                            pgx.TxIsoLevel
	ReadOnly                             bool `json:"read_only"`
	Arguments                            []json.RawMessage
	Options                              object
}

var (
	db        *phantomdb.DB
	orm       *gorm.DB
	errThrown = &net.OpError{Op: "read", Err: errors.New("thrown by work")}
)

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var r request
		if err := input.Decode(&r); err != nil {
			log.Fatal(err)
		}
		if err := output.Encode(answer(r.obey(context.Background()))); err != nil {
			log.Fatal(err)
		}
	}
}

func answer(value any, err error) object {
	if err == nil || errors.Is(err, pgx.ErrNoRows) {
		return object{"value": value}
	}
	fields := object{"kind": phantomdb.KindOf(err), "message": err.Error()}
	var server *pgconn.PgError
	if errors.As(err, &server) {
		fields["sqlstate"], fields["constraint"], fields["hint"] = server.Code, server.ConstraintName, server.Hint
	}
	var unknown *phantomdb.OutcomeUnknown
	if errors.As(err, &unknown) {
		fields["transaction_id"] = unknown.TransactionID
	}
	return object{"error": fields}
}

func (r request) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, time.Duration(r.Deadline*float64(time.Second)))
}

func (r request) obey(ctx context.Context) (any, error) {
	switch r.Op {
	case "connect":
		return nil, r.connect(ctx)
	case "watch":
		return r.watch(ctx)
	case "transact":
		return r.transact(ctx), nil
	case "outcome":
		return db.Outcome(ctx, r.ID)
	case "execute":
		tag, err := db.Execute(ctx, r.SQL, r.Parameters...)
		return tag.RowsAffected(), err
	case "select":
		return phantomdb.QueryAll(ctx, db, pgx.RowTo[string], r.SQL, r.Parameters...)
	case "copy":
		c := phantomdb.NewCollection[object](db, r.Name)
		document, err := c.Get(ctx, r.ID)
		if err != nil {
			return nil, err
		}
		document["_id"] = r.To
		return c.Insert(ctx, document)
	case "hunt":
		return nil, r.hunt(ctx)
	case "health":
		ctx, stop := r.limit(ctx)
		defer stop()
		h := db.Health(ctx)
		return object{"ok": h.OK, "leader": h.Leader, "nodes": len(h.Nodes), "connections": h.Connections, "idle": h.Idle}, nil
	}
	if r.Within == "" {
		return r.documents(ctx, db)
	}
	return phantomdb.Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (any, error) {
		value, err := r.documents(ctx, tx)
		if err == nil && r.Within == "throw" {
			err = errThrown
		}
		return value, err
	})
}

func (r request) connect(ctx context.Context) (err error) {
	if db != nil {
		db.Close()
	}
	db, err = phantomdb.Connect(ctx, fmt.Sprint(r.URL, "&pool_max_conns=", r.Size))
	if err == nil && os.Args[1] == "gorm" {
		orm, err = gormphantom.Open(db, &gorm.Config{Logger: logger.Discard})
	}
	return err
}

func (r request) transact(ctx context.Context) [][]object {
	results := make([][]object, len(r.Clients))
	var clients sync.WaitGroup
	for i, statements := range r.Clients {
		clients.Go(func() {
			for range r.Times {
				ctx, cancel := r.limit(ctx)
				s := script{statements: statements, cancel: cancel}
				result := answer(r.run(ctx, &s))
				cancel()
				result["attempts"] = s.attempts
				results[i] = append(results[i], result)
			}
		})
	}
	clients.Wait()
	return results
}

func (r request) run(ctx context.Context, s *script) (string, error) {
	options := []phantomdb.Option{phantomdb.Isolation(r.Isolation)}
	if r.ReadOnly {
		options = append(options, phantomdb.ReadOnly())
	}
	if orm != nil {
		return gormphantom.Transact(ctx, orm, func(tx *gorm.DB) (string, error) {
			return s.play(
				func(sql string) error { return tx.Exec(sql).Error },
				func(sql string) pgx.Row { return tx.Raw(sql).Row() })
		}, options...)
	}
	return phantomdb.Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (string, error) {
		return s.play(
			func(sql string) error { _, err := tx.Exec(ctx, sql); return err },
			func(sql string) pgx.Row { return tx.QueryRow(ctx, sql) })
	}, options...)
}

type script struct {
	statements []string
	cancel     func()
	attempts   int
	kept       func(string) error
}

func (s *script) play(execute func(string) error, query func(string) pgx.Row) (value string, err error) {
	s.attempts++
	for _, statement := range s.statements {
		switch word, rest, _ := strings.Cut(statement, " "); word {
		case "throw":
			err = errThrown
		case "cancel":
			s.cancel()
		case "sleep":
			time.Sleep(300 * time.Millisecond)
		case "stale":
			if s.kept != nil {
				_ = s.kept(rest)
			}
			s.kept = execute
		case "try":
			_ = execute(rest)
		case "select":
			err = query(statement).Scan(&value)
		default:
			err = execute(statement)
		}
		if err != nil {
			break
		}
	}
	return value, err
}

func (r request) watch(ctx context.Context) (any, error) {
	watch, err := db.Watch(ctx, r.Name, r.Since)
	if err != nil {
		return nil, err
	}
	changes := [][]any{}
	if r.Times > 0 {
		for c, err := range watch.All(ctx) {
			if err != nil {
				return nil, err
			}
			if changes = append(changes, []any{c.Table, c.Operation, c.Before, c.After, c.Document()}); len(changes) == r.Times {
				break
			}
		}
	}
	return object{"changes": changes, "position": watch.Position}, nil
}

func argument[T any](r request, index int) (value T) {
	decoder := json.NewDecoder(bytes.NewReader(r.Arguments[index]))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		log.Fatal(err)
	}
	return tagged(value).(T)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// tagged converts objects such as {"#decimal": "1.10"} to the values that they stand for.
func tagged(value any) any {
	switch container := value.(type) {
	case []object:
		for _, element := range container {
			tagged(element)
		}
	case []any:
		for i, element := range container {
			container[i] = tagged(element)
		}
	case object:
		for key, member := range container {
			switch text, _ := member.(string); key {
			case "#instant":
				return phantomdb.Timestamp{Time: must(time.Parse(time.RFC3339, text))}
			case "#time":
				return must(time.Parse(time.RFC3339, text))
			case "#decimal":
				return json.Number(text)
			case "#float":
				return must(strconv.ParseFloat(text, 64))
			case "#uuid":
				return text
			}
			container[key] = tagged(member)
		}
	}
	return value
}

func (r request) documents(ctx context.Context, source phantomdb.Querier) (any, error) {
	c := phantomdb.NewCollection[object](source, r.Name)
	switch r.Documents {
	case "create":
		if idType, ok := r.Options["id_type"].(string); ok {
			return nil, c.Create(ctx, phantomdb.IDType(idType))
		}
		return nil, c.Create(ctx, phantomdb.TextID)
	case "create_index":
		var keys []phantomdb.IndexKey
		for _, pair := range argument[[][]any](r, 0) {
			if pair[1] == json.Number("1") {
				keys = append(keys, phantomdb.Ascending(pair[0].(string)))
			} else {
				keys = append(keys, phantomdb.Descending(pair[0].(string)))
			}
		}
		if r.Options["unique"] == true {
			return c.CreateUniqueIndex(ctx, keys...)
		}
		return c.CreateIndex(ctx, keys...)
	case "find_one":
		return c.FindOne(ctx, argument[object](r, 0), r.documentOptions()...)
	case "delete_one":
		return c.DeleteOne(ctx, argument[object](r, 0), r.documentOptions()...)
	case "insert":
		return c.Insert(ctx, argument[object](r, 0))
	case "insert_many":
		return c.InsertMany(ctx, argument[[]object](r, 0))
	case "get":
		return c.Get(ctx, r.Arguments[0])
	case "find":
		return c.Find(ctx, argument[object](r, 0), r.documentOptions()...)
	case "update":
		return c.Update(ctx, argument[object](r, 0), argument[object](r, 1), r.documentOptions()...)
	case "update_one":
		return c.UpdateOne(ctx, argument[object](r, 0), r.Arguments[1], r.documentOptions()...)
	case "delete":
		return c.Delete(ctx, argument[object](r, 0))
	case "count":
		return c.Count(ctx, argument[object](r, 0))
	case "distinct":
		return c.Distinct(ctx, argument[string](r, 0), argument[object](r, 1))
	}
	return c.Aggregate(ctx, argument[[]object](r, 0))
}

func (r request) documentOptions() (options []phantomdb.DocumentOption) {
	for name, value := range r.Options {
		switch name {
		case "sort":
			for _, entry := range value.([]any) {
				pair := entry.([]any)
				options = append(options, phantomdb.Sort(pair[0].(string), int(pair[1].(float64))))
			}
		case "fields":
			options = append(options, phantomdb.Fields(value.(object)))
		case "skip":
			options = append(options, phantomdb.Skip(int(value.(float64))))
		case "limit":
			options = append(options, phantomdb.Limit(int(value.(float64))))
		case "upsert":
			options = append(options, phantomdb.Upsert())
		case "array_filters":
			var filters []object
			for _, filter := range value.([]any) {
				filters = append(filters, filter.(object))
			}
			options = append(options, phantomdb.ArrayFilters(filters...))
		case "give":
			options = append(options, phantomdb.GiveBefore())
		}
	}
	return options
}
