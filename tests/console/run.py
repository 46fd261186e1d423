"""Runs one test of console/tests in a copy of console/, where its packages stay for the next run.

run.py NAME BUILD_FOLDER      NAME is a key of PROGRAMS; ends with 77 where the machine lacks what the test needs
"""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import sys

PROJECT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(PROJECT / "tests" / "drivers"))

import toolchains  # noqa: E402

CHROMIUM = os.environ.get("CHROMIUM", "chromium")
PROGRAMS = {
    "fresh": [],
    "http": ["openssl"],
    "prometheus": ["prometheus", "promtool"],
    "browser": [CHROMIUM],
    "data-tools": [CHROMIUM],
    "operations": [CHROMIUM],
    "outages": [CHROMIUM],
}


def unpack_prometheus(folder: pathlib.Path) -> None:
    """Puts the distribution's programs on PATH. Installing their package would start a service that listens on all addresses."""
    os.environ["PATH"] += os.pathsep + str(folder / "usr" / "bin")
    for program in PROGRAMS["prometheus"]:  # newer releases have a package for each
        if shutil.which(program):
            continue
        toolchains.need("apt-get", "dpkg-deb")
        folder.mkdir(exist_ok=True)
        toolchains.fetch(folder, ["apt-get", "download", "-qq", program])
        for package in folder.glob("*.deb"):
            subprocess.run(["dpkg-deb", "--extract", package, folder], check=True)
            package.unlink()


def main() -> int:
    name, build = sys.argv[1], pathlib.Path(sys.argv[2]).resolve()
    work = build / "console"
    for folder in ("src", "tests", "dist"):
        shutil.rmtree(work / folder, ignore_errors=True)
    shutil.copytree(PROJECT / "console", work, ignore=shutil.ignore_patterns("node_modules"), dirs_exist_ok=True)
    try:
        if name == "prometheus":
            unpack_prometheus(build / "prometheus")
        toolchains.need("node", *PROGRAMS[name])
        if name == "fresh" or CHROMIUM in PROGRAMS[name]:
            toolchains.node(work, "package.json")
    except toolchains.Missing as problem:
        print(f"skipped: {problem}")
        return 77
    environment = {
        "PHANTOMD": str(build / "phantomd"),
        "OBSERVABILITY": str(PROJECT / "deploy" / "observability"),
        "SAMPLE_FILES": str(PROJECT / "tests" / "phantomsql"),
        "CHROMIUM": shutil.which(CHROMIUM) or "",
    }
    command = ["node", "--test-reporter=spec", *sys.argv[3:], f"tests/{name}.js"]
    return subprocess.run(command, cwd=work, env=os.environ | environment).returncode


if __name__ == "__main__":
    sys.exit(main())
