"""Writes archives, workbooks and SQLite databases for the tests of imports, with only the standard library."""

from __future__ import annotations

import contextlib
import io
import sqlite3
import struct
import zipfile
from collections.abc import Mapping, Sequence
from xml.sax.saxutils import escape, quoteattr

from programs import ShellTest

RELATIONSHIPS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
NAMESPACES = f'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="{RELATIONSHIPS}"'
# The number format of each cell style. A number is the ID of a built-in format.
STYLES: list[int | str] = [0, 14, 22, 21, 46, 10, "dd\\.mm\\.yyyy", "00000", '#,##0.00\\ "days";[Red]\\-0', "[$-409]h:mm AM/PM", "mmm"]


class Xml(str):
    """This is the XML of a cell, with `@` in the place of its reference."""


Cell = str | int | float | bool | None


def styled(number: float, style: int | str) -> Xml:
    return Xml(f'<c @ s="{STYLES.index(style)}"><v>{number}</v></c>')


def zipped(members: Mapping[str, str | bytes], method: int = zipfile.ZIP_DEFLATED) -> bytes:
    output = io.BytesIO()
    with zipfile.ZipFile(output, "w") as archive:
        for name, content in members.items():
            archive.writestr(zipfile.ZipInfo(name), content, method)
    return output.getvalue()


def zstd_frame(content: bytes, repeats: int = 0) -> bytes:
    """Stores `content` in raw blocks, followed by `repeats` blocks that each expand to 128 KB of line feeds."""
    size = 1 << 17
    blocks = [(0, len(content[at:at + size]), content[at:at + size]) for at in range(0, len(content), size)] + [(1, size, b"\n")] * repeats
    return b"\x28\xb5\x2f\xfd\x00\x38" + b"".join(
        struct.pack("<I", length << 3 | kind << 1 | (n == len(blocks) - 1))[:3] + data for n, (kind, length, data) in enumerate(blocks))


def cell_xml(value: Cell, reference: str, strings: list[str]) -> str:
    if isinstance(value, Xml):
        return value.replace("@", f'r="{reference}"', 1)
    if isinstance(value, str):
        strings.append(f"<t>{escape(value)}</t>")
        return f'<c r="{reference}" t="s"><v>{len(strings) - 1}</v></c>'
    if isinstance(value, bool):
        return f'<c r="{reference}" t="b"><v>{int(value)}</v></c>'
    return "" if value is None else f'<c r="{reference}"><v>{value!r}</v></c>'


def workbook_parts(sheets: Mapping[str, Sequence[Sequence[Cell]]], properties: str = "", first_string: str = "<t/>") -> dict[str, str]:
    """A sheet whose name begins with `hidden` is hidden."""
    parts, strings = {}, [first_string]
    links = [("styles", "styles.xml"), ("sharedStrings", "/xl/sharedStrings.xml")]
    entries = ""
    for name, rows in sheets.items():
        body = "".join(
            f'<row r="{number}">' + "".join(cell_xml(value, f"{chr(65 + c)}{number}", strings) for c, value in enumerate(row)) + "</row>"
            for number, row in enumerate(rows, 1) if row)
        parts[f"xl/worksheets/{len(links)}.xml"] = f"<worksheet {NAMESPACES}><sheetData>{body}</sheetData></worksheet>"
        entries += f'<sheet name={quoteattr(name)} state="{"hidden" if name.startswith("hidden") else "visible"}" r:id="r{len(links)}"/>'
        links.append(("worksheet", f"worksheets/{len(links)}.xml"))
    formats = "".join(f'<numFmt numFmtId="{164 + n}" formatCode={quoteattr(code)}/>' for n, code in enumerate(STYLES) if isinstance(code, str))
    styles = "".join(f'<xf numFmtId="{164 + n if isinstance(code, str) else code}"/>' for n, code in enumerate(STYLES))
    relationships = "".join(f'<Relationship Id="r{n}" Type="{RELATIONSHIPS}/{kind}" Target="{target}"/>' for n, (kind, target) in enumerate(links))
    return parts | {
        "xl/workbook.xml": f"<workbook {NAMESPACES}><workbookPr {properties}/><sheets>{entries}</sheets></workbook>",
        "xl/_rels/workbook.xml.rels": f"<Relationships>{relationships}</Relationships>",
        "xl/styles.xml": f'<styleSheet><numFmts>{formats}</numFmts><cellStyleXfs><xf numFmtId="14"/></cellStyleXfs><cellXfs>{styles}</cellXfs></styleSheet>',
        "xl/sharedStrings.xml": f"<sst {NAMESPACES}>" + "".join(f"<si>{string}</si>" for string in strings) + "</sst>",
    }


def workbook(*rows: Sequence[Cell]) -> bytes:
    return zipped(workbook_parts({"Sheet1": rows}))


def database(script: str) -> bytes:
    with contextlib.closing(sqlite3.connect(":memory:")) as connection:
        connection.executescript(script)
        return connection.serialize()


class ImportTest(ShellTest):
    def import_each(self, files: Sequence[tuple[bytes, str]], select: str = "select *") -> list[tuple[str, str]]:
        """Imports each content with its options in one shell, and returns its rows as CSV and its messages."""
        script = "set timezone = 'UTC';\n"
        for n, (content, options) in enumerate(files):
            script += f"\\import {self.write(f'file{n}', content)} t{n} {options}\n{select} from t{n};\n\\echo @@\n\\warn @@\n"
        done = self.shell(self.write("first.csv", "a,b\n1,2\n"), "-q", "--csv", given=script, status=None)
        self.assertIn(done.returncode, (0, 3), done.stderr[-3000:])
        return list(zip(done.stdout.split("@@\n"), done.stderr.split("@@\n"), strict=True))[:-1]

    def check_refusals(self, cases: Sequence[tuple[bytes, str, str]]) -> None:
        """Each case has a content, options and words of the error. None may leave a table."""
        for (_, _, cause), (rows, told) in zip(cases, self.import_each([case[:2] for case in cases]), strict=True):
            with self.subTest(cause):
                self.assertEqual(rows, "")
                self.assertIn(cause, told)
                self.assertIn("does not exist", told)
