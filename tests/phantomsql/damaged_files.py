"""Randomly damaged archives, workbooks and databases load or get an error, and never end the shell.

PHANTOMDB_IMPORT_MUTATIONS sets the number of files, and PHANTOMDB_IMPORT_SEED the first seed.
"""

from __future__ import annotations

import gzip
import os
import random
import re
import unittest

from sample_files import Cell, ImportTest, Xml, database, styled, workbook_parts, zipped, zstd_frame

TABLE = b"id,name\n" + b"".join(b"%d,name %d\n" % (n, n * n) for n in range(50))
ROWS: list[list[Cell]] = [["Title"], [], ["id", "day", "text", "zip"], *(
    [n / 3, styled(45000.25 + n, 22), Xml('<c @ t="inlineStr"><is><r><t>a_x000A_</t></r></is></c>'), styled(n, "00000"), True, "12"] for n in range(4))]
PARTS = workbook_parts({"One": ROWS, "Two": ROWS[2:]})
DATABASE = database("""
    pragma page_size = 512; create table t (id integer primary key, day date, v numeric, j json, b blob default x'00'); create index i on t (v);
    with recursive r (n) as (select 1 union all select n + 1 from r limit 40) insert into t select n, '2024-01-31', n / 3.0, '[1]', zeroblob(n * n / 2) from r""")
WORDS = ["", "0", "-1", "4294967295", "1048576", "1e308", "1e-320", "nan", "XFD9", "s", "b", "d", "str", "[h", "_x", "../..", "/", "c", "row", "v", "si", "é"]


def damage_bytes(content: bytes, chance: random.Random) -> bytes:
    result = bytearray(content)
    for _ in range(chance.randint(1, 4)):
        result[chance.randrange(len(result))] = chance.choice((0, 1, 0x7F, 0xFF, chance.randrange(256)))
    return bytes(result[:chance.randrange(len(result))] if chance.random() < 0.1 else result)


def damage_xml(text: str, chance: random.Random) -> str:
    """Replaces values or moves elements, so that most results are still well-formed."""
    for _ in range(chance.randint(1, 3)):
        if chance.random() < 0.7:
            place = chance.choice(list(re.finditer(r'(?<==")[^"]*(?=")|(?<=>)[^<]+(?=<)', text)))
            text = text[:place.start()] + chance.choice(WORDS) + text[place.end():]
        else:
            element = chance.choice(list(re.finditer(r"<(\w+)[^>]*/>|<(c|v|row|si|t|sheets)\b.*?</\2>", text)))
            at = chance.choice(list(re.finditer(">", text))).end()
            text = text[:at] + element[0] + text[at:]
    return text


def damaged_file(seed: int) -> bytes:
    chance = random.Random(seed)
    if seed % 2 == 0:
        name = chance.choice([*PARTS, *["xl/worksheets/2.xml"] * 4])
        return zipped(PARTS | {name: damage_xml(PARTS[name], chance)})
    if seed % 4 == 1:
        content = damage_bytes(DATABASE, chance)
        return gzip.compress(content) if chance.random() < 0.5 else content
    return damage_bytes(chance.choice([gzip.compress(TABLE, mtime=0), zstd_frame(TABLE, 1), zipped({"a.csv": TABLE, "b.csv": TABLE}), zipped(PARTS)]), chance)


class DamagedFiles(ImportTest):
    def test_mutations(self) -> None:
        first, count = int(os.environ.get("PHANTOMDB_IMPORT_SEED", "0")), int(os.environ.get("PHANTOMDB_IMPORT_MUTATIONS", "300"))
        for start in range(first, first + count, 300):
            with self.subTest(first_seed=start):
                results = self.import_each([(damaged_file(seed), "") for seed in range(start, start + 300)], "select count(*)")
                self.assertEqual(len(results), 300)
                loaded = sum(bool(rows) for rows, _ in results)
                self.assertTrue(30 < loaded < 270, loaded)


if __name__ == "__main__":
    unittest.main()
