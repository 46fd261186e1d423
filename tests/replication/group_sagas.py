#!/usr/bin/env python3
"""Sagas whose records lie in several Raft groups, on real servers, through moves, kills and restores."""

from __future__ import annotations

import concurrent.futures
import contextlib
import datetime
import itertools
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

import stage
from ledger import SUCCESS, UNKNOWN, Ledger
from stage import PHANTOMD, Client, servers

# A step that ran twice would leave two rows, because each row has a random key.
EFFECTS = "create table effects (id uuid primary key default gen_random_uuid(), saga text, step text, n int check (n >= 0))"
EFFECT = "$$ insert into effects (saga, step, n) values ($3, '{}', {}) $$"
ORDER = f"""select from phantom.define_saga('order', jsonb_build_array(
    phantom.saga_step('reserve', {EFFECT.format('a', 0)}, {EFFECT.format('undo', 0)}),
    phantom.saga_step('pay', {EFFECT.format('b', "($1 ->> 'n')::int")})), '{{"first_pause": "10 ms"}}')"""
START = """select phantom.start_saga('order', '{{"n": {}}}', '{}')"""
START_ATTEMPT = """select phantom.start_saga('order', '{{"n": {}, "attempt": {}}}', '{}')"""
MISMATCHES = """select count(*) from (select * from phantom.sagas where saga = 'order') s
    full join (select saga as key, string_agg(step, ' ' order by step) as steps from effects group by 1) e using (key)
    where coalesce(steps, '') is distinct from
        case when status = 'done' then 'a b' when status = 'undone' then 'a undo' when steps_done = 1 then 'a' when steps_done = 0 then '' end"""
UNFINISHED = "select count(*) from phantom.sagas where status in ('running', 'undoing')"
OWNERS = "select count(distinct raft_group), min(raft_group) > 0 from phantom.shards where starts_at = 'phantom.sagas'"
SETTLED = "select bool_and(state = 'settled') and bool_or(starts_at = 'public.effects') from phantom.shards"
WAITS = "select waits_for, count(*) from phantom.sagas where saga = '{}' and waits_for is not null group by 1 order by 1"


def one_step(name: str, work: str, options: str = "{}") -> str:
    return f"select from phantom.define_saga('{name}', jsonb_build_array(phantom.saga_step('only', $$ {work} $$)), '{options}')"


def start_many(name: str, count: int) -> str:
    return f"select count(phantom.start_saga('{name}', '{{}}', i::text)) from generate_series(1, {count}) i"


class GroupSagas(stage.Stage):
    def found(self, *options: str) -> None:
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", *options)
        self.started: set[str] = set()
        self.ledger, self.attempts = Ledger(), itertools.count()
        self.sql(self.nodes[0], f"{EFFECTS}; {ORDER}")

    def spread_over(self, groups: int) -> None:
        self.eventually(self.nodes[0], f"select from phantom.set_goal('groups', '{groups}'); select 1", ["1"])
        self.eventually(self.nodes[0], f"{OWNERS}; {SETTLED}", [f"{groups}|t" if groups > 1 else "1|f", "t"])

    def set_workers(self, node: servers.Phantomd, count: int) -> None:
        self.sql(node, f"alter system set phantomdb.saga_workers = {count}; select pg_reload_conf()")

    def restored(self, name: str, *options: str) -> servers.Phantomd:
        (self.folder / name).mkdir()
        command = [PHANTOMD, "--restore", self.folder / "backup", "--data", self.folder / name / "data", *options]
        subprocess.run(command, check=True, capture_output=True)
        server: servers.Phantomd = self.start(name)
        return server

    def check_finished(self, server: servers.Phantomd, keys: set[str]) -> None:
        self.eventually(server, UNFINISHED, ["0"])
        self.assertEqual(self.sql(server, f"{MISMATCHES}; select * from phantomdb_check()"), ["0"])
        self.assertLessEqual(keys, set(self.sql(server, "select key from phantom.sagas")))
        # A start with a known key succeeds without an effect. The attempt that took effect must not have been refused.
        applied = set(self.sql(server, "select state ->> 'attempt' from phantom.sagas"))
        self.assertEqual(applied - self.ledger.keys_with(SUCCESS, *UNKNOWN), set())

    @contextlib.contextmanager
    def busy(self, may_fail: bool = False) -> Iterator[Callable[[], None]]:
        """All nodes start the same sagas, of which every third is undone. What it yields waits for more of them."""
        over, first = threading.Event(), len(self.started)

        def start(node: servers.Phantomd) -> None:
            numbers = itertools.count(first)
            while not over.wait(0.05):
                with contextlib.suppress(*([OSError] if may_fail else [])), Client(node) as client:
                    for number in itertools.takewhile(lambda _: not over.wait(0.02), numbers):
                        attempt = next(self.attempts)
                        answer = self.ledger.commit(client, attempt, START_ATTEMPT.format(number % 3 - 1, attempt, f"k{number}"))
                        if answer == [f"k{number}"]:
                            self.started.update(answer)
                        else:
                            self.assertTrue(may_fail, answer)
                        if number % 20 == 0 and not may_fail:
                            self.assertEqual(client(MISMATCHES), ["0"])

        def await_more() -> None:
            wanted, deadline = len(self.started) + 20, time.monotonic() + 100
            while len(self.started) < wanted and not any(task.done() for task in tasks):
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.02)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            tasks = [pool.submit(start, node) for node in self.nodes]
            try:
                yield await_more
            finally:
                over.set()
        for task in tasks:
            task.result()

    def test_steps_run_once_through_moves_a_kill_and_restores(self) -> None:
        archive = "--archive", str(self.folder / "archive")
        self.found(*servers.STEADY, *archive)
        with self.busy() as later:
            later()
            self.spread_over(3)
            later()
            backed_up = set(self.started)
            self.sql(self.nodes[1], f"select phantomdb_backup('{self.folder}/backup')")
            self.spread_over(2)
            later()
        archived = set(self.started)
        with self.busy(may_fail=True) as later:
            later()
            stage.crash(self.leader_of(self.nodes))
            later()
            until = datetime.datetime.now(datetime.UTC).isoformat()
            self.spread_over(1)
            later()
        self.check_finished(self.nodes[2], self.started)
        for node in self.nodes:
            node.stop()
        self.check_finished(self.restored("copy"), backed_up)
        self.check_finished(self.restored("point", *archive, "--until", until), archived)

    def test_sagas_stay_out_of_the_root_group_and_can_be_controlled(self) -> None:
        self.found(*servers.STEADY)
        self.spread_over(3)
        leader = self.leader_of(self.nodes)
        follower = next(node for node in self.nodes if node is not leader)

        with self.subTest("the root group's log does not grow with starts and steps"):
            position = "select position from phantom.cluster where self"
            start, [before] = time.monotonic(), self.sql(leader, position)
            for node in self.nodes:
                self.sql(node, ";".join(START.format(n % 2 - 1, f"{node.port} {n}") for n in range(30)))
            waits = f"select phantom.wait_saga('order', '{leader.port} ' || i) from generate_series(0, 1) i"
            self.assertEqual(self.sql(follower, waits), ["undone", "done"])
            self.eventually(leader, f"{UNFINISHED}; {MISMATCHES}", ["0", "0"])
            [after] = self.sql(leader, position)
            self.assertLessEqual(int(after) - int(before), time.monotonic() - start + 10)  # The oracle commits once a second.

        with self.subTest("a locked definition holds up its own sagas, which then use the new one"), Client(follower) as owner:
            self.set_workers(leader, 0)
            self.sql(follower, f"{one_step('many', 'select 1 as version')}; {start_many('many', 250)}; {START.format(0, 'last')}")
            self.assertEqual(self.sql(leader, WAITS.format("many")), ["phantomdb.saga_workers|250"])
            self.refused(follower, "select phantom.drop_saga('many')", "55006")
            self.refused(follower, one_step("many", "select 1").replace("only", "other"), "55006")
            self.assertEqual(owner(f"begin; {one_step('many', 'select 2 as version')}"), [])
            self.set_workers(leader, 8)
            self.assertEqual(self.sql(leader, "select phantom.wait_saga('order', 'last')"), ["done"])
            self.eventually(leader, WAITS.format("many"), ["a transaction|250"])
            self.refused(follower, "set lock_timeout = 50; select phantom.start_saga('many', '{}')", "55P03")
            self.assertEqual(owner("commit"), [])
            self.eventually(follower, "select state, count(*) from phantom.sagas where saga = 'many' group by 1", ['{"version": 2}|250'])
            self.sql(follower, f"select phantom.drop_saga('many'); {one_step('many', 'select 1')}")
            self.assertEqual(self.sql(leader, "select count(*) from phantom.sagas where saga = 'many'"), ["0"])

        with self.subTest("an open start keeps the definition, and an open cancel the record"), Client(follower) as client:
            self.set_workers(leader, 0)
            self.assertEqual(client("begin; select phantom.start_saga('many', '{}', 'k')"), ["k"])
            self.refused(leader, "set lock_timeout = 50; select phantom.drop_saga('many')", "55P03")
            self.assertEqual(client("commit; begin; select phantom.cancel_saga('many', 'k')"), ["t"])
            self.set_workers(leader, 8)
            self.eventually(leader, WAITS.format("many"), ["a transaction|1"])
            self.assertEqual(client("rollback; select phantom.wait_saga('many', 'k')"), ["done"])

        with self.subTest("pauses end, and finished sagas expire"):
            options = '{"undo_on": [], "attempts": 3, "first_pause": "20 ms", "keep": "10 ms"}'
            failing = one_step("failing", "select nextval('tries') / 0", options)
            self.sql(follower, f"create sequence tries; {failing}; {start_many('failing', 5)}")
            self.eventually(leader, "select count(*) from phantom.sagas where saga = 'failing'", ["0"])
            self.assertEqual(self.sql(leader, "select nextval('tries')"), ["16"])

        with self.subTest("a forced DROP DATABASE ends steps that hang in all groups"):
            self.sql(leader, "create database other")
            self.sql(leader, f"{one_step('hung', 'select pg_sleep(1000)')}; {start_many('hung', 20)}", database="other")
            self.eventually(leader, WAITS.format("hung"), ["a worker|12", "its step|8"], database="other")
            self.sql(leader, "drop database other with (force)")
            self.assertEqual(self.sql(follower, f"{START.format(0, 'after')}; select phantom.wait_saga('order', 'after')"), ["after", "done"])


if __name__ == "__main__":
    stage.main()
