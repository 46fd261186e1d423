"""Runs clang-tidy over the project's C++ files, except those in exempt.txt. The checks are in .clang-tidy.

Ends with 77 where clang-tidy is not installed.

check.py BUILD_FOLDER [FILE...]      checks the given files, or all that are not exempt
"""

from __future__ import annotations

import json
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = HERE.parents[2]
FOLDERS = ("benchmarks", "examples", "include", "tests", "tools")
LISTS = ("phantomdb.ipp", "sql.ipp", "testing.ipp")  # These only include other files, and would bring in whole libraries.
CLANG_TIDY = "clang-tidy-19"  # Other versions have other checks.


def checked_files() -> list[pathlib.Path]:
    exempt = {PROJECT / line for line in (HERE / "exempt.txt").read_text().splitlines() if not line.startswith("#")}
    if stale := sorted(str(path.relative_to(PROJECT)) for path in exempt if not path.exists()):
        sys.exit("Rename or remove these files in tests/style/cpp/exempt.txt, as they no longer exist:\n" + "\n".join(stale))
    found = {path for folder in FOLDERS for path in (PROJECT / folder).rglob("*") if path.suffix in (".cpp", ".hpp", ".ipp")}
    found -= {PROJECT / "include" / "phantomdb" / name for name in LISTS}
    # The programs in tests/promises are copies from releases, and are never edited.
    return sorted(path for path in found - exempt if not path.is_relative_to(PROJECT / "tests" / "promises"))


def compiler_flags(build: pathlib.Path) -> list[str]:
    """Returns the definitions and include folders of the build's libraries, programs and tests together."""
    flags = ["-std=c++20", "-w", "-DPHANTOMDB_CONTROL"]  # With that definition, the must-fail programs compile.
    commands = (entry["command"] for entry in json.loads((build / "compile_commands.json").read_text()))
    for command in commands:
        words = shlex.split(command)
        flags += [word for word in words if word.startswith(("-DPHANTOMDB_", "-DSPDLOG_", "-I"))]
        flags += [f"-isystem{folder}" for word, folder in zip(words, words[1:], strict=False) if word == "-isystem"]
    return list(dict.fromkeys(flags))


def units(build: pathlib.Path, files: list[pathlib.Path]) -> dict[pathlib.Path, list[pathlib.Path]]:
    """Returns the translation units that cover `files`, each with its files. Parsing the library dominates, so there are few."""
    headers = build / "style" / "headers.cpp"
    unit_of = {path: headers for path in files if path.suffix != ".cpp"}
    headers.parent.mkdir(exist_ok=True)
    headers.write_text("".join(f'#include "{path}"\n' for path in unit_of))
    for joined in (build / "tests" / "joined").glob("*.cpp"):  # cmake/joined_tests.cmake writes these.
        unit_of |= {PROJECT / "tests" / name: joined for name in re.findall(r"^#include <(.*\.cpp)>$", joined.read_text(), re.M)}
    found: dict[pathlib.Path, list[pathlib.Path]] = {}
    for path in files:
        found.setdefault(unit_of.get(path, path), []).append(path)
    return found


def main() -> int:
    if not shutil.which(CLANG_TIDY):
        print(f"skipped: {CLANG_TIDY} is not installed")
        return 77
    build = pathlib.Path(sys.argv[1]).resolve()
    files = [pathlib.Path(name).resolve() for name in sys.argv[2:]] or checked_files()
    flags = compiler_flags(build)
    failed = False
    for unit, members in units(build, files).items():
        print("checking", *members, flush=True)
        only_members = json.dumps([{"name": str(path)} for path in members])
        options = ["--quiet", f"--config-file={PROJECT / '.clang-tidy'}", f"--line-filter={only_members}"]
        command = [CLANG_TIDY, *options, str(unit), "--", *flags, f"-iquote{members[0].parent}"]
        failed |= subprocess.run(command).returncode != 0
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
