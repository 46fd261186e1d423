"""Tries the ways to install PhantomDB, with the commands of docs/start/install and the programs of a build.

    run.py BUILD            all checks, the long ones too; tools/try_installs calls this
    run.py BUILD NAME...    some of them

Ends with 0 if none failed, and with 77 if all were skipped.
"""

from __future__ import annotations

import importlib
import os
import pathlib
import subprocess
import sys
import tempfile
import time

from commands import Folders, Missing, attempt

SKIPPED = 77
# By name: the function, and whether it mounts. One that does runs in mount and process namespaces of its own, so that neither a mount nor a
# process outlives it, and its folder can be removed safely.
CHECKS = {
    "service": ("check_service.service", False),
    "parent": ("check_parent.parent", False),
    "files": ("check_files.files", False),
    "scripts": ("check_files.scripts", False),
    "upgrade": ("check_upgrade_job.upgrade_job", False),
    "chart": ("check_chart.chart", True),
    "fetch_content": ("check_projects.fetch_content", False),
    "source_archive": ("check_projects.source_archive", False),
    "subdirectory": ("check_projects.subdirectory", False),
    "cpm": ("check_projects.cpm", False),
    "conan": ("check_projects.conan", False),
    "vcpkg": ("check_projects.vcpkg", False),
    "lintian": ("check_linux.lintian", False),
    "deb": ("check_linux.deb", True),
    "tgz": ("check_linux.tgz", True),
    "library": ("check_linux.library", True),
    "image": ("check_image.image", True),
    "chart_in_image": ("check_image.chart_in_image", True),
}
APART = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]


def check_here(name: str, folders: Folders) -> int:
    module, function = CHECKS[name][0].split(".")
    try:
        getattr(importlib.import_module(module), function)(folders)
    except Missing as reason:
        print(f"skipped: {name}: {reason}")
        return SKIPPED
    return 0


def check_apart(name: str, build: pathlib.Path, shared: pathlib.Path) -> int:
    mounts = CHECKS[name][1]
    if mounts and (os.geteuid() != 0 or attempt(*APART, "true").returncode):
        print(f"skipped: {name}: it needs root, and namespaces")
        return SKIPPED
    # Servers, their clients, git and CMake must not follow what the user has set for others.
    foreign = ("PG", "NOTIFY_SOCKET", "PHANTOMDB_FIRST", "GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR",
               "CXXFLAGS", "LDFLAGS", "CMAKE_BUILD_TYPE", "CMAKE_CXX_", "CMAKE_EXPORT_")
    env = {key: value for key, value in os.environ.items() if not key.startswith(foreign)}
    with tempfile.TemporaryDirectory(prefix=f"phantomdb-{name}-") as work:
        os.chmod(work, 0o755)
        command = [*(APART if mounts else []), sys.executable, __file__, "--here", name, str(build), work, str(shared)]
        return subprocess.run(["setpriv", "--pdeathsig", "KILL", *command], env=env, umask=0o022).returncode


def main(arguments: list[str]) -> int:
    if arguments[:1] == ["--here"]:
        return check_here(arguments[1], Folders(*map(pathlib.Path, arguments[2:])))
    names = arguments[1:] or list(CHECKS)
    if not arguments or set(names) - set(CHECKS):
        print(f"{__doc__}\nThe names are: {' '.join(CHECKS)}", file=sys.stderr)
        return 2
    statuses = []
    with tempfile.TemporaryDirectory(prefix="phantomdb-shared-") as shared:
        for number, name in enumerate(names, 1):
            print(f"== {name} ({number} of {len(names)})", flush=True)
            begun = time.monotonic()
            statuses.append(check_apart(name, pathlib.Path(arguments[0]).resolve(), pathlib.Path(shared)))
            print(f"   {({0: 'passed', SKIPPED: 'skipped'}).get(statuses[-1], 'FAILED')} after {time.monotonic() - begun:.0f} s", flush=True)
    passed, skipped = statuses.count(0), statuses.count(SKIPPED)
    failed = len(statuses) - passed - skipped
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0 if passed else SKIPPED


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
