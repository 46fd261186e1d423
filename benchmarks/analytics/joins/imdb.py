"""Generates tables of IMDB's shape, with the columns that the queries use. The same queries and scale give the same rows.

Row counts, shares of nulls and percentiles of years follow the column statistics published with JOB-Complex; scale 1 is a 200th of IMDB.
Skew and correlation are invented:

1. Tables of kinds and keywords hold the queries' constants. Some names and titles satisfy a query's condition, popular ones more often.
2. A film, person, company or keyword has one log-normal popularity, which all tables that refer to it share.
3. For each query a few combinations of rows that satisfy it are planted, so its result is not empty.
4. A film has one query as its theme. A part of its rows in each table repeat the values planted for that query. This correlates
   columns within a table (a kind of information and its text) and across joins (keyword, genre and company).
"""

from __future__ import annotations

import collections
import csv
import functools
import io
import itertools
import random
from typing import Any

from ..servers import Server
from .conditions import Row, holds, satisfy
from .queries import Query, Source

# Rows in IMDB, and the columns beside `id`, each with the percentage of its nulls. A table stands after those it refers to.
TABLES: dict[str, tuple[int, dict[str, int]]] = {
    "comp_cast_type": (4, dict(kind=0)),
    "company_type": (4, dict(kind=0)),
    "info_type": (113, dict(info=0)),
    "kind_type": (7, dict(kind=0)),
    "link_type": (18, dict(link=0)),
    "role_type": (12, dict(role=0)),
    "keyword": (134_170, dict(keyword=0, phonetic_code=0)),
    "company_name": (234_997, dict(name=0, country_code=10, name_pcode_nf=0, name_pcode_sf=10)),
    "char_name": (3_140_339, dict(name=0, name_pcode_nf=0, surname_pcode=15)),
    "name": (4_167_491, dict(name=0, imdb_index=79, gender=35, name_pcode_cf=0, name_pcode_nf=2, surname_pcode=22)),
    "title": (2_528_312, dict(title=0, imdb_index=99, kind_id=0, production_year=3, episode_nr=56)),
    "aka_name": (901_343, dict(person_id=0, name=0, imdb_index=99, name_pcode_cf=0, name_pcode_nf=12, surname_pcode=31)),
    "aka_title": (361_472, dict(movie_id=0, title=0, imdb_index=99, kind_id=0, production_year=1)),
    "cast_info": (36_244_344, dict(movie_id=0, person_id=0, person_role_id=52, note=61, nr_order=70, role_id=0)),
    "complete_cast": (135_086, dict(movie_id=0, subject_id=0, status_id=0)),
    "movie_companies": (2_609_129, dict(movie_id=0, company_id=0, company_type_id=0, note=49)),
    "movie_info": (14_835_720, dict(movie_id=0, info_type_id=0, info=0, note=90)),
    "movie_info_idx": (1_380_035, dict(movie_id=0, info_type_id=0, info=0)),
    "movie_keyword": (4_523_930, dict(movie_id=0, keyword_id=0)),
    "movie_link": (29_997, dict(movie_id=0, linked_movie_id=0, link_type_id=0)),
    "person_info": (2_963_664, dict(person_id=0, info_type_id=0, info=0, note=97)),
}
REFERENCES = {
    "movie_id": "title",
    "linked_movie_id": "title",
    "person_id": "name",
    "person_role_id": "char_name",
    "company_id": "company_name",
    "keyword_id": "keyword",
    "company_type_id": "company_type",
    "info_type_id": "info_type",
    "kind_id": "kind_type",
    "link_type_id": "link_type",
    "role_id": "role_type",
    "subject_id": "comp_cast_type",
    "status_id": "comp_cast_type",
}
INTEGERS = {*REFERENCES, "production_year", "episode_nr", "nr_order"}
YEAR_DECILES = [1880, 1960, 1978, 1992, 1999, 2003, 2006, 2008, 2010, 2011, 2019]

# The power to which a table raises popularity: nearly every film has a cast, but few have keywords or links.
SKEW = {"movie_keyword": 1.6, "movie_link": 2.0, "complete_cast": 1.6, "movie_info_idx": 1.3, "aka_title": 1.3, "person_info": 1.6}
# The share of rows that satisfy some query's condition, at a popularity of 1.
MATCH_SHARE = {"company_name": 0.5, "char_name": 0.02, "name": 0.05, "title": 0.05}
# The share of rows that repeat planted values, and the columns they repeat.
THEMES = {
    "aka_name": (0.3, ["name"]),
    "cast_info": (0.1, ["note", "role_id"]),
    "complete_cast": (0.9, ["subject_id", "status_id"]),
    "movie_companies": (0.3, ["company_id", "company_type_id", "note"]),
    "movie_info": (0.3, ["info_type_id", "info", "note"]),
    "movie_info_idx": (1.0, ["info_type_id"]),
    "movie_keyword": (0.08, ["keyword_id"]),
    "movie_link": (0.3, ["link_type_id"]),
    "person_info": (0.1, ["info_type_id", "note"]),
}
PLANTED_RESULTS = 3
SEARCHED_ROWS = 1000  # for one that fits a planted result, before a new one is added


class Generator:
    def __init__(self, queries: list[Query], scale: float) -> None:
        self.queries, self.scale, self.dice = queries, scale, random.Random(1)
        self.rows: dict[str, list[Row]] = {table: [] for table in TABLES}
        self.weights: dict[tuple[str, float], list[float]] = {}
        self.planted: dict[str, dict[int, list[Row]]] = {table: {} for table in TABLES}  # by the number of the query

    def size(self, table: str) -> int:
        return TABLES[table][0] if table.endswith("_type") else max(10, round(TABLES[table][0] * self.scale / 200))

    def skewed(self, count: int) -> int:
        """A number from 1 to `count`, small ones more often."""
        return 1 + int(count * self.dice.random() ** 2)

    def popular_rows(self, table: str, skew: float = 1, count: int = 1) -> list[Row]:
        rows = self.rows[table]
        if len(self.weights.get((table, skew), [])) != len(rows):
            self.weights[table, skew] = list(itertools.accumulate(row["popularity"] ** skew for row in rows))
        return self.dice.choices(rows, cum_weights=self.weights[table, skew], k=count)

    def value(self, table: str, column: str) -> Any:
        if column in REFERENCES:
            return self.popular_rows(REFERENCES[column], SKEW.get(table, 1))[0]["id"]
        if column == "production_year":
            decile = self.dice.randrange(10)
            return self.dice.randint(YEAR_DECILES[decile], YEAR_DECILES[decile + 1])
        if column in INTEGERS:
            return self.skewed(self.skewed(300))
        if column == "gender":
            return self.dice.choice("mmf")
        if column == "imdb_index":
            return f"I{self.skewed(25)}"
        if column == "country_code":
            return f"[{self.skewed(200)}]"
        if table == "movie_info_idx":
            return f"{self.dice.triangular(1, 9.9, 7):.1f}"
        number = self.skewed(5000 if "code" in column or column == "note" else 500_000)
        return f"{chr(ord('A') + number % 26)}{number}"

    def add_row(self, table: str) -> Row:
        row = {
            column: None if self.dice.random() * 100 < nulls else self.value(table, column) for column, nulls in TABLES[table][1].items()
        }
        if table in REFERENCES.values():
            row |= {"popularity": self.dice.lognormvariate(0, 1), "theme": self.dice.randrange(len(self.queries))}
        if row.get("name_pcode_sf") and self.dice.random() < 0.7:  # two codes of one name
            row["name_pcode_sf"] = row["name_pcode_nf"]
        self.rows[table].append(row)
        row["id"] = len(self.rows[table])
        return row

    def fill_parent(self, table: str) -> None:
        conditions = [source.condition for query in self.queries for source in query.sources if source.table == table]
        if table not in MATCH_SHARE:
            tests = [test for condition in conditions for branch in condition for test in branch if test.verb in ("=", "in")]
            for (column, constant), uses in collections.Counter((test.column, one) for test in tests for one in test.constants).items():
                self.add_row(table).update({column: constant, "popularity": uses**0.5})
        while len(self.rows[table]) < self.size(table):
            row = self.add_row(table)
            if conditions and self.dice.random() < MATCH_SHARE.get(table, 0) * row["popularity"]:
                satisfy(self.dice.choice(conditions), row, self.dice)

    def row_for(self, source: Source, values: dict[int, Any]) -> Row:
        """A row that satisfies the source's condition and agrees with the `values` of classes, to which it adds its own."""
        if source.table in REFERENCES.values():
            for row in self.popular_rows(source.table, count=SEARCHED_ROWS):
                trial = dict(values)
                agrees = all(
                    row[name] is not None and trial.setdefault(one, row[name]) == row[name] for name, one in source.classes.items()
                )
                if agrees and holds(source.condition, row):
                    values.update(trial)
                    return row
        row = self.add_row(source.table)
        satisfy(source.condition, row, self.dice)
        for column, number in source.classes.items():
            value = values.setdefault(number, row[column] or self.value(source.table, column))
            if column != "id":
                row[column] = value
        return row

    def plant_result(self, number: int) -> None:
        values: dict[int, Any] = {}
        for source in sorted(self.queries[number].sources, key=lambda source: list(TABLES).index(source.table)):
            self.planted[source.table].setdefault(number, []).append(self.row_for(source, values))

    def fill_child(self, table: str) -> None:
        share, columns = THEMES.get(table, (0, []))
        owner = next(iter(TABLES[table][1]))
        all_models = [row for rows in self.planted[table].values() for row in rows]
        while len(self.rows[table]) < self.size(table):
            row = self.add_row(table)
            if all_models and self.dice.random() < share:
                theme = self.rows[REFERENCES[owner]][row[owner] - 1]["theme"]
                model = self.dice.choice(self.planted[table].get(theme, all_models) if self.dice.random() < 0.5 else all_models)
                row.update({column: model[column] for column in columns})

    @functools.cached_property
    def csv_texts(self) -> dict[str, str]:
        for table in TABLES:
            if table in REFERENCES.values():
                self.fill_parent(table)
        for _, number in itertools.product(range(PLANTED_RESULTS), range(len(self.queries))):
            self.plant_result(number)
        texts = {}
        for table, (_, columns) in TABLES.items():
            if table not in REFERENCES.values():
                self.fill_child(table)
            text = io.StringIO()
            csv.DictWriter(text, ["id", *columns], extrasaction="ignore", lineterminator="\n").writerows(self.rows[table])
            texts[table] = text.getvalue()
        return texts

    def load(self, server: Server) -> None:
        """Creates and fills the tables, with indexes on primary and foreign keys."""
        for table, (_, columns) in TABLES.items():
            definitions = ", ".join(f"{column} {'int' if column in INTEGERS else 'text'}" for column in columns)
            server.ask(f"create table {table} (id int primary key, {definitions})")
            server.copy(table, [self.csv_texts[table]])
            for column in columns:
                if column in REFERENCES:
                    server.ask(f"create index on {table} ({column})")
