"""Random rows, changes and queries for btree_plans.py. Every query has one right answer, in one order."""

import random

TABLE = """create extension citext;
create table t (id int primary key, a int, b int2, u int, s text, v varchar(9), c char(5), n numeric, f float8, i interval, w citext)"""
INDEXES = """create index on t (a, b desc) include (n, s); create index on t (b nulls first, v desc);
create unique index on t (u, a) include (f);
create index on t (s); create index on t (v desc nulls last); create index on t (c); create index on t (lower(s)); create index on t (n, i);
create index on t (f); create index on t (w); create index on t (i) include (a) where b is null"""
COLUMNS = "absvcnfiw"


class Generator:
    def __init__(self, rng: random.Random) -> None:
        self.rng, self.rows = rng, 0

    def pick(self, *choices: str) -> str:
        return self.rng.choice(choices)

    def word(self, longest: int = 4) -> str:
        word = "".join(self.rng.choices("abcdAB é€%_.", k=self.rng.randint(0, longest)))
        return (
            ".." if word == "." else word
        )  # `Client` takes a single dot for the end of an answer.

    def value(self, column: str) -> str:
        number = self.rng.randint(-30, 30)
        if self.rng.random() < 0.04:
            return "null"
        if column == "n":
            return str(number) + self.pick("", ".0", ".00", "." + "0" * 45)
        if column == "f":
            return self.pick(f"'{number}'", f"'{number}.5'", f"'-{abs(number) // 4}'")
        if column == "i":
            return self.pick(f"'{number} days'", f"'{number * 24} hours'")
        return str(number) if column in "ab" else f"'{self.word()}'"

    def insert(self, count: int) -> str:
        rows = (
            f"({key}, {key if key % 25 else 'null'}, {', '.join(map(self.value, COLUMNS))})"
            for key in range(self.rows, self.rows + count)
        )
        self.rows += count
        return f"insert into t (id, u, {', '.join(COLUMNS)}) values {', '.join(rows)}"

    def changes(self) -> list[str]:
        assignments = [f"{column} = {self.value(column)}" for column in COLUMNS]
        assignments += [
            "id = -id",
            "n = n * 1.0, w = upper(w), f = -f, i = justify_hours(i)",
        ]
        heads = [
            "delete from t",
            *(f"update t set {assignment}" for assignment in assignments),
        ]
        return [
            self.insert(30),
            *(f"{head} where id % 53 = {self.rng.randrange(53)}" for head in heads),
        ]

    def predicate(self, column: str) -> str:
        if column == "u" or self.rng.random() < 0.25:
            return f"{column} is null"
        if column not in "svcw":
            value = self.value(column)
            return self.pick(
                f"{column} = {value}",
                f"{column} > {value}",
                f"{column} in ({value}, {self.value(column)})",
            )
        key, word = (
            self.pick("s", "lower(s)") if column == "s" else column,
            self.pick("a", "b", "é") + self.word(2),
        )
        like = word + self.pick("%", "%", "", "_", "%a", r"\%%", r"\_%")
        regex = self.pick("^{}", "^{}", "^({})$", "^({})?a", "{}").format(
            word
            + self.pick(
                "",
                "*",
                "?b",
                "+",
                "{0,1}",
                "|^c",
                "(a|b)",
                "[(]|d",
                r"\.",
                r"\.?",
                r"\w",
                "$",
            )
        )
        return self.pick(
            f"{key} like '{like}'", f"{key} ~ '{regex}'", f"{key}::text ^@ '{word}'"
        )

    def direction(self) -> str:
        return self.pick("", "", "desc", "desc", "nulls first", "desc nulls last")

    def query(self) -> str:
        columns = self.pick("abns", "bv", "uaf", "s", "v", "c", "ni", "f", "w", "bia")
        first, second = self.predicate(columns[0]), self.predicate(columns[:2][-1])
        where = self.pick(
            first,
            first,
            f"{first} and {second}",
            f"({first} or {self.predicate(self.pick(*COLUMNS))})",
        )
        shown = self.pick("*", "id", ", ".join(columns), ", ".join(columns))
        limit = f"limit {self.rng.randint(0, 6)} offset {self.pick('0', '0', '3')}"
        key, other = self.rng.sample("absv", 2)
        rows = f"from t {self.pick('', '', 'where id % 3 <> 0', 'where ' + where)}"
        return self.pick(
            f"select {shown} from t where {where} order by id",
            f"select {shown} from t where {where} order by id + 0",
            f"select {shown} from t where {where} order by {columns[:2][-1]} {self.direction()}, id {self.direction()} {limit}",
            f"select count(*), min(a), max(b) from t where {where}",
            f"select x.id, y.n, y.s from (select * from t where {where}) x left join t y on y.a = x.b and y.b is null order by 1, y.id",
            f"select {shown} {rows} order by {columns[0]} {self.direction()}, {other} || 'x', id {limit}",
            f"select {key}, sum(n), count(distinct b), array_agg(s order by id) {rows} group by 1 order by 1 {self.direction()} {limit}",
            f"select {key}, {other}, count(*) {rows} group by 2, 1 order by 1 {self.direction()}, 3, 2 {limit}",
            f"select distinct {key}, {other} || 'x' {rows} order by 1 {self.direction()}, 2 {limit}",
            f"select distinct on ({key}) {key}, id {rows} order by 1 {self.direction()}, {other}, id {limit}",
        )
