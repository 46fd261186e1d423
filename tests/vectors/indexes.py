"""Vector indexes keep their recall under filters, changes, crashes and shards. The same query without the index is the oracle."""

import concurrent.futures
import contextlib
import re
import statistics
import threading
import time

from base import VectorTest, literal
from stage import PHANTOMD, crash, kill, main, servers

# isort: split
import numpy as np
import psycopg

ROWS, SIZE, CLASSES = 12000, 24, 10
STOPPED = "--set", "phantomdb.index_packing=off"
TABLE = f"create table items (id int primary key, class int, v vector({SIZE}))"
INDEX = "create index by_v on items using hnsw (v vector_l2_ops)"


class Indexes(VectorTest):
    def setUp(self):
        super().setUp()
        self.rng = np.random.default_rng(1)
        self.move_classes()

    def move_classes(self):
        self.centers = self.rng.normal(size=(CLASSES, SIZE)) * 1.5

    def sample(self, number):
        return literal((self.centers[number % CLASSES] + self.rng.normal(size=SIZE)).round(3))

    def rows(self, ids):
        return [(number, number % CLASSES, self.sample(number)) for number in ids]

    def fill(self, *options, rows=ROWS, index=INDEX):
        self.open(*options).execute(TABLE)
        self.db.load("items", self.rows(range(rows)))
        self.db.execute(f"{index}; analyze")

    def recall(self, source="items", distance="(v <-> {})", queries=20, limit=10, db=None):
        """Compares distances, so that ties do not matter."""
        db, shares = db or self.db, []
        for number in range(queries):
            text = f"select {distance.format(repr(self.sample(number)))}{{}} from {source} order by 1 limit {limit}"
            if number == 0:
                self.assertIn("Vector Index Scan", "\n".join(db.column("explain " + text.format(""))), text)
            actual, exact = db.column(text.format("")), db.column(text.format(" + 0"))
            self.assertEqual((len(actual), actual), (len(exact), sorted(actual)))
            self.assertTrue(all(a >= b for a, b in zip(actual, exact, strict=True)), "a row came twice")
            shares.append(statistics.mean(each <= exact[-1] for each in actual))
        return statistics.mean(shares)

    def fetched_rows(self, source="items", key="v"):
        plan = self.db.column(f"explain analyze select * from {source} order by {key} <-> '{self.sample(0)}' limit 10")
        return int(re.findall(r"Vector Index Scan.*actual.* rows=(\d+)", "\n".join(plan))[0])

    def check(self, **how):
        self.assertGreaterEqual(self.recall(**how), 0.95, how)
        self.assertEqual(self.db.execute("select * from phantomdb_check()").fetchall(), [])

    def pack(self):
        self.db.execute("vacuum items")
        self.assertEqual(self.db.column("select max(backlog) from phantom.search_indexes"), [0])

    def test_filters_joins_and_policies(self):
        self.fill()
        self.db.execute("create table picks as select id from items where id % 3 = 0; alter table picks add primary key (id); analyze")
        for source in ("items", "items where id % 11 = 0", "items where class = 3", "items join picks using (id)"):
            self.check(source=source)
            self.assertLess(self.fetched_rows(source), 300, source)
        # The planner cannot see how few rows pass these.
        self.db.execute("create function divides(int, int) returns bool language plpgsql immutable as 'begin return $2 % $1 = 0; end'")
        for divisor in (101, 5001):
            self.check(source=f"items where divides({divisor}, id) is not false", queries=10)
        self.check(limit=200)
        distance = f"v <-> '{self.sample(0)}'"
        self.assertIn("Vector Index", "".join(self.db.column(f"explain select id from items where {distance} < 5 order by {distance} limit 5")))
        self.db.execute("""create role reader; grant select on items to reader; alter table items enable row level security;
            create policy own on items using (class < 3); set role reader""")
        self.assertGreaterEqual(self.recall(), 0.95)
        self.assertLess(self.fetched_rows(), 300)

    def test_filters_on_rows_whose_values_are_stored_apart(self):
        self.fill(rows=3000)
        self.db.execute("alter table items add note text; update items set note = repeat(md5(id::text), 100) where id % 5 > 0; analyze")
        for condition in ("class = 3", "note < '8'", "note is null", "length(note) > 0 and class < 5"):
            self.check(source=f"items where {condition}", queries=10)

    def test_the_recall_setting(self):
        self.fill()
        self.db.execute("set phantomdb.vector_recall = 0.1")
        self.assertLess(self.recall(), 0.95)
        self.db.execute("alter index by_v set (recall = 0.99)")
        self.assertGreaterEqual(self.recall(queries=50), 0.99)
        self.db.execute("set phantomdb.vector_recall = 1")
        self.assertEqual(self.fetched_rows(), ROWS)

    def test_every_operator_class(self):
        self.fill(rows=4000, index="")
        operators = {"l2": "<->", "ip": "<#>", "cosine": "<=>", "l1": "<+>"}
        cases = [(kind, "{}::vector", *each) for kind in ("vector", "halfvec", "sparsevec") for each in operators.items()]
        cases += [("bit", "binary_quantize({}::vector)", *each) for each in (("hamming", "<~>"), ("jaccard", "<%>"))]
        for kind, conversion, name, symbol in cases:
            key = f"{conversion.format('v')}::{kind}({SIZE})"
            self.db.execute(f"create index by_v on items using hnsw (({key}) {kind}_{name}_ops); delete from items where id < 500")
            self.db.load("items", self.rows(range(500)))
            for _ in ("in the inbox", "packed"):
                self.check(distance=f"({key} {symbol} {conversion}::{kind}({SIZE}))", queries=10)
                self.pack()
            self.db.execute("drop index by_v")

    def test_growth_in_class_order_and_replacing_every_row_twice(self):
        self.fill(*STOPPED, rows=0)
        for is_first in (True, False, False):
            self.move_classes()
            for number in range(CLASSES):
                self.db.execute(f"delete from items where class = {number}")
                self.db.load("items", self.rows(range(number, ROWS, CLASSES)))
                self.pack()
            if is_first:
                self.db.execute("analyze")
            self.check(queries=50)
        changed = self.recall(queries=100)
        self.db.execute("reindex index by_v")
        self.assertGreaterEqual(changed, self.recall(queries=100) - 0.02)
        self.db.execute("delete from items")
        self.pack()
        self.assertEqual(self.db.column("select count(*) from phantomdb_check()"), [0])

    def test_branches_split_and_a_build_spills(self):
        self.fill(*STOPPED, "--set", "phantomdb.query_memory=48MB", rows=0)
        for first in range(0, 48000, 12000):
            self.db.load("items", self.rows(range(first, first + 12000)))
            self.pack()
        self.check()
        self.db.execute("reindex index concurrently by_v")
        self.check()

    def test_dimensions_engines_and_long_keys(self):
        self.open(*STOPPED)
        for size, rows, engine, offset in ((1, 3000, "lsm", 0), (2, 3000, "columnar", 1000), (1536, 600, "heap", 0), (16000, 40, "heap", 0)):
            self.sample = lambda _, size=size, offset=offset: literal((self.rng.normal(size=size) + offset).round(3))
            self.db.execute(f"create table items (id text primary key, v vector({size})) using {engine}; {INDEX}")
            self.db.load("items", [(str(number).ljust(5 if number % 20 else 5000, "x"), self.sample(number)) for number in range(rows)])
            for step in ("vacuum analyze items", "reindex index by_v"):
                self.db.execute(step)
                self.check(limit=3)
            self.db.execute("drop table items")

    def test_transactions(self):
        self.fill(*STOPPED, rows=3000)
        other, far = self.connect(self.server), literal([50] * SIZE)
        nearest = f"select id from items order by v <-> '{far}' limit 1"
        before = self.db.column(nearest)
        for session, number in ((self.db, -1), (other, -2)):
            session.execute("begin isolation level serializable")
            self.assertEqual(session.column(nearest), before)
            session.execute(f"insert into items values ({number}, 0, '{far}')")
            self.assertEqual(session.column(nearest), [number])
        other.execute("commit")
        self.fails("40001", "commit")
        self.db.execute(f"begin isolation level serializable; {nearest}; delete from items where id = -2")
        other.execute("vacuum items")
        self.db.execute("commit")
        self.assertEqual(self.db.column(nearest), before)
        self.fails("22000", "select id from items order by v <-> '[1]' limit 1")

    def test_trees_by_prefix_with_unusual_values(self):
        self.fill(*STOPPED, index="create index by_v on items using hnsw (class, v vector_cosine_ops)")
        values = [None, *(literal([element] * SIZE) for element in (0, 1e30, 1e-20, -1))]
        self.db.load("items", [(-1 - i, 77, value) for i, value in enumerate(values)])
        self.db.load("items", [(-9 - i, 78, values[-1]) for i in range(1500)])
        self.db.execute("update items set class = 3, id = id + 100000 where class = 4")
        for step in ("", "vacuum items", "reindex table items", "set phantomdb.vector_recall = 1"):
            self.db.execute(step)
            self.check(source="items where class = 3", distance="(v <=> {})")
            for group in (4, 77, 78, 1 << 40, None):
                text = f"select id from items where class = $1 order by (v <=> '{self.sample(0)}'){{}}, id limit 9 offset 1"
                self.assertEqual(self.db.column(text.format(""), group), self.db.column(text.format(" + 0"), group))

    def test_partitions_lateral_joins_and_schema_changes(self):
        self.open().execute(f"{TABLE} partition by hash (id); {INDEX}")
        for part in range(3):
            self.db.execute(f"create table part{part} partition of items for values with (modulus 3, remainder {part})")
        self.db.load("items", self.rows(range(ROWS)))
        for change in ("analyze", "alter table items alter class type text", "vacuum items", "truncate part1", "vacuum full items"):
            self.db.execute(change)
            self.check(queries=10)
        pairs = "select n.id from part0 q, lateral (select id from items order by v <-> q.v limit 1) n where q.id < 60 order by 1"
        self.assertIn("Vector Index Scan", "".join(self.db.column("explain " + pairs)))
        self.assertEqual(self.db.column(pairs), self.db.column("select id from part0 where id < 60 order by 1"))

    @contextlib.contextmanager
    def racing(self, server):
        """One session replaces vectors and another packs, until the block kills their server."""
        is_killed = threading.Event()

        def repeat(session, statement):
            try:
                while True:
                    session.execute(statement)
            except psycopg.OperationalError:
                self.assertTrue(is_killed.is_set())

        update = f"""update items set v = (select v from items s where s.id = (items.id + 7) % {ROWS}) + '{[0.01] * SIZE}'
            where id in (select (random() * {ROWS})::int from generate_series(1, 50))"""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            work = [pool.submit(repeat, self.connect(server), text) for text in (update, "select gin_clean_pending_list('by_v')")]
            try:
                yield
                time.sleep(0.5)
            finally:
                is_killed.set()
                kill(server)
        for each in work:
            each.result()

    def test_a_racing_packer_is_killed(self):
        self.fill()
        for _ in range(2):
            with self.racing(self.server):
                self.db.execute("begin isolation level repeatable read")
                self.assertGreaterEqual(self.recall(queries=40), 0.95)
            crash(self.server)
            self.db = self.connect(self.server)
            self.check(queries=40)

    def test_three_groups_while_leaders_are_killed(self):
        nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, "--http", "")
        servers.use_groups(nodes[0], 3)
        self.db = self.connect(nodes[0])
        self.db.execute(f"create extension vector; {TABLE}")
        self.db.load("items", self.rows(range(ROWS)))
        self.db.execute(f"{INDEX}; analyze")
        self.assertEqual(self.db.column("select count(distinct raft_group) from phantom.shards where shards::text like '%by_v%'"), [3])
        for _ in range(2):
            leader = nodes[self.db.column("select node from phantom.cluster where role = 'leader'")[0] - 1]
            with self.racing(leader):
                survivor = next(node for node in nodes if node is not leader)
            self.eventually(survivor, "update items set class = class where id < 50; select 1", ["1"])
            self.db = self.connect(survivor)
            self.assertGreaterEqual(self.recall(queries=40), 0.95)
            crash(leader)
            self.eventually(leader, "select count(*) from items", [str(ROWS)])
        self.check(queries=40, db=self.connect(leader))


if __name__ == "__main__":
    main()
