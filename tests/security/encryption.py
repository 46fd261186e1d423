"""Encryption at rest on real servers. tests/torture/ has the power cuts and the check of every write."""

import shutil
import struct
import time

import stage
from point_in_time import crc32c
from scene import MARK, Scene, contents
from stage import Client, psql, servers

ENGINES = "btree", "lsm", "columnar"
LOAD = "".join(
    f"""create table t_{engine} (id int primary key, body text) using {engine};
    create index on t_{engine} using hash (body);
    insert into t_{engine} select i, md5(i::text) || '{MARK}' from generate_series(1, 5000) i;"""
    for engine in ENGINES
)
# These sizes lie around the ends of a page and of a sealed part.
LOAD += f"""comment on table t_btree is '{MARK}'; create table large (id int primary key, body text);
    insert into large select n, rpad('', n, '{MARK}') from (select generate_series(16330, 16390, 4) union values (1048570), (3000000)) s (n);"""
DIGEST = "".join(f"select count(*), md5(string_agg(body, '' order by id)) from {table};" for table in ("large", *(f"t_{e}" for e in ENGINES)))
AUDIT = "select count(*) from phantom.audit_log where statement like 'create table%';"


class Encryption(Scene):
    def setUp(self):
        super().setUp()
        self.key, self.data = self.new_key(), self.folder / "server/data"

    def loaded(self, *options):
        server = self.start("server", *options)
        self.sql(server, LOAD + "checkpoint; update t_lsm set body = body || '.' where id < 9")
        return server, self.sql(server, DIGEST)

    def test_no_file_has_plain_text_and_backups_restore(self):
        server, _ = self.loaded(*self.key)
        (backups := self.folder / "backups").mkdir()
        self.sql(server, f"select phantomdb_backup('{backups}/full'); delete from t_btree where id < 99; select phantomdb_backup('{backups}/more', 'full')")
        self.sql(server, f"select phantom.set_recovery_key('{self.new_key('spare')[1]}')")
        self.refused(server, f"select phantomdb_backup('{backups}/mixed', 'full')", "55000")
        digest = self.sql(server, DIGEST)
        with Client(server) as client:
            client("set phantomdb.operator_memory = 64; begin; update t_btree set body = body; update large set body = body")
            self.assertEqual(client(DIGEST), digest)
            self.assertGreater(sum(map(len, contents(self.data / "temp").values())), 100_000)
            server.kill()
        self.assertEqual(self.files_with_mark(self.data) + self.files_with_mark(backups), [])
        self.assertEqual(self.shell(self.data, DIGEST + AUDIT, *self.key), [*digest, "4"])

        (again := self.folder / "again").mkdir()
        restore = "--restore", backups / "more", "--data", again
        self.phantomd(*restore, fails="no key was given")
        self.phantomd(*restore, *self.new_key("other"), fails="wrong key")
        self.phantomd(*restore, *self.key)
        self.phantomd("--check", again, *self.key)
        self.assertEqual((self.shell(again, DIGEST, *self.key), self.files_with_mark(again)), (digest, []))
        (backups / "full").write_bytes((backups / "full").read_bytes()[:-1])
        self.phantomd("--restore", backups / "full", "--data", self.folder / "third", *self.key, fails="damaged")

    def test_a_wrong_key_changes_nothing_and_differs_from_damage(self):
        server, digest = self.loaded(*self.key)
        server.kill()
        before = contents(self.data)
        (self.folder / "short").write_text("abcd\n")
        (self.folder / "comment").write_text("# production\ncorrect horse\n")
        for options, message in (
            ((), "28P01.*no key was given"),
            (self.new_key("other"), "28P01.*wrong key"),
            (("--passphrase-file", self.key[1]), "28P01.*wrong key"),
            (("--key-file", self.folder / "short"), "F0000.*valid key"),
            (("--key-file", ""), "F0000"),
            (("--key-command", "false"), "F0000.*command failed"),
            ((*self.key, "--archive", self.folder / "plain"), "plain folder"),
        ):
            self.phantomd("--data", self.data, "--listen", "127.0.0.1:0", *options, fails=message)
            self.assertTrue(contents(self.data) == before, options)
        commented = "--passphrase-file", self.folder / "comment"
        self.phantomd("--data", self.folder / "new", "--listen", "127.0.0.1:0", *commented, fails="F0000.*comments")
        (self.data / "phantomdb.keys").write_text("damaged")
        self.assertEqual(self.shell(self.data, DIGEST, *self.key), digest)
        for name in "phantomdb.keys", "phantomdb.keys.copy":
            (self.data / name).write_bytes(before[self.data / name][:-1])
        self.phantomd("--data", self.data, *self.key, fails="XX001")

    def test_changes_are_found_despite_a_corrected_checksum(self):
        self.shell(self.data, "create table t as select 1; checkpoint", *self.key)
        self.shell(self.data, "insert into t values (2)", *self.key)

        def change_pages(content):
            for at in range(2 << 14, len(content), 1 << 14):
                if struct.unpack_from("<I", content, at)[0] == crc32c(content[at + 4 : at + 16384]):
                    content[at + 8000] ^= 1
                    struct.pack_into("<I", content, at, crc32c(content[at + 4 : at + 16384]))

        def change_record(content):
            content[70] ^= 1
            payload = content[64 : 64 + struct.unpack_from("<I", content, 32)[0]]
            struct.pack_into("<I", content, 36, crc32c(payload + content[32:36] + content[40:64]))

        def swap_store(content):
            content[:] = (self.data / "store/btree/btree").read_bytes()

        for pattern, change, message in (
            ("store/btree/btree", change_pages, "it was changed"),
            ("log/log-*", change_record, "was changed at offset 32"),
            ("store/hash/btree", swap_store, "neither of its roots"),
        ):
            copy = shutil.copytree(self.data, self.folder / change.__name__)
            file = max(copy.glob(pattern))
            change(content := bytearray(file.read_bytes()))
            file.write_bytes(content)
            self.phantomd("--check", copy, *self.key, fails=message)

    def test_keys_rotate_under_load_and_after_a_kill(self):
        self.new_key("default")
        server, digest = self.loaded("--key-command", f"cat {self.folder}/%n", "--set", "shared_buffers=2MB")
        recovery = self.new_key("spare")
        self.sql(server, f"create role ada login; select phantom.set_recovery_key('{recovery[1]}')")
        self.refused(server, "select phantom.rotate_data_keys()", "42501", user="ada")
        self.refused(server, "select phantom.rotate_master_key()", "55000")
        self.refused(server, f"select phantom.set_recovery_key('{recovery[1]}')", "55000")
        self.refused(server, "select phantom.rotate_master_key('a;b')", "22023")
        self.refused(server, "select phantom.rotate_master_key('missing')", "F0000")
        with Client(server) as writer, Client(server) as reader:
            reader("begin isolation level repeatable read; select from large limit 0")
            updates = "".join(f"update t_{engine} set body = body where id = i * 37 % 5000;" for engine in ENGINES)
            writer.send(f"do $$ begin for i in 1..100000000 loop {updates} commit; end loop; end $$")
            self.assertIn("recovery key was removed", psql(server, "select phantom.rotate_master_key('key')").stderr)
            self.sql(server, f"select phantom.set_recovery_key('{recovery[1]}'); select phantom.rotate_data_keys(); select phantom.rotate_data_keys()")
            self.assertEqual((self.sql(server, "table phantom.encryption"), reader(DIGEST)), (["t|1|f"], digest))
            self.sql(server, "alter system set phantomdb.background_write_rate = 64; select pg_reload_conf()")
            reader.send("select phantom.rotate_data_keys()")
            self.eventually(server, "select rotating from phantom.encryption", ["t"])
            server.kill()
        (self.data / "phantomdb.auto.conf").unlink()
        self.phantomd("--check", self.data, "--key-file", self.folder / "default", fails="wrong key")
        stage.crash(server)
        self.eventually(server, "table phantom.encryption", ["t|1|f"])
        server.kill()
        self.phantomd("--check", self.data, *self.key)
        self.assertEqual(self.shell(self.data, DIGEST + AUDIT, *recovery), [*digest, "4"])

    def test_keys_rotate_after_a_server_has_become_a_cluster(self):
        server, digest = self.loaded(*self.key)
        self.refused(server, "select phantom.rotate_master_key('renamed')", "55000")
        self.sql(server, f"select phantom.start_cluster('127.0.0.1:{servers.free_port()}'); select phantom.rotate_data_keys()")
        stage.crash(server)
        self.eventually(server, DIGEST, digest)

    def test_a_plain_directory_is_converted(self):
        server, digest = self.loaded()
        self.sql(server, f"alter system set work_mem = '9MB'; select phantomdb_backup('{self.folder}/plain')")
        server.stop()
        self.assertGreater(len(self.files_with_mark(self.data)), 2)
        (self.folder / "phrase").write_text("correct horse\r\n")
        phrase, new = ("--passphrase-file", self.folder / "phrase"), self.folder / "new"
        self.phantomd("--data", self.data, *self.key, fails="--encrypt")
        self.phantomd("--restore", self.folder / "plain", "--data", new, *self.key, fails="not encrypted")
        self.phantomd("--encrypt", self.data, "--data", new, *phrase)
        self.assertEqual(self.files_with_mark(new), [])
        self.assertEqual(self.shell(new, DIGEST + AUDIT + "show work_mem", *phrase), [*digest, "4", "9MB"])

    def test_a_cluster_is_converted_node_by_node(self):
        settings = "phantomdb.election_timeout=1000", "phantomdb.cluster_timeout=60000", "wal_keep_size=0"
        nodes = servers.cluster(stage.PHANTOMD, self.folder, "--http", "", *(f"--set={setting}" for setting in settings))
        servers.use_groups(nodes[0], 2)
        self.sql(nodes[0], LOAD)
        digest = self.sql(nodes[0], DIGEST)
        for number, node in enumerate(nodes, 1):
            for each in nodes:
                self.sql(each, "checkpoint")
            node.stop()
            shutil.rmtree(node.folder / "data")
            node.command += self.new_key(f"key{number}")
            stage.crash(node)
            node.wait(lambda node=node: len(list(node.folder.glob("data/groups/*/*/raft"))) == 2, 100)
            for each in nodes:
                self.eventually(each, "select count(*) from phantom.groups where state in ('root', 'ready') and cardinality(voters) = 3", ["3"])
            self.assertEqual(self.sql(node, DIGEST), digest)
        for node in nodes:
            while "55006" in psql(node, "select phantom.rotate_data_keys()").stderr:
                time.sleep(0.2)
            self.assertEqual(self.sql(node, "table phantom.encryption"), ["t|1|f"])
        for node in nodes:
            node.kill()
            self.assertEqual(self.files_with_mark(node.folder / "data"), [])
            self.phantomd("--check", node.folder / "data", *node.command[-2:])
        for node in nodes:
            node.launch()
        self.eventually(nodes[0], DIGEST, digest)


if __name__ == "__main__":
    stage.main()
