"""What the checks of other platforms share: folders, the page whose commands they run, and how they say that a tool is missing."""

from __future__ import annotations

import pathlib
import shutil
import sys
from collections.abc import Callable

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = HERE.parents[1]
sys.path[1:1] = [str(PROJECT / "tests" / "docs"), str(PROJECT / "tests" / "drivers")]

import pages  # noqa: E402
import toolchains  # noqa: E402

Missing = toolchains.Missing
WARNINGS = "-Wall -Wextra -Wpedantic -Wshadow -Werror"


def block(language: str, containing: str) -> list[str]:
    """The lines of the one fenced block of docs/start/platforms.md that fits."""
    (found,) = (one for one in pages.blocks("docs/start/platforms.md") if one.language == language and containing in one.text)
    return list(found.lines)


def write(path: pathlib.Path, text: str) -> None:
    """Leaves a file alone that has this text, so that nothing is built again for it."""
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.write_text(text, encoding="utf-8")


def link(path: pathlib.Path, target: pathlib.Path) -> None:
    if not target.exists():
        raise Missing(f"{target} is not installed")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    path.symlink_to(target)


def users_folder(work: pathlib.Path) -> None:
    """Lays out `work` as the page describes. Foreign compilers get links to single libraries, never all of /usr/include."""
    link(work / "include", PROJECT / "include")
    link(work / "deps" / "boost", pathlib.Path("/usr/include/boost"))
    write(work / "app.cpp", "\n".join(block("cpp", "int main(")) + "\n")


def first_installed(*programs: str) -> str:
    for program in programs:
        if shutil.which(program):
            return program
    raise Missing(f"{programs[0]} is not installed; tools/platforms installs it")


def pip_install(work: pathlib.Path, requirement: str) -> pathlib.Path:
    """Returns the folder with the package, which stays for the next run."""
    write(work / "requirements.txt", requirement + "\n")
    toolchains.python(work, "requirements.txt")
    return work / "packages"


def report(name: str, is_well: bool, output: str = "") -> bool:
    print(f"{name}: {'passed' if is_well else 'FAILED'}\n{'' if is_well else output}", end="", flush=True)
    return is_well


def run_form(name: str, **forms: Callable[[pathlib.Path], bool]) -> int:
    """The main of a check, with the arguments `short|long FOLDER`. Only the short form is skipped (77) for a missing tool."""
    form, folder = sys.argv[1:]
    work = pathlib.Path(folder).resolve() / name
    work.mkdir(parents=True, exist_ok=True)
    try:
        return 0 if forms[form](work) else 1
    except Missing as problem:
        print(f"skipped: {problem}" if form == "short" else problem)
        return 77 if form == "short" else 1
