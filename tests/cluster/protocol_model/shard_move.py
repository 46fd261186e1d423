"""Moves a shard to another group: one transaction copies it, and a second one hands it over."""

from oracle import NEWEST
from scheduler import Abort
from transaction import Session, Transaction


def move(w):
    key = w.random.choice(list(w.map))
    session = Session(w)
    session.catalog = w.groups[0].newest("catalog") or 0
    target = w.random.choice([g for g in w.groups if g is not w.map[key]])

    def store(tx, version):
        reply = yield from target.lock(tx, key, as_owner=False)
        if not reply:
            raise Abort()
        if reply.version is not version:
            tx.writes[target][key] = version

    def copy(tx):
        yield from store(tx, (yield from tx.read(key)))

    def hand_over(tx):
        if w.mistake == "hand_over_without_lock":
            source, version = yield from tx.at_owner(key, lambda g: g.read(tx, key, NEWEST))
        else:
            source, version = yield from tx.lock(key)
        yield from store(tx, version)
        if w.mistake != "hand_over_without_new_time":
            tx.see((yield from source.oracle.ask(tx.region, tx.seen)))
        tx.writes[source]["owns", key], tx.writes[target]["owns", key] = False, True

    for step in (copy, hand_over):
        tx = Transaction(session, is_move=True)
        yield from tx.run(step(tx))
    if tx.ended:
        w.counts["moves"] += 1
        w.at(w.random.randint(0, 100), lambda: w.map.__setitem__(key, target))
