"""A file that psql stores through libpq's large object interface survives a crash and both kinds of dump."""

import random
import subprocess

from stage import PHANTOMD, Stage, crash, main


class Clients(Stage):
    def test_a_file_comes_back_unchanged(self):
        server = self.start("data")
        content = random.Random(1).randbytes(50_001)
        (self.folder / "in").write_bytes(content)
        [oid] = self.sql(server, f"\\lo_import {self.folder}/in\n\\echo :LASTOID")
        crash(server)
        self.assertEqual(self.sql(server, "\\lo_list"), [f"{oid}|postgres|"])
        address = f"postgresql://postgres@127.0.0.1:{server.port}/postgres"
        for name, command in ("theirs", ["pg_dump", address]), ("ours", [PHANTOMD.with_name("phantomsql"), address, "--dump"]):
            self.sql(server, f"create database {name}")
            self.sql(server, subprocess.check_output(command, text=True), database=name)
            self.sql(server, f"\\lo_export {oid} {self.folder}/{name}", database=name)
            self.assertEqual((self.folder / name).read_bytes(), content)
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])


if __name__ == "__main__":
    main()
