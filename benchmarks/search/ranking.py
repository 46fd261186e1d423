"""Measures the ten best dictionary entries for common words: BM25 beside PostgreSQL's ts_rank and Tantivy."""

from __future__ import annotations

import functools
import importlib
import time
from collections.abc import Callable, Sequence

from analytics import packages, report
from analytics.options import Options
from analytics.servers import PHANTOMD, POSTGRES, Rows, Server
from analytics.timing import Timing, Timings, ratio

from . import corpora, workload

TANTIVY = "Tantivy"
QUERIES = "water", "person", "small tree", "state quality", "act make form", "large body water land"


def load(server: Server, scale: float) -> None:
    is_ours = server.name == PHANTOMD
    vector = "" if is_ours else ", words tsvector generated always as (to_tsvector('english', body)) stored"
    server.ask(f"create table entries (id int primary key, body text{vector})")
    workload.copy(server, "entries (id, body)", ([entry] for entry in corpora.gcide()), scale)
    server.ask("create index on entries using " + ("bm25 (body) with (text_config = 'english')" if is_ours else "gin (words)"))


def tantivy_search(options: Options, documents: Rows) -> Callable[[str], Rows]:
    """Indexes the documents as one segment in memory. The search runs in this process, and neither counts nor fetches matches."""
    packages.make_importable(options.build, packages.TANTIVY)
    tantivy = importlib.import_module("tantivy")
    schema = tantivy.SchemaBuilder().add_text_field("body", tokenizer_name="en_stem", index_option="freq").build()
    index = tantivy.Index(schema)
    writer = index.writer(heap_size=1 << 30, num_threads=1)
    for (body,) in documents:
        writer.add_document(tantivy.Document(body=body))
    writer.commit()
    writer.wait_merging_threads()
    index.reload()
    searcher = index.searcher()
    return lambda words: list(searcher.search(index.parse_query(words, ["body"]), 10, count=False).hits)


def run(pair: Sequence[Server], options: Options) -> bool:
    ours, theirs = pair
    search = tantivy_search(options, ours.ask("select body from entries"))
    lines: dict[str, Timings] = {}
    for words in QUERIES:
        matches = f"to_tsquery('english', '{words.replace(' ', ' | ')}')"
        by_rank = f"select id from entries where words @@ {matches} order by ts_rank(words, {matches}) desc limit 10"
        by_score = f"select id from entries order by body <@> '{words}' limit 10"
        lines[words] = line = {PHANTOMD: Timing(), POSTGRES: Timing(), TANTIVY: Timing()}
        for _ in range(options.rounds):
            line[PHANTOMD].add_round(functools.partial(ours.ask, by_score), ours.processor_s)
            line[POSTGRES].add_round(functools.partial(theirs.ask, by_rank), theirs.processor_s)
            line[TANTIVY].add_round(functools.partial(search, words), time.process_time)
        if line[PHANTOMD].rows != ours.ask(f"select id from entries order by (body <@> '{words}') + 0, id limit 10"):
            line[PHANTOMD].fault = "not the best rows"
    peers = POSTGRES, TANTIVY
    cells = [[words, *map(str, line.values()), *(ratio([line], peer) for peer in peers)] for words, line in lines.items()]
    cells.append(["geometric mean", "", "", "", *(ratio(list(lines.values()), peer) for peer in peers)])
    print(report.table(["Words", "BM25, ms", "ts_rank, ms", "Tantivy, ms", "To ts_rank", "To Tantivy"], cells), end="\n\n")
    return all(timing.is_good for line in lines.values() for timing in line.values())
