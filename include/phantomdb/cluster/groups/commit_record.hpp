/// @file Defines `commit_record`, which each participant stores of a commit in several Raft groups.
///
///     u8 state · u64 time · u32 for each participant
///
/// Numbers are big-endian. The log writes the time of a prepared record (timed_log.hpp), so it has a fixed place.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

enum class commit_state : char { absent = 0, prepared = 'p', committed = 'c', aborted = 'a' };

struct commit_record {
    static constexpr std::size_t time_offset = 1;
    /// A reply has this time with the state `aborted` if the refusal may have replaced an expired record. It is never
    /// stored, and earlier releases ignore it. A rebuilt group replies with the end of its gap instead, because its
    /// refusal proves only the abort of a commit that began later.
    static constexpr group_time after_expiry = newest_time;

    commit_state state = commit_state::absent;
    group_time time = 0;  ///< This is the group's time when it prepared, or else the commit time.
    std::vector<group_id> participants;

    std::string bytes() const {
        std::string result = static_cast<char>(state) + big_endian(time);
        for (group_id const group : participants) mvcc::append_big_endian(result, group);
        return result;
    }
    /// Throws `data_corrupted`.
    static commit_record from_bytes(std::string_view bytes) {
        commit_record record;
        record.time = mvcc::load_big_endian<group_time>(bytes, time_offset);
        record.state = static_cast<commit_state>(bytes.front());
        for (std::size_t offset = time_offset + sizeof(group_time); offset < bytes.size(); offset += sizeof(group_id))
            record.participants.push_back(mvcc::load_big_endian<group_id>(bytes, offset));
        return record;
    }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & state & time & participants;
    }
};

}  // namespace phantomdb::cluster
