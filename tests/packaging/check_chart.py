"""The life of a release of the Helm chart, as kubernetes.md tells it, with a node killed and an upgrade that fails."""

from __future__ import annotations

import concurrent.futures
import ctypes
import pathlib
import re
import signal
import sys
import threading
from typing import TYPE_CHECKING

import programs
from commands import PROJECT, Folders, Missing, need, refused, run, step, wait_until
from page import repository_url, section

if TYPE_CHECKING:
    from kubernetes_stand_in.pod import Pod
    from kubernetes_stand_in.reader import Reader

CLONE_NEWNET = 0x40000000
CHART = "./phantomdb-*.tgz"


def ask(pod: Pod, statement: str, **variables: str) -> str:
    done = pod.execute("phantomsql", "-qAt", "-c", statement, **variables)
    assert done.returncode == 0, f"{statement} on {pod.name}: {done.stderr}"
    return done.stdout.strip()


class Story:
    def __init__(self, reader: Reader, url: str) -> None:
        self.reader, self.cluster, self.nodes, self.url = reader, reader.cluster, reader.cluster.nodes, url
        self.acknowledged: list[int] = []
        self.tried = 0

    def follow(self, heading: str, **placeholders: str) -> str:
        return section("kubernetes.md", heading, URL_OF_PHANTOMDB=self.url, **placeholders).follow(self.reader.folder, self.reader.shell)

    def chart_file(self) -> str:
        [file] = self.reader.folder.glob(CHART)
        return str(file)

    def write(self) -> bool:
        """One row through the Service, as a program in another pod would."""
        self.tried += 1
        statement = f"insert into orders values ({self.tried})"
        if self.client.execute("phantomsql", self.service, "-c", statement, PGCONNECT_TIMEOUT="5").returncode:
            return False
        self.acknowledged.append(self.tried)
        return True

    def expect_all_rows(self, release: str = "phantomdb") -> None:
        for pod in self.cluster.available(release):
            rows = ask(pod, "table orders", PGOPTIONS="-c phantomdb.on_follower=redirect").split()
            assert set(self.acknowledged) <= set(map(int, rows)), f"{pod.name} lacks some of {self.acknowledged}: {rows}"

    def await_nodes(self, count: int) -> None:
        wait_until(f"{count} pods are ready", lambda: len(self.cluster.available("phantomdb")) == count)

    def install(self) -> None:
        self.follow("Install")
        assert all(pod.passes("livenessProbe") for pod in self.nodes.values())
        template = self.cluster.objects["StatefulSet", "phantomdb"]["spec"]["template"]
        [container] = template["spec"]["containers"]
        idle = container | {"command": ["sleep", "infinity"], "args": [], "volumeMounts": [{"name": "tls", "mountPath": "/tls"}]}
        spec = {"template": {"metadata": {"labels": {}}, "spec": template["spec"] | {"containers": [idle]}}}
        self.client = self.cluster.start_job("client", spec)
        self.service = "host=phantomdb sslmode=verify-full"
        self.client.variables["PGSSLROOTCERT"] = "/tls/ca.crt"

        step("every node takes writes; nobody gets in without the password, or in clear")
        ask(self.nodes["phantomdb-0"], "create table orders (id int primary key)")
        for number, pod in enumerate(self.nodes.values()):
            ask(pod, f"insert into orders values (-1 - {number})")
            assert "password authentication failed" in pod.execute("phantomsql", "-c", "select 1", PGPASSWORD="wrong").stderr
        assert self.write()
        assert "TLS" in self.client.execute("phantomsql", "host=phantomdb sslmode=disable", "-c", "select 1").stderr
        password = self.client.variables["PGPASSWORD"]
        assert not any(password in str(pod.process.args) + pod.log() for pod in self.nodes.values())

    def kill_the_leader(self) -> None:
        step("the leader is killed; the others go on, and it catches up")
        [leader] = (pod for pod in self.nodes.values() if pod.answers("/ready?write"))
        leader.is_held_down = True
        leader.send(signal.SIGKILL)
        self.await_nodes(2)
        wait_until("the Service takes a write", self.write)
        leader.is_held_down = False
        self.await_nodes(3)
        self.expect_all_rows()

    def upgrade(self) -> None:
        # By ordinals, up or down, this leader would not be the last.
        def middle_leads() -> bool:
            self.nodes["phantomdb-0"].execute("phantomsql", "-c", "select phantom.transfer_leadership(2)")
            return self.nodes["phantomdb-1"].answers("/ready?write")

        wait_until("node 2 leads", middle_leads)
        secrets, rows_before, done = self.cluster.of_kind("Secret"), len(self.acknowledged), threading.Event()

        def keep_writing() -> None:
            while not done.wait(0.5):
                self.write()

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(keep_writing)
            try:
                self.follow("Upgrade")
            finally:
                done.set()
            writer.result()
        log = self.cluster.jobs["phantomdb-upgrade"].log()
        assert all(re.search(f"replacing {name},.*keeps a majority", log) for name in self.nodes), log
        evictions = self.cluster.evictions
        assert sorted(each.pod for each in evictions) == sorted(self.nodes), evictions
        assert all(each.others_ready == 2 for each in evictions), evictions
        assert not any(each.was_leader for each in evictions[:-1]), evictions
        assert all(pod.container["image"].endswith(":2") and pod.is_ready for pod in self.nodes.values())
        assert self.cluster.of_kind("Secret") == secrets, "an upgrade has to keep password and certificates"
        assert len(self.acknowledged) > rows_before
        self.expect_all_rows()

    def fail_to_upgrade(self) -> None:
        step("an upgrade with a wrong setting costs one pod")
        self.cluster.evictions.clear()
        [job] = self.reader.helm("upgrade", "phantomdb", self.chart_file(), "--reuse-values", "--set", "settings.max_connections=many")
        wait_until("a new pod fails", lambda: any('"failed"' in pod.log() for pod in self.cluster.selected({})))
        wait_until("the job waits", lambda: "2 of 3 pods are ready" in job.log())
        wait_until("the Service takes a write", self.write)
        self.follow("Go back")
        first, second = self.cluster.evictions
        assert first.pod == second.pod, self.cluster.evictions
        self.expect_all_rows()

    def back_up(self) -> str:
        node = self.nodes["phantomdb-0"]
        for statement in ("create role clerk login password 'open sesame'", "grant select on orders to clerk", "create database second"):
            ask(node, statement)
        self.cluster.evictions.clear()
        [file] = re.findall(r"^done: (\S+),", self.follow("Back up"), re.M)
        assert not self.cluster.evictions, "backups need no restart"

        step("only the newest backups are kept")
        folder = self.cluster.machine.claim("backups")
        older = [f"phantomdb-2020010{day}T030000Z.sql.gz" for day in range(1, 9)]
        for name in (*older, "other-20200101T030000Z.sql.gz"):
            (folder / name).touch()
        self.reader.shell("kubectl create job second --from=cronjob/phantomdb-backup\nkubectl wait job/second --for=condition=complete --timeout=5m")
        kept = sorted(path.name for path in folder.iterdir())
        assert len(kept) == 1 + 7 and kept[0].startswith("other") and older[0] not in kept and file in kept, kept
        return str(file)

    def match_backup_alert(self) -> None:
        """phantomdb.rules.test.yml tests the alert itself, with names like these."""
        step("the Prometheus rules derive the name of each release's CronJob from its pods")
        rules = (PROJECT / "deploy/observability/phantomdb.rules.yml").read_text()
        [(replacement, pod_pattern)] = re.findall(r'"cronjob", "(.+?)", "pod", "(.+?)"', rules)
        [cronjob_pattern] = re.findall(r'cronjob=~"(.+?)"', rules)
        for release in ("phantomdb", "shop-2", "x" * 53):
            manifests = self.reader.render(release, [self.chart_file(), "--set", "image=x,backup.claim=backups"])
            names = {manifest["kind"]: manifest["metadata"]["name"] for manifest in manifests}
            pod = re.fullmatch(pod_pattern, names["StatefulSet"] + "-0")
            assert pod and replacement.replace("$1", pod[1]) == names["CronJob"], names
            assert re.fullmatch(cronjob_pattern, names["CronJob"]), names

    def render_bucket_and_key(self) -> None:
        step("a bucket and a key reach the nodes, and the dumps to a claim go on")
        values = "image=x,backup.claim=backups,backup.bucket=s3://b/p?region=r,backup.credentialsSecret=s3,encryptionSecret=master"
        manifests = {manifest["kind"]: manifest for manifest in self.reader.render("shop", [self.chart_file(), "--set", values])}
        pod = manifests["StatefulSet"]["spec"]["template"]["spec"]
        [node] = pod["containers"]
        assert {"--archive=s3://b/p?region=r", "--key-file=/etc/phantomdb/key/key"} <= set(node["args"]) and "--no-archive" not in node["args"]
        assert node["envFrom"] == [{"secretRef": {"name": "s3"}}] and "CronJob" in manifests
        assert pod["volumes"][0]["secret"]["secretName"] == "master" and node["volumeMounts"][-1]["name"] == pod["volumes"][0]["name"]

    def grow(self) -> None:
        step("a fourth node joins")
        self.reader.shell(f"helm upgrade phantomdb {self.chart_file()} --reuse-values --set replicas=4")
        assert len(self.cluster.available("phantomdb")) == 4 and not self.cluster.evictions
        self.expect_all_rows()

    def upgrade_single_replicas(self) -> None:
        step("an upgrade ends although a node has the only replica of a Raft group")
        node = self.nodes["phantomdb-0"]
        ask(node, "select phantom.set_goal('copies', '1')")
        settled = "select bool_and(state = 'settled' and cardinality(nodes) = 1) from phantom.shards"
        wait_until("each shard has one replica", lambda: ask(node, settled) == "t")
        self.reader.shell(f"helm upgrade phantomdb {self.chart_file()} --reuse-values --set settings.max_connections=90")
        assert sorted(each.pod for each in self.cluster.evictions) == sorted(self.nodes), self.cluster.evictions
        log = self.cluster.jobs["phantomdb-upgrade"].log()
        assert "unavailable until it is back" in log, log
        self.expect_all_rows()

    def restore(self, file: str) -> None:
        self.follow("Restore", BACKUP_FILE=file)
        wait_until("the new release is ready", lambda: len(self.cluster.available("again-phantomdb")) == 3)
        self.expect_all_rows("again-phantomdb")
        node = self.nodes["again-phantomdb-0"]
        assert ask(node, "select count(*) > 0 from orders", PGUSER="clerk", PGPASSWORD="open sesame") == "t"
        assert ask(node, "select count(*) from pg_database where datname = 'second'") == "1"

        step("a cluster that has data is not restored into")
        job = self.cluster.jobs["again-phantomdb-restore"]
        job.start()
        assert job.process.wait() == 1 and "nothing was restored" in job.log(), job.log()


def chart(folders: Folders, image: pathlib.Path | None = None) -> None:
    """Pods run in the files of `image`; without one, in this machine's, with the programs of the build."""
    need("ip", "openssl", *([] if image else ["curl", "jq", "psql", "pg_dumpall"]))
    if "overlay" not in pathlib.Path("/proc/filesystems").read_text():
        raise Missing("the kernel has no overlay file system")
    helm, url = programs.helm(folders.build), repository_url(folders)
    sys.path.insert(0, str(programs.python_packages(folders.build, "chart")))
    from kubernetes_stand_in import api, cluster, pod, reader

    # From here on nothing beyond this check can be reached.
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        raise Missing("no network namespace can be made")
    run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folders.work)
    tools = [] if image else [folders.build / "phantomd", folders.build / "phantomsql"]
    server = api.Api(cluster.Cluster(pod.Machine(folders.work, image or pathlib.Path("/"), tools)))
    home = folders.work / "home"
    home.mkdir()
    # Unoptimised programs on a busy machine would elect leaders of their own accord.
    patient = r"settings.phantomdb\.election_timeout=1500,drainSeconds=1"
    story = Story(reader.Reader(server, helm, home, "--set", patient), url)
    try:
        story.install()
        for options, words in (([], "Name the image"), (["--set", "image=x,replicas=2"], "replicas")):
            refused(words, helm, "template", story.chart_file(), *options, env=story.reader.variables)
        story.kill_the_leader()
        story.upgrade()
        story.fail_to_upgrade()
        file = story.back_up()
        story.match_backup_alert()
        story.render_bucket_and_key()
        story.grow()
        story.upgrade_single_replicas()
        story.restore(file)
    except AssertionError:
        for each in server.cluster.selected({}):
            print(f"--- {each.name}\n{each.log()[-1500:]}")
        raise
