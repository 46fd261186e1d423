"""Runs generators as concurrent processes in simulated time."""

import heapq
import itertools


class Abort(Exception):
    """Ends the current call or transaction."""


class Violation(Exception):
    """Reports that a run has broken a guarantee."""


class Record:
    def __init__(self, **fields):
        self.__dict__.update(fields)


class Signal:
    """A process that yields one sleeps until it fires."""

    def __init__(self, world):
        self.world, self.waiters = world, []

    def fire(self):
        waiters, self.waiters = self.waiters, []
        for step in waiters:
            self.world.at(0, step)


class Scheduler:
    """Runs steps in the order of their moments, and then in the order in which they were added."""

    def __init__(self):
        self.now, self.events, self.order = 0, [], itertools.count()

    def at(self, delay, step):
        heapq.heappush(self.events, (self.now + delay, next(self.order), step))

    def spawn(self, process, done=lambda value: None):
        """A process is a generator that yields delays and signals."""

        def step():
            try:
                wait = next(process)
            except StopIteration as end:
                return done(end.value)
            except Abort:
                return done(None)
            wait.waiters.append(step) if isinstance(wait, Signal) else self.at(wait, step)

        self.at(0, step)

    def parallel(self, processes):
        """Returns the results, with None for each process that failed."""
        results, signal = {}, Signal(self)
        for i, process in enumerate(processes):
            self.spawn(process, lambda value, i=i: (results.__setitem__(i, value), signal.fire()))
        while len(results) < len(processes):
            yield signal
        return [results[i] for i in range(len(processes))]

    def run_until_idle(self, limit):
        while self.events:
            self.now, _, step = heapq.heappop(self.events)
            step()
            if self.now > limit:
                raise Violation("the run does not settle")
