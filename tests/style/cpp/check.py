"""Runs clang-tidy over the project's C++ files, except those in exempt.txt. The checks are in .clang-tidy.

A unit that has passed is not checked again until one of its inputs changes. Ends with 77 where clang-tidy is not installed.

check.py BUILD_FOLDER [FILE...]      checks the given files, or all that are not exempt
check.py BUILD_FOLDER --changed      checks the files that differ from the last commit
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = HERE.parents[2]
TESTS = PROJECT / "tests"
sys.path.insert(0, str(TESTS / "support"))

from result_cache import CachedCheck  # noqa: E402

FOLDERS = ("benchmarks", "examples", "include", "tests", "tools")
# These only include other files, and would bring in whole libraries.
LISTS = ("phantomdb.ipp", "crypto.ipp", "sql.ipp", "client.ipp", "testing.ipp")
CLANG_TIDY = "clang-tidy-22"  # Other versions have other checks.


def checked_files() -> list[pathlib.Path]:
    exempt = {PROJECT / line for line in (HERE / "exempt.txt").read_text().splitlines() if not line.startswith("#")}
    if stale := sorted(str(path.relative_to(PROJECT)) for path in exempt if not path.exists()):
        sys.exit("Rename or remove these files in tests/style/cpp/exempt.txt, as they no longer exist:\n" + "\n".join(stale))
    found = {path for folder in FOLDERS for path in (PROJECT / folder).rglob("*") if path.suffix in (".cpp", ".hpp", ".ipp")}
    found -= {PROJECT / "include" / "phantomdb" / name for name in LISTS}
    # The programs in tests/promises are copies from releases, and are never edited.
    return sorted(path for path in found - exempt if not path.is_relative_to(TESTS / "promises"))


def changed_files() -> list[pathlib.Path]:
    commands = ["diff", "HEAD", "--name-only", "--relative"], ["ls-files", "--others", "--exclude-standard"]
    listings = (subprocess.run(["git", *command], cwd=PROJECT, capture_output=True, text=True, check=False) for command in commands)
    changed = {PROJECT / name for listing in listings for name in listing.stdout.splitlines()}
    return [path for path in checked_files() if path in changed]


def compiler_flags(build: pathlib.Path) -> list[str]:
    """Returns the definitions and include folders of the build's libraries, programs and tests together."""
    flags = ["-std=c++20", "-w", "-DPHANTOMDB_CONTROL"]  # With that definition, the must-fail programs compile.
    commands = (entry["command"] for entry in json.loads((build / "compile_commands.json").read_text()))
    for command in commands:
        words = shlex.split(command)
        flags += [word for word in words if word.startswith(("-DPHANTOMDB_", "-DSPDLOG_", "-I"))]
        flags += [f"-isystem{folder}" for word, folder in zip(words, words[1:], strict=False) if word == "-isystem"]
    return list(dict.fromkeys(flags))


def groups(build: pathlib.Path, files: list[pathlib.Path]) -> dict[str, list[pathlib.Path]]:
    """Returns the files that share a translation unit, by its name. Reading the library's headers dominates, so there are few."""
    joined = "".join(unit.read_text() for unit in (build / "tests" / "joined").glob("*.cpp"))  # cmake/joined_tests.cmake writes these.
    joinable = {TESTS / name for name in re.findall(r"^#include <(.*\.cpp)>$", joined, re.M)}
    found: dict[str, list[pathlib.Path]] = {}
    for path in files:
        if path.parent == TESTS / "compile_fail":
            name = "compile_fail"
        elif path in joinable or (path.suffix != ".cpp" and path.is_relative_to(TESTS)):
            name = "tests"
        elif path.parent.name == "groups_simulation":  # The build joins these files too.
            name = path.parent.name
        elif path.is_relative_to(PROJECT / "tools"):
            name = f"tool_{path.parent.name}"
        else:
            name = str(path) if path.suffix == ".cpp" else "headers"
        found.setdefault(name, []).append(path)
    return found


def unit_text(name: str, files: list[pathlib.Path]) -> str:
    """Joins tests as cmake/joined_tests.cmake does: first all that they include, and then each in a namespace of its own."""
    tests = [path for path in files if name in ("tests", "compile_fail") and path.suffix == ".cpp"]
    lines = []
    for path in tests:
        for included in re.findall(r'^#include ([<"].*?[>"])', path.read_text(), re.M):
            neighbor = path.parent / included[1:-1]
            lines.append(f'#include "{neighbor}"' if included[0] == '"' and neighbor.exists() else f"#include {included}")
    lines += [f'#include "{path}"' for path in files if path not in tests]
    lines += [f'namespace test_file_{number} {{\n#include "{path}"\n}}' for number, path in enumerate(tests)]
    return "\n".join(lines) + "\n"


def passes(build: pathlib.Path, flags: list[str], name: str, files: list[pathlib.Path], is_partial: bool) -> bool:
    """Checks `files` in one unit, and prints the findings in them."""
    unit = files[0]
    if len(files) > 1 or unit.suffix != ".cpp":
        unit = build / "style" / f"{name}{'_changed' if is_partial else ''}.cpp"
        unit.parent.mkdir(exist_ok=True)
        unit.write_text(unit_text(name, files))
    only_files = json.dumps([{"name": str(path)} for path in files])
    options = ["--quiet", f"--config-file={PROJECT / '.clang-tidy'}", f"--line-filter={only_files}"]
    if name != "headers":  # The library is checked in that unit. Here it counts as system headers, which clang-tidy does not search.
        options.append("--extra-arg=--system-header-prefix=phantomdb/")
    if is_partial:  # This check may not finish on a part of the library.
        options.append("--checks=-bugprone-exception-escape")
    arguments = [*options, str(unit), "--", *flags]
    with CachedCheck(CLANG_TIDY, arguments, [PROJECT / ".clang-tidy"]) as check:
        if check.has_passed():
            print("unchanged:", name, flush=True)
            return True
        print("checking", *files, flush=True)
        started = os.times().children_user
        result = subprocess.run([CLANG_TIDY, *arguments, f"-Wp,-MD,{check.new_depfile()}"], stdout=subprocess.PIPE, text=True)
        print(f"{name} took {os.times().children_user - started:.0f} processor seconds", flush=True)
        if result.returncode == 0:
            check.record_pass()
    folders = sorted({path.parent for path in files})
    if name == "tests" and len(folders) > 1 and "[clang-diagnostic-error]" in result.stdout:
        # Each folder is a program of its own, so the helpers of two folders may use the same names.
        print("these do not compile together, so each folder is checked alone", flush=True)
        return all([passes(build, flags, name, [path for path in files if path.parent == folder], is_partial) for folder in folders])
    print(result.stdout, end="", flush=True)
    return result.returncode == 0


def main() -> int:
    if not shutil.which(CLANG_TIDY):
        print(f"skipped: {CLANG_TIDY} is not installed")
        return 77
    build = pathlib.Path(sys.argv[1]).resolve()
    is_partial = sys.argv[2:] == ["--changed"]
    files = changed_files() if is_partial else [pathlib.Path(name).resolve() for name in sys.argv[2:]] or checked_files()
    flags = compiler_flags(build)
    return int(not all([passes(build, flags, name, members, is_partial) for name, members in groups(build, files).items()]))


if __name__ == "__main__":
    sys.exit(main())
