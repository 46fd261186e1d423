"""Tests the C++ client against real servers.

run.py BUILD typed_api [FILTER]    the tests of tests/database, on phantomd and on PostgreSQL
run.py BUILD guides                each typed guide's program, on a directory, both servers, and a cluster that loses its leader
run.py BUILD scenarios [REGEX]     the scenarios that all SDKs share
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / folder) for folder in ("tests/support", "tests/docs", "sdk/conformance")]

import judge  # noqa: E402
import pages  # noqa: E402
import servers  # noqa: E402
from stage import Stage  # noqa: E402

BUILD = pathlib.Path(sys.argv[1]).resolve()
GUIDES = ("typed-queries", "typed-services", "checked-sql", "async")


def url_of(nodes):
    return f"postgresql://postgres@{','.join(f'127.0.0.1:{node.port}' for node in nodes)}/postgres"


def stages(*names):
    for name in names:
        if name == "postgres" and not servers.POSTGRES_15.exists():
            print("skipped: PostgreSQL 15 is not installed")
            continue
        with tempfile.TemporaryDirectory(prefix="phantomdb-client-") as folder, servers.ending_all():
            print(f"== {name}", flush=True)
            yield Stage(name, BUILD / "phantomd", pathlib.Path(folder))


def typed_api(only=""):
    users = [path.stem for path in (ROOT / "tests/database").glob("*.cpp") if re.search("empty_database|order_system", path.read_text())]
    failures = 0
    for stage in stages("server", "postgres"):
        excluded = "~[embedded]" + ("~[phantomdb]" if stage.name == "postgres" else "")
        command = [BUILD / "tests/test_database", "--filenames-as-tags", only or ",".join(f"[#{name}]{excluded}" for name in users)]
        for words in (command, [BUILD / "tests/test_client", "--filenames-as-tags", "[#async_sql]"]):
            failures += subprocess.run(words, env=os.environ | {"PHANTOMDB_TEST_URL": url_of(stage.nodes)}, check=False).returncode != 0
    return failures


def guide_output(guide, location, before_example=lambda number: None):
    """Returns the lines that each example prints. The program waits for a line of input before each."""
    printed = {}
    command, environment = BUILD / "tests" / f"docs_{guide}", os.environ | {"DOCS_LOCATION": location}
    with subprocess.Popen([command], env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as program:
        for line in program.stdout:
            if line.startswith("@@ "):
                lines = printed.setdefault(int(line[3:]), [])
                before_example(len(printed))
                print(file=program.stdin, flush=True)
            else:
                lines.append(line)
    assert program.returncode == 0, f"{guide} ended with {program.returncode} in the example at line {max(printed)}"
    ordered = {block.line for block in pages.blocks(f"docs/guides/{guide}.md") if re.search("order[_ ]by", block.text)}
    return {line: lines if line in ordered else sorted(lines) for line, lines in printed.items()}


def guides():
    with tempfile.TemporaryDirectory() as folder:
        expected = {guide: guide_output(guide, f"{folder}/{guide}") for guide in GUIDES}
    failures = 0
    for stage in stages("server", "postgres", "cluster"):

        def fail_over(number, stage=stage):
            if stage.name == "cluster" and number % 5 == 2:
                stage.heal()
                stage.kill_leader()

        for guide in GUIDES:
            stage.reset()
            printed = guide_output(guide, url_of(stage.nodes), fail_over)
            print(f"{guide}: {len(printed)} examples, {sum(map(len, printed.values()))} lines")
            for line, lines in expected[guide].items():
                if printed[line] != lines:
                    print(f"{guide}.md:{line}: a directory gives {lines}, and this gives {printed[line]}")
                    failures += 1
    return failures


def bulk_round_trips(stage, runner):
    """Typed writes of 10 and of 1,000 objects all take BEGIN, one round trip and COMMIT."""
    stage.reset()
    judge.expect(runner.send("open", url=stage.url()), {"value": None}, "opening")
    for count in (10, 1000):
        for call in ("insert", "save", "upsert"):
            before = stage.traffic.round_trips
            judge.expect(runner.send("objects", call=call, count=count), {"value": count}, call)
            judge.expect(stage.traffic.round_trips - before, 3, f"round trips of {call}")


def typed_writes_apply_once(stage, runner):
    stage.reset()
    judge.expect(runner.send("open", url=stage.url()), {"value": None}, "opening")
    for wire in ("cut before", "cut after"):
        stage.arm({"at_commits": [1], "wire": wire, "then": "kill leader" if stage.name == "cluster" else "restart"})
        judge.expect(runner.send("objects", call="insert", count=5), {"value": 5}, wire)
        stage.heal()
    judge.expect(stage.query("select count(*) from tickets"), [["10"]], "rows")


def scenarios(only=""):
    passed = failures = 0
    for stage in stages("server", "cluster"):
        runner = judge.Runner([str(BUILD / "tests/client_runner"), "cpp"], dict(os.environ), is_orm=False)
        checks = [(each["name"], judge.Play(stage, runner).run, [each]) for each in judge.scenarios(stage.name, "cpp", is_orm=False)]
        checks.append(("typed writes are applied once", typed_writes_apply_once, [stage, runner]))
        if stage.name == "server":
            checks.append(("many objects take three round trips", bulk_round_trips, [stage, runner]))
        for name, check, arguments in checks:
            try:
                if re.search(only, name):
                    check(*arguments)
                    passed += 1
            except AssertionError as error:
                print(f"FAILED {name}: {error}", flush=True)
                failures += 1
        runner.stop()
    print(f"cases: {passed} passed, {failures} failed, 0 skipped")
    return failures


if __name__ == "__main__":
    for variable in [name for name in os.environ if name.startswith("PG")]:
        del os.environ[variable]
    sys.exit(1 if {"typed_api": typed_api, "guides": guides, "scenarios": scenarios}[sys.argv[2]](*sys.argv[3:]) else 0)
