"""Checks that the C++ reference (docs/reference/cpp-api*.md) is current. It needs no compiler.

cpp_api.py            prints what is wrong
cpp_api.py --write    first rewrites the parts between <!-- begin generated: NAME --> and <!-- end generated -->

The reference documents a name by a code span in the first cell of a table whose first heading is "Name". Names are relative to
the namespace phantomdb. A span such as `.size()` is a member of the name before it in the cell, or else of the name in the
section's heading. Declarations are found by following the includes of the public headers, so internal headers can move.
"""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
INCLUDE = ROOT / "include"
REFERENCE = ROOT / "docs/reference"
USER_FILES = ("README.md", "docs/start/**/*.md", "docs/guides/**/*.md", "docs/operations/**/*.md",
              "examples/**/*.[ch]pp", "tests/promises/**/*.[ch]pp")  # fmt: skip
# These follow `phantomdb::` but are not C++: CMake targets, and items of the Rust crate that the pages name in prose.
NOT_CPP = {"phantomdb", "search", "crypto", "connect", "diesel", "Timestamp", "timestamp"}

HEADER = re.compile(r"<(phantomdb/[\w/]+\.hpp)>")
QUALIFIED = r"\w+(?:::\w+)*"
GENERATED = re.compile(r"(<!-- begin generated: (\w+) -->\n).*?(<!-- end generated -->)", re.DOTALL)
# Comments, preprocessor lines, literals and attributes declare nothing.
NOISE = re.compile(
    r"""//[^\n]*|/\*.*?\*/|^[ \t]*\#(?:\\\n|[^\n])*|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+'"""
    r"|\[\[[\w:, ]+\]\]",
    re.DOTALL | re.MULTILINE,
)
SCOPE = re.compile(rf"\b(?:namespace|struct|class|union|enum)\s+({QUALIFIED})\s*(?:final\s*)?(?::(?!:)([^=]*))?$")


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8")


def include_closure(headers: Iterable[str]) -> list[str]:
    """Returns the text of these headers and of all that they include."""
    texts: dict[str, str] = {}
    pending = list(headers)
    while pending:
        header = pending.pop()
        if header not in texts and (INCLUDE / header).is_file():
            texts[header] = read(INCLUDE / header)
            pending += re.findall(r"^#\s*include " + HEADER.pattern, texts[header], re.MULTILINE)
    return list(texts.values())


def without_nested(text: str, brackets: str) -> str:
    """Removes each outermost pair of brackets with its content. A pair of parentheses leaves "@" behind."""
    opening, closing = map(re.escape, brackets)
    innermost = re.compile(f"{opening}[^{opening}{closing}]*{closing}")
    count = 1
    while count:
        text, count = innermost.subn("@" if brackets == "()" else " ", text)
    return text


class Declarations:
    """The qualified names that headers declare in namespaces, classes and enumerations. Function bodies are skipped."""

    def __init__(self, texts: Iterable[str]) -> None:
        self.names: set[str] = set()
        self.bases: dict[str, list[str]] = {}  # A using-declaration counts as a base.
        for text in texts:
            self.add_header(NOISE.sub(" ", text))

    def add_header(self, code: str) -> None:
        scopes: list[str | None] = [""]  # None stands for a function body or an initializer.
        code = re.sub(r"=\s*\{\}", "= 0", code)  # A default argument must not end its declaration.
        for statement, end in re.findall(r"([^{};]*)([{};])", code):
            scope = scopes[-1]
            opened = None if scope is None else self.add_statement(scope, statement)
            if end == "{":
                scopes.append(opened)
            elif end == "}" and len(scopes) > 1:
                scopes.pop()

    def add_statement(self, scope: str, statement: str) -> str | None:
        """Records the names of one statement. Returns the scope that a following brace opens, if it is a named one."""
        self.names.update(f"{scope}::{name}" for name in re.findall(r"PHANTOMDB_DSL_\w+\((\w+)", statement))
        statement = without_nested(without_nested(statement, "()"), "<>").strip()
        if opened := SCOPE.search(statement):
            inner = scope
            for part in opened[1].split("::"):
                inner += f"::{part}"
                self.names.add(inner)
            self.bases.setdefault(inner, []).extend(f"{scope}::{base}" for base in re.findall(QUALIFIED, opened[2] or ""))
            return inner
        if used := re.fullmatch(r"using ((?:\w+::)+(\w+))", statement):
            self.bases.setdefault(f"{scope}::{used[2]}", []).append(f"{scope}::{used[1]}")
            self.names.add(f"{scope}::{used[2]}")
        declarators = re.sub(r"=[^,]*", "", statement)
        self.names.update(f"{scope}::{name}" for name in re.findall(r"(?<![\w:])(\w+)\s*(?=[@,\[]|$)", declarators))
        return None

    def has(self, name: str) -> bool:
        owner, _, member = name.rpartition("::")
        return name in self.names or any(self.has(f"{base}::{member}") for base in self.bases.get(owner, ()) if base != owner)


def first_cells(text: str, title: str) -> Iterator[tuple[int, str, list[str]]]:
    """Yields the line, the name in the section's heading and the first cell's code spans for each row of the tables with this title."""
    section, is_inside = "", False
    for number, line in enumerate(text.splitlines(), 1):
        if line.startswith("#"):
            heading = re.fullmatch(rf"#+ `({QUALIFIED})`", line)
            section = heading[1] if heading else ""
        if not line.startswith("|"):
            is_inside = False
        elif line.startswith(f"| {title} |"):
            is_inside = True
        elif is_inside:
            yield number, section, re.findall(r"`([^`]+)`", line.split("|")[1])


def documented_names(text: str) -> Iterator[tuple[int, str]]:
    for number, section, spans in first_cells(text, "Name"):
        owner = section
        for span in spans:
            name = re.match(rf"(\.?)({QUALIFIED})", span)
            if not name:
                yield number, span
            elif name[1]:
                yield number, f"{owner}::{name[2]}"
            else:
                owner = name[2]
                yield number, owner


def user_lines() -> Iterator[tuple[str, str]]:
    """Yields the place and the text of each line of the user pages and programs, except for Rust examples."""
    for path in sorted(path for pattern in USER_FILES for path in ROOT.glob(pattern)):
        is_rust = False
        for number, line in enumerate(read(path).splitlines(), 1):
            if line.lstrip().startswith("```"):
                is_rust = line.strip() == "```rust"
            elif not is_rust:
                yield f"{path.relative_to(ROOT)}:{number}", line


class FunctionLists:
    """Expands the X-macros that list SQL functions. A row is X(enumerator, "name", (argument types), result type, flags)."""

    def __init__(self, texts: Iterable[str]) -> None:
        self.macros: dict[str, tuple[list[str], str]] = {}
        for text in texts:
            for name, parameters, body in re.findall(r"^#define (PHANTOMDB_\w+)\((X[^)]*)\)((?:\\\n|.)*)", text, re.MULTILINE):
                self.macros[name] = (re.findall(r"\w+", parameters), body)

    def rows(self, macro: str, values: Iterable[str] = ("X",)) -> Iterator[list[str]]:
        parameters, body = self.macros[macro]
        bound = dict(zip(parameters, values, strict=True))
        body = re.sub(r'"[^"]*"|\w+', lambda word: bound.get(word[0], word[0]), body)
        body = re.sub(r"array_of\((\w+)\)", r"\1[]", body)
        for name, inside in re.findall(r'\b(X|PHANTOMDB_\w+)\(((?:"[^"]*"|\([^()]*\)|[^()"])*)\)', body):
            arguments = [part.strip() for part in re.findall(r'(?:"[^"]*"|\([^()]*\)|[^,])+', inside)]
            if name == "X":
                yield arguments
            else:
                yield from self.rows(name, arguments)

    def section(self, title: str, macros: Iterable[str]) -> str:
        functions: dict[str, dict[str, None]] = {}
        operators: set[str] = set()
        for _, quoted, types, result, flags in (row for macro in macros for row in self.rows(macro)):
            name = quoted.strip('"')
            if re.search(r"\bop\b", flags):
                if "," in types and not re.search(r"\w", name):
                    operators.add(name)
            elif re.fullmatch(r"[a-z]\w*", name):  # The other names are helpers of the SQL engine.
                arguments = types[:-1] + ", …)" if "variadic" in flags else types
                functions.setdefault(name, {})[f"{arguments} → {result.rstrip('_')}"] = None
        lines = [f"## {title}", ""]
        if operators:
            lines += ["Operators: " + " ".join(f"`{symbol}`" for symbol in sorted(operators)), ""]
        if functions:
            lines += ["| SQL name | Signatures |", "|---|---|"]
            lines += [f"| `{name}` | {'; '.join(functions[name])} |" for name in sorted(functions)] + [""]
        return "\n".join(lines) + "\n"


def function_tables(texts: list[str]) -> str:
    lists = FunctionLists(texts)
    # Typed queries inline the first two families, and call those of PHANTOMDB_COMPILED_FUNCTIONS in the library.
    families = ["COMPARISON", "ARITHMETIC", *re.findall(r"PHANTOMDB_(\w+)_FUNCTIONS", lists.macros["PHANTOMDB_COMPILED_FUNCTIONS"][1])]
    titles = {"ARITHMETIC": "Mathematics", "MATH": "Mathematics", "NUMERIC_MATH": "Mathematics", "PATTERN": "Text",
              "TEMPORAL": "Dates and times", "JSON": "JSON", "JSON_BUILD": "JSON", "REGEX": "Regular expressions"}  # fmt: skip
    sections: dict[str, list[str]] = {}
    for family in [*families, "REGEX"]:
        sections.setdefault(titles.get(family, family.capitalize()), []).append(f"PHANTOMDB_{family}_FUNCTIONS")
    sections["Aggregates"] = ["PHANTOMDB_AGGREGATES"]
    return "\n" + "".join(lists.section(title, macros) for title, macros in sections.items())


def error_table(texts: list[str]) -> str:
    blocks = (block for text in texts for block in re.findall(r"namespace errc \{(.*?)\n\}", text, re.DOTALL))
    constants = sorted((code, name) for block in blocks for name, code in re.findall(r'sqlstate (\w+)\{"(\w{5})"\}', block))
    return "\n| Name | SQLSTATE |\n|---|---|\n" + "".join(f"| `errc::{name}` | {code} |\n" for code, name in constants) + "\n"


def problems(should_write: bool) -> Iterator[str]:
    headers = {span.strip("<>") for _, _, spans in first_cells(read(REFERENCE / "cpp-api.md"), "Header") for span in spans}
    for header in sorted(headers):
        if not (INCLUDE / header).is_file():
            yield f"docs/reference/cpp-api.md: the public header {header} does not exist"
    texts = include_closure(sorted(headers))
    generated = {"functions": function_tables(texts), "errors": error_table(texts)}
    declarations = Declarations(texts)

    documented: set[str] = set()
    for page in sorted(REFERENCE.glob("cpp-api*.md")):
        place, text = page.relative_to(ROOT), read(page)
        current = GENERATED.sub(lambda part: part[1] + generated[part[2]] + part[3], text)
        if current != text and should_write:
            page.write_text(current, encoding="utf-8")
        elif current != text:
            yield f"{place}: the generated part is out of date; run tests/docs/cpp_api.py --write"
        for header in sorted(set(HEADER.findall(current)) - headers):
            yield f"{place}: {header} is not in the table of public headers"
        for number, name in documented_names(current):
            parts = name.split("::")
            documented.update("::".join(parts[:length]) for length in range(1, len(parts) + 1))
            if not declarations.has(f"::phantomdb::{name}"):
                yield f"{place}:{number}: the public headers do not declare phantomdb::{name}"

    for where, line in user_lines():
        for header in HEADER.findall(line):
            if header not in headers:
                yield f"{where}: the C++ reference does not list {header} as a public header"
        for prefix, name in re.findall(rf"\b(pdb|phantomdb)::({QUALIFIED})", line):
            if name not in documented and (prefix == "pdb" or name.split("::")[0] not in NOT_CPP):
                yield f"{where}: the C++ reference does not document {prefix}::{name}"


def main() -> int:
    parser = argparse.ArgumentParser(description="Checks that the C++ reference is current.")
    parser.add_argument("--write", action="store_true", help="rewrite the generated parts")
    messages = list(problems(parser.parse_args().write))
    for message in messages:
        print(message)
    return 1 if messages else 0


if __name__ == "__main__":
    sys.exit(main())
