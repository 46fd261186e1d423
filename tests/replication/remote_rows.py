"""Rows that are on other nodes: every way to read and write them, through moves and kills. docs/internals/shards.md."""

import shutil
import subprocess
import time

from stage import PHANTOMD, Client, Stage, crash, kill, main, psql, servers

SETTLED = "select bool_and(state = 'settled') from phantom.shards"


class RemoteRows(Stage):
    def found(self, copies, *options):
        """Returns the leader, and the others."""
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", "--set", "phantomdb.on_follower=serve", *servers.STEADY, *options)
        self.sql(self.nodes[0], f"select phantom.set_goal('copies', '{copies}')")
        self.eventually(self.nodes[0], f"select max(cardinality(nodes)) from phantom.shards; {SETTLED}", [str(copies), "t"])
        [number] = self.sql(self.nodes[0], "select node from phantom.cluster where role = 'leader'")
        leader = self.nodes[int(number) - 1]
        return [leader, *(node for node in self.nodes if node is not leader)]

    def begin_move(self, shard, to):
        number = self.nodes.index(to) + 1
        self.eventually(to, SETTLED, ["t"])
        self.sql(to, f"select phantom.move_shard(shard, nodes[1], {number}) from phantom.shards where shard = {shard} and nodes[1] <> {number}")
        return f"select nodes = array[{number}::int8] from phantom.shards where shard = {shard}"

    def move(self, shard, to):
        self.eventually(to, self.begin_move(shard, to), ["t"])

    def test_large_values_lie_beside_their_rows(self):
        leader, follower, holder = self.found(1)
        self.move(1, leader)
        self.move(1, follower)
        self.sql(leader, "create table t (id int primary key, n int, v text)")
        self.sql(leader, "insert into t select g, 0, repeat(md5(g::text), 500) from generate_series(1, 20) g")
        [shard] = self.sql(leader, "select phantom.split('t', 11)")
        self.move(shard, holder)
        intact = "select count(*) from t where v = repeat(md5(id::text), 500)"
        for count, node in enumerate(self.nodes, 1):
            changes = f"update t set n = n + 1; delete from t where id in ({count}, {count + 10})"
            self.assertEqual(self.sql(node, f"{changes}; {intact}; select * from phantomdb_check()"), [str(20 - 2 * count)])
        kill(holder)
        self.assertEqual(self.sql(leader, f"{intact} and id < 11"), ["7"])

    def test_copy_cannot_hide_a_row_of_its_snapshot(self):
        leader, follower, holder = self.found(1)
        self.move(1, holder)
        self.sql(leader, "create table t (id int primary key, k int); create index on t (k)")
        for node in leader, follower:
            self.sql(holder, "insert into t values (1, 1)")
            with Client(node) as client:
                self.assertEqual(client("begin isolation level repeatable read; select count(*) from t"), ["1"])
                self.sql(holder, "delete from t")
                for key, outcome in (2, []), (1, ["40001"]):
                    (self.folder / "row").write_text(f"{key}\t2\n")
                    self.assertEqual(client(f"\\copy t from '{self.folder / 'row'}'\n"), outcome)

    def test_writes_find_keys_and_parents_on_other_nodes(self):
        leader, follower, holder = self.found(1)
        self.move(1, holder)
        for number, node in enumerate((leader, follower)):
            self.sql(node, f"""create schema s{number}; set search_path = s{number};
                create table parents (id uuid primary key, name text unique);
                create table children (id int primary key, parent uuid references parents on delete cascade);
                insert into parents select md5(i::text)::uuid, i from generate_series(1, 1500) i""")
            with Client(node) as client:
                client(f"set search_path = s{number}")
                self.assertEqual(client("insert into parents select md5(i::text)::uuid, -i from generate_series(2500, 1500, -1) i"), ["23505"])
                self.assertEqual(client("insert into parents select md5(i::text)::uuid, i - 1000 from generate_series(2600, 2500, -1) i"), ["23505"])
                self.assertEqual(client("insert into children select i, md5(i::text)::uuid from generate_series(1, 1501) i"), ["23503"])
                self.assertEqual(client("insert into children select i, md5(i::text)::uuid from generate_series(1, 1500) i"), [])
                self.assertEqual(client("""with added as (insert into parents select md5(i::text)::uuid, i from generate_series(1400, 1600) i
                    on conflict do nothing returning 1) select count(*) from added"""), ["100"])
            rows = self.sql(node, "select md5(i::text) || E'\\t' || i from generate_series(1600, 1700) i")
            copy = f"set search_path = s{number}; begin; {{}}; copy parents from stdin;\n" + "\n".join(rows) + "\n\\.\ncommit;"
            self.refused(node, copy.format(""), "23505")
            self.sql(node, copy.format("delete from parents where name in ('1600', '7')"))
            self.assertEqual(self.sql(node, f"select count(*) from s{number}.parents; select count(*) from s{number}.children"), ["1699", "1499"])
        self.assertEqual(self.sql(follower, "select * from phantomdb_check()"), [])

    def test_all_engines_and_large_values_move_under_an_open_transaction_and_outlive_kills(self):
        leader, first, second = self.found(1)
        self.move(1, first)
        engines = ("btree", "lsm")
        for engine in engines:
            self.sql(leader, f"""create table {engine}_rows (id int primary key, v text) using {engine};
                insert into {engine}_rows select i, repeat(md5(i::text), 10) from generate_series(1, 2000) i""")
        self.sql(leader, "create index on lsm_rows using hash (v)")
        self.sql(leader, "create table large (v text); insert into large select string_agg(md5(i::text), '') from generate_series(1, 160000) i")
        question = "".join(f"select md5(string_agg(v, '' order by id)) from {engine}_rows; select max(id) from {engine}_rows;" for engine in engines)
        question += "select id from lsm_rows where v = repeat(md5('500'), 10);"
        question += "select md5(string_agg(v, '')) from (select v from large offset 0) whole where random() < 2"
        before = self.sql(first, question)
        with Client(leader) as old:
            self.assertEqual(old(f"begin isolation level repeatable read; {question}"), before)
            self.sql(second, "delete from lsm_rows where id > 1000; update lsm_rows set v = '' where id < 100; insert into large values ('')")
            after = self.sql(first, question)
            self.assertNotEqual(after, before)
            arrived = self.begin_move(1, second)
            crash(second)
            self.assertEqual(old(f"{question}; update btree_rows set v = v where id = 1; commit"), before)
        self.eventually(leader, arrived, ["t"])
        crash(second)
        for node in (second, leader, first):
            self.eventually(node, question, after)

    def test_another_holder_answers_and_without_one_the_error_says_so(self):
        nodes = self.found(2)
        self.sql(nodes[0], "create table t (a int primary key); insert into t values (1), (2)")
        [holders] = self.sql(nodes[0], "select array_to_string(nodes, ' ') from phantom.shards")
        first, second = (self.nodes[int(number) - 1] for number in holders.split())
        [reader] = (node for node in self.nodes if node not in (first, second))
        local = "set phantomdb.read_consistency = local;"
        for node in reader, second:  # without a leader, the second holder could not catch up
            self.assertEqual(self.sql(node, "table t"), ["1", "2"])
        kill(first)
        self.assertEqual(self.sql(reader, f"{local} table t"), ["1", "2"])
        kill(second)
        self.refused(reader, f"{local} set statement_timeout = 100; select from t where a = 1", "57014")
        self.assertIn("57P03: no node that has shard 1 answers", psql(reader, f"{local} table t").stderr)
        self.assertEqual(self.sql(reader, f"{local} select relname from pg_class where relname = 't'"), ["t"])
        self.assertIn("pg_database_size_bytes", psql(reader, f"{local} select * from phantom.metrics").stdout)

        kill(reader)
        refused = subprocess.run([PHANTOMD, "--data", reader.folder / "data", "--backup", self.folder / "backup"], capture_output=True, text=True, check=False)
        self.assertIn("some rows of this database are on other nodes", refused.stderr)
        self.assertFalse((self.folder / "backup").exists())
        checked = subprocess.run([PHANTOMD, "--check", reader.folder / "data"], capture_output=True, text=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)

    def test_a_drained_node_is_not_removed_under_its_readers(self):
        leader, reader, holder = self.found(1)
        number = self.nodes.index(holder) + 1
        self.move(1, holder)
        self.sql(leader, "create table t (a int primary key); insert into t values (1), (2)")
        with Client(reader) as old:
            self.assertEqual(old("begin isolation level repeatable read; select a from t where a = 1"), ["1"])
            self.sql(leader, f"select phantom.drain_node({number})")
            self.eventually(leader, f"select bool_or({number} = any (nodes)) from phantom.shards; {SETTLED}", ["f", "t"])
            self.refused(leader, f"set phantomdb.cluster_timeout = 5000; select phantom.remove_node({number})", "55006")
            self.assertEqual(old("table t"), ["1", "2"])
            self.sql(leader, f"select phantom.remove_node({number}, true)")
            kill(holder)
            self.assertEqual(old("table t"), ["40001"])
        self.assertEqual(self.sql(reader, "table t"), ["1", "2"])

    def test_the_only_copy_is_waited_for_within_a_limit_and_not_replaced_by_an_empty_directory(self):
        leader, _, holder = self.found(1, "--set", "max_wal_size=2MB", "--set", "wal_keep_size=1MB")
        self.move(1, leader)  # a shard that was never moved is not pinned, and the balancer could move it after the split
        self.move(1, holder)
        self.sql(leader, "create table common (a int primary key) with (place = 'everywhere')")
        self.sql(leader, "create table t (a int primary key); insert into t values (1); create table near (v text)")
        [shard] = self.sql(leader, "select phantom.split('near')")
        self.move(shard, leader)
        kill(holder)
        deadline = time.monotonic() + 60
        while "53100: the log is full" not in psql(leader, "insert into near select repeat('x', 2000) from generate_series(1, 1000)").stderr:
            self.assertLess(time.monotonic(), deadline)
        self.refused(leader, "insert into common values (1)", "53100")
        (holder.folder / "data").rename(holder.folder / "unmounted")
        holder.launch()
        holder.wait(lambda: "has the only copy of a shard" in holder.log())
        kill(holder)
        shutil.rmtree(holder.folder / "data")
        (holder.folder / "unmounted").rename(holder.folder / "data")
        holder.launch()
        self.eventually(leader, "insert into near values (''); table t", ["1"])


if __name__ == "__main__":
    main()
