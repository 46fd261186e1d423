"""Files that are named together load as one, and an import says what a query on its table has to know."""

from __future__ import annotations

import gzip
import os
import resource
import subprocess
import unittest

from programs import BUILD, ShellTest
from sample_files import database, zipped

# The values of the column in each file, its type, its values in the table, and words of a note.
COLUMNS = [
    (("12345", "01234"), "text", "12345|01234", "a.csv has numbers, but b.csv has text"),
    (("01234", "12345"), "text", "01234|12345", "stays text"),
    (("1", "1.5"), "numeric", "1|1.5", ""),
    (("1,5", "1.5"), "numeric", "1.5|1.5", "is read as 1.5"),
    (("1", "1e-300"), "double precision", "1|1e-300", "double precision"),
    (("2024-01-01", "2024-01-02 13:45:00"), "timestamp without time zone", "2024-01-01 00:00:00|2024-01-02 13:45:00", ""),
    (("2024-01-01 10:00", "2024-01-01 10:00+09:00"), "timestamp with time zone", "2024-01-01 10:00:00+00|2024-01-01 01:00:00+00", "time zone"),
    (("25/01/2024", "01/02/2024"), "date", "2024-01-25|2024-02-01", "is read as 2024-02-01"),
    (("01/02/2024", "01/25/2024"), "date", "2024-01-02|2024-01-25", "is read as 2024-01-02"),
    (("01/02/2024", "soon"), "text", "01/02/2024|soon", "stays text"),
    (("2024-01-01", "13:45"), "text", "2024-01-01|13:45", "stays text"),
    (("$5", "€7"), "text", "$5|€7", "a.csv has numbers in $, but b.csv has numbers in €"),
    (("n/a", "7", ""), "bigint", "|7|", "is read as NULL"),
    (("NA", "DE"), "text", "NA|DE", ""),
    (("no", "yes"), "boolean", "f|t", ""),
]

# The files, and the table as CSV.
HEADINGS = [
    (("Price (€),Price ($)\n1,2\n", "Price ($),Price (€)\n20,10\n"), "price,price_2\n1,2\n10,20\n"),
    (("Price (€),Price ($)\n1,2\n", "price $,PRICE (€)\n20,10\n"), "price,price_2\n1,2\n10,20\n"),
    (("id,Price (€)\n1,2\n", "id,Price ($)\n3,4\n"), "id,price,price_2\n1,2,\n3,,4\n"),
    (("id,Price\n1,2\n", "Price ($),Price (€)\n3,4\n"), "id,price,price_2,price_3\n1,2,,\n,,3,4\n"),
    (("id,% change,change\n1,2,3\n", "id,change\n4,5\n"), "id,change,change_2\n1,2,3\n4,,5\n"),
    (("id,change\n4,5\n", "id,% change,change\n1,2,3\n"), "id,change,change_2\n4,5,\n1,3,2\n"),
    (("id,a\n1,2\n", "id,A\n3,4\n", "A,a\n5,6\n"), "id,a,a_2\n1,2,\n3,,4\n,6,5\n"),
    (("%,#,id\n1,2,3\n", "#,%,id\n20,10,30\n"), "column1,column2,id\n1,2,3\n10,20,30\n"),
    (("x,x\n1,2\n", "x,x\n3,4\n", "x_2,x\n6,5\n"), "x,x_2\n1,2\n3,4\n5,6\n"),
    ((f"id,{'q' * 60}1\n1,2\n", f"id,{'q' * 60}2\n3,4\n"), f"id,{'q' * 54},{'q' * 54}_2\n1,2,\n3,,4\n"),
]


class SeveralFiles(ShellTest):
    def files(self, *contents: str, ending: str = "csv") -> list[str]:
        return [self.write(f"{name}.{ending}", content) for name, content in zip("abc", contents, strict=False)]

    def test_types_come_from_all_files(self) -> None:
        self.environment["TZ"] = "UTC"
        for values, kind, loaded, note in COLUMNS:
            with self.subTest(values):
                names = self.files(*(f"n;v\n{n};{value}\n" for n, value in enumerate(values)))
                done = self.shell(*names, "header=yes", "--table", "t", "-qAt", "-c", "select pg_typeof(v), v from t order by n")
                self.assertEqual(done.stdout.splitlines(), [f"{kind}|{value}" for value in loaded.split("|")], done.stderr)
                self.assertIn(note, done.stderr)

    def test_a_query_reads_local_times_of_parquet_in_the_sessions_zone(self) -> None:
        for name, value in ("a", "timestamp '2024-01-01 10:00'"), ("b", "timestamptz '2024-01-01 10:00+00'"):
            self.shell(":memory:", "-c", f"select {value} as at", "-o", f"{name}.parquet")
        done = self.shell(":memory:", "-qAt", "-c", "set timezone = 'Asia/Tokyo'", "-c", "select at from read_parquet('*.parquet')")
        self.assertEqual(done.stdout.splitlines(), ["2024-01-01 10:00:00+09", "2024-01-01 19:00:00+09"])

    def test_files_that_contradict_each_other_decide_nothing(self) -> None:
        names = self.files("n,v\n1,25/01/2024\n", "n,v\n1,01/25/2024\n", "n,v\n1,01/02/2024\n")
        self.assertIn('c.csv: column "v": "01/02/2024" in line 2 can be read in more', self.shell(*names, "--table", "t", status=3).stderr)

    def test_decimal_comma_stays_with_its_separator(self) -> None:
        names = self.files("n;v\n1;2,5\n", "n,v\n2,1.234\n", "n;v\n3;1.234\n")
        self.assertEqual(self.shell(*names, "--table", "t", "-qAtc", "select v from t order by n").stdout, "2.5\n1.234\n1234\n")

    def test_columns_are_joined_by_name(self) -> None:
        names = self.files("id,first_name\n1,Ada\n", "zip,FirstName,ID\n10115,Bo,2\n", "3,Cy\n")
        done = self.shell(*names, "text=zip", "--table", "t", "-q", "--csv", "-c", "select *, pg_typeof(zip) from t order by id")
        self.assertEqual(done.stdout, "id,first_name,zip,pg_typeof\n1,Ada,,text\n2,Bo,10115,text\n3,Cy,,text\n")
        self.assertIn('a.csv, c.csv: column "zip" is not in this file', done.stderr)
        self.assertIn('b.csv: the heading "FirstName" joins the column "first_name"', done.stderr)

    def test_similar_headings_stay_apart(self) -> None:
        for contents, table in HEADINGS:
            with self.subTest(contents):
                self.assertEqual(self.shell(*self.files(*contents), "header=yes", "--table", "t", "-q", "--csv", "-c", "table t").stdout, table)
        self.shell("db", "-c", "create table t (price int, price_2 int)")
        self.assertEqual(self.shell("db", *self.files(*HEADINGS[0][0]), "--table", "t", "-qAtc", "table t").stdout, "1|2\n10|20\n")

    def test_empty_files_are_skipped(self) -> None:
        names = self.files("", "id,v\n1,2\n", "\n")
        self.write("all.zip", zipped({"a.csv": "", "b.csv": "id,v\n1,2\n"}))
        for arguments in (names, [*names, "--table", "b"], ["all.zip"], ["all.zip", "--table", "b"]):
            done = self.shell(*arguments, "-qAtc", "select id + v from b")
            self.assertEqual((done.stdout, done.stderr.count("NOTE"), done.stderr.count("skipped")), ("3\n", 1, 1), done.stderr)
        self.assertEqual(self.shell("db", "-Atc", "create table t as select * from read_csv('*.csv')", "table t", "-q").stdout, "1|2\n")
        self.assertEqual(self.shell("db", *names, "--table", "t", "-qAtc", "select sum(v) from t").stdout, "4\n")
        self.assertIn("a.csv: the file is empty", self.shell(*names[::2], "--table", "t", status=3).stderr)

    def test_a_note_is_told_once(self) -> None:
        for n in range(5):
            self.write(f"{n}.csv", "id,v\n1,NA\n2,3\n")
        self.assertEqual(self.shell("*.csv", "--table", "t", "-q").stderr,
                         'NOTE:  0.csv, 1.csv, 2.csv and 2 more: column "v": "NA" in line 2 is read as NULL\n')

    def test_many_small_files_need_little_memory_and_few_descriptors(self) -> None:
        if not os.path.exists("/proc/self/status"):
            self.skipTest("the system does not report private memory")
        rows = f"{'x' * 1000},1\n" * 200
        for n in range(400):
            self.write(f"{n}.csv.gz", gzip.compress(f"t,n\n{rows}last,{n}\n".encode(), 1))
        query = "select sum(n) from read_csv('*.csv.gz') where t = 'last'"
        # A pipe that nobody reads holds the shell in the middle of the query.
        with subprocess.Popen([BUILD / "phantomsql", ":memory:", "-Atc", query.replace("sum(n)", "t, repeat('x', 5000)")],
                              cwd=self.folder, env=self.environment, stdout=subprocess.PIPE) as running:
            assert running.stdout is not None
            running.stdout.read(1)
            with open(f"/proc/{running.pid}/status", encoding="utf-8") as status:
                private_kb = next(int(line.split()[1]) for line in status if line.startswith("RssAnon"))
            running.communicate()
        self.assertLess(private_kb, 50_000)  # The files have 80 MB.
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        resource.setrlimit(resource.RLIMIT_NOFILE, (100, limits[1]))
        self.assertEqual(self.shell(":memory:", "-Atc", query).stdout, f"{sum(range(400))}\n")

    def test_text_beside_a_typed_file(self) -> None:
        for declared, stored, written, loaded in [
                ("text", "'x'", ["$5", "NA", '"$1,200.50"'], "text|x text|$5 text|NA text|$1,200.50"),
                ("text", "'x'", ["yes"], "text|x text|yes"),
                ("text", "'x'", ["01/02/2024"], "text|x text|01/02/2024"),
                ("text", "'x'", ["NA"], "text|x text|NA"),
                ("int", "7", ["yes"], "text|7 text|yes"),
                ("int", "7", ["$5"], "text|7 text|$5"),
                ("int", "7", ["NA", ""], "bigint|7 bigint| bigint|"),
                ("int", "7", [], "bigint|7"),
                ("bool", "1", ["no"], "boolean|t boolean|f"),
                ("json", "'[1]'", ["NA"], "json|[1] json|"),
                ("blob", "x'00'", ["a\\b"], "bytea|\\x00 bytea|\\x615c62"),
                ("", "null", ["$5"], "bigint| bigint|5")]:
            with self.subTest((declared, written)):
                self.write("a.db", database(f"create table t (n int, v {declared}); insert into t values (0, {stored})"))
                self.write("b.csv", "n,v\n" + "".join(f"{n},{value}\n" for n, value in enumerate(written, 1)))
                for names in (("a.db", "b.csv"), ("b.csv", "a.db")):
                    done = self.shell(*names, "header=yes", "--table", "t", "-qAtc", "select pg_typeof(v), v from t order by n")
                    self.assertEqual(done.stdout.split(), loaded.split(), done.stderr)

    def test_local_times_are_in_the_zone_of_the_session(self) -> None:
        for name, value in (("local", "2024-01-01 10:00:00"), ("zoned", "2024-01-01 10:00:00Z")):
            self.write(f"{name}.csv", f"n,v\n1,{value}\n")
            self.write(f"{name}.db", database(f"create table t (n real, v datetime); insert into t values (1, '{value}')"))
        for local in ("local.csv", "local.db"):
            for zoned in ("zoned.csv", "zoned.db"):
                pattern = f"{local}_{zoned}.zip"
                self.write(pattern, zipped({name: (self.folder / name).read_bytes() for name in (local, zoned)}))
                done = self.shell(":memory:", "-qAt", given=f"set timezone = 'Asia/Tokyo';\n\\import {pattern} t\nselect v from t order by v;")
                self.assertEqual(done.stdout, "2024-01-01 10:00:00+09\n2024-01-01 19:00:00+09\n", pattern)
                self.assertIn("session's time zone", done.stderr)

    def test_nested_json_in_one_file(self) -> None:
        names = self.files('{"v": "x"}', '{"v": [1]}', ending="jsonl")
        self.assertEqual(self.shell(*names, "--table", "t", "-qAtc", "select jsonb_typeof(v) from t order by 1").stdout, "array\nstring\n")

    def test_all_files_or_none(self) -> None:
        self.shell("db", "-c", "create table t (id int primary key, v numeric)")
        names = self.files("id,v\n1,$5\n", "id,v\n2,$6\n1,$7\n", "id,v\n3,€7\n")
        failed = self.shell("db", *names[:2], "--table", "t", status=3).stderr
        self.assertIn("duplicate key", failed)
        self.assertNotIn("Loaded", failed)
        self.assertIn("a.csv has numbers in $, but c.csv has numbers in €", self.shell("db", *names[::2], "--table", "t", status=3).stderr)
        self.shell("db", names[0], self.write("broken.csv", 'a,b\n1,"open\n'), status=3)
        self.assertEqual(self.shell("db", "-Atc", "select count(*), to_regclass('a') from t").stdout, "0|\n")

    def test_lost_zero_in_a_table_that_exists(self) -> None:
        self.shell("db", "-c", "create table t (zip int, phone bigint, share numeric)")
        told = self.shell("db", *self.files("zip,phone,share\n01234,+4930123456,0.5\n"), "--table", "t", "-q").stderr
        self.assertEqual(told, 'NOTE:  column "zip": "01234" in line 2 loses its leading zero in the type integer\n'
                               'NOTE:  column "phone": "+4930123456" in line 2 loses its leading plus sign in the type bigint\n')

    def test_names_that_need_quotes(self) -> None:
        name = self.write("2024 sales.csv", "user,2019,order,time,größe,% change\nada,1,2,3,4,5\n")
        done = self.shell(name, "header=yes", "-qAtc", 'select "user", "2019", "order", time, größe, change from "2024_sales"')
        self.assertEqual(done.stdout, "ada|1|2|3|4|5\n")
        self.assertEqual(done.stderr.replace("NOTE:  ", "").splitlines(), [
            *(f'column "{column}" needs its double quotes in SQL' for column in ("user", "2019", "order")),
            'the heading "% change" becomes the column "change"',
            'table "2024_sales" needs its double quotes in SQL'])


if __name__ == "__main__":
    unittest.main()
