"""Runs random filters, updates and pipelines on phantomd and on MongoDB, and prints those whose outcomes differ.

compare_mongodb.py BUILD_FOLDER MONGOD [--start SEED] [--seeds N] [--record]

It starts both servers on loopback ports, and installs PyMongo into BUILD_FOLDER/mongodb. Each seed is one batch of cases. `--record`
saves the cases with MongoDB's outcomes in mongodb_results.json, which run.py checks without MongoDB.
"""

from __future__ import annotations

import argparse
import collections
import copy
import importlib
import json
import pathlib
import re
import shutil
import signal
import sys
import tempfile
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "support"), str(HERE.parent / "drivers")]

import cases  # noqa: E402
import generators  # noqa: E402
import servers  # noqa: E402
import toolchains  # noqa: E402

Json = Any

# docs/guides/documents.md lists these differences. Each has patterns for the error of the one server that fails, and for the case.
ONLY_PHANTOMD_FAILS = {
    "$ is ambiguous": (r"does not determine one array element", ""),
    "$ is only matched in $or": (r"did not match an array element", r'"\$or"'),
    "$type of a number": (r"\$type cannot name the type", ""),
    "MongoDB skips an argument": (r"needs (an?|from) .*, not |division by zero", r'"\$(and|or|add|multiply|concat|concatArrays)": \[.+, '),
}
ONLY_MONGODB_FAILS = {
    "MongoDB evaluates constants ahead": (r"Failed to optimize", ""),
    "$pull ignores a dead end": (r"Cannot use the part", r'"\$pull"'),
}


class Mongod(servers.Server):
    stop_signal = signal.SIGTERM

    def __init__(self, program: pathlib.Path, folder: pathlib.Path) -> None:
        port = servers.free_port()
        options = ["--dbpath", str(folder), "--bind_ip", "127.0.0.1", "--port", str(port), "--nounixsocket"]
        super().__init__(folder, port, [str(program), *options, "--wiredTigerCacheSizeGB", "0.25"])
        self.wait_until_ready()

    def is_ready(self) -> bool:
        return "Waiting for connections" in self.log()


def install_pymongo(work: pathlib.Path) -> Any:
    work.mkdir(exist_ok=True)
    shutil.copy(HERE / "requirements.txt", work)
    _, environment = toolchains.python(work, "requirements.txt")
    sys.path.insert(0, environment["PYTHONPATH"])
    return importlib.import_module("pymongo")


def load(collection: Any, documents: list[Json]) -> None:
    collection.delete_many({})
    collection.insert_many(copy.deepcopy(documents))


def with_ordered_matches(step: Json) -> Json:
    """$lookup has no defined order in MongoDB. It is that of insertion, which is that of `_id` here, unless it searches an index."""
    lookup = step.get("$lookup", {})
    if lookup.get("foreignField") != "_id":
        return step
    return {"$lookup": lookup | {"pipeline": [{"$sort": {"_id": 1}}, *lookup.get("pipeline", [])]}}


def run_on_mongodb(pymongo: Any, database: Any, batch: Json) -> list[Json]:
    local, outcomes = database["local"], []
    load(local, batch["local"])
    load(database["foreign"], batch["foreign"])
    for case in batch["cases"]:
        first, *rest = case["arguments"]
        try:
            if case["function"] == "find":
                documents = list(local.find(first, rest[0]["fields"] or None))
            elif case["function"] == "aggregate":
                documents = list(local.aggregate([with_ordered_matches(step) for step in first]))
            else:
                change, options = rest
                result = local.update_one(first, change, upsert=options.get("upsert", False), array_filters=options.get("arrayFilters"))
                documents = list(local.find())
                if result.modified_count or result.upserted_id is not None:
                    load(local, batch["local"])
            outcomes.append(cases.outcome_of(case, batch, documents))
        except pymongo.errors.OperationFailure as failure:
            outcomes.append({"error": failure.details["errmsg"]})
    return outcomes


def verdict(case: Json, ours: Json, theirs: Json) -> str:
    if cases.agree(ours, theirs):
        return "both fail" if "error" in ours else "same documents" if ours["documents"] else "no documents"
    for outcome, known in (ours, ONLY_PHANTOMD_FAILS), (theirs, ONLY_MONGODB_FAILS):
        for name, (message, cause) in known.items():
            if "error" in outcome and re.search(message, outcome["error"]) and re.search(cause, json.dumps(case)):
                return f"known: {name}"
    return "DIFFERENT"


def record(batches: list[Json]) -> None:
    """Writes one case on each line. Only the fact of an error is kept."""

    def text(value: Json) -> str:
        return json.dumps(value, separators=(",", ":"))

    parts = []
    for batch in batches:
        lines = [text(case | ({"outcome": {"error": True}} if "error" in case["outcome"] else {})) for case in batch["cases"]]
        parts.append(f'{{"local":{text(batch["local"])},\n"foreign":{text(batch["foreign"])},\n"cases":[\n' + ",\n".join(lines) + "]}")
    (HERE / "mongodb_results.json").write_text("[" + ",\n".join(parts) + "]\n")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("mongod", type=pathlib.Path)
    parser.add_argument("--start", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=100)
    parser.add_argument("--record", action="store_true")
    options = parser.parse_args()
    pymongo = install_pymongo(options.build.resolve() / "mongodb")
    counts: collections.Counter[str] = collections.Counter()
    agreed = []
    with tempfile.TemporaryDirectory() as folder, servers.ending_all():
        phantomd = servers.Phantomd(options.build / "phantomd", pathlib.Path(folder) / "phantomd")
        mongod = Mongod(options.mongod, pathlib.Path(folder) / "mongod")
        database = pymongo.MongoClient("127.0.0.1", mongod.port)["comparison"]
        database["local"].create_index([("t", "text")])
        for seed in range(options.start, options.start + options.seeds):
            batch = generators.Generator(seed).batch(100)
            outcomes = cases.run_on_phantomd(f"postgresql://postgres@127.0.0.1:{phantomd.port}/postgres", batch)
            agreed.append(batch | {"cases": []})
            for case, ours, theirs in zip(batch["cases"], outcomes, run_on_mongodb(pymongo, database, batch), strict=True):
                counts[kind := verdict(case, ours, theirs)] += 1
                if cases.agree(ours, theirs):
                    agreed[-1]["cases"].append(case | {"outcome": theirs})
                if kind == "DIFFERENT":
                    key = re.search(r'"_id": (\d)\b', json.dumps(case))
                    shown = {"case": case["arguments"], "local": batch["local"][int(key[1])] if key else batch["local"]}
                    print(f"seed {seed}, {case['function']}")
                    for name, value in (shown | {"phantomd": ours, "MongoDB": theirs}).items():
                        print(f"  {name:9}{json.dumps(value)}", flush=True)
    for kind, count in counts.most_common():
        print(f"{count:8} {kind}")
    if options.record:
        record(agreed)
    return 1 if counts["DIFFERENT"] else 0


if __name__ == "__main__":
    sys.exit(main())
