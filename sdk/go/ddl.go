package phantomdb

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5"
)

//go:embed ddl.json
var ddlJSON []byte

// ddlQueries holds the lines of the queries that all SDKs share.
var ddlQueries = func() (queries struct {
	CreateCollection []string `json:"create_collection"`
	CreateIndex      []string `json:"create_index"`
}) {
	if err := json.Unmarshal(ddlJSON, &queries); err != nil {
		panic(err)
	}
	return queries
}()

// IDType is the type of a collection's _id.
type IDType string

// A document without an _id gets a time-ordered UUID, or with BigintID the next number.
const (
	TextID   IDType = "text"
	BigintID IDType = "bigint"
	UUIDID   IDType = "uuid"
)

// IndexKey is one path of an index.
type IndexKey struct {
	path      string
	direction int
}

// Ascending returns the key that orders by path from the smallest value.
func Ascending(path string) IndexKey { return IndexKey{path, 1} }

// Descending returns the key that orders by path from the largest value.
func Descending(path string) IndexKey { return IndexKey{path, -1} }

// Create creates the collection unless it exists.
func (c Collection[T]) Create(ctx context.Context, idType IDType) error {
	_, err := c.transact(ctx, func(ctx context.Context, c Collection[T]) (string, error) {
		if _, err := c.define(ctx, ddlQueries.CreateCollection, M{"id_type": idType}); err != nil {
			return "", err
		}
		_, err := c.Find(ctx, M{}, Limit(0)) // This fails if the table is not a collection.
		return "", err
	})
	return err
}

// CreateIndex creates an index unless an equal one exists, and returns its name.
func (c Collection[T]) CreateIndex(ctx context.Context, keys ...IndexKey) (string, error) {
	return c.createIndex(ctx, keys, false)
}

// CreateUniqueIndex is [Collection.CreateIndex] for an index in which no two documents may share a value.
func (c Collection[T]) CreateUniqueIndex(ctx context.Context, keys ...IndexKey) (string, error) {
	return c.createIndex(ctx, keys, true)
}

func (c Collection[T]) createIndex(ctx context.Context, keys []IndexKey, unique bool) (string, error) {
	if len(keys) == 0 {
		return "", errors.New("phantomdb: an index needs at least one path")
	}
	options := M{"limit": 0}
	for _, key := range keys {
		Sort(key.path, key.direction)(options)
	}
	return c.transact(ctx, func(ctx context.Context, c Collection[T]) (string, error) {
		if _, err := call[M](ctx, c, "doc", "find", M{}, options); err != nil { // The server checks the paths.
			return "", err
		}
		return c.define(ctx, ddlQueries.CreateIndex, M{"keys": options["sort"], "unique": unique})
	})
}

// transact calls work in a new transaction, or directly if the collection is not on a [*DB].
func (c Collection[T]) transact(ctx context.Context, work func(context.Context, Collection[T]) (string, error)) (string, error) {
	db, ok := c.source.(*DB)
	if !ok {
		return work(ctx, c)
	}
	return Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (string, error) {
		return work(ctx, NewCollection[T](tx, c.name))
	})
}

// define runs the DDL that a query of ddl.json returns, and returns the object's name.
func (c Collection[T]) define(ctx context.Context, query []string, request M) (string, error) {
	text, err := marshal(request)
	if err != nil {
		return "", err
	}
	rows, err := c.source.Query(ctx, strings.Join(query, "\n"), c.name, string(text))
	if err != nil {
		return "", err
	}
	plan, err := pgx.CollectOneRow(rows, pgx.RowToStructByPos[struct {
		Statement *string
		Name      string
	}])
	if err != nil || plan.Statement == nil {
		return plan.Name, err
	}
	if rows, err = c.source.Query(ctx, *plan.Statement, pgx.QueryExecModeExec); err != nil {
		return "", err
	}
	rows.Close()
	return plan.Name, rows.Err()
}
