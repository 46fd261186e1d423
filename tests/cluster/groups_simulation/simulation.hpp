/// @file Declares `run_seed`, one run of the simulation of Raft groups. docs/internals/testing.md describes it.
#pragma once

#include "cluster/groups_simulation/coverage.hpp"
#include "cluster/groups_simulation/scheduler.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace phantomdb::test::groups {

struct run_options {
    bool is_traced = false;
    bool is_only_rebuild = false;  ///< The run goes straight to a rebuild under faults.
};

struct run_result {
    std::optional<std::string> violation;
    std::uint64_t digest = 0;  ///< Two runs of one seed have the same one.
};

/// Adds what the run reaches to `counts`. It keeps a few small files in `folder`. It throws if tasks cannot be ended,
/// and `tasks` must then not be destroyed.
run_result run_seed(scheduler& tasks, event_counts& counts, std::string const& folder, std::uint64_t seed,
                    run_options options);

}  // namespace phantomdb::test::groups
