"""The debugger, the profiler and running plans, as docs/guides/debugging.md describes them."""

import contextlib
from typing import Any

import psycopg
from served import Client, Served

JOIN = ("select a.name, count(*), sum(p.length) from plays p join artists a on a.id = p.artist"
        " where p.length % 2 = 0 group by a.name order by 3 desc limit 3")


def nodes_of(node: Any) -> list[Any]:
    return [node, *(each for child in node.get("Plans", []) for each in nodes_of(child))]


class Inside(Served):
    def make_plays(self) -> None:
        self.root.execute("create table artists (id int primary key, name text); create table plays (id int primary key, artist int, length int);"
                          "insert into artists select i, 'artist ' || i from generate_series(0, 9) i;"
                          "insert into plays select i, i % 10, i from generate_series(1, 6000) i")

    def call(self, function: str, *arguments: Any, client: Client | None = None) -> str:
        places = ", ".join(["%s"] * len(arguments))
        return str((client or self.root).execute(f"select phantom.{function}({places})", arguments).fetchall()[0][0])

    def operator(self, name: str) -> int:
        return int(self.rows(f"select operator from phantom.debug_operators where name like '{name}'")[0])

    def sample(self, operator: int) -> list[Any]:
        return self.rows(f"select number, cells from phantom.debug_rows where operator = {operator} order by 1")


class Debugger(Inside):
    def test_rows_are_followed_from_the_tables_to_the_result(self) -> None:
        self.make_plays()
        self.assertEqual(self.call("debug", JOIN), "Stopped before the first operator.")
        self.expect("select distinct state, rows from phantom.debug_operators", ("not begun", 0))
        stops = []
        while self.call("debug_next").startswith("Stopped"):
            stops += self.rows("select name from phantom.debug_operators where state = 'stopped'")
        self.assertEqual(stops[:4], ["Seq Scan on artists a", "Seq Scan on plays p", "Hash Join", "HashAggregate"])
        self.expect("select state, message from phantom.debug_state", ("finished", "Finished: SELECT 3."))
        self.expect("select rows, removed_rows from phantom.debug_operators where name = 'Seq Scan on plays p'", (3000, 3000))
        self.assertEqual([tuple(cells.values()) for _, cells in self.sample(1)], [tuple(map(str, row)) for row in self.rows(JOIN)])
        self.assertEqual(list(self.sample(self.operator("HashAggregate"))[0][1]), ["a.name", "count", "sum"])
        self.fails("select phantom.debug_step()", "55000")

    def test_a_scan_shows_the_columns_that_a_join_would_decode_later(self) -> None:
        self.make_plays()
        self.root.execute("alter table plays add title text; update plays set title = 'title ' || id")
        self.call("debug", "select p.title, a.name from plays p join artists a on a.id = p.artist where p.length > 0")
        scan = self.operator("Seq Scan on plays p")
        self.call("debug_run_to", scan, "title = 'title 5000'")
        self.assertEqual([cells["p.title"] for _, cells in self.sample(scan)], ["title 5000"])

    def test_a_search_passes_over_no_row(self) -> None:
        self.make_plays()
        self.call("debug", JOIN)
        join = self.operator("Hash Join")
        self.call("debug_run_to", join)
        found = []
        while self.call("debug_run_to", join, "a.name = 'artist 4' and length % 3 = 0").startswith("Stopped"):
            found += [(number, int(cells["p.length"])) for number, cells in self.sample(join)]
        self.assertEqual(found, [(length // 2, length) for length in range(24, 6001, 30)])

    def test_mistakes_leave_the_statement_where_it_is(self) -> None:
        self.fails("select phantom.debug_step()", "55000")
        for statement, sqlstate in [("selec", "42601"), ("table missing", "42P01"), ("drop table t", "0A000"), ("select 1; select 2", "0A000")]:
            self.fails(f"select phantom.debug('{statement}')", sqlstate)
        self.call("debug", "table t")
        self.call("debug_step")
        for arguments, sqlstate in [("99", "22023"), ("2, 'nope = 1'", "42703"), ("2, 'id'", "42804"), ("2, 'true; table t'", "42601"),
                                    ("2, '1 / (id - 1) = 1'", "22012"), ("2, 'phantom.debug_finish() is null'", "0A000")]:
            self.fails(f"select phantom.debug_run_to({arguments})", sqlstate)
        self.expect("select state, operator from phantom.debug_state", ("stopped", 2))
        self.call("debug", "select phantom.debug('select 1')")
        self.assertIn("cannot be called", self.call("debug_finish"))

    def test_a_failure_names_its_operator_and_keeps_the_rows_before_it(self) -> None:
        self.call("debug", "select 10 / (id - 2) from t")
        self.assertEqual(self.call("debug_finish"), "Failed in operator 1 (Project): division by zero")
        self.expect("select sqlstate from phantom.debug_state", "22012")
        self.assertEqual(self.sample(2), [(1, {"t.id": "1"}), (2, {"t.id": "2"})])

    def test_a_value_without_a_text_does_not_hide_the_others(self) -> None:
        self.root.execute("create table named (name text primary key); insert into named values ('a')")
        self.call("debug", "select pg_typeof(max(ctid)) from named")
        self.call("debug_finish")
        self.assertEqual(self.sample(1), [(1, {"pg_typeof": "tid"})])

    def test_a_statement_starts_over_after_a_concurrent_change(self) -> None:
        self.call("debug", "update t set note = note || '!' returning note")
        self.call("debug_step")
        self.connect().execute("update t set note = 'new'")
        self.assertEqual(self.call("debug_finish"), "Finished: UPDATE 2, rolled back.")
        self.assertEqual(self.sample(1), [(1, {"note": "new!"}), (2, {"note": "new!"})])

    def test_changes_are_rolled_back_however_it_ends(self) -> None:
        self.root.execute("create table seen (id int); create function note() returns trigger language plpgsql as"
                          " 'begin insert into seen values (new.id); return new; end';"
                          "create trigger note before update on t for each row execute function note()")
        for ending in ["select phantom.debug_finish()", "select phantom.debug_abort()", "select phantom.debug('select 1')", "discard all",
                       "select pg_terminate_backend(pid) from phantom.debug_state", None]:
            client = self.connect()
            self.call("debug", "update t set note = 'changed' returning *", client=client)
            self.call("debug_run_to", 1, client=client)
            self.expect("select distinct cells->>'note' from phantom.debug_rows where operator = 1", "changed", client=client)
            self.fails("select from t for update nowait", "55P03")
            if ending:
                client.execute(ending)
            else:
                client.close()
            self.expect("select note, (select count(*) from seen) from t for update", (None, 0), (None, 0))

    def test_a_stop_has_a_limit(self) -> None:
        self.root.execute("set phantomdb.debug_timeout = 300")
        with contextlib.suppress(psycopg.errors.ObjectNotInPrerequisiteState):  # on a busy machine, the first stop may be too long
            self.root.execute("select phantom.debug('delete from t returning id'), phantom.debug_run_to(1)")
        self.expect("select count(*) from (select from t for update) locked", 2, client=self.connect())
        self.await_rows("select state from phantom.debug_state", "expired")
        self.fails("select phantom.debug_finish()", "55000")

    def test_a_step_that_does_not_come_back_is_ended(self) -> None:
        self.call("debug", "select pg_sleep(600)")
        stepping = self.threads.submit(self.fails, "select phantom.debug_finish()", "57014")
        self.await_rows("select count(*) from pg_stat_activity where wait_event = 'PgSleep'", 1, client=self.connect())
        self.root.cancel()
        stepping.result()
        self.expect("select state from phantom.debug_state", "aborted")
        self.root.execute("select pg_advisory_lock(1)")
        self.call("debug", "select pg_advisory_lock(1)")
        self.fails("select phantom.debug_finish()", "55P03")

    def test_a_wait_for_the_owner_is_found_behind_another_session(self) -> None:
        between = self.connect()
        self.root.execute("select pg_advisory_lock(1); set statement_timeout = '20s'")
        between.execute("select pg_advisory_lock(2)")
        waiting = self.threads.submit(between.execute, "select pg_advisory_lock(1)")
        self.await_rows("select count(*) from phantom.blocking", 1)
        self.call("debug", "select pg_advisory_lock(2)")
        self.fails("select phantom.debug_finish()", "55P03")
        self.root.execute("select pg_advisory_unlock(1)")
        waiting.result()

    def test_a_routine_cannot_catch_the_abort(self) -> None:
        self.root.execute("create function stubborn() returns int language plpgsql as"
                          " 'begin loop begin perform pg_sleep(600); exception when query_canceled then null; end; end loop; end'")
        self.call("debug", "select stubborn()")
        stepping = self.threads.submit(self.fails, "select phantom.debug_finish()", "57014")
        self.await_rows("select count(*) from pg_stat_activity where wait_event = 'PgSleep'", 1, client=self.connect())
        self.root.cancel()
        stepping.result(20)
        self.expect("select state from phantom.debug_state", "aborted")

    def test_the_statement_can_be_ended_while_a_condition_runs(self) -> None:
        other = self.connect()
        self.root.execute("create function touch() returns bool language sql as 'update t set note = null; select true'")
        for condition, waits in [("touch()", "wait_event_type = 'Lock'"), ("pg_sleep(600) is null", "wait_event = 'PgSleep'")]:
            self.call("debug", "update t set note = 'x' returning id")
            pid = self.rows("select pid from phantom.debug_state")[0]
            searching = self.threads.submit(self.fails, f"select phantom.debug_run_to(1, '{condition}')", "55000")
            self.await_rows(f"select count(*) from pg_stat_activity where {waits}", 1, client=other)
            other.execute(f"select pg_cancel_backend({pid})")
            searching.result(20)
            self.expect("select state from phantom.debug_state", "aborted")
        self.root.execute("set phantomdb.debug_timeout = 300; set statement_timeout = '20s'")
        self.fails("select phantom.debug('table t'), phantom.debug_run_to(1, 'pg_sleep(600) is null')", "55000")
        self.expect("select state from phantom.debug_state", "expired")

    def test_an_explain_in_a_trigger_is_not_taken_for_the_statement(self) -> None:
        self.make_plays()
        self.root.execute(f"create function look() returns trigger language plpgsql as $$begin execute 'explain analyze {JOIN}'; return null; end$$")
        update = "update t set note = 'x' returning id"
        plain = [node["Node Type"] for node in nodes_of(self.rows(f"explain (format json) {update}")[0][0]["Plan"])]
        for moment in ["before", "after"]:
            self.root.execute(f"create trigger look {moment} update on t for each statement execute function look()")
            profiled = nodes_of(self.rows(f"explain (profile, format json) {update}")[0][0]["Plan"])
            self.assertEqual([node["Node Type"] for node in profiled], plain)
            self.call("debug", update)
            self.assertEqual(self.call("debug_finish"), "Finished: UPDATE 2, rolled back.")
            self.assertEqual(self.sample(1), [(1, {"id": "1"}), (2, {"id": "2"})])
            self.root.execute("drop trigger look on t")

    def test_it_has_the_role_and_settings_of_its_session_but_not_its_changes(self) -> None:
        self.root.execute("set role clerk; set app.tenant = 7")
        self.call("debug", "select current_user as who, current_setting('app.tenant') as tenant")
        self.call("debug_finish")
        self.assertEqual(self.sample(1), [(1, {"who": "clerk", "tenant": "7"})])
        self.fails("insert into t values (3); select phantom.debug('table t')", "25001")
        self.root.execute("reset role; create temporary table t (id int)")
        self.fails("select phantom.debug('table t')", "0A000")

    def test_it_shows_nothing_that_the_role_could_not_select(self) -> None:
        self.root.execute("create table pay (id int, secret int); create view mine as select * from pay where id = 1;"
                          "grant select on mine to clerk; grant select (id), update, insert on pay to clerk;"
                          "create function peek() returns text security definer language sql as $$select phantom.debug('table pay')$$")
        clerk = self.connect("clerk")
        for statement in ["table mine", "update pay set id = 2", "insert into pay values (1)", "table pg_roles", "select secret from pay"]:
            self.fails(f"select phantom.debug('{statement}')", "42501", clerk)
        self.fails("select peek()", "42501", clerk)
        self.call("debug", "select id from pay", client=clerk)
        self.expect("table phantom.debug_state")

    def test_it_needs_the_schema_of_a_table_below_a_view(self) -> None:
        self.root.execute("create schema closed; create table closed.pay (id int); create view mine as select * from closed.pay where id = 1;"
                          "grant select on mine, closed.pay to clerk")
        clerk = self.connect("clerk")
        self.fails("select phantom.debug('table mine')", "42501", clerk)
        self.root.execute("grant usage on schema closed to clerk")
        self.call("debug", "table mine", client=clerk)

    def test_a_condition_only_reads_and_only_what_the_role_may(self) -> None:
        self.root.execute("create schema hr; grant usage on schema hr to clerk; create table hr.t (id int); insert into hr.t values (77)")
        clerk = self.connect("clerk")
        self.call("debug", "table t", client=clerk)
        for condition, sqlstate in [("exists (select from t for update)", "0A000"), ("exists (table hr.t)", "42501"),
                                    ("set_config('search_path', 'hr', true) || (select max(id) from t) = 'hr77'", "42501")]:
            self.fails(f"select phantom.debug_run_to(1, $${condition}$$)", sqlstate, clerk)

    def test_it_does_not_become_a_later_role_of_the_same_name(self) -> None:
        self.root.execute("create role team; grant team to clerk")
        clerk = self.connect("clerk")
        clerk.execute("set role team")
        self.root.execute("alter role team rename to old_team; create role team; grant team to clerk")
        self.fails("select phantom.debug('select 1')", "42501", clerk)
        clerk.execute("reset role")
        self.call("debug", "select 1", client=clerk)
        self.root.execute("alter role clerk rename to old_clerk; create role clerk login superuser")
        self.fails("select phantom.debug('select 1')", "42501", clerk)

    def test_the_server_stops_while_a_statement_stands_still(self) -> None:
        self.root.execute("select phantom.debug('delete from t returning id'), phantom.debug_run_to(1)")
        self.restart()
        self.expect("select count(*) from t", 2)


class RunningPlans(Inside):
    def test_rows_so_far_are_seen_by_those_who_see_the_statement(self) -> None:
        self.make_plays()
        self.root.execute("select pg_advisory_lock(5000)")
        other = self.connect()
        mine = f"from phantom.running_plans where pid = {other.info.backend_pid}"
        for prefix in ["", "explain analyze "]:
            running = self.threads.submit(other.execute, prefix + "select count(pg_advisory_xact_lock(id::int8)) from plays where id + 0 > 10")
            self.await_rows("select count(*) from phantom.blocking", 1)
            self.expect(f"select name, state, rows between 4990 and 5990, removed_rows {mine} and operator > 1 order by operator",
                        ("Aggregate", "working", False, 0), ("Seq Scan on plays", "under way", True, 10))
            self.expect(f"select count(*) {mine}", 0, client=self.connect("clerk"))
            self.root.execute("select pg_advisory_unlock(5000)")
            running.result()
            self.expect(f"select count(*), pg_try_advisory_lock(5000) {mine}", (0, True))

    def test_a_password_in_a_prepared_statement_is_hidden(self) -> None:
        self.root.execute("create table logins (password text); insert into logins values ('a'); select pg_advisory_lock(1)")
        other = self.connect()
        other.execute("prepare p as select pg_advisory_xact_lock(1) from logins where password <> 'sesame'")
        running = self.threads.submit(other.execute, "execute p")
        self.await_rows("select count(*) from phantom.blocking", 1)
        details = str(self.rows("select detail from phantom.running_plans"))
        self.root.execute("select pg_advisory_unlock(1)")
        running.result()
        self.assertIn("'***'", details)
        self.assertNotIn("sesame", details)


class Profiler(Inside):
    def profile(self, statement: str, client: Client | None = None) -> Any:
        return self.rows(f"explain (profile, format json) {statement}", client)[0][0]

    def test_own_times_add_up_to_the_whole(self) -> None:
        self.make_plays()
        for statement in [JOIN, "with c as materialized (table artists) select (select count(*) from c where c.id < t.id * random()) from t",
                          "select * from t join plays using (id)"]:
            top = self.profile(statement)
            own = sum(node["Own Time"] for node in nodes_of(top["Plan"]))
            self.assertAlmostEqual(own, top["Plan"]["Actual Total Time"], delta=0.01)
            self.assertLessEqual(own + top["Outside Operators"]["Own Time"], top["Execution Time"])
            self.assertTrue(all(node["Own Time"] > 0 for node in nodes_of(top["Plan"])), top)

    def test_each_wait_goes_to_the_operator_that_had_it(self) -> None:
        other = self.connect()
        self.root.execute("begin; select from t for update")
        running = self.threads.submit(self.profile, "update t set note = 'x' where pg_sleep(0.05 + 0 * id) is not null", other)
        self.await_rows("select count(*) from phantom.blocking", 1)
        self.root.execute("select pg_sleep(0.1); rollback")
        update, scan = nodes_of(running.result()["Plan"])
        self.assertGreaterEqual(update["Own Lock Wait Time"], 100)
        self.assertGreaterEqual(scan["Own Other Wait Time"], 90)
        self.assertEqual(scan["Own Lock Wait Time"], 0)

    def test_reads_of_files_are_timed(self) -> None:
        self.make_plays()
        self.root.execute("analyze; checkpoint")
        self.restart()
        cold, warm = (nodes_of(self.profile("select sum(length) from plays")["Plan"])[-1] for _ in range(2))
        self.assertTrue(cold["Own File Reads"] > 0 and cold["Own Read Time"] > 0, cold)
        self.assertEqual((warm["Own File Reads"], warm["Own Read Time"]), (0, 0))
