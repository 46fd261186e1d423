"""Encodings, layouts and values that are easy to misread in CSV and JSON files, and the notes about them."""

from __future__ import annotations

import json
import unittest

from programs import ImportTest

# Each list of words is told by its letters.
ENCODED = [
    ("cp1250", "windows-1250", "Částka Číslo účtu Město"),
    ("cp1250", "windows-1250", "Michał Łódź Wąsik"),
    ("cp1250", "windows-1250", "Petrović Kovačević Đurđa"),
    ("cp1250", "windows-1250", "Győr Erdős Szűcs Hódmezővásárhely"),
    ("iso8859-2", "iso-8859-2", "Miloš Žižkov Špaček Růžička"),
    ("cp1254", "windows-1254", "Ayşe İzmir Çağlar Işık"),
    ("cp1257", "windows-1257", "Bērziņš Jānis Liepāja Kalniņa"),
    ("mac-roman", "macintosh", "Jürgen Köln"),
    ("mac-roman", "macintosh", "José García Hélène"),
    ("cp850", "cp850", "Jürgen Köln Straße Bär"),
    ("cp1252", "windows-1252", "Jürgen Köln Straße"),
    ("cp1252", "windows-1252", "Hélène crème Niccolò Søren España São Gonçalves Mònica"),
    ("cp1252", "windows-1252", "Guðmundur Þórður Sigurðsson"),
    ("cp1252", "windows-1252", "don’t £5 5€ 20°C m³ “so” a–b"),
]

# The values of a column, its name, the options, its type, the values in the table, and words of the note.
VALUES = [
    ("1-|2|2-", "grade", "", "text", None, "may be a grade or a footnote; numbers=grade"),
    ("(1)|(2)", "v", "", "text", None, "may be a grade or a footnote"),
    ("(1)|(9)|(12)", "v", "", "text", None, "may be a grade or a footnote"),
    ("(1995)|(2001)", "v", "", "text", None, "numbers=v"),
    ("10|9-|8", "v", "", "text", None, "numbers=v"),
    ("(500)|(700)", "net", "", "bigint", "-500|-700", "is read as -500"),
    ("(20)|(35)", "net", "", "bigint", "-20|-35", "is read as -20"),
    ("7|120|(5)", "net", "", "bigint", "7|120|-5", "is read as -5"),
    ("83.200.000|67.800.000", "einwohner", "", "bigint", "83200000|67800000", "is read as"),
    ("1 412 000 000|1 417 000 000", "v", "", "bigint", "1412000000|1417000000", "is read as"),
    ("1990-|2001", "v", "", "text", None, "numbers=v"),
    ("1-|2|2-", "grade", "decimal=comma", "text", None, "numbers=grade"),
    ("1-|2|2-", "v", "numbers=v", "bigint", "-1|2|-2", "is read as -1"),
    ("1-|2|(3)", "balance", "", "bigint", "-1|2|-3", "is read as -1"),
    ("1500|(200)", "v", "", "bigint", "1500|-200", "is read as -200"),
    ("($1)|$2", "v", "", "bigint", "-1|2", "is read as -1"),
    ("1.50-|2", "v", "", "numeric", "-1.50|2", "is read as -1.50"),
    ("912 345 678|913 000 111", "v", "", "text", None, "as telephone numbers are"),
    ("555.123.456|555.987.654", "v", "", "text", None, "as telephone numbers are"),
    ("912 345 678|13 000 111", "v", "", "bigint", "912345678|13000111", "is read as"),
    ("912 345 678|913 000 111", "revenue", "", "bigint", "912345678|913000111", "is read as"),
    ("912,345,678|913,000,111", "v", "", "bigint", "912345678|913000111", "is read as"),
    ("25/12/55|31/01/70", "born", "", "date", "2055-12-25|1970-01-31", "century=1900"),
    ("25/12/55|31/01/05", "born", "century=1900", "date", "1955-12-25|1905-01-31", "is read as 1955-12-25"),
    ("25/12/30|31/01/29", "born", "century=1930", "date", "1930-12-25|2029-01-31", "is read as 1930-12-25"),
    ("2019.04.19.|2019. 4. 9.|2019. április 19.|19.04.2019.", "v", "", "date", "2019-04-19|2019-04-09|2019-04-19|2019-04-19", "is read as"),
    ("2019. 04. 19. 13:45", "v", "", "timestamp without time zone", "2019-04-19 13:45:00", "is read as"),
    ("10.11.12.|10.11.13.", "v", "", "text", None, ""),
    ("t|f|f", "v", "", "boolean", None, ""),
    ("f|f", "is_open", "", "boolean", None, ""),
    ("f|f", "gender", "", "text", None, ""),
    ("f|f|m", "gender", "", "text", None, ""),
    ("NO|NO|SE", "country", "", "text", None, ""),
    ('="01234"|"=""12345"""', "zip", "", "text", "01234|12345", "formulas=keep"),
    ('="12345"', "zip", "", "text", "12345", "is a string in the file"),
    ('="01234"', "zip", "formulas=keep", "text", None, ""),
    ('="a"&"b"|=1+2', "v", "", "text", None, ""),
    ("30|89|040", "v", "", "text", None, 'so that "040" in line 4 keeps its leading zero'),
    ("30|f", "v", "", "text", None, '"f" in line 3 is no number like the others'),
    ("30|89|4x", "v", "", "text", None, '"4x" in line 4 is no number like the others'),
]

GEO = '{"type": "FeatureCollection", "features": [{"id": 1, "properties": {"name": "Rome", "size": {"km2": 5}}, "at": {"x": [1]}}, {"id": 2, "properties": null}]}'
WRAPPED = '{"data": {"items": [{"a": 1}, {"a": 2}]}}'
KEYED = '{"ada": {"age": 36}, "bob": {"age": 7, "key": "k"}}'
NAMED = [{"row_name": "a", "x": 1, "y": "u"}, {"row_name": "b", "x": 2.5, "y": "v w"}]

# The file, the options, words of the note, and the rows.
TABLES: list[tuple[str, str, str, list[dict[str, object]]]] = [
    ('n,v\na,"6,718"\nb,"12,426"\nc,8\n', "", "taken to count thousands", [{"n": "a", "v": 6718}, {"n": "b", "v": 12426}, {"n": "c", "v": 8}]),
    ('v,w\n"6,718","1,5"\n2,2\n3,3\n', "", "is read as 6.718", [{"v": 6.718, "w": 1.5}, {"v": 2, "w": 2}, {"v": 3, "w": 3}]),
    ('"x" "y"\n"a" 1 "u"\n"b" 2.5 "v w"\n', "", "one name less", NAMED),
    ('"x","y"\n"a",1,"u"\n"b",2.5,"v w"\n', "", "one name less", NAMED),
    ("x\ty\na\t1\tu\nb\t2.5\tv w\n", "", "one name less", NAMED),
    ("x,y\na,1,u\nb,2.5,v w\n", "", "one name less", NAMED),
    ('"x"\n"1" 5\n', "", "one name less", [{"row_name": 1, "x": 5}]),
    ("x,y\na,1,5\n", "row_names=yes", "", [{"row_name": "a", "x": 1, "y": 5}]),
    ("x,y\n1,u,\n2,v,\n", "", "", [{"x": 1, "y": "u"}, {"x": 2, "y": "v"}]),
    ('"n","v"\n"1",""\n"2","x"\n', "", "null= makes it NULL", [{"n": 1, "v": ""}, {"n": 2, "v": "x"}]),
    ('"n","v"\n"1",""\n"2","x"\n', "null=", "", [{"n": 1, "v": None}, {"n": 2, "v": "x"}]),
    ('"n","v"\n1,""\n2,"x"\n', "", "", [{"n": 1, "v": ""}, {"n": 2, "v": "x"}]),
    ("firstName,lastName\n1,2\n", "", 'the heading "firstName" becomes the column "firstname"', [{"firstname": 1, "lastname": 2}]),
    ("a,№\n1,2\n", "", 'the heading "№" becomes the column "column2"', [{"a": 1, "column2": 2}]),
    ("x" * 70 + ",b\n1,2\n", "", "becomes the column", [{"x" * 54: 1, "b": 2}]),
    ('[["NAME","POP"],["Alabama","5024279"]]', "", "taken for the header", [{"name": "Alabama", "pop": "5024279"}]),
    ('[["NAME","POP"],["Alabama","5024279"]]', "numbers=pop", "taken for the header", [{"name": "Alabama", "pop": 5024279}]),
    ('["a","b"]\n[1]\n[2,3,4]\n', "", "header=no", [{"a": 1, "b": None, "column3": None}, {"a": 2, "b": 3, "column3": 4}]),
    ('[["a"],["b"]]', "header=no", "", [{"column1": "a"}, {"column1": "b"}]),
    ('[["a",1],["b",2]]', "", "", [{"column1": "a", "column2": 1}, {"column1": "b", "column2": 2}]),
    ('[["a","a",3],[1,2,3]]', "header=yes", '"a_2"', [{"a": 1, "a_2": 2, "3": 3}]),
    ('{"a": NaN}\n{"a": -Infinity}\n{"a": 1.5}', "", '"NaN" in line 1 needs double precision', [{"a": "NaN"}, {"a": "-Infinity"}, {"a": 1.5}]),
    ('{"a": [NaN, "NaN \\" I", -Infinity]}\n{"a": Infinity}', "", "become strings", [{"a": ["NaN", 'NaN " I', "-Infinity"]}, {"a": "Infinity"}]),
    (GEO, "", "flatten=yes", [{"id": 1, "properties": {"name": "Rome", "size": {"km2": 5}}, "at": {"x": [1]}}, {"id": 2, "properties": None, "at": None}]),
    (GEO, "flatten=yes", "features", [{"id": 1, "properties_name": "Rome", "properties_size_km2": 5, "at_x": [1]},
                                      {"id": 2, "properties_name": None, "properties_size_km2": None, "at_x": None}]),
    (GEO, "flatten=at", "features", [{"id": 1, "properties": {"name": "Rome", "size": {"km2": 5}}, "at_x": [1]}, {"id": 2, "properties": None, "at_x": None}]),
    ('[{"a": {"b": 1}, "e": {}}, {"a": 2}]', "flatten=yes", "", [{"a": None, "a_b": 1, "e": {}}, {"a": 2, "a_b": None, "e": None}]),
    (WRAPPED, "", "rows=data.items loads", [json.loads(WRAPPED)]),
    ('\n [ {"a": 1} ] ', "", "", [{"a": 1}]),
    ('\n {"a": 1}', "rows=*", "", [{"key": "a", "value": 1}]),
    (WRAPPED, "rows=data.items", "", [{"a": 1}, {"a": 2}]),
    (KEYED, "", "rows=* loads", [json.loads(KEYED)]),
    (KEYED, "rows=*", '"key_2"', [{"key": "ada", "age": 36, "key_2": None}, {"key": "bob", "age": 7, "key_2": "k"}]),
    ('{"n.o": {"ada": 1, "bob": 2}}', "rows=n.o", "", [{"key": "ada", "value": 1}, {"key": "bob", "value": 2}]),
]

# The file, the options, and words of the error.
REFUSED: list[tuple[str | bytes, str, str]] = [
    ('n,v\na,"6,718"\n', "", "can be read in more than one way"),
    ('n,v\na,"6,718"\nb,1.234\nc,8\n', "", "can be read in more than one way"),
    ("item,price\n1,2,50\n2,3,75\n", "", "row_names=yes"),
    ("id,name\n1,Ann,x\n2,Bo,y\n", "", "row_names=yes"),
    ("Report\na,1\nb,2\n", "", "skip=N"),
    ("x;y, z\na;u;1\nb;v;2\n", "", "line 2 has 3 fields"),
    ("name,age\nSmith, J,21\nDoe, A,30\n", "", "needs quotes"),
    ('"x","y"\n"a",1,2\n', "row_names=no", "line 2 has 3 fields"),
    ("a,b\n1,Erdoğan\n".encode("cp1254"), "", 'encoding=windows-1254 gives "Erdoğan"'),
    ("a,b\n1,Město\n".encode("cp1250"), "", 'encoding=windows-1250 gives "Město"'),
    (bytes([1, 0, 0, 0, 2, 0, 0, 0, 200, 3] * 50), "", "binary data"),
    (bytes([1, 0, 2, 0, 3, 0, 0, 0] * 50), "", "binary data"),
    ("a\n1\n", "century=19", "such as 1900"),
    ("a\n1\n", "numbers=b", "Check numbers=COLUMN"),
    (WRAPPED, "flatten=b", 'no key "b"'),
    (WRAPPED, "rows=data.rows", 'no array "data.rows"'),
    ('{"a": 1}\n{"a": nan}', "", "line 2 is not valid JSON: a value is expected"),
    ('{"a": 01}', "", "the number is malformed"),
    ('{"a": "\\ud800"}', "", "the escape is not that of a character"),
    ('{"a": ["\\u0000"]}', "", "which text cannot hold"),
    ('{"a": "x\ny"}', "", "a string has a line end"),
    ('{"a": 1 "b": 2}', "", "Correct the file"),
    ('// rows\n[{"a": 1}]', "", "Correct the file"),
    ("[id],name\n1,x\n", "", "add format=csv"),
    (json.dumps({f"k{n}": {"a": n} for n in range(2000)}), "", "rows=* loads a row for each"),
]


class ImportForms(ImportTest):
    def assert_note(self, note: str, told: str) -> None:
        """An empty note means that there must be none."""
        self.assertIn(note, told)
        self.assertTrue(note or not told, told)

    def test_encodings(self) -> None:
        tables = ["n,v\n" + "".join(f"1,{word}\n" for word in words.split()) for _, _, words in ENCODED]
        files = [(table.encode(case[0]), "") for table, case in zip(tables, ENCODED, strict=True)]
        for table, (_, name, words), (rows, told) in zip(tables, ENCODED, self.load_each(files, "select *"), strict=True):
            with self.subTest(words):
                self.assertEqual(rows, table, told)
                self.assertIn(f"is read as {name}:", told)

    def test_values(self) -> None:
        files = [(f"n\t{name}\n" + "".join(f"1\t{v}\n" for v in values.split("|")), f"header=yes {options}") for values, name, options, *_ in VALUES]
        results = self.load_each(files, "select pg_typeof(v), v from (select *", ") t (n, v)")
        for (values, _, options, kind, loaded, note), (rows, told) in zip(VALUES, results, strict=True):
            with self.subTest(values, options=options):
                self.assertEqual(self.fields(rows)[1:], [[kind, v] for v in (loaded or values).split("|")], told)
                self.assert_note(note, told)

    def test_tables(self) -> None:
        results = self.load_each([case[:2] for case in TABLES], "select row_to_json(t) from (select *", ") t")
        for (content, options, note, expected), (rows, told) in zip(TABLES, results, strict=True):
            with self.subTest(content, options=options):
                self.assertEqual([list(json.loads(row[0]).items()) for row in self.fields(rows)[1:]], [list(row.items()) for row in expected], told)
                self.assert_note(note, told)

    def test_refusals(self) -> None:
        for (_, _, cause), (rows, told) in zip(REFUSED, self.load_each([case[:2] for case in REFUSED], "select *"), strict=True):
            with self.subTest(cause):
                self.assertEqual(rows, "")
                self.assertIn(cause, told)

    def test_own_csv_comes_back(self) -> None:
        query = "select n, n = 1 as paid, 'f' as gender from generate_series(1, 2) n"
        name = self.write("own.csv", self.shell(self.write("first.csv", "a,b\n1,2\n"), "-q", "--csv", "-c", query).stdout)
        done = self.shell(name, "-qAtc", "select pg_typeof(paid), pg_typeof(gender) from own where paid")
        self.assertEqual((done.stdout, done.stderr), ("boolean|text\n", ""))

    def test_a_table_that_exists_has_numbers(self) -> None:
        name = self.write("more.csv", 'grade,phone,zip\n2-,912 345 678,="01234"\n')
        script = f"create table t (grade int, phone bigint, zip text);\n\\import {name} t\ntable t;"
        self.assertEqual(self.shell("db", "-qAt", given=script).stdout, "-2|912345678|01234\n")


if __name__ == "__main__":
    unittest.main()
