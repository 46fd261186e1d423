"""Checks that pyarrow reads what the shell writes: writing.py BUILD_FOLDER [options of unittest]."""

from __future__ import annotations

import datetime
import json
import struct
import unittest
import uuid
from decimal import Decimal
from typing import Any

from harness import ParquetTest, pa, pq
from samples import SAMPLES, arrow_table, generate_values

MOMENT = datetime.datetime(1969, 12, 31, 23, 59, 59, 999999)
UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"
GROUP_ROWS = 131_072

# Each has an expression, and the type and the value that pyarrow must see.
SCALARS = [
    ("true", pa.bool_(), True),
    ("(-32768)::int2", pa.int16(), -32768),
    ("2147483647", pa.int32(), 2**31 - 1),
    ("(-9223372036854775808)::int8", pa.int64(), -(2**63)),
    ("4294967295::oid", pa.int64(), 2**32 - 1),
    ("1.5::real", pa.float32(), 1.5),
    ("'-Infinity'::float8", pa.float64(), float("-inf")),
    ("(-9999999.99)::numeric(9,2)", pa.decimal128(9, 2), Decimal("-9999999.99")),
    ("(-0.5)::numeric(18,3)", pa.decimal128(18, 3), Decimal("-0.5")),
    (f"(-{'9' * 38})::numeric(38,0)", pa.decimal128(38, 0), Decimal("-" + "9" * 38)),
    ("12300::numeric(3,-2)", pa.decimal128(18, 0), 12300),
    ("0.00012::numeric(2,5)", pa.decimal128(18, 5), Decimal("0.00012")),
    ("1.25::numeric(100,50)", pa.decimal128(38, 37), Decimal("1.25")),
    ("'é€😀'::text", pa.string(), "é€😀"),
    ("'a'::char(3)", pa.string(), "a  "),
    ("''::varchar(5)", pa.string(), ""),
    ("'\\x00ff'::bytea", pa.binary(), b"\0\xff"),
    ("date '0001-01-01'", pa.date32(), datetime.date.min),
    ("time '23:59:59.999999'", pa.time64("us"), MOMENT.time()),
    (f"timestamp '{MOMENT}'", pa.timestamp("us"), MOMENT),
    (f"timestamptz '{MOMENT}+00'", pa.timestamp("us", "UTC"), MOMENT.replace(tzinfo=datetime.timezone.utc)),
    ("interval '14 months 3 days 4.005 seconds'", pa.binary(12), struct.pack("<3I", 14, 3, 4005)),
    (f"uuid '{UUID}'", pa.uuid(), uuid.UUID(UUID)),
    ("""'{"b":1,  "a":2}'::json""", pa.json_(), '{"b":1,  "a":2}'),
    ("""'{"b":1,  "a":2}'::jsonb""", pa.json_(), '{"a": 2, "b": 1}'),
    ("inet '10.0.0.0/8'", pa.string(), "10.0.0.0/8"),
    ("int4range(1, 5)", pa.string(), "[1,5)"),
]


class Writing(ParquetTest):
    def export(self, sql: str, *files: str) -> Any:
        """Returns the table that pyarrow reads, and keeps the shell's notes."""
        self.notes = self.shell(*files, "-o", "data.parquet", "-c", sql).stderr
        table = pq.read_table(self.path, page_checksum_verification=True)
        table.validate(full=True)
        return table

    def export_values(self, sql_type: str, *texts: str) -> Any:
        rows = ", ".join(f"('{text}'::{sql_type})" for text in texts)
        return self.export(f"select * from (values {rows}) t(a)")["a"]

    def test_scalars(self) -> None:
        columns = ", ".join(f"{sql} as c{i}" for i, (sql, _, _) in enumerate(SCALARS))
        table = self.export(f"select t.* from generate_series(1, 3) n left join (select {columns}) t on n <> 2 order by n")
        for column, (sql, arrow_type, value) in zip(table.columns, SCALARS, strict=True):
            self.assertEqual((column.type, column.to_pylist()), (arrow_type, [value, None, value]), sql)
        self.assertRegex(self.notes, r'\ANOTE: +column "c\d+" has the type INTERVAL.*\n\Z')

    def test_arrays(self) -> None:
        columns = ", ".join(f"case n when 1 then array[{sql}, null, {sql}] when 3 then '{{}}' end as c{i}"
                            for i, (sql, _, _) in enumerate(SCALARS))
        table = self.export(f"select {columns} from generate_series(1, 3) n")
        for column, (sql, _, value) in zip(table.columns, SCALARS, strict=True):
            self.assertEqual(column.to_pylist(), [[value, None, value], None, []], sql)

    def test_generated_values_survive_a_round_trip(self) -> None:
        values = generate_values(1500, seed=5)
        pq.write_table(arrow_table(values), self.folder / "source.parquet")
        table = self.export("select * from read_parquet('source.parquet')")
        for sample in SAMPLES:
            actual, expected = table[sample.name].to_pylist(), values[sample.name]
            if sample.sql_type == "interval":
                continue  # Their negative values become text; see test_values_without_a_parquet_type_become_text.
            if sample.sql_type == "jsonb" and sample.name != "document":
                actual = [text and json.loads(text) for text in actual]
            elif sample.sql_type == "uuid":
                actual = [value and value.bytes for value in actual]
            elif sample.sql_type in ("real", "double precision"):
                actual, expected = list(map(repr, actual)), list(map(repr, expected))
            self.assert_same(actual, expected, sample.name)

    def test_numerics_without_a_precision_are_exact(self) -> None:
        cases = [
            (["1", "-2.5", "0.125"], pa.decimal128(18, 3)),
            (["0.33333333333333333333", "-100000"], pa.decimal128(38, 20)),
            (["1" + "0" * 35, "0.50000000"], pa.decimal128(38, 2)),
            (["-" + "9" * 38, "0.1"], pa.decimal256(76, 1)),
            (["0." + "0" * 75 + "1", "0"], pa.decimal256(76, 76)),
        ]
        for texts, arrow_type in cases:
            with self.subTest(texts=texts):
                column = self.export_values("numeric", *texts)
                self.assertEqual((column.type, column.to_pylist()), (arrow_type, [Decimal(text) for text in texts]))
                self.assertEqual("some programs round" in self.notes, arrow_type.precision > 38)

    def test_values_without_a_parquet_type_become_text(self) -> None:
        cases = [("numeric", "1.50", "NaN"), ("numeric", "1", "-Infinity"), ("numeric", "0.5", "1" + "0" * 75),
                 ("interval", "1 day", "-00:00:01"), ("interval", "1 day", "-1 days"),
                 ("interval", "1 day", "00:00:00.000001"), ("interval", "1 day", "1194:00:00"),
                 ("int[]", "{1}", "{{1,2},{3,4}}"), ("int[]", "{1}", "[0:1]={1,2}")]
        for sql_type, *texts in cases:
            with self.subTest(texts=texts):
                self.assertEqual(self.export_values(sql_type, *texts).to_pylist(), texts)
                self.assertIn('column "a" is written as text', self.notes)

    def test_values_that_cannot_be_written_leave_no_file(self) -> None:
        for sql, phrase in [("'NaN'::numeric(5,2)", "cannot hold NaN"), ("timestamp '294276-01-01'", "cannot hold")]:
            message = self.shell("-o", "data.parquet", "-c", f"select {sql} as a", succeeds=False).stderr
            self.assertIn('column "a"', message)
            self.assertIn(phrase, message)
            self.assertFalse(self.path.exists())

    def test_infinite_dates_are_the_extreme_numbers(self) -> None:
        for sql_type, number_type, extreme in [("date", pa.int32(), 2**31 - 1), ("timestamp", pa.int64(), 2**63 - 1)]:
            column = self.export_values(sql_type, "infinity", "-infinity")
            self.assertEqual(column.cast(number_type).to_pylist(), [extreme, -extreme])
            self.assertIn('column "a" has infinite values', self.notes)
            self.assertEqual(self.texts(), ["infinity", "-infinity"])

    def test_repeated_names_are_numbered(self) -> None:
        table = self.export("select 1 a, 2 a, 3 a_2, 4 a")
        self.assertEqual(table.to_pydict(), {"a": [1], "a_3": [2], "a_2": [3], "a_4": [4]})
        self.assertIn('"a_3"', self.notes)

    def test_a_result_without_rows_keeps_its_types(self) -> None:
        table = self.export("select 1 a, 1.5 b, array['x'] c where false")
        self.assertEqual(table.num_rows, 0)
        self.assertEqual(table.schema.types, [pa.int32(), pa.decimal128(18, 0), pa.list_(pa.string())])

    def test_the_last_row_group_can_decide_a_scale(self) -> None:
        count = 2 * GROUP_ROWS + 5
        table = self.export(f"select n, case n when {count} then 0.001 else n end as amount, 'k' || n % 3 as kind, "
                            f"n % 3 = 0 as flag, array[n, n] as pair from generate_series(1, {count}) n")
        numbers = range(1, count + 1)
        self.assertEqual(table["amount"].type, pa.decimal128(18, 3))
        self.assert_same(table["amount"].to_pylist(), [*numbers[:-1], Decimal("0.001")], "amount")
        self.assert_same(table["n"].to_pylist(), list(numbers), "n")
        self.assert_same(table["kind"].to_pylist(), [f"k{n % 3}" for n in numbers], "kind")
        self.assert_same(table["flag"].to_pylist(), [n % 3 == 0 for n in numbers], "flag")
        self.assert_same(table["pair"].to_pylist(), [[n, n] for n in numbers], "pair")
        metadata = pq.read_metadata(self.path)
        self.assertEqual([metadata.row_group(i).num_rows for i in range(3)], [GROUP_ROWS, GROUP_ROWS, 5])
        self.assertEqual([metadata.row_group(1).column(i).has_dictionary_page for i in (0, 2)], [False, True])
        self.assertEqual(sorted(path.name for path in self.folder.iterdir()), ["data.parquet", "one.csv"])

    def test_long_values_end_a_row_group_early(self) -> None:
        table = self.export("select repeat('x', 1000000) || n as a from generate_series(1, 80) n")
        self.assertEqual([value.as_py()[999_999:] for value in table["a"]], [f"x{n}" for n in range(1, 81)])
        self.assertEqual(pq.read_metadata(self.path).num_row_groups, 2)

    def test_statistics_follow_the_order_of_each_type(self) -> None:
        self.export("select i, o::oid, t, d::numeric(30,1), f::float8, nan::float8, long from (values "
                    "(-5, 1, 'z', -1.5, 0, 'NaN', repeat('x', 300)), (7, 4294967295, 'é', 300, 0, '1', 'a'), "
                    "(null, null, null, null, null, null, null)) v(i, o, t, d, f, nan, long)")
        group = pq.read_metadata(self.path).row_group(0)
        statistics = [group.column(i).statistics for i in range(group.num_columns)]
        self.assertEqual([entry.null_count for entry in statistics], [1] * 7)
        self.assertEqual([f"{entry.min} {entry.max}" if entry.has_min_max else None for entry in statistics],
                         ["-5 7", "1 4294967295", "z é", "-1.5 300.0", "-0.0 0.0", None, None])


if __name__ == "__main__":
    unittest.main()
