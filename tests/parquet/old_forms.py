"""Lists valid files in forms that only older or other writers produce, with the text of their column `a`."""

from __future__ import annotations

import gzip
import struct

import builder as b
from builder import OPTIONAL, REPEATED, REQUIRED, group, int32s, leaf, levels

Case = tuple[bytes, list[str | None]]


def flat(element: b.Struct, body: bytes, texts: list[str | None], footer: b.Struct | None = None) -> Case:
    return b.parquet_file([element], len(texts), [(len(texts), b.data_page(len(texts), body))], footer=footer), texts


def nested(schema: list[b.Struct], repetitions: str, definitions: str, values: bytes, texts: list[str | None]) -> Case:
    """All leaves get the same levels and values."""
    chunk = (len(repetitions), b.data_page(len(repetitions), levels(repetitions) + levels(definitions) + values))
    return b.parquet_file(schema, len(texts), [chunk for element in schema if 1 in element]), texts


def compressed(codec: int, body: bytes) -> Case:
    """The body must expand to the integers 1, 2 and 3."""
    return b.parquet_file([leaf("a", REQUIRED)], 3, [(3, b.data_page(3, body, size=12))], codec), ["1", "2", "3"]


def lz4_literals(data: bytes) -> bytes:
    return bytes([len(data) << 4]) + data


def hadoop_frame(*blocks: bytes) -> bytes:
    sized = [struct.pack(">I", len(block) + 1) + lz4_literals(block) for block in blocks]
    return struct.pack(">I", sum(map(len, blocks))) + b"".join(sized)


def list_cases() -> dict[str, Case]:
    def annotated(*fields: b.Struct, texts: list[str | None], converted: int = b.LIST) -> Case:
        return nested([group("a", OPTIONAL, 1, converted), *fields], "0100", "2210", int32s(1, 2), texts + [None])

    x, y = leaf("x", REQUIRED), leaf("y", REQUIRED)
    tuples: list[str | None] = ['[{"x": 1}, {"x": 2}]', "[]"]
    return {
        "bare repeated leaf": nested([leaf("a", REPEATED)], "010", "110", int32s(1, 2), ["{1,2}", "{}"]),
        "bare repeated group": nested([group("a", REPEATED, 1), x], "010", "110", int32s(1, 2), tuples),
        "two levels": annotated(leaf("element", REPEATED), texts=["{1,2}", "{}"]),
        "other names": annotated(group("bag", REPEATED, 1), x, texts=["{1,2}", "{}"]),
        "Avro tuple": annotated(group("array", REPEATED, 1), x, texts=tuples),
        "Thrift tuple": annotated(group("a_tuple", REPEATED, 1), x, texts=tuples),
        "two fields": annotated(group("element", REPEATED, 2), x, y,
                                texts=['[{"x": 1, "y": 1}, {"x": 2, "y": 2}]', "[]"]),
        "list in a list": nested([group("a", REQUIRED, 1, b.LIST), group("array", REPEATED, 1, b.LIST),
                                  leaf("array", REPEATED)], "0211", "2212", int32s(1, 2, 3), ["[[1, 2], [], [3]]"]),
        "MAP_KEY_VALUE": annotated(group("map", REPEATED, 2), x, y, converted=b.MAP_KEY_VALUE,
                                   texts=['{"1": 1, "2": 2}', "{}"]),
        "map without values": annotated(group("map", REPEATED, 1, b.MAP_KEY_VALUE), x, converted=b.MAP,
                                        texts=['{"1": null, "2": null}', "{}"]),
    }


def page_cases() -> dict[str, Case]:
    bit_packed = b.data_page(9, bytes([0b10100000, 0b10000000]) + int32s(1, 2, 3), level_encoding=b.BIT_PACKED)
    split_row = (b.data_page(2, levels("01") + levels("11") + int32s(1, 2)) + b.data_page(0, b"")
                 + b.data_page(2, levels("10") + levels("11") + int32s(3, 4)))
    dictionary = b.dictionary_page(1, int32s(7)) + b.data_page(2, b"\0" + b.varint(4), encoding=b.RLE_DICTIONARY)
    long_header = b.thrift({1: 0, 2: 4, 3: 4, 5: {1: 1, 2: b.PLAIN, 5: {5: bytes(40_000)}}}) + int32s(5)
    return {
        "BIT_PACKED levels": (b.parquet_file([leaf("a", OPTIONAL)], 9, [(9, bit_packed)]),
                              ["1", None, "2", None, None, None, None, None, "3"]),
        "row across pages": (b.parquet_file([leaf("a", REPEATED)], 2, [(4, split_row)]), ["{1,2,3}", "{4}"]),
        "chunk size without the dictionary": (
            b.parquet_file([leaf("a", REQUIRED)], 2, [(2, dictionary)], chunk_fields={7: 10}), ["7", "7"]),
        "long page header": (b.parquet_file([leaf("a", REQUIRED)], 1, [(1, long_header)]), ["5"]),
        "Hadoop LZ4": compressed(b.HADOOP_LZ4, hadoop_frame(int32s(1), int32s(2)) + hadoop_frame(int32s(3))),
        "raw LZ4 as Hadoop's": compressed(b.HADOOP_LZ4, lz4_literals(int32s(1, 2, 3))),
        "two gzip members": compressed(b.GZIP, gzip.compress(int32s(1), mtime=0) + gzip.compress(int32s(2, 3), mtime=0)),
    }


def type_cases() -> dict[str, Case]:
    def decimal(precision: int, scale: int, *numbers: tuple[int, int], texts: list[str | None]) -> Case:
        values = [number.to_bytes(length, "big", signed=True) for number, length in numbers]
        return flat(leaf("a", REQUIRED, b.BYTE_ARRAY, b.DECIMAL, {7: scale, 8: precision}), b.byte_arrays(*values), texts)

    nanoseconds = leaf("a", REQUIRED, b.INT64, more={10: {8: {1: False, 2: {3: {}}}}})
    # Spark adds the Julian epoch to the microseconds in 64 bits, and then divides towards zero.
    day, rest = divmod(2**64 - 9089380393200000000 - 2440588 * 86400 * 10**6, 86400 * 10**6)
    return {
        "ENUM": flat(leaf("a", REQUIRED, b.BYTE_ARRAY, b.ENUM), b.byte_arrays(b"red"), ["red"]),
        "INTERVAL": flat(leaf("a", REQUIRED, b.FIXED, b.INTERVAL, {2: 12}), int32s(14, 3, -1),
                         ["1 year 2 mons 3 days 1193:02:47.295"]),
        "TIMESTAMP_MILLIS": flat(leaf("a", REQUIRED, b.INT64, b.TIMESTAMP_MILLIS), struct.pack("<q", -1),
                                 ["1969-12-31 23:59:59.999+00"]),
        "INT96": flat(leaf("a", REQUIRED, b.INT96), struct.pack("<qiqi", 10**9, 1721426, -rest * 1000, -day),
                      ["0001-01-01 00:00:01", "290000-12-30 23:00:00"]),
        "DuckDB's infinity": flat(nanoseconds, struct.pack("<q", 2**63 - 1), ["infinity"], {6: "DuckDB version v1"}),
        "padded decimals": decimal(5, 2, (-1, 1), (-12345, 40), (128, 17), texts=["-0.01", "-123.45", "1.28"]),
        "long decimals": decimal(2000, 1, (1 - 10**2000, 831), (2**127, 17),
                                 texts=["-" + "9" * 1999 + ".9", "17014118346046923173168730371588410572.8"]),
        "unknown logical type": flat(leaf("a", REQUIRED, more={10: {999: {}}}), int32s(5), ["5"]),
    }


CASES = list_cases() | page_cases() | type_cases()
