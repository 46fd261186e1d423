"""The wall-clock times of the TPC-H queries on columnar tables, with one thread and with two."""

from __future__ import annotations

import functools
import time

from . import column_stores, tpch
from .options import Options
from .timing import Timing, Timings, is_same, show

SERIAL, PARALLEL = "one thread", "two threads"
WORKERS = {SERIAL: 0, PARALLEL: 1}
QUERIES = {f"parallel_{query}": query for query in tpch.NAMES}  # by the name that --only selects


def measure(options: Options, names: list[str]) -> dict[str, Timings]:
    texts = tpch.queries(options.build)
    dataset = tpch.dataset(options.build, tpch.folder_of(options), options.scale)
    lines: dict[str, Timings] = {}
    with column_stores.columnar(options, dataset, tpch.buffers_mb(options.scale)) as server:
        server.set_timeout(options.timeout_s)
        for name in names:
            run_query = functools.partial(server.ask, texts[QUERIES[name]])
            timings = lines[QUERIES[name]] = {mode: Timing() for mode in WORKERS}
            Timing().add_round(run_query, time.monotonic, repeats=False)  # reads the query's columns into the cache
            for _ in range(options.rounds):
                for mode, workers in WORKERS.items():
                    server.set_workers(workers)
                    timings[mode].add_round(run_query, time.monotonic)
            serial_rows, parallel_rows = timings[SERIAL].rows, timings[PARALLEL].rows
            if serial_rows is not None and parallel_rows is not None and not is_same(parallel_rows, serial_rows):
                timings[PARALLEL].fault = "not one thread's rows"
            show(name, timings)
    return lines
