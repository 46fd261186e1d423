"""A table with every kind of search index, and a model of it in Python that answers the same queries."""

import math
import pathlib
import random
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "replication"))

from stage import Stage  # noqa: E402

WORDS = [f"w{number}" for number in range(40)]
WEIGHTS = [1 / rank for rank in range(1, len(WORDS) + 1)]
INDEXES = """create index by_words on notes using gin (to_tsvector('simple', body));
    create index by_tags on notes using gin (tags);
    create index by_time on notes using gist (during);
    create index by_score on notes using bm25 (body) with (text_config = 'simple');"""
BACKLOG = "select sum(backlog) from phantom.search_indexes"


def table(key="id"):
    return f"""create table notes (id int, body text, during int4range,
        tags text[] generated always as (string_to_array(body, ' ')) stored,
        label text generated always as ('a long common prefix ' || id::text) stored, primary key ({key}));"""


def change(rng, size, count):
    """Returns a transaction that writes or deletes a run of rows."""
    first = rng.randrange(size - count + 1)
    if count < size and rng.random() < 0.3:
        return f"delete from notes where id >= {first} and id < {first + count}"
    rows = []
    for number in range(first, first + count):
        body = "null" if rng.random() < 0.02 else "'" + " ".join(rng.choices(WORDS, WEIGHTS, k=rng.randrange(12))) + "'"
        start = rng.randrange(1000)
        rows.append(f"({number}, {body}, int4range({start}, {start + 1 + int(rng.expovariate(0.05))}))")
    return f"""insert into notes (id, body, during) values {", ".join(rows)}
        on conflict on constraint notes_pkey do update set body = excluded.body, during = excluded.during"""


def bm25(documents, query, k1=1.2, b=0.75):
    """Returns the score of each document, by the textbook formula."""
    average = sum(map(len, documents.values())) / len(documents)
    scores = dict.fromkeys(documents, 0.0)
    for word in query:
        counts = {number: words.count(word) for number, words in documents.items() if word in words}
        idf = math.log(1 + (len(documents) - len(counts) + 0.5) / (len(counts) + 0.5))
        for number, count in counts.items():
            scores[number] += idf * count * (k1 + 1) / (count + k1 * (1 - b + b * len(documents[number]) / average))
    return scores


class CorpusTest(Stage):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(self.id())

    def through(self, client, index, query):
        self.assertIn(f"using {index}", "\n".join(client(f"explain {query}")))
        return client(query)

    def check_answers(self, client, rounds=3):
        """Compares each index with the rows that a table scan returns. No other session may change what `client` sees."""
        rows = [line.split("|") for line in client("select id, body, body is null, lower(during), upper(during) from notes")]
        documents = {row[0]: row[1].split() for row in rows if row[2] == "f"}
        for _ in range(rounds):
            a, b, c = self.rng.choices(WORDS, WEIGHTS, k=3)
            matches = f"select id from notes where to_tsvector('simple', body) @@ '({a} | {b}) & !{c}'"
            wanted = [number for number, words in documents.items() if (a in words or b in words) and c not in words]
            self.assertCountEqual(self.through(client, "by_words", matches), wanted)
            wanted = [number for number, words in documents.items() if a in words and b in words]
            self.assertCountEqual(self.through(client, "by_tags", f"select id from notes where tags @> '{{{a},{b}}}'"), wanted)
            self.assertEqual(client(f"select count(*) from notes where tags @> '{{{a},{b}}}'"), [str(len(wanted))])
            moment = self.rng.randrange(1000)
            wanted = [row[0] for row in rows if int(row[3]) <= moment < int(row[4])]
            self.assertCountEqual(self.through(client, "by_time", f"select id from notes where during @> {moment}"), wanted)
            self.check_ranking(client, documents, self.rng.choices(WORDS, WEIGHTS, k=self.rng.randint(1, 5)))

    def check_ranking(self, client, documents, query):
        limit, step = self.rng.choice([(1, 1), (10, 1), (25, 1), (10, 7), (150, 1)])
        scores = {number: score for number, score in bm25(documents, query).items() if int(number) % step == 0}
        ranked = f"select id, body <@> '{' '.join(query)}' from notes where id % {step} = 0 and body is not null order by 2 limit {limit}"
        best = dict(line.split("|") for line in self.through(client, "by_score", ranked))
        for (number, distance), wanted in zip(best.items(), sorted(scores.values(), reverse=True)[:limit], strict=True):
            self.assertAlmostEqual(-float(distance), wanted, places=10, msg=ranked)
            self.assertAlmostEqual(scores[number], wanted, places=10, msg=ranked)

    def check_integrity(self, server):
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])
