/// @file Defines what testing/untyped_world.hpp declares: the loop over seeds, and the world on a real directory.
#pragma once

#include <phantomdb/testing/simulation/simulated_world.hpp>
#include <phantomdb/testing/untyped_world.hpp>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <cstdlib>
#include <fstream>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

namespace phantomdb::testing {

namespace detail {

inline constexpr std::size_t story_lines = 80;

inline std::optional<std::uint64_t> number_in_variable(char const* name) {
    char const* const found = std::getenv(name);
    std::string_view const text = found != nullptr ? found : "";
    if (text.empty()) return std::nullopt;
    std::uint64_t number = 0;
    auto const read = std::from_chars(text.data(), text.data() + text.size(), number);
    if (read.ec == std::errc{} && read.ptr == text.data() + text.size()) return number;
    throw error(errc::invalid_parameter_value, std::string(name) + " is \"" + found + "\", not a whole number");
}

/// This process's command line, for a shell.
inline std::string own_command() {
    constexpr char const* plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=/.,:";
    std::ifstream words("/proc/self/cmdline");
    std::string command;
    for (std::string word; std::getline(words, word, '\0');) {
        if (!word.empty() && word.find_first_not_of(plain) == word.npos) {
            command += ' ' + word;
            continue;
        }
        command += " '";
        for (char const letter : word) command += letter == '\'' ? std::string("'\\''") : std::string(1, letter);
        command += '\'';
    }
    return command;
}

class directory_world final : public untyped_world {
public:
    directory_world(std::string const& path, referee& judge)
        : directory_(data_directory::open(path)), referee_(judge) {}

    std::shared_ptr<data_directory> directory() override { return directory_; }
    void sleep(std::chrono::milliseconds time) override { std::this_thread::sleep_for(time); }
    std::chrono::system_clock::time_point now() override { return std::chrono::system_clock::now(); }
    std::uint64_t seed() const override { return 0; }
    std::uint64_t random() override {
        std::lock_guard const hold(mutex_);
        return random_();
    }
    void note(std::string_view text) override {
        auto const time = std::chrono::floor<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begun_);
        std::lock_guard const hold(mutex_);
        referee_.tell(static_cast<std::uint64_t>(time.count()), "note:", text);
    }

    void run() override {
        is_running = true;
        auto const works = std::exchange(clients, {});
        check(false);
        {
            std::atomic<std::size_t> left = works.size();
            std::vector<std::jthread> threads;
            for (client const& each : works) threads.emplace_back([&] { live(each), --left; });
            for (; left > 0; sleep(std::chrono::milliseconds(1))) check(false);
        }
        check(false);
        check(true);
        is_running = false;
        if (referee_.has_failed()) throw run_ended();
    }

private:
    void live(client const& self) {
        try {
            self.work();
        } catch (error const& e) {
            std::lock_guard const hold(mutex_);
            if (!referee::comes_of_faults(e)) referee_.fail_by_exception(self.name);
        } catch (...) {
            std::lock_guard const hold(mutex_);
            referee_.fail_by_exception(self.name);
        }
    }
    void check(bool at_the_end) {
        for (invariant const& each : invariants) {
            try {
                if (is_broken_ || each.is_for_the_end != at_the_end || each.holds()) continue;
                std::lock_guard const hold(mutex_);
                referee_.fail('"' + each.name + (at_the_end ? "\" does not hold at the end" : "\" does not hold"));
            } catch (...) {
                std::lock_guard const hold(mutex_);
                referee_.fail_by_exception('"' + each.name + '"');
            }
            is_broken_ = true;
        }
    }

    std::shared_ptr<data_directory> directory_;
    std::chrono::steady_clock::time_point const begun_ = std::chrono::steady_clock::now();
    bool is_broken_ = false;  // an invariant has failed; of the thread that calls `run`
    std::mutex mutex_;        // for the two below
    referee& referee_;
    sim::random_source random_;
};

inline void play_refereed(untyped_world& world, function_ref<void(untyped_world&)> scenario, referee& judge) {
    try {
        scenario(world);
    } catch (...) {
        judge.fail_by_exception("the scenario");
    }
}

}  // namespace detail

report run_simulated(seeds const& which, function_ref<void(untyped_world&)> scenario) {
    auto const replayed = detail::number_in_variable("PHANTOMDB_SEED");
    std::uint64_t const count = replayed ? 1 : detail::number_in_variable("PHANTOMDB_SEEDS").value_or(which.count);
    if (count == 0) throw error(errc::invalid_parameter_value, "a test over no seeds tests nothing");
    if (which.regions.empty() || std::ranges::count(which.regions, 0u) > 0)
        throw error(errc::invalid_parameter_value, "a world needs a region, and each region a node");
    if (which.region_delay.count() < 0 || which.region_delay > std::chrono::seconds(10))
        throw error(errc::invalid_parameter_value, "the delay between regions must be from 0 to 10 s");
    bool const had_failed = which.has_failed && which.has_failed();
    report totals;
    for (; totals.runs < count; ++totals.runs) {
        std::uint64_t const seed = replayed.value_or(which.first + totals.runs);
        referee judge(replayed ? ~std::size_t{0} : detail::story_lines);
        auto const world = std::make_shared<simulated_world>(seed, which, totals, judge);
        detail::play_refereed(*world, scenario, judge);
        world->end();
        if (!had_failed && which.has_failed && which.has_failed()) judge.fail("an assertion has failed");
        if (!judge.has_failed()) continue;
        std::string const number = std::to_string(seed);
        judge.raise(seed, "seed " + number, "Replay it: PHANTOMDB_SEED=" + number + detail::own_command());
    }
    return totals;
}

void run_on_directory(std::string const& directory, function_ref<void(untyped_world&)> scenario) {
    referee judge(detail::story_lines);
    detail::directory_world world(directory, judge);
    detail::play_refereed(world, scenario, judge);
    if (judge.has_failed()) judge.raise(0, "directory \"" + directory + '"', {});
}

}  // namespace phantomdb::testing
