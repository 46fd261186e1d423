package phantomdb

import (
	"context"
	"errors"

	"github.com/phantomdb/phantomdb/sdk/go/internal/retry"
)

// OutcomeUnknown says that COMMIT was sent, and no server told in time what became of it.
// Give its field TransactionID to [DB.Outcome] later.
type OutcomeUnknown = retry.OutcomeUnknown

// ErrTransactionEnded says that work committed or rolled back by itself, or ignored an error that had aborted the transaction.
var ErrTransactionEnded = retry.ErrTransactionEnded

// Kind sorts errors by what a program does about them.
type Kind string

// The kinds, which are the same in all SDKs.
const (
	Unique         Kind = "unique"
	ForeignKey     Kind = "foreign_key"
	Check          Kind = "check"
	NotNull        Kind = "not_null"
	Conflict       Kind = "conflict"
	Timeout        Kind = "timeout"
	Unavailable    Kind = "unavailable"
	UnknownOutcome Kind = "unknown_outcome"
	Other          Kind = "other"
)

// KindOf sorts an error of this package or of pgx, also a wrapped one. Anything else is [Other].
func KindOf(err error) Kind {
	switch {
	case errors.As(err, new(*OutcomeUnknown)):
		return UnknownOutcome
	case errors.Is(err, context.DeadlineExceeded):
		return Timeout
	case errors.Is(err, context.Canceled):
		return Other
	}
	return Kind(retry.KindOf(err))
}
