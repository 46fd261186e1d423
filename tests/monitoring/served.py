"""The base of tests that have a phantomd of their own."""

import concurrent.futures
import os
import pathlib
import tempfile
import time
import unittest
from typing import Any

import psycopg
import servers

PHANTOMD = os.environ["PHANTOMD"]
TRACE, PARENT = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
TRACED = f" /*traceparent='00-{TRACE}-{PARENT}-01'*/"
Client = psycopg.Connection[Any]


class Served(unittest.TestCase):
    """`root` is a superuser's connection. The table `t` has the rows 1 and 2, and the role `clerk` may use it."""

    maxDiff = None

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.folder / "data"
        self.threads = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        self.enterContext(servers.ending_all())
        self.server = servers.Phantomd(PHANTOMD, self.folder, "--auth", "trust", "--log-format", "json")
        self.server.wait_until_ready()
        self.root = self.connect()
        self.root.execute("create table t (id int primary key, note text); insert into t values (1), (2);"
                          "create role clerk login; grant all on t to clerk")

    def connect(self, user: str = "postgres", port: int = 0) -> Client:
        client = psycopg.connect(host="127.0.0.1", port=port or self.server.port, user=user, dbname="postgres",
                                 application_name="till", autocommit=True, prepare_threshold=None)
        self.addCleanup(client.close)
        return client

    def restart(self, *options: str) -> None:
        self.server.command += options
        self.server.restart()
        self.root = self.connect()

    def configure(self, name: str, value: str) -> None:
        self.root.execute(f"alter system set {name} = '{value}'")
        self.root.execute("select pg_reload_conf()")

    def rows(self, query: str, client: Client | None = None) -> list[Any]:
        """Rows of one column are given as their values."""
        return [row if len(row) > 1 else row[0] for row in (client or self.root).execute(query)]

    def expect(self, query: str, *rows: Any, client: Client | None = None) -> None:
        self.assertEqual(self.rows(query, client), list(rows))

    def await_rows(self, query: str, *rows: Any, client: Client | None = None) -> None:
        deadline = time.monotonic() + 60
        while (found := self.rows(query, client)) != list(rows) and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertEqual(found, list(rows))

    def fails(self, statement: str, sqlstate: str, client: Client | None = None) -> None:
        with self.assertRaises(psycopg.Error) as caught:
            (client or self.root).execute(statement)
        self.assertEqual(caught.exception.sqlstate, sqlstate)
