"""A file holds what its name promises, or it is not written."""

from __future__ import annotations

import gzip
import json
import os
import subprocess
import unittest

from programs import BUILD, ShellTest
from sample_files import database

ROWS = "select * from (values (1, E'a\\tb', E'{\"k\":\\n1}'::json), (-2, 'x,y', null)) as t (n, t, j)"
FORMULAS = """select '=SUM(1,2)' as "=a", '+1+2' as b, '@home' as c, E'\\t-1' as d, -5 as n, 'Köln' as e, 'x;=1' as f"""

BREAKS_LATE = "select i, md5(i::text), 1 / (i - 9000) from generate_series(1, 10000) i"
ARRAYS = r"""create type mood as enum ('up');
select array['x', 'y,"z\', 'NULL', null, ''] as t, '[0:1][1:2]={{1,2},{3,NULL}}'::int[] as n, array[1.5, 'NaN'] as f, array[true] as b,
    array['{"k": [1]}'::jsonb] as j, '{}'::int[] as e, array['up'::mood] as m, array[box '(1,1),(0,0)', box '(2,2),(0,0)'] as x,
    '1 2'::int2vector as v, '{a}' as s, 1::money as c;"""


class Outputs(ShellTest):
    def test_tsv_and_json_lines(self) -> None:
        self.shell("db", "-c", ROWS, "-o", "out.TSV")
        self.assertEqual(self.read("out.TSV"), 'n\tt\tj\n1\t"a\tb"\t"{""k"":\n1}"\n-2\tx,y\t\n')
        self.shell("db", "-c", ROWS, "-o", "out.jsonl")
        self.shell("db", "-c", ROWS + " \\g out.ndjson")
        for name in ("out.jsonl", "out.ndjson"):
            self.assertEqual([json.loads(line) for line in self.read(name).splitlines()],
                             [{"n": 1, "t": "a\tb", "j": {"k": 1}}, {"n": -2, "t": "x,y", "j": None}])
        for name in ("out.TSV", "out.jsonl"):
            self.assertEqual(self.shell(name, "-qAtc", "select n, t from out").stdout, "1|a\tb\n-2|x,y\n")

    def test_redirection_and_copy_follow_the_ending(self) -> None:
        for place in ("db", self.server()):
            shown = self.shell(place, "-q", given=r"""
                \o 1.tsv \\ select 1 as a, 2 as b; select 3 as c \g 2.jsonl
                \o 3.jsonl \\ select 1 as a, 2 as b; \o
                \copy (select 1 as a, 2 as b) to '4.jsonl'
                \copy (select 1 as a, 2 as b) to '5.tsv' tsv
                \copy (select 1 as a, 2 as b) to '6.tsv'
                \copy (select jsonb '{"a": 1}') to '7.jsonl'
                select 1 as a;""").stdout
            self.assertEqual(shown, " a \n---\n 1\n(1 row)\n\n")
            self.assertEqual([self.read(name) for name in ("1.tsv", "2.jsonl", "3.jsonl", "4.jsonl", "5.tsv", "6.tsv", "7.jsonl")],
                             ["a\tb\n1\t2\n", '{"c": 3}\n', *['{"a": 1, "b": 2}\n'] * 2, "a\tb\n1\t2\n", "1\t2\n", '{"a": 1}\n'])

    def test_inputs_and_sqlite_databases_are_not_overwritten(self) -> None:
        files = {"shop.db": database("create table a (n int); insert into a values (1)"), "a.csv": b"n,t\n1,x\n", "q.sql": b"select 1;\n"}
        for name, content in files.items():
            self.write(name, content)
        os.link(self.folder / "a.csv", self.folder / "link.csv")
        for arguments in (("shop.db", "-c", "table a", "-o", "shop.db"), (":memory:", "-c", "select 1 \\g shop.db"),
                          (":memory:", "-c", "\\copy (select 1) to shop.db"), ("a.csv", "-c", "select 2", "-o", "./a.csv"),
                          ("*.csv", "-c", "select 2", "-o", "link.csv"), ("a.csv", "-c", "\\o link.csv"),
                          (":memory:", "-o", "a.csv", "-c", "\\import a.csv", "-c", "select 2"), (":memory:", "-f", "q.sql", "-o", "q.sql")):
            with self.subTest(arguments):
                done = self.shell(*arguments, status=None)
                self.assertIn("choose another name", done.stderr)
                self.assertNotEqual(done.returncode, 0)
                self.assertEqual({name: (self.folder / name).read_bytes() for name in files}, files)
        for value in "12":
            self.shell(":memory:", "-Atc", f"select {value}", "-o", "x.db")
            self.assertEqual(self.read("x.db"), f"{value}\n")
        script = "".join(f"select 'select {n};' \\g made.sql\n\\i made.sql\n" for n in (1, 2))
        self.assertEqual(self.shell(":memory:", "-qAt", given=script).stdout, "1\n2\n")

    def test_copy_from_json_points_to_import(self) -> None:
        self.shell("db", "-c", "create table t as select 1 as a, 2 as b", "-c", "\\copy t to r.jsonl")
        for name in ("r.jsonl", self.write("r.txt", self.read("r.jsonl"))):
            told = self.shell("db", "-c", f"\\copy t from {name}", status=3).stderr
            self.assertIn("\\import FILE TABLE", told)
            self.assertNotIn("FORMAT csv", told)

    def test_arrays_in_json(self) -> None:
        for place in ("db", self.server()):
            self.assertEqual(json.loads(self.shell(place, "--json", given=ARRAYS).stdout), [{
                "t": ["x", 'y,"z\\', "NULL", None, ""], "n": [[1, 2], [3, None]], "f": [1.5, "NaN"], "b": [True], "j": [{"k": [1]}], "e": [],
                "m": ["up"], "x": ["(1,1),(0,0)", "(2,2),(0,0)"], "v": [1, 2], "s": "{a}", "c": "$1.00"}])

    def test_gzip(self) -> None:
        rows = "".join(f"{i},ä\n" for i in range(1, 30001)).encode()
        whole = gzip.compress(rows)
        self.write("two.csv.gz", gzip.compress(b"\xef\xbb\xbf" + rows) + whole + bytes(100))
        self.write("plain.csv.gz", "1,x\n")
        damaged = {"cut.gz": whole[:-1], "empty.gz": b"", "checksum.gz": whole[:-8] + bytes(4) + whole[-4:], "tail.gz": whole + b"more"}
        for place in ("db", self.server()):
            self.shell(place, "-c", "\\copy (select i, 'ä' from generate_series(1, 30000) i) to 'out.csv.gz' csv")
            self.assertEqual(gzip.decompress((self.folder / "out.csv.gz").read_bytes()), rows)
            self.shell(place, "-c", "create table t (a int, b text)", "-c", "\\copy t from two.csv.gz csv", "-c", "\\copy t from plain.csv.gz csv")
            for name, content in damaged.items():
                self.assertIn(f"cannot read '{name}'", self.shell(place, "-c", f"\\copy t from {self.write(name, content)} csv", status=3).stderr)
            self.shell(place, "-c", "select count(*) as n from t", "-o", "out.jsonl.gz")
            self.assertEqual(gzip.decompress((self.folder / "out.jsonl.gz").read_bytes()), b'{"n": 60001}\n')
        self.shell("db", "--dump", "-o", "dump.sql.gz")
        self.assertIn(b"CREATE TABLE", gzip.decompress((self.folder / "dump.sql.gz").read_bytes()))
        self.shell("copy", "-f", "dump.sql.gz")
        self.assertEqual(self.shell("copy", "-Atc", "select count(*) from t").stdout, "60001\n")

    def test_failures_keep_the_existing_file(self) -> None:
        for place in ("db", self.server()):
            for name in ("out.csv", "out.jsonl.gz"):
                self.write(name, "earlier")
                for query in (BREAKS_LATE, "select nothing"):
                    self.assertIn("was not written", self.shell(place, "-c", query, "-o", name, status=3).stderr)
                    self.shell(place, given=f"{query} \\g {name}\n\\copy ({query}) to {name} csv\n\\o {name}\n{query};\n\\o", status=3)
                    self.assertEqual(self.read(name), "earlier")
            # Plain text can be read after each statement, and holds only whole results.
            done = self.shell(place, "-o", "out.csv", given=f"select 1 as a;\n\\! cat out.csv\n{BREAKS_LATE}; select 2 as b;", status=3)
            self.assertEqual((done.stdout, self.read("out.csv")), ("a\n1\n", "a\n1\nb\n2\n"))
        self.shell("db", "backup", "no/such/file", "-o", "answer.json", status=3)
        self.assertFalse(json.loads(self.read("answer.json"))["ok"])
        self.assertEqual(list(self.folder.glob(".phantomsql*")), [])

    def test_a_killed_export_keeps_the_existing_file(self) -> None:
        self.shell("db", "-c", "create function wait() returns int language plpgsql as "
                               "$$ begin raise notice 'waiting'; perform pg_sleep(600); return 0; end $$")
        query = "select md5(i::text), case when i = 9000 then wait() end from generate_series(1, 9000) i"
        for name in ("out.csv", "out.csv.zst", "out.xlsx", "out.parquet"):
            with subprocess.Popen([BUILD / "phantomsql", "db", "-c", query, "-o", self.write(name, "earlier")], cwd=self.folder,
                                  env=self.environment, stderr=subprocess.PIPE) as program:
                self.assertIn(b"waiting", program.stderr.readline())
                program.kill()
            self.assertEqual(self.read(name), "earlier")

    def test_replaced_files_keep_their_links_and_permissions(self) -> None:
        for name in ("private", "target", "linked"):
            self.write(name, "a longer text that was there earlier")
        (self.folder / "private").chmod(0o640)
        (self.folder / "symbolic").symlink_to("target")
        os.link(self.folder / "linked", self.folder / "hard")
        for name in ("private", "symbolic", "hard"):
            self.shell("db", "-At", "-c", "select 1; select 2", "-o", name)
        self.assertEqual([self.read(name) for name in ("private", "target", "linked")], ["1\n2\n"] * 3)
        self.assertEqual((self.folder / "private").stat().st_mode & 0o777, 0o640)

    def test_other_formats_are_refused_by_name(self) -> None:
        for name, kind in (("out.xls", "Excel workbooks"), ("out.tar.gz", "archives"), ("out.csv.xz", "this compression"),
                           ("out.parquet.gz", "its own compression")):
            self.write(name, "earlier")
            self.assertIn(kind, self.shell("db", "-c", "select 1", "-o", name, status=1).stderr)
            for command in (f"select 1 \\g {name}", f"\\o {name}", f"\\copy (select 1) to '{name}'"):
                self.assertIn(kind, self.shell("db", "-c", command, status=3).stderr)
            self.assertEqual(self.read(name), "earlier")
        for command, message in (("select 1 \\w out.xlsx", "only the rows of a query"), ("\\copy (select 1) to out.parquet csv", "no options"),
                                 ("\\copy (select 1) to out.csv xlsx", "another format"), ("\\format xlsx", "needs a file"),
                                 ("\\copy t from out.parquet", "use \\import")):
            self.assertIn(message, self.shell("db", "-c", command, status=3).stderr)
        self.assertIn("only the rows of a query", self.shell("db", "--dump", "-o", "out.xlsx", status=1).stderr)
        self.shell("db", "-c", "copy (select 1, 2) to stdout csv \\g |gzip > out.csv.gz")
        self.assertEqual(self.shell("db", "-c", "\\! gzip -dc out.csv.gz").stdout, "1,2\n")

    def test_commands_that_keep_their_format_say_so(self) -> None:
        self.assertIn("\\format csv changes that", self.shell("db", "-c", "\\o out.csv").stderr)
        self.assertIn("add the option csv", self.shell("db", "-c", "\\copy (select 1, 2) to 'out.csv'").stderr)
        self.assertEqual(self.shell("db", "--csv", "-c", "\\o out.csv", "-c", "\\copy (select 1) to 'a.csv' csv").stderr, "")

    def test_spreadsheets(self) -> None:
        self.shell("db", "-c", FORMULAS, "-o", "exact.csv")
        self.assertEqual(self.read("exact.csv"), '=a,b,c,d,n,e,f\n"=SUM(1,2)",+1+2,@home,\t-1,-5,Köln,x;=1\n')
        guarded = """'=a,b,c,d,n,e,f\n"'=SUM(1,2)",'+1+2,'@home,"'\t-1",-5,Köln,"x;=1"\n"""
        self.shell("db", "--format", "spreadsheet", "-c", FORMULAS, "-c", FORMULAS, "-o", "safe.csv")
        self.assertEqual(self.read("safe.csv"), "\ufeff" + guarded * 2)
        self.assertEqual(self.shell("db", "--format", "spreadsheet", "-xc", "select -1 as \"-a\", '-1' as b").stdout, "\ufeff'-a,-1\nb,'-1\n")
        self.assertEqual(self.shell("db", "--format", "spreadsheet", "-tc", "select true, false, 't'").stdout, "\ufeffTRUE,FALSE,t\n")


if __name__ == "__main__":
    unittest.main()
