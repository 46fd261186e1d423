#!/usr/bin/env python3
"""Change feeds of tables in several Raft groups, on real servers, through moves and kills.

`group_feeds.py BUILD_FOLDER Long` runs the slower tests, which tools/test --long includes.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import datetime
import itertools
import random
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator

import stage
from ledger import NO_ANSWER, SUCCESS, Ledger, answer_in
from stage import PHANTOMD, Client, servers
from tiers import sized

ROWS = 40
TABLE = "create table items (id int primary key, balance int not null, writes bigint not null)"
FILL = f"insert into items select i, 0, 0 from generate_series(1, {ROWS}) i"
CONTENT = "select coalesce(string_agg(concat_ws(':', id, balance, writes), ' ' order by id), 'empty') from items"
ROW = "concat_ws(':', {0} ->> 'id', {0} ->> 'balance', {0} ->> 'writes')"
CHANGES = f"select position, {ROW.format('old_row')}, {ROW.format('new_row')} from phantom.changes('items', '{{}}', {{}})"
OWNERS = "select count(distinct raft_group), min(raft_group) > 0 from phantom.shard_spans where relation = 'items'::regclass"
GROUPS = "select count(*) from phantom.groups where raft_group > 0"
TIME_DIGITS = 16


@dataclasses.dataclass(frozen=True)
class Change:
    position: str
    before: str
    after: str


def replay(changes: list[Change]) -> dict[str, str]:
    """Returns the table's content after each transaction, by the position of its last change."""
    rows: dict[int, str] = {}
    contents = {}
    for earlier, later in itertools.pairwise(changes):
        assert earlier.position < later.position, (earlier, later)
    for _, group in itertools.groupby(changes, lambda change: change.position[:TIME_DIGITS]):
        for change in group:
            key = int((change.before or change.after).split(":")[0])
            assert rows.pop(key, "") == change.before, f"{change} does not follow the last change of its row"
            if change.after:
                rows[key] = change.after
        assert sum(int(row.split(":")[1]) for row in rows.values()) == 0, f"the transaction of {change} is not whole"
        contents[change.position] = " ".join(rows[key] for key in sorted(rows))
    return contents


def random_write(number: int) -> tuple[str, str]:
    """Returns a ledger key and a statement. An update adds its unique `number` to one row, which identifies it in the feed."""
    low, high = sorted(random.sample(range(1, ROWS + 1), 2))
    update = "update items set balance = balance + {}, writes = writes + {} where id = {}"
    return random.choice([
        (f"update {number}", update.format(0, number, low)),
        (f"update {number}", update.format(0, number, low % 3 + 1)),
        (f"update {number}", f"do $$ begin {update.format(-5, number, low)}; {update.format(5, -number, high)}; end $$"),
        (f"insert {ROWS + low}", f"insert into items values ({ROWS + low}, 0, 0) on conflict do nothing returning 'row'"),
        (f"delete {ROWS + low}", f"delete from items where id = {ROWS + low} returning 'row'"),
    ])


def ledger_keys(changes: list[Change]) -> Iterator[str]:
    """Yields the key of each `random_write` that the changes show."""
    for change in changes:
        if change.before and change.after:
            if (number := int(change.after.split(":")[2]) - int(change.before.split(":")[2])) > 0:
                yield f"update {number}"
        elif ROWS < (row := int((change.before or change.after).split(":")[0])) <= 2 * ROWS:
            yield f"{'insert' if change.after else 'delete'} {row}"


class GroupFeeds(stage.Stage):
    def found(self, *options: str) -> servers.Phantomd:
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", *options)
        self.changes: list[Change] = []
        self.ledger, self.write_numbers = Ledger(), itertools.count(1)
        self.snapshots: list[tuple[str, str]] = []
        self.sql(self.nodes[0], f"{TABLE} with (keep_changes = '1h'); create publication p for table items; {FILL}")
        return self.nodes[0]

    def root_leader(self) -> servers.Phantomd:
        self.eventually(self.nodes[0], "select count(*) from phantom.cluster where role = 'leader'", ["1"])
        return self.nodes[int(self.sql(self.nodes[0], "select node from phantom.cluster where role = 'leader'")[0]) - 1]

    def spread_over(self, groups: int) -> None:
        self.eventually(self.nodes[0], f"select from phantom.set_goal('groups', '{groups}'); select 1", ["1"])
        wanted = [f"{groups}|t", str(groups)] if groups > 1 else ["1|f", "0"]
        self.eventually(self.nodes[0], f"{OWNERS}; {GROUPS}", wanted)

    def consume(self, client: Client, most: int) -> None:
        lines = client(CHANGES.format(self.changes[-1].position if self.changes else "oldest", most))
        self.assertNotIn("72000", lines)
        self.changes += [Change(*line.split("|")) for line in lines if "|" in line]

    def take_snapshot(self, client: Client) -> None:
        """The rows are read first, so the position must fit a snapshot that was taken without it."""
        if not client("begin isolation level repeatable read"):
            lines = client(f"{CONTENT}; select pg_sleep(0.02); select phantom.change_position()")
            if len(lines) == 3 and len(lines[2]) > TIME_DIGITS:
                self.snapshots.append((lines[2], lines[0]))
        client("rollback")

    @contextlib.contextmanager
    def busy(self, may_fail: bool = False) -> Iterator[Callable[[], None]]:
        """Runs writers on all nodes, and readers that change their node. What it yields waits for more changes."""
        over = threading.Event()

        def write(client: Client) -> None:
            key, statement = random_write(next(self.write_numbers))
            lines = self.ledger.commit(client, key, statement)
            if "returning" in statement and not lines:
                self.ledger.record(key, "no row", replaces=SUCCESS)
            self.assertTrue(may_fail or lines in ([], ["row"]), lines)

        def repeat(action: Callable[[Client], None], nodes: list[servers.Phantomd]) -> None:
            while not over.wait(0.02):
                with contextlib.suppress(*([OSError] if may_fail else [])), Client(random.choice(nodes)) as client:
                    for _ in range(50):
                        if not over.wait(0.005):
                            action(client)

        def await_changes() -> None:
            wanted, deadline = len(self.changes) + 60, time.monotonic() + 100
            while len(self.changes) < wanted and not any(task.done() for task in tasks):
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.02)

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            tasks = [pool.submit(repeat, write, [node]) for node in self.nodes * 2]
            tasks.append(pool.submit(repeat, lambda client: self.consume(client, random.choice([3, 500])), self.nodes))
            tasks.append(pool.submit(repeat, self.take_snapshot, self.nodes))
            try:
                yield await_changes
            finally:
                over.set()
        for task in tasks:
            task.result()

    def check_feed(self) -> None:
        """The consumer has got each change once, and each snapshot has the content of its position."""
        with Client(self.nodes[1]) as client:
            self.consume(client, 10**9)
        self.assertEqual(self.all_changes(self.nodes[2]), self.changes)
        contents = replay(self.changes)
        self.assertEqual(self.sql(self.nodes[0], CONTENT), [contents[self.changes[-1].position]])
        self.ledger.check(lambda: ledger_keys(self.changes))
        self.assertTrue(self.snapshots)
        for position, content in self.snapshots:
            self.assertEqual(contents[max(end for end in contents if end <= position)], content)

    def all_changes(self, server: servers.Phantomd) -> list[Change]:
        return [Change(*line.split("|")) for line in self.sql(server, CHANGES.format("oldest", "null"))]

    def restored(self, name: str, *options: str) -> servers.Phantomd:
        (self.folder / name).mkdir()
        command = [PHANTOMD, "--restore", self.folder / "backup", "--data", self.folder / name / "data", *options]
        subprocess.run(command, check=True, capture_output=True)
        server: servers.Phantomd = self.start(name)
        return server

    def check_restore(self, name: str, *options: str) -> int:
        """The restored feed is a beginning of the cluster's, and fits the restored rows. Returns its length."""
        server = self.restored(name, *options)
        changes = self.all_changes(server)
        self.assertEqual(changes, self.changes[: len(changes)])
        self.assertEqual(self.sql(server, CONTENT), [replay(changes)[changes[-1].position]])
        return len(changes)

    def subscribe(self, subscriber: servers.Phantomd, *publishers: servers.Phantomd) -> None:
        hosts = ",".join(f"127.0.0.1:{node.port}" for node in publishers)
        self.sql(subscriber, f"create subscription s connection 'postgresql://postgres@{hosts}/postgres' publication p")


class Feeds(GroupFeeds):
    def test_readers_follow_a_table_through_new_groups_removed_groups_and_a_kill(self) -> None:
        archive = "--archive", str(self.folder / "archive")
        self.found("--set", "phantomdb.election_timeout=1000", "--set", "phantomdb.cluster_timeout=60000", *archive)
        self.sql(self.root_leader(), "select pg_create_logical_replication_slot('slot', 'pgoutput')")
        with self.busy(may_fail=True) as later:
            later()
            self.spread_over(3)
            later()
            self.sql(self.nodes[1], f"select phantomdb_backup('{self.folder}/backup')")
            self.spread_over(2)  # After a kill, the removal of a group can take a minute.
            later()
            stage.crash(self.root_leader())
            later()
            seen, until = len(self.changes), datetime.datetime.now(datetime.UTC).isoformat()
            later()
            later()
        self.check_feed()

        kinds = "count(*) filter (where get_byte(data, 0) = ascii('B')), count(*) filter (where chr(get_byte(data, 0)) in ('I', 'U', 'D'))"
        slot = "pg_logical_slot_get_binary_changes('slot', null, null, 'proto_version', '1', 'publication_names', 'p')"
        self.assertEqual(self.sql(self.root_leader(), f"select {kinds} from {slot}"), [f"{len(replay(self.changes)) - 1}|{len(self.changes) - ROWS}"])
        for node in self.nodes:
            node.stop()
        self.assertLess(ROWS, self.check_restore("copy"))
        self.assertLessEqual(seen, self.check_restore("point", *archive, "--until", until))

    def test_commits_stay_in_their_group_and_changes_expire(self) -> None:
        node = self.found(*servers.STEADY)
        self.spread_over(3)
        with self.subTest("the root group's log does not grow with the commits"):
            counts = "select position, (select sum(commits) from phantom.groups) from phantom.cluster where self"
            updates = [f"update items set writes = writes + 1 where id = {1 + n % ROWS};" for n in range(100)]
            start, [before] = time.monotonic(), self.sql(self.root_leader(), counts)
            for any_node in self.nodes:
                self.sql(any_node, "".join(updates) + "".join(f"begin; {update} commit;" for update in updates))
            [after] = self.sql(self.root_leader(), counts)
            in_root, in_others = (int(end) - int(first) for first, end in zip(before.split("|"), after.split("|"), strict=True))
            self.assertLessEqual(in_root, time.monotonic() - start + 5)  # The oracle commits its bound once a second.
            self.assertAlmostEqual(in_others, 600, delta=20)

        with self.subTest("nor with those that record their outcomes"), Client(self.nodes[1]) as client:
            status = "select phantom.transaction_status('{}')"
            start, [before] = time.monotonic(), self.sql(self.root_leader(), counts)
            names = client("".join(f"begin; select phantom.transaction_id(); {update} commit;" for update in updates))
            names += client("".join(f"begin; {update} select phantom.transaction_id(); commit;" for update in updates))
            [after] = self.sql(self.root_leader(), counts)
            self.assertLessEqual(int(after.split("|")[0]) - int(before.split("|")[0]), time.monotonic() - start + 10)
            for first in "", updates[0], updates[1], updates[2]:
                [undone] = client(f"begin; {first} select phantom.transaction_id(); {updates[3]}")
                self.assertEqual([self.sql(any_node, status.format(undone)) for any_node in self.nodes], [["in progress"]] * 3)
                client("rollback")
                self.eventually(node, status.format(undone), ["aborted"])

        with self.subTest("the newest version of a row counts, in whichever group it is"):
            other = self.start("other")
            self.sql(other, f"{TABLE}; create publication p for table items")
            self.subscribe(other, *self.nodes)
            self.eventually(other, CONTENT, self.sql(node, CONTENT))
            self.sql(other, "update items set writes = -1")
            self.sql(node, "update items set writes = -2 where id % 2 = 0; delete from items where id % 5 = 0")
            self.spread_over(2)
            self.subscribe(node, other)
            wanted = " ".join(f"{key}:0:{-1 if key % 2 else -2}" for key in range(1, ROWS + 1) if key % 5)
            for server in node, other:
                self.eventually(server, CONTENT, [wanted])
            self.sql(node, "drop subscription s")

        with self.subTest("outcomes outlive their group, and are in a backup"):
            self.sql(node, f"select phantomdb_backup('{self.folder}/backup')")
            for server in node, self.restored("copy"):
                self.assertEqual(self.sql(server, ";".join(map(status.format, [undone, *names[::7]]))), ["aborted"] + ["committed"] * 29)

        with self.subTest("expired changes leave all groups, and only a reader that has missed some fails"):
            *_, missed, last = self.all_changes(node)
            self.sql(node, "alter table items set (keep_changes = '1s')")
            self.eventually(node, "select first_position, changes from phantom.feeds", [f"{last.position}|0"])
            self.refused(node, CHANGES.format(missed.position, 1), "72000")
            self.assertEqual(self.sql(self.nodes[1], CHANGES.format(last.position, 1)), [])

        with self.subTest("a waiting reader learns of a commit"), Client(self.nodes[1]) as reader:
            self.sql(node, "alter table items set (keep_changes = '1h')")
            reader.send(f"select phantom.await_changes('items', '{last.position}', '100s')")
            self.sql(node, "update items set writes = 7 where id = 1")
            self.assertEqual(reader.receive(), ["t"])

        with self.subTest("a rewrite starts the feed again in all groups"):
            self.sql(node, "update items set writes = 8; alter table items alter writes type bigint; delete from items where id = 1")
            self.assertEqual([change.before for change in self.all_changes(self.nodes[2])], ["1:0:8"])


class Long(GroupFeeds):
    def test_no_request_fails_while_groups_come_and_go(self) -> None:
        node = self.found(*servers.STEADY)
        subscriber = self.start("subscriber")
        self.sql(subscriber, TABLE)
        self.subscribe(subscriber, *self.nodes)
        with self.busy() as later:
            for groups in 3, 5, 2, 1, 3:
                self.spread_over(groups)
                later()
                self.sql(node, "set phantomdb.operator_memory = 16; begin; insert into items select i, 0, 0 from generate_series(1000, 4000) i; commit")
                self.sql(node, "set phantomdb.operator_memory = 16; delete from items where id >= 1000")
        self.check_feed()
        self.eventually(subscriber, CONTENT, self.sql(node, CONTENT))

    def test_nodes_die_while_groups_come_and_go(self) -> None:
        self.found("--set", "phantomdb.election_timeout=700")
        with self.busy(may_fail=True) as later:
            for groups in 3, 2, 4, 1, 3:
                self.eventually(self.nodes[0], f"select from phantom.set_goal('groups', '{groups}'); select 1", ["1"])
                for node in random.sample(self.nodes, 3):
                    time.sleep(random.uniform(0.2, 2))
                    stage.crash(node)
                self.spread_over(groups)
                later()
        self.check_feed()

    def test_outcomes_are_right_when_nodes_die(self) -> None:
        self.found("--set", "phantomdb.election_timeout=700")
        self.spread_over(3)
        over = threading.Event()

        def ask(name: str) -> str:
            while (status := stage.psql(random.choice(self.nodes), f"select phantom.transaction_status('{name}')").stdout.strip()) in ("", "in progress"):
                time.sleep(0.01)
            return str(status)

        def insert(first_key: int) -> dict[int, str]:
            """Asks for each outcome while the commit is still on its way."""
            statuses: dict[int, str] = {}
            keys = itertools.count(first_key)
            while not over.wait(0.02):
                with contextlib.suppress(OSError), Client(random.choice(self.nodes)) as client:
                    if not client("begin") and len((name := client("select phantom.transaction_id()")[0])) == 32:
                        key = next(keys)
                        self.ledger.record(key, NO_ANSWER)
                        client.send(f"insert into items values ({key}, 0, 0); select pg_sleep({random.random() / 5}); commit")
                        statuses[key] = ask(name)
                        self.ledger.record(key, answer_in(client.receive()), replaces=NO_ANSWER)
            return statuses

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            tasks = [pool.submit(insert, 10**6 * number) for number in range(1, 5)]
            for node in self.nodes * 3:
                time.sleep(2)
                stage.crash(node)
            over.set()
        statuses = {key: status for task in tasks for key, status in task.result().items()}
        self.assertEqual(set(statuses.values()), {"committed", "aborted"})
        committed = [str(key) for key in sorted(statuses) if statuses[key] == "committed"]
        self.eventually(self.nodes[0], f"select id from items where id > {ROWS} order by id", committed)
        self.ledger.check(lambda: committed)

    def test_load_alone_moves_a_table_with_a_feed(self) -> None:
        addresses = [f"127.0.0.1:{servers.free_port()}" for _ in range(5)]
        options = "--peers", ",".join(f"{number}={address}" for number, address in enumerate(addresses, 1)), "--http", ""
        nodes = [servers.Phantomd(PHANTOMD, self.folder / f"node{number}", "--node-id", str(number), *options) for number in range(1, 6)]
        for node in nodes:
            node.wait_until_ready()
        self.sql(nodes[0], f"{TABLE} with (keep_changes = '1h'); {FILL}")
        script = f"\\set id random(1, {ROWS})\nupdate items set writes = writes + 1 where id = :id;"
        command = ["pgbench", "-n", "-c", "4", "-R", "400", "-T", "70", "-f", "-", f"postgresql://postgres@127.0.0.1:{nodes[0].port}/postgres"]
        subprocess.run(command, input=script, capture_output=True, text=True, check=True)
        self.assertRegex(self.sql(nodes[0], OWNERS)[0], r"[2-5]\|t")
        changes = self.all_changes(nodes[1])
        self.assertEqual(self.sql(nodes[0], CONTENT), [replay(changes)[changes[-1].position]])


if __name__ == "__main__":
    sys.argv[1:] = sys.argv[1:] or sized(["Feeds"], ["Feeds", "Long"])
    stage.main()
