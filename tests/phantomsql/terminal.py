"""phantomsql at a pseudo-terminal of 24 by 80."""

from __future__ import annotations

import gzip
import os
import select
import unittest

from programs import TerminalTest

PROMPT = "postgres=> "
UP, LEFT, CTRL_C = "\x10", "\x02", "\x03"
SHOP = """create table customers (id int primary key, name text, "Full Name" text);
          create table orders (id int primary key, customer_id int references customers, currency text);
          create schema archive; create table archive.old (year int);"""

# This query returns some rows, and then waits.
ENDLESS = """create or replace function wait() returns int language plpgsql as
    $$ begin raise notice '%', 'wait' || 'ing'; perform pg_sleep(600); return 0; end $$ \\; select case when i = 9000 then wait() else i end
    from generate_series(1, 9000) i"""

# What is typed, and what the line then holds; | is the cursor.
COMPLETED = {
    "SEL|": "SELECT",
    "select * from cu|": "select * from customers",
    "select o.cur| from orders o": "select o.currency from orders o",
    "select fu| from customers": 'select "Full Name" from customers',
    'select "Full N| from customers': 'select "Full Name" from customers',
    "select * from archive.|": "select * from archive.old",
    "select * from orders o join cu||": "select * from orders o join customers on customers.id = o.customer_id",
    "select * from customers c join orders o on |": "select * from customers c join orders o on c.id = o.customer_id",
    "with w as (select 1 as total) select w.| from w": "with w as (select 1 as total) select w.total from w",
    "select s.| from (select * from archive.old) s": "select s.year from (select * from archive.old) s",
    "delete from orders o where exists (select o.cus|)": "delete from orders o where exists (select o.customer_id)",
    "insert into customers (id, n|": "insert into customers (id, name",
    "update customers s|n|": "update customers set name",
    "select * from orders w|": "select * from orders where",
    "select 1::timestampt|": "select 1::timestamptz",
    "select string_ag|": "select string_agg",
    "show search_|": "show search_path",
    "select 'from cu|'": "select 'from cu'",
    "\\imp|my|": "\\import 'my file.csv'",
    "\\d or|": "\\d orders",
    "\\summ|cu|": "\\summarize customers",
    "\\summarize select customer| from orders": "\\summarize select customer_id from orders",
    "\\pset colo|": "\\pset color",
    "\\h expo|": "\\h export",
    "\\echo :DB|": "\\echo :DBNAME",
}


class Terminal(TerminalTest):
    def start(self, *arguments: str, until: str = PROMPT, **environment: str) -> str:
        self.launch(*arguments, **environment)
        self.unread = b""
        return self.type("", until)

    def start_on_file(self, **environment: str) -> str:
        return self.start(self.write("my file.csv", "a;b\n1;2,5\n"), **environment)

    def type(self, keys: str, until: str = "\n" + PROMPT) -> str:
        """What is shown up to `until`."""
        os.write(self.terminal, keys.encode())
        while until.encode() not in self.unread:
            self.assertTrue(select.select([self.terminal], [], [], 60)[0], f"no {until!r} in {self.unread!r}")
            self.unread += os.read(self.terminal, 65536)
        shown, _, self.unread = self.unread.partition(until.encode())
        return shown.decode().replace("\r", "")

    def test_completion(self) -> None:
        self.write(".phantomsqlrc", SHOP)
        self.start_on_file()
        for typed, line in COMPLETED.items():
            head, _, tail = typed.rpartition("|")
            self.type(tail + LEFT * len(tail) + head.replace("|", "\t") + "\t\x01--\n")  # as a comment, into the history
            with self.subTest(typed):
                self.assertEqual(self.read(".phantomsql_history").splitlines()[-1], "--" + line)
        self.type("begin;\nselect * from orders o\n", "postgres-*> ")
        self.assertEqual(self.type("where o.\t", "postgres-*> ").split()[2:], ["id", "customer_id", "currency"])
        self.assertIn("COMMIT", self.type("id = 1; commit;\n"))

    def test_history_has_whole_statements(self) -> None:
        self.start_on_file()
        self.type("select 40 -- and\n+ 2\n;\n")
        self.assertIn(" 42\n", self.type(UP + "\n"))
        self.type("create role r password 'secret';\n")
        self.assertNotIn("secret", self.read(".phantomsql_history"))
        self.start_on_file()
        self.assertIn(" 42\n", self.type(UP + "\n"))
        self.assertIn("\\import FILE", self.type("help\n"))

    def test_history_file_of_an_earlier_version(self) -> None:
        old = [f"select {n};" for n in range(2100)] + ["select 'Köln \\040' ||\x01'!';", "select 7;"]
        self.write(".phantomsql_history", "\n".join(old) + "\n")
        self.start_on_file()
        self.assertIn(" Köln \\040!\n", self.type(UP + UP + "\n"))
        self.assertIn(" 2077\n", self.type("\x12t 2077\n"))
        self.type("\\q\n", "\n")
        with self.assertRaises(OSError):  # The terminal closes when the shell ends.
            self.type("", "nothing more")
        self.assertEqual(self.read(".phantomsql_history").split("\n"), [*old, old[-2], "select 2077;", "\\q"][-2000:] + [""])

    def test_keys_and_paste(self) -> None:
        self.write(".phantomsqlrc", "create table größen (maß int); insert into größen values (42);")
        self.start_on_file(TERM="xterm", NO_COLOR="1")
        done = "(1 row)"
        for keys in ("select 'ä', maß from grö\t;\n", "x junk\x15select 42 junk\x17;\n", "xselect 42;\x01\x1b[3~\n", "select 4;\x1b[D2\n"):
            with self.subTest(keys):
                self.assertIn(" 42\n", self.type(keys, done))
                self.type("", PROMPT)
        self.assertIn(" sel\\t|\n", self.type("\x1b[200~select replace('sel\t|',\r\nchr(9), '\\t')\x1b[201~;\n", done))

    def test_import_shows_and_asks(self) -> None:
        self.assertIn("CREATE TABLE my_file (\n    a bigint,\n    b numeric\n);", self.start_on_file())
        for answer, result in (("n\n", "Nothing was loaded"), (CTRL_C, "Nothing was loaded"), ("\n", "Loaded 1 row into t")):
            self.assertIn(" 1 | 2.5", self.type("\\import 'my file.csv' t\n", "[Y/n] "))
            self.assertIn(result, self.type(answer))

    def test_pager_and_width(self) -> None:
        self.start_on_file(PAGER="sed s/^/paged/;")
        wide = "select 1 as n, repeat('x', 200) as t;\n"
        self.assertNotIn("paged", self.type("select 1;\n"))
        self.assertIn("paged(30 rows)", self.type("select generate_series(1, 30);\n"))
        self.assertIn("paged 1 | " + "x" * 200, self.type(wide))
        self.type("\\pset pager off\n")
        self.assertIn("\n 1 | " + "x" * 73 + "…\n", self.type(wide))
        self.type("\\x auto\n")
        self.assertIn("RECORD 1", self.type(wide))

    def test_editor(self) -> None:
        self.start_on_file(EDITOR="sed -i s/1/20/")
        self.type("select 1 + 3;\n")
        self.assertIn(" 23\n", self.type("\\e\n"))
        self.assertIn(" 23\n", self.type(UP + "\n"))
        self.assertIn("nothing is run", self.type("\\e\n"))
        self.type("create view v as select 1 as a;\n")
        self.type("\\ev v\n")
        self.assertIn(" 20\n", self.type("table v;\n"))

    def test_watch_ends_by_ctrl_c(self) -> None:
        self.start_on_file()
        self.assertIn("(every 600s)", self.type("select 1 \\watch 600\n", "(1 row)"))
        self.type(CTRL_C, PROMPT)
        self.assertIn(" 42\n", self.type("select 6 * 7;\n"))

    def test_changes_without_where_need_consent(self) -> None:
        self.write("all.sql", "update my_file set a = a;")
        self.start_on_file()
        for statement in ("delete from my_file; drop table my_file;", "update my_file set a = (select 2 where true) -- where\n\\g",
                          "with gone as (delete from my_file returning a) select 1 from gone where true;",
                          "explain analyze delete from my_file;", "select 'delete from my_file' \\gexec"):
            for answer in ("\n", CTRL_C):
                self.assertIn("has no WHERE", self.type(statement + "\n", "every row of my_file? [y/N] "))
                self.assertIn("was not run", self.type(answer))
        self.assertIn(" 1 | 2.5", self.type("table my_file;\n"))
        for unasked in ("delete from my_file where a = 7;", "explain delete from my_file;", "select a from my_file for update;", "\\i all.sql"):
            self.assertNotIn("ERROR", self.type(unasked + "\n"))
        self.type("update my_file set a = 2;\n", "[y/N] ")
        self.assertIn("UPDATE 1", self.type("y\n"))
        self.assertIn("DELETE 1", self.type("\\set CONFIRM_ALL_ROWS off \\\\ delete from my_file;\n"))

    def test_dot_commands_do_not_wait(self) -> None:
        self.start_on_file()
        self.assertIn("Use \\dt", self.type(".tables\n"))

    def test_exports_survive_typing_errors_but_not_ctrl_c(self) -> None:
        self.start_on_file()
        self.type("\\o out.csv.gz \\\\ select oops; table my_file; \\o\n")
        self.assertEqual(gzip.decompress((self.folder / "out.csv.gz").read_bytes()), b"a,b\n1,2.5\n")
        for name in ("out.xlsx", "out.csv.gz", "out.csv"):
            self.write(name, "earlier")
            self.type(f"\\o {name}\n")
            self.type(ENDLESS + ";\n", "NOTICE:  waiting")
            self.assertIn("canceling statement", self.type(CTRL_C))
            self.assertIn("was not written", self.type("\\o\n"))
            self.assertEqual(self.read(name), "earlier")

    def test_long_exports_show_progress(self) -> None:
        self.start_on_file()
        slow = "select case when i = 5000 then pg_sleep(0.3)::text else 'x' end from generate_series(1, 9000) i"
        for command in (f"{slow} \\g out.csv", f"\\copy ({slow}) to out.csv csv", f"\\copy ({slow}) to out.xlsx"):
            self.assertRegex(self.type(command + "\n", " s\r"), r"Writing row \d+ of out")
            self.type("", PROMPT)

    def test_the_debugger_fits_the_screen(self) -> None:
        self.write(".phantomsqlrc", SHOP)
        self.start_on_file(PAGER="sed s/^/paged/;")
        shown = self.type("\\debug select c.name, count(*) from orders o join customers c on c.id = o.customer_id "
                          "where o.currency in ('euro', 'dollar', 'pound', 'yen', 'franc') group by 1\n")
        self.assertNotIn("paged", shown)
        self.assertRegex(shown, r"HashAggregate .*Group Key")
        self.assertLessEqual(max(len(line) for line in shown.splitlines() if "|" in line), 80)

    def test_password_and_notifications(self) -> None:
        url = self.server()
        self.shell(url, "-c", "alter role postgres password 'secret'")
        self.start(url, until="Password for user postgres: ")
        self.assertNotIn("secret", self.type("secret\n"))
        self.type("listen news;\n")
        self.type("select 6 *", "*")
        self.shell(url + "?password=secret", "-c", "notify news, E'\\x1b[2J'")
        self.assertIn('"news" with payload "\\x1B[2J"', self.type(""))
        self.assertIn(" 42\n", self.type(" 7;\n"))


if __name__ == "__main__":
    unittest.main()
