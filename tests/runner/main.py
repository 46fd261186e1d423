"""Builds what the selected tests need, and runs them. The last line is 'N passed, N failed' (', N skipped')."""

from __future__ import annotations

import argparse
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time

import selection
import timings

PROJECT = pathlib.Path(__file__).resolve().parents[2]


class StepFailed(Exception):
    """A step before the tests has failed."""


def say(text: str) -> None:
    print(f"== {text}", flush=True)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/test", description=__doc__)
    parser.add_argument("regex", nargs="?", default="", metavar="REGEX", help=r"only the tests whose names match, such as '^exec\.'")
    tier = parser.add_mutually_exclusive_group()
    tier.add_argument("--quick", action="store_true", help="only the quick tier, for every commit")
    tier.add_argument("--long", action="store_true", help="all tests in their long forms, then the default tier on a release build")
    tier.add_argument("--sanitize", action="store_true", help="the quick tier under ASan and UBSan, then concurrent tests under TSan")
    parser.add_argument("--preset", metavar="NAME", help="use only this preset of CMakePresets.json")
    parser.add_argument("--list", action="store_true", help="print the selected tests with their tiers and targets, and run nothing")
    arguments = parser.parse_args()
    try:
        re.compile(arguments.regex)
    except re.error as problem:
        parser.error(f"REGEX is not valid: {problem}")
    return arguments


def configure(preset: str, is_long: bool) -> pathlib.Path:
    """Returns the build folder."""
    say(f"configuring ({preset})")
    options = [
        f"-DPHANTOMDB_BUILD_ONCE={os.environ.get('PHANTOMDB_BUILD_ONCE', 'ON')}",
        f"-DPHANTOMDB_LONG_TESTS={'ON' if is_long else 'OFF'}",
        f"-DPython3_EXECUTABLE={sys.executable}",
    ]
    if os.environ.get("PHANTOMDB_BUILD_PG_QUERY"):
        options.append(f"-DPHANTOMDB_PG_QUERY_ROOT={PROJECT}/build/dependencies/libpg_query-15")
    result = subprocess.run(["cmake", "--preset", preset, *options], cwd=PROJECT, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise StepFailed(f"{result.stdout}{result.stderr}\ncmake could not configure the preset {preset}")
    print(result.stderr, end="", flush=True)
    return PROJECT / "build" / preset


def search_path() -> str:
    """Returns a PATH that finds Python and PostgreSQL's clients without their wrappers.

    Tests start psql for most statements, and Debian's wrapper takes six times as long as psql itself.
    """
    clients = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/psql"))[-1:]
    folders = [str(program.parent) for program in (*clients, pathlib.Path(sys.executable))]
    return os.pathsep.join([*(folder for folder in folders if folder not in os.get_exec_path()), *os.get_exec_path()])


def build_and_test(build: pathlib.Path, tests: list[selection.Test]) -> None:
    """Builds the servers first. The other targets are built while the tests that need only the servers run."""
    first, later = selection.targets_of(tests)
    jobs = subprocess.check_output([PROJECT / "tools" / "build_jobs"], text=True).strip()
    environment = os.environ | {"CMAKE_BUILD_PARALLEL_LEVEL": jobs, "PHANTOMDB_TARGETS": " ".join(later), "PATH": search_path()}
    if first:
        say(f"building {', '.join(first)}, with {jobs} jobs")
        if subprocess.run(["cmake", "--build", build, "--target", *first], env=environment, check=False).returncode != 0:
            raise StepFailed(f"the build of the preset {build.name} failed")
    say(f"running {len(tests)} tests" + (f", while the test build.programs builds {len(later)} more targets" if later else ""))
    # Tests wait for more than half of their time, so each core gets two. One more place is for the tests that compile.
    places = os.environ.get("CTEST_PARALLEL_LEVEL") or 2 * len(os.sched_getaffinity(0)) + 1
    command = ["ctest", "--test-dir", str(build), f"-j{places}", "--output-on-failure", "--no-tests=error"]
    command += ["-I", ",".join(["0", "0", "0", *(str(test.number) for test in tests)]), "--output-junit", str(build / "report.xml")]
    command += ["--test-output-size-passed", "100000", "--test-output-size-failed", "1000000"]
    subprocess.run(command, env=environment, check=False)


def run_preset(preset: str, tier: str, arguments: argparse.Namespace) -> list[str]:
    """Returns the arguments with which tools/count_tests judges this run."""
    started = time.monotonic()
    build = configure(preset, tier == "long")
    known = selection.registered_tests(build)
    tests = selection.select(known, tier, arguments.regex, preset)
    if not tests:
        others = [f"{test.name} ({test.tier})" for test in known if re.search(arguments.regex, test.name)]
        raise StepFailed(f"no test of this tier matches {arguments.regex}" + (f"; other tiers have {', '.join(others)}" if others else ""))
    if arguments.list:
        print(*(f"{test.name:50} {test.tier:8} {' '.join(test.needs)}".rstrip() for test in tests), sep="\n")
        return []
    reports = build / "sanitizer_reports"
    shutil.rmtree(reports, ignore_errors=True)
    reports.mkdir()
    for outdated in "report.xml", "times.tsv":
        (build / outdated).unlink(missing_ok=True)
    build_and_test(build, tests)
    print(f"\n{timings.summary(build / 'times.tsv', {test.name: test.tier for test in tests})}")
    print(f"The preset {preset} took {time.monotonic() - started:.0f} s.", flush=True)
    return [str(build / "report.xml"), str(reports)]


def main() -> int:
    arguments = parse_arguments()
    runs = [("test", "quick" if arguments.quick else "default")]
    if arguments.long:
        runs = [("test", "long")] if arguments.regex else [("test", "long"), ("release", "default")]
    elif arguments.sanitize:
        runs = [("asan", "default"), ("tsan", "default")]
    if arguments.preset:
        runs = [(arguments.preset, runs[0][1])]
    try:
        results = [word for preset, tier in runs for word in run_preset(preset, tier, arguments)]
    except StepFailed as problem:
        print(f"\n{problem}\n0 passed, 1 failed")
        return 1
    return subprocess.run([sys.executable, PROJECT / "tools" / "count_tests", *results], check=False).returncode if results else 0


if __name__ == "__main__":
    sys.exit(main())
