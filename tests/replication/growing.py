"""A single server or a backup becomes a cluster, and new clusters have their own defaults: docs/operations/clusters.md."""

import concurrent.futures
import contextlib
import itertools
import json
import shutil
import socket
import subprocess
import time
import urllib.request

from ledger import Ledger
from stage import PHANTOMD, Client, Stage, crash, kill, main, psql, servers

Node = servers.Phantomd
ROLES = "select role from phantom.cluster order by node"
IS_NODE = "select true from phantom.cluster"
VOTERS = "select count(*) from phantom.cluster where role <> 'learner'"
TABLES = """
    create table t (id serial primary key, n int);
    create table l (id int primary key) using lsm;
    create role clerk login;
    insert into t (n) select 0 from generate_series(1, 100);
    insert into l select generate_series(1, 50);"""
COUNTS = "select count(*) from t; select count(*) from l"


def address() -> str:
    return f"127.0.0.1:{servers.free_port()}"


def start_cluster(where: str) -> str:
    return f"select from phantom.start_cluster('{where}')"


def phantomd(*options: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([PHANTOMD, *map(str, options)], capture_output=True, text=True, check=False, timeout=100)


def post(url: str, body: dict[str, str], token: str = "") -> str:
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    with urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), headers)) as answer:
        return str(answer.read().decode())


def insert_until_failure(server: Node, ledger: Ledger, first: int) -> None:
    with Client(server) as client, contextlib.suppress(ConnectionError):
        for key in itertools.count(first):
            if ledger.commit(client, key, f"insert into l values ({key})"):
                break


class Growing(Stage):
    def server(self, *options: str) -> Node:
        server: Node = self.start("one", *servers.STEADY, *options)
        self.sql(server, TABLES)
        return server

    def node(self, number: int, *options: str) -> Node:
        return Node(PHANTOMD, self.folder / f"node{number}", "--http", "", "--node-id", str(number), *servers.STEADY, *options)

    def join(self, number: int, member: str, *options: str) -> Node:
        node = self.node(number, "--join", member, "--cluster-listen", address(), *options)
        node.wait_until_ready()
        return node

    def test_sessions_and_transactions_continue(self) -> None:
        server, where = self.server("--set", "max_prepared_transactions=2"), address()
        self.sql(server, """
            begin; update t set n = 5 where id = 5; prepare transaction 'early';
            select phantom.define_saga('s', '[{"name": "a", "do": "update t set n = n + 10 where id = 1"}]')""")
        writer, stale, listener = (self.enterContext(Client(server)) for _ in range(3))
        listener("listen news; create temp table mine as select 7 as a; select pg_advisory_lock(9)")
        forgotten = self.enterContext(Client(server))
        forgotten("select pg_advisory_lock(10)")
        before = writer("begin; update t set n = 1 where id = 1; insert into t (n) values (0); notify news, 'old'; select txid_current()")
        stale("begin isolation level serializable; select n from t where id = 2; update t set n = 3 where id = 3")
        self.sql(server, "update t set n = 2 where id = 2; select phantom.start_saga('s', '{}', 'k')")

        self.sql(server, start_cluster(where))
        self.assertEqual(self.sql(server, f"{ROLES}; select pg_try_advisory_lock(9)"), ["leader", "f"])
        for locked in 1, 5:
            self.refused(server, f"select from t where id = {locked} for update nowait", "55P03")
        self.assertEqual(writer("select txid_current(); insert into t (n) values (0) returning id; commit"), [*before, "102"])
        self.assertEqual(stale("commit"), ["40001"])
        self.assertIn('"old"', listener("select")[-1])
        self.assertEqual(self.sql(server, "select phantom.wait_saga('s', 'k')"), ["done"])
        listener("select pg_advisory_unlock(9)")
        self.refused(server, start_cluster(address()), "55000")

        second = self.join(2, where)
        self.eventually(server, "select count(*) from phantom.cluster where lag = 0", ["2"])
        self.assertEqual(self.sql(server, f"select from pg_sleep(1); {ROLES}"), ["leader", "learner"])
        third = self.join(3, where)
        self.eventually(server, VOTERS, ["3"])
        while psql(third, "select pg_is_in_recovery()").stdout != "f\n":
            psql(server, "select phantom.transfer_leadership(3)")
        self.assertRaisesRegex(ConnectionError, "57P01", forgotten, "select 1; select 2")
        self.sql(second, "commit prepared 'early'; create temp table other (a int); notify news, 'new'")
        self.assertRegex(" ".join(listener("select a from mine; insert into l values (51); select")), '7.*"new"|"new".*7')
        kill(server)
        self.assertEqual(self.sql(second, f"select n from t where id <= 5 order by id; {COUNTS}"), ["11", "2", "0", "0", "5", "102", "51"])
        server.launch()
        self.eventually(server, "insert into l values (52) on conflict do nothing; select * from phantomdb_check(); select count(*) from l", ["52"])
        self.assertFalse((server.folder / "data" / "log").exists())

    def test_no_commit_fails_or_is_lost_around_a_kill(self) -> None:
        server, ledger = self.server(), Ledger()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writers = [pool.submit(insert_until_failure, server, ledger, first * 10**7) for first in (1, 2, 3)]
            self.eventually(server, "select count(*) > 100 from l", ["t"])
            self.sql(server, start_cluster(address()))
            count = self.sql(server, "select count(*) from l")[0]
            self.eventually(server, f"select count(*) > {count} + 100 from l", ["t"])
            failed_early = [writer.done() for writer in writers]
            kill(server)
        self.assertEqual(failed_early, [False] * 3)
        crash(server)
        for writer in writers:
            writer.result()
        ledger.check(lambda: self.sql(server, "select id from l where id > 50"))
        self.assertEqual(self.sql(server, IS_NODE), ["t"])

    def test_a_kill_before_or_after_the_switch(self) -> None:
        if shutil.which("strace") is None or subprocess.run(["strace", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("strace cannot run")
        server, where = self.server(), address()
        data, command = server.folder / "data", server.command
        steps = ("/^rename", data / "phantomdb.node.part", []), ("/^rename", data / "raft.part", ["t"])
        for key, (calls, path, rows) in enumerate(steps, 51):
            kill(server)
            server.command = ["strace", "-Dfqq", "-o", "/dev/null", "-P", str(path), "-e", f"inject={calls}:signal=KILL", *command]
            crash(server)
            self.sql(server, f"insert into l values ({key})")
            self.assertNotEqual(psql(server, start_cluster(where)).returncode, 0)
            self.assertEqual(server.process.wait(), -9)
            self.assertTrue((data / "raft.part").exists() and (data / "log").exists())
            server.command = command
            crash(server)
            self.assertEqual(self.sql(server, f"{IS_NODE}; {COUNTS}; select * from phantomdb_check()"), [*rows, "100", str(key)])
        self.assertFalse((data / "log").exists())

    def test_errors_leave_a_single_server(self) -> None:
        server = self.server("--archive", str(self.folder / "archive"))
        self.refused(server, start_cluster(address()), "0A000")
        server.command[server.command.index("--archive") :] = ["--no-archive"]
        server.restart()
        self.refused(server, start_cluster(address()), "42501", user="clerk")
        self.refused(server, f"begin; {start_cluster(address())}", "25001")
        for wrong in "", "127.0.0.1", "127.0.0.1:0", "0.0.0.0:7000", "127.0.0.1:1,2=127.0.0.1:2", "192.0.2.1:7000":
            self.refused(server, start_cluster(wrong), "22023")
        with socket.create_server(("127.0.0.1", 0)) as taken:
            where = f"127.0.0.1:{taken.getsockname()[1]}"
            self.assertIn("in use", psql(server, start_cluster(where)).stderr)
            server.stop()
            self.assertIn("in use", phantomd(*server.command[1:], "--node-id", 1, "--peers", f"1={where}").stderr)
        for options in ("--peers", servers.peers()), ("--join", address(), "--cluster-listen", address()):
            self.assertIn("55000", phantomd(*server.command[1:], "--node-id", 2, *options).stderr)
        crash(server)

        obstacle = server.folder / "data" / "phantomdb.node.part"  # It makes the switch fail while commits are paused.
        obstacle.mkdir()
        self.assertNotEqual(psql(server, start_cluster(address())).returncode, 0)
        self.assertEqual(self.sql(server, f"insert into l values (51); {ROLES}; show phantomdb.on_follower"), ["redirect"])
        obstacle.rmdir()
        self.sql(server, start_cluster(address()))
        crash(server)
        self.assertEqual(self.sql(server, f"{IS_NODE}; {COUNTS}"), ["t", "100", "51"])

    def test_certificates_come_from_the_configuration(self) -> None:
        key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        script = f"""openssl req -x509 {key} -subj /CN=ca -keyout ca.key -out ca.pem
            for n in 1 2; do openssl req {key} -subj /CN=node-$n -keyout $n.key | openssl x509 -req -CA ca.pem -CAkey ca.key -out $n.pem; done"""
        subprocess.run(["sh", "-ec", script], cwd=self.folder, check=True, capture_output=True)
        server, where, web = Node(PHANTOMD, self.folder / "one", "--http", ""), address(), address()
        server.command[-1] = web
        crash(server)
        for name in "missing", "1":
            files = {"ca": "ca.pem", "cert": f"{name}.pem", "key": "1.key"}
            lines = [f"phantomdb.cluster_tls_{part} = '{self.folder / file}'\n" for part, file in files.items()]
            (server.folder / "data" / "phantomdb.conf").write_text("".join(lines))
            self.assertEqual(psql(server, start_cluster(where)).returncode == 0, name == "1")
        token = json.loads(post(f"http://{web}/api/login", {"user": "postgres"}))["token"]
        self.assertRegex(post(f"http://{web}/api/nodes", {"sql": "select 6 * 7"}, token), r'(?s)"node":1.*"42"')
        crash(server)
        second = self.join(2, where, *(f"--cluster-tls-{part}={self.folder / file}" for part, file in {"ca": "ca.pem", "cert": "2.pem", "key": "2.key"}.items()))
        self.eventually(second, ROLES, ["leader", "learner"])

    def test_empty_founders_join_the_node_that_has_data(self) -> None:
        server, peers = self.server(), servers.peers()
        kill(server)
        shutil.copytree(server.folder / "data", self.folder / "copy")
        others = [self.node(number, "--peers", peers) for number in (2, 3)]
        others[0].wait(lambda: "not reached yet: 1" in others[0].log())
        server.command += ["--node-id", "1", "--peers", peers]
        crash(server)
        self.eventually(server, VOTERS, ["3"])
        for node in others:
            self.eventually(node, VOTERS, ["3"])
        kill(server)
        self.assertEqual(self.sql(others[0], f"insert into l values (51); {COUNTS}", user="postgres"), ["100", "51"])

        with self.subTest("another database in the place of node 1 does not become a second cluster"):
            shutil.rmtree(server.folder / "data")
            shutil.copytree(self.folder / "copy", server.folder / "data")
            (server.folder / "data" / "log" / "server.txt").write_text("mine")
            server.launch()
            self.assertNotEqual(server.process.wait(60), 0)
            self.assertIn("knows this node with other data", server.log())
            self.assertEqual([file.name for file in (server.folder / "data" / "log").iterdir()], ["server.txt"])

    def test_a_backup_with_shards_restores_to_a_cluster(self) -> None:
        old, backup, peers = servers.cluster(PHANTOMD, self.folder, "--http", "", *servers.STEADY), self.folder / "backup", servers.peers()
        leader = self.leader_of(old)
        self.sql(leader, f"{TABLES}; select phantom.set_goal('copies', '1')")
        self.eventually(leader, "select count(*) > 0 and bool_and(state = 'settled') from phantom.shards", ["t"])
        self.sql(leader, f"select phantom.split('t', 50); select phantomdb_backup('{backup}')")
        for node in old:
            kill(node)
            shutil.rmtree(node.folder / "data")

        restore = "--restore", backup, "--data", old[0].folder / "data"
        for wrong in ("--node-id", 2, "--peers", peers), ("--peers", peers), ("--node-id", 1, "--join", address(), "--cluster-listen", address()):
            self.assertEqual(phantomd(*restore, *wrong).returncode, 1)
            self.assertFalse((old[0].folder / "data").exists())
        done = phantomd(*restore, "--node-id", 1, "--peers", peers, "--http", "")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("--http has no effect with --restore", done.stderr)
        self.assertIn("belongs to a node", phantomd("--data", old[0].folder / "data", "--listen", address(), "--http", "").stderr)
        nodes = [self.node(number, "--peers", peers) for number in (1, 2, 3)]
        self.eventually(nodes[0], VOTERS, ["3"])
        self.eventually(nodes[0], "select count(*) > 0 and bool_and(state = 'settled') from phantom.shards", ["t"])
        for key, node in enumerate(nodes, 51):
            self.eventually(node, "select current_user", ["clerk"], user="clerk")
            self.assertEqual(self.sql(node, f"insert into l values ({key}); {COUNTS}; select * from phantomdb_check()"), ["100", str(key)])

    def test_defaults_of_a_new_cluster(self) -> None:
        nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", *servers.STEADY)
        leader = self.leader_of(nodes)
        followers = [node for node in nodes if node is not leader]
        self.sql(followers[0], TABLES)
        role = "show in_hot_standby; show transaction_read_only; select pg_is_in_recovery()"
        self.assertEqual(self.sql(followers[1], f"select pg_reload_conf(); show phantomdb.on_follower; {role}"), ["t", "serve", "on", "on", "t"])
        self.assertEqual(self.sql(followers[1], "begin; show transaction_read_only; delete from l; commit"), ["off"])
        self.assertEqual(self.sql(followers[1], f"set phantomdb.on_follower = serve; {role}"), ["off", "off", "f"])
        self.refused(followers[1], "set phantomdb.on_follower = redirect; delete from t", "25006")
        hosts = ",".join(f"127.0.0.1:{node.port}" for node in (*followers, leader))
        command = ["psql", "-XAt", f"postgresql://postgres@{hosts}/postgres?target_session_attrs=read-write", "-c", "show port"]
        self.assertEqual(int(subprocess.check_output(command)), leader.port)

        groups = "select value, stated from phantom.goals where goal = 'groups'"
        self.assertEqual(self.sql(followers[0], groups), ["auto|t"])
        for value, shown in ("1", "1|t"), ("auto", "auto|t"):
            self.assertEqual(self.sql(leader, f"select from phantom.set_goal('groups', '{value}'); {groups}"), [shown])
        self.assertEqual(self.sql(leader, f"select from phantom.set_goal('groups', null); {groups}"), ["|f"])
        for wrong in "0", "-1", "all", "":
            self.refused(leader, f"select phantom.set_goal('groups', '{wrong}')", "22023")

    def test_clients_leave_a_leader_that_is_cut_off(self) -> None:
        nodes = servers.cluster(PHANTOMD, self.folder, "--http", "")
        leader = self.leader_of(nodes)
        with Client(leader) as client:
            self.assertEqual(client("alter system set phantomdb.cluster_timeout = 100; select pg_reload_conf()"), ["t"])
            for node in nodes:
                if node is not leader:
                    kill(node)
            deadline = time.monotonic() + 60
            with self.assertRaises(ConnectionError):
                while time.monotonic() < deadline:
                    client("select pg_sleep(0.1)")


if __name__ == "__main__":
    main()
