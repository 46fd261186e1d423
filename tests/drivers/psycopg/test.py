"""psycopg 3, and the newest libpq: its wheels bring one along."""
import concurrent.futures
import datetime as dt
import decimal
import os
import socket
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
