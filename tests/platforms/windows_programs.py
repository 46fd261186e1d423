"""Cross-compiles phantomd and phantomsql for Windows, packs them, and tests the unpacked zip file under Wine.

windows_programs.py long FOLDER
"""

from __future__ import annotations

import json
import pathlib
import shutil
import subprocess
import sys

import common
import foreign_build
import windows


def build(work: pathlib.Path) -> bool:
    options = ["--toolchain", str(common.PROJECT / "cmake" / "windows" / "toolchain.cmake"), "-DPHANTOMDB_TESTS=OFF"]
    options.append("-DPHANTOMDB_JOINED_UNITS=5")
    return foreign_build.build(work / "build", options, ["package"])


def is_lint_free(work: pathlib.Path) -> bool:
    """Runs clang-tidy over the code for Windows, which style.cpp does not see."""
    lines = (common.PROJECT / "tests" / "style" / "cpp" / "exempt.txt").read_text().splitlines()
    candidates = {*common.PROJECT.glob("include/phantomdb/env/**/*.?pp"), *common.PROJECT.glob("tools/*/platform.cpp")}
    files = sorted(path for path in candidates - {common.PROJECT / line for line in lines} if "_WIN32" in path.read_text())
    common.write(work / "lint.cpp", "".join(f'#include "{path}"\n' for path in files))
    options = ["--quiet", "--config-file=.clang-tidy", f"--line-filter={json.dumps([{'name': str(path)} for path in files])}"]
    flags = ["--target=x86_64-w64-mingw32", "-std=c++20", "-DPHANTOMDB_HAS_ICU", f"-I{common.PROJECT / 'include'}"]
    flags.append("-isystembuild/platforms/windows_dependencies/prefix/include")
    done = subprocess.run(["clang-tidy-22", *options, work / "lint.cpp", "--", *flags], cwd=common.PROJECT)
    return common.report("clang-tidy", done.returncode == 0)


def unpack(work: pathlib.Path) -> pathlib.Path:
    """Returns the folder of the launchers."""
    programs = work / "unpacked \u00e4\u65e5"
    shutil.rmtree(programs, ignore_errors=True)
    shutil.unpack_archive(max((work / "build").glob("*.zip"), key=lambda archive: archive.stat().st_mtime), programs)
    return foreign_build.write_launchers(work / "launchers", ["wine"], programs, ".exe")


def long_form(work: pathlib.Path) -> bool:
    if subprocess.run([common.PROJECT / "tools" / "windows_dependencies"]).returncode or not build(work):
        return False
    with windows.own_wine(work):
        return all([is_lint_free(work), foreign_build.programs_pass(unpack(work))])


if __name__ == "__main__":
    sys.exit(common.run_form("windows_programs", long=long_form))
