"""asyncpg: binary formats throughout, every statement prepared."""
import asyncio
import datetime as dt
import decimal
import json
import os
import unittest
import uuid

import asyncpg

CLUSTER_PORTS = [int(port) for port in os.environ["CLUSTER_PORTS"].split(",") if port]


async def restart_server():
    reader, writer = await asyncio.open_connection("127.0.0.1", int(os.environ["RESTART_PORT"]))
    await reader.read()  # until it is back
    writer.close()


class Driver(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.connection = await asyncpg.connect()
        self.addAsyncCleanup(self.connection.close)

    async def test_raised_notice_says_where_it_comes_from(self):
        notices = asyncio.Queue()
        self.connection.add_log_listener(lambda _, notice: notices.put_nowait(notice))
        await self.connection.execute("do $$ begin\n raise notice 'here'; end $$")
        notice = await notices.get()
        self.assertEqual((notice.context, notice.server_source_function), ("PL/pgSQL function inline_code_block line 2 at RAISE", "exec_stmt_raise"))

    async def test_parameters(self):
        await self.connection.set_type_codec("jsonb", schema="pg_catalog", encoder=json.dumps, decoder=json.loads)
        await self.connection.execute("""create table parameters (small int2, big int8, text text, missing text, at timestamptz,
            local timestamp, day date, length interval, price numeric, ratio float8, bytes bytea, document jsonb, id uuid, yes bool)""")
        row = (-32768, 2**63 - 1, "Grüße, 世界 🐘", None, dt.datetime(2024, 2, 29, 23, 59, 59, 999999, dt.timezone.utc),
               dt.datetime(1969, 7, 20, 20, 17, 40), dt.date(1, 1, 1), dt.timedelta(days=3, seconds=4), decimal.Decimal("-12345678901234567890.0500"),
               0.1, b"\0\xff\\", {"a": [1, "ü", None]}, uuid.UUID("00112233-4455-6677-8899-aabbccddeeff"), True)
        places = ", ".join(f"${number}" for number in range(1, len(row) + 1))
        await self.connection.execute(f"insert into parameters values ({places})", *row)
        stored = await self.connection.fetchrow("select * from parameters where text = $1 and missing is not distinct from $2", row[2], None)
        self.assertEqual(tuple(stored), row)
        self.assertEqual(str(stored["price"]), "-12345678901234567890.0500")

    async def test_errors(self):
        await self.connection.execute("create table errors (a int primary key)")
        with self.assertRaises(asyncpg.UniqueViolationError) as caught:
            await self.connection.execute("insert into errors values (1), ($1)", 1)
        self.assertEqual((caught.exception.sqlstate, caught.exception.constraint_name), ("23505", "errors_pkey"))
        with self.assertRaises(asyncpg.UndefinedTableError):
            await self.connection.fetch("select * from nowhere")
        with self.assertRaises(asyncpg.DivisionByZeroError):
            async with self.connection.transaction():
                await self.connection.execute("insert into errors values (2)")
                with self.assertRaises(asyncpg.UniqueViolationError):
                    async with self.connection.transaction():  # a savepoint
                        await self.connection.execute("insert into errors values (2)")
                await self.connection.fetchval("select 1 / $1::int", 0)
        self.assertEqual(await self.connection.fetchval("select count(*) from errors"), 0)

    async def test_changed_table(self):
        """Statements are kept, and prepared again where the table has another type now."""
        await self.connection.execute("create table changed (a int); insert into changed values (1)")
        self.assertEqual(await self.connection.fetchval("select a from changed"), 1)
        await self.connection.execute("alter table changed alter a type text")
        self.assertEqual(await self.connection.fetchval("select a from changed"), "1")

    async def test_cancel(self):
        running = asyncio.create_task(self.connection.execute("select pg_sleep(600)"))
        await self.until_active(self.connection.get_server_pid())
        running.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await running
        self.assertEqual(await self.connection.fetchval("select 1"), 1)

    async def until_active(self, process):
        observer = await asyncpg.connect()
        while not await observer.fetchval("select state = 'active' and query ~ 'pg_sleep' from pg_stat_activity where pid = $1", process):
            pass
        await observer.close()

    async def test_batch(self):
        await self.connection.execute("create table batch (a int primary key, b text)")
        await self.connection.executemany("insert into batch values ($1, $2)", [(n, str(n)) for n in range(1000)])
        with self.assertRaises(asyncpg.UniqueViolationError):  # all or nothing
            await self.connection.executemany("insert into batch values ($1, 'again')", [(1000,), (1,), (1001,)])
        self.assertEqual(tuple(await self.connection.fetchrow("select count(*), sum(b::int) from batch")), (1000, 499500))

    async def test_cursor(self):
        async with self.connection.transaction():
            cursor = await self.connection.cursor("select n from generate_series(1, $1::int) n", 1000)
            self.assertEqual([row["n"] for row in await cursor.fetch(3)], [1, 2, 3])
            self.assertEqual(await cursor.forward(7), 7)
            self.assertEqual((await cursor.fetchrow())["n"], 11)
            rows = [row["n"] async for row in self.connection.cursor("select n from generate_series(1, 1000) n", prefetch=30)]
        self.assertEqual(rows, list(range(1, 1001)))

    async def test_pool_outlives_restart(self):
        async with asyncpg.create_pool(min_size=0, max_size=3) as pool:
            await pool.execute("create table outlives (a int)")
            await asyncio.gather(*(pool.execute("select 1") for _ in range(10)))
            await restart_server()
            await asyncio.gather(*(pool.execute("insert into outlives values ($1)", n) for n in range(10)))
            self.assertEqual(await pool.fetchval("select count(*) from outlives"), 10)

    @unittest.skipUnless(CLUSTER_PORTS, "no cluster")
    async def test_pool_follows_leader(self):
        hosts = {"host": ["127.0.0.1"] * 3, "port": CLUSTER_PORTS, "target_session_attrs": "read-write"}
        async with asyncpg.create_pool(**hosts, min_size=0, max_size=3) as pool:
            await pool.execute("create table follows (a int primary key)")
            await asyncio.gather(*(pool.execute("select 1") for _ in range(10)))
            operator = await asyncpg.connect(**hosts)
            await operator.execute("select phantom.transfer_leadership((select min(node) from phantom.cluster where role <> 'leader'))")
            await operator.close()
            await asyncio.gather(*(self.insert_until_taken(pool, n) for n in range(10)))
            self.assertEqual(await pool.fetchval("select count(*) from follows"), 10)

    async def insert_until_taken(self, pool, number):
        while True:
            try:
                return await pool.execute("insert into follows values ($1) on conflict do nothing", number)
            except (asyncpg.SerializationError, asyncpg.AdminShutdownError, asyncpg.CannotConnectNowError,
                    asyncpg.TargetServerAttributeNotMatched, asyncpg.ConnectionDoesNotExistError, OSError):
                pass  # the next attempt finds the new leader


if __name__ == "__main__":
    unittest.main()
