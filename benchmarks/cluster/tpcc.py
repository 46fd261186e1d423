"""Loads, runs and checks TPC-C with sysbench and Percona's scripts, which are not part of this repository."""

from __future__ import annotations

import pathlib
import re
import subprocess
import time
from collections.abc import Callable

import harness
from replication import sql

WAREHOUSES = 12
BESIDE = ("district", "customer", "orders", "new_orders", "order_line", "stock")
# These are the consistency conditions 1 to 4 and 8 of the specification. Each counts the rows that violate it.
CONDITIONS = (
    "select count(*) from warehouse1 where w_ytd <> (select sum(d_ytd) from district1 where d_w_id = w_id)",
    """select count(*) from district1 where d_next_o_id - 1 <> (select max(o_id) from orders1 where (o_w_id, o_d_id) = (d_w_id, d_id))
       or d_next_o_id - 1 <> (select max(no_o_id) from new_orders1 where (no_w_id, no_d_id) = (d_w_id, d_id))""",
    "select count(*) from (select from new_orders1 group by no_w_id, no_d_id having max(no_o_id) - min(no_o_id) + 1 <> count(*)) t",
    """select count(*) from (select o_w_id w, o_d_id d, sum(o_ol_cnt) n from orders1 group by 1, 2) o
       full join (select ol_w_id w, ol_d_id d, count(*) n from order_line1 group by 1, 2) l using (w, d) where o.n is distinct from l.n""",
    """select count(*) from warehouse1 join (select h_w_id, sum(h_amount) n from history1 group by 1) h on h_w_id = w_id
       join (select c_w_id, count(*) customers from customer1 group by 1) c on c_w_id = w_id where w_ytd - 300000 <> n - 10 * customers""",
)


def sysbench(port: int, *words: str) -> list[str]:
    connection = ["--db-driver=pgsql", "--pgsql-host=127.0.0.1", f"--pgsql-port={port}", "--pgsql-user=postgres", "--pgsql-db=postgres"]
    return ["sysbench", "./tpcc.lua", *connection, f"--scale={WAREHOUSES}", *words]


def load(scripts: pathlib.Path, folder: pathlib.Path, port: int, shrink: int) -> None:
    """Copies the scripts to `folder`, with table options that lay the tables out by warehouse, and loads the data."""
    for script in scripts.glob("*.lua"):
        text = script.read_text()
        if script.name == "tpcc_common.lua":
            layouts = {"warehouse": "shard_by = 'w_id'", "item": "place = 'everywhere'", **dict.fromkeys(BESIDE, "beside = 'warehouse1'")}
            for table, options in layouts.items():
                text, count = re.subn(rf"(?is)(not exists {table}%d .*?\)) %s %s", rf"\1 with ({options}) %s %s", text, count=1)
                if count != 1:
                    raise SystemExit(f"the scripts do not create {table} as expected")
            for number in (100_000, 3000, 2100):  # These are the items, and a district's customers and delivered orders.
                text = re.sub(rf"\b{number}\b", str(number // shrink), text)
                text = re.sub(rf"\b{number + 1}\b", str(number // shrink + 1), text)
        else:
            text = re.sub(r"\b210[01]\b", lambda match: str(int(match[0]) - 2100 + 2100 // shrink), text)
        # A district has a customer of every last name that clients ask for. A client that finds none dies with its locks.
        text = re.sub(r"NURand\(255, ?0, ?999\)", f"NURand(255, 0, {1000 // shrink - 1})", text)
        (folder / script.name).write_text(text.replace("c_id <= 1000", f"c_id <= {1000 // shrink}"))
    subprocess.run(sysbench(port, "--threads=2", "prepare"), cwd=folder, check=True, stdout=subprocess.DEVNULL)


def clients(folder: pathlib.Path, ports: list[int], count: int) -> Callable[[int], int]:
    """Returns a function that runs the clients for so many seconds, and returns the number of their transactions."""

    def run(seconds: int) -> int:
        words = (f"--threads={count // len(ports)}", f"--time={seconds}", "--trx_level=RC", "run")
        runs = [subprocess.Popen(sysbench(port, *words), cwd=folder, stdout=subprocess.PIPE, text=True) for port in ports]
        reports = [one.communicate()[0] for one in runs]
        if any(one.returncode for one in runs):
            raise SystemExit("sysbench failed:\n" + "".join(report[-500:] for report in reports))
        return sum(int(re.findall(r"transactions:\s+(\d+)", report)[0]) for report in reports)

    return run


def check(url: str) -> None:
    for condition in CONDITIONS:
        if sql(url, condition) != "0":
            raise SystemExit(f"a consistency condition of TPC-C does not hold: {condition}")


def check_after_faults(folder: pathlib.Path, nodes: list[harness.Phantomd], url_of: Callable[[harness.Phantomd], str], kills: int) -> None:
    """Kills one node after another under load, while the tables move to fewer groups. Then it checks the conditions."""
    progress = "select sum(d_next_o_id) from district1", "select string_agg(shard || ':' || raft_group, ',' order by shard) from phantom.shards"
    before = [sql(url_of(nodes[0]), query) for query in progress]
    sql(url_of(nodes[0]), f"select phantom.set_goal('groups', '{max(2, len(nodes) // 2)}')")
    for number in range(kills):
        words = "--threads=1", "--time=60", "--trx_level=RC", "run"
        runs = [subprocess.Popen(sysbench(node.port, *words), cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for node in nodes]
        time.sleep(4)
        victim = nodes[number * 5 % len(nodes)]
        victim.process.kill()
        victim.process.wait()
        time.sleep(4)
        victim.launch()
        victim.wait_until_ready()
        for run in runs:  # A client that has met an error may never end.
            run.kill()
            run.wait()
    after = [sql(url_of(nodes[0]), query) for query in progress]
    if any(old == new for old, new in zip(before, after, strict=True)):
        raise SystemExit("no order was placed, or no shard has moved")
    check(url_of(nodes[0]))
    print(f"The consistency conditions hold after {kills} kills during moves, with {int(after[0]) - int(before[0])} new orders.")
