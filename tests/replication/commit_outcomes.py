#!/usr/bin/env python3
"""Clients of followers learn the true outcome of their commits when the leader is killed.

They write to tables with a change feed, a publication, a trigger and a sequence, and start sagas. The long form kills
more leaders.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import functools
import itertools
import threading
import time
from collections.abc import Callable

import stage
from ledger import Ledger
from stage import PHANTOMD, Client, servers
from tiers import scaled, sized

KILLS = sized(2, 12)
COMMITS_BEFORE_KILL = 6
# No constraint covers the receipt, so a write that is applied twice leaves two rows.
COLUMNS = "id uuid primary key default gen_random_uuid(), receipt text"
SCHEMA = f"""create table counters (id int primary key, n int) with (keep_changes = '1 day');
    create table published ({COLUMNS});
    create publication p for table published;
    create table audited ({COLUMNS});
    create table audit ({COLUMNS}) with (keep_changes = '1 day');
    create function audit() returns trigger language plpgsql as
        $$ begin insert into audit (receipt) values (new.receipt); return new; end $$;
    create trigger audit after insert on audited for each row execute function audit();
    create table numbered (id bigserial primary key, receipt text);
    create table steps ({COLUMNS});
    select from phantom.define_saga('s', jsonb_build_array(
        phantom.saga_step('only', $$ insert into steps (receipt) values ($1 ->> 'receipt') $$)), '{{"first_pause": "10 ms"}}')"""
SLOT = "pg_logical_slot_peek_binary_changes('slot', null, null, 'proto_version', '1', 'publication_names', 'p')"


@dataclasses.dataclass(frozen=True)
class Workload:
    """Each of the `reads` returns a key as often as `write` was applied with that key."""

    name: str
    write: str
    reads: tuple[str, ...]
    key: str = "w{writer}-{attempt}"


WORKLOADS = (
    Workload(
        "feed",
        "update counters set n = n + 1 where id = {}",
        ("select id from counters, generate_series(1, n)", "select old_row ->> 'id' from phantom.changes('counters') where old_row is not null"),
        key="{writer}",
    ),
    Workload(
        "publication",
        "insert into published (receipt) values ('{}')",
        ("select receipt from published", f"select substring(encode(data, 'escape') from 'w[0-9-]+$') from {SLOT} where get_byte(data, 0) = ascii('I')"),
    ),
    Workload("trigger", "insert into audited (receipt) values ('{}')", ("select receipt from audited", "select receipt from audit")),
    Workload("sequence", "insert into numbered (receipt) values ('{}')", ("select receipt from numbered",)),
    Workload(
        "saga",
        "select from phantom.start_saga('s', jsonb_build_object('receipt', '{}'))",
        ("select state ->> 'receipt' from phantom.sagas", "select receipt from steps"),
    ),
)
FEED = WORKLOADS[0]
WRITERS = 4 * len(WORKLOADS)  # Each workload runs on both followers, with and without a transaction block.


@dataclasses.dataclass
class Writer:
    """The server retries an autocommit statement after 40001 by itself, and reports that error for a COMMIT."""

    number: int
    node: servers.Phantomd
    workload: Workload
    in_block: bool
    commits: int = 0

    def run(self, client: Client, ledger: Ledger, stop: threading.Event) -> None:
        write = ledger.transact if self.in_block else ledger.commit
        for attempt in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
            key = self.workload.key.format(writer=self.number, attempt=attempt)
            errors = write(client, key, self.workload.write.format(key))
            assert not errors or errors[0] in ("40001", "57P03", "08007"), (self.workload.name, errors)
            self.commits += not errors


class CommitOutcomes(stage.Stage):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--set", "phantomdb.cluster_timeout=60000")
        self.ledgers = {workload: Ledger() for workload in WORKLOADS}

    def on_leader(self, text: str) -> list[str]:
        """An election can interrupt `text` on a busy machine. It then runs again, so it must be idempotent."""
        deadline = time.monotonic() + scaled(100)
        while (run := stage.psql(self.leader_of(self.nodes), text)).returncode != 0:
            self.assertRegex(run.stderr, "40001|25006|57P0[13]|08007")
            self.assertLess(time.monotonic(), deadline, run.stderr)
        return list(run.stdout.splitlines())

    def create_schema(self) -> None:
        self.on_leader(f"""select to_regclass('counters') is null as is_missing \\gset
            \\if :is_missing
                begin; {SCHEMA}; commit;
            \\endif
            insert into counters select i, 0 from generate_series(0, {WRITERS * KILLS - 1}) i on conflict do nothing;
            select pg_create_logical_replication_slot('slot', 'pgoutput') where not exists (select from pg_replication_slots)""")

    def kill_under_load(self, leader: servers.Phantomd, first_writer: int) -> None:
        followers = [node for node in self.nodes if node is not leader]
        variants = itertools.product(followers, WORKLOADS, (True, False))
        writers = [Writer(number, *variant) for number, variant in enumerate(variants, first_writer)]
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(writers)) as pool, contextlib.ExitStack() as stack:
            clients = [stack.enter_context(Client(writer.node)) for writer in writers]
            stack.callback(stop.set)
            runs = [pool.submit(writer.run, client, self.ledgers[writer.workload], stop) for writer, client in zip(writers, clients, strict=True)]
            deadline = time.monotonic() + scaled(100)
            while min(writer.commits for writer in writers) < COMMITS_BEFORE_KILL and not any(run.done() for run in runs):
                self.assertLess(time.monotonic(), deadline, "the clients do not commit")
                time.sleep(0.01)
            stage.kill(leader)
            stop.set()
            for run in runs:
                run.result(timeout=scaled(200))
        leader.launch()
        leader.wait_until_ready()

    def check_outcomes(self, find_leader: Callable[[], servers.Phantomd]) -> None:
        for kill in range(KILLS):
            leader = find_leader()
            self.kill_under_load(leader, kill * WRITERS)
            self.eventually(leader, "select count(*) from counters", [str(WRITERS * KILLS)])
            self.ledgers[FEED].check(functools.partial(self.sql, leader, FEED.reads[0]))
        self.eventually(self.nodes[0], "select count(*) from phantom.sagas where status <> 'done'", ["0"])
        for workload, ledger in self.ledgers.items():
            with self.subTest(workload.name):
                rows, *copies = (self.on_leader(query) for query in workload.reads)
                ledger.check(rows.copy)
                for copy in copies:
                    self.assertCountEqual(copy, rows)

    def test_with_one_group(self) -> None:
        self.create_schema()
        self.check_outcomes(lambda: self.leader_of(self.nodes))

    def test_in_the_root_group_beside_other_groups(self) -> None:
        self.create_schema()
        self.on_leader("create table if not exists sharded (id int primary key) with (shard_by = 'hash(id)')")
        self.eventually(self.nodes[0], "select count(*) > 0 from phantom.groups where raft_group > 0 and state = 'ready'", ["t"])
        self.check_outcomes(lambda: self.leader_of(self.nodes))

    def test_in_other_groups(self) -> None:
        servers.use_groups(self.nodes[0], 2)
        self.create_schema()
        sagas = "select count(distinct raft_group) from phantom.shards where starts_at = 'phantom.sagas' and raft_group > 0"
        self.eventually(self.nodes[0], sagas, ["2"])

        def group_leader() -> servers.Phantomd:
            query = "select leader from phantom.groups where raft_group > 0 and leader is not null"
            deadline = time.monotonic() + 100
            while not (leaders := stage.psql(self.leader_of(self.nodes), query).stdout.split()):
                self.assertLess(time.monotonic(), deadline, "no group has a leader")
            return self.nodes[int(leaders[0]) - 1]

        self.check_outcomes(group_leader)


if __name__ == "__main__":
    stage.main()
