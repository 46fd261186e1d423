"""Builds the cluster, the workload and the faults of one seed."""

import random
from collections import Counter

from checks import check_history
from group import Group
from oracle import Oracle
from scheduler import Record, Scheduler
from shard_move import move
from transaction import Session, Transaction


class World(Scheduler):
    """Owns all state of one run, which depends only on the constructor's arguments."""

    def __init__(self, seed, mistake=None, max_regions=1):
        super().__init__()
        r = self.random = random.Random(seed)
        self.mistake, self.regions = mistake, r.randint(1, max_regions)
        self.skew, self.slow = r.choice([0, 50, 5000]), r.choice([2, 6, 20])
        self.stays_home = r.random() < 0.5  # Little traffic between regions lets their oracles differ.
        self.serializable, self.asks_all = r.random() < 0.45, r.random() < 0.25
        self.is_quiet = seed % 10 == 3 and not self.serializable  # Without snapshots, many commits share a time.
        self.is_mixed = self.regions == 1 and seed % 10 >= 7  # SERIALIZABLE transactions run beside those of other levels.
        self.serializable = self.serializable and not self.is_mixed
        self.oracles = [Oracle(self, i) for i in range(self.regions)]
        self.nodes = [Record(region=i % self.regions, seen=0) for i in range(self.regions * r.choice([1, 3]))]
        self.groups = [Group(self, i, i % self.regions) for i in range(r.choice([2, 3, 4]))]
        self.rows = [f"k{i}" for i in range(r.choice([3, 6]))]
        self.map, self.versions, self.transactions, self.counts = {}, {}, [], Counter()
        for i, key in enumerate(self.rows + ["parent", "child"]):
            group = self.map[key] = self.groups[i % len(self.groups)]
            self.versions[key] = [Record(tx=None, value=key == "parent", time=0, place=(0, 0, 0))]
            group.history[key].append((-1, 0, self.versions[key][0]))
            group.history["owns", key].append((-1, 0, True))

    def hop(self, here, there, tx=None):
        if tx and here != there:
            tx.left_region = True
        return self.random.randint(1, self.slow if self.random.random() > 0.02 else 200) + (15 if here != there else 0)

    def repeat(self, pause, action, until):
        while self.now < until:
            yield self.random.randint(1, pause)
            yield from action() or ()

    def gossip(self):  # Rule 2: any message may raise a node's time.
        node = self.random.choice(self.nodes)
        node.seen = max(node.seen, self.random.choice(self.groups).time)

    def run(self, length=1500):
        r = self.random
        for _ in range(r.choice([2, 4, 8])):
            session = Session(self)
            self.spawn(self.repeat(r.choice([10, 80]), lambda s=session: Transaction(s).run(), length))
        if not self.is_quiet:
            self.spawn(self.repeat(r.choice([150, 700]), lambda: r.choice(self.groups).elect(), length))
            self.spawn(self.repeat(r.choice([200, 900]), lambda: r.choice(self.oracles).fail_over(), length))
            self.spawn(self.repeat(r.choice([20, 600]), lambda: r.choice(self.groups).refresh_time(), length))
        if not self.is_quiet and r.random() < 0.4:
            self.spawn(self.repeat(60, self.gossip, length))
        if self.is_quiet or r.random() < 0.6:
            self.spawn(self.repeat(120, lambda: move(self), length))
        self.run_until_idle(50 * length)
        check_history(self)
