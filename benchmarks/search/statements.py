"""Measures ordinary statements that need the right index or plan, beside PostgreSQL 15 with the same indexes.

The exit status is 1 if a statement fails, times out or returns other rows than in PostgreSQL.
"""

from __future__ import annotations

import argparse
import dataclasses
import functools
import pathlib
import re
import sys
import tempfile
from typing import TYPE_CHECKING

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from analytics import Missing, packages  # noqa: E402

if TYPE_CHECKING:
    from analytics.servers import Server

    from search.timing import Comparison

EVENT_ROWS, SALE_ROWS, TPCH_SCALE = 300_000, 40_000, 0.1
QUEUE_ROWS = 100, 2_000, 50_000, 200_000
JOBS_PER_ROUND = 50
BUFFERS_MB, TIMEOUT_S = 1024, 10

EVENT_INDEXES = (
    "(done_at)",
    "(usr, at)",
    "(at)",
    "(kind, at)",
    "(mail text_pattern_ops)",
    "using gin (mail gin_trgm_ops)",
    "using gin (tags)",
    "using gin (doc jsonb_path_ops)",
    "using gist (during)",
)

SHARED_CTE = """
with t as (select cust::varchar, yr, channel ch, sum(amt) total from sale where cust < 1000 group by 1, 2, 3
           union all select cust::varchar, yr, 'x', sum(amt) from sale where amt < 0 group by 1, 2)
select count(*) from t a, t b, t c, t d
where b.cust = a.cust and a.cust = c.cust and a.cust = d.cust
  and a.ch = 's' and b.ch = 's' and c.ch = 'w' and d.ch = 'w' and a.yr = 2001 and b.yr = 2002 and c.yr = 2001 and d.yr = 2002
  and a.total > 0 and c.total > 0 and d.total / c.total > b.total / a.total"""


@dataclasses.dataclass(frozen=True)
class Case:
    """`setup` creates the tables, once for all cases that share it. The last three fields are arguments of `timing.compare`."""

    name: str
    setup: tuple[str, ...]
    text: str
    is_ordered: bool = False
    executions: int = 0
    reset: str = ""


def event_cases(scale: float) -> list[Case]:
    setup = (
        "create extension pg_trgm",
        """create table ev (id bigint primary key, usr int not null, kind text not null, at timestamptz not null, done_at timestamptz,
                            amount numeric(12, 2), mail text, tags text[], doc jsonb, during int8range)""",
        f"""insert into ev
            select g, g % 5003, 'k' || g % 10, timestamptz '2024-01-01 00:00+00' + g / 3 * interval '1 minute',
                   case when g % 5000 <> 0 then timestamptz '2024-01-02 00:00+00' + g * interval '20 seconds' end,
                   g % 9973 * 37 % 9973 / 100.0, md5(g::text) || '@example.com', array['t' || g % 5000, 'u' || g % 7],
                   jsonb_build_object('sku', 's' || g % 10000, 'count', g % 9), int8range(g * 10, g * 10 + 25)
            from generate_series(1, {round(EVENT_ROWS * scale)}) g""",
        *(f"create index on ev {index}" for index in EVENT_INDEXES),
    )
    predicates = {
        "IS NULL": "done_at is null",
        "OR with IS NULL": "usr = 5 or done_at is null",
        "LIKE with a prefix": "mail like 'abc1%'",
        "LIKE with trigrams": "mail like '%abc12%'",
        "array containment": "tags @> array['t77']",
        "jsonb containment": """doc @> '{"sku":"s77"}'""",
        "range containment": "during @> 123456::bigint",
    }
    ordered = {
        "incremental sort": "select id from ev order by at desc, amount limit 10",
        "grouping in index order": "select usr, count(*) from ev group by usr order by usr limit 20",
        "index-only scan": "select count(*) from ev where kind = 'k3'",
        "to_char": "select max(to_char(at, 'YYYY-MM-DD HH24')) from ev",
        "sliding window": "select sum(mean) from (select avg(amount) over (order by id rows 100 preceding) mean from ev) w",
    }
    return [
        *(Case(name, setup, f"select id from ev where {predicate}") for name, predicate in predicates.items()),
        *(Case(name, setup, text, is_ordered=True) for name, text in ordered.items()),
    ]


def shared_cte_case(scale: float) -> Case:
    customers = max(round(SALE_ROWS * scale / 8), 1)
    setup = (
        "create table sale (cust int, yr int, channel text, amt int)",
        f"""insert into sale
            select g % {customers}, 2001 + g / {customers} % 2, case when g / {2 * customers} % 2 = 0 then 's' else 'w' end, g % 97 + 1
            from generate_series(0, {8 * customers - 1}) g""",
    )
    return Case("joins of a shared CTE", setup, SHARED_CTE)


def queue_cases(rows: int) -> list[Case]:
    """New jobs replace the taken ones after each round, so that the queue keeps its length."""
    queue = f"jobs_{rows}"
    insert = f"insert into {queue} (prio) select g % 3 from generate_series(1, {{}}) g"
    setup = (
        f"create table {queue} (id bigserial primary key, state text not null default 'todo', prio int not null default 0)",
        insert.format(rows),
        f"create index on {queue} (prio, id) where state = 'todo'",
    )
    lock = f"select id from {queue} where state = 'todo' order by prio, id limit 1 for update skip locked"
    take = f"update {queue} set state = 'doing' where id = ({lock}) returning id"
    refill = f"delete from {queue} where state = 'doing'; {insert.format(JOBS_PER_ROUND)}"
    return [
        Case(f"lock a job of {rows:,}", setup, lock),
        Case(f"take a job of {rows:,}", setup, take, is_ordered=True, executions=JOBS_PER_ROUND, reset=refill),
    ]


def load_q19(build: pathlib.Path, folder: pathlib.Path, scale: float, server: Server) -> None:
    from analytics import tpch

    for table in ("part", "lineitem"):
        server.ask(f"create table {table} ({tpch.TABLES[table]})")
        with tpch.csv_file(build, folder, TPCH_SCALE * scale, table).open("rb") as file:
            file.readline()
            server.copy(table, iter(functools.partial(file.read, 1 << 17), b""))
    server.ask("create index on lineitem (l_partkey, l_suppkey)")


def measure(build: pathlib.Path, scale: float = 1, only: str = "", rounds: int = 5) -> list[Comparison]:
    """Measures `build`/phantomd on the statements whose names match the regular expression `only`. Raises Missing."""
    packages.make_importable(build, packages.PSYCOPG)
    from analytics import servers, tpch

    from search import timing

    cases = [*event_cases(scale), shared_cte_case(scale)]
    if has_q19 := re.search(only, "TPC-H Q19"):
        cases.append(Case("TPC-H Q19", (), tpch.queries(build)["q19"]))
    for rows in sorted({max(round(rows * scale), QUEUE_ROWS[0]) for rows in QUEUE_ROWS}):
        cases += queue_cases(rows)
    cases = [case for case in cases if re.search(only, case.name)]
    if not cases:
        return []
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        folder.chmod(0o755)  # PostgreSQL may run as another user.

        def load(server: Server) -> None:
            for setup in dict.fromkeys(case.setup for case in cases):
                for statement in setup:
                    server.ask(statement)
            if has_q19:
                load_q19(build, folder, scale, server)

        with servers.both(build / "phantomd", folder, load, BUFFERS_MB) as pair:
            for server in pair:
                server.set_timeout(TIMEOUT_S)
                server.ask("set timezone = 'UTC'")
            compare = functools.partial(timing.compare, pair, rounds=rounds)
            return [compare(case.name, case.text, is_ordered=case.is_ordered, executions=case.executions, reset=case.reset) for case in cases]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help="the folder with phantomd; Python packages are installed there")
    parser.add_argument("--scale", type=float, default=1, help="multiplies the sizes of tables")
    parser.add_argument("--only", metavar="REGEX", default="", help="selects statements by name")
    arguments = parser.parse_args()
    if arguments.scale <= 0:
        parser.error("--scale must be positive")
    if not (arguments.build / "phantomd").is_file():
        parser.error(f"there is no phantomd in {arguments.build}")
    try:
        comparisons = measure(arguments.build.resolve(), arguments.scale, arguments.only)
    except (Missing, re.error) as problem:
        parser.error(str(problem))
    if not comparisons:
        parser.error("no statement matches --only")
    from search import timing

    print(timing.table(comparisons))
    return 0 if all(comparison.is_good for comparison in comparisons) else 1


if __name__ == "__main__":
    sys.exit(main())
