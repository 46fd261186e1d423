"""What the screen shows, according to a terminal emulator."""

from __future__ import annotations

import os
import random
import select
import unittest

import oracles
from programs import TerminalTest

oracles.install()

import pyte  # noqa: E402

PROMPT = "postgres=>"
KEYS = ["select ", "'", '"', "-- ", "/* ", "*/ ", "12.5 ", "from ", "x", " ", "字字", "ä", "a_long_name_of_a_column ", "\x1b[200~a\n\tb\x1b[201~",
        "\x02", "\x02" * 7, "\x06", "\x06" * 7, "\x01", "\x05", "\x7f", "\x17", "\x1b[1;5D"]


class Colors(TerminalTest):
    def open(self, *arguments: str, **environment: str) -> None:
        self.screen = pyte.Screen(80, 24)
        self.stream = pyte.ByteStream(self.screen)
        self.output = b""
        self.launch(self.write("t.csv", "a,b\n1,2\n"), "-q", *arguments, **{"TERM": "xterm"} | environment)
        self.press("", PROMPT)

    def read_more(self) -> None:
        self.assertTrue(select.select([self.terminal], [], [], 60)[0], "\n".join(self.lines()))
        shown = os.read(self.terminal, 65536)
        self.output += shown
        self.stream.feed(shown)

    def press(self, keys: str, until: str) -> None:
        """Types, and waits until the screen ends with this text."""
        os.write(self.terminal, keys.encode())
        while not "\n".join(line.rstrip() for line in self.lines()).rstrip().endswith(until):
            self.read_more()

    def settle(self, keys: str, until: bytes) -> None:
        """Types, and then a key that only rings the bell. Waits for the bell, and for `until` behind it."""
        self.output = b""
        os.write(self.terminal, keys.encode() + b"\x1e")
        while b"\a" not in self.output or not self.output.endswith(until):
            self.read_more()

    def lines(self) -> list[str]:
        return ["".join(self.screen.buffer[row][column].data for column in range(80)) for row in range(24)]

    def color_of(self, text: str) -> str:
        row = max(n for n, line in enumerate(self.lines()) if text in line)
        start = self.lines()[row].index(text)
        cells = [self.screen.buffer[row][start + n] for n in range(len(text))]
        return "/".join(sorted({cell.fg + (" bold" if cell.bold else "") for cell in cells}))

    def test_sql_results_and_errors(self) -> None:
        self.open()
        self.press("select 1.5 + a as \"N\", 'two\n", "postgres'>")
        self.press("lines' as text_column from t;\n", "(1 row)\n\n" + PROMPT)
        self.press("select oops;\n", "^\n" + PROMPT)
        self.settle("\\d from", b"\x1b8")
        expected = {"postgres'>": "default bold", "1.5": "cyan", '"N"': "magenta", "'two": "green", "lines'": "green", " + a ": "default",
                    "text_column from": "blue bold/default", "2.5": "cyan", "text_column": "default bold", "ERROR:": "red bold",
                    "\\d": "default bold", " from": "default"}
        self.assertEqual({text: self.color_of(text) for text in expected}, expected)

    def test_ways_to_turn_them_off(self) -> None:
        self.write("off", "\\pset color off")
        for arguments, environment in (([], {"NO_COLOR": "1"}), ([], {"TERM": "dumb"}), (["--no-color"], {}), ([], {"PHANTOMSQL_RC": "off"})):
            self.open(*arguments, **environment)
            self.press("select 1; select oops;\n", "^\n" + PROMPT)
            self.assertNotRegex(self.output, rb"\x1b\[[0-9;]*m")

    def test_files_pipes_and_other_pagers_get_none(self) -> None:
        self.open(PAGER="tee paged")
        self.press("select 1 \\g out.txt \\g |cat > piped\nselect generate_series(1, 30);\n", "(30 rows)\n\n" + PROMPT)
        self.environment["TERM"] = "xterm"
        done = self.shell("db", "-c", "select 1; select oops", status=3)
        for text in (self.read("out.txt"), self.read("piped"), self.read("paged"), done.stdout + done.stderr):
            self.assertIn("1\n", text)
            self.assertNotIn("\x1b", text)

    def test_colors_change_neither_text_nor_cursor(self) -> None:
        generator = random.Random(int(os.environ.get("PHANTOMDB_SEED", "1")))
        keys = [generator.choice(KEYS) for _ in range(200)]
        screens = []
        for environment, end in (({"NO_COLOR": "1"}, b"\a"), ({}, b"\x1b8")):
            self.open(**environment)
            self.press("\\! seq 30\n", "30\n" + PROMPT)  # At the bottom of the screen, a new row scrolls it.
            screens.append([])
            for key in keys:
                self.settle("x" + key, end)
                screens[-1].append((self.lines(), self.screen.cursor.x, self.screen.cursor.y))
        for plain, colored in zip(*screens, strict=True):
            self.assertEqual(plain, colored)


if __name__ == "__main__":
    unittest.main()
