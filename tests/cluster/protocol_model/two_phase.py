"""Decides and announces a commit in several groups. See "Locks and commits" in docs/internals/groups.md."""


def pass_oracles(w, region, votes, parts, tx=None):
    """A vote at the commit time proves that the voter's oracle has passed it."""
    time = max(votes)
    if w.mistake != "decides_before_oracles_pass":
        passed = {
            g.region
            for g, vote in zip(parts, votes, strict=True)
            if vote == time or (w.mistake == "any_vote_passes_oracle" and g.region != region)
        }
        others = {g.region for g in parts} - passed
        if tx and len({g.region for g in parts} | {region}) == 2:
            w.counts["commits with one other region"] += 1
            w.counts["of those, with a second round trip"] += bool(others - {region})
        yield from w.parallel([w.oracles[i].ask(region, time, tx) for i in sorted(others)])


def find_outcome(w, region, tx, parts):
    answers = yield from w.parallel([g.inquire(region, tx) for g in parts])
    for answer in answers:
        if answer.state == "committed":
            return answer.time
    if all(answer.state == "prepared" for answer in answers):
        time = max(answer.time for answer in answers)
        yield from pass_oracles(w, region, [answer.time for answer in answers], parts)
        return time
    return None


def announce(w, region, tx, parts, outcome):
    yield from w.parallel([g.settle(region, tx, outcome) for g in parts])
    while tx.is_running and w.mistake != "outcome_forgotten_before_client":
        yield 50
    for group in parts if outcome is not None else ():  # All have the outcome, and the session will not ask.
        group.records.pop(tx, None)
