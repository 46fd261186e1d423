/// @file Defines `snapshot_reports`, by which replicas learn which of their past states are still read.
///
/// Each node reports its open snapshots to the root group's leader a few times a second, and gets back those of all.
#pragma once

#include <phantomdb/cluster/groups/messages.hpp>

#include <atomic>
#include <chrono>
#include <list>
#include <map>
#include <mutex>
#include <optional>

namespace phantomdb::cluster {

class group_node;

/// A node owns one. It is thread-safe.
class snapshot_reports {
    struct open_snapshot {
        group_time floor = newest_time;  // While it waits for the oracle, its time is known to be above this.
        group_time time = 0;
        bool is_serializable = false;
        std::vector<std::pair<group_id, storage::lsn_type>> positions;
    };

public:
    /// Keeps the states that one snapshot reads. It is reported from its first use on. Any thread may use it.
    class entry {
    public:
        explicit entry(snapshot_reports& reports) : reports_(reports) {}
        entry(entry const&) = delete;
        entry& operator=(entry const&) = delete;
        ~entry();

        /// Must be called before the oracle is asked.
        void await_time();
        void set_time(group_time time);
        void set_serializable();
        void add_position(group_id group, storage::lsn_type position);

    private:
        open_snapshot& listed();  // The caller holds the mutex.

        snapshot_reports& reports_;
        std::optional<std::list<open_snapshot>::iterator> place_;
    };

    explicit snapshot_reports(group_node& node) : node_(node) {}

    /// Starts the next report if it is due. One thread calls it at a time.
    void tick();
    /// Takes a node's report on the root group's leader. Returns nothing until all nodes have had time to report.
    std::optional<snapshot_needs> merge(node_needs report);
    /// Returns false, on the root group's leader, once no node has a snapshot that reads the group as it was before `time`.
    /// Without `group`, only snapshots that have a time count.
    bool may_read(std::optional<group_id> group, group_time time);

private:
    using milliseconds = std::chrono::milliseconds;

    void report();
    snapshot_needs own_needs();

    group_node& node_;
    milliseconds next_report_{};
    std::atomic<bool> is_reporting_{false};
    std::optional<snapshot_needs> last_needs_;  // Only the one running report uses it.

    std::mutex mutex_;
    std::list<open_snapshot> open_;
    // The root group's leader has these for one epoch.
    std::uint64_t epoch_ = 0;
    milliseconds leads_since_{};
    std::map<raft::node_id, std::pair<milliseconds, snapshot_needs>> heard_;
};

}  // namespace phantomdb::cluster
