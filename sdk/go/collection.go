package phantomdb

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// M is a JSON object: a filter, a change, a step or a document. The filter for all documents is M{}, not nil.
// Numbers that are read into an M or an any are [json.Number].
type M = map[string]any

// Querier is a [*DB], or the [pgx.Tx] of a transaction.
type Querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// Collection is a table with _id and doc jsonb, whose documents are T by encoding/json. A field for the key is
// tagged `json:"_id,omitempty"`. Each read or write is one statement, which only [Transact] repeats.
//
// Use [Timestamp] for instants that are sorted, compared or shared with other SDKs. A time.Time keeps its zone and its
// nanoseconds, so its text does not sort by time.
type Collection[T any] struct {
	source Querier
	name   string
}

// NewCollection returns the collection of this name, as SQL writes it. [Collection.Create] creates its table.
func NewCollection[T any](source Querier, name string) Collection[T] {
	return Collection[T]{source, name}
}

// DocumentOption is an option of a collection's method. The server refuses those that do not apply.
type DocumentOption func(M)

// Sort orders by path, up (1) or down (-1). Further ones break ties.
func Sort(path string, direction int) DocumentOption {
	return func(options M) {
		earlier, _ := options["sort"].([]M)
		options["sort"] = append(earlier, M{path: direction})
	}
}

// Fields keeps the paths that have a 1, or all but those that have a 0.
func Fields(paths M) DocumentOption { return func(options M) { options["fields"] = paths } }

// Skip leaves out the first n documents.
func Skip(n int) DocumentOption { return func(options M) { options["skip"] = n } }

// Limit takes at most n documents. Unlike in MongoDB, 0 takes none.
func Limit(n int) DocumentOption { return func(options M) { options["limit"] = n } }

// Upsert inserts a document if none matches.
func Upsert() DocumentOption { return func(options M) { options["upsert"] = true } }

// ArrayFilters gives the conditions for the $[name] steps of a change's paths.
func ArrayFilters(filters ...M) DocumentOption {
	return func(options M) { options["arrayFilters"] = filters }
}

// GiveBefore has UpdateOne return the document as it was.
func GiveBefore() DocumentOption { return func(options M) { options["give"] = "before" } }

// Insert returns the document's _id: a string or a [json.Number].
func (c Collection[T]) Insert(ctx context.Context, document T) (any, error) {
	text, err := marshal(&document)
	if err != nil {
		return nil, err
	}
	return first(call[any](ctx, c, "to_jsonb(_id)", "insert", []json.RawMessage{text}))
}

// InsertMany inserts all or none, and returns their _ids in order.
func (c Collection[T]) InsertMany(ctx context.Context, documents []T) ([]any, error) {
	if documents == nil {
		documents = []T{}
	}
	return call[any](ctx, c, "to_jsonb(_id)", "insert", documents)
}

// Get returns the document with this _id, or [pgx.ErrNoRows].
func (c Collection[T]) Get(ctx context.Context, id any) (T, error) {
	return first(c.Find(ctx, M{"_id": M{"$eq": id}}))
}

// Find returns the documents that match.
func (c Collection[T]) Find(ctx context.Context, filter M, options ...DocumentOption) ([]T, error) {
	return call[T](ctx, c, "doc", "find", filter, apply(M{}, options))
}

// FindOne returns the first match, or [pgx.ErrNoRows].
func (c Collection[T]) FindOne(ctx context.Context, filter M, options ...DocumentOption) (T, error) {
	one := apply(M{}, options)
	one["limit"] = 1
	return first(call[T](ctx, c, "doc", "find", filter, one))
}

// Update changes all that match, and returns how many matched or were inserted. The change is an [M] or a whole T.
func (c Collection[T]) Update(ctx context.Context, filter M, change any, options ...DocumentOption) (int64, error) {
	return first(call[int64](ctx, c, "to_jsonb(count(*))", "update", filter, change, apply(M{}, options)))
}

// UpdateOne changes the first match and returns it, or [pgx.ErrNoRows].
func (c Collection[T]) UpdateOne(ctx context.Context, filter M, change any, options ...DocumentOption) (T, error) {
	one := apply(M{"give": "after"}, options)
	one["limit"] = 1
	return first(call[T](ctx, c, "doc", "update", filter, change, one))
}

// Delete deletes all that match, and returns how many.
func (c Collection[T]) Delete(ctx context.Context, filter M) (int64, error) {
	return first(call[int64](ctx, c, "to_jsonb(count(*))", "delete", filter))
}

// DeleteOne deletes the first match and returns it, or [pgx.ErrNoRows].
func (c Collection[T]) DeleteOne(ctx context.Context, filter M, options ...DocumentOption) (T, error) {
	one := apply(M{}, options)
	one["give"], one["limit"] = "before", 1
	return first(call[T](ctx, c, "doc", "delete", filter, one))
}

// Count returns how many documents match.
func (c Collection[T]) Count(ctx context.Context, filter M) (int64, error) {
	return first(call[int64](ctx, c, "to_jsonb(count(*))", "find", filter))
}

// Distinct returns the different values at path, sorted. Arrays count by their elements.
func (c Collection[T]) Distinct(ctx context.Context, path string, filter M) ([]any, error) {
	steps := []M{{"$match": filter}, {"$unwind": "$" + path}, {"$group": M{"_id": "$" + path}}, {"$sort": M{"_id": 1}}}
	return call[any](ctx, c, "doc -> '_id'", "aggregate", steps)
}

// Aggregate runs steps such as $match, $group and $sort.
func (c Collection[T]) Aggregate(ctx context.Context, steps []M) ([]M, error) {
	return call[M](ctx, c, "doc", "aggregate", steps)
}

func apply(target M, options []DocumentOption) M {
	for _, option := range options {
		option(target)
	}
	return target
}

func first[V any](values []V, err error) (value V, _ error) {
	if err != nil {
		return value, err
	}
	if len(values) == 0 {
		return value, pgx.ErrNoRows
	}
	return values[0], nil
}

var literalEscapes = strings.NewReplacer(`'`, `''`, `\`, `\\`)

// call selects one column of JSON from a function of the server.
func call[V, T any](ctx context.Context, c Collection[T], column, function string, arguments ...any) ([]V, error) {
	query := fmt.Sprintf("select %s from phantom.%s(E'%s'", column, function, literalEscapes.Replace(c.name))
	for i, argument := range arguments {
		text, err := marshal(argument)
		if err != nil {
			return nil, err
		}
		arguments[i] = string(text)
		query += fmt.Sprintf(", $%d", i+1)
	}
	rows, err := c.source.Query(ctx, query+")", arguments...)
	if err != nil {
		return nil, err
	}
	values := []V{}
	var text []byte
	_, err = pgx.ForEachRow(rows, []any{&text}, func() error {
		if text == nil { // the version before an upsert
			return nil
		}
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber() // a float64 would round large keys
		values = append(values, *new(V))
		return decoder.Decode(&values[len(values)-1])
	})
	if err != nil {
		return nil, err
	}
	return values, nil
}
