"""Tests what only Python's collections have: cursors, PyMongo's arguments and Python's types. Needs DATABASE_URL."""

import asyncio
import copy
import json
import os
import pickle
import unittest
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from uuid import UUID

import phantomdb
import psycopg
from psycopg.rows import dict_row
from psycopg.types.json import set_json_dumps, set_json_loads

URL = os.environ["DATABASE_URL"]
PEOPLE = [{"_id": name, "age": age} for name, age in zip("abcde", [3, 1, 5, 2, 4], strict=True)]


def ids(documents: Any) -> str:
    return "".join(document["_id"] for document in documents)


def dump_with_str(value: object) -> str:
    return json.dumps(value, default=str)


def load_with_decimals(text: str | bytes) -> Any:
    return json.loads(text, parse_float=Decimal)


class Blocking(unittest.TestCase):
    def setUp(self) -> None:
        self.db = self.enterContext(phantomdb.connect(URL, max_size=1, timeout=5))
        self.people = phantomdb.collection(self.db, "people")
        self.db.transact(lambda tx: tx.execute("drop table if exists people"))
        self.people.create()
        self.people.insert_many(PEOPLE)

    def test_find_returns_a_list_that_is_already_read(self) -> None:
        documents = self.db.transact(lambda tx: phantomdb.collection(tx, "people").find(sort={"_id": 1}))
        self.people.delete({})
        self.assertIsInstance(documents, list)
        self.assertNotIsInstance(documents, Iterator)  # Libraries would consume it.
        self.assertEqual(documents, PEOPLE)
        self.assertEqual(
            (ids(documents), ids(documents), ids(documents[1:3] + [documents[-1]])), ("abcde", "abcde", "bce")
        )
        self.assertEqual((json.dumps(documents), repr(documents)), (json.dumps(PEOPLE), repr(PEOPLE)))
        self.assertEqual([pickle.loads(pickle.dumps(documents)), copy.deepcopy(documents)], [PEOPLE, PEOPLE])
        documents.sort(key=lambda person: person["age"], reverse=True)
        self.assertEqual(ids(documents), "ceadb")
        self.assertFalse(self.people.find())

    def test_cursors_chain_in_any_order(self) -> None:
        for find in (self.people.find, lambda: self.people.find(batch_size=2)):
            self.assertEqual(ids(find().limit(3).skip(1).sort("age", -1)), "ead")
            self.assertEqual(ids(find().sort([("missing", 1), "age"])), "bdaec")
            with find().sort("age") as cursor:
                self.assertEqual((cursor.next()["_id"], ids(cursor.to_list(2)), ids(cursor)), ("b", "da", "ec"))
                self.assertRaises(RuntimeError, cursor.limit, 1)

    def test_arguments_of_pymongo(self) -> None:
        self.assertEqual(self.people.find({}, ["_id"], sort=[("age", -1)], limit=1), [{"_id": "c"}])
        self.assertEqual(self.people.find_one({"age": 1}, {"_id": False}), {"age": 1})
        self.assertRaisesRegex(TypeError, "cannot sort by", self.people.find, sort=("age", -1))
        self.assertRaises(ValueError, self.people.find, batch_size=0)

    def test_a_streaming_cursor_reads_one_snapshot_in_batches(self) -> None:
        def work(tx: psycopg.Connection[Any]) -> str:
            people = phantomdb.collection(tx, "people")
            cursor = people.find(sort="_id", batch_size=2)
            first = cursor.to_list(1)
            self.assertEqual(tx.execute("select count(*) from pg_cursors").fetchone(), (1,))
            people.delete({})
            return ids(first + cursor.to_list())

        self.assertEqual(self.db.transact(work), "abcde")
        self.assertEqual(self.people.count(), 0)

    def test_an_unfinished_cursor_returns_its_connection(self) -> None:
        with self.people.find(batch_size=1) as cursor:
            next(cursor)
        for _ in self.people.find(batch_size=1):
            break
        self.assertRaises(psycopg.DataError, list, self.people.find({"age": {"$nonsense": 1}}, batch_size=1))
        self.assertEqual(self.people.delete({}), 5)

    def test_the_factories_of_a_connection_do_not_matter(self) -> None:
        with psycopg.connect(URL, row_factory=dict_row, cursor_factory=psycopg.RawCursor) as connection:
            self.assertEqual(phantomdb.collection(connection, "people").get("a"), PEOPLE[0])

    def test_the_json_functions_of_a_connection_are_used(self) -> None:
        noon = datetime(2026, 3, 1, 12, 0, 0, 123456)
        with psycopg.connect(URL) as connection:
            set_json_dumps(dump_with_str, connection)
            set_json_loads(load_with_decimals, connection)
            people = phantomdb.collection(connection, "people")
            people.insert({"_id": "f", "at": noon, "price": Decimal("1.10"), "share": 0.1})
            stored = [{"_id": "f", "at": "2026-03-01 12:00:00.123456", "price": "1.10", "share": Decimal("0.1")}]
            self.assertEqual(people.find({"at": noon}), stored)
            self.assertEqual(list(people.find({"at": noon}, batch_size=2)), stored)
        self.assertRaises(ValueError, self.people.count, {"at": noon})

    def test_types_that_json_lacks(self) -> None:
        key = UUID("0190163D-8694-739B-AEA5-966C26F8AD91")
        self.people.insert({"_id": key, "day": date(2026, 3, 1), "pair": (True, 0.5), "by": {7: Decimal("1.10")}})
        stored = {"_id": str(key), "day": "2026-03-01", "pair": [True, 0.5], "by": {"7": 1.1}}
        self.assertEqual(self.people.get(key), stored)
        exact = phantomdb.collection(self.db, "people", decimals=True).distinct("by.7")
        self.assertEqual(repr(exact), "[Decimal('1.10')]")

    def test_values_that_json_would_change_are_refused(self) -> None:
        too_early = datetime(1, 1, 1, tzinfo=timezone(timedelta(hours=1)))
        for value in (Decimal("NaN"), datetime(2026, 3, 1), too_early, {1: "a", "1": "b"}, {1}, b"x", {(1, 2): 3}):
            with self.assertRaisesRegex((TypeError, ValueError), r'^"a\.1[^"]*" is '):
                self.people.insert({"a": [0, value]})
            with self.assertRaisesRegex((TypeError, ValueError), r'^"a\.\$ne[^"]*" is '):
                self.people.delete({"a": {"$ne": value}})
        cycle: dict[str, object] = {}
        cycle["self"] = cycle
        self.assertRaisesRegex(ValueError, "contains itself", self.people.insert, cycle)
        self.assertEqual(self.people.count(), 5)

    def test_programs_that_start_together_create_one_collection_and_index(self) -> None:
        def start(name: str) -> str:
            with phantomdb.connect(URL) as db:
                phantomdb.collection(db, name).create()
                return phantomdb.collection(db, name).create_index("mail", unique=True)

        with ThreadPoolExecutor(4) as threads:
            for name in ("first", "second", "third"):
                self.assertEqual(len(set(threads.map(start, [name] * 4))), 1)
                count = "select count(*) from pg_indexes where tablename = %s"
                with self.db.pool.connection() as connection:
                    self.assertEqual(connection.execute(count, [name]).fetchone(), (2,))


class Asynchronous(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.db = await self.enterAsyncContext(await phantomdb.connect_async(URL, max_size=1, timeout=5))
        self.people = phantomdb.collection(self.db, "people")
        await self.db.transact(lambda tx: tx.execute("drop table if exists people"))
        await self.people.create()
        await self.people.insert_many(PEOPLE)

    async def test_find_is_a_coroutine_that_returns_a_list(self) -> None:
        task = asyncio.create_task(self.people.find(sort={"_id": 1}))
        results = await asyncio.gather(task, self.people.find(sort="_id"))
        self.assertEqual([*results, await self.people.find(sort="_id")], [PEOPLE] * 3)
        cancelled = asyncio.create_task(self.people.find())
        cancelled.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await cancelled

    async def test_the_global_json_function_is_used(self) -> None:
        set_json_dumps(dump_with_str)
        self.addCleanup(set_json_dumps, json.dumps)
        noon = datetime(2026, 3, 1, 12)
        await self.people.update({"_id": "a"}, {"at": noon})
        self.assertEqual(await self.people.find({"at": noon}), [{"_id": "a", "at": "2026-03-01 12:00:00"}])

    async def test_cursors_chain_and_iterate(self) -> None:
        for size in (None, 2):
            self.assertEqual(ids(await self.people.find(batch_size=size).limit(3).skip(1).sort("age", -1)), "ead")
            cursor = self.people.find(batch_size=size).sort("age")
            self.assertEqual((ids(await cursor.to_list(2)), ids([person async for person in cursor])), ("bd", "aec"))

    async def test_an_unfinished_cursor_returns_its_connection(self) -> None:
        async with self.people.find(batch_size=1) as cursor:
            await cursor.next()
        self.assertEqual(await self.people.delete({}), 5)


if __name__ == "__main__":
    unittest.main()
