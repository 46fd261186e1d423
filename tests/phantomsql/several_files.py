"""Files that are named together load as one, and an import says what a query on its table has to know."""

from __future__ import annotations

import unittest

from programs import ShellTest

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
        self.assertIn('a.csv: column "zip" is not in this file', done.stderr)
        self.assertIn('b.csv: the heading "FirstName" joins the column "first_name"', done.stderr)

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
