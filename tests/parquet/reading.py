"""Checks that the shell reads what pyarrow writes: reading.py BUILD_FOLDER [options of unittest]."""

from __future__ import annotations

import datetime
import decimal
import json
import unittest
from typing import Any

from harness import ParquetTest, pa, pq
from samples import ENCODINGS, SAMPLES, arrow_table, column_encodings, generate_values

INT64_MAX = 2**63 - 1
FILE = "read_parquet('data.parquet')"


def comparable(value: Any) -> Any:
    """Makes NaN equal to itself, and the two zeros different."""
    return repr(value) if isinstance(value, float) else value


class AllTypes(ParquetTest):
    def check(self, columns: dict[str, list[Any]], source: str = FILE, *files: str) -> None:
        selected = ", ".join(f"{sample.text_sql.format(sample.name)} as {sample.name}" for sample in SAMPLES)
        rows = self.query(f"select {selected} from {source}", *files)
        for sample in SAMPLES:
            texts = [row[sample.name] for row in rows]
            actual = [None if text is None else comparable(sample.parse(text)) for text in texts]
            self.assert_same(actual, [comparable(value) for value in columns[sample.name]], sample.name)

    def test_an_import_has_the_types_and_values(self) -> None:
        columns = generate_values(300, seed=1)
        pq.write_table(arrow_table(columns), self.path)
        types = self.query("select attname, format_type(atttypid, atttypmod) from pg_attribute "
                           "where attrelid = 'data'::regclass and attnum > 0 order by attnum", "data.parquet")
        self.assertEqual([tuple(row.values()) for row in types], [(s.name, s.sql_type) for s in SAMPLES])
        self.check(columns, "data", "data.parquet")

    def test_encodings_and_page_versions(self) -> None:
        for has_nulls, version in [(True, "1.0"), (True, "2.0"), (False, "2.0")]:
            columns = generate_values(700, seed=2, has_nulls=has_nulls)
            table = arrow_table(columns)
            pq.write_table(table, self.path)
            metadata = pq.read_metadata(self.path)
            for preferred in ENCODINGS:
                with self.subTest(has_nulls=has_nulls, version=version, encodings=preferred):
                    pq.write_table(table, self.path, use_dictionary=False, data_page_version=version,
                                   column_encoding=column_encodings(metadata, preferred), row_group_size=600)
                    self.check(columns)

    def test_codecs_with_small_pages_and_dictionaries_that_overflow(self) -> None:
        columns = generate_values(300, seed=3)
        table = arrow_table(columns)
        for number, codec in enumerate(["none", "snappy", "gzip", "zstd", "lz4", "brotli"]):
            with self.subTest(codec=codec):
                pq.write_table(table, self.path, compression=codec, data_page_version=["1.0", "2.0"][number % 2],
                               data_page_size=100, write_batch_size=37, dictionary_pagesize_limit=300,
                               write_page_checksum=True, store_decimal_as_integer=True, use_compliant_nested_type=False)
                self.check(columns)

    def test_a_file_without_rows(self) -> None:
        pq.write_table(arrow_table(generate_values(1, seed=4)).slice(0, 0), self.path)
        self.assertEqual(self.query("select count(*)::text n from data", "data.parquet"), [{"n": "0"}])


class Values(ParquetTest):
    def write(self, values: list[Any], arrow_type: Any, **options: Any) -> None:
        pq.write_table(pa.table({"a": pa.array(values, arrow_type)}), self.path, **options)

    def test_nanoseconds_are_rounded_down_with_a_note(self) -> None:
        for as_int96 in [False, True]:
            self.write([1999, -1, 86400 * 10**9], pa.timestamp("ns"), use_deprecated_int96_timestamps=as_int96)
            self.assertEqual(self.texts(),
                             ["1970-01-01 00:00:00.000001", "1969-12-31 23:59:59.999999", "1970-01-02 00:00:00"])
        note = 'column "a" has nanoseconds'
        self.write([0] * 1000 + [1], pa.timestamp("ns"), use_dictionary=False)
        self.assertIn(note, self.shell("data.parquet", "-c", "select 1").stderr)
        self.assertIn(note, self.shell("-c", f"select max(a) from {FILE}").stderr)
        self.write([1000], pa.timestamp("ns"))
        self.assertNotIn(note, self.shell("data.parquet", "-c", "select 1").stderr)

    def test_the_extremes_are_infinite_except_in_nanoseconds(self) -> None:
        self.write([2**31 - 1, 1 - 2**31], pa.date32())
        self.assertEqual(self.texts(), ["infinity", "-infinity"])
        self.write([INT64_MAX, -INT64_MAX], pa.timestamp("us"))
        self.assertEqual(self.texts(), ["infinity", "-infinity"])
        self.write([INT64_MAX], pa.timestamp("ns"))
        self.assertEqual(self.texts(), ["2262-04-11 23:47:16.854775"])

    def test_values_that_sql_cannot_hold_name_their_column(self) -> None:
        not_utf8 = pa.array([b"\xff"]).view(pa.string())
        cases = [
            (pa.array([-(2**31) + 5], pa.date32()), "date out of range"),
            (pa.array([2**62], pa.timestamp("ms")), "timestamp out of range"),
            (pa.array([-(2**62)], pa.timestamp("us")), "timestamp out of range"),
            (pa.array([-1], pa.time64("us")), "time out of range"),
            (pa.array([2**62], pa.duration("s")), "interval out of range"),
            (pa.array([decimal.Decimal(100)], pa.decimal128(3, 0)).view(pa.decimal128(2, 0)), "DECIMAL(2,0)"),
            (not_utf8, "0xff"),
            (pa.StructArray.from_arrays([not_utf8], ["inner"]), "0xff"),
            (pa.array([["zero\0byte"]]), "0x00"),
            (pa.array(["{"], pa.json_()), "json"),
        ]
        for array, phrase in cases:
            with self.subTest(phrase=phrase):
                pq.write_table(pa.table({"good": [7], "bad": array}), self.path)
                self.assert_refused('column "bad"', phrase)
        self.assertEqual(self.texts("good"), ["7"], "other columns are not read")

    def test_scalars_within_documents(self) -> None:
        moment = datetime.datetime(2024, 2, 29, 1, 2, 3, 400000)
        fields = [("local", pa.timestamp("us"), moment, "2024-02-29T01:02:03.4"),
                  ("instant", pa.timestamp("ms", "UTC"), moment, "2024-02-29T01:02:03.4+00:00"),
                  ("day", pa.date32(), moment.date(), "2024-02-29"),
                  ("span", pa.duration("s"), 90, "00:01:30"),
                  ("bytes", pa.binary(), b"\0\xff", "\\x00ff"),
                  ("nan", pa.float64(), float("nan"), "NaN"),
                  ("tenth", pa.float32(), 0.1, 0.1),
                  ("big", pa.uint64(), 2**64 - 1, 2**64 - 1),
                  ("by_number", pa.map_(pa.int32(), pa.bool_()), [(1, True), (1, False)], {"1": False}),
                  ("by_list", pa.map_(pa.list_(pa.int8()), pa.int8()), [([1, 2], 3)], {"[1, 2]": 3})]
        self.write([{name: value for name, _, value, _ in fields}], pa.struct([field[:2] for field in fields]))
        self.assertEqual(json.loads(self.texts()[0] or ""), {name: expected for name, _, _, expected in fields})

    def test_repeated_field_names_lose_no_value(self) -> None:
        struct = pa.StructArray.from_arrays([pa.array([1]), pa.array([2]), pa.array([3])], ["x", "x", "x_2"])
        pq.write_table(pa.table({"a": struct}), self.path)
        self.assertEqual(self.texts(), ['{"x": 1, "x_2": 3, "x_3": 2}'])
        self.assertIn("the same name", self.shell("data.parquet", "-c", "select 1").stderr)

    def test_pages_that_expand_greatly_and_values_that_share_long_prefixes(self) -> None:
        values = ["x" * 100_000 + str(n) for n in range(100)]
        for options in [{"compression": "zstd"}, {"compression": "brotli", "compression_level": 1},
                        {"compression": "gzip"}, {"column_encoding": "DELTA_BYTE_ARRAY"}]:
            with self.subTest(options=options):
                self.write(values, pa.string(), use_dictionary=False, data_page_size=1 << 30, **options)
                self.assertEqual(self.texts("substr(a, 100000)"), [f"x{n}" for n in range(100)])

    def test_a_changed_byte_fails_the_checksum(self) -> None:
        self.write(["needle"], pa.string(), compression="none", write_page_checksum=True, write_statistics=False)
        self.path.write_bytes(self.path.read_bytes().replace(b"needle", b"noodle"))
        self.assert_refused('column "a"', "checksum")

    def test_a_truncated_file_is_refused(self) -> None:
        self.write(list(range(1000)), pa.int64())
        whole = self.path.read_bytes()
        for size in [5, len(whole) // 2, len(whole) - 1]:
            self.path.write_bytes(whole[:size])
            self.assert_refused("truncated")


if __name__ == "__main__":
    unittest.main()
