"""Models sessions and the transactions that their clients run."""

from collections import defaultdict

from barrier import snapshot_with_barrier
from oracle import NEWEST
from scheduler import Abort, Record
from two_phase import announce, find_outcome, pass_oracles


class Session:
    """A client's connection to one node, whose time it shares."""

    def __init__(self, world):
        self.world, self.node, self.last_written = world, world.random.choice(world.nodes), []
        self.region, self.offset, self.catalog = self.node.region, world.random.randint(0, world.skew), 0

    seen = property(lambda self: self.node.seen, lambda self, time: setattr(self.node, "seen", time))

    def choose(self, least, most):
        w, r = self.world, self.world.random
        near = [key for key in w.rows if w.map[key].region == self.region]
        rows = near if near and w.stays_home and r.random() < 0.8 else w.rows
        return r.sample(rows, min(len(rows), r.randint(least, most)))


class Transaction:
    """Runs one transaction and records it for the checks. `ended` is the moment of its acknowledgement."""

    def __init__(self, session, is_move=False):
        w = self.world = session.world
        self.session, self.region, self.catalog, self.is_move = session, session.region, session.catalog, is_move
        self.began, self.ended, self.is_running, self.is_refused, self.left_region = w.now, None, True, False, False
        self.snapshot_time, self.asked, self.visited = NEWEST, set(), set()
        self.seen = 0 if w.mistake == "commit_ignores_earlier_transactions" else session.seen  # Rule 2.
        self.writes, self.locks, self.read_sets = defaultdict(dict), defaultdict(dict), defaultdict(set)
        self.reads, self.applied = [], {}
        self.is_serializable, self.uncovered, self.commit_sent = w.serializable and not is_move, set(), None
        w.transactions.append(self)

    def see(self, time):
        self.seen, self.session.seen = max(self.seen, time), max(self.session.seen, time)

    def workload(self):
        w = self.world
        if w.is_quiet:
            return [self.read_committed, self.foreign_key_writer]
        if w.serializable:
            return [self.report, self.snapshot_writer, self.snapshot_writer]
        if w.is_mixed:
            writers = [self.serializable_writer, self.snapshot_writer, self.read_committed] + [self.blind_writer] * 12
            return [self.serializable_report] * 2 + writers
        return [self.report] * 3 + [self.read_committed] * 3 + [self.foreign_key_writer] * 3 + [self.snapshot_writer, self.change_schema]

    def run(self, body=None):
        try:
            yield from body or self.world.random.choice(self.workload())()
            yield from self.commit()
        except Abort:
            self.is_refused = True
        self.is_running = False
        for group in self.locks:
            group.release(self)

    def at_owner(self, key, call):
        w = self.world
        first = w.map[key].number  # The map may be outdated.
        for attempt in range(2 * len(w.groups)):
            group = w.groups[(first + attempt) % len(w.groups)]
            self.visited.add(group.region)
            reply = yield from call(group)
            if reply:
                return group, reply
        raise Abort()

    def take_snapshot(self, first_key):  # Rule 1.
        w = self.world
        self.asked = set(range(w.regions)) if w.asks_all else {self.region, w.map[first_key].region}
        self.visited |= self.asked
        if self.is_serializable and w.regions == 1 and w.mistake != "no_snapshot_barrier":
            self.snapshot_time, self.uncovered = yield from snapshot_with_barrier(self)
        else:
            self.snapshot_time = max((yield from w.parallel([w.oracles[i].snapshot(self) for i in sorted(self.asked)])))
        self.see(self.snapshot_time)

    def read(self, key):
        group, version = yield from self.at_owner(key, lambda g: g.read(self, key, self.snapshot_time))
        self.reads.append((key, group, version))
        if self.is_serializable:
            self.read_sets[group] |= {key} if self.world.mistake == "validation_ignores_owner" else {key, ("owns", key)}
        return version

    def lock(self, key):
        group, reply = yield from self.at_owner(key, lambda g: g.lock(self, key))
        if reply.time >= self.snapshot_time:
            raise Abort()
        return group, reply.version

    def write(self, key, value=True):
        group, old = yield from self.lock(key)
        self.writes[group][key] = Record(tx=self, value=value, replaces=old)
        self.session.last_written = [key]

    # ---- what clients do

    def report(self, keys=None):
        r = self.world.random
        keys = keys or self.session.choose(1, 3) + self.session.last_written[: r.randint(0, 1)]
        yield from self.take_snapshot(keys[0])
        for key in keys:
            yield from self.read(key)
            yield r.randint(0, r.choice([0, 0, 10, 10, 200]))

    def snapshot_writer(self):
        yield from self.report()
        for key in self.session.choose(1, 2):
            yield from self.write(key)

    def serializable_report(self):
        self.is_serializable = True
        yield from self.report(self.session.choose(3, 6))

    def serializable_writer(self):
        self.is_serializable = True
        yield from self.snapshot_writer()

    def blind_writer(self):
        for key in self.session.choose(1, self.world.random.choice([1, 2])):
            yield from self.write(key)

    def read_committed(self):
        yield from self.read(*self.session.choose(1, 1))
        for key in self.session.choose(0, 2):
            yield from self.write(key)

    def foreign_key_writer(self):
        _, parent = yield from self.lock("parent")
        yield self.world.random.randint(0, 40)
        if not parent.value:
            yield from self.write("parent", True)
        elif (yield from self.read("child")).value:
            yield from self.write("child", False)
        else:
            yield from self.write(*self.world.random.choice([("child", True), ("parent", False)]))

    def change_schema(self):  # See "DDL".
        w = self.world
        for group in w.groups[:1] if w.mistake == "ddl_in_root_only" else w.groups:
            self.visited.add(group.region)
            yield from group.lock(self, "catalog")
            self.writes[group]["catalog"] = self.catalog + 1

    def commit(self):
        w, r = self.world, self.world.random
        if not any(self.writes.values()):
            self.ended = w.now
            return
        self.commit_sent = w.now
        parts = [
            g
            for g in w.groups
            if self.writes.get(g)
            or (self.locks.get(g) and w.mistake != "locked_groups_stay_out")
            or (self.read_sets.get(g) and w.mistake != "read_groups_stay_out")
        ]
        if len(parts) > 1 and r.random() < 0.1:  # The session's node dies.
            for group in parts:
                if r.random() < 0.8:
                    w.spawn(group.enter(self, parts))
            yield 60
            return
        if w.mistake == "acknowledges_first_vote" and len(parts) > 1:
            self.ended = w.now + 2 * w.slow
        parts.sort(key=lambda g: g.region != self.region)  # The session's own region votes first.
        near = [g for g in parts if g.region == self.region]
        votes = yield from w.parallel([g.enter(self, parts) for g in near])
        if None in votes:
            votes += [None] * (len(parts) - len(near))
        elif len(near) < len(parts):
            self.see(max(votes, default=0))
            votes += yield from w.parallel([g.enter(self, parts) for g in parts[len(near) :]])
        if len(parts) == 1:
            time = votes[0]
        else:
            if r.random() < 0.05:  # A vote is lost.
                votes[0] = None
            if None not in votes:
                time = max(votes)
                yield from pass_oracles(w, self.region, votes, parts, self)
            elif w.mistake == "aborts_on_timeout":
                time = None
            else:
                time = yield from find_outcome(w, self.region, self, parts)
            if r.random() < 0.8:  # Otherwise the node dies just after it has answered.
                w.spawn(announce(w, self.region, self, parts, time))
        if time is None:
            raise Abort()
        self.see(time)
        self.ended = self.ended or w.now
        # Another client may read the key at once. In mixed runs, that would raise times and hide a faulty barrier.
        if self.session.last_written and not w.is_quiet and not w.is_mixed and r.random() < 0.4:
            w.at(1, lambda key=self.session.last_written[0]: w.spawn(read_back(w, key)))


def read_back(w, key):
    tx = Transaction(Session(w))
    near = [other for other in w.rows if w.map[other].region == tx.region and w.random.random() < 0.5]
    yield from tx.run(tx.report(near[:1] + [key]))  # The reader may begin in its own region.
