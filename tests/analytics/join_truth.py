"""On random joins with cycles, nulls and several keys, the computed rows are SQLite's and no order beats the best one.

join_truth.py BUILD_FOLDER      ends with 77 where PyPI is missing
"""

from __future__ import annotations

import itertools
import pathlib
import random
import sqlite3
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "benchmarks"))

from analytics import Missing, packages  # noqa: E402

TABLES = 5


def costs_of_all_orders(sources: int, rows: dict[int, float]) -> list[float]:
    if sources.bit_count() == 1:
        return [0]
    return [
        left + right + rows[sources]
        for part in rows
        if part & sources == part and part < part ^ sources and part ^ sources in rows
        for left, right in itertools.product(costs_of_all_orders(part, rows), costs_of_all_orders(part ^ sources, rows))
    ]


def check(seed: int) -> None:
    from analytics.joins import queries, truth

    dice, database = random.Random(seed), sqlite3.connect(":memory:")
    for table in range(TABLES):
        database.execute(f"create table t{table} (a, b, c, d)")
        database.executemany(f"insert into t{table} values (?, ?, ?, ?)", [dice.choices([None, 0, 0, 1, 1, 2], k=4) for _ in range(12)])
    edges = [(table, dice.randrange(table)) for table in range(1, TABLES)] + [dice.sample(range(TABLES), 2) for _ in range(seed % 5)]
    equalities = " and ".join(f"t{left}.{dice.choice('abcd')} = t{right}.{dice.choice('abcd')}" for left, right in edges)
    text = f"select count(*) from t0, t1, t2, t3, t4 where (t0.a is null or t0.b between 0 and 1) and {equalities}"
    sources = queries.parse(text)
    graph, reader = truth.Graph(sources), truth.Reader(lambda text: database.execute(text).fetchall())
    rows = truth.count_rows(graph, [reader.tally(source) for source in sources])
    assert rows[graph.everything] == database.execute(text).fetchone()[0], (seed, text)
    for mask, count in rows.items():
        subset = [sources[place] for place in truth.members(mask)]
        columns = [(f"{source.alias}.{column}", number) for source in subset for column, number in source.classes.items()]
        conjuncts = ["true", *(conjunct for source in subset for conjunct in source.conjuncts)]
        conjuncts += [f"{left[0]} = {right[0]}" for left, right in itertools.combinations(columns, 2) if left[1] == right[1]]
        text = f"select count(*) from {', '.join(source.table for source in subset)} where {' and '.join(conjuncts)}"
        assert count == database.execute(text).fetchone()[0], (seed, text)
    assert sum(rows[join] for join in truth.best_joins(graph, rows)) == min(costs_of_all_orders(graph.everything, rows)), seed


def main() -> int:
    try:
        packages.make_importable(pathlib.Path(sys.argv[1]).resolve(), packages.NUMPY)
    except Missing as problem:
        print(f"skipped: {problem}")
        return 77
    for seed in range(100):
        check(seed)
    return 0


if __name__ == "__main__":
    sys.exit(main())
