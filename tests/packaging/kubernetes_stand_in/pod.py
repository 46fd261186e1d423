"""One pod: a network namespace, a read-only root with its volumes, and its command as process 1, as the user that its spec names."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import http.client
import itertools
import os
import pathlib
import signal
import subprocess
import time
from typing import Any

from commands import child_of, run
from fresh_root import mount_kernel_folders

Manifest = dict[str, Any]
GATEWAY = "10.77.0.1"
ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
numbers = itertools.count(2)


@dataclasses.dataclass
class Machine:
    """What pods stand on."""

    work: pathlib.Path
    image: pathlib.Path  # the root that stands for every image
    programs: list[pathlib.Path]  # put into its /usr/local/bin
    objects: dict[tuple[str, str], Manifest] = dataclasses.field(default_factory=dict)  # by kind and name

    def __post_init__(self) -> None:
        self.hosts = self.work / "hosts"
        self.hosts.touch()
        run("mount", "-t", "tmpfs", "tmpfs", "/run")
        run("sh", "-ec", f"ip link set lo up; ip link add pods type bridge; ip address add {GATEWAY}/24 dev pods; ip link set pods up")

    def claim(self, name: str) -> pathlib.Path:
        assert ("PersistentVolumeClaim", name) in self.objects, f"there is no claim {name}"
        folder = self.work / "claims" / name
        folder.mkdir(parents=True, exist_ok=True)
        return folder

    def secret(self, name: str) -> dict[str, bytes]:
        return {key: base64.b64decode(text) for key, text in self.objects["Secret", name]["data"].items()}


class Pod:
    def __init__(self, machine: Machine, name: str, template: Manifest, account: dict[str, bytes] | None = None) -> None:
        self.machine, self.name, self.spec = machine, name, template["spec"]
        self.labels: dict[str, str] = template["metadata"]["labels"]
        [self.container] = self.spec["containers"]
        number = next(numbers)
        self.uid, self.address = f"pod{number}", f"10.77.0.{number}"
        self.folder = machine.work / self.uid
        self.folder.mkdir()
        self.is_ready = self.is_terminating = self.is_held_down = False
        self.failed_probes, self.next_look = 0, 0.0

        run("sh", "-ec", f"""ip netns add {self.uid}; ip link add {self.uid} type veth peer name eth0 netns {self.uid}
            ip link set {self.uid} master pods up; ip -n {self.uid} address add {self.address}/24 dev eth0
            ip -n {self.uid} link set eth0 up; ip -n {self.uid} link set lo up""")
        volumes = {volume["name"]: volume for volume in self.spec["volumes"]}
        mounts = {mount["mountPath"]: self.source_of(volumes[mount["name"]]) for mount in self.container["volumeMounts"]}
        if account and self.spec.get("automountServiceAccountToken", True):
            mounts[ACCOUNT] = self.folder_of("account", account, 0o644)
        mounts |= {f"/usr/local/bin/{program.name}": program for program in machine.programs} | {"/etc/hosts": machine.hosts}
        self.mount_root(mounts)
        self.variables = {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin", "HOME": "/var/lib/phantomdb"}
        self.variables |= {variable["name"]: self.value_of(variable) for variable in self.container["env"]}
        self.start()

    def folder_of(self, name: str, files: dict[str, bytes], mode: int) -> pathlib.Path:
        folder = self.folder / name
        folder.mkdir()
        for file, content in files.items():
            (folder / file).write_bytes(content)
            (folder / file).chmod(mode)
            os.chown(folder / file, 0, self.spec["securityContext"].get("fsGroup", 0))
        return folder

    def source_of(self, volume: Manifest) -> pathlib.Path:
        if "persistentVolumeClaim" in volume:
            folder = self.machine.claim(volume["persistentVolumeClaim"]["claimName"])
            os.chown(folder, 0, self.spec["securityContext"].get("fsGroup", 0))
            folder.chmod(0o2775)
            return folder
        if source := volume.get("configMap"):
            files = {key: text.encode() for key, text in self.machine.objects["ConfigMap", source["name"]]["data"].items()}
        else:
            source = volume["secret"]
            files = self.machine.secret(source["secretName"])
        if "items" in source:
            files = {item["path"]: files[item["key"]] for item in source["items"]}
        return self.folder_of(volume["name"], files, source.get("defaultMode", 0o644))

    def value_of(self, variable: Manifest) -> str:
        if "value" in variable:
            return str(variable["value"])
        if reference := variable["valueFrom"].get("secretKeyRef"):
            return self.machine.secret(reference["name"])[reference["key"]].decode()
        assert variable["valueFrom"] == {"fieldRef": {"fieldPath": "metadata.name"}}, variable
        return self.name

    def mount_root(self, mounts: dict[str, pathlib.Path]) -> None:
        """An overlay without an upper layer: it has places to mount on, and nothing can be written to the image."""
        places, root = self.folder / "places", self.folder / "root"
        for target, source in mounts.items():
            place = places / target[1:]
            place.parent.mkdir(parents=True, exist_ok=True)
            place.mkdir() if source.is_dir() else place.touch()
        (places / "etc/nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files\n")
        root.mkdir()
        run("mount", "-t", "overlay", "overlay", "-o", f"lowerdir={places}:{self.machine.image}", root)
        mount_kernel_folders(root)
        for target, source in mounts.items():
            run("mount", "--bind", source, f"{root}{target}")

    def within(self, *before: str) -> list[str]:
        user = self.spec["securityContext"]
        return ["nsenter", f"--net=/run/netns/{self.uid}", *before, "chroot", f"--userspec={user['runAsUser']}:{user['runAsGroup']}",
                f"--groups={user.get('fsGroup', '')}", str(self.folder / "root")]

    def start(self) -> None:
        command = [*self.within("unshare", "--pid", "--fork"), *self.container["command"], *self.container.get("args", [])]
        with (self.folder / "log").open("a") as log:
            self.process = subprocess.Popen(command, env=self.variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def execute(self, *command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self.within(), *command], env=self.variables | variables, stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def send(self, number: signal.Signals) -> None:
        if self.process.poll() is None and (first := child_of(self.process.pid)):
            with contextlib.suppress(ProcessLookupError):
                os.kill(first, number)

    def terminate(self) -> None:
        self.is_terminating = True
        self.send(signal.SIGTERM)

    def remove(self) -> None:
        run("ip", "link", "delete", self.uid)

    def log(self) -> str:
        return (self.folder / "log").read_text()

    def answers(self, path: str, port_name: str = "metrics") -> bool:
        [port] = (port["containerPort"] for port in self.container["ports"] if port["name"] == port_name)
        try:
            with contextlib.closing(http.client.HTTPConnection(self.address, port, timeout=5)) as connection:
                connection.request("GET", path)
                return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False

    def passes(self, probe: str) -> bool:
        request = self.container[probe]["httpGet"]
        return self.answers(request["path"], request["port"])

    def look_after(self) -> None:
        """What the kubelet does: probes it, and starts it again once it has ended."""
        if self.process.poll() is not None:
            self.is_ready = False
        if self.is_terminating or self.is_held_down or time.monotonic() < self.next_look:
            return
        if self.process.poll() is not None:
            self.start()
            self.next_look = time.monotonic() + 2
            return
        probe = self.container["readinessProbe"]
        self.failed_probes = 0 if self.passes("readinessProbe") else self.failed_probes + 1
        self.is_ready = self.failed_probes == 0 or (self.is_ready and self.failed_probes < probe.get("failureThreshold", 3))
        self.next_look = time.monotonic() + (probe["periodSeconds"] if self.is_ready else 0.3)
