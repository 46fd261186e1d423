"""Builds and tests both programs with the compiler and the libraries of environment.yml.

conda.py long FOLDER

Debian's copies of the sources replace the two downloads of tools/build_library, so package archives are all that it needs.
"""

from __future__ import annotations

import pathlib
import shutil
import subprocess
import sys

import common
import debian
import foreign_build


def build(work: pathlib.Path) -> bool:
    """Works on a copy of the project, so that the libraries in its build/dependencies do not reach other builds."""
    if not shutil.which("micromamba"):
        raise common.Missing("micromamba is not installed")
    environment, project = work / "environment", work / "project"
    if not environment.exists():
        subprocess.run(["micromamba", "create", "-qy", "-p", environment, "-f", common.PROJECT / "environment.yml"], check=True)
    for name in subprocess.check_output(["git", "ls-files", "-z"], cwd=common.PROJECT, text=True).split("\0")[:-1]:
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(common.PROJECT / name, project / name)
    sources = project / "build" / "dependencies"
    debian.unpack_sources({"snowball": sources / "libstemmer", "libxlsxwriter": sources / "xlsxwriter"})
    steps = """tools/bootstrap --run
        cmake --preset test -DPHANTOMDB_TESTS=OFF -DPHANTOMDB_WERROR=OFF -DPHANTOMDB_BUILD_ONCE=ON -DCMAKE_CXX_FLAGS_RELEASE=-O0 \
            -DPHANTOMDB_JOINED_UNITS=10
        ninja -C build/test -k0 -j"$(tools/build_jobs)" phantomd phantomsql phantomdb_client phantomdb_c"""
    return subprocess.run(["micromamba", "run", "-p", environment, "bash", "-ec", steps], cwd=project).returncode == 0


def long_form(work: pathlib.Path) -> bool:
    return build(work) and foreign_build.programs_pass(work / "project" / "build" / "test")


if __name__ == "__main__":
    sys.exit(common.run_form("conda", long=long_form))
