"""The fast paths of an import agree with the general ones, and its parsers with Python's, on random files.

PHANTOMDB_IMPORT_FILES sets the number of files in each test, and PHANTOMDB_IMPORT_SEED their seed.
"""

from __future__ import annotations

import csv
import io
import json
import os
import random
import re
import unittest
from collections.abc import Callable

from programs import ImportTest

FILES = int(os.environ.get("PHANTOMDB_IMPORT_FILES", "150"))
CHANCE = random.Random(int(os.environ.get("PHANTOMDB_IMPORT_SEED", "1")))
pick = CHANCE.choice


def digits(*counts: int) -> str:
    return "".join(CHANCE.choices("00123456789", k=pick(counts)))


def integer() -> str:
    return pick(("", "", "-")) + str(int(digits(1, 2, 3, 4, 5, 5, 8, 18, 19)))


def date() -> str:
    return f"{pick((1, 1900, 2000, 2023, 2024, 9999)):04}-{CHANCE.randint(1, 12):02}-{pick((1, 12, 13, 28)):02}"


def time() -> str:
    return f"{CHANCE.randint(0, 23):02}:{pick((0, 59)):02}:{pick((0, 58)):02}" + pick(("", "", "." + digits(1, 3, 6, 7, 9, 10)))


# Each function returns values of one kind, and the last returns values just outside the kinds.
KINDS: list[Callable[[], str]] = [
    integer,
    lambda: str(CHANCE.randint(19_990, 60_010)),
    lambda: f"{integer()}.{digits(1, 2, 3, 4, 17, 18)}",
    lambda: f"{CHANCE.randint(0, 1100)}.{digits(3)}",
    lambda: f"{CHANCE.randint(1, 99)}.{pick(('0', '000', '50'))}",
    date,
    time,
    lambda: date() + pick(" T") + time(),
    lambda: date() + pick(" T") + time() + pick(("Z", "+02", "-15:59", "+05:30")),
    lambda: pick(("t", "f", "true", "false", "no")),
    lambda: pick(("007", "-0", "1.", ".5", "1,5", "1,234", "(2)", "$5", "1e5", "n/a", "NULL", "-", "x", "2023-02-29", "2024-02-29", "0000-01-01",
                  "2024-13-01", "24:00:00", "10:60:00", "10:00:00Z", "2024-01-01 10:00:00+16", "20240131", "2024-01-0x", "1:345:78")),
]
TYPES = ("integer", "bigint", "numeric(30,2)", "double precision", "date", "timestamp(3)", "timestamptz", "boolean")


def column() -> list[str]:
    kinds = CHANCE.sample(KINDS, pick((1, 1, 2, 2, 3)))
    return [kind() for kind in CHANCE.choices(kinds, [pick((1, 10, 50)) for _ in kinds], k=pick((2, 10, 80)))]


def text() -> str:
    """Its length varies around the 16 bytes that are scanned at once."""
    letters = pick(("abc", "abc ,;", 'ab"', 'abcdefgh,"\\\t\n ß€😀'))
    return "".join(CHANCE.choices(letters, k=pick((0, 1, 5, 14, 15, 16, 17, 31, 33, 70))))


def json_value(depth: int) -> object:
    if depth and CHANCE.random() < 0.5:
        items = [json_value(depth - 1) for _ in range(CHANCE.randint(0, 3))]
        return pick((items, {text(): item for item in items}))
    return pick((None, True, CHANCE.randint(-999, 999), CHANCE.random(), text(), text() + "\r\b\x7f/"))


class FastPaths(ImportTest):
    def test_shapes_agree_with_the_general_reading(self) -> None:
        """A blank within the quotes keeps a value from having a shape, and changes nothing else in a typed column."""
        columns = [(column(), pick((None, None, pick(TYPES))), pick(";,\t"), pick(("", "", "decimal=comma", "dates=mdy"))) for _ in range(FILES)]
        outputs = []
        for blank in ("", " "):
            script = "set timezone = 'UTC';\n"
            for n, (values, kind, separator, options) in enumerate(columns):
                self.write(f"{n}.csv", f"n{separator}day\n" + "".join(f'1{separator}"{blank}{value}"\n' for value in values))
                script += f"create table t{n} (n int, day {kind});\n" if kind else ""
                script += f"\\import {n}.csv t{n} header=yes {options}\nselect pg_typeof(day), trim(day::text) from t{n};\n\\echo @@\n\\warn @@\n"
            done = self.shell(self.write("first.csv", "a,b\n1,2\n"), "-qAt", given=script, status=None)
            # COPY's own errors cite the text that it has got, which may be normalized or not.
            told = re.sub(r'(ERROR: +(?:invalid input|value "|date/time|time zone)|CONTEXT:).*', r"\1", done.stderr)
            outputs.append(list(zip(done.stdout.split("@@\n"), told.split("@@\n"), strict=True))[:-1])
        for case, fast, general in zip(columns, *outputs, strict=True):
            self.assertEqual(fast, general, case)
        self.assertGreater(len({rows.split("|")[0] for rows, _ in outputs[0]}), 8)

    def test_read_csv_agrees_with_an_import(self) -> None:
        script = "set timezone = 'UTC';\n"
        for n in range(FILES):
            self.write(f"{n}.csv", "n,v\n" + "".join(f'1,"{value}"\n' for value in column()))
            script += f"\\import {n}.csv t{n}\nselect v from t{n};\n\\echo ==\nselect v from read_csv('{n}.csv');\n\\echo @@\n"
        done = self.shell(self.write("first.csv", "a,b\n1,2\n"), "-qAt", given=script, status=None)
        pairs = [output.split("==\n") for output in done.stdout.split("@@\n")[:-1]]
        for imported, read in pairs:
            self.assertEqual(imported, read)
        self.assertGreater(sum(bool(read) for _, read in pairs), FILES * 0.8)

    def test_csv_agrees_with_python(self) -> None:
        tables, files = [], []
        for _ in range(FILES):
            rows = [["x", text(), text()] for _ in range(CHANCE.randint(1, 6))]
            quoting, separator, end = pick((csv.QUOTE_ALL, csv.QUOTE_MINIMAL)), pick(",;|"), pick(("\n", "\r\n"))
            if quoting == csv.QUOTE_MINIMAL:  # Blanks around an unquoted value are dropped.
                rows = [[value.strip() for value in row] for row in rows]
            file = io.StringIO()
            csv.writer(file, delimiter=separator, quoting=quoting, lineterminator=end).writerows([["a", "b", "c"], *rows])
            tables.append(rows)
            files.append((pick((file.getvalue(), file.getvalue().removesuffix(end))), f"header=yes separator={separator}"))
        for rows, (loaded, told) in zip(tables, self.load_each(files, "select *"), strict=True):
            self.assertEqual(self.fields(loaded)[1:], rows, told)

    def test_json_agrees_with_python(self) -> None:
        """Half of the files are damaged, and must be refused if Python refuses them."""
        files = []
        for _ in range(FILES):
            rows = [{"v": [json_value(2)], "s": "x" + text()} for _ in range(CHANCE.randint(1, 3))]
            content = json.dumps(rows, ensure_ascii=pick((True, False)), indent=pick((None, 1)))
            if CHANCE.random() < 0.5:
                at = CHANCE.randrange(1, len(content))
                content = content[:at] + pick(("", *'"\\,:]}0-.e\n')) + content[at + pick((0, 1)):]
            files.append(pick(("", " ", "\r\n")) + content + pick(("", "\n")))
        results = self.load_each([(content, "") for content in files], "select row_to_json(t) from (select *", ") t")
        for content, (loaded, told) in zip(files, results, strict=True):
            try:
                expected = json.loads(content)
                json.dumps(expected, ensure_ascii=False).encode()  # This fails for half a surrogate pair.
            except ValueError as problem:
                if "Extra data" not in str(problem):  # The rest may be further values, as in JSON Lines.
                    self.assertIn("is not valid JSON", told, content)
                continue
            if all(list(row) == ["v", "s"] for row in expected) and "overflows" not in told:
                # jsonb writes all digits of 1e5000, which Python reads only as a float.
                self.assertEqual([json.loads(row[0], parse_int=float) for row in self.fields(loaded)[1:]], expected, told)


if __name__ == "__main__":
    unittest.main()
