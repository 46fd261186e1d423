"""The runner of the Python SDK: conform.py sync|async|sqlalchemy|django. See ../README.md."""

import asyncio
import itertools
import json
import sys
import threading
import time
from collections.abc import Callable, Coroutine
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from datetime import datetime
from decimal import Decimal
from typing import Any
from uuid import UUID

import phantomdb
import psycopg
from hunt import hunt
from psycopg.conninfo import conninfo_to_dict

Json = dict[str, Any]
TAGS: dict[str, Callable[[str], object]] = {
    "#instant": datetime.fromisoformat,
    "#decimal": Decimal,
    "#uuid": UUID,
    "#float": float,
}


def answer(action: Callable[[], object]) -> Json:
    try:
        return {"value": action()}
    except BaseException as error:
        fields: Json = {"kind": phantomdb.kind(error), "message": str(error)}
        fields["transaction_id"] = getattr(error, "transaction_id", None)
        for each in (error, error.__cause__):
            if isinstance(each, psycopg.Error):
                fields |= {
                    "sqlstate": each.sqlstate,
                    "constraint": each.diag.constraint_name,
                    "hint": each.diag.message_hint,
                }
        return {"error": fields}


class Script:
    """The statements of one `transact`."""

    def __init__(self, statements: list[str], autocommit: bool) -> None:
        self.statements, self.autocommit = statements, autocommit
        self.kept: Callable[[str], Any] | None = None
        self.attempts = 0

    def play(self, execute: Callable[[str], Any]) -> object:
        self.attempts += 1
        value = None
        for statement in self.statements:
            if statement == "throw":
                raise ConnectionResetError("thrown by work")
            elif statement == "cancel":
                raise KeyboardInterrupt
            elif statement == "sleep":
                time.sleep(0.3)
            elif statement.startswith("stale "):
                if self.kept:
                    with suppress(psycopg.InterfaceError):
                        self.kept(statement[6:])
                self.kept = execute
            elif statement.startswith("try "):
                with suppress(Exception):
                    execute(statement[4:])
            elif statement.startswith("select"):
                value = execute(statement).fetchone()[0]
            else:
                execute(statement)
        return value

    async def play_async(self, tx: psycopg.AsyncConnection[Any]) -> object:
        self.attempts += 1
        value = None
        for statement in self.statements:
            if statement == "throw":
                raise ConnectionResetError("thrown by work")
            elif statement == "cancel" and (task := asyncio.current_task()):
                task.cancel()
                await asyncio.Future()
            elif statement == "sleep":
                await asyncio.sleep(0.3)
            elif statement.startswith("stale "):
                if self.kept:
                    with suppress(psycopg.InterfaceError):
                        await self.kept(statement[6:])
                self.kept = tx.cursor().execute
            elif statement.startswith("try "):
                with suppress(Exception):
                    await tx.execute(statement[4:])
            elif statement.startswith("select"):
                value = (await anext(await tx.execute(statement)))[0]
            else:
                await tx.execute(statement)
        return value


def tagged(members: Json) -> object:
    """Converts an object such as {"#decimal": "1.10"} to the value that it stands for."""
    tag = next(iter(members), "")
    return TAGS[tag](members[tag]) if tag in TAGS else members


def call_collection(source: Any, request: Json) -> Any:
    options = {name: dict(value) if name == "sort" else value for name, value in request["options"].items()}
    method = getattr(phantomdb.collection(source, request["name"]), request["documents"])
    return method(*request["arguments"], **options)


def shown(change: phantomdb.Change) -> object:
    return [change.table, change.operation, change.before, change.after, change.document]


def finish(value: object, request: Json) -> object:
    if request["within"] == "throw":
        raise ValueError("thrown by work")
    return value


class Blocking:
    db: Any = None
    threads = [ThreadPoolExecutor(1) for _ in range(4)]  # the same for each client: Django's connections are a thread's

    def wait(self, result: Any) -> Any:
        return result

    def open(self, url: str, size: int) -> Any:
        return phantomdb.connect(url, max_size=size)

    def run(self, script: Script, options: Json) -> object:
        return self.db.transact(lambda tx: script.play(tx.execute), **options)

    def connect(self, request: Json) -> None:
        if self.db:
            self.wait(self.db.close())
        self.db = self.wait(self.open(request["url"], request["size"]))

    def transact(self, request: Json) -> object:
        options = {name: request[name] for name in ("deadline", "isolation", "read_only")}

        def once(script: Script) -> Json:
            return answer(lambda: self.run(script, options)) | {"attempts": script.attempts}

        def client(statements: list[str]) -> list[Json]:
            return [once(Script(statements, request["autocommit"])) for _ in range(request["times"])]

        clients = [self.threads[number].submit(client, each) for number, each in enumerate(request["clients"])]
        return [each.result() for each in clients]

    def outcome(self, request: Json) -> object:
        return self.wait(self.db.outcome(request["id"]))

    def hunt(self, request: Json) -> None:
        hunt(request["program"], request["setup"], request["seeds"])

    def health(self, request: Json) -> object:
        health = self.wait(self.db.health(deadline=request["deadline"]))
        return {name: getattr(health, name) for name in ("ok", "leader", "connections", "idle")} | {
            "nodes": len(health.nodes)
        }

    def watch(self, request: Json) -> object:
        watch = phantomdb.watch(self.db, request["name"], request["since"])
        changes = [shown(change) for change in itertools.islice(watch, request["times"])]
        return {"changes": changes, "position": watch.position}

    def execute(self, request: Json) -> object:
        return self.wait(self.db.execute(request["sql"].replace("$1", "%s"), request["parameters"])).rowcount

    def select(self, request: Json) -> object:
        return [row[0] for row in self.wait(self.db.query(request["sql"].replace("$1", "%s"), request["parameters"]))]

    def copy(self, request: Json) -> object:
        target = phantomdb.collection(self.db, request["name"], decimals=True)
        return self.wait(target.insert(self.wait(target.get(request["id"])) | {"_id": request["to"]}))

    def documents(self, request: Json) -> object:
        if request["within"]:
            return self.db.transact(lambda tx: finish(call_collection(tx, request), request))
        return call_collection(self.db, request)


class Async(Blocking):
    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def wait(self, result: Coroutine[Any, Any, Any]) -> Any:
        return asyncio.run_coroutine_threadsafe(result, self.loop).result()

    def open(self, url: str, size: int) -> Any:
        return phantomdb.connect_async(url, max_size=size)

    def run(self, script: Script, options: Json) -> object:
        return self.wait(self.db.transact(script.play_async, **options))

    def watch(self, request: Json) -> object:
        async def take() -> object:
            watch = await phantomdb.watch_async(self.db, request["name"], request["since"])
            coming = aiter(watch)
            changes = [shown(await anext(coming)) for _ in range(request["times"])]
            return {"changes": changes, "position": watch.position}

        return self.wait(take())

    def documents(self, request: Json) -> object:
        async def work(source: object) -> object:
            return finish(await call_collection(source, request), request)

        return self.wait(self.db.transact(work) if request["within"] else work(self.db))


class SqlAlchemy(Blocking):
    def connect(self, request: Json) -> None:
        from phantomdb.sqlalchemy import follow
        from sqlalchemy import create_engine

        if self.db:
            self.db.dispose()
        parameters = conninfo_to_dict(request["url"])
        self.db = follow(
            create_engine("postgresql+psycopg://", connect_args=parameters, pool_size=request["size"], max_overflow=0)
        )

    def run(self, script: Script, options: Json) -> object:
        from phantomdb.sqlalchemy import transact
        from sqlalchemy import event, orm, text

        sessions = orm.sessionmaker(self.db)

        def execute_apart(sql: str) -> None:
            with self.db.begin() as connection:
                connection.execute(text(sql))

        def execute(tx: orm.Session, sql: str) -> object:
            if sql.startswith("session."):
                return getattr(tx, sql.removeprefix("session."))()
            if not sql.startswith("on commit "):
                return tx.execute(text(sql))
            event.listen(sessions, "after_commit", lambda _: execute_apart(sql.removeprefix("on commit ")))
            return None

        return transact(sessions, lambda tx: script.play(lambda sql: execute(tx, sql)), **options)


class Django(Blocking):
    def connect(self, request: Json) -> None:
        from django.conf import settings

        if not settings.configured:
            options = conninfo_to_dict(request["url"], target_session_attrs="read-write")
            database = {"ENGINE": "django.db.backends.postgresql", "NAME": options.pop("dbname"), "OPTIONS": options}
            settings.configure(DATABASES={"default": database})

    def run(self, script: Script, options: Json) -> object:
        from django.db import connection, transaction
        from phantomdb.django import transact

        def execute(sql: str) -> object:
            cursor = connection.cursor()
            if sql.startswith("on commit "):
                transaction.on_commit(lambda: execute(sql.removeprefix("on commit ")))
            else:
                cursor.execute(sql)
            return cursor

        if script.autocommit:
            return transact(lambda: script.play(execute), **options)
        with closing(connection):
            transaction.set_autocommit(False)
            return transact(lambda: script.play(execute), **options)


def main() -> None:
    runner = {"sync": Blocking, "async": Async, "sqlalchemy": SqlAlchemy, "django": Django}[sys.argv[1]]()

    def obey(request: Json) -> Json:
        return answer(lambda: getattr(runner, request["op"])(request))

    for line in sys.stdin:
        print(json.dumps(obey(json.loads(line, object_hook=tagged))), flush=True)


if __name__ == "__main__":
    main()
