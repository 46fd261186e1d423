#!/usr/bin/env python3
"""Checks that users' programs build without warnings on the supported compilers.

    run.py BUILD_FOLDER short                  a few programs with g++ 14; exits with 77 if that cannot be installed
    run.py BUILD_FOLDER syntax [COMPILER...]   a syntax check of the engine, the examples and the programs in programs/
    run.py BUILD_FOLDER long [COMPILER...]     the same, and builds the engine and those programs at -O2, and runs them

A COMPILER is a name such as g++-16 or clang++-22. Each is checked as C++20 and C++23, unless it is written with one
standard, as in g++-16:23. The default is every compiler of compilers.SUPPORTED.
"""

from __future__ import annotations

import argparse
import dataclasses
import os
import pathlib
import shutil
import subprocess
import sys
import time

import compilers

PROJECT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = "tests/compilers/programs"
ENGINE = "include/phantomdb/phantomdb.ipp"
HASH_JOIN = [f"{PROGRAMS}/hash_join.cpp"]
SEVERAL_FILES = [f"{PROGRAMS}/several_files/{name}.cpp" for name in ("main", "stock")]
MACROS_FIRST = f"{PROGRAMS}/macros_first.cpp"
OPTIONS = ("-Wall", "-Wextra", "-Werror", "-Iinclude", "-DPHANTOMDB_HAS_LZ4", "-DPHANTOMDB_HAS_ZSTD")
STANDARDS = {"20": "-std=c++20", "23": "-std=c++2b"}  # clang 16 does not know the name c++23.


@dataclasses.dataclass
class Build:
    """Runs one compiler with one standard, and counts the steps that fail."""

    compiler: compilers.Compiler
    standard: str
    folder: pathlib.Path
    failures: int = 0

    def report(self, step: str, problem: str) -> bool:
        print(f"{self.compiler.name} C++{self.standard}, {step}: {'FAILED' if problem else 'passed'}", flush=True)
        if problem:
            print(*(line[:500] for line in problem.splitlines()[:1000]), sep="\n", flush=True)  # Template names can fill pages.
            self.failures += 1
        return not problem

    def run(self, step: str, command: list[str], folder: pathlib.Path = PROJECT) -> bool:
        # Relative paths let all clones share ccache's results. Its depend mode does not run the preprocessor twice.
        environment = os.environ | {"CCACHE_BASEDIR": str(PROJECT), "CCACHE_DEPEND": "1"}
        start = time.monotonic()
        result = subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        problem = f"{' '.join(command)}\n{result.stdout}" if result.returncode != 0 else ""
        return self.report(f"{step} ({time.monotonic() - start:.0f} s)", problem)

    def object_of(self, source: str) -> str:
        return str(self.folder / (source.replace("/", "_") + ".o"))

    def compile(self, source: str, *options: str) -> bool:
        launcher = ["ccache"] if shutil.which("ccache") else []
        command = [*launcher, self.compiler.program, STANDARDS[self.standard], *OPTIONS, *self.compiler.compile_options, *options]
        output = self.object_of(source)
        if "-fsyntax-only" not in options:
            command.append("-c")
        return self.run(" ".join((source, *options)), [*command, "-MD", "-MF", f"{output}.d", "-x", "c++", source, "-o", output])

    def link_and_run(self, name: str, sources: list[str]) -> None:
        """Requires the objects of the sources and of the engine."""
        program = str(self.folder / name)
        objects = [self.object_of(source) for source in (*sources, ENGINE)]
        if self.run(f"link {name}", [self.compiler.program, *objects, *self.compiler.link_options, "-pthread", "-o", program]):
            self.run(f"run {name}", [program], self.folder)

    def check_references(self, namespace: str, sources: list[str]) -> None:
        """Checks that the objects define all that they use of a namespace. Unlike linking, this needs no engine."""
        listing = subprocess.check_output(["nm", "--extern-only", *map(self.object_of, sources)], text=True)
        symbols = [line.split()[-2:] for line in listing.splitlines() if f" _ZN{len(namespace)}{namespace}" in line]
        used = {name for kind, name in symbols if kind == "U"}
        undefined = used - {name for kind, name in symbols if kind != "U"}
        self.report(f"references to the namespace {namespace}", "\n".join(sorted(undefined)) if used else "No file uses another.")


def short_form(build: Build) -> None:
    build.compile(*HASH_JOIN, "-fsyntax-only")
    if all([build.compile(source) for source in SEVERAL_FILES]):
        build.check_references("packing_list", SEVERAL_FILES)
    build.compile(MACROS_FIRST, "-fsyntax-only")


def syntax_form(build: Build) -> None:
    for path in sorted((PROJECT / "examples").glob("*.cpp")):
        build.compile(f"examples/{path.name}", "-fsyntax-only")
    build.compile(ENGINE, "-fsyntax-only", "-include", f"{PROGRAMS}/foreign_macros.inc")
    short_form(build)


def long_form(build: Build) -> None:
    syntax_form(build)
    has_engine = build.compile(ENGINE, "-O2")
    for name, sources in {"hash_join": HASH_JOIN, "several_files": SEVERAL_FILES}.items():
        if all([build.compile(source, "-O2") for source in sources]) and has_engine:
            build.link_and_run(name, sources)


def main() -> int:
    forms = {"short": short_form, "syntax": syntax_form, "long": long_form}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("form", choices=forms)
    parser.add_argument("compiler", nargs="*")
    arguments = parser.parse_args()
    is_short = arguments.form == "short"
    failures = 0
    for choice in arguments.compiler or (["g++-14:20"] if is_short else compilers.SUPPORTED):
        name, _, chosen_standard = choice.partition(":")
        if chosen_standard and chosen_standard not in STANDARDS:
            parser.error(f"the standard in {choice} must be one of {', '.join(STANDARDS)}")
        try:
            compiler = compilers.find(name)
        except compilers.Missing as problem:
            print(f"skipped: {problem}" if is_short else f"FAILED: {problem}")
            if is_short and not failures:
                return 77
            failures += 1
            continue
        for standard in [chosen_standard] if chosen_standard else STANDARDS:
            build = Build(compiler, standard, arguments.folder.resolve() / "compilers" / f"{pathlib.Path(name).name}-{standard}")
            build.folder.mkdir(parents=True, exist_ok=True)
            forms[arguments.form](build)
            failures += build.failures
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
