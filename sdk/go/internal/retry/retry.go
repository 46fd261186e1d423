// Package retry is the loop behind every Transact.
//
//  1. The caller's function makes one attempt, and notes in the Attempt how far it got.
//  2. After a failure the rules say whether to run again or hand the error on, and whether to ask a server first.
//  3. After asking, only "aborted" leads to another attempt: even before COMMIT, work may have sent its own.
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

// lastQuestion is the time past the deadline to learn whether work has committed by itself.
const lastQuestion = time.Second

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
	case conn != nil && conn.TxStatus() == 'I': // it may have committed, so it must not run again
		return ended(err)
	case ctx.Err() != nil:
		return errors.Join(ctx.Err(), err)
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

func (a *Attempt) failed(ctx context.Context, err error) step {
	// In work, only the connection's own state counts: a network error may be that of any other service.
	lost := a.lost || a.Phase == Beginning || a.Phase == Committing || a.Phase == Connecting && isOfNetwork(err)
	next := nextStep(sqlstateOf(err, lost), a.Phase == Committing, a.ReadOnly)
	if a.TransactionID == "" || errors.Is(err, ErrTransactionEnded) {
		next.ask = false
	} else if a.Phase == Working && (a.lost || ctx.Err() != nil) {
		next.ask = true
	}
	// Slow work, a busy pool and a caller that gives up say nothing against the server.
	if ctx.Err() != nil && (a.Phase == Connecting || a.Phase == Working || errors.Is(ctx.Err(), context.Canceled)) {
		next.drain = false
	}
	return next
}

// hasCommitted asks about an attempt that failed with cause.
func (a *Attempt) hasCommitted(ctx context.Context, pool *pgxpool.Pool, cause error) (bool, error) {
	sentCommit := a.Phase == Committing
	outcome := awaitOutcome(ctx, pool, a.TransactionID)
	if outcome == "in progress" && !sentCommit {
		last, stop := context.WithTimeout(context.WithoutCancel(ctx), lastQuestion)
		defer stop()
		if answer, err := Outcome(last, pool, a.TransactionID); err == nil {
			outcome = answer
		}
	}
	switch {
	case outcome == "committed" && !sentCommit:
		return false, ended(cause)
	case outcome == "unknown" || outcome == "in progress" && sentCommit:
		return false, &OutcomeUnknown{a.TransactionID, cause}
	}
	return outcome == "committed", nil
}

// ended does not wrap a context's error, which would read as "nothing was committed".
func ended(cause error) error {
	if errors.Is(cause, context.DeadlineExceeded) || errors.Is(cause, context.Canceled) {
		return fmt.Errorf("%w: %v", ErrTransactionEnded, cause)
	}
	return errors.Join(ErrTransactionEnded, cause)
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
		next := attempt.failed(ctx, err)
		if next.drain {
			pool.Reset()
		}
		if next.ask {
			if committed, err := attempt.hasCommitted(ctx, pool, err); committed || err != nil {
				return err
			}
		}
		if !next.again {
			return err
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
	for ; ctx.Err() == nil; pauses.wait(ctx) {
		if outcome, err := Outcome(ctx, pool, id); err == nil && outcome != "in progress" {
			return outcome
		}
	}
	return "in progress"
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
