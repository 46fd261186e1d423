"""Tests the parts of tools/test: the selection, the sums of times, the choice of precompiled headers and the caches."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

PROJECT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(PROJECT / folder) for folder in ("tests/runner", "tests/support", "cmake/development")]

import choose_headers  # noqa: E402
import selection  # noqa: E402
import timings  # noqa: E402
from result_cache import CachedCheck  # noqa: E402

CLANG = shutil.which("clang++-19") or shutil.which("clang++")


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def write(self, name, text):
        """The file gets an old time, as if it had been saved long before the test."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        os.utime(path, (1e9, 1e9))
        return path


class Selection(unittest.TestCase):
    tests = [
        selection.Test(1, "value.numeric", "quick", ["test_value"], []),
        selection.Test(2, "style.cpp_changed", "quick", [], []),
        selection.Test(3, "style.cpp", "default", [], []),
        selection.Test(4, "replication.rebalancing", "default", ["phantomd"], []),
        selection.Test(5, "replication.group_kills", "long", ["phantomd", "torture"], []),
    ]

    def numbers(self, tier, regex="", preset="test"):
        return [test.number for test in selection.select(self.tests, tier, regex, preset)]

    def test_each_tier_includes_the_shorter_ones(self):
        self.assertEqual([self.numbers(tier) for tier in selection.TIERS], [[1, 2], [1, 3, 4], [1, 3, 4, 5]])

    def test_only_the_targets_of_the_selected_tests_are_built(self):
        self.assertEqual(selection.targets_of(selection.select(self.tests, "default", "^value", "test")), ([], ["test_value"]))
        self.assertEqual(selection.targets_of(selection.select(self.tests, "default", "^repl", "test")), (["phantomd"], []))

    def test_each_sanitizer_has_its_tests_unless_they_are_named(self):
        self.assertEqual((self.numbers("default", preset="asan"), self.numbers("default", preset="tsan")), ([1], [4]))
        self.assertEqual(self.numbers("default", "value", "tsan"), [1])


class Times(InFolder):
    def test_a_timed_command_keeps_its_status_and_output(self):
        log = self.folder / "times.tsv"
        command = [PROJECT / "cmake/development/timed", log, "test", "a.b", "sh", "-c", "echo out; echo err >&2; exit 77"]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual((result.returncode, result.stdout, result.stderr), (77, "out\n", "err\n"))
        self.assertRegex(log.read_text(), r"^test\ta\.b(\t\d+[.,]\d){3}\n$")

    def test_sums_by_tier(self):
        log = self.write("times.tsv", "test\ta\t10.0\t1.0\t2.0\nKilled\ntest\tb\t5,0\t4,0\t0,0\nbuild\tx.pch\t9.0\t8.0\t0.0\n")
        rows = [line.split() for line in timings.summary(log, {"a": "quick", "b": "quick"}).splitlines()[1:-1]]
        self.assertEqual(rows, [["build:", "precompiled", "headers", "1", "9", "8"], ["tests:", "quick", "2", "15", "7"]])


class PrecompiledHeaders(InFolder):
    def test_a_file_gets_only_a_header_that_it_includes(self):
        candidates = ["session=phantomdb/sql/session/core.hpp", "errors=phantomdb/base/error.hpp"]
        for name, text, wanted in (
            ("a.cpp", "#include <phantomdb/sql/session/core.hpp>\n", "session"),
            ("b.cpp", "#include <phantomdb/value/text_io.hpp>\n", "errors"),
            ("c.cpp", "#include <vector>\n", "none"),
            ("d.cpp", "#define OPTION\n#include <phantomdb/base/error.hpp>\n", "none"),
        ):
            self.assertEqual(choose_headers.choose(self.write(name, text), candidates), wanted)

    @unittest.skipUnless(CLANG and shutil.which("ccache"), "clang or ccache is not installed")
    def test_clones_share_objects_only_if_their_headers_are_equal(self):
        environment = os.environ | {"CCACHE_DIR": str(self.folder / "cache")}

        def run_in_clone(name, value):
            """Returns the program's status, and the number of cache hits so far."""
            self.write(f"{name}/value.hpp", f"#pragma once\nconstexpr int value = {value};\n")
            source = self.write(f"{name}/main.cpp", '#include "value.hpp"\nint main() { return value; }\n')
            header = self.write(f"{name}/build/all.hpp", "#include <value.hpp>\n")
            clone, build = source.parent, header.parent
            shutil.copytree(PROJECT / "cmake/development", clone / "cmake/development")
            compiler = [clone / "cmake/development/compile", clone, build, CLANG, f"-I{clone}", "-MD"]
            for command in (
                [*compiler, "-MF", f"{header}.d", "-x", "c++-header", header, "-o", f"{header}.pch"],
                [*compiler, "-MF", "main.d", "-include-pch", f"{header}.pch", "-o", "main.o", "-c", source],
                [CLANG, "main.o"],
            ):
                subprocess.run(command, cwd=build, env=environment, check=True)
            statistics = subprocess.check_output(["ccache", "--print-stats"], env=environment, text=True)
            hits = dict(line.split("\t") for line in statistics.splitlines())["direct_cache_hit"]
            return subprocess.run([build / "a.out"], check=False).returncode, int(hits)

        self.assertEqual([run_in_clone("first", 3), run_in_clone("second", 3), run_in_clone("third", 4)], [(3, 0), (3, 1), (4, 1)])


class CachedChecks(InFolder):
    def setUp(self):
        super().setUp()
        self.enterContext(unittest.mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.folder / "cache")))
        os.environ.pop("PHANTOMDB_LONG_TESTS", None)
        self.header = self.write("a header.hpp", "")
        self.source = self.write("main.cpp", '#include "a header.hpp"\n')

    def check(self, *options, meanwhile=lambda: None):
        with CachedCheck("g++", [*options, str(self.source)]) as check:
            if check.has_passed():
                return "cached"
            command = ["g++", "-fsyntax-only", *options, self.source, "-MD", "-MF", check.new_depfile()]
            if subprocess.run(command, capture_output=True, check=False).returncode != 0:
                return "failed"
            meanwhile()
            check.record_pass()
            return "passed"

    def test_a_check_runs_again_when_an_input_changes(self):
        self.assertEqual([self.check(), self.check(), self.check("-Wall")], ["passed", "cached", "passed"])
        self.write(self.header.name, "#error\n")
        self.assertEqual([self.check(), self.check()], ["failed", "failed"])
        self.write(self.header.name, "")
        self.assertEqual(self.check(), "cached")
        os.environ["PHANTOMDB_LONG_TESTS"] = "1"
        self.assertEqual(self.check(), "passed")

    def test_an_edit_during_a_check_is_not_taken_for_checked(self):
        self.assertEqual([self.check(meanwhile=lambda: self.header.write_text("#error\n")), self.check()], ["passed", "failed"])


if __name__ == "__main__":
    unittest.main()
