"""Compares models in SQL with their libraries alone, on one thread."""

from __future__ import annotations

import importlib
import os
import pathlib
import random
import statistics
import time
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
import numpy.typing as npt
from analytics import report
from analytics.options import Options
from analytics.servers import Server

from . import corpora

Matrix = npt.NDArray[Any]

os.environ["ORT_DISABLE_TELEMETRY"] = os.environ["HF_HUB_DISABLE_TELEMETRY"] = "1"
# The type check does not install these.
hub, runtime, tokenizers, treelite, xgboost = map(importlib.import_module, "huggingface_hub onnxruntime tokenizers treelite xgboost".split())
os.environ["PHANTOMDB_ONNXRUNTIME"] = str(next(pathlib.Path(runtime.__path__[0]).glob("capi/libonnxruntime.so*")))
os.environ["PHANTOMDB_TREELITE"] = f"{treelite.__path__[0]}/lib/libtreelite.so"


def definitions(count: int) -> list[str]:
    texts = sorted({gloss.partition(";")[0] for _, gloss in corpora.wordnet()})
    return random.Random(1).sample(texts, min(count, len(texts)))


def minilm_folder() -> pathlib.Path:
    files = [hub.hf_hub_download("Xenova/all-MiniLM-L6-v2", name) for name in ("tokenizer.json", "onnx/model.onnx")]
    return pathlib.Path(files[0]).parent


def minilm() -> Callable[[Sequence[str]], Matrix]:
    """Returns a function that embeds texts in batches without padding."""
    folder, settings = minilm_folder(), runtime.SessionOptions()
    settings.intra_op_num_threads = 1
    session = runtime.InferenceSession(folder / "onnx/model.onnx", settings)
    tokenizer = tokenizers.Tokenizer.from_file(str(folder / "tokenizer.json"))
    tokenizer.no_padding()

    def embed(texts: Sequence[str]) -> Matrix:
        tokens = [tokenizer.encode(text).ids for text in texts]
        lengths, result = np.array([len(each) for each in tokens]), np.empty((len(texts), 384), "f4")
        for length in set(lengths.tolist()):
            rows = np.flatnonzero(lengths == length)
            for batch in np.array_split(rows, len(rows) // 32 + 1):
                ids = np.array([tokens[row] for row in batch])
                result[batch] = session.run(None, {"input_ids": ids, "attention_mask": ids * 0 + 1, "token_type_ids": ids * 0})[0].mean(1)
        return np.asarray(result / np.linalg.norm(result, axis=1, keepdims=True))

    return embed


def compare(server: Server, options: Options) -> str:
    texts, embed = definitions(500), minilm()
    features = np.random.default_rng(1).normal(size=(50_000, 8)).astype("f4")
    path = options.folder / "forest.json"
    xgboost.train({"nthread": 1}, xgboost.DMatrix(features, np.sin(features).sum(1)), 100).save_model(path)
    forest = treelite.frontend.load_xgboost_model(path)
    columns = ", ".join(f"{name} real" for name in "abcdefgh")
    server.ask("select phantom.load_model('minilm', $1), phantom.load_model('forest', $2)", [str(minilm_folder()), str(path)])
    server.ask(f"""create extension if not exists vector; create temp table features ({columns}); create temp table texts (body text);
        create or replace function embed(text) returns vector(384) language onnx immutable as 'minilm';
        create or replace function forest({columns}) returns real language trees immutable as 'forest'""")
    server.ask("insert into texts select unnest($1::text[])", [texts])
    server.copy("features", (",".join(map(str, row)) + "\n" for row in features))

    def line(name: str, rows: int, query: str, alone: Callable[[], object]) -> list[str]:
        samples = []
        for _ in range(options.rounds):
            before = server.processor_s()
            server.ask(query)
            ours, before = server.processor_s() - before, time.process_time()
            alone()
            samples.append((ours, time.process_time() - before))
        times = [f"{statistics.median(column) / rows * 1e6:,.1f}" for column in zip(*samples, strict=True)]
        return [name, *times, f"{statistics.median(a / b for a, b in samples):.2f}"]

    total = "select sum(forest(a, b, c, d, e, f, g, h)) from features"
    lines = [
        line("all-MiniLM-L6-v2", len(texts), "select avg(embed(body)) from texts", lambda: embed(texts)),
        line("100 trees of depth 6", len(features), total, lambda: treelite.gtil.predict(forest, features, nthread=1)),
    ]
    return report.table(["Model", "SQL, µs a row", "Library, µs a row", "Ratio"], lines)
