"""A sheet of an xlsx workbook becomes the table that its values would give in a clean CSV file."""

from __future__ import annotations

import unittest

from sample_files import Cell, ImportTest, Xml, styled, workbook, workbook_parts, zipped

TIMESTAMP, TIME = "timestamp without time zone", "time without time zone"
# The cells of a column, its type, its values, and words of a note.
COLUMNS: list[tuple[list[Cell], str, str, str]] = [
    ([1, -20, 9007199254740993], "bigint", "1|-20|9007199254740993", ""),
    ([0.1 + 0.2, 1.1 * 3, -1e-7, 1.234, 2.0, 1e20], "numeric", "0.3|3.3|-0.0000001|1.234|2|100000000000000000000", ""),
    ([1e300, 1.5e-300], "double precision", "1e+300|1.5e-300", "double precision"),
    ([styled(0.055, 10), styled(2.345, '#,##0.00\\ "days";[Red]\\-0')], "numeric", "0.055|2.345", ""),
    ([styled(1234, "00000"), styled(10115, "00000")], "text", "01234|10115", "stays text"),
    (["01234", "10115"], "text", "01234|10115", ""),
    (["20095", "10115"], "text", "20095|10115", 'cell B3 holds "10115" as text'),
    ([5, "12345"], "text", "5|12345", "cell B3"),
    ([styled(45322, 14), styled(59, "dd\\.mm\\.yyyy"), styled(61, "mmm"), styled(1, 14)], "date", "2024-01-31|1900-02-28|1900-03-01|1900-01-01", ""),
    ([styled(60, 14), styled(61, 14)], "text", "1900-02-29|1900-03-01", "stays text"),
    ([styled(45322, 22), styled(45322.572916666664, 22), styled(45322.99999999999, 22)], TIMESTAMP, "2024-01-31 00:00:00|2024-01-31 13:45:00|2024-02-01 00:00:00", ""),
    ([styled(45322.5, 14), Xml('<c @ t="d"><v>2024-01-31T10:00:00</v></c>')], TIMESTAMP, "2024-01-31 12:00:00|2024-01-31 10:00:00", ""),
    ([styled(0.5, 21), styled(0.25 + 1.5 / 86400, "[$-409]h:mm AM/PM"), styled(0, 21)], TIME, "12:00:00|06:00:01.5|00:00:00", ""),
    ([styled(1.5, 46), styled(-2, 46)], "text", "36:00:00|-48:00:00", ""),
    ([True, None, False], "boolean", "t||f", ""),
    ([1, Xml('<c @ t="e"><f>1/0</f><v>#DIV/0!</v></c>')], "bigint", "1|", '"#DIV/0!" in row 3 is read as NULL'),
    ([Xml("<c @><f>1+1</f><v>2</v></c>"), Xml("<c @><f>A1</f><v/></c>")], "bigint", "2|", "without a stored result are read as NULL: 1, first in cell B3"),
    ([Xml('<c @ t="str"><f>x</f><v>a&amp;b</v></c>'), Xml('<c @ t="str"><f>""</f><v/></c>')], "text", "a&b|", ""),
    ([Xml('<c @ t="inlineStr"><is><r><t>Gr</t></r><r><rPr><b/></rPr><t>öße</t></r></is></c>')], "text", "Größe", ""),
    (["a_x0041_", "_x005F_x0041_", "_xD83D__xDE00_", "_x0000_", "_xy", " b ", "\\N"], "text", "aA|_x0041_|😀|_x0000_|_xy| b |\\N", "null=\\N"),
]
PEOPLE: list[list[Cell]] = [["ID", "Full Name", "Sum"], [1, "Ada", 2.5], [2, 'B "o",|\nx', 4]]
CLEAN = 'id,full_name,sum\n1,Ada,2.5\n2,"B ""o"",|\nx",4\n'


def with_sheet(body: str, prolog: str = "") -> bytes:
    return zipped(workbook_parts({"S": []}) | {"xl/worksheets/2.xml": f'{prolog}<x:worksheet xmlns:x="x"><x:sheetData>{body}</x:sheetData></x:worksheet>'})


class Workbooks(ImportTest):
    def test_values(self) -> None:
        files = [(workbook(["n", "v"], *([n, cell] for n, cell in enumerate(case[0]))), "") for case in COLUMNS]
        for (_, kind, values, note), (rows, told) in zip(COLUMNS, self.import_each(files, "select pg_typeof(v), v"), strict=True):
            with self.subTest(values):
                self.assertEqual(rows.replace('"', "").splitlines()[1:], [f"{kind},{value}" for value in values.split("|")], told)
                self.assertIn(note, told)
                self.assertTrue(note or not told, told)

    def test_layouts(self) -> None:
        header, ada, bo = PEOPLE
        cases = [
            (workbook(*PEOPLE), "", ""),
            (workbook([], [], *([None, row[0], None, *row[1:]] for row in PEOPLE)), "", ""),
            (workbook(["Report\nof", None], ["2024"], [], *PEOPLE), "", "above row 4 is skipped as a title"),
            (workbook(["a", "b", "c", "d"], *PEOPLE), "skip=1", ""),
            (workbook(header, ada, [], bo), "", "empty rows"),
            (workbook(*PEOPLE, [None, "Total", 6.5]), "", "row 4 is skipped as the total"),
            (workbook(*PEOPLE), "decimal=comma", "is read as 2.5"),
        ]
        for (_, _, note), (rows, told) in zip(cases, self.import_each([case[:2] for case in cases]), strict=True):
            with self.subTest(note):
                self.assertEqual(rows, CLEAN, told)
                self.assertIn(note, told)
                self.assertTrue(note or not told, told)

    def test_forms_of_other_programs(self) -> None:
        guide = "<r><t>東</t></r><r><t>京</t></r><rPh><t>とう</t></rPh><rPh><r><t>きょう</t></r></rPh>"
        files = [
            zipped(workbook_parts({"S": [["day"], [styled(0, 14)], [styled(43860, 14)]]}, 'date1904="true"')),
            zipped(workbook_parts({"S": [["city", "n"], [Xml('<c @ t="s"><v>0</v></c>'), 1]]}, first_string=guide)),
            with_sheet('<x:row><x:c t="str"><x:v>a</x:v></x:c><x:c t="str"><x:v>b</x:v></x:c></x:row><x:row><x:c/><x:c><x:v> 1E+2 </x:v></x:c></x:row>'),
            workbook(["name", "2019", "2020"], ["Ada", 5, 6]),
        ]
        self.assertEqual([rows for rows, _ in self.import_each([(content, "") for content in files])],
                         ["day\n1904-01-01\n2024-01-31\n", "city,n\n東京,1\n", "a,b\n,100\n", "name,2019,2020\nAda,5,6\n"])

    def test_numbers_stored_as_text(self) -> None:
        content = workbook(["a", "b"], ["12", "34"])
        self.assertEqual(self.import_each([(content, "numbers=b")], "select pg_typeof(a) a, pg_typeof(b) b"), [("a,b\ntext,bigint\n", "")])

    def test_sheets(self) -> None:
        sheets: dict[str, list[list[Cell]]] = {"hidden": [["n"], [0]], "Empty": [], "My Sales": [["n"], [1]], "3": [["n"], [2]]}
        content = zipped(workbook_parts(sheets))
        results = self.import_each([(content, option) for option in ("", "sheet=1", "sheet=3", "sheet=4", "'sheet=my sales'")], "select n")
        self.assertEqual([rows for rows, _ in results], ["n\n1\n", "n\n0\n", "n\n2\n", "n\n2\n", "n\n1\n"])
        self.assertIn('only the sheet "My Sales" is imported, not "hidden", "Empty", "3"', results[0][1])
        done = self.shell(self.write("book.xlsx", content), "sheet=*", "-Atc", 'table my_sales union all table "3"')
        self.assertEqual(done.stdout, "1\n2\n")
        self.assertIn('book.xlsx/My Sales: Excel workbook, sheet "My Sales", header in row 1', done.stderr)

    def test_existing_table_and_several_files(self) -> None:
        self.write("a.xlsx", workbook(["ID", "Note"], [1, "x\ny"], ["2", "z"]))
        self.write("b.xlsx", workbook(["ID", "Note"], [3, "x\ny"], [], [1, "z"]))
        self.write("c.csv", "id,day\n2.5,2024-01-31\n")
        done = self.shell("db", "-qAt", given="create table t (id int primary key, note text);\n\\import a.xlsx t\n\\import b.xlsx t\nselect sum(id) from t;", status=3)
        self.assertEqual(done.stdout, "3\n")
        self.assertIn("b.xlsx, row 4", done.stderr)
        self.assertEqual(self.shell("b.xlsx", "c.csv", "--table", "t", "-Atc", "select sum(id), max(day) from t").stdout, "6.5|2024-01-31\n")

    def test_refusals(self) -> None:
        parts = workbook_parts({"S": PEOPLE})
        repeated = zipped(workbook_parts({"S": [[Xml('<c @ t="s"><v>0</v></c>')]] * 100}, first_string=f"<t>{'x' * 30_000}</t>"))
        self.check_refusals([
            (workbook(*PEOPLE)[:-40], "", "truncated or damaged"), (workbook(), "", "no visible sheet with values"),
            (workbook(*PEOPLE), "sheet=2", 'It has "Sheet1"'), (repeated, "max_size=1MB", "unpacks to more than 1 MB"),
            (workbook(["a", "b"], ["x\ny", None], [1, "01/02/2024"]), "", '"01/02/2024" in row 3 can be read in more than one way'),
            (with_sheet('<row><c t="str"><v>&e;</v></c></row>', '<!DOCTYPE x [<!ENTITY e "text">]>'), "", "document type declaration"),
            (with_sheet("<row><c><v>1</v></row>"), "", "mismatched tag"), (with_sheet("<a>" * 200 + "</a>" * 200), "", "nested too deeply"),
            (with_sheet('<row><c t="s"><v>7</v></c></row>'), "", "a text that is missing"), (with_sheet('<row r="2"/><row r="1"/>'), "", "out of order"),
            (with_sheet('<row><c r="ZZZZZZZZ1"/></row>'), "", "too many columns"),
            (with_sheet('<row><c r="A1"><v>1</v></c><c r="A1"><v>2</v></c></row>'), "", "the cell A1 twice"),
            (zipped({name: part for name, part in parts.items() if name != "xl/styles.xml"}), "", '"xl/styles.xml" is missing'),
        ])


if __name__ == "__main__":
    unittest.main()
