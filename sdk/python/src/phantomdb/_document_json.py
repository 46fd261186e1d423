"""Converts documents to JSON and back. A value that JSON would lose or change is refused, and its path is named."""

import json
import math
from collections.abc import Mapping
from datetime import date, datetime, timezone
from decimal import Decimal
from json.encoder import encode_basestring_ascii as _quote
from typing import Any
from uuid import UUID

_DECIMAL_DECODER = json.JSONDecoder(parse_float=Decimal)


class _UnsupportedError(Exception):
    """Describes a value, and collects its path, last step first, on the way out of `_text`."""

    def __init__(self, error_class: type[Exception], description: str) -> None:
        self.error_class, self.description = error_class, description
        self.steps: list[object] = []


def encode(value: object) -> str:
    """Raises `TypeError` for a type that has no JSON form, and `ValueError` for NaN, infinity or a naive datetime."""
    try:
        return _text(value)
    except _UnsupportedError as problem:
        path = ".".join(map(str, reversed(problem.steps)))
        subject = f'"{path}"' if path else "the value"
        raise problem.error_class(f"{subject} is {problem.description}") from None
    except RecursionError:
        raise ValueError("the document contains itself, or is nested too deeply") from None


def decode_exactly(text: str | None) -> Any:
    """A number that has a fraction becomes a `Decimal` instead of a `float`."""
    return None if text is None else _DECIMAL_DECODER.decode(text)


def _text(value: object) -> str:
    if isinstance(value, str):
        return _quote(value)
    if isinstance(value, int):
        return "true" if value is True else "false" if value is False else int.__repr__(value)
    if isinstance(value, float):
        if not math.isfinite(value):
            raise _UnsupportedError(ValueError, f"{value}, which JSON cannot hold")
        return float.__repr__(value)
    if value is None:
        return "null"
    if isinstance(value, (dict, Mapping)):
        return _object(value)
    if isinstance(value, (list, tuple)):
        return _array(value)
    return _extended(value)


def _object(members: Mapping[Any, object]) -> str:
    parts: dict[str, str] = {}
    for key, value in members.items():
        try:
            name = key if isinstance(key, str) else _key(key)
            if name in parts:
                raise _UnsupportedError(ValueError, "given twice, since JSON has only strings as keys")
            parts[name] = f"{_quote(name)}:{_text(value)}"
        except _UnsupportedError as problem:
            problem.steps.append(key)
            raise
    return "{" + ",".join(parts.values()) + "}"


def _key(key: object) -> str:
    if key is None or isinstance(key, (int, float)):
        return _text(key)
    raise _UnsupportedError(TypeError, f"a key of type {type(key).__name__}: use a string")


def _array(elements: list[object] | tuple[object, ...]) -> str:
    parts: list[str] = []
    try:
        for element in elements:
            parts.append(_text(element))
    except _UnsupportedError as problem:
        problem.steps.append(len(parts))
        raise
    return "[" + ",".join(parts) + "]"


def _extended(value: object) -> str:
    """Returns the form that all SDKs share for a type that JSON lacks."""
    if isinstance(value, datetime):
        return _instant(value)
    if isinstance(value, (date, UUID)):
        return _quote(str(value))
    if isinstance(value, Decimal):
        if not value.is_finite():
            raise _UnsupportedError(ValueError, f"{value}, which JSON cannot hold")
        return str(value)
    hint = ": write a list" if isinstance(value, (set, frozenset)) else ""
    raise _UnsupportedError(TypeError, f"of type {type(value).__name__}, which JSON cannot hold{hint}")


def _instant(value: datetime) -> str:
    if value.tzinfo is None or value.utcoffset() is None:
        raise _UnsupportedError(
            ValueError, "a datetime without a time zone: use datetime.now(timezone.utc) or astimezone()"
        )
    try:
        utc = value.astimezone(timezone.utc)
    except OverflowError:
        raise _UnsupportedError(ValueError, "a datetime outside the years 1 to 9999 in UTC") from None
    return f'"{utc.replace(tzinfo=None).isoformat(timespec="milliseconds")}Z"'
