/// @file simulate: groups of nodes with their disks, network and clients under every fault at once, seed after seed.
#include "cluster/balance/balance_command.hpp"
#include "cluster/database_simulation.hpp"
#include "cluster/disk_storage.hpp"

#include <CLI/CLI.hpp>

#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <optional>
#include <string>
#include <string_view>

using namespace phantomdb;

namespace {

struct arguments {
    std::uint64_t start = 1;
    std::uint64_t seeds = 20'000;
    std::string storage = "database";
    bool quiet = false, tell = false;
    bool balance = false;
    std::size_t nodes = 300, shards = 3'000;
};

// What an assertion in the core leaves to be said, by a signal handler.
char again[512];

void say_again(int) {
    for (std::size_t size = std::char_traits<char>::length(again), done = 0; done < size;) {
        ::ssize_t const wrote = ::write(STDOUT_FILENO, again + done, size - done);
        if (wrote <= 0) break;
        done += static_cast<std::size_t>(wrote);
    }
    std::signal(SIGABRT, SIG_DFL);
    std::abort();
}

/// What was met in all runs.
struct totals {
    test::simulation_counts cores;
    test::sight_counts seen;
    std::uint64_t commits = 0, reads = 0;
};

std::optional<std::string> run(std::uint64_t seed, arguments const& a, totals& all) {
    auto const run_cores = [&](auto one) {
        auto violation = one.run();
        all.cores.add(one.counts());
        return violation;
    };
    try {
        if (a.storage == "disk") return run_cores(test::basic_simulation<test::disk_storage<>>(seed));
        if (a.storage == "memory") return run_cores(test::simulation(seed));
        test::database_simulation one(seed);
        if (a.tell) one.tell();
        auto violation = one.run();
        all.seen.add(one.seen());
        all.commits += one.commits();
        all.reads += one.reads();
        return violation;
    } catch (error const& e) {
        return e.message + ": " + e.detail;
    } catch (std::exception const& e) {
        return e.what();
    }
}

void report(std::uint64_t times, std::string_view what) {
    std::printf("%12llu  %.*s%s\n", static_cast<unsigned long long>(times), static_cast<int>(what.size()), what.data(),
                times == 0 ? "  (never reached)" : "");
}
void report(totals const& all, std::string const& storage) {
    if (storage == "database") {
        std::printf("%llu commits, %llu transactions that only read\n", static_cast<unsigned long long>(all.commits),
                    static_cast<unsigned long long>(all.reads));
        for (std::size_t i = 0; i < test::sights; ++i) report(all.seen.times[i], test::sight_texts[i]);
        return;
    }
    test::simulation_counts const& cores = all.cores;
    std::printf(
        "%llu elections, %llu commands acknowledged, %llu reads, %llu crashes, %llu images, %llu changes of members\n",
        static_cast<unsigned long long>(cores.elections), static_cast<unsigned long long>(cores.acknowledged),
        static_cast<unsigned long long>(cores.reads), static_cast<unsigned long long>(cores.crashes),
        static_cast<unsigned long long>(cores.images), static_cast<unsigned long long>(cores.changes));
    for (std::size_t i = 0; i < test::rare_paths; ++i) {
        bool const of_disks = i == static_cast<std::size_t>(test::rare::crash_while_writing) ||
                              i == static_cast<std::size_t>(test::rare::change_lost) ||
                              i == static_cast<std::size_t>(test::rare::change_survived) ||
                              i == static_cast<std::size_t>(test::rare::commit_forgotten) ||
                              i == static_cast<std::size_t>(test::rare::image_ahead_of_log);
        if (cores.rare.times[i] > 0 || !of_disks || storage == "disk") report(cores.rare.times[i], test::rare_texts[i]);
    }
}

/// 0 nothing wrong, 1 a violation.
int simulate(std::string const& program, arguments const& a) {
    using clock = std::chrono::steady_clock;
    auto const begun = clock::now();
    auto shown = begun;
    totals all;
    std::uint64_t failed = 0;
    std::signal(SIGABRT, say_again);
    for (std::uint64_t seed = a.start; seed - a.start < a.seeds; ++seed) {
        std::snprintf(again, sizeof again, "seed %llu: an assertion\n  again: %s --storage %s --start %llu --seeds 1\n",
                      static_cast<unsigned long long>(seed), program.c_str(), a.storage.c_str(),
                      static_cast<unsigned long long>(seed));
        auto const violation = run(seed, a, all);
        if (violation) {
            ++failed;
            std::printf("seed %llu: %s\n  again: %s --storage %s --start %llu --seeds 1\n",
                        static_cast<unsigned long long>(seed), violation->c_str(), program.c_str(), a.storage.c_str(),
                        static_cast<unsigned long long>(seed));
            std::fflush(stdout);
        }
        if (!a.quiet && clock::now() - shown > std::chrono::seconds(1)) {
            shown = clock::now();
            double const seconds = std::chrono::duration<double>(shown - begun).count();
            std::uint64_t const done = seed - a.start + 1;
            std::fprintf(stderr, "%6.0f s  %llu of %llu seeds, %.0f a second, %llu violations\n", seconds,
                         static_cast<unsigned long long>(done), static_cast<unsigned long long>(a.seeds),
                         static_cast<double>(done) / seconds, static_cast<unsigned long long>(failed));
        }
    }
    report(all, a.storage);
    std::printf("%llu seeds from %llu, %llu violations, %.1f s\n", static_cast<unsigned long long>(a.seeds),
                static_cast<unsigned long long>(a.start), static_cast<unsigned long long>(failed),
                std::chrono::duration<double>(clock::now() - begun).count());
    return failed == 0 ? 0 : 1;
}

/// The same for the balancing of shards.
int simulate_balance(arguments const& a) {
    int status = 0;
    for (std::uint64_t seed = a.start; seed - a.start < a.seeds; ++seed)
        status = test::print_balance_events(seed, a.nodes, a.shards) ? status : 1;
    try {
        test::print_cost_model(a.start, a.nodes);
    } catch (std::exception const& violation) {
        std::printf("violation: %s\n", violation.what());
        return 1;
    }
    return status;
}

}  // namespace

int main(int count, char* values[]) {
    CLI::App app(
        "Runs groups of three and five nodes with lost, doubled and late messages, cut links, crashes, losses of "
        "power, "
        "changes of members and images, and checks that nothing is violated and that they recover.");
    arguments a;
    app.add_option("--start", a.start, "the first seed; a seed gives the same run every time")->capture_default_str();
    app.add_option("--seeds", a.seeds, "how many")->capture_default_str()->check(CLI::PositiveNumber);
    app.add_option(
           "--storage", a.storage,
           "database: whole databases, and clients that run transactions; disk: Raft alone, with its logs in files of "
           "simulated disks; memory: the same without disks, fastest")
        ->capture_default_str()
        ->check(CLI::IsMember({"database", "disk", "memory"}));
    auto* const balance = app.add_flag(
        "--balance", a.balance,
        "shards are balanced over nodes that come and go, with 1 seed; then a cost model predicts the capacity");
    app.add_option("--nodes", a.nodes, "at the start")
        ->capture_default_str()
        ->check(CLI::Range(12, 10'000))
        ->needs(balance);
    app.add_option("--shards", a.shards, "the tables grow to about so many")
        ->capture_default_str()
        ->check(CLI::PositiveNumber)
        ->needs(balance);
    app.add_flag("--tell", a.tell, "what happens to databases, on stdout: for one seed");
    app.add_flag("--quiet", a.quiet, "no progress on stderr");
    try {
        app.parse(count, values);
    } catch (CLI::ParseError const& e) {
        return app.exit(e) == 0 ? 0 : 2;
    }
    if (a.balance && app.count("--seeds") == 0) a.seeds = 1;
    return a.balance ? simulate_balance(a) : simulate(values[0], a);
}
