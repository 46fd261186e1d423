"""Runs ruff over the project's Python, and mypy over the folders of TYPED_TESTS and all that is not a test.

The SDKs have their own checks. Ends with 77 where the two cannot be installed.

check.py BUILD_FOLDER
"""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = HERE.parents[2]
sys.path.insert(0, str(PROJECT / "tests" / "drivers"))

import toolchains  # noqa: E402

# Files from before this check, which nobody rewrites for its sake.
OLDER = {
    "benchmarks/cluster/measure.py",
    "benchmarks/suite.py",
    "tests/docs/check.py",
    "tests/docs/extract.py",
    "tests/docs/pages.py",
    "tests/style/layers_bite.py",
    "tools/check_format",
    "tools/check_layers",
    "tools/count_tests",
}
# These are older than the type check, and only ruff reads them.
UNTYPED = {"deploy/conan/conanfile.py", "deploy/conan/test_package/conanfile.py"}
TYPED_TESTS = ("tests/applications/", "tests/packaging/", "tests/runner/", "tests/support/")
FOLDERS = ("benchmarks", "cmake", "deploy", "docs", "examples", "tests", "tools")


def is_python(path: pathlib.Path) -> bool:
    """A script without a suffix is recognized by its first line."""
    if path.suffix or not path.is_file():
        return path.suffix == ".py"
    with path.open("rb") as file:
        line = file.readline(200)
    return line.startswith(b"#!") and b"python" in line


def checked_files() -> list[str]:
    found = (path.relative_to(PROJECT) for folder in FOLDERS for path in (PROJECT / folder).rglob("*") if is_python(path))
    return sorted(str(path) for path in found if str(path) not in OLDER)


def main() -> int:
    work = pathlib.Path(sys.argv[1]).resolve() / "style"
    work.mkdir(parents=True, exist_ok=True)
    (work / "requirements.txt").write_bytes((HERE / "requirements.txt").read_bytes())
    try:
        _, environment = toolchains.python(work, "requirements.txt")
    except toolchains.Missing as problem:
        print(f"skipped: {problem}")
        return 77
    files = checked_files()
    sources = [name for name in files if name.startswith(TYPED_TESTS) or not (name.startswith("tests/") or name in UNTYPED)]
    commands = [
        [str(work / "packages" / "bin" / "ruff"), "check", "--no-cache", *files],
        [sys.executable, "-m", "mypy", "--strict", "--scripts-are-modules", f"--cache-dir={work / 'mypy'}", *sources],
    ]
    statuses = [subprocess.run(command, cwd=PROJECT, env=os.environ | environment).returncode for command in commands]
    return 1 if any(statuses) else 0


if __name__ == "__main__":
    sys.exit(main())
