#!/usr/bin/env python3
"""Shards move between Raft groups on real servers, under load and through kills. docs/internals/rebalancing.md.

`rebalancing.py BUILD_FOLDER Growth ManyKills` runs the long tests, which tools/test --long includes.
"""

import concurrent.futures
import contextlib
import random
import re
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

from ledger import Ledger
from stage import PHANTOMD, Client, Stage, crash, main, psql, servers
from tiers import sized

ACCOUNTS = 3000
SUMS = "select count(*), sum(balance) from accounts"
WHOLE = [f"{ACCOUNTS}|0"]
TABLES = f"""create table accounts (id int primary key, balance int not null, filler text);
    create index on accounts (balance);
    create table entries (account int references accounts, n bigint, amount int, primary key (account, n)) using lsm;
    create table documents (id int primary key, body text, tag text);
    create index on documents using hash (tag);
    insert into accounts select i, 0, repeat(md5(i::text), 8) from generate_series(1, {ACCOUNTS}) i;
    insert into documents select i, (select string_agg(md5((i * k)::text), '') from generate_series(1, 4000) k), 't' || i
        from generate_series(1, 8) i"""
DOCUMENTS = "select md5(string_agg(body, '' order by id)) from documents; set enable_seqscan = off; select id from documents where tag = 't5'"
# Each balance is the sum of its account's entries, and is found through the index.
MISMATCHES = """select count(*) from accounts left join (select account, sum(amount) from entries group by 1) e on account = id
        where balance <> coalesce(sum, 0);
    set enable_seqscan = off; select count(*) from accounts where balance > -1000000"""
SPREAD = """select count(distinct raft_group), min(raft_group) > 0 from phantom.shard_spans
    where relation in ('accounts'::regclass, 'entries'::regclass, 'documents'::regclass, 'accounts_balance_idx'::regclass) group by relation"""
GROUPS = "select count(*) from phantom.groups where raft_group > 0"


class Rebalancing(Stage):
    options: tuple[str, ...] = servers.STEADY

    def setUp(self) -> None:
        super().setUp()
        self.ledger = Ledger()

    def launch(self, number: int) -> servers.Phantomd:
        way_in = ["--peers", self.peers] if number <= 3 else ["--join", self.addresses[1], "--cluster-listen", self.addresses[number]]
        self.nodes[number] = servers.Phantomd(PHANTOMD, self.folder / f"node{number}", "--node-id", str(number), *way_in, "--http", "", *self.options)
        return self.nodes[number]

    def found(self) -> servers.Phantomd:
        """Starts nodes 1 to 3, and makes the tables in the root group. Returns the first node."""
        self.addresses = {number: f"127.0.0.1:{servers.free_port()}" for number in range(1, 7)}
        self.peers = ",".join(f"{number}={self.addresses[number]}" for number in (1, 2, 3))
        self.nodes: dict[int, servers.Phantomd] = {}
        for node in [self.launch(number) for number in (1, 2, 3)]:
            node.wait_until_ready()
        self.sql(self.nodes[1], TABLES)
        self.documents = self.sql(self.nodes[1], DOCUMENTS)
        return self.nodes[1]

    def spread_over(self, groups: int) -> None:
        self.sql(self.nodes[1], f"select phantom.set_goal('groups', '{groups}')")
        self.await_spread(groups)

    def await_spread(self, groups: int) -> None:
        self.eventually(self.nodes[1], SPREAD, [f"{groups}|{'t' if groups > 1 else 'f'}"] * 4)

    def check_rows(self, node: servers.Phantomd) -> None:
        self.eventually(node, f"{SUMS}; {MISMATCHES}; {DOCUMENTS}", [*WHOLE, "0", str(ACCOUNTS), *self.documents])
        self.assertEqual(self.sql(node, "select * from phantomdb_check()"), [])
        self.ledger.check(lambda: self.sql(node, "select n from entries where amount < 0"))
        self.ledger.check(lambda: self.sql(node, "select n from entries where amount > 0"))

    @contextlib.contextmanager
    def transferring(self, *numbers: int, may_fail: bool = False, reach: int = ACCOUNTS, pause: float = 0.01) -> Iterator[None]:
        """A client on each of these nodes moves money between accounts that are at most `reach` apart. No sum may be wrong."""
        over = threading.Event()

        def transfer(client: Client) -> None:
            low = random.randrange(1, ACCOUNTS)
            high, number = min(low + random.randint(1, reach), ACCOUNTS), random.getrandbits(62)
            change = "update accounts set balance = balance + {} where id = {}"
            errors = self.ledger.transact(client, number, f"""{change.format(-5, low)}; {change.format(5, high)};
                insert into entries values ({low}, {number}, -5), ({high}, {number}, 5)""")
            if random.random() < 0.02:
                sums = client(SUMS)
                self.assertTrue(sums == WHOLE or (may_fail and "|" not in "".join(sums)), sums)
            self.assertTrue(may_fail or not errors, errors)

        def run(node: servers.Phantomd) -> None:
            while not over.wait(0.05):
                with contextlib.suppress(*([OSError] if may_fail else [])), Client(node) as client:
                    while not over.wait(pause):
                        transfer(client)

        with concurrent.futures.ThreadPoolExecutor(len(numbers)) as pool:
            clients = [pool.submit(run, self.nodes[number]) for number in numbers]
            try:
                yield
            finally:
                over.set()
        for client in clients:
            client.result()
        self.assertGreater(self.ledger.commits, 0)


class Moves(Rebalancing):
    def test_groups_come_and_go_without_a_failed_request(self) -> None:
        node = self.found()
        with self.transferring(1, 2, 3):
            self.spread_over(2)
            self.check_rows(self.nodes[2])
            self.spread_over(3)
            # The estimate counts all keys that a group stores, so it would show those that a source has kept.
            self.eventually(node, f"select sum(rows) < {1.15 * ACCOUNTS} from phantom.shard_spans where relation = 'accounts'::regclass", ["t"])
            self.spread_over(2)
        self.check_rows(self.nodes[3])
        self.eventually(node, GROUPS, ["2"])

    def test_moves_respect_open_transactions(self) -> None:
        node = self.found()
        self.sql(node, "drop table entries, documents; drop index accounts_balance_idx")
        owners = "select count(distinct raft_group), min(raft_group) from phantom.shard_spans where relation = 'accounts'::regclass"
        with Client(self.nodes[2]) as writer, Client(self.nodes[3]) as reader:
            self.assertEqual(writer("begin; update accounts set balance = 7 where id = 1"), [])
            self.sql(node, "select phantom.set_goal('groups', '2')")
            self.eventually(node, f"{GROUPS} and state = 'ready'", ["2"])
            for _ in range(5):  # The hand-over must let these writers pass.
                self.assertEqual(self.sql(node, f"update accounts set balance = 0 where id = 3; {owners}"), ["0|"])
                time.sleep(0.2)
            self.assertEqual(reader(f"begin isolation level repeatable read; {SUMS}"), WHOLE)
            self.assertEqual(writer("update accounts set balance = 7 where id = 2; commit"), [])
            self.eventually(node, owners, ["2|1"])
            self.assertEqual(self.sql(node, SUMS), [f"{ACCOUNTS}|14"])
            self.assertEqual(reader(SUMS), WHOLE)
        self.sql(node, "update accounts set balance = 0 where id <= 2")
        self.split_for_size_and_join_a_family(node)

    def test_a_move_keeps_the_rows_that_its_target_owns(self) -> None:
        """The source reports the ranges of a staged commit as changed, also those that are wholly in the target."""
        node = self.cluster()[0]
        servers.use_groups(node, 3)
        self.sql(node, """create table a (tenant int, n int, pad text, primary key (tenant, n)) with (shard_by = 'hash(tenant)');
            create table b (like a including all) with (beside = 'a'); create table c (like a including all) with (beside = 'a')""")
        tenants = self.sql(node, """select min(i) from generate_series(1, 50) i join phantom.shards on shard = phantom.shard_of('a', i)
            group by raft_group order by raft_group""")
        with Client(node) as writer:
            self.assertEqual(writer("set phantomdb.operator_memory = 64; begin"), [])
            for table, tenant in zip("abc", tenants, strict=True):
                self.assertEqual(writer(f"insert into {table} select {tenant}, i, repeat('x', 500) from generate_series(1, 2000) i"), [])
            self.sql(node, "select phantom.set_goal('groups', '2')")
            self.eventually(node, "select count(*) from phantom.shards where state = 'copying'", ["1"])
            self.assertEqual(writer("commit"), [])
        self.eventually(node, "select count(*) from phantom.shards where raft_group = 3", ["0"])
        self.assertEqual(self.sql(node, "select count(*) from a; select count(*) from b; select count(*) from c"), ["2000"] * 3)

    def test_a_statement_finds_the_rows_that_have_moved_since_its_snapshot(self) -> None:
        """The old group erases these rows, which must not look like a concurrent DELETE."""
        node = self.cluster()[0]
        servers.use_groups(node, 2)
        self.sql(node, "create table t (id int primary key, n int); insert into t select generate_series(1, 300), 0")
        gate = "(select true from pg_advisory_xact_lock_shared(1))"
        statements = {
            f"update t set n = 1 where {gate} and id % 3 = 0 returning id": self.enterContext(Client(node)),
            f"delete from t where {gate} and id % 3 = 1 returning id": self.enterContext(Client(node)),
            f"select id from t where {gate} and id % 3 = 2 for update": self.enterContext(Client(node)),
        }
        with Client(node) as keeper:
            keeper("select pg_advisory_lock(1)")
            for statement, client in statements.items():
                client.send(statement)
            self.eventually(node, "select count(*) from pg_locks where not granted", ["3"])
            self.sql(node, "select phantom.set_goal('groups', '3')")
            self.eventually(node, "select count(distinct raft_group), sum(rows) <= 300 from phantom.shard_spans", ["3|t"])
        self.assertEqual([len(client.receive()) for client in statements.values()], [100] * 3)
        self.assertEqual(self.sql(node, "select count(*), sum(n) from t"), ["200|100"])

    def split_for_size_and_join_a_family(self, node: servers.Phantomd) -> None:
        self.sql(node, f"create table notes (account int primary key, n int); insert into notes select i, 0 from generate_series(1, {ACCOUNTS}) i")
        self.sql(node, "select phantom.set_goal('shard_size', '300kB')")
        shards = "select count(*) from phantom.shard_spans where relation = '{}'::regclass and raft_group > 0"
        self.eventually(node, f"{shards.format('accounts')}; {shards.format('notes')}", ["4", "2"])
        self.sql(node, "select phantom.split('accounts', 1000)")
        with Client(self.nodes[2]) as first, Client(self.nodes[3]) as second:
            # Each of the two transactions writes what the other one has read, and the second reads in the new groups.
            self.assertEqual(first("begin isolation level serializable; select sum(n) from notes"), ["0"])
            self.sql(node, "alter table notes set (beside = 'accounts')")
            apart = "select count(*) from notes where phantom.shard_of('notes', account) <> phantom.shard_of('accounts', account)"
            self.eventually(node, apart, ["0"])
            self.assertEqual(second(f"begin isolation level serializable; {SUMS}; update notes set n = 1; commit"), WHOLE)
            self.assertEqual(first("update accounts set balance = 1 where id = 1; commit"), ["40001"])
        self.assertEqual(self.sql(node, "select count(*), sum(n) from notes"), [f"{ACCOUNTS}|{ACCOUNTS}"])


class Kills(Rebalancing):
    options = ("--set", "phantomdb.election_timeout=700")
    rounds = (3,)

    def test_no_row_is_lost_or_revived_when_nodes_die_during_moves(self) -> None:
        """Each of the three nodes leads a group, so the kills hit the mover, sources and targets."""
        self.found()
        with self.transferring(1, 2, 3, may_fail=True):
            for groups in self.rounds:
                self.eventually(self.nodes[1], f"select from phantom.set_goal('groups', '{groups}'); select 1", ["1"])
                for number in random.sample(sorted(self.nodes), 3):
                    time.sleep(random.uniform(0.2, 1.5))
                    crash(self.nodes[number])
                self.await_spread(groups)
        self.check_rows(self.nodes[2])
        print(f"{sum(one.log().count('postponed') for one in self.nodes.values())} moves were postponed", file=sys.stderr)


class ManyKills(Kills):
    rounds = (3, 2, 5, 3, 1, 4, 2, 6)


class Growth(Rebalancing):
    options = ("--set", "phantomdb.cluster_timeout=60000")

    def load_shares(self) -> list[float]:
        """Returns each group's commits during ten seconds, relative to the mean."""
        query = "select commits from phantom.groups where raft_group > 0 order by raft_group"
        before = self.sql(self.nodes[1], query)
        time.sleep(10)
        commits = [int(end) - int(start) for start, end in zip(before, self.sql(self.nodes[1], query), strict=True)]
        return [round(count * len(commits) / sum(commits), 2) for count in commits]

    def test_three_nodes_grow_to_six_and_back(self) -> None:
        node = self.found()
        self.sql(node, "drop index accounts_balance_idx")
        owners = "select count(distinct raft_group), min(raft_group) from phantom.shard_spans where relation = 'accounts'::regclass"
        with self.transferring(1, 2, 3, 1, 2, 3, reach=3, pause=0):
            for number in (4, 5, 6):
                self.launch(number).wait_until_ready()
            start = time.monotonic()
            self.eventually(node, owners, ["6|1"])
            print(f"six groups have the table after {time.monotonic() - start:.0f} s", file=sys.stderr)
            time.sleep(10)
            shares = self.load_shares()
            print(f"their commits, relative to the mean: {shares}", file=sys.stderr)
            self.assertLessEqual(max(abs(share - 1) for share in shares), 0.3)
            self.sql(node, "select phantom.drain_node(n) from generate_series(4, 6) n")
            self.eventually(node, f"{GROUPS}; select count(*) from phantom.groups where raft_group > 0 and nodes && '{{4,5,6}}'", ["3", "0"])
            for number in (4, 5, 6):
                self.assertEqual(psql(self.leader_of([self.nodes[n] for n in (1, 2, 3)]), f"select phantom.remove_node({number})").stderr, "")
        print(f"{self.ledger.commits} transactions, none failed", file=sys.stderr)
        self.check_rows(node)

    def test_rising_keys_are_spread_by_hash(self) -> None:
        node = self.found()
        for number in (4, 5):
            self.launch(number).wait_until_ready()
        self.sql(node, "create table events (id bigserial primary key, n int)")
        address = f"postgresql://postgres@127.0.0.1:{node.port}/postgres"
        command = ["pgbench", "-n", "-c", "4", "-R", "500", "-T", "60", "-f", "-", address]
        run = subprocess.run(command, input="insert into events (n) values (1);", capture_output=True, text=True, check=True)
        [count] = re.findall(r"actually processed: (\d+)", run.stdout)
        last_groups = """select count(*) from events; select count(distinct raft_group) from phantom.shards
            where shard in (select phantom.shard_of('events', id) from events order by id desc limit 200)"""
        self.assertEqual(self.sql(node, last_groups), [count, "5"])


if __name__ == "__main__":
    sys.argv[1:] = sys.argv[1:] or sized(["Moves", "Kills"], ["Moves", "Kills", "Growth", "ManyKills"])
    main()
