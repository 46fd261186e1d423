#!/usr/bin/env python3
"""Large and prepared transactions, backups, replication and maintenance work with tables in three Raft groups."""

from __future__ import annotations

import concurrent.futures
import contextlib
import subprocess
import threading
from collections.abc import Callable, Iterator

import stage
from stage import PHANTOMD, Client, psql, servers

ROWS = 3000
TABLE = f"""
create table t (id int primary key, round int, own int, pad text);
create index on t (round, id);
insert into t select g, 0, 0, md5(g::text) from generate_series(1, {ROWS}) g;
"""
SMALL_MEMORY = "set phantomdb.operator_memory = 16;"
WHOLE = "select count(*), max(round) - min(round), (select count(*) from t i where i.round = (select max(round) from t)) from t"
DIGEST = "select count(*), md5(string_agg(t::text, ',' order by id)) from t"
CHECK = "select * from phantomdb_check()"
TRANSFER = f"update t set own = own + case id when {{n}} % {ROWS} + 1 then 1 else -1 end where id in ({{n}} % {ROWS} + 1, ({{n}} + 7) % {ROWS} + 1)"


class GroupFeatures(stage.Stage):
    def setUp(self) -> None:
        super().setUp()
        options = "--set", "max_prepared_transactions=2", "--set", "phantomdb.on_follower=serve", "--http", ""
        self.nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, *options)
        self.sql(self.nodes[0], "create table in_root (id int primary key) with (place = 'everywhere'); insert into in_root values (1)")
        servers.use_groups(self.nodes[0], 3)
        self.sql(self.nodes[0], TABLE)
        self.assertEqual(self.groups_of("t"), ["3"])

    def groups_of(self, table: str) -> list[str]:
        shards = f"select distinct phantom.shard_of('{table}', id) from {table} where id < 100"
        return self.sql(self.nodes[0], f"select count(distinct raft_group) from phantom.shards where shard in ({shards})")

    def by_role(self) -> list[servers.Phantomd]:
        """Returns the nodes, with the root group's leader first."""
        place = int(self.sql(self.nodes[0], "select node from phantom.cluster where role = 'leader'")[0]) - 1
        return self.nodes[place:] + self.nodes[:place]

    def restart_all(self) -> None:
        for node in self.nodes:
            stage.kill(node)
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.wait_until_ready()
        for node in self.nodes:
            self.eventually(node, "select count(*) from t", [str(ROWS)])

    @contextlib.contextmanager
    def repeating(self, node: servers.Phantomd, statement: str, expected: list[str]) -> Iterator[Callable[[], int]]:
        """Runs the statement until the block ends, with its number as {n}. Yields a function that counts the runs."""
        done, started, runs = threading.Event(), threading.Event(), [0]

        def repeat() -> None:
            try:
                with Client(node) as client:
                    while not done.is_set():
                        answer = client(statement.format(n=runs[0] * 997))
                        if answer != ["40P01"]:
                            self.assertEqual(answer, expected)
                            runs[0] += 1
                        started.set()
            finally:
                started.set()

        with concurrent.futures.ThreadPoolExecutor() as pool:
            work = pool.submit(repeat)
            started.wait()
            try:
                yield lambda: runs[0]
            finally:
                done.set()
            work.result()

    def restored(self, backup: str) -> servers.Phantomd:
        folder = self.folder / f"from-{backup}"
        folder.mkdir()
        subprocess.run([PHANTOMD, "--data", folder / "data", "--restore", self.folder / backup], check=True, capture_output=True)
        server: servers.Phantomd = self.start(folder.name, "--set", "max_prepared_transactions=2")
        return server

    def test_large_transactions_and_index_builds(self) -> None:
        leader, one, other = self.by_role()
        with self.subTest("staged commits are atomic beside small ones"):
            small = f"update t set own = own + 1 where id = {{n}} % {ROWS} + 1"
            with self.repeating(one, small, []) as writes, self.repeating(other, WHOLE, [f"{ROWS}|0|{ROWS}"]):
                for node in leader, one, other:
                    self.sql(node, f"{SMALL_MEMORY} update t set round = round + 1")
            self.assertEqual(self.sql(other, "select min(round), sum(own) from t"), [f"3|{writes()}"])

        with self.subTest("they may define their tables, write feeds and lock more rows than a prepared record holds"):
            create = "create table u (id int primary key, v text unique) with (keep_changes = '1h')"
            self.sql(one, f"{SMALL_MEMORY} begin; {create}; insert into u select g, g from generate_series(1, 15000) g; commit")
            self.assertEqual(self.groups_of("u"), ["3"])
            self.sql(other, f"{SMALL_MEMORY} begin; update u set v = v || 'x'; insert into in_root values (2); commit")
            self.sql(other, f"{SMALL_MEMORY} begin; delete from u; rollback")
            self.assertEqual(self.sql(leader, "select count(*) from u where v like '%x'"), ["15000"])
            self.assertEqual(self.sql(one, "select count(*), count(distinct committed_at) from phantom.changes('u')"), ["30000|2"])
            self.sql(one, "drop table u")

        with self.subTest("a concurrent build sees the writes of all groups"):
            churn = f"update t set pad = md5(random()::text) where id between {{n}} % {ROWS} and {{n}} % {ROWS} + 5"
            with self.repeating(leader, churn, []):
                self.sql(one, "create unique index concurrently on t (pad); reindex table concurrently t")
            self.assertEqual(self.sql(other, CHECK), [])

        with self.subTest("access methods and maintenance keep the rows"):
            digest = self.sql(one, DIGEST)
            for method in "lsm", "columnar", "btree":
                self.sql(one, f"{SMALL_MEMORY} alter table t set access method {method}; vacuum analyze t; checkpoint")
                self.assertEqual(self.sql(other, DIGEST), digest)
            self.assertEqual(self.sql(leader, f"select pg_relation_size('t') > 30 * {ROWS}; {CHECK}"), ["t"])

        with self.subTest("search indexes are packed, and records of the root group commit with the rows"):
            self.sql(one, "create table docs (id int primary key, tags int[]); create index on docs using gin (tags)")
            load = "insert into docs select g, array[g % 7, g] from generate_series(1, 500) g"
            name, blob = self.sql(other, f"begin; select phantom.transaction_id(); select lo_from_bytea(0, 'blob'); {load}; commit")
            self.assertEqual(self.sql(one, f"select phantom.transaction_status('{name}'), encode(lo_get({blob}), 'escape')"), ["committed|blob"])
            self.eventually(leader, "select backlog < 256 from phantom.search_indexes", ["t"])
            self.assertEqual(self.sql(one, f"select count(*) from docs where tags @> '{{0}}'; {CHECK}"), ["71"])

        with self.subTest("a wait is shown on the node of its sessions"):
            waits = []
            for node in self.nodes:
                with Client(node) as holder, Client(node) as waiter:
                    [pid] = holder("begin; select pg_backend_pid() from t where id = 1 for update")
                    waiter.send("update t set own = own where id = 1")
                    while not any(self.sql(any_node, "select 1 from pg_locks where not granted") for any_node in self.nodes):
                        pass
                    waits += self.sql(node, f"select pg_blocking_pids(pid) = '{{{pid}}}' from pg_stat_activity where wait_event = 'tuple'")
                    holder("rollback")
                    self.assertEqual(waiter.receive(), [])
            self.assertEqual(waits, ["t"] * 3)

    def test_prepared_transactions(self) -> None:
        leader, one, other = self.by_role()
        self.sql(one, "begin; update t set own = 1 where id <= 20; select from t where id between 21 and 30 for update; prepare transaction 'rows'")
        self.refused(other, "begin; update t set own = 1 where id > 2990; prepare transaction 'rows'", "42710")
        create = "create table u (id serial primary key, v int); insert into u (v) select generate_series(1, 50); create index on u (v)"
        self.sql(leader, f"begin; {create}; prepare transaction 'ddl'")
        self.refused(other, "begin; update t set own = 1 where id > 2990; prepare transaction 'third'", "53200")
        self.sql(other, f"select phantomdb_backup('{self.folder}/prepared')")
        unlocked = "select count(*) from (select from t where id <= 40 for update skip locked) rows"
        state = f"select string_agg(gid, ',' order by gid) from pg_prepared_xacts; select sum(own), to_regclass('u') from t; {unlocked}"
        finish = "commit prepared 'rows'; commit prepared 'ddl'; insert into u (v) values (0) returning id > 50"

        self.assertEqual(self.sql(other, state), ["ddl,rows", "0|", "10"])
        self.restart_all()
        for server in self.nodes[1], self.restored("prepared"):
            self.assertEqual(self.sql(server, state), ["ddl,rows", "0|", "10"])
            self.assertEqual(self.sql(server, f"{finish}; {state}; select count(*) from u; {CHECK}"), ["t", "", "20|u", "40", "51"])
            self.refused(server, "commit prepared 'rows'", "42704")
        self.assertEqual(self.groups_of("u"), ["3"])

        with self.subTest("a rollback frees the name and the tables"):
            for node in self.nodes:
                self.sql(node, "begin; drop table u; delete from t; prepare transaction 'again'; rollback prepared 'again'")
            self.sql(one, f"{SMALL_MEMORY} begin; drop table u; update t set round = 1; prepare transaction 'again'; commit prepared 'again'")
            self.assertEqual(self.sql(other, f"{state}; select sum(round) from t"), ["", "20|", "40", str(ROWS)])

        with self.subTest("its reads stay protected under SERIALIZABLE"):
            skew = "begin isolation level serializable; select sum(own) from t where id <= 20; update t set own = 0 where id = {}"
            self.sql(one, skew.format(1) + "; prepare transaction 'skew'")
            for row in range(2, 8):
                self.refused(other, skew.format(row) + "; commit", "40001")
            self.sql(other, "commit prepared 'skew'; " + skew.format(2) + "; commit")

    def test_copies_show_one_moment(self) -> None:
        leader, one, other = self.by_role()
        self.sql(leader, "create table log (id serial primary key, n int); create publication p for table t")
        subscriber = self.start("subscriber")
        address = f"postgresql://postgres@127.0.0.1:{leader.port}/postgres"
        with self.repeating(one, f"begin; {TRANSFER}; insert into log (n) values (1); commit", []), Client(other) as exporter:
            self.sql(other, f"select phantomdb_backup('{self.folder}/full')")
            self.sql(one, f"select phantomdb_backup('{self.folder}/increment', '{self.folder}/full')")
            self.sql(subscriber, f"create table t (id int primary key, round int, own int, pad text); create subscription s connection '{address}' publication p")
            self.assertEqual(self.sql(leader, CHECK), [])
            [snapshot] = exporter("begin isolation level repeatable read; select pg_export_snapshot()")
            imported = self.sql(other, f"select pg_sleep(0.2); begin isolation level repeatable read; set transaction snapshot '{snapshot}'; {DIGEST}")
            self.assertEqual(imported[1:], exporter(DIGEST))
            dump = subprocess.run(["pg_dump", "-t", "t", address], capture_output=True, text=True, check=True).stdout
            self.assertEqual(sum(int(line.split("\t")[2]) for line in dump.splitlines() if line.count("\t") == 3), 0)
            self.assertEqual(dump.count("\t"), 3 * ROWS)
        self.eventually(subscriber, DIGEST, self.sql(leader, DIGEST))
        for backup in "full", "increment":
            server = self.restored(backup)
            self.assertEqual(self.sql(server, f"select count(*), sum(own) from t; insert into log (n) values (1); {CHECK}"), [f"{ROWS}|0"])

        with self.subTest("without a leader, only the rows of one group can be read locally"):
            digest = self.sql(one, DIGEST)
            self.eventually(one, f"set phantomdb.read_consistency = salvage; {DIGEST}", digest)
            for node in leader, other:
                stage.kill(node)
            for setting in "read_consistency = local", "max_staleness = '1h'":
                self.assertEqual(self.sql(one, f"set phantomdb.{setting}; select * from in_root"), ["1"])
                cursor = "begin; declare c cursor for select * from in_root; fetch c; copy in_root to stdout"
                self.assertEqual(self.sql(one, f"set phantomdb.{setting}; {cursor}"), ["1", "1"])
            self.assertEqual(self.sql(one, f"set phantomdb.read_consistency = salvage; copy ({DIGEST}) to stdout (delimiter '|')"), digest)
            by_key = ";".join(f"select id from t where id = {key}" for key in range(1, 7))
            self.eventually(one, f"set phantomdb.read_consistency = local; {by_key}", list("123456"))
            self.assertRegex(psql(one, "set phantomdb.read_consistency = local; set statement_timeout = 300; select count(*) from t").stderr, "57014|57P03")

        with self.subTest("a stopped node can be checked, but not backed up"):
            data = other.command[other.command.index("--data") + 1]
            check = subprocess.run([PHANTOMD, "--check", data], capture_output=True, text=True, check=False)
            self.assertEqual(check.returncode, 0, check.stdout + check.stderr)
            backup = subprocess.run([PHANTOMD, "--data", data, "--backup", self.folder / "stopped"], capture_output=True, text=True, check=False)
            self.assertIn("several Raft groups", backup.stderr)
            self.assertFalse((self.folder / "stopped").exists())


if __name__ == "__main__":
    stage.main()
