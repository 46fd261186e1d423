"""Reads real text and records from Debian's packages. Nothing of them is stored in this repository."""

from __future__ import annotations

import gzip
import pathlib
import re
import shutil
import subprocess

from analytics import Missing

WORDNET, GCIDE = pathlib.Path("/usr/share/wordnet"), pathlib.Path("/usr/share/dictd/gcide.dict.dz")


def wordnet() -> list[tuple[str, str]]:
    """Returns the first word and the definition of each of WordNet's synonym sets."""
    files = sorted(WORDNET.glob("data.*"))
    if not files:
        raise Missing("install the package wordnet-base")
    lines = (line.partition(" | ") for file in files for line in file.read_text().splitlines() if not line.startswith(" "))
    return [(head.split()[4].replace("_", " "), gloss.strip()) for head, _, gloss in lines]


def gcide() -> list[str]:
    """Returns the entries of the Collaborative International Dictionary of English."""
    if not GCIDE.exists():
        raise Missing("install the package dict-gcide")
    text = gzip.decompress(GCIDE.read_bytes()).decode(errors="ignore")
    return [" ".join(entry.split()) for entry in re.split(r"\n\n(?=\S)", text) if entry.strip()]


def package_index() -> list[dict[str, str]]:
    """Returns the fields of each package that APT knows."""
    text = subprocess.check_output(["apt-cache", "dumpavail"], text=True) if shutil.which("apt-cache") else ""
    if not text:
        raise Missing("APT has no package index; run apt-get update")
    return [dict(re.findall(r"^([\w-]+): (.*)", record.replace("\n ", " "), re.M)) for record in text.strip().split("\n\n")]
