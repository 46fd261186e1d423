"""TPC-H at scale 0.01 gives PostgreSQL's rows with all rewrites, with none, and without each one.

tpch_rewrites.py BUILD_FOLDER      the folder with phantomd; ends with 77 where PyPI or PostgreSQL is missing
"""

from __future__ import annotations

import pathlib
import re
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "benchmarks"))

from analytics import PROJECT, Missing, packages  # noqa: E402

SCALE = 0.01


def rewrite_names() -> list[str]:
    header = re.sub("//.*", "", (PROJECT / "include/phantomdb/plan/rewrite_names.hpp").read_text())
    array = re.search(r"\brewrite_names\b[^;{]*\{([^}]*)\}", header)
    names = re.findall(r'"(\w+)"', array[1]) if array else []
    assert names, "the header has no array rewrite_names"
    return names


def count_failures(build: pathlib.Path, folder: pathlib.Path) -> int:
    packages.make_importable(build, packages.PSYCOPG)
    from analytics import servers, tpch

    servers.require_postgres()
    queries, failures = tpch.queries(build), 0
    queries["q17"] = queries["q17"].replace("Brand#23", "Brand#13")  # at this scale no part has the query's brand and container
    # Without rewrites Q19 tests every pair of rows. A condition that follows from its own leaves a thirtieth of them.
    head, condition = queries["q19"].strip().removesuffix(";").split("WHERE")
    queries["q19"] = f"{head} where p_size <= 15 and p_brand in ('Brand#12', 'Brand#23', 'Brand#34') and ({condition})"
    with servers.both(build / "phantomd", folder, lambda server: tpch.load(build, folder, SCALE, server), 128) as (ours, theirs):
        theirs.ask("create index on lineitem (l_partkey)")  # only shortens the wait for the answers
        answers = {name: theirs.ask(text) for name, text in queries.items()}
        assert not (empty := [name for name, rows in answers.items() if rows in ([], [(None,)])]), f"no rows to compare: {empty}"
        plans = {}
        for setting in ("", "all", *rewrite_names()):
            print(f"skip_rewrites = '{setting}'", flush=True)
            ours.ask(f"set phantomdb.skip_rewrites = '{setting}'")
            plans[setting] = [ours.ask(f"explain (costs off) {text}") for text in queries.values()]
            for name, text in queries.items():
                rows, answer = ours.ask(text), answers[name]
                if rows != answer:
                    failures += 1
                    difference = next((pair for pair in zip(rows, answer, strict=False) if pair[0] != pair[1]), "")
                    print(f"FAILED {name}: {len(rows)} rows, PostgreSQL has {len(answer)} {difference}", flush=True)
        assert plans[""] != plans["all"], "the setting changes no plan"
    return failures


def main() -> int:
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        folder.chmod(0o755)  # PostgreSQL may run as another user
        try:
            return 1 if count_failures(pathlib.Path(sys.argv[1]).resolve(), folder) else 0
        except Missing as problem:
            print(f"skipped: {problem}")
            return 77


if __name__ == "__main__":
    sys.exit(main())
