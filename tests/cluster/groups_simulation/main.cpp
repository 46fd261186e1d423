// simulate_groups runs the simulation of Raft groups, seed after seed. docs/internals/testing.md describes it.
#include "cluster/groups_simulation/simulation.hpp"

#include <CLI/CLI.hpp>

#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iomanip>
#include <iostream>

namespace {

namespace groups = phantomdb::test::groups;

struct arguments {
    std::uint64_t start = 1, seeds = 20'000;
    groups::run_options run;
    bool keeps_going = false;
};

/// The signal handler prints this when an assertion fails.
char abort_message[64];

void report_abort(int) {
    if (::write(STDOUT_FILENO, abort_message, std::char_traits<char>::length(abort_message)) < 0) return;
}

/// Stores sync their directories even in memory, so a file system without a disk saves most of the time.
std::string make_folder() {
    std::filesystem::path const memory = "/dev/shm";
    std::filesystem::path const parent =
        ::access(memory.c_str(), W_OK) == 0 ? memory : std::filesystem::temp_directory_path();
    std::string path = parent / "phantomdb-groups-XXXXXX";
    if (::mkdtemp(path.data()) == nullptr) throw std::runtime_error("could not create a folder in " + parent.string());
    return path;
}

/// Returns whether every kind of event has occurred.
bool report_counts(groups::event_counts const& counts) {
    for (std::size_t i = 0; i < counts.size(); ++i)
        std::cout << std::setw(10) << counts[i] << ' ' << groups::event_texts[i] << '\n';
    return std::ranges::count(counts, 0) == 0;
}

int run_seeds(groups::scheduler& tasks, arguments const& chosen, std::string const& folder) {
    constexpr std::uint64_t repeat_every = 100, report_every = 1000, seeds_for_coverage = 200;
    groups::event_counts counts{}, ignored{};
    std::uint64_t failures = 0;
    for (std::uint64_t done = 0; done < chosen.seeds; ++done) {
        std::uint64_t const seed = chosen.start + done;
        std::snprintf(abort_message, sizeof abort_message, "seed %llu: the program aborted\n",
                      static_cast<unsigned long long>(seed));
        if (done > 0 && done % report_every == 0) std::cerr << done << " seeds have run.\n";
        groups::run_result result;
        try {
            result = groups::run_seed(tasks, counts, folder, seed, chosen.run);
            if (seed % repeat_every == 0 &&
                groups::run_seed(tasks, ignored, folder, seed, {.is_only_rebuild = chosen.run.is_only_rebuild})
                        .digest != result.digest)
                result.violation = "a second run of the seed differs";
        } catch (std::exception const& failure) {
            std::cout << "seed " << seed << ": " << failure.what() << '\n';
            return EXIT_FAILURE;
        }
        if (!result.violation) continue;
        std::cout << "seed " << seed << ": " << *result.violation << '\n' << std::flush;
        ++failures;
        if (!chosen.keeps_going) return EXIT_FAILURE;
    }
    bool const is_covered = report_counts(counts) || chosen.seeds < seeds_for_coverage || chosen.run.is_only_rebuild;
    std::cout << chosen.seeds - failures << " of " << chosen.seeds << " seeds hold.\n";
    if (!is_covered) std::cout << "Some kind of event never occurred.\n";
    return failures == 0 && is_covered ? EXIT_SUCCESS : EXIT_FAILURE;
}

}  // namespace

int main(int argc, char** argv) try {
    arguments chosen;
    CLI::App app("Simulates transactions over several Raft groups under faults, and checks their results.");
    app.add_option("--start", chosen.start, "The first seed")->capture_default_str();
    app.add_option("--seeds", chosen.seeds, "The number of seeds")->capture_default_str();
    app.add_flag("--trace", chosen.run.is_traced, "Print what happens");
    app.add_flag("--rebuilds", chosen.run.is_only_rebuild, "Simulate only rebuilds");
    app.add_flag("--keep-going", chosen.keeps_going, "Go on after a seed has failed");
    CLI11_PARSE(app, argc, argv);

    std::signal(SIGABRT, report_abort);
    std::string const folder = make_folder();
    groups::scheduler tasks;
    int const status = run_seeds(tasks, chosen, folder);
    std::filesystem::remove_all(folder);
    std::cout.flush();
    if (tasks.tasks() > 0) std::_Exit(status);  // A fiber that has not ended cannot be destroyed.
    return status;
} catch (std::exception const& failure) {
    std::cerr << "simulate_groups: " << failure.what() << '\n';
    return EXIT_FAILURE;
}
