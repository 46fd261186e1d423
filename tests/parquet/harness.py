"""Installs pyarrow and runs the shell for the Parquet tests, which take the build folder as their first argument."""

from __future__ import annotations

import fcntl
import importlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
sys.path.insert(0, str(HERE.parent / "drivers"))

import toolchains  # noqa: E402

Row = dict[str, str | None]


def install_pyarrow() -> None:
    work = BUILD / "tests" / "parquet" / "python"
    work.mkdir(parents=True, exist_ok=True)
    with open(work / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.copy(HERE / "requirements.txt", work)
        try:
            _, environment = toolchains.python(work, "requirements.txt")
        except toolchains.Missing as problem:
            print(f"skipped: {problem}")
            sys.exit(77)
    sys.path.insert(0, environment["PYTHONPATH"])


install_pyarrow()
pa = importlib.import_module("pyarrow")
pq = importlib.import_module("pyarrow.parquet")


class ParquetTest(unittest.TestCase):
    """Each test has its own folder, and each call of the shell has its own database in memory."""

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.path = self.folder / "data.parquet"
        # With a file and no location, the shell works in memory.
        (self.folder / "one.csv").write_text("m,n\n1,2\n")

    def shell(self, *arguments: str, succeeds: bool = True) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "TMPDIR": str(self.folder), "TZ": "UTC"}
        command = [str(BUILD / "phantomsql"), "-q", "one.csv", *arguments]
        result = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, encoding="utf-8",
                                stdin=subprocess.DEVNULL, check=False)
        self.assertGreaterEqual(result.returncode, 0, result.stderr)
        self.assertEqual(result.returncode == 0, succeeds, result.stdout[:1000] + result.stderr)
        return result

    def query(self, sql: str, *files: str) -> list[Row]:
        """Imports the files, and returns the rows of the query."""
        rows: list[Row] = json.loads(self.shell(*files, "--json", "-c", sql).stdout)
        return rows

    def texts(self, column: str = "a") -> list[str | None]:
        return [row["v"] for row in self.query(f"select {column}::text v from read_parquet('data.parquet')")]

    def assert_refused(self, *phrases: str) -> None:
        message = self.shell("-c", "select * from read_parquet('data.parquet')", succeeds=False).stderr
        for phrase in phrases:
            self.assertIn(phrase, message)

    def assert_same(self, actual: list[object], expected: list[object], subject: str) -> None:
        """Reports only the first difference, because unittest takes minutes to compare long lists."""
        self.assertEqual(len(actual), len(expected), subject)
        for row, (left, right) in enumerate(zip(actual, expected, strict=True)):
            if left != right:
                self.fail(f"{subject}, row {row}: {left!r} instead of {right!r}")
