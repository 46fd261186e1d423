"""Waits, history, alerts and metrics."""

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import time

import psycopg
import servers
from served import PHANTOMD, Served

PAGE = (pathlib.Path(__file__).resolve().parents[2] / "docs" / "operations" / "monitoring.md").read_text()


class Health(Served):
    def test_a_blocker_is_found_and_ended(self) -> None:
        self.root.execute("alter role clerk set log_lock_waits = on")
        blocker, waiter = self.connect(), self.connect("clerk")
        blocker.execute("begin; delete from t")
        update = self.threads.submit(waiter.execute, "update t set note = 'x' where id = 2")
        self.await_rows("select pid, lock, blocking_state, blocking_query from phantom.blocking",
                        (waiter.info.backend_pid, 'row in relation "t" with id = 2', "idle in transaction", "begin; delete from t"))
        self.expect("select blocking_query, blocking_state from phantom.blocking", ("<insufficient privilege>", None),
                    client=self.connect("clerk"))
        self.expect("select granted from pg_locks where locktype = 'tuple' order by 1", False, True)
        self.await_rows("select fields->>'blockers' from phantom.log where event = 'lock wait'", str(blocker.info.backend_pid))
        self.await_rows("select distinct query from phantom.samples where wait_event = 'tuple'", "update t set note = $1 where id = $2")
        self.await_rows("select max(waiting_lock), max(p99_ms) > 0, max(commits_per_second) > 0 from phantom.history", (1, True, True))
        self.root.execute("select pg_terminate_backend(blocking_pid) from phantom.blocking")
        update.result()
        self.expect("select lock_wait_ms between 999 and duration_ms from phantom.slow_statements where query ~ '^update'", True)

    def test_alerts_begin_and_end(self) -> None:
        self.expect("table phantom.alerts")
        for hours_ago, alerts in ((27, ["PhantomDBNoRecentBackup"]), (1, [])):
            finished = int((time.time() - hours_ago * 3600) * 1e6)
            with (self.data / "backups.jsonl").open("a") as file:
                print("torn", json.dumps({"file": "b", "kind": "full", "bytes": 5, "position": 7, "finished": finished}), sep="\n", file=file)
            self.await_rows("select name from phantom.alerts", *alerts)
        self.expect("select file, bytes, position, finished > now() - interval '2 h' from phantom.backups",
                    ("b", 5, 7, False), ("b", 5, 7, True))
        self.await_rows("select event from phantom.log where fields->>'name' ~ 'Backup' order by id", "alert", "alert resolved")

    def test_alerts_of_a_server_in_trouble(self) -> None:
        key, certificate = str(self.folder / "key"), str(self.folder / "certificate")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "3", "-subj", "/CN=localhost",
                        "-keyout", key, "-out", certificate], check=True, capture_output=True)
        shutil.rmtree(self.data / "audit")
        (self.data / "audit").touch()
        self.restart("--tls-cert", certificate, "--tls-key", key, "--max-connections", "4")
        first, second, _ = (self.connect() for _ in range(3))
        first.execute("begin; delete from t where id = 1")
        second.execute("begin; delete from t where id = 2")
        waiting = self.threads.submit(first.execute, "delete from t where id = 2")
        self.await_rows("select count(*) from phantom.blocking", 1)
        self.fails("delete from t where id = 1", "40P01", second)
        waiting.result()
        self.await_rows("select substr(name, 10) from phantom.alerts", "ManyConnections", "Deadlocks", "CertificateExpires", "AuditLogFails")
        self.expect("select datname from pg_stat_database where deadlocks = 1", "postgres")

    def test_metrics(self) -> None:
        self.fails("selec", "42601")
        samples = self.rows("select name, labels::text, value from phantom.metrics")
        values = {name + labels: value for name, labels, value in samples}
        self.assertEqual(len(values), len(samples))
        expected = {
            'phantomdb_errors_total{"class": "42"}': 1,
            'phantomdb_statement_duration_seconds_bucket{"le": "100", "kind": "definition"}': 3,
            "phantomdb_log_flush_seconds_count{}": 1,
            'pg_stat_user_tables_n_tup_ins{"datname": "postgres", "relname": "t", "schemaname": "public"}': 2,
            'pg_database_size_bytes{"datname": "postgres"}': self.rows("select pg_database_size('postgres')")[0],
            "pg_settings_max_wal_size_bytes{}": 256 << 20,
        }
        self.assertEqual({name: values.get(name) for name in expected}, expected)
        self.expect("select labels->>'name', labels->>'severity' from phantom.metrics where family = 'phantomdb_alert'",
                    *re.findall(r"\| `(PhantomDB\w+)` \| (\w+)", PAGE))

    def test_a_cluster_that_loses_its_nodes(self) -> None:
        nodes = dict(enumerate(servers.cluster(PHANTOMD, self.folder), 1))

        def await_any(query: str) -> int:
            """The node that has such a row. On a busy machine the leader may change at any time, and end its sessions."""
            while True:
                for number, node in nodes.items():
                    with contextlib.suppress(psycopg.OperationalError), self.connect(port=node.port) as client:
                        if self.rows(query, client):
                            return number
                time.sleep(0.1)

        nodes.pop(await_any("select 1 from pg_stat_replication having count(*) = 2")).process.kill()
        nodes.pop(await_any("select 1 from phantom.alerts where name = 'PhantomDBNodeBehind'")).process.kill()
        last = self.connect(port=nodes[await_any("select 1 from phantom.alerts where name = 'PhantomDBNoLeader'")].port)
        self.expect("select value > 0 from phantom.metrics where name ~ 'has_leader|leader_changes' order by name", False, True, client=last)
