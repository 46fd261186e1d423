"""psycopg 3, and the newest libpq: its wheels bring one along."""
import concurrent.futures
import datetime as dt
import decimal
import os
import pathlib
import socket
import time
import unittest
import uuid

import psycopg
import psycopg_pool
from psycopg import errors
from psycopg.types.composite import CompositeInfo, register_composite
from psycopg.types.json import Jsonb

CLUSTER_PORTS = os.environ["CLUSTER_PORTS"]


def restart_server():
    with socket.create_connection(("127.0.0.1", int(os.environ["RESTART_PORT"]))) as request:
        request.recv(1)  # until it is back


class Driver(unittest.TestCase):
    def setUp(self):
        self.connection = psycopg.connect("max_protocol_version=latest", autocommit=True)  # the server may know an older one
        self.addCleanup(self.connection.close)

    def test_parameters(self):
        row = (-32768, 2**63 - 1, "Grüße, 世界 🐘", None, dt.datetime(2024, 2, 29, 23, 59, 59, 999999, dt.timezone.utc),
               dt.datetime(1969, 7, 20, 20, 17, 40), dt.date(1, 1, 1), dt.time(23, 59), dt.timedelta(days=3, seconds=4),
               decimal.Decimal("-12345678901234567890.0500"), 0.1, b"\0\xff\\", {"a": [1, "ü", None]},
               uuid.UUID("00112233-4455-6677-8899-aabbccddeeff"), True)
        parameters = [Jsonb(value) if isinstance(value, dict) else value for value in row]
        self.connection.execute("""create table parameters (small int2, big int8, text text, missing text, at timestamptz,
            local timestamp, day date, clock time, length interval, price numeric, ratio float8, bytes bytea, document jsonb, id uuid, yes bool)""")
        places = ", ".join(["%s"] * len(row))
        for binary in (False, True):
            with self.subTest(binary=binary), self.connection.cursor(binary=binary) as cursor:
                cursor.execute("truncate parameters")
                cursor.execute(f"insert into parameters values ({places})", parameters, binary=binary)
                cursor.execute("select * from parameters where text = %s and missing is not distinct from %s", (row[2], None))
                stored = cursor.fetchone()
                self.assertEqual(stored, row)
                self.assertEqual(str(stored[9]), "-12345678901234567890.0500")

    def test_binary_forms(self):
        """Each value has these bytes and is read back from them, but not from fewer."""
        forms = [("int4range", "[1,)", "12 00000004 00000001"), ("daterange", "empty", "01"),
                 ("int8multirange", "{(,2)}", "00000001 0000000d 08 00000008 0000000000000002"),
                 ("numrange", "(,1]", "0c 0000000a 0001 0000 0000 0000 0001"),
                 ("numeric", "-1" + "0" * 40, "0001 000a 4000 0000 0001"), ("numeric", "0." + "0" * 40 + "5", "0001 fff5 0000 0029 1388"),
                 ("letters", '["",b]', "06 00000000 00000001 62"), ("letters_multirange", "{(,b)}", "00000001 00000006 08 00000001 62"),
                 ("inet", "::1/64", "03400010" + "00" * 15 + "01"), ("cidr", "10.0.0.0/8", "02080104 0a000000"),
                 ("macaddr", "01:02:03:04:05:06", "010203040506"), ("timetz", "00:00:01+01", "00000000000f4240 fffff1f0"),
                 ("varbit", "101", "00000003 a0"), ("xid", "4294967295", "ffffffff"), ("tid", "(1,2)", "00000001 0002"),
                 ("pg_lsn", "1/A", "00000001 0000000a"), ("money", "-$0.01", "ff" * 8), ("jsonpath", "$", "01 24"),
                 ("tsvector", "'a':1A,2 'b'", "00000002 6100 0002 c001 0002 6200 0000"),
                 ("tsquery", "!'a':*B <2> 'b'", "00000004 0204 0002 010000 6200 0201 010401 6100"),
                 ("hstore", '"a"=>NULL', "00000001 00000001 61 ffffffff"), ("citext", "Ä", "c384")]
        run = self.connection.pgconn.exec_params
        run(b'create type letters as range (subtype = text, collation = "C")', [])
        for extension in (b"hstore", b"citext"):
            run(b"create extension if not exists " + extension, [])
        for name, text, digits in forms:
            with self.subTest(name):
                query, binary = f"select $1::{name}".encode(), bytes.fromhex(digits)
                self.assertEqual(run(query, [text.encode()], result_format=1).get_value(0, 0), binary)
                self.assertEqual(run(query, [binary], param_formats=[1]).get_value(0, 0), text.encode())
                for size in range(1, len(binary)):
                    self.assertEqual(run(query, [binary[:size]], param_formats=[1]).status, psycopg.pq.ExecStatus.FATAL_ERROR)

    def connect(self, **options):
        connection = psycopg.connect(autocommit=True, **options)
        self.addCleanup(connection.close)
        return connection

    def test_template(self):
        run = self.connection.execute
        run("create database model")
        with self.connect(dbname="model") as model:
            model.execute(pathlib.Path(__file__).with_name("template.sql").read_text(encoding="utf-8"))
        run("create database twin template model")
        with self.connect(dbname="model") as model:
            expected = model.execute("select exercise()").fetchall()
        run("drop database model")
        run("create database triplet template twin")
        for name in ("twin", "triplet"):
            with self.connect(dbname=name) as copy:
                self.assertEqual(copy.execute("select exercise()").fetchall(), expected)
                self.assertRaises(errors.DependentObjectsStillExist, copy.execute, "drop type shop.mood")
                if "PhantomDB" in run("select version()").fetchone()[0]:
                    self.assertEqual(copy.execute("select * from phantomdb_check()").fetchall(), [])
            run(f"drop database {name}")

    def test_closed_database(self):
        run = self.connection.execute
        run("create role visitor login")
        run("create database closed allow_connections false connection limit 1")
        self.assertRaisesRegex(psycopg.OperationalError, "not currently accepting", self.connect, dbname="closed")
        run("alter database closed allow_connections true")
        visitor = {"dbname": "closed", "user": "visitor"}
        self.connect(**visitor)
        self.assertRaisesRegex(psycopg.OperationalError, "too many connections for database", self.connect, **visitor)
        self.connect(dbname="closed")

    def test_parameters_of_domains(self):
        self.connection.execute("create domain age as int; create table aged (a age, b int)")
        age = self.connection.execute("select 'age'::regtype::oid").fetchone()[0]
        self.connection.pgconn.prepare(b"", b"insert into aged values ($1, $2::age + $3)")
        description = self.connection.pgconn.describe_prepared(b"")
        self.assertEqual([description.param_type(i) for i in range(3)], [age, age, 23])

    def test_client_encoding_within_binary_forms(self):
        self.connection.execute("create type accent as enum ('à'); create type spelling as (mark accent, words text[], raw bytea)")
        run = self.connect(client_encoding="latin1").pgconn.exec_params
        text = r'(à,"{é,NULL}","\\xff")'.encode("latin1")
        binary = run(b"select $1::spelling", [text], result_format=1).get_value(0, 0)
        for byte in b"\xe0\xe9\xff":
            self.assertIn(bytes([0, 0, 0, 1, byte]), binary)
        self.assertEqual(run(b"select $1::spelling", [binary], param_formats=[1]).get_value(0, 0), text)
        for size in range(1, len(binary)):
            self.assertEqual(run(b"select $1::spelling", [binary[:size]], param_formats=[1]).status, psycopg.pq.ExecStatus.FATAL_ERROR)

    def test_backslashes_that_escape(self):
        run = self.connection.execute
        self.assertEqual(run(r"select 'a\tb'").fetchone(), (r"a\tb",))
        run("set standard_conforming_strings = off")
        self.assertEqual(run(r"select 'a\tb'").fetchone(), ("a\tb",))
        row = run(r"""select 'it\'s', 'x''\\', text'\101', n'\102', b'1'::int, $$\n$$, /* ' */ e'\'', 'a'
            '\'', %s""", ("\\n",)).fetchone()
        self.assertEqual(row, ("it's", "x'\\", "A", "B", 1, r"\n", "'", "a'", r"\n"))
        self.assertEqual(run(r"select %s, 'a\' -- b' /* c */", (1,)).fetchone(), (1, "a' -- b"))
        run(r"create function kept() returns text language sql set standard_conforming_strings = true as $$ select '\t' $$")
        self.assertEqual(run("select kept()").fetchone(), (r"\t",))
        run(r"create function tab() returns text language sql as $$ select '\t' $$")
        run(r"do $$ declare t text; begin execute $q$ select '\t' $q$ into t; assert t = tab() and t = '\t' and t = chr(9); end $$")

    def test_plan_as_json(self):
        plan = self.connection.execute("explain (format json) select typname from pg_type where typlen > %s", (2,)).fetchone()[0]
        self.assertEqual(plan[0]["Plan"]["Relation Name"], "pg_type")

    def test_notifications(self):
        sender = self.connect()
        self.connection.execute("listen news")
        sender.execute("begin; notify news, 'undone'; rollback")
        sender.execute("""begin; notify news, 'a'; notify other; savepoint s; notify news, 'undone'; rollback to s;
            select pg_notify('news', 'ü'); notify news, 'a'; commit""")
        self.connect(dbname="template1").execute("notify news, 'of another database'").connection.close()
        sender.execute("notify news")
        heard = list(self.connection.notifies(timeout=60, stop_after=3))  # the listener has sent nothing
        self.assertEqual(heard, [("news", payload, sender.info.backend_pid) for payload in ("a", "ü", "")])

    def test_notifications_wait_for_the_end_of_a_transaction(self):
        self.connection.execute("listen later")
        with self.connection.transaction():
            self.connect().execute("notify later")
            self.connection.execute("select 1")
            self.assertEqual(list(self.connection.notifies(timeout=0)), [])
        self.assertEqual(len(list(self.connection.notifies(timeout=60, stop_after=1))), 1)

    def test_listener_that_falls_behind(self):
        if "PhantomDB" not in self.connection.execute("select version()").fetchone()[0]:
            return  # PostgreSQL queues 8 GB
        listener = self.connect()
        listener.execute("listen flood")
        listener.execute("begin")
        self.connection.execute("select count(pg_notify('flood', i || %s)) from generate_series(1, 9000) i", ("x" * 7900,))
        self.assertEqual(self.connection.execute("select pg_notification_queue_usage()").fetchone(), (1,))
        self.connection.execute("notify flood")
        with self.assertRaises(psycopg.OperationalError):
            listener.execute("commit")

    def test_temporary_tables_end_with_their_session(self):
        owner = self.connect()
        owner.execute("create temp table short_lived as select 1 as a")
        lookup = "select oid::regclass::text from pg_class where relname = 'short_lived'"
        (name,) = self.connection.execute(lookup).fetchone()
        with self.assertRaises(errors.FeatureNotSupported):
            self.connection.execute(f"select * from {name}")
        owner.execute("begin; insert into short_lived values (2)")
        self.connection.execute("select pg_terminate_backend(%s)", (owner.info.backend_pid,))
        while self.connection.execute("select 1 from pg_stat_activity where pid = %s", (owner.info.backend_pid,)).fetchone():
            pass
        self.assertIsNone(self.connection.execute(lookup).fetchone())

    def copy_in(self, statement, pieces):
        cursor = self.connection.cursor()
        with cursor.copy(statement) as copy:
            for piece in pieces:
                copy.write(piece)
        return cursor.rowcount

    def test_binary_copy(self):
        rows = [(1, "Grüße", [1.5, None]), (2, None, [])]
        self.connection.execute("create temp table copied (a int, b text, c float8[])")
        with self.connection.cursor().copy("copy copied from stdin (format binary)") as copy:
            copy.set_types(["int4", "text", "float8[]"])
            for row in rows:
                copy.write_row(row)
        with self.connection.cursor().copy("copy copied to stdout (format binary)") as copy:
            whole = b"".join(copy)
        statement = "copy copied from stdin binary"
        self.assertEqual(self.copy_in(statement, [bytes([byte]) for byte in whole]), 2)
        self.assertEqual(self.copy_in(statement + " where a = 2", [whole[:-2]]), 1)
        self.assertEqual(self.connection.execute("table copied").fetchall(), rows + rows + rows[1:])
        for damaged in (whole[1:], whole[:13], whole[:-5], whole + b"x", whole[:19] + b"\0\4", whole[:21] + b"\xff\0\0\0"):
            with self.subTest(damaged=damaged), self.assertRaises(errors.BadCopyFileFormat):
                self.copy_in(statement, [damaged])

    def test_copy_where(self):
        self.connection.execute("create temp table chosen (id serial, a int check (a > 0))")
        statement = "copy chosen (a) from stdin where chosen.a = any(array[1, 2, 3]) and id <> 2"
        self.assertEqual(self.copy_in(statement, ["1\n2\n-1\n\\N\n3\n"]), 2)
        self.assertEqual(self.connection.execute("table chosen").fetchall(), [(1, 1), (5, 3)])

    def test_text_after_a_binary_cursor(self):
        result = self.connection.pgconn.exec_(b"declare c binary cursor for select 1; fetch c; select 200::numeric(2, -2)")
        self.assertEqual((result.get_value(0, 0), result.fmod(0)), (b"200", (2 << 16 | -2 & 0x7FF) + 4))

    def test_stored_settings(self):
        self.connection.execute("create database with_settings")
        self.addCleanup(self.connection.execute, "drop database with_settings with (force)")
        for name in "abc":
            self.connection.execute(f"alter database with_settings set app.{name} = 'database'")
        for name in "bc":
            self.connection.execute(f"alter role current_user in database with_settings set app.{name} = 'role'")
        session = self.connect(dbname="with_settings", options="-c app.c=client")
        self.assertEqual([session.execute(f"show app.{name}").fetchone()[0] for name in "abc"], ["database", "role", "client"])

    def test_composite_types(self):
        self.connection.execute("create domain score as int check (value > 0); create type card as (n int, suit text); create type hand as (s score)")
        card = CompositeInfo.fetch(self.connection, "card")
        assert card
        register_composite(card, self.connection)
        assert card.python_type
        ace = card.python_type(1, 'a "b"')
        for binary, place in ((False, "%t"), (True, "%b")):
            with self.subTest(binary=binary):
                cursor = self.connection.execute(f"select {place}, {place}, row('x'::text, null::int)", (ace, [ace]), binary=binary)
                self.assertEqual(cursor.fetchone(), (ace, [ace], ("x", None)))
        with self.assertRaises(errors.CheckViolation):
            self.connection.execute("select %s::hand", ("(0)",))

    def test_errors(self):
        self.connection.execute("create table errors (a int primary key)")
        with self.assertRaises(errors.UniqueViolation) as caught:
            self.connection.execute("insert into errors values (1), (%s)", (1,))
        self.assertEqual((caught.exception.sqlstate, caught.exception.diag.constraint_name), ("23505", "errors_pkey"))
        with self.assertRaises(errors.DivisionByZero), self.connection.transaction():
            self.connection.execute("insert into errors values (2)")
            with self.assertRaises(errors.UniqueViolation), self.connection.transaction():  # a savepoint
                self.connection.execute("insert into errors values (2)")
            self.connection.execute("select 1 / %s", (0,))
        self.assertEqual(self.connection.execute("select count(*) from errors").fetchone(), (0,))

    def test_cancel(self):
        with concurrent.futures.ThreadPoolExecutor() as threads:
            running = threads.submit(self.connection.execute, "select pg_sleep(600)")
            with psycopg.connect(autocommit=True) as observer:
                active = "select state = 'active' and query ~ 'pg_sleep' from pg_stat_activity where pid = %s"
                while not observer.execute(active, (self.connection.info.backend_pid,)).fetchone()[0]:
                    pass
            self.connection.cancel_safe()
            with self.assertRaises(errors.QueryCanceled):
                running.result()
        self.assertEqual(self.connection.execute("select 1").fetchone(), (1,))

    def test_pipeline(self):
        self.connection.execute("create table pipelined (a int primary key)")
        with self.connection.pipeline():
            cursors = [self.connection.execute("insert into pipelined values (%s) returning a", (n,)) for n in range(1000)]
            self.assertEqual([cursor.fetchone()[0] for cursor in cursors], list(range(1000)))
        with self.assertRaises(errors.UniqueViolation), self.connection.pipeline():
            self.connection.execute("insert into pipelined values (1)")
            self.connection.execute("insert into pipelined values (1000)")  # skipped
        self.assertEqual(self.connection.execute("select count(*), max(a) from pipelined").fetchone(), (1000, 999))

    def test_timeout_between_messages(self):
        self.connection.execute("set statement_timeout = 500")
        with socket.socket(fileno=os.dup(self.connection.fileno())) as wire:
            wire.settimeout(60)
            wire.sendall(b"P\0\0\0\x10\0select 1\0\0\0")
            time.sleep(2)
            wire.sendall(b"D\0\0\0\6S\0S\0\0\0\4")
            replies = b""
            while not replies.endswith(b"Z\0\0\0\5I") and (more := wire.recv(1000)):
                replies += more
        self.assertIn(b"C57014", replies)

    def test_terminate_before_startup(self):
        with socket.create_connection(("127.0.0.1", self.connection.info.port)) as wire:
            wire.sendall(b"X\0\0\0\4")
            self.assertEqual(wire.recv(1), b"")

    def test_long_application_name(self):
        with psycopg.connect(application_name="x" * 65) as connection:
            self.assertEqual(connection.execute("show application_name").fetchone(), ("x" * 63,))

    def test_copy_while_read_only(self):
        self.connection.execute("create temp table scratch (n int); set default_transaction_read_only = on")
        with self.connection.cursor().copy("copy scratch from stdin") as copy:
            copy.write_row([1])
        self.assertEqual(self.connection.execute("table scratch").fetchall(), [(1,)])

    def test_binary_ltree(self):
        self.connection.execute("create extension if not exists ltree")
        for name, text in [(b"ltree", b"a.b"), (b"lquery", b"a.*{2}"), (b"ltxtquery", b"a & !b")]:
            good, bad = (self.connection.pgconn.exec_params(b"select $1::" + name, [version + text], None, [1], 1) for version in (b"\1", b"\2"))
            self.assertEqual(good.get_value(0, 0), b"\1" + text)
            self.assertEqual(bad.status, psycopg.pq.ExecStatus.FATAL_ERROR)

    def test_batch(self):
        self.connection.execute("create table batch (a int primary key, b text)")
        with self.connection.cursor() as cursor:
            cursor.executemany("insert into batch values (%s, %s) returning a", [(n, str(n)) for n in range(1000)], returning=True)
            self.assertEqual([result.fetchone()[0] for result in cursor.results()], list(range(1000)))
            with cursor.copy("copy batch from stdin") as copy:
                copy.write_row((1000, "ü\t\\"))
            with cursor.copy("copy (select * from batch where a >= 999 order by a) to stdout") as copy:
                self.assertEqual(list(copy.rows()), [("999", "999"), ("1000", "ü\t\\")])

    def test_cursor(self):
        with self.connection.transaction(), self.connection.cursor("pieces", scrollable=True) as cursor:
            cursor.execute("select n from generate_series(1, %s) n", (1000,))
            self.assertEqual(cursor.fetchmany(3), [(1,), (2,), (3,)])
            cursor.scroll(996)
            self.assertEqual(cursor.fetchall(), [(1000,)])
            cursor.scroll(0, mode="absolute")
            cursor.itersize = 30
            self.assertEqual([n for n, in cursor], list(range(1, 1001)))

    def test_pool_outlives_restart(self):
        with psycopg_pool.ConnectionPool(min_size=3, check=psycopg_pool.ConnectionPool.check_connection) as pool:
            pool.wait()
            restart_server()
            for n in range(10):
                with pool.connection() as connection:
                    self.assertEqual(connection.execute("select %s::int", (n,)).fetchone(), (n,))

    @unittest.skipUnless(CLUSTER_PORTS, "no cluster")
    def test_pool_follows_leader(self):
        hosts = f"host=127.0.0.1,127.0.0.1,127.0.0.1 port={CLUSTER_PORTS} target_session_attrs=read-write"
        with psycopg_pool.ConnectionPool(hosts, min_size=3, check=psycopg_pool.ConnectionPool.check_connection) as pool:
            pool.wait()
            with pool.connection() as connection:
                connection.execute("create table follows (a int primary key)")
            with pool.connection() as connection:
                connection.execute("select phantom.transfer_leadership((select min(node) from phantom.cluster where role <> 'leader'))")
            for n in range(10):
                self.insert_until_taken(pool, n)
            with pool.connection() as connection:
                self.assertEqual(connection.execute("select count(*) from follows").fetchone(), (10,))

    def insert_until_taken(self, pool, number):
        while True:
            try:
                with pool.connection() as connection:
                    connection.execute("insert into follows values (%s) on conflict do nothing", (number,))
                return
            except psycopg.OperationalError:
                pass  # the next attempt finds the new leader


if __name__ == "__main__":
    unittest.main()
