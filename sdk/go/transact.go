package phantomdb

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/phantomdb/phantomdb/sdk/go/internal/retry"
)

// Option changes how [Transact] begins its transactions.
type Option func(*pgx.TxOptions)

// Isolation sets the isolation level, such as [pgx.Serializable].
func Isolation(level pgx.TxIsoLevel) Option {
	return func(options *pgx.TxOptions) { options.IsoLevel = level }
}

// ReadOnly makes a transaction that cannot write, and so may always run again.
func ReadOnly() Option {
	return func(options *pgx.TxOptions) { options.AccessMode = pgx.ReadOnly }
}

// Transact calls work in a transaction, commits at most once, and returns what work gave.
//
// Work runs again after a conflict or a lost server, until ctx ends, or for 30 seconds if that has no deadline.
// The context that work gets carries this deadline. The error is an [*OutcomeUnknown], wraps [ErrTransactionEnded]
// or the context's error, or is what work or COMMIT returned. A panic rolls back and goes on.
func Transact[T any](ctx context.Context, db *DB, work func(context.Context, pgx.Tx) (T, error), options ...Option) (T, error) {
	var begin pgx.TxOptions
	for _, option := range options {
		option(&begin)
	}
	var value, zero T
	err := retry.Run(ctx, db.Pool, begin.AccessMode == pgx.ReadOnly, func(ctx context.Context, attempt *retry.Attempt) error {
		conn, err := db.Acquire(ctx)
		if err != nil {
			return err
		}
		defer conn.Release()
		attempt.Phase = retry.Beginning
		tx, err := conn.BeginTx(ctx, begin)
		if err != nil {
			return err
		}
		defer tx.Rollback(ctx) // if that fails, pgx closes the connection
		opening, timeout := attempt.Opening(ctx)
		if err := tx.QueryRow(ctx, opening, pgx.QueryExecModeExec, timeout).Scan(&attempt.TransactionID); err != nil {
			return err
		}
		value, err = work(ctx, tx)
		if err := attempt.AfterWork(ctx, conn.Conn().PgConn(), err); err != nil {
			return err
		}
		return tx.Commit(ctx)
	})
	if err != nil {
		return zero, err
	}
	return value, nil
}

// Execute runs one statement in a transaction of its own, with the retries and errors of [Transact].
// The pool's Exec, which a DB also has, never retries.
func (db *DB) Execute(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (pgconn.CommandTag, error) {
		return tx.Exec(ctx, sql, args...)
	})
}

// QueryAll runs one statement as [DB.Execute] does, and returns its rows. scan converts each row, and can be
// [pgx.RowTo], [pgx.RowToStructByName] or [pgx.RowToMap], for example.
func QueryAll[T any](ctx context.Context, db *DB, scan pgx.RowToFunc[T], sql string, args ...any) ([]T, error) {
	return Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) ([]T, error) {
		rows, err := tx.Query(ctx, sql, args...)
		if err != nil {
			return nil, err
		}
		return pgx.CollectRows(rows, scan)
	})
}

// Outcome is what became of a transaction.
type Outcome string

// The outcomes. Servers remember for a day; after that it is Unknown.
const (
	Committed  Outcome = "committed"
	Aborted    Outcome = "aborted"
	InProgress Outcome = "in progress"
	Unknown    Outcome = "unknown"
)

// Outcome asks what became of the transaction that an [OutcomeUnknown] names.
func (db *DB) Outcome(ctx context.Context, transactionID string) (Outcome, error) {
	outcome, err := retry.Outcome(ctx, db.Pool, transactionID)
	return Outcome(outcome), err
}
