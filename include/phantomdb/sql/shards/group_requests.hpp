/// @file Defines what nodes ask each other about Raft groups, apart from transactions. Private to the library.
///
/// The questions travel like those of sql/shards/node_questions.hpp, but a node answers them before it serves clients.
#pragma once

#include <phantomdb/cluster/groups/replica_report.hpp>
#include <phantomdb/sql/instance.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// What somebody wants of the `group_placer`.
struct placement_demand {
    std::uint32_t groups = 0;           ///< With the goal `groups = auto`, there should be at least so many.
    std::set<std::string> regions{};    ///< Each of these should have a group.
    std::set<raft::node_id> leaving{};  ///< The nodes with these numbers should have no replicas, whatever that costs.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & groups & regions & leaving;
    }
};

/// Keeps the demands that this node has heard lately. A demand lasts for a few seconds, so whoever waits for it repeats it.
/// It is thread-safe.
class group_requests {
public:
    static bool recognizes(std::string_view question);
    std::string answer(std::string_view question, std::vector<cluster::replica_report> const& replicas);

    void add(placement_demand const& demand);
    /// Returns all that still hold. The number of groups is returned only once.
    placement_demand take();

private:
    using clock = std::chrono::steady_clock;

    std::mutex mutex_;
    std::uint32_t groups_ = 0;
    std::map<std::string, clock::time_point> regions_;
    std::map<raft::node_id, clock::time_point> leaving_;
};

/// The reports of the nodes that have answered, by node.
using replica_reports = std::map<raft::node_id, std::vector<cluster::replica_report>>;

/// Asks the nodes that are reachable. It waits for at most a second. `with_logs` fills in `replica_report::log`, and
/// leaves out the nodes of earlier releases.
replica_reports gather_replica_reports(instance::shared_state& node, bool with_logs = false);
/// Returns null unless the group's leader in the latest reported term has answered.
cluster::replica_report const* leader_report(replica_reports const& reports, cluster::group_id group);

/// Tells the root group's leader. The message may get lost.
void send_placement_demand(instance::shared_state& node, placement_demand const& demand);

}  // namespace phantomdb::sql
