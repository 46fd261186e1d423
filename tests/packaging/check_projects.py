"""C++ projects that build PhantomDB themselves, up to their first query: cmake.md, conan.md and vcpkg.md."""

from __future__ import annotations

import json
import os
import pathlib
import shlex
import shutil

import programs
from commands import PROJECT, Folders, Missing, need
from page import repository_url, section, shell_in


def new_project(folders: Folders) -> tuple[pathlib.Path, dict[str, str]]:
    """A folder with the program of cmake.md, and variables for its build."""
    project = folders.work / "app"
    project.mkdir()
    section("cmake.md", "The program").write_files(project)
    # Optimising would take most of the time, and show nothing about packages.
    real = folders.cached("CMAKE_CXX_COMPILER")
    compiler = folders.work / pathlib.Path(real).name
    compiler.write_text(f'#!/bin/sh\nexec {shlex.quote(real)} "$@" -O0 -g0\n')
    compiler.chmod(0o755)
    return project, {"CXX": str(compiler), "CCACHE_DISABLE": "1"}


def with_cmake(folders: Folders, heading: str, *beside: pathlib.Path) -> None:
    project, env = new_project(folders)
    for file in beside:
        shutil.copy(file, project / "CPM.cmake")
    for title in (heading, "Build and run"):
        section("cmake.md", title, URL_OF_PHANTOMDB=repository_url(folders)).follow(project, shell_in(project, env))
    libraries = [path.name for path in (project / "build").rglob("libphantomdb*")]
    assert libraries == ["libphantomdb_engine.a"], libraries


def fetch_content(folders: Folders) -> None:
    with_cmake(folders, "FetchContent")


def source_archive(folders: Folders) -> None:
    with_cmake(folders, "FetchContent, from a file")


def subdirectory(folders: Folders) -> None:
    with_cmake(folders, "add_subdirectory")


def cpm(folders: Folders) -> None:
    if "PHANTOMDB_CPM" not in os.environ:
        raise Missing("PHANTOMDB_CPM does not name a copy of CPM.cmake")
    with_cmake(folders, "CPM", pathlib.Path(os.environ["PHANTOMDB_CPM"]))


def conan(folders: Folders) -> None:
    packages = programs.python_packages(folders.build, "conan")
    project, env = new_project(folders)
    env |= {"PYTHONPATH": str(packages), "PATH": f"{packages / 'bin'}:{os.environ['PATH']}"}
    machines = {"first": ("Make the package", "Take it to another machine"), "second": ("Load it there", "Use it")}
    for machine, headings in machines.items():
        home = folders.work / machine
        home.mkdir()
        (home / "remotes.json").write_text('{"remotes": []}')
        shell = shell_in(project, env | {"CONAN_HOME": str(home)})
        for heading in headings:
            section("conan.md", heading, URL_OF_PHANTOMDB=repository_url(folders)).follow(project, shell)
        # The package has to stand alone.
        shutil.rmtree(home)
        shutil.rmtree(folders.work / "phantomdb", ignore_errors=True)


def vcpkg(folders: Folders) -> None:
    need("zip", "unzip", "curl")
    prefix = programs.from_conda(folders.build, "vcpkg", "vcpkg")
    project, env = new_project(folders)
    root = folders.work / "vcpkg"
    root.mkdir()
    for name in ("scripts", "triplets"):
        shutil.copytree(prefix / "share/vcpkg" / name, root / name)
    for name in (".vcpkg-root", "LICENSE.txt"):
        shutil.copy(prefix / "share/vcpkg" / name, root)
    (root / "vcpkg").symlink_to(prefix / "bin/vcpkg")

    # vcpkg's own ports would download their sources. An empty port is its way to say that the system has a library.
    for dependency in json.loads((PROJECT / "deploy/vcpkg/phantomdb/vcpkg.json").read_text())["dependencies"]:
        name = dependency if isinstance(dependency, str) else dependency["name"]
        real, port = prefix / "share/vcpkg/ports" / name, root / "ports" / name
        assert real.is_dir(), f"vcpkg has no port {name}"
        if name.startswith("vcpkg-"):
            shutil.copytree(real, port)
            continue
        port.mkdir(parents=True)
        (port / "vcpkg.json").write_text(json.dumps({"name": name, "version": "1"}))
        (port / "portfile.cmake").write_text("set(VCPKG_POLICY_EMPTY_PACKAGE enabled)\n")

    env |= {
        "PATH": f"{root}:{os.environ['PATH']}",
        "VCPKG_ROOT": str(root),
        "VCPKG_DISABLE_METRICS": "1",
        "VCPKG_FORCE_SYSTEM_BINARIES": "1",
        "VCPKG_MAX_CONCURRENCY": "1",
        "X_VCPKG_ASSET_SOURCES": "x-block-origin",
        "HOME": str(folders.work),
    }
    use = section("vcpkg.md", "Use it", URL_OF_PHANTOMDB=repository_url(folders))
    output = use.follow(project, shell_in(project, env))
    assert "post-build" not in output.replace("Performing post-build validation", ""), output
