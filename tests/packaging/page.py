"""Takes files, commands and their output from the pages of docs/start/install, and gives them a repository to clone."""

from __future__ import annotations

import dataclasses
import pathlib
import re
import shutil
from collections.abc import Callable, Mapping

from commands import PROJECT, Folders, attempt, need, run, step

Shell = Callable[[str], str]  # runs a script, and gives its standard output


@dataclasses.dataclass(frozen=True)
class Section:
    """The fenced blocks under a heading: `sh` is run, `text` is the last that it prints, any other is a file named by its first line."""

    title: str
    blocks: list[tuple[str, str]]

    def text_of(self, kind: str) -> str:
        return "".join(text for language, text in self.blocks if language == kind)

    def write_files(self, folder: pathlib.Path) -> None:
        for language, text in self.blocks:
            if language not in ("sh", "text"):
                (folder / text.split("\n")[0].split()[1]).write_text(text)

    def follow(self, folder: pathlib.Path, shell: Shell) -> str:
        """Does what a reader does."""
        step(self.title)
        self.write_files(folder)
        output = shell(self.text_of("sh")) if self.text_of("sh") else ""
        expected = self.text_of("text")
        assert not expected or ("\n" + output).endswith("\n" + expected), f"{self.title} shows\n{expected}but it printed\n{output[-2000:]}"
        return output


def section(page: str, heading: str, **placeholders: str) -> Section:
    text = (PROJECT / "docs/start/install" / page).read_text()
    _, found, rest = text.partition(f"\n## {heading}\n")
    body = rest.partition("\n## ")[0]
    for name, value in placeholders.items():
        body = body.replace(name, value)
    blocks = re.findall(r"^```(\w+)\n(.*?)^```$", body, re.M | re.S)
    assert found and blocks, f"{page} shows nothing under '{heading}'"
    return Section(f"{page}: {heading}", blocks)


def shell_in(folder: pathlib.Path, env: Mapping[str, str] | None = None) -> Shell:
    return lambda script: run("bash", "-euo", "pipefail", "-c", script, cwd=folder, env=env)


def repository_url(folders: Folders) -> str:
    """A repository outside of the checkout, with its files as they are now, committed or not."""
    need("git")
    repository = folders.shared / "repository"
    if not repository.exists():
        listed = attempt("git", "-C", PROJECT, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
        if listed.returncode == 0:
            for name in filter(lambda name: (PROJECT / name).is_file(), listed.stdout.split("\0")):
                (repository / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(PROJECT / name, repository / name)
        else:  # an unpacked archive
            shutil.copytree(PROJECT, repository, ignore=shutil.ignore_patterns("build", "node_modules"))
        git = ["git", "-c", "user.name=test", "-c", "user.email=", "-c", "commit.gpgsign=false", "-c", "core.compression=0", "-c", "gc.auto=0"]
        for words in (["init", "--initial-branch=main"], ["add", "--all", "--force"], ["commit", "--no-verify", "--message=All files"]):
            run(*git, *words, cwd=repository)
    return repository.as_uri()
