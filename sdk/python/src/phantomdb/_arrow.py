"""Converts a server's result from PostgreSQL's text format to an Arrow table.

The engine converts its own results by the same rules, in tools/libphantomdb/arrow_column.cpp. Change both together.
"""

import re
from collections.abc import Callable
from datetime import date
from itertools import accumulate
from typing import Any

import pyarrow
from psycopg import NotSupportedError, errors, postgres, pq
from psycopg.adapt import Transformer
from psycopg.pq.abc import PGresult

from ._adapters import default_adapters
from ._diagnostics import error_from_fields

Texts = list[str | None]

_NUMBERS = {
    "int2": pyarrow.int16(),
    "int4": pyarrow.int32(),
    "int8": pyarrow.int64(),
    "oid": pyarrow.uint32(),
    "float4": pyarrow.float32(),
    "float8": pyarrow.float64(),
}
_TEMPORAL = {
    "date": pyarrow.date32(),
    "timestamp": pyarrow.timestamp("us"),
    "timestamptz": pyarrow.timestamp("us", "UTC"),
}
_STRINGS = ("text", "varchar", "bpchar", "name", "uuid", "json", "jsonb")
_LIST_ELEMENTS = {*_NUMBERS, *_TEMPORAL, *_STRINGS, "bool", "bytea", "numeric", "time", "interval"}

_DECIMAL_DIGITS = 38
_MICROSECONDS_PER_DAY = 86_400_000_000
_DAYS_PER_400_YEARS = 146_097
_CLOCK = r"(?P<hours>\d+):(?P<minutes>\d\d):(?P<seconds>\d\d)(?:\.(?P<fraction>\d+))?"
_TIME = re.compile(_CLOCK)
_TIMESTAMP = re.compile(
    rf"(?P<year>\d{{4,}})-(?P<month>\d\d)-(?P<day>\d\d)(?: {_CLOCK}(?:(?P<sign>[-+])(?P<offset>[\d:]+))?)?(?P<bc> BC)?"
)
_INTERVAL = re.compile(
    r"(?:(?P<years>[-+]?\d+) years? ?)?(?:(?P<months>[-+]?\d+) mons? ?)?(?:(?P<days>[-+]?\d+) days? ?)?"
    rf"(?:(?P<sign>[-+])?{_CLOCK})?"
)


class _Unrepresentable(Exception):
    """Its argument is the class of the error for the user."""


def table_of(result: PGresult, names: list[str], encoding: str) -> Any:
    if any(result.fformat(column) != pq.Format.TEXT for column in range(result.nfields)):
        raise NotSupportedError("a data frame cannot be made from a binary cursor")
    rows, get = range(result.ntuples), result.get_value
    arrays = []
    for column, name in enumerate(names):
        try:
            texts = [None if (text := get(row, column)) is None else text.decode(encoding) for row in rows]
            arrays.append(_column(texts, result.ftype(column), result.fmod(column)))
        except _Unrepresentable as error:
            fields = {
                pq.DiagnosticField.SEVERITY: "ERROR",
                pq.DiagnosticField.SQLSTATE: error.args[0].sqlstate,
                pq.DiagnosticField.MESSAGE_PRIMARY: f'column "{name}" has a value that its Arrow type cannot hold',
                pq.DiagnosticField.MESSAGE_HINT: "Cast the column to another type, such as text.",
            }
            raise error_from_fields({code: text.encode() for code, text in fields.items()}) from None
    if not arrays:  # A table without columns keeps its number of rows only if they were dropped.
        return pyarrow.table([pyarrow.nulls(len(rows))], names=[""]).select([])
    return pyarrow.Table.from_arrays(arrays, names=names)


def _column(texts: Texts, oid: int, modifier: int) -> Any:
    info = postgres.types.get(oid)
    if info is None or info.name not in _LIST_ELEMENTS:
        return _scalars(texts, "text", -1)
    return _scalars(texts, info.name, modifier) if oid == info.oid else _lists(texts, info.name, modifier)


def _loader(oid: int) -> Callable[[str], Any]:
    load = Transformer(default_adapters()).get_loader(oid, pq.Format.TEXT).load
    return lambda text: load(text.encode())


def _lists(texts: Texts, element_type: str, modifier: int) -> Any:
    split = _loader(postgres.types["text"].array_oid)
    lists = [[] if text is None else split(text) for text in texts]
    elements = [element for items in lists for element in items]
    if any(isinstance(element, list) for element in elements):
        raise _Unrepresentable(errors.ArraySubscriptError)
    offsets = pyarrow.array([0, *accumulate(map(len, lists))], pyarrow.int64())
    is_null = pyarrow.array([text is None for text in texts], pyarrow.bool_())
    return pyarrow.LargeListArray.from_arrays(offsets, _scalars(elements, element_type, modifier), mask=is_null)


def _scalars(texts: Texts, type_name: str, modifier: int) -> Any:
    def convert(parse: Callable[[str], object], arrow_type: Any) -> Any:
        return pyarrow.array([None if text is None else parse(text) for text in texts], arrow_type)

    if type_name == "bool":
        return convert("t".__eq__, pyarrow.bool_())
    if type_name == "bytea":
        return convert(_loader(postgres.types["bytea"].oid), pyarrow.large_binary())
    if type_name == "time":
        return convert(_time, pyarrow.time64("us"))
    if type_name == "interval":
        return convert(_interval, pyarrow.duration("us"))
    strings = pyarrow.array(texts, pyarrow.large_string())
    if type_name == "numeric":
        return strings.cast(_decimal_type([text for text in texts if text is not None], modifier))
    if type_name in _TEMPORAL:
        try:
            return strings.cast(_TEMPORAL[type_name])
        except pyarrow.ArrowInvalid:  # Arrow reads only the years 1 to 9999, and offsets without seconds.
            return convert(_date if type_name == "date" else _timestamp, _TEMPORAL[type_name])
    return strings.cast(_NUMBERS[type_name]) if type_name in _NUMBERS else strings


def _decimal_type(texts: list[str], modifier: int) -> Any:
    """Returns the declared precision and scale if decimal128 has them, and otherwise the largest scale in `texts`."""
    if not all(text[-1].isdigit() for text in texts):  # NaN and the infinities
        raise _Unrepresentable(errors.NumericValueOutOfRange)
    precision, scale = divmod(modifier - 4, 1 << 16)
    if modifier >= 0 and scale <= precision <= _DECIMAL_DIGITS:
        return pyarrow.decimal128(precision, scale)
    parts = [text.partition(".") for text in texts]
    scale = max((len(fraction) for _, _, fraction in parts), default=0)
    if scale + max((len(whole.lstrip("-0")) for whole, _, _ in parts), default=0) > _DECIMAL_DIGITS:
        raise _Unrepresentable(errors.NumericValueOutOfRange)
    return pyarrow.decimal128(_DECIMAL_DIGITS, scale)


def _parse(pattern: re.Pattern[str], text: str) -> re.Match[str]:
    if text.endswith("infinity"):
        raise _Unrepresentable(errors.DatetimeFieldOverflow)
    if match := pattern.fullmatch(text):
        return match
    raise NotSupportedError(f"cannot read {text!r}: a data frame needs DateStyle ISO and IntervalStyle postgres")


def _within(microseconds: int, limit: int = 1 << 63) -> int:
    if not -limit <= microseconds < limit:
        raise _Unrepresentable(errors.DatetimeFieldOverflow)
    return microseconds


def _clock(match: re.Match[str]) -> int:
    if match["hours"] is None:
        return 0
    seconds = (int(match["hours"]) * 60 + int(match["minutes"])) * 60 + int(match["seconds"])
    return seconds * 1_000_000 + int((match["fraction"] or "").ljust(6, "0"))


def _time(text: str) -> int:
    return _within(_clock(_parse(_TIME, text)), _MICROSECONDS_PER_DAY)


def _interval(text: str) -> int:
    match = _parse(_INTERVAL, text)
    days = int(match["years"] or 0) * 365 + int(match["months"] or 0) * 30 + int(match["days"] or 0)
    return _within(days * _MICROSECONDS_PER_DAY + (-_clock(match) if match["sign"] == "-" else _clock(match)))


def _date(text: str) -> int:
    """Returns the days since 1970. Python has only the years 1 to 9999, but the calendar repeats after 400."""
    match = _parse(_TIMESTAMP, text)
    cycles, year = divmod((1 - int(match["year"]) if match["bc"] else int(match["year"])) - 2000, 400)
    since_1970 = date(2000 + year, int(match["month"]), int(match["day"])) - date(1970, 1, 1)
    return since_1970.days + cycles * _DAYS_PER_400_YEARS


def _timestamp(text: str) -> int:
    match = _parse(_TIMESTAMP, text)
    parts = (match["offset"] or "0").split(":")
    offset = sum(int(part) * unit for part, unit in zip(parts, (3600, 60, 1), strict=False)) * 1_000_000
    return _within(_date(text) * _MICROSECONDS_PER_DAY + _clock(match) + (offset if match["sign"] == "-" else -offset))
