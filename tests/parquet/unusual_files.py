"""Checks old, damaged and oversized files: unusual_files.py BUILD_FOLDER [options of unittest]."""

from __future__ import annotations

import resource
import unittest

import builder as b
from builder import OPTIONAL, REPEATED, REQUIRED, data_page, group, int32s, leaf, levels, parquet_file, runs
from harness import ParquetTest
from old_forms import CASES

MOST = 2**31 - 1
COLUMN = [leaf("a", REQUIRED)]
CHUNK = [(1, data_page(1, int32s(5)))]


class UnusualFiles(ParquetTest):
    def refuse_all(self, cases: list[tuple[bytes, str]]) -> None:
        for number, (content, phrase) in enumerate(cases):
            with self.subTest(number=number, phrase=phrase):
                self.path.write_bytes(content)
                self.assert_refused(phrase)

    def test_old_forms(self) -> None:
        for name, (content, texts) in CASES.items():
            with self.subTest(name):
                self.path.write_bytes(content)
                self.assertEqual(self.texts(), texts)

    def test_notes(self) -> None:
        variant = [group("a", REQUIRED, 1) | {10: {16: {}}}, leaf("value", REQUIRED)]
        utc_time = [leaf("a", REQUIRED, more={10: {7: {1: True, 2: {1: {}}}}})]
        for content, phrase in [(CASES["unknown logical type"][0], "unknown logical type"),
                                (parquet_file(variant, 1, CHUNK), "VARIANT"),
                                (parquet_file(utc_time, 1, CHUNK), "UTC"),
                                (parquet_file([leaf(b"caf\xe9", REQUIRED)], 1, CHUNK), "not valid UTF-8")]:
            self.path.write_bytes(content)
            self.assertIn(phrase, self.shell("data.parquet", "-c", "select 1").stderr)

    def test_unsupported_features_are_named(self) -> None:
        self.refuse_all([
            (b"PARE" + bytes(20) + b"PARE", "encrypted"),
            (parquet_file(COLUMN, 1, CHUNK, footer={8: {1: {}}}), "encrypted"),
            (parquet_file(COLUMN, 1, CHUNK, b.LZO), "LZO"),
            (parquet_file(COLUMN, 1, CHUNK, 99), "codec number 99"),
            (parquet_file(COLUMN, 1, [(1, data_page(1, int32s(5), encoding=b.ALP))]), "ALP"),
            (parquet_file(COLUMN, 1, CHUNK, footer={4: [{1: [{1: "part-0.parquet"}]}]}), "other files"),
            (parquet_file([], 0, [], footer={2: [{4: "root", 5: 0}]}), "no columns"),
        ])

    def test_parts_that_disagree(self) -> None:
        pair = [group("a", REPEATED, 2), leaf("x", REQUIRED), leaf("y", REQUIRED)]

        def three_entries(repetitions: str, definitions: str = "111") -> tuple[int, bytes]:
            return 3, data_page(3, levels(repetitions) + levels(definitions) + int32s(1, 2, 3))

        large = [(1, data_page(1, bytes(1000)))]
        index = b.dictionary_page(1, int32s(7)) + data_page(1, b"\1\2\1", encoding=b.RLE_DICTIONARY)
        self.refuse_all([
            (parquet_file(COLUMN, 1, CHUNK, footer={3: 2}), "another number of rows"),
            (parquet_file(COLUMN, 2, CHUNK), "another number of rows"),
            (parquet_file(COLUMN, 1, CHUNK, chunk_fields={1: b.INT64}), "another type"),
            (parquet_file(COLUMN, 1, CHUNK, chunk_fields={9: 2**62}), "past the end"),
            (parquet_file(COLUMN, 1, large, chunk_fields={7: 20}), "past its column chunk"),
            (parquet_file(pair, 1, large * 2, chunk_fields={7: 2000, 9: 4}), "overlap"),
            (parquet_file(COLUMN, 2, [(2, data_page(2, int32s(5)))]), "ends too early"),
            (parquet_file(COLUMN, 1, [(1, data_page(2, int32s(5, 6)))]), "more values"),
            (parquet_file(COLUMN, 1, [(1, index)]), "dictionary lacks"),
            (parquet_file([leaf("a", OPTIONAL)], 1, [(1, data_page(1, levels("2")))]), "level"),
            (parquet_file([leaf("a", REQUIRED, converted=b.UTF8)], 1, CHUNK), "invalid type"),
            (parquet_file([leaf("a", REQUIRED, converted=b.UINT_8)], 1, [(1, data_page(1, int32s(256)))]), "UINT8"),
            (parquet_file(pair, 2, [three_entries("010"), three_entries("001")]), "inconsistent"),
            (parquet_file(pair, 2, [three_entries("010"), three_entries("010", "110")]), "inconsistent"),
            (parquet_file([leaf("a", REPEATED)], 1, [three_entries("010")]), "more values"),
            (parquet_file([leaf("a", REPEATED)], 3, [three_entries("010")]), "fewer values"),
        ])

    def test_absurd_sizes_take_little_memory(self) -> None:
        codecs = [b.SNAPPY, b.GZIP, b.BROTLI, b.HADOOP_LZ4, b.ZSTD, b.LZ4_RAW]
        large_page = [(1, data_page(1, b.varint(2**30) + bytes(20), size=2**30))]
        endless_list = data_page(MOST, runs((1, 0), (MOST - 1, 1)) + runs((MOST, 1)) + b"\0" + b.varint(MOST << 1),
                                 encoding=b.RLE_DICTIONARY)
        self.refuse_all([
            *((parquet_file(COLUMN, 1, large_page, codec), "cannot be decompressed") for codec in codecs),
            (parquet_file(COLUMN, 1, [(1, data_page(1, b"", size=MOST))], b.ZSTD), "more than 1 GB"),
            (parquet_file(COLUMN, 1, [(1, b.dictionary_page(MOST, int32s(7)))]), "fewer values"),
            (parquet_file(COLUMN, 2**60, [(2**60, b"")]), "more than 2147483647 rows"),
            (parquet_file([group("a", REQUIRED, 1)] * 5000 + COLUMN, 1, CHUNK), "more than 128 levels"),
            (parquet_file([group("a", REQUIRED, MOST), *COLUMN], 1, CHUNK), "fewer fields"),
            (b.with_footer(b"", b"\x29\xfc" + b.varint(2**60) + bytes(200_000)), "more than 100000 fields"),
            (b.with_footer(b"", b"\xf9\xf1" + b.varint(2**60)), "ends too early"),
            (b.with_footer(b"", b"\xfc" * 100_000), "malformed"),
            (parquet_file(COLUMN, 1, CHUNK)[:-8] + int32s(10**8) + b"PAR1", "longer than the file"),
        ])
        # This test sorts first, so the peak is that of its own shells and of pip.
        self.assertLess(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss, 500_000)
        repeated_value = b.dictionary_page(1, b.byte_arrays(bytes(1 << 20))) + endless_list
        self.refuse_all([(parquet_file([leaf("a", REPEATED, b.BYTE_ARRAY)], 1, [(MOST, repeated_value)]), "256 MB")])


if __name__ == "__main__":
    unittest.main()
