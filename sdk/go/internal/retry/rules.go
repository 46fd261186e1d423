package retry

import (
	_ "embed"
	"encoding/json"
	"errors"
	"io"
	"net"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"
)

const connectionLost = "08006"

// step is what follows a failure.
type step struct {
	again bool
	ask   bool // a server has to tell the outcome first
	drain bool // the pool's idle connections are to be closed
}

//go:embed rules.json
var rulesJSON []byte

// table is what all SDKs share.
var table struct {
	Rules []struct {
		Codes      []string
		Ask        bool
		Drain      bool
		IfReadOnly bool `json:"if_read_only"`
	}
	Kinds map[string][]string
}

func init() {
	if err := json.Unmarshal(rulesJSON, &table); err != nil {
		panic(err)
	}
}

func nextStep(sqlstate string, sentCommit, readOnly bool) step {
	for _, rule := range table.Rules {
		if slices.Contains(rule.Codes, sqlstate) && (rule.IfReadOnly || !readOnly) {
			return step{again: true, ask: rule.Ask, drain: rule.Drain}
		}
	}
	return step{ask: sentCommit}
}

// KindOf returns the table's kind for an error of the server or the network.
func KindOf(err error) string {
	sqlstate := sqlstateOf(err, isOfNetwork(err))
	for kind, codes := range table.Kinds {
		if slices.Contains(codes, sqlstate) {
			return kind
		}
	}
	return "other"
}

func sqlstateOf(err error, lost bool) string {
	var server *pgconn.PgError
	switch {
	case errors.Is(err, ErrTransactionEnded):
		return ""
	case errors.As(err, &server):
		return server.Code
	case lost:
		return connectionLost
	}
	return ""
}

func isOfNetwork(err error) bool {
	return errors.As(err, new(*pgconn.ConnectError)) || errors.As(err, new(*net.OpError)) ||
		errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, pgconn.ErrConnClosed)
}
