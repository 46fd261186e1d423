"""Parquet files that pyarrow wrote are imported and queried. tests/parquet/ tests the reader itself."""

from __future__ import annotations

import datetime
import decimal
import gzip
import resource
import unittest
from typing import Any

import oracles
from sample_files import ImportTest, zipped

oracles.install()

import pyarrow as arrow  # noqa: E402
from pyarrow import parquet  # noqa: E402


def parquet_of(columns: dict[str, Any], **options: Any) -> bytes:
    output = arrow.BufferOutputStream()
    parquet.write_table(arrow.table(columns), output, **options)
    return bytes(output.getvalue())


class ParquetFiles(ImportTest):
    def test_values_in_every_wrapping(self) -> None:
        content = parquet_of({
            "Order ID": arrow.array([1, None], "int32"), "price": [decimal.Decimal("1.50"), None], "share": [0.1 + 0.2, float("nan")],
            "text": ["a\tb\\N\n", ""], "raw": [b"\0\\", None], "tags": [["x", "y z"], []], "place": [{"n": 1}, None],
            "at": [datetime.datetime(2024, 1, 31, 10, tzinfo=datetime.UTC), None]})
        rows = ('order_id,price,share,text,raw,tags,place,at\n'
                '1,1.50,0.30000000000000004,"a\tb\\N\n",\\x005c,"{x,""y z""}","{""n"": 1}",2024-01-31 10:00:00+00\n,,NaN,"",,{},,\n')
        files = [content, gzip.compress(content), arrow.compress(content, "zstd", asbytes=True), zipped({"a.parquet": content})]
        self.assertEqual([result[0] for result in self.import_each([(file, "") for file in files])], [rows] * 4)

    def test_several_files(self) -> None:
        self.write("a.parquet", parquet_of({"n": arrow.array([1], "int16"), "v": arrow.array([0.1], "float32"), "list": [[1]], "day": [datetime.date(2024, 1, 31)]}))
        self.write("b.parquet", parquet_of({"V": [0.25], "N": [2 ** 40], "list": [[1.5]], "day": [datetime.datetime(2024, 1, 31, 10)], "more": [True]}))
        rows = "1|0.1|{1}|2024-01-31 00:00:00|\n1099511627776|0.25|{1.5}|2024-01-31 10:00:00|t\n"
        done = self.shell("*.parquet", "--table", "t", "-At", "-c", "table t", "select * from read_parquet('*.parquet')")
        self.assertEqual(done.stdout, rows * 2)
        self.assertIn('a.parquet: column "n" is smallint in this file, and becomes bigint', done.stderr)
        self.assertIn("in Parquet format, not CSV", self.shell("db", "-c", "select * from read_csv('a.parquet')", status=3).stderr)

    def test_headings_that_differ_in_case(self) -> None:
        self.write("a.parquet", parquet_of({"a": [1], "A": [2]}))
        self.write("b.parquet", parquet_of({"A": [20], "a": [10]}))
        self.assertEqual(self.shell(":memory:", "-Atc", "select a, a_2 from read_parquet('*.parquet')").stdout, "1|2\n10|20\n")

    def test_columns_without_values_take_the_type_of_the_others(self) -> None:
        self.write("null.parquet", parquet_of({"v": [None], "day": arrow.array([None], "float64"), "list": [[]]}))
        self.write("i.parquet", parquet_of({"v": [3, 4], "day": [datetime.date(2024, 1, 31), None], "list": [[1], None]}))
        self.write("zero.parquet", b"")
        for files in ("array['null.parquet', 'i.parquet']", "'*.parquet'"):
            query = f"select sum(v), max(day) + 1, sum(list[1]) from read_parquet({files})"
            self.assertEqual(self.shell(":memory:", "-Atc", query).stdout, "7|2024-02-01|1\n")
        done = self.shell("null.parquet", self.write("n.csv", "id,v\n1,5\n"), "--table", "t", "-qAtc", "select sum(v) from t")
        self.assertEqual(done.stdout, "5\n")

    def test_notes_that_appear_late_are_shown_once(self) -> None:
        self.write("t.parquet", parquet_of({"at": arrow.array([0] * 20_000 + [1], "timestamp[ns]")}, row_group_size=5000))
        self.assertEqual(self.shell("db", "t.parquet", "-q").stderr.count("has nanoseconds"), 1)
        query = "select max(a.at), max(b.at) from read_parquet('t.parquet') a, (select max(at) as at from read_parquet('t.parquet')) b"
        self.assertEqual(self.shell("db", "-c", query).stderr.count("has nanoseconds"), 1)

    def test_damage_behind_the_first_rows_loads_nothing(self) -> None:
        content = parquet_of({"n": range(60_000)}, row_group_size=20_000, use_dictionary=False)
        at = parquet.read_metadata(arrow.BufferReader(content)).row_group(2).column(0).data_page_offset
        self.check_refusals([(content[:at] + b"\xff" * 40 + content[at + 40:], "", "ERROR:  file0: "), (content[:-10], "", "truncated")])

    def test_more_files_than_can_be_open(self) -> None:
        content = parquet_of({"n": [1]})
        for n in range(300):
            self.write(f"{n}.parquet", content)
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        resource.setrlimit(resource.RLIMIT_NOFILE, (100, limits[1]))
        self.assertEqual(self.shell("*.parquet", "--table", "t", "-Atc", "select sum(n) from t").stdout, "300\n")


if __name__ == "__main__":
    unittest.main()
