"""Runs the parts of `tools/bench search`, and prints their tables."""

from __future__ import annotations

import contextlib
import pathlib
from collections.abc import Callable, Iterator, Sequence

from analytics import packages, report, servers
from analytics.options import Options
from analytics.timing import ratio

from . import ranking, statements, timing, workload, writes

BUFFERS_MB = 1024
VECTOR_PARTS = {"images", "embeddings", "models"}  # They run only when named, and the first two need pgvector.


@contextlib.contextmanager
def loaded(
    options: Options, postgres: pathlib.Path, name: str, load: Callable[[servers.Server, float], None]
) -> Iterator[list[servers.Server]]:
    folder = options.folder / f"{name}-{options.scale:g}"
    with (
        servers.postgres(folder, lambda server: load(server, options.scale), BUFFERS_MB, postgres) as theirs,
        servers.phantomd(options.phantomd, folder, lambda server: load(server, options.scale), BUFFERS_MB) as ours,
    ):
        print(f"PostgreSQL {theirs.ask('show server_version')[0][0]}\n")
        yield [ours, theirs]


def show(comparisons: Sequence[timing.Comparison]) -> bool:
    mean = ratio([{servers.PHANTOMD: line.ours, servers.POSTGRES: line.theirs} for line in comparisons], servers.POSTGRES)
    print(f"{timing.table(comparisons)}\n\nThe geometric mean of the ratios is {mean}.\n")
    return all(line.is_good for line in comparisons)


def run_vectors(options: Options, postgres: pathlib.Path) -> None:
    packages.make_importable(options.build, packages.NUMPY, *packages.MODELS)
    from . import models, vectors

    with loaded(options, postgres, "vectors", lambda *_: None) as pair:
        for name, corpus in (("images", vectors.images), ("embeddings", vectors.texts)):
            if name in options.only:
                print(vectors.compare(pair, corpus(options), options.rounds), end="\n\n")
        if "models" in options.only:
            print(models.compare(pair[0], options), end="\n\n")


def run(options: Options, postgres: pathlib.Path) -> bool:
    """Returns false if a statement failed or gave wrong rows."""
    parts = set(options.only) or {"queries", "writes", "ranking", "statements"}
    if unknown := parts - VECTOR_PARTS - {"queries", "writes", "ranking", "statements"}:
        raise SystemExit(f"tools/bench: search has no part named {', '.join(sorted(unknown))}")
    print(report.machine(), end="\n\n")
    is_good = True
    if parts & {"queries", "writes"}:
        with loaded(options, postgres, "search", workload.load) as pair:
            if "queries" in parts:
                is_good &= show([timing.compare(pair, name, text, rounds=options.rounds) for name, text in workload.QUERIES.items()])
            if "writes" in parts:
                print(writes.table(pair, options), end="\n\n")
    if "ranking" in parts:
        with loaded(options, postgres, "ranking", ranking.load) as pair:
            is_good &= ranking.run(pair, options)
    if parts & VECTOR_PARTS:
        run_vectors(options, postgres)
    if "statements" in parts:
        is_good &= show(statements.measure(options.phantomd.parent, options.scale, rounds=options.rounds))
    return is_good
