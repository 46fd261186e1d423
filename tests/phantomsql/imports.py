"""Files as people save them: each gives the right values, or a refusal that names its cause."""

from __future__ import annotations

import unittest

from programs import ImportTest

PLAIN = "id,name,sum\n1,Zoë,1234.5\n2,Bo,-2\n"
RUSSIAN = "id,text\n1,Это простой пример того что мы хотели получить на русском языке\n2,и он не должен стать набором знаков при открытии\n"

# The file, the options, and words of the note. All give PLAIN.
SAME: list[tuple[str | bytes, str, str]] = [
    *((PLAIN.encode(name), "", "") for name in ("utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "utf-32-be")),
    *((PLAIN.replace("\n", end), "", "") for end in ("\r\n", "\r", ",\n")),
    *((PLAIN.replace(",", separator), "", "") for separator in ";\t|"),
    (PLAIN.encode("cp1252"), "", 'if "Zoë" looks wrong'),
    (PLAIN.encode("mac-roman"), "encoding=macintosh", ""),
    (PLAIN.replace(",", "   "), "separator=space", ""),
    (PLAIN.replace(",", ", "), "", "blanks around"),
    ("Report,,\n,,\n" + PLAIN + ",,\n\n", "", "skipped as a title"),
    ("# made today\nSource:,shop\n" + PLAIN, "", "above line 3"),
    ("sep=;\nID;Name;Sum\n1;Zoë;1.234,5 €\n2;Bo;-2 €", "", "is read as 1234.5"),
    ('id,name,sum\n,,kg\n1,Zoë,"1,234.5"\n2,Bo,(2)\n', "", "line 2 is skipped as units"),
    (PLAIN + "Total,,1232.5\n", "", "skipped as the total"),
    (PLAIN + "(2 rows)\n", "footer=1", ""),
    (PLAIN + "id,name,sum\n", "", "repeat the header"),
    (PLAIN + '\ufeff"id","name","sum"\n', "", "repeat the header"),
    ('[{"id": 1, "name": "Zo\\u00eb", "sum": 12345e-1}, {"sum": -2, "name": "Bo", "id": 2}]', "", ""),
    ('{"id": 1, "name": "Zoë", "sum": 1234.5}\r\n\r\n{"id": 2, "name": "Bo", "sum": -2}', "", ""),
    ('{"items": [{"id": 1, "name": "Zoë", "sum": 1234.5}, {"id": 2, "name": "Bo", "sum": -2}]}', "", 'rows in "items"'),
]

# The file, the options, words of the note, and the table as CSV.
OTHER: list[tuple[str | bytes, str, str, str]] = [
    (RUSSIAN.encode("cp1251"), "", "windows-1251", RUSSIAN),
    ("a,b\n1,e\u0308\n", "", "separate accent", "a,b\n1,e\u0308\n"),
    ("1,a\n2,b\n", "", "taken for data", "column1,column2\n1,a\n2,b\n"),
    ("Land,2019,2020\nNO,1,2\n", "", "taken for the header", "land,2019,2020\nNO,1,2\n"),
    ("Order,a,A,Unit Price\n1,2,3,4\n", "", '"a_2"', "order,a,a_2,unit_price\n1,2,3,4\n"),
    ("In,,Out\na,b,a\n1,2,3\n", "header=2", "", "in_a,in_b,out_a\n1,2,3\n"),
    ('a,b\n1,"x\n""y"",\t\\."\n2,""\n3,\n4,5" disk\n', "", "", 'a,b\n1,"x\n""y"",\t\\."\n2,""\n3,\n4,"5"" disk"\n'),
    ('a,b\n1,"x\\"y"\n2\n', "escape=backslash pad=yes", "", 'a,b\n1,"x""y"\n2,\n'),
    ('a\tb\n1\t"x\n2\t7"\n', "", "add quote=none", 'a,b\n1,"x\n2\t7"\n'),
    ("firm,n\nShell,4\nTotal,3\n", "", "may be a total", "firm,n\nShell,4\nTotal,3\n"),
    ("a,b\n01/02/2024,13/02/2024\n", "", "is read as 2024-02-01", "a,b\n2024-02-01,2024-02-13\n"),
    ("a;b\n01/02/2024;1.234\n", "dates=mdy decimal=comma", "", "a,b\n2024-01-02,1234\n"),
    ('[{"n": 0.12345678901234567890123, "j": [1]}, {"j": "x"}]', "", "", 'n,j\n0.12345678901234567890123,[1]\n,"""x"""\n'),
]

# Values of one column, its type, and what they become.
VALUES = [
    ("1|9223372036854775808", "numeric", "1|9223372036854775808"),
    ("1|n/a|#DIV/0!", "bigint", "1||"),
    ("1\u00a0234,5|−3|７|4-", "numeric", "1234.5|-3|7|-4"),
    ("1.5E+03|1e-300", "double precision", "1500|1e-300"),
    ("TRUE|no", "boolean", "t|f"),
    ("3 März 2024|Jan 2nd, 2024|05-Feb-99|2024年1月31日|01.02.2024", "date", "2024-03-03|2024-01-02|1999-02-05|2024-01-31|2024-02-01"),
    ("1/31/2024 12:05 AM|2/1/2024", "timestamp without time zone", "2024-01-31 00:05:00|2024-02-01 00:00:00"),
    ("2024-01-31T10:00:00+02:00|Wed, 31 Jan 2024 10:00:00 GMT", "timestamp with time zone", "2024-01-31 08:00:00+00|2024-01-31 10:00:00+00"),
    *((same, "text", same) for same in ("01234|12345", "+4930123456", "12E4", "1.2.10", "192.168.100.200", "$1|€1", "NA|DE", "2023-02-29",
                                        "13/01/2024|01/13/2024", "1.5|1,5", "2024-01-01 10:00Z|2024-01-01 10:00", "1|" * 300 + "x")),
]

REFUSED: list[tuple[str | bytes, str]] = [
    ("", "the file is empty"),
    ("a,b\n1,01/02/2024\n", "dates=dmy for 2024-02-01, dates=mdy for 2024-01-02"),
    ("a;b\n1;1.234\n", '"1.234" in line 2 can be read in more than one way'),
    ('a,b\n1,"x\ny"\n2,"open\n3,z\n', "opens in line 4 is never closed"),
    ('a,b\n1,"x"y\n', "quote=none"),
    ("a,b,c\n1,x,\n2,Smith, J,\n", "line 3 has 4 fields, but line 1 has 3"),
    ("a,b\n1,2\n3", "pad=yes"),
    ("name\nAnn\nSmith, J\nDoe, A\n", "separator=none"),
    ("a,b\n1,Пётр\n".encode("cp1251"), 'encoding=windows-1251 gives "Пётр"'),
    (PLAIN.encode() + b"3,\xe9,1\n", "line 4 has bytes that are not UTF-8"),
    (PLAIN.encode("utf-16")[:-1], "line 3 has bytes that are not UTF-16LE"),
    ("a,b\n1,x\0\n", "line 2 has a zero byte"),
    (b"PK\x03\x04\x14\x00", "workbook"),
    ('[{"a": 1},\n]', "line 2 is not valid JSON: a comma stands after the last item"),
    ('{"a": 1}\n{"a": "x', "ends amid a value"),
    ('{"a": 1, "a": 2}', "twice"),
    ("[" * 100_000, "too deep"),
]


class Imports(ImportTest):
    def test_layouts(self) -> None:
        cases = [(*case, PLAIN) for case in SAME] + OTHER
        for (content, options, note, table), (rows, told) in zip(cases, self.load_each([c[:2] for c in cases], "select *"), strict=True):
            with self.subTest(content):
                self.assertEqual(rows, table, told)
                self.assertIn(note, told)
                self.assertTrue(note or options or not told, told)

    def test_values(self) -> None:
        files: list[tuple[str | bytes, str]] = [("n\tv\n" + "".join(f"1\t{v}\n" for v in case[0].split("|")), "") for case in VALUES]
        for (values, kind, result), (rows, told) in zip(VALUES, self.load_each(files, "select pg_typeof(v), v"), strict=True):
            with self.subTest(values):
                self.assertEqual(rows.replace('"', "").splitlines()[1:], [f"{kind},{v}" for v in result.split("|")], told)

    def test_refusals(self) -> None:
        for (_, cause), (rows, told) in zip(REFUSED, self.load_each([(c[0], "") for c in REFUSED], "select *"), strict=True):
            with self.subTest(cause):
                self.assertEqual(rows, "")
                self.assertIn(cause, told)

    def test_command_line(self) -> None:
        name = self.write("My People.CSV", PLAIN)
        self.assertEqual(self.shell("-At", "-c", "select sum(sum) from my_people", name).stdout, "1232.5\n")
        self.assertEqual(self.shell("-", "text=id", "-Atc", "select max(id) || '!' from stdin", given=PLAIN).stdout, "2!\n")
        self.assertIn("there is no file 'typo.csv'", self.shell("typo.csv", status=1).stderr)
        self.assertEqual([path.name for path in self.folder.iterdir()], [name])
        self.assertIn("Loaded 2 rows into my_people", self.shell("db", name).stderr)
        self.assertIn("already exists", self.shell("db", name, status=3).stderr)
        self.assertEqual(self.shell("db", name, "--table", "my_people", "-Atc", "select count(*) from my_people").stdout, "4\n")

    def test_rounded_times_are_told(self) -> None:
        name = self.write("times.csv", "id,at\n1,2024-01-01 10:00:00.7\n")
        self.assertIn("does not keep", self.shell(name, given=f"create table t (id int, at timestamp(0));\n\\import {name} t").stderr)

    def test_table_that_exists(self) -> None:
        self.write("good.csv", "ZipCode;Day;ID\n1,50;01.02.2024;007\n2;infinity;8,0\n")
        self.write("bad.csv", 'Title\n\nid,zip_code\n1,"a\nb"\n99999999999,c\n')
        self.write("mixed.csv", "id,day\n1,13/01/2024\n2,01/13/2024\n")
        self.write("more.csv", "id,colour\n1,red\n")
        script = "create domain day as date; begin; create table t (id int, zip_code text, day day, n int default 5);\n"
        script += "".join(f"\\import {name}.csv t\n" for name in ("good", "bad", "mixed", "more")) + "commit; table t;"
        for where in ("db", self.server()):
            done = self.shell(where, "-qAt", given=script, status=3)
            self.assertEqual(done.stdout, "7|1,50|2024-02-01|5\n8|2|infinity|5\n", done.stderr)
            for words in ("bad.csv, line 6, column id", '"01/13/2024" in line 3', 'no column for "colour"', "gets its default"):
                self.assertIn(words, done.stderr)


if __name__ == "__main__":
    unittest.main()
