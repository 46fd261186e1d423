"""Kubernetes' HTTP API, for the upgrade job, which gets what its Role allows, and for Helm, which looks up Secrets."""

from __future__ import annotations

import http.server
import json
import re
import secrets
import ssl
import threading
import urllib.parse

from commands import run

from .cluster import NAMESPACE, Cluster, revision_of
from .pod import GATEWAY, Manifest, Pod

KINDS = {"v1": ["Secret", "ConfigMap", "Service", "ServiceAccount"], "apps/v1": ["StatefulSet"], "batch/v1": ["Job", "CronJob"],
         "policy/v1": ["PodDisruptionBudget"], "rbac.authorization.k8s.io/v1": ["Role", "RoleBinding"]}
PATH = re.compile(rf"/apis?/(?:([\w.]+)/)?v1/namespaces/{NAMESPACE}/(\w+)(?:/([\w.-]+))?(/eviction)?")
Answer = tuple[int, Manifest]


def status(code: int) -> Answer:
    return code, {"kind": "Status", "apiVersion": "v1", "code": code, "reason": http.HTTPStatus(code).phrase.replace(" ", "")}


def discovery(path: str) -> Answer:
    """How Helm learns which kinds there are."""
    if path == "/version":
        return 200, {"major": "1", "minor": "30", "gitVersion": "v1.30.0"}
    if path == "/api":
        return 200, {"kind": "APIVersions", "versions": ["v1"]}
    if path == "/apis":
        groups = [{"name": name[:-3], "versions": [{"groupVersion": name, "version": "v1"}]} for name in KINDS if "/" in name]
        return 200, {"kind": "APIGroupList", "groups": groups}
    version = path.split("/", 2)[-1]
    if version not in KINDS:
        return status(404)
    resources = [{"name": kind.lower() + "s", "kind": kind, "namespaced": True, "verbs": ["get"]} for kind in KINDS[version]]
    return 200, {"kind": "APIResourceList", "groupVersion": version, "resources": resources}


def described(pod: Pod) -> Manifest:
    deletion = {"deletionTimestamp": "2026-01-01T00:00:00Z"} if pod.is_terminating else {}
    return {"metadata": {"name": pod.name, "uid": pod.uid, "labels": pod.labels, **deletion},
            "status": {"conditions": [{"type": "Ready", "status": str(pod.is_ready)}]}}


class Api:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.accounts: dict[str, str] = {}  # by token
        self.forbidden: list[str] = []
        work = cluster.machine.work
        self.certificate, key, self.kubeconfig = work / "api.crt", work / "api.key", work / "kubeconfig"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=api",
            "-addext", f"subjectAltName=DNS:kubernetes.default.svc,IP:{GATEWAY}", "-out", self.certificate, "-keyout", key)
        self.admin_token = secrets.token_hex()
        self.kubeconfig.touch(0o600)
        self.kubeconfig.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://{GATEWAY}", "certificate-authority": str(self.certificate)}}],
            "users": [{"name": "test", "user": {"token": self.admin_token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}]}))
        answer = self.answer

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                with cluster.lock:
                    code, reply = answer(self.path, self.headers.get("Authorization", "").removeprefix("Bearer "), body)
                text = json.dumps(reply).encode()
                self.send_response(code)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            do_POST = do_GET

            def log_message(self, format: str, *arguments: object) -> None:
                """Requests are too many to show."""

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, key)
        server = http.server.ThreadingHTTPServer((GATEWAY, 443), Handler)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def credentials(self, account: str) -> dict[str, bytes]:
        """The files that a pod of this ServiceAccount gets."""
        assert account == "default" or ("ServiceAccount", account) in self.cluster.objects, account
        token = secrets.token_hex()
        self.accounts[token] = account
        return {"token": token.encode(), "ca.crt": self.certificate.read_bytes(), "namespace": NAMESPACE.encode()}

    def allows(self, token: str, verb: str, group: str, resource: str, name: str | None) -> bool:
        subject = {"kind": "ServiceAccount", "name": self.accounts.get(token), "namespace": NAMESPACE}
        roles = (binding["roleRef"]["name"] for binding in self.cluster.of_kind("RoleBinding") if subject in binding["subjects"])
        return token == self.admin_token or any(
            verb in rule["verbs"] and group in rule["apiGroups"] and resource in rule["resources"] and name in rule.get("resourceNames", [name])
            for role in roles for rule in self.cluster.objects["Role", role]["rules"])

    def answer(self, url: str, token: str, body: bytes) -> Answer:
        path, _, query = url.partition("?")
        found = PATH.fullmatch(path)
        if not found:
            return discovery(path)
        group, resource, name, eviction = found.groups()
        if not self.allows(token, "create" if body else "get" if name else "list", group or "", resource + (eviction or ""), name):
            self.forbidden.append(path)
            return status(403)
        if eviction:
            return self.evict(name, json.loads(body))
        if resource == "pods":
            [selector] = urllib.parse.parse_qs(query)["labelSelector"]
            pods = self.cluster.selected(dict(term.split("=") for term in selector.split(",")))
            return 200, {"items": [described(pod) for pod in sorted(pods, key=lambda pod: pod.name)]}
        for (kind, its_name), manifest in self.cluster.objects.items():
            if (kind.lower() + "s", its_name) == (resource, name):
                if kind != "StatefulSet":
                    return 200, manifest
                return 200, manifest | {"metadata": manifest["metadata"] | {"generation": 1},
                                        "status": {"observedGeneration": 1, "updateRevision": revision_of(manifest)}}
        return status(404)

    def evict(self, name: str, request: Manifest) -> Answer:
        if (request["apiVersion"], request["kind"], request["metadata"]["name"]) != ("policy/v1", "Eviction", name):
            return status(400)
        pod = self.cluster.nodes.get(name)
        if not pod or request["deleteOptions"]["preconditions"]["uid"] != pod.uid:
            return status(409)
        return status(201 if self.cluster.evict(pod) else 429)
