"""Sums up the times that cmake/development/timed has recorded for each object and test."""

from __future__ import annotations

import collections
import pathlib
import re


def build_category(output: str) -> str:
    if output.endswith((".pch", ".gch")):
        return "precompiled headers"
    if output.endswith(".checked"):
        return "header checks"
    if re.match(r"tests/(promises|docs)/|examples/", output):
        return "examples, guides and promises"
    return "test programs" if output.startswith("tests/") else "libraries and programs"


def summary(log: pathlib.Path, tier_of: dict[str, str]) -> str:
    """Returns a table with a row for each kind of object and each tier of tests."""
    rows: dict[str, list[tuple[float, float]]] = collections.defaultdict(list)
    for line in log.read_text().splitlines() if log.exists() else []:
        if line.count("\t") != 4:  # The shell also reports a signal there.
            continue
        kind, name, *seconds = line.split("\t")
        clock, user, system = (float(number.replace(",", ".")) for number in seconds)
        row = f"build: {build_category(name)}" if kind == "build" else f"tests: {tier_of.get(name, 'other')}"
        rows[row].append((clock, user + system))
    lines = [f"{'':40} {'count':>6} {'clock, s':>9} {'processor, s':>13}"]
    for row, times in sorted(rows.items()):
        lines.append(f"{row:40} {len(times):6} {sum(clock for clock, _ in times):9.0f} {sum(used for _, used in times):13.0f}")
    return "\n".join([*lines, f"The time of each object and test is in {log}."])
