"""Seeded random values and predicates for every operator class of GIN, GiST and SP-GiST.

Run `SETUP` once. Each entry of `KINDS` then describes a column type, and writes values and predicates as SQL.
The values come from small sets, so that predicates are often true and often only just false.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from random import Random

Generator = Callable[[Random], str]

SETUP = [
    *(f"create extension {name}" for name in ("btree_gin", "btree_gist", "citext", "hstore", "ltree", "pg_trgm")),
    "create type mood as enum ('sad', 'calm', 'glad')",
    *(
        f"create type {subtype}range as range (subtype = {subtype})"
        for subtype in ("float8", "int2", "interval", "text")
    ),
]
COMMUTATOR_PAIRS = "@> <@, < >, <= >=, << >>, <<= >>=, <<| |>>, %> <%, %>> <<%, = =, && &&, -|- -|-, ~= ~=, % %, @@@ @@@"
COMMUTATORS = {pair.split()[i]: pair.split()[1 - i] for pair in COMMUTATOR_PAIRS.split(",") for i in (0, 1)}
COMPARISONS = "= < <= > >="


@dataclass(frozen=True)
class Type:
    name: str
    text: Generator

    def value(self, rng: Random) -> str:
        """Returns a typed constant, which is sometimes NULL."""
        constant = "null" if rng.random() < 0.03 else "'" + self.text(rng).replace("'", "''") + "'"
        return f"{constant}::{self.name}"


Operator = tuple[str, Type]


@dataclass(frozen=True)
class Kind:
    type: Type
    classes: Sequence[str]  # Each is a method, which the name of a class may follow.
    operators: Sequence[Operator]
    distances: Sequence[Operator] = ()
    key: str = "{}"  # The index and the predicates apply this expression to the column.

    def predicate(self, rng: Random, column: str, operator: Operator | None = None) -> str:
        name, operand = operator or rng.choice(self.operators)
        column = self.key.format(column)
        if name in COMMUTATORS and rng.random() < 0.25:
            return f"{operand.value(rng)} {COMMUTATORS[name]} {column}"
        return f"{column} {name} {operand.value(rng)}"


def operators(names: str, *operands: Type) -> list[Operator]:
    return [(name, operand) for name in names.split() for operand in operands]


def one_of(values: Sequence[object]) -> Generator:
    return lambda rng: str(rng.choice(values))


def several(rng: Random, generate: Generator, least: int = 0) -> list[str]:
    return [generate(rng) for _ in range(rng.choice([least, 1, 1, 1, 2, 2, 3, 5]))]


def array_of(element: Type, null_share: float = 0.08) -> Type:
    def item(rng: Random) -> str:
        return "null" if rng.random() < null_share else json.dumps(element.text(rng), ensure_ascii=False)

    return Type(element.name + "[]", lambda rng: "{" + ",".join(several(rng, item)) + "}")


# ---- scalars and ranges ----

LONG = "x" * 600  # An index shortens keys of this length.
SMALL = [-257, -256, -17, -4, -1, 0, 1, 2, 3, 4, 5, 15, 16, 17, 64, 255, 256, 4096]
DAYS = ["-infinity", "0100-01-01", "1999-12-31", "2000-01-01", "2000-01-02", "2000-01-05", "2024-02-29"]
MOMENTS = [*DAYS, "2024-02-29 00:00:00.000001", "2024-02-29 01:00", "infinity"]
FRACTIONS = ["-Infinity", "-1e30", -2.5, -1, "-0", 0, "1e-30", 0.99, 1, "1.00", 1.5, 99, 100, "1e30"]
# Each list ascends.
VALUES: dict[str, Sequence[object]] = {
    "int2": [-32768, *SMALL, 32767],
    "int4": [-(2**31), *SMALL, 2**31 - 2],
    "int8": [-(2**63), *SMALL, 2**32, 2**63 - 2],
    "numeric": [*FRACTIONS, 10**70, 10**70 + 1, "Infinity", "NaN"],
    "float4": [*FRACTIONS, "Infinity", "NaN"],
    "float8": [*FRACTIONS, "Infinity", "NaN"],
    "date": [*DAYS, "infinity"],
    "timestamp": MOMENTS,
    "timestamptz": MOMENTS,
    "time": ["00:00", "12:00", "24:00"],
    "timetz": ["12:00+01", "11:00+00", "12:00+00"],
    "interval": ["-1 year", "0", "1 second", "1 day", "24 hours", "30 days", "1 month", "1000 years"],
    "text": ["", "A", "a", "a ", "ab", "b", LONG, LONG + "a", LONG + "b", "é"],
    "varchar": ["", "a", "a ", "ab"],
    "char(3)": ["", "a", "a ", "ab"],
    "citext": ["", "a", "A", "ab", "B"],
    "bytea": ["\\x", "\\x00", "\\x0000", "\\x0001", "\\xff", "\\xffff"],
    "bool": ["f", "t"],
    "oid": [0, 1, 2**31, 2**32 - 1],
    "money": [-1, 0, 2.5],
    "uuid": [digit * 32 for digit in "07f"],
    "macaddr": [digit * 12 for digit in "07f"],
    "macaddr8": [digit * 16 for digit in "07f"],
    "varbit": ["", "0", "00", "01", "1"],
    "bit(2)": ["00", "01", "11"],
    "mood": ["sad", "calm", "glad"],
    "name": ["", "a", "ab"],
    '"char"': ["A", "a", "b"],
}
SCALARS = {name: Type(name, one_of(values)) for name, values in VALUES.items()}


def scalar_kind(name: str) -> Kind:
    operands = [SCALARS[name], SCALARS["int8"]] if name in ("int2", "int4") else [SCALARS[name]]
    return Kind(
        SCALARS[name], ["gin"] if name in ("name", '"char"') else ["gin", "gist"], operators(COMPARISONS, *operands)
    )


def array_kind(name: str) -> Kind:
    array = array_of(SCALARS[name])
    others = ["gin gin__int_ops", "gist gist__int_ops", "gist gist__intbig_ops"] if name == "int4" else []
    return Kind(array, ["gin", *others], operators("@> <@ && =", array))


def range_kinds(prefix: str, subtype: str) -> list[Kind]:
    values = VALUES[subtype]

    def text(rng: Random) -> str:
        first = rng.randrange(len(values))
        last = min(first + rng.choice([0, 1, 1, 2, 3, 8]), len(values) - 1)
        lower, upper = ("" if rng.random() < 0.08 else f'"{values[i]}"' for i in (first, last))
        return f"{rng.choice('[(')}{lower},{upper}{rng.choice('])')}"

    single = Type(f"{prefix}range", text)
    multiple = Type(f"{prefix}multirange", lambda rng: "{" + ",".join(several(rng, text)) + "}")
    shared = operators("&& @> <@ -|- << >> &< &>", single, multiple) + operators("@>", SCALARS[subtype])
    return [
        Kind(single, ["gist", "spgist"], [*shared, ("=", single)]),
        Kind(multiple, ["gist"], [*shared, ("=", multiple)]),
    ]


# ---- documents ----

NAME = Type("text", one_of([*"aaaabbb", "", "n" * 24, "n" * 25, "n" * 26]))
JSON_SCALAR = one_of(
    [
        1,
        1,
        "1.0",
        2,
        -1.5,
        10**70,
        10**70 + 1,
        "null",
        "true",
        "false",
        '"a"',
        '"a"',
        '"1"',
        '""',
        f'"{"n" * 24}"',
        f'"{"n" * 25}"',
    ]
)


def document(rng: Random, depth: int = 3, width: int = 3) -> str:
    if depth == 0 or rng.random() < 0.6 - 0.17 * depth:
        return JSON_SCALAR(rng)
    parts = [document(rng, depth - 1, width) for _ in range(rng.choice([0, 1, 1, 1, 2, width, width]))]
    if rng.random() < 0.4:
        return "[" + ",".join(parts) + "]"
    return "{" + ",".join(f'"{NAME.text(rng)}":{part}' for part in parts) + "}"


def sometimes_deep(rng: Random, inner: str) -> str:
    """Nests some documents more deeply than a key can describe."""
    opening, closing, count = rng.choice([("[", "]", 8), (f'{{"{"n" * 24}":', "}", 3), *[("", "", 0)] * 12])
    return opening * count + inner + closing * count


def json_path(rng: Random, start: str = "$", depth: int = 2) -> str:
    steps = [f'."{NAME.text(rng)}"', *[".a", ".b"] * 4, "[*]", "[*]", "[0]", "[last]", ".*", ".**", ".size()"]
    path = start + "".join(rng.choices(steps, k=rng.choice([0, 1, 1, 1, 2])))
    return f"{path} ? ({json_test(rng, rng.choice('@@@$'), depth - 1)})" if rng.random() < 0.3 * depth else path


def json_test(rng: Random, start: str = "$", depth: int = 1) -> str:
    if depth > 0 and rng.random() < 0.4:
        form = rng.choice(["({} && {})", "({} || {})", "({} && !({}))", "({} || ({}) is unknown)"])
        return form.format(json_test(rng, start, depth - 1), json_test(rng, start, depth - 1))
    sign = rng.choice(["==", "==", "==", "!=", "<", "<=", ">", ">="])
    form = rng.choice([*["{0} {1} {2}"] * 4, "{2} {1} {0}", "exists({0})", '{0} starts with "a"', '{0} like_regex "n"'])
    return form.format(json_path(rng, start, depth), sign, JSON_SCALAR(rng))


def hstore_pair(rng: Random) -> str:
    return f'"{NAME.text(rng)}"=>' + ("null" if rng.random() < 0.15 else f'"{NAME.text(rng)}"')


JSONB = Type("jsonb", lambda rng: sometimes_deep(rng, document(rng)))
JSONB_PART = Type("jsonb", lambda rng: sometimes_deep(rng, document(rng, 2, 1)))
PATH_MODE = one_of(["lax ", "lax ", "strict "])
JSON_PATHS = [
    Type("jsonpath", lambda rng: PATH_MODE(rng) + json_path(rng)),
    Type("jsonpath", lambda rng: PATH_MODE(rng) + json_test(rng)),
]
HSTORE = Type("hstore", lambda rng: ",".join(several(rng, hstore_pair)))
NAME_OPERATORS = operators("?", NAME) + operators("?| ?&", array_of(NAME))

# ---- text ----

PIECES = ["abc", "abc", "ab", "bc", "a", "b", "c", "ABC", "été", "ÉT", "日本", "12", " ", " ", "-"]


def prose(rng: Random) -> str:
    return "".join(rng.choices([*PIECES, "%", "_", "\\", "\n"], k=rng.randrange(7)))


def like_pattern(rng: Random) -> str:
    middle = "".join(rng.choices([*PIECES, "%", "_", "\\%", "\\_", "\\\\", "\\a"], k=rng.randint(1, 3)))
    return rng.choice(["", "%"]) + middle + rng.choice(["", "%", "%"])


def regex(rng: Random, depth: int = 2) -> str:
    def atom() -> str:
        if rng.random() < 0.15:
            return rng.choice(["^", "$", "\\m", "\\y", "(?=a)", "(?!abc)", "(?<=b)"])
        if depth > 0 and rng.random() < 0.25:
            body = "(" + "|".join(regex(rng, depth - 1) for _ in range(rng.randint(1, 3))) + ")"
        else:
            body = rng.choice([*PIECES, ".", "[ab]", "[a-c ]", "[^a]", "\\d", "\\s", "\\w"])
        return body + rng.choice([*[""] * 10, "?", "?", "*", "+", "+", "{0}", "{2}", "{1,2}"])

    return "".join(atom() for _ in range(rng.randint(1, 3)))


PROSE, LIKE = Type("text", prose), Type("text", like_pattern)
REGEX = Type("text", lambda rng: rng.choice(["", "", "", "(?i)", "(?n)"]) + regex(rng))
PREFIX = Type("text", one_of(["", *PIECES]))
TRIGRAM_CLASSES = ["gin gin_trgm_ops", "gist gist_trgm_ops"]
PATTERN_OPERATORS = operators("~~ ~~*", LIKE) + operators("~ ~*", REGEX)
TRIGRAM_OPERATORS = PATTERN_OPERATORS * 3 + operators("= % %> %>>", PROSE) + operators("^@", PREFIX)

# ---- text search ----

LEXEME = one_of([*["ship", "run", "a"] * 3, "shipyard", "sh", "été", LONG, LONG + "a"])
WORD = one_of(["Ships", "ship", "running", "runs", "the", "a", "shipyard", "run-ship", "été", LONG])


def lexeme_entry(rng: Random) -> str:
    positions = [f"{position}{rng.choice('ABDD')}" for position in rng.sample(range(1, 5), rng.choice([0, 1, 1, 2]))]
    return LEXEME(rng) + (":" + ",".join(positions) if positions else "")


def text_query(rng: Random, depth: int = 3) -> str:
    if depth == 0 or rng.random() < 0.3:
        return rng.choice(["", "", "", "!"]) + LEXEME(rng) + rng.choice([*[""] * 5, ":*", ":A", ":BD", ":*AD"])
    operator = rng.choice(["&", "&", "|", "|", "<->", "<2>"])
    return f"{rng.choice(['', '', '!'])}({text_query(rng, depth - 1)} {operator} {text_query(rng, depth - 1)})"


TSVECTOR = Type("tsvector", lambda rng: " ".join(several(rng, lexeme_entry)))
SENTENCE = Type("text", lambda rng: " ".join(several(rng, WORD)))
MATCH_OPERATORS = operators("@@ @@ @@@", Type("tsquery", text_query)) * 6

# ---- hierarchies ----


def interface(rng: Random) -> ipaddress.IPv4Interface | ipaddress.IPv6Interface:
    if rng.random() < 0.3:
        address = rng.choice(["::", "::1", "2001:db8::", "2001:db8::ff", "ffff:" * 7 + "ffff"])
        return ipaddress.IPv6Interface((address, rng.choice([0, 32, 64, 127, 128])))
    address = rng.choice(["0.0.0.0", "10.0.0.0", "10.0.0.1", "10.0.0.255", "10.0.1.0", "11.0.0.0", "255.255.255.255"])
    return ipaddress.IPv4Interface((address, rng.choice([0, 7, 8, 23, 24, 31, 32, 32])))


def label_path(rng: Random, labels: Sequence[str], least: int = 0) -> str:
    start = ["x" * 200] * rng.choice([*[0] * 12, 2, 3])
    return ".".join(start + several(rng, one_of(labels), least))


INET, CIDR = (Type("inet", lambda rng: str(interface(rng))), Type("cidr", lambda rng: str(interface(rng).network)))
NETWORK_OPERATORS = operators("&& << <<= >> >>= " + COMPARISONS, INET, CIDR)
LABELS = ["a", "a", "a", "b", "b", "A", "a0", "a_b", "é"]
LEVELS = [*LABELS, *"******", "*{1}", "a*", "a@", "b%", "!a", "a|b", "a*|a0", "a{0,1}", "a{1,2}"]
LTREE, LQUERY = (
    Type("ltree", lambda rng: label_path(rng, LABELS)),
    Type("lquery", lambda rng: label_path(rng, LEVELS, 1)),
)
LTREE_OPERATORS = [
    *operators("@> <@", LTREE),
    ("~", LQUERY),
    ("?", array_of(LQUERY, 0)),
    ("@", Type("ltxtquery", one_of(["a", "a & !b", "a0 | b%", "!a*@"]))),
]

# ---- geometry ----

EDGES = ["-0", 1e-9, -1e-9, 1.0000009, 1.0000011, 0.9999991, 2**38, 2**38 - 0.001, -(2**38), 1e15, -1e100]


def coordinates(rng: Random, count: int) -> str:
    def coordinate() -> object:
        if rng.random() < 0.15:
            return rng.choice([*EDGES, "NaN", "Infinity", "-Infinity"])
        return rng.choice([rng.randint(0, 1), rng.randint(-3, 3), round(rng.uniform(-20, 20), 2)])

    return ",".join(str(coordinate()) for _ in range(count))


POINT, BOX = (Type("point", lambda rng: coordinates(rng, 2)), Type("box", lambda rng: coordinates(rng, 4)))
RADIUS = one_of([0, 1e-7, 0.5, 1, 1, 1.0000009, 2, 5, 20, 1e15, "Infinity", "NaN"])
CIRCLE = Type("circle", lambda rng: f"{coordinates(rng, 2)},{RADIUS(rng)}")
# PostgreSQL's distance to a box loses all its digits if a corner is very far away.
MODEST_POINT = Type("point", lambda rng: ",".join(str(rng.randint(-80, 80) / 4) for _ in "xy"))
MODEST_BOX = Type("box", lambda rng: f"{MODEST_POINT.text(rng)},{MODEST_POINT.text(rng)}")

RANGE_SUBTYPES = {"num": "numeric", "ts": "timestamp", "tstz": "timestamptz"} | {
    name: name for name in ("int4", "int8", "date", "float8", "int2", "interval", "text")
}
SCALAR_KINDS = [
    *map(scalar_kind, SCALARS),
    *(Kind(each, ["gin", "gist"], operators(COMPARISONS, each)) for each in (INET, CIDR)),
]
KINDS = [
    *map(array_kind, ["int4", "text", "varchar", "numeric", "float8", "citext", "bytea", "mood"]),
    *(
        Kind(
            JSONB, [name], operators("@> @> @>", JSONB_PART) * 3 + operators("@? @@", *JSON_PATHS) * 3 + NAME_OPERATORS
        )
        for name in ("gin", "gin jsonb_path_ops")
    ),
    Kind(HSTORE, ["gin", "gist"], [("@>", HSTORE), *NAME_OPERATORS]),
    *(
        Kind(Type(name, prose), TRIGRAM_CLASSES, TRIGRAM_OPERATORS, operators("<-> <->> <->>>", PROSE))
        for name in ("text", "varchar")
    ),
    Kind(Type("citext", prose), TRIGRAM_CLASSES, PATTERN_OPERATORS),
    Kind(PROSE, ["spgist"], [("~~", LIKE), *operators("^@ " + COMPARISONS, PREFIX)]),
    Kind(SCALARS["text"], ["spgist"], operators("^@ " + COMPARISONS, SCALARS["text"])),
    *(kind for prefix, subtype in RANGE_SUBTYPES.items() for kind in range_kinds(prefix, subtype)),
    *(Kind(each, ["gist inet_ops", "spgist"], NETWORK_OPERATORS) for each in (INET, CIDR)),
    Kind(LTREE, ["gist"], LTREE_OPERATORS + operators(COMPARISONS, LTREE) + operators("@> <@", array_of(LTREE, 0))),
    Kind(array_of(LTREE, 0), ["gist"], LTREE_OPERATORS),
    Kind(
        POINT,
        ["gist", "spgist", "spgist kd_point_ops"],
        operators("<@", BOX, CIRCLE) * 3 + operators("~= << >> <<| |>>", POINT),
        [("<->", POINT)],
    ),
    Kind(BOX, ["gist", "spgist"], [*operators("&& @> <@ ~=", BOX), ("@>", POINT)]),
    Kind(MODEST_BOX, ["gist"], operators("&&", BOX), [("<->", MODEST_POINT)]),
    Kind(CIRCLE, ["gist"], [*operators("&& @> <@ ~=", CIRCLE), ("@>", POINT)], [("<->", POINT)]),
    *SCALAR_KINDS,
    *(Kind(TSVECTOR, [method], MATCH_OPERATORS) for method in ("gin", "gist")),
    Kind(SENTENCE, ["gin", "gist"], MATCH_OPERATORS, key="to_tsvector('english', {})"),
]
