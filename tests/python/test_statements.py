"""execute and query give the same values and errors in the process as from a server."""

from __future__ import annotations

import asyncio
import ipaddress
import pickle
import random
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import Any

import phantomdb
import phantomdb.dbapi
import places
import psycopg
from psycopg import errors, sql
from psycopg.rows import dict_row
from psycopg.types.json import Jsonb
from psycopg.types.range import Range

VALUES = [
    *(0, -1, 2**15 - 1, 2**15, -(2**15), -(2**31) - 1, 2**31, 2**63 - 1, -(2**63), True, False, None),
    *(0.1, -0.0, 1e300, 5e-324, float("inf"), float("nan"), "", "Köln 🐘", "it's 100% $1", b"", b"\0\xff"),
    *(Decimal("1.50"), Decimal("-1" + "0" * 60), date(1, 1, 1), time(23, 59, 59, 999999), timedelta(days=-3, seconds=5)),
    *(datetime(2024, 2, 29, 1, 2, 3, 4), datetime(2024, 2, 29, tzinfo=timezone.utc), uuid.UUID(int=7)),
    *([1, None, 3], [[1.5], [2.5]], [date(2020, 1, 1)], ipaddress.ip_address("10.0.0.1"), Range(date(2020, 1, 1))),
]
EXPRESSIONS = [
    *("0.1::real", "'a'::char(3)", "'n'::name", "7::oid", "'c'::\"char\"", "'pg_class'::regclass", "'1 mon 2 days'::interval"),
    *("'{\"a\": [1, 2.5]}'::json", "'{\"a\": null}'::jsonb", "row(1, 'a')", "'12:00+02'::timetz", "'<a/>'::xml", "B'101'"),
    *("1.5::money", "'a b'::tsvector", "int4range(1, 5)", "'happy'::mood", "array['happy'::mood]", "array[now() - now()]"),
    *("'NaN'::numeric", "array['2020-01-01 00:00+02'::timestamptz]", "'x'", "null", "pg_sleep(0)", "'1 2'::int2vector"),
]
FAILURES: list[tuple[type[Exception], str, Any]] = [
    (errors.UniqueViolation, "insert into checked values (%s, 1)", [1]),
    (errors.CheckViolation, "update checked set amount = %s", [-1]),
    (errors.NotNullViolation, "insert into checked values (2, %s)", [None]),
    (errors.ForeignKeyViolation, "insert into deferred values (%s)", [9]),
    (errors.DivisionByZero, "select 1 / %s", [0]),
    (errors.NumericValueOutOfRange, "select %s + %s", [30000, 30000]),
    (errors.InvalidTextRepresentation, "select %s::int", ["x"]),
    (errors.UndefinedTable, "select 1,\n\t'東京' from nowhere", None),
    (errors.SyntaxError, "select 1 +", None),
    (errors.UndefinedParameter, "select $1", None),
    (errors.RaiseException, "select complain(%s)", ["no"]),
    (errors.DataError, "select %s", ["a\0b"]),
    (errors.DataError, "select 'infinity'::date", None),
    (errors.ProgrammingError, "select %s, %s", [1]),
    (errors.ProgrammingError, "select %d", [1]),
    (errors.ProgrammingError, "select %(a)s", {"b": 1}),
    (errors.ProgrammingError, "select %s", [object()]),
    (UnicodeEncodeError, "select %s", ["\ud800"]),
    (TypeError, "select %s", "a"),
    (TypeError, "select %s", {"a": 1}),
    (TypeError, "select %(a)s", [1]),
    (errors.ProgrammingError, "select %s, %(a)s", {"a": 1}),
    (errors.ProgrammingError, "select 1", [1]),
]
DIAGNOSTICS = [name for name in dir(errors.Diagnostic) if not name.startswith("_")]


@places.everywhere
class Statements(places.Anywhere):
    def from_psycopg(self, text: str, parameters: Any = None) -> list[Any]:
        return self.db.transact(lambda tx: tx.execute(text, parameters, prepare=False).fetchall())

    def assert_fails_as_psycopg(self, expected: type[Exception], text: str, parameters: Any = None) -> None:
        def run(tx: psycopg.Connection[Any]) -> None:
            if (cursor := tx.execute(text, parameters)).description:
                cursor.fetchall()

        with self.assertRaises(expected) as ours:
            self.db.query(text, parameters)
        with self.assertRaises(expected) as theirs:
            self.db.transact(run)
        self.assertEqual((type(ours.exception), str(ours.exception)), (type(theirs.exception), str(theirs.exception)))
        if isinstance(ours.exception, psycopg.Error):
            copy = pickle.loads(pickle.dumps(ours.exception))
            for name in DIAGNOSTICS:
                self.assertEqual(getattr(copy.diag, name), getattr(theirs.exception.diag, name), name)

    def test_parameters_come_back(self) -> None:
        for value in VALUES:
            with self.subTest(value):
                self.assertEqual(repr(self.db.query("select %s", [value])), repr([(value,)]))
                self.assertEqual(repr(self.db.query("select %(v)s, %(v)s", {"v": value})), repr([(value, value)]))
                if value is not None and not isinstance(value, (str, list)):
                    self.assertEqual(*(run("select pg_typeof(%s)", (value,)) for run in (self.db.query, self.from_psycopg)))
        self.assertEqual(self.db.query("select %s, %s, %b", [2**63, Jsonb({"a": [1]}), "b"]), [(Decimal(2**63), {"a": [1]}, "b")])
        self.assertEqual(self.db.query("select " + ",".join(["%s"] * 100), list(range(100))), [tuple(range(100))])

    def test_values_are_those_of_psycopg(self) -> None:
        self.db.execute("create type mood as enum ('happy')")
        text = "select " + ", ".join(EXPRESSIONS)
        self.assertEqual(repr(self.db.query(text)), repr(self.from_psycopg(text)))

    def test_placeholders(self) -> None:
        self.assertEqual(self.db.query("select '100%', '%s'"), [("100%", "%s")])
        self.assertEqual(self.db.query("select '100%%s', %s;", ["a;b"]), [("100%s", "a;b")])
        self.assertEqual(self.db.query("select 7 %% 4", []), [(3,)])
        self.assertEqual(self.db.query(sql.SQL("select {} as {}").format("it's", sql.Identifier("a b"))), [("it's",)])
        self.assertEqual(self.db.query("select %(b)s, %(a)s, %(b)s + 1", {"a": 1, "b": 2, "unused": 3}), [(2, 1, 3)])
        self.assertEqual(self.db.query(b"select %s", params=[1]), [(1,)])

    def test_errors_are_those_of_psycopg(self) -> None:
        self.db.execute("""
            create table checked (id int primary key, amount int not null check (amount >= 0));
            create table deferred (id int references checked deferrable initially deferred);
            create function complain(t text) returns int language plpgsql as $$ begin raise '%', t using hint = 'h'; end $$;
            insert into checked values (1, 1)""")
        for expected, text, parameters in FAILURES:
            with self.subTest(text):
                self.assert_fails_as_psycopg(expected, text, parameters)
        self.assertEqual(self.db.query("select * from checked, (select count(*) from deferred) d"), [(1, 1, 0)])

    def test_error_positions_are_shown_as_by_libpq(self) -> None:
        choose = random.Random(1)
        pieces = ["1, ", "'東京', ", "\t", "'é', "] * 9 + ["\n", "\r\n"]
        for _ in range(60):
            before, after = ("".join(choose.choices(pieces, k=choose.randrange(30))) for _ in range(2))
            self.assert_fails_as_psycopg(errors.UndefinedColumn, f"select {before}missing, {after}1")

    def test_results(self) -> None:
        created = self.db.execute("create table counted (id int, name text)")
        self.assertEqual((created.rowcount, created.statusmessage, created.description), (-1, "CREATE TABLE", None))
        inserted = self.db.execute("insert into counted select i, 'n' || i from generate_series(1, %s::int) i", [5])
        self.assertEqual((inserted.rowcount, inserted.statusmessage, inserted.columns), (5, "INSERT 0 5", []))
        self.assertEqual((inserted.fetchone(), inserted.fetchall(), self.db.query("delete from counted where false")), (None, [], []))
        result = self.db.execute("select * from counted order by id")
        self.assertIsInstance(result, phantomdb.Result)
        self.assertEqual((result.rowcount, result.columns, [c[1] for c in result.description]), (5, ["id", "name"], [23, 25]))
        self.assertEqual((result.fetchone(), result.fetchmany(2), next(iter(result))), ((1, "n1"), [(2, "n2"), (3, "n3")], (4, "n4")))
        self.assertEqual((result.fetchall(), result.fetchall(), result.fetchone()), ([(5, "n5")], [], None))
        self.assertEqual(self.db.query("update counted set id = -id where id = 1 returning id"), [(-1,)])
        self.assertEqual(self.db.query("select from counted limit 2"), [(), ()])

    def test_a_script_is_one_transaction(self) -> None:
        self.assertEqual(self.db.query("create table scripted (id int); insert into scripted values (1); table scripted"), [(1,)])
        self.assertRaises(errors.DivisionByZero, self.db.execute, "insert into scripted values (2); select 1 / 0")
        self.assertRaises(errors.ReadOnlySqlTransaction, self.db.execute, "delete from scripted", read_only=True)
        self.assertEqual(self.db.execute("vacuum scripted").statusmessage, "VACUUM")
        self.assertEqual(self.db.query("table scripted"), [(1,)])
        self.assertEqual(self.db.query("show transaction_isolation", isolation="serializable"), [("serializable",)])

    def test_a_script_never_runs_twice(self) -> None:
        async def run_async(script: str) -> None:
            async with await phantomdb.connect_async(self.db.url) as db:
                await db.execute(script)

        self.db.execute("create table once (id int)")
        for run in self.db.execute, lambda script: asyncio.run(run_async(script)):
            self.assertRaisesRegex(errors.ActiveSqlTransaction, "VACUUM", run, "insert into once values (1); commit; begin; vacuum")
            # A second attempt would have neither retries nor a deadline.
            self.assertRaises(errors.ActiveSqlTransaction, run, "set transaction isolation level serializable; delete from once")
        self.assertEqual(self.db.query("table once"), [(1,), (1,)])

    def test_session_commands_are_refused(self) -> None:
        for text in "begin", "-- c\n ROLLBACK", "set search_path = x", "create temp table t ()":
            self.assertRaisesRegex(psycopg.ProgrammingError, "Use transact", self.db.execute, text)
        self.assertEqual(self.db.query("set local timezone = 'Asia/Tokyo'; show timezone"), [("Asia/Tokyo",)])

    def test_statements_follow_schema_changes(self) -> None:
        for column_type, expected in ("int", 7), ("text", "007"), ("numeric(4, 1)", Decimal("7.0")):
            self.db.execute(f"drop table if exists changing; create table changing (v {column_type})")
            for _ in range(8):
                self.assertEqual(repr(self.db.query("insert into changing values (%s) returning *", ["007"])), repr([(expected,)]))

    def test_statements_follow_changes_of_files(self) -> None:
        file = places.new_directory().with_suffix(".csv")
        for content, expected in ("a\n1\n", (1,)), ("a\n2\n", (2,)), ("a,b\n3,x\n", (3, "x")), ("a\ntext\n", ("text",)):
            file.write_text(content)
            self.assertEqual(self.db.query(f"select * from read_csv('{file}')"), [expected])

    def test_a_new_statement_sees_a_new_column_of_a_file(self) -> None:
        file = places.new_directory().with_suffix(".csv")
        file.write_text("a,day\n1,31.01.2024\n")
        with self.db.pool.connection() as connection:
            notices = []
            connection.add_notice_handler(lambda notice: notices.append(notice.message_primary))
            self.assertEqual(connection.execute(f"select a from read_csv('{file}') where a > %s", [0], prepare=True).fetchall(), [(1,)])
            self.assertEqual(sum("2024-01-31" in notice for notice in notices), 1, notices)
            file.write_text("a,b\n1,2\n")
            self.assertEqual(connection.execute(f"select b from read_csv('{file}') where a > %s", [0]).fetchall(), [(2,)])

    def test_the_time_zone_of_the_database_applies(self) -> None:
        with phantomdb.connect(self.new_location()) as db:
            db.execute(f"alter database {db.query('select current_database()', read_only=True)[0][0]} set timezone = 'Europe/Oslo'")
            db.pool.drain()
            result = db.execute("select '2024-07-01 00:00Z'::timestamptz")
        self.assertEqual(repr(result.fetchone()[0].timetz()), "datetime.time(2, 0, tzinfo=zoneinfo.ZoneInfo(key='Europe/Oslo'))")

    def test_deadline(self) -> None:
        self.db.execute("create table slow (id int)")
        with self.assertRaises(phantomdb.DeadlineExceeded):
            self.db.execute("insert into slow select 1 from pg_sleep(600)", deadline=0.1)
        self.assertEqual(self.db.query("table slow"), [])

    def test_threads_lose_no_update(self) -> None:
        with phantomdb.connect(self.new_location()) as db:
            db.execute("create table counter (n int); insert into counter values (0)")
            name = db.query("select current_database()", read_only=True)[0][0]
            db.execute(f"alter database {name} set default_transaction_isolation = serializable")  # for conflicts to retry
            db.pool.drain()
            with ThreadPoolExecutor(4) as threads:
                seen = threads.map(lambda _: db.query("update counter set n = n + 1 returning n")[0][0], range(60))
                self.assertEqual(sorted(seen), list(range(1, 61)))

    def test_a_terminated_session_is_replaced(self) -> None:
        (pid,) = self.db.execute("select pg_backend_pid()").fetchone()
        with phantomdb.dbapi.connect(self.db) as other:
            other.execute("select pg_terminate_backend(%s)", [pid])
        self.assertNotEqual(self.db.query("select pg_backend_pid()"), [(pid,)])

    def test_options_and_adapters_apply(self) -> None:
        with phantomdb.connect(self.new_location(), kwargs={"row_factory": dict_row}) as db:
            self.assertEqual(db.query("select 1 as one"), [{"one": 1}])
        program = """
            import sys, phantomdb, psycopg.types.numeric
            for name in "numeric", "int4":
                psycopg.adapters.register_loader(name, psycopg.types.numeric.FloatLoader)
                with phantomdb.connect(sys.argv[1]) as db:
                    print(db.query("select 1.50, 2"))"""
        self.assertEqual(self.output_of(program, self.new_location()), "[(1.5, 2)]\n[(1.5, 2.0)]\n")

    def test_use_after_close(self) -> None:
        with phantomdb.connect(self.new_location()) as db:
            result = db.execute("select 1, array['2020-01-01 00:00Z'::timestamptz]")
        db.close()
        self.assertEqual(result.fetchall(), [(1, [datetime(2020, 1, 1, tzinfo=timezone.utc)])])
        for call in lambda: db.query("select 1"), lambda: db.query("select %s", [date.min]), lambda: db.transact(print):
            self.assertRaisesRegex(psycopg.OperationalError, "closed", call)

    def test_a_thread_with_a_small_stack(self) -> None:
        previous = threading.stack_size(64 << 10)
        self.addCleanup(threading.stack_size, previous)
        with ThreadPoolExecutor(1) as thread:
            self.assertEqual(thread.submit(self.db.query, "select " + "1 + (" * 200 + "1" + ")" * 200).result(), [(201,)])

    def test_asyncio(self) -> None:
        async def main() -> None:
            async with await phantomdb.connect_async(self.new_location()) as db:
                await db.execute("create table items (id int primary key)")
                results = await asyncio.gather(*(db.execute("insert into items values (%s)", [i]) for i in range(5)))
                self.assertEqual([result.rowcount for result in results], [1] * 5)
                with self.assertRaises(errors.UniqueViolation):
                    await db.execute("insert into items values (1)")
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(db.execute("insert into items select 9 from pg_sleep(600)"), 0.1)
                await db.execute("vacuum")
                await db.transact(lambda tx: tx.execute("delete from items where id = 0"))
                self.assertEqual(await db.query("select count(*) from items"), [(4,)])
                self.assertEqual((await db.execute("select max(id) from items")).to_arrow().to_pydict(), {"max": [4]})

        asyncio.run(main())
