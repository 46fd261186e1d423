#!/usr/bin/env python3
"""The WAL archive of a cluster, and restores to points in time from it, on real servers.

`point_in_time.py BUILD_FOLDER Long` runs the slower tests, which tools/test --long includes.
"""

import contextlib
import datetime
import itertools
import pathlib
import random
import shutil
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator

import stage
from ledger import Ledger
from stage import Client, psql, servers
from tiers import sized

ACCOUNTS = 40
POSITION_BYTES = 52
STAGED_COMMIT = b"\x01\x0d\0\0\0\x0fc"  # A put of the record of a staged commit begins like this.
TABLES = f"""create table accounts{{0}} (id int primary key, balance int not null, owner text unique);
    insert into accounts{{0}} select i, 100, 'o' || i from generate_series(1, {ACCOUNTS}) i;
    create table transfers{{0}} (id bigserial primary key, source int, target int, began timestamptz, receipt bigint)"""
# It returns the sum, the accounts that disagree with the transfers, and whether the sequence is ahead of them.
INVARIANTS = """select sum(balance), count(*) filter (where balance <> 100 + (select count(*) from transfers{0} where target = a.id)
        - (select count(*) from transfers{0} where source = a.id)),
    nextval('transfers{0}_id_seq') > (select coalesce(max(id), 0) from transfers{0}) from accounts{0} a"""
ROWS = "select count(*), md5(string_agg(t::text, ',' order by id)) from {0} t"


def now() -> str:
    return datetime.datetime.now(datetime.UTC).isoformat()


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def blank_entries(group: pathlib.Path, is_blanked: Callable[[bytes], bool]) -> int:
    """Makes entries empty, as if they had never been committed. Returns how many there were."""
    count = 0
    for file in group.glob("log-*"):
        content = file.read_bytes()
        result, offset = content[:POSITION_BYTES], POSITION_BYTES
        for lsn in itertools.count(int(file.name.split("-")[1], 16)):
            if offset >= len(content):
                break
            end = offset + 8 + struct.unpack_from("<I", content, offset)[0]
            blanked = is_blanked(content[offset + 8 : end])
            result += struct.pack("<II", 0, crc32c(lsn.to_bytes(8, "big"))) if blanked else content[offset:end]
            count, offset = count + blanked, end
        file.write_bytes(result)
    return count


class Archiving(stage.Stage):
    def start_cluster(self, *options: str) -> None:
        self.archive = self.folder / "archive"
        self.ledgers: dict[str, Ledger] = {}
        self.nodes = servers.cluster(stage.PHANTOMD, self.folder, "--archive", str(self.archive), *options)

    def run_sql(self, text: str) -> list[str]:
        return list(self.sql(self.leader_of(self.nodes), text))

    def set_groups(self, count: int) -> None:
        self.run_sql(f"select phantom.set_goal('groups', '{count}')")
        self.await_groups(count)

    def await_groups(self, count: int) -> None:
        query = "select count(*), bool_and(state = 'ready') from phantom.groups where raft_group > 0"
        self.eventually(self.nodes[0], query, [f"{count}|t"])

    def await_spread(self, table: str, groups: int) -> None:
        query = f"select count(distinct raft_group), min(raft_group) > 0 from phantom.shard_spans where relation = '{table}'::regclass"
        self.eventually(self.nodes[0], query, [f"{groups}|t"])

    def back_up(self, name: str, node: int = 0) -> None:
        self.sql(self.nodes[node], f"select phantomdb_backup('{self.folder / name}')")

    def await_archive(self) -> None:
        """Returns once each group has archived a time that was issued after the call. Each round logs one and then copies."""
        groups = self.run_sql("select raft_group from phantom.groups")
        deadline = time.monotonic() + 100
        for _ in range(2):
            sizes = {group: self.archived_bytes(group) for group in groups}
            for group, size in sizes.items():
                while self.archived_bytes(group) == size:
                    self.assertLess(time.monotonic(), deadline)
                    time.sleep(0.02)

    def archived_bytes(self, group: str) -> int:
        return sum(file.stat().st_size for file in self.archive.glob(f"group-{group}/log-*"))

    def stop_cluster(self) -> None:
        for node in self.nodes:
            node.stop()

    def restore(self, backup: str, *options: str) -> subprocess.CompletedProcess[str]:
        shutil.rmtree(self.folder / "restored", ignore_errors=True)
        (self.folder / "restored").mkdir()
        command = [stage.PHANTOMD, "--restore", self.folder / backup, "--data", self.folder / "restored/data", "--archive", self.archive]
        return subprocess.run([*command, *options], capture_output=True, text=True, check=False)

    @contextlib.contextmanager
    def restored(self, backup: str, until: str | None = None) -> Iterator[servers.Phantomd]:
        done = self.restore(backup, *(("--until", until) if until else ()))
        self.assertEqual(done.returncode, 0, done.stderr)
        check = subprocess.run([stage.PHANTOMD, "--check", self.folder / "restored/data"], capture_output=True, text=True, check=False)
        self.assertEqual(check.returncode, 0, check.stdout)
        server = self.start("restored")
        try:
            yield server
        finally:
            server.kill()

    def restore_fails(self, message: str, backup: str, *options: str) -> None:
        done = self.restore(backup, *options)
        self.assertRegex(done.stderr, message)
        self.assertEqual((done.returncode, list((self.folder / "restored").iterdir())), (1, []))

    @contextlib.contextmanager
    def transfers(self, suffix: str) -> Iterator[Callable[[], str]]:
        """Runs transfers on all nodes. What it yields waits for some more of them, and returns the time."""
        stop, committed = threading.Event(), threading.Semaphore(0)
        ledger = self.ledgers.setdefault(suffix, Ledger())

        def transfer(node: servers.Phantomd) -> None:
            while not stop.wait(0.05):
                with contextlib.suppress(ConnectionError), Client(node) as client:
                    client("set phantomdb.on_follower = serve")
                    while not stop.wait(0.01):
                        source, target = random.sample(range(1, ACCOUNTS + 1), 2)
                        changes = sorted({source: "- 1", target: "+ 1"}.items())
                        steps = [f"update accounts{suffix} set balance = balance {change} where id = {key}" for key, change in changes]
                        receipt = random.getrandbits(62)
                        steps.append(f"insert into transfers{suffix} values (default, {source}, {target}, '{now()}', {receipt})")
                        if not ledger.transact(client, receipt, "; ".join(steps)):
                            committed.release()

        def later() -> str:
            while committed.acquire(blocking=False):
                pass
            for _ in range(20):
                self.assertTrue(committed.acquire(timeout=100))
            return now()

        threads = [threading.Thread(target=transfer, args=(node,)) for node in self.nodes]
        for thread in threads:
            thread.start()
        try:
            yield later
        finally:
            stop.set()
            for thread in threads:
                thread.join()
        ledger.check(lambda: self.run_sql(f"select receipt from transfers{suffix}"))


class PointInTime(Archiving):
    def test_restores_equal_the_history_through_kills_and_moves(self) -> None:
        self.start_cluster("--set", "phantomdb.election_timeout=1000", "--set", "phantomdb.cluster_timeout=60000", "--set", "max_prepared_transactions=1")
        quiet: list[tuple[str, str, str, list[str]]] = []  # backup, time, query, its result
        busy: list[tuple[str, str, str]] = []  # backup, time, suffix of the tables

        def record(backup: str, *tables: str) -> None:
            """The snapshot gives all groups a new time, so that the restore can tell the commits before it from later ones."""
            query = f"begin isolation level repeatable read; {'; '.join(ROWS.format(table) for table in tables)}; commit"
            rows = self.run_sql(query)
            quiet.append((backup, now(), query, rows))

        self.run_sql(TABLES.format(1))
        with self.transfers("1") as later:
            later()
            self.back_up("one group", 1)
            busy.append(("one group", later(), "1"))
            stage.crash(self.leader_of(self.nodes))
            later()
        record("one group", "accounts1", "transfers1")
        with self.transfers("1") as later:
            self.set_groups(3)
            self.back_up("while shards move")
            busy.append(("one group", later(), "1"))
            self.await_spread("accounts1", 3)
            self.await_spread("transfers1", 3)

        self.run_sql(TABLES.format(2) + "; create table large (id int primary key, text text) with (keep_changes = '1h')")
        self.await_spread("accounts2", 3)
        with self.transfers("2") as later:
            later()
            self.back_up("three groups", 2)
            for node in self.nodes:
                later()
                stage.crash(node)
                self.await_groups(3)
                busy.append(("three groups", later(), "2"))
            later()  # The last restore must have commits to leave out.
        record("one group", "accounts1", "transfers1", "accounts2", "transfers2")
        transfers = {"1": set(self.run_sql("select * from transfers1"))}
        self.run_sql("drop table accounts1, transfers1")

        everything = "accounts2", "transfers2", "large", "(select position as id, * from phantom.changes('large'))"
        self.run_sql("set phantomdb.operator_memory = 16; insert into large select i, i from generate_series(1, 8000) i")
        record("three groups", *everything)
        self.run_sql("begin; truncate large; insert into large select i, 'new' from generate_series(1, 50) i; commit")
        record("three groups", *everything)
        self.run_sql("begin; update large set text = 'prepared'; prepare transaction 'later'")
        record("three groups", *everything)
        prepared_at = now()
        self.run_sql("commit prepared 'later'")
        record("while shards move", *everything)
        transfers["2"] = set(self.run_sql("select * from transfers2"))
        self.await_archive()
        self.stop_cluster()
        self.assertTrue(any(STAGED_COMMIT in file.read_bytes() for file in self.archive.glob("group-1/log-*")))

        for backup, until, query, rows in quiet:
            with self.subTest(backup=backup, until=until), self.restored(backup, until if until != quiet[-1][1] else None) as server:
                self.assertEqual(self.sql(server, query), rows)
        for backup, until, suffix in busy:
            with self.subTest(backup=backup, until=until), self.restored(backup, until) as server:
                self.assertEqual(self.sql(server, INVARIANTS.format(suffix)), [f"{100 * ACCOUNTS}|0|t"])
                self.assertLess(set(self.sql(server, f"select * from transfers{suffix}")), transfers[suffix])
                self.assertEqual(self.sql(server, f"select max(began) < '{until}' from transfers{suffix}"), ["t"])
        with self.subTest("a prepared transaction"), self.restored("three groups", prepared_at) as server:
            self.assertEqual(self.sql(server, "select id from large for update skip locked"), [])
            self.assertEqual(self.sql(server, "commit prepared 'later'; select count(*) from large where text = 'prepared'"), ["50"])
        self.restore_fails("the backup ended at", "three groups", "--until", quiet[0][1])
        self.restore_fails(r"Raft group \d ends at", "three groups", "--until", now())

    def test_a_missing_folder_loses_nothing_and_incomplete_archives_are_refused(self) -> None:
        self.start_cluster(*servers.STEADY, "--set", "wal_keep_size=0")
        self.set_groups(2)
        self.run_sql(TABLES.format(""))
        self.back_up("backup")
        self.archive.rename(self.folder / "away")
        self.run_sql("update accounts set owner = 'during the outage ' || id")
        alert = "select count(*) from phantom.alerts where name = 'PhantomDBBackgroundTaskFails'"
        for node in self.nodes:
            self.eventually(node, "select failed_count > 0 from pg_stat_archiver", ["t"])
            self.eventually(node, alert, ["1"])
            self.sql(node, "checkpoint")
        time.sleep(0.5)  # Without the archive, the replicas would now have removed their entries.
        for node in self.nodes:
            node.kill()
        (self.folder / "away").rename(self.archive)
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.wait_until_ready()
        self.await_groups(2)
        rows, before = self.run_sql(ROWS.format("accounts")), now()
        self.await_archive()
        self.run_sql("update accounts set owner = 'the last commit ' || id")
        last_rows, after = self.run_sql(ROWS.format("accounts")), now()
        self.eventually(self.nodes[0], "select folder, position > 0, file like 'group-0/log-%' from phantom.archive", [f"{self.archive}|t|t"])
        self.eventually(self.nodes[0], alert, ["0"])
        self.await_archive()
        self.stop_cluster()
        with self.restored("backup", after) as server:
            self.assertEqual(self.sql(server, ROWS.format("accounts")), last_rows)

        with self.subTest("a new cluster"):
            node_options = "--node-id", "1", "--peers", f"1=127.0.0.1:{servers.free_port()}", "--cluster-name", "restored"
            self.assertEqual(self.restore("backup", "--until", before, *node_options).returncode, 0)
            first = self.start("restored", *node_options, "--archive", str(self.archive))
            self.assertEqual(self.sql(first, ROWS.format("accounts")), rows)
            first.wait(lambda: "belongs to another cluster" in first.log(), 60)
            self.sql(first, f"select phantomdb_backup('{self.folder}/foreign')")
            first.kill()
            self.restore_fails("does not continue this backup", "foreign")
            with self.assertRaisesRegex(RuntimeError, "archive of its own"):
                self.start("single", "--archive", str(self.archive))

        with self.subTest("a commit in several groups is whole or absent"):
            group = self.archive / "group-2"
            shutil.copytree(group, self.folder / "whole group")
            # A prepare begins with its commit record, and an outcome with the rows.
            self.assertGreater(blank_entries(group, lambda batch: b"the last commit" in batch and batch[2:7] != b"\0\0\0\x12p"), 0)
            self.restore_fails("group 2 lacks the outcome of a transaction", "backup", "--until", after)
            with self.restored("backup") as server:
                self.assertEqual(self.sql(server, ROWS.format("accounts")), rows)

        with self.subTest("damage"):
            for file in (self.folder / "whole group").glob("log-*"):
                (group / file.name).write_bytes(file.read_bytes().replace(b"the last commit", b"the lost commit"))
            self.restore_fails("group 2 is damaged", "backup")
            with self.restored("backup", before) as server:
                self.assertEqual(self.sql(server, ROWS.format("accounts")), rows)
            shutil.rmtree(group)
            self.restore_fails("group 2 ends before this backup", "backup")


class Long(Archiving):
    def test_followers_archive_for_a_leader_that_does_not(self) -> None:
        self.start_cluster(*servers.STEADY)
        self.run_sql(TABLES.format(""))
        self.back_up("backup")
        node = self.nodes[0]
        at = node.command.index("--archive")
        node.command[at : at + 2] = ["--no-archive"]
        node.restart()
        self.run_sql("update accounts set balance = 1")
        before = now()
        while psql(node, "show in_hot_standby").stdout != "off\n":
            psql(self.leader_of(self.nodes), "select phantom.transfer_leadership(1)")
        self.run_sql("update accounts set balance = 2, owner = 'without a mark ' || id")
        node.wait(lambda: any(b"without a mark" in file.read_bytes() for file in self.archive.glob("group-0/log-*")), 100)
        self.stop_cluster()
        with self.restored("backup") as server:
            self.assertEqual(self.sql(server, "select distinct balance from accounts"), ["2"])
        self.restore_fails("a leader that did not archive", "backup", "--until", before)

    def test_a_group_that_is_removed_during_an_outage_is_archived(self) -> None:
        self.start_cluster(*servers.STEADY)
        self.set_groups(3)
        self.run_sql(TABLES.format(""))
        self.await_spread("accounts", 3)
        self.back_up("backup")
        self.archive.rename(self.folder / "away")
        with self.transfers("") as later:
            times = [later()]
            self.run_sql("select phantom.set_goal('groups', '2')")
            times.append(later())
            self.await_groups(2)
            times.append(later())
        rows = self.run_sql(ROWS.format("transfers"))
        time.sleep(3)  # Without the archive, the nodes would now have deleted the group's files.
        (self.folder / "away").rename(self.archive)
        self.nodes[0].wait(lambda: len(list(self.folder.glob("node*/data/groups/*"))) == 2 * len(self.nodes), 100)
        self.stop_cluster()
        for until in times:
            with self.restored("backup", until) as server:
                self.assertEqual(self.sql(server, INVARIANTS.format("")), [f"{100 * ACCOUNTS}|0|t"])
        with self.restored("backup") as server:
            self.assertEqual(self.sql(server, ROWS.format("transfers")), rows)

    def test_a_large_commit_spans_several_files(self) -> None:
        self.start_cluster(*servers.STEADY)
        self.run_sql("create table large (id int primary key, text text)")
        self.back_up("backup")
        self.run_sql("insert into large select i, repeat(md5(i::text), 30) from generate_series(1, 60000) i")
        rows = self.run_sql(ROWS.format("large"))
        self.stop_cluster()
        files = sorted(self.archive.glob("group-0/log-*"))
        self.assertGreater(len(files), 4)
        with self.restored("backup") as server:
            self.assertEqual(self.sql(server, ROWS.format("large")), rows)
        files[2].unlink()
        self.restore_fails("group 0 is damaged", "backup")


if __name__ == "__main__":
    sys.argv[1:] = sys.argv[1:] or sized(["PointInTime"], ["PointInTime", "Long"])
    stage.main()
