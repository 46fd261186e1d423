#!/usr/bin/env python3
"""Compares text search with PostgreSQL 15 on random input, and on WordNet and GCIDE where they are installed.

usage: text_parser.py BUILD [--long] [--seed N] [--scale N]
"""

from __future__ import annotations

import argparse
import gzip
import pathlib
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "support"))
import servers  # noqa: E402

Row = tuple[str, ...]
# A case has a name, an expression over the text columns a, b and c, and rows.
Case = tuple[str, str, list[Row]]

WORDS = "a ab com The cats e E x 1 23 4e5 é Ёж İ ẞ 日本 ٣ \u0301 \u0903 \u200d".split()
ALPHABETS = [
    [*WORDS, *".-_@:/~+&#;<>!?'\"\\=%, \t\n\u00a0\u2003€"],
    [*"a ab .com .org 1 2e3 :80 :// é".split(), *"..--_@@/? "],
    [*"a 1 .. é".split(), *"..///~_- "],
    [*"1123..eE+-a "],
    [*WORDS, *"---------- "],
    [*"<a </b <!-- --> <!D <?x <script </script> <STYLE> </style /> &a &#1 &#xF é".split(), *"<>>'\"\\\\=;-x  \u2003"],
]
QUERY_PIECES = [*"cats rat the a-b or OR <-> <2> <0> <99999> :* :aB é".split(), *"&|!()<'\"\\-:_,     \u2003"]
LEXEMES = ["b", "bc", "bcd", "c", "d", "long"]
STOP_WORDS = pathlib.Path("/usr/share/postgresql/15/tsearch_data")
TOKENS = "array(select (tokid, token) from ts_parse('default', a))"


class Inputs(random.Random):
    def text(self, pieces: list[str], most: int, separator: str = "") -> str:
        return separator.join(self.choices(pieces, k=self.randint(0, most)))

    def query(self, depth: int = 3, words: list[str] = LEXEMES, modifiers: bool = True) -> str:
        if depth == 0 or self.random() < 0.2:
            return self.choice(words) + (self.choice(["", "", "", "", ":*", ":A", ":BD", ":*CD"]) if modifiers else "")
        left, right = (self.query(depth - 1, words, modifiers) for _ in range(2))
        operator = self.choice(["&", "&", "|", "|", "<->", "<2>", "<0>", "!", "!"])
        return f"!{left}" if operator == "!" else f"({left} {operator} {right})"

    def vector(self) -> str:
        base = self.choice([0, 0, 0, 0, 16376])
        entries = []
        for word in self.sample(LEXEMES, self.randint(0, len(LEXEMES))):
            places = self.sample(range(base + 1, base + 8), self.choice([0, 1, 1, 1, 2, 2, 3, 5]))
            entries.append(word + (":" if places else "") + ",".join(f"{place}{self.choice('ABCDD')}" for place in places))
        return " ".join(entries)

    def headline(self) -> Row:
        text = self.text([*LEXEMES, "b-c", "the", "12345", "<i>", "x.com/b", "&amp;", *["other", "words,", "of"] * 4], 70, " ")
        least = self.randint(1, 8)
        options = f"MinWords={least}, MaxWords={least + self.randint(1, 8)}, ShortWord={self.randint(0, 5)}, "
        return text, self.query(2), options + f"MaxFragments={self.choice([0, 0, 1, 3])}, HighlightAll={self.random() < 0.1}"


def random_cases(inputs: Inputs, count: int) -> Iterator[Case]:
    times = range(count)
    texts: list[Row] = [(inputs.text(alphabet, 14),) for alphabet in ALPHABETS for _ in range(3 * count)]
    yield "tokens", f"{TOKENS}, to_tsvector('english', a)", texts
    texts = [(inputs.text(QUERY_PIECES, 9),) for _ in range(2 * count)]
    yield "web queries", "websearch_to_tsquery('english', a), phraseto_tsquery('english', a), plainto_tsquery('english', a)", texts
    yield "query syntax", "attempt(a)", texts[:count]
    texts = [(inputs.query(4, ["the", "of", "cats", "'b of the c'", "b-c"]),) for _ in times]
    yield "stop words", "to_tsquery('english', a), querytree(to_tsquery('english', a))", texts
    rows: list[Row] = [(inputs.vector(), inputs.query(4), str(inputs.randrange(64))) for _ in range(2 * count)]
    yield "matches", "a::tsvector @@ b::tsquery, ts_rank_cd('{.3,.1,.7,.9}', a::tsvector, b::tsquery, c::int)", rows
    # From seven lexemes on, PostgreSQL's sort decides whether a word that occurs with and without :* counts as a prefix.
    rows = [(inputs.vector(), inputs.query(2), str(inputs.randrange(64))) for _ in times]
    yield "ranks", "ts_rank(a::tsvector, b::tsquery), ts_rank('{.3,.1,.7,.9}', a::tsvector, b::tsquery, c::int)", rows
    rows = [(inputs.vector(), inputs.vector()) for _ in times]
    yield "vectors", "a::tsvector || b::tsvector, a::tsvector < b::tsvector, ts_filter(a::tsvector, '{a,d}')", rows
    rows = [tuple(inputs.query(depth, LEXEMES[2:5], False) for depth in (4, 1, 2)) for _ in times]
    yield "rewrites", "ts_rewrite(a::tsquery, b::tsquery, c::tsquery), b::tsquery < c::tsquery, c::tsquery @> b::tsquery", rows
    rules = "format('values (%L::tsquery, %L::tsquery), (''c & d'', ''b''), (''bcd'', '''')', b, c)"
    yield "rules", f"ts_rewrite(a::tsquery, {rules})", rows[: count // 5]
    yield "headlines", "ts_headline('english', a, b::tsquery, c)", [inputs.headline() for _ in times]
    words = [word for file in sorted(STOP_WORDS.glob("*.stop")) for word in file.read_text().split()]
    words += "ανθρώπους ΑΓΑΠΟΎΣΑΜΕ والمكتبات գրքերով புத்தகங்களில் געשריבן".split() * 20
    texts = [(" ".join(inputs.text(words, 2) for _ in range(20)),) for _ in range(count // 20)]
    yield "languages", "array(select to_tsvector(oid, a) from pg_ts_config order by cfgname)", texts


def corpus_cases(inputs: Inputs, count: int) -> Iterator[Case]:
    for path in [*sorted(pathlib.Path("/usr/share/wordnet").glob("data.*")), pathlib.Path("/usr/share/dictd/gcide.dict.dz")]:
        if not path.exists():
            print(f"{path} is not installed")
            continue
        data = gzip.decompress(path.read_bytes()) if path.suffix == ".dz" else path.read_bytes()
        starts = range(0, len(data), 400)
        rows: list[Row] = [(data[at : at + 400].decode("latin-1"),) for at in inputs.sample(starts, min(count, len(starts)))]
        yield path.name, f"{TOKENS}, to_tsvector('english', a)", rows


def run(server: servers.Server, script: str) -> list[str]:
    command = [str(servers.POSTGRES_15 / "psql"), "-XqAt0", "-vON_ERROR_STOP=1"]
    command.append(f"host=127.0.0.1 port={server.port} user=postgres client_encoding=UTF8")
    return subprocess.check_output(command, input=f"set client_min_messages = warning; {script}".encode()).decode().split("\0")[:-1]


def differences(ours: servers.Server, theirs: servers.Server, case: Case) -> int:
    name, expression, rows = case
    escapes = str.maketrans({"\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r"})
    lines = "".join("\t".join([str(i), *(text.translate(escapes) for text in (*row, "", "")[:3])]) + "\n" for i, row in enumerate(rows))
    script = f"truncate input; copy input from stdin;\n{lines}\\.\nselect {expression} from input order by id;"
    wrong = [(row, a, b) for row, a, b in zip(rows, run(ours, script), run(theirs, script), strict=True) if a != b]
    print(f"{name}: {len(wrong)} of {len(rows)} differ", flush=True)
    for row, a, b in sorted(wrong, key=lambda entry: len(str(entry[0])))[:5]:
        print(f"  {row!r}\n    PhantomDB:  {a}\n    PostgreSQL: {b}")
    return len(wrong)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--long", dest="scale", action="store_const", const=100, default=1)
    parser.add_argument("--scale", type=int, default=1, help="multiplies the number of inputs")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    if not servers.POSTGRES_15.exists():
        print("PostgreSQL 15 is not installed")
        return 77
    with tempfile.TemporaryDirectory() as name, servers.ending_all():
        folder = pathlib.Path(name)
        folder.chmod(0o755)
        ours = servers.Phantomd(options.build.absolute() / "phantomd", folder / "ours")
        theirs = servers.Postgres(folder / "theirs", "-c", "jit=off", programs=servers.POSTGRES_15)
        setup = """create table input (id int primary key, a text, b text, c text);
                   create function attempt(a text) returns text language plpgsql as
                   'begin return a::tsquery; exception when others then return sqlstate || sqlerrm; end';"""
        run(ours, setup)
        run(theirs, setup)
        inputs = Inputs(options.seed)
        cases = [*random_cases(inputs, 500 * options.scale), *corpus_cases(inputs, 100 * options.scale)]
        wrong = sum(differences(ours, theirs, case) for case in cases)
        theirs.stop()
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
