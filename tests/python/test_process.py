"""An embedded database and its process: signals, forks, exits, kills and other processes."""

from __future__ import annotations

import os
import pathlib
import signal
import socket
import stat
import subprocess
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import phantomdb
import places
import psycopg
import servers
from psycopg import errors

SLEEPING = "select count(*) from pg_stat_activity where query like 'insert%pg_sleep%' and state = 'active'"


def wait_for_sleeper(db: phantomdb.Database) -> None:
    deadline = time.monotonic() + 60
    while db.query(SLEEPING) == [(0,)]:
        assert time.monotonic() < deadline, "the statement has not started"
        time.sleep(0.01)


class Process(places.Case):
    def test_queries_do_not_use_the_socket(self) -> None:
        with phantomdb.connect(":memory:") as db:
            db.query("select %s", [1])
            db.query("select %(a)s", {"a": [1]}, deadline=5)
            self.assertEqual(db.pool.get_stats().get("requests_num", 0), 0)

    def test_locations(self) -> None:
        folder = places.new_directory()
        folder.mkdir()
        program = """
            import os, phantomdb, psycopg
            for address in "localhost:5432", "app@db1/shop", "mysql://db1/shop", "nonsense=1", "postgresql//app:secret@db1/shop":
                try:
                    phantomdb.connect(address)
                except psycopg.ProgrammingError as error:
                    assert '"./"' in str(error)
            db = phantomdb.connect("./a=b.phantom")
            print(os.listdir())
            os.chdir("/")
            db.execute("create table t (); checkpoint")"""
        self.assertEqual(self.output_of(program, cwd=folder), "['a=b.phantom']\n")
        self.assertRaisesRegex(psycopg.OperationalError, "not", phantomdb.connect, folder)  # It holds other files.
        self.assertRaises(psycopg.OperationalError, phantomdb.connect, folder / "a=b.phantom", kwargs={"dbname": "none"})
        self.output_of("import sys, phantomdb; phantomdb.connect(sys.argv[1]).query('table t')", folder / "a=b.phantom")

    def test_paths_mean_what_they_mean_in_a_shell(self) -> None:
        folder = places.new_directory()
        (folder / "home/inner").mkdir(parents=True)
        (folder / "link").symlink_to("home/inner")
        program = "import phantomdb; phantomdb.connect('~/a'); phantomdb.connect('link/../b')"
        self.output_of(program, cwd=folder, env=os.environ | {"HOME": str(folder / "home")})
        self.assertEqual((sorted(os.listdir(folder)), sorted(os.listdir(folder / "home"))), (["home", "link"], ["a", "b", "inner"]))

    def test_variables_of_libpq_do_not_redirect_it(self) -> None:
        variables = {"PGHOST": "127.0.0.1", "PGHOSTADDR": "127.0.0.1", "PGPORT": str(servers.free_port()), "PGUSER": "x", "PGDATABASE": "x"}
        program = "import phantomdb; db = phantomdb.connect(':memory:'); print(db.query('show timezone'), db.query('select 1'))"
        environment = os.environ | variables | {"PGSSLMODE": "require", "PGTZ": "Asia/Tokyo"}
        self.assertEqual(self.output_of(program, env=environment), "[('Asia/Tokyo',)] [(1,)]\n")

    def test_a_directory_belongs_to_one_process(self) -> None:
        directory = places.new_directory()
        program = """
            import sys, phantomdb, psycopg
            try:
                print(phantomdb.connect(sys.argv[1]).query("table t"))
            except psycopg.errors.LockFileExists as error:
                print(error)"""
        first, second = phantomdb.connect(directory), phantomdb.connect(str(directory))
        first.execute("create table t as select 1")
        first.close()
        second.cursor().execute("table t")
        second.serve().close()
        self.assertEqual(second.query("table t"), [(1,)])
        self.assertIn(str(os.getpid()), self.output_of(program, directory))
        del second  # The last reference closes it.
        self.assertEqual(self.output_of(program, directory), "[(1,)]\n")

    def test_a_commit_survives_a_kill(self) -> None:
        directory = places.new_directory()
        program = """
            import os, sys, phantomdb, phantomdb.dbapi
            db = phantomdb.connect(sys.argv[1])
            db.execute("create table t (id int)")
            db.transact(lambda tx: tx.execute("insert into t values (1)"))
            pending = phantomdb.dbapi.connect(db).execute("insert into t values (2)")
            db.execute("insert into t values (%s)", [3])
            os.kill(os.getpid(), 9)"""
        with places.python(program, directory, env=os.environ | {"TMPDIR": str(places.WORK)}) as process:
            self.assertEqual(process.wait(), -signal.SIGKILL)
        with phantomdb.connect(directory) as db:
            self.assertEqual(db.query("select id from t order by id"), [(1,), (3,)])

    def test_ctrl_c_stops_a_statement(self) -> None:
        program = """
            import signal, phantomdb
            db = phantomdb.connect(":memory:")
            db.execute("create table t (id int)")
            print(db.url, flush=True)
            try:
                db.execute("insert into t select 1 from pg_sleep(600)", deadline=600)
            except KeyboardInterrupt:
                print(db.query("table t"), flush=True)
            signal.signal(signal.SIGINT, lambda *_: db.execute("insert into t values (0)"))
            db.execute("insert into t select 2 from pg_sleep((select 600 * (1 - count(*)) from t))", deadline=600)
            print(db.query("select id from t order by id"))"""
        with places.python(program) as process:
            self.addCleanup(process.kill)
            with phantomdb.connect(process.stdout.readline().strip()) as db:
                for expected in "[]\n", "[(0,), (2,)]\n":  # A handler that raises nothing lets the statement run again.
                    wait_for_sleeper(db)
                    time.sleep(0.5)
                    process.send_signal(signal.SIGINT)
                    self.assertEqual(process.stdout.readline(), expected)
            self.assertEqual((process.wait(), process.stderr.read()), (0, ""))

    def test_close_ends_the_statements_of_other_threads(self) -> None:
        for isolation in None, "serializable":  # The second goes through the pool.
            directory = places.new_directory()
            with ThreadPoolExecutor() as threads, phantomdb.connect(directory) as db:
                db.execute("create table t (id int)")
                sleeper = threads.submit(db.execute, "insert into t select 1 from pg_sleep(600)", isolation=isolation)
                wait_for_sleeper(db)  # This also shows that the sleeper does not hold the GIL.
            self.assertIsInstance(sleeper.exception(), psycopg.OperationalError)
            with phantomdb.connect(directory) as db:
                self.assertEqual(db.query("table t"), [])

    def test_exit_with_open_handles(self) -> None:
        program = """
            import atexit, contextlib, sys, threading, time, phantomdb, psycopg
            atexit.register(lambda: print(db.query("select 1")))
            db = phantomdb.connect(sys.argv[1])
            server, result, table = db.serve(), db.execute("select now()"), db.execute("select 1").__arrow_c_stream__()

            def work(text):
                while True:
                    with contextlib.suppress(psycopg.OperationalError):
                        db.query(text)

            for text in "select 1", "select pg_sleep(600)", "select 1; select pg_sleep(600)":
                threading.Thread(target=work, args=[text], daemon=True).start()
            time.sleep(0.2)
            print(db._site.embedded.folder)"""
        folder, last_query = self.output_of(program, places.new_directory()).splitlines()
        self.assertEqual((os.path.exists(folder), last_query), (False, "[(1,)]"))

    def test_fork(self) -> None:
        program = """
            import os, sys, warnings, phantomdb, psycopg
            warnings.simplefilter("ignore", DeprecationWarning)  # of a fork with threads
            db = phantomdb.connect(sys.argv[1])
            db.execute("create table t (id int)")
            db.query("table t")
            (from_child, to_parent), (from_parent, to_child) = os.pipe(), os.pipe()
            if (child := os.fork()) == 0:
                for call in lambda: db.query("table t"), lambda: db.transact(print), db.serve, lambda: phantomdb.connect(sys.argv[1]):
                    try:
                        call()
                    except psycopg.OperationalError as error:
                        print("fork" in str(error), end=" ", flush=True)
                with phantomdb.connect(db.url) as parent:
                    parent.execute("insert into t values (1)")
                db.close()
                os.write(to_parent, b".")
                os.read(from_parent, 1)
                sys.exit()
            os.close(to_parent)
            os.read(from_child, 1)
            print(db.transact(lambda tx: tx.execute("table t").fetchall(), deadline=5), end=" ")
            db.close()
            print(phantomdb.connect(sys.argv[1]).query("table t"), end=" ", flush=True)  # The child has no lock on it.
            os.write(to_child, b".")
            print(os.waitpid(child, 0)[1], end=" ", flush=True)
            if os.fork() == 0:  # Nothing is open now.
                print(phantomdb.connect(sys.argv[1]).query("table t"))
            else:
                os.wait()"""
        self.assertEqual(self.output_of(program, places.new_directory()), "True True True True [(1,)] [(1,)] 0 [(1,)]\n")

    def test_other_programs_inherit_no_sockets(self) -> None:
        def inherited_sockets() -> int:
            return subprocess.run(["ls", "-l", "/proc/self/fd"], close_fds=False, capture_output=True, check=True).stdout.count(b"socket:")

        before = inherited_sockets()
        with phantomdb.connect(":memory:") as db, psycopg.connect(db.serve().url):
            self.assertEqual(inherited_sockets(), before)

    def test_passwords_guard_only_the_public_server(self) -> None:
        with phantomdb.connect(":memory:") as db:
            folder = pathlib.Path(psycopg.conninfo.conninfo_to_dict(db.url)["host"])
            self.assertEqual(stat.S_IMODE(folder.stat().st_mode), 0o700)
            db.execute("alter role postgres password 'secret'")
            db.pool.drain()
            self.assertEqual(db.query("select 1; select 2"), [(2,)])
            server = db.serve(console="127.0.0.1:0")
            self.assertRaisesRegex(psycopg.OperationalError, "password", psycopg.connect, server.url)
            psycopg.connect(server.url, password="secret").close()
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(server.console_url) as page:
                self.assertEqual(page.status, 200)
            port = int(psycopg.conninfo.conninfo_to_dict(server.url)["port"])
            self.assertRaises(errors.IoError, db.serve, f"127.0.0.1:{port}")
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", port))
        self.assertRaisesRegex(psycopg.OperationalError, "closed", db.serve)

    def test_without_the_engine_a_directory_gets_advice(self) -> None:
        program = """
            import sys
            sys.modules["phantomdb._native"] = None
            import phantomdb, psycopg
            print(phantomdb.connect(sys.argv[1]).query("select 1"))
            try:
                phantomdb.connect("shop.phantom")
            except psycopg.NotSupportedError as error:
                print(error)"""
        self.assertRegex(self.output_of(program, places.new_url()), r"\[\(1,\)\]\n.*has no engine.*start phantomd")

    def test_an_election_is_quiet_and_doubles_nothing(self) -> None:
        (folder := places.new_directory()).mkdir()
        nodes = servers.cluster(os.environ["PHANTOMD"], folder)
        for node in nodes:
            self.addCleanup(node.kill)
        program = """
            import sys, phantomdb
            with phantomdb.connect(sys.argv[1]) as db:
                db.execute("create table t (id int)")
                for i in range(40):
                    if i == 10:
                        print(db.health().leader, flush=True)
                        sys.stdin.readline()
                    db.execute("insert into t values (%s)", [i])
                print(db.query("select count(*), count(distinct id) from t"))"""
        url = f"postgresql://postgres@{','.join(f'127.0.0.1:{node.port}' for node in nodes)}/postgres"
        with places.python(program, url, stdin=-1) as process:
            self.addCleanup(process.kill)
            nodes[int(process.stdout.readline()) - 1].kill()
            self.assertEqual(process.communicate("\n", timeout=120), ("[(40, 40)]\n", ""))
