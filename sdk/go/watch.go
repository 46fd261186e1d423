package phantomdb

import (
	"context"
	"encoding/json"
	"iter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/phantomdb/phantomdb/sdk/go/internal/retry"
)

// Change is one changed row, with its columns as to_jsonb gives them. A truncate has neither Before nor After.
type Change struct {
	Position      string
	CommittedAt   time.Time
	Table         string
	Operation     string // insert, update, delete or truncate
	Before, After json.RawMessage
}

// Document is, of a collection, the document as it is now, or as it was when it was deleted; else nil.
func (c Change) Document() json.RawMessage {
	source := c.After
	if source == nil {
		source = c.Before
	}
	var row struct {
		ID  json.RawMessage            `json:"_id"`
		Doc map[string]json.RawMessage `json:"doc"`
	}
	if json.Unmarshal(source, &row) != nil || row.ID == nil || row.Doc == nil {
		return nil
	}
	row.Doc["_id"] = row.ID
	document, _ := json.Marshal(row.Doc) // all of it was JSON
	return document
}

// Watch gives each change once, in the order of the commits, also across changes of the leader. For one goroutine.
type Watch struct {
	// Position is behind the last change that was given out.
	Position string
	db       *DB
	tables   string
}

// Watch watches tables or collections, named as SQL writes them and divided by commas. They have to keep changes.
// since is a position, "oldest", or empty for from now on. Once changes are gone, the error is the server's 72000.
func (db *DB) Watch(ctx context.Context, tables, since string) (*Watch, error) {
	// The subquery fails now if the first read would.
	const start = `select coalesce(nullif($2, ''), phantom.change_position()),
		(select count(*) from phantom.changes($1, nullif($2, ''), 0))`
	watch := &Watch{db: db, tables: tables}
	err := retry.Read(ctx, db.Pool, func(ctx context.Context, conn *pgx.Conn) error {
		return conn.QueryRow(ctx, start, tables, since).Scan(&watch.Position, nil)
	})
	if err != nil {
		return nil, err
	}
	return watch, nil
}

// Poll returns the next changes; none if nothing is committed within a second.
func (w *Watch) Poll(ctx context.Context) ([]Change, error) {
	var changes []Change
	err := retry.Read(ctx, w.db.Pool, func(ctx context.Context, conn *pgx.Conn) (err error) {
		if _, err := conn.Exec(ctx, "select phantom.await_changes($1, $2, '1 s')", w.tables, w.Position); err != nil {
			return err
		}
		rows, _ := conn.Query(ctx, `select position, committed_at, relation::text, operation, old_row, new_row
			from phantom.changes($1, $2, 500)`, w.tables, w.Position)
		changes, err = pgx.CollectRows(rows, pgx.RowToStructByPos[Change])
		return err
	})
	if err == nil && len(changes) > 0 {
		w.Position = changes[len(changes)-1].Position
	}
	return changes, err
}

// All yields changes until an error, such as the end of ctx. After a break, the watch goes on behind the last one.
func (w *Watch) All(ctx context.Context) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		for {
			changes, err := w.Poll(ctx)
			if err != nil {
				yield(Change{}, err)
				return
			}
			for _, change := range changes {
				w.Position = change.Position
				if !yield(change, nil) {
					return
				}
			}
		}
	}
}
