"""Follows a page's commands. Helm renders the chart for real; installing what it rendered, and kubectl, are played here."""

from __future__ import annotations

import pathlib
import re
import shlex
import signal

import kubernetes_validate  # type: ignore[import-not-found]
import yaml

from commands import run, wait_until

from .api import Api
from .pod import Manifest, Pod


def hooks_of(manifest: Manifest) -> list[str]:
    return list(filter(None, manifest["metadata"].get("annotations", {}).get("helm.sh/hook", "").split(",")))


class Reader:
    def __init__(self, api: Api, helm: pathlib.Path, folder: pathlib.Path, *always: str) -> None:
        """`always` are options for every rendering."""
        self.api, self.cluster, self.program, self.folder, self.always = api, api.cluster, helm, folder, list(always)
        self.history: dict[str, list[tuple[list[str], list[Manifest]]]] = {}  # by release: the options and manifests of each revision
        self.validated: set[str] = set()
        self.variables = {"KUBECONFIG": str(api.kubeconfig), "HOME": str(folder), "KUBECACHEDIR": str(folder / "cache")}

    def shell(self, script: str) -> str:
        output = ""
        for words in map(shlex.split, script.splitlines()):
            if words[:2] in (["helm", "install"], ["helm", "upgrade"], ["helm", "rollback"]):
                for job in self.helm(*words[1:]):
                    self.await_success(job)
            elif words[0] == "kubectl":
                output += self.kubectl(words[1:])
            else:
                output += run(self.program if words[0] == "helm" else words[0], *words[1:], cwd=self.folder, env=self.variables)
        return output

    def render(self, release: str, options: list[str]) -> list[Manifest]:
        text = run(self.program, "template", release, *options, *self.always, "--dry-run=server", "--is-upgrade", "--disable-openapi-validation",
                   cwd=self.folder, env=self.variables)
        manifests = list(filter(None, yaml.safe_load_all(text)))
        for manifest in manifests:
            if manifest["kind"] not in self.validated or manifest["kind"] == "Job":
                kubernetes_validate.validate(manifest, kubernetes_validate.utils.latest_version(), strict=True)
                self.validated.add(manifest["kind"])
        return manifests

    def helm(self, verb: str, release: str, *words: str) -> list[Pod]:
        """Gives the pods of the hooks that it has started."""
        options = re.sub(r"--timeout \S+|--reuse-values", "", " ".join(words)).split()
        history = self.history.setdefault(release, [])
        assert bool(history) == (verb != "install"), f"helm {verb} {release}"
        if verb == "rollback":
            history.append(history[-2])
        else:
            if "--reuse-values" in words:
                options[1:1] = history[-1][0][1:]  # behind the chart
            history.append((options, self.render(release, options)))
        manifests = history[-1][1]
        self.cluster.apply([manifest for manifest in manifests if not hooks_of(manifest)])
        return [self.start_job(job["metadata"]["name"], job["spec"]) for job in manifests if f"post-{verb}" in hooks_of(job)]

    def start_job(self, name: str, spec: Manifest) -> Pod:
        return self.cluster.start_job(name, spec, self.api.credentials(spec["template"]["spec"].get("serviceAccountName", "default")))

    def await_success(self, job: Pod) -> None:
        wait_until(f"{job.name} ends", lambda: job.process.poll() is not None or self.api.forbidden)
        assert not self.api.forbidden, f"the Role does not allow {self.api.forbidden}"
        assert job.process.returncode == 0, job.log()

    def kubectl(self, words: list[str]) -> str:
        cluster, line = self.cluster, " ".join(words)
        if found := re.fullmatch(r"wait statefulset/(\S+) --for=jsonpath=\{.status.availableReplicas}=(\d) --timeout=\w+", line):
            name, count = found.groups()
            wait_until(f"{count} pods of {name} are ready", lambda: len(cluster.available(name)) == int(count))
        elif found := re.fullmatch(r"wait job/(\S+) --for=condition=complete --timeout=\w+", line):
            self.await_success(cluster.jobs[found[1]])
        elif found := re.fullmatch(r"create job (\S+) --from=cronjob/(\S+)", line):
            self.start_job(found[1], cluster.objects["CronJob", found[2]]["spec"]["jobTemplate"]["spec"])
        elif found := re.fullmatch(r"delete job/(\S+)", line):
            job = cluster.jobs[found[1]]
            job.send(signal.SIGTERM)
            wait_until(f"{job.name} ends", lambda: job.process.poll() is not None)
        elif found := re.fullmatch(r"apply -f (\S+)", line):
            cluster.apply(list(yaml.safe_load_all((self.folder / found[1]).read_text())))
        elif found := re.fullmatch(r"logs job/(\S+)", line):
            return cluster.jobs[found[1]].log()
        else:
            assert words[0] == "exec" and words[2] == "--", f"nobody plays kubectl {line}"
            done = cluster.nodes[words[1]].execute(*words[3:])
            assert done.returncode == 0, done.stderr
            return done.stdout
        return ""
