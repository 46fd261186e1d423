"""Models the timestamp oracle and its failover."""

from scheduler import Record, Signal

NEWEST = float("inf")
SPAN = 4  # A time modulo SPAN is the region of the oracle that issued it.


class Oracle:
    """Issues rising times for one region. Each of its leaders has a differently wrong clock."""

    def __init__(self, world, region):
        self.world, self.region = world, region
        self.leader, self.deposed, self.reserved, self.in_flight = self.new_leader(0), None, 0, None

    def new_leader(self, last):
        return Record(last=last, offset=self.world.random.randint(0, self.world.skew), until=0)

    def fail_over(self):  # Rule 1.
        self.deposed = self.leader
        self.deposed.until = self.world.now + 150
        self.leader = self.new_leader(0 if self.world.mistake == "new_oracle_trusts_its_clock" else self.reserved)

    def issue(self, above, leader):
        tick = max(max(leader.last, above) // SPAN + 1, self.world.now + leader.offset)
        leader.last = tick * SPAN + self.region
        if leader is self.leader and leader.last > self.reserved:
            self.reserved = leader.last + 50 * SPAN
        return leader.last

    def ask(self, region, above=0, tx=None):
        w = self.world
        yield w.hop(region, self.region, tx)
        is_stale = w.mistake == "deposed_oracle_answers" and self.deposed and w.now < self.deposed.until and w.random.random() < 0.5
        time = self.issue(above, self.deposed if is_stale else self.leader)
        yield w.hop(region, self.region)
        return time

    def snapshot(self, tx):  # Rule 1.
        w = self.world
        above = tx.session.seen
        if w.mistake == "snapshot_from_own_clock":
            return max((w.now + tx.session.offset) * SPAN, above + 1)
        shared = self.in_flight
        if w.mistake == "joins_request_in_flight" and shared and shared.region == tx.region and shared.above >= above:
            yield shared.signal
            return shared.time
        request = self.in_flight = Record(signal=Signal(w), region=tx.region, above=above)
        request.time = yield from self.ask(tx.region, above, tx)
        self.in_flight = None
        request.signal.fire()
        return request.time
