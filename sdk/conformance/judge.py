"""Plays scenarios.json through an SDK's runner, and compares. README.md beside this file has the words of both."""

import json
import select
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from stage import Json, Stage, eventually

HERE = Path(__file__).resolve().parent
SUITE = json.loads((HERE / "scenarios.json").read_text())
POOL_SIZE = 4


def scenarios(stage: str, runner: str, is_orm: bool) -> list[Json]:
    return [
        scenario
        for scenario in SUITE["scenarios"]
        if runner in scenario.get("only", [runner])
        and stage in scenario["on"]
        and (scenario.get("orms") or not is_orm)
        and runner not in scenario.get("except", [])
    ]


class Runner:
    """A program that answers each line of JSON with one. It starts on demand, and anew after a failure."""

    def __init__(self, command: list[str], environment: dict[str, str], is_orm: bool) -> None:
        self.command, self.environment, self.is_orm = command, environment, is_orm
        self.patience = 90  # seconds for an answer
        self.process: subprocess.Popen[bytes] | None = None
        self.log = tempfile.TemporaryFile()  # noqa: SIM115 (as long as the runner)

    def send(self, op: str, **request: object) -> Json:
        if not self.process:
            self.process = subprocess.Popen(
                self.command, env=self.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log
            )
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(json.dumps({"op": op, **request}).encode() + b"\n")
        self.process.stdin.flush()
        assert select.select([self.process.stdout], [], [], self.patience)[0], f"no answer to {op} {request}"
        line = self.process.stdout.readline()
        assert line, "the runner has ended"
        answer: Json = json.loads(line)
        return answer

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None

    @contextmanager
    def scene(self) -> Iterator[None]:
        """Adds to a failure what the runner has logged meanwhile."""
        start = self.log.seek(0, 2)
        try:
            yield
        except Exception as error:
            self.stop()
            self.log.seek(start)
            raise AssertionError(f"{error}\n{self.log.read().decode()[-1500:]}") from error


def expect(seen: object, wanted: object, what: object) -> None:
    assert seen == wanted, f"expected {wanted!r}, got {seen!r}: {what}"


def check_answer(answer: Json, step: Json) -> None:
    assert ("error" in answer) == ("error" in step), f"{answer} is the answer to {step}"
    for name, wanted in step.get("error", {}).items():
        seen = answer["error"].get(name)
        expect(wanted if name == "message" and wanted in seen else seen, wanted, (answer, step))
    for name in {"value", "attempts"} & step.keys():
        expect(answer.get(name), step[name], (answer, step))


class Play:
    """One scenario on one stage. Each word of a step is a method."""

    def __init__(self, stage: Stage, runner: Runner) -> None:
        self.stage, self.runner = stage, runner
        self.unknown_id = self.position = ""
        self.attempts = 0
        self.slowness = 1

    def run(self, scenario: Json) -> Json:
        """A busy machine may let a deadline pass before the point that it is meant for: then it is made longer."""
        while scenario.get("races_deadline") and self.slowness < 25:
            try:
                return self.run_once(scenario)
            except AssertionError as error:
                if "'kind': 'timeout'" not in str(error):
                    raise
            self.slowness *= 5
        return self.run_once(scenario)

    def run_once(self, scenario: Json) -> Json:
        with self.runner.scene():
            self.stage.reset(*SUITE["given"], *scenario.get("given", []))
            self.connect(scenario.get("connect", {}))
            self.steps(scenario["do"])
            asked = sum("transaction_status" in statement for statement in self.stage.traffic.statements)
            assert asked >= scenario.get("asked_at_least", 0), f"asked only {asked} times"
            figures = {"attempts": self.attempts, "asked": asked}
            self.stage.heal()
            self.check_pool()
            return figures

    def connect(self, options: Json) -> None:
        url, size = self.stage.url(options.get("first_host")), options.get("size", POOL_SIZE)
        eventually("the SDK connects", lambda: "error" not in self.runner.send("connect", url=url, size=size))

    def steps(self, steps: list[Json]) -> None:
        for step in steps:
            getattr(self, next(iter(step)))(step)

    def check_pool(self) -> None:
        open_transactions = "select pid from pg_stat_activity where state like 'idle in transaction%'"
        eventually("no transaction is open", lambda: not self.stage.query(open_transactions))
        self.transact({"transact": ["update n set v = v"], "clients": POOL_SIZE})
        if not self.runner.is_orm:
            eventually("all connections are back in the pool", self.is_pool_at_rest)

    def is_pool_at_rest(self) -> bool:
        health = self.runner.send("health", deadline=5)["value"]
        return bool(health["ok"] and 0 < health["idle"] == health["connections"] <= POOL_SIZE)

    def send_transact(self, clients: list[list[str]], step: Json) -> list[Json]:
        defaults: Json = {"times": 1, "deadline": 60, "isolation": None, "read_only": False, "autocommit": True}
        options: Json = {name: step.get(name, default) for name, default in defaults.items()}
        if "deadline" in step:
            options["deadline"] *= self.slowness
            clients = [self.stretch(statements) for statements in clients]
        answer = self.runner.send("transact", clients=clients, **options)
        check_answer(answer, {})
        results: list[Json] = [result for client in answer["value"] for result in client]
        expect(len(results), len(clients) * options["times"], "results")
        return results

    def stretch(self, statements: list[str]) -> list[str]:
        return [each for each in statements for _ in range(self.slowness if each == "sleep" else 1)]

    # Words.

    def transact(self, step: Json) -> None:
        self.together(step | {"together": [step["transact"]] * step.get("clients", 1)})

    def together(self, step: Json) -> None:
        trips_before = self.stage.traffic.round_trips
        results = self.send_transact(step["together"], step)
        eventually("the faults have run their course", lambda: not self.stage.traffic.under_way)
        trips = self.stage.traffic.round_trips - trips_before
        for result in results:
            check_answer(result, step)
            self.unknown_id = result.get("error", {}).get("transaction_id") or self.unknown_id
        attempts = sum(result["attempts"] for result in results)
        self.attempts += attempts
        assert attempts >= step.get("attempts_at_least", 0), f"only {attempts} attempts"
        if "round_trips" in step:
            expect(trips, step["round_trips"][self.runner.command[-1]], self.stage.traffic.statements[-trips:])

    def each(self, step: Json) -> None:
        for item in step["each"]:
            self.stage.query("alter sequence once restart")
            self.steps(json.loads(json.dumps(step["do"]).replace("$each", item)))

    def at_commits(self, step: Json) -> None:
        self.stage.arm(step)

    def event(self, step: Json) -> None:
        self.stage.cause(step["event"])

    def total(self, step: Json) -> None:
        self.query({"query": "select sum(v) from n", "rows": [[str(step["total"])]]})

    def query(self, step: Json) -> None:
        expect(self.stage.query(step["query"]), step["rows"], step["query"])

    def outcome(self, step: Json) -> None:
        if not self.runner.is_orm:
            check_answer(self.runner.send("outcome", id=step["outcome"] or self.unknown_id), step)

    def health(self, step: Json) -> None:
        def is_right() -> bool:
            seen = self.runner.send("health", deadline=step.get("deadline", 5))["value"]
            wanted: list[Any] = [step["health"], 0, None]
            if step["health"] and self.stage.name == "cluster":
                wanted = [True, 3, self.stage.nodes.index(self.stage.leader()) + 1]
            return [seen["ok"], seen["nodes"], seen["leader"] or None] == wanted

        eventually("health is as expected", is_right)

    def wrong_database(self, step: Json) -> None:
        answer = self.runner.send("connect", url=self.stage.url(database=step["wrong_database"]), size=1)
        check_answer(answer if "error" in answer else self.send_transact([[]], {})[0], step)
        self.connect({})

    def execute(self, step: Json) -> None:
        op = next(iter(step))
        check_answer(self.runner.send(op, sql=step[op], parameters=step.get("parameters", [])), step)

    select = execute

    def copy(self, step: Json) -> None:
        check_answer(self.runner.send("copy", name="people", id=step["copy"], to=step["to"]), step)

    def documents(self, step: Json) -> None:
        request: Json = {"name": "people", "arguments": [], "options": {}, "within": None, **step}
        check_answer(self.runner.send("documents", **request), step)

    def watch(self, step: Json) -> None:
        since = self.position if step["since"] == "last" else step["since"]
        answer = self.runner.send("watch", name=step["watch"], since=since, times=len(step.get("value", [])))
        if "value" in answer:
            self.position, answer["value"] = answer["value"]["position"], answer["value"]["changes"]
        check_answer(answer, step)

    def filters(self, step: Json) -> None:
        suite = json.loads((HERE.parents[1] / step["filters"]).read_text())
        self.documents({"documents": "insert_many", "arguments": [suite["documents"]]})
        options = {"sort": [["_id", 1]], "fields": {"_id": 1}}
        for case in suite["cases"]:
            wanted = [{"_id": key} for key in case["ids"]]
            self.documents({"documents": "find", "arguments": [case["filter"]], "options": options, "value": wanted})
