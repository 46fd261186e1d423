"""Checks the names by which the SQL layer reads parse trees against libpg_query's pg_query.proto.

`ast` reads a misspelled field as empty, and a misspelled node or enumeration value never compares equal. This finds:

- the arguments of the accessors of `ast`, whose field must also be of a type that the accessor can read;
- what is compared with `kind()`, with the name that `walk` passes, or with the `text` of an enumeration;
- all of these behind conditionals, variables, loops over lists, and parameters of functions in the same file;
- the field passed to a function of any file whose parameters begin with `ast node, std::string_view field`;
- tables that consist mostly of nodes or enumeration values, and literals that are spelled like one.

It does not know the kind of a node, so it accepts a field that belongs to another kind. It reads tokens instead of
compiling, and relies on the project's formatting to recognize declarations.

parse_tree_names.py INCLUDE_FOLDER      the folder of pg_query.h; ends with 77 where it has no pg_query/pg_query.proto
"""

from __future__ import annotations

import collections
import dataclasses
import pathlib
import re
import sys
from collections.abc import Iterator

PROJECT = pathlib.Path(__file__).resolve().parents[2]

# sql/parse/parser.ipp adds these fields to GrantRoleStmt, for the membership options of PostgreSQL 16.
ADDED_FIELDS = {"inherit_opt": "string", "set_opt": "string"}

# About three quarters of the literals that each rule finds. Fewer mean that the rule no longer recognizes the code.
MINIMUM = {
    "[]": 400,
    "text": 390,
    "list": 290,
    "is": 270,
    "enumeration": 200,
    "has": 160,
    "flag": 120,
    "spelling": 100,
    "kind": 10,
    "names": 65,
    "table": 130,
    "walk": 45,
    "number": 25,
    "helper": 1,
}

# The types of field that each accessor can read. `has` and `[]` take any.
READS = {
    "text": {"string", "enumeration"},
    "number": {"int32", "uint32", "int64", "uint64"},
    "flag": {"bool"},
    "list": {"repeated"},
    "names": {"repeated"},
}
AFFIX_TESTS = {"starts_with": str.startswith, "ends_with": str.endswith}
NOT_TYPES = {"return", "co_return", "else", "case", "throw", "delete", "do"}
PROTO_FIELD = re.compile(r'(repeated )?(\w+) (\w+) = \d+(?: \[json_name="(\w+)")?')
TOKEN = re.compile(
    r"""//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)+'"""
    r"""|\d[\w']*|\w+|::|->|[=!<>]=|&&|\|\||\S""",
    re.DOTALL,
)


class Grammar:
    """The names in a .proto file, as libpg_query spells them in JSON."""

    def __init__(self, proto: str) -> None:
        self.nodes: set[str] = set()
        self.field_types = collections.defaultdict(set, {name: {kind} for name, kind in ADDED_FIELDS.items()})
        self.field_values: dict[str, set[str]] = collections.defaultdict(set)
        proto = re.sub(r"//[^\n]*", "", proto)
        enumerations = {
            name: set(re.findall(r"(\w+) = \d+;", body))
            for name, body in re.findall(r"^enum (\w+)\s*\{(.*?)^\}", proto, re.DOTALL | re.MULTILINE)
        }
        for message, body in re.findall(r"^message (\w+)\s*\{(.*?)^\}", proto, re.DOTALL | re.MULTILINE):
            if message.startswith("Scan"):  # These describe the scanner's tokens.
                continue
            for repeated, kind, name, json_name in PROTO_FIELD.findall(body):
                field = json_name or name
                if message == "Node":
                    self.nodes.add(field)
                    continue
                self.field_types[field].add("repeated" if repeated else "enumeration" if kind in enumerations else kind)
                self.field_values[field] |= enumerations.get(kind, set())
        self.values = {value for values in self.field_values.values() for value in values}
        prefixes = sorted({value.split("_")[0] for value in self.values if "_" in value})
        self.value_spelling = re.compile(rf"(?:{'|'.join(prefixes)})_\w+")


@dataclasses.dataclass(frozen=True)
class Expected:
    """The names that a literal may be, what to call them, and the rule that says so."""

    rule: str
    description: str
    names: set[str]


@dataclasses.dataclass(frozen=True)
class Declaration:
    at: int
    type: str
    scope_end: int


class Source:
    """The tokens of a C++ file. Positions are token numbers, and a range of them is an expression."""

    def __init__(self, text: str) -> None:
        self.text = text
        found = [match for match in TOKEN.finditer(f";{text}\n;;;") if not match[0].startswith(("//", "/*"))]
        self.tokens: list[str] = [match[0] for match in found]
        self.offsets = [match.start() - 1 for match in found]
        self.places: dict[str, list[int]] = collections.defaultdict(list)
        self.partner: dict[int, int] = {}
        self.parent: list[int] = []
        self.declarations: dict[str, list[Declaration]] = {}
        opened = [0]
        for at, token in enumerate(self.tokens):
            self.places[token].append(at)
            if token in (")", "]", "}") and len(opened) > 1:
                self.partner[at] = opened.pop()
                self.partner[self.partner[at]] = at
            self.parent.append(opened[-1])
            if token in ("(", "[", "{"):
                opened.append(at)

    def line(self, at: int) -> int:
        return self.text.count("\n", 0, self.offsets[at]) + 1

    def is_literal(self, at: int) -> bool:
        return self.tokens[at].startswith('"')

    def is_member(self, at: int) -> bool:
        return self.tokens[at - 1] in (".", "->")

    def find(self, at: int, *wanted: str) -> int:
        """The first of `wanted` from `at` on that is not in further brackets, or else the closing bracket."""
        while at < len(self.tokens) - 1 and self.tokens[at] not in (*wanted, ")", "]", "}"):
            at = max(at, self.partner.get(at, at)) + 1
        return at

    def items(self, opening: int) -> list[range]:
        """What stands between the commas in the brackets at `opening`."""
        items, at = [], opening + 1
        while at < self.partner.get(opening, 0):
            items.append(range(at, self.find(at, ",")))
            at = items[-1].stop + 1
        return items

    def first_column(self, opening: int) -> Iterator[range]:
        """The items of a list in braces; of those that are rows, the first member."""
        for item in self.items(opening):
            is_row = item and self.tokens[item[-1]] == "}"
            yield from self.items(self.partner[item[-1]])[:1] if is_row else [item]

    def declared_type(self, at: int) -> str | None:
        """The last word of the type, if the name at `at` is being declared."""
        tokens, before = self.tokens, at - 1
        if tokens[self.parent[at]] == "[" and tokens[self.parent[at] - 1] in ("auto", "const", "&"):
            return "auto"
        if tokens[at + 1] not in ("=", ":", ",", ")", ";", "(", "{"):
            return None
        if tokens[before] == "," and tokens[at + 1] == "=":
            return "auto"
        while tokens[before] == "const" or (tokens[before] in ("&", "&&", "*") and self.is_attached(before)):
            before -= 1
        word = tokens[before]
        is_type = self.is_attached(before) if word == ">" else word.isidentifier() and word not in NOT_TYPES
        return word if is_type else None

    def is_attached(self, at: int) -> bool:
        """The formatting attaches `&`, `*` and `>` to a type, and puts spaces around operators."""
        return not self.text[self.offsets[at] - 1].isspace() and self.text[self.offsets[at + 1] - 1].isspace()

    def scope_end(self, at: int) -> int:
        opening = self.parent[at]
        if self.tokens[opening] == "[":
            opening = self.parent[opening]
        end = self.partner.get(opening, len(self.tokens))
        if self.tokens[opening] != "(":
            return end
        while True:  # The scope is the body behind the parentheses, with its `else` branches.
            end = self.find(end + 1, "{", ";")
            end = max(end, self.partner.get(end, end))
            if self.tokens[end + 1 : end + 2] != ["else"]:
                return end

    def declaration(self, at: int) -> Declaration | None:
        """The innermost declaration of the name at `at`."""
        name = self.tokens[at]
        if not name.isidentifier() or self.is_member(at):
            return None
        if name not in self.declarations:
            typed = ((place, self.declared_type(place)) for place in reversed(self.places[name]))
            self.declarations[name] = [Declaration(place, kind, self.scope_end(place)) for place, kind in typed if kind]
        return next((one for one in self.declarations[name] if one.at < at <= one.scope_end), None)

    def initializer(self, declared: Declaration) -> range | None:
        at = declared.at + 1
        if self.tokens[at] == "=":
            return range(at + 1, self.find(at, ",", ";"))
        return range(at + 1, self.partner[at]) if self.tokens[at] in ("(", "{") else None

    def literals(self, expression: range, seen: frozenset[int] = frozenset()) -> Iterator[int]:
        """The literals that can be the value of `expression`."""
        if not expression or expression.start in seen:
            return
        start, seen = expression.start, seen | {expression.start}
        sources: list[range] = []
        if (question := self.find(start, "?")) < expression.stop:
            colon = self.find(question, ":")
            sources = [range(question + 1, colon), range(colon + 1, expression.stop)]
        elif len(expression) == 1 and self.is_literal(start):
            yield start
        elif len(expression) == 1 and (declared := self.declaration(start)):
            sources = list(self.values_given(declared))
        for source in sources:
            yield from self.literals(source, seen)

    def values_given(self, declared: Declaration) -> Iterator[range]:
        """A variable's initializer, the items that a loop gives it, or a parameter's arguments."""
        tokens, opening = self.tokens, self.parent[declared.at]
        if initializer := self.initializer(declared):
            yield initializer
        colon = (self.partner[opening] if tokens[declared.at - 1] == "[" else declared.at) + 1
        if tokens[colon : colon + 2] == [":", "{"]:
            yield from self.first_column(colon + 1)
        elif tokens[opening] == "(":
            function = self.partner[opening - 1] - 2 if tokens[opening - 1] == "]" else opening - 1  # `name = [&](`
            position = next(i for i, item in enumerate(self.items(opening)) if declared.at in item)
            if tokens[function].isidentifier() and tokens[function] not in ("for", "if", "while"):
                for call in self.places[tokens[function]]:
                    if tokens[call + 1] == "(" and call != function:
                        yield from self.items(call + 1)[position : position + 1]


class FileCheck:
    """Finds the literals of one file that are names of the parse tree."""

    def __init__(self, source: Source, grammar: Grammar, members: dict[str, str], helpers: set[str]) -> None:
        self.source, self.tokens, self.grammar, self.members = source, source.tokens, grammar, members
        self.helpers = helpers
        self.keys = grammar.nodes | set(grammar.field_types)

    def type_of(self, last: int) -> str | None:
        """The type of the postfix expression that ends at `last`, as far as it takes to recognize `ast`."""
        source, token = self.source, self.tokens[last]
        if token == "]":
            return "ast" if self.type_of(source.partner[last] - 1) in ("ast", "ast_list") else None
        if token == ")":
            callee = source.partner[last] - 1
            name = self.tokens[callee]
            if name in ("ast", "ast_list"):
                return name
            if source.is_member(callee) and (owner := self.type_of(callee - 2)) in ("ast", "ast_list"):
                results = {"list": "ast_list"} if owner == "ast" else {"front": "ast", "back": "ast"}
                return owner if name in ("first", "after") else results.get(name)
            return self.type_of(callee if name.isidentifier() and name not in NOT_TYPES else last - 1)
        declared = source.declaration(last)
        if not declared:
            return self.members.get(token)
        if declared.type == "auto" and (initializer := source.initializer(declared)) and last not in initializer:
            return self.type_of(initializer[-1])
        return declared.type

    def is_accessor(self, at: int) -> bool:
        return self.source.is_member(at) and self.tokens[at + 1] == "(" and self.type_of(at - 2) == "ast"

    def names_held(self, last: int) -> Expected | None:
        """The names that the expression ending at `last` can hold, if it holds a name of the parse tree."""
        source, tokens, grammar = self.source, self.tokens, self.grammar
        if tokens[last] == ")":
            callee = source.partner[last] - 1
            if tokens[callee] == "kind" and self.is_accessor(callee):
                return Expected("kind", "a node", grammar.nodes)
            if tokens[callee] == "text" and self.is_accessor(callee):
                fields = [tokens[at][1:-1] for at in source.literals(range(callee + 2, last))]
                if fields and all(grammar.field_types.get(field) == {"enumeration"} for field in fields):
                    values = {value for field in fields for value in grammar.field_values[field]}
                    return Expected("enumeration", f"a value of {' or '.join(fields)}", values)
            return None
        if not (declared := source.declaration(last)):
            return None
        if (initializer := source.initializer(declared)) and last not in initializer:
            is_conditional = source.find(initializer.start, "?") < initializer.stop
            return None if is_conditional else self.names_held(initializer[-1])
        parameters = source.parent[declared.at]
        is_handed_on = tokens[declared.at : declared.at + 3] == ["kind", ",", "ast"]  # by a visitor, with its node
        if declared.type == "string_view" and (is_handed_on or tokens[source.parent[parameters] - 1] == "walk"):
            return Expected("walk", "a node or field", self.keys)
        return None

    def arguments(self) -> Iterator[tuple[int, Expected]]:
        source, fields = self.source, self.grammar.field_types
        for accessor in ("[]", "is", "has", *READS):
            if accessor == "[]":
                openings = [at for at in source.places["["] if self.type_of(at - 1) == "ast"]
            else:
                openings = [at + 1 for at in source.places[accessor] if self.is_accessor(at)]
            if accessor == "is":
                expected = Expected(accessor, "a node", self.grammar.nodes)
            elif accessor in READS:
                readable = {field for field, types in fields.items() if types & READS[accessor]}
                expected = Expected(accessor, f"a field that {accessor}() can read", readable)
            else:
                expected = Expected(accessor, "a field", set(fields))
            for opening in openings:
                yield from ((at, expected) for at in source.literals(range(opening + 1, source.partner[opening])))

    def helper_arguments(self) -> Iterator[tuple[int, Expected]]:
        source, expected = self.source, Expected("helper", "a field", set(self.grammar.field_types))
        for call in (at for name in self.helpers for at in source.places[name] if self.tokens[at + 1] == "("):
            arguments = source.items(call + 1)
            if len(arguments) > 1 and self.type_of(arguments[0][-1]) == "ast":  # Else it calls an overload.
                yield from ((at, expected) for at in source.literals(arguments[1]))

    def comparisons(self) -> Iterator[tuple[int, Expected]]:
        source = self.source
        for operator in source.places["=="] + source.places["!="]:
            if held := self.names_held(operator - 1):
                operand = range(operator + 1, source.find(operator, "&&", "||", "?", ":", ",", ";"))
                yield from ((at, held) for at in source.literals(operand))
        for method, test in AFFIX_TESTS.items():
            for at in source.places[method]:
                if source.is_member(at) and source.is_literal(at + 2) and (held := self.names_held(at - 2)):
                    affix = self.tokens[at + 2][1:-1]
                    fitting = {affix} if any(test(name, affix) for name in held.names) else set()
                    yield at + 2, Expected(held.rule, f"a part of {held.description}", fitting)

    def tables(self) -> Iterator[tuple[int, Expected]]:
        source, grammar = self.source, self.grammar
        for opening in source.places["{"]:
            column = [item[0] for item in source.first_column(opening) if len(item) == 1 and source.is_literal(item[0])]
            for description, names in (("a node", grammar.nodes), ("an enumeration value", grammar.values)):
                if 2 * sum(self.tokens[at][1:-1] in names for at in column) > len(column):
                    yield from ((at, Expected("table", description, names)) for at in column)

    def spellings(self) -> Iterator[tuple[int, Expected]]:
        for token, places in self.source.places.items():
            if not token.startswith('"'):
                continue
            if re.fullmatch(r'"[A-Z]\w+(Stmt|Expr)"', token):
                expected = Expected("spelling", "a node", self.grammar.nodes)
            elif self.grammar.value_spelling.fullmatch(token[1:-1]):
                expected = Expected("spelling", "an enumeration value", self.grammar.values)
            else:
                continue
            yield from ((at, expected) for at in places if self.tokens[at - 2] not in AFFIX_TESTS)

    def expectations(self) -> dict[int, list[Expected]]:
        """What each literal must be. Tables and spellings only judge those whose use is not known."""
        found: dict[int, list[Expected]] = {}
        for at, expected in (*self.arguments(), *self.helper_arguments(), *self.comparisons()):
            found.setdefault(at, []).append(expected)
        for at, expected in (*self.tables(), *self.spellings()):
            found.setdefault(at, [expected])
        return found


def check(files: dict[str, str], grammar: Grammar) -> tuple[list[str], collections.Counter[str]]:
    """The wrong names in `files`, and the number of literals that each rule checked."""
    # Data members and functions, which other files than their own use.
    declared = re.compile(r"\b(ast|ast_list) (?:\w+::)?(\w+)(?:;|\(\)|\((?:ast|std::string_view)\b)")
    members = {name: kind for text in files.values() for kind, name in declared.findall(text)}
    helper = re.compile(r"(\w+)\(ast \w+, std::string_view field\b")
    helpers = {name for text in files.values() if "view field" in text for name in helper.findall(text)}
    reads_trees = re.compile(r'\bast(_list)?\b|\.(root|node)\b|Stmt"')
    problems: list[str] = []
    counts: collections.Counter[str] = collections.Counter()
    for path, text in files.items():
        if not reads_trees.search(text):
            continue
        source = Source(text)
        for at, expectations in sorted(FileCheck(source, grammar, members, helpers).expectations().items()):
            counts[expectations[0].rule] += 1
            literal = source.tokens[at]
            if unmet := [one for one in expectations if literal[1:-1] not in one.names]:
                problems.append(f"{path}:{source.line(at)}: {literal} is not {unmet[0].description}")
    return problems, counts


def collapsed(counts: collections.Counter[str]) -> list[str]:
    return [
        f"the rule '{rule}' checked {counts[rule]} literals, fewer than {least}: adapt it to the code, or lower MINIMUM"
        for rule, least in MINIMUM.items()
        if counts[rule] < least
    ]


# Each line names, in its comment, the literals that must be reported.
SAMPLE = """
bool has_part(ast node, std::string_view part) { return node.has(part); }
name operator_of(ast node, std::string_view field);
bool is_call(std::string_view kind, ast node) { return kind == "Funccall"; }  // Funccall
void read(ast node, options const& given) {
    node["whereClause"].list("args")[0].text("sval"), given.has("password"), given["locale"];
    node["whereClaus"].list("arg_s").front().has("nam");  // whereClaus arg_s nam
    node.flag("relname"), node.number("ivall"), node.names("funcnam");  // relname ivall funcnam
    node.is("RangeVar"), node.is("RangeVariable");  // RangeVariable
    node.text(node.is("DropStmt") ? "removeType" : "renametype");  // renametype
    for (char const* field : {"over", "agg_filtre"}) node.has(field);  // agg_filtre
    has_part(node, "alias"), has_part(node, "aliass");  // aliass
    operator_of(node, "useOp"), operator_of(node, "useop");  // useop
    std::string_view const kind = node.kind(), join = node.text("jointype");
    if (kind == "FuncCall" || kind == "FunCall" || kind.ends_with("Stmnt")) return;  // FunCall Stmnt
    if (join == "JOIN_LEFT" || join == "JION_FULL" || join != "SETOP_NONE") return;  // JION_FULL SETOP_NONE
    if (node.text("relname") == "anything" || join.starts_with("JOIN_UNIQUE")) return;
    walk(node, [&](std::string_view key, json const&) { return key == "larg" || key == "Sublink"; });  // Sublink
    table const parts = {{"A_Const", 1}, {"ColumnRef", 2}, {"Paramref", 3}};  // Paramref
    other("OBJECT_TABLE", "OBJECT_TABEL", "SelectStmt", "SelctStmt");  // OBJECT_TABEL SelctStmt
}
void unrelated(options const& node) { node.has("password"); }
"""


def check_sample(grammar: Grammar) -> list[str]:
    """Shows that the check can fail, and that it leaves other strings alone."""
    problems, counts = check({"sample": SAMPLE}, grammar)
    planted = [
        f'sample:{number}: "{name}"'
        for number, line in enumerate(SAMPLE.splitlines(), 1)
        for name in line.partition("//")[2].split()
    ]
    if [problem.partition(" is not ")[0] for problem in problems] != planted:
        return ["the sample should report:", *planted, "but it reports:", *problems]
    return [] if collapsed(counts) else ["the sample has too few literals, which went unnoticed"]


def main() -> int:
    proto = pathlib.Path(sys.argv[1], "pg_query", "pg_query.proto")
    if not proto.is_file():
        print(f"skipped: {proto} is missing")
        return 77
    grammar = Grammar(proto.read_text(encoding="utf-8"))
    paths = sorted((PROJECT / "include" / "phantomdb" / "sql").rglob("*.[hi]pp"))
    files = {str(path.relative_to(PROJECT)): path.read_text(encoding="utf-8") for path in paths}
    problems, counts = check(files, grammar)
    problems += collapsed(counts) + check_sample(grammar)
    print(f"{counts.total()} literals checked:", ", ".join(f"{rule} {count}" for rule, count in counts.most_common()))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
