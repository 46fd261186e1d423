"""Selects tests by tier, name and sanitizer, and finds the targets that they need."""

from __future__ import annotations

import dataclasses
import json
import pathlib
import re
import subprocess

TIERS = ("quick", "default", "long")  # Each tier includes those before it.
FIRST_TARGETS = ("phantomd", "phantomsql", "stalling_disk", "faulty_host", "test_sql")  # cmake/suites.cmake has the same list.

# Unless a regular expression names the tests, ASan runs the quick tier and these, and TSan runs only its list.
ALSO_UNDER_ASAN = r"mvcc\.|storage\.|fuzz\.|parquet\.fuzzing$"
UNDER_TSAN = "|".join(
    [
        r"env\.|mvcc\.|server\.|sql_connection\.",
        r"replication\.(group_transactions|group_sagas|rebalancing|point_in_time)$",  # Raft groups, shard moves and archiving
        r"replication\.(host_faults|group_order|group_rebuilds)$",  # Tunnels, snapshot barriers and fences
        r"columnar\.parallel$|recovery\.backups$|security\.encryption$|c_api\.contract$",
    ]
)
# These read the source and run no code of the product.
STATIC_CHECKS = r"(style|headers|two_units|compile_fail)\.|docs\.(links|cpp_api)$|cluster\.groups_omissions_apply$"


@dataclasses.dataclass(frozen=True)
class Test:
    number: int  # The position in ctest's list, from 1.
    name: str
    tier: str
    needs: list[str]
    command: list[str]


def registered_tests(build: pathlib.Path) -> list[Test]:
    """Returns the tests of a configured build, except the one that builds their programs."""
    needs = {name: targets for name, *targets in map(str.split, (build / "test_needs.txt").read_text().splitlines())}
    listing = json.loads(subprocess.check_output(["ctest", "--test-dir", build, "--show-only=json-v1"]))
    tests = []
    for number, entry in enumerate(listing["tests"], 1):
        if entry["name"] == "build.programs":
            continue
        labels: list[str] = next((field["value"] for field in entry["properties"] if field["name"] == "LABELS"), [])
        if len(labels) != 1 or labels[0] not in TIERS or entry["name"] not in needs:
            raise SystemExit(f"The test {entry['name']} has no tier. Register it with add_suite.\n0 passed, 1 failed")
        tests.append(Test(number, entry["name"], labels[0], needs[entry["name"]], entry["command"]))
    return tests


def runs_under(test: Test, preset: str) -> bool:
    if preset == "asan":
        return (test.tier == "quick" or bool(re.match(ALSO_UNDER_ASAN, test.name))) and not re.match(STATIC_CHECKS, test.name)
    return preset != "tsan" or bool(re.match(UNDER_TSAN, test.name))


def select(tests: list[Test], tier: str, regex: str, preset: str) -> list[Test]:
    in_tier = [test for test in tests if TIERS.index(test.tier) <= TIERS.index(tier)]
    selected = [test for test in in_tier if (re.search(regex, test.name) if regex else runs_under(test, preset))]
    if any(test.name == "style.cpp" for test in selected):  # That test covers the changed files too.
        return [test for test in selected if test.name != "style.cpp_changed"]
    return selected


def targets_of(tests: list[Test]) -> tuple[list[str], list[str]]:
    """Returns the targets to build before the tests start, and those to build while they run."""
    targets = {target for test in tests for target in test.needs}
    return sorted(targets.intersection(FIRST_TARGETS)), sorted(targets.difference(FIRST_TARGETS))
