"""The audit log, the server's log, and spans."""

import http.server
import json
import socket
import struct
from typing import Any

import psycopg
from served import PARENT, TRACE, TRACED, Served


class Logs(Served):
    def test_the_audit_log_tells_outcomes_and_survives_a_kill(self) -> None:
        self.root.execute("begin; create table a (); savepoint s; drop table t; rollback to s; commit")
        self.root.execute("begin; revoke all on t from clerk; rollback")
        self.root.execute("do $$ begin create view v as select 1;"
                          "begin drop view v; raise 'no'; exception when others then null; end; end $$")
        self.fails("drop table t", "42501", self.connect("clerk"))
        self.assertRaises(psycopg.OperationalError, self.connect, "stranger")
        self.server.process.kill()
        with (self.data / "audit" / "changes.jsonl").open("a") as file:
            file.write('{"at":17')
        self.restart()
        self.configure("phantomdb.audit", "off")
        self.root.execute("drop table a")
        self.expect("select concat_ws(' ', kind, action, outcome, usename, sqlstate) from phantom.audit_log order by at",
                    "login LOGIN ok postgres", "definition CREATE TABLE ok postgres", "rights CREATE ROLE ok postgres",
                    "rights GRANT ok postgres", "definition CREATE TABLE ok postgres", "definition DROP TABLE rolled back postgres",
                    "rights REVOKE rolled back postgres", "definition CREATE VIEW ok postgres", "definition DROP VIEW rolled back postgres",
                    "login LOGIN ok clerk", "definition DROP TABLE failed clerk 42501", "login LOGIN failed stranger 28000",
                    "login LOGIN ok postgres", "setting ALTER SYSTEM ok postgres")

    def test_logins_push_out_only_logins(self) -> None:
        self.configure("phantomdb.audit_file_size", "1kB")
        for _ in range(20):
            self.connect().close()
        self.expect("select count(*) filter (where kind = 'login') between 5 and 15, count(statement) from phantom.audit_log", (True, 4))

    def test_a_name_in_another_encoding(self) -> None:
        with socket.create_connection(("127.0.0.1", self.server.port)) as raw:
            body = b"user\0J\xf6rg\0\0"
            raw.sendall(struct.pack("!ii", len(body) + 8, 3 << 16) + body)
            raw.recv(1)
        self.expect("select usename from phantom.audit_log where outcome = 'failed'", "J?rg")
        self.expect("select fields->>'sqlstate' from phantom.log where event = 'connection failed'", "28000")

    def test_events_name_session_statement_and_trace(self) -> None:
        self.connect().execute("set log_duration = on; set auto_explain.log_min_duration = 0;"
                               "set log_min_duration_statement = 0; table t" + TRACED)
        self.expect("select event, l.usename, fields->>'application', fields->'rows', fields->>'trace_id' from phantom.log l "
                    "join phantom.statements on queryid::text = fields->>'statement_id' where query = 'table t' order by id",
                    *((event, "postgres", "till", 2, TRACE) for event in ("duration", "plan", "slow statement")))

    def test_spans_reach_a_collector(self) -> None:
        spans: list[Any] = []

        class Collector(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:  # noqa: N802
                request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                spans.extend(request["resourceSpans"][0]["scopeSpans"][0]["spans"])
                self.send_response_only(200)
                self.end_headers()

        self.fails("alter system set phantomdb.otlp_endpoint = 'localhost'", "22023")
        with http.server.HTTPServer(("127.0.0.1", 0), Collector) as collector:
            self.configure("phantomdb.otlp_endpoint", f"http://127.0.0.1:{collector.server_port}")
            self.root.execute("select 'not sampled'" + TRACED.replace("-01'", "-00'"))
            self.root.execute("select 'private', %s" + TRACED, [1])
            self.fails(TRACED.strip() + "select 1 / 0", "22012")
            while len(spans) < 2:
                collector.handle_request()
        self.assertEqual([(span["traceId"], span["parentSpanId"], span.get("status")) for span in spans],
                         [(TRACE, PARENT, None), (TRACE, PARENT, {"code": 2})])
        self.assertIn({"key": "db.query.text", "value": {"stringValue": "select $2, $1"}}, spans[0]["attributes"])
        self.root.execute("select 1" + TRACED)
        self.await_rows("select count(*) > 0 from phantom.log where event = 'spans dropped'", True)
