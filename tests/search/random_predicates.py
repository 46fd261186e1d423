"""Random predicates return the same rows with a GIN or GiST index, without it, and in PostgreSQL.

    random_predicates.py BUILD_FOLDER [--seeds N] [--start N] [--types REGEX]

A seed tests one table for each kind of generators.py. The script of a failing table is saved in BUILD_FOLDER.
Ends with 77 if PostgreSQL 15 is missing.
"""

from __future__ import annotations

import argparse
import pathlib
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from random import Random

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import servers  # noqa: E402
from generators import KINDS, SCALAR_KINDS, SETUP, Kind  # noqa: E402

INDEX = "searched"
PRIMARY_KEYS = ["", ", primary key (id)", ", primary key (label)", ", primary key (part, label)"]


@dataclass(frozen=True)
class Step:
    sql: str
    needs_index: bool = False  # Only the run with the index executes the step.
    is_query: bool = False


class Scenario:
    """The statements for one table. Column `a` has the kind under test, and `b` is another column of the index."""

    def __init__(self, rng: Random, kind: Kind) -> None:
        self.rng, self.kind, self.row_count = rng, kind, 0
        self.steps: list[Step] = []
        self.method, _, self.class_name = rng.choice(kind.classes).partition(" ")
        partners = [
            (other, name.partition(" ")[2])
            for other in KINDS
            for name in other.classes
            if name.split()[0] == self.method
        ]
        self.other, self.other_class = rng.choice(partners)
        self.is_multicolumn = self.method != "spgist" and rng.random() < 0.4
        self.key = "(case when part < 4 then a end)" if rng.random() < 0.15 else "a"
        self.scope = "part <> 0" if rng.random() < 0.15 else ""
        self.create()
        self.queries()
        self.add("vacuum t")
        self.add("begin")
        self.changes()
        self.queries()
        self.add(rng.choice(["commit", "commit", "rollback"]))
        self.changes()
        self.add(rng.choice(["vacuum t", "vacuum analyze t"]))
        self.queries()
        self.add("drop table t")

    def add(self, sql: str) -> None:
        self.steps.append(Step(sql))

    def create(self) -> None:
        rng = self.rng
        columns = f"id int, label text, part int, a {self.kind.type.name}, b {self.other.type.name}"
        self.add(f"create table t ({columns}{rng.choice(PRIMARY_KEYS)})")
        for _ in range(2):
            self.insert(15 if self.kind in SCALAR_KINDS else rng.choice([40, 40, 200]))
        keys = [f"{self.kind.key.format(self.key)} {self.class_name}"]
        if self.is_multicolumn:
            keys.insert(rng.randrange(2), f"{self.other.key.format('b')} {self.other_class}")
        index = f"create index {INDEX} on t using {self.method} ({', '.join(keys)})"
        self.steps.insert(
            rng.randint(1, 3), Step(f"{index} where {self.scope}" if self.scope else index, needs_index=True)
        )

    def insert(self, count: int) -> None:
        rows = []
        for number in range(self.row_count, self.row_count + count):
            values = f"{self.kind.type.value(self.rng)}, {self.other.type.value(self.rng)}"
            rows.append(f"({(number - 20) ** 3}, 'row {number}', {number % 5}, {values})")
        self.row_count += count
        self.add("insert into t values " + ", ".join(rows))

    def changes(self) -> None:
        rng = self.rng
        self.insert(10)
        for change in (
            f"update t set a = {self.kind.type.value(rng)}",
            f"update t set b = {self.other.type.value(rng)}",
            "update t set part = (part + 1) % 5, label = label || '+'",
            "delete from t",
        ):
            self.add(f"{change} where abs(id) % 11 = {rng.randrange(11)}")
        self.add(f"update t set a = {self.kind.type.value(rng)} {self.where(self.predicate(), 'id % 4 = 0')}")

    def where(self, *predicates: str) -> str:
        return "where " + (" and ".join(filter(None, [*predicates, self.scope])) or "true")

    def predicate(self, depth: int = 0) -> str:
        rng = self.rng
        if depth > 0:
            form = rng.choice(["({} and {})", "({} and {})", "({} or {})", "({} or {})", "({} and not ({}))"])
            return form.format(self.predicate(rng.randrange(depth)), self.predicate(rng.randrange(depth)))
        if self.is_multicolumn and rng.random() < 0.4:
            return self.other.predicate(rng, "b")
        return self.kind.predicate(rng, self.key)

    def query(self, sql: str) -> None:
        self.steps += [Step(sql, is_query=True), Step(f"explain {sql}", needs_index=True)]

    def select(self, predicate: str) -> None:
        forms = ["select count(*) from t {}", "select id from t {} order by id limit 7", *["select id from t {}"] * 6]
        self.query(self.rng.choice(forms).format(self.where(predicate)))

    def queries(self) -> None:
        rng, kind = self.rng, self.kind
        for operator in rng.sample(kind.operators, len(kind.operators) // 2 + 1):
            self.select(kind.predicate(rng, self.key, operator))
        self.select(self.predicate(2))
        if self.is_multicolumn:
            self.select(f"{kind.predicate(rng, self.key)} and {self.other.predicate(rng, 'b')}")
        self.variable_operands()
        for name, operand in kind.distances:
            distance = f"{self.key} {name} {operand.value(rng)}"
            where = self.where(rng.choice(["", self.predicate()]))
            self.query(f"select {distance} from t {where} order by 1 limit {rng.choice([1, 5, 30, 1000])}")

    def variable_operands(self) -> None:
        name, operand = self.rng.choice(self.kind.operators)
        values, test = [operand.value(self.rng) for _ in range(3)], f"{self.kind.key.format(self.key)} {name}"
        form = self.rng.choice(["any", "join", "parameter"])
        if form == "any" and not operand.name.endswith("[]"):
            self.select(f"{test} any (array[{', '.join(values)}])")
        elif form == "join":
            rows = ", ".join(f"({number}, {value})" for number, value in enumerate(values))
            self.query(f"select n, id from (values {rows}) v (n, operand), t {self.where(f'{test} operand')}")
        else:
            self.add(f"prepare p ({operand.name}) as select id from t {self.where(f'{test} $1')}")
            for value in values:
                self.query(f"execute p ({value})")
            self.add("deallocate p")


def run(server: servers.Server, statements: list[str]) -> list[list[str]]:
    """Returns the rows of each statement, sorted unless it has an ORDER BY. No statement may fail."""
    script = "".join(f"{statement};\n\\echo @@@@\n" for statement in statements)
    address = f"host=127.0.0.1 port={server.port} user=postgres dbname=postgres client_encoding=UTF8"
    command = [str(servers.POSTGRES_15 / "psql"), "-XqAt", "-v", "ON_ERROR_STOP=1", address]
    result = subprocess.run(command, input=script, encoding="utf-8", capture_output=True, check=False)
    outputs = [output.splitlines() for output in result.stdout.split("@@@@\n")[:-1]]
    assert result.returncode == 0, (
        f"{type(server).__name__}: {statements[len(outputs)][:500]}\n{result.stderr}\n{server.log()[-500:]}"
    )
    return [rows if "order by" in sql else sorted(rows) for sql, rows in zip(statements, outputs, strict=True)]


def agrees(steps: list[Step], ours: servers.Server, postgres: servers.Server, counts: Counter[str]) -> bool:
    plain = ["" if step.needs_index else step.sql for step in steps]
    answers = zip(steps, run(ours, [step.sql for step in steps]), run(ours, plain), run(postgres, plain), strict=True)
    for step, indexed, scanned, expected in answers:
        if step.needs_index:
            counts["indexed"] += any(f"using {INDEX}" in line for line in indexed)
        elif not indexed == scanned == expected:
            print(step.sql)
            for name, rows in ("with the index", indexed), ("without it", scanned):
                missing, extra = (Counter(expected) - Counter(rows), Counter(rows) - Counter(expected))
                print(
                    f"  {name}:",
                    "correct" if rows == expected else f"lacks {list(missing)[:9]}, adds {list(extra)[:9]}",
                )
            return False
        elif step.is_query:
            counts.update(queries=1, with_rows=int(expected not in ([], ["0"])))
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--seeds", type=int, default=1)
    parser.add_argument("--start", type=int, default=1)
    parser.add_argument("--types", default="")
    options = parser.parse_args()
    if not (servers.POSTGRES_15 / "postgres").exists():
        print("skipped: PostgreSQL 15 is not installed")
        return 77
    total: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as name, servers.ending_all():
        folder = pathlib.Path(name)
        folder.chmod(0o755)
        ours = servers.Phantomd(options.build / "phantomd", folder / "ours")
        postgres = servers.Postgres(folder / "postgres", programs=servers.POSTGRES_15)
        for server in ours, postgres:
            run(server, SETUP)
        for number, kind in enumerate(KINDS):
            if not re.search(options.types, kind.key.format(kind.type.name)):
                continue
            counts: Counter[str] = Counter()
            for seed in range(options.start, options.start + options.seeds):
                steps = Scenario(Random(f"{seed} {number}"), kind).steps
                if not agrees(steps, ours, postgres, counts):
                    script = options.build / f"random_predicates_{seed}_{number}.sql"
                    script.write_text(";\n".join([*SETUP, *(step.sql for step in steps), ""]), encoding="utf-8")
                    print(f"  seed {seed} failed for {kind.type.name}: {script}")
                    total["failures"] += 1
            if 2 * counts["indexed"] < counts["queries"]:
                print(f"Too few queries of {kind.type.name} used the index: {dict(counts)}")
                total["failures"] += 1
            total += counts
    print(dict(total))
    assert 2 * total["with_rows"] > total["queries"], "too few queries returned rows"
    return 1 if total["failures"] else 0


if __name__ == "__main__":
    sys.exit(main())
