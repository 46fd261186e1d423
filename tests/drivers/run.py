#!/usr/bin/env python3
"""Runs the tests of one driver against servers of its own.

    run.py DRIVER BUILD_FOLDER [--postgres]

DRIVER is a folder beside this file. Its manifest (requirements.txt, package.json, …) says which toolchain installs the driver, into
BUILD_FOLDER/drivers/DRIVER, where it stays for the next run. Ends with 77 where the toolchain or its registry is missing.
With --postgres, the same tests run on a private PostgreSQL: what passes there and fails on phantomd is phantomd's fault.

The tests find the server through PGHOST, PGPORT, PGUSER and PGDATABASE. Besides:
    RESTART_PORT    the server is restarted for whoever connects here; the connection is closed once it is back
    CLUSTER_PORTS   three nodes of a cluster, with commas; empty with --postgres
"""
import argparse
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

import toolchains

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "support"))

import servers  # noqa: E402


def main():
    arguments = argparse.ArgumentParser()
    arguments.add_argument("driver")
    arguments.add_argument("build", type=pathlib.Path)
    arguments.add_argument("--postgres", action="store_true")
    options = arguments.parse_args()

    work = options.build.resolve() / "drivers" / options.driver
    copy_sources(HERE / options.driver, work)
    try:
        command, environment = toolchains.prepare(work)
    except toolchains.Missing as problem:
        print(f"skipped: {problem}")
        return 77

    with tempfile.TemporaryDirectory(prefix="phantomdb-drivers-") as folder, servers.ending_all():
        folder = pathlib.Path(folder)
        if options.postgres:
            server, nodes = servers.Postgres(folder), []
        else:
            phantomd = options.build.resolve() / "phantomd"
            server, nodes = servers.Phantomd(phantomd, folder / "single"), servers.cluster(phantomd, folder)
        environment |= {
            "PGHOST": "127.0.0.1", "PGPORT": str(server.port), "PGUSER": "postgres", "PGDATABASE": "postgres",
            "RESTART_PORT": str(servers.restart_on_request(server)),
            "CLUSTER_PORTS": ",".join(str(node.port) for node in nodes),
        }
        status = subprocess.run(command, cwd=work, env=os.environ | environment).returncode
        if status:
            for each in [server, *nodes]:
                print(f"--- log of {each.folder.name}", each.log(), sep="\n")
        return 1 if status else 0


def copy_sources(source, target):
    """Only what differs: toolchains build anew what has a new date."""
    for path in source.iterdir():
        copy = target / path.name
        if not copy.exists() or copy.read_bytes() != path.read_bytes():
            target.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, copy)


if __name__ == "__main__":
    sys.exit(main())
