"""tutorials.py PAGE BINARY_FOLDER: runs the commands of a tutorial, and compares their output with the page.

All ```console blocks run in one shell, in an empty folder. A command begins with "$ ", and includes the following lines
while a brace is open. The other lines are its output, in which … matches any text within a line. A command must
succeed unless the page shows an error for it.

The page's ports are replaced by free ones. Exits with 77 if psql or curl is needed but not installed.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import random
import re
import select
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

import pages

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from servers import reserve  # noqa: E402

TIMEOUT_S = 180  # for one command
# A port without its last digit. That digit stays, because a page may compute it, as in 544$1.
PORT_PREFIX = re.compile(r"\b[578]4[34](?=\d\b|\$)")
# With these, a busy machine causes neither an election nor a read that times out.
SLOW_CLUSTER = "--set phantomdb.election_timeout=4000 --set phantomdb.cluster_timeout=120000"
# Bash prints this at an unpredictable time after a background job is killed.
KILL_NOTICE = re.compile(r"bash: line \d+: +\d+ Killed .*")


class Failure(Exception):
    """The product does not behave as the page says."""


@dataclasses.dataclass
class Step:
    line: int
    command: str
    shown: list[str]

    def accepts(self, status: int, printed: list[str]) -> bool:
        patterns = [".+".join(map(re.escape, line.split("…"))) for line in self.shown]
        shows_error = any("error:" in line.lower() for line in self.shown)
        return (status != 0) == shows_error and len(printed) == len(patterns) and all(map(re.fullmatch, patterns, printed))

    def needs_polling(self) -> bool:
        """A node learns only after a while which other nodes are reachable."""
        return "reachable" in self.command


def free_prefix() -> str:
    """Reserves ten ports and returns their prefix. They are below the ephemeral range, so no client takes one meanwhile."""
    while True:
        prefix = str(random.randint(1000, 3199))
        with contextlib.suppress(OSError):
            for digit in range(10):
                reserve(int(f"{prefix}{digit}"))
            return prefix


def read_steps(page: str) -> list[Step]:
    read_blocks: Callable[[str], list[pages.Block]] = pages.blocks
    prefixes: dict[str, str] = {}

    def replace_port(match: re.Match[str]) -> str:
        if match[0] not in prefixes:
            prefixes[match[0]] = free_prefix()
        return prefixes[match[0]]

    steps: list[Step] = []
    for block in read_blocks(page):
        if block.language != "console" or not block.text.startswith("$ "):
            raise Failure(f"{page}:{block.line}: a block must be of the kind console, and begin with a command")
        for number, original in enumerate(block.lines, block.line):
            line = PORT_PREFIX.sub(replace_port, original)
            if line.startswith("$ "):
                steps.append(Step(number, line[2:], []))
            elif steps[-1].command.count("{") > steps[-1].command.count("}"):
                steps[-1].command += "\n" + line
            else:
                steps[-1].shown.append(line.rstrip())
    if not steps:
        raise Failure(f"{page} has no commands")
    return steps


class Shell:
    """A bash process that keeps variables, functions and background jobs from one command to the next."""

    def __init__(self, process: subprocess.Popen[bytes], output: pathlib.Path) -> None:
        assert process.stdin and process.stdout
        self.commands, self.statuses, self.output = process.stdin, process.stdout, output

    def run(self, command: str) -> tuple[int, list[str]]:
        """Returns the exit status, and the lines of standard output and standard error."""
        self.commands.write(f"{{ {command}\n}} </dev/null >'{self.output}' 2>&1; echo $?\n".encode())
        if not select.select([self.statuses], [], [], TIMEOUT_S)[0]:
            raise Failure(f"$ {command}\ndid not end within {TIMEOUT_S} s")
        status = self.statuses.readline()
        if not status:
            raise Failure(f"$ {command}\nended the shell")
        lines = self.output.read_text(encoding="utf-8").rstrip().splitlines()
        return int(status), [line.rstrip() for line in lines if not KILL_NOTICE.fullmatch(line)]


@contextlib.contextmanager
def open_shell(folder: pathlib.Path, binaries: pathlib.Path) -> Iterator[Shell]:
    """The shell kills its background jobs by process id when it ends, and it ends when this process does."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PG", "PSQL", "PHANTOMDB_"))}
    # The folder has no socket, so a client that is given no address reaches no server.
    environment |= {"PGHOST": str(folder), "HOME": str(folder), "LC_ALL": "C.UTF-8", "no_proxy": "127.0.0.1"}
    environment["PATH"] = f"{binaries}{os.pathsep}{os.environ['PATH']}"
    with subprocess.Popen(["setpriv", "--pdeathsig", "TERM", "bash"], cwd=folder, env=environment, bufsize=0,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        try:
            shell = Shell(process, folder / ".output")
            shell.run("trap 'for pid in $(jobs -pr); do kill -9 $pid; wait $pid; done 2>/dev/null' EXIT")
            yield shell
        finally:
            process.terminate()


def follow(page: str, step: Step, shell: Shell) -> None:
    command = step.command.replace("--peers", f"{SLOW_CLUSTER} --peers")
    deadline = time.monotonic() + TIMEOUT_S
    while True:
        status, printed = shell.run(command)
        if step.accepts(status, printed):
            return
        if not step.needs_polling() or time.monotonic() > deadline:
            report = [f"{page}:{step.line}: $ {command}", f"exits with {status} and prints:", *printed, "shown:", *step.shown]
            raise Failure("\n".join(report))
        time.sleep(0.1)


def read_logs(folder: pathlib.Path) -> str:
    return "".join(f"--- {log.name}\n{log.read_text(errors='replace')}" for log in sorted(folder.glob("*.log")))


def main() -> int:
    page, binaries = sys.argv[1], pathlib.Path(sys.argv[2]).resolve()
    with tempfile.TemporaryDirectory() as temporary:
        folder = pathlib.Path(temporary)
        try:
            steps = read_steps(page)
            for program in ("psql", "curl"):
                if any(program in step.command for step in steps) and not shutil.which(program):
                    print(f"skipped: {program} is not installed")
                    return 77
            if not (binaries / "phantomd").exists():
                raise Failure(f"{binaries} has no phantomd")
            with open_shell(folder, binaries) as shell:
                for step in steps:
                    follow(page, step, shell)
                if shell.run("jobs -pr")[1]:
                    raise Failure(f"{page} leaves a server running")
            if re.search(r"Sanitizer|runtime error:", read_logs(folder)):
                raise Failure("a sanitizer has reported an error")
        except Failure as failure:
            print(read_logs(folder), failure, sep="\n", file=sys.stderr)
            return 1
    print(f"{page}: {len(steps)} commands behave as shown")
    return 0


if __name__ == "__main__":
    sys.exit(main())
