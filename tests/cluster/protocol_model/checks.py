"""Checks the history of a run that has ended."""

from collections import Counter, defaultdict
from itertools import pairwise

from oracle import NEWEST
from scheduler import Violation


def require(condition, what):
    if not condition:
        raise Violation(what)


def has_cycle(edges):
    waiting = Counter(b for targets in edges.values() for b in targets)
    free = [a for a in edges if not waiting[a]]
    while free:
        for b in edges.get(free.pop(), ()):
            waiting[b] -= 1
            if not waiting[b]:
                free.append(b)
    return any(waiting.values())


def version_at(w, key, snapshot_time):
    return [v for v in w.versions[key] if v.time < snapshot_time][-1]


def check_atomicity(w):
    """Each transaction is applied everywhere or nowhere, as its client was told."""
    for tx in w.transactions:
        written = [g for g, writes in tx.writes.items() if writes]
        require(not tx.applied or all(g in tx.applied for g in written), "a transaction is applied in part")
        require(not (tx.ended and written) or tx.applied, "an acknowledged commit is lost")
        require(not (tx.is_refused and tx.applied), "a refused transaction is applied")


def check_versions(w):
    """No update or parent is lost, and replaying the logs by (time, group, index) gives each key its history."""
    for key, versions in w.versions.items():
        for a, b in pairwise(versions):
            require(b.replaces is a, "an update is lost")
            require(a.time <= b.time, "the times of a key fall")
            require(a.place < b.place, "a restore would replay a key out of order")
        owners = [g for g in w.groups if g.newest(("owns", key))]
        require(len(owners) == 1 and owners[0].newest(key) is versions[-1], "the owner lacks the newest version")
    for snapshot_time in {v.time + 1 for key in ("parent", "child") for v in w.versions[key]}:
        require(version_at(w, "parent", snapshot_time).value or not version_at(w, "child", snapshot_time).value, "a child lacks its parent")


def check_transactions(w, done):
    """A snapshot is the commits below its time, which include all that were acknowledged before it began."""
    schema_changes = [tx for tx in done if "catalog" in tx.writes[w.groups[0]]]
    last_commit = {}
    for tx in done:
        if tx.ended and tx.applied:
            require(last_commit.get(tx.session, 0) <= tx.time, "a session's commits are out of order")
            last_commit[tx.session] = tx.time
        require(tx.visited != {tx.region} or not tx.left_region, "a local transaction left its region")
        for key, group, version in tx.reads:
            require(
                tx.snapshot_time == NEWEST or version is version_at(w, key, tx.snapshot_time),
                "a snapshot is not the commits below its time",
            )
            require(tx.time is None or version.time <= tx.time, "a commit is older than what it has read")
            later = w.versions[key][w.versions[key].index(version) + 1 :]
            for writer in (v.tx for v in later if v.tx.ended and v.tx.ended < tx.began):
                require(writer.session is not tx.session, "a session misses its own commit")
                require(False, "a stale read")
            if tx.is_serializable and tx.applied:
                require(all(v.time >= tx.time for v in later), "what was read has changed before the commit")
        for schema_change in schema_changes if tx.applied else ():
            is_earlier = schema_change.time < tx.time or (schema_change.ended and schema_change.ended < tx.began)
            require(not is_earlier or tx.catalog > schema_change.catalog, "a row is written under an outdated schema")
        require(len(set(tx.applied.values())) <= 1, "a commit has two times")
        w.counts["commits in several groups" if len(tx.applied) > 1 else "commits in one group" if tx.applied else "read-only"] += 1


def check_serializability(w, done):
    """Dependencies have no cycle, even with real-time order between transactions that share an oracle."""
    edges = defaultdict(set)
    for tx in done:
        for key, _, version in tx.reads:
            later = w.versions[key][w.versions[key].index(version) + 1 :]
            edges[version.tx].add(tx)
            edges[tx].update(v.tx for v in later if v.tx is not tx)
    for versions in w.versions.values():
        for a, b in pairwise(versions):
            edges[a.tx].add(b.tx)
    require(not has_cycle(edges), "not serializable")
    for tx in done:
        used = {g.region for g in tx.applied} | {g.region for _, g, _ in tx.reads}
        edges[tx].update(other for other in done if tx.ended and tx.ended < other.began and used & other.asked)
    require(not has_cycle(edges), "not strictly serializable")


def check_commit_order(w):
    """A SERIALIZABLE snapshot sees no commit that was sent after the acknowledgement of one outside the snapshot.

    Readers that abort later count too, and so do the versions that precede the one that was read.
    """
    acknowledged = [tx for tx in w.transactions if tx.ended and tx.applied]
    for reader in (tx for tx in w.transactions if tx.is_serializable):
        first_outside = min((tx.ended for tx in acknowledged if tx.time >= reader.snapshot_time), default=w.now)
        for key, _, version in reader.reads:
            visible = w.versions[key][1 : w.versions[key].index(version) + 1]
            require(all(v.tx.commit_sent <= first_outside for v in visible), "a snapshot sees a later commit without an earlier one")
            w.counts["serializable reads"] += 1


def check_history(w):
    """Raises `Violation` for the first guarantee that the run has broken."""
    for tx in w.transactions:
        tx.time = max(tx.applied.values(), default=None)
    done = [tx for tx in w.transactions if (tx.ended or tx.applied) and not tx.is_move]
    check_atomicity(w)
    check_versions(w)
    check_transactions(w, done)
    if w.regions == 1:
        check_commit_order(w)
    if w.serializable:
        check_serializability(w, done)
    for group in w.groups:
        require(not group.undecided() and not any(group.locks.values()), "something stays undecided or locked")
