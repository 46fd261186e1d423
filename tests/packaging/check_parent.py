"""A project that takes PhantomDB in keeps its own settings, and would compile only what it links. Nothing is compiled here."""

from __future__ import annotations

import json
import pathlib
import re

from commands import PROJECT, Folders, need, refused, run, step
from page import repository_url, section, shell_in

# Around the parent's `include(phantomdb.cmake)`: writes down all that it can see before and after.
WATCHED = """
function(write_state file)
    get_cmake_property(names VARIABLES)
    set(state "")
    foreach(name IN LISTS names)
        if(NOT name MATCHES "^(file|ARG.*|CMAKE_CURRENT_.*|CMAKE_PARENT_LIST_FILE)$")
            string(APPEND state "${name}=${${name}}\\n")
        endif()
    endforeach()
    foreach(name COMPILE_OPTIONS COMPILE_DEFINITIONS LINK_OPTIONS INCLUDE_DIRECTORIES IMPORTED_TARGETS TESTS)
        get_directory_property(value ${name})
        string(APPEND state "directory ${name}=${value}\\n")
    endforeach()
    file(WRITE ${CMAKE_BINARY_DIR}/${file} "${state}")
endfunction()
find_package(Git)  # FetchContent's doing
write_state(before)
include(phantomdb.cmake)
write_state(after)
"""
# New variables may be PhantomDB's own, or what CMake's modules keep in the cache about the libraries that were looked for.
EXPECTED = re.compile(
    r"phantomdb|fetch_?content|^git_|^boost|^_|pkg_?config|^prefix_result|^find_package_message|^cmake_have_|^threads_|^(range-v3|fmt|spdlog|cli11)_dir$"
    r"|openssl|^icu_|^stemmer_|^cmake_match_",
    re.I,
)


def state(file: pathlib.Path) -> dict[str, str]:
    return dict(re.findall(r"^([^=\n]+)=(.*)$", file.read_text(), re.M))


def compiled(build: pathlib.Path, target: str = "all") -> dict[str, str]:
    """The commands that a build would compile with, by their source's folder and name."""
    commands = (line for line in run("ninja", "-C", build, "-t", "commands", target).splitlines() if " -c " in line)
    return {"/".join(line.split()[-1].split("/")[-2:]): line for line in commands if "cmake_pch.hxx.cxx" not in line}


def parent(folders: Folders) -> None:
    need("ninja")
    project, build = folders.work / "app", folders.work / "build"
    project.mkdir()
    section("cmake.md", "The program").write_files(project)
    section("cmake.md", "FetchContent", URL_OF_PHANTOMDB=repository_url(folders)).follow(project, shell_in(project))
    lists = project / "CMakeLists.txt"
    plain = lists.read_text()
    lists.write_text(re.sub(r"include\(phantomdb.cmake\).*", lambda _: WATCHED, plain) + "enable_testing()\n")
    configure = ["cmake", "-G", "Ninja", "-S", str(project), "-B", str(build)]
    pg_query = folders.cached("PHANTOMDB_PG_QUERY_ROOT") or PROJECT / "build/dependencies/libpg_query-15"
    run(*configure, f"-DCMAKE_CXX_COMPILER={folders.cached('CMAKE_CXX_COMPILER')}", f"-DPHANTOMDB_PG_QUERY_ROOT={pg_query}")

    step("the parent's variables, tests and install rules are its own")
    before, after = state(build / "before"), state(build / "after")
    changed = {name: value for name, value in after.items() if before.get(name) != value and (name in before or not EXPECTED.search(name))}
    assert not changed, changed
    assert not (build / "compile_commands.json").exists()
    assert not list(build.rglob("CPack*.cmake"))
    assert json.loads(run("ctest", "--test-dir", build, "--show-only=json-v1"))["tests"] == []
    run("cmake", "--install", build, "--prefix", folders.work / "installed")
    assert not (folders.work / "installed").exists()

    step("it compiles its own file and the engine, with flags of its own choice")
    commands = compiled(build)
    assert [name for name in commands if not name.startswith("engine/")] == ["app/main.cpp"], sorted(commands)
    assert any(name.startswith("engine/") for name in commands), sorted(commands)
    assert not re.search(r" -(Wall|Wshadow|O\d|fPIC)", commands["app/main.cpp"]), commands
    assert not re.search(r"-Werror|ccache |-fuse-ld|--ld-path", run("ninja", "-C", build, "-t", "commands"))
    assert "phantomd/main.cpp" in compiled(build, "phantomd")

    step("linking SQL brings its library, and no tool")
    lists.write_text(plain.replace("phantomdb::phantomdb", "phantomdb::sql"))
    run(*configure)
    assert {name.split("/")[0] for name in compiled(build)} == {"app", "crypto", "engine", "sql"}

    step("a library that only SQL needs is missed only by those who ask for SQL")
    lists.write_text(plain)
    assert "no sql without spdlog" in run(*configure, "-DCMAKE_DISABLE_FIND_PACKAGE_spdlog=ON")
    refused("PHANTOMDB_SQL needs: spdlog", *configure, "-DPHANTOMDB_SQL=ON")

    step("a parent that asks for install rules gets them")
    run(*configure, "-DPHANTOMDB_SQL=OFF", "-DPHANTOMDB_INSTALL=ON")
    assert "libphantomdb_engine.a" in (build / "_deps/phantomdb-build/cmake_install.cmake").read_text()
