/// @file Defines `fault`, what befalls the nodes and clients of a `world`, and `report`, what came of many runs.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>

namespace phantomdb::testing {

enum class fault : std::uint8_t {
    cut_network,    ///< a node is cut off, one way or both; packets are lost, doubled and late
    lost_answer,    ///< a commit throws 08007, whether or not it was done
    conflict,       ///< a commit throws 40001
    crash,          ///< a node is killed, and starts again
    power_loss,     ///< the same, and its disk loses or tears what was not synced
    full_disk,      ///< a node has no room for its log for a while
    failing_disk,   ///< a write or a sync fails, which ends the node
    pause,          ///< a node stands still for a while
    wrong_clock,    ///< the clock of a node or of a client jumps, by up to an hour either way
    leader_change,  ///< the leader hands over
    lost_region,  ///< all nodes of a region are cut off for seconds, and may lose power; only where there are several regions
};
inline constexpr std::size_t fault_kinds = 11;

/// When `fault::crash` kills the node that runs a step of a saga, or an undo.
enum class step_moment : std::uint8_t {
    before,         ///< the saga is locked, and its function is not called yet
    within,         ///< at one of the function's calls of the database, or after a `sleep`
    before_commit,  ///< the function has returned
    commit_sent,    ///< the commit is on its way to the other nodes, and not known to be durable
    thrown,         ///< the function has thrown, and the failure is not noted yet
};
inline constexpr std::size_t step_moments = 5;

/// Sums over all runs.
struct report {
    std::uint64_t runs = 0;
    std::uint64_t commits = 0;  ///< of clients, with writes, acknowledged
    std::uint64_t clients = 0;
    std::uint64_t clients_that_gave_up = 0;  ///< they ended with an error that faults cause
    std::array<std::uint64_t, fault_kinds> faults{};
    /// By "saga/step" or "saga/step/undo", then by `step_moment`.
    std::map<std::string, std::array<std::uint64_t, step_moments>> kills_in_steps{};
    std::uint64_t commits_without_a_region =
        0;                     ///< of clients and sagas, sent and acknowledged while a region was lost
    std::uint64_t digest = 0;  ///< of all that happened: equal for equal runs, and hardly for others

    std::uint64_t count(fault kind) const { return faults[static_cast<std::size_t>(kind)]; }
};

/// A run has gone wrong. `what()` has the reason, the seed, what happened, and the command that replays it.
class failure : public std::runtime_error {
public:
    failure(std::uint64_t seed, std::string const& text) : std::runtime_error(text), seed_(seed) {}
    /// 0 on a real directory.
    std::uint64_t seed() const { return seed_; }

private:
    std::uint64_t seed_;
};

}  // namespace phantomdb::testing
