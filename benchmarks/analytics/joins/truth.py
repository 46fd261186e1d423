"""Counts the rows of every join that a query's plans can contain, without producing them, and finds the best order.

Sets of sources and sets of classes of equal columns are bit masks. All equalities that follow from the query's hold in every join.

1. The database applies each source's condition and gives the joined columns.
2. A tally says how many rows of a join have each combination of values in some classes. The tally of a set is the product of the tallies of
   two parts, summed over the classes that are no longer needed. Tallies are kept, so a further set costs about one product.
3. The best order has the least sum of rows over its joins: dynamic programming over all splits into two connected sets.
"""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Callable, Iterator
from typing import Any

import numpy as np
from numpy.typing import NDArray

from .queries import Source

Codes = NDArray[np.int64]  # values by number; 0 is null
Ask = Callable[[str], list[tuple[Any, ...]]]


def members(mask: int) -> Iterator[int]:
    while mask:
        yield (mask & -mask).bit_length() - 1
        mask &= mask - 1


class Graph:
    """Which sources of a query share a class."""

    def __init__(self, sources: list[Source]) -> None:
        self.classes = [0]  # of each set of sources
        self.owners = [0]  # of each set of classes
        for source in sources:
            own = sum({1 << number for number in source.classes.values()})
            self.classes += [classes | own for classes in self.classes]
        for number in members(self.classes[-1]):
            own = sum(1 << place for place, source in enumerate(sources) if number in source.classes.values())
            self.owners += [owners | own for owners in self.owners]
        self.everything = len(self.classes) - 1

    def components(self, sources: int, ignored_classes: int = 0) -> Iterator[int]:
        while sources:
            part = sources & -sources
            while neighbours := self.owners[self.classes[part] & ~ignored_classes] & sources & ~part:
                part |= neighbours
            yield part
            sources ^= part

    def connected_sets(self) -> list[int]:
        """In rising order, so a set comes after its subsets."""
        return [sources for sources in range(1, self.everything + 1) if next(self.components(sources)) == sources]


def combined(columns: list[Codes]) -> Codes:
    """One code for each combination of codes."""
    key = columns[0]
    for column in columns[1:]:
        if key.max(initial=0) >= 1 << 31:
            key = np.unique(key, return_inverse=True)[1]
        key = key << 32 | column
    return key


@dataclasses.dataclass
class Tally:
    columns: dict[int, Codes]  # by class
    counts: NDArray[np.float64]

    def summed_to(self, classes: int) -> Tally:
        if classes.bit_count() == len(self.columns):
            return self
        key = combined([self.columns[number] for number in members(classes)])
        _, firsts, groups = np.unique(key, return_index=True, return_inverse=True)
        counts = np.bincount(groups, self.counts).astype(np.float64)
        return Tally({number: self.columns[number][firsts] for number in members(classes)}, counts)

    def times(self, other: Tally) -> Tally:
        shared = [number for number in self.columns if number in other.columns]
        key = combined([np.concatenate([self.columns[number], other.columns[number]]) for number in shared])
        ours, theirs = key[: len(self.counts)], key[len(self.counts) :]
        order = theirs.argsort(kind="stable")
        theirs = theirs[order]
        starts = theirs.searchsorted(ours, "left")
        partners = theirs.searchsorted(ours, "right") - starts
        for number in shared:
            partners[self.columns[number] == 0] = 0
        left = np.arange(len(ours)).repeat(partners)
        right = order[np.arange(len(left)) + (starts + partners - partners.cumsum())[left]]
        columns = {number: codes[right] for number, codes in other.columns.items() if number not in shared}
        return Tally(columns | {number: codes[left] for number, codes in self.columns.items()}, self.counts[left] * other.counts[right])


class Reader:
    """Reads tallies of single sources from a database, each distinct one once."""

    def __init__(self, ask: Ask) -> None:
        self.ask = ask
        self.codes: dict[object, int] = {None: 0}
        self.answers: dict[str, Codes] = {}

    def tally(self, source: Source) -> Tally:
        columns = {number: column for column, number in sorted(source.classes.items())}
        equalities = [f"{column} = {columns[number]}" for column, number in source.classes.items() if column != columns[number]]
        names, condition = ", ".join(columns.values()), " and ".join(["true", *source.conjuncts, *equalities])
        text = f"select count(*), {names} from {source.table} as {source.alias} where {condition} group by {names}"
        if text not in self.answers:
            rows = self.ask(text)
            codes = [[self.codes.setdefault(row[place + 1], len(self.codes)) for row in rows] for place in range(len(columns))]
            self.answers[text] = np.array([[row[0] for row in rows], *codes], np.int64)
        return Tally(dict(zip(columns, self.answers[text][1:], strict=True)), self.answers[text][0].astype(np.float64))


def count_rows(graph: Graph, singles: list[Tally]) -> dict[int, float]:
    """The rows of the join of each connected set."""
    tallies: dict[tuple[int, int], Tally] = {}

    def tally(sources: int, classes: int) -> Tally:
        if (sources, classes) not in tallies:
            root = max(members(sources), key=lambda place: (graph.classes[1 << place] & classes).bit_count())
            product = singles[root]
            if sources != 1 << root:
                # The branch that needs the fewest other classes is multiplied in last, so those are summed away early.
                own = graph.classes[1 << root]
                branches = graph.components(sources ^ 1 << root, own)
                branch = min(branches, key=lambda part: (graph.classes[part] & own & ~classes).bit_count())
                needs = classes | graph.classes[branch] & own
                parts = [tally(part, needs & graph.classes[part]) for part in (branch, sources ^ branch)]
                product = Tally.times(*sorted(parts, key=lambda part: len(part.counts)))
            tallies[sources, classes] = product.summed_to(classes)
        return tallies[sources, classes]

    hubs = sorted((1 << number for number in members(graph.classes[-1])), key=lambda hub: -graph.owners[hub].bit_count())
    rows = {one: float(tally(one, next(hub for hub in hubs if hub & graph.classes[one])).counts.sum()) for one in graph.connected_sets()}
    tallies.clear()  # the closure refers to itself, and would hold them until a collection
    return rows


def best_joins(graph: Graph, rows: dict[int, float]) -> list[int]:
    """The sets that the best bushy order without cross products joins. Raises ValueError if there is no such order."""
    if graph.everything not in rows:
        raise ValueError("the query has a cross product")
    sets = np.array(list(rows))
    costs = np.full(graph.everything + 1, math.inf)
    joins: dict[int, list[int]] = {}
    for place, sources in enumerate(rows):
        if sources.bit_count() == 1:
            costs[sources], joins[sources] = 0, []
            continue
        parts = sets[:place][sets[:place] & ~sources == 0]
        part = int(parts[(costs[parts] + costs[parts ^ sources]).argmin()])
        costs[sources] = costs[part] + costs[part ^ sources] + rows[sources]
        joins[sources] = [*joins[part], *joins[part ^ sources], sources]
    return joins[graph.everything]
