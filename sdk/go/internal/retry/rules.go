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

type action string

const (
	ask  action = "ask"
	fail action = "fail"
)

//go:embed rules.json
var rulesJSON []byte

// table is what all SDKs share.
var table struct {
	Rules []struct {
		Codes        []string
		BeforeCommit action `json:"before_commit"`
		AfterCommit  action `json:"after_commit"`
		Drain        bool
		IfReadOnly   bool `json:"if_read_only"`
	}
	Kinds map[string][]string
}

func init() {
	if err := json.Unmarshal(rulesJSON, &table); err != nil {
		panic(err)
	}
}

// nextStep says what follows a failure, and whether the pool's idle connections are to be closed.
func nextStep(sqlstate string, sentCommit, readOnly bool) (next action, drain bool) {
	for _, rule := range table.Rules {
		if !slices.Contains(rule.Codes, sqlstate) || readOnly && !rule.IfReadOnly {
			continue
		}
		if sentCommit && !readOnly {
			return rule.AfterCommit, rule.Drain
		}
		return rule.BeforeCommit, rule.Drain
	}
	return fail, false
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
