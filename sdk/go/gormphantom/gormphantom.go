// Package gormphantom runs GORM on the pool of a [phantomdb.DB], and gives it Transact.
package gormphantom

import (
	"context"
	"database/sql"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	phantomdb "github.com/phantomdb/phantomdb/sdk/go"
	"github.com/phantomdb/phantomdb/sdk/go/internal/retry"
)

// plugin lets Transact find the pool behind a gorm.DB.
type plugin struct{ db *phantomdb.DB }

func (plugin) Name() string              { return "phantomdb" }
func (plugin) Initialize(*gorm.DB) error { return nil }

// Open is [gorm.Open] with GORM's PostgreSQL driver on the connections of db.
func Open(db *phantomdb.DB, options ...gorm.Option) (*gorm.DB, error) {
	orm, err := gorm.Open(postgres.New(postgres.Config{Conn: stdlib.OpenDBFromPool(db.Pool)}), options...)
	if err != nil {
		return nil, err
	}
	return orm, orm.Use(plugin{db})
}

var isolations = map[pgx.TxIsoLevel]sql.IsolationLevel{
	pgx.ReadUncommitted: sql.LevelReadUncommitted,
	pgx.ReadCommitted:   sql.LevelReadCommitted,
	pgx.RepeatableRead:  sql.LevelRepeatableRead,
	pgx.Serializable:    sql.LevelSerializable,
}

// Transact is [phantomdb.Transact] for what [Open] gave. The tx that work gets carries the context.
func Transact[T any](ctx context.Context, orm *gorm.DB, work func(tx *gorm.DB) (T, error), options ...phantomdb.Option) (T, error) {
	var value, zero T
	source, ok := orm.Plugins[plugin{}.Name()].(plugin)
	if _, nested := orm.Statement.ConnPool.(gorm.TxCommitter); nested || !ok {
		return zero, errors.New("gormphantom: Transact needs what Open gave, outside of any transaction")
	}
	var wanted pgx.TxOptions
	for _, option := range options {
		option(&wanted)
	}
	begin := sql.TxOptions{Isolation: isolations[wanted.IsoLevel], ReadOnly: wanted.AccessMode == pgx.ReadOnly}
	err := retry.Run(ctx, source.db.Pool, begin.ReadOnly, func(ctx context.Context, attempt *retry.Attempt) error {
		return orm.WithContext(ctx).Connection(func(session *gorm.DB) error {
			conn := session.Statement.ConnPool.(*sql.Conn)
			attempt.Phase = retry.Beginning
			return session.Session(&gorm.Session{NewDB: true}).Transaction(func(tx *gorm.DB) (err error) {
				opening, timeout := attempt.Opening(ctx)
				row := tx.Statement.ConnPool.QueryRowContext(ctx, opening, pgx.QueryExecModeExec, timeout)
				if err := row.Scan(&attempt.TransactionID); err != nil {
					return err
				}
				value, err = work(tx)
				return afterWork(ctx, attempt, conn, err)
			}, &begin)
		})
	})
	if err != nil {
		return zero, err
	}
	return value, nil
}

func afterWork(ctx context.Context, attempt *retry.Attempt, conn *sql.Conn, err error) error {
	// Raw must not be given the error: for ErrBadConn it would wait for the open transaction to end.
	gone := conn.Raw(func(driver any) error {
		if ctx.Err() != nil { // database/sql rolls back by itself then, so the status says nothing of work
			return ctx.Err()
		}
		err = attempt.AfterWork(ctx, driver.(*stdlib.Conn).Conn().PgConn(), err)
		return nil
	})
	if gone != nil {
		return attempt.AfterWork(ctx, nil, err)
	}
	return err
}
