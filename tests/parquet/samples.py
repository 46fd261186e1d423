"""Generates columns of every Arrow type that Parquet stores, with the SQL type and the values to expect."""

from __future__ import annotations

import dataclasses
import datetime
import decimal
import json
import random
import struct
import uuid
from collections.abc import Callable, Iterator
from typing import Any

from harness import pa

EPOCH = datetime.datetime(1970, 1, 1)
WORDS = ["", "a", "NULL", "two words", 'quote " and \\', "line\nbreak\ttab", "é€😀", "{1,2}", "shared prefix " * 5]


@dataclasses.dataclass
class Sample:
    name: str
    arrow_type: Any
    sql_type: str
    generate: Callable[[random.Random], Any]
    parse: Callable[[str], Any]  # It turns SQL's text into a value that is comparable with a generated one.
    text_sql: str = "{}::text"


def integers(bits: int, is_signed: bool) -> Callable[[random.Random], int]:
    least = -(1 << bits - 1) if is_signed else 0
    greatest = least + (1 << bits) - 1
    return lambda r: r.choice([least, greatest, 0, r.randint(least, greatest), r.randrange(100)])


def floats(code: str) -> Callable[[random.Random], float]:
    def generate(r: random.Random) -> float:
        arbitrary = struct.unpack(code, r.randbytes(struct.calcsize(code)))[0]
        return r.choice([arbitrary, arbitrary, 0.0, -0.0, 1.5, float("inf"), float("-inf"), float("nan")])
    return generate


def parse_real(text: str) -> float:
    return struct.unpack("f", struct.pack("f", float(text)))[0]


def decimal_sample(precision: int, scale: int) -> Sample:
    def generate(r: random.Random) -> decimal.Decimal:
        unscaled = r.choice([10**precision - 1, 0, r.randrange(10 ** r.randint(1, precision))]) * r.choice([1, -1])
        return decimal.Decimal(f"{unscaled}e-{scale}")
    arrow_type = (pa.decimal128 if precision <= 38 else pa.decimal256)(precision, scale)
    return Sample(f"decimal_{precision}_{scale}", arrow_type, f"numeric({precision},{scale})", generate, decimal.Decimal)


def time_samples(unit: str, step: int) -> Iterator[Sample]:
    """`step` is the number of microseconds that all values are multiples of."""
    def span(r: random.Random, least: int, end: int) -> datetime.timedelta:
        return datetime.timedelta(microseconds=r.randrange(least // step, end // step) * step)

    def moment(r: random.Random) -> datetime.datetime:
        return EPOCH + span(r, -(9 * 10**15), 9 * 10**15)

    yield Sample(f"time_{unit}", (pa.time32 if step > 1 else pa.time64)(unit), "time without time zone",
                 lambda r: (EPOCH + span(r, 0, 86400 * 10**6)).time(), datetime.time.fromisoformat)
    yield Sample(f"timestamp_{unit}", pa.timestamp(unit), "timestamp without time zone", moment,
                 datetime.datetime.fromisoformat)
    yield Sample(f"instant_{unit}", pa.timestamp(unit, "UTC"), "timestamp with time zone",
                 lambda r: moment(r).replace(tzinfo=datetime.timezone.utc), datetime.datetime.fromisoformat)
    yield Sample(f"duration_{unit}", pa.duration(unit), "interval", lambda r: span(r, -(10**13), 10**13),
                 lambda text: datetime.timedelta(microseconds=int(decimal.Decimal(text) * 10**6)),
                 "extract(epoch from {})::text")


def word(r: random.Random) -> str:
    return r.choice(WORDS) + r.choice(["", str(r.randrange(1000))])


def maybe(r: random.Random, value: Any) -> Any:
    return None if r.randrange(5) == 0 else value


def some(r: random.Random, generate: Callable[[], Any]) -> list[Any]:
    return [maybe(r, generate()) for _ in range(r.choice([0, 1, 2, 5]))]


def scalar_samples() -> Iterator[Sample]:
    yield Sample("flag", pa.bool_(), "boolean", lambda r: r.random() < 0.5, lambda text: text == "true")
    for name, sql_type in [("int8", "smallint"), ("int16", "smallint"), ("int32", "integer"), ("int64", "bigint"),
                           ("uint8", "smallint"), ("uint16", "integer"), ("uint32", "bigint"),
                           ("uint64", "numeric(20,0)")]:
        arrow_type = getattr(pa, name)()
        yield Sample(f"an_{name}", arrow_type, sql_type, integers(arrow_type.bit_width, name[0] == "i"), int)
    yield Sample("half", pa.float16(), "real", floats("e"), parse_real)
    yield Sample("single", pa.float32(), "real", floats("f"), parse_real)
    yield Sample("wide", pa.float64(), "double precision", floats("d"), float)
    for precision, scale in [(1, 0), (9, 2), (18, 18), (30, 5), (38, 0), (38, 37), (39, 3), (76, 40)]:
        yield decimal_sample(precision, scale)
    yield Sample("words", pa.string(), "text", word, str)
    yield Sample("category", pa.dictionary(pa.int32(), pa.string()), "text", lambda r: r.choice(WORDS), str)
    yield Sample("blob", pa.binary(), "bytea", lambda r: r.randbytes(r.randrange(9)), lambda t: bytes.fromhex(t[2:]))
    yield Sample("triple", pa.binary(3), "bytea", lambda r: r.randbytes(3), lambda t: bytes.fromhex(t[2:]))
    yield Sample("id", pa.uuid(), "uuid", lambda r: r.randbytes(16), lambda text: uuid.UUID(text).bytes)
    yield Sample("document", pa.json_(), "jsonb", lambda r: json.dumps({"k": [word(r), 1]}, ensure_ascii=False), str)
    yield Sample("birthday", pa.date32(), "date", lambda r: datetime.date.fromordinal(r.randint(1, 3_652_059)),
                 datetime.date.fromisoformat)
    yield Sample("nothing_at_all", pa.null(), "text", lambda _: None, str)
    for unit, step in [("s", 10**6), ("ms", 1000), ("us", 1), ("ns", 1)]:
        yield from time_samples(unit, step)


def nested_samples() -> Iterator[Sample]:
    def numbers(r: random.Random) -> list[int | None]:
        return some(r, lambda: r.randrange(-5, 1000))

    def point(r: random.Random) -> dict[str, Any]:
        return {"x": maybe(r, r.randrange(800) / 8), "tags": maybe(r, some(r, lambda: word(r)))}

    point_type = pa.struct([("x", pa.float64()), ("tags", pa.list_(pa.string()))])
    as_json = "to_jsonb({})::text"
    yield Sample("numbers", pa.list_(pa.int64()), "bigint[]", numbers, json.loads, as_json)
    yield Sample("labels", pa.large_list(pa.string()), "text[]", lambda r: some(r, lambda: word(r)), json.loads, as_json)
    yield Sample("flags", pa.list_(pa.field("item", pa.bool_(), nullable=False)), "boolean[]",
                 lambda r: [r.random() < 0.5 for _ in range(r.randrange(12))], json.loads, as_json)
    yield Sample("prices", pa.list_(pa.decimal128(38, 2)), "numeric(38,2)[]",
                 lambda r: some(r, lambda: decimal.Decimal(f"{r.randrange(10 ** r.choice([3, 38]))}e-2")),
                 lambda text: json.loads(text, parse_float=decimal.Decimal), as_json)
    yield Sample("matrix", pa.list_(pa.list_(pa.int32())), "jsonb", lambda r: some(r, lambda: numbers(r)), json.loads)
    yield Sample("place", point_type, "jsonb", point, json.loads)
    yield Sample("route", pa.list_(point_type), "jsonb", lambda r: some(r, lambda: point(r)), json.loads)
    yield Sample("places", pa.map_(pa.string(), point_type), "jsonb",
                 lambda r: {word(r): maybe(r, point(r)) for _ in range(r.randrange(4))}, json.loads)


SAMPLES = [*scalar_samples(), *nested_samples()]


def generate_values(rows: int, seed: int, has_nulls: bool = True) -> dict[str, list[Any]]:
    """Long stretches of equal values alternate with changing ones, so that all kinds of runs occur."""
    r = random.Random(seed)
    columns: dict[str, list[Any]] = {}
    for sample in SAMPLES:
        values: list[Any] = []
        while len(values) < rows:
            value = maybe(r, sample.generate(r)) if has_nulls else sample.generate(r)
            values += [value] * (rows // 10 if r.randrange(100) == 0 else 1)
        columns[sample.name] = values[:rows]
    return columns


def arrow_table(columns: dict[str, list[Any]]) -> Any:
    samples = [sample for sample in SAMPLES if sample.name in columns]
    fields = [pa.field(sample.name, sample.arrow_type, None in columns[sample.name]) for sample in samples]
    return pa.table([pa.array(columns[field.name], field.type) for field in fields], schema=pa.schema(fields))


def column_encodings(metadata: Any, preferred: list[str]) -> dict[str, str]:
    """Gives each leaf the first of the encodings that suits its physical type."""
    types = {
        "RLE": ["BOOLEAN"],
        "DELTA_BINARY_PACKED": ["INT32", "INT64"],
        "DELTA_LENGTH_BYTE_ARRAY": ["BYTE_ARRAY"],
        "DELTA_BYTE_ARRAY": ["BYTE_ARRAY", "FIXED_LEN_BYTE_ARRAY"],
        "BYTE_STREAM_SPLIT": ["INT32", "INT64", "FLOAT", "DOUBLE", "FIXED_LEN_BYTE_ARRAY"],
    }
    leaves = [metadata.schema.column(i) for i in range(metadata.num_columns)]
    return {leaf.path: next((name for name in preferred if leaf.physical_type in types[name]), "PLAIN")
            for leaf in leaves}


# Each list is an argument for `column_encodings`.
ENCODINGS = [[], ["DELTA_BINARY_PACKED", "DELTA_BYTE_ARRAY", "RLE"], ["BYTE_STREAM_SPLIT", "DELTA_LENGTH_BYTE_ARRAY"]]
