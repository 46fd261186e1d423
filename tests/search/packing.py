"""Search indexes give the same answers with the packer stopped, racing and killed, on a server and on shards.

PHANTOMDB_SEARCH_ROUNDS lengthens the tests.
"""

import concurrent.futures
import contextlib
import os
import random
import threading
import time

from corpus import BACKLOG, INDEXES, CorpusTest, change, table
from stage import PHANTOMD, Client, crash, kill, main, servers

ROUNDS = int(os.environ.get("PHANTOMDB_SEARCH_ROUNDS", "3"))
ROWS = 700
STOPPED = "--set", "phantomdb.index_packing=off"
PACK = "select count(gin_clean_pending_list(i)) from unnest('{by_words,by_tags,by_score}'::regclass[]) i"
NAMES = """create extension pg_trgm;
    create table names (id int, name text) with (place = 'everywhere');
    insert into names values (1, 'harbour'), (2, 'harp'), (3, 'train');
    create index by_name on names using gin (name gin_trgm_ops)"""


class Packing(CorpusTest):
    @contextlib.contextmanager
    def racing(self, writer, packer, is_killed=False):
        """A session writes and another packs meanwhile. Neither may see an error unless its server is killed."""
        over = threading.Event()
        rng = random.Random(self.rng.random())

        def repeat(server, statement, wanted):
            with Client(server) as client, contextlib.suppress(ConnectionError if is_killed else ()):
                while not over.wait(0.005):
                    answer = client(statement())
                    if not is_killed:
                        self.assertEqual(answer, wanted)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sessions = [
                pool.submit(repeat, writer, lambda: change(rng, ROWS, rng.choice([1, 5, 60])), []),
                pool.submit(repeat, packer, lambda: PACK, ["3"]),
            ]
            try:
                yield
            finally:
                over.set()
        for session in sessions:
            session.result()

    def check_snapshot(self, server, rounds=2):
        with Client(server) as client:
            client("begin isolation level repeatable read")
            self.check_answers(client, rounds)

    def test_answers_do_not_depend_on_packing(self):
        server = self.start("server", *STOPPED)
        for key in ("id", "label"):
            with Client(server) as client:
                self.assertEqual(client(f"{table(key)} {change(self.rng, ROWS, ROWS)}; {INDEXES} {BACKLOG}"), ["0"])
                for _ in range(ROUNDS):
                    self.assertEqual(client(f"begin; {change(self.rng, ROWS + 300, 250)}; {change(self.rng, ROWS, 30)}"), [])
                    self.check_answers(client)
                    self.assertNotEqual(client(f"commit; {BACKLOG}"), ["0"])
                    self.check_integrity(server)
                    self.assertEqual(client(f"vacuum notes; {BACKLOG}"), ["0"])
                    self.check_answers(client)
                self.assertEqual(client("update notes set id = id + 5000 where id % 3 = 0; vacuum notes"), [])
                self.check_answers(client)
                self.check_integrity(server)
                self.assertEqual(client("delete from notes; vacuum notes; select count(*) from notes where tags && '{w0}'"), ["0"])
                self.check_integrity(server)
                client("drop table notes")

    def test_the_background_task_packs(self):
        server = self.start("server", *STOPPED)
        self.sql(server, table() + INDEXES + change(self.rng, ROWS, ROWS))
        server.stop()
        server = self.start("server")
        self.eventually(server, BACKLOG, ["0"])
        self.check_snapshot(server)

    def test_races_and_crashes(self):
        server = self.start("server")
        self.sql(server, table() + INDEXES + change(self.rng, ROWS, ROWS))
        for _ in range(ROUNDS):
            with self.racing(server, server):
                self.check_snapshot(server)
            with self.racing(server, server, is_killed=True):
                time.sleep(self.rng.uniform(0.1, 0.4))
                kill(server)
            crash(server)
            self.check_snapshot(server)
            self.check_integrity(server)

    def test_schema_changes_race_with_the_packer(self):
        server = self.start("server")
        self.sql(server, table() + INDEXES + change(self.rng, ROWS, ROWS))
        with self.racing(server, server):
            for statement in (
                "reindex table notes",
                "begin; drop index by_tags; rollback",
                "create index concurrently extra on notes using gin (tags); vacuum notes; drop index extra",
                "alter table notes add filler float default random()",
                "truncate notes",
            ):
                self.sql(server, statement)
                self.check_integrity(server)

    def test_only_writers_conflict_with_serializable_readers(self):
        server = self.start("server", *STOPPED)
        self.sql(server, f"create table other (n int); {table()} {INDEXES} {change(self.rng, ROWS, ROWS)}")
        read = "begin isolation level serializable; insert into other select count(*) from notes where tags @> '{w1}'"
        with Client(server) as reader:
            for meanwhile, outcome in [
                (PACK, []),
                ("insert into notes values (-1, 'w2')", []),
                (f"insert into notes values (-2, 'w1'); {PACK}", ["40001"]),
                (f"delete from notes where id = -2; {PACK}", ["40001"]),
            ]:
                self.assertEqual(reader(read), [])
                self.sql(server, meanwhile)
                self.assertEqual(reader("commit"), outcome, meanwhile)

    def test_the_entries_of_a_deleted_row_never_lead_to_a_new_row(self):
        server = self.start("server")
        self.sql(server, f"{table()} {INDEXES} insert into notes values (2, 'new')")
        old_rows = "select id from notes where tags @> '{old}'"
        with Client(server) as client:
            for reuse in "insert into notes values (1, 'new')", "update notes set id = 1 where id = 2":
                for level, outcome in ("read committed", []), ("repeatable read", ["40001"]), ("serializable", ["40001"]):
                    self.sql(server, "insert into notes values (1, 'old')")
                    self.assertEqual(client(f"begin isolation level {level}; {old_rows}"), ["1"])
                    self.sql(server, "delete from notes where id = 1")
                    self.assertEqual(client("insert into notes values (3, 'unrelated')"), [])
                    self.assertEqual(client("delete from notes where id = 2; insert into notes values (2, 'own')"), [])
                    self.assertEqual(client(reuse), outcome)
                    client("rollback")

    def test_a_reused_key_commits_but_never_hides_a_row_of_the_snapshot(self):
        server = self.start("server")
        self.sql(server, "create table p (k int primary key); insert into p values (1), (2)")
        self.sql(server, "create table t (id int primary key, code int unique, k int references p on delete cascade)")
        self.sql(server, "create index on t (k); insert into t select n, n, 2 from generate_series(10, 1000) n")
        self.sql(server, "create table u (id int references t on delete cascade)")
        cases = [
            (1, 2, "select * from t where id = 1"),
            (1, 2, "select * from t where code = 1"),
            (1, 2, "select * from t order by id desc"),
            (1, 2, "select count(*) from t where k = 1"),
            (1, 2, "insert into t values (1) on conflict (id) do update set code = 3"),
            (1, 2, "delete from p where k = 1"),
            (2, 1, "select * from t where code = 1"),
            (2, 1, "update t set id = 3 where id = 2"),
            (2, 1, "delete from t where id = 2"),
        ]
        with Client(server) as client:
            for key, code, ambiguous in cases:
                self.sql(server, "delete from t where k = 1; insert into t values (1, 1, 1)")
                self.assertEqual(client("begin isolation level repeatable read; select id from t where k = 1"), ["1"])
                self.sql(server, "delete from t where k = 1")
                self.assertEqual(client(f"insert into t values ({key}, {code}, 1) returning id"), [str(key)])
                self.assertEqual(client("savepoint written; select code from t where id = 10"), ["10"])
                self.assertEqual(client(ambiguous), ["40001"], ambiguous)
                self.assertEqual(client(f"rollback to written; insert into u values ({key}); commit"), [])
                self.assertEqual(client("select code from t join u using (id)"), [str(code)])

    def test_a_reused_key_of_a_path_index_hides_no_row(self):
        server = self.start("server")
        self.sql(server, "create table d (_id int primary key, doc jsonb not null); create unique index on d (phantom.path(doc, 'm'))")
        self.sql(server, "insert into d select n, jsonb_build_object('m', n) from generate_series(1, 1000) n")
        find = """select _id from phantom.find('d', '{"m": 1}')"""
        with Client(server) as client:
            self.assertEqual(client(f"begin isolation level repeatable read; {find}"), ["1"])
            self.sql(server, "delete from d where _id = 1")
            self.assertEqual(client("""insert into d values (-1, '{"m": 1}')"""), [])
            self.assertEqual(client(find), ["40001"])

    def test_a_prepared_transaction_outlasts_packing_and_a_crash(self):
        server = self.start("server", *STOPPED, "--set", "max_prepared_transactions=1")
        self.sql(server, table() + INDEXES + change(self.rng, 300, 300))
        update = "update notes set body = 'w2 w3' where tags @> '{w1}'"
        self.sql(server, f"begin isolation level serializable; {update}; prepare transaction 'p'")
        crash(server)
        self.assertEqual(self.sql(server, f"vacuum notes; {BACKLOG}"), ["0"])
        self.assertEqual(self.sql(server, "commit prepared 'p'; select count(*) from notes where tags @> '{w1}'"), ["0"])
        self.check_snapshot(server)
        self.check_integrity(server)

    def test_a_partial_index_whose_keys_decide_nothing(self):
        with Client(self.start("server")) as client:
            client("create table t as select i, array[i] a from generate_series(1, 50) i")
            client("create index few on t using gin (a) where i < 10")
            self.assertEqual(self.through(client, "few", "select count(*) from t where a @> '{}' and i < 10"), ["9"])

    def check_distributed_joins(self, nodes):
        """Other nodes can search their copy of a small table, but they do not have the session's settings."""
        self.sql(nodes[0], NAMES)
        join = "select count(*) from notes join names on notes.id % 100 = names.id where name"
        for node in nodes:
            with Client(node) as client:
                self.assertEqual(self.through(client, "by_name", f"{join} like '%bour'"), ["21"])
                for threshold, count in [(0.9, "21"), (0.1, "42")]:
                    client(f"set pg_trgm.similarity_threshold = {threshold}")
                    self.assertEqual(self.through(client, "by_name", f"{join} % 'harbour'"), [count])

    def test_shards_and_a_killed_leader(self):
        nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, "--http", "", "--set", "phantomdb.on_follower=serve")
        [number] = self.sql(nodes[0], "create table other (); select node from phantom.cluster where role = 'leader'")
        leader = nodes.pop(int(number) - 1)
        self.sql(leader, f"{table()} {change(self.rng, 3 * ROWS, 3 * ROWS)}; {INDEXES}")
        self.sql(leader, "select phantom.set_goal('copies', '2'), phantom.set_goal('shard_size', '64kB')")
        self.eventually(leader, "select bool_and(state = 'settled'), count(*) > 5, max(cardinality(nodes)) from phantom.shards", ["t|t|3"])
        self.check_distributed_joins([leader, *nodes])
        with self.racing(nodes[0], leader):
            for node in (leader, *nodes):
                self.check_snapshot(node, 1)
        with self.racing(leader, leader, is_killed=True):
            time.sleep(0.3)
            kill(leader)
        self.eventually(nodes[0], f"{change(self.rng, ROWS, ROWS)}; select 1", ["1"])
        self.eventually(nodes[0], "select max(backlog) < 256 from phantom.search_indexes", ["t"])
        crash(leader)
        for node in (leader, *nodes):
            self.check_snapshot(node, 1)
        self.check_integrity(nodes[0])


if __name__ == "__main__":
    main()
