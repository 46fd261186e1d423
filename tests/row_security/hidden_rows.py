"""No predicate, plan, message or tool shows a role the rows that its policies hide.

PHANTOMDB_POLICY_QUERIES sets the number of random queries for each policy.
"""

import os
import pathlib
import random
import subprocess

from stage import PHANTOMD, Client, Stage, crash, main, psql, servers

QUERIES = int(os.environ.get("PHANTOMDB_POLICY_QUERIES", "60"))
SCHEMA = """create role ann login;
    create table t (id int primary key, tenant int, n int, body text, tags int[]);
    insert into t select i, i % 3, i % 41, case i % 3 when 1 then i::text else 'secret' end, array[i % 7]
        from generate_series(1, 600) i;
    create index on t (n); create index on t (tenant, n); create index by_tags on t using gin (tags);
    create table visible as select * from t where tenant = 1;
    create table members as select 1 as tenant, 'ann'::name as who;
    create function checked(body text) returns bool language plpgsql immutable cost 1
        as $$begin if body = 'secret' then raise notice 'leaked'; end if; return true; end$$;
    create function noted(body text) returns bool language sql as 'select checked(body)';
    create function is_mine(int) returns bool language plpgsql as 'begin return $1 = 1; end';
    grant all on t, visible, members to ann;
    alter table t enable row level security;
    create policy mine on t using (tenant = 1);
    analyze"""
POLICIES = [
    "tenant = 1",
    "tenant + 0 = (select tenant from members where who = current_user)",
    "tenant in (select tenant from members) or tenant > 5",
    "exists (select from members m where m.tenant = t.tenant)",
    "is_mine(tenant)",
]
# On a hidden row, each of these raises a notice or an error.
PROBES = ["checked(@.body)", "noted(@.body)", "@.body::int > 0", "1 / (@.tenant % 2) = 1", "(select @.body::int) > 0"]
FILTERS = ["@.id = #", "@.n = #", "@.id < #", "(@.id = # or @.n = 3)", "@.n in (#, 5)", "@.tags && array[# % 7] and @.id < 99"]
SHAPES = [
    "select count(*), min(a.id), max(a.n) from T a where {a}",
    "select a.id from T a where {a} order by a.n, a.id limit 3 for update",
    "select count(*) from T a join T b on b.id = a.n where {a} and {b}",
    "select count(*), count(b.id) from T a left join T b on b.n = a.n and {b} where {a}",
    "select count(*) from T a join T b on b.body::int = a.n join T c on c.n = b.n join T d on d.id = c.id where {a}",
    "select count(*) from T a where {a} and not exists (select from T b where b.n = a.n and {b})",
    "select count(*) from T a where a.n in (select b.n from T b where {b}) and {a}",
    "select sum((select max(b.body::int) from T b where b.n = a.n)) from T a where {a}",
    "select count(*) from (table T union all table T) a where {a}",
    "with c as (table T) select count(*) from c a, c b where a.id = b.id and {a} and {b}",
    "with c as (update T a set n = n where {a} returning id) select sum(id) from c",
]


def predicate(rng, alias):
    parts = [rng.choice(PROBES), rng.choice(FILTERS).replace("#", str(rng.randrange(41)))]
    rng.shuffle(parts)
    return " and ".join(parts).replace("@", alias)


class HiddenRows(Stage):
    def server(self):
        server = self.start("server")
        self.sql(server, SCHEMA)
        return server

    def check_queries(self, server, count, seed):
        rng = random.Random(seed)
        with Client(server) as client:
            self.assertNotEqual(client("select count(*) from t where id = 2 and checked(body)"), ["1"])
            client("set role ann")
            for _ in range(count):
                query = rng.choice(SHAPES).format(a=predicate(rng, "a"), b=predicate(rng, "b"))
                self.assertEqual(client(query.replace("T", "t")), self.sql(server, query.replace("T", "visible")), f"{seed}: {query}")

    def test_no_predicate_sees_a_hidden_row(self):
        server = self.server()
        for policy in POLICIES:
            self.sql(server, f"alter policy mine on t using ({policy})")
            self.check_queries(server, QUERIES, policy)

    def test_indexes_stay_usable_and_counts_omit_hidden_rows(self):
        server = self.server()
        self.sql(server, "alter policy mine on t using (exists (select from members m where m.tenant = t.tenant))")
        for source, index in [
            ("t where id = #", "t_pkey"),
            ("t where tags @> array[#] and body = 'secret'", "by_tags"),
            ("(select # as k offset 0) v join t on id = k", "t_pkey"),
        ]:
            explain = f"explain (analyze, costs off, timing off, summary off) select t.* from {source}"
            hidden, absent = ("\n".join(self.sql(server, explain.replace("#", key), user="ann")) for key in ("5", "9999"))
            self.assertIn(index, hidden)
            self.assertEqual(hidden, absent.replace("9999", "5"))

    def test_search_indexes_raise_no_error_for_a_hidden_row(self):
        server = self.server()
        self.sql(server, """create extension pg_trgm; create index by_body on t using gin (body gin_trgm_ops);
            create index by_score on t using bm25 (body) with (text_config = 'simple');
            alter table t add place point; create index on t using gist (place);
            update t set place = case tenant when 1 then point(id, 0) else '(1e308,1e308)' end""")
        ranked = "select id from t where tags && '{4}' order by body <@> 'secret 11 25' limit 1"
        self.assertIn("by_body", str(self.sql(server, r"explain select from t where body like 'secr\'", user="ann")))
        for query, rows in [
            (r"select id from t where body like 'secr\'", []),
            ("select id from t where body like '_59%' order by id", ["259", "559"]),
            ("select count(*) from t where place <@ circle '((-1e308,0),Infinity)'", ["200"]),
            ("select tenant from t order by place <-> '(-1e308,0)' offset 199 limit 2", ["1"]),
            (ranked, ["25"]),
        ]:
            self.assertEqual(self.sql(server, query, user="ann"), rows)
        self.refused(server, "select count(*) from t where place <@ circle '((-1e308,0),Infinity)'", "22003")
        self.sql(server, "alter policy mine on t using (tenant + 0 = current_setting('app.tenant')::int)")
        for word in "secret", "absent":
            self.refused(server, f"set app.tenant = x; select from t where body like '%{word}%'", "22P02", user="ann")
        setting = "current_setting('app.tenant')"
        self.sql(server, f"alter policy mine on t using ({setting} = 'all' or tenant + 0 = {setting}::int)")
        query = "select count(*) from t where body like '%secret%'"
        self.assertEqual(self.sql(server, f"set app.tenant = 'all'; {query}", user="ann"), self.sql(server, query))
        self.refused(server, "set app.tenant = x; select from t where body like '%absent%'", "22P02", user="ann")

    def test_a_partial_search_index_counts_no_hidden_row(self):
        server = self.server()
        self.sql(server, "drop index by_tags, t_tenant_n_idx; create index on t using gin (tags) where tenant = 1 and tags @> '{}'")
        self.assertEqual(self.sql(server, "select count(*) from t where tags @> '{}'", user="ann"), ["200"])

    def test_other_ways_to_rows(self):
        server = self.server()
        self.sql(server, "alter table t set (keep_changes = '1 hour'); update t set n = 0 where id = 2")
        self.sql(server, """create table notes (_id text primary key default uuidv7()::text, doc jsonb not null);
            select * from phantom.insert('notes', '[{"who": "ann"}, {"who": "bob"}]'); grant all on notes to ann;
            alter table notes enable row level security; create policy mine on notes using (doc ->> 'who' = current_user)""")
        crash(server)
        self.assertCountEqual(self.sql(server, "copy t to stdout", user="ann"), self.sql(server, "copy visible to stdout"))
        self.assertEqual(self.sql(server, "select doc ->> 'who' from phantom.find('notes')", user="ann"), ["ann"])
        self.assertEqual(self.sql(server, "select count(*) from pg_stats where tablename = 't'", user="ann"), ["0"])
        self.refused(server, "copy t from stdin", "0A000", user="ann")
        self.refused(server, """select * from phantom.insert('notes', '{"who": "bob"}')""", "42501", user="ann")
        self.refused(server, "select * from phantom.changes('t')", "42501", user="ann")
        self.refused(server, "select phantom.debug('select * from t')", "42501", user="ann")
        duplicate = psql(server, "insert into t values (2, 1)", user="ann").stderr
        self.assertIn("23505", duplicate)
        self.assertNotIn("DETAIL", duplicate)

    def test_a_barrier_above_view_triggers_refuses_changes(self):
        server = self.server()
        self.sql(server, """create view lower as table t; create view safe with (security_barrier) as select * from lower where tenant = 1;
            create function skip() returns trigger language plpgsql as 'begin return null; end';
            create trigger skip instead of delete on lower for each row execute function skip()""")
        self.refused(server, "delete from safe where checked(body)", "0A000")

    def test_reservable_columns_obey_with_check(self):
        server = self.server()
        self.sql(server, """create table stock (id int primary key, n int not null check (n >= 0)); insert into stock values (1, 5);
            alter table stock alter n set (reservable = on); grant all on stock to ann;
            alter table stock enable row level security; create policy few on stock using (true) with check (n < 7)""")
        self.sql(server, "update stock set n = n + 1 where id = 1", user="ann")
        self.refused(server, "update stock set n = n + 1 where id = 1", "42501", user="ann")

    def test_the_shell_dumps_policies(self):
        server = self.server()
        self.sql(server, "create policy low on t as restrictive for select to ann using (id < 10)")

        def dump(user, *options):
            command = [pathlib.Path(PHANTOMD).with_name("phantomsql"), f"postgresql://{user}@127.0.0.1:{server.port}/postgres"]
            return subprocess.run([*command, "--dump", *options], capture_output=True, text=True, check=False)

        self.assertIn("row-level security policy", dump("ann").stderr)
        self.assertIn("low on t", dump("postgres").stderr)
        for name, options, count in ("whole", ["--privileges"], "3"), ("bare", [], "0"):
            self.sql(server, f"create database {name}")
            self.sql(server, dump("postgres", *options).stdout + "grant select on t to ann", database=name)
            self.assertEqual(self.sql(server, "select count(*) from t", database=name, user="ann"), [count])

    def test_shards_apply_policies(self):
        nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, "--http", "", "--set", "phantomdb.on_follower=serve")
        self.sql(nodes[0], SCHEMA)
        [number] = self.sql(nodes[0], "select node from phantom.cluster where role = 'leader'")
        leader = nodes[int(number) - 1]
        self.sql(leader, "select phantom.set_goal('copies', '1'), phantom.set_goal('shard_size', '64kB')")
        self.eventually(leader, "select phantom.split('t', 300) > 0", ["t"])
        self.eventually(leader, "select bool_and(state = 'settled'), max(cardinality(nodes)) from phantom.shards", ["t|1"])
        bounds = "select count(*) from phantom.shards where starts_at like '%(300)'"
        self.assertEqual(self.sql(leader, f"{bounds}; set role ann; {bounds}"), ["1", "0"])
        for seed, node in enumerate(nodes):
            self.assertEqual(self.sql(node, "select count(*), sum(body::int) from t", user="ann"), ["200|59900"])
            self.check_queries(node, QUERIES // 4, seed)


if __name__ == "__main__":
    main()
