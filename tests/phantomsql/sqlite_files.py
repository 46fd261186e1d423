"""The tables of an SQLite database are imported with their values unchanged, all of them or none."""

from __future__ import annotations

import contextlib
import gzip
import sqlite3
import unittest

from sample_files import ImportTest, database

UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"
# A column's declaration and values in SQLite, its type and values after the import, and words of a note.
COLUMNS = [
    ("INTEGER", "1|NULL|-9223372036854775808", "bigint", "1||-9223372036854775808", ""),
    ("REAL", "0.1 + 0.2|2|9e999", "double precision", "0.30000000000000004|2|Infinity", ""),
    ("NUMERIC(10,2)", "0.99|2|1.005", "numeric", "0.99|2|1.005", ""),
    ("VARCHAR(2)", "'01234'|'a\\b'|'2024-01-31'", "text", "01234|a\\b|2024-01-31", ""),
    ("BLOB", "x'00ff'|x''", "bytea", "\\x00ff|\\x", ""),
    ("BOOLEAN", "1|0", "boolean", "t|f", ""),
    ("BOOLEAN", "1|2", "bigint", "1|2", 'declared as "BOOLEAN", but its values make it bigint'),
    ("DATE", "'2024-01-31'", "date", "2024-01-31", ""),
    ("DATETIME", "'2024-01-31'|'2024-01-31T10:00:00.5000000'", "timestamp without time zone", "2024-01-31 00:00:00|2024-01-31 10:00:00.5", ""),
    ("TIMESTAMP", "'2024-01-31 10:00+02:00'|'2024-01-31T10:00:00Z'", "timestamp with time zone", "2024-01-31 08:00:00+00|2024-01-31 10:00:00+00", ""),
    ("TIME", "'13:45'", "time without time zone", "13:45:00", ""),
    *(("DATETIME", f"'{text}'", "text", text, "make it text") for text in ("now", "01/02/2024", "2023-02-29", "2024-01-31 10:00:00.1234567")),
    ("DATETIME", "'2024-01-31 10:00Z'|'2024-01-31 10:00'", "text", "2024-01-31 10:00Z|2024-01-31 10:00", "make it text"),
    ("DATETIME", "1706695200", "bigint", "1706695200", "make it bigint"),
    ("JSON", "'[1]'|'2'", "json", "[1]|2", ""),
    ("UUID", f"'{UUID}'", "uuid", UUID, ""),
    ("INT", "1|'n/a'|0.1 + 0.2", "text", "1|n/a|0.30000000000000004", "values of several kinds"),
    ("INT", "1|1.5", "double precision", "1|1.5", "make it double precision"),
    ("", "9007199254740993|0.5", "numeric", "9007199254740993|0.5", ""),
    ("TEXT", "'a'|cast(x'ff00' as text)", "bytea", "\\x61|\\xff00", "invalid UTF-8"),
    ("DATE", "NULL", "date", "", ""),
]
SHOP = '''
    create table "Order Lines" (OrderId integer not null references orders, Place int, "Un""it" text default 'kg',
                                twice as (Place * 2), primary key (Place, OrderId)) without rowid;
    create table orders (id integer primary key autoincrement, note text unique check (note <> ''));
    create table loose (k text primary key);
    create index by_note on orders (note);
    create view recent as select * from orders;
    create trigger audit after insert on orders begin select 1; end;
    create virtual table search using fts5(body);
    insert into orders values (1, 'a'), (2, null); insert into "Order Lines" values (1, 7, 'm');
    insert into loose values (null), (null); insert into search values ('words');
'''
TABLES = "select string_agg(tablename, ' ' order by tablename) from pg_tables where schemaname = 'public'"


def column(declaration: str, values: str) -> bytes:
    return database(f"create table t (v {declaration}); insert into t values " + ", ".join(f"({value})" for value in values.split("|")))


class SqliteFiles(ImportTest):
    def test_types(self) -> None:
        files = [(column(*case[:2]), "") for case in COLUMNS]
        for (declaration, _, kind, values, note), (rows, told) in zip(COLUMNS, self.import_each(files, "select pg_typeof(v), v"), strict=True):
            with self.subTest(f"{declaration} {values}"):
                self.assertEqual(rows.splitlines()[1:], [f"{kind},{value}" for value in values.split("|")], told)
                self.assertIn(note, told)
                self.assertTrue(note or not told, told)

    def test_whole_database(self) -> None:
        keys = "select pg_get_constraintdef(oid) from pg_constraint where connamespace = 'public'::regnamespace order by 1"
        done = self.shell("-At", "-c", TABLES, keys, "table order_lines", "select c0 from search_content", self.write("shop.db", database(SHOP)))
        self.assertEqual(done.stdout.splitlines(), [
            "loose order_lines orders search_content", "PRIMARY KEY (id)", "PRIMARY KEY (id)", "PRIMARY KEY (place, orderid)", "1|7|m", "words"])
        for words in ('the views "recent"', 'the indexes "by_note"', 'the triggers "audit"', 'the virtual tables "search"', 'foreign keys of "Order Lines"',
                      'defaults of "Order Lines"', 'UNIQUE constraints of "orders"', 'CHECK constraints of "orders"', 'numbering of "orders"',
                      'column "twice" is left out', "shop.db/loose: the primary key is left out"):
            self.assertIn(words, done.stderr)
        self.assertEqual(self.shell("shop.db", "tables=ORDERS,order_lines", "-Atc", TABLES).stdout, "order_lines orders\n")
        self.write("required.db", column("text not null", "'a'"))
        self.assertIn("not-null constraint", self.shell("required.db", "-c", "insert into t values (null)", status=3).stderr)

    def test_key_that_is_too_long_for_an_index(self) -> None:
        done = self.shell(self.write("a.db", column("text primary key", "hex(randomblob(9000))")), "-Atc", "select length(v) from t")
        self.assertEqual(done.stdout, "18000\n")
        self.assertIn("the primary key is left out", done.stderr)

    def test_all_tables_or_none(self) -> None:
        # The last table fails, because its two keys are the same UUID.
        self.write("shop.db", database(f"{SHOP} create table last (k uuid primary key); insert into last values ('{UUID}'), ('{UUID.upper()}')"))
        self.assertIn("duplicate key", self.shell("db", "shop.db", status=3).stderr)
        self.assertEqual(self.shell("db", "-Atc", TABLES).stdout, "\n")

    def test_wal(self) -> None:
        path = self.folder / "live.db"
        with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as writer:
            writer.executescript("pragma journal_mode = wal; create table t (n int); insert into t values (1), (2); begin; insert into t values (4)")
            before = path.read_bytes()
            self.assertEqual(self.shell("live.db", "-Atc", "select sum(n) from t").stdout, "3\n")
            self.assertEqual(path.read_bytes(), before)
        self.assertEqual(self.shell("live.db", "-Atc", "select sum(n) from t").stdout, "3\n")
        self.assertEqual([file.name for file in self.folder.iterdir()], ["live.db"])
        done = self.shell(self.write("copy.gz", gzip.compress(path.read_bytes())), "-Atc", "select sum(n) from t")
        self.assertEqual(done.stdout, "3\n")
        self.assertIn("the database uses a WAL", done.stderr)

    def test_utf16_and_other_page_sizes(self) -> None:
        content = database("pragma encoding = 'UTF-16be'; pragma page_size = 65536; create table t (größe text); insert into t values ('東京')")
        self.assertEqual(self.import_each([(content, ""), (gzip.compress(content), "")]), [("größe\n東京\n", "")] * 2)

    def test_several_files_widen_their_types(self) -> None:
        self.write("a.db", database("create table t (id int primary key, v int, day date, flag bool); insert into t values (1, 9007199254740993, '2024-01-31', 1)"))
        self.write("b.db", database("create table t (V real, ID int, day datetime, flag text); insert into t values (0.5, 1, '2024-01-31 10:00', 'maybe')"))
        self.write("c.csv", "id;v;day;more\n2,5;7;31.01.2024;x\n")
        done = self.shell("a.db", "b.db", "c.csv", "--table", "t", "-Atc", "table t")
        self.assertEqual(done.stdout.splitlines(), ["1|9007199254740993|2024-01-31 00:00:00|true|", "1|0.5|2024-01-31 10:00:00|maybe|", "2.5|7|2024-01-31 00:00:00||x"])
        self.assertIn('a.db/t: column "flag" is boolean in this file, and becomes text', done.stderr)
        self.assertIn("the primary key and NOT NULL are left out", done.stderr)
        self.assertEqual(self.shell("a.db", "text=v", "-Atc", "select v || '!' from t").stdout, "9007199254740993!\n")

    def test_existing_table(self) -> None:
        self.write("a.db", database("create table s (N real, Price real, At datetime, raw text); insert into s values (1e15, 1.005, '2024-01-31 10:00', '\\x41')"))
        self.write("b.db", database("create table s (n real); insert into s values (2), (2.5)"))
        script = "create table t (raw bytea, at date, price numeric(5, 1), n bigint, k int default 7);\n\\import a.db t\n\\import b.db t\ntable t;"
        done = self.shell("db", "-qAt", given=script, status=3)
        self.assertEqual(done.stdout, "\\x5c783431|2024-01-31|1.0|1000000000000000|7\n")
        for words in ("numeric(5,1) in the table, so its values may be rounded", "date in the table", "b.db/s, row 2, column n"):
            self.assertIn(words, done.stderr)

    def test_refusals(self) -> None:
        large = database("create table t (v); with recursive r (n) as (select 1 union all select n + 1 from r limit 5000) insert into t select n from r;"
                         f"alter table t add filler default '{'x' * 1000}'")
        self.check_refusals([
            (large[:-4096], "", "damaged"), (large[:-100], "", "truncated"), (gzip.compress(large[:-4096]), "", "damaged"),
            (large[:4096] + b"\x07" * (len(large) - 4096), "", "damaged"), (large, "max_size=1MB", "more than 1 MB"),
            (database(SHOP), "", "tables=NAME"), (database(SHOP), "tables=recent", 'has no table "recent"'),
            (database("create view v as select 1"), "", "has no tables"), (large, "text=other", 'no column "other"'),
        ])


if __name__ == "__main__":
    unittest.main()
