/// @file Defines `entry_log`, what a replica stores of its group: entries, votes, and where its log begins.
///
/// Nothing is logged twice: the write batches of a replicated shard are in the entries, and these in the segment files of
/// `storage/local_log.hpp`, with its checksums, its recycling and its rules for torn tails. Here a file's records are not entries
/// but changes, because a follower's entries may be replaced by a later leader's:
///
///     change    archive of: state (term, vote, commit), if it changed
///                           begin (entry id, members, and whether what came before is void), if it moved
///                           entries, in place of all from the index of the first of them on
///
/// One change is one record, so what a `raft::ready` wants stored is there after a crash wholly or not at all. Reading the
/// changes from first to last gives the log. To forget entries that are in a checkpoint, `compact` writes a change with the new
/// beginning and the state, and lets the segments below the change go that holds the first entry kept: what is left then begins
/// somewhere, and is whole if it says where the log begins and has every entry from there on.
///
/// The newest entries are also in memory (entry_cache.hpp). A lagging node gets older ones from the files.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/cluster/entry_cache.hpp>
#include <phantomdb/cluster/raft_archive.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/raft/log_view.hpp>
#include <phantomdb/raft/ready.hpp>
#include <phantomdb/storage/local_log.hpp>

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

namespace detail {

/// Where a log begins: behind this entry.
struct log_beginning {
    raft::entry_id after;
    raft::membership members;  // as of that entry
    bool replaces_all = false;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & after & members & replaces_all;
    }
};

struct log_change {
    std::optional<raft::hard_state> state;
    std::optional<log_beginning> begin;
    std::vector<raft::entry> entries;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & state & begin & entries;
    }
};

}  // namespace detail

/// The stored log of one replica: a `raft::log_view`, and what `raft::raft_core` is started with. Not for concurrent use, other
/// than `sync` beside anything, and `put` beside anything that does not write. Errors leave it as it was before the call.
template <env::environment Environment>
class entry_log {
public:
    /// Opens the log in `directory`, or begins one there. Throws data_corrupted where something that was acknowledged cannot be
    /// read: such a replica must not take part under its id any more, it might vote against what it has promised.
    entry_log(Environment& environment, std::string directory, storage::local_log_options options = {},
              std::uint64_t cache_bytes = std::uint64_t{64} << 20)
        : directory_(std::move(directory)), cache_(cache_bytes) {
        storage::lsn_type first = 0, begin_place = 0;
        bool has_gap = false;
        try {
            log_.emplace(environment, directory_, options, storage::wherever_it_begins,
                         [&](storage::lsn_type lsn, std::string_view bytes) {
                             if (first == 0) first = lsn;
                             auto change = codec::unpack<detail::log_change>(bytes);
                             if (change.state) state_ = *change.state;
                             if (change.begin) {
                                 begin(*change.begin);
                                 begin_place = lsn;
                                 has_gap &= !change.begin->replaces_all;
                             }
                             for (raft::entry& e : change.entries) has_gap |= !cache_.append(std::move(e), lsn);
                         });
        } catch (error const& e) {
            if (e.code == errc::data_corrupted) throw_damaged(e.message);
            throw;
        }
        if (first == 0) begin_at_the_beginning();
        has_gap |= !cache_.cached().empty() && cache_.cached().front().entry.index != first_index();
        if (has_gap || (begin_place == 0 && first > 1)) throw_damaged("Changes are missing from its beginning.");
        if (state_.commit > last_index()) throw_damaged("It ends before what it knows to be committed.");
        if (begin_place != 0) log_->truncate(needed_from(begin_place));
    }

    /// Whether nothing was ever stored: a node that has not been told yet which group it is in.
    bool empty() const { return state_.empty() && last_index() == 0; }

    // ---- raft::log_view ----

    raft::log_index first_index() const { return before_.index + 1; }
    raft::log_index last_index() const { return before_.index + cache_.cached().size(); }
    std::optional<raft::term_number> term(raft::log_index index) const {
        if (index < before_.index || index > last_index()) return std::nullopt;
        return index == before_.index ? before_.term : cache_.at(index).entry.term;
    }
    /// It may read the files, and throw `data_corrupted` or `io_error`.
    std::vector<raft::entry> entries(raft::log_index first, raft::log_index end, std::uint64_t bytes) const {
        std::vector<raft::entry> found;
        if (first < first_index()) return found;
        PHANTOMDB_ASSERT(end <= last_index() + 1 && first <= end);
        raft::log_index last_evicted = 0;
        for (std::uint64_t sum = 0; first + found.size() < end;) {
            entry_cache::slot const& slot = cache_.at(first + found.size());
            sum += slot.bytes;
            if (sum > bytes && !found.empty()) break;
            found.push_back(slot.entry);
            if (slot.is_evicted()) last_evicted = slot.entry.index;
        }
        if (last_evicted == 0) return found;
        log_->look_up(cache_.at(first).place, [&](storage::lsn_type place, std::string_view change) {
            for (raft::entry& e : codec::unpack<detail::log_change>(change).entries) {
                if (e.index >= first && e.index <= last_evicted && cache_.at(e.index).place == place)
                    found[e.index - first].data = std::move(e.data);
            }
            return place < cache_.at(last_evicted).place;
        });
        return found;
    }
    std::uint64_t bytes_of(raft::log_index index) const { return cache_.at(index).bytes; }
    /// What was given to `keep_image` last; null before, and where the log begins behind it by now.
    raft::image_ref image() const {
        return image_ != nullptr && image_->id.index + 1 >= first_index() ? image_ : nullptr;
    }

    // ---- what was stored ----

    raft::hard_state const& state() const { return state_; }
    /// The group as of the entry at `index`, which is committed and not below `first_index() - 1`: what a node is started with
    /// that has applied so far. Linear in the number of entries before it.
    raft::membership members_at(raft::log_index index) const {
        raft::membership members = members_;
        for (raft::log_index i = first_index(); i <= index; ++i) {
            raft::entry const& e = cache_.at(i).entry;
            if (e.kind == raft::entry_kind::command) continue;
            auto const change = raft::decode_membership_change(e.data.view());
            if (!change) throw_damaged("Entry " + std::to_string(e.index) + " is not a membership change.");
            if (auto next = raft::changed(members, *change)) members = std::move(next.members);  // else it was refused
        }
        return members;
    }
    /// Gives the commands in [from, to] that are still here.
    void repeat(raft::log_index from, raft::log_index to, storage::log_reader const& reader) const {
        from = std::max(from, first_index());
        to = std::min(to, last_index());
        while (from <= to) {
            for (raft::entry const& e : entries(from, to + 1, std::uint64_t{4} << 20)) {
                if (e.kind == raft::entry_kind::command && !e.data.empty()) reader(e.index, e.data.view());
                ++from;
            }
        }
    }
    storage::log_statistics statistics() const { return log_->statistics(); }
    /// Reads the files again. From any thread, beside anything.
    void verify(storage::verification const& to) const { log_->verify(to); }
    /// Gives up files that are kept only to be fast; whether there were any.
    bool give_up_spares() { return log_->give_up_spares(); }
    /// As `local_log` says.
    void keep_spares(std::size_t most) { log_->keep_spares(most); }

    // ---- storing ----

    /// A change on its way into the file.
    struct pending_change {
        detail::log_change what;
        storage::lsn_type at = 0;  ///< its place, once it was put
    };

    /// Stores what a `raft::ready` asks for, as one change, in the file; `sync` of what it returns makes it durable. Throws
    /// disk_full and out_of_memory, after which nothing has changed and it may be called again; io_error, after which only
    /// opening the log again helps.
    storage::lsn_type write(std::optional<raft::hard_state> const& state, raft::image_ref const& image,
                            std::span<raft::entry const> entries) {
        pending_change one = change_of(state, image, entries);
        put(one);
        storage::lsn_type const at = one.at;
        take(std::move(one));
        return at;
    }

    /// `write` in three steps, of which the one that waits for the file may go on beside everything that only reads: `put`, by one
    /// thread at a time. In the order of `put`, `take` makes what was put part of what is read.
    static pending_change change_of(std::optional<raft::hard_state> const& state, raft::image_ref const& image,
                                    std::span<raft::entry const> entries) {
        pending_change made;
        made.what.state = state;
        if (image != nullptr) made.what.begin = detail::log_beginning{image->id, image->members, true};
        made.what.entries.assign(entries.begin(), entries.end());
        return made;
    }
    void put(pending_change& one) {
        one.at = log_->append(codec::pack(one.what));
        log_->wait_written(one.at);
    }
    void take(pending_change one) {
        if (one.what.state) state_ = *one.what.state;
        if (one.what.begin) begin(*one.what.begin);
        for (raft::entry& e : one.what.entries) {
            PHANTOMDB_ASSERT(e.index <= last_index() + 1);
            if (e.index >= first_index()) cache_.append(std::move(e), one.at);
        }
    }

    /// Returns once the change, and all before it, would survive a loss of power. Throws disk_full, io_error.
    void sync(storage::lsn_type change) { log_->wait_durable(change); }

    /// Forgets the entries up to `index`, which are committed and whose effects are durable elsewhere.
    void compact(raft::log_index index) {
        if (index < first_index()) return;
        pending_change one = compaction(index);
        put(one);
        sync(one.at);
        release(take_compaction(std::move(one)));
    }

    /// `compact` in steps: what `compaction` gives is put and synced, then taken; nothing else is stored meanwhile. `release` lets
    /// files go, beside anything.
    pending_change compaction(raft::log_index index) const {
        pending_change made;
        made.what.state = state_;
        made.what.begin = detail::log_beginning{{*term(index), index}, members_at(index), false};
        return made;
    }
    storage::lsn_type take_compaction(pending_change one) {
        begin(*one.what.begin);
        return needed_from(one.at);
    }
    void release(storage::lsn_type below) { log_->truncate(below); }

    /// Takes `image` as the one to be sent to peers that need entries which are gone.
    void keep_image(raft::image_ref image) { image_ = std::move(image); }

private:
    /// The first change says that none is missing before it. Its place cannot: where the disk is full, places are given to changes that are
    /// refused then.
    void begin_at_the_beginning() {
        pending_change one;
        one.what.begin.emplace();
        put(one);
        sync(one.at);
    }

    /// The log begins behind an entry from now on.
    void begin(detail::log_beginning const& at) {
        members_ = at.members;
        before_ = at.after;
        cache_.drop_up_to(at.replaces_all ? raft::no_limit : at.after.index);
    }

    storage::lsn_type needed_from(storage::lsn_type begin_place) const {
        return cache_.cached().empty() ? begin_place : std::min(begin_place, cache_.cached().front().place);
    }

    [[noreturn]] void throw_damaged(std::string const& how) const {
        throw error(errc::data_corrupted, "the replicated log in \"" + directory_ + "\" is damaged")
            .with_detail(how)
            .with_hint(
                "This node may have acknowledged entries that it can no longer read, so it must not vote. Remove it "
                "from its cluster, and let it join again with a new id and an empty directory: it gets everything from "
                "its peers.");
    }

    std::string directory_;
    std::optional<storage::local_log<Environment>> log_;
    entry_cache cache_;
    raft::entry_id before_;  // This is the last entry that is gone.
    raft::hard_state state_;
    raft::membership members_;  // as of the entry before the first
    raft::image_ref image_;
};

}  // namespace phantomdb::cluster
