"""Shards on real nodes: turned on under load, split, moved, drained and lost. docs/operations/shards.md."""

import concurrent.futures
import contextlib
import random
import shutil
import subprocess
import threading
from collections.abc import Iterator

from ledger import Ledger, counts
from stage import PHANTOMD, Client, Stage, kill, main, psql, servers

SETTLED = "select bool_and(state = 'settled') from phantom.shards"
UNMET = "select goal from phantom.goals where stated and not met"
IMPATIENT = "set phantomdb.cluster_timeout = 300;"
ACCOUNTS = 3000
SUMS = "select count(*), sum(balance) from accounts"
WHOLE = [f"{ACCOUNTS}|0"]
TABLES = """create table countries (code text primary key, name text) with (place = 'everywhere');
    create table users (region text, id int, primary key (region, id)) with (shard_by = 'region, id', place = 'by region');
    create table events (device int, at int, note text, primary key (device, at)) with (shard_by = device);"""
OPTIONS = "select relname, reloptions from pg_class where reloptions is not null order by 1"


class Shards(Stage):
    def launch(self, number: int, place: str = "") -> servers.Phantomd:
        way_in = ["--peers", self.peers] if number <= 3 else ["--join", self.addresses[1], "--cluster-listen", self.addresses[number]]
        options = ["--node-id", str(number), *way_in, "--http", "", "--set", "phantomdb.on_follower=serve", *servers.STEADY,
                   *(["--place", place] if place else [])]
        self.nodes[number] = servers.Phantomd(PHANTOMD, self.folder / f"node{number}", *options)
        return self.nodes[number]

    def found(self, *places: str) -> servers.Phantomd:
        """Nodes 1, 2 and 3. Returns the first."""
        self.addresses = {number: f"127.0.0.1:{servers.free_port()}" for number in range(1, 5)}
        self.peers = ",".join(f"{number}={self.addresses[number]}" for number in (1, 2, 3))
        self.nodes: dict[int, servers.Phantomd] = {}
        for node in [self.launch(number, place) for number, place in enumerate(places or ("", "", ""), 1)]:
            node.wait_until_ready()
        return self.nodes[1]

    def leader(self) -> servers.Phantomd:
        [number] = self.sql(self.nodes[1], "select 1 from pg_class limit 0; select node from phantom.cluster where role = 'leader'")
        return self.nodes[int(number)]

    def remove(self, arguments: str) -> subprocess.CompletedProcess[str]:
        done: subprocess.CompletedProcess[str] = psql(self.leader(), f"select phantom.remove_node({arguments})")
        return done

    @contextlib.contextmanager
    def transferring(self, ledger: Ledger, *numbers: int) -> Iterator[None]:
        """A client on each of these nodes moves money meanwhile. None of its requests may fail, and no sum may be wrong."""
        over = threading.Event()

        def transfer(node: servers.Phantomd) -> int:
            done = 0
            with Client(node) as client:
                while not over.wait(0.01):
                    low, high = sorted(random.sample(range(1, ACCOUNTS + 1), 2))
                    debit = f"update accounts set balance = balance - 5, debits = debits + 1 where id = {low}"
                    self.assertEqual(ledger.transact(client, low, f"{debit}; update accounts set balance = balance + 5 where id = {high}"), [])
                    if (done := done + 1) % 20 == 0:
                        self.assertEqual(client(SUMS), WHOLE)
            return done

        with concurrent.futures.ThreadPoolExecutor() as pool:
            clients = [pool.submit(transfer, self.nodes[number]) for number in numbers]
            try:
                yield
            finally:
                over.set()
        self.assertTrue(all(client.result() for client in clients))

    def test_planned_changes_go_unnoticed_and_a_wiped_node_loses_nothing(self) -> None:
        node = self.found()
        self.sql(node, f"""create table accounts (id int primary key, balance int, filler text, debits int default 0);
            create table entries (account int references accounts, n int, primary key (account, n));
            insert into accounts select i, 0, repeat(md5(i::text), 16) from generate_series(1, {ACCOUNTS}) i;
            insert into entries select id, n from accounts, generate_series(1, 2) n""")
        self.refused(node, "select phantom.split('accounts', 7)", "55000")
        ledger = Ledger()
        with self.transferring(ledger, 1, 2):
            self.assertIn("three replicas", psql(node, "select phantom.set_goal('copies', '2'), phantom.set_goal('shard_size', '300kB')").stderr)
            self.eventually(node, f"{SETTLED}; select count(*) > 4, sum(rows), max(cardinality(nodes)) from phantom.shards; {UNMET}", ["t", f"t|{3 * ACCOUNTS}|3"])
            [shard] = self.sql(node, "select phantom.split('accounts', 7)")
            self.assertEqual(self.sql(self.nodes[3], f"""select starts_at, pinned from phantom.shards where shard = {shard};
                select phantom.shard_of('accounts', 6) = {shard}, phantom.shard_of('entries', 7, 1) = {shard};
                select count(*) from accounts where phantom.shard_of('accounts', id) <> phantom.shard_of('entries', id, 2)"""),
                ["public.accounts (7)|t", "f|t", "0"])
            self.refused(node, "select phantom.split('entries', 9, 2)", "22023")

            self.eventually(node, SETTLED, ["t"])
            self.launch(4).wait_until_ready()
            self.eventually(node, f"select bool_or(4 = any (nodes)) from phantom.shards; {SETTLED}", ["t", "t"])
            self.eventually(node, "select count(distinct node), max(cardinality(nodes)) from phantom.shards, unnest(nodes) node", ["4|3"])
            self.sql(node, "select phantom.drain_node(4)")
            self.eventually(node, f"select bool_or(4 = any (nodes)) from phantom.shards; {SETTLED}", ["f", "t"])
            self.refused(node, f"select phantom.move_shard({shard}, nodes[1], 4) from phantom.shards where shard = {shard}", "55000")
            self.assertEqual(self.remove("4").stderr, "")

        kill(self.nodes[3])
        self.eventually(node, f"{SUMS}; {UNMET}", [*WHOLE, "copies", "groups"])
        shutil.rmtree(self.folder / "node3" / "data")
        self.nodes[3].launch()
        self.eventually(self.nodes[3], f"{SUMS}; {SETTLED}; select bool_or(3 = any (nodes)) from phantom.shards", [*WHOLE, "t", "t"])
        ledger.check(lambda: counts(self.sql(self.nodes[3], "select id, debits from accounts")))

        self.sql(node, f"select phantomdb_backup('{self.folder}/backup')")
        (self.folder / "single").mkdir()
        subprocess.run([PHANTOMD, "--restore", self.folder / "backup", "--data", self.folder / "single" / "data"], check=True, capture_output=True)
        self.assertEqual(self.sql(self.start("single"), f"{SUMS}; select count(*) from entries; select * from phantomdb_check()"), [*WHOLE, str(2 * ACCOUNTS)])

    def test_tables_say_where_their_rows_lie_and_a_last_copy_is_lost(self) -> None:
        node = self.found("eu/a", "eu/b", "us/a")
        self.sql(node, f"""{TABLES} insert into countries values ('fr', 'France');
            create table a (k int primary key); create table b (k int primary key references a); create table c (k int primary key references b);
            alter table a add foreign key (k) references c;  -- a ring
            insert into users values ('eu', 1), ('us', 2), ('mars', 3);
            insert into events select i / 500, i, repeat('x', 200) from generate_series(0, 1499) i;
            select phantom.set_goal('copies', '1'), phantom.set_goal('shard_size', '64kB')""")
        spans = "select ends_before, rows from phantom.shard_spans where relation = '{}'::regclass and rows > 0"
        self.eventually(node, f"{spans.format('events')}; {SETTLED}; {UNMET}", ["(1)|500", "(2)|500", "|500", "t", "shard_size"])
        self.eventually(node, "select region, starts_at, nodes <@ array[3::int8] from phantom.shards where region is not null",
                        ["eu|public.users ('eu')|f", "us|public.users ('us')|t"])
        self.assertEqual(self.sql(node, "select count(distinct coalesce(beside, relation)) from phantom.shard_spans where relation::text in ('a', 'b', 'c')"), ["1"])
        self.refused(node, "select phantom.move_shard(phantom.shard_of('users', 'us'), 3, 1)", "55000")
        self.sql(node, """create role guest login; create index on countries (name);
            begin; create table notes (region text, id int, n int, primary key (region, id, n), foreign key (region, id) references users);
            insert into notes values ('us', 2, 1); commit""")
        self.assertEqual(self.sql(node, "select beside, nodes from phantom.shard_spans where relation = 'notes'::regclass and rows > 0"), ["users|{3}"])
        self.assertEqual(self.sql(node, "select distinct starts_at from phantom.shards order by 1; table phantom.shard_spans", user="guest"), ["(hidden)"])
        self.refused(node, "select phantom.split('events', 5)", "42501", user="guest")

        [shard] = self.sql(node, "select phantom.shard_of('events', 1)")
        [holder] = self.sql(node, f"select nodes[1] from phantom.shards where shard = {shard}")
        for target in (2 if holder == "1" else 1, 3):  # only a move pins it
            self.sql(node, f"select phantom.move_shard(shard, nodes[1], {target}) from phantom.shards where shard = {shard} and nodes[1] <> {target}")
            self.eventually(node, f"select nodes, pinned, state from phantom.shards where shard = {shard}", [f"{{{target}}}|t|settled"])
        kill(self.nodes[3])
        self.eventually(node, f"select name from countries; select rows, state from phantom.shards where shard = {shard}", ["France", "|unreachable"])
        self.assertIn("accepts the loss of its rows", self.remove("3").stderr)
        self.assertEqual(self.remove("3, true").stderr, "")
        self.eventually(node, f"select state from phantom.shards where shard = {shard}", ["lost"])
        self.assertIn("ERROR", psql(node, f"{IMPATIENT} select count(*) from events where device = 1").stderr)
        self.refused(node, f"{IMPATIENT} insert into events values (1, -1)", "57P03")
        self.sql(node, "select phantom.reset_lost_shard(shard) from phantom.shards where state = 'lost'")
        self.assertEqual(self.sql(self.nodes[2], "insert into events values (1, 1); select count(*) from events where device = 1"), ["1"])

        self.sql(node, "select phantom.split('events', 9), phantom.unpin_shard(shard) from phantom.shards where pinned; drop table events, notes, users")
        self.eventually(node, "select count(*) from phantom.shards", ["1"])

    def test_a_single_server_keeps_the_options_and_has_no_shards(self) -> None:
        server = self.start("single")
        self.sql(server, f"{TABLES} alter table events rename device to \"Device\"; create database again")
        server.restart()
        wanted = ["countries|{place=everywhere}", 'events|{"shard_by=\\"Device\\""}', 'users|{"shard_by=region, id","place=by region"}']
        self.assertEqual(self.sql(server, OPTIONS), wanted)
        dump = subprocess.run(["pg_dump", f"postgresql://postgres@127.0.0.1:{server.port}/postgres"], check=True, capture_output=True, text=True)
        self.sql(server, dump.stdout, database="again")
        self.assertEqual(self.sql(server, OPTIONS, database="again"), wanted)
        self.assertEqual(self.sql(server, "table phantom.shards; table phantom.shard_spans"), [])
        for text, state in {
            "select phantom.split('events', 1)": "55000",
            "create table t (a int, b int, primary key (a, b)) with (shard_by = 'b')": "42P16",
            "create table t (a int) with (shard_by = 'c')": "42703",
            "create table t (a int primary key) with (shard_by = 'a', place = 'by region')": "42P16",
            "create table t (a int) with (place = 'here')": "22023",
            "alter table countries reset (place)": "0A000",
            "alter table users drop column id": "42P16",
        }.items():
            self.refused(server, text, state)


if __name__ == "__main__":
    main()
