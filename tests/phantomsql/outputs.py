"""A file holds what its name promises, or it is not written."""

from __future__ import annotations

import json
import unittest

from programs import ShellTest

ROWS = "select * from (values (1, E'a\\tb', E'{\"k\":\\n1}'::json), (-2, 'x,y', null)) as t (n, t, j)"
FORMULAS = """select '=SUM(1,2)' as "=a", '+1+2' as b, '@home' as c, E'\\t-1' as d, -5 as n, 'Köln' as e, 'x;=1' as f"""


class Outputs(ShellTest):
    def test_tsv_and_json_lines(self) -> None:
        self.shell("db", "-c", ROWS, "-o", "out.TSV")
        self.assertEqual(self.read("out.TSV"), 'n\tt\tj\n1\t"a\tb"\t"{""k"":\n1}"\n-2\tx,y\t\n')
        self.shell("db", "-c", ROWS, "-o", "out.jsonl")
        self.shell("db", "-c", ROWS + " \\g out.ndjson")
        for name in ("out.jsonl", "out.ndjson"):
            self.assertEqual([json.loads(line) for line in self.read(name).splitlines()],
                             [{"n": 1, "t": "a\tb", "j": {"k": 1}}, {"n": -2, "t": "x,y", "j": None}])
        for name in ("out.TSV", "out.jsonl"):
            self.assertEqual(self.shell(name, "-qAtc", "select n, t from out").stdout, "1|a\tb\n-2|x,y\n")

    def test_other_formats_are_refused_by_name(self) -> None:
        for name, kind in (("out.xlsx", "Excel workbooks"), ("out.parquet", "Parquet files"), ("out.csv.gz", "compressed files")):
            self.write(name, "earlier")
            self.assertIn(kind, self.shell("db", "-c", "select 1", "-o", name, status=1).stderr)
            for command in (f"select 1 \\g {name}", f"\\o {name}", f"\\copy (select 1) to '{name}' csv"):
                self.assertIn(kind, self.shell("db", "-c", command, status=3).stderr)
            self.assertEqual(self.read(name), "earlier")
        self.shell("db", "-c", "copy (select 1, 2) to stdout csv \\g |gzip > out.csv.gz")
        self.assertEqual(self.shell("db", "-c", "\\! gzip -dc out.csv.gz").stdout, "1,2\n")

    def test_commands_that_keep_their_format_say_so(self) -> None:
        self.assertIn("\\format csv changes that", self.shell("db", "-c", "\\o out.csv").stderr)
        self.assertIn("add the option csv", self.shell("db", "-c", "\\copy (select 1, 2) to 'out.csv'").stderr)
        self.assertEqual(self.shell("db", "--csv", "-c", "\\o out.csv", "-c", "\\copy (select 1) to 'a.csv' csv").stderr, "")

    def test_spreadsheets(self) -> None:
        self.shell("db", "-c", FORMULAS, "-o", "exact.csv")
        self.assertEqual(self.read("exact.csv"), '=a,b,c,d,n,e,f\n"=SUM(1,2)",+1+2,@home,\t-1,-5,Köln,x;=1\n')
        guarded = """'=a,b,c,d,n,e,f\n"'=SUM(1,2)",'+1+2,'@home,"'\t-1",-5,Köln,"x;=1"\n"""
        self.shell("db", "--format", "spreadsheet", "-c", FORMULAS, "-c", FORMULAS, "-o", "safe.csv")
        self.assertEqual(self.read("safe.csv"), "\ufeff" + guarded * 2)
        self.assertEqual(self.shell("db", "--format", "spreadsheet", "-xc", "select -1 as \"-a\", '-1' as b").stdout, "\ufeff'-a,-1\nb,'-1\n")


if __name__ == "__main__":
    unittest.main()
