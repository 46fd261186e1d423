"""Installs the C library, checks what it exports, and runs contract.c against the installation.

run.py BUILD_FOLDER      CC names the compiler, and CFLAGS adds options
"""

import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = """
cmake_minimum_required(VERSION 3.25)
project(consumer C)
find_package(phantomdb-c REQUIRED)
find_package(Threads REQUIRED)
add_executable(contract "${SOURCE}")
target_compile_options(contract PRIVATE -std=c11 -Wall -Wextra -Wpedantic -Werror)
target_link_libraries(contract PRIVATE phantomdb::c Threads::Threads)
"""


def run(*command: object) -> str:
    words = [str(word) for word in command]
    done = subprocess.run(words, stdout=subprocess.PIPE, text=True, timeout=300)
    assert done.returncode == 0, f"{shlex.join(words)}\n{done.stdout}"
    return done.stdout


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        run("cmake", "--install", sys.argv[1], "--component", "c", "--prefix", work / "prefix")
        declared = set(re.findall(r"\b(phantomdb_\w+)\(", (work / "prefix/include/phantomdb.h").read_text()))
        symbols = run("nm", "--dynamic", "--defined-only", next(work.glob("prefix/**/libphantomdb.so")))
        exported = {line.split()[-1] for line in symbols.splitlines()}
        assert exported == declared, exported ^ declared
        documented = set(re.findall(r"`(phantomdb_\w+)", (HERE.parents[1] / "docs/reference/c-api.md").read_text()))
        assert declared <= documented, declared - documented

        (work / "CMakeLists.txt").write_text(PROJECT)
        options = f"-DCMAKE_PREFIX_PATH={work / 'prefix'}", f"-DSOURCE={HERE / 'contract.c'}"
        run("cmake", "-G", "Ninja", "-S", work, "-B", work / "build", *options)
        run("cmake", "--build", work / "build")
        os.mkdir(work / "empty")
        run(work / "build/contract", work / "empty")


if __name__ == "__main__":
    main()
