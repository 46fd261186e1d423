"""Packs, installs, lints and judges the SDKs.

Prints a line for each check, and writes one of JSON to CACHE/LANGUAGE/results.jsonl.
Ends with 77 if every toolchain that was asked for is missing or too old.
"""

import argparse
import fcntl
import json
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

import servers
import toolchains
from judge import SUITE, Play, Runner, expect, scenarios
from languages import LANGUAGES, SDK, Language, code_block
from stage import Json, Stage

MANUAL = SDK.parent / "docs/guides/sdks.md"
SHOP = (SDK / "samples/shop.expected").read_text()
DDL = re.compile(r"(^|;|BEGIN)\s*(create|alter|drop|comment)\s", re.IGNORECASE)
# Diesel sends this at each start, to any server.
HARMLESS_DDL = "CREATE TABLE IF NOT EXISTS __diesel_schema_migrations"
# With `damaged_rules`, these scenarios have to fail, in these words.
SYMPTOMS = {"the answer to COMMIT is lost": "got [['44']]", "a conflict is repeated": "'sqlstate': '40001'"}
# For the `testing` modules: a wrong program, what it leaves of 100 after two payments of 10, and its correction.
MISTAKES = [
    ("repeats blindly", "[1-7]0", "asks first"),
    ("does not lock", "90", "locks"),
    ("reads outside", "90", "reads inside"),
]
ACCOUNTS = "create table accounts (id int primary key, money int); insert into accounts values (1, 100)"


def damaged_rules() -> str:
    """Without the rule for conflicts, and repeating where it should ask."""
    table = json.loads((SDK / "rules.json").read_text())
    table["rules"] = [rule | {"ask": False} for rule in table["rules"] if rule["name"] != "conflict"]
    return json.dumps(table)


class Suite:
    """All checks of one language."""

    def __init__(self, language: Language, options: argparse.Namespace) -> None:
        self.language, self.options = language, options
        self.results: list[Json] = []

    def check(self, sdk: str, on: str, name: str, action: Callable[[], Json | None], always: bool = False) -> bool:
        title = f"{sdk} {on}: {name}"
        if not always and not re.search(self.options.only, title):
            return False
        started = time.monotonic()
        result: Json = {"sdk": sdk, "on": on, "scenario": name, "passed": True}
        try:
            result |= action() or {}
        except (AssertionError, subprocess.TimeoutExpired) as error:
            result |= {"passed": False, "difference": str(error)}
        result["ms"] = round((time.monotonic() - started) * 1000)
        print(
            f"{'ok' if result['passed'] else 'FAILED':6} {result['ms']:6} ms  {title}  {result.get('difference', '')}"
        )
        self.results.append(result)
        return bool(result["passed"])

    def run(self) -> None:
        name = self.language.name
        self.language.copy_sources()
        if not self.check(name, "package", "is built and installed", self.language.install, always=True):
            return
        self.check(name, "package", "passes its linters", self.language.lint)
        self.check(name, "package", "has the shared rules and the manual's program", self.compare_copies)
        for wrong, left, right in MISTAKES:
            self.check(name, "testing", f"finds a program that {wrong}", partial(self.finds_mistake, wrong, left))
            self.check(name, "testing", f"passes a program that {right}", partial(self.passes, right))
        self.check(name, "testing", "says that there is no phantomd", self.misses_server)
        if name == "javascript":
            self.check(name, "testing", "lets Node end without close()", self.forgets_close)
            self.check(name, "package", "chooses hosts as libpq does and refuses what JSON loses", self.parameters)
        if name == "go":
            self.check(name, "package", "keeps the forms of values and refuses what JSON loses", self.go_tests)
        # The server comes last, as its last check damages the installed package.
        for on in ["postgres", "cluster", "server"] if self.options.postgres else ["cluster", "server"]:
            with tempfile.TemporaryDirectory(prefix="phantomdb-stage-") as folder, servers.ending_all():
                self.run_on(Stage(on, self.options.phantomd.resolve(), Path(folder)))

    def run_on(self, stage: Stage) -> None:
        language = self.language
        for sdk in language.drivers + language.orms:
            runner = self.runner(sdk)
            for scenario in scenarios(stage.name, sdk, runner.is_orm):
                self.check(sdk, stage.name, scenario["name"], partial(Play(stage, runner).run, scenario))
            runner.stop()
        for orm in language.orms:
            story = self.shop_fails_over if stage.name == "cluster" else self.shop
            self.check(orm, stage.name, "the sample", partial(story, stage, orm))
        if stage.name == "server":
            if language.name == "python":
                self.check("python", stage.name, "cursors and Python's own types", partial(self.python_tests, stage))
            for source in ("file", "git"):
                self.check(
                    language.name,
                    stage.name,
                    f"the first program, from {source}",
                    partial(self.first_program, stage, source),
                )
        if stage.name == "server" and not self.options.short:
            self.check(language.name, stage.name, "damaged rules are found out", partial(self.planted_faults, stage))

    def runner(self, sdk: str) -> Runner:
        return Runner([*self.language.runner(), sdk], self.language.environment, sdk in self.language.orms)

    def compare_copies(self) -> None:
        package = SDK / self.language.name
        assert (package / self.language.rules).read_text() == (SDK / "rules.json").read_text(), "copy sdk/rules.json"
        assert (package / self.language.ddl).read_text() == (SDK / "ddl.json").read_text(), "copy sdk/ddl.json"
        for block in ("sql", self.language.name):
            expect(code_block(package / "README.md", block), code_block(MANUAL, block), "README.md")

    def hunt(self, program: str, seeds: int, **variables: str) -> str:
        """What the `testing` module says against a program; empty if it passes."""
        environment = self.language.environment | {"PHANTOMD": str(self.options.phantomd.resolve())} | variables
        runner = Runner([*self.language.runner(), self.language.drivers[0]], environment, is_orm=False)
        runner.patience += 3 * seeds
        try:
            answer = runner.send("hunt", program=program, setup=ACCOUNTS, seeds=seeds)
        finally:
            runner.stop()
        return str(answer["error"]["message"]) if "error" in answer else ""

    def finds_mistake(self, program: str, left: str) -> Json:
        complaint = self.hunt(program, 200)
        pattern = rf"seed (\d+): .*{left} are left.*client \1\.2: .*Replay it: PHANTOMDB_SEED=\1 "
        found = re.match(pattern, complaint, re.DOTALL)
        assert found, complaint or "it passes"
        if program == "repeats blindly":  # the others also depend on timing
            assert "its answer is lost" in complaint, complaint
            again = self.hunt(program, 0, PHANTOMDB_SEED=found[1])
            assert again.startswith(f"seed {found[1]}: "), again or "the replay passes"
        return {"seed": int(found[1])}

    def passes(self, program: str) -> None:
        expect(self.hunt(program, self.options.seeds), "", "complaint")

    def misses_server(self) -> None:
        complaint = self.hunt("locks", 1, PHANTOMD=str(self.language.work / "missing"))
        assert "name it in PHANTOMD" in complaint, complaint

    def forgets_close(self) -> None:
        script = "import { Server } from 'phantomdb/testing'; await Server.start();"
        variables = {"PHANTOMD": str(self.options.phantomd.resolve()), "TMPDIR": str(self.language.work)}
        command, environment = ["node", "--input-type=module", "--eval", script], self.language.environment | variables
        done = subprocess.run(command, cwd=self.language.sdk, env=environment, timeout=90, check=False)
        expect(done.returncode, 0, "exit status")

    def parameters(self) -> None:
        self.language.run("node", "conformance/javascript/dist/parameters.mjs")

    def go_tests(self) -> None:
        self.language.run("go", "test", "-vet=off", ".", cwd=self.language.package)

    def python_tests(self, stage: Stage) -> None:
        stage.reset()
        self.language.run(sys.executable, "conformance/python/collection_tests.py", DATABASE_URL=stage.url())

    def first_program(self, stage: Stage, source: str) -> None:
        stage.reset(code_block(MANUAL, "sql"))
        output = self.language.run(*self.language.first_program(source), DATABASE_URL=stage.url())
        expect(output, code_block(MANUAL, "text"), "output")

    def shop(self, stage: Stage, orm: str) -> None:
        start = partial(self.language.run, *self.language.sample(orm), DATABASE_URL=stage.url())
        stage.reset()
        output = start("migrate", "load", "count", "browse")
        assert any(map(DDL.search, stage.traffic.statements)), "the proxy sees no DDL"
        stage.arm({"at_commits": [20], "wire": "cut before"})
        stage.arm({"at_commits": [30, 31, 32], "wire": "cut after"})
        stage.arm({"at_commits": [50], "wire": "cut after", "then": "end sessions"})
        output += start("sell", "rollback", "migrate")
        stage.heal()
        stage.traffic.statements.clear()
        output += start("migrate", "count")
        expect(output, SHOP, "output")
        expect(
            [sql for sql in stage.traffic.statements if DDL.search(sql) and HARMLESS_DDL not in sql],
            [],
            "DDL of the second start",
        )

    def shop_fails_over(self, stage: Stage, orm: str) -> None:
        stage.reset()
        stage.arm({"at_commits": [50], "wire": "cut after", "then": "kill leader"})
        output = self.language.run(*self.language.sample(orm), "migrate", "sell", "count", DATABASE_URL=stage.url())
        stage.heal()
        _, sold, counted = output.splitlines()
        assert sold in SHOP.splitlines() and counted.endswith(" 100 orders"), output

    def planted_faults(self, stage: Stage) -> None:
        self.language.replace_rules(damaged_rules())
        by_name = {scenario["name"]: scenario for scenario in SUITE["scenarios"]}
        for sdk in self.language.drivers + self.language.orms:
            for name, symptom in SYMPTOMS.items():
                runner, failure = self.runner(sdk), "it passes"
                try:
                    Play(stage, runner).run(by_name[name])
                except AssertionError as error:
                    failure = str(error)
                runner.stop()
                assert symptom in failure, f"{sdk}, {name}: {failure}"


def test_language(options: argparse.Namespace, name: str) -> Counter[str]:
    version = subprocess.check_output([options.phantomd.resolve(), "--version"], text=True).split()[1]
    cache = options.cache.resolve() / name
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="phantomdb-sdk-") as work, (cache / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # All clones share the cache.
        suite = Suite(LANGUAGES[name](Path(work), cache, version), options)
        try:
            suite.run()
        except toolchains.Missing as problem:
            print(f"skipped: {name}: {problem}")
            return Counter(skipped=1)
        finally:
            suite.language.clean()
    (cache / "results.jsonl").write_text("".join(json.dumps(result) + "\n" for result in suite.results))
    return Counter("passed" if result["passed"] else "failed" for result in suite.results)


def main() -> int:
    parser = argparse.ArgumentParser("sdk/test", description=__doc__)
    parser.add_argument("languages", nargs="*", default=list(LANGUAGES), help=f"of {', '.join(LANGUAGES)}; else all")
    parser.add_argument("--phantomd", type=Path, default=SDK.parent / "build/test/phantomd")
    parser.add_argument("--cache", type=Path, default=toolchains.user_cache() / "sdk", help="keeps the dependencies")
    parser.add_argument("--only", default="", metavar="REGEX", help="the checks whose line matches")
    # The wrong programs are all found within these few.
    parser.add_argument("--seeds", type=int, default=5, help="for each correct program under faults")
    parser.add_argument("--short", action="store_true", help="do not rebuild the SDK with damaged rules")
    parser.add_argument("--postgres", action="store_true", help="the samples on a private PostgreSQL, too")
    options = parser.parse_args()
    if unknown := set(options.languages) - LANGUAGES.keys():
        parser.error(f"there is no SDK for {', '.join(unknown)}")
    if not options.phantomd.is_file():
        parser.error(f"{options.phantomd} is not built")
    # All at once: scenarios mostly wait, for elections and deadlines.
    with ProcessPoolExecutor(len(options.languages)) as processes:
        total = sum(processes.map(partial(test_language, options), options.languages), Counter[str]())
    print(f"cases: {total['passed']} passed, {total['failed']} failed, {total['skipped']} skipped")
    return 1 if total["failed"] else 0 if total["passed"] else 77


if __name__ == "__main__":
    sys.exit(main())
