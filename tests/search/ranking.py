"""The SQL of BM25 indexes, which PostgreSQL cannot check. packing.py compares their scores with a model on random data."""

import subprocess

from corpus import CorpusTest, bm25
from stage import Client, main

NOTES = """create table notes (id int primary key, title varchar(20), body text);
    insert into notes values (1, 'Ships', 'The slow ships left the harbour'), (2, 'Ports', 'A harbour, and more harbours'),
        (3, 'None', null), (4, 'Trains', 'Fast trains'), (5, 'Empty', 'the');
    create extension pg_textsearch;
    create index by_body on notes using bm25 (body) with (text_config = 'english');"""
STEMS = {1: ["slow", "ship", "left", "harbour"], 2: ["harbour", "harbour"], 4: ["fast", "train"], 5: []}


class Ranking(CorpusTest):
    def setUp(self):
        super().setUp()
        self.server = self.start("server")
        self.sql(self.server, NOTES)
        self.client = self.enterContext(Client(self.server))

    def best(self, order, index="by_body"):
        return "".join(self.through(self.client, index, f"select id from notes order by {order} limit 5"))

    def test_rows_without_a_match_follow_and_nulls_come_last(self):
        self.assertEqual(self.best("body <@> 'harbours'"), "21453")
        self.assertEqual(self.best("body <@> 'training'"), "41253")
        self.assertEqual(self.best("body <@> to_bm25query('slow harbour', 'public.by_body')"), "12453")
        self.assertEqual(self.best("body <@> to_bm25query('the')"), "12453")
        self.assertEqual(self.client("select id from notes order by body <@> 'harbour', id desc limit 4"), ["2", "1", "5", "4"])
        self.assertEqual(self.client("select id from notes order by body <@> 'harbour' desc, id"), ["3", "4", "5", "1", "2"])
        self.assertEqual(self.client("select body <@> 'harbour', body <@> null from notes where id in (3, 4) order by id"), ["|", "0|"])

    def test_scores_in_other_parts_of_a_query(self):
        self.assertEqual(self.client("select id from notes where body <@> 'harbour' < 0 order by id"), ["1", "2"])
        self.client("create view texts as select id, body as t from notes; prepare p as select id from texts order by t <@> $1 limit 1")
        self.assertEqual(self.client("execute p('ship'); execute p('train')"), ["1", "4"])
        each = "select (select id from notes order by body <@> q limit 1) from unnest('{ship,train,harbour}'::text[]) q"
        self.assertEqual(self.client(each), ["1", "4", "2"])

    def test_scores_in_common_tables_and_returning_lists(self):
        for statement in [
            "with c as materialized (select body, id from notes order by id limit 1) select body <@> 'ship' from c",
            "update notes set title = '' where id = 1 returning body <@> 'ship'",
            "insert into notes select 9, '', body from notes where id = 1 returning body <@> 'ship'",
            "delete from notes where id = 1 returning body <@> 'ship'",
        ]:
            [score] = self.client(f"begin; {statement}; rollback")
            self.assertAlmostEqual(-float(score), bm25(STEMS, ["ship"])[1], msg=statement)

    def test_options_change_the_scores(self):
        for options, k1, b in [("reset (k1)", 1.2, 0.75), ("set (k1 = 2, b = 0.1)", 2, 0.1), ("set (k1 = 0, b = 1)", 0, 1)]:
            [score] = self.client(f"alter index by_body {options}; select body <@> 'harbour' from notes where id = 2")
            self.assertAlmostEqual(-float(score), bm25(STEMS, ["harbour"], k1, b)[2])

    def test_expressions_and_several_indexes(self):
        self.client("""create index by_both on notes using bm25 ((title || ' ' || body)) with (text_config = english);
            create index by_title on notes using bm25 (title) with (text_config = 'pg_catalog.simple');
            create index unstemmed on notes using bm25 (body) with (text_config = 'simple')""")
        self.assertEqual(self.best("(title || ' ' || body) <@> 'port'", "by_both"), "21453")
        self.assertEqual(self.best("title <@> 'none'", "by_title"), "31245")
        self.assertEqual(self.client("select body <@> 'the' from notes"), ["42725"])
        for index, order in [("unstemmed", "51243"), ("by_body", "12453")]:
            self.assertEqual(self.best(f"body <@> to_bm25query('the', '{index}')", index), order)

    def test_mistakes(self):
        index = "create index on notes using bm25"
        for statement, state in [
            (f"{index} (body)", "22023"),
            (f"{index} (body) with (text_config = 'klingon')", "42704"),
            (f"{index} (body) with (text_config = 'english', b = 2)", "22023"),
            (f"{index} (body) with (text_config = 'english', k1 = 'nan')", "22023"),
            (f"{index} (id) with (text_config = 'english')", "42704"),
            (f"{index} (title, body) with (text_config = 'english')", "0A000"),
            ("alter index by_body set (text_config = 'simple')", "0A000"),
            ("select title <@> 'x' from notes", "42704"),
            ("select body <@> to_bm25query('x', 'notes_pkey') from notes", "42704"),
            ("select body <@> to_bm25query('x', title) from notes", "0A000"),
            ("select to_bm25query('x')", "0A000"),
            ("select phantom.bm25(title, 'x', 'by_body'::regclass) from notes", "0A000"),
            ("select body <@> (select string_agg('w' || i, ' ') from generate_series(1, 2000) i) from notes", "54000"),
        ]:
            self.assertEqual(self.client(statement), [state], statement)

    def test_a_dump_and_a_copy_keep_the_index(self):
        dump = subprocess.check_output(["pg_dump", f"postgresql://postgres@127.0.0.1:{self.server.port}/postgres"], text=True)
        self.sql(self.server, "create database restored; create database copied template postgres")
        self.sql(self.server, dump, database="restored")
        query = "select id, body <@> 'harbour' from notes order by 2 limit 2"
        for database in ("restored", "copied"):
            self.assertEqual(self.sql(self.server, query, database=database), self.client(query))
        self.check_integrity(self.server)


if __name__ == "__main__":
    main()
