"""`tools/bench plan`: measures the planner's unit costs through SQL.

Each cost has a statement that does the work a known number of times. The processor time of the statement, less that of an empty statement
and of the other work in it, is divided by that number. EXPLAIN has to show the intended operators, or the cost is not reported.
"""

from __future__ import annotations

import dataclasses
import functools
import math
import re

from . import PROJECT, report, servers
from .options import Options
from .servers import Server
from .timing import Timing

HEADER = PROJECT / "include/phantomdb/plan/costs.hpp"


@dataclasses.dataclass(frozen=True)
class Probe:
    text: str
    operators: list[str]  # parts of lines of EXPLAIN, in their order
    count: float  # of the units measured
    other_work: dict[str, int]  # counts of units that earlier probes measure


def probes(large: int, medium: int, small: int) -> dict[str, Probe]:
    """The arguments are the row counts of the tables of these names."""
    hash_join = ["Hash Join", "Seq Scan on large", "Seq Scan on small"]
    return {
        "scanned_row": Probe("select count(even) from large", ["Seq Scan"], large, {}),
        "condition": Probe(
            "select count(even) from large where even >= 0 and even <> 1 and even <> 3 and even < 2000000000",
            ["Seq Scan", "Filter"],
            4 * large,
            {"scanned_row": large},
        ),
        "seek": Probe(
            "select count(large.even) from small join large on large.id = small.place",
            ["Nested Loop", "Seq Scan on small", "Index Scan using large_pkey"],
            small,
            {"scanned_row": small},
        ),
        "fetched_row": Probe(f"select count(even) from large where place between 1 and {small}", ["Index Scan using places"], small, {}),
        # No row finds a partner in the next two. Hashing the small table is counted as probing: it is a hundredth of the rows.
        "probed_row": Probe(
            "select count(*) from large join small on large.even = small.odd", hash_join, large + small, {"scanned_row": large + small}
        ),
        "hashed_row": Probe(
            "select count(*) from medium a join medium b on a.even = b.odd",
            ["Hash Join", "Seq Scan", "Seq Scan"],
            medium,
            {"scanned_row": 2 * medium, "probed_row": medium},
        ),
        "joined_row": Probe(
            "select count(small.odd) from large join small on large.bucket = small.bucket",
            hash_join,
            large,
            {"scanned_row": large + small, "probed_row": large + small},
        ),
        "grouped_row": Probe(
            f"select bucket, count(*) from large group by bucket offset {small}",
            ["HashAggregate", "Seq Scan"],
            large,
            {"scanned_row": large},
        ),
        "sort_step": Probe(
            f"select even from medium order by even offset {medium}",
            ["Sort", "Seq Scan"],
            medium * math.log2(medium),
            {"scanned_row": medium},
        ),
        "subquery_run": Probe("select count((select even where even >= 0)) from medium", ["SubPlan"], medium, {"scanned_row": medium}),
    }


def load(sizes: dict[str, int], server: Server) -> None:
    for table, rows in sizes.items():
        server.ask(f"create table {table} (id int primary key, place int, even int, odd int, bucket int, note text)")
        server.ask(
            f"insert into {table} select i, place, 2 * place, 2 * place + 1, i * 7919 % {sizes['small']}, md5(i::text)"
            f" from (select i, 1 + i * 2654435761 % {sizes['large']} as place from generate_series(1, {rows}::bigint) i) numbers"
        )
    server.ask("create index places on large (place)")


def has_intended_plan(server: Server, name: str, probe: Probe) -> bool:
    plan = "\n".join(line for (line,) in server.ask(f"explain {probe.text}"))
    if re.search(".*".join(map(re.escape, probe.operators)), plan, re.DOTALL):
        return True
    report.say(f"{name} needs {', '.join(probe.operators)}, but the plan is\n{plan}")
    return False


def run(options: Options) -> bool:
    """Returns true if every cost could be measured."""
    small = max(10, round(4000 * options.scale))
    sizes = {"large": 100 * small, "medium": 25 * small, "small": small}
    all_probes = probes(**sizes)
    names = options.select(dict.fromkeys(all_probes, "plan"))
    needs = {need for name in names for need in (name, *all_probes[name].other_work)}
    folder = options.folder / f"plan-{options.scale:g}"
    with servers.phantomd(options.phantomd, folder, functools.partial(load, sizes), max(128, round(512 * options.scale))) as server:
        # The subquery has to stay one. Older builds have no such setting.
        server.ask("select set_config(name, 'all', false) from pg_settings where name = 'phantomdb.skip_rewrites'")
        server.set_timeout(options.timeout_s)
        timings = {name: Timing() for name, probe in all_probes.items() if name in needs and has_intended_plan(server, name, probe)}
        overhead = Timing()
        for name in timings:
            server.ask(all_probes[name].text)  # fills the caches
        for number in range(options.rounds):
            report.say(f"round {number + 1} of {options.rounds}")
            overhead.add_round(functools.partial(server.ask, "select 1"), server.processor_s)
            for name, timing in timings.items():
                timing.add_round(functools.partial(server.ask, all_probes[name].text), server.processor_s)
    costs_ns: dict[str, float] = {}
    for name, timing in timings.items():
        probe = all_probes[name]
        if timing.is_good and probe.other_work.keys() <= costs_ns.keys():
            other_ns = sum(costs_ns[unit] * count for unit, count in probe.other_work.items())
            costs_ns[name] = ((timing.median_s - overhead.median_s) * 1e9 - other_ns) / probe.count
    constants = dict(re.findall(r"constexpr double (\w+) = ([^;]+);", HEADER.read_text() if HEADER.exists() else ""))
    lines = [[name, f"{costs_ns[name]:.1f}" if name in costs_ns else "not measured", constants.get(name, "absent")] for name in names]
    print(report.table(["nanoseconds", "measured", HEADER.name], lines))
    return all(name in costs_ns for name in names)
