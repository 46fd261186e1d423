"""Variables, conditions, formats, files and listings."""

from __future__ import annotations

import unittest

from programs import ShellTest

# psql -qAt prints the same for it.
HABITS = r"""
\set who 'it''s a\\b' \set n 2 \set name 'My "x"'
select :'who', :n + 1 as :"name", ':n', 1::text, (array[1,2,3])[2:3], :{?n}, :{?m}; -- :n
select 5 as five, null as n, true as yes \gset
\echo :five :n :ROW_COUNT
\if :yes
  \if off
    select ('never';
    \set x `touch touched`
  \elif 1
    \echo second
  \else
    \echo third
  \endif
\else
  \if true \echo never \endif
\endif
select
\if :yes
  'a'
\else
  'b'
\endif
;
select 'select ' || i, null from generate_series(1, 2) i \gexec
\set query 'select 7;'
:query
\set word `echo hello` \\ select :'word';
select 8 \; select 9;
\! echo outside
\pset format aligned
\t off
\pset border 2
select 1 as n, E'a\nbcd' as t;
"""
HABITS_PRINT = """it's a\\b|3|:n|1|{2,3}|t|f\n5 :n 1\nsecond\na\n1\n2\n7\nhello\n8\n9\noutside
+---+-----+
| n |  t  |
+---+-----+
| 1 | a  +|
|   | bcd |
+---+-----+
(1 row)

"""


class Scripts(ShellTest):
    def run_script(self, script: str, *options: str, status: int = 0) -> str:
        done = self.shell(self.write("t.csv", "k,n\na,4\nbb,-2\nc,\n"), "-q", *options, given=script, status=status)
        return done.stdout + done.stderr

    def test_habits_of_psql(self) -> None:
        self.assertEqual(self.run_script(HABITS, "-At"), HABITS_PRINT)
        self.assertFalse((self.folder / "touched").exists())

    def test_strings_follow_standard_conforming_strings(self) -> None:
        script = r"""
set standard_conforming_strings = off; select 'it\'s; :DBNAME \echo x', '\\'; select 2;
begin; set local standard_conforming_strings = on;
select 'a\'; commit;
select 'b\';', x'1';
"""
        for place in ("db", self.server()):
            self.assertEqual(self.shell(place, "-qAt", given=script).stdout, "it's; :DBNAME echo x|\\\n2\na\\\nb';|0001\n")

    def test_mistakes(self) -> None:
        causes = {"\\chart": "no statement", "table t \\gset": "more than one row", "\\endif": "no matching", "\\set a 'b": "not closed",
                  "\\if :typo \\else \\echo RAN \\endif": "neither true nor false", "select 'a' \\chart": "one of numbers",
                  "table t \\g /dev/full": "cannot write", "table t \\g |exit 1": "failed", "\\watch soon": "seconds",
                  "\\set loop :loop \\\\ select :loop;": "syntax error", "\\set AUTOCOMMIT off": "use BEGIN",
                  "\\restrict k\n\\! echo RAN\n\\unrestrict k": "only \\unrestrict", "\\if 1": "without \\endif"}
        told = self.run_script("\n".join(causes), status=3)
        for cause in causes.values():
            self.assertIn(cause, told)
        self.assertNotIn("RAN", told)
        self.assertNotIn("RAN", self.run_script("select 1/:z;\n\\echo RAN", "-v", "ON_ERROR_STOP=1", "-v", "z=0", status=3))

    def test_files_and_formats(self) -> None:
        shown = self.run_script("select 1 as a_b, E'<i>|*\\n&' as t \\g r.md\n\\g r.html\n\\g r.csv\n\\a\n\\t\n"
                                "\\o r.txt\nselect 1;\n\\qecho two\n\\o\nselect 'x' \\g |tr x y\nselect repeat('x', 200000) \\g |true\n"
                                "select 3 \\watch 0 c=2\n")
        self.assertEqual(shown, "y\n3\n3\n")
        self.assertEqual(self.read("r.md"), f"| a_b | t{' ' * 21} |\n| --: | {'-' * 22} |\n|   1 | &lt;i&gt;\\|\\*<br>&amp; |\n\n")
        self.assertIn('<tr><td align="right">1</td><td>&lt;i&gt;|*<br>&amp;</td></tr>', self.read("r.html"))
        self.assertEqual(self.read("r.csv"), 'a_b,t\n1,"<i>|*\n&"\n')
        self.assertEqual(self.read("r.txt"), "1\ntwo\n")

    def test_widths_and_charts(self) -> None:
        shown = self.run_script("\\pset columns 31\nselect 123456789012345 as n, repeat('字', 20) as t;\ntable t \\chart\n"
                                "select date '2024-01-01' + i, i from generate_series(0, 9) i \\chart\n"
                                "values (1e308::float8), (-1e308), ('NaN') \\chart line\n\\chart bar\nselect 0 \\chart line\n")
        self.assertIn(" 123456789012345 | 字字字字字…\n", shown)
        self.assertIn(f"n by k\n a   4        │{'█' * 14}\n bb -2 {'█' * 7}│\n c            │\n", shown)
        self.assertRegex(shown, r" 9 ┤ {20,}[⠁-⣿]+\n(.*\n){10} 0 ┤[⠁-⣿]+\n +└─+\n +2024-01-01 +2024-01-10\n")

    def test_listings(self) -> None:
        shown = self.run_script("""
            create type mood as enum ('up', 'down'); create domain age as int check (value > 0); create view "V" as table t;
            create function f(a int) returns int language sql begin atomic select case when a > 0 then 1 end; end;
            comment on column t.k is 'key';
            \\dT \\dD \\df \\dd \\dx \\sv "V" \\sf f \\sf f(int) \\d "V" \\h create index
            listen news; notify news, 'hello';""", "-At")
        for words in ("public|mood|up, down|", "public|age|integer|||CHECK", "public|f|integer|a integer|func", "public|t.k|column|key",
                      'CREATE OR REPLACE VIEW "V" AS', "FUNCTION public.f(a integer)", "CREATE INDEX [name]", 'with payload "hello"'):
            self.assertIn(words, shown)

    def test_refusals_speak_sql(self) -> None:
        self.assertIn("CREATE CONVERSION", self.run_script("create conversion c for 'a' to 'b' from f", status=3))


if __name__ == "__main__":
    unittest.main()
