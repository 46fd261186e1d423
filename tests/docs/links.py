"""Checks the links, anchors and file paths of every Markdown page, the pages that other files name, and the manual's index."""

from __future__ import annotations

import functools
import os
import pathlib
import re
import sys
from collections.abc import Iterator

from pages import ROOT

DOCS = ROOT / "docs"
LINK = re.compile(r"\]\(([^)\s]+)\)")
CODE = re.compile(r"`([^`]+)`")
# A path in prose is relative to the repository, to include/phantomdb/, to tests/ or to the page.
PATH = re.compile(r"(?:[\w.-]+/)+[\w.-]*")
SUFFIXES = (".hpp", ".ipp", ".cpp", ".md", ".txt", ".py", ".sql", ".json", ".cmake", "/")
SOURCE_FOLDERS = ("benchmarks", "cmake", "console/src", "deploy", "examples", "include", "sdk", "tests", "tools")
# The programs of past releases name the pages of their time, and are never edited.
SKIPPED_FOLDERS = {"promises", "node_modules", "target", "__pycache__"}


def prose(page: pathlib.Path) -> Iterator[tuple[int, str]]:
    """Yields the numbered lines outside fenced blocks."""
    fenced = False
    for number, line in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        elif not fenced:
            yield number, line


@functools.cache
def anchors(page: pathlib.Path) -> set[str]:
    """Returns the anchors that GitHub derives from the page's headings."""
    found: set[str] = set()
    for _, line in prose(page):
        if heading := re.match(r"#+ (.*)", line):
            anchor = unique = re.sub(r"[^\w\- ]", "", heading[1].strip().lower()).replace(" ", "-")
            repeats = 0
            while unique in found:
                repeats += 1
                unique = f"{anchor}-{repeats}"
            found.add(unique)
    return found


def links(page: pathlib.Path) -> Iterator[tuple[int, str, pathlib.Path, str]]:
    """Yields the line, text, file and anchor of each link within the repository."""
    for number, line in prose(page):
        for link in LINK.findall(CODE.sub("", line)):
            if "://" not in link:
                name, _, anchor = link.partition("#")
                yield number, link, (page.parent / name).resolve() if name else page, anchor


def page_faults(page: pathlib.Path) -> Iterator[tuple[int, str]]:
    for number, link, target, anchor in links(page):
        if not target.exists():
            yield number, f"the file of {link} does not exist"
        elif anchor and anchor not in anchors(target):
            yield number, f"the heading of {link} does not exist"
    places = (ROOT, ROOT / "include/phantomdb", ROOT / "tests", page.parent)
    for number, line in prose(page):
        for code in CODE.findall(line):
            if PATH.fullmatch(code) and code.endswith(SUFFIXES) and not any((place / code).exists() for place in places):
                yield number, f"{code} does not exist"


def source_files() -> Iterator[pathlib.Path]:
    yield ROOT / "CMakeLists.txt"
    for top in SOURCE_FOLDERS:
        for folder, subfolders, files in os.walk(ROOT / top):
            subfolders[:] = [name for name in subfolders if name not in SKIPPED_FOLDERS]
            yield from (pathlib.Path(folder, name) for name in files)


def faults() -> Iterator[str]:
    manual, sources = sorted(DOCS.rglob("*.md")), list(source_files())
    for page in [ROOT / "README.md", *manual, *(file for file in sources if file.suffix == ".md")]:
        for number, fault in page_faults(page):
            yield f"{page.relative_to(ROOT)}:{number}: {fault}"
    for file in sources:
        for name in re.findall(r"\bdocs/[\w/-]+\.md\b", file.read_text(encoding="utf-8", errors="replace")):
            if not (ROOT / name).exists():
                yield f"{file.relative_to(ROOT)}: {name} does not exist"
    index = DOCS / "README.md"
    listed = {index, *(target for _, _, target, _ in links(index))}
    yield from (f"docs/README.md does not list {page.relative_to(ROOT)}" for page in manual if page not in listed)


if __name__ == "__main__":
    sys.exit("\n".join(faults()) or 0)
