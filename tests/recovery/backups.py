"""Incremental backups, the archive of the log, and restores to a point in time.

backups.py BUILD_FOLDER [TEST…]      the folder with phantomd; ends with 77 where psql is missing
"""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import servers  # noqa: E402

PHANTOMD = pathlib.Path(sys.argv.pop(1)).resolve() / "phantomd"
STATE = "select count(*), md5(string_agg(t::text, '' order by id)), to_regclass('other') from t"
CHANGES = [
    "update t set v = 'changed' where id % 100 = 0",
    "delete from t where id between 10 and 40; create table other using lsm as select 1 as a",
    "alter table t set access method lsm",
    "insert into t values (20, ''); insert into t (v) values (null); drop table other",
    "alter table t set access method btree",
    "truncate t",
]


def sql(server, text):
    command = ["psql", "-XAtq", f"postgresql://postgres@127.0.0.1:{server.port}/postgres", "-c", text]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def stop(server):
    server.process.terminate()
    assert server.process.wait() == 0


def flip_bit(file, offset):
    content = bytearray(file.read_bytes())
    content[offset] ^= 1
    file.write_bytes(content)


class Backups(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(servers.ending_all())
        self.archive = self.folder / "archive"
        self.server = self.start("live", "--archive", self.archive)
        sql(self.server, """create table t (id serial primary key, v text); create index on t using hash (v);
                            insert into t (v) select repeat(md5(i::text), 8) from generate_series(1, 1200) i""")
        self.full_bytes = int(sql(self.server, f"select phantomdb_backup('{self.folder}/0')"))

    def start(self, name, *options):
        server = servers.Phantomd(PHANTOMD, self.folder / name, *options)
        server.wait_until_ready()
        return server

    def phantomd(self, *options):
        return subprocess.run([PHANTOMD, *options], cwd=self.folder, capture_output=True, text=True, check=False)

    def restore(self, *options):
        shutil.rmtree(self.folder / "again", ignore_errors=True)
        return self.phantomd("--data", "again/data", "--restore", *options)

    def restored(self, *options):
        done = self.restore(*options)
        self.assertEqual(done.returncode, 0, done.stderr)
        server = self.start("again")
        state = sql(server, STATE)
        self.assertEqual(sql(server, "insert into t (v) values ('next'); select * from phantomdb_check()"), "")
        stop(server)
        return state

    def refused(self, words, *options):
        done = self.restore(*options)
        self.assertEqual(done.returncode, 1)
        self.assertIn(words, done.stderr)
        self.assertFalse((self.folder / "again/data").exists())

    def write_three_segments(self):
        for _ in range(3):
            sql(self.server, "create table large as select repeat('x', 2000) as x from generate_series(1, 8500)")
            sql(self.server, "drop table large; insert into t (v) values ('later')")
            sql(self.server, "checkpoint")

    def test_each_increment_restores_its_state(self):
        for number, change in enumerate(CHANGES, 1):
            sql(self.server, change)
            size = int(sql(self.server, f"select phantomdb_backup('{self.folder}/{number}', '{number - 1}')"))
            self.assertLess(size, self.full_bytes / (1 if change == "truncate t" else 10))
            self.assertEqual(self.restored(str(number)), sql(self.server, STATE), change)

    def test_a_chain_can_move_but_not_change(self):
        sql(self.server, "update t set v = 'other' where id = 1")
        sql(self.server, f"select phantomdb_backup('{self.folder}/base')")
        state = sql(self.server, f"{CHANGES[0]}; {STATE}")
        stop(self.server)
        self.assertEqual(self.phantomd("--data", "live/data", "--backup", "1", "--since", "base").returncode, 0)
        moved = self.folder / "moved"
        moved.mkdir()
        shutil.move(self.folder / "1", moved)
        self.refused("which is missing", "moved/1")
        shutil.copy(self.folder / "0", moved / "base")
        self.refused("does not fit", "moved/1")
        shutil.copy(self.folder / "base", moved)
        self.assertEqual(self.restored("moved/1", "--archive", "archive"), state)
        flip_bit(moved / "1", 100)
        self.refused("damaged", "moved/1")

    def test_each_moment_is_restored_across_kills(self):
        moments = []
        for change in CHANGES:
            moments.append((sql(self.server, "select now()"), sql(self.server, STATE)))
            sql(self.server, change)
            self.server.process.kill()
            self.server.process.wait()
            self.server = self.start("live")  # the directory knows its archive
        last = sql(self.server, STATE)
        stop(self.server)
        for moment, state in moments:
            self.assertEqual(self.restored("0", "--archive", "archive", "--until", moment), state)
        self.assertEqual(self.restored("0", "--archive", "archive"), last)

    def test_times_out_of_reach_are_refused(self):
        stop(self.server)
        for moment, words in [("2001-01-01 00:00Z", "earlier backup"), ("2999-01-01 00:00 Europe/Oslo", "archive ends at"),
                              ("now", "with its zone"), ("today UTC", "with its zone"),
                              ("2026-01-01 12:00", "with its zone"), ("infinity", "with its zone"), ("soon", "invalid"), ("", "empty")]:
            self.refused(words, "0", "--archive", "archive", "--until", moment)

    def test_the_log_waits_for_an_archive_that_is_away(self):
        self.archive.rename(self.folder / "away")
        self.write_three_segments()
        self.server.wait(lambda: "task=archive" in self.server.log())
        (self.folder / "away").rename(self.archive)
        self.server.wait(lambda: "works again" in self.server.log())
        self.assertEqual(sql(self.server, "select failed_count > 0, last_archived_time > last_failed_time from pg_stat_archiver"), "t|t")
        self.assertEqual(sql(self.server, "select kind, bytes from phantom.backups"), f"full|{self.full_bytes}")
        self.assertEqual(self.restored("0", "--archive", "archive"), sql(self.server, STATE))

    def test_gaps_and_damage_are_refused_and_a_torn_tail_is_not(self):
        early, early_state = sql(self.server, "select now()"), sql(self.server, STATE)
        self.write_three_segments()
        sql(self.server, f"select phantomdb_backup('{self.folder}/1', '0')")
        stop(self.server)
        files = sorted(self.archive.glob("log-*"))
        files[-1].write_bytes(files[-1].read_bytes()[:-32] + b"half a record")
        self.server = self.start("live")
        state = sql(self.server, f"{CHANGES[0]}; {STATE}")
        stop(self.server)
        files[1].unlink()
        self.refused("missing", "0", "--archive", "archive")
        self.assertEqual(self.restored("0", "--archive", "archive", "--until", early), early_state)
        files[0].unlink()
        self.refused("does not continue", "0", "--archive", "archive")
        self.assertEqual(self.restored("1", "--archive", "archive"), state)
        flip_bit(files[-1], -64)
        self.refused("damaged", "1", "--archive", "archive")

    def test_damage_in_the_log_leaves_no_gap_in_the_archive(self):
        sql(self.server, "create table large (x text)")
        self.archive.rename(self.folder / "away")
        sql(self.server, "insert into large values ('')")
        self.server.wait(lambda: "task=archive" in self.server.log())
        state = sql(self.server, STATE)
        sql(self.server, "insert into t (v) values ('to be damaged')")
        sql(self.server, "insert into large select repeat('x', 2000) from generate_series(1, 8500); update t set v = '' where id = 1")
        with min((self.folder / "live/data/log").glob("log-*")).open("r+b") as segment:
            segment.seek(segment.read().index(b"to be damaged"))
            segment.write(b"?")
        (self.folder / "away").rename(self.archive)
        stop(self.server)
        self.assertEqual(self.restored("0", "--archive", "archive"), state)
        self.assertNotIn("works again", self.server.log())

    def test_histories_do_not_mix(self):
        state = sql(self.server, STATE)
        stop(self.server)
        shutil.copytree(self.folder / "live", self.folder / "copy")
        copy = self.start("copy")
        sql(copy, "truncate t")
        sql(copy, f"select phantomdb_backup('{self.folder}/foreign')")
        stop(copy)
        self.assertIn("belongs to another directory", copy.log())
        self.refused("does not continue", "foreign", "--archive", "archive")
        self.assertEqual(self.restored("0", "--archive", "archive"), state)
        for name in "copy", "again":
            with self.assertRaisesRegex(RuntimeError, "archive of its own"):
                self.start(name, "--archive", self.archive)
        self.server = self.start("live", "--no-archive")
        sql(self.server, "truncate t")
        stop(self.server)
        self.assertEqual(self.restored("0", "--archive", "archive"), state)


if __name__ == "__main__":
    if shutil.which("psql") is None:
        print("skipped: psql is not installed")
        sys.exit(77)
    unittest.main()
