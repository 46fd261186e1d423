"""Progress, tables of Markdown, and the description of the machine."""

from __future__ import annotations

import os
import pathlib
import platform
import re
import sys
from collections.abc import Sequence


def say(text: str) -> None:
    print(f"== {text}", file=sys.stderr, flush=True)


def table(head: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    """Aligns the first column to the left and the others to the right."""
    widths = [max(map(len, column)) for column in zip(head, *lines, strict=True)]
    rows = ["| " + " | ".join([line[0].ljust(widths[0]), *map(str.rjust, line[1:], widths[1:])]) + " |" for line in (head, *lines)]
    rows.insert(1, "|" + "-" * (widths[0] + 2) + "|" + "".join("-" * (width + 1) + ":|" for width in widths[1:]))
    return "\n".join(rows)


def machine() -> str:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return (
        f"{model[1] if model else platform.machine()}, {os.cpu_count()} cores, {memory_gib:.0f} GiB of memory;"
        f" Linux {platform.release()}; load as the measurement began: {os.getloadavg()[0]:.1f}"
    )
