"""Turns pg_settings and the system catalog into Markdown.

Only built-in values are read, never the current ones, and all sorting happens here, so that the result does not depend
on the machine.
"""

from __future__ import annotations

import collections
import configparser
import pathlib
from collections.abc import Callable, Iterable

from reference_markdown import code, code_list, escaped, paragraph, table

Row = dict[str, str]
Query = Callable[[str], list[Row]]

CHANGES = {
    "user": "Session",
    "superuser": "Superuser",
    "sighup": "Reload",
    "postmaster": "Restart",
    "internal": "Read-only",
}
# Each unit with its larger units, largest first.
LARGER_UNITS = {
    "B": (("MB", 1 << 20),),
    "kB": (("GB", 1 << 20), ("MB", 1 << 10)),
    "8kB": (("GB", 1 << 17), ("MB", 1 << 7)),
    "ms": (("min", 60_000), ("s", 1000)),
    "s": (("min", 60),),
}
# A node replaces these built-in defaults when it starts, so the single server that is queried here does not show them.
CLUSTER_DEFAULTS = {
    "phantomdb.on_follower": "`serve` [in a new cluster](../operations/clusters.md#connect-and-write), otherwise `redirect`",
}
NO_MAXIMUM = 2**31 - 1
SHORT_TYPES = {"timestamp with time zone": "timestamptz", "double precision": "float8"}

SETTINGS = """
    select name, boot_val, unit, context, vartype, min_val, max_val, array_to_string(enumvals, ',') as choices,
           short_desc
    from pg_settings"""
RELATIONS = """
    select nspname, relname from pg_class c join pg_namespace n on n.oid = relnamespace where relkind in ('r', 'v')"""
COLUMNS = """
    select relname, attnum, attname, format_type(atttypid, atttypmod) as type
    from pg_class c join pg_attribute on attrelid = c.oid
    where attnum > 0 and (relnamespace = 'phantom'::regnamespace or relname like 'phantom%')"""
FUNCTIONS = """
    select nspname, proname, pg_get_function_arguments(p.oid) as arguments, pg_get_function_result(p.oid) as result
    from pg_proc p join pg_namespace n on n.oid = pronamespace
    where nspname = 'phantom' or proname like 'phantom%'"""


def default_of(setting: Row) -> str:
    if setting["name"] in CLUSTER_DEFAULTS:
        return CLUSTER_DEFAULTS[setting["name"]]
    value = setting["boot_val"]
    if value.isdigit() and int(value) > 0:
        for unit, factor in LARGER_UNITS.get(setting["unit"], ()):
            if int(value) % factor == 0:
                return f"{code(value)} ({int(value) // factor} {unit})"
    return code(value) if value else "empty"


def values_of(setting: Row) -> str:
    if setting["vartype"] == "enum":
        return code_list(setting["choices"].split(","))
    if not setting["min_val"] or setting["context"] == "internal":
        return setting["vartype"]
    if float(setting["max_val"]) >= NO_MAXIMUM:
        return f"{setting['vartype']}, from {setting['min_val']}"
    return f"{setting['vartype']}, {setting['min_val']} to {setting['max_val']}"


def settings(query: Query) -> dict[str, str]:
    rows = sorted(query(SETTINGS), key=lambda setting: setting["name"].lower())
    uses = collections.Counter(setting["short_desc"] for setting in rows)
    groups = collections.defaultdict(list)
    for setting in rows:
        description = setting["short_desc"]
        # The settings without an effect share a few standard descriptions, which the page does not repeat.
        is_standard = uses[description] >= 5
        if setting["name"].startswith("phantomdb."):
            group = "own"
        elif is_standard or description.startswith("Accepted"):
            group = "ignored"
        else:
            group = "read_only" if setting["context"] == "internal" else "postgresql"
        cells = [code(setting["name"]), default_of(setting), setting["unit"], values_of(setting)]
        groups[group].append([*cells, CHANGES[setting["context"]], "" if is_standard else escaped(description)])
    header = ["Setting", "Default", "Unit", "Values", "Change", "Description"]
    return {group: table(header, lines) for group, lines in groups.items()}


def short_type(name: str) -> str:
    for long, short in SHORT_TYPES.items():
        name = name.replace(long, short)
    return name


def view_section(name: str, description: str, columns: list[Row]) -> str:
    summary, *notes = description.splitlines()
    ordered = sorted(columns, key=lambda column: int(column["attnum"]))
    # A placeholder for the space keeps each column on one line with its type.
    listed = code_list(f"{column['attname']}\0{short_type(column['type'])}" for column in ordered)
    parts = [f"#### {name}", paragraph(summary), paragraph(f"Columns: {listed}.").replace("\0", " ")]
    if notes:
        parts.append("\n".join(paragraph(f"- {note}", "  ") for note in notes))
    return "\n\n".join(parts)


def function_row(key: str, description: str, overloads: list[Row]) -> list[str]:
    """`key` is the function's name, optionally followed by the names of its parameters in parentheses."""
    name, _, parameters = key.rstrip(")").partition("(")
    signatures = []
    for overload in overloads:
        types = short_type(overload["arguments"]).split(", ") if overload["arguments"] else []
        for index, parameter in enumerate(parameters.split(", ")[: len(types)] if parameters else []):
            mode = "VARIADIC " if types[index].startswith("VARIADIC ") else ""
            types[index] = f"{mode}{parameter} {types[index].removeprefix(mode)}"
        signatures.append((len(types), f"{name}({', '.join(types)})"))
    results = code_list(sorted({short_type(overload["result"]) for overload in overloads}))
    return ["<br>".join(code(text) for _, text in sorted(signatures)), results, " ".join(description.splitlines())]


def require_same(kind: str, existing: Iterable[str], described: Iterable[str], file: pathlib.Path) -> None:
    if differences := sorted(set(existing) ^ set(described)):
        raise SystemExit(f"{file} must describe exactly the {kind} that exist. Add or remove: {', '.join(differences)}")


def catalog(query: Query, file: pathlib.Path) -> dict[str, str]:
    descriptions = configparser.ConfigParser(delimiters=["="], interpolation=None)
    descriptions.read_string(file.read_text(encoding="utf-8"))

    def topics(kind: str) -> dict[str, dict[str, str]]:
        prefix = f"{kind}: "
        sections = [name for name in descriptions.sections() if name.startswith(prefix)]
        return {name.removeprefix(prefix): dict(descriptions[name]) for name in sections}

    relations = query(RELATIONS)
    own_views = {row["relname"] for row in relations if row["nspname"] == "phantom"}
    columns, overloads = collections.defaultdict(list), collections.defaultdict(list)
    for row in query(COLUMNS):
        columns[("phantom." if row["relname"] in own_views else "") + row["relname"]].append(row)
    for row in query(FUNCTIONS):
        overloads[("phantom." if row["nspname"] == "phantom" else "") + row["proname"]].append(row)
    views, functions = topics("views"), topics("functions")
    require_same("views", columns, (name for topic in views.values() for name in topic), file)
    require_same("functions", overloads, (key.split("(")[0] for topic in functions.values() for key in topic), file)

    view_parts, function_parts = [], []
    for title, entries in views.items():
        view_parts += [f"### {title}", *(view_section(name, text, columns[name]) for name, text in entries.items())]
    for title, entries in functions.items():
        rows = [function_row(key, text, overloads[key.split("(")[0]]) for key, text in entries.items()]
        function_parts += [f"### {title}", table(["Function", "Returns", "Description"], rows)]
    parts = {"views": "\n\n".join(view_parts), "functions": "\n\n".join(function_parts)}
    for schema in ("pg_catalog", "information_schema"):
        names = [row["relname"] for row in relations if row["nspname"] == schema and row["relname"] not in columns]
        parts[schema] = paragraph(code_list(sorted(names)) + ".")
    return parts
