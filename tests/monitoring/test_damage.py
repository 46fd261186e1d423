"""Damages the files of a real server, and follows docs/operations/integrity-checks.md."""

import hashlib
import pathlib
import shutil
import subprocess

from served import PHANTOMD, Served

ROWS = 4000
PAGE_BYTES = 16384
ALERT = "select name from phantom.alerts where name = 'PhantomDBDataDamaged'"


def digest(number):
    return hashlib.md5(str(number).encode()).hexdigest()


def flip(path, *offsets):
    content = bytearray(path.read_bytes())
    for offset in offsets:
        content[offset] ^= 1
    path.write_bytes(content)


class Damage(Served):
    def create_items(self, method="heap", key="primary key"):
        self.root.execute(f"create table items (id int {key}, name text) using {method};"
                          f"insert into items select g, md5(g::text) from generate_series(1, {ROWS}) g;"
                          "create index by_name on items (upper(name))")
        self.root.execute("vacuum full")

    def damage_pages_with(self, text, engine="btree"):
        self.server.kill()
        path = self.data / "store" / engine / "btree"
        content = path.read_bytes()
        offsets = [content.find(text.encode(), page, page + PAGE_BYTES) for page in range(0, len(content), PAGE_BYTES)]
        self.assertGreater(max(offsets), 0)
        flip(path, *(offset for offset in offsets if offset >= 0))
        self.restart()

    def damage_run(self):
        self.server.kill()
        path = max((self.data / "store" / "lsm").glob("run-*"), key=lambda run: run.stat().st_size)
        flip(path, path.stat().st_size // 2)
        self.restart()

    def crash(self):
        self.server.kill()
        self.restart()

    def run_phantomd(self, *arguments):
        result = subprocess.run([PHANTOMD, *arguments], capture_output=True, text=True, check=False, timeout=100)
        return result.returncode, result.stdout + result.stderr

    def expect_blamed(self, name):
        self.expect("select distinct object from phantomdb_check() where object ~ '^[^/]'", name)
        self.await_rows(ALERT, "PhantomDBDataDamaged")

    def expect_repaired(self):
        self.expect("select * from phantomdb_check()")
        self.await_rows(ALERT)
        self.root.execute(f"select phantomdb_backup('{self.folder}/backup')")
        self.crash()
        self.expect("select * from phantomdb_check()")

    def expect_salvage(self, most_lost):
        self.fails("select count(name) from items", "XX001")
        self.expect_blamed('table "postgres.public.items"')
        self.fails("select phantom.give_up_range('items')", "42501", self.connect("clerk"))
        self.root.execute("begin; select phantom.give_up_range('items'); rollback")
        self.fails("select count(name) from items", "XX001")
        [rows] = self.rows("select phantom.give_up_range('items')")
        self.assertIn(ROWS - rows, range(1, most_lost + 1))
        self.expect("select count(distinct id) from items where name = md5(id::text)", rows)
        self.fails("select phantom.give_up_range('items')", "55000")

    def test_writes_to_a_damaged_index_commit_and_recover(self):
        self.create_items()
        self.root.execute(f"insert into items values (-1, '{digest(7)}a')")  # Recovery meets the page first.
        self.damage_pages_with(digest(7).upper())
        lookup = f"select count(*) from items where upper(name) between '{digest(7).upper()}' and '{digest(7).upper()}Z'"
        for step in "select 1", "checkpoint":
            self.root.execute(f"insert into items select min(id) - 1, '{digest(7)}b' from items")
            self.root.execute(step)
            self.crash()
            self.await_rows(ALERT, "PhantomDBDataDamaged")
            self.fails(lookup, "XX001")
        self.expect("select count(name) from items", ROWS + 3)
        self.expect(f"select id from items where upper(name) = '{digest(1).upper()}'", 1)
        self.expect_blamed('index "by_name" of table "postgres.public.items"')
        self.root.execute("reindex index by_name")
        self.expect(lookup, 4)
        self.expect_repaired()

    def test_the_last_page_of_the_file_hides_no_new_table(self):
        self.create_items()
        self.damage_pages_with(max(map(digest, range(1, ROWS + 1))).upper())
        self.root.execute("create table later (id int primary key, note text unique, body text);"
                          "insert into later select 1, 'a', string_agg(md5(g::text), '') from generate_series(1, 9000) g")
        self.expect("select length(body) from later", 32 * 9000)
        self.root.execute("reindex index concurrently by_name")
        self.expect_repaired()

    def test_unique_and_hash_indexes(self):
        self.create_items()
        self.root.execute("drop index by_name; create unique index on items (reverse(name)); create index on items using hash (name)")
        self.root.execute("checkpoint")
        self.damage_pages_with(digest(7)[::-1])
        self.damage_pages_with(digest(8), "hash")
        self.root.execute("delete from items where id = 8")
        self.fails(f"insert into items values (0, '{digest(7)}')", "XX001")
        self.root.execute("reindex table items")
        self.fails(f"insert into items values (0, '{digest(7)}')", "23505")
        self.expect_repaired()

    def test_other_rows_of_a_damaged_table_stay_usable(self):
        self.create_items()
        self.damage_pages_with(digest(2000))
        self.expect("select count(name) from items where id < 10", 9)
        self.expect("select count(name) from items where id > 2500", ROWS - 2500)
        self.expect("select id from items order by id desc limit 1", ROWS)
        for statement in "explain select * from items where name < 'a'", "analyze", "vacuum full", "table phantom.metrics":
            self.root.execute(statement)
        self.root.execute("update items set name = name where id < 1500")
        self.fails("insert into items values (2000, 'duplicate')", "XX001")
        self.expect_salvage(300)
        self.expect_repaired()

    def test_a_commit_that_recovery_applies_to_a_damaged_page_is_kept(self):
        self.create_items(key="")
        self.root.execute("update items set id = -1, name = md5('-1') where id = 2000")
        self.damage_pages_with(digest(2000))
        self.expect_salvage(300)
        self.expect("select id from items where id in (-1, 2000)", -1)
        self.expect_repaired()

    def test_a_large_value_loses_only_its_row(self):
        self.create_items()
        self.root.execute("alter table items add body text; update items set body = "
                          "(select string_agg(md5(id || '.' || g), '') from generate_series(1, 2000) g) where id in (5, 6)")
        self.root.execute("checkpoint")
        self.damage_pages_with(digest("5.1000"))
        self.expect("select phantom.give_up_range('items')", ROWS - 1)
        self.expect("select id, length(body) from items where body is not null", (6, 64000))
        self.expect_repaired()

    def test_the_last_page_of_a_table_without_a_key(self):
        self.create_items(key="")
        self.root.execute("drop index by_name")  # It shares the page.
        self.damage_pages_with(digest(ROWS))
        self.root.execute("begin; savepoint s; truncate items; insert into items values (0); rollback to s")
        self.fails("insert into items values (0)", "XX001")  # A low row number would overwrite a row.
        self.root.execute("rollback")
        self.expect_salvage(300)
        self.root.execute("insert into items values (0)")
        self.expect_repaired()

    def test_a_change_feed_is_named(self):
        self.root.execute("create table items (id int primary key, name text) with (keep_changes = '1 hour')")
        self.root.execute(f"insert into items select g, md5(g::text) from generate_series(1, {ROWS}) g; truncate items")
        self.root.execute("vacuum full")
        self.damage_pages_with(digest(2000))
        self.expect_blamed('change feed of table "postgres.public.items"')
        self.root.execute("alter table items reset (keep_changes)")
        self.expect_repaired()

    def test_a_missing_wal_folder_before_the_first_checkpoint(self):
        self.server.kill()
        (self.data / "log").rename(self.folder / "moved")
        self.assertRaisesRegex(RuntimeError, "WAL folder .* is missing", self.restart)

    def test_truncate_and_reload_in_one_transaction(self):
        self.create_items()
        self.damage_pages_with(digest(2000))
        self.root.execute(f"begin; truncate items; insert into items select g, 'new' from generate_series(1, {ROWS}) g;"
                          "update items set name = 'newer' where id % 2 = 0; commit")
        self.expect("select count(*) from items where name = 'newer'", ROWS // 2)
        self.expect_repaired()

    def test_lsm_table(self):
        self.create_items("lsm")
        self.damage_run()
        self.expect("select count(name) from items where id < 10", 9)
        self.expect_salvage(600)
        self.root.execute("vacuum full")
        self.expect_repaired()

    def test_columnar_table(self):
        self.create_items("columnar")
        self.damage_run()
        self.expect_salvage(2048)
        self.root.execute("vacuum full")
        self.expect_repaired()

    def test_a_damaged_run_goes_with_its_table(self):
        self.create_items("lsm")
        self.damage_run()
        self.root.execute("drop table items; create table later using lsm as select 1 id")
        self.root.execute("vacuum full")
        self.expect_repaired()

    def test_a_missing_wal_segment_prevents_the_start(self):
        self.root.execute("checkpoint")
        self.root.execute("insert into t values (3)")
        self.server.kill()
        newest = max((self.data / "log").glob("log-*"))
        content = newest.read_bytes()
        for lose in (lambda: newest.write_bytes(b""), newest.unlink):
            lose()
            status, output = self.run_phantomd("--data", self.data, "--listen", "127.0.0.1:0")
            self.assertNotEqual(status, 0)
            self.assertRegex(output, f"(?s){newest.name}.*is missing or empty.*phantomd --restore")
        newest.write_bytes(content)
        self.restart()
        self.expect("select count(*) from t", 3)

    def test_stored_directories_with_damage(self):
        archive = pathlib.Path(__file__).parents[1] / "promises" / "ee6d4c7" / "directories.tar.zst"
        subprocess.run(["tar", "--zstd", "-xf", archive, "-C", self.folder], check=True)
        for name in "detached", "damaged_earlier":
            self.server.kill()
            shutil.rmtree(self.data)
            (self.folder / name).rename(self.data)
            self.restart()
            self.root.execute("create table later (id int primary key); insert into later values (1)")
            self.expect_blamed('index "by_name" of table "postgres.public.items"')
            self.root.execute("reindex index by_name")
            self.expect_repaired()
            (self.folder / "backup").unlink()

    def test_small_files(self):
        self.create_items("lsm")
        for pattern in "store/engines", "store/lsm/manifest-*":
            self.server.kill()
            flip(max(self.data.glob(pattern)), 20)
            self.restart()
            self.await_rows(ALERT, "PhantomDBDataDamaged")
            self.root.execute("update items set name = name where id = 1")
            self.expect("select count(name) from items", ROWS)
            self.expect("select * from phantomdb_check()")

    def test_the_check_reads_keys_and_the_audit_log(self):
        self.server.stop()
        key, encrypted = self.folder / "key", self.folder / "encrypted"
        key.write_text("ab" * 32)
        key.chmod(0o600)
        self.assertEqual(self.run_phantomd("--encrypt", self.data, "--data", encrypted, "--key-file", key)[0], 0)
        for directory, name in (self.data, "audit/changes.jsonl"), (encrypted, "audit/changes.jsonl"), (encrypted, "phantomdb.keys"):
            check = "--check", directory, *(("--key-file", key) if directory == encrypted else ())
            self.assertEqual(self.run_phantomd(*check)[0], 0)
            flip(directory / name, 20)
            status, output = self.run_phantomd(*check)
            self.assertEqual(status, 1)
            self.assertIn(name, output)
            flip(directory / name, 20)
