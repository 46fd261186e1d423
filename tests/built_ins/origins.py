"""Tests replication origins. In the statements, `@` stands for the prefix of their functions."""

from oracle import OracleStage, main
from stage import PHANTOMD, Client, crash, servers

STATUS = "select local_id, external_id, remote_lsn, local_lsn > '0/0', local_lsn <= pg_current_wal_insert_lsn() from @status order by 1"
SETUP = "create table t (id int primary key); select @create('a'); select @session_setup('a');"
# Each line names its client.
SCRIPT = """
    a create table t (id int unique deferrable initially deferred); create role plain replication
    a select @create('a'), @create('b'), @create(null); select @create('a'); select @create('pg_a')
    a begin; select @create('c'); select @oid('c')
    b select @oid('c'), @create('d')
    a rollback; select @oid('c'); select @create('e'); select * from pg_replication_origin order by 1
    a select @drop('x'); select @progress('x', true); select @advance('x', '0/1'); select @session_setup('x')
    a select @session_reset(); select @session_progress(true); select @xact_setup('0/1', now()); select @xact_reset()
    a select @progress('a', false), @session_is_setup()
    a select @session_setup('a'); select @session_is_setup(), @session_progress(false)
    a select @session_setup('b'); select @advance('a', '0/1'); select @drop('a')
    b select @session_setup('a'); select @advance('a', '0/1'); select @drop('a')
    a begin; select @xact_setup('0/10', now()); insert into t values (1)
    a commit; select @session_progress(true)
    a begin; select @xact_setup('0/5', now()); insert into t values (2); commit
    a select @xact_setup('0/20', now())
    a insert into t values (3)
    a begin; select @xact_setup('0/30', now()), txid_current() > 0; commit
    a begin; select @xact_setup('0/35', now()); savepoint s; insert into t values (9); rollback to s; commit
    a begin; select @xact_setup('0/40', now()); insert into t values (4); select @xact_reset(); commit
    a select @session_reset(); insert into t values (5)
    b begin; select @advance('a', '0/2'), @advance('b', 'FFFFFFFF/1'); rollback; select @progress('a', true)
    b select @advance('d', '0/1'); select @session_setup('d'); select @session_is_setup()
    b begin; select @drop('b'); rollback; select @oid('b')
    b begin; select @drop('a'); select @create('f'); select @advance('f', '0/7'); commit
    b select * from pg_show_replication_origin_status()
    b set role plain; select @create('g'); select @oid('f'); select @session_is_setup(); table @status
    b select * from pg_show_replication_origin_status(); select count(*) from pg_replication_origin
    b select has_function_privilege('@drop(text)', 'execute'), has_table_privilege('@status', 'select')"""


def expand(text):
    return text.replace("@", "pg_replication_origin_")


def apply(number, ending="commit"):
    return expand(f"begin; select from @xact_setup('0/{number}', now()); insert into t values ({number}); {ending};")


class Origins(OracleStage):
    def history(self, server):
        with Client(server) as a, Client(server) as b, Client(server) as observer:
            steps = (line.split(maxsplit=1) for line in expand(SCRIPT).strip().splitlines())
            return [(text, (a if name == "a" else b)(text), observer(expand(STATUS))) for name, text in steps]

    def assert_progress(self, server, number):
        self.assertEqual(self.sql(server, expand("select @progress('a', true), max(id) from t")), [f"0/{number}|{number}"])

    def test_results_and_errors_equal_those_of_postgresql(self):
        limit = "max_replication_slots=2"
        self.assertEqual(self.history(self.start("ours", "--set", limit)), self.history(self.postgres("-c", limit)))

    def test_progress_commits_with_the_rows(self):
        server = self.start("ours", "--set", "max_prepared_transactions=1")
        with Client(server) as client:
            client(expand(SETUP) + apply(1) + apply(2, "rollback"))
            self.assertEqual(client(apply(3, "prepare transaction 'p'"))[-1], "0A000")
            self.assertEqual(client("commit prepared 'p'"), ["0A000"])
            client(apply(4, ""))
            crash(server)
        self.assert_progress(server, 1)
        self.sql(server, expand("select @session_setup('a');") + apply(5))
        self.assert_progress(server, 5)
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])
        self.eventually(server, expand("select 1 from @drop('a')"), ["1"])  # The end of the session releases it.

    def test_a_new_leader_has_the_progress_and_fences_the_old_holder(self):
        nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, "--set", "phantomdb.on_follower=serve")
        self.sql(nodes[0], "create table ready ()")
        leads = "set phantomdb.on_follower = redirect; show in_hot_standby"
        old = next(node for node in nodes if self.sql(node, leads) == ["off"])
        new = next(node for node in nodes if node is not old)
        with Client(old) as client:
            client(expand(SETUP) + apply(1))
            self.assert_progress(new, 1)
            self.refused(new, expand("select @session_setup('a')"), "25006")
            self.refused(new, "select pg_logical_emit_message(false, 'a', 'b')", "25006")
            self.sql(old, f"select phantom.transfer_leadership({nodes.index(new) + 1})")
            self.eventually(new, leads, ["off"])
            self.sql(new, expand("select @session_setup('a');") + apply(2))
            self.assertEqual(client(apply(3))[-1], "55000")
        self.assert_progress(old, 2)


main()
