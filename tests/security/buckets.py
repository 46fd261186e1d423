"""Continuous backup to S3. PHANTOMDB_RESTORES sets the number of random times to which each history is restored."""

import os
import random
import shutil
import time
from unittest import mock

import stage
from point_in_time import now
from s3_servers import CREDENTIALS, FaultyBucket, Seaweed
from scene import MARK, Scene, from_conda
from stage import psql, servers

RESTORES = int(os.environ.get("PHANTOMDB_RESTORES", "8"))
TABLE = f"create table t (id int primary key, n int, body text); insert into t select i, 0, '{MARK}' from generate_series(1, 200) i;"
# The snapshot gives all Raft groups a new time, so that a restore can tell the commits before it from later ones.
DIGEST = "begin isolation level repeatable read; select md5(string_agg(t::text, '' order by id)) from t; commit"
BACKUP = "select phantom.backup_to_archive();"
UNSCHEDULED = "--set=phantomdb.backup_interval=0", "--set=phantomdb.trial_restore_interval=0"


class Buckets(Scene):
    def setUp(self):
        super().setUp()
        inherited = {name: text for name, text in os.environ.items() if not name.startswith("AWS_")}
        self.enterContext(mock.patch.dict(os.environ, inherited | CREDENTIALS | {"no_proxy": "*"}, clear=True))
        self.bucket, self.random, self.history = self.enterContext(FaultyBucket()), random.Random(2), []

    def restore(self, url, *options, key=(), fails=None):
        shutil.rmtree(target := self.folder / "restored", ignore_errors=True)
        self.phantomd("--restore", url, "--data", target, *options, *key, fails=fails)
        self.assertEqual(target.exists(), not fails)
        return None if fails else self.shell(target, DIGEST, *key)

    def record(self, server, steps=max(6, RESTORES // 3)):
        """An update may fail after a kill. The history has whatever the database showed."""
        for _ in range(steps):
            psql(server, f"update t set n = n + 1 where id % 17 = {self.random.randrange(17)}")
            if (seen := psql(server, DIGEST)).returncode == 0:
                self.history.append((now(), seen.stdout.split()))

    def check_history(self, url, key=()):
        self.assertGreaterEqual(len({rows[0] for _, rows in self.history}), RESTORES)
        for until, rows in self.random.sample(self.history, RESTORES):
            self.assertEqual(self.restore(url, "--until", until, key=key), rows, until)
        self.assertEqual(self.restore(url, key=key), self.history[-1][1])

    def test_seaweedfs_with_the_schedule_and_a_new_master_key(self):
        url, key = Seaweed(from_conda("seaweedfs", "weed") / "bin/weed", self.folder / "weed").url, self.new_key()
        with mock.patch.dict(os.environ, AWS_SECRET_ACCESS_KEY="wrong"):
            self.phantomd("--data", self.folder / "refused", "--archive", url, fails="HTTP 403")
        server = self.start("server", "--archive", url, *key)
        self.sql(server, TABLE)
        self.eventually(server, "select count(tested) from phantom.archived_backups", ["1"])
        old_key = "--key-file", shutil.copy(key[1], self.folder / "old")
        for _ in range(4):
            self.record(server)
            stage.crash(server)
            self.sql(server, BACKUP)
        self.new_key()
        self.sql(server, "select phantom.rotate_master_key(); select phantom.rotate_data_keys();" + BACKUP)
        self.assertNotIn("background task failed", server.log())
        server.kill()
        self.check_history(url, key)
        self.restore(url, key=old_key, fails="wrong key")
        self.restore(url, fails="no key was given")
        self.phantomd("--data", self.folder / "another", "--archive", url, *key, fails="another database")

    def test_a_cluster_through_kills_and_faults(self):
        key, bucket = self.new_key(), self.bucket
        timeouts = "--set=phantomdb.election_timeout=1000", "--set=phantomdb.cluster_timeout=60000"
        nodes = servers.cluster(stage.PHANTOMD, self.folder, "--http", "", "--archive", bucket.url, *key, *timeouts, *UNSCHEDULED)
        self.sql(nodes[0], TABLE + BACKUP)
        bucket.fault_share = 0.15
        self.record(nodes[0])
        servers.use_groups(nodes[0], 2)
        self.eventually(nodes[0], "select count(distinct raft_group) from phantom.shard_spans where raft_group > 0", ["2"])
        for number, node in enumerate(nodes):
            stage.crash(self.leader_of(nodes))
            if number == 1:
                bucket.flowing.clear()
                time.sleep(1.5)
            self.record(node)
            bucket.flowing.set()
            bucket.fault_share = 0
            self.eventually(node, "select phantom.backup_to_archive() > 0", ["t"])
            bucket.fault_share = 0.15
        for node in nodes:
            node.kill()
        self.assertEqual(len(bucket.seen), 4)
        self.assertFalse(any(MARK.encode() in bucket.objects[name] for name in bucket.names("")))
        bucket.fault_share = 0.02
        self.check_history(bucket.url, key)

        (self.folder / "first").mkdir()
        options = "--node-id", "1", "--peers", f"1=127.0.0.1:{servers.free_port()}", *key
        self.phantomd("--restore", bucket.url, "--data", self.folder / "first/data", *options)
        self.eventually(self.start("first", *options), DIGEST, self.history[-1][1])

    def test_an_outage_and_a_copied_directory_lose_nothing(self):
        server = self.start("server", "--archive", self.bucket.url, *UNSCHEDULED)
        self.sql(server, TABLE + BACKUP)
        self.bucket.fault_share = 1
        for _ in range(4):
            self.record(server)
            self.sql(server, "checkpoint")
            stage.crash(server)
        self.eventually(server, "select count(*) from phantom.alerts where name = 'PhantomDBBackgroundTaskFails'", ["1"])
        server.kill()
        self.bucket.fault_share = 0
        copy = shutil.copytree(server.folder / "data", self.folder / "copy")
        self.assertEqual(self.shell(copy, "delete from t"), [])
        self.phantomd("--data", copy, "--archive", self.bucket.url, fails="belongs to directory")
        self.assertEqual(self.shell(server.folder / "data", "create table embedded ()"), [])
        self.check_history(self.bucket.url)
        self.assertTrue(any(MARK.encode() in content for content in self.bucket.objects.values()))
        self.bucket.objects.clear()
        stage.crash(server)
        server.wait(lambda: "is missing" in server.log(), 60)
        self.assertEqual(self.bucket.objects, {})

    def test_retention_shared_chunks_and_damage(self):
        bucket = self.bucket
        server = self.start("server", "--archive", bucket.url, "--set=phantomdb.backup_retention=0", *UNSCHEDULED)
        self.restore(bucket.url, fails="has no backup")
        [first] = self.sql(server, TABLE + "create table big as select i, repeat(md5(i::text), 30) from generate_series(1, 40000) i;" + BACKUP)
        oldest_log = bucket.names("log/")[0]
        for _ in range(3):
            self.record(server, 1)
            self.assertLess(int(self.sql(server, BACKUP)[0]), int(first) / 4)
        self.assertEqual((len(bucket.names("backups/")), oldest_log in bucket.objects), (2, False))
        self.restore(bucket.url, "--until", self.history[1][0], fails="the oldest backup ended")
        self.assertEqual(self.restore(bucket.url, "--until", self.history[2][0]), self.history[2][1])

        bucket.objects[bucket.names("chunks/")[0]] += b"x"
        self.refused(server, "select phantom.trial_restore()", "XX001")
        self.sql(server, BACKUP + "select phantom.trial_restore()")
        bucket.objects[bucket.names("chunks/")[0]] = bucket.objects[bucket.names("chunks/")[0]][:-1]
        del bucket.objects[bucket.names("chunks/")[-1]]
        self.assertEqual(self.restore(bucket.url), self.history[-1][1])  # It falls back to the earlier backup.
        for _ in range(2):
            self.record(server, 1)
            server.restart()
        server.stop()
        del bucket.objects[bucket.names("log/")[-2]]
        self.restore(bucket.url, fails="damaged or missing")

    def test_bad_addresses_and_stores_are_refused(self):
        self.bucket.is_conditional = False
        endpoint = "?endpoint=" + self.bucket.endpoint
        for url, message in (
            (self.bucket.url, "conditional writes"),
            ("s3://" + endpoint, "invalid bucket"),
            ("s3://bucket/../x" + endpoint, "invalid prefix"),
            (self.bucket.url + "&secret=1", "invalid parameter"),
            ("azure://bucket", "not supported"),
            (f"file:{self.folder}", "must begin with"),
            (f"file://{self.folder}/missing", "does not exist"),
        ):
            self.phantomd("--data", self.folder / "data", "--archive", url, fails=message)
        self.assertEqual((self.bucket.objects, list(self.folder.iterdir())), ({}, []))

    def test_sources_of_credentials(self):
        del os.environ["AWS_ACCESS_KEY_ID"]
        os.environ["AWS_ENDPOINT_URL_STS"] = self.bucket.endpoint
        self.restore(self.bucket.url, fails="no credentials")
        (self.folder / "token").write_text("identity\n")
        (self.folder / "ini").write_text("[default]\r\naws_access_key_id = file\r\naws_secret_access_key=s\n[x]\naws_access_key_id=x\n")
        for variable, text, access_key in (
            ("AWS_SHARED_CREDENTIALS_FILE", self.folder / "ini", "file"),
            ("AWS_WEB_IDENTITY_TOKEN_FILE", self.folder / "token", "identity"),
            ("PHANTOMDB_S3_CREDENTIALS_COMMAND", """echo '{"AccessKeyId": "command", "SecretAccessKey": "s"}'""", "command"),
        ):
            os.environ[variable] = str(text)
            self.restore(self.bucket.url, fails="has no backup")
            self.assertIn(f"Credential={access_key}/", self.bucket.last_headers)


if __name__ == "__main__":
    stage.main()
