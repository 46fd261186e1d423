"""Generated queries have PostgreSQL's results on tables that fill whole vectors, whether these hold rows or columns.

The other SQL tests have small tables, which do not reach the SIMD kernels, dictionaries and narrow arithmetic.
PHANTOMDB_VECTOR_QUERIES sets the number of queries for each state of the tables, and PHANTOMDB_SEED their seed.
"""

import io
import os
import random

import stage

# Each column has a range, a density or a number of distinct values that leads to another encoding or join table.
TABLE = """
create table {name} (id int primary key, tiny smallint, code int, sparse bigint, edge bigint, price numeric(12, 2),
    rate numeric(4, 3), loose numeric, real_ float8, day date, flag bool, mode char(6), word text, note text, tag uuid);
insert into {name} select g, g * 37 % 11 - 3, nullif(g * 7919 % 1500, 7), (g * 31 % 997)::bigint * 4294967311,
    case when g % 2500 = 0 then 9223372036854775807 - g % 3 else g::bigint * g - 5000 end,
    nullif(g * 104729::bigint % 2000000 - 9000, 0) / 100.0, g % 11 / 100.0,
    case when g % 1900 = 0 then 10::numeric ^ 45 when g % 1700 = 0 then 'NaN' when g > 4200 then round(g, g % 3) else g / 4 end,
    case when g % 13 <> 0 then (g % 200 - 50) / 4.0 end, date '2020-01-01' + g / 9, case when g % 17 <> 0 then g % 3 = 0 end,
    (array['AIR', 'RAIL', 'SHIP', '', null])[1 + g * 7 % 5], nullif('wörd ' || g * 13 % 90, 'wörd 4'),
    md5(g::text) || repeat(' special%', g % 3), md5((g % 50)::text)::uuid
    from generate_series(1, {rows}) g;
analyze {name};
"""
CHANGES = """
delete from a where id % 29 = 0 or id between 2100 and 2400;
update a set price = price + 1, word = 'changed', code = null where id % 41 = 0;
insert into a (id, tiny, mode) select g, 1, 'TRUCK' from generate_series(-20, 0) g;
alter table b add extra int default 5;
update b set sparse = 0, extra = 6 where id % 10 = 0
"""
# A name in braces is replaced by one of its alternatives, and `@` by the name of a table.
GRAMMAR = {
    "integer": ["@.id", "@.tiny", "@.code", "@.code", "@.sparse", "@.edge", "({integer} {sign} {integer})", "({integer} {sign} {small})",
                "(@.code % 7)", "(-@.tiny)", "length({text})", "(@.day - date '2020-06-01')", "coalesce(@.code, 0)",
                "case when {condition} then {integer} else {small} end", "(100 / @.tiny)"],
    "small": ["0", "1", "-2", "7", "700", "3000", "40000", "2147483647", "4294967311"],
    "sign": ["+", "-", "*"],
    "decimal": ["@.price", "@.price", "@.rate", "@.loose", "(1 - @.rate)", "({decimal} {sign} {decimal})", "({decimal} {sign} {integer})",
                "({decimal} {sign} {fraction})", "case when {condition} then {decimal} else 0 end", "(@.price * (1 - @.rate))"],
    "fraction": ["0.05", "0.0501", "-12.5", "1000", "9999.999", "123456789012345.678", "1e30"],
    "text": ["@.word", "@.word", "@.note", "@.mode", "upper(@.word)", "substring(@.note, 1, 2)", "(@.word || @.mode)"],
    "order": ["=", "<>", "<", "<=", ">", ">="],
    "condition": ["{integer} {order} {small}", "{integer} {order} {integer}", "{decimal} {order} {fraction}", "{decimal} {order} {decimal}",
                  "@.rate between 0.02 and 0.065", "@.id between 2000 and 2100", "@.code in (1, 5, 700, null)", "@.id {order} {small}",
                  "@.day {order} date '2020-09-03'", "@.day {order} timestamp '2020-09-03 12:00'", "@.real_ {order} 2.5", "@.flag",
                  "not @.flag", "@.mode {order} 'RAIL'", "@.mode in ('AIR', '')", "{text} {order} 'wörd 50'", "{text} like {pattern}",
                  "{text} not like {pattern}", "{value} is null", "{value} is not null", "({condition} or {condition})",
                  "({condition} and {condition})", "not ({condition})", "@.tag {order} md5('7')::uuid"],
    "pattern": ["'%special%'", "'%a%b%c%'", "'wö%'", "'%d 1_'", "'%\\%'", "'%1'", "'AIR%'", "'%'"],
    "value": ["{integer}", "{decimal}", "{text}", "{key}"],
    "key": ["@.tiny", "@.code", "@.mode", "@.word", "@.flag", "@.rate", "@.day", "@.sparse", "@.tag", "@.real_", "@.id / 100",
            "extract(year from @.day)"],
    "total": ["count(*)", "count({value})", "sum({integer})", "sum({decimal})", "sum({decimal})", "avg({decimal})", "avg({integer})",
              "min({integer})", "max(@.price)", "max({text})", "min(@.day)", "sum(@.real_)", "count(distinct {key})",
              "sum({decimal}) filter (where {condition})", "sum(case when {condition} then {decimal} end)"],
    "partners": ["a.id = b.id", "a.code = b.code", "a.code = b.id", "a.id = b.code", "a.sparse = b.sparse", "a.note = b.note",
                 "a.price = b.price", "a.edge = b.id", "a.code = b.code and a.mode = b.mode", "a.id = b.edge and a.tiny <> b.tiny",
                 "a.code = b.code and a.day > b.day", "a.tiny = b.tiny and a.code = b.code"],
    "kind": ["inner", "inner", "left", "right", "full"],
    "filter": ["true", "{condition}", "{condition} and {condition}"],
}  # fmt: skip
ONE_TABLE = [
    "select {total}, {total}, {total} from a where {filter}",
    "select {key}, {total}, {total} from a where {filter} group by 1",
    "select {key}, {key}, {total} from a where {filter} group by 1, 2",
    "select id, {value}, {value}, {condition} from a where {condition}",
    "select id, {value} from a where {condition} order by id limit 3000",
    "select distinct {key}, {key} from a where {filter}",
    "select id, {total} from a where {filter} group by id",
    "select k, m, grouping(k, m), count(*), avg(v), sum(i), max(i), avg(i) filter (where c), count(v) from"
    " (select {key} k, {key} m, {decimal} v, {integer} i, {condition} c from a where {filter}) s group by rollup (k, m)",
]
JOINS = [
    "select {total}, {total} from a {kind} join b on {partners} where {filter}",
    "select {key}, {total} from a {kind} join b on {partners} where {filter} group by 1",
    "select a.id, b.id, {value}, {value} from a {kind} join b on {partners} where {filter}",
    "select id from a where exists (select from b where {partners} and {filter})",
    "select id from b where not exists (select from a where {partners} and {filter})",
]
# PostgreSQL may or may not compute an expression that fails, depending on its plan.
ARITHMETIC_ERRORS = (["22003"], ["22012"])


def expand(template, tables, chance):
    while (start := template.rfind("{")) >= 0:
        end = template.index("}", start)
        alternatives = GRAMMAR[template[start + 1 : end]]
        if len(template) > 350:
            alternatives = [text for text in alternatives if "{" not in text] or alternatives
        template = template[:start] + chance.choice(alternatives) + template[end + 1 :]
    return "".join(chance.choice(tables) if letter == "@" else letter for letter in template)


class Queries(stage.Stage):
    def compare(self, oracle, subjects, chance):
        count, compared = int(os.environ.get("PHANTOMDB_VECTOR_QUERIES", "200")), 0
        for _ in range(count):
            template = chance.choice(ONE_TABLE + JOINS)
            query = expand(template, "ab" if template in JOINS else "a", chance)
            arrange = list if "order by" in query else sorted
            expected = arrange(oracle(query))
            may_fail = template in JOINS or "where true" not in query
            for name, subject in subjects.items():
                seen = arrange(subject(query))
                if expected in ARITHMETIC_ERRORS and seen in ARITHMETIC_ERRORS:
                    continue
                if may_fail and (expected in ARITHMETIC_ERRORS or seen in ARITHMETIC_ERRORS):
                    continue
                compared += 1
                with self.subTest(query, tables=name):
                    self.assertEqual([pair for pair in zip(seen, expected, strict=False) if pair[0] != pair[1]][:3], [])
                    self.assertEqual(len(seen), len(expected))
        self.assertGreater(compared, count * len(subjects) / 2)

    def test_generated_queries(self):
        if not any(stage.servers.postgres.INSTALLATIONS.glob("*/bin")):
            self.skipTest("PostgreSQL is not installed")
        self.folder.chmod(0o755)
        oracle = self.enterContext(stage.Client(stage.servers.Postgres(self.folder / "postgres", "-c", "jit=off")))
        server = self.start("server")
        subjects = {method: self.enterContext(stage.Client(server)) for method in ("btree", "columnar")}
        for method, subject in subjects.items():
            self.assertEqual(subject(f"create schema {method}; set search_path = {method}; set default_table_access_method = {method}"), [])
        for client in (oracle, *subjects.values()):
            client.process.stdout = io.BufferedReader(client.process.stdout)  # The results have many lines.
        chance = random.Random(int(os.environ.get("PHANTOMDB_SEED", "1")))
        tables = TABLE.format(name="a", rows=5200) + TABLE.format(name="b", rows=1300)
        for step in (tables + "checkpoint", CHANGES, "checkpoint"):
            for client in (oracle, *subjects.values()):
                self.assertEqual(client(step), [])
            self.compare(oracle, subjects, chance)


if __name__ == "__main__":
    stage.main()
