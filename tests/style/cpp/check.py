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
TESTS = PROJECT / "tests"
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


def passes(build: pathlib.Path, flags: list[str], name: str, files: list[pathlib.Path]) -> bool:
    """Checks `files` in one unit, and prints the findings in them."""
    print("checking", *files, flush=True)
    unit = files[0]
    if len(files) > 1 or unit.suffix != ".cpp":
        unit = build / "style" / f"{name}.cpp"
        unit.parent.mkdir(exist_ok=True)
        unit.write_text(unit_text(name, files))
    only_files = json.dumps([{"name": str(path)} for path in files])
    options = ["--quiet", f"--config-file={PROJECT / '.clang-tidy'}", f"--line-filter={only_files}"]
    if name != "headers":  # The library is checked in that unit. Here it counts as system headers, which clang-tidy does not search.
        options.append("--extra-arg=--system-header-prefix=phantomdb/")
    result = subprocess.run([CLANG_TIDY, *options, str(unit), "--", *flags], stdout=subprocess.PIPE, text=True)
    folders = sorted({path.parent for path in files})
    if name == "tests" and len(folders) > 1 and "[clang-diagnostic-error]" in result.stdout:
        # Each folder is a program of its own, so the helpers of two folders may use the same names.
        print("these do not compile together, so each folder is checked alone", flush=True)
        return all([passes(build, flags, name, [path for path in files if path.parent == folder]) for folder in folders])
    print(result.stdout, end="", flush=True)
    return result.returncode == 0


def main() -> int:
    if not shutil.which(CLANG_TIDY):
        print(f"skipped: {CLANG_TIDY} is not installed")
        return 77
    build = pathlib.Path(sys.argv[1]).resolve()
    files = [pathlib.Path(name).resolve() for name in sys.argv[2:]] or checked_files()
    flags = compiler_flags(build)
    return int(not all([passes(build, flags, name, members) for name, members in groups(build, files).items()]))


if __name__ == "__main__":
    sys.exit(main())
