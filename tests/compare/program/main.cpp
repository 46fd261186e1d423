/// @file compare: generated statements on phantomd and on PostgreSQL, whose answers have to agree.
#include "compare/kinds/kinds.hpp"
#include "compare/running/report.hpp"
#include "compare/running/servers.hpp"

#include <CLI/CLI.hpp>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <exception>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

using namespace phantomdb;

namespace {

struct arguments {
    std::uint64_t start = 1;
    std::uint64_t statements = 300'000;
    int round = 400;
    int reduce_s = 60;
    int jobs = 2, groups = 0;
    std::uint64_t most = 20;
    bool quiet = false, alone = false;
    std::vector<std::string> kinds;  ///< empty for all
};

/// What all workers have found so far. Guarded by `guard`.
struct progress {
    std::mutex guard;
    std::uint64_t next_seed = 0, statements = 0, rounds = 0, differences = 0;
    compare::counts_by_kind counts;
    std::string failure;  ///< why a worker had to give up
};

unsigned long long number(std::uint64_t of) { return of; }

/// Plays rounds until enough statements have run.
void work(compare::started_servers const& servers, std::string const& program, arguments const& a, progress& all) {
    compare::twin_databases databases(servers.pair());
    for (;;) {
        std::uint64_t seed = 0;
        {
            std::lock_guard const held(all.guard);
            if (all.statements >= a.statements || all.differences >= a.most || !all.failure.empty()) return;
            seed = all.next_seed++;
        }
        compare::round one(databases, seed);
        auto const found = one.play(a.round, a.kinds);
        std::uint64_t before = 0;
        {
            std::lock_guard const held(all.guard);
            ++all.rounds;
            for (auto const& [name, of] : one.counts()) {
                all.counts[name] += of;
                all.statements += of.statements;
            }
            before = all.statements;
            if (found) ++all.differences;
        }
        if (!found) continue;
        {
            std::lock_guard const held(all.guard);
            std::printf("seed %llu, after %llu statements: %s\n  again: %s --start %llu --statements 1 --round %d\n",
                        number(seed), number(before), found->category.c_str(), program.c_str(), number(seed), a.round);
            std::fflush(stdout);
        }
        auto const reduced = compare::reduce(databases, one.script(), *found, std::chrono::seconds(a.reduce_s));
        std::lock_guard const held(all.guard);
        std::printf("seed %llu, reduced:\n%s\n", number(seed), compare::told(reduced).c_str());
        if (reduced.found.actual.sqlstate == "08006") std::printf("phantomd's log: %s\n", servers.last_words().c_str());
        std::fflush(stdout);
    }
}

/// 0 all agree, 1 differences, 2 a server is gone.
int compare_all(std::string const& program, arguments const& a) {
    using clock = std::chrono::steady_clock;
    auto const begun = clock::now();
    // Each worker has a phantomd of its own: what sessions of other databases define is seen there.
    std::vector<std::unique_ptr<compare::started_servers>> servers;
    for (int i = 0; i < a.jobs; ++i)
        servers.push_back(
            std::make_unique<compare::started_servers>(!a.alone && test::private_postgres::shared(), a.groups));
    if (servers[0]->pair().reference.is_phantomd)
        std::printf("PostgreSQL 15 is not used: phantomd with other plans is the peer\n");
    progress all;
    all.next_seed = a.start;
    std::atomic<int> working = a.jobs;
    std::vector<std::thread> workers;
    for (int i = 0; i < a.jobs; ++i) {
        workers.emplace_back([&, i] {
            try {
                work(*servers[static_cast<std::size_t>(i)], program, a, all);
            } catch (std::exception const& e) {
                std::lock_guard const held(all.guard);
                all.failure = e.what();
            }
            --working;
        });
    }
    auto const seconds = [&] { return std::chrono::duration<double>(clock::now() - begun).count(); };
    for (int ticks = 1; working > 0; ++ticks) {
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
        if (a.quiet || ticks % 20 != 0) continue;
        std::lock_guard const held(all.guard);
        std::fprintf(stderr, "%6.0f s  %llu of %llu statements, %.0f a second, %llu differences\n", seconds(),
                     number(all.statements), number(a.statements), static_cast<double>(all.statements) / seconds(),
                     number(all.differences));
    }
    for (std::thread& worker : workers) worker.join();
    std::printf("%s%llu statements in %llu rounds from seed %llu, %llu differences, %.1f s\n",
                compare::told(all.counts).c_str(), number(all.statements), number(all.rounds), number(a.start),
                number(all.differences), seconds());
    if (!all.failure.empty()) {
        std::printf("gave up: %s\n", all.failure.c_str());
        return 2;
    }
    return all.differences == 0 ? 0 : 1;
}

}  // namespace

int main(int count, char* values[]) {
    CLI::App app(
        "Runs generated statements on phantomd and on a private PostgreSQL 15, and compares rows, command tags, errors "
        "and what is in the tables.");
    arguments a;
    app.add_option("--start", a.start, "the first seed; a seed gives the same statements every time")
        ->capture_default_str();
    app.add_option("--statements", a.statements, "how many, in rounds with new tables each")->capture_default_str();
    app.add_option("--round", a.round, "how many in a round")->capture_default_str()->check(CLI::PositiveNumber);
    app.add_option("--reduce", a.reduce_s, "seconds to spend on shortening the script of a difference")
        ->capture_default_str();
    app.add_option("--most", a.most, "differences after which to stop")->capture_default_str();
    app.add_option("--jobs", a.jobs, "rounds at a time")->capture_default_str()->check(CLI::Range(1, 16));
    app.add_option("--kinds", a.kinds, "only these kinds of statements, separated by commas")->delimiter(',');
    app.add_option("--groups", a.groups, "use three nodes, and hash the tables over so many Raft groups")
        ->check(CLI::Range(2, 16));
    app.add_flag("--alone", a.alone, "without PostgreSQL: the peer is phantomd without indexes");
    app.add_flag("--quiet", a.quiet, "no progress on stderr");
    try {
        app.parse(count, values);
    } catch (CLI::ParseError const& e) {
        return app.exit(e) == 0 ? 0 : 2;
    }
    try {
        std::string program = values[0];
        for (std::string const& name : a.kinds)
            program += " --kinds '" + std::string(compare::kind_named(name).name) + "'";
        return compare_all(program, a);
    } catch (std::exception const& e) {
        std::fprintf(stderr, "compare: %s\n", e.what());
        return 2;
    }
}
