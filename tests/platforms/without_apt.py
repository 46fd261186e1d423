"""Runs tools/bootstrap with a PATH that has no apt. Scripts stand in for the commands of macOS and Homebrew."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

PROJECT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = "as bash c++ cat cmake dirname ld make mktemp ninja pkg-config python3 rm sed uname"


class WithoutApt(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in PROGRAMS.split():
            if path := shutil.which(name, path=os.defpath) or shutil.which(name):
                (self.folder / name).symlink_to(path)

    def stand_in(self, name: str, script: str) -> None:
        (self.folder / name).unlink(missing_ok=True)
        (self.folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.folder / name).chmod(0o755)

    def run_tool(self, name: str, *arguments: str, **environment: str) -> tuple[int, str]:
        command = [PROJECT / "tools" / name, *arguments]
        done = subprocess.run(command, env={"PATH": str(self.folder), **environment}, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout + done.stderr

    def test_a_complete_system_passes(self) -> None:
        self.assertEqual(self.run_tool("bootstrap", "--check"), (0, "== all that tools/run needs is here\n"))

    def test_all_missing_libraries_are_named_at_once(self) -> None:
        status, output = self.run_tool("bootstrap", "--run", PKG_CONFIG_LIBDIR=str(self.folder))
        self.assertEqual(status, 1)
        self.assertRegex(output, "libraries are missing: liblz4, libzstd, .*libzip, .*xlsxwriter")
        self.assertNotRegex(output, "Boost|snappy")  # CMake finds these without pkg-config.

    def test_homebrew_installs_what_it_lacks_and_missing_programs_are_named(self) -> None:
        self.stand_in("uname", "echo Darwin")
        self.stand_in("brew", f'[ "$1" = --prefix ] && echo {self.folder} || echo "brew $*"')
        (self.folder / "opt" / "boost").mkdir(parents=True)
        for name in "cmake", "ninja":
            (self.folder / name).unlink()
        self.assertNotIn("brew install", self.run_tool("bootstrap", "--check")[1])
        status, output = self.run_tool("bootstrap", "--run")
        self.assertEqual(status, 1)
        self.assertRegex(output, r"brew install cli11 .* openssl@3 .* zstd\n.*programs are missing: cmake, ninja\.")
        self.assertNotIn("boost", output)

    def test_the_memory_of_a_mac_limits_the_compilers(self) -> None:
        self.stand_in("sysctl", f'[ "$2" = hw.ncpu ] && echo 8 || echo {16 << 30}')
        self.assertEqual(self.run_tool("build_jobs", str(self.folder)), (0, "5\n"))


if __name__ == "__main__":
    unittest.main()
