"""status, top, slow, advise, backup, check and cluster: their JSON and their exit status."""

from __future__ import annotations

import json
import time
import unittest
from typing import Any

from programs import ShellTest, url_of


class Administration(ShellTest):
    def ask(self, *arguments: str, status: int = 0) -> Any:
        answer = json.loads(self.shell(*arguments, "--json", status=status).stdout)
        self.assertEqual(answer["ok"], status == 0)
        return answer

    def wait_for(self, words: str, url: str) -> None:
        while words not in self.shell(url, "cluster", status=None).stdout:
            time.sleep(0.2)

    def test_directory(self) -> None:
        self.assertIn("there is no database", self.ask("db", "check", status=2)["error"])
        self.assertFalse((self.folder / "db").exists())
        self.shell("db", "-c", "create table t (a int)")
        self.assertEqual(self.shell("db", "check").stdout, "No problems.\n")
        self.assertEqual(self.ask("db", "backup", "it's")["bytes"], (self.folder / "it's").stat().st_size)
        self.assertEqual(self.ask("db", "backup", "it's", status=3)["sqlstate"], "58P02")
        self.assertEqual(self.ask("db", "cluster")["nodes"], [])
        for words in (["backup"], ["top", "many"], ["stauts"]):
            self.shell("db", *words, status=1)

    def test_from_slow_statement_to_index(self) -> None:
        url = self.server()
        self.assertEqual(self.ask(url, "status")["role"], "single")
        self.assertEqual(self.ask(url, "advise")["advice"], [])
        self.shell(url, given="create table t as select generate_series(1, 20000) as a; analyze t;"
                              + "select * from t where a = 7;" * 3 + "select pg_sleep(0.2);")
        self.assertTrue(any("pg_sleep" in row["query"] and row["plan"] for row in self.ask(url, "slow")["statements"]))
        self.assertEqual(len(self.ask(url, "top", "2")["statements"]), 2)
        self.assertIn("pg_sleep", self.shell(url, "top", "50").stdout)
        self.shell(url, "-c", self.ask(url, "advise", status=4)["advice"][0]["ddl"])
        self.assertEqual(self.shell(url, "advise").stdout, "No advice.\n")

    def test_cluster_without_majority(self) -> None:
        first, *others = self.cluster()
        self.wait_for("No problems", url_of(first))
        for node in others:
            node.process.kill()
        self.wait_for("nobody leads", url_of(first))
        self.assertEqual(len(self.ask(url_of(first), "cluster", status=4)["nodes"]), 3)


if __name__ == "__main__":
    unittest.main()
