/// @file Defines how PREPARE TRANSACTION works in several Raft groups.
///
/// 1. PREPARE TRANSACTION is a two-phase commit whose outcome stores a held transaction (mvcc/held_records.hpp) in each
///    participant. Readers do not wait for these. Each has its group's locks, and the root's has all the writes.
/// 2. COMMIT PREPARED repeats the writes in an ordinary transaction, which also erases the records in all groups.
///    ROLLBACK PREPARED only erases them. The held locks keep the shards in place, so neither locks any shard.
/// 3. The leader that commits such an erasure releases the locks.
///
///     8 · u32 shard (1) · 5 · name     `prepared_groups`, in the root group
///
/// A prepared transaction locks its label's key in the root group, which keeps its name unique. Whoever writes or erases
/// the records locks the key of the content.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// Lists the participants other than the root.
struct prepared_groups {
    /// The records there have this unique name, because the client may use its name again before they are erased.
    std::string name;
    std::vector<group_id> groups;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & name & groups;
    }
};

inline std::string prepared_groups_key(std::string_view name) { return mvcc::detail::held_key(5, name); }

/// Follows what one commit does to the prepared transactions of clients. A group's leader uses it on one thread.
class prepared_changes {
public:
    /// If `batch` is the outcome of a PREPARE TRANSACTION, this replaces its writes by the records that hold them.
    /// `held_name` then names the two-phase commit, whose locks and reads the records take over.
    prepared_changes(mvcc::local_shard& shard, storage::write_batch& batch, std::string_view held_name = {});

    /// Takes or releases the locks, after the batch has committed.
    void apply() const;

private:
    void hold_writes(storage::write_batch& batch, std::string_view held_name);

    mvcc::local_shard& shard_;
    std::optional<mvcc::held_label> label_;
    mvcc::held_content content_;
    std::vector<std::string> finished_;
};

}  // namespace phantomdb::cluster
