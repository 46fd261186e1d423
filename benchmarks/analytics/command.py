"""The command line. A measurement's module is imported once the packages it needs are installed."""

from __future__ import annotations

import argparse
import contextlib
import pathlib
import tempfile
from collections.abc import Callable

import harness

from . import PROJECT, Missing, packages
from .options import Options


def absolute(text: str) -> pathlib.Path:
    return pathlib.Path(text).resolve()


def parse(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/bench")
    commands = parser.add_subparsers(dest="command", required=True)

    def add(name: str, description: str, rounds: int, example: str) -> argparse.ArgumentParser:
        command = commands.add_parser(name, description=description)
        command.add_argument("--phantomd", type=absolute, metavar="PATH", help="measures this program and builds nothing")
        command.add_argument(
            "--build", type=absolute, metavar="FOLDER", default=PROJECT / "build/release", help="builds and installs there"
        )
        command.add_argument("--keep", type=absolute, metavar="FOLDER", help="keeps loaded data and true counts for the next run")
        command.add_argument("--only", metavar="NAMES", default="", help=f"names, patterns or parts, as in {example}")
        command.add_argument("--rounds", type=int, default=rounds, help="figures are medians of so many (%(default)s)")
        command.add_argument("--scale", type=float, default=1, help="multiplies the sizes of tables")
        command.add_argument("--timeout", type=float, metavar="SECONDS", default=15, help="for one statement (%(default)s)")
        return command

    parts = "tpch, load, parallel, tpcds, speed or 'q05,ds1*,cursor'"
    analytics = add("analytics", "TPC-H, TPC-DS and everyday statements beside PostgreSQL and DuckDB.", 3, parts)
    analytics.add_argument("--output", type=absolute, metavar="FILE", help="whole parts at scale 1 update docs/benchmarks/analytics.md")
    joins = add("joins", "Join orders against the best one. Each round runs ANALYZE anew.", 1, "job, complex or '29*,c05'")
    joins.add_argument("--job", type=absolute, metavar="FOLDER", help="a copy of github.com/gregrahn/join-order-benchmark")
    joins.add_argument("--complex", type=absolute, metavar="FOLDER", help="a copy of github.com/DataManagementLab/JOB-Complex")
    joins.add_argument("--trees", action="store_true", help="prints phantomd's join tree and the best one, with true rows")
    joins.add_argument("--run", action="store_true", help="also runs the queries, and compares answers and true counts")
    add("plan", "The planner's unit costs, measured.", 9, "seek,sort_step")
    add("typed", "Constant queries beside their SQL, DuckDB, SQLite and libpq.", 3, "tpch, columnar, tpcc, remote or 'q05,q1*'")
    add("large", "Data much larger than a memory limit of 256 MB. It needs 30 GB of disk.", 3, "tpch, copy, cluster, growth or postgres")
    parts = "queries, writes, ranking, statements, images, embeddings or models"
    search = add("search", "Indexes and text search beside PostgreSQL and Tantivy.", 5, parts)
    search.add_argument("--postgres", type=absolute, metavar="FOLDER", default=harness.POSTGRES_15, help="has PostgreSQL's programs")
    arguments = parser.parse_args(words)
    if min(arguments.rounds, arguments.scale, arguments.timeout) <= 0:
        parser.error("--rounds, --scale and --timeout must be positive")
    if arguments.command == "joins" and not (arguments.job or arguments.complex):
        joins.error("name the queries with --job, --complex or both")
    if arguments.phantomd and not arguments.phantomd.is_file():
        parser.error(f"there is no program {arguments.phantomd}")
    return arguments


def measure(arguments: argparse.Namespace, options: Options) -> bool:
    packages.make_importable(options.build, packages.PSYCOPG)
    if arguments.command == "plan":
        from . import unit_costs

        return unit_costs.run(options)
    if arguments.command == "typed":
        from . import typed

        return typed.run(options)
    if arguments.command == "large":
        import large.run

        return large.run.run(options)
    if arguments.command == "search":
        from search import run

        return run.run(options, arguments.postgres)
    if arguments.command == "joins":
        packages.make_importable(options.build, packages.NUMPY)
        from .joins import orders, queries

        return orders.run(options, queries.read(arguments.job, arguments.complex), arguments.trees, arguments.run)
    from . import page

    return page.run(options, arguments.output)


def main(words: list[str], build: Callable[[pathlib.Path, str], None]) -> int:
    """Returns 1 if phantomd gave a wrong answer or none. `build` builds a target in a folder."""
    arguments = parse(words)
    if arguments.command == "typed":
        targets = ["typed_tpch", "typed_tpch_columnar", "typed_tpcc", "typed_remote"]
        for target in ["typed_tpch_columnar"] if arguments.only == "columnar" else targets:
            build(arguments.build, target)
    if not arguments.phantomd:
        build(arguments.build, "phantomd")
    with contextlib.ExitStack() as stack:
        folder = arguments.keep
        if not folder:
            folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
            folder.chmod(0o755)  # PostgreSQL may run as another user
        program = arguments.phantomd or arguments.build / "phantomd"
        only = arguments.only.replace(",", " ").split()
        options = Options(program, arguments.build, folder, only, arguments.rounds, arguments.scale, arguments.timeout)
        try:
            return 0 if measure(arguments, options) else 1
        except Missing as problem:
            raise SystemExit(f"tools/bench: {problem}") from None
