"""What the tests of phantomsql share. Each is run as: SUBJECT.py BUILD_FOLDER [options of unittest]."""

from __future__ import annotations

import csv
import io
import os
import pathlib
import pty
import signal
import subprocess
import sys
import tempfile
import termios
import unittest
from collections.abc import Sequence

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import servers  # noqa: E402

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()


class ShellTest(unittest.TestCase):
    """Works in a folder of its own, which is its home, too."""

    maxDiff = None

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(servers.ending_all())
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "TERM": "dumb"}

    def write(self, name: str, content: str | bytes) -> str:
        (self.folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return name

    def read(self, name: str) -> str:
        return (self.folder / name).read_text(encoding="utf-8")

    def server(self) -> str:
        return url_of(servers.Phantomd(BUILD / "phantomd", self.folder / "server"))

    def cluster(self) -> list[servers.Phantomd]:
        return servers.cluster(BUILD / "phantomd", self.folder)

    def shell(self, *arguments: str, given: str = "", status: int | None = 0) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([BUILD / "phantomsql", *arguments], input=given, cwd=self.folder, env=self.environment,
                              capture_output=True, encoding="utf-8", check=False)
        if status is not None:
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done


class TerminalTest(ShellTest):
    def launch(self, *arguments: str, **environment: str) -> None:
        """Starts the shell at a pseudo-terminal of 24 by 80, whose descriptor is `self.terminal`."""
        pid, self.terminal = pty.fork()
        if pid == 0:
            termios.tcsetwinsize(0, (24, 80))
            os.chdir(self.folder)
            os.execve(BUILD / "phantomsql", ["phantomsql", *arguments], self.environment | environment)
        self.addCleanup(os.close, self.terminal)
        self.addCleanup(os.waitpid, pid, 0)
        self.addCleanup(os.kill, pid, signal.SIGKILL)


class ImportTest(ShellTest):
    def load_each(self, files: Sequence[tuple[str | bytes, str]], select: str, rest: str = "") -> list[tuple[str, str]]:
        """Imports each content with its options, and runs `select FROM table rest`. Returns the CSV and the messages of each."""
        script = "set timezone = 'UTC';\n"
        for n, (content, options) in enumerate(files):
            script += f"\\import {self.write(f'{n}.csv', content)} t{n} {options}\n{select} from t{n}{rest};\n\\echo @@\n\\warn @@\n"
        done = self.shell(self.write("first.csv", "a,b\n1,2\n"), "-q", "--csv", given=script, status=None)
        return list(zip(done.stdout.split("@@\n"), done.stderr.split("@@\n"), strict=True))[:-1]

    @staticmethod
    def fields(rows: str) -> list[list[str]]:
        return list(csv.reader(io.StringIO(rows)))


def url_of(server: servers.Phantomd) -> str:
    return f"postgresql://postgres@127.0.0.1:{server.port}/postgres"
