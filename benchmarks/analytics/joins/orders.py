"""Judges the join orders of phantomd and PostgreSQL.

The cost of an order is the sum of the true rows of all its joins, the last included. It is divided by the cost of the best bushy order
without cross products. Only the order counts: scans, join methods, and keys that a nested loop passes into a join below it do not.
A plan with a cross product can come out below 1.
"""

from __future__ import annotations

import functools
import hashlib
import json
import math
import pathlib
import re
import statistics

from .. import report, servers
from ..options import Options
from ..servers import PHANTOMD, POSTGRES, Plan, Server
from ..timing import Timing, Timings, conclude, ratio
from . import imdb, truth
from .queries import Query

GENERATION = 1  # in the name of kept folders: raise it when generated rows or the files of true counts change


class Judge:
    """The true rows and the best order of one query, kept in `folder`."""

    def __init__(self, query: Query, reader: truth.Reader, folder: pathlib.Path) -> None:
        self.query, self.graph = query, truth.Graph(query.sources)
        file = folder / "truth" / f"{query.name}.json"
        if not file.exists():
            report.say(f"counting the joins of {query.name}, {len(query.sources)} tables")
            rows = truth.count_rows(self.graph, [reader.tally(source) for source in query.sources])
            file.parent.mkdir(exist_ok=True)
            draft = file.with_suffix(".new")
            draft.write_text(json.dumps({"rows": list(rows.items()), "best": truth.best_joins(self.graph, rows)}))
            draft.rename(file)
        document = json.loads(file.read_text())
        self.counts: dict[int, float] = dict(document["rows"])
        self.best: list[int] = document["best"]
        self.result_rows = self.counts[self.graph.everything]

    def rows(self, sources: int) -> float:
        return math.prod(self.counts[part] for part in self.graph.components(sources))

    def cost(self, joins: list[int]) -> float:
        return max(1, sum(map(self.rows, joins)))

    def estimates(self, plan: Plan) -> dict[int, float]:
        """The rows that `plan` expects of each source and of each set that it joins."""
        bits = {source.alias: 1 << place for place, source in enumerate(self.query.sources)}
        return {
            sum({bits[scan["Alias"]] for scan in servers.nodes_of(node) if "Alias" in scan}): node["Plan Rows"]
            for node in servers.nodes_of(plan)
            if "Alias" in node or "Join Type" in node
        }

    def joins(self, plan: Plan) -> list[int]:
        joins = [sources for sources in self.estimates(plan) if sources.bit_count() > 1]
        if len(joins) != len(self.best):
            raise SystemExit(f"tools/bench: a plan of {self.query.name} has {len(joins)} joins, not {len(self.best)}")
        return joins

    def tree(self, joins: list[int], estimates: dict[int, float], sources: int, depth: int = 1) -> str:
        aliases = " ".join(self.query.sources[place].alias for place in truth.members(sources))
        line = f"{'  ' * depth}{aliases}: {self.rows(sources):,.0f}" + (f", expected {estimates[sources]:,.0f} a loop" if estimates else "")
        if sources.bit_count() == 1:
            return line
        part = max((one for one in joins if one & sources == one != sources), key=int.bit_count, default=sources & -sources)
        return "\n".join([line, *(self.tree(joins, estimates, side, depth + 1) for side in (part, sources ^ part))])


def run_query(judge: Judge, pair: list[Server]) -> Timings:
    """Compares the servers' answers with each other, and their numbers of joined rows with the computed one."""
    text = re.sub("select", "select count(*),", judge.query.text, count=1, flags=re.IGNORECASE)
    timings = {server.name: Timing() for server in pair}
    for server in pair:
        timing = timings[server.name]
        timing.add_round(functools.partial(server.ask, text), server.processor_s, repeats=False)
        if timing.rows and timing.rows[0][0] != judge.result_rows:
            timing.fault = f"{timing.rows[0][0]} rows, not {judge.result_rows:.0f}"
    conclude(judge.query.name, timings)
    return timings


def print_tables(judges: list[Judge], ratios: dict[tuple[str, str], float]) -> None:
    systems = [PHANTOMD, POSTGRES]
    lines = [
        [judge.query.name, str(len(judge.query.sources)), f"{judge.result_rows:,.0f}", f"{judge.cost(judge.best):,.0f}"]
        + [f"{ratios[judge.query.name, system]:.2f}" for system in systems]
        for judge in judges
    ]
    print(report.table(["query", "tables", "result rows", "rows of the best order", *systems], lines), end="\n\n")
    lines = []
    for part in (*dict.fromkeys(judge.query.part for judge in judges), "all"):
        for system in systems:
            own = {judge.query.name: ratios[judge.query.name, system] for judge in judges if part in (judge.query.part, "all")}
            worst = max(own, key=own.__getitem__)
            median, outliers = statistics.median(own.values()), sum(value > 10 for value in own.values())
            lines.append([f"{part}, {system}", str(len(own)), f"{median:.2f}", f"{own[worst]:.2f} ({worst})", str(outliers)])
    print(report.table(["rows against the best order", "queries", "median", "worst", "above 10"], lines))


def run(options: Options, queries: list[Query], shows_trees: bool, runs_queries: bool) -> bool:
    """Returns false if the queries were run and phantomd gave a wrong answer or none."""
    names = options.select({query.name: query.part for query in queries})
    digest = hashlib.sha256(json.dumps([GENERATION, [(query.name, query.text) for query in queries]]).encode()).hexdigest()
    folder = options.folder / f"imdb-{options.scale:g}-{digest[:8]}"
    samples: dict[tuple[str, str], list[float]] = {}
    with servers.both(options.phantomd, folder, imdb.Generator(queries, options.scale).load, max(128, round(256 * options.scale))) as pair:
        reader = truth.Reader(pair[1].ask)
        judges = [Judge(query, reader, folder) for query in queries if query.name in names]
        for number in range(options.rounds):
            for server in pair:
                report.say(f"plans of {server.name}, round {number + 1} of {options.rounds}")
                if number > 0:
                    server.ask("analyze")
                for judge in judges:
                    cost = judge.cost(judge.joins(server.plan(judge.query.text)))
                    samples.setdefault((judge.query.name, server.name), []).append(cost / judge.cost(judge.best))
        for judge in judges if shows_trees else []:
            plan, everything = pair[0].plan(judge.query.text), judge.graph.everything
            print(f"{judge.query.name}, {PHANTOMD}\n{judge.tree(judge.joins(plan), judge.estimates(plan), everything)}")
            print(f"{judge.query.name}, best\n{judge.tree(judge.best, {}, everything)}\n")
        for server in pair:
            server.set_timeout(options.timeout_s)
        runs = [run_query(judge, pair) for judge in judges if runs_queries]
    print_tables(judges, {key: statistics.median(values) for key, values in samples.items()})
    if runs:
        print(f"\nProcessor time against PostgreSQL's, planning included, geometric mean: {ratio(runs, POSTGRES)}")
    return all(timings[PHANTOMD].is_good for timings in runs)
