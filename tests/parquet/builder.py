"""Builds Parquet files byte by byte, for the forms that pyarrow does not write.

A Thrift struct is a dictionary from the field IDs of the format's parquet.thrift to values.
"""

from __future__ import annotations

import struct
from typing import Any

Struct = dict[int, Any]

BOOLEAN, INT32, INT64, INT96, FLOAT, DOUBLE, BYTE_ARRAY, FIXED = range(8)
REQUIRED, OPTIONAL, REPEATED = range(3)
UTF8, MAP, MAP_KEY_VALUE, LIST, ENUM, DECIMAL = range(6)
TIMESTAMP_MILLIS, UINT_8, INTERVAL = 9, 11, 21
PLAIN, RLE, BIT_PACKED, RLE_DICTIONARY, ALP = 0, 3, 4, 8, 10
SNAPPY, GZIP, LZO, BROTLI, HADOOP_LZ4, ZSTD, LZ4_RAW = range(1, 8)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def thrift_type(value: Any) -> int:
    if isinstance(value, bool):
        return 1 if value else 2
    return {int: 6, bytes: 8, str: 8, list: 9, dict: 12}[type(value)]


def thrift(value: Any) -> bytes:
    if isinstance(value, bool):
        return b""
    if isinstance(value, int):
        return varint(value << 1 ^ value >> 63)
    if isinstance(value, str):
        return thrift(value.encode())
    if isinstance(value, bytes):
        return varint(len(value)) + value
    if isinstance(value, list):
        head = bytes([0xF0 | thrift_type(value[0] if value else {})])
        return head + varint(len(value)) + b"".join(map(thrift, value))
    fields = [(key, field) for key, field in value.items() if field is not None]
    return b"".join(bytes([thrift_type(field)]) + thrift(key) + thrift(field) for key, field in fields) + b"\0"


def leaf(name: str | bytes, occurs: int, physical: int = INT32, converted: int | None = None,
         more: Struct | None = None) -> Struct:
    return {1: physical, 3: occurs, 4: name, 6: converted} | (more or {})


def group(name: str, occurs: int, children: int, converted: int | None = None) -> Struct:
    return {3: occurs, 4: name, 5: children, 6: converted}


def runs(*pairs: tuple[int, int]) -> bytes:
    """Encodes the levels of a page from pairs of a count and a level."""
    encoded = b"".join(varint(count << 1) + bytes([level]) for count, level in pairs)
    return struct.pack("<I", len(encoded)) + encoded


def levels(digits: str) -> bytes:
    return runs(*((1, int(digit)) for digit in digits))


def int32s(*numbers: int) -> bytes:
    return struct.pack(f"<{len(numbers)}i", *numbers)


def byte_arrays(*values: bytes) -> bytes:
    return b"".join(int32s(len(value)) + value for value in values)


def data_page(count: int, body: bytes, size: int | None = None, encoding: int = PLAIN, level_encoding: int = RLE) -> bytes:
    """`size` is the stated size after decompression."""
    fields = {1: count, 2: encoding, 3: level_encoding, 4: level_encoding}
    return thrift({1: 0, 2: len(body) if size is None else size, 3: len(body), 5: fields}) + body


def dictionary_page(count: int, body: bytes) -> bytes:
    return thrift({1: 2, 2: len(body), 3: len(body), 7: {1: count, 2: PLAIN}}) + body


def with_footer(pages: bytes, footer: bytes) -> bytes:
    return b"PAR1" + pages + footer + int32s(len(footer)) + b"PAR1"


def parquet_file(schema: list[Struct], rows: int, chunks: list[tuple[int, bytes]], codec: int = 0,
                 footer: Struct | None = None, chunk_fields: Struct | None = None) -> bytes:
    """Returns a file with one column and one row group. Each leaf has a chunk: its number of entries and its pages."""
    pages = b""
    columns = []
    for element, (count, chunk) in zip([element for element in schema if 1 in element], chunks, strict=True):
        metadata = {1: element[1], 4: codec, 5: count, 6: len(chunk), 7: len(chunk), 9: 4 + len(pages)}
        columns.append({2: 0, 3: metadata | (chunk_fields or {})})
        pages += chunk
    fields = {1: 1, 2: [{4: "root", 5: 1}, *schema], 3: rows, 4: [{1: columns, 2: len(pages), 3: rows}]}
    return with_footer(pages, thrift(fields | (footer or {})))
