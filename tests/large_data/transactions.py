"""Large transactions are atomic beside other sessions, through kills, and in a cluster."""

import concurrent.futures
import random
import threading
import time

import stage

ROWS = 5000
TABLE = f"""
create table t (id int primary key, round int, own int, pad text);
create index on t (round, id);
insert into t select g, 0, 0, md5(g::text) from generate_series(1, {ROWS}) g
"""
SMALL = "set phantomdb.operator_memory = 16"
ROUND = "update t set round = round + 1"
WHOLE = "select count(*), max(round) - min(round), (select count(*) from t i where i.round = (select max(round) from t)) from t"
IS_WHOLE = [f"{ROWS}|0|{ROWS}"]


class Transactions(stage.Stage):
    def check(self, server):
        self.assertEqual(self.sql(server, WHOLE), IS_WHOLE)
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])

    def race(self, large, small, reader):
        """Small updates of the same rows must neither be lost nor show a part of a large one."""
        done = threading.Event()

        def repeat(server, statement, expected):
            count = 0
            with stage.Client(server) as client:
                while not done.is_set():
                    self.assertEqual(client(statement.format(id=count * 997 % ROWS + 1)), expected)
                    count += 1
            return count

        twice = "begin; " + "update t set own = own + 1 where id = {id}; " * 2 + "commit"
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writes, reads = pool.submit(repeat, small, twice, []), pool.submit(repeat, reader, WHOLE, IS_WHOLE)
            try:
                self.sql(large, "; ".join([SMALL] + [ROUND] * 8))
            finally:
                done.set()
        self.assertGreater(min(reads.result(), writes.result()), 0)
        self.assertEqual(self.sql(reader, "select min(round), sum(own) from t"), [f"8|{2 * writes.result()}"])
        self.check(reader)

    def test_an_open_serializable_transaction_keeps_little_of_large_commits(self):
        server = self.start("server", "--set", "phantomdb.query_memory=96")
        self.sql(server, f"{TABLE}; create table notes (n int)")
        with stage.Client(server) as apart, stage.Client(server) as overlapping:
            apart("begin isolation level serializable; select own from t where id = 1")
            overlapping("begin isolation level serializable; select own from t where id = 3000")
            self.sql(server, "create table c as select g, repeat(md5(g::text), 50) from generate_series(1, 100000) g")
            self.sql(server, "update t set pad = repeat(pad, 9) where id > 1000")
            self.assertEqual(apart("insert into notes values (1); commit"), [])
            self.assertEqual(overlapping("insert into notes values (2); commit"), ["40001"])

    def test_serializable_validates_any_number_of_scans(self):
        server = self.start("server")
        self.sql(server, f"{TABLE}; create table notes (n int)")
        scans = "do 'begin for i in 1..17000 loop perform count(*) from t where id between 1 and 2; end loop; end'"
        for changed, answer in (4000, []), (9, ["40001"]):
            with stage.Client(server) as client:
                client(f"begin isolation level serializable; {scans}; select sum(own) from t where id between 8 and 10")
                self.sql(server, f"update t set own = own + 1 where id = {changed}")
                self.assertEqual(client("insert into notes values (1); commit"), answer)

    def kill_during_rounds(self, server, seed):
        """Returns the last round that was acknowledged."""
        with stage.Client(server) as client:
            start = time.monotonic()
            (last,) = client(f"{SMALL}; {ROUND}; select max(round) from t")
            killer = threading.Timer((time.monotonic() - start) * random.Random(seed).uniform(0.3, 1.2), stage.kill, [server])
            killer.start()
            try:
                while True:
                    (last,) = client(f"{ROUND}; select max(round) from t")
            except ConnectionError:
                killer.join()
        return int(last)

    def test_sessions_beside_large_commits(self):
        server = self.start("server")
        self.sql(server, TABLE)
        self.race(server, server, server)

    def test_row_locks_stay_exact(self):
        server = self.start("server")
        self.sql(server, TABLE)
        free = "select count(*) from (select from t for update skip locked) s"
        with stage.Client(server) as large, stage.Client(server) as small:
            large(f"{SMALL}; begin; {ROUND} where id % 2 = 0; savepoint s; {ROUND} where id % 4 = 1")
            self.assertEqual(small(free), [str(ROWS // 4)])
            small.send("begin; update t set own = 1 where id = 4001 returning round")
            self.eventually(server, "select count(*) from pg_locks where not granted", ["1"])
            large("rollback to s")
            self.assertEqual(small.receive(), ["0"])
            small.send("update t set own = 1 where id = 4000 returning round")
            self.eventually(server, "select count(*) from pg_locks where not granted", ["1"])
            self.assertEqual(large(f"{ROUND} where id = 4001; rollback to s; commit"), ["40P01"])
            self.assertEqual(small.receive(), ["1"])

    def test_triggers_and_deferred_checks_spill(self):
        server = self.start("server")
        self.sql(server, f"""{TABLE};
            create table child (id int constraint c references t initially deferred);
            create function count_up() returns trigger language plpgsql as 'begin update t set own = own + 1 where id = new.id; return null; end';
            create trigger a after insert on child for each row execute function count_up()""")
        with stage.Client(server) as client:
            fill = f"{SMALL}; begin; insert into child select generate_series(1, {ROWS + 1})"
            mend = f"delete from child where id > {ROWS}"
            self.assertEqual(client(f"{fill}; savepoint s; {mend}; set constraints c immediate; rollback to s; commit"), ["23503"])
            failing = "savepoint s; set local temp_file_limit = 0; insert into child select id from t; rollback to s"
            self.assertEqual(client(f"{fill}; {failing}; {mend}; commit; select min(own), max(own) from t"), ["53400", "1|1"])

    def test_a_new_table_is_filled_ahead_of_its_commit(self):
        server, preparing = self.start("server"), self.start("preparing", "--set", "max_prepared_transactions=1")
        intact = "select count(*) from (select *, row_number() over () n from c) s where n = g and v = repeat('x', g % 2200)"
        gone = "select * from phantomdb_check(); select to_regclass('c') is null"
        for engine in "btree", "lsm":
            create = f"create table c using {engine} as select g, repeat('x', g % 2200) v from generate_series(1, 9000) g"
            with stage.Client(server) as client:
                self.assertEqual(client(f"{create} where 1 / (g - 8900) < 2; {gone}"), ["22012", "t"])
                self.assertEqual(client(f"begin; {create}; truncate c; commit; {intact}; drop table c"), ["0"])
                self.assertEqual(client(f"begin; {create}; drop table c; commit; {gone}"), ["t"])
                self.assertEqual(client(f"begin; {create}; {intact}"), ["9000"])
                stage.crash(server)
            self.assertEqual(self.sql(server, f"{gone}; begin; {create}; delete from c where g > 8000; commit"), ["t"])
            stage.crash(server)
            self.assertEqual(self.sql(server, f"{intact}; drop table c; {gone}"), ["8000", "t"])
        self.assertEqual(self.sql(preparing, f"begin; {create}; prepare transaction 'p'; commit prepared 'p'; {intact}"), ["9000"])

    def test_kills(self):
        server = self.start("server")
        self.sql(server, TABLE)
        for seed in range(8):
            last = self.kill_during_rounds(server, seed)
            server.launch()
            server.wait_until_ready()
            self.check(server)
            self.assertIn(int(self.sql(server, "select max(round) from t")[0]) - last, (0, 1))
            self.assertEqual(list(self.folder.glob("server/data/temp/*")), [])

    def test_a_cluster(self):
        nodes = self.cluster()
        leader = self.leader_of(nodes)
        self.sql(leader, f"{TABLE}; alter database postgres set phantomdb.on_follower = 'serve'")
        followers = [node for node in nodes if node is not leader]
        for node in followers:
            self.eventually(node, "show phantomdb.on_follower", ["serve"])
        self.race(followers[0], leader, followers[1])
        self.sql(followers[0], "create table wide as select id, repeat(pad, 50) from t")
        self.assertEqual(self.sql(leader, "select count(distinct id) from wide"), [str(ROWS)])
        last = self.kill_during_rounds(leader, 1)
        leader.launch()
        leader.wait_until_ready()
        for node in nodes:
            self.eventually(node, f"select max(round) - {last} in (0, 1) from t", ["t"])
            self.check(node)

    def test_copy_shows_progress(self):
        server = self.start("server")
        with stage.Client(server) as client:
            client("create table t (id int)")
            client.process.stdin.write(b"copy t from stdin where id = 1;\n" + b"1\n2\n" * 20_000)
            progress = "select command, relid::regclass, least(bytes_processed, tuples_processed, tuples_excluded) > 1000"
            self.eventually(server, f"{progress} from pg_stat_progress_copy", ["COPY FROM|t|t"])
            self.assertEqual(client("\\.\nselect count(*) from pg_stat_progress_copy"), ["0"])


if __name__ == "__main__":
    stage.main()
