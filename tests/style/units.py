"""cmake/units.cmake puts each .ipp file into exactly one unit, and refuses lists that would not.

units.py CMAKE
"""

from __future__ import annotations

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

PROJECT = pathlib.Path(__file__).resolve().parents[2]
CMAKE = sys.argv.pop(1)


def includes(*files: str) -> str:
    return "".join(f"#include <phantomdb/{file}>\n" for file in files)


def generate(engine: list[str], sql: list[str], others: dict[str, str] | None = None) -> tuple[list[list[str]], str]:
    """Returns the files of each unit and the errors, for a library with these lists and these other contents of files."""
    contents = dict.fromkeys(engine + sql, "") | (others or {})
    contents |= {"phantomdb.ipp": includes(*engine), "sql.ipp": includes(*sql), "client.ipp": "", "crypto.ipp": "", "testing.ipp": ""}
    with tempfile.TemporaryDirectory() as root:
        for name, text in contents.items():
            path = pathlib.Path(root, "include/phantomdb", name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        shutil.copytree(PROJECT / "cmake", pathlib.Path(root, "cmake"))
        result = subprocess.run([CMAKE, "-Dgenerated_folder=units", "-P", "cmake/units.cmake"], cwd=root, capture_output=True, text=True)
        units = sorted(re.findall(r"<phantomdb/(.*)>", unit.read_text()) for unit in pathlib.Path(root).glob("units/*/*.cpp"))
    assert bool(result.returncode) == bool(result.stderr), result
    return units, " ".join(result.stderr.split())


class Units(unittest.TestCase):
    def test_a_folder_is_one_unit_in_each_library(self) -> None:
        found = generate(["one/a.ipp", "one/b.ipp", "one/two/c.ipp"], ["one/d.ipp"])
        self.assertEqual(found, ([["one/a.ipp", "one/b.ipp"], ["one/d.ipp"], ["one/two/c.ipp"]], ""))

    def test_nothing_joins_the_storage_engines(self) -> None:
        layers = [path.name for path in (PROJECT / "include/phantomdb").iterdir() if path.is_dir()]
        units, errors = generate([f"{layer}/a.ipp" for layer in layers], [])
        self.assertEqual(errors, "")
        self.assertIn(["storage/a.ipp"], units)

    def test_a_file_in_no_list_is_refused(self) -> None:
        self.assertIn("one/b.ipp is in no list", generate(["one/a.ipp"], [], {"one/b.ipp": ""})[1])

    def test_a_file_in_two_lists_is_refused(self) -> None:
        self.assertIn("one/a.ipp is listed twice", generate(["one/a.ipp"], ["one/a.ipp"])[1])

    def test_a_file_that_another_unit_includes_is_refused(self) -> None:
        errors = generate(["one/a.ipp", "two/b.ipp"], [], {"one/a.ipp": includes("two/b.ipp")})[1]
        self.assertIn("both must be in one unit", errors)


unittest.main()
