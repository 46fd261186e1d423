"""Collections on a phantomd, through psql and pg_dump. Ends with 77 where those of PostgreSQL 15 are missing.

run.py BUILD_FOLDER [--rewrite] [--seed N] [--rounds N]
"""

from __future__ import annotations

import argparse
import difflib
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "support"))

import cases  # noqa: E402
import servers  # noqa: E402
from psql import PROGRAMS, answers, quoted  # noqa: E402

PATHS = ["a", "b", "a.b", "b.0"]


def statements_answer_as_written(address: str, file: pathlib.Path, rewrite: bool) -> None:
    written = file.read_text().splitlines()
    statements = [line for line in written if not line.startswith("-->")]
    seen = []
    for statement, lines in zip(statements, answers(address, statements), strict=True):
        access = [line.lstrip(" ->") for line in lines if re.search("Scan|Index|Sort$|ERROR", line)]
        seen += [statement, *(f"--> {line}" for line in (access if statement.startswith("explain") else lines))]
    if rewrite:
        file.write_text("\n".join(seen) + "\n")
    assert rewrite or seen == written, "\n".join(difflib.unified_diff(written, seen, lineterm=""))


def calls_return_what_mongodb_did(address: str) -> None:
    """compare_mongodb.py has recorded the results."""
    for batch in json.loads((HERE / "mongodb_results.json").read_text()):
        for case, outcome in zip(batch["cases"], cases.run_on_phantomd(address, batch), strict=True):
            assert cases.agree(outcome, case["outcome"]), (case, outcome, batch["local"], batch["foreign"])


def any_value(chance: random.Random, depth: int) -> object:
    kind = chance.randrange(5) if depth > 0 else 0
    if kind == 3:
        return [any_value(chance, depth - 1) for _ in range(chance.randrange(4))]
    if kind == 4:
        return any_document(chance, depth - 1)
    return chance.choice([None, -1, 0, 1, 1.0, 2.5, 3, "", "a", "b", True, False])


def any_document(chance: random.Random, depth: int) -> dict[str, object]:
    return {key: any_value(chance, depth) for key in "ab" if chance.random() < 0.8}


def any_condition(chance: random.Random) -> dict[str, object]:
    word = chance.choice(["$eq", "$eq", "$in", "$all", "$elemMatch", "$gt", "$gte", "$lt", "$lte", "$ne"])
    if word in ("$in", "$all"):
        return {word: [any_value(chance, 1) for _ in range(chance.randrange(3))]}
    if word == "$elemMatch":
        return {word: chance.choice([any_condition(chance), {"b": any_value(chance, 0)}])}
    upper = {chance.choice(["$lt", "$lte"]): any_value(chance, 0)} if word.startswith("$g") and chance.random() < 0.6 else {}
    return {word: any_value(chance, chance.randrange(2)), **upper}


def indexes_find_what_scans_do(address: str, chance: random.Random, rounds: int) -> None:
    a, b, a_b, b_0 = (f"phantom.path(doc, '{path}')" for path in PATHS)
    documents = [{"_id": n, **any_document(chance, 2)} for n in range(200)]
    setup = [
        "create table mixed (_id bigint primary key, doc jsonb);",
        *(f"create index on mixed ({keys});" for keys in (a, f"{b} desc", f"{a}, {b}")),
        f"select from phantom.insert('mixed', {quoted(documents)}) limit 0;",
        *(f"create index on mixed ({keys});" for keys in (a_b, f"{b_0}, _id desc")),
    ]
    assert not any(answers(address, setup))
    steps = []
    for _ in range(rounds):
        conditions = {path: any_condition(chance) for path in chance.sample(PATHS, chance.choice([1, 1, 2]))}
        wanted = quoted(conditions | ({"_id": {"$gt": 50}} if chance.random() < 0.2 else {}))
        direction = chance.choice([1, -1])
        order = [{path: direction} for path in [*chance.sample([*conditions, "b"], chance.randrange(2)), "_id"]]
        options = quoted({"sort": order, "limit": chance.choice([2, None])})
        key, change = chance.randrange(200), quoted({"$set": any_document(chance, 2)})
        steps += [
            f"execute planned({wanted}, {options});",
            f"select _id from phantom.find('mixed', {wanted}::jsonb || '{{}}', {options});",  # a computed filter uses no index
            f"update mixed set doc = phantom.changed(doc, {change}), _id = _id + {chance.choice([0, 0, 200])} where _id % 200 = {key};",
        ]
    results = answers(address, ["prepare planned as select _id from phantom.find('mixed', $1, $2);", *steps])[1:]
    for at in range(0, len(steps), 3):
        planned, scanned, changed = results[at : at + 3]
        assert planned == scanned and all(map(str.isdigit, planned)) and not changed, (steps[at], planned, scanned, changed)


def any_filter(chance: random.Random, depth: int) -> dict[str, object]:
    if depth > 0 and chance.random() < 0.4:
        return {chance.choice(["$or", "$or", "$and", "$nor"]): [any_filter(chance, depth - 1) for _ in range(2)]}
    if depth > 0 and chance.random() < 0.1:
        return {"a": {"$elemMatch": any_filter(chance, depth - 1)}}
    paths = chance.sample([*PATHS, "a.0.b", "a.a.b", "0", "_id"], chance.choice([1, 1, 1, 2]))
    return {path: chance.choice([any_condition(chance), any_value(chance, 1)]) for path in paths}


def gin_indexes_find_what_scans_do(address: str, chance: random.Random, rounds: int) -> None:
    """The second run gets names that its keys hash or truncate, and the third run has a member that is named by a number."""
    shared = json.loads((HERE / "filters.json").read_text())
    documents = [any_document(chance, 3) for _ in range(150)] + [any_value(chance, 2) for _ in range(20)] + shared["documents"]
    for operator_class, a, b in ("jsonb_ops", "a", "b"), ("jsonb_path_ops", "a" * 24, "b" * 30), ("jsonb_ops", "a", "0"):
        filters = [any_filter(chance, 2) for _ in range(rounds // 3)] + [case["filter"] for case in chance.sample(shared["cases"], 30)]
        stored, *wanted = (re.sub(r"\bb\b", b, re.sub(r"\ba\b", a, quoted(value))) for value in [documents, *filters])
        steps = [
            f"create temporary table nested (_id bigserial primary key, doc jsonb); create index by_value on nested using gin (doc {operator_class});"
            f"insert into nested (doc) select phantom.without_id(d) from jsonb_array_elements({stored}) d;"
            "create temporary table unindexed (_id bigint primary key, doc jsonb); insert into unindexed table nested;"
            "prepare planned as select _id from phantom.find('nested', $1) order by _id + 0;"
        ]
        for one in wanted:
            steps += [f"execute planned({one});", f"select _id from phantom.find('unindexed', {one}) order by 1;", f"explain execute planned({one});"]
        setup, *results = answers(address, steps)
        assert not setup, setup
        served = 0
        for one, planned, scanned, plan in zip(wanted, results[::3], results[1::3], results[2::3], strict=True):
            assert planned == scanned and all(map(str.isdigit, planned)), (operator_class, one, planned, scanned)
            served += bool(planned) and "by_value" in str(plan)
        assert served > len(wanted) // 8, served


def competing_clients_lose_nothing(address: str) -> None:
    clients, turns = 4, 15
    setup = [
        "create table jobs (_id bigserial primary key, doc jsonb); create unique index on jobs (phantom.path(doc, 'key'));",
        f"select from phantom.insert('jobs', {quoted([{'open': True}] * clients * turns)}) limit 0;",
    ]
    assert not any(answers(address, setup))
    count = """select inserted from phantom.update('jobs', '{"key": %d}', '{"$inc": {"n": 1}}', '{"upsert": true}');"""
    take = """select _id from phantom.update('jobs', '{"open": true}', '{"open": false}', '{"limit": 1}');"""
    work = [f"begin; {one} select from pg_sleep(0.01); commit;" for one in [count % n for n in range(turns)] + [take] * turns]
    with ThreadPoolExecutor(clients) as pool:
        lines = [line for run in pool.map(answers, [address] * clients, [work] * clients) for part in run for line in part if line]
    assert sorted(lines) == sorted((["t"] + ["f"] * (clients - 1)) * turns + [str(n + 1) for n in range(clients * turns)]), lines
    assert answers(address, [f"select count(*) from phantom.find('jobs', {quoted({'n': clients})});"]) == [[str(turns)]]


def an_upsert_waits_for_a_concurrent_insert(address: str) -> None:
    """The upsert changes the other client's document if that matches its filter, and fails otherwise."""
    assert not any(answers(address, ["create table hits (_id bigserial primary key, doc jsonb); create unique index on hits (phantom.path(doc, 'key'));"]))
    wait_for = "do $$ begin for i in 1..6000 loop exit when exists (select from pg_locks where %s); perform pg_sleep(0.01); end loop; end $$;"
    upsert = """select inserted, doc -> 'n' from phantom.update('hits', %s, '{"$inc": {"n": 1}}', '{"upsert": true, "give": "after"}');"""
    for key, more, wanted in (1, {}, "f|2"), (2, {"open": True}, "ERROR:  23505"):
        first = ["begin;", upsert % quoted({"key": key}), "select from pg_advisory_xact_lock(1);", wait_for % "not granted", "commit;"]
        second = [wait_for % "locktype = 'advisory'", upsert % quoted({"key": key, **more})]
        with ThreadPoolExecutor(2) as pool:
            inserter, waiter = pool.map(answers, [address] * 2, [first, second])
        assert inserter[1] == ["t|1"] and waiter[1][0].startswith(wanted), (inserter, waiter)


def a_dump_keeps_indexes_and_schemas(address: str) -> None:
    dump = subprocess.check_output([str(PROGRAMS / "pg_dump"), "-t", "people", address], text=True)
    questions = [
        """explain (costs off) select _id from phantom.find('people', '{"tags": "run"}');""",
        """select doc from phantom.find('people', '{"tags": "run"}');""",
        """select from phantom.insert('people', '{"name": "x", "mail": "bo@x"}');""",
        "select from phantom.insert('people', '{}');",
    ]
    before = answers(address, questions)
    restored = answers(address, ["drop table people;", dump])
    assert "ERROR" not in str(restored), restored
    assert answers(address, questions) == before


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--rewrite", action="store_true")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=400)
    options = parser.parse_args()
    if not (PROGRAMS / "pg_dump").exists():
        print("skipped: PostgreSQL 15's psql and pg_dump are not installed")
        return 77
    with tempfile.TemporaryDirectory() as folder, servers.ending_all():
        server = servers.Phantomd(options.build / "phantomd", pathlib.Path(folder))
        address = f"postgresql://postgres@127.0.0.1:{server.port}/postgres"
        for name in "statements.sql", "operators.sql":
            statements_answer_as_written(address, HERE / name, options.rewrite)
        calls_return_what_mongodb_did(address)
        indexes_find_what_scans_do(address, random.Random(options.seed), options.rounds)
        gin_indexes_find_what_scans_do(address, random.Random(options.seed), options.rounds)
        competing_clients_lose_nothing(address)
        an_upsert_waits_for_a_concurrent_insert(address)
        server.restart()
        a_dump_keeps_indexes_and_schemas(address)
        server.process.terminate()
        server.process.wait()
        return subprocess.run([options.build / "phantomd", "--check", f"{folder}/data"], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
