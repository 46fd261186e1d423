"""Advice on GIN and GiST indexes, their backlog, and indexes that need REINDEX.

older_indexes.image is a backup from a version that stored such indexes without entries:

    create table notes (_id int primary key, doc jsonb, during int4range);
    insert into notes values (1, '{"title": "slow harbours"}', '[1,5)');
    create index "By doc" on notes using gin (doc);
    create index by_word on notes using gin (to_tsvector('english', doc));
    create index by_time on notes using gist (during);
    create index by_block on notes using brin (_id);
    create database other;
    -- in that database:
    create table lists (items int[]);
    create index by_item on lists using gin (items);
"""

import pathlib
import shutil
import subprocess

from served import PHANTOMD, Served

ADVICE = "select ddl from phantom.index_advice"
ALERTS = "select name from phantom.alerts"


class SearchIndexes(Served):
    def advise_and_apply(self, cases: dict[str, str]) -> None:
        """Each clause must get the index beside it, and then use it to return the same rows."""
        for clause, index in cases.items():
            with self.subTest(clause):
                query = f"select id from things {clause}"
                self.root.execute("select pg_stat_statements_reset()")
                scanned = self.rows(query)
                self.assertTrue(scanned)
                self.expect(ADVICE, f"CREATE INDEX ON public.things USING {index}")
                self.root.execute(self.rows(ADVICE)[0])
                self.expect(ADVICE)
                self.assertCountEqual(self.rows(query), scanned)
                [name] = self.rows("select quote_ident(indexname) from phantom.search_indexes")
                self.assertIn(name.strip('"'), str(self.rows("explain " + query)))
                self.root.execute(f"drop index {name}")

    def make_things(self, columns: str) -> None:
        """Most rows are NULL, which keeps the indexes small."""
        self.root.execute("create extension hstore; create extension ltree; create extension pg_trgm")
        self.root.execute(f"create table things as select i as id, {columns} from generate_series(1, 200) i;"
                          "insert into things (id) select generate_series(201, 10000)")

    def test_advice_for_columns(self) -> None:
        self.make_things("""array[i] as "Tags", jsonb_build_object('k', i) as doc, hstore('k' || i, 'v') as pairs,
            int4range(i, i + 2) as during, '10.0.0.0'::inet + i as host, ('top.n' || i)::ltree as path,
            array[('top.n' || i)::ltree] as paths, point(i, i) as place, ('w' || i)::tsvector as words""")
        self.advise_and_apply({
            """where '{7}' <@ "Tags" """: 'gin ("Tags")',
            """where doc @> '{"k": 7}'""": "gin (doc)",
            "where pairs ? 'k7'": "gin (pairs)",
            "where words @@ 'w7'": "gin (words)",
            "where during @> 7": "gist (during)",
            "where host << '10.0.0.8/30'": "gist (host inet_ops)",
            "where path <@ 'top.n7'": "gist (path)",
            "where paths @> 'top.n7.x'::ltree": "gist (paths)",
            "where place << point '(3,3)'": "gist (place)",
            "order by place <-> point '(0,0)' limit 3": "gist (place)",
            "where pairs ? 'k7' or words @@ 'w8'": "gin (pairs, words)",
        })

    def test_advice_for_text_and_expressions(self) -> None:
        self.make_things("('Ship' || i)::varchar(20) as title, 'harbour' || i as body, jsonb_build_object('k', array[i]) as doc")
        self.root.execute("create text search configuration own (copy = english)")
        joined = "to_tsvector('english', ((title::text || ' ') || coalesce(body, '')))"
        weighted = """setweight(to_tsvector('own', body), 'A'::"char")"""
        self.advise_and_apply({
            "where title ilike '%hip77%'": "gin (title gin_trgm_ops)",
            "where lower(body) like '%our77'": "gin (lower(body) gin_trgm_ops)",
            "where doc::text ~ '177'": "gin ((doc::text) gin_trgm_ops)",
            "where doc -> 'k' @> '7'": "gin ((doc -> 'k'))",
            "where to_tsvector('english', title || ' ' || coalesce(body, '')) @@ plainto_tsquery('ship7')": f"gin ({joined})",
            "where setweight(to_tsvector('own', body), 'A') @@ 'harbour7'": f"gin ({weighted})",
        })

    def test_no_advice_that_cannot_help(self) -> None:
        self.make_things("'harbour' || i as body, jsonb_build_object('k', array[i]) as doc, array[i] as tags")
        for predicate in ("body like '%7%'", "to_tsvector(body) @@ 'harbour7'", "not tags @> '{7}'", "coalesce(tags, '{1}') @> '{1}'"):
            self.root.execute(f"select count(*) from things where {predicate}")
        self.root.execute("select from things where doc -> %s::text @> '7'", ["k"])
        self.root.execute("create index on things (tags); create index on things using gin (tags); create index on things (tags, id)")
        self.expect(ADVICE, "DROP INDEX public.things_tags_idx")
        self.root.execute("drop index things_tags_id_idx")
        self.expect(ADVICE)

    def test_backlog(self) -> None:
        self.configure("phantomdb.index_packing", "off")
        self.root.execute("create table lists (items int[]); create index by_item on lists using gin (items)")
        fill = "insert into lists select array(select generate_series(1, 5000)) from generate_series(1, %s)"
        self.root.execute(fill, [1])
        state = "select schemaname, tablename, indexname, method, bytes = pg_relation_size('by_item'), needs_reindex, reason"
        self.expect(state + " from phantom.search_indexes", ("public", "lists", "by_item", "gin", True, False, None))
        self.expect("table phantom.search_indexes", client=self.connect("clerk"))
        self.expect("select backlog between 4000 and 6000, backlog = value from phantom.search_indexes, phantom.metrics "
                    "where name = 'phantomdb_index_backlog_entries'", (True, True))
        self.expect(ALERTS)
        self.root.execute("vacuum lists")
        self.expect("select backlog from phantom.search_indexes", 0)
        self.root.execute(fill, [220])
        self.await_rows(ALERTS, "PhantomDBIndexBacklog")
        self.configure("phantomdb.index_packing", "on")
        self.await_rows(ALERTS)

    def test_indexes_of_an_older_version(self) -> None:
        self.server.process.terminate()
        self.server.process.wait()
        shutil.rmtree(self.data)
        image = pathlib.Path(__file__).with_name("older_indexes.image")
        subprocess.run([PHANTOMD, "--restore", image, "--data", self.data], check=True, capture_output=True)
        self.restart()
        warnings = "from phantom.log where event = 'index needs REINDEX' and level = 'warning'"
        names = ['public."By doc"', "public.by_word", "public.by_time"]
        self.expect(f"select datname, fields->>'index' {warnings} order by id", *(("postgres", name) for name in names), ("other", "public.by_item"))
        self.expect("select indexname, method from phantom.search_indexes where needs_reindex and reason ~ 'older version'",
                    ("By doc", "gin"), ("by_word", "gin"), ("by_time", "gist"))
        self.expect(ALERTS, "PhantomDBIndexNeedsReindex")
        self.expect("select value from phantom.metrics where name = 'phantomdb_indexes_needing_reindex'", 4)
        search = """select _id from phantom.find('notes', '{"$text": {"$search": "harbour"}}')"""
        self.fails(search, "55000")

        self.root.execute("insert into notes select generate_series(2, 10000)")
        for predicate in ("during @> 2", "to_tsvector('english', doc) @@ 'slow'"):
            self.expect(f"select _id from notes where {predicate}", 1)
        self.expect(ADVICE)

        for statement in [*self.rows(f"select fields->>'next' {warnings} and datname = 'postgres'"), "drop database other"]:
            self.root.execute(statement)
        self.expect("select count(*) from phantom.search_indexes where not needs_reindex and bytes > 0", 3)
        self.expect(search, 1)
        self.await_rows(ALERTS)
        self.restart()
        self.expect(f"select message {warnings}")
