"""Tests the server and the shell of another system beside those of this one.

    foreign_programs.py BUILD_FOLDER FOLDER_OF_FOREIGN_PROGRAMS [TEST…]
"""

import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import pty
import re
import select
import signal
import subprocess
import sys
import termios
import time
import urllib.request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "replication"))

from stage import PHANTOMD, Client, Stage, crash, kill, main, servers

NATIVE, FOREIGN = PHANTOMD.parent, pathlib.Path(sys.argv.pop(1)).resolve()
ENGINES = ("btree", "lsm", "columnar")
TABLES = "".join(f"""create table in_{engine} (id bigint primary key, name text, level float8, price numeric, doc jsonb) using {engine};
    create index on in_{engine} (name);""" for engine in ENGINES) + """
    create index on in_btree using hash (upper(name)); create index on in_btree using gin (doc);
    create index on in_lsm using gin (to_tsvector('german', name));"""


def insert(first, last):
    """The keys exceed 32 bits, and the names have high bytes and bytes that a file in text mode would change."""
    return "".join(f"""insert into in_{engine} select i * 5000000011, 'Bären ' || i || E' \\r\\n\\x1a', i / 7.0, i / 4.0,
        jsonb_build_object('ü', i, 'long', repeat(md5(i::text), case i % 100 when 0 then 2000 else 1 end))
        from generate_series({first}, {last}) i;""" for engine in ENGINES)


CONTENTS = "".join(f"select count(*), md5(string_agg(t::text, '' order by id)) from in_{engine} t;" for engine in ENGINES) + """
    set enable_seqscan = off;
    select id from in_btree where upper(name) = E'BÄREN 7 \\r\\n\\x1a';
    select id from in_btree where doc @> '{"ü": 7}';
    select id from in_lsm where to_tsvector('german', name) @@ to_tsquery('german', 'Bär & 7')"""


class Programs(Stage):
    def launch(self, name, *options, programs=FOREIGN):
        http = () if "--http" in options else ("--http", "")
        return servers.Phantomd(programs / "phantomd", self.folder / name, *http, *options, fsync=True)

    def start(self, name, *options, programs=FOREIGN):
        server = self.launch(name, *options, programs=programs)
        server.wait_until_ready(120)
        return server

    def run_program(self, *command, status=0, given=b""):
        done = subprocess.run(command, cwd=self.folder, input=given, capture_output=True, timeout=200)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return (done.stderr if status else done.stdout).decode()


class Server(Programs):
    def test_acknowledged_commits_survive_kills_under_load(self):
        server = self.start("dätä 日本")
        self.sql(server, "create table a (id int primary key); create table b (id int primary key) using lsm")
        numbers, acknowledged = itertools.count(), set()

        def write(client):
            with contextlib.suppress(ConnectionError):
                for number in numbers:
                    self.assertEqual(client(f"begin; insert into a values ({number}); insert into b values ({number}); commit"), [])
                    acknowledged.add(str(number))
                    if number % 70 == 0:
                        self.assertEqual(client("checkpoint"), [])

        for turn in range(1, 6):
            with concurrent.futures.ThreadPoolExecutor() as pool:
                clients = [self.enterContext(Client(server)) for _ in range(4)]
                writers = [pool.submit(write, client) for client in clients]
                try:
                    server.wait(lambda wanted=200 * turn: len(acknowledged) > wanted, 120)
                finally:
                    kill(server)
                    concurrent.futures.wait(writers, timeout=1)
                    for client in clients:  # Wine 8 can keep a socket of a killed process open.
                        client.process.kill()
            for writer in writers:
                writer.result()
            crash(server)
            rows = self.sql(server, "table a order by id")
            self.assertEqual(rows, self.sql(server, "table b order by id"))
            self.assertEqual(acknowledged - set(rows), set())

    def test_ctrl_c_ends_all_sessions_and_stops_cleanly(self):
        server = self.start("server")
        with Client(server) as idle, Client(server) as listening, Client(server) as busy:
            self.assertEqual(idle("create table t (id int); insert into t values (1); begin; insert into t values (2)"), [])
            self.assertEqual(listening("listen news"), [])
            self.sql(server, "notify news, 'hello'")
            self.assertIn("hello", "".join(listening("select 1") + listening("select 1")))
            busy.send("select pg_sleep(1000)")
            self.eventually(server, "select count(*) from pg_stat_activity where query like 'select pg_sleep%'", ["1"])
            server.process.send_signal(signal.SIGINT)
            self.assertEqual(server.process.wait(60), 0, server.log())
            self.assertRaisesRegex(ConnectionError, "57P01", busy.receive)
        self.assertIn("event=stopped", server.log())
        self.assertNotRegex(server.log(), "at once|level=(warn|error)")
        crash(server)
        self.assertEqual(self.sql(server, "table t"), ["1"])

    def test_both_systems_take_turns_on_a_directory(self):
        for name, order in (("native first", (NATIVE, FOREIGN)), ("foreign first", (FOREIGN, NATIVE))):
            contents = None
            for turn, programs in enumerate(order * 2):
                server = self.start(name, programs=programs)
                self.assertEqual(self.sql(server, CONTENTS if contents else TABLES), contents or [])
                self.sql(server, insert(turn * 400, turn * 400 + 299) + "checkpoint;" + insert(turn * 400 + 300, turn * 400 + 399))
                contents = self.sql(server, CONTENTS)
                self.assertEqual(contents[3:], ["35000000077"] * 3)
                kill(server)
            for programs in order:
                self.run_program(programs / "phantomd", "--check", f"{name}/data")

    def test_a_node_joins_a_native_cluster_and_leads_it(self):
        addresses = servers.peers()
        nodes = [self.launch(f"node{i}", "--node-id", str(i), "--peers", addresses, *servers.STEADY, programs=NATIVE) for i in (1, 2, 3)]
        self.sql(self.leader_of(nodes), TABLES + insert(1, 300) + "checkpoint")
        own, member = f"127.0.0.1:{servers.free_port()}", addresses.rpartition("=")[2]
        joined = self.start("node4", "--node-id", "4", "--join", member, "--cluster-listen", own, *servers.STEADY)
        self.sql(joined, insert(301, 400))
        kill(joined)
        self.sql(nodes[0], insert(401, 500))
        crash(joined)
        self.eventually(self.leader_of(nodes), "select count(*) from phantom.transfer_leadership(4)", ["1"])
        self.eventually(joined, "show in_hot_standby", ["off"])
        self.sql(nodes[1], insert(501, 600))
        contents = self.sql(joined, CONTENTS)
        self.assertEqual([line[:4] for line in contents[:3]], ["600|"] * 3)
        servers.use_groups(joined, 3)
        self.sql(joined, "create table hashed (id int primary key); insert into hashed select generate_series(1, 100)")
        joined.process.send_signal(signal.SIGINT)
        self.assertEqual(joined.process.wait(60), 0, joined.log())
        self.eventually(nodes[2], CONTENTS + "; select sum(id) from hashed", [*contents, "5050"])
        self.assertNotIn("level=error", joined.log())

    def test_a_backup_and_its_archive_restore_on_both_systems(self):
        server = self.start("server", "--archive", str(self.folder / "archive"))
        self.sql(server, TABLES + insert(1, 200))
        backup = "".join(re.findall(r'data="([A-Z]:)', server.log())) + str(self.folder / "full")  # Windows needs the drive.
        self.run_program(FOREIGN / "phantomsql", f"postgresql://postgres@127.0.0.1:{server.port}/postgres", "backup", backup)
        contents = self.sql(server, insert(201, 300) + CONTENTS)
        server.process.send_signal(signal.SIGINT)
        self.assertEqual(server.process.wait(60), 0, server.log())
        for name, programs in (("native", NATIVE), ("foreign", FOREIGN)):
            self.run_program(programs / "phantomd", "--data", f"{name}/data", "--restore", "full", "--archive", "archive")
            self.assertEqual(self.sql(self.start(name, programs=programs), CONTENTS), contents)

    def test_tls_passwords_and_the_console(self):
        self.run_program(*["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=127.0.0.1"], "-keyout", "ä.key", "-out", "ä.pem")
        http = f"127.0.0.1:{servers.free_port()}"
        server = self.start("server", "--tls-cert", str(self.folder / "ä.pem"), "--tls-key", str(self.folder / "ä.key"), "--http", http)
        self.sql(server, "create role anna login password 'gehéim'")
        address = f"host=127.0.0.1 port={server.port} dbname=postgres user=anna password=gehéim sslmode=verify-full sslrootcert=ä.pem"
        for shell in ("psql", FOREIGN / "phantomsql"):
            self.assertEqual(self.run_program(shell, address, "-At", "-c", "select repeat('x', 3000000)"), "x" * 3000000 + "\n")
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{http}/") as page:
            self.assertIn(b"<html", page.read())

    def test_a_port_or_a_directory_in_use_is_refused(self):
        server = self.start("server")
        for data, port, message in (("other", server.port, "could not listen"), ("server/data", 0, "held by another process")):
            self.assertIn(message, self.run_program(FOREIGN / "phantomd", "--data", data, "--http", "", "--listen", f"127.0.0.1:{port}", status=1))

    def test_deep_recursion_and_excess_memory_fail_only_the_statement(self):
        server = self.start("server")
        self.sql(server, "create function endless(n int) returns int language plpgsql as 'begin return endless(n + 1); end'")
        self.refused(server, "select endless(0)", "54001")
        self.refused(server, "select " + "1 + " * 100_000 + "1", "54001")
        self.sql(server, "alter system set phantomdb.query_memory = '64MB'; select pg_reload_conf()")
        self.refused(server, "select length(array_agg(repeat('x', 1000000 + i))::text) from generate_series(1, 900) i", "53200")
        self.assertEqual(self.sql(server, "select 1"), ["1"])


class Shell(Programs):
    def shell(self, *arguments, **how):
        return self.run_program(FOREIGN / "phantomsql", "-q", *arguments, **how)

    def test_results_that_depend_on_libraries_are_the_same(self):
        classes = ["alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space", "upper", "xdigit"]
        # Recent versions of Unicode agree on these blocks.
        script = """create table t as select chr(i) c from generate_series(1, 66639) i
            where i < 768 or i between 880 and 1327 or i between 8192 and 8303 or i between 12288 and 12543 or i >= 66560;"""
        script += "".join(f"select '{name}', string_agg(c, '') from t where c ~ '[[:{name}:]]';" for name in classes)
        script += """select upper(string_agg(c, '')), lower(string_agg(c, '')) from t where c > ' ';
            select '日本' wide, '😀' emoji, 9223372036854775807, 1e-300::float8, 'ä' < 'z' collate "de-x-icu";
            select timestamptz '2050-07-01 12:00Z' at time zone 'Asia/Calcutta', convert_to('€', 'WIN1252');
            create extension pgcrypto; select crypt('ä', '$2a$04$abcdefghijklmnopqrstuu'), length(gen_salt('bf'));"""
        expected = self.run_program(NATIVE / "phantomsql", "-q", ":memory:", given=script.encode())
        self.assertEqual(self.shell(":memory:", given=script.encode()).split("\n"), expected.split("\n"))

    def test_files_are_written_replaced_and_read(self):
        query = "select i as id, 'Bär ' || md5(i::text) as name from generate_series(1, 5000) i"
        expected = self.run_program(NATIVE / "phantomsql", ":memory:", "--csv", "-c", query)
        names = [f"日本 ä.{ending}" for ending in ("csv", "csv.gz", "jsonl.zst", "parquet", "xlsx")]
        for name in names:
            (self.folder / name).write_text("old")
            self.shell(":memory:", "-o", name, "-c", "select 1 / 0", status=3)
            self.assertEqual((self.folder / name).read_text(), "old")
            self.shell(":memory:", "-o", name, "-c", query)
            self.assertEqual(self.shell(name, "--table", "t", "--csv", "-c", "table t order by id"), expected, name)
        self.assertEqual((self.folder / names[0]).read_bytes(), expected.encode())
        self.assertIn("an input of this run", self.shell(names[0], "-o", names[0], "-c", "select 1", status=3))
        self.assertEqual(self.shell(":memory:", "-At", "-c", "select count(*) from read_csv('./*.csv*')"), "10000\n")
        self.assertEqual(sorted(os.listdir(self.folder)), names)

    def test_large_input_from_a_pipe_is_spooled(self):
        rows = "id,name\r\n" + "".join(f"{i},{'x' * 1000}\x1a\r\n" for i in range(12_000))
        arguments = ["dir ä", "-At", "-c", "\\import - t", "-c", "select count(*), sum(length(name)) from t"]
        self.assertEqual(self.shell(*arguments, given=rows.encode()), "12000|12012000\n")

    def test_other_programs_run(self):
        script = b"\\set word `echo hello`\r\n\\! exit 3\r\nselect :'word', :SHELL_EXIT_CODE;\r\n"
        self.assertEqual(self.shell(":memory:", "-At", given=script), "hello|3\n")

    def test_ctrl_c_at_a_terminal_cancels_a_statement_and_a_line(self):
        process, terminal = pty.fork()
        if process == 0:
            termios.tcsetwinsize(0, (50, 120))
            environment = {**os.environ, "LC_ALL": "C.UTF-8", "PHANTOMSQL_HISTORY": str(self.folder / "history")}
            os.execve(FOREIGN / "phantomsql", ["phantomsql", ":memory:", "--no-color"], environment)
        self.addCleanup(os.close, terminal)

        def type_and_await(keys, pattern):
            os.write(terminal, keys.encode())
            screen, deadline = b"", time.monotonic() + 60
            while not re.search(pattern.encode(), screen, re.S):
                self.assertTrue(select.select([terminal], [], [], max(0, deadline - time.monotonic()))[0], screen)
                screen += os.read(terminal, 4096)

        type_and_await("", "=>")
        deadline = time.monotonic() + 60
        while termios.tcgetattr(terminal)[3] & termios.ICANON and time.monotonic() < deadline:
            time.sleep(0.01)  # Wine takes the terminal over only after the prompt.
        type_and_await("select upper('bär');\r", "BÄR.*=>")
        type_and_await("do $$ begin raise notice '%', 6 * 707; perform pg_sleep(1000); end $$;\r", "4242")
        type_and_await("\x03", "canceling.*=>")
        type_and_await("nonsense\r", "->")
        type_and_await("\x03", "=>")
        type_and_await("select 6 * 808;\r", "4848.*=>")
        os.write(terminal, b"\\q\r")
        self.assertEqual(os.waitpid(process, 0)[1], 0)


if __name__ == "__main__":
    main()
