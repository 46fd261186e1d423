"""Rows that are on other nodes: ways to read and write them that need more than a lookup. docs/internals/groups.md."""

import shutil

from stage import PHANTOMD, Client, Stage, kill, main, servers

SETTLED = "select bool_and(state = 'settled') from phantom.shards"


class RemoteRows(Stage):
    def move(self, to, shards="true"):
        """Moves the shards for which the predicate holds."""
        number = self.nodes.index(to) + 1
        self.eventually(to, SETTLED, ["t"])
        self.sql(to, f"select phantom.move_shard(shard, nodes[1], {number}) from phantom.shards where {shards} and nodes[1] <> {number}")
        self.eventually(to, f"select bool_and(nodes = '{{{number}}}' and state = 'settled') from phantom.shards where {shards}", ["t"])

    def test_shards_with_one_replica(self):
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", *servers.STEADY)
        leader = self.leader_of(self.nodes)
        follower, holder = (node for node in self.nodes if node is not leader)
        self.sql(leader, "select phantom.set_goal('copies', '1')")
        self.eventually(leader, f"select max(cardinality(nodes)) from phantom.shards; {SETTLED}", ["1", "t"])
        self.check_that_copy_cannot_hide_a_row_of_its_snapshot(leader, follower, holder)
        self.check_that_writes_find_keys_and_parents(leader, follower, holder)
        self.check_that_large_values_lie_beside_their_rows(leader, follower, holder)
        self.check_that_an_empty_directory_does_not_replace_the_only_copy(leader, holder)

    def check_that_large_values_lie_beside_their_rows(self, leader, follower, holder):
        self.sql(leader, "create table t (id int primary key, n int, v text)")
        self.sql(leader, "insert into t select g, 0, repeat(md5(g::text), 500) from generate_series(1, 20) g")
        [shard] = self.sql(leader, "select phantom.split('t', 11)")
        self.move(follower, "shard = phantom.shard_of('t', 1)")
        self.move(holder, f"shard = {shard}")
        intact = "select count(*) from t where v = repeat(md5(id::text), 500)"
        for count, node in enumerate(self.nodes, 1):
            changes = f"update t set n = n + 1; delete from t where id in ({count}, {count + 10})"
            self.assertEqual(self.sql(node, f"{changes}; {intact}; select * from phantomdb_check()"), [str(20 - 2 * count)])
        kill(holder)
        self.assertEqual(self.sql(leader, f"{intact} and id < 11"), ["7"])

    def check_that_copy_cannot_hide_a_row_of_its_snapshot(self, leader, follower, holder):
        self.sql(leader, "create table t (id int primary key, k int); create index on t (k)")
        self.move(holder)
        for node in leader, follower:
            self.sql(holder, "insert into t values (1, 1)")
            with Client(node) as client:
                self.assertEqual(client("begin isolation level repeatable read; select count(*) from t"), ["1"])
                self.sql(holder, "delete from t")
                for key, outcome in (2, []), (1, ["40001"]):
                    (self.folder / "row").write_text(f"{key}\t2\n")
                    self.assertEqual(client(f"\\copy t from '{self.folder / 'row'}'\n"), outcome)
        self.sql(leader, "drop table t")

    def check_that_writes_find_keys_and_parents(self, leader, follower, holder):
        for number, node in enumerate((leader, follower)):
            self.sql(node, f"""create schema s{number}; set search_path = s{number};
                create table parents (id uuid primary key, name text unique);
                create table children (id int primary key, parent uuid references parents on delete cascade);
                insert into parents select md5(i::text)::uuid, i from generate_series(1, 1500) i""")
            self.move(holder)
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

    def check_that_an_empty_directory_does_not_replace_the_only_copy(self, leader, holder):
        """The holder is down."""
        (holder.folder / "data").rename(holder.folder / "unmounted")
        holder.launch()
        holder.wait(lambda: "has the only copy of a shard" in holder.log())
        kill(holder)
        shutil.rmtree(holder.folder / "data")
        (holder.folder / "unmounted").rename(holder.folder / "data")
        holder.launch()
        self.eventually(leader, "select count(*) from t", ["14"])


if __name__ == "__main__":
    main()
