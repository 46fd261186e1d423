"""\\summarize, and the hints for the commands of other shells."""

from __future__ import annotations

import json
import unittest
from typing import Any

from programs import ShellTest

TABLE = """create type mood as enum ('up', 'down');
create table "Odd ""name" ("a'b\\" int, "select" numeric(5, 2), f float8, t varchar(9), m mood, b bool, d date, j json, u uuid, y bytea);
insert into "Odd ""name" values
    (1, 1.5, 1e308, 'b', 'down', true, '2024-02-01', '{}', 'b0000000-0000-0000-0000-000000000000', '\\x0a'),
    (2, null, 1e308, 'a', 'up', false, '1999-12-31', '{}', '0a000000-0000-0000-0000-000000000000', '\\x09ff'),
    (2, null, null, null, null, null, null, null, null, null);"""
SUMMARY = [
    ["a'b\\", "integer", 3, 0, 2, "1", "2", "1.6667"],
    ["select", "numeric(5,2)", 1, 2, 1, "1.50", "1.50", "1.5"],
    ["f", "double precision", 2, 1, 1, "1e+308", "1e+308", "1e+308"],
    ["t", "character varying(9)", 2, 1, 2, "a", "b", None],
    ["m", "mood", 2, 1, 2, "up", "down", None],
    ["b", "boolean", 2, 1, 2, "false", "true", None],
    ["d", "date", 2, 1, 2, "1999-12-31", "2024-02-01", None],
    ["j", "json", 2, 1, 1, None, None, None],
    ["u", "uuid", 2, 1, 2, "0a000000-0000-0000-0000-000000000000", "b0000000-0000-0000-0000-000000000000", None],
    ["y", "bytea", 2, 1, 2, "\\x09ff", "\\x0a", None],
]
HINTS = {
    "show tables;": "Use \\dt", "SHOW DATABASES;": "Use \\l", "describe t;": "Use \\d NAME", "desc t;": "Use \\d NAME",
    "show columns from t;": "Use \\d NAME", "use shop;": "Use \\c NAME", "summarize t;": "Use \\summarize",
    ".tables": "Use \\dt", "  .schema t": "Use \\d NAME", ".whatever": "\\? lists them",
    "select 'ä' from 'a.csv';": "Write read_csv('a.csv')", "select * from 'it''s.jsonl.gz' x;": "Write read_json('it''s.jsonl.gz')",
    'select * from pg_class join "b.parquet" on true;': "Write read_parquet('b.parquet')", "select * from a.csv;": "Write read_csv('a.csv')",
    "select * from 'a.xlsx';": "with \\import 'a.xlsx'", "from 'a.csv';": "read_csv('a.csv')",
}


class Summaries(ShellTest):
    def summary(self, place: str, script: str) -> list[list[Any]]:
        return [list(json.loads(line).values()) for line in self.shell(place, "--format", "jsonl", given=script).stdout.splitlines()]

    def test_tables_and_queries(self) -> None:
        for place in ("db", self.server()):
            self.assertEqual(self.summary(place, TABLE + '\\summarize "Odd ""name";'), SUMMARY)
            twice = [["x", "integer", 1, 0, 1, "1", "1", "1"], ["x", "text", 0, 1, 0, None, None, None]]
            self.assertEqual(self.summary(place, "\\summarize select 1 as x, null as x; -- two"), twice)
            self.assertEqual(self.summary(place, "select 1 as x,\nnull as x -- two\n\\summarize"), twice)
            self.assertEqual(self.summary(place, "\\summarize select 1.5 as n where false"), [["n", "numeric", 0, 0, 0, None, None, None]])
            self.assertEqual(self.summary(place, "\\summarize generate_series(1, 4) g")[0][2:], [4, 0, 4, "1", "4", "2.5"])

    def test_every_type(self) -> None:
        script = """create type pair as (a int, j json); create domain age as int; create type mood as enum ('up');
            select 'select ' || string_agg(format('null::%s', oid::regtype), ', ') as query, count(*) as n
            from pg_type where typtype <> 'p' and typname not like '%pg\\_%' and typname not in ('_record', '_cstring', 'refcursor')
                and typnamespace <> 'information_schema'::regnamespace \\gset
            \\summarize :query
            select :n;"""
        for place in ("db", self.server()):
            *rows, [count] = self.summary(place, script)
            self.assertGreater(count, 100)
            self.assertEqual([row[2:] for row in rows], [[0, 1, 0, None, None, None]] * count)

    def test_the_widest_table(self) -> None:
        columns = ", ".join(f"i + {n} as c{n}" for n in range(1600))
        rows = self.summary("db", f"create table wide as select {columns} from generate_series(0, 1) i;\n\\summarize wide")
        self.assertEqual(rows, [[f"c{n}", "integer", 2, 0, 2, str(n), str(n + 1), f"{n}.5"] for n in range(1600)])

    def test_mistakes_leave_the_transaction_usable(self) -> None:
        done = self.shell("db", "-qAt", status=3,
                          given="begin; create table t ();\n\\summarize nothing\n\\summarize t\n\\summarize t; drop table t\nselect count(*) from t;")
        self.assertRegex(done.stderr, '"nothing" does not exist\n.*no columns.*\n.*one table or query\n$')
        self.assertEqual(done.stdout, "0\n")

    def test_hints(self) -> None:
        for place in ("db", self.server()):
            done = self.shell(place, "-At", given="".join(f"{typed}\n\\warn ----\n" for typed in HINTS) + "select t\n.a from (select 1 a) t;", status=3)
            for (typed, hint), message in zip(HINTS.items(), done.stderr.split("----\n")[:-1], strict=True):
                self.assertIn(hint, message, typed)
            self.assertEqual(done.stdout, "1\n")
            self.assertNotIn("HINT", self.shell(place, "-c", "select * from 'a'; show nothing; table nothing", status=3).stderr)


if __name__ == "__main__":
    unittest.main()
