"""Writes a C++ program with random constant queries, each with some rewrites off and with none off.

    generate.py FILE SEED COUNT

The program compares each with its SQL (comparison.hpp). run.py builds and runs many such programs.
"""

import pathlib
import random
import re
import sys

TABLES = ["ones", "twos", "threes"]
REWRITES = ["all", "fold_projects", "split_conditions", "simplify_outer_joins", "spread_constants"]
REWRITES += ["push_conditions", "read_index_ends", "unnest_subqueries"]
COLUMNS = ["id", "k", "v", "w"]  # `k` and `v` can be null. Each table has its own indexes.


class Generator:
    """Every value is an integer expression. A scope is a list of the columns that it can read."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.declarations = []

    def pick(self, *choices):
        return self.random.choice(choices)

    def chance(self, share):
        return self.random.random() < share

    def constant(self):
        return '"n"_arg' if self.chance(0.15) else str(self.random.randint(0, 9))

    def source(self, depth):
        """Returns the name of a new alias of a table or a view, and its columns."""
        if depth > 0 and self.chance(0.25):
            views = [line.split()[1] for line in self.declarations[-12:] if "= view<" in line]
            view = self.pick(*views) if views and self.chance(0.3) else self.view(depth - 1)
            name = self.declare("t", f'using @ = table_alias<"@", {view}>;')
            return name, [f'{name}::col<"{column}">' for column in "ab"]
        table = self.pick(*TABLES)
        name = self.declare("t", f'using @ = table_alias<"@", {table}>;')
        return name, [f"{name}{{}}(&{table}::record::{column})" for column in COLUMNS]

    def declare(self, prefix, text):
        name = f"{prefix}{len(self.declarations)}"
        self.declarations.append(text.replace("@", name))
        return name

    def view(self, depth):
        body = self.declare("body", f"constexpr auto @ = {self.pair_query(depth)};")
        return self.declare("v", f'using @ = view<"@", {body}>;')

    def value(self, scope):
        column = self.pick(*scope)
        return self.pick(column, column, column, f"({column} + {self.pick(*scope)})", f"coalesce({column}, 3)")

    def condition(self, scope, depth):
        column, kind = self.pick(*scope), self.random.randrange(11 if depth > 0 else 6)
        if kind <= 1:
            return f"({column} {self.pick('==', '<', '>=', '!=')} {self.constant()})"
        if kind == 2:
            return f"({self.value(scope)} {self.pick('==', '<', '!=')} {self.pick(*scope)})"
        if kind == 3:
            return f"{self.pick('in', 'in', 'not_in')}({column}, {self.constant()}, {self.constant()}, {self.constant()})"
        if kind == 4:
            return f"{self.pick('is_null', 'is_not_null')}({column})"
        if kind == 5:
            if self.chance(0.4):
                return f"({column} == {self.constant()} or {column} == {self.constant()})"
            shared = self.condition(scope, 0) + " and " if self.chance(0.3) else ""
            return f"(({shared}{self.condition(scope, 0)}) or ({shared}{self.condition(scope, depth - 1)}))"
        if kind <= 7:
            return f"{self.pick('exists', 'not_exists')}({self.rows(depth - 1, scope)[0]})"
        if kind <= 9:
            rows, inner = self.rows(depth - 1, scope if self.chance(0.3) else [])
            return f"{self.pick('in', 'in', 'not_in')}({column}, {rows} | select({self.pick(*inner)}))"
        return f"({column} {self.pick('==', '<', '>=')} {self.scalar(scope, depth)})"

    def scalar(self, scope, depth):
        rows, inner = self.rows(depth - 1, scope if self.chance(0.7) else [])
        return f"value_of({rows} | select({self.aggregate(inner)}))"

    def aggregate(self, scope):
        column = self.pick(*scope)
        filtered = f"filter({self.pick('sum', 'count_distinct')}({column}), {self.condition(scope, 0)})"
        total = self.pick("count()", f"min({column})", f"max({column})", f"sum({column})", f"count_distinct({column})", filtered)
        return total if total.startswith("m") else f"cast<int>({total})"

    def rows(self, depth, outer):
        """Returns a query up to its conditions, and its columns."""
        name, scope = self.source(depth)
        text = f"from<{name}>"
        for _ in range(self.pick(0, 0, 1) if outer else self.pick(0, 0, 1, 1, 2)):
            name, columns = self.source(depth)
            kind = self.pick("join", "join", "join", "left_join", "left_join", "right_join", "full_join")
            conditions = [f"{self.pick(*columns)} == {self.pick(*scope)}"]
            scope = scope + columns
            if kind != "full_join" and self.chance(0.3):
                conditions.append(self.condition(scope, 0))
            text += f" | {kind}<{name}>({', '.join(conditions)})"
        conditions = [self.condition(scope, depth) for _ in range(self.pick(0, 1, 1, 2))]
        if outer:
            conditions.append(f"{self.pick(*scope)} {self.pick('==', '==', '==', '<')} {self.pick(*outer)}")
        return text + (f" | where({', '.join(conditions)})" if conditions else ""), scope

    def window(self, scope):
        key, column = self.pick(*scope), self.pick(*scope)
        frame = self.pick("", ", range_between(preceding(2), following(1))", ", groups_between(preceding(1), current_row)")
        function = self.pick("rank()", "dense_rank()", f"sum({column})", f"max({column})", "count()")
        return f"cast<int>(over({function}, partition_by({self.pick(*scope)}), order_by({self.pick(key, f'desc({key})')}){frame}))"

    def pair_query(self, depth):
        """Returns a query with the columns a and b."""
        kind = self.random.randrange(10)
        if kind == 0 and depth > 0:
            operation = self.pick("union_", "union_all", "intersect", "except")
            return f"{operation}({self.pair_query(depth - 1)}, {self.pair_query(depth - 1)})"
        text, scope = self.rows(depth, [])
        first, second = self.pick(*scope), self.value(scope)
        if kind <= 2:
            text, second = f"{text} | group_by({first})", self.aggregate(scope)
        elif kind == 3:
            first, second = f"{self.pick('min', 'max')}({first})", self.pick(f"max({self.pick(*scope)})", self.aggregate(scope))
        elif kind == 4:
            second = self.window(scope)
        elif kind == 5 and depth > 0:
            second = self.scalar(scope, depth)
        text += f' | select(as<"a">({first}), as<"b">({second}))'
        if self.chance(0.15):
            text += " | distinct()"
        if self.chance(0.4):
            text += f' | order_by({self.pick("asc", "desc")}<"a">, asc<"b">)'
            text += self.pick("", f" | take({self.random.randint(1, 12)})")
        return text


def program(seed, count):
    parts, calls = [], []
    for number in range(count):
        generator = Generator(f"{seed}.{number}")
        query = generator.pair_query(generator.pick(1, 1, 2))
        declarations = "\n".join(generator.declarations)
        skipped = generator.pick("all", *REWRITES)
        parts.append(
            f"namespace q{number} {{\n{declarations}\nconstexpr auto query = {query};\n"
            f'constexpr auto plain = query | skip_rewrites<"{skipped}">();\n}}\n'
        )
        is_ordered = re.search(r'asc<"b">\)( \| take\(\d+\))?$', query) is not None
        calls.append(f'    tables.compare<q{number}::query, q{number}::plain>("{seed}.{number}", {str(is_ordered).lower()});\n')
    head = '#include "generated_queries/comparison.hpp"\nusing namespace phantomdb;\nusing namespace phantomdb::literals;\n'
    main = f"int main() {{\n    comparison tables({seed});\n{''.join(calls)}    return tables.finish();\n}}\n"
    return head + "".join(parts) + main


if __name__ == "__main__":
    pathlib.Path(sys.argv[1]).write_text(program(int(sys.argv[2]), int(sys.argv[3])))
