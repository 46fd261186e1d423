// Package retry is the loop behind every Transact.
//
//  1. The caller's function makes one attempt, and notes in the Attempt how far it got.
//  2. After a failure the rules say: hand the error on, run again, or ask what became of the COMMIT.
//  3. After asking, only "aborted" leads to another attempt.
package retry

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const defaultDeadline = 30 * time.Second

// ErrTransactionEnded is documented where package phantomdb exports it.
var ErrTransactionEnded = errors.New("phantomdb: work ended the transaction itself, or ignored an error that aborted it")

// OutcomeUnknown is documented where package phantomdb exports it. It has no Unwrap, so that nobody takes it for
// the timeout or the lost connection that led to it.
type OutcomeUnknown struct {
	TransactionID string
	Cause         error
}

func (e *OutcomeUnknown) Error() string {
	return fmt.Sprintf("phantomdb: it is not known whether transaction %s committed: %v", e.TransactionID, e.Cause)
}

// Phase is how far an attempt got.
type Phase int

// The phases, in their order.
const (
	Connecting Phase = iota
	Beginning
	Working
	Committing
)

// Attempt is one try at a transaction.
type Attempt struct {
	Phase         Phase
	TransactionID string
	ReadOnly      bool
	lost          bool
}

// Opening returns the query that follows BEGIN, and its argument. Its one value is the transaction's id.
func (a *Attempt) Opening(ctx context.Context) (query, timeoutMs string) {
	id := "phantom.transaction_id()"
	if a.ReadOnly {
		id = "''"
	}
	deadline, _ := ctx.Deadline()
	left := min(max(time.Until(deadline).Milliseconds()+1, 1), math.MaxInt32)
	return "select " + id + " where set_config('statement_timeout', $1, true) = " +
		"set_config('idle_in_transaction_session_timeout', $1, true)", strconv.FormatInt(left, 10)
}

// AfterWork takes what work returned, and the connection or nil if that is gone. It returns nil if COMMIT is next.
func (a *Attempt) AfterWork(ctx context.Context, conn *pgconn.PgConn, err error) error {
	a.Phase = Working
	a.lost = conn == nil || conn.IsClosed()
	switch {
	case ctx.Err() != nil:
		return errors.Join(ctx.Err(), err)
	case conn != nil && conn.TxStatus() == 'I': // it may have committed, so it must not run again
		return errors.Join(ErrTransactionEnded, err)
	case err != nil:
		return err
	case a.lost:
		return pgconn.ErrConnClosed
	case conn.IsBusy():
		return errors.New("phantomdb: work left rows open")
	case conn.TxStatus() != 'T':
		return ErrTransactionEnded
	}
	a.Phase = Committing
	return nil
}

func (a *Attempt) failed(ctx context.Context, err error) (next action, drain bool) {
	// In work, only the connection's own state counts: a network error may be that of any other service.
	lost := a.lost || a.Phase == Beginning || a.Phase == Committing || a.Phase == Connecting && isOfNetwork(err)
	next, drain = nextStep(sqlstateOf(err, lost), a.Phase == Committing, a.ReadOnly)
	// Slow work, a busy pool and a caller that gives up say nothing against the server.
	if ctx.Err() != nil && (a.Phase == Connecting || a.Phase == Working || errors.Is(ctx.Err(), context.Canceled)) {
		drain = false
	}
	return next, drain
}

// Run calls try, which begins, works and commits on a connection of pool, until it has committed once.
func Run(ctx context.Context, pool *pgxpool.Pool, readOnly bool, try func(context.Context, *Attempt) error) error {
	if _, ok := ctx.Deadline(); !ok {
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(ctx, defaultDeadline)
		defer stop()
	}
	var pauses backoff
	for {
		attempt := Attempt{ReadOnly: readOnly}
		err := try(ctx, &attempt)
		if err == nil {
			return nil
		}
		next, drain := attempt.failed(ctx, err)
		if drain {
			pool.Reset()
		}
		switch next {
		case fail:
			return err
		case ask:
			if outcome := awaitOutcome(ctx, pool, attempt.TransactionID); outcome == "committed" {
				return nil
			} else if outcome != "aborted" {
				return &OutcomeUnknown{attempt.TransactionID, err}
			}
		}
		if !pauses.wait(ctx) {
			return fmt.Errorf("phantomdb: %w; nothing was committed; last failure: %w", ctx.Err(), err)
		}
	}
}

// Read runs a function that changes nothing, again if its connection is lost.
func Read(ctx context.Context, pool *pgxpool.Pool, read func(context.Context, *pgx.Conn) error) error {
	return Run(ctx, pool, false, func(ctx context.Context, attempt *Attempt) error {
		return pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
			attempt.Phase = Beginning
			return read(ctx, conn.Conn())
		})
	})
}

// Outcome asks what became of a transaction.
func Outcome(ctx context.Context, pool *pgxpool.Pool, id string) (outcome string, err error) {
	err = Read(ctx, pool, func(ctx context.Context, conn *pgx.Conn) error {
		return conn.QueryRow(ctx, "select coalesce(phantom.transaction_status($1), 'unknown')", id).Scan(&outcome)
	})
	return outcome, err
}

func awaitOutcome(ctx context.Context, pool *pgxpool.Pool, id string) string {
	var pauses backoff
	for pauses.wait(ctx) {
		if outcome, err := Outcome(ctx, pool, id); err == nil && outcome != "in progress" {
			return outcome
		}
	}
	return "unknown"
}

type backoff struct{ longest time.Duration }

// wait sleeps a little longer each time, and reports whether time is left.
func (b *backoff) wait(ctx context.Context) bool {
	b.longest = min(max(2*b.longest, 10*time.Millisecond), time.Second)
	select {
	case <-ctx.Done():
	case <-time.After(rand.N(b.longest)):
	}
	return ctx.Err() == nil
}
