"""read_csv and read_json on a real server: columns, patterns, privileges, and files that change."""

import os

import stage


class Queries(stage.Stage):
    def setUp(self):
        super().setUp()
        self.server = self.start("server")
        self.write("sales/a.csv", "Id,Unit Price,day\n1,2.50,2024-01-31\n2,,2024-02-01\n")
        self.write("sales/b.csv", "day,id,note\n2024-03-01,3,late\n")

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def located(self, text):
        return text.replace("~", str(self.folder))

    def ask(self, text, **who):
        return [line.replace(str(self.folder), "~") for line in self.sql(self.server, self.located(text), **who)]

    def fails(self, text, state, **who):
        self.refused(self.server, self.located(text), state, **who)

    def test_columns_and_types(self):
        self.assertEqual(self.ask("select * from read_csv('~/sales/a.csv')"), ["1|2.50|2024-01-31", "2||2024-02-01"])
        types = "select pg_typeof(id), pg_typeof(unit_price), pg_typeof(day) from phantom.read_csv('~/sales/a.csv') limit 1"
        self.assertEqual(self.ask(types), ["bigint|numeric|date"])
        self.assertEqual(self.ask("select count(*) from read_csv('~/sales/a.csv')"), ["2"])
        self.assertEqual(self.ask("select to_json(s) from read_csv('~/sales/b.csv') s(d)"), ['{"d":"2024-03-01","id":3,"note":"late"}'])
        self.write("events.jsonl", '{"n": 1, "tags": ["x"]}\n{"n": 2}\n')
        self.assertEqual(self.ask("select n, tags from read_json('~/events.jsonl')"), ['1|["x"]', "2|"])
        self.write("one.jsonl", '{"n": 1, "items": [{"q": 2}, {"q": 3}]}\n')
        self.assertEqual(self.ask("select n from read_json('~/one.jsonl')"), ["1"])

    def test_options(self):
        self.write("plain.txt", "1;?\n2;x\n")
        for options in ("header => false, separator => ';', nullstr => '?'", "header = false, delim = ';', \"null\" = '?'"):
            self.assertEqual(self.ask(f"select column1, column2 is null from read_csv('~/plain.txt', {options})"), ["1|t", "2|f"])
        self.assertEqual(self.ask("select pg_typeof(id) from read_csv('~/sales/b.csv', text => array['id', 'day'])"), ["text"])
        self.fails("select * from read_csv('~/plain.txt', color => 'red')", "22023")
        self.fails("select * from read_csv('~/plain.txt', skip => -1)", "22023")
        self.fails("select * from read_csv('~/plain.txt', ';')", "42601")
        self.fails("select * from read_csv('~/plain.txt', nullstr => array['?', 'x'])", "22023")

    def test_patterns_and_file_names(self):
        joined = ["1|2.50||~/sales/a.csv", "2|||~/sales/a.csv", "3||late|~/sales/b.csv"]
        self.assertEqual(self.ask("select id, unit_price, note, filename from read_csv('~/sales/*.csv', filename => true)"), joined)
        for name, number in (("sales/old/2019/c.csv", 4), ("sales/.hidden.csv", 5), ("sales/ü.csv", 6), ("sales/[a].csv", 7)):
            self.write(name, f"id,note\n{number},x\n")
        (self.folder / "sales/old/loop").symlink_to(self.folder / "sales")
        for pattern, numbers in (
            ("'~/sales/?.csv'", "1,2,3,6"),
            ("'~/sales/[b-z].csv'", "3"),
            ("'~/sales/[!a].csv'", "3,6"),
            ("'~/sales/[a].csv'", "7"),
            ("'~/sales/.*.csv'", "5"),
            ("'~/s*/o*/2*/*c*c*v'", "4"),
            ("'~/sales/**/*.csv'", "7,1,2,3,4,6"),
            ("'~/sales/old/**'", "4"),
            ("array['~/sales/b.csv', '~/sales/a.csv']", "3,1,2"),
        ):
            with self.subTest(pattern):
                self.assertEqual(self.ask(f"select string_agg(id::text, ',') from read_csv({pattern})"), [numbers])
        self.assertEqual(self.ask("select source from read_csv('~/sales/b.csv', filename => 'source')"), ["~/sales/b.csv"])
        self.fails("select * from read_csv('~/sales/b.csv', filename => 'note')", "42701")

    def test_equal_notes_of_many_files_are_told_once(self):
        for number in range(5):
            self.write(f"orders/{number}.csv", f"id,day\n{number},31.01.2024\n")
        notices = stage.psql(self.server, self.located("select count(*) from read_csv('~/orders/*')")).stderr
        self.assertEqual(notices.count("2024-01-31"), 1, notices)
        self.assertIn("0.csv and 4 more: ", notices)

    def test_local_times_are_in_the_sessions_zone(self):
        self.write("times/a.csv", "id,at\n1,2024-01-01 10:00\n")
        self.write("times/b.csv", "id,at\n2,2024-01-01 10:00+00:00\n")
        query = "set timezone = 'Asia/Tokyo'; select at from read_csv('~/times/*')"
        self.assertEqual(self.ask(query), ["2024-01-01 10:00:00+09", "2024-01-01 19:00:00+09"])

    def test_only_regular_files_are_read(self):
        os.mkfifo(self.folder / "pipe")
        self.fails("select * from read_csv('~/pipe')", "42809")
        self.fails("select * from read_csv('~/sales')", "42809")
        self.fails("select * from read_csv('~/sales/*.tsv')", "58P01")
        self.fails("select * from read_csv('')", "58P01")

    def test_statements_around_a_call(self):
        self.assertEqual(self.ask("create table t as select * from read_csv('~/sales/a.csv'); select sum(id) from t"), ["3"])
        self.assertEqual(self.ask("insert into t (id) select id from read_csv('~/sales/b.csv') returning id"), ["3"])
        both = "select a.id, b.day from read_csv('~/sales/a.csv') a join read_csv('~/sales/a.csv') b on b.id = a.id + 1"
        self.assertEqual(self.ask(both), ["1|2024-02-01"])
        self.assertEqual(self.ask("select id from t where not exists (select from read_csv('~/sales/a.csv') f where f.id = t.id)"), ["3"])
        self.assertEqual(self.ask("with f as (select * from read_csv('~/sales/b.csv')) table f union table f"), ["2024-03-01|3|late"])
        self.assertEqual(self.ask("copy (select note from read_csv('~/sales/b.csv')) to stdout"), ["late"])
        self.assertRegex(self.ask("explain select * from read_csv('~/sales/*.csv')")[0], r"rows=3\b")
        routine = "create function total() returns numeric language plpgsql as $$ begin return sum(id) from read_csv('~/sales/*.csv'); end $$;"
        self.assertEqual(self.ask(routine + "select total(), total()"), ["6|6"])
        self.fails("create view v as select * from read_csv('~/sales/a.csv')", "0A000")
        self.fails("select * from t, read_csv(t.id::text)", "0A000")
        self.fails("select * from phantom.file_rows(1, '')", "42883")

    def test_a_function_of_the_user_takes_precedence(self):
        own = "create function read_csv(text) returns setof text language sql as 'select upper($1)';"
        self.assertEqual(self.ask(own + "select * from read_csv('x'); select id from phantom.read_csv('~/sales/b.csv')"), ["X", "3"])

    def test_privileges(self):
        self.ask("create role clerk login; create role reader login in role pg_read_server_files")
        for path in ("~/sales/a.csv", "~/nothing.csv", "~/*"):
            self.fails(f"select * from read_csv('{path}')", "42501", user="clerk")
            self.fails(f"explain select * from read_csv('{path}')", "42501", user="clerk")
        self.assertEqual(self.ask("select id from read_csv('~/sales/b.csv')", user="reader"), ["3"])
        self.fails("prepare p as select * from read_csv('~/sales/b.csv'); execute p; set role clerk; execute p", "42501")
        self.ask("""create function latest() returns bigint language plpgsql security definer as
                    $$ begin return id from read_csv('~/sales/b.csv'); end $$""")
        self.assertEqual(self.ask("select latest()", user="clerk"), ["3"])

    def test_each_run_sees_the_present_file(self):
        with stage.Client(self.server) as client:
            query = self.located("select id from read_csv('~/sales/b.csv')")
            client(f"set client_min_messages = warning; prepare p as {query}")
            self.assertEqual(client(f"execute p; {query}; {query}"), ["3", "3", "3"])
            self.write("sales/b.csv", "id,more\n40,x\n")
            self.assertEqual(client(f"execute p; {query}"), ["40", "40"])
            before = os.stat(self.folder / "sales/b.csv")
            self.write("sales/b.csv", "id,more\n41,x\n")
            os.utime(self.folder / "sales/b.csv", ns=(before.st_atime_ns, before.st_mtime_ns))
            self.assertEqual(client(f"{query}; execute p"), ["41", "41"])
            self.write("sales/b.csv", "id,more\n4.5,xx\n")
            self.assertEqual(client(f"execute p; {query}"), ["0A000", "4.5"])

    def test_a_file_that_is_truncated_during_a_query(self):
        self.write("large.csv", "n,word\n" + "".join(f"{n},{'w' * 200}\n" for n in range(60_000)))
        with stage.Client(self.server) as client:
            self.assertEqual(client(self.located("begin; declare c cursor for select n from read_csv('~/large.csv'); fetch 1 from c")), ["0"])
            self.write("large.csv", "")
            self.assertEqual(client("move 59998 from c; fetch all from c; commit"), ["59999"])


if __name__ == "__main__":
    stage.main()
