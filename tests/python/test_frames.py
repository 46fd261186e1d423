"""The engine's Arrow stream and the conversion of a server's result give the same data frames."""

from __future__ import annotations

import gc
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal

import phantomdb
import places
import psycopg
import pyarrow
from psycopg import errors

STRING = pyarrow.large_string()
COLUMNS = [
    ("true", pyarrow.bool_(), True),
    ("(-32768)::int2", pyarrow.int16(), -32768),
    ("2147483647", pyarrow.int32(), 2**31 - 1),
    ("9223372036854775807", pyarrow.int64(), 2**63 - 1),
    ("4294967295::oid", pyarrow.uint32(), 2**32 - 1),
    ("0.1::real", pyarrow.float32(), 0.10000000149011612),
    ("'-Infinity'::float8", pyarrow.float64(), float("-inf")),
    ("(-1.5)::numeric(8, 2)", pyarrow.decimal128(8, 2), Decimal("-1.50")),
    ("1200::numeric(2, -2)", pyarrow.decimal128(38, 0), Decimal(1200)),
    ("0.001::numeric(2, 4)", pyarrow.decimal128(38, 4), Decimal("0.0010")),
    ("1.5::numeric(60, 3)", pyarrow.decimal128(38, 3), Decimal("1.500")),
    (f"-{'9' * 37}.9", pyarrow.decimal128(38, 1), Decimal(f"-{'9' * 37}.9")),
    ("'Köln \"a\"'::text", STRING, 'Köln "a"'),
    ("'a'::char(2)", STRING, "a "),
    ("'\\x00ff'::bytea", pyarrow.large_binary(), b"\0\xff"),
    ("'1969-12-31'::date", pyarrow.date32(), date(1969, 12, 31)),
    ("'23:59:59.5'::time", pyarrow.time64("us"), time(23, 59, 59, 500000)),
    ("'1900-01-01 01:02:03.000004'::timestamp", pyarrow.timestamp("us"), datetime(1900, 1, 1, 1, 2, 3, 4)),
    ("'2024-01-01 00:00+02'::timestamptz", pyarrow.timestamp("us", "UTC"), datetime(2023, 12, 31, 22, tzinfo=timezone.utc)),
    ("'-1 year -2 mons 3 days -00:00:00.5'::interval", pyarrow.duration("us"), timedelta(days=-422, seconds=-0.5)),
    (f"'{'a' * 32}'::uuid", STRING, "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa"),
    ("'{\"a\":1}'::jsonb", STRING, '{"a": 1}'),
]
UNREPRESENTABLE = [
    (errors.NumericValueOutOfRange, ["'NaN'::numeric", "'NaN'::numeric(5, 2)", "1e38", "1e-39", "unnest(array[1e30, 1e-10])"]),
    (errors.DatetimeFieldOverflow, ["'infinity'::date", "'-infinity'::timestamp", "'294276-01-01'::timestamptz", "'24:00'::time"]),
    (errors.DatetimeFieldOverflow, ["'300000 years'::interval", "array['infinity'::date]"]),
    (errors.ArraySubscriptError, ["array[[1], [2]]"]),
]


@places.everywhere
class Frames(places.Anywhere):
    def table(self, text: str) -> pyarrow.Table:
        """Returns the query's table, which must also be what a cursor in a transaction gives."""
        table = self.db.execute(text).to_arrow()
        table.validate(full=True)
        from_cursor = self.db.transact(lambda tx: phantomdb.result(tx.execute(text).set_result(-1))).to_arrow()
        self.assertEqual(table.schema, from_cursor.schema)
        self.assertEqual(table.num_rows, from_cursor.num_rows)
        self.assertTrue(table.equals(from_cursor), f"{table}\n{from_cursor}")
        return table

    def test_types_alone_and_in_lists(self) -> None:
        for expression, arrow_type, value in COLUMNS:
            with self.subTest(expression):
                column = self.table(f"select v from (values (1), (2)) t(n) left join (select {expression} v) x on n = 2 order by n")["v"]
                self.assertEqual((column.type, column.to_pylist()), (arrow_type, [None, value]))
                lists = self.table(f"values (array[{expression}, null]), (null), ('{{}}')").column(0)
                self.assertTrue(pyarrow.types.is_large_list(lists.type))
                self.assertEqual(lists.to_pylist(), [[value, None], None, []])
                self.assertEqual(self.table(f"select {expression} where false").num_rows, 0)

    def test_other_types_are_text(self) -> None:
        self.db.execute("create type size as enum ('s')")
        table = self.table("select 's'::size a, array['s'::size] b, int4range(1, 3) c, row(1, 'a') d, array['::1'::inet] e")
        self.assertEqual(table.to_pylist(), [{"a": "s", "b": "{s}", "c": "[1,3)", "d": "(1,a)", "e": "{::1}"}])

    def test_dates_beyond_python(self) -> None:
        table = self.table("select d::date a, d::timestamp b, d::timestamptz c from unnest(array['0001-01-01 BC', '10000-01-01']) d")
        self.assertEqual(table["a"].cast("int32").to_pylist(), [-719528, 2932897])
        text = "set local timezone = 'Asia/Kolkata'; select '1800-01-01 00:00Z'::timestamptz"  # Its offset has seconds.
        self.assertEqual(self.table(text)[0].to_pylist(), [datetime(1800, 1, 1, tzinfo=timezone.utc)])

    def test_values_that_do_not_fit_are_refused(self) -> None:
        for expected, expressions in UNREPRESENTABLE:
            for expression in expressions:
                with self.subTest(expression), self.assertRaisesRegex(expected, 'column "v" has a value.*\nHINT:  Cast'):
                    self.db.execute(f"select {expression} as v").to_arrow()
        self.assertRaisesRegex(psycopg.ProgrammingError, "no rows", self.db.execute("create table no_rows ()").to_arrow)

    def test_many_rows_with_late_nulls(self) -> None:
        table = self.table("select nullif(i, 5000) i, repeat('x', i % 7) s, i % 3 = 0 b, i / 8.0 n from generate_series(1, 9000) i")
        self.assertEqual(table["i"].to_pylist(), [None if i == 5000 else i for i in range(1, 9001)])
        self.assertEqual(table["n"].to_pylist(), [Decimal(i) / 8 for i in range(1, 9001)])
        wide = self.table("select repeat(i::text, 300) s from generate_series(1, 9000) i")  # Its buffer grows to 16 MB.
        self.assertTrue(wide["s"].to_pylist() == [str(i) * 300 for i in range(1, 9001)])
        self.assertEqual(self.table("select from generate_series(1, 3)").num_rows, 3)

    def test_pandas_and_polars(self) -> None:
        result = self.db.execute("values (9007199254740993, 1, 'a', date '2020-01-02', array[1, null]), (null, 2, null, null, null)")
        result.fetchone()
        frame = result.to_pandas()
        self.assertEqual([str(dtype) for dtype in frame.dtypes], ["Int64", "int32", "str", "datetime64[ms]", "object"])
        self.assertEqual(frame.iloc[0].tolist(), [2**53 + 1, 1, "a", datetime(2020, 1, 2), [1, None]])
        frame.iloc[0, 1] = 7
        self.assertEqual(result.to_polars().rows(), [(2**53 + 1, 1, "a", date(2020, 1, 2), [1, None]), (None, 2, None, None, None)])
        self.assertEqual(self.db.execute("select 1 a, 2 a").to_pandas().columns.tolist(), ["a", "a"])

    def test_arrays_outlive_their_result(self) -> None:
        with phantomdb.connect(self.new_location()) as db:
            columns = [pyarrow.table(db.execute("select %s::text, 1", [str(i)])).column(0) for i in range(5)]
            db.execute("select 1").__arrow_c_stream__()  # Nobody reads this stream.
        gc.collect()
        self.assertEqual([column[0].as_py() for column in columns], list("01234"))
