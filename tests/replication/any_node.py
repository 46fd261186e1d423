"""Writing on nodes that do not lead: docs/operations/clusters.md. `sql.scripts` compares statements there with PostgreSQL's."""

import concurrent.futures
import itertools
import random
import signal
import socket
import struct
import time

from ledger import UNKNOWN, Ledger
from stage import PHANTOMD, Client, Stage, kill, main, psql, servers


class AnyNode(Stage):
    def setUp(self):
        super().setUp()
        # Only the tests move leadership, also on a busy machine.
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--set", "phantomdb.on_follower=serve", "--set", "max_prepared_transactions=2",
                                     *servers.STEADY, "--http", "")
        self.leader, self.one, self.other = self.by_role()

    def by_role(self):
        """The leader first."""
        while not (found := self.sql(self.nodes[0], "select node from phantom.cluster where role = 'leader'")):
            time.sleep(0.02)
        place = int(found[0]) - 1
        return self.nodes[place:] + self.nodes[:place]

    def client(self, node):
        return self.enterContext(Client(node))

    def hand_over(self, to):
        number = str(self.nodes.index(to) + 1)
        self.sql(self.by_role()[0], f"select phantom.transfer_leadership({number})")
        for node in self.nodes:
            self.eventually(node, "select node from phantom.cluster where role = 'leader'", [number])

    def await_waiters(self, count):
        self.eventually(self.leader, "select count(*) from pg_locks where not granted", [str(count)])

    def test_a_follower_serves_only_who_asks_for_it(self):
        self.assertEqual(self.sql(self.one, "show in_hot_standby; show transaction_read_only; create table t (a int)"), ["off", "off"])
        self.refused(self.one, "set phantomdb.on_follower = redirect; insert into t values (1)", "25006")
        stale = self.client(self.one)
        self.assertEqual(stale("set phantomdb.max_staleness = '1 h'; insert into t values (1); table t"), ["1"])
        stale("set phantomdb.read_consistency = local; create table p (id int primary key);"
              "create table c (p int references p initially deferred)")
        leader = self.client(self.leader)
        for turn in range(15):  # nothing that writes goes by what the node happens to have
            leader("insert into t values (2)")
            self.assertEqual(stale("delete from t where a = 2 returning a"), ["2"])
            self.assertEqual(leader("create table gone (a int)") + stale("drop table if exists gone"), [])
            leader(f"create sequence s{turn}")
            self.assertEqual(stale(f"select nextval('s{turn}')"), ["1"])
            stale(f"begin; insert into c values ({turn})")
            leader(f"insert into p values ({turn})")
            self.assertEqual(stale("set constraints all immediate; commit" if turn % 2 else "commit"), [])
            self.assertEqual(leader(f"""select phantom.define_saga('g{turn}', '[{{"name": "s", "do": "select 1"}}]')"""), [""])
            self.assertEqual(stale(f"select phantom.start_saga('g{turn}', '{{}}', 'k')"), ["k"])
        self.eventually(self.other, "select count(*) from phantom.sagas where status = 'done'", ["15"])

    def test_a_session_ends_when_another_node_drops_its_database(self):
        self.sql(self.one, "create database d")
        sessions = [self.client(node) for node in (self.leader, self.other)]
        for session in sessions:
            session("select from pg_database")  # a login waits only briefly for its node to catch up
            session("\\c d\nselect 1")
        self.sql(self.one, "drop database d")
        for session in sessions:
            with self.assertRaises(ConnectionError):
                session("create schema s; create schema s")
        for node in self.nodes:
            self.assertEqual(self.sql(node, "select count(*) from pg_namespace where nspname = 's'"), ["0"])

    def test_locks_on_a_former_leader_do_not_pass_for_held(self):
        self.sql(self.one, "create table t (id serial primary key); insert into t default values")
        holder, waiter, writer = (self.client(self.leader) for _ in range(3))
        holder("begin; select from t for update")
        writer("begin; insert into t default values")
        waiter.send("delete from t")
        self.await_waiters(1)
        self.hand_over(self.one)
        self.assertEqual(waiter.receive() + writer("insert into t default values") + holder("commit"), ["40001"] * 3)
        self.assertEqual(waiter("delete from t returning id"), ["1"])

    def test_a_cascade_on_a_follower_locks_the_child_and_fires_its_triggers(self):
        self.sql(self.leader, """create table parent (id int primary key); create table seen (n serial primary key);
            create table child (id int primary key, parent int references parent on delete cascade);
            insert into parent values (1), (2); insert into child values (1, 1), (2, 2)""")
        holder, writer = self.client(self.leader), self.client(self.one)
        self.assertEqual(writer("select count(*) from child"), ["2"])
        holder("begin; lock table child in exclusive mode")
        writer.send("delete from parent where id = 1")
        self.await_waiters(1)
        holder("""commit; create function note() returns trigger language plpgsql as 'begin insert into seen default values; return null; end';
            create trigger note before delete on child execute function note()""")
        self.assertEqual(writer.receive(), [])
        writer("delete from seen")
        self.assertEqual(writer("delete from parent where id = 2; select count(*) from child; select count(*) from seen"), ["0", "1"])

    def test_a_batch_after_an_empty_statement_is_atomic(self):
        self.sql(self.leader, "create table t (id int primary key)")

        def message(kind, body=b""):
            return kind + struct.pack("!i", len(body) + 4) + body

        def batch(*statements):
            """Returns the kinds of the replies."""
            rest = message(b"B", bytes(8)) + message(b"E", bytes(5))
            link.sendall(b"".join(message(b"P", b"\0" + text + bytes(3)) + rest for text in statements) + message(b"S"))
            return replies()

        def replies():
            kinds = b""
            while not kinds.endswith(b"Z"):
                kind, size = struct.unpack("!ci", incoming.read(5))
                incoming.read(size - 4)
                kinds += kind
            return kinds

        self.assertEqual(self.sql(self.one, "table t"), [])
        link = self.enterContext(socket.create_connection(("127.0.0.1", self.one.port)))
        incoming = self.enterContext(link.makefile("rb"))
        link.sendall(message(b"", struct.pack("!i", 3 << 16) + b"user\0postgres\0\0"))
        replies()
        self.assertEqual(batch(b""), b"12IZ")
        self.assertEqual(batch(b"insert into t values (1)", b"insert into t values (1)"), b"12C12EZ")
        self.assertEqual(self.sql(self.one, "table t"), [])

    def test_numbers_rise_over_all_nodes_without_gaps(self):
        self.sql(self.one, "create table t (id serial primary key, v int); create table log (v int); insert into t (v) values (0)")
        for turn, node in zip(range(1, 10), itertools.cycle(self.nodes)):
            self.sql(node, f"insert into t (v) select {turn} from generate_series(1, {turn * 37}); insert into log values ({turn})")
        self.assertEqual(self.sql(self.other, "select count(*), max(id), array_agg(v order by id) = array_agg(v order by v) from t; "
                                              "select array_agg(v) from log; select last_value from t_id_seq"),
                         ["1666|1666|t", "{1,2,3,4,5,6,7,8,9}", "1666"])
        self.sql(self.one, "begin; truncate t restart identity; insert into t (v) values (1), (2); commit")
        self.sql(self.other, "begin; alter sequence t_id_seq restart 500; select nextval('t_id_seq'); rollback")
        self.assertEqual(self.sql(self.leader, "select nextval('t_id_seq')"), ["3"])
        self.sql(self.one, "create sequence small maxvalue 40")
        self.refused(self.other, "select nextval('small') from generate_series(1, 41)", "2200H")

    def test_a_follower_keeps_no_sequence_values_between_statements(self):
        self.sql(self.leader, "create sequence s")
        session = self.client(self.one)
        self.assertEqual(session("begin; select max(nextval('s')) from generate_series(1, 20)"), ["20"])
        self.assertEqual(self.sql(self.other, "select nextval('s'); select setval('s', 100)"), ["21", "100"])
        self.assertEqual(session("select nextval('s'); commit"), ["101"])

    def test_a_restart_on_a_follower_does_not_repeat_values_taken_meanwhile(self):
        self.sql(self.leader, "create sequence s")
        session = self.client(self.one)
        self.assertEqual(session("begin; alter sequence s restart 1"), [])
        self.assertEqual(self.sql(self.leader, "select nextval('s')"), ["1"])
        self.assertEqual(session("commit; select nextval('s')"), ["40001", "2"])
        self.assertEqual(session("begin; alter sequence s restart 100"), [])
        self.assertEqual(self.sql(self.other, "select nextval('s')"), ["3"])
        self.assertEqual(session("commit; select nextval('s')"), ["100"])
        self.assertEqual(session("alter sequence s restart 1; select nextval('s')"), ["1"])

    def test_waits_end_by_deadlock_timeout_and_cancel(self):
        self.sql(self.one, "create table t (id int primary key, v int); insert into t values (1, 0), (2, 0)")
        a, b = self.client(self.one), self.client(self.other)
        [pid] = b("select pg_backend_pid()")
        a("begin; update t set v = 1 where id = 1")
        self.assertEqual(b("set lock_timeout = 30; update t set v = 2; reset lock_timeout"), ["55P03"])
        self.assertEqual(b("set statement_timeout = 300; update t set v = 2; reset statement_timeout"), ["57014"])
        self.await_waiters(0)
        b.send("update t set v = 2")
        self.await_waiters(1)
        self.sql(self.other, f"select pg_cancel_backend({pid})")
        self.assertEqual(b.receive(), ["57014"])
        self.await_waiters(0)
        b("begin; update t set v = 2 where id = 2")
        b.send("update t set v = v + 10 where id = 1")
        self.await_waiters(1)
        self.assertEqual(a("update t set v = 1 where id = 2; rollback"), ["40P01"])
        self.assertEqual(b.receive() + b("commit; table t"), ["1|10", "2|2"])

    def test_many_rows_take_their_locks_together(self):
        rows = "".join(f"n{i}\t{i % 7}\n" for i in range(5000))
        self.sql(self.one, f"""create table parent (id int primary key); insert into parent select generate_series(0, 6);
            create table t (id serial primary key, name text unique, parent int references parent) with (keep_changes = '1 h');
            copy t (name, parent) from stdin;\n{rows}\\.
            insert into t (name, parent) select 'n' || i, 1 from generate_series(4000, 5999) i on conflict (name) do update set parent = 2;
            update t set name = name || '!' where id % 2 = 0; delete from t where id % 5 = 0""")
        self.assertEqual(self.sql(self.other, "select count(*) from t; select count(*) from phantom.changes('t'); "
                                              "select * from phantomdb_check()"), ["4800", "11200"])
        # COPY finds out afterwards that a key was taken.
        rival, copier = self.client(self.leader), self.client(self.other)
        rival("begin; insert into t (name) values ('taken')")
        copier.process.stdin.write(b"copy t (name) from stdin;\nfree\ntaken\n\\.\n")
        self.await_waiters(1)
        rival("commit")
        self.assertEqual(copier("select name from t where name in ('free', 'taken')"), ["23505", "taken"])

    def test_a_session_outlives_the_leadership_of_its_node(self):
        self.sql(self.one, "create table t (id serial primary key, v int)")
        sessions = [self.client(node) for node in self.nodes]
        for session in sessions:
            session("create temp table mine as select 7 as v; prepare add as insert into t (v) table mine; listen news")
        holder, locker = self.client(self.other), self.client(self.leader)
        holder("begin; insert into t (v) values (0)")
        locker("select pg_advisory_lock(1)")
        self.assertEqual(self.sql(self.one, "select pg_try_advisory_lock(1)"), ["f"])
        self.hand_over(self.one)
        self.assertEqual(holder("commit; select count(*) from t"), ["40001", "0"])
        with self.assertRaises(ConnectionError):  # nothing else would tell it that the lock is gone
            while locker("select 1"):
                pass
        self.sql(self.other, "select pg_advisory_lock(1); notify news, 'moved'")
        for session in sessions:
            self.assertIn('"news" with payload "moved"', "".join(session("execute add")))
        self.assertEqual(self.sql(self.leader, "select count(distinct id), sum(v) from t"), ["3|21"])

    def test_no_request_fails_while_leadership_is_handed_round(self):
        self.sql(self.one, "create table counts (id int primary key, n int); create table log (id serial primary key);"
                           "insert into counts values (1, 0), (2, 0)")
        reader = self.client(self.leader)
        reader("begin; select count(*) from counts")
        is_over = False

        def work(session):
            count = 0
            while not is_over:
                self.assertEqual(session(f"begin; update counts set n = n + 1 where id = {count % 2 + 1}; insert into log default values; "
                                         "commit"), [])
                count += 1
            return count

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            workers = [pool.submit(work, self.client(node)) for node in self.nodes]
            try:
                for turn, node in enumerate((self.one, self.other, self.leader, self.one), 1):
                    self.eventually(node, f"select count(*) >= {3 * turn} from log", ["t"])
                    self.hand_over(node)
            finally:
                is_over = True
            count = sum(worker.result() for worker in workers)
        self.assertGreater(count, 10)
        self.assertEqual(reader("delete from log where id < 0; commit; select sum(n) from counts; select count(*) from log"), [str(count)] * 2)

    def test_what_a_dead_node_held_is_given_back(self):
        self.sql(self.one, "create table t (id int primary key); insert into t values (1)")
        self.client(self.one)("create temp table mine (a int); select pg_advisory_lock(1); begin; delete from t")
        frozen = self.client(self.other)
        frozen("begin; insert into t values (2)")
        kill(self.one)
        self.one.launch()
        self.one.wait_until_ready()
        self.eventually(self.one, "table t", ["1"])  # the leader needs it for a majority
        self.other.pause()
        self.sql(self.leader, "select pg_advisory_lock(1); delete from t; insert into t values (2)")
        self.other.process.send_signal(signal.SIGCONT)
        self.assertEqual(frozen("commit"), ["40001"])
        self.eventually(self.one, "select count(*) from pg_class where relname = 'mine'", ["0"])

    def test_prepared_transactions_are_finished_on_any_node(self):
        self.sql(self.one, "create role clerk login; begin; create table t (id serial primary key); insert into t default values; "
                           "prepare transaction 'p'")
        self.sql(self.other, "select from pg_roles")  # a login waits only briefly for its node to catch up
        self.refused(self.other, "commit prepared 'p'", "42501", user="clerk")
        self.hand_over(self.one)
        self.assertEqual(self.sql(self.other, "commit prepared 'p'; insert into t default values; table t"), ["1", "2"])
        self.refused(self.leader, "rollback prepared 'p'", "42704")

    def test_definitions_on_all_nodes_at_once_disturb_nobody(self):
        self.sql(self.one, "create table t (a int)")
        writer = self.client(self.leader)
        writer("begin isolation level repeatable read; insert into t values (1)")

        def define(number):
            self.sql(self.nodes[number], "".join(f"create table t{number}_{i} (id serial primary key); insert into t{number}_{i} default values;"
                                                 for i in range(15)))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(define, range(3)))
        self.assertEqual(writer("insert into t values (2); commit"), [])
        for node in self.nodes:
            self.assertEqual(self.sql(node, "select count(*) from pg_tables where tablename ~ '^t._'; select * from phantomdb_check()"), ["45"])

    def test_every_transfer_is_what_its_client_was_told_while_leaders_change_and_die(self):
        self.sql(self.one, "create table accounts (id int primary key, balance int); create table done (id text primary key);"
                           "insert into accounts select i, 100 from generate_series(1, 6) i")
        ledger, is_over = Ledger(), False

        def transfer(session):
            a, b = sorted(random.sample(range(1, 7), 2))
            level = random.choice(["read committed", "repeatable read", "serializable"])
            [name] = session(f"begin isolation level {level}; select phantom.transaction_id()")
            failed = len(name) == 5 or session(f"update accounts set balance = balance - 1 where id = {a}; insert into done values ('{name}');"
                                               f"update accounts set balance = balance + 1 where id = {b}")
            if failed:
                ledger.record(name, "an error before COMMIT")
            errors = session("commit") if failed else ledger.commit(session, name)
            self.assertIn(errors, ([], ["40001"], ["57P03"], ["08007"]))

        def work(node):
            while not is_over:
                try:
                    with Client(node) as session:
                        while not is_over:
                            transfer(session)
                except (ConnectionError, OSError):
                    time.sleep(0.05)

        def await_commits():
            goal, deadline = ledger.commits + 40, time.monotonic() + 100
            while ledger.commits < goal:
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.01)

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            workers = [pool.submit(work, node) for node in self.nodes * 2]
            try:
                for _ in range(2):
                    await_commits()
                    self.hand_over(self.by_role()[1])
                    await_commits()
                    leader = self.by_role()[0]
                    kill(leader)
                    await_commits()
                    leader.launch()
                    leader.wait_until_ready()
            finally:
                is_over = True
            for worker in workers:
                worker.result()
        done = self.sql(self.one, "table done")
        ledger.check(lambda: done)
        follower = self.by_role()[1]
        for name in ledger.keys_with(*UNKNOWN):
            self.eventually(follower, f"select phantom.transaction_status('{name}')", ["committed" if name in done else "aborted"])
        for node in self.nodes:
            self.assertEqual(psql(node, "select sum(balance) from accounts").stdout, "600\n")


if __name__ == "__main__":
    main()
