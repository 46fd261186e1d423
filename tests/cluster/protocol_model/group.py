"""Models a Raft group: its log, reads, locks and commit records."""

from collections import defaultdict

from barrier import wait_for_holds
from oracle import NEWEST, SPAN
from scheduler import Abort, Record, Signal
from two_phase import announce, find_outcome


class Group:
    """The log and the current leader. An election loses the locks, the leader's time and the end of the log."""

    def __init__(self, world, number, region):
        self.world, self.number, self.region, self.oracle = world, number, region, world.oracles[region]
        self.changed, self.epoch, self.is_ready, self.time = Signal(world), 1, True, 0
        self.in_flight, self.applied, self.agreed_at, self.deposed = [], [], 0, None
        self.history = defaultdict(list)  # key -> (index of the commit or prepare entry, commit time, value)
        self.records, self.locks = {}, defaultdict(dict)
        self.holds = []

    # ---- the log: entries are agreed on in order, and an election may cut off its end

    def append(self, kind, tx, **fields):
        w = self.world
        entry = Record(kind=kind, tx=tx, time=self.time, status=None, **fields)
        self.in_flight.append(entry)
        self.agreed_at = max(self.agreed_at, w.now + 2 + w.random.randint(0, w.slow))
        w.at(self.agreed_at - w.now, lambda: entry.status or self.apply(entry))
        while not entry.status:
            yield self.changed
        if entry.status == "lost":
            raise Abort()
        return entry.time

    def apply(self, entry):
        w, tx = self.world, entry.tx
        entry.status, entry.index = "applied", len(self.applied)
        self.in_flight.remove(entry)
        self.applied.append(entry)
        record = self.records.get(tx)
        if entry.kind == "commit":
            self.store(entry, entry.time)
        elif entry.kind == "prepare" and not record:
            self.records[tx] = Record(state="prepared", entry=entry, time=entry.time)
            w.spawn(self.watch(tx, entry.parts))
        elif entry.kind == "refuse" and not record:
            self.records[tx] = Record(state="aborted", time=None)
        elif entry.kind == "outcome" and record and record.state == "prepared":
            record.state, record.time = ("aborted" if entry.outcome is None else "committed"), entry.outcome
            if entry.outcome is not None:
                self.store(record.entry, record.entry.time if w.mistake == "own_time_is_commit_time" else entry.outcome)
            if w.mistake == "outcome_forgotten_at_once":
                del self.records[tx]
        self.release(tx)
        self.changed.fire()

    def store(self, entry, time):
        entry.tx.applied[self] = time
        for key, value in entry.writes.items():
            self.history[key].append((entry.index, time, value))
            if key in self.world.versions and value.tx is entry.tx:  # A move's copy is no new version.
                value.time, value.place = time, (time, self.number, len(self.applied))
                self.world.versions[key].append(value)

    def undecided(self):
        return [r.entry for r in self.records.values() if r.state == "prepared"] + [
            e for e in self.in_flight if e.kind in ("commit", "prepare")
        ]

    def release(self, tx):
        if not any(e.tx is tx for e in self.undecided()):
            for holders in self.locks.values():
                holders.pop(tx, None)

    def elect(self):
        w = self.world
        self.deposed = Record(position=len(self.applied), until=w.now + 150, epoch=self.epoch, holds=self.holds)
        self.holds = []
        surviving = w.random.randint(0, len(self.in_flight))
        for entry in self.in_flight[:surviving]:
            self.apply(entry)
        for entry in self.in_flight:
            entry.status = "lost"
        self.in_flight, self.locks, self.agreed_at, self.is_ready = [], defaultdict(dict), w.now, False
        epoch = self.epoch = self.epoch + 1
        self.time = max((e.time for e in self.applied), default=0)
        for entry in self.undecided() if w.mistake != "new_leader_forgets_locks" else ():
            for key, (mode, _) in entry.locks.items():
                self.locks[key][entry.tx] = mode
        self.changed.fire()
        time = 0 if w.mistake == "new_leader_skips_oracle" else (yield from self.oracle.ask(self.region))  # Rule 5.
        if epoch == self.epoch:
            self.time, self.is_ready = max(self.time, time), True
            self.changed.fire()

    def refresh_time(self):
        time = yield from self.oracle.ask(self.region)
        self.time = max(self.time, time)

    def arrive(self, region, time, tx=None):
        """A call reaches the leader, which raises its time to that of the call (rule 2)."""
        yield self.world.hop(region, self.region, tx)
        if time > self.time and time % SPAN != self.region and self.world.mistake != "adopts_foreign_time_at_once":
            yield from self.oracle.ask(self.region, time)
        while not self.is_ready:
            yield self.changed
        self.time = max(self.time, time)

    def newest(self, key):
        return self.history[key][-1][2] if self.history[key] else None

    # ---- calls

    def read(self, tx, key, snapshot_time):
        """Returns the version at snapshot_time, or None if the group does not own the key then."""
        w, keys = self.world, (key, ("owns", key))
        if self in tx.uncovered and w.mistake != "reads_uncovered_group":
            raise Abort()
        raised = 0 if snapshot_time == NEWEST or w.mistake == "read_does_not_raise_time" else snapshot_time
        while True:  # Rule 3.
            yield from self.arrive(tx.region, raised, tx)
            epoch = self.epoch
            while (
                snapshot_time != NEWEST
                and w.mistake != "read_ignores_entries_in_flight"
                and any(e.time < snapshot_time for e in self.in_flight)
            ):
                yield self.changed
            if epoch == self.epoch:
                break
        position = next((e.index for e in self.applied if e.time >= snapshot_time), len(self.applied))
        if w.mistake == "read_skips_barrier" and self.deposed and w.now < self.deposed.until:
            position = min(position, self.deposed.position)
        waits = w.mistake != ("newest_read_ignores_prepared" if snapshot_time == NEWEST else "read_ignores_prepared")
        while waits and any(e.status and e.index < position and any(k in e.writes for k in keys) for e in self.undecided()):  # Rule 4.
            yield self.changed
        below = NEWEST if w.mistake == "late_outcome_always_visible" else snapshot_time
        version, owns = (next((v for i, t, v in reversed(self.history[k]) if i < position and t < below), None) for k in keys)
        if snapshot_time != NEWEST and owns and self.region not in tx.asked and w.mistake != "unasked_region_not_checked":
            yield from self.require_current(keys, version)
        tx.see(self.time if snapshot_time == NEWEST else snapshot_time)
        yield w.hop(tx.region, self.region)
        return version if owns or w.mistake == "read_trusts_the_map" else None  # The map is only a hint.

    def require_current(self, keys, version):
        """The snapshot has not asked this region's oracle, so it may only read what is still the newest."""
        w, position = self.world, len(self.applied)
        if w.mistake == "check_skips_barrier" and self.deposed and w.now < self.deposed.until:
            position = min(position, self.deposed.position)
        while w.mistake != "check_ignores_prepared" and any(
            e.status and e.index < position and any(k in e.writes for k in keys) for e in self.undecided()
        ):
            yield self.changed
        newest, owns = (next((v for i, _, v in reversed(self.history[k]) if i < position), None) for k in keys)
        is_current = newest is version and owns
        w.counts["checked reads that passed" if is_current else "checked reads that failed"] += 1
        if not is_current:
            raise Abort()

    def take(self, tx, key, mode):
        if any(other is not tx and "update" in (mode, held) for other, held in self.locks[key].items()):
            raise Abort()
        self.locks[key][tx] = mode
        tx.locks[self].setdefault(key, (mode, self.epoch))

    def lock(self, tx, key, as_owner=True):
        """Locks a row and its table. Returns the newest version and its time, or None if the owner is not as expected."""
        w = self.world
        yield from self.arrive(tx.region, 0, tx)
        self.take(tx, "catalog", "update" if key == "catalog" else "share")
        catalog = self.newest("catalog") or 0
        if catalog > tx.catalog and w.mistake != "no_catalog_version_check":  # See "DDL".
            tx.session.catalog = catalog
            raise Abort()
        if key != "catalog":
            self.take(tx, key, "update")
        is_expected = key == "catalog" or bool(self.newest(("owns", key))) == as_owner  # The map is only a hint.
        reply = Record(version=self.newest(key), time=self.history[key][-1][1] if self.history[key] else 0)
        tx.see(self.time)
        yield w.hop(tx.region, self.region)
        return reply if is_expected or (w.mistake == "lock_trusts_the_map" and reply.version and not tx.is_move) else None

    def enter(self, tx, parts):
        """Commits, or prepares if there are several `parts`. Returns the entry's time."""
        w, writes, reads, locks = self.world, tx.writes[self], tx.read_sets[self], tx.locks[self]
        yield from self.arrive(tx.region, 0 if w.mistake == "commit_ignores_times_seen" and not tx.is_move else tx.seen, tx)
        if len(parts) == 1 or w.mistake != "prepare_ignores_holds":
            yield from wait_for_holds(self)
        if tx in self.records or any(epoch != self.epoch or tx not in self.locks[key] for key, (_, epoch) in locks.items()):
            raise Abort()
        if any(time >= tx.snapshot_time for key in reads for _, time, _ in self.history[key]):
            raise Abort()
        for other in self.undecided():
            if reads & other.writes.keys() and (other.kind == "commit" or w.mistake != "validation_ignores_prepared"):
                raise Abort()
            if other.kind == "prepare" and other.reads & writes.keys() and w.mistake != "prepared_reads_unprotected":
                raise Abort()
        kind = "prepare" if len(parts) > 1 else "commit"
        time = yield from self.append(kind, tx, writes=writes, reads=reads, locks=locks, parts=parts)
        if kind == "prepare" and tx in self.records and self.records[tx].state == "aborted" and w.mistake != "votes_by_entry":
            raise Abort()
        yield w.hop(tx.region, self.region)
        return time

    def settle(self, region, tx, outcome):
        raised = 0 if self.world.mistake == "outcome_does_not_raise_time" else outcome or 0
        while True:
            yield from self.arrive(region, raised)
            try:
                return (yield from self.append("outcome", tx, outcome=outcome))
            except Abort:
                pass

    def inquire(self, region, tx):
        while True:
            yield from self.arrive(region, 0)
            if tx in self.records:
                return Record(state=self.records[tx].state, time=self.records[tx].time)
            if self.world.mistake == "recovery_without_refusal":
                return Record(state="aborted", time=None)
            try:
                yield from self.append("refuse", tx)
            except Abort:
                pass

    def watch(self, tx, parts):
        yield self.world.random.randint(30, 150)
        if tx in self.records and self.records[tx].state == "prepared":
            self.world.counts["recoveries"] += 1
            yield from announce(self.world, self.region, tx, parts, (yield from find_outcome(self.world, self.region, tx, parts)))
