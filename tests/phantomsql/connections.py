"""Connection strings and libpq's environment choose the server. Each call names the port of the test's own server."""

from __future__ import annotations

import unittest

from programs import ShellTest

WHERE = "select current_database()"


class Connections(ShellTest):
    def setUp(self) -> None:
        super().setUp()
        url = self.server()
        self.port = url.rpartition(":")[2].partition("/")[0]
        self.shell(url, "-c", "create database shop")
        self.environment["PGUSER"] = "postgres"

    def test_memory_is_neither_a_server_nor_a_directory(self) -> None:
        self.environment["PGPORT"] = self.port
        script = "create table t as select 1; select count(*) from pg_database where datname = 'shop'"
        for _ in range(2):
            self.assertEqual(self.shell(":memory:", "-qAtc", script).stdout, "0\n")
        self.assertEqual(self.shell(":memory:", "-At", given="select 2").stdout, "2\n")
        self.assertIn("new database", self.shell(":memory:", "-d", "shop", status=1).stderr)
        self.assertEqual([path.name for path in self.folder.iterdir()], ["server"])

    def test_connection_string_with_a_path(self) -> None:
        string = f"host=127.0.0.1 port={self.port} dbname=shop passfile={self.folder}/none"
        self.assertEqual(self.shell(string, "-Atc", WHERE).stdout, "shop\n")
        self.assertIn('invalid connection option "pasfile"', self.shell(string.replace("passf", "pasf"), "-c", WHERE, status=2).stderr)
        self.assertEqual([path.name for path in self.folder.iterdir()], ["server"])
        (self.folder / "year=2024").mkdir()
        self.assertIn("made a new database", self.shell("year=2024/db", "-c", WHERE).stderr)

    def test_environment(self) -> None:
        self.assertEqual(self.shell("-p", self.port, "-Atc", WHERE).stdout, "postgres\n")
        self.environment |= {"PGHOST": "localhost", "PGDATABASE": "shop"}
        self.assertIn('database "shop" as user "postgres" on host "localhost"', self.shell("-p", self.port, "-c", "\\conninfo").stdout)
        self.environment["PGPORT"] = self.port
        self.assertEqual(self.shell("-Atc", WHERE).stdout, "shop\n")
        self.assertEqual(self.shell("-d", "postgres", "-Atc", WHERE).stdout, "postgres\n")

    def test_service(self) -> None:
        self.write(".pg_service.conf", "[store]\nhost=localhost\ndbname=shop\n")
        self.environment["PGSERVICE"] = "store"
        self.assertIn('database "shop" as user "postgres" on host "localhost"', self.shell("-p", self.port, "-c", "\\conninfo").stdout)


if __name__ == "__main__":
    unittest.main()
