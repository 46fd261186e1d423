"""Turns an error of the embedded engine into the exception that psycopg raises for the same error of a server."""

import re
import unicodedata
from itertools import accumulate

import psycopg
from psycopg import errors
from psycopg.pq import DiagnosticField as Field

_LINE_WIDTH = 60
_RIGHT_MARGIN = 10  # of columns that stay visible to the right of the position
_LINE_BREAK = re.compile(r"\r\n?|\n")


def error_from_fields(fields: dict[int, bytes], statement: bytes | None = None) -> psycopg.Error:
    """`fields` are keyed by the protocol's field codes. The message shows the error's position in `statement`."""
    texts = {code: value.decode(errors="replace") for code, value in fields.items()}
    lines = [texts[Field.MESSAGE_PRIMARY]]
    if statement is not None and Field.STATEMENT_POSITION in texts:
        lines += _excerpt(statement.decode(errors="replace"), int(texts[Field.STATEMENT_POSITION]) - 1)
    for label, code in ("DETAIL", Field.MESSAGE_DETAIL), ("HINT", Field.MESSAGE_HINT), ("CONTEXT", Field.CONTEXT):
        if code in texts:
            lines.append(f"{label}:  {texts[code]}")
    sqlstate = texts[Field.SQLSTATE]
    try:
        error_class = errors.lookup(sqlstate)
    except KeyError:
        error_class = errors.get_base_exception(sqlstate)
    info: dict[int, bytes | None] = {**fields, Field.SEVERITY_NONLOCALIZED: fields[Field.SEVERITY]}
    return error_class("\n".join(lines).strip(), info=info)


def _excerpt(statement: str, position: int) -> list[str]:
    """Returns the line that contains `position`, shortened as libpq shortens it, and a line with a caret."""
    if position > len(statement):
        return []
    breaks = list(_LINE_BREAK.finditer(statement, 0, position))
    line_start = breaks[-1].end() if breaks else 0
    line = _LINE_BREAK.split(statement[line_start:], maxsplit=1)[0].replace("\t", " ")
    position -= line_start
    offsets = [0, *accumulate(2 if unicodedata.east_asian_width(character) in "WF" else 1 for character in line)]

    start, end = 0, len(line)
    if offsets[end] > _LINE_WIDTH:
        last_column = max(_LINE_WIDTH, offsets[position] + _RIGHT_MARGIN)
        while offsets[end] > last_column:
            end -= 1
        while offsets[end] - offsets[start] > _LINE_WIDTH:
            start += 1
    prefix = f"LINE {len(breaks) + 1}: {'...' if start else ''}"
    return [
        f"{prefix}{line[start:end]}{'...' if end < len(line) else ''}",
        " " * (len(prefix) + offsets[position] - offsets[start]) + "^",
    ]
