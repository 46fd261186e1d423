"""Places and goals, lost regions, draining and replacement on real nodes: docs/operations/regions.md."""

import concurrent.futures
import contextlib
import itertools
import re
import signal
import subprocess
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Iterator

from ledger import Ledger, answer_of
from stage import PHANTOMD, Stage, crash, kill, main, psql, servers

VOTERS = "select string_agg(node::text, ' ' order by node) from phantom.cluster where role <> 'learner'"
LEADERS_REGION = "select region from phantom.cluster where role = 'leader'"
UNMET = "select goal from phantom.goals where not met"


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


class Regions(Stage):
    def found(self, *places: str, founders: int = 3, election_ms: int = 1500) -> None:
        """Nodes 1, 2, … at these places; those after the founders join."""
        addresses = {number: f"127.0.0.1:{servers.free_port()}" for number in range(1, len(places) + 1)}
        peers = ",".join(f"{number}={addresses[number]}" for number in range(1, founders + 1))
        self.nodes: dict[int, servers.Phantomd] = {}
        for number, place in enumerate(places, 1):
            way_in = ["--peers", peers] if number <= founders else ["--join", addresses[1], "--cluster-listen", addresses[number]]
            options = ["--node-id", str(number), *way_in, "--http", "", "--metrics", "127.0.0.1:0", *(["--place", place] if place else [])]
            options += ["--set", f"phantomdb.election_timeout={election_ms}", "--set", "phantomdb.cluster_timeout=30000"]
            self.nodes[number] = servers.Phantomd(PHANTOMD, self.folder / f"node{number}", *options)
        for node in self.nodes.values():
            node.wait_until_ready()
        self.on_leader("create table if not exists t (a int primary key)")

    def ask_leader(self, text: str) -> subprocess.CompletedProcess[str]:
        hosts = ",".join(f"127.0.0.1:{node.port}" for node in self.nodes.values())
        address = f"postgresql://postgres@{hosts}/postgres?target_session_attrs=read-write"
        return subprocess.run(["psql", "-XAtq", "-v", "VERBOSITY=verbose", address, "-c", text], capture_output=True, text=True, check=False, timeout=100)

    def on_leader(self, text: str) -> list[str]:
        """Repeats `text` while leadership moves."""
        deadline = time.monotonic() + 60
        while (done := self.ask_leader(text)).returncode != 0:
            self.assertLess(time.monotonic(), deadline, done.stderr)
            time.sleep(0.03)
        return done.stdout.splitlines()

    def await_rows(self, text: str, *wanted: str) -> None:
        deadline = time.monotonic() + 60
        while (seen := self.on_leader(text)) != list(wanted) and time.monotonic() < deadline:
            time.sleep(0.03)
        self.assertEqual(seen, list(wanted), self.on_leader("table phantom.cluster"))

    def leader(self) -> int:
        return int(self.on_leader("select node from phantom.cluster where self")[0])

    def fetch(self, number: int, path: str) -> str:
        url = re.findall(r"metrics=\"?(http://[\d.:]+)", self.nodes[number].log())[-1]
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url + path) as answer:
                return str(answer.read().decode())
        except urllib.error.HTTPError as refusal:
            return f"{refusal.code} {refusal.read().decode()}"

    def session(self, number: int, first: str, options: str = "") -> subprocess.Popen[str]:
        """A psql that has run `first`, and waits for more."""
        address = f"host=127.0.0.1 port={self.nodes[number].port} user=postgres options='{options}'"
        client = subprocess.Popen(["psql", "-XAtq", "-v", "VERBOSITY=verbose", address], text=True,
                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        servers.running.append(client)
        assert client.stdin and client.stdout
        print(f"{first}; select 'ready';", file=client.stdin, flush=True)
        self.assertEqual(client.stdout.readline(), "ready\n")
        return client

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        """A client inserts rows meanwhile, and afterwards the rows must agree with its answers."""
        over, ledger = threading.Event(), Ledger()

        def write() -> None:
            for key in itertools.takewhile(lambda _: not over.wait(0.02), itertools.count(1)):
                ledger.record(key, answer_of(self.ask_leader(f"insert into t values ({key})")))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                yield
            finally:
                over.set()
        writer.result()
        self.assertGreater(ledger.commits, 0)
        ledger.check(lambda: self.on_leader("select a from t where a > 0"))

    def test_the_leader_goes_home_and_a_region_is_lost(self) -> None:
        self.found("us/a", "us/b", "ap/a", "eu/a", "eu/b", "eu/c")
        self.await_rows("select count(zone), count(*) filter (where role = 'learner') from phantom.cluster", "6|1")
        self.on_leader("select phantom.set_goal('home_region', 'eu'), phantom.set_goal('survive', 'zone')")
        self.await_rows(f"select ({VOTERS}), ({LEADERS_REGION}), ({UNMET})", "4 5 6|eu|")

        home = self.nodes[self.leader()]
        for far in (1, 2, 3):
            self.nodes[far].pause()
        self.sql(home, "insert into t values (0)")
        for far in (1, 2, 3):
            self.nodes[far].process.send_signal(signal.SIGCONT)
        self.assertEqual(self.sql(self.nodes[1], "table t"), ["0"])

        self.on_leader("select phantom.set_goal('survive', 'region')")
        self.await_rows("select region, count(*) from phantom.cluster where role <> 'learner' group by 1 order by 1", "ap|1", "eu|2", "us|2")
        self.await_rows("select count(*) from phantom.cluster where lag = 0", "6")
        self.assertIn("node 1 is outside the home region", self.ask_leader("select phantom.transfer_leadership(1)").stderr)
        with self.writing():
            for number in (4, 5, 6):
                kill(self.nodes[number])
            self.on_leader("insert into t values (-1) on conflict do nothing")
            self.await_rows("select goal, advice ~ 'Bring back nodes 4, 5, 6' from phantom.goals where not met", "home_region|t", "survive|t")
            self.await_rows("select count(*) from phantom.alerts where name = 'PhantomDBGoalNotMet'", "1")
            self.assertIn("\nphantomdb_cluster_unmet_goals 2\n", self.fetch(self.leader(), "/metrics"))
            for number in (4, 5, 6):
                self.nodes[number].launch()
            self.await_rows(f"select ({LEADERS_REGION}), ({UNMET})", "eu|")

    def test_the_leader_is_drained_under_load_and_removed(self) -> None:
        self.found("", "", "", "")
        self.await_rows(VOTERS, "1 2 3 4")
        with self.writing():
            number = self.leader()
            self.on_leader(f"select phantom.drain_node({number})")
            self.await_rows("select node, role from phantom.cluster where draining", f"{number}|learner")
            self.assertRegex(self.fetch(number, "/ready"), "^503 .*draining")
            self.assertIn("this node is draining", psql(self.nodes[number], "select 1").stderr)
            self.on_leader(f"select phantom.undrain_node({number})")
            self.await_rows(VOTERS, "1 2 3 4")
            self.eventually(self.nodes[number], "select 1", ["1"])

            idle, busy = self.session(number, "select where false"), self.session(number, "begin")
            passed_on = self.session(number, "set application_name = passed_on", "-c phantomdb.on_follower=forward")
            self.on_leader(f"select phantom.drain_node({number})")
            while "57P01" not in self.nodes[number].log().rpartition("session started")[2]:
                time.sleep(0.03)
            self.await_rows("select count(*) from pg_stat_activity where application_name = 'passed_on'", "0")
            self.assertRegex(busy.communicate("select 'still here'; commit; select 2;")[0], "^still here\nFATAL:  57P01.*is draining")
            for client in (idle, passed_on):
                self.assertRegex(client.communicate("select pg_sleep(0.3); select 2;")[0], "FATAL:  57P01.*is draining")
            self.on_leader(f"select phantom.remove_node({number})")
            self.await_rows("select count(*) from phantom.cluster", "3")

        self.nodes.pop(number).process.wait(60)
        first, second = sorted(self.nodes.keys() - {self.leader()})
        kill(self.nodes[first])
        self.await_rows(UNMET, "survive")
        self.assertRegex(self.ask_leader(f"select phantom.drain_node({second})").stderr, "55000.*no majority")

    def test_a_silent_voter_is_replaced(self) -> None:
        self.found("eu/a", "eu/b", "eu/c", "eu/c", "eu/c", founders=5)
        self.on_leader("select phantom.set_goal('survive', 'zone')")
        self.await_rows("select string_agg(zone, '' order by zone) from phantom.cluster where role <> 'learner'", "abc")
        lost = int(self.on_leader(VOTERS)[0][-1])
        self.on_leader("select phantom.set_goal('replace_after', '3s')")
        kill(self.nodes[lost])
        self.await_rows(f"select role, zone, ({UNMET} limit 1) from phantom.cluster where node = {lost}", "learner|c|")
        voters = self.on_leader(VOTERS)
        self.assertRegex(voters[0], "^1 2 [345]$")
        self.nodes[lost].launch()
        self.await_rows("select count(*) from phantom.cluster where reachable and lag = 0", "5")
        self.assertEqual(self.on_leader(VOTERS), voters)

    def test_members_that_have_never_met_find_each_other(self) -> None:
        self.found("", "", "", founders=1)
        self.await_rows(VOTERS, "1 2 3")
        for own in (2, 3):
            kill(self.nodes[own])
        for own, other in ((2, 3), (3, 2)):  # as if both had asked node 1 before it knew either
            file, command = self.nodes[own].folder / "data" / "phantomdb.node", self.nodes[other].command
            address = command[command.index("--cluster-listen") + 1]
            kept = "".join(line for line in file.read_text().splitlines(keepends=True)[:-1] if address not in line)
            file.write_text(f"{kept}crc32c {crc32c(kept.encode())}\n")
            self.nodes[own].launch()
        # Only a leader passes addresses on, and node 1 may have lost the lead while it had no majority.
        self.await_rows("select from phantom.transfer_leadership(1); select node from phantom.cluster where self", "1")
        self.eventually(self.nodes[2], "select bool_and(reachable) from phantom.cluster", ["t"])

    def test_goals_are_transactional_checked_and_durable(self) -> None:
        self.found("eu/a", founders=1, election_ms=100)
        node, stated = self.nodes[1], "select goal, value, met from phantom.goals where stated and goal <> 'groups'"
        self.assertEqual(self.sql(node, f"begin; select from phantom.set_goal('home_region', 'eu'); {stated}; rollback; {stated}"), ["home_region|eu|t"])
        self.assertRegex(psql(node, "select phantom.set_goal('survive', 'zone')").stderr, "WARNING.*cannot be met now\nDETAIL.*3 zones; there are 1")
        self.assertEqual(self.sql(node, "select from phantom.set_goal('replace_after', '400ms'); "
                                        "select value from phantom.goals where goal = 'replace_after'"), ["1s"])
        self.sql(node, "select phantom.set_goal('replace_after', '120s'); create role clerk login")
        for text, state in (("select phantom.set_goal('survive', 'rack')", "22023"), ("select phantom.set_goal('home_region', 'eu/a')", "22023"),
                            ("select phantom.set_goal('replace_after', '-1')", "22023"), ("select phantom.set_goal('colour', 'red')", "42704"),
                            ("select phantom.drain_node(9)", "42704"), ("begin read only; select phantom.set_goal('survive', null)", "25006"),
                            ("alter table t set (survive = 'zone')", "0A000"), ("create table u (r text) with (place = 'by region')", "42P16"),
                            ("alter database postgres set phantomdb.home_region = 'eu'", "0A000")):
            self.refused(node, text, state)
        for call in ("set_goal('survive', null)", "drain_node(1)", "undrain_node(1)"):
            self.refused(node, f"select phantom.{call}", "42501", user="clerk")
        crash(node)
        self.await_rows(stated, "survive|zone|f", "replace_after|2min|t")
        self.assertEqual(self.sql(node, f"select from phantom.set_goal('survive', null); {stated}; select * from phantomdb_check()"), ["replace_after|2min|t"])


if __name__ == "__main__":
    main()
