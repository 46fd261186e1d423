"""The objects of one Kubernetes namespace, and what the controller of StatefulSets and DNS make of them."""

from __future__ import annotations

import copy
import dataclasses
import hashlib
import json
import os
import threading
import time
import traceback

from .pod import GATEWAY, Machine, Manifest, Pod

NAMESPACE = "shop"
REVISION = "controller-revision-hash"


def revision_of(stateful_set: Manifest) -> str:
    return hashlib.sha256(json.dumps(stateful_set["spec"]["template"], sort_keys=True).encode()).hexdigest()[:10]


@dataclasses.dataclass(frozen=True)
class Eviction:
    pod: str
    was_leader: bool
    others_ready: int


class Cluster:
    """Keeps the pods of StatefulSets going, on a thread of its own. Who changes objects or pods holds `lock`."""

    def __init__(self, machine: Machine) -> None:
        self.machine, self.objects = machine, machine.objects
        self.nodes: dict[str, Pod] = {}
        self.jobs: dict[str, Pod] = {}
        self.evictions: list[Eviction] = []
        self.lock = threading.RLock()
        threading.Thread(target=self.control, daemon=True).start()

    def of_kind(self, kind: str) -> list[Manifest]:
        with self.lock:
            return [manifest for (its_kind, _), manifest in self.objects.items() if its_kind == kind]

    def selected(self, labels: dict[str, str]) -> list[Pod]:
        with self.lock:
            return [pod for pod in (*self.nodes.values(), *self.jobs.values()) if labels.items() <= pod.labels.items()]

    def available(self, stateful_set: str) -> list[Pod]:
        pods = self.selected(self.objects["StatefulSet", stateful_set]["spec"]["selector"]["matchLabels"])
        return [pod for pod in pods if pod.is_ready and not pod.is_terminating]

    def apply(self, manifests: list[Manifest]) -> None:
        with self.lock:
            for manifest in manifests:
                key = manifest["kind"], manifest["metadata"]["name"]
                if key[0] == "StatefulSet" and key in self.objects:
                    for fixed in ("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates"):
                        assert manifest["spec"][fixed] == self.objects[key]["spec"][fixed], f"{fixed} cannot be changed"
                self.objects[key] = manifest

    def start_job(self, name: str, spec: Manifest, account: dict[str, bytes] | None = None) -> Pod:
        with self.lock:
            self.jobs[name] = Pod(self.machine, name, spec["template"], account)
            return self.jobs[name]

    def evict(self, pod: Pod) -> bool:
        """False where a disruption budget forbids it."""
        with self.lock:
            [budget] = (each["spec"] for each in self.of_kind("PodDisruptionBudget") if pod in self.selected(each["spec"]["selector"]["matchLabels"]))
            owner = pod.name.rpartition("-")[0]
            others = len([other for other in self.available(owner) if other is not pod])
            is_free = not pod.is_ready and budget.get("unhealthyPodEvictionPolicy") == "AlwaysAllow"
            if not is_free and self.objects["StatefulSet", owner]["spec"]["replicas"] - others > budget["maxUnavailable"]:
                return False
            self.evictions.append(Eviction(pod.name, pod.answers("/ready?write"), others))
            pod.terminate()
            return True

    def control(self) -> None:
        try:
            while True:
                with self.lock:
                    for stateful_set in self.of_kind("StatefulSet"):
                        self.keep_pods(stateful_set)
                    self.publish_names()
                time.sleep(0.1)
        except Exception:  # else the check would wait for pods that never come
            traceback.print_exc()
            os._exit(1)

    def keep_pods(self, stateful_set: Manifest) -> None:
        spec = stateful_set["spec"]
        assert spec["updateStrategy"] == {"type": "OnDelete"}, "no other strategy is played here"
        for ordinal in range(spec["replicas"]):
            name = f"{stateful_set['metadata']['name']}-{ordinal}"
            if name in self.nodes and self.nodes[name].is_terminating and self.nodes[name].process.poll() is not None:
                self.nodes.pop(name).remove()
            if name not in self.nodes:
                template = copy.deepcopy(spec["template"])
                template["metadata"]["labels"][REVISION] = revision_of(stateful_set)
                for claim in spec["volumeClaimTemplates"]:
                    volume = claim["metadata"]["name"]
                    self.objects["PersistentVolumeClaim", f"{volume}-{name}"] = claim
                    template["spec"]["volumes"].append({"name": volume, "persistentVolumeClaim": {"claimName": f"{volume}-{name}"}})
                self.nodes[name] = Pod(self.machine, name, template)
            self.nodes[name].look_after()
            if spec.get("podManagementPolicy") != "Parallel" and not self.nodes[name].is_ready:
                return

    def publish_names(self) -> None:
        """A Service's name leads straight to its ready pods, where Kubernetes has an address in between."""
        lines = ["127.0.0.1 localhost", f"{GATEWAY} kubernetes.default.svc"]
        headless = {each["spec"]["serviceName"] for each in self.of_kind("StatefulSet")}
        for service in self.of_kind("Service"):
            name, spec = service["metadata"]["name"], service["spec"]
            for pod in self.selected(spec["selector"]):
                if (pod.is_ready and not pod.is_terminating) or spec.get("publishNotReadyAddresses"):
                    host = f"{pod.name}.{name}" if name in headless and spec.get("clusterIP") == "None" else name
                    lines.append(f"{pod.address} {host}.{NAMESPACE}.svc {host}")
        # In place, as pods have the file mounted; of a fixed size, so that none finds it empty.
        text = "\n".join(lines).ljust(4000, "\n")
        if text != self.machine.hosts.read_text():
            with self.machine.hosts.open("r+") as file:
                file.write(text)
