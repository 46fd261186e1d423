#!/usr/bin/env python3
"""A cluster survives a broken link and a wrong clock, and its alerts name them."""

from __future__ import annotations

import subprocess

import stage
from faulty_cluster import FaultyCluster
from stage import PHANTOMD, Client, servers

MONTH_S = 30 * 86400


def alert(name: str) -> str:
    return f"from phantom.alerts where name = 'PhantomDB{name}'"


class HostFaults(FaultyCluster):
    def make_certificates(self) -> list[str]:
        """Returns the options with which the nodes use TLS."""
        request = ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes"]
        for name in ("ca", "node-1", "node-2", "node-3"):
            signer = [] if name == "ca" else ["-CA", "ca.pem", "-CAkey", "ca.key"]
            files = ["-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.pem"]
            subprocess.run([*request, *files, *signer], cwd=self.folder, check=True, capture_output=True)
        return [f"--cluster-tls-{kind}={self.folder}/{file}" for kind, file in (("ca", "ca.pem"), ("cert", "node-{}.pem"), ("key", "node-{}.key"))]

    def test_a_third_node_relays_a_broken_link(self) -> None:
        self.found(3, *servers.STEADY, *self.make_certificates())
        self.retry(1, "create table large (id int primary key, body text)")
        self.keys_by_leader()
        self.cut([2], [3])
        for node in self.nodes.values():
            self.eventually(node, "select count(*) from phantom.metrics where name = 'phantomdb_cluster_relayed_link'", ["2"])
            self.eventually(node, f"select summary {alert('LinkDown')}", ["Node 2 cannot reach node 3 directly."])
        # Each end of the link leads a group that the other end needs.
        self.keys_by_leader()
        for number in self.nodes:
            self.assertEqual(self.retry(number, f"update t set n = {number}; select sum(n) from t"), [str(400 * number)])
        body = "(select string_agg(md5(i::text), '') from generate_series(1, 20000) i)"
        self.retry(2, f"insert into large select generate_series(1, 9), {body} on conflict do nothing")
        self.assertEqual(self.retry(3, f"select count(*) from large where body = {body}"), ["9"])

        with self.subTest("the relay must not be stopped"):
            self.eventually(self.nodes[2], "select node from phantom.stop_checks where not can_stop", ["1"])

        with self.subTest("the nodes return to the repaired link"):
            self.cut()
            for node in self.nodes.values():
                self.eventually(node, f"select count(*) {alert('LinkDown')}", ["0"])
            self.nodes[1].kill()
            self.assertEqual(self.retry(2, "update t set n = 7; select sum(n) from t"), ["2800"])

    def test_a_wrong_clock_does_not_move_the_time(self) -> None:
        archive, backup = self.folder / "archive", self.folder / "backup"
        self.found(3, *servers.STEADY, "--archive", str(archive))
        number = self.root_leader()
        leader, other = self.nodes[number], self.nodes[number % 3 + 1]
        self.retry(number, "create table fed (id int primary key) with (keep_changes = '7 days')")
        self.sql(leader, f"select phantomdb_backup('{backup}'); insert into fed values (0)")
        for offset, direction in (MONTH_S, "ahead"), (-MONTH_S, "behind"):
            self.set_clock(number, offset)
            self.sql(leader, f"begin; select phantom.transaction_id(); insert into fed values ({offset}); commit")
            for node in leader, other:
                self.eventually(node, f"select summary ~ 'node {number} is 259[0-9.]{{6}} seconds {direction}' {alert('ClockSkew')}", ["t"])
        self.set_clock(number, 0)
        self.eventually(other, f"select count(*) {alert('ClockSkew')}", ["0"])

        with Client(other) as client:
            [aborted] = client("begin; select phantom.transaction_id(); rollback")
            self.assertEqual(client(f"select phantom.transaction_status('{aborted}')"), ["aborted"])
            [until] = client("insert into fed values (1); select clock_timestamp()")
            times = "select count(*) from phantom.changes('fed') where abs(extract(epoch from committed_at - now())) < 3600"
            self.assertEqual(client(times), ["4"])
            self.assertEqual(client("select 1 from pg_sleep(3); insert into fed values (2)"), ["1"])
        for node in self.nodes.values():
            node.stop()
        restore = [PHANTOMD, "--restore", backup, "--archive", archive, "--until", until, "--data", self.folder / "restored/data"]
        (self.folder / "restored").mkdir()
        result = subprocess.run(restore, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.sql(self.start("restored"), "select id from fed order by 1"), [str(-MONTH_S), "0", "1", str(MONTH_S)])


if __name__ == "__main__":
    stage.main()
