"""Compressed files and ZIP archives are imported by the shell, the console's route and read_csv."""

from __future__ import annotations

import bz2
import gzip
import io
import json
import lzma
import os
import pty
import re
import select
import signal
import subprocess
import tarfile
import threading
import time
import unittest
import urllib.error
import urllib.request
import zipfile
from typing import Any

from programs import BUILD, servers
from sample_files import ImportTest, database, workbook, zipped, zstd_frame

TABLE = b"id,name\n1,Ada\n2,Bo\n"
LARGE = b"id,name\n" + b"".join(b"%d,%s\n" % (n, os.urandom(16).hex().encode() + b"x") for n in range(30_000))
SHOP = database("create table a (id int primary key); insert into a values (1), (2); create table b (t text); insert into b values ('x')")


def tar() -> bytes:
    output = io.BytesIO()
    with tarfile.open(fileobj=output, mode="w") as archive:
        archive.addfile(tarfile.TarInfo("a.csv"))
    return output.getvalue()


def with_directory_field(archive: bytes, offset: int, value: bytes) -> bytes:
    """Overwrites a field of the first member in the central directory."""
    at = archive.index(b"PK\x01\x02") + offset
    return archive[:at] + value + archive[at + len(value):]


class Archives(ImportTest):
    def test_every_wrapping_gives_the_same_table(self) -> None:
        skippable_frame = b"\x50\x2a\x4d\x18\x02\0\0\0ab"
        contents = [
            gzip.compress(TABLE), gzip.compress(TABLE[:11]) + gzip.compress(b"") + gzip.compress(TABLE[11:]), gzip.compress(TABLE) + bytes(600),
            zstd_frame(TABLE), skippable_frame + zstd_frame(TABLE[:11]) + zstd_frame(TABLE[11:]), zstd_frame(TABLE, repeats=4),
            gzip.compress(b'{"id": 1, "name": "Ada"}\n{"id": 2, "name": "Bo"}\n'), gzip.compress(TABLE.decode().encode("utf-16")),
            zipped({"any name": TABLE}), zipped({"a.csv": TABLE}, zipfile.ZIP_STORED), zipped({"a.csv": TABLE, "__MACOSX/._a.csv": b"\0", "d/": b""}),
            zipped({"a.csv": TABLE[:14], "d/b.csv.gz": gzip.compress(b"name,id\nBo,2\n")}), gzip.compress(zipped({"a.zst": zstd_frame(TABLE)})),
            zipped({"a.xlsx": workbook(["id", "name"], [1, "Ada"], [2, "Bo"])}),
            gzip.compress(database("create table t (id, name); insert into t values (1, 'Ada'), (2, 'Bo')")),
        ]
        for n, result in enumerate(self.import_each([(content, "") for content in contents])):
            with self.subTest(n):
                self.assertEqual(result, (TABLE.decode(), ""))

    def test_files_that_are_larger_than_the_buffers(self) -> None:
        contents = [LARGE, gzip.compress(LARGE), zstd_frame(LARGE), zipped({"a.csv": LARGE})]
        self.assertEqual([rows.encode() == LARGE for rows, _ in self.import_each([(content, "") for content in contents])], [True] * 4)
        self.environment["TMPDIR"] = str(self.folder / "missing")
        self.assertEqual(self.shell("file1", "-Atc", "select count(*) from file1").stdout, "30000\n")

    def test_refusals(self) -> None:
        packed, archive = gzip.compress(LARGE), zipped({"a.csv": LARGE}, zipfile.ZIP_STORED)
        nested = TABLE
        for _ in range(5):
            nested = gzip.compress(nested)
        self.check_refusals([
            (packed[:len(packed) // 2], "", "gzip file is truncated"), (packed[:-1], "", "gzip file is truncated"),
            (packed[:-8] + bytes(4) + packed[-4:], "", "gzip file is damaged"), (packed + b"more", "", "gzip file is damaged"),
            (zstd_frame(LARGE)[:-1], "", "zstd file is truncated"), (zstd_frame(TABLE) + b"more text", "", "zstd file is damaged"),
            (archive[:-30], "", "truncated or damaged"), (archive.replace(b"29999,", b"29998,"), "", '"a.csv" is truncated or damaged'),
            (with_directory_field(zipped({"a.csv": LARGE}), 24, b"\x10\0\0\0"), "", "truncated or damaged"),
            (with_directory_field(archive, 24, b"\0\0\0\x70"), "", "unpacks to more than 256 MB"),
            (with_directory_field(archive, 8, b"\x01"), "", "is encrypted"), (with_directory_field(archive, 10, b"\x09"), "", "Deflate64"),
            (packed, "max_size=1MB", "unpacks to more than 1 MB"), (zstd_frame(TABLE, repeats=20), "max_size=2mb", "max_size=20GB"),
            (zipped({"a.csv": LARGE, "b.csv": LARGE}), "max_size=2MB", "unpacks to more"), (packed, "max_size=much", "a size such as"),
            (nested, "", "nested more than 4 deep"), (gzip.compress(b""), "", "the file is empty"), (zipped({}), "", "has no files"),
            (zipped({"a.pdf": "", "b.png": ""}), "", 'It has "a.pdf", "b.png"'), (archive, "member=b.csv", 'no member "b.csv"'),
            (zipped({"a.csv": TABLE, "b.csv": 'a,b\n1,"open\n'}), "", "/b.csv: "), (zipped({"a.db": SHOP, "a.db-wal": "x"}), "", "rows in its WAL"),
            (lzma.compress(TABLE), "", "compressed with xz"), (bz2.compress(TABLE), "", "bzip2"), (gzip.compress(tar()), "", "tar archive"),
            (b"ARROW1\0\0\xff\xff", "", "Arrow"), (b"\xff\xff\xff\xff\x78\0\0\0", "", "Arrow"), (b"\xd0\xcf\x11\xe0\xa1\xb1", "", "(xls)"),
            (zipped({"mimetype": "", "content.xml": ""}), "", "(ods)"), (zipped({"xl/workbook.bin": ""}), "", "(xlsb)"),
            (TABLE, "format=parquet", "not in Parquet format"), (SHOP, "format=csv", "an SQLite database, not CSV"),
        ])

    def test_headings_that_begin_like_signatures(self) -> None:
        contents = [b"PAR1,b\n1,2\n", b"ARROW1,b\n1,2\n", b"ORC,b\n1,2\n", b"PK,b\n1,2\n"]
        self.assertEqual(self.import_each([(content, "") for content in contents], "select b"), [("b\n2\n", "")] * 4)

    def test_table_names_and_members(self) -> None:
        self.write("Sales 2024.CSV.GZ", gzip.compress(TABLE))
        self.write("log.jsonl.zst", zstd_frame(b'{"items": [{"a": 1}, {"a": 2}]}\n'))
        self.write("export.zip", zipped({"README.txt": "Read me", "data/people.csv": TABLE, "stops.txt": TABLE, "map.pdf": "%PDF-"}))
        tables = "select string_agg(tablename, ' ' order by tablename) from pg_tables where schemaname = 'public'"
        done = self.shell("-At", "-c", tables, "-c", "select count(*) from log", "Sales 2024.CSV.GZ", "log.jsonl.zst", "export.zip")
        self.assertEqual(done.stdout, "log people sales_2024 stops\n1\n")
        self.assertIn('not imported: "README.txt", "map.pdf"', done.stderr)
        self.assertIn("export.zip/data/people.csv: CSV, UTF-8, separated by commas, header in line 1, in a ZIP archive", done.stderr)
        self.assertEqual(self.shell("export.zip", "member=p*.csv", "-Atc", tables).stdout, "people\n")
        self.write("twice.zip", zipped({"2023/a.csv": TABLE, "2024/a.csv": TABLE}))
        self.assertIn("would both become the table a", self.shell("twice.zip", status=3).stderr)
        self.assertIn("member= is ignored", self.shell("log.jsonl.zst", "member=a").stderr)

    def test_patterns_and_pipes(self) -> None:
        (self.folder / "in").mkdir()
        self.write("in/a.csv", TABLE)
        self.write("in/b.csv.gz", gzip.compress(TABLE))
        count = "select count(*) from t"
        self.assertEqual(self.shell("in/*", "--table", "t", "-Atc", count).stdout, "4\n")
        self.assertEqual(self.shell("db", "-Atq", given=f"\\import '**/*.csv*' t\n{count};").stdout, "4\n")
        self.assertEqual(self.shell("-At", "-c", "select count(*) from a", "in/*.csv").stdout, "2\n")
        self.assertIn("there is no file '*.csv'", self.shell("*.csv", status=1).stderr)
        self.assertIn("there is no file 'typo.csv.gz'", self.shell("typo.csv.gz", status=1).stderr)
        for content, table in ((gzip.compress(TABLE), "stdin"), (workbook(["id"], [1], [2]), "stdin"), (SHOP, "a")):
            done = subprocess.run([BUILD / "phantomsql", "-", "-Atc", f"select sum(id) from {table}"], input=content, capture_output=True, check=True)
            self.assertEqual(done.stdout, b"3\n")

    def test_files_in_queries(self) -> None:
        self.write("a.gz", gzip.compress(TABLE))
        self.write("b.zip", zipped({"x.csv": TABLE, "y.csv": "id\n7\n"}))
        script = """select filename, sum(id) from read_csv(array['a.gz', 'b.zip'], filename => true, header => true) group by 1 order by 1;
                    select * from read_parquet('a.gz');"""
        done = self.shell("db", "-At", given=script, status=3)
        self.assertEqual(done.stdout, "a.gz|3\nb.zip/x.csv|3\nb.zip/y.csv|7\n")
        self.assertIn("a.gz: the file is not in Parquet format", done.stderr)

    def test_progress_and_cancellation_on_a_terminal(self) -> None:
        # The pipe never ends, so the import lasts until it is cancelled.
        os.mkfifo(self.folder / "pipe")
        pid, terminal = pty.fork()
        if pid == 0:
            os.chdir(self.folder)
            os.execve(BUILD / "phantomsql", ["phantomsql", self.write("a.csv", TABLE)], self.environment)
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.waitpid, pid, 0)
        self.addCleanup(os.kill, pid, signal.SIGKILL)

        def feed() -> None:
            with (self.folder / "pipe").open("wb", buffering=0) as pipe:
                try:
                    while pipe.write(TABLE * 10_000):
                        time.sleep(0.05)
                except BrokenPipeError:
                    return

        def type_until(keys: bytes, pattern: bytes) -> None:
            os.write(terminal, keys)
            shown = b""
            while not re.search(pattern, shown):
                self.assertTrue(select.select([terminal], [], [], 60)[0], shown)
                shown += os.read(terminal, 65536)

        threading.Thread(target=feed, daemon=True).start()
        type_until(b"", b"postgres=> ")
        type_until(b"\\import pipe\n", rb"Reading pipe: \d+ s")
        type_until(b"\x03", rb"\r +\r.*canceling statement")


class ConsoleRoute(ImportTest):
    def post(self, route: str, body: bytes, kind: str = "octet-stream") -> Any:
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/api/{route}", body, {"Content-Type": f"application/{kind}", **self.login})
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
                return json.load(response)
        except urllib.error.HTTPError as failure:
            return json.load(failure)

    def test_imports(self) -> None:
        self.port: int = servers.free_port()
        self.login: dict[str, str] = {}
        server = servers.Phantomd(BUILD / "phantomd", self.folder / "server", "--http", f"127.0.0.1:{self.port}")
        server.wait_until_ready()
        self.login = {"Authorization": "Bearer " + self.post("login", b'{"user": "postgres"}', "json")["token"]}
        self.assertEqual(self.post("import?file=people.csv.gz", gzip.compress(TABLE))["tables"], [{"table": "people", "rows": 2}])
        self.assertEqual(self.post("import?file=shop.db&preview", SHOP)["create"].count("CREATE TABLE"), 2)
        self.assertEqual(self.post("import?file=shop.db", SHOP)["tables"], [{"table": "a", "rows": 2}, {"table": "b", "rows": 1}])
        self.assertEqual(self.post("import?file=shop.db", SHOP)["error"]["sqlstate"], "42P07")
        self.assertEqual(self.post("import?table=people", workbook(["name", "id"], ["Cy", 3]))["rows"], 1)
        failure = self.post("import?table=a", zipped({"x.csv": "id\n5\n", "y.csv": "id\n6\n1\n"}))["error"]
        self.assertEqual((failure["sqlstate"], failure["context"]), ("23505", 'line 3 of y.csv: "1"'))
        oversized = with_directory_field(zipped({"a.csv": TABLE}), 24, b"\0\0\0\x11")
        self.assertIn("more than 256 MB", self.post("import?table=t&max_size=1TB", oversized)["error"]["message"])
        counts = "select (select count(*) from people), (select count(*) from a), (select t from b)"
        self.assertEqual(self.shell(f"postgresql://postgres@127.0.0.1:{server.port}/postgres", "-Atc", counts).stdout, "3|2|x\n")


if __name__ == "__main__":
    unittest.main()
