"""PostgreSQL's own programs take schema.sql from either server to either, and nothing is lost on the way.

round_trip.py BUILD_FOLDER      the folder with phantomd; ends with 77 where PostgreSQL 15 is missing

Every way ends in PostgreSQL, whose dump of what has arrived must be its dump of the original.
"""

from __future__ import annotations

import difflib
import pathlib
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "support"))

import servers  # noqa: E402

PROGRAMS = pathlib.Path("/usr/lib/postgresql/15/bin")
LISTS = """d dA dAc dAf dAo dAp da db dc dconfig dC dd dD ddp dE des det deu dew df dF dFd dFp dFt dg di dl dL dm dn do dO dp dP
           drds dRp dRs ds dt dT du dv dx dX dy l"""
SHOWN_ALIKE = ["d customer", 'd shop."Order"', "d tickets", "d paid", "dD+", "dd", "ddp", "dn+ shop", "dp", "du+", "dx", "dX shop.*",
               "d archive", "d address", "dO shop.*", "dT address", "df shop.total", "sf shop.total", "do ===", "do !==", "do shop.!!", "d fitting",
               "dF", "dF+ shop.*", "dFd+ *.*", "dFp", "d review"]


@dataclass(frozen=True)
class Database:
    port: int
    name: str = "postgres"

    def run(self, program: str, *options: str, given: bytes = b"") -> bytes:
        address = f"postgresql://postgres@127.0.0.1:{self.port}/{self.name}"
        done = subprocess.run([PROGRAMS / program, "-d", address, *options], input=given, capture_output=True, check=False)
        if done.returncode != 0 or b"ERROR" in done.stderr or b"warning" in done.stderr:
            raise RuntimeError(f"{program} {options} on {address}: {done.stderr.decode()}")
        return done.stdout

    def psql(self, script: bytes) -> bytes:
        return self.run("psql", "-Xq", given=script)

    def sibling(self, name: str) -> Database:
        self.psql(f"create database {name}".encode())
        return Database(self.port, name)

    def copy_to(self, other: Database, *, custom: bool) -> Database:
        if custom:
            other.run("pg_restore", "--single-transaction", given=self.run("pg_dump", "-Fc"))
        else:
            other.psql(self.run("pg_dump"))
        return other

    def contents(self) -> bytes:
        """Its dump, with the rows of views for their queries: phantomd shows those as they were written."""
        dump = re.sub(rb"(?s)(\nCREATE (?:OR REPLACE )?VIEW .*? AS)\n.*?;\n", rb"\1", self.run("pg_dump"))
        views = rb"select format('select * from %s v order by v', oid::regclass) from pg_class where relkind = 'v' and oid > 16383"
        return dump + self.psql(views + rb" order by 1 \gexec")


def differs(what: str, expected: bytes, found: bytes) -> bool:
    def lines(text: bytes) -> list[str]:
        return [line for line in text.decode().splitlines() if not re.match(r"\\(un)?restrict ", line)]

    difference = list(difflib.unified_diff(lines(expected), lines(found), lineterm="", n=1))
    print("FAILED" if difference else "ok", what, *(f"\n    {line}" for line in difference), flush=True)
    return bool(difference)


def count_failures(build: pathlib.Path, folder: pathlib.Path) -> int:
    theirs = Database(servers.Postgres(folder).port).sibling("shop")
    ours = Database(servers.Phantomd(build / "phantomd", folder / "first").port).sibling("shop")
    for database in (ours, theirs):
        database.psql((HERE / "schema.sql").read_bytes())
    expected, failures = theirs.contents(), 0

    second = Database(servers.Phantomd(build / "phantomd", folder / "second").port)
    second.psql(ours.run("pg_dumpall").replace(b"CREATE ROLE postgres;", b""))
    failures += differs("roles of pg_dumpall", theirs.run("pg_dumpall", "-g"), second.run("pg_dumpall", "-g"))
    cleaned = ours.copy_to(ours.sibling("cleaned"), custom=True)
    cleaned.psql(ours.run("pg_dump", "--clean", "--if-exists", "--inserts"))
    ours.psql(b"create database copied template shop")
    sources = {
        "original": ours,
        "by_dumpall": Database(second.port, "shop"),
        "loaded_twice": cleaned,
        "from_template": Database(ours.port, "copied"),
        "from_postgres": theirs.copy_to(ours.sibling("restored"), custom=True),
    }
    for name, source in sources.items():
        failures += differs(name, expected, source.copy_to(theirs.sibling(name), custom=source is cleaned).contents())

    ours.psql("".join(f"\\{command}\n\\{command}+\n" for command in LISTS.split()).encode())
    for command in SHOWN_ALIKE:
        script = f"\\{command}".encode()
        failures += differs(script.decode(), theirs.psql(script), ours.psql(script))
    return failures


def main() -> int:
    if not (PROGRAMS / "postgres").exists() or max(PROGRAMS.parents[1].glob("*/bin")) != PROGRAMS:
        print("skipped: PostgreSQL 15 is not installed, or not the newest")
        return 77
    with tempfile.TemporaryDirectory() as folder, servers.ending_all():
        return 1 if count_failures(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(folder)) else 0


if __name__ == "__main__":
    sys.exit(main())
