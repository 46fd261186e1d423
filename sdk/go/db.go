// Package phantomdb is PhantomDB over pgx: transactions that follow the leader and apply once, and documents.
//
// Queries, rows and the server's errors are pgx's own. Start with [Connect] and [Transact].
package phantomdb

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/phantomdb/phantomdb/sdk/go/internal/retry"
)

// DB is a pool of connections to whichever node leads. Goroutines may share it.
type DB struct{ *pgxpool.Pool }

// Connect opens a pool on postgresql://user@host1,host2,host3/database, and fails if no host takes a connection.
// The URL may have pgxpool's parameters, such as pool_max_conns; configure may change anything else.
func Connect(ctx context.Context, url string, configure ...func(*pgxpool.Config)) (*DB, error) {
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	setDefaults(config, url)
	for _, change := range configure {
		change(config)
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	if err := pool.Ping(ctx); err != nil {
		pool.Close()
		return nil, err
	}
	return &DB{pool}, nil
}

func setDefaults(config *pgxpool.Config, url string) {
	conn := config.ConnConfig
	if conn.ValidateConnect == nil && !strings.Contains(url, "target_session_attrs") {
		conn.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	}
	if conn.ConnectTimeout == 0 {
		conn.ConnectTimeout = 5 * time.Second
	}
	if !strings.Contains(url, "pool_max_conn_idle_time") {
		config.MaxConnIdleTime = 10 * time.Minute
	}
	if !strings.Contains(url, "load_balance_hosts=disable") {
		config.BeforeConnect = shuffleHosts
	}
	config.BeforeClose = cutBroken
	delete(conn.RuntimeParams, "load_balance_hosts") // pgx would send it to the server
}

// cutBroken frees a broken connection's place in the pool: pgx would wait 15 seconds for a silent server to hang up.
func cutBroken(conn *pgx.Conn) {
	if conn.IsClosed() {
		_ = conn.PgConn().Conn().Close()
	}
}

// shuffleHosts keeps the entries of one host in their order: with TLS first, then without.
func shuffleHosts(_ context.Context, conn *pgx.ConnConfig) error {
	hosts := [][]*pgconn.FallbackConfig{{{Host: conn.Host, Port: conn.Port, TLSConfig: conn.TLSConfig}}}
	for _, entry := range conn.Fallbacks {
		if last := hosts[len(hosts)-1]; last[0].Host == entry.Host && last[0].Port == entry.Port {
			hosts[len(hosts)-1] = append(last, entry)
		} else {
			hosts = append(hosts, []*pgconn.FallbackConfig{entry})
		}
	}
	rand.Shuffle(len(hosts), func(i, j int) { hosts[i], hosts[j] = hosts[j], hosts[i] })
	all := slices.Concat(hosts...)
	conn.Host, conn.Port, conn.TLSConfig, conn.Fallbacks = all[0].Host, all[0].Port, all[0].TLSConfig, all[1:]
	return nil
}

// Node is a member of the cluster.
type Node struct {
	ID        int64
	Role      string // leader, follower or learner
	Address   string // where clients reach it
	Reachable bool
	Lag       *int64 // entries of the log that it lacks, if known
}

// Health is what [DB.Health] saw. A single server has no nodes, and 0 as its leader.
type Health struct {
	OK          bool
	Leader      int64
	Nodes       []Node
	Connections int
	Idle        int
	Took        time.Duration
	Err         error
}

// Health asks a server who is in the cluster, for five seconds at most.
func (db *DB) Health(ctx context.Context) Health {
	ctx, stop := context.WithTimeout(ctx, 5*time.Second)
	defer stop()
	started := time.Now()
	var health Health
	health.Err = retry.Read(ctx, db.Pool, func(ctx context.Context, conn *pgx.Conn) (err error) {
		rows, _ := conn.Query(ctx, "select node, role, coalesce(clients, ''), reachable is true, lag from phantom.cluster order by 1")
		health.Nodes, err = pgx.CollectRows(rows, pgx.RowToStructByPos[Node])
		return err
	})
	for _, node := range health.Nodes {
		if node.Role == "leader" {
			health.Leader = node.ID
		}
	}
	figures := db.Stat()
	health.Connections, health.Idle = int(figures.TotalConns()), int(figures.IdleConns())
	health.OK, health.Took = health.Err == nil, time.Since(started)
	return health
}
