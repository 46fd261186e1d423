"""Measures PhantomDB beside what it has to stand comparison with, prints one table, and writes docs/benchmarks/database.md.

    tools/bench                    the database, about ten minutes; writes docs/benchmarks/database.md
    tools/bench storage            the stores below it, about half an hour; writes docs/benchmarks/storage.md
    tools/bench cluster            three nodes beside etcd, and shards, about fifteen minutes; writes docs/benchmarks/cluster.md
    tools/bench analytics          TPC-H, TPC-DS and everyday statements beside PostgreSQL and DuckDB; writes docs/benchmarks/analytics.md
    tools/bench joins              join orders against the best one
    tools/bench typed              constant queries: TPC-H beside its SQL and DuckDB, TPC-C beside SQLite, and the client beside libpq
    tools/bench search             GIN, GiST, BM25 and B-tree plans beside PostgreSQL and Tantivy
    tools/bench large              loads, queries and updates that are much larger than the memory limit
    tools/bench plan               the planner's unit costs; these five have options of their own, see their --help
    tools/bench --quick            one short round, about two minutes; writes nothing
    tools/bench --build FOLDER     builds there rather than in build/release
    tools/bench --earlier PHANTOMD a cluster of another build takes turns, too
    tools/bench --output FILE      writes there rather than into docs

Systems take turns, round by round, and every figure is the median of its rounds. On a machine with other work, run it
as root under `nice -n -15`. PostgreSQL 15 and pgbench are looked for in their usual places; without them their lines say
so. See docs/benchmarks/database.md for what is measured and how.
"""
import argparse
import contextlib
import datetime
import json
import os
import pathlib
import platform
import re
import shutil
import statistics
import subprocess
import sys
import tempfile

import harness

ROOT = pathlib.Path(__file__).resolve().parent.parent
SKIPPED = "not measured"


def say(text):
    print(f"== {text}", file=sys.stderr, flush=True)


def run(command, **options):
    """The output of a command; ends the program with what the command said if it fails."""
    command = [str(part) for part in command]
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **options)
    if done.returncode != 0:
        sys.exit(f"{done.stdout}\ntools/bench: this failed: {' '.join(command)}")
    return done.stdout


# --- the library, against loops and SQLite ----------------------------------------------------------------------------


def build(folder, *targets):
    say(f"building the release preset in {os.path.relpath(folder)}")
    jobs = os.cpu_count() or 1
    run(["cmake", "--preset", "release", "-B", folder], cwd=ROOT)
    run(["cmake", "--build", folder, "-j", jobs, "--target", *targets], cwd=ROOT)


def benchmark(program, scratch, *arguments, environment={}):
    """What Google Benchmark reports of each of its runs."""
    report = pathlib.Path(scratch) / "report.json"
    run([program, f"--benchmark_out={report}", "--benchmark_out_format=json", *arguments],
        env={**os.environ, "PHANTOMDB_BENCHMARK_FOLDER": scratch, **environment})
    ran = json.loads(report.read_text())["benchmarks"]
    for one in ran:
        if one.get("error_occurred"):
            sys.exit(f"tools/bench: {one['name']}: {one['error_message']}")
    return [one for one in ran if one["run_type"] == "iteration"]


def measure_library(folder, rounds, seconds):
    """Nanoseconds a call for each benchmark in benchmarks/: on the clock for what waits for the disk, else of the processor."""
    samples = {}
    with tempfile.TemporaryDirectory(dir=folder) as scratch:  # not where files might live in memory
        for number in range(rounds):
            say(f"embedded, round {number + 1} of {rounds}")
            for one in benchmark(folder / "phantomdb_benchmarks", scratch, f"--benchmark_min_time={seconds}",
                                 "--benchmark_repetitions=3", "--benchmark_enable_random_interleaving=true"):
                clock = "real_time" if one["name"].endswith("/real_time") else "cpu_time"
                samples.setdefault(one["name"], []).append(one[clock])
    return {name: statistics.median(times) for name, times in samples.items()}


# --- the stores -------------------------------------------------------------------------------------------------------

# workload of benchmarks/storage/workloads.cpp, what it is called, and the pairs of engine and rival
STORE_PAIRS = [
    ("get", "/2000000/real_time", "get, 2 M rows", [("btree", "lmdb"), ("btree", "sqlite"), ("lsm", "rocksdb")]),
    ("get", "/2000000/real_time", "hash index get, 2 M rows", [("hash", "lmdb")]),
    ("get_32", "/real_time", "get of 32 keys, 2 M rows", [("btree", "lmdb"), ("hash", "lmdb"), ("lsm", "rocksdb")]),
    ("scan", "/real_time", "scan of 2 M rows", [("btree", "lmdb"), ("lsm", "rocksdb")]),
    ("insert_random", "/iterations:1/real_time", "random insert of 2 M rows",
     [("btree", "lmdb"), ("hash", "lmdb"), ("lsm", "lmdb"), ("lsm", "rocksdb")]),
    ("load_sorted", "/iterations:1/real_time", "sorted bulk load of 2 M rows",
     [("btree", "lmdb"), ("lsm", "rocksdb")]),
]
ENGINES = {"btree": "B+tree", "hash": "hash", "lsm": "LSM", "lmdb": "LMDB", "sqlite": "SQLite", "rocksdb": "RocksDB"}


def measure_stores(folder, rounds, quick):
    """The median time of each workload in nanoseconds, and the counters of what runs once."""
    samples, counters = {}, {}
    program = folder / "phantomdb_storage_benchmarks"
    units = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9}
    with tempfile.TemporaryDirectory(dir=folder) as scratch:
        for number in range(rounds):
            # Each engine in a process of its own, so that none lives in the memory another has left behind.
            for engine in ENGINES:
                say(f"{ENGINES[engine]}, round {number + 1} of {rounds}")
                sizes = "2000000" if quick or engine in ("sqlite", "rocksdb") else "(10000|2000000|10000000)"
                chosen = f"^(get_32|scan|insert_random|load_sorted)<{engine}_engine>|^get<{engine}_engine>/{sizes}/"
                for one in benchmark(program, scratch, f"--benchmark_filter={chosen}", "--benchmark_min_time=0.5"):
                    samples.setdefault(one["name"], []).append(one["real_time"] * units[one["time_unit"]])
            say(f"commits, round {number + 1} of {rounds}")
            for one in benchmark(program, scratch, "--benchmark_filter=^commit<", "--benchmark_min_time=1"):
                samples.setdefault(one["name"], []).append(1e9 / one["items_per_second"])
        say("updates, memory, recovery, waiting")
        updates = "1000000" if quick else "10000000"
        for one in benchmark(program, scratch, "--benchmark_filter=^(updates|scan_of|recovery|reads_beside)",
                             environment={"PHANTOMDB_BENCHMARK_UPDATES": updates}):
            name = one["name"].split("/")[0]
            name = name.replace("engine::", "")
            counters[name] = {**one, "milliseconds": one["real_time"] * units[one["time_unit"]] / 1e6}
    return {name: statistics.median(times) for name, times in samples.items()}, counters


def fill_stores(made, times):
    for workload, ending, what, pairs in STORE_PAIRS:
        for engine, rival in pairs:
            ours, theirs = (times[f"{workload}<{one}_engine>{ending}"] for one in (engine, rival))
            made.add(f"{what}: {ENGINES[engine]}", time_of(ours), f"{ENGINES[rival]} {time_of(theirs)}", theirs / ours)
    for engine in ("btree", "lmdb"):  # LMDB's tells what the machine's memory does to any tree
        largest, smallest = (f"get<{engine}_engine>/{count}/real_time" for count in (10_000_000, 10_000))
        if largest in times:
            made.add(f"get, 10 M rows to 10 k rows: time, {ENGINES[engine]}", time_of(times[largest]),
                     f"10 k {time_of(times[smallest])}", times[largest] / times[smallest])
    commits = {(name.split("<")[1].split("_")[0], name.rsplit(":")[-1] if "threads" in name else "1"): one
               for name, one in times.items() if name.startswith("commit<")}
    for rival, clients in (("sqlite", "1"), ("raw", "1"), ("rocksdb", "1"), ("rocksdb", "32")):
        ours, theirs = commits["shard", clients], commits[rival, clients]
        called = {"raw": "fdatasync", **ENGINES}[rival]
        made.add(f"durable commit, {clients} client{'s' if clients != '1' else ''}", time_of(ours),
                 f"{called} {time_of(theirs)}", theirs / ours)


def endurance(counters, updates):
    lines = [("", "B+tree", "LSM")]

    def row(what, name, *keys, shape="{:.2f}"):
        lines.append((what, *(" / ".join(shape.format(counters[f"{name}<{engine}>"][key]) for key in keys)
                              for engine in ("btree", "lsm"))))

    row(f"bytes written per byte, in {updates:,} updates of {updates // 10:,} rows", "updates",
        "written_per_byte")
    row("file bytes per row byte after those updates", "updates", "used_per_byte")
    row("updates per second, 100 per transaction, not synced", "updates", "items_per_second", shape="{:,.0f}")
    row("memory used in a scan of ten times the cache / allowed, MiB", "scan_of_ten_caches", "used_MiB", "budget_MiB",
        shape="{:.0f}")
    row("recovery of 256 MiB of WAL, ms", "recovery", "milliseconds", shape="{:,.0f}")
    row("get when idle, µs: median / p99", "reads_beside_checkpoints", "alone_median_us", "alone_p99_us")
    row("get during writes and maintenance, µs: median / p99 / maximum", "reads_beside_checkpoints",
        "beside_median_us", "beside_p99_us", "beside_most_us")
    row("checkpoints during that run", "reads_beside_checkpoints", "checkpoints", shape="{:.0f}")
    return aligned(lines)


# --- the server, against PostgreSQL -----------------------------------------------------------------------------------


def postgres_programs():
    """The folder with PostgreSQL 15's programs, or another version's, or None."""
    found = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"),
                   key=lambda path: (path.parts[-3] == "15", float(path.parts[-3])))
    return found[-1].parent if found else None


def measure_server(folder, programs, rounds, seconds, scale):
    """Transactions a second for each (system, protocol, clients)."""
    samples = {}
    with contextlib.ExitStack() as stack:
        # Not below this checkout, whose folders PostgreSQL's user need not be allowed to enter. Only reads are measured.
        scratch = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="phantomdb-bench-")))
        scratch.chmod(0o755)
        # Both have all settings as they come, and are reached by TCP over loopback.
        ours = harness.Phantomd(folder / "phantomd", scratch / "phantomd", fsync=True)
        stack.callback(ours.stop)
        theirs = harness.Postgres(scratch / "postgres", fsync=True, programs=programs, initdb=[])
        stack.callback(theirs.stop)
        ports = {"phantomd": ours.port, "postgres": theirs.port}

        def pgbench(system, *options):
            return run([programs / "pgbench", "-h", "127.0.0.1", "-p", ports[system], "-U", "postgres", *options, "postgres"])

        for system in ports:
            pgbench(system, "-i", "-q", "-s", scale)
        for number in range(rounds):
            say(f"pgbench, round {number + 1} of {rounds}")
            for protocol in ("simple", "prepared"):
                for clients in (1, 8):
                    for system in ports:
                        answer = pgbench(system, "-n", "-S", "-M", protocol, "-c", clients, "-j", 1, "-T", seconds)
                        tps = float(re.search(r"tps = ([0-9.]+)", answer).group(1))
                        samples.setdefault((system, protocol, clients), []).append(tps)
    return {key: statistics.median(values) for key, values in samples.items()}


# --- the compiler -----------------------------------------------------------------------------------------------------

PROGRAM = """#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct person { std::int64_t id; std::string name; int age; std::optional<std::int64_t> boss_id; };
struct purchase { std::int64_t id, person_id; pdb::decimal<12, 2> total; int pieces; };
BOOST_HANA_ADAPT_STRUCT(person, id, name, age, boss_id);
BOOST_HANA_ADAPT_STRUCT(purchase, id, person_id, total, pieces);
using people = pdb::table<"people", person, pdb::primary_key<&person::id>, pdb::index<"by_age", &person::age>>;
using purchases = pdb::table<"purchases", purchase, pdb::primary_key<&purchase::id>,
                             pdb::foreign_key<&purchase::person_id, &person::id>>;
using shop = pdb::schema_of<people, purchases>;
%s
int main() {
    auto db = pdb::open<shop>("shop.phantom");
    db.insert(person{1, "Ada", 36, std::nullopt});
    std::size_t rows = 0;
%s    return rows == 0;
}
"""

# Different in kind, so that none profits from what another has made the compiler do.
QUERIES = [
    ("pdb::from<people> | pdb::where(pdb::col<&person::age> >= \"least\"_arg) | "
     "pdb::select(pdb::col<&person::name>, pdb::col<&person::age>)", '"least"_arg = 18'),
    ("pdb::from<people> | pdb::where(pdb::col<&person::id> == \"id\"_arg)", '"id"_arg = 1'),
    ("pdb::from<purchases> | pdb::join<people>() | pdb::select(pdb::col<&person::name>, pdb::col<&purchase::total>)", ""),
    ("pdb::from<purchases> | pdb::where(pdb::col<&purchase::pieces> > 2) | "
     "pdb::select(pdb::sum(pdb::col<&purchase::total>), pdb::count())", ""),
    ("pdb::from<people> | pdb::order_by(pdb::desc(pdb::col<&person::age>)) | pdb::take(10)", ""),
    ("pdb::from<people> | pdb::group_by(pdb::col<&person::age>) | "
     "pdb::select(pdb::col<&person::age>, pdb::count())", ""),
    ("pdb::from<people> | pdb::left_join<purchases>() | "
     "pdb::select(pdb::col<&person::name>, pdb::col<&purchase::pieces>)", ""),
    ("pdb::from<people> | pdb::where(pdb::is_null(pdb::col<&person::boss_id>)) | pdb::select(pdb::col<&person::id>)", ""),
    ("pdb::from<people> | pdb::select(pdb::col<&person::age>) | pdb::distinct()", ""),
]


def processor_use(arguments, what):
    """Seconds of processor time and MB of memory that g++ takes."""
    compiler = subprocess.Popen(["g++", "-std=c++20", "-O2", *map(str, arguments)],
                                env={**os.environ, "CCACHE_DISABLE": "1"}, stderr=subprocess.DEVNULL)
    _, status, used = os.wait4(compiler.pid, 0)  # with the compiler proper, which g++ waits for
    compiler.returncode = os.waitstatus_to_exitcode(status)
    if compiler.returncode != 0:
        sys.exit(f"tools/bench: {what} does not compile")
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 1024


def measure_compiler(rounds):
    """What it takes to compile a program with 1, 5 and 9 queries, with the header precompiled (as CMake does for those who link the
    library) and without it; and the header itself (0 queries)."""
    samples = {}
    with tempfile.TemporaryDirectory() as scratch:
        include = ROOT / "include"
        header = pathlib.Path(scratch) / "phantomdb" / "phantomdb.hpp"
        header.parent.mkdir()
        shutil.copy(include / "phantomdb" / "precompiled.hpp", header)
        for number in range(rounds):
            say(f"compile times, round {number + 1} of {rounds}")
            made = ["-I", include, "-x", "c++-header", header, "-o", f"{header}.gch"]
            samples.setdefault((0, True), []).append(processor_use(made, "the umbrella header"))
            for count in (0, 1, 5, len(QUERIES)):
                source = pathlib.Path(scratch) / f"with_{count}.cpp"
                constants = "".join(f"constexpr auto query_{i} = {QUERIES[i][0]};\n" for i in range(count))
                calls = "".join(f"    for (auto const& row : db.run<query_{i}>({QUERIES[i][1]})) "
                                "static_cast<void>(row), ++rows;\n" for i in range(count))
                source.write_text(PROGRAM % (constants, calls) if count else "#include <phantomdb/phantomdb.hpp>\n")
                for precompiled in (False, True) if count else (False,):
                    folders = ["-I", scratch, "-I", include] if precompiled else ["-I", include]
                    use = processor_use([*folders, "-c", source, "-o", os.devnull], f"the program with {count} queries")
                    samples.setdefault((count, precompiled), []).append(use)
    return {key: tuple(statistics.median(part) for part in zip(*values)) for key, values in samples.items()}


# --- the table --------------------------------------------------------------------------------------------------------


class table:
    """Lines of: what, ours, theirs and their ratio."""

    def __init__(self):
        self.lines = [("", "PhantomDB", "compared with", "ratio")]

    def add(self, what, ours, theirs, ratio):
        """A comparison; `ratio` is None if the other system was not measured."""
        self.lines.append((what, ours, theirs, SKIPPED if ratio is None else f"{ratio:.2f}"))

    def add_alone(self, what, ours):
        """A figure that is compared with nothing."""
        self.lines.append((what, ours, "", ""))

    def add_seconds(self, what, seconds, megabytes=None):
        self.add_alone(what, f"{seconds:.2f} s" + ("" if megabytes is None else f", {megabytes:.0f} MB"))

    def markdown(self):
        return aligned(self.lines)


def aligned(lines):
    """A table of Markdown; the first line is its head."""
    widths = [max(len(line[i]) for line in lines) for i in range(len(lines[0]))]
    rows = ["| " + " | ".join(cell.ljust(width) for cell, width in zip(line, widths)) + " |" for line in lines]
    rows.insert(1, "|" + "|".join("-" * (width + 2) for width in widths) + "|")
    return "\n".join(rows)


def time_of(nanoseconds):
    for unit, size in (("s", 1e9), ("ms", 1e6), ("µs", 1e3)):
        if nanoseconds >= size:
            return f"{nanoseconds / size:.3g} {unit}"
    return f"{nanoseconds:.3g} ns"


def fill(made, library, server, compiler):
    def pair(what, ours, theirs, label, time_ratio=False):
        a, b = library[ours], library[theirs]
        made.add(what, time_of(a), f"{label} {time_of(b)}", a / b if time_ratio else b / a)

    for skipped in (5, 50):
        pair(f"filter + sum over rows in memory, {skipped} % skipped: time", f"filter_sum_rows/{skipped}",
             f"filter_sum_loop/{skipped}", "loop", time_ratio=True)
    for skipped in (5, 50):
        pair(f"filter + sum over the store, {skipped} % skipped: speed", f"filter_sum_store/{skipped}",
             f"filter_sum_loop/{skipped}", "loop")
    pair("get by key, in memory: speed", "point_get_memory", "point_get_sqlite_memory", "SQLite")
    pair("get by key, on disk: speed", "point_get_disk", "point_get_sqlite_disk", "SQLite")
    pair("durable insert: speed", "durable_insert/real_time", "durable_insert_sqlite/real_time", "SQLite")
    for protocol in ("simple", "prepared"):
        for clients in (1, 8):
            what = f"pgbench -S, {protocol}, {clients} client{'s' if clients > 1 else ''}: speed"
            if server:
                a, b = server["phantomd", protocol, clients], server["postgres", protocol, clients]
                made.add(what, f"{a:,.0f}/s", f"PostgreSQL {b:,.0f}/s", a / b)
            else:
                made.add(what, "", "PostgreSQL", None)

    def compiling(what, key):
        seconds, memory = compiler[key]
        made.add_seconds(f"compiling {what}", seconds, memory)

    compiling("the umbrella header, once per project", (0, True))
    compiling("a program with one query", (1, True))
    for precompiled in (True, False):
        for count in (5, len(QUERIES)) if precompiled else (len(QUERIES),):
            each = (compiler[count, precompiled][0] - compiler[1, precompiled][0]) / (count - 1)
            how = "" if precompiled else ", not precompiled"
            made.add_seconds(f"compiling each further query, of {count}{how}", each, compiler[count, precompiled][1])
    compiling("a program with one query, not precompiled", (1, False))


def current_commit() -> str:
    """Returns the abbreviated ID of the checkout's commit, or "unknown" outside a repository."""
    done = subprocess.run(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT, text=True, capture_output=True)
    return done.stdout.strip() if done.returncode == 0 else "unknown"


def facts(folder, programs, load):
    cpu = next((line.split(":")[1].strip() for line in open("/proc/cpuinfo") if line.startswith("model name")), "unknown")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    system = platform.freedesktop_os_release().get("PRETTY_NAME", "Linux")
    sqlite = run(["pkg-config", "--modversion", "sqlite3"]).strip()
    lines = [f"{cpu}, {os.cpu_count()} cores, {memory:.0f} GiB of memory; {system}, Linux {platform.release()}",
             f"files on {run(['stat', '-f', '-c', '%T', folder]).strip()}",
             f"{run(['g++', '--version']).splitlines()[0]}; SQLite {sqlite}"]
    lines[-1] += f"; {run([programs / 'postgres', '--version']).strip()}" if programs else ""
    lines.append(f"load average at the start: {load:.1f}")
    return lines


PAGE = """# Database benchmarks

This page compares typed queries and the server with a hand-written loop, SQLite and PostgreSQL, and gives compile
times.

Generated by `{command}` on {date}, at commit {commit}.
{medians}

{table}

A *speed* ratio is PhantomDB's speed divided by the other's, so higher is better. For a *time* ratio, lower is better.
Benchmarks that use the disk or the network report wall-clock time, and the others CPU time.

## Machine

{facts}

## Method

- **Filter + sum** reads 100,000 rows of 56 bytes, keeps those whose random quantity reaches a run-time bound, and sums
  another column. *Rows in memory* is `from_rows(rows).run<query>(…)`, and *the store* is `db.run<query>(…)` on an
  embedded database. The loop is `for (auto const& row : rows) if (row.quantity >= least) sum += row.customer;`,
  compiled with the same flags. Its branch is often mispredicted when 50 % of the rows are skipped, and rarely at 5 %.
- **Get by key** reads one of 100,000 rows into a struct, in random key order, each in its own transaction. SQLite uses
  a prepared statement, no mutexes and exclusive access to its file.
- **Durable insert** commits one row per transaction from one client, and syncs it before returning. SQLite uses
  `journal_mode = wal` and `synchronous = full`, with its files in the same folder.
- **pgbench -S** reads by key over loopback TCP with one pgbench thread, after `pgbench -i -s {scale}`. PostgreSQL has
  its default settings.
- **Compiling** is the CPU time and peak memory of `g++ -std=c++20 -O2 -c`. Unless the row says otherwise, the umbrella
  header is precompiled, as it is for targets that link `phantomdb::phantomdb`. Each further query is of a different
  kind.

The code is in `benchmarks/`.
"""


STORAGE_PAGE = """# Storage engine benchmarks

This page compares the B+tree, LSM and hash engines with LMDB, RocksDB and SQLite, below the query layer.

Generated by `{command}` on {date}, at commit {commit}.
{medians}

{table}

All times are wall-clock times. A ratio is PhantomDB's speed divided by the other's, so higher is better, except in the
row marked *time*. Debian builds RocksDB with assertions enabled, which makes it slower than an upstream release build.

## Amplification, memory, recovery and read latency

{endurance}

## Machine

{facts}

## Method

- **Gets, scans, inserts and loads** use 8-byte keys, 100-byte values and one calling thread. Writes go in batches of
  1,000 rows and are not synced. An insert or load ends when all data is in files. The 2 GiB caches hold all data. The
  LSM store and RocksDB compact on background threads, and LMDB loads sorted rows with `MDB_APPEND`.
- **Hash** keys are prefixed with an index ID and the key's XXH64, as in a hash index. The time includes computing that
  prefix.
- **Durable commits** write one row and sync it before returning. PhantomDB runs with its WAL, B+tree, MVCC and
  background checkpoints. SQLite uses `journal_mode = wal` and `synchronous = full`, and RocksDB uses `sync`.
  *fdatasync* overwrites 4 KiB of a file and syncs it, which shows the disk's limit.
- **Updates, recovery and read latency** also use the whole transactional store, with default settings. *Maintenance*
  means checkpoints and compaction.
- **Scan memory** is the growth of the process, with a 32 MiB cache and a 16 MiB write buffer.

The code is in `benchmarks/storage` and `benchmarks/suite.py`.
"""


CLUSTER_PAGE = """# Cluster benchmarks

This page gives the write throughput and failover time of a three-node cluster with one Raft group, and compares it with
etcd. [Write scaling](scaling.md) measures clusters with several groups.

Generated by `{command}` on {date}, at commit {commit}.
{medians}

{table}

A higher ratio is better. Writes on a follower are slower than on the leader, because the session calls the leader for
its locks and its commit, and waits until its own node has applied the result.

## Machine

{facts}

## Method

The three nodes run on one machine over loopback, with default settings. Each has its own files, and syncs them before
it acknowledges a write.

- **Writes** upsert a 100-byte value under one of a million keys. The tables start empty, in the run with one client.
  `pgbench -M prepared` drives phantomd's leader. etcd's own Go client drives etcd (`benchmarks/cluster/etcd_load`),
  with one request at a time per client. *Standalone* is one phantomd outside any cluster. Sessions *on a follower* use
  `phantomdb.on_follower = serve`.
- **Leader killed** is the time from `kill -9` of the leader to the end of the first write that started after it. The
  client tries the nodes in turn.
- **A new node** uses `--join` on a cluster with {megabytes} MB of rows, and is timed until it votes and has all data.
- **Core** runs three Raft cores in one thread, without disk or network, and counts messages processed per second. The
  numbers in the name are the commands per batch and the bytes per command (`benchmarks/raft_core.cpp`).

The code is in `benchmarks/cluster` and `benchmarks/suite.py`.
{shards}"""

SHARDS_SECTION = """
## Shards

{table}

For rates, a higher ratio is better. For times, and for transfers compared with those *in one shard*, the ratio is one
of times, so lower is better.

- **With shards**, the same table has three [shards](../operations/shards.md) with three replicas each. The *earlier
  build* is the program that `--earlier` names.
- **Transfers** update two of 300,000 rows in one transaction on the leader, with pipelined prepared statements
  (`benchmarks/cluster/transfers.cpp`). With one copy, each node stores one shard. The two PostgreSQL 15 servers have no
  replicas and use two-phase commit: either *in turn* without a coordinator log, as drivers and ORMs do, or both *at
  once*, with the decision synced between the phases.
- **Amid splits, moves and drains** is the latency of transfers from 4 clients, with one copy, over three rounds.
- **Grouped sum** aggregates 3 million rows, with one shard on each node. It is compared with the slowest shard alone,
  and with fetching all rows to one node. Three equal shards need three cores to run in parallel, so the best possible
  ratio on two cores is 1.5. For *a half and two quarters*, the node with the half has one core, and the others share
  the second.
"""


def measure_shards(folder, programs, made, rounds, quick):
    import shard_commits
    import shard_queries

    with tempfile.TemporaryDirectory(dir="/var/tmp") as scratch:  # on a disk, and where the user postgres gets in
        scratch = pathlib.Path(scratch)
        scratch.chmod(0o755)
        figures = shard_commits.measure(folder, programs, scratch, rounds, say)
        figures += shard_queries.measure(folder / "phantomd", scratch, rounds, 300_000 if quick else 3_000_000, say)
    for one in figures:
        made.add(one.what, one.ours, one.theirs, one.ratio)


def measure_cluster(folder, made, quick, earlier):
    sys.path.insert(0, str(ROOT / "benchmarks/cluster"))
    import measure

    programs = postgres_programs()
    pgbench = shutil.which("pgbench") or (programs and programs / "pgbench")
    if not pgbench or not programs:
        sys.exit("tools/bench: PostgreSQL 15 and its pgbench are needed")
    rounds, seconds, kills, rows = (1, 1, 3, 50_000) if quick else (21, 1, 20, 200_000)
    loader = measure.build_etcd_load(folder)
    with tempfile.TemporaryDirectory(dir=folder) as scratch:  # not where files might live in memory
        scratch = pathlib.Path(scratch)
        for name in ("writes", "failover", "joining"):
            (scratch / name).mkdir()
        writes = measure.measure_writes(folder / "phantomd", pgbench, loader, scratch / "writes", rounds, seconds, say, earlier)
        took = measure.measure_failover(folder / "phantomd", scratch / "failover", kills, say)
        rate = measure.measure_catching_up(folder / "phantomd", scratch / "joining", rows, say)
        core = benchmark(folder / "phantomdb_benchmarks", str(scratch), "--benchmark_filter=raft")
    for clients in measure.CLIENTS:
        many = f"{clients} client{'s' if clients > 1 else ''}"
        ours = writes["cluster", clients]
        if ("etcd", clients) in writes:
            theirs = writes["etcd", clients]
            made.add(f"writes, {many}", f"{ours[0]:,.0f}/s, {ours[1]:.2f} ms", f"etcd {theirs[0]:,.0f}/s, {theirs[1]:.2f} ms",
                     ours[0] / theirs[0])
        else:
            made.add(f"writes, {many}", f"{ours[0]:,.0f}/s, {ours[1]:.2f} ms", "etcd", None)
    sharded = table()
    for system, name in (("cluster", "no shards"), ("earlier", "earlier build"), ("etcd", "etcd")):
        for clients in measure.CLIENTS:
            if (system, clients) in writes:
                ours, theirs = writes["shards", clients][0], writes[system, clients][0]
                sharded.add(f"writes with shards, {clients} client{'s' if clients > 1 else ''}", f"{ours:,.0f}/s",
                            f"{name} {theirs:,.0f}/s", ours / theirs)
    for clients in measure.CLIENTS:
        ours, alone = writes["cluster", clients], writes["alone", clients]
        made.add(f"writes, cluster against standalone, {clients} client{'s' if clients > 1 else ''}",
                 f"{ours[0]:,.0f}/s", f"standalone {alone[0]:,.0f}/s", ours[0] / alone[0])
    for clients in measure.CLIENTS:
        ours, led = writes["follower", clients], writes["cluster", clients]
        made.add(f"writes on a follower against the leader, {clients} client{'s' if clients > 1 else ''}",
                 f"{ours[0]:,.0f}/s, {ours[1]:.2f} ms", f"leader {led[0]:,.0f}/s", ours[0] / led[0])
    measure_shards(folder, programs, sharded, rounds, quick)
    made.add_seconds(f"leader killed to next write: median of {kills}", statistics.median(took))
    made.add_seconds(f"leader killed to next write: worst of {kills}", max(took))
    made.add_alone("a new node catches up", f"{rate:.0f} MB/s")
    for one in core:
        if "items_per_second" in one:
            made.add_alone(f"core: {one['name']}", f"{one['items_per_second']:,.0f}/s")
    return rounds, {"megabytes": rows * 1004 // 1_000_000, "shards": SHARDS_SECTION.format(table=sharded.markdown())}


def main():
    if sys.argv[1:2] in (["analytics"], ["joins"], ["plan"], ["typed"], ["search"], ["large"]):
        from analytics import command

        sys.exit(command.main(sys.argv[1:], build))
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("what", nargs="?", choices=["database", "storage", "cluster"], default="database")
    options.add_argument("--quick", action="store_true")
    options.add_argument("--build", type=pathlib.Path, default=ROOT / "build/release")
    options.add_argument("--output", type=pathlib.Path)
    options.add_argument("--earlier", type=pathlib.Path)
    chosen = options.parse_args()
    folder = chosen.build.resolve()
    made = table()
    if chosen.what == "storage":
        build(folder, "phantomdb_storage_benchmarks")
        load = os.getloadavg()[0]
        rounds = 1 if chosen.quick else 3
        times, counters = measure_stores(folder, rounds, chosen.quick)
        fill_stores(made, times)
        longer = endurance(counters, 1_000_000 if chosen.quick else 10_000_000)
        print(made.markdown(), longer, sep="\n\n")
        page, values, programs = STORAGE_PAGE, {"endurance": longer}, None
    elif chosen.what == "cluster":
        build(folder, "phantomd", "phantomdb_benchmarks", "transfers")
        load = os.getloadavg()[0]
        rounds, values = measure_cluster(folder, made, chosen.quick, chosen.earlier)
        print(made.markdown(), values["shards"], sep="\n")
        page, programs = CLUSTER_PAGE, None
    else:
        rounds, seconds, pgbench_seconds, scale = (1, 0.1, 1, 1) if chosen.quick else (5, 0.5, 4, 10)
        programs = postgres_programs()
        if programs and not (programs / "pgbench").exists():
            programs = None
        build(folder, "phantomd", "phantomdb_benchmarks")
        load = os.getloadavg()[0]
        library = measure_library(folder, rounds, seconds)
        server = measure_server(folder, programs, rounds, pgbench_seconds, scale) if programs else None
        compiler = measure_compiler(1 if chosen.quick else 3)
        fill(made, library, server, compiler)
        print(made.markdown())
        page, values = PAGE, {"scale": scale}
    output = chosen.output or (None if chosen.quick else ROOT / "docs" / "benchmarks" / f"{chosen.what}.md")
    if output:
        command = "tools/bench" + ("" if chosen.what == "database" else f" {chosen.what}") + (" --quick" if chosen.quick else "")
        command += f" --earlier {chosen.earlier.name}" if chosen.earlier else ""
        medians = (f"Each figure is the median of {rounds} rounds, which alternate between the systems." if rounds > 1 else
                   "Each figure was measured only once, so it is approximate.")
        output.write_text(page.format(date=datetime.date.today(), commit=current_commit(), command=command, medians=medians,
                                      table=made.markdown(), **values,
                                      facts="\n".join(f"- {line}" for line in facts(folder, programs, load))))


if __name__ == "__main__":
    main()
