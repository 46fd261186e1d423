"""\\debug, \\profile and \\live, on a directory and on a server."""

import json
import unittest

from programs import ShellTest

TABLES = """create table t (id int primary key, k int, note text);
insert into t select i, i % 1000, 'note ' || i from generate_series(1, 5000) i;
"""


class Inside(ShellTest):
    def test_stepping(self) -> None:
        script = TABLES + """update t set note = E'\\x1b' where k = 7 returning id \\debug
\\next
\\until 3 where nope = 1
\\until 3 t.id > 4000
\\finish
\\rows 1
select count(*) from t where note like 'note%';
"""
        for place in ["store", self.server()]:
            done = self.shell(place, "-q", given=script, status=3)
            self.assertIn("This operator has t.id, t.k, t.note.", done.stderr)
            self.assertRegex(done.stdout, r"\n +5 \| 4007 \| +7 \| note 4007 *\n")
            self.assertIn("Stopped at operator 3 (Seq Scan on t): the condition holds for row 5.", done.stdout)
            self.assertIn("Finished: UPDATE 5, rolled back.", done.stdout)
            self.assertRegex(done.stdout, r"5000\n\(1 row\)")

    def test_profiles_are_compared_and_saved(self) -> None:
        script = TABLES + """\\profile delete from t where k = 7
\\profile pev2 before.json
create index on t (k);
\\profile delete from t where k = 7;
\\profile speedscope after.json
\\profile compare before.json
select count(*) from t;
"""
        output = self.shell("store", "-q", given=script).stdout
        self.assertRegex(output, r"Seq Scan on t +\| +5 \|.*\| [█░]")
        self.assertRegex(output, r"both +\| Delete on t .*\n before \|   Seq Scan on t .*\n after  \|   Index Scan using t_k_idx on t ")
        self.assertRegex(output, r"5000\n\(1 row\)")
        saved = json.loads(self.read("after.json"))
        names = [[saved["shared"]["frames"][frame]["name"] for frame in stack] for stack in saved["profiles"][0]["samples"]]
        self.assertIn(["Delete on t", "Index Scan using t_k_idx on t"], names)

    def test_both_name_operators_alike(self) -> None:
        self.shell("store", "-c", TABLES)
        for query in ("select a.k + 1, count(*) from t a left join t b on b.k = a.id group by a.k having count(*) > 1",
                      "select id from t where exists (select from t u where u.k = t.id) order by id desc limit 2",
                      "with w as materialized (select count(*) from t) select * from w full join t on id = count",
                      "select id, count(*) from t group by id order by id", "delete from t where id = 1"):
            debugged, profiled = ({row["operator"].strip() for row in json.JSONDecoder().raw_decode(
                self.shell("store", "--json", "-c", f"\\{command} {query}").stdout)[0]} for command in ("debug", "profile"))
            # The profile counts a projection as part of the scan below it.
            self.assertEqual(debugged - {"Project"}, profiled - {"Project", "(outside operators)"})
            self.assertLessEqual(profiled - {"(outside operators)"}, debugged)

    def test_mistakes(self) -> None:
        for command, message in [("\\profile compare", "no two runs"), ("\\profile pev2 x", "no run to save"), ("\\profile", "no statement yet"),
                                 ("\\profile select 1; commit", "one statement"), ("\\rows", "no statement is in the debugger"),
                                 (f"\\profile compare {self.write('a', '[1]')} a", "not the JSON of a plan")]:
            self.assertIn(message, self.shell("store", "-c", command, status=3).stderr)

    def test_live(self) -> None:
        output = self.shell("store", given="\\debug select * from generate_series(1, 5000)\n\\step\n\\live\n").stdout
        self.assertRegex(output, r"Session \d+: select \* from generate_series(.*\n){4}.*Function Scan.*\| 2048 \|")


if __name__ == "__main__":
    unittest.main()
