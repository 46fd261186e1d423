"""Loads, runs and checks TPC-C with sysbench and Percona's scripts, which are not part of this repository."""

from __future__ import annotations

import pathlib
import re
import subprocess
from collections.abc import Callable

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
        (folder / script.name).write_text(text)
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
