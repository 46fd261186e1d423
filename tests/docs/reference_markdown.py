"""Formats the Markdown of the generated reference pages."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Sequence


def code(text: str) -> str:
    return f"`{text}`"


def code_list(names: Iterable[str]) -> str:
    return ", ".join(map(code, names))


def paragraph(text: str, indent: str = "") -> str:
    return textwrap.fill(text, 120, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)


def escaped(text: str) -> str:
    """Keeps a program's plain text from being read as Markdown or HTML, and sets its flags as code."""
    pieces = re.split(r"(`[^`]*`|(?<![\w-])--[a-z][a-z-]*|\\[a-z]+)", text)
    for index, piece in enumerate(pieces):
        if index % 2 == 0:
            pieces[index] = re.sub(r"[\\*<$]", r"\\\g<0>", piece)
        elif not piece.startswith("`"):
            pieces[index] = code(piece)
    return "".join(pieces)


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    def line(cells: Sequence[str]) -> str:
        return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"

    return "\n".join([line(header), "|" + "---|" * len(header), *map(line, rows)])
