"""When the chart's upgrade job evicts a pod, with mocks of curl and psql. check_chart.py runs the job against real nodes."""

from __future__ import annotations

import json
import os

from commands import PROJECT, Folders, need, run, step

# The job ends at its first sleep, which is after one step. It considers db-1 first, because db-0 is the leader.
MOCKS = r"""
sleep() { exit 0; }
curl() {
    [[ $* != *@-* ]] || cat >/dev/null
    case ${*: -1} in
        */statefulsets/*) echo '{"status": {"updateRevision": "new"}, "spec": {"replicas": 3}}' ;;
        */pods) echo "$PODS" ;;
        */eviction) echo "POST ${*: -1}" ;;
        */ready?write) [[ $* = *db-0* ]] ;;
        *db-1.*/can-stop) printf 'A replica is behind.\n%s' "$STATUS"; [ "$STATUS" != 000 ] ;;
        */can-stop) printf 'A sentence.\n%s' "$OTHER_STATUS" ;;
    esac
}
psql() {
    local answer
    case $* in
        *phantom.goals*) answer=$NO_REDUNDANCY ;;
        *phantom.groups*) answer=$GROUP_PROBLEM ;;
        *) answer=$ROOT_PROBLEM ;;
    esac
    [[ $answer != ERROR* ]] || { echo "$answer" >&2; return 1; }
    echo "$answer"
}
"""
DEFAULTS = {"NAME": "db", "NODES_DOMAIN": "nodes", "SELECTOR": "", "STATUS": "503", "OTHER_STATUS": "200", "NO_REDUNDANCY": "f",
            "GROUP_PROBLEM": "", "ROOT_PROBLEM": "", "READY": "True"}
EVICTION = "pods/db-1/eviction"
# Each case has a title, what the mocks answer, and what the job must print.
CASES = [
    ("the node can stop, and no login is needed", {"STATUS": "200", "ROOT_PROBLEM": "ERROR: 28P01"}, EVICTION),
    ("the node cannot stop", {}, "A replica is behind."),
    ("the node does not answer", {"STATUS": "000"}, "does not answer"),
    ("the goals cannot be read", {"NO_REDUNDANCY": "ERROR: 28P01"}, "28P01"),
    ("the check can never pass", {"NO_REDUNDANCY": "t"}, EVICTION),
    ("the same, while a group is rebuilding", {"NO_REDUNDANCY": "t", "GROUP_PROBLEM": "rebuilding"}, "rebuilding"),
    ("an earlier release", {"STATUS": "404"}, EVICTION),
    ("the same, while a group lacks replicas", {"STATUS": "404", "GROUP_PROBLEM": "lacks copies"}, "lacks copies"),
    ("the same, while the root group lacks a voter", {"STATUS": "404", "ROOT_PROBLEM": "lacks voters"}, "lacks voters"),
    ("the same, without phantom.groups", {"STATUS": "404", "GROUP_PROBLEM": "ERROR: 42P01"}, EVICTION),
    ("the same, with another error", {"STATUS": "404", "GROUP_PROBLEM": "ERROR: 57P03"}, "57P03"),
    ("the node cannot stop during a rollback to an earlier release", {"OTHER_STATUS": "404"}, "A replica is behind."),
    ("a pod that is not ready", {"STATUS": "000", "READY": "False"}, EVICTION),
]


def upgrade_job(folders: Folders) -> None:
    need("bash", "jq")
    for name in ("namespace", "token"):
        (folders.work / name).write_text("mock")
    script = (PROJECT / "deploy/helm/phantomdb/scripts/upgrade").read_text()
    job = folders.work / "upgrade"
    job.write_text(MOCKS + script.replace("/var/run/secrets/kubernetes.io/serviceaccount", str(folders.work)))
    for title, answers, expected in CASES:
        step(title)
        variables = DEFAULTS | answers
        pods = [{"metadata": {"name": f"db-{ordinal}", "uid": "uid"}, "status": {"conditions": [{"type": "Ready", "status": ready}]}}
                for ordinal, ready in enumerate(("True", variables["READY"], "True"))]
        log = run("bash", job, env=os.environ | variables | {"PODS": json.dumps({"items": pods})})
        assert expected in log and log.count("POST") == (expected == EVICTION), log
