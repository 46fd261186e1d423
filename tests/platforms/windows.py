"""Holds the embedded core to Windows, with mingw-w64 and Wine.

windows.py short FOLDER     g++ of mingw-w64 reads the engine without a warning
windows.py long FOLDER      builds and runs the page's program, the tests, and a directory's trips between Linux and Windows

CMAKE_BUILD_PARALLEL_LEVEL bounds the compilers that run at once. CFLAGS and CXXFLAGS reach the commands of the page.
"""

from __future__ import annotations

import collections
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator

import common
import windows_build
from common import report


def short_form(work: pathlib.Path) -> bool:
    compiler = common.first_installed(windows_build.MINGW)
    common.users_folder(work)
    options = ["-std=c++20", "-fsyntax-only", *common.WARNINGS.split(), "-Iinclude", "-isystemdeps", "-xc++"]
    return subprocess.run([compiler, *options, "include/phantomdb/phantomdb.ipp"], cwd=work).returncode == 0


@contextlib.contextmanager
def own_wine(work: pathlib.Path) -> Iterator[None]:
    """Meanwhile `wine` uses a prefix in `work`, fetches neither Mono nor Gecko, and leaves the desktop alone."""
    for display in ("DISPLAY", "WAYLAND_DISPLAY"):
        os.environ.pop(display, None)
    os.environ.update(
        WINEPREFIX=str(work / "wine"),
        WINEDLLOVERRIDES="mscoree,mshtml,winemenubuilder.exe,winedbg.exe=",
        WINEDEBUG="-all",
        LC_ALL="C.UTF-8",
    )
    (work / "wine").mkdir(exist_ok=True)
    subprocess.run(["wineserver", "--persistent"], check=True)  # else Wine starts anew for each program
    try:
        subprocess.run(["wineboot"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)
        yield
    finally:
        subprocess.run(["wineserver", "--kill"])
        subprocess.run(["wineserver", "--wait"])


def run(command: list[str], folder: pathlib.Path) -> tuple[bool, str]:
    """Whether it ended well, and what it printed."""
    done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=3600)
    return done.returncode == 0, done.stdout.decode(errors="replace").replace("\r\n", "\n")


def page_program_runs(work: pathlib.Path) -> bool:
    command, *shown = common.block("console", "$ wine app.exe")
    shutil.rmtree(work / "store.phantom", ignore_errors=True)
    runs = [run(command.split()[1:], work) for _ in ("creates", "opens")]
    return report("the program of docs/start/platforms.md", runs == [(True, "\n".join(shown) + "\n")] * 2, f"{runs}\n")


def directory_travels(work: pathlib.Path, first: list[str], second: list[str], name: str) -> bool:
    with tempfile.TemporaryDirectory(dir=work) as directory:
        turns = [run([*program, "rounds", pathlib.Path(directory).name, str(i)], work) for i, program in enumerate([first, second] * 2)]
    return report(name, all(is_well for is_well, _ in turns), f"{turns}\n")


def systems_agree(work: pathlib.Path) -> bool:
    linux, windows = ["./exchange"], ["wine", "exchange.exe"]
    here, there = (run([*program, "encodings"], work) for program in (linux, windows))
    return all(
        [
            directory_travels(work, linux, windows, "a directory made on Linux, to Windows and back"),
            directory_travels(work, windows, linux, "a directory made on Windows, to Linux and back"),
            report("encodings beside those of Linux", here[0] and here == there, here[1] + there[1]),
        ]
    )


def folder_passes(work: pathlib.Path, folder: str, totals: collections.Counter[str]) -> bool:
    is_well, output = run(["wine", windows_build.program_of(folder)], work)
    counts = re.search(r"^cases: (.*)$", output, re.M)
    if counts:
        totals.update({word: int(number) for number, word in re.findall(r"(\d+) (\w+)", counts[1])})
    for line in re.findall(r"^skipped: .*$", output, re.M):
        print(line)
    return report(f"tests/{folder} ({counts[1] if counts else 'ended early'})", is_well and bool(counts), output)


def long_form(work: pathlib.Path) -> bool:
    for program in (windows_build.MINGW, "wine", "ninja"):
        common.first_installed(program)
    windows_build.write_ninja_file(work)
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(os.cpu_count())
    if subprocess.run(["ninja", "-k0", f"-j{jobs}"], cwd=work).returncode:
        return False
    for name, reason in windows_build.LEFT_OUT.items():
        print(f"left out: tests/{name}: {reason}")
    totals: collections.Counter[str] = collections.Counter()
    with own_wine(work):
        results = [page_program_runs(work), systems_agree(work)]
        results += [folder_passes(work, folder, totals) for folder in windows_build.FOLDERS]
    print("Windows, test cases:", ", ".join(f"{number} {word}" for word, number in totals.items()))
    return all(results)


if __name__ == "__main__":
    sys.exit(common.run_form("windows", short=short_form, long=long_form))
