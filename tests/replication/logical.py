"""Tests slots, pgoutput and exported snapshots with PostgreSQL 15's own server and tools."""

import concurrent.futures
import contextlib
import itertools
import pathlib
import signal
import subprocess
import sys
import threading

from ledger import Ledger
from stage import PHANTOMD, Client, Stage, crash, kill, main, psql, servers

PROGRAMS = servers.postgres.POSTGRES_15
TABLE = "create table t (id int primary key, v text); create publication p for table t;"
PARTITIONED = "create table t (id int primary key, v text) partition by list (id);"
SLOT = "select slot_name from pg_create_logical_replication_slot('s', 'pgoutput');"
REPLICATION = "postgres?replication=database"
WITH_MESSAGES = ", 'messages', 'true'"
ALERT = "select count(*) from phantom.alerts where name = 'PhantomDBSlotFallsBehind'"


def changes(verb="peek", limits="null, null", options=""):
    return f"pg_logical_slot_{verb}_binary_changes('s', {limits}, 'proto_version', '1', 'publication_names', 'p'{options})"


def kinds(*arguments):
    return f"select string_agg(chr(get_byte(data, 0)), '') from {changes(*arguments)};"


def tool(name, server, *arguments):
    return [PROGRAMS / name, "-d", f"postgresql://postgres@127.0.0.1:{server.port}/postgres", *arguments]


def receiver(server, *arguments):
    return tool("pg_recvlogical", server, "-S", "s", "--start", "-n", "-o", "proto_version=1", "-o", "publication_names=p", *arguments)


def portable(lines):
    """Replaces OIDs with the descriptions that were sent for them, and drops LSNs, times and transaction IDs."""
    described, result = {}, []
    for message in map(bytes.fromhex, lines):
        kind, oid, rest = message[:1], message[1:5], message[5:]
        if kind in b"YR":
            for other, description in described.items():
                rest = rest.replace(b"\0" + other, description)
            described[oid] = rest
        elif kind in b"BC":
            result.append((kind, len(message)))
        elif kind == b"M":
            result.append((kind, message[1], message[10:]))
        elif kind == b"O":
            result.append(message)
        elif kind == b"T":
            result.append((kind, rest[0], [described[rest[i : i + 4]] for i in range(1, len(rest), 4)]))
        else:
            result.append((kind, described[oid], rest))
    return result


class Logical(Stage):
    def postgres(self):
        self.folder.chmod(0o755)
        options = "-c", "wal_level=logical", "-c", "wal_retrieve_retry_interval=100"
        return servers.Postgres(self.folder / "postgres", *options, programs=PROGRAMS)

    def run_tool(self, command):
        done = subprocess.run(command, capture_output=True, check=False, timeout=100)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def assert_same_messages(self, both, source):
        self.assertEqual(*(portable(self.sql(server, f"select encode(data, 'hex') from {source}")) for server in both))

    @contextlib.contextmanager
    def writers(self, nodes):
        stop, batches = threading.Event(), itertools.count(1000)
        inserts, deletes, delete_targets = Ledger(), Ledger(), set()

        def write():
            for node in itertools.takewhile(lambda _: not stop.is_set(), itertools.cycle(nodes)):
                first = next(batches) * 20
                step = "insert into t values ({0}, 'new'); update t set v = 'old' where id = {0} - 1"
                with contextlib.suppress(OSError), Client(node) as client:
                    if not any(inserts.transact(client, key, step.format(key)) for key in range(first, first + 20)):
                        delete_targets.add(str(first + 1))
                        deletes.commit(client, first + 1, f"delete from t where id = {first + 1}")

        with concurrent.futures.ThreadPoolExecutor() as pool:
            tasks = [pool.submit(write) for _ in range(2)]
            try:
                yield
            finally:
                stop.set()
        for task in tasks:
            task.result()
        stored = set(self.sql(self.leader_of(nodes), "select id from t where id >= 20000"))
        inserts.check(lambda: stored | delete_targets)
        deletes.check(lambda: delete_targets - stored)

    def test_messages_and_errors_equal_those_of_postgresql(self):
        both = self.start("a"), self.postgres()
        for server in both:
            self.sql(server, pathlib.Path(__file__).with_name("logical_changes.sql").read_text())
        crash(both[0])
        for setting, options in ("", ""), ("", ", 'binary', 'true'"), ("set client_encoding = latin1; set datestyle = german;", ""):
            query = f"set timezone = 'UTC'; {setting} select encode(data, 'hex') from {changes(options=options)}"
            self.assertEqual(*(portable(self.sql(server, query)) for server in both))
        with Client(both[0]) as ours, Client(both[1]) as theirs:
            for statement in (
                "select slot_name from pg_copy_logical_replication_slot('s', 'twin', false, 'pgoutput')",
                "select pg_copy_logical_replication_slot('s', 'twin'); select pg_copy_logical_replication_slot('none', dst_slot_name => 'x')",
                "select bool_and(to_hex(xid::text::int8) = ltrim(encode(substr(data, 18), 'hex'), '0'))"
                f" from {changes()} where get_byte(data, 0) = 66",
                kinds("get", "null, 1"),
                kinds("get", "null, 1").replace("'s'", "'twin'") + "select pg_drop_replication_slot('twin')",
                kinds("get", f"(select min(lsn) from {changes()} where get_byte(data, 0) = 67), null"),
                kinds("peek", "null, null", ", 'binary'"),
                kinds().replace("'p'", "'missing'"),
                kinds().replace("'1'", "'4'"),
                *(f"select data from {changes(verb).replace('_binary', '')}" for verb in ("peek", "get")),
                "select * from pg_logical_slot_get_changes('s', null, null); select from pg_logical_slot_peek_changes('none', null, null)",
                SLOT,
                SLOT.replace("'s'", "'Bad'"),
                "select pg_replication_slot_advance('s', '0/1')",
                "select slot_name from pg_replication_slot_advance('s', pg_current_wal_lsn());" + kinds(),
                "select pg_create_logical_replication_slot('brief', 'pgoutput', temporary => true) is null",
                "select slot_name, plugin, slot_type, database, temporary, active, wal_status from pg_replication_slots order by 1",
                "select 1 / 0; select slot_name from pg_replication_slots",
                f"create role plain; set role plain; {SLOT} {kinds()} select pg_drop_replication_slot('s'); reset role",
                "create role giver in role plain; alter publication p owner to giver",
                "set role giver; alter publication p owner to plain; reset role",
                "alter publication p set (publish = 'insert', publish = 'update')",
                "select pg_drop_replication_slot('s'); select pg_drop_replication_slot('s')",
                f"begin; create table written (); {SLOT} rollback",
                f"begin; {SLOT} rollback; select slot_name from pg_replication_slots",
                "begin; set transaction snapshot '1-1-1'; rollback",
                "begin isolation level repeatable read; set transaction snapshot 'nothing'; rollback",
                "begin isolation level repeatable read; select 1; set transaction snapshot '1-1-1'; rollback",
                "begin; savepoint a; select pg_export_snapshot(); rollback",
            ):
                with self.subTest(statement):
                    self.assertEqual(ours(statement), theirs(statement))

    def test_logical_messages_and_origins_are_sent_as_by_postgresql(self):
        both = self.start("a"), self.postgres()
        emit = "select pg_logical_emit_message"
        for server in both:
            self.sql(server, f"create database other; {TABLE} {emit}(true, 'early', ''); {SLOT}")
            self.sql(server, f"{emit}(true, 'other', ''); {emit}(false, 'other', '')", database="other")
            self.sql(
                server,
                f"""begin; insert into t values (1); truncate t; {emit}(true, 'a', 'text'); {emit}(false, 'b', '\\x00ff'::bytea);
                savepoint a; {emit}(true, 'undone', ''); rollback to a; insert into t values (2); commit;
                begin; {emit}(true, 'undone', ''); {emit}(false, 'kept', ''); rollback; {emit}(true, 'alone', ''); {emit}(true, null, '');
                select pg_replication_origin_create('far'); select pg_replication_origin_session_setup('far');
                begin; select pg_replication_origin_xact_setup('1/2', '2020-01-01 00:00+00'); insert into t values (3); commit""",
            )
        crash(both[0])
        commit_times = f"select substr(data, 19) from {changes()} where get_byte(data, 0) = 67"
        self.assertEqual(*(self.sql(server, commit_times)[-1] for server in both))
        self.assert_same_messages(both, changes())
        self.assert_same_messages(both, changes("get", options=WITH_MESSAGES))
        for server in both:
            lsns = self.sql(server, f"{emit}(false, 'a', ''); {emit}(true, 'b', '') from generate_series(1, 2)")
            sent = f"select encode(substr(data, 3, 8), 'hex') from {changes(options=WITH_MESSAGES)} where get_byte(data, 0) = 77"
            self.assertEqual(self.sql(server, sent), sorted({"{:0>8}{:0>8}".format(*lsn.lower().split("/")) for lsn in lsns}))
            first = changes("get", f"'{lsns[0]}', null", WITH_MESSAGES)
            self.assertEqual(self.sql(server, f"select lsn, xid from {first}"), [f"{lsns[0]}|0"])
            self.assertEqual(self.sql(server, kinds("get", "null, null", WITH_MESSAGES)), ["BMMC"])

    def test_logical_messages_are_streamed_after_a_failover(self):
        nodes = self.cluster()
        leader = self.leader_of(nodes)
        emit = "select pg_logical_emit_message"
        end = self.sql(leader, f"{TABLE} {SLOT} {emit}(true, 'a', 'first'); {emit}(false, 'a', 'second')")[-1]
        kill(leader)
        output = self.run_tool(receiver(self.leader_of(nodes), "-o", "messages=true", "-E", end, "-f", "-"))
        self.assertRegex(output, b"(?s)first.*second")

    def test_a_subscriber_gets_each_row_once_across_a_failover(self):
        nodes, subscriber = self.cluster(), self.postgres()
        leader = self.leader_of(nodes)
        self.sql(leader, TABLE + "insert into t select i, 'first' from generate_series(1, 2000) i")
        self.refused(next(node for node in nodes if node is not leader), SLOT, "0A000")
        hosts = ",".join(f"127.0.0.1:{node.port}" for node in nodes)
        address = f"postgresql://postgres@{hosts}/postgres?target_session_attrs=read-write"

        def await_progress():
            (count,) = self.sql(subscriber, "select count(*) from t")
            self.eventually(subscriber, f"select count(*) > {count} + 100 from t", ["t"])

        with self.writers(nodes):
            self.sql(subscriber, f"create table t (id int primary key, v text); create subscription s connection '{address}' publication p")
            self.eventually(subscriber, "select srsubstate from pg_subscription_rel", ["r"])
            await_progress()
            kill(leader)
            leader = self.leader_of(nodes)
            await_progress()
        self.sql(leader, "update t set v = repeat('x', 500) where id <= 2000")  # This transaction spans several batches.
        digest = "select count(*), md5(string_agg(id || v, ',' order by id)) from t"
        self.eventually(subscriber, digest, self.sql(leader, digest))
        self.assertNotIn("duplicate key", subscriber.log())
        self.sql(subscriber, "drop subscription s")
        self.assertEqual(self.sql(leader, "select slot_name from pg_replication_slots"), [])

    def test_a_change_keeps_the_types_of_its_commit(self):
        both = self.start("a"), self.postgres()
        for script in (
            f"""create type pair as (a int, b text); create type span as range (subtype = int); create domain code as text;
                create table t (id int primary key, p pair, s span, c code[]); create publication p for table t; {SLOT}
                insert into t values (1, (1, 'x'), '[1,2]', '{{a}}')""",
            "alter type pair drop attribute a; insert into t values (2, row('y'))",
            "alter type pair add attribute c int, add attribute d int; update t set s = null where id = 1",
            "drop table t; drop type pair, span, code",
        ):
            for server in both:
                self.sql(server, script)
            self.assert_same_messages(both, changes())

    def test_a_table_without_a_key_has_the_identity_full(self):
        both = self.start("a"), self.postgres()
        writes = """alter table {0} replica identity full; insert into {0} values (1, 'a'), (2, null);
                    update {0} set id = 3 - id; delete from {0} where id = 1; truncate {0};"""
        for server in both:
            self.sql(server, f"create publication p for all tables; {SLOT} create table bare (id int, v text)")
            self.sql(server, "create table late (id int primary key deferrable, v text); create table t (id int primary key, v text)")
            self.sql(server, "alter table t drop constraint t_pkey;" + "".join(map(writes.format, ("bare", "late", "t"))))
            self.sql(server, "create table empty (); alter table empty replica identity full; insert into empty default values")
            self.sql(server, "create materialized view m as select 1; create materialized view n as select 2; drop materialized view n")
            self.assertEqual(self.sql(server, "select reloptions is null from pg_class where relname = 'm'"), ["t"])
        self.assert_same_messages(both, changes())

    def test_partitions_are_sent_as_by_postgresql(self):
        both = self.start("a"), self.postgres()
        listing = "table pg_publication_tables order by 1, 3; select prrelid::regclass::text from pg_publication_rel order by 1"
        named = "p", "root", "branch", "leaf", "branch,p", "branch,root"
        everything = f"""select pg_drop_replication_slot('s'); create publication every for all tables with (publish_via_partition_root);
            {SLOT} insert into high values ('f', 35); truncate high; create database other;
            \\connect other
            create table u (a int) partition by list (a); truncate u; drop table u; create table u (a int) partition by list (a); truncate u"""
        for script, publications in (
            (pathlib.Path(__file__).with_name("logical_partitions.sql").read_text(), named),
            ("drop table renamed", named),
            (everything, ["every"]),
        ):
            for server in both:
                self.sql(server, script)
            crash(both[0])
            self.assertEqual(*(self.sql(server, listing) for server in both))
            for names in publications:
                with self.subTest(names):
                    self.assert_same_messages(both, changes().replace("'p'", f"'{names}'"))

    def test_subscribers_follow_a_partitioned_table(self):
        server, native, postgres = self.start("a"), self.start("b"), self.postgres()
        subscribe = f"create subscription s connection 'postgresql://postgres@127.0.0.1:{server.port}/postgres' publication"
        first, second = "create table one partition of t for values in (1);", "create table rest partition of t default;"
        self.sql(server, f"{PARTITIONED} {first} insert into t values (1, 'copied'); create publication p for table t")
        self.sql(server, "create table bare (a int); create publication root for all tables with (publish_via_partition_root)")
        self.sql(native, f"{PARTITIONED} {first} {second} {subscribe} p")
        self.sql(postgres, f"create table t (id int primary key, v text); create table bare (a int); {subscribe} root")
        for script in "", second + "insert into t values (2); update t set id = 3 where id = 1", "truncate t; insert into t values (4)":
            rows = self.sql(server, script + "; table t order by id")
            for subscriber in native, postgres:
                self.eventually(subscriber, "table t order by id", rows)
        self.sql(server, "insert into bare values (1), (1), (2); update bare set a = 3 where a = 1; delete from bare where a = 2")
        self.eventually(postgres, "table bare", ["3", "3"])
        self.sql(native, "alter subscription s set publication root")
        self.eventually(native, "select problem ~ 'publish_via_partition_root' from phantom.subscriptions", ["t"])

    def test_a_partition_that_is_created_concurrently_is_published(self):
        server = self.start("a")
        for first, second in itertools.permutations(("create table d partition of t default", "alter publication p add table t")):
            self.sql(server, PARTITIONED + "create publication p;" + SLOT)
            with Client(server) as early, Client(server) as late:
                early("begin;" + first)
                late.send(second)
                self.eventually(server, "select count(*) from pg_locks where not granted", ["1"])
                self.assertEqual(early("commit") + late.receive(), [])
            self.assertEqual(self.sql(server, "insert into t values (1);" + kinds()), ["BRIC"])
            self.sql(server, "drop table t; drop publication p; select pg_drop_replication_slot('s')")

    def test_a_table_that_is_created_concurrently_joins_all_tables(self):
        server = self.start("a")
        self.sql(server, SLOT)
        table = "create table shop.t (id int primary key)"
        for setup, creation in ("create schema shop", table), ("", "create schema shop;" + table):
            for first, second in itertools.permutations((creation, "create publication p for all tables")):
                self.sql(server, setup)
                with Client(server) as early, Client(server) as late:
                    early("begin;" + first)
                    late.send(second)
                    self.eventually(server, "select count(*) from pg_locks where not granted", ["1"])
                    self.assertEqual(early("create schema more; commit") + late.receive(), [])
                self.assertEqual(self.sql(server, "insert into shop.t values (1);" + kinds("get")), ["BRIC"])
                self.sql(server, "drop schema shop, more cascade; drop publication p")

    def test_the_owner_of_a_subscription_cannot_be_dropped(self):
        server = self.start("a")
        subscription = f"create subscription s connection 'host=127.0.0.1 port={server.port}' publication p with (enabled = false)"
        self.sql(server, f"create role reader superuser; set role reader; {subscription}")
        self.refused(server, "drop owned by reader; drop role reader", "2BP01")
        self.sql(server, "create database other")
        self.sql(server, "reassign owned by reader to postgres; drop role reader", database="other")

    def test_pg_recvlogical_resumes_after_a_kill(self):
        server = self.start("a")
        self.sql(server, TABLE)
        self.run_tool(tool("pg_recvlogical", server, "-S", "s", "-P", "pgoutput", "--create-slot"))
        identities = set()
        for number in 1, 2:
            (end,) = self.sql(server, f"insert into t values ({number}, 'row {number}'); select pg_current_wal_lsn()")
            crash(server)
            identities.add(self.sql(server, "IDENTIFY_SYSTEM", database=REPLICATION)[0].split("|")[0])
            output = self.run_tool(receiver(server, "-f", "-", "-E", end))
            self.assertEqual((output.count(b"row "), output.count(b"row %d" % number)), (1, 1))
            self.eventually(server, "select active, confirmed_flush_lsn from pg_replication_slots", [f"f|{end}"])
        self.assertEqual(len(identities), 1)

        self.sql(server, "alter role postgres set wal_sender_timeout = '2s'")
        process = self.enterContext(subprocess.Popen(receiver(server, "-f", self.folder / "out", "-s", "0")))
        self.addCleanup(process.kill)
        self.eventually(server, "select active from pg_replication_slots", ["t"])
        self.refused(server, "select pg_sleep(2.2); select pg_drop_replication_slot('s')", "55006")  # It answers keepalives.
        process.send_signal(signal.SIGSTOP)
        self.sql(server, "DROP_REPLICATION_SLOT s WAIT", database=REPLICATION)
        self.assertIn("replication timeout", server.log())

    def test_a_slot_retains_expired_changes_up_to_its_limit(self):
        server = self.start("a", "--set", "max_slot_wal_keep_size=1MB")
        self.sql(server, TABLE + "alter table t set (keep_changes = '1 second');" + SLOT)
        self.sql(server, "insert into t values (1); insert into t values (2); select pg_sleep(1.2); insert into t values (3)")
        self.assertEqual(self.sql(server, kinds() + ALERT), ["BRICBICBIC", "0"])
        self.sql(server, "insert into t values (4, repeat('x', 700000))")
        self.eventually(server, ALERT, ["1"])
        self.assertEqual(self.sql(server, "select wal_status, safe_wal_size / 100000 from pg_replication_slots"), ["reserved|3"])
        self.sql(server, "insert into t values (5, repeat('x', 700000))")
        self.eventually(server, "select wal_status, restart_lsn from pg_replication_slots", ["lost|"])
        crash(server)
        self.refused(server, kinds(), "55000")
        self.sql(server, "insert into t values (6)")
        self.assertEqual(self.sql(server, "select count(*) from phantom.changes('t') where new_row ->> 'id' < '3'"), ["0"])
        self.eventually(server, ALERT, ["1"])
        self.sql(server, "select pg_drop_replication_slot('s')")
        self.eventually(server, ALERT, ["0"])

    def test_refusals_and_the_ends_of_slots(self):
        server = self.start("a", "--set", "max_replication_slots=2")
        self.sql(server, TABLE + SLOT + "create role plain login; create role reader login replication; create database other")
        self.assertIn("replication role", psql(server, "select 1", database=REPLICATION, user="plain").stderr)
        self.refused(server, "copy t to stdout", "42501", database=REPLICATION, user="reader")
        self.assertIn("physical replication", psql(server, "select 1", database="postgres?replication=true").stderr)
        physical = "BASE_BACKUP", "CREATE_REPLICATION_SLOT x PHYSICAL", "START_REPLICATION 0/0"
        for command in *physical, "select pg_create_physical_replication_slot('x')":
            self.refused(server, command, "0A000: physical replication", database=REPLICATION)
        for ending, state in ("", "42601"), ('"x', "42601"), ("test_decoding", "0A000"), ("pgoutput USE_SNAPSHOT", "25000"):
            self.refused(server, f"CREATE_REPLICATION_SLOT x LOGICAL {ending}", state, database=REPLICATION)
        self.refused(server, kinds(), "55000", database="other")
        self.sql(server, SLOT.replace("'s'", "'x'"), database="other")
        self.refused(server, SLOT.replace("'s'", "'y'"), "53400")
        self.sql(server, "drop database other")
        self.sql(server, "CREATE_REPLICATION_SLOT x TEMPORARY LOGICAL pgoutput", database=REPLICATION, user="reader")
        names = "select slot_name from pg_replication_slots"
        self.eventually(server, names, ["s"])
        with Client(server) as client:
            self.assertEqual(client("select slot_name from pg_create_logical_replication_slot('x', 'pgoutput', true)"), ["x"])
            crash(server)
        self.assertEqual(self.sql(server, names + "; select * from phantomdb_check()"), ["s"])
        self.sql(server, f"select phantomdb_backup('{self.folder}/backup')")
        (self.folder / "b").mkdir()
        self.run_tool([PHANTOMD, "--data", self.folder / "b" / "data", "--restore", self.folder / "backup"])
        self.assertEqual(self.sql(self.start("b"), names), [])

    def test_exported_snapshots(self):
        server = self.start("a")
        self.sql(server, TABLE + "insert into t values (1); create table u as table t; create role plain login; grant all on t to plain")
        importing = "begin isolation level repeatable read; set transaction snapshot '{}'; select id from t;".format
        with Client(server) as exporter:
            (name,) = exporter("begin; insert into t values (9); select pg_export_snapshot()")
            self.sql(server, "update t set id = 2; update u set id = 2")
            self.assertEqual(self.sql(server, importing(name), user="plain"), ["1"])
            self.refused(server, importing(name) + "delete from t", "40001")
            self.refused(server, importing(name), "0A000", database="template1")
            for folder, options, row in ("old", ["--snapshot", name], b"\n1\t\\N\n"), ("new", [], b"\n2\t\\N\n"):
                self.run_tool(tool("pg_dump", server, "-j2", "-Fd", "-f", self.folder / folder, *options))
                self.assertEqual(self.run_tool([PROGRAMS / "pg_restore", "-f", "-", self.folder / folder]).count(row), 2)
            exporter("rollback")
            self.refused(server, importing(name), "22023")

            exporter(f"\\connect postgresql://postgres@127.0.0.1:{server.port}/{REPLICATION}\n")
            name = exporter("CREATE_REPLICATION_SLOT s LOGICAL pgoutput")[0].split("|")[2]
            self.sql(server, "insert into t values (3); alter table t enable row level security")
            self.assertEqual(self.sql(server, importing(name) + kinds()), ["2", "BRIC"])
            self.refused(server, importing(name), "40001", user="plain")
            exporter("IDENTIFY_SYSTEM")
            self.refused(server, importing(name), "22023")


if __name__ == "__main__":
    if not (PROGRAMS / "postgres").exists():
        print("skipped: PostgreSQL 15 is not installed")
        sys.exit(77)
    main()
