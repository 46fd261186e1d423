/// @file Defines `untyped_world`, what of a `world` does not depend on a schema; see testing/world.hpp. Compiled in `phantomdb::testing`.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/testing/fault.hpp>

#include <bitset>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {
class data_directory;
}  // namespace phantomdb

namespace phantomdb::testing {

/// Which runs `for_seeds` makes. The variable PHANTOMDB_SEED replaces them by that one; PHANTOMDB_SEEDS replaces `count`.
struct seeds {
    std::uint64_t count = 200;
    std::uint64_t first = 1;
    /// Asked after each run, for assertions that do not throw: `::testing::Test::HasFailure`.
    std::function<bool()> has_failed{};
    /// Of one run, in simulated time. Clients that have not ended by then fail the test.
    std::chrono::milliseconds time_limit = std::chrono::minutes(10);
    /// How many nodes each region has; all of them vote. `{2, 2, 1}` survives the loss of any region.
    std::vector<unsigned> regions{3};
    /// From one region to another, one way; 10 s at most.
    std::chrono::milliseconds region_delay{100};
};

class untyped_world {
public:
    struct client {
        std::string name;
        std::function<void()> work;
    };
    struct invariant {
        std::string name;
        std::function<bool()> holds;
        bool is_for_the_end = false;
    };

    virtual ~untyped_world() = default;

    virtual std::shared_ptr<data_directory> directory() = 0;
    /// Runs `clients` to their end, and empties the list.
    virtual void run() = 0;
    virtual void sleep(std::chrono::milliseconds time) = 0;
    virtual std::chrono::system_clock::time_point now() = 0;
    virtual std::uint64_t random() = 0;
    virtual void note(std::string_view text) = 0;
    virtual std::uint64_t seed() const = 0;

    std::vector<client> clients;
    std::vector<invariant> invariants;
    std::bitset<fault_kinds> faults = std::bitset<fault_kinds>().set();
    bool is_running = false;
};

report run_simulated(seeds const& which, function_ref<void(untyped_world&)> scenario);
void run_on_directory(std::string const& directory, function_ref<void(untyped_world&)> scenario);

}  // namespace phantomdb::testing
