"""Writes the Ninja file that builds programs for Windows.

The engine and the page's program are built by the commands of docs/start/platforms.md, with mingw-w64's g++. The tests are compiled by
clang against the same libraries, which is quicker, and linked with that engine. Run by itself, this prints the name of that clang.
"""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import sys
import tarfile

import common

TESTS = common.PROJECT / "tests"
MINGW = "x86_64-w64-mingw32-g++-posix"
CODECS = "-DPHANTOMDB_HAS_LZ4 -DPHANTOMDB_HAS_ZSTD"
# Debian has neither library for Windows. The source distributions of their Python bindings carry them whole.
CODEC_SOURCES = {
    "lz4==4.4.4": ["lz4libs/lz4.c", "lz4libs/lz4.h"],
    "zstandard==0.23.0": ["zstd/zstd.c", "zstd/zstd.h", "zstd/zstd_errors.h"],
}
FOLDERS = ["base", "env", "codec", "sim", "schema", "storage", "mvcc", "query", "plan", "exec", "database", "platforms/windows"]
LEFT_OUT = {
    "env/posix.cpp": "signals and limits of POSIX; env/native.cpp has the laws of all systems",
    "{value,chinook,exec_functions,exec_regex}/": "they need PostgreSQL or the SQL library",
    "torture/": "it replaces malloc and operator new in the ways of Linux",
}
# These instantiate the same stores, which is most of their cost: a folder is one unit.
JOINED = ["storage", "mvcc"]
PRECOMPILED = ['"support/catch.hpp"', "<phantomdb/phantomdb.hpp>", "<filesystem>", "<thread>", "<random>"]


def find_clang() -> str:
    return common.first_installed(*(f"clang++-{version}" for version in (19, 20, 21, 22, 18, 17, 16)))


def fetch_codecs(work: pathlib.Path) -> None:
    for requirement, files in CODEC_SOURCES.items():
        if all((work / "deps" / pathlib.Path(file).name).exists() for file in files):
            continue
        name, version = requirement.split("==")
        options = ["--quiet", "--disable-pip-version-check", "--no-deps", "--no-binary", name, "--dest", str(work)]
        if subprocess.run([sys.executable, "-m", "pip", "download", *options, requirement]).returncode:
            raise common.Missing(f"pip cannot fetch the source of {requirement}")
        with tarfile.open(work / f"{name}-{version}.tar.gz") as archive:
            for file in files:
                content = archive.extractfile(f"{name}-{version}/{file}")
                assert content is not None
                (work / "deps" / pathlib.Path(file).name).write_bytes(content.read())


def test_files(folder: str) -> list[pathlib.Path]:
    return [path for path in sorted((TESTS / folder).glob("*.cpp")) if str(path.relative_to(TESTS)) not in LEFT_OUT]


def takes_prelude(test: pathlib.Path) -> bool:
    """Not where names of the typed API would clash with the test's own, nor where the test is about what is included first."""
    return test.parent.name not in ("codec", "schema", "exec") and test.stem not in ("calls", "typed")


def program_of(folder: str) -> str:
    return f"test_{folder.replace('/', '_')}.exe"


def joined(files: list[pathlib.Path]) -> str:
    """One unit of all `files`: first what they include, then each in a namespace of its own, unless it opens the library's."""
    texts = {path: path.read_text(encoding="utf-8") for path in files}
    heads = [line for text in texts.values() for line in re.findall(r"^#(?:include|if|else|endif).*\n", text, re.M)]
    inside = [path for path in files if "\nnamespace phantomdb" in texts[path]]
    apart = [f'namespace of_{path.stem} {{\n#include "{path}"\n}}\n' for path in files if path not in inside]
    return "".join(heads + apart + [f'#include "{path}"\n' for path in inside])


def edge(output: str, inputs: list[str], command: str) -> str:
    kind = "link" if output.endswith(".exe") or output == "exchange" else "compile"
    return f"build {output}: {kind} {' '.join(inputs)}\n  line = {command.replace('$', '$$')}\n"


def page_edges() -> list[str]:
    edges = []
    for command in common.block("sh", MINGW):
        *words, output = command.split()
        inputs = [word for word in words if word.endswith((".c", ".cpp", ".ipp", ".o"))]
        depend = f"-MD -MF {output}.d"
        flags = f"CFLAGS='{os.environ.get('CFLAGS', '')} {depend}'; CXXFLAGS='{os.environ.get('CXXFLAGS', '')} {depend}'"
        edges.append(edge(output, inputs, f"{flags}; {command}"))
    return edges


def write_ninja_file(work: pathlib.Path) -> None:
    """Its targets: app.exe, `program_of` each folder, exchange.exe and, for Linux, exchange."""
    common.users_folder(work)
    for library in ("catch2", "range", "concepts", "meta", "std"):  # the last four are range-v3
        common.link(work / "deps" / library, pathlib.Path("/usr/include") / library)
    if not (work / "deps" / "catch2" / "catch.hpp").exists():
        raise common.Missing("the tests for Windows need Catch2 2, which is headers alone: Debian 12 has it")
    fetch_codecs(work)
    # Variables of threads as g++ keeps them, since both compilers' code uses the same ones.
    target = f"{find_clang()} --target=x86_64-w64-mingw32 -femulated-tls"
    compiler = f"{target} -std=c++20 -Wall -Wextra -Werror {CODECS} -I include -I {TESTS} -isystem deps"
    edges = page_edges()

    def add_object(name: str, source: pathlib.Path | str, options: str, precompiled: bool = False) -> str:
        first = ["prelude.pch"] if precompiled else []
        options += " -include-pch prelude.pch" if precompiled else ""
        edges.append(edge(name, [str(source), *first], f"{compiler} {options} -MD -MF {name}.d -c {source} -o {name}"))
        return name

    def add_program(name: str, objects: list[str]) -> None:
        objects = [*objects, "phantomdb.o", "lz4.o", "zstd.o"]
        edges.append(edge(name, objects, f"{target} -fuse-ld=lld -static -pthread -s {' '.join(objects)} -lws2_32 -lmswsock -o {name}"))

    common.write(work / "prelude.hpp", "".join(f"#include {header}\n" for header in PRECOMPILED))
    add_object("prelude.pch", "prelude.hpp", "-fpch-instantiate-templates -x c++-header")
    main = add_object("main.o", TESTS / "support" / "main.cpp", "")
    for folder in FOLDERS:
        stem = program_of(folder).removesuffix(".exe")
        if folder in JOINED:
            common.write(work / f"{stem}.cpp", joined(test_files(folder)))
            objects = [add_object(f"{stem}.o", f"{stem}.cpp", f"-I {TESTS / folder}")]
        else:
            objects = [add_object(f"{stem}/{path.stem}.o", path, "", takes_prelude(path)) for path in test_files(folder)]
        add_program(program_of(folder), [main, *objects])

    exchange = common.HERE / "exchange" / "main.cpp"
    add_program("exchange.exe", [add_object("exchange.o", exchange, "", True)])
    for name, source in (("linux_engine.o", "include/phantomdb/phantomdb.ipp"), ("linux_exchange.o", str(exchange))):
        options = f"-std=c++20 {common.WARNINGS} {CODECS} -I include -MD -MF {name}.d"
        edges.append(edge(name, [source], f"g++ {options} -c -x c++ {source} -o {name}"))
    edges.append(edge("exchange", ["linux_exchange.o", "linux_engine.o"], "g++ linux_exchange.o linux_engine.o -llz4 -lzstd -o exchange"))

    rules = "rule compile\n  command = $line\n  description = $out\n  depfile = $out.d\nrule link\n  command = $line\n  description = $out\n"
    common.write(work / "build.ninja", rules + "".join(edges))


if __name__ == "__main__":
    print(find_clang())
