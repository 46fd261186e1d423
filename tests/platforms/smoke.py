"""Checks phantomd and phantomsql on a system that has only Python, where tools/test does not run.

smoke.py FOLDER_OF_PROGRAMS
"""

import pathlib
import subprocess
import sys
import tempfile
import time
import unittest

PROGRAMS = pathlib.Path(sys.argv.pop(1)).resolve()


class Smoke(unittest.TestCase):
    def start(self, folder):
        """Returns the process and its address."""
        port = folder / "port"
        port.unlink(missing_ok=True)
        options = ["--data", folder / "dätä", "--listen", "127.0.0.1:0", "--http", "", "--port-file", port, "--stop-at-eof"]
        server = self.enterContext(subprocess.Popen([PROGRAMS / "phantomd", *options], stdin=subprocess.PIPE))
        self.addCleanup(server.kill)
        while not port.exists():
            self.assertIsNone(server.poll())
            time.sleep(0.05)
        return server, f"postgresql://postgres@127.0.0.1:{int(port.read_text())}/postgres"

    def sql(self, where, text):
        return subprocess.check_output([PROGRAMS / "phantomsql", where, "-Atq", "--stop-on-error"], input=text.encode()).decode()

    def test_rows_survive_a_kill_a_stop_and_a_restore(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        server, address = self.start(folder)
        for engine in ("btree", "lsm", "columnar"):
            self.sql(address, f"""create table {engine} (id bigint primary key, name text) using {engine};
                insert into {engine} select i * 5000000000, 'bär' from generate_series(1, 5000) i; checkpoint;
                delete from {engine} where id > 4000 * 5000000000""")
        server.kill()
        server.wait()
        query = """select count(*), max(id), max(upper(name)), timestamptz '2020-07-01Z' at time zone 'Europe/Berlin'
            from btree natural join lsm natural join columnar"""
        expected = "4000|20000000000000|BÄR|2020-07-01 02:00:00\n"
        server, address = self.start(folder)
        self.assertEqual(self.sql(address, query), expected)
        server.stdin.close()
        self.assertEqual(server.wait(60), 0)
        for directory, task in (("dätä", "--backup"), ("restored", "--restore")):
            subprocess.run([PROGRAMS / "phantomd", "--data", folder / directory, task, folder / "backup"], check=True)
        self.assertEqual(self.sql(folder / "restored", query), expected)


if __name__ == "__main__":
    unittest.main()
