"""Vector types, functions and index definitions behave as in pgvector 0.8.1, whose answers values.expected records.

To record them again, set PHANTOMDB_PGVECTOR to the bin folder of a PostgreSQL with pgvector.
"""

import itertools
import os
import pathlib

from stage import Client, Stage, main, servers

EXPECTED = pathlib.Path(__file__).with_suffix(".expected")
TYPES = "vector", "halfvec", "sparsevec"
ELEMENTS = "1.25 -0 +7 .5 3. 0.1 1e-7 123456.789 65519 65520 2049 2051 3e38 4e38 1e-40 1e-46 0x1p3 nan -Infinity inf 1e 1x --1 one".split()
DENSE = ["", " [ 4 , 5 ] ", "[]", "[ ]", "[4,]", "[,4]", "[4", "4]", "[4]x", "[4 5]", "[[4]]", "[nan,"]
SPARSE = "{}/3 {3:1,1:2}/3 {1:1,1:2}/3 {0:1}/3 {4:1}/3 {-1:1}/3 {+2:1}/+3 {1:1,}/3 {1}/3 {1:1} {1:1}/ {1:1}/3x {}/0 {}/99999999999".split()
PAIRS = [("[1,-2,3]", "[0,5,0.5]"), ("[0,0]", "[3,4]"), ("[1,2]", "[1,2]"), ("[1,2]", "[1,2,0]"), ("[60000,1e-4]", "[60000,1e-4]")]
DEFINITIONS = """hnsw (v); hnsw (v vector_l1_ops) with (m = 8, ef_construction = 32); hnsw (v halfvec_l2_ops); hnsw (loose vector_l2_ops);
    ivfflat (v) with (lists = 3); ivfflat (v vector_l1_ops); ivfflat (v) with (lists = 0); ivfflat (v) with (m = 8);
    hnsw (v vector_l2_ops) with (m = 101); hnsw (v vector_l2_ops desc); hnsw (v vector_l2_ops, v vector_ip_ops);
    hnsw (v vector_l2_ops) include (id); hnsw (b bit_jaccard_ops); hnsw (b); hnsw (s sparsevec_ip_ops); btree (v)"""


def expressions():
    for kind in TYPES:
        yield from (f"'{{2:{element}}}/2'::{kind}" if kind == "sparsevec" else f"'[{element}]'::{kind}" for element in ELEMENTS)
        yield from (f"'{text}'::{kind}" for text in (SPARSE if kind == "sparsevec" else DENSE))
        for left, right in PAIRS:
            pair = f"from (values ('{left}'::vector::{kind}, '{right}'::vector::{kind})) p (a, b)"
            yield f"a <-> b, a <#> b, a <=> b, a <+> b, inner_product(a, b), {kind}_l2_squared_distance(a, b) {pair}"
            yield f"a = b, a < b, a >= b, {kind}_cmp(a, b), l2_normalize(a), {kind}_send(b) {pair}"
            yield from (f"a {symbol} b {pair}" for symbol in ("+", "-", "*", "||"))
            yield from (f"{name}(x) {pair}, unnest(array[a, null, b]) x" for name in ("sum", "avg"))
        sample = f"'[3,0,-4]'::vector::{kind}"
        yield from (f"{name}({sample})" for name in ("vector_norm", "l2_norm", "vector_dims", "binary_quantize", "to_json", "max"))
        yield from (f"subvector({sample}, {bounds})" for bounds in ("2, 1", "2, 9", "0, 2", "-1, 2", "4, 1", "1, 0", "2, 2147483647"))
        yield from (f"{sample}::{target}" for target in (*TYPES, "real[]", "float8[]", "text"))
        yield from (f"{sample}::{kind}({size})" for size in ("3", "2", "0", "1, 2", "1000000001"))
        yield f"array[{sample}]::{kind}(2)[]"
        yield from (f"array[1, 0, 2.5]::{element}[]::{kind}" for element in ("int", "bigint", "numeric", "real", "float8"))
        yield from (f"'{array}'::float8[]::{kind}" for array in ("{}", "{{1}}", "{null}", "{nan}", "{1e39}", "{1e-50}", "{70000}"))
        # pgvector's cast does not check its own limit for sparsevec, but its text input does.
        yield from (f"array_fill(1, array[{size}])::{kind}::text::{kind} is null" for size in (16000, 16001))
        rows = ", ".join(f"('{list(each)}')" for size in (1, 2, 3) for each in itertools.product((1, -1, 0), repeat=size))
        yield f"md5(string_agg(v, '' order by v::vector::{kind})) from (values {rows}) t (v)"
    for left, right in [("1100", "1010"), ("00", "00"), ("", ""), ("1", "10"), ("101" * 50, "11" * 75)]:
        yield f"B'{left}' <~> B'{right}', jaccard_distance(B'{left}', B'{right}')"
    yield from ("'[3e38]'::vector <-> '[-3e38]'", "'[3e38]'::vector <=> '[3e38]'", "'[1]'::vector <-> '[3]'::halfvec")
    yield from ("l2_distance('[1]', '[2]')", "'[1]'::vector <-> array[1]", "'{1:1}/20000'::sparsevec::vector", "'[-0]'::vector = '[0]'")


def statements():
    yield from (f"select {text}" for text in expressions())
    yield "create table t (id int, v vector(2), loose vector, b bit(8), s sparsevec(5))"
    yield from (f"insert into t (v) values ({text}) returning v" for text in ("'[1]'", "array[1, 2]", "'[1,2]'::halfvec", "'[1,2]'::text"))
    for definition in DEFINITIONS.split(";"):
        yield f"begin \\; create index i on t using {definition.strip()} \\; select pg_get_indexdef('i'::regclass); rollback"
    yield "set search_path = ''; select format_type(atttypid, atttypmod) from pg_attribute where attrelid = 'public.t'::regclass and attnum > 0"


def answers(server):
    with Client(server) as client:
        client("set client_min_messages = error; create extension vector")
        return [" ".join(client(text)) for text in statements()]


class Values(Stage):
    def test_answers_are_those_of_pgvector(self):
        if programs := os.environ.get("PHANTOMDB_PGVECTOR"):
            self.folder.chmod(0o755)
            EXPECTED.write_text("\n".join(answers(servers.Postgres(self.folder / "oracle", programs=pathlib.Path(programs)))) + "\n")
        cases = zip(statements(), answers(self.start("server")), EXPECTED.read_text().splitlines(), strict=True)
        self.assertEqual([case for case in cases if case[1] != case[2]], [])

    def test_earlier_names_of_users_keep_their_meaning(self):
        script = """create domain vector as float8[]; create type halfvec as (x int);
            create function l2_distance(vector, vector) returns text return 'mine';
            create function hamming_distance(varbit, varbit) returns text return 'mine';
            select '{1}'::vector, '(1)'::halfvec, l2_distance('{1}', '{2}'), hamming_distance(B'1', B'0')"""
        self.assertEqual(self.sql(self.start("server"), script), ["{1}|(1)|mine|mine"])


if __name__ == "__main__":
    main()
