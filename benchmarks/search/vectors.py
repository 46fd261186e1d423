"""Compares the vector index with pgvector's HNSW. docs/benchmarks/vectors.md has the method."""

from __future__ import annotations

import dataclasses
import gzip
import pathlib
import statistics
import struct
from collections.abc import Callable, Sequence

import numpy as np
from analytics import Missing, report
from analytics.options import Options
from analytics.servers import Server

from . import models
from .models import Matrix

IMAGES = pathlib.Path("/usr/share/datasets/fashion-mnist")
QUERIES = 100
RECALLS = [f"phantomdb.vector_recall = {recall}" for recall in (0.8, 0.9, 0.95, 0.98, 0.99, 0.995, 0.998)]
WIDTHS = [f"hnsw.ef_search = {width}" for width in (10, 14, 20, 28, 40, 56, 80, 120, 160, 240, 400)]


@dataclasses.dataclass
class Corpus:
    """The first QUERIES vectors are queries, and are not stored."""

    vectors: Matrix
    classes: Matrix
    metric: str

    def load(self, server: Server, first: int, end: int) -> None:
        with server.connection.cursor().copy("copy items from stdin (format binary)") as stream:
            stream.set_types(["int4", "int4", "int4", "bytea"])
            for number in range(first, end):
                stream.write_row((number, number % 1000, int(self.classes[number]), self.binary(number)))

    def binary(self, number: int) -> bytes:
        return struct.pack(">hh", self.vectors.shape[1], 0) + bytes(self.vectors[number].astype(">f4"))


def images(options: Options) -> Corpus:
    if not IMAGES.exists():
        raise Missing("install the package dataset-fashion-mnist")
    pixels, labels = (gzip.decompress((IMAGES / f"train-{name}-ubyte.gz").read_bytes()) for name in ("images-idx3", "labels-idx1"))
    rows = int(60_000 * options.scale)
    return Corpus(np.frombuffer(pixels[16:], "u1").reshape(-1, 784)[:rows].astype("f4"), np.frombuffer(labels[8:], "u1")[:rows], "l2")


def texts(options: Options) -> Corpus:
    cache = options.folder / f"embeddings-{options.scale:g}.npy"
    if not cache.exists():
        report.say("embedding WordNet's definitions")
        np.save(cache, models.minilm()(models.definitions(int(30_000 * options.scale))))
    vectors = np.load(cache)
    return Corpus(vectors, (vectors @ vectors[-10:].T).argmax(1), "cosine")


def seconds_of(server: Server, work: Callable[[Server], object]) -> float:
    before = server.processor_s()
    work(server)
    return server.processor_s() - before


class Searches:
    """The queries of one filter, with their true neighbors. `other_class` or `per_mille` says which rows pass."""

    def __init__(self, corpus: Corpus, per_mille: int = 1000, other_class: bool = False) -> None:
        self.corpus, numbers = corpus, np.arange(len(corpus.vectors))
        self.wanted = [int(corpus.classes[query] + 5) % 10 for query in range(QUERIES)]
        self.other_class = other_class
        condition = "where class = $2::int" if other_class else f"where bucket < {per_mille}" if per_mille < 1000 else ""
        self.text = f"select id from items {condition} order by v {'<->' if corpus.metric == 'l2' else '<=>'} $1::vector limit 10"
        exact = corpus.vectors.astype("f8")
        self.neighbors = []
        for query, scores in enumerate((exact * exact).sum(1) - 2 * exact[:QUERIES] @ exact.T):
            passes = corpus.classes == self.wanted[query] if other_class else numbers % 1000 < per_mille
            self.neighbors.append(set(np.where(passes & (numbers >= QUERIES), scores, np.inf).argsort()[:10].tolist()))

    def recall(self, server: Server) -> float:
        connection, hits = server.connection.pgconn, 0
        connection.prepare(b"", self.text.encode())
        for query, neighbors in enumerate(self.neighbors):
            parameters = [self.corpus.binary(query), struct.pack(">i", self.wanted[query])][: 1 + self.other_class]
            result = connection.exec_prepared(b"", parameters, [1] * len(parameters))
            hits += len(neighbors & {int(result.get_value(row, 0) or b"") for row in range(result.ntuples)})
        return hits / QUERIES / 10

    def tune(self, server: Server, settings: Sequence[str], goal: float) -> float:
        """Leaves the server at the first setting that reaches the goal, or at the last."""
        for setting in settings:
            server.ask(f"set {setting}")
            if (recall := self.recall(server)) >= goal:
                break
        return recall


def compare(pair: Sequence[Server], corpus: Corpus, rounds: int) -> str:
    lines = []

    def add(name: str, samples: Sequence[Sequence[float]], recalls: Sequence[float] = ()) -> None:
        cells = [f"{statistics.median(column):.3g}" for column in zip(*samples, strict=True)]
        lines.append([name, *cells, f"{statistics.median(a / b for a, b in samples):.2f}", ", ".join(f"{each:.3f}" for each in recalls)])
        report.say(" | ".join(lines[-1]))

    def add_queries(name: str, searches: Searches, settings: Sequence[Sequence[str]], goal: float) -> None:
        recalls = [searches.tune(server, own, goal) for server, own in zip(pair, settings, strict=True)]
        add(f"{name}, ms", [[seconds_of(server, searches.recall) * 1000 / QUERIES for server in pair] for _ in range(rounds)], recalls)

    rows, size = corpus.vectors.shape
    for server in pair:
        server.ask(f"""create extension if not exists vector; drop table if exists items;
            create table items (id int primary key, bucket int, class int, v vector({size})); alter table items alter v set storage plain""")
        corpus.load(server, QUERIES, rows - 1000)
        server.ask("vacuum analyze items")
        server.ask("checkpoint")
    pair[1].ask("set maintenance_work_mem = '2GB'; set max_parallel_maintenance_workers = 0; set enable_seqscan = off")
    build = f"create index by_v on items using hnsw (v vector_{corpus.metric}_ops)"
    add("Build, s", [[seconds_of(server, lambda each: each.ask(build)) for server in pair]])
    add("Size, MB", [[server.ask("select pg_relation_size('by_v')")[0][0] / 1e6 for server in pair]])
    inserts = [seconds_of(server, lambda each: corpus.load(each, rows - 1000, rows)) for server in reversed(pair)]
    add("Insert and pack, ms", [[inserts[1] + seconds_of(pair[0], lambda each: each.ask("select gin_clean_pending_list('by_v')")), inserts[0]]])
    pair[1].ask("set hnsw.iterative_scan = off")
    add_queries("Default settings", Searches(corpus), (["phantomdb.vector_recall = default"], ["hnsw.ef_search = default"]), 0)
    for goal in (0.95, 0.99):
        add_queries(f"Recall {goal}", Searches(corpus), (RECALLS, WIDTHS), goal)
    pair[1].ask("set hnsw.iterative_scan = relaxed_order; set hnsw.max_scan_tuples = 1000000")
    filters = {f"{share / 10:g} % pass": Searches(corpus, share) for share in (100, 10, 1)}
    for name, searches in (filters | {"Another class passes": Searches(corpus, other_class=True)}).items():
        add_queries(name, searches, (["phantomdb.vector_recall = default"], WIDTHS[4::2]), 0.95)
    return report.table(["Work", "phantomd", "pgvector", "Ratio", "Recalls"], lines)
