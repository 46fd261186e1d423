/// @file Defines `sequence_blocks`, the values of sequences that a node has taken ahead of need.
///
/// With several Raft groups, an insert must not call the root group's leader for each value. A node takes values one
/// at a time while it uses a sequence rarely, so they rise across nodes. It takes growing blocks while it uses the
/// sequence often, which has the effect of PostgreSQL's CACHE. The blocks are leases (`sequence_states::lease`).
#pragma once

#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/table/leader_questions.hpp>
#include <phantomdb/table/sequences.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>

namespace phantomdb::exec {

/// A node has one, which all of its links share. It is thread-safe. The members throw what the link throws.
class sequence_blocks final : public mvcc::link_attachment {
public:
    std::int64_t next(mvcc::leader_link& link, schema::sequence_descriptor const& sequence) {
        auto const now = std::chrono::steady_clock::now();
        std::unique_lock hold(mutex_);
        if (now - swept_at_ > lifetime) forget_unused(now);
        usage& known = sequences_[sequence.id];
        known.used_at = now;
        if (now - known.period_start > lifetime) {
            known.taken_before = std::exchange(known.taken, 0);
            known.period_start = now;
        }
        std::int64_t const rate = std::max(++known.taken, known.taken_before);
        if (known.block.count > 0 && known.is_valid(sequence, now)) return take(known.block);

        std::uint64_t const changes = changes_;
        hold.unlock();
        std::int64_t const most = rate <= taken_singly ? 1 : std::min(rate / 2, largest_block);
        auto block = codec::unpack<number_block>(ask_leader(link, take_numbers{{sequence}, most}));
        std::int64_t const value = take(block);
        hold.lock();
        if (usage& current = sequences_[sequence.id]; changes == changes_) {
            current.block = block;
            current.fetched_at = now;
        }
        return value;
    }

    /// Returns the unused values to the leader. It must be called before a sequence is set, restarted or read.
    void give_back(mvcc::leader_link& link, schema::object_id sequence) {
        std::unique_lock hold(mutex_);
        ++changes_;
        auto const known = sequences_.find(sequence);
        if (known == sequences_.end() || known->second.block.count == 0) return;
        number_block const unused = std::exchange(known->second.block, {});
        hold.unlock();
        ask_leader(link, return_numbers{sequence, unused});
    }

private:
    using moment = std::chrono::steady_clock::time_point;
    static constexpr auto lifetime = sequence_states::lease_duration;
    static constexpr std::int64_t taken_singly = 32, largest_block = 65536;

    struct usage {
        number_block block;
        moment fetched_at, used_at, period_start;
        std::int64_t taken = 0, taken_before = 0;  ///< These count the values of this period and of the last one.

        bool is_valid(schema::sequence_descriptor const& sequence, moment now) const {
            return now - fetched_at <= lifetime && block.step == sequence.increment &&
                   block.first >= sequence.minimum && block.first <= sequence.maximum;
        }
    };

    static std::int64_t take(number_block& block) {
        std::int64_t const value = block.first;
        if (--block.count > 0) block.first += block.step;
        return value;
    }
    void forget_unused(moment now) {
        swept_at_ = now;
        std::erase_if(sequences_, [&](auto const& entry) { return now - entry.second.used_at > 2 * lifetime; });
    }

    std::mutex mutex_;
    std::map<schema::object_id, usage> sequences_;
    std::uint64_t changes_ = 0;
    moment swept_at_;
};

}  // namespace phantomdb::exec
