"""Parquet files, workbooks and zstd files, as pyarrow and openpyxl read them."""

from __future__ import annotations

import datetime
import decimal
import resource
import signal
import subprocess
import unittest
import zipfile
from typing import Any

import oracles
from programs import BUILD, ShellTest

oracles.install()

import openpyxl  # noqa: E402
import openpyxl.utils.escape  # noqa: E402
import pyarrow  # noqa: E402
import pyarrow.parquet  # noqa: E402

SETTINGS = ["", "set datestyle = 'German'; set timezone = 'Asia/Kolkata'; set intervalstyle = sql_standard;",
            "set datestyle = 'SQL, DMY'; set bytea_output = escape; set extra_float_digits = -3; set intervalstyle = iso_8601;"]
TYPES = "create type mood as enum ('up', 'down'); create type pair as (a int, b text);"

# Each expression, and the value that pyarrow must read.
VALUES: dict[str, Any] = {
    "true": True,
    "(-32768)::int2": -32768,
    "9223372036854775807": 9223372036854775807,
    "4294967295::oid": 4294967295,
    "0.1::float8 + 0.2::float8": 0.1 + 0.2,
    "1.2345678::float4": pyarrow.scalar(1.2345678, pyarrow.float32()).as_py(),
    "12345678901234567890.123::numeric(30, 3)": decimal.Decimal("12345678901234567890.123"),
    "1250::numeric(4, -2)": decimal.Decimal(1300),
    "'Köln'::varchar(5)": "Köln",
    "'\\x00ff5c'::bytea": b"\x00\xff\\",
    "date '2024-02-01'": datetime.date(2024, 2, 1),
    "time '13:45:01.000002'": datetime.time(13, 45, 1, 2),
    "timestamp '2024-02-01 13:45:01.000002'": datetime.datetime(2024, 2, 1, 13, 45, 1, 2),
    "timestamptz '2024-02-01 13:45+09'": datetime.datetime(2024, 2, 1, 4, 45, tzinfo=datetime.UTC),
    "array[date '2024-02-01', null]": [datetime.date(2024, 2, 1), None],
    "'down'::mood": "down",
    "array['up', null]::mood[]": ["up", None],
    "'1 2'::int2vector": "1 2",
    "inet '10.0.0.1'": "10.0.0.1",
    "array[box '(1,1),(0,0)', box '(2,2),(0,0)']": ["(1,1),(0,0)", "(2,2),(0,0)"],
    "daterange('2024-02-01', '2024-03-01')": "[2024-02-01,2024-03-01)",
    "null::int": None,
}
# A server has no binary form for these that the shell could read.
CATALOG_VALUES: dict[str, Any] = {"(1, 'a b')::pair": '(1,"a b")', "'pg_class'::regclass": "pg_class", "1.5::money": "$1.50"}

# Each expression, and the type and value of its cell.
CELLS: dict[str, tuple[str, Any]] = {
    "true": ("b", True),
    "999999999999999": ("n", 999999999999999),
    "9007199254740993": ("s", "9007199254740993"),
    "9.95": ("n", 9.95),
    "1.0000000000000000001": ("s", "1.0000000000000000001"),
    "1e30": ("n", 1e30),
    "1e400": ("s", "1" + "0" * 400),
    "0.1::float4": ("n", 0.1),
    "1 / 3::float8": ("n", 1 / 3),
    "'NaN'::float8": ("s", "NaN"),
    "'-Infinity'::numeric": ("s", "-Infinity"),
    "1.7976931348623157e308::float8": ("s", "1.7976931348623157e+308"),
    "date '2024-02-01'": ("d", datetime.datetime(2024, 2, 1)),
    "date '1900-03-01'": ("d", datetime.datetime(1900, 3, 1)),
    "date '1899-12-31'": ("s", "1899-12-31"),
    "date '10000-01-01'": ("s", "10000-01-01"),
    "date 'infinity'": ("s", "infinity"),
    "timestamp '-infinity'": ("s", "-infinity"),
    "timestamp '2024-02-01 13:45:01.25'": ("d", datetime.datetime(2024, 2, 1, 13, 45, 1, 250000)),
    "timestamp '9999-12-31 23:59:59.999999'": ("d", datetime.datetime(9999, 12, 31, 23, 59, 59, 999000)),
    "time '13:45'": ("d", datetime.time(13, 45)),
    "interval '-1 day +2 hours'": ("s", "-1 days +02:00:00"),
    "'=SUM(1,2)'": ("s", "=SUM(1,2)"),
    "'007'": ("s", "007"),
    "E' <&\\r\\n\\x01_x0041_ _x0042\\x02 \\uFFFF '": ("s", " <&\r\n\x01_x0041_ _x0042\x02 \uffff "),
    "'\\x00ff'::bytea": ("s", "\\x00ff"),
    "'down'::mood": ("s", "down"),
    "array[1, 2]": ("s", "{1,2}"),
    "null": ("n", None),
}
BREAKS_LATE = "select i, md5(i::text), 1 / (i - 9000) from generate_series(1, 10000) i"


def select(expressions: dict[str, Any]) -> str:
    return "select " + ", ".join(f"{expression} as c{n}" for n, expression in enumerate(expressions))


class Exports(ShellTest):
    def places(self) -> list[str]:
        places = ["db", self.server()]
        for place in places:
            self.shell(place, "-c", TYPES)
        return places

    def parquet(self, name: str) -> list[list[Any]]:
        return [list(row.values()) for row in pyarrow.parquet.read_table(self.folder / name).to_pylist()]

    def sheets(self, name: str) -> dict[str, list[tuple[Any, ...]]]:
        return {sheet.title: list(sheet.values) for sheet in openpyxl.load_workbook(self.folder / name)}

    def test_parquet_values_do_not_depend_on_settings(self) -> None:
        files = set()
        for place in self.places():
            for settings in SETTINGS:
                self.shell(place, "-c", settings, "-c", select(VALUES), "-o", "out.parquet")
                self.assertEqual(self.parquet("out.parquet"), [list(VALUES.values())])
                self.shell(place, "-c", settings, "-c", "select interval '-1 day -2 hours', 1.50, '{\"a\": 1}'::jsonb \\g more.parquet")
                files.add((self.folder / "more.parquet").read_bytes())
            self.shell(place, "-c", select(VALUES | CATALOG_VALUES), "-o", "out.parquet")
            self.assertEqual(self.parquet("out.parquet"), [list((VALUES | CATALOG_VALUES).values())])
        self.assertEqual(len(files), 1)

    def test_a_server_refuses_inexact_text(self) -> None:
        server = self.server()
        for query, advice in (("select 1::money as m, current_date", 'Cast "m" to text, or RESET DateStyle'),
                              ("set datestyle = 'SQL, DMY' \\; select current_date", "a statement of its own")):
            self.assertIn(advice, self.shell(server, "-c", SETTINGS[1], "-c", query, "-o", "out.parquet", status=3).stderr)
            self.assertFalse((self.folder / "out.parquet").exists())

    def test_cells(self) -> None:
        for place in self.places():
            for settings in SETTINGS:
                notes = self.shell(place, "-c", settings, "-c", select(CELLS), "-o", "out.xlsx").stderr
                header, row = openpyxl.load_workbook(self.folder / "out.xlsx").active.rows
                self.assertEqual([cell.value for cell in header], [f"c{n}" for n in range(len(CELLS))])
                self.assertEqual([(cell.data_type, openpyxl.utils.escape.unescape(cell.value) if cell.data_type == "s" else cell.value)
                                  for cell in row], list(CELLS.values()))
                self.assertEqual([line.split('"')[1] for line in notes.splitlines()],
                                 ["c2", "c4", "c6", "c9", "c10", "c11", "c14", "c15", "c16", "c17", "c19"])
            notes = self.shell(place, "-c", SETTINGS[1], "-o", "out.xlsx", "-c",
                               "select timestamptz '2024-02-01 12:00Z' as \"=at\", 0.1::float8 + 0.2::float8 as f, '' as e").stderr
            self.assertEqual(self.sheets("out.xlsx"), {"Sheet1": [("=at", "f", "e"), (datetime.datetime(2024, 2, 1, 17, 30), 0.3, None)]})
            self.assertNotIn(b"<f>", zipfile.ZipFile(self.folder / "out.xlsx").read("xl/worksheets/sheet1.xml"))
            self.assertRegex(notes, "local times of Asia/Kolkata.*\n.*1 value is rounded.*\n.*1 value is empty text")

    def test_every_way_to_export(self) -> None:
        for place in self.places():
            self.shell(place, "-c", 'create table "T (1)" as select 1 as a, text \'x\' as b')
            for ending in ("parquet", "xlsx"):
                shown = self.shell(place, "--csv", "-q", given=f"""
                    table "T (1)" \\g 1.{ending}
                    \\o 2.{ending}
                    create temp table other (); table "T (1)";
                    \\o
                    \\copy "T (1)" to '3.{ending}'
                    \\copy "T (1)" (a, b) to 4 with (format {ending}, header)
                    \\copy (select 1 as a, 'x' as b where ' to ' <> ')') to '5.{ending.upper()}';
                    \\echo :ROW_COUNT
                    select 'text again';""").stdout
                self.assertEqual(shown, "1\n?column?\ntext again\n")
                (self.folder / "4").rename(self.folder / f"4.{ending}")
                (self.folder / f"5.{ending.upper()}").rename(self.folder / f"5.{ending}")
                piped = subprocess.run([BUILD / "phantomsql", place, "--format", ending, "-c", 'table "T (1)"'], cwd=self.folder,
                                       env=self.environment, capture_output=True, check=True)
                self.write(f"6.{ending}", piped.stdout)
            for n in range(1, 7):
                self.assertEqual(self.parquet(f"{n}.parquet"), [[1, "x"]])
                self.assertEqual(list(self.sheets(f"{n}.xlsx").values()), [[("a", "b"), (1, "x")]])
            self.assertEqual(self.shell(place, "-c", "\\copy (select 1 where false) to 'none.parquet'").stdout, "COPY 0\n")
            self.assertEqual(self.parquet("none.parquet"), [])

    def test_exports_can_be_imported(self) -> None:
        query = "select 7 as i, 1.25 as n, '007' as t, date '2024-02-01' as d, timestamp '2024-02-01 13:45:01.5' as at, b"
        query += " from (values (true), (false)) v (b)"
        for name in ("t.parquet", "t.xlsx", "t.csv.zst"):
            self.shell("db", "-c", query, "-o", name)
            self.assertEqual(self.shell(name, "-qAtc", "select i + 1, n * 2, t, d + 1, at, not b from t order by b").stdout,
                             "".join(f"8|2.50|007|2024-02-02|2024-02-01 13:45:01.5|{b}\n" for b in "tf"), name)

    def test_several_results(self) -> None:
        script = "\\pset title Sheet2\nselect 1 as a; select 2 as b where false;\n\\pset title 'a/b'\nvalues (null);\n\\pset title Größe\n\\dn"
        for place in self.places():
            self.shell(place, "-o", "out.xlsx", given=script)
            sheets = self.sheets("out.xlsx")
            self.assertEqual(list(sheets.items())[:3],
                             [("Sheet2", [("a",), (1,)]), ("Sheet3", [("b",)]), ("Sheet4", [("column1",), (None,)])])
            self.assertEqual(sheets["List of schemas"][1][0], "public")
            done = self.shell(place, "-c", "select 1; select 2; select 3 where false; select 4 as n \\gset \\echo :n", "-o", "out.parquet", status=3)
            self.assertRegex(done.stderr, "^ERROR:  a Parquet file holds only one result\n(?s:.*)was not written")
            self.assertEqual(done.stdout, "4\n")
            self.assertIn("only one result", self.shell(place, "-c", "select 1; select where false", "-o", "out.parquet", status=3).stderr)
            self.assertIn("no statement returned a result", self.shell(place, "-c", "begin", "-o", "out.parquet", status=3).stderr)
            self.assertFalse((self.folder / "out.parquet").exists())

    def test_failures_keep_the_existing_file(self) -> None:
        failures = {BREAKS_LATE: "division by zero", "select 1; select nothing": "does not exist", "copy (select 1) to stdout": "COPY cannot"}
        for place in self.places():
            for name in ("out.parquet", "out.xlsx"):
                self.write(name, "earlier")
                for script, message in failures.items():
                    self.assertIn(message, self.shell(place, "-c", script, "-o", name, status=3).stderr)
                self.assertEqual(self.read(name), "earlier")
            done = self.shell(place, "-At", status=3,
                              given="select repeat('😀', 16384) as t from generate_series(1, 9) \\g out.xlsx\nselect 42;")
            self.assertIn('a cell holds at most 32767 characters, but column "t" has 32768 in row 1', done.stderr)
            self.assertEqual((done.stdout, self.read("out.xlsx")), ("42\n", "earlier"))
            self.shell(place, "-c", "select repeat('ä', 32767)", "-o", "long.xlsx")
            self.assertEqual(self.sheets("long.xlsx")["Sheet1"][1], ("ä" * 32767,))

    def test_the_row_limit_of_a_sheet(self) -> None:
        done = self.shell(self.server(), "-c", "select true from generate_series(1, 1048576)", "-o", "out.xlsx", status=3)
        self.assertIn("at most 1048576 rows", done.stderr)
        self.assertFalse((self.folder / "out.xlsx").exists())

    def test_full_temporary_files(self) -> None:
        server = self.server()
        query = "select md5(i::text) from generate_series(1, 300) i"
        self.shell(server, "-c", query, "-o", "whole.xlsx")
        sheet_size = zipfile.ZipFile(self.folder / "whole.xlsx").getinfo("xl/worksheets/sheet1.xml").file_size
        # The first limit stops the rows. The second stops only the library's copy of them, which it does not check.
        for limit in (sheet_size // 2, sheet_size - 10):
            def limit_files(size: int = limit) -> None:
                signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
                resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))

            done = subprocess.run([BUILD / "phantomsql", server, "-c", query, "-o", "out.xlsx"], cwd=self.folder, env=self.environment,
                                  preexec_fn=limit_files, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 3)
            self.assertIn("cannot write the workbook", done.stderr)
            self.assertFalse((self.folder / "out.xlsx").exists())

    def test_zstd(self) -> None:
        rows = "".join(f"{i},{i * i}\n" for i in range(1, 30001)).encode()
        for place in self.places():
            self.shell(place, "-c", "\\copy (select i, i * i from generate_series(1, 30000) i) to 'out.csv.zst' csv")
            self.assertEqual(pyarrow.input_stream(self.folder / "out.csv.zst", "zstd").read(), rows)
            frame = pyarrow.compress(rows, "zstd", asbytes=True)
            self.write("two.zst", b"\x50\x2a\x4d\x18\0\0\0\0" + frame * 2)
            self.write("cut.zst", frame[:-1])
            done = self.shell(place, "-qAt", status=3, given="""create table t (a int, b int);
                \\copy t from two.zst csv
                \\copy t from cut.zst csv
                select count(*) from t;""")
            self.assertEqual(done.stdout, "60000\n")
            self.assertIn("'cut.zst': the file is truncated", done.stderr)


if __name__ == "__main__":
    unittest.main()
