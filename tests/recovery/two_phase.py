"""Prepared transactions outlive kills, backups and leaders, with their locks.

two_phase.py BUILD_FOLDER [TEST…]      the folder with phantomd; ends with 77 where psql is missing
"""

import concurrent.futures
import itertools
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import servers  # noqa: E402

PHANTOMD = pathlib.Path(sys.argv.pop(1)).resolve() / "phantomd"
TABLES = """create table accounts (id int primary key, balance int); insert into accounts values (1, 100), (2, 100), (3, 100);
            create table entries (amount int); insert into entries values (0)"""
WORK = """begin isolation level serializable; select from accounts where id = 3; update accounts set balance = 90 where id = 1;
          insert into entries values (-10), (-1); delete from entries where amount = -1;
          create table notes (id serial primary key); insert into notes default values;
          prepare transaction 'pay'"""


def psql(server, text, database="postgres"):
    address = f"postgresql://postgres@127.0.0.1:{server.port}/{database}"
    command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=verbose", address]
    return subprocess.run(command, input=text, capture_output=True, text=True, check=False, timeout=60)


def kill(server):
    server.process.kill()
    server.process.wait()


class TwoPhase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(servers.ending_all())

    def sql(self, server, text, database="postgres"):
        done = psql(server, text, database)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.split()

    def refused(self, server, text, state):
        self.assertIn(f"ERROR:  {state}", psql(server, text).stderr)

    def start(self, name):
        server = servers.Phantomd(PHANTOMD, self.folder / name, "--set", "max_prepared_transactions=4")
        server.wait_until_ready()
        return server

    def crash(self, server):
        kill(server)
        server.launch()
        server.wait_until_ready()

    def leader_of(self, nodes):
        deadline = time.monotonic() + 60
        for node in itertools.takewhile(lambda _: time.monotonic() < deadline, itertools.cycle(nodes)):
            if psql(node, "show in_hot_standby").stdout.strip() == "off":
                return node
        self.fail("nobody leads")

    def finish_work(self, server):
        """WORK is prepared: it has all its effects on others, and then commits whole."""
        self.assertEqual(self.sql(server, "select gid from pg_prepared_xacts"), ["pay"])
        self.assertEqual(self.sql(server, "select id from accounts for update skip locked"), ["2", "3"])
        self.refused(server, "set lock_timeout = 50; drop table entries", "55P03")
        self.refused(server, "set lock_timeout = 50; create table notes (a int)", "55P03")
        self.refused(server, "begin isolation level serializable; delete from accounts where id = 3; commit", "40001")
        self.refused(server, "begin; prepare transaction 'pay'", "42710")
        self.sql(server, "insert into entries values (5); create table later (id serial primary key); insert into later values (7)")
        self.assertEqual(self.sql(server, "select count(*) from phantomdb_check()"), ["0"])
        self.sql(server, "commit prepared 'pay'")
        self.assertEqual(self.sql(server, "select amount from entries order by 1"), ["-10", "0", "5"])
        self.assertEqual(self.sql(server, "insert into notes default values; table notes; table later"), ["1", "2", "7"])
        self.assertEqual(self.sql(server, "select balance from accounts where id = 1 for update nowait"), ["90"])
        self.sql(server, "begin isolation level serializable; delete from accounts where id = 3; commit")
        self.assertEqual(self.sql(server, "select count(*) from phantomdb_check(); table pg_prepared_xacts"), ["0"])

    def test_it_is_off_until_asked_for_and_bounded(self):
        server = servers.Phantomd(PHANTOMD, self.folder / "one")
        self.refused(server, "begin; prepare transaction 'a'", "55000")
        self.sql(server, "alter system set max_prepared_transactions = 1; select pg_reload_conf(); create database other")
        self.sql(server, "begin; prepare transaction 'a'", "other")
        self.refused(server, "begin; prepare transaction 'b'", "53200")
        self.refused(server, "commit prepared 'a'", "0A000")
        self.refused(server, "drop database other", "55006")
        self.refused(server, "create sequence s; begin; alter sequence s restart; prepare transaction 's'", "0A000")
        self.sql(server, "alter system reset max_prepared_transactions; select pg_reload_conf()")
        self.sql(server, "commit prepared 'a'", "other")
        self.sql(server, "drop database other")

    def test_a_kill_and_a_backup_keep_it(self):
        server = self.start("live")
        self.sql(server, f"{TABLES}; {WORK}; select phantomdb_backup('{self.folder}/backup')")
        self.crash(server)
        self.sql(server, "checkpoint")
        self.crash(server)
        self.finish_work(server)
        self.crash(server)
        self.assertEqual(self.sql(server, "select count(*) from notes; table pg_prepared_xacts"), ["2"])
        (self.folder / "copy").mkdir()
        subprocess.run([PHANTOMD, "--data", self.folder / "copy/data", "--restore", self.folder / "backup"], check=True, capture_output=True)
        self.finish_work(self.start("copy"))

    def test_tables_that_are_written_anew_keep_their_rows(self):
        server = self.start("one")
        self.sql(server, f"""create table keyed (a int8 not null); insert into keyed values (1), (2), ({2**63 - 2}); create table emptied (a int);
                             begin; alter table keyed add primary key (a); prepare transaction 'key';
                             begin; truncate emptied; insert into emptied values (1), (2); prepare transaction 'empty'""")
        self.crash(server)
        self.sql(server, """rollback prepared 'key'; insert into keyed select generate_series(3, 6);
                            commit prepared 'empty'; insert into emptied values (3)""")
        self.assertEqual(self.sql(server, "select count(*) from keyed; select count(*) from emptied"), ["7", "3"])

    def test_the_next_leader_has_it(self):
        nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, *servers.REDIRECT)
        for node in nodes:
            self.sql(node, "alter system set max_prepared_transactions = 4; select pg_reload_conf()")
        first = self.leader_of(nodes)
        self.sql(first, f"{TABLES}; {WORK}")
        others = [node for node in nodes if node is not first]
        self.assertEqual(self.sql(others[0], "select gid from pg_prepared_xacts"), ["pay"])
        self.refused(others[0], "commit prepared 'pay'", "25006")
        kill(first)
        second = self.leader_of(others)
        self.finish_work(second)
        first.launch()
        first.wait_until_ready()
        self.assertEqual(self.sql(first, "select count(*) from notes; table pg_prepared_xacts"), ["2"])

        # A node that leads again has forgotten what was decided elsewhere.
        self.sql(second, "begin; delete from accounts; prepare transaction 'gone'")
        for before, after, statement in (second, first, "rollback prepared 'gone'"), (first, second, "update accounts set balance = 0"):
            psql(before, f"select phantom.transfer_leadership({nodes.index(after) + 1})")
            self.sql(self.leader_of([after]), "set lock_timeout = 5000; " + statement)
        self.refused(second, "commit prepared 'gone'", "42704")
        self.assertEqual(self.sql(second, "select count(*) from accounts"), ["2"])

    def test_transfers_between_two_servers_stay_whole_under_kills(self):
        """The test is the coordinator: it commits where both have prepared, and after a kill settles what is left."""
        banks = [self.start("left"), self.start("right")]
        for bank in banks:
            self.sql(bank, "create table moves (id int primary key)")
        decided = set()

        def transfer(numbers):
            for number in numbers:
                if any(psql(bank, f"begin; insert into moves values ({number}); prepare transaction '{number}'").returncode for bank in banks):
                    return
                decided.add(str(number))
                if any(psql(bank, f"commit prepared '{number}'").returncode for bank in banks):
                    return

        numbers = itertools.count()
        for victim in banks * 2:
            with concurrent.futures.ThreadPoolExecutor(3) as pool:
                wanted, clients = len(decided) + 4, [pool.submit(transfer, numbers) for _ in range(3)]
                while len(decided) < wanted and not all(client.done() for client in clients):
                    time.sleep(0.005)
                kill(victim)
            self.assertGreaterEqual(len(decided), wanted)
            victim.launch()
            victim.wait_until_ready()
            for bank in banks:
                for name in self.sql(bank, "select gid from pg_prepared_xacts"):
                    self.sql(bank, f"{'commit' if name in decided else 'rollback'} prepared '{name}'")
                self.assertEqual(set(self.sql(bank, "table moves")), decided)


if __name__ == "__main__":
    if shutil.which("psql") is None:
        print("skipped: psql is not installed")
        sys.exit(77)
    unittest.main()
