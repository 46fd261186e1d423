"""Compiles PhantomDB against the headers of macOS and libc++, which zig carries. Nothing is linked or run.

macos.py short FOLDER     the page's program and the engine, for Apple silicon
macos.py long FOLDER      those for Intel; every header but LINUX_HEADERS, the SQL library and both programs for Apple silicon
"""

from __future__ import annotations

import pathlib
import subprocess
import sys

import common

ZIG = "ziglang==0.14.1"  # the SDK of macOS 15.1, libc++ 19
OLDEST_MACOS = "13.4"  # the first whose libc++ has to_chars for floats
SYSTEM_HEADERS = ["libcxx/include", "libcxxabi/include", "include", "libc/include/any-macos-any"]
# What the __config_site of an installed libc++ would say.
LIBCXX_SETTINGS = ["ABI_VERSION=1", "ABI_NAMESPACE=__1", "HARDENING_MODE=_LIBCPP_HARDENING_MODE_NONE", "PSTL_BACKEND_SERIAL"]
INCLUDE = pathlib.Path("/usr/include")
CORE_LIBRARIES = ["range", "meta", "concepts", "std", "lz4.h", "zstd.h", "zstd_errors.h"]
SQL_LIBRARIES = ["unicode", "fmt", "spdlog", "pg_query.h", "crypt.h", "libstemmer.h"]
SQL_LIBRARIES += ["zlib.h", "zconf.h", "zip.h", "zipconf.h", "expat.h", "expat_external.h", "sqlite3.h", "brotli"]
SQL_LIBRARIES += ["snappy.h", "snappy-c.h", "snappy-stubs-public.h"]
TOOL_LIBRARIES = ["CLI", "histedit.h", "postgresql", "xlsxwriter", "xlsxwriter.h"]
# Fibers, and what includes them: phantomdb::testing is built on Linux alone.
LINUX_HEADERS = {"include/phantomdb/sim/fiber.hpp", "include/phantomdb/testing/simulation/simulated_world.hpp"}
LINUX_HEADERS |= {"include/phantomdb/testing/simulation/actor.hpp", "include/phantomdb/testing/simulation/node_programs.hpp"}


def compiles(work: pathlib.Path, processor: str, name: str, sources: list[str], *options: str) -> bool:
    """Whether `sources` compile as one unit, in which names of one file may hide those of another."""
    zig = common.pip_install(work, ZIG) / "ziglang"
    common.write(work / name, "".join(f'#include "{source}"\n' for source in sources))
    command = [str(zig / "zig"), "clang", "-x", "c++", f"--target={processor}-apple-macos{OLDEST_MACOS}", "-nostdinc"]
    command += [f"-isystem{zig / 'lib' / folder}" for folder in SYSTEM_HEADERS]
    command += [f"-D_LIBCPP_{setting}" for setting in LIBCXX_SETTINGS]
    command += ["-std=c++20", "-fsyntax-only", *common.WARNINGS.split(), "-Wno-shadow", "-Iinclude", "-isystemdeps", "-ferror-limit=50"]
    command += ["-DPHANTOMDB_HAS_LZ4", "-DPHANTOMDB_HAS_ZSTD", *options, name]
    is_well = subprocess.run(command, cwd=work).returncode == 0
    print(f"macOS, {processor}: {name} {'compiles' if is_well else 'does not compile'} ({len(sources)} files)", flush=True)
    return is_well


def link_libraries(work: pathlib.Path, names: list[str]) -> None:
    """Linux's headers of other libraries stand in for those that a Mac would have."""
    folders = [INCLUDE, common.PROJECT / "build/dependencies/libpg_query-15/include"]
    for name in names:
        common.link(work / "deps" / name, next((one for one in folders if (one / name).exists()), folders[0]) / name)


def core_compiles(work: pathlib.Path, processor: str) -> bool:
    common.users_folder(work)
    link_libraries(work, CORE_LIBRARIES)
    return compiles(work, processor, "core.cpp", ["phantomdb/phantomdb.ipp", "app.cpp"])


def prepare_sql(work: pathlib.Path) -> None:
    common.users_folder(work)
    link_libraries(work, CORE_LIBRARIES + SQL_LIBRARIES + TOOL_LIBRARIES)
    for header in (*INCLUDE.glob("openssl/*.h"), *INCLUDE.glob("*-linux-gnu/openssl/*.h")):
        common.link(work / "deps" / "openssl" / header.name, header)


def program_compiles(work: pathlib.Path, name: str) -> bool:
    prepare_sql(work)
    sources = sorted(str(path) for path in (common.PROJECT / "tools" / name).glob("*.cpp"))
    return compiles(work, "arm64", f"{name}.cpp", sources, "-isystemdeps/postgresql")


def everything_compiles(work: pathlib.Path) -> bool:
    prepare_sql(work)
    headers = sorted({str(path.relative_to(work)) for path in (work / "include").rglob("*.hpp")} - LINUX_HEADERS)
    units = ["phantomdb/phantomdb.ipp", "phantomdb/sql.ipp"]
    subprocess.run(["cmake", "-Dgenerated_folder=deps", "-P", common.PROJECT / "cmake/embed_console.cmake"], cwd=work, check=True)
    return compiles(work, "arm64", "everything.cpp", headers + units, "-D__THROW=")  # Debian's crypt.h expects that of glibc


def long_form(work: pathlib.Path) -> bool:
    programs = [program_compiles(work, name) for name in ("phantomd", "phantomsql")]
    return all([*programs, everything_compiles(work), core_compiles(work, "x86_64")])


if __name__ == "__main__":
    sys.exit(common.run_form("macos", short=lambda work: core_compiles(work, "arm64"), long=long_form))
