/// @file fuzz: sessions that read nonsense, for as long as one likes. Nothing a client sends may end the server.
#include "fuzz/sessions/generator.hpp"
#include "fuzz/sessions/hunt.hpp"
#include "fuzz/sessions/play.hpp"

#include <CLI/CLI.hpp>

#include <chrono>
#include <cstdio>
#include <exception>
#include <string>

using namespace phantomdb;

namespace {

struct arguments {
    fuzz::hunt_options options;
    double minutes = 60;
    int reduce_s = 60;
    bool quiet = false, tell = false, here = false;
};

unsigned long long number(std::uint64_t of) { return of; }

void print(std::string const& program, fuzz::failure const& found) {
    std::printf("seed %llu: %s\n  again: %s --start %llu --scripts 1\n%s\nreduced:\n%s\n", number(found.seed),
                found.kind.c_str(), program.c_str(), number(found.seed), found.output.substr(0, 4000).c_str(),
                fuzz::told(found.reduced).c_str());
    std::fflush(stdout);
}

/// 0 nothing ended a process, 1 something did.
int run(std::string const& program, arguments& a) {
    using clock = std::chrono::steady_clock;
    if (a.tell) return std::fputs(fuzz::told(fuzz::script_of(a.options.first_seed)).c_str(), stdout), 0;
    if (a.here) return fuzz::play(fuzz::script_of(a.options.first_seed), [](std::size_t) {}), 0;
    auto const begun = clock::now();
    a.options.deadline =
        begun + std::chrono::duration_cast<clock::duration>(std::chrono::duration<double, std::ratio<60>>(a.minutes));
    a.options.reduce = std::chrono::seconds(a.reduce_s);
    auto const seconds = [&] { return std::chrono::duration<double>(clock::now() - begun).count(); };
    auto const tell = [&](std::FILE* to, fuzz::tally const& all) {
        std::fprintf(to, "%6.0f s  %llu scripts, %llu steps, %llu failures of %llu kinds\n", seconds(),
                     number(all.scripts), number(all.steps), number(all.failures), number(all.kinds));
    };
    auto const all = fuzz::hunt(
        a.options, [&](fuzz::failure const& found) { print(program, found); },
        [&](fuzz::tally const& now) {
            if (!a.quiet) tell(stderr, now);
        });
    tell(stdout, all);
    return all.failures == 0 ? 0 : 1;
}

}  // namespace

int main(int count, char* values[]) {
    CLI::App app(
        "Sends made-up and damaged statements and messages to databases in memory. What ends or stops a process is "
        "printed once "
        "for each kind, with its seed and the shortest script that still does it. Best built with the preset asan.");
    arguments a;
    app.add_option("--minutes", a.minutes, "how long")->capture_default_str();
    app.add_option("--start", a.options.first_seed, "the first seed; a seed gives the same script every time")
        ->capture_default_str();
    app.add_option("--scripts", a.options.scripts, "how many at most");
    app.add_option("--jobs", a.options.jobs, "processes at a time")->capture_default_str()->check(CLI::Range(1, 64));
    app.add_option("--reduce", a.reduce_s, "seconds to spend on shortening the script of a failure")
        ->capture_default_str();
    app.add_flag("--tell", a.tell, "instead: print the script of the first seed");
    app.add_flag("--here", a.here, "instead: play it in this process, for a debugger");
    app.add_flag("--quiet", a.quiet, "no progress on stderr");
    try {
        app.parse(count, values);
    } catch (CLI::ParseError const& e) {
        return app.exit(e) == 0 ? 0 : 2;
    }
    try {
        return run(values[0], a);
    } catch (std::exception const& e) {
        std::fprintf(stderr, "fuzz: %s\n", e.what());
        return 2;
    }
}
