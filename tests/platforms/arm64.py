"""Cross-compiles PhantomDB for ARM64 Linux, and tests it under qemu-user.

arm64.py long FOLDER
"""

from __future__ import annotations

import pathlib
import subprocess
import sys

import common
import debian
import foreign_build

PACKAGES = """catch2 libboost-json1.81-dev libboost-serialization1.81-dev libbrotli-dev libcli11-dev libcrypt-dev libedit-dev libexpat1-dev
    libfmt-dev libicu-dev liblz4-dev libpg-query-dev libpq-dev librange-v3-dev libsnappy-dev libspdlog-dev libsqlite3-dev
    libssl-dev libstemmer-dev libxlsxwriter-dev libzip-dev libzstd-dev zlib1g-dev"""
PRODUCTS = ["phantomd", "phantomsql", "phantomdb_c", "phantomdb_client", "phantomdb_testing"]
UNIT_TESTS = ["test_exec", "test_codec", "test_storage"]  # The first one has the SIMD kernels.


def build(work: pathlib.Path) -> bool:
    debian.make_arm64_root(work / "root", PACKAGES.split())
    options = ["--toolchain", str(common.PROJECT / "cmake" / "arm64.cmake"), f"-DCMAKE_SYSROOT={work / 'root'}"]
    options.append("-DPHANTOMDB_JOINED_UNITS=10")
    return foreign_build.build(work / "build", options, PRODUCTS + UNIT_TESTS)


def emulator(work: pathlib.Path) -> list[str]:
    # The default processor signs pointers, which is very slow to emulate.
    return [common.first_installed("qemu-aarch64"), "-cpu", "neoverse-n1", "-L", str(work / "root")]


def long_form(work: pathlib.Path) -> bool:
    qemu = emulator(work)
    if not build(work):
        return False
    results = [common.report(name, subprocess.run([*qemu, work / "build" / "tests" / name]).returncode == 0) for name in UNIT_TESTS]
    return all([*results, foreign_build.programs_pass(foreign_build.write_launchers(work / "launchers", qemu, work / "build"))])


if __name__ == "__main__":
    sys.exit(common.run_form("arm64", long=long_form))
