"""Models the snapshot barrier, which keeps a SERIALIZABLE snapshot from seeing a commit without an earlier one.

Under rules 2 and 3 alone, a group that has not heard of a snapshot's time T still commits below T, even after another
group has acknowledged a commit at T. The barrier prevents that:

1. The snapshot sends HOLD to the leaders of all groups. Each replies with its epoch.
2. Before a commit or prepare gets its time, it waits for the holds that were there when it arrived. It erases (breaks)
   a hold whose time limit has passed.
3. After all replies, the snapshot requests T from the oracle and sends RELEASE(T). The leader raises its time to T,
   erases the hold, and replies whether the hold was still there.
4. A group is covered if its hold was intact and its leader, after T was issued, confirms that it still leads in the
   hold's epoch. The snapshot tries three times to cover all groups. A read of a group that is not covered aborts.

A commit at T or later is acknowledged after T was requested. A commit that is sent after that finds, in a covered
group, either the hold, the raised time, or a new leader whose time is above T (rule 5). This argument needs a single
oracle, so runs with several regions have no barrier.
"""

from scheduler import Abort, Record

ATTEMPTS = 3


def delay(w):
    """Returns a message's delay, which is often long enough for two commits or an election."""
    return w.random.randint(1, 150 if w.random.random() < 0.1 else w.slow)


def place_hold(group):
    """Returns the hold. Raises `Abort` if the reply is lost."""
    w, r = group.world, group.world.random
    yield delay(w)
    leader = group.deposed if group.deposed and w.now < group.deposed.until and r.random() < 0.3 else group
    hold = Record(group=group, epoch=leader.epoch, leader_holds=leader.holds, deadline=w.now + r.choice([10, 60, 200]))
    leader.holds.append(hold)
    if w.mistake == "duplicate_restores_hold":
        w.at(r.randint(1, 150), lambda: hold.leader_holds.append(hold))
    yield delay(w)
    if r.random() < 0.01:
        raise Abort()
    return hold


def wait_for_holds(group):
    """Delays a commit or prepare that has just arrived. Raises `Abort` if the leader changes meanwhile."""
    w, epoch = group.world, group.epoch
    for hold in sorted(group.holds, key=lambda hold: hold.deadline):
        w.at(max(0, hold.deadline - w.now), group.changed.fire)
        while hold in group.holds and w.now < hold.deadline:
            yield group.changed
        if epoch != group.epoch:
            raise Abort()
        if hold in group.holds:
            group.holds.remove(hold)
            group.changed.fire()
            w.counts["broken holds"] += 1


def release_hold(hold, time):
    """Returns whether the hold was intact. A deposed leader still replies, but cannot raise its successor's time."""
    group, w = hold.group, hold.group.world
    yield delay(w)
    if w.random.random() < 0.01:  # The request is lost.
        raise Abort()
    if hold.epoch == group.epoch and w.mistake != "release_does_not_raise_time":
        group.time = max(group.time, time)
    is_intact = hold in hold.leader_holds
    if is_intact:
        hold.leader_holds.remove(hold)
        group.changed.fire()
    yield delay(w)
    return is_intact or w.mistake == "broken_hold_accepted"


def confirm_epoch(hold):
    w = hold.group.world
    yield delay(w)
    is_leader = hold.epoch == hold.group.epoch
    yield w.random.randint(1, w.slow)
    return is_leader or w.mistake == "epoch_not_confirmed"


def cover(hold, time):
    """Returns whether the hold's group is covered. The confirmation may come before or after the release."""
    return all((yield from hold.group.world.parallel([release_hold(hold, time), confirm_epoch(hold)])))


def snapshot_with_barrier(tx):
    """Returns the time of the last attempt, and the groups that this attempt has not covered."""
    w = tx.world
    for _ in range(ATTEMPTS):
        early_time = (yield from w.oracles[0].snapshot(tx)) if w.mistake == "oracle_asked_before_holds" else None
        replies = yield from w.parallel([place_hold(group) for group in w.groups])
        holds = [hold for hold in replies if hold]
        time = early_time or (yield from w.oracles[0].snapshot(tx))
        results = yield from w.parallel([cover(hold, time) for hold in holds])
        uncovered = set(w.groups) - {hold.group for hold, is_covered in zip(holds, results, strict=True) if is_covered}
        if not uncovered:
            break
    w.counts["partial barriers" if uncovered else "complete barriers"] += 1
    return time, uncovered
