"""Checks a seeded model of the protocol in docs/internals/groups.md, and then that each planted mistake is found.

"Rule N" in this folder is item N of that page's section "Times and snapshots".

The model has an oracle that fails over, elections, delayed messages, sessions that die while they commit, shard moves
and DDL, and the snapshot barrier of barrier.py. Each key is a shard. Locks do not wait, so there are no deadlocks.
Raft itself, follower reads, change feeds and new groups are not modelled.

--regions adds an extension that the server does not implement, with an oracle for each region. A leader adopts another
region's time, and a commit is decided, only once the local oracles have passed that time. A snapshot that has not
asked a region's oracle may read only versions there that are still the newest.
"""

import argparse
import sys
from collections import Counter

from mistakes import MISTAKES, REGION_MISTAKES
from scheduler import Violation
from world import World


def search(seeds, mistake, max_regions):
    """Returns the first failing seed with its violation, or None; and the event counts of the runs that passed."""
    counts = Counter()
    for seed in seeds:
        world = World(seed, mistake, max_regions)
        try:
            world.run()
        except Violation as violation:
            return f"seed {seed}: {violation}", counts
        counts += world.counts
    return None, counts


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=100, help="the number of runs without a mistake")
    parser.add_argument("--start", type=int, default=0, help="the first seed")
    parser.add_argument("--regions", type=int, choices=(1, 2, 3), default=1, help="the greatest number of regions in a run")
    parser.add_argument("--search", type=int, default=0, help="the number of seeds to try if a mistake's remembered seed passes")
    parser.add_argument("--mistakes", nargs="*", choices=MISTAKES | REGION_MISTAKES, metavar="NAME", help="plant only these")
    options = parser.parse_args()
    if options.mistakes is None:
        options.mistakes = MISTAKES if options.regions == 1 else REGION_MISTAKES

    failure, counts = search(range(options.start, options.start + options.seeds), None, options.regions)
    print("protocol:", failure or f"holds for {options.seeds} seeds", dict(counts), flush=True)
    missed = 0
    for mistake in options.mistakes:
        seeds = [(MISTAKES | REGION_MISTAKES)[mistake], *range(options.start, options.start + options.search)]
        violation, _ = search(seeds, mistake, options.regions)
        missed += not violation
        print(f"{mistake:36} {violation or 'NOT FOUND: use --search, and put the new seed in mistakes.py'}", flush=True)
    return 1 if failure or missed else 0


if __name__ == "__main__":
    sys.exit(main())
