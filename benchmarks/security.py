#!/usr/bin/env python3
"""Measures TPC-B with encryption and with archiving, and the commits that are lost with every disk.

security.py BUILD_FOLDER S3_URL      the URL's prefix must be unused, and the credentials come from the environment
"""

import argparse
import datetime
import importlib
import pathlib
import random
import re
import secrets
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests/support"))
servers = importlib.import_module("servers")


def client(program: str, port: int, *options: str) -> list[str]:
    return [program, *options, f"postgresql://postgres@127.0.0.1:{port}/postgres"]


def output(command: list[str]) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def archive_options(url: str, name: str) -> list[str]:
    path, separator, query = url.partition("?")
    return ["--archive", f"{path}/{name}{separator}{query}", "--set=phantomdb.trial_restore_interval=0"]


def compare_rates(build: pathlib.Path, folder: pathlib.Path, url: str, rounds: int) -> None:
    (folder / "key").write_text(secrets.token_hex(32))
    kinds = {"plain": [], "encrypted": ["--key-file", str(folder / "key")], "archived": archive_options(url, "rate")}
    ports = {}
    for name, options in kinds.items():
        server = servers.Phantomd(build / "phantomd", folder / name, "--http", "", *options, fsync=True)
        server.wait_until_ready()
        output(client("pgbench", server.port, "-is10"))
        output(client("psql", server.port, "-c", "checkpoint"))
        ports[name] = server.port
    output(client("psql", ports["archived"], "-c", "select phantom.backup_to_archive()"))
    for clients in 1, 8:
        ratios: dict[str, list[float]] = {"encrypted": [], "archived": []}
        for _ in range(rounds):
            rates = {}
            for name, port in ports.items():
                report = output(client("pgbench", port, "-nMprepared", f"-c{clients}", "-T3"))
                rates[name] = float(re.findall(r"tps = ([\d.]+)", report)[0])
            time.sleep(1)  # The last upload must not slow the plain server down.
            for name, values in ratios.items():
                values.append(rates[name] / rates["plain"])
        for name, values in ratios.items():
            print(f"TPC-B, {clients} clients, {name}: {statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})", flush=True)


def lost_seconds(build: pathlib.Path, folder: pathlib.Path, url: str, groups: int) -> float:
    """Kills all servers under load, and returns the age that the newest restored row had then."""
    folder.mkdir()
    archive = archive_options(url, folder.name)
    if groups:
        nodes = servers.cluster(build / "phantomd", folder, "--http", "", *archive, fsync=True)
        servers.use_groups(nodes[0], groups)
    else:
        nodes = [servers.Phantomd(build / "phantomd", folder, "--http", "", *archive, fsync=True)]
        nodes[0].wait_until_ready()
    output(client("pgbench", nodes[0].port, "-i"))
    while output(client("psql", nodes[0].port, "-Atc", "select count(*) from phantom.archived_backups")) == "0\n":
        time.sleep(0.2)
    with subprocess.Popen(client("pgbench", nodes[0].port, "-nc2", "-T60"), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
        time.sleep(3 + random.random())
        killed = datetime.datetime.now(datetime.UTC)
        for node in nodes:
            node.process.kill()
    output([str(build / "phantomd"), "--restore", archive[1], "--data", str(folder / "restored")])
    query = f"select extract(epoch from '{killed}'::timestamptz - max(mtime)) from pgbench_history"
    return float(output([str(build / "phantomsql"), str(folder / "restored"), "-Atc", query]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("url")
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as name, servers.ending_all():
        folder = pathlib.Path(name)
        compare_rates(arguments.build, folder, arguments.url, arguments.rounds)
        for groups in 0, 3:
            losses = [lost_seconds(arguments.build, folder / f"loss-{groups}-{n}", arguments.url, groups) for n in range(arguments.rounds)]
            print(f"Lost with {groups} Raft groups: median {statistics.median(losses):.2f} s, at most {max(losses):.2f} s", flush=True)


if __name__ == "__main__":
    main()
