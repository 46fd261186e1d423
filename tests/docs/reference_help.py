"""Turns the output of --help and of the shell's \\? into Markdown."""

from __future__ import annotations

import re

from reference_markdown import code, code_list, escaped, paragraph, table

# CLI11 starts a description in this column, on the next line if the option's own text reaches that far.
DESCRIPTION_COLUMN = 30
COMMAND_DESCRIPTION_COLUMN = 34
OPTION_GROUP = re.compile(r"^(\S.*):\n((?:  -.*\n(?: {30}.*\n)*)+)(?=\n|\Z)", re.MULTILINE)
POSITIONALS = re.compile(r"^(Positionals):\n((?:  .*\n)+)", re.MULTILINE)
ARGUMENT_NAMES = {"UINT": "INTEGER", "INT": "INTEGER", "FLOAT": "NUMBER"}


class UnknownLayout(Exception):
    """The program was built with a version of CLI11 that reflows the help text."""


def verbatim(text: str) -> str:
    lines = [line.rstrip() for line in text.strip("\n").splitlines()]
    return "\n".join(["```text", *lines, "```"]) if lines else ""


def sentence(text: str) -> str:
    """Capitalizes a leading plain word, unless it starts a list of values, and adds the period."""
    text = " ".join(text.split())
    if re.match(r"(?!phantom|\w+, \w+, )[a-z']+([ ,;]|$)", text):
        text = text[0].upper() + text[1:]
    return escaped(text if text.endswith(".") else text + ".")


def option_row(entry: str) -> list[str]:
    first, *rest = entry.splitlines()
    padding = first[DESCRIPTION_COLUMN - 2 : DESCRIPTION_COLUMN]
    if padding == "  " or not rest:
        first, rest = first[:DESCRIPTION_COLUMN], [first[DESCRIPTION_COLUMN:], *rest]
    names, _, details = first.strip().partition(" ")
    argument = ""
    if kind := re.match(r"\[?([A-Z][A-Z_]+)\b", details):
        argument = code(ARGUMENT_NAMES.get(kind[1], kind[1]))
    if choices := re.search(r"\{(.*?)\}", details):
        argument = code_list(choices[1].split(","))
    if limits := re.search(r" in \[(\S+) - (\S+)\]", details):
        argument += f", {limits[1]} to {limits[2]}"
    notes = [sentence(" ".join(rest))]
    # Depending on its version, CLI11 writes a default as TEXT=value or as TEXT [value].
    if default := re.search(r"=(\S+)| \[(\S+)\]", details):
        notes.append(f"Default: {code(default[1] or default[2])}.")
    for label, verb in (("Needs", "Requires"), ("Excludes", "Cannot be combined with")):
        if others := re.search(rf"{label}:((?: -\S+)+)", details):
            # CLI11 orders these by their addresses in memory.
            notes.append(f"{verb} {code_list(sorted(others[1].split()))}.")
    return [code_list(names.split(",")), argument, " ".join(notes)]


def options(help_text: str) -> dict[str, str]:
    """Returns the text before the options, their tables, and the text after them."""
    if re.search(r"^OPTIONS:$", help_text, re.MULTILINE):
        raise UnknownLayout("the programs were built with a version of CLI11 that reflows --help")
    # The usage line is left out, because it contains the path of the program.
    summary, body = re.split(r"^Usage: .*\[OPTIONS\].*\n", help_text, maxsplit=1, flags=re.MULTILINE)
    sections = []
    body = body.lstrip("\n")
    while group := POSITIONALS.match(body) or OPTION_GROUP.match(body):
        title = {"Positionals": "Arguments", "Options": "General"}.get(group[1], group[1])
        rows = map(option_row, re.findall(r"^  \S.*\n(?:   .*\n)*", group[2], re.MULTILINE))
        sections.append(f"### {title}\n\n{table(['Name', 'Value', 'Description'], rows)}")
        body = body[group.end() :].lstrip("\n")
    if unread := re.search(r"^  --?[a-z].* (TEXT|Needs:|Excludes:).*", body, re.MULTILINE):
        raise SystemExit(f"This option is outside the groups of --help that could be read:\n{unread[0]}")
    return {"summary": verbatim(summary), "options": "\n\n".join(sections), "footer": verbatim(body)}


def command_row(line: str) -> list[str]:
    usage, gap, description = line.strip().partition("  ")
    if not gap:
        usage, description = line[:COMMAND_DESCRIPTION_COLUMN], line[COMMAND_DESCRIPTION_COLUMN:]
    return [code(usage.strip()), sentence(description)]


def backslash_commands(help_text: str) -> str:
    introduction, *groups = help_text.strip().split("\n\n")
    sections = [paragraph(escaped(introduction))]
    for group in groups:
        title, *lines = group.splitlines()
        rows = map(command_row, lines)
        sections.append(f"### {escaped(title)}\n\n{table(['Command', 'Description'], rows)}")
    return "\n\n".join(sections)
