"""Sagas in SQL on real servers: what they do, who may do what, and that kills lose nothing and repeat nothing.

sagas.py BUILD_FOLDER [TEST…]      the folder with phantomd; ends with 77 where psql is missing

PHANTOMDB_SAGA_KILLS=50 kills more often under load than the tests have time for.
"""

from __future__ import annotations

import concurrent.futures
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import unittest

PROJECT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(PROJECT / "tests" / "support"))

import servers  # noqa: E402

PHANTOMD = pathlib.Path(sys.argv.pop(1)).resolve() / "phantomd"
KILLS = int(os.environ.get("PHANTOMDB_SAGA_KILLS", "1"))
Node = servers.Phantomd
# Debian's wrapper takes longer to start than psql takes to answer.
PSQL = str(max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/psql"), default="psql"))

# Each step and undo appends its name to the saga's trace. Then it sleeps or fails if `traps` says so; "c" refuses keys that begin with "bad".
TABLES = """
    create table traces (key text primary key, steps text);
    create table traps (step text, sqlstate text);
    create function act(saga text, name text) returns void language plpgsql as $$
    declare trap traps;
    begin
        insert into traces values (saga, name) on conflict (key) do update set steps = traces.steps || ' ' || name;
        select * into trap from traps where step = name;
        if trap.sqlstate is not null then raise exception 'trapped' using errcode = trap.sqlstate; end if;
        if trap.step is not null then perform pg_sleep(600); end if;
        if name = 'c' and saga like 'bad%' then raise exception 'refused'; end if;
    end $$;"""
SLOW = {"first_pause": "1h", "longest_pause": "1h"}
OPEN = "select count(*) from phantom.sagas where status in ('running', 'undoing')"
SLEEPERS = "select count(*) from phantom.sagas join pg_stat_activity using (pid) where wait_event = 'PgSleep'"


def define(steps: list[dict[str, object]], name: str = "s", **options: object) -> str:
    return f"select phantom.define_saga('{name}', $j${json.dumps(steps)}$j$, '{json.dumps(options)}');"


def chain(names: str = "abc", **options: object) -> str:
    return define([{"name": name, "do": f"select act($3, '{name}')", "undo": f"select act($3, '-{name}')"} for name in names], **options)


def start(key: str) -> str:
    return f"select phantom.start_saga('s', '{{}}', '{key}');"


def psql(node: Node, text: str, user: str = "postgres", database: str = "postgres") -> subprocess.CompletedProcess[str]:
    address = f"postgresql://{user}@127.0.0.1:{node.port}/{database}"
    command = [PSQL, "-XAtq", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=verbose", address]
    return subprocess.run(command, input=text, capture_output=True, text=True, check=False, timeout=120)


class Case(unittest.TestCase):
    node: Node

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(servers.ending_all())

    def sql(self, text: str, **login: str) -> list[str]:
        done = psql(self.node, text, **login)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [line for line in done.stdout.splitlines() if line]

    def refused(self, text: str, state: str, **login: str) -> None:
        self.assertIn(f"ERROR:  {state}", psql(self.node, text, **login).stderr, text)

    def until(self, text: str, wanted: str, **login: str) -> None:
        deadline = time.monotonic() + 120
        while (found := self.sql(text, **login)) != [wanted]:
            self.assertLess(time.monotonic(), deadline, f"{text} stays {found}")
            time.sleep(0.01)

    def ending(self, key: str, **login: str) -> str:
        """Its status and its trace."""
        return " ".join(self.sql(f"select phantom.wait_saga('s', '{key}'); select steps from traces where key = '{key}'", **login))


class OneServer(Case):
    def setUp(self) -> None:
        super().setUp()
        self.node = Node(PHANTOMD, self.folder / "one")
        self.sql(TABLES)

    def test_the_example_books_one_trip(self) -> None:
        lines = self.sql((PROJECT / "examples" / "travel.sql").read_text())
        self.assertEqual([line.split("|")[2:4] for line in lines[-5:-2]], [["done", "680"], ["undone", ""], ["undone", "1280"]])
        self.assertEqual(lines[-2:], ["PH1|4", "PH2|4"])

    def test_a_start_is_part_of_its_transaction_and_happens_once(self) -> None:
        self.sql(chain() + "alter system set max_prepared_transactions = 1; select pg_reload_conf()")
        self.sql(f"begin; {start('no')} rollback; begin; savepoint p; {start('nor')} rollback to p; {start('k')} {start('k')} commit")
        self.assertEqual(self.ending("k"), "done a b c")
        self.assertEqual(self.sql(start("k") + "select key from phantom.sagas; select phantom.wait_saga('s', 'no')"), ["k", "k"])
        self.refused(f"begin; {start('own')} select phantom.wait_saga('s', 'own')", "25001")
        self.refused(f"begin read only; {start('own')}", "25006")
        self.sql(f"begin; {start('bad')} prepare transaction 'p'")
        self.node.restart()
        self.sql("commit prepared 'p'")
        self.assertEqual(self.ending("bad"), "undone a b -b -a")
        self.assertEqual(self.sql("select phantom.forget_saga('s', 'k');" + start("k")), ["t", "k"])
        self.assertEqual(self.ending("k"), "done a b c a b c")

    def test_rows_join_the_state_and_sessions_keep_nothing(self) -> None:
        first = "select 1 as n, set_config('timezone', 'Asia/Tokyo', false) as z; select ($1->>'n')::int + 1 as n, $3 as key"
        second = "select current_setting('timezone') as z, $2 like '%/b' as token"
        self.sql("alter database postgres set timezone = 'UTC';" + define([{"name": "a", "do": first, "undo": ""}, {"name": "b", "do": second}]))
        self.sql(start("k") + "select phantom.wait_saga('s', 'k')")
        progress = json.loads(self.sql("select phantom.saga_progress('s', 'k')")[0])
        self.assertEqual(progress, {"status": "done", "attempts": 0, "state": {"n": 2, "z": "UTC", "key": "k", "token": True}})

    def test_what_a_deferred_trigger_sets_does_not_reach_the_next_step(self) -> None:
        self.sql("""create function late() returns trigger language plpgsql as $$ begin set timezone = 'Asia/Tokyo'; return null; end $$;
                    create constraint trigger late after insert on traces initially deferred for each row execute function late();
                    alter database postgres set timezone = 'UTC'""")
        self.sql(define([{"name": "a", "do": "select act($3, 'a')", "undo": ""}, {"name": "b", "do": "select current_setting('timezone') as z"}]))
        self.assertEqual(self.sql(start("k") + "select phantom.wait_saga('s', 'k'); select state->>'z' from phantom.sagas"), ["k", "done", "UTC"])

    def test_a_locked_definition_holds_up_only_its_own_sagas(self) -> None:
        self.sql("alter system set phantomdb.saga_workers = 0; alter system set max_prepared_transactions = 1; select pg_reload_conf()")
        self.sql(chain() + define([{"name": "a", "do": ""}], name="held") + "select phantom.start_saga('held', '{}') from generate_series(1, 200)")
        self.sql("begin; select phantom.grant_saga('held', 'public'); prepare transaction 'p';" + start("k"))
        self.sql("alter system reset phantomdb.saga_workers; select pg_reload_conf()")
        self.assertEqual((self.ending("k"), self.sql(OPEN)), ("done a b c", ["200"]))
        self.sql("rollback prepared 'p'")
        self.until(OPEN, "0")

    def test_drops_are_refused_without_waiting_for_a_step(self) -> None:
        self.sql("create database other; create role owner superuser")
        self.sql(TABLES + "insert into traps values ('a', null); set role owner;" + chain() + start("k"), database="other")
        self.until(SLEEPERS, "1", database="other")
        for text, database in ("select phantom.drop_saga('s')", "other"), ("drop owned by owner", "other"), ("drop database other", "postgres"):
            self.refused(f"set statement_timeout = '20s'; {text}", "55006", database=database)

    def test_bad_definitions_and_starts_are_refused(self) -> None:
        good: dict[str, object] = {"name": "a", "do": "select 1"}
        for text, state in [
            (define([]), "42P17"),
            (define([good, good | {"name": "b"}]), "42P17"),
            (define([good | {"undo": ""}, good]), "42P17"),
            (define([good | {"undo": "select from nowhere"}]), "42P01"),
            (define([good | {"do": "commit"}]), "0A000"),
            (define([good | {"do": "select $4"}]), "42P02"),
            (define([good | {"und": ""}]), "22023"),
            (define([good], name="x" * 64), "22023"),
            (define([good], first_pause="0s"), "22023"),
            (define([good], keep="100000 years"), "22023"),
            (define([good], attempts=1.5), "22023"),
            (define([good], undo_on=["check"]), "22023"),
            (define([good], deadline="1s"), "22023"),
            (start("k"), "42704"),
            (define([good]) + "select phantom.start_saga('s', '[]')", "22023"),
            ("select phantom.start_saga('s', null)", "22004"),
            ("select phantom.start_saga('s', '{}', repeat('k', 1001))", "22023"),
            ("select phantom.start_saga('s', '{}', 'k', '-1s')", "22023"),
        ]:
            self.refused(text, state)

    def test_pauses_grow_and_an_operator_steers(self) -> None:
        self.sql("insert into traps values ('b', '55000'), ('-a', '23514');" + chain(first_pause="1h", longest_pause="3h") + start("k"))
        shown = "select concat_ws(' ', status, step, waits_for, attempts, sqlstate, next_try - changed) from phantom.sagas"
        for attempts, hours in (1, 1), (2, 2), (3, 3):
            self.sql("select phantom.retry_saga('s', 'k')" if attempts > 1 else "")
            self.until(shown, f"running b the next try {attempts} 55000 0{hours}:00:00")
        self.assertEqual(self.sql("select phantom.wait_saga('s', 'k', '1ms')"), ["running"])
        self.refused("set statement_timeout = 10; select phantom.wait_saga('s', 'k')", "57014")
        for text in "select phantom.forget_saga('s', 'k')", "select phantom.drop_saga('s')", chain("ac"):
            self.refused(text, "55006")
        self.sql("select phantom.cancel_saga('s', 'k')")
        self.until(shown, "undoing a the next try 1 23514 01:00:00")
        mended: list[dict[str, object]] = [{"name": "a", "do": "", "undo": "select act($3, 'mended')"}]
        self.sql(define(mended) + "select phantom.retry_saga('s', 'k')")
        self.assertEqual(self.ending("k"), "undone a mended")
        self.assertEqual(self.sql("select phantom.drop_saga('s'); table phantom.sagas; select * from phantomdb_check()"), [])

    def test_deadlines_stop_a_step_and_ends_are_forgotten(self) -> None:
        self.sql("insert into traps values ('b', null);" + chain(**SLOW) + "select phantom.start_saga('s', '{}', 'k', '200ms')")
        self.assertIn(self.ending("k"), ["undone a -a", "undone"])  # on a slow machine it passes before the first step
        self.assertIn("the deadline passed", self.sql("select reason from phantom.sagas")[0])
        self.sql("update traps set sqlstate = '55000';" + chain(undo_on=["55"], keep="1ms") + start("brief"))
        self.until("select string_agg(key, ' ') from phantom.sagas", "k")
        self.assertEqual(self.ending("brief"), "a -a")

    def test_steps_have_the_owners_rights_and_roles_see_their_own(self) -> None:
        self.sql("""create role owner connection limit 0; create role ann login; create role bob login; create role heir superuser;
                    grant create on database postgres to owner; grant select on traps to owner; grant select on traces to public""")
        self.refused(chain(), "42501", user="ann")
        self.sql("set role owner;" + chain(**SLOW))
        self.refused(start("k"), "42501", user="ann")
        self.sql("select phantom.grant_saga('s', 'public'); grant create on database postgres to ann")
        self.sql(start("k"), user="ann")
        self.until("select sqlstate || started_by from phantom.sagas", "42501ann", user="ann")
        for text in chain(), "select phantom.drop_saga('s')", "select phantom.forget_saga('s', 'k', true)", "select phantom.grant_saga('s', 'bob')":
            self.refused(text, "42501", user="ann")
        unseen = "table phantom.sagas; select phantom.saga_progress('s', 'k'); select phantom.wait_saga('s', 'k'); select phantom.cancel_saga('s', 'k')"
        self.assertEqual(self.sql(unseen, user="bob"), ["f"])
        self.refused(start("k"), "23505", user="bob")
        self.sql("grant all on traces to owner; select phantom.revoke_saga('s', 'public')")
        self.assertEqual(self.sql("table phantom.saga_definitions; select phantom.retry_saga('s', 'k')", user="ann"), ["t"])
        self.assertEqual(self.ending("k", user="ann"), "done a b c")

        self.sql("set role owner;" + define([{"name": "a", "do": "select set_config('role', 'postgres', true)"}], name="up", **SLOW))
        self.sql("select phantom.start_saga('up', '{}')")
        self.until("select error from phantom.sagas where saga = 'up'", 'permission denied to set role "postgres"')
        self.assertIn("owner of saga up", psql(self.node, "drop role owner").stderr)
        self.refused("drop owned by owner", "55006")
        self.sql("reassign owned by owner to heir; drop owned by owner; drop role owner")
        self.assertEqual(self.sql("select distinct owner from phantom.saga_definitions"), ["heir"])

    def test_databases_keep_their_sagas_apart(self) -> None:
        self.sql("create database other; create database third;" + chain())
        self.sql(TABLES + chain("x") + start("k") + "select phantom.wait_saga('s', 'k')", database="third")
        self.sql("drop database third")  # a worker still has a session there
        self.sql(TABLES + "insert into traps values ('y', '55000');" + chain("xy", **SLOW) + start("k"), database="other")
        self.sql(start("k"))
        self.assertEqual(self.ending("k"), "done a b c")
        self.until("select step || attempts from phantom.sagas", "y1", database="other")
        self.refused("drop database other", "55006")
        more = "select phantom.start_saga('s', '{}') from generate_series(1, 20)"  # than workers: a step that is stopped has a successor
        self.sql(f"update traps set sqlstate = null; {more}", database="other")
        self.until(SLEEPERS, "8", database="other")
        self.sql("drop database other with (force); create database other")
        self.assertEqual(self.sql("table phantom.sagas; table phantom.saga_definitions; select * from phantomdb_check()", database="other"), [])

    def test_a_stop_and_a_backup_keep_a_saga_in_its_step(self) -> None:
        self.sql("insert into traps values ('b', null);" + chain(**SLOW) + start("k"))
        self.until(SLEEPERS, "1")
        self.sql(f"delete from traps; select phantomdb_backup('{self.folder}/backup')")
        self.node.restart()
        self.assertEqual(self.ending("k"), "done a b c")
        (self.folder / "copy").mkdir()
        subprocess.run([PHANTOMD, "--data", self.folder / "copy/data", "--restore", self.folder / "backup"], check=True, capture_output=True)
        self.node = Node(PHANTOMD, self.folder / "copy")
        self.assertEqual(self.ending("k"), "done a b c")

    def test_there_are_threads_only_for_work(self) -> None:
        threads = pathlib.Path(f"/proc/{self.node.process.pid}/task")

        def idle_threads() -> int:
            counts = []
            for _ in range(10):  # those of clients that have just left end soon
                counts.append(len(list(threads.iterdir())))
                time.sleep(0.01)
            return min(counts)

        self.sql(chain(keep="1ms") + "alter system set phantomdb.saga_workers = 0; select pg_reload_conf()")
        without = idle_threads()
        self.assertEqual(self.sql(start("k") + "select waits_for from phantom.sagas"), ["k", "phantomdb.saga_workers"])
        self.sql("alter system reset phantomdb.saga_workers; select pg_reload_conf()")
        self.until("select count(*) from phantom.sagas", "0")
        deadline = time.monotonic() + 120
        while idle_threads() > without:
            self.assertLess(time.monotonic(), deadline, "a worker stays")


class Kills(Case):
    """The same on one server, which starts again, and in a cluster, where another node takes over."""

    nodes: list[Node]

    def begin(self, is_cluster: bool) -> None:
        self.nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, *servers.REDIRECT) if is_cluster else [Node(PHANTOMD, self.folder / "one")]
        self.node = self.leader(self.nodes)
        self.sql(TABLES + chain(first_pause="10ms"))

    def leader(self, nodes: list[Node]) -> Node:
        deadline = time.monotonic() + 120
        for node in itertools.takewhile(lambda _: time.monotonic() < deadline, itertools.cycle(nodes)):
            if psql(node, "show in_hot_standby").stdout.strip() == "off":
                return node
            time.sleep(0.02)
        self.fail("nobody leads")

    def on_leader(self, text: str) -> None:
        """For what may be said twice: on a busy machine leaders also change by themselves."""
        while (done := psql(self.node, text)).returncode != 0:
            self.assertRegex(done.stderr, "ERROR:  (25006|40001|40003|08007|57P03)")
            self.node = self.leader(self.nodes)

    def await_sleepers(self, step: str, count: int) -> None:
        deadline = time.monotonic() + 120
        while psql(self.node, f"{SLEEPERS} and step = '{step}' and not pg_is_in_recovery()").stdout.strip() != str(count):
            self.assertLess(time.monotonic(), deadline, f"nobody reaches step {step}")
            self.node = self.leader(self.nodes)

    def kill(self) -> None:
        victim = self.node
        victim.process.kill()
        victim.process.wait()
        if others := [node for node in self.nodes if node is not victim]:
            self.node = self.leader(others)
        victim.launch()
        victim.wait_until_ready()

    def in_every_step(self) -> None:
        """Both sagas hang in a step that has written. The trap moves on before the kill, which is what ends their sleep."""
        self.on_leader("insert into traps values ('a', null);" + start("good") + start("bad"))
        for step, following, sleepers in ("a", "b", 2), ("b", "c", 2), ("c", "-b", 2), ("-b", "-a", 1), ("-a", "none", 1):
            self.await_sleepers(step[-1], sleepers)
            self.on_leader(f"update traps set step = '{following}'")
            self.kill()
        for self.node in self.nodes:
            self.assertEqual((self.ending("good"), self.ending("bad")), ("done a b c", "undone a b -b -a"))

    def under_load(self) -> None:
        """Kills fall anywhere, also into commits. A client repeats a start until it is answered, as keys allow."""
        batch, answered, is_over = 50, [], threading.Event()

        def client() -> None:
            while not is_over.is_set():
                first, deadline = len(answered) * batch, time.monotonic() + 120
                keys = f"case when i % 3 = 0 then 'bad' else 'good' end || i) from generate_series({first}, {first + batch - 1}) i"
                while all(psql(node, f"select phantom.start_saga('s', '{{}}', {keys}").returncode != 0 for node in self.nodes):
                    self.assertLess(time.monotonic(), deadline, "no node takes a start")
                    time.sleep(0.02)
                answered.append(first)
                while not is_over.is_set() and int(psql(self.node, OPEN).stdout or 0) > 3 * batch:
                    time.sleep(0.02)

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(client)
            try:
                for _ in range(KILLS):
                    self.until(f"select count(*) >= {len(answered) * batch + 10} from traces", "t")
                    self.kill()
            finally:
                is_over.set()
        running.result()
        self.until(OPEN, "0")
        total = len(answered) * batch
        bad = len(range(0, total, 3))
        for self.node in self.nodes:
            ends = self.sql("select status, steps, count(*) from phantom.sagas full join traces using (key) group by 1, 2 order by 1")
            self.assertEqual(ends, [f"done|a b c|{total - bad}", f"undone|a b -b -a|{bad}"])
            self.assertEqual(self.sql("select * from phantomdb_check()"), [])

    def test_a_server_in_every_step(self) -> None:
        self.begin(is_cluster=False)
        self.in_every_step()

    def test_a_server_under_load(self) -> None:
        self.begin(is_cluster=False)
        self.under_load()

    def test_the_leader_in_every_step(self) -> None:
        self.begin(is_cluster=True)
        self.in_every_step()

    def test_the_leader_under_load(self) -> None:
        self.begin(is_cluster=True)
        self.under_load()

    def test_a_step_that_outlives_its_leadership_does_not_commit(self) -> None:
        self.begin(is_cluster=True)
        former = self.node
        steps: list[dict[str, object]] = [{"name": "a", "do": "select act($3, 'a'); select pg_advisory_lock(1)"}]
        with subprocess.Popen([PSQL, "-XAtq", f"postgresql://postgres@127.0.0.1:{former.port}"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
            print("select pg_advisory_lock(1);", file=holder.stdin, flush=True)
            self.until("select count(*) from pg_locks where locktype = 'advisory'", "1")
            self.sql(define(steps) + start("k"))
            self.until("select count(*) from pg_locks where not granted", "1")
            heir = next(node for node in self.nodes if node is not former)
            psql(former, f"select phantom.transfer_leadership({self.nodes.index(heir) + 1})")
            self.node = self.leader([heir])
            self.assertEqual(self.ending("k"), "done a")
            self.assertIn("25006", psql(former, start("refused")).stderr)
            psql(heir, f"select phantom.transfer_leadership({self.nodes.index(former) + 1})")
            self.node = self.leader([former])
        self.until("select count(*) from pg_stat_activity where application_name = 'saga worker' and xact_start is not null", "0")
        self.assertEqual(self.ending("k"), "done a")


if __name__ == "__main__":
    if not shutil.which("psql"):
        print("skipped: psql is not installed")
        sys.exit(77)
    unittest.main()
