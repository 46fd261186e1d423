"""TPC-H at scale 0.01 gives a single server's rows on each of three nodes, whose large tables are cut in three.

tpch_shards.py BUILD_FOLDER [--groups]      the folder with phantomd; needs PyPI

With --groups, the tables are hashed over three Raft groups instead.
"""

from __future__ import annotations

import pathlib
import sys
import tempfile
import time
from collections.abc import Callable

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("benchmarks", "tests/support")]

import servers  # noqa: E402
from analytics import packages  # noqa: E402

SCALE = 0.01
CUTS = {"orders": (20_000, 40_000), "part": (700, 1400), "customer": (500, 1000)}
PLACES = """
alter table lineitem add foreign key (l_orderkey) references orders; alter table partsupp add foreign key (ps_partkey) references part;
analyze
"""


def cut_tables(ask: Callable[[str], object]) -> None:
    ask("select phantom.set_goal('copies', '1')")
    for table, cuts in CUTS.items():
        for key in cuts:
            ask(f"select phantom.split('{table}', {key})")
    for node, key in enumerate((0, *CUTS["orders"]), 1):
        shard = f"from phantom.shards where shard = phantom.shard_of('orders', {key})"
        while not ask(f"select 1 {shard} and nodes = '{{{node}}}'"):
            ask(f"select phantom.move_shard(shard, nodes[1], {node}) {shard} and cardinality(nodes || filling) = 1 and nodes[1] <> {node}")
            time.sleep(0.1)


def count_failures(build: pathlib.Path, folder: pathlib.Path, uses_groups: bool) -> int:
    packages.make_importable(build, packages.PSYCOPG)
    import psycopg
    from analytics import tpch
    from analytics.servers import Server

    def connect(server: servers.Phantomd) -> Server:
        address = f"host=127.0.0.1 port={server.port} user=postgres dbname=postgres sslmode=disable"
        return Server("phantomd", psycopg.connect(address, autocommit=True, prepare_threshold=None), server.process.pid)

    single = connect(servers.Phantomd(build / "phantomd", folder / "single"))
    options = "--set", "phantomdb.on_follower=serve", "--set", "phantomdb.election_timeout=5000", "--http", ""
    nodes = [connect(node) for node in servers.cluster(build / "phantomd", folder, *options)]
    first = nodes[0]
    if uses_groups:
        first.ask("select phantom.set_goal('groups', '3'), phantom.set_goal('copies', '1')")
        while len(first.ask("select 1 from phantom.groups where state = 'ready'")) < 3:
            time.sleep(0.1)
    for server in single, first:
        tpch.load(build, folder, SCALE, server)
        for table in "nation", "region", "supplier":
            server.ask(f"create table copied ({tpch.TABLES[table]}) with (place = everywhere); insert into copied table {table}")
            server.ask(f"drop table {table}; alter table copied rename to {table}")
        server.ask(PLACES)
    if not uses_groups:
        cut_tables(first.ask)

    queries, failures = tpch.queries(build), 0
    queries["q17"] = queries["q17"].replace("Brand#23", "Brand#13")  # at this scale no part has the query's brand and container
    for name, text in queries.items():
        wanted = single.ask(text)
        plan = [line.strip() for (line,) in first.ask(f"explain analyze {text}")]
        parts = [line.removeprefix("Shards: ") for line in plan if line.startswith("Shards: ")]
        is_right = all(node.ask(text) == wanted for node in nodes) and any("there=0" not in part for part in parts)
        failures += not is_right
        print(f"{name} {'ok' if is_right else 'FAILED'}: {len(wanted)} rows; {'; '.join(parts)}; {plan[-1]}", flush=True)
    return failures


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch, servers.ending_all():
        sys.exit(1 if count_failures(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(scratch), "--groups" in sys.argv) else 0)
