"""Generates small Parquet files of every kind, and has parquet_fuzz mutate them.

fuzzing.py BUILD_FOLDER [--start SEED] [--cases COUNT] [--program PATH]
"""

from __future__ import annotations

import argparse
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from harness import BUILD, pa, pq
from old_forms import CASES
from samples import ENCODINGS, arrow_table, column_encodings, generate_values

CODECS = ["snappy", "gzip", "zstd", "lz4", "brotli"]


def seed_files() -> Iterator[bytes]:
    """Most files have no compression and none has checksums, so that changed bytes reach the decoders."""
    def written(table: object, **options: object) -> bytes:
        sink = pa.BufferOutputStream()
        pq.write_table(table, sink, write_statistics=False, **options)
        return bytes(sink.getvalue())

    yield from (content for content, _ in CASES.values() if len(content) < 10_000)
    table = arrow_table(generate_values(40, seed=6))
    for number, name in enumerate(table.column_names):
        column = table.select([name])
        with_arrow_schema = written(column, compression=CODECS[number % len(CODECS)], store_decimal_as_integer=True)
        yield with_arrow_schema
        yield written(column, compression="none", store_schema=False, row_group_size=30,
                      use_deprecated_int96_timestamps=True)
        metadata = pq.read_metadata(pa.BufferReader(written(column)))
        for variant, preferred in enumerate(ENCODINGS):
            yield written(column, compression="none", store_schema=False, use_dictionary=False,
                          column_encoding=column_encodings(metadata, preferred),
                          data_page_version=["1.0", "2.0"][(number + variant) % 2])
    # These span several batches of the reader.
    table = arrow_table(generate_values(600, seed=7)).select(["flag", "an_int64", "words", "numbers"])
    yield written(table, compression="none", store_schema=False, data_page_size=500, write_batch_size=280)
    metadata = pq.read_metadata(pa.BufferReader(written(table)))
    for preferred in ENCODINGS:
        yield written(table, compression="none", store_schema=False, use_dictionary=False,
                      column_encoding=column_encodings(metadata, preferred))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--start", type=int, default=1)
    parser.add_argument("--cases", type=int, default=20_000)
    parser.add_argument("--program", default=BUILD / "tests" / "parquet_fuzz")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        paths = []
        for number, content in enumerate(seed_files()):
            paths.append(pathlib.Path(folder, f"{number}.parquet"))
            paths[-1].write_bytes(content)
        command = [arguments.program, str(arguments.start), str(arguments.cases), *paths]
        return 0 if subprocess.run(command, check=False).returncode == 0 else 1


if __name__ == "__main__":
    sys.exit(main())
