"""Every name in PostgreSQL 15's catalog either exists here, or stands in missing_names.toml with its reason."""

import pathlib
import subprocess
import tomllib

from oracle import OracleStage, main
from stage import PHANTOMD, Client, crash

NAMES = {
    "functions": "select proname from pg_proc p",
    "operators": "select oprname from pg_operator",
    "types": "select typname from pg_type",
    "settings": "select name from pg_settings",
    "relations": "select relname from pg_class where relkind in ('r', 'v')",
}
# These leave out what only implements another object: an operator, an aggregate, an index, a type or a relation.
OWN_NAMES = {
    "functions": """ where coalesce(obj_description(p.oid, 'pg_proc'), '') not like 'implementation of%'
        and not (proargtypes::oid[] || prorettype) && '{internal,cstring,_cstring}'::regtype[]::oid[]
        and oid not in (select amproc from pg_amproc union select typsend from pg_type
            union select unnest(array[aggtransfn, aggfinalfn, aggcombinefn, aggmtransfn, aggminvtransfn]) from pg_aggregate)""",
    "types": " where typtype <> 'c' and typname !~ '^_'",
}


class Names(OracleStage):
    def test_each_missing_name_has_a_reason(self):
        ours, theirs = self.start("ours"), self.postgres()
        groups = tomllib.loads(pathlib.Path(__file__).with_name("missing_names.toml").read_text())["missing"]
        self.assertTrue(all(group["reason"] for group in groups))
        for kind, query in NAMES.items():
            with self.subTest(kind):
                listed = {name for group in groups for name in group.get(kind, "").split()}
                present, wanted = set(self.sql(ours, query)), set(self.sql(theirs, query + OWN_NAMES.get(kind, "")))
                self.assertEqual(wanted - present - listed, set(), "these need an implementation or a reason")
                self.assertEqual(listed & present, set(), "these are no longer missing")

    def test_flags_and_catalog_keys_equal_those_of_postgresql(self):
        both = self.start("ours"), self.postgres()
        names = ",".join(set.intersection(*(set(self.sql(server, NAMES["settings"])) for server in both)))
        flags = f"select name, pg_settings_get_flags(name) from unnest('{{{names}}}'::text[]) name"
        for query in flags, "select * from pg_get_catalog_foreign_keys()":
            self.assertCountEqual(*(self.sql(server, query) for server in both))
        self.refused(both[0], "select pg_import_system_collations('public')", "0A000")

    def test_every_function_written_in_sql_binds(self):
        server = self.start("ours")
        calls = """select format('explain select * from %I(%s);', proname,
            (select string_agg('null::' || t::regtype, ',') from unnest(proargtypes) t))
            from pg_proc where oid between 9100 and 9999 and prokind = 'f' and proname !~ '_to_record'"""
        statements = self.sql(server, calls)
        self.assertGreater(len(statements), 100)
        self.sql(server, "\n".join(statements))

    def test_the_schema_phantom_is_listed_on_request(self):
        server = self.start("ours")
        listed = "select count(*) from pg_class where oid = 'phantom.alerts'::regclass;"
        self.assertEqual(self.sql(server, f"{listed} set search_path = public, phantom; {listed}"), ["0", "1"])
        shell = [PHANTOMD.with_name("phantomsql"), f"postgresql://postgres@127.0.0.1:{server.port}/postgres", "-t", "--csv"]
        script = f"\\d phantom.alerts\nbegin;\n\\df phantom.transaction_id\n{listed}\n"
        output = subprocess.check_output(shell, input=script, text=True)
        self.assertIn("severity,text", output)
        self.assertIn("phantom,transaction_id", output)
        self.assertEqual(output.splitlines()[-1], "0")

    def test_users_objects_keep_their_names(self):
        script = """create domain xml as text; create function to_ascii(text) returns text return 'own';
            select '<'::xml, to_ascii('a'), '<a/>'::pg_catalog.xml is document"""
        self.assertEqual(self.sql(self.start("ours"), script), ["<|own|t"])

    def test_dumps_keep_built_in_names(self):
        server = self.start("ours")
        self.sql(
            server,
            """create domain color as int; create function shown(color) returns text return to_hex($1);
            create cast (color as text) with function shown(color); create view alerts as select name from phantom.alerts;
            create table t (x xml); insert into t values ('a<b/>');
            create trigger quiet before update on t for each row execute function suppress_redundant_updates_trigger()""",
        )
        url = f"postgresql://postgres@127.0.0.1:{server.port}/postgres"
        self.sql(server, "create database shell; create database tool")
        self.sql(server, subprocess.check_output([PHANTOMD.with_name("phantomsql"), url, "--dump"], text=True), database="shell")
        self.sql(server, subprocess.check_output(["pg_dump", url], text=True), database="tool")
        self.sql(server, "create database copied template tool")
        check = """update t set x = x returning 1; select from alerts limit 0;
            select x, castfunc::regproc from t, pg_cast where castsource = 'color'::regtype"""
        for database in "shell", "tool", "copied":
            self.assertEqual(self.sql(server, check, database=database), ["a<b/>|shown"])

    def test_facts_about_the_server(self):
        server, identifier = self.start("ours"), "select system_identifier from pg_control_system()"
        before = self.sql(server, identifier)
        crash(server)
        self.assertEqual(self.sql(server, identifier), before)
        self.assertNotEqual(self.sql(self.start("other"), identifier), before)
        is_reloaded = "select pg_conf_load_time() > pg_postmaster_start_time();"
        self.assertEqual(self.sql(server, f"{is_reloaded} select pg_reload_conf(); {is_reloaded}"), ["f", "t", "t"])
        self.refused(server, "select normalize(repeat(U&'\\0308\\0323', 501))", "54000")

    def test_privileges_of_built_in_functions(self):
        server = self.start("ours")
        self.sql(server, "create role app login; create role operator login")
        self.refused(server, "revoke execute on function md5(text) from public", "0A000")
        self.refused(server, "grant execute on function pg_reload_conf() to app", "0A000")
        with Client(server) as superuser, Client(server, user="app") as app:
            cancels = [f"select pg_cancel_backend({client('select pg_backend_pid()')[0]})" for client in (superuser, app)]
            self.refused(server, cancels[1], "42501", user="operator")
            self.sql(server, "grant pg_signal_backend to operator")
            self.assertEqual(self.sql(server, cancels[1], user="operator"), ["t"])
            self.refused(server, cancels[0], "42501", user="operator")


main()
