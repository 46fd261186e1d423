#pragma once

#include <phantomdb/mvcc/staging/overlay.hpp>

namespace phantomdb::mvcc::staging {

namespace {

/// Reads the blocks of one commit. An erased key is a tombstone.
class staged_cursor final : public storage::block_sequence_cursor {
public:
    staged_cursor(overlay const& rows, unmerged_commit const& commit)
        : commit_(commit),
          prefix_(key_of(key_kind::block, commit.id)),
          blocks_(rows.base_cursor(prefix_, blocks_end())) {}

    std::unique_ptr<routed_cursor> copy() const override { return std::make_unique<staged_cursor>(*this); }
    storage::lsn_type lsn() const override {
        return current().mark == 0 ? storage::layered_cursor::tombstone : commit_.lsn;
    }
    std::string_view block_key() const { return blocks_->key(); }

    storage::entry_block block_for(std::string_view target) override {
        blocks_->seek(commit_.block_search_key(target));
        return load();
    }

private:
    storage::entry_block last_block() override {
        blocks_->seek_before(blocks_end());
        return load();
    }
    storage::entry_block next_block() override {
        blocks_->next();
        return load();
    }
    storage::entry_block previous_block() override {
        blocks_->prev();
        return load();
    }

    std::string blocks_end() const { return key_of(key_kind::block, commit_.id + 1); }
    storage::entry_block load() const {
        if (!blocks_->valid() || !blocks_->key().starts_with(prefix_)) return {};
        return storage::entry_block(commit_.stamped(blocks_->value()));
    }

    unmerged_commit const& commit_;
    std::string prefix_;
    storage::routed_cursor_ptr blocks_;
};

}  // namespace

bool unmerged_commit::overlaps(std::string_view from, std::string_view to) const {
    bool has_overlap = false;
    for_each_range(record, [&](std::string_view first, std::string_view end) {
        has_overlap |= from < end && (to.empty() || first < to);
    });
    return has_overlap;
}

bool unmerged_commit::covers(std::string_view key) const {
    bool is_covered = false;
    for_each_range(record,
                   [&](std::string_view first, std::string_view end) { is_covered |= key < end && first <= key; });
    return is_covered;
}

/// The bounds of blocks have `unstamped` where readers see the commit time. All other times in a block are earlier.
std::string unmerged_commit::block_search_key(std::string_view key) const {
    std::string bound(key);
    if (is_keyed_by_time(key)) {
        int const order =
            key.substr(feed_prefix_bytes, sizeof(commit_time)).compare(record.substr(0, sizeof(commit_time)));
        if (order == 0) bound.replace(feed_prefix_bytes, sizeof(commit_time), sizeof(commit_time), '\xff');
        if (order > 0) {
            bound.resize(feed_prefix_bytes);
            ++bound.back();
        }
    }
    return key_of(key_kind::block, id) + bound + '\0';
}

std::string unmerged_commit::stamped(std::string_view block) const {
    std::string bytes(block);
    for (std::string_view rest = block; !rest.empty();) {
        storage::entry_block::entry const item = storage::entry_block::take(rest);
        if (!is_feed_key(item.key)) break;  // A block has the keys of one object.
        if (char const* const place = unstamped_place(item.key, item.value))
            record.copy(bytes.data() + (place - block.data()), sizeof(commit_time));
    }
    return bytes;
}

void overlay::read_commit_records() {
    std::string const prefix = key_of(key_kind::record);
    auto const records = base_cursor(prefix, key_of(key_kind::owner_lock));
    for (records->seek(prefix); records->valid() && records->key().starts_with(prefix); records->next())
        commits_.push_back(
            {load_big_endian<std::uint64_t>(records->key(), id_offset), records->lsn(), std::string(records->value())});
}

std::optional<std::string> overlay::first_block(unmerged_commit const& commit, std::string_view from,
                                                std::string_view to) const {
    if (!commit.overlaps(from, to)) return std::nullopt;
    staged_cursor entries(*this, commit);
    entries.seek(from);
    if (!entries.valid() || (!to.empty() && entries.key() >= to)) return std::nullopt;
    return std::string(entries.block_key());
}

std::size_t overlay::writes_in_first_block(unmerged_commit const& commit, std::string_view from,
                                           std::string_view to) const {
    if (!commit.overlaps(from, to)) return 0;
    storage::entry_block const block = staged_cursor(*this, commit).block_for(from);
    auto const is_counted = [&](storage::entry_block::entry const& item) {
        return item.mark != 0 && item.key >= from && item.key < to;
    };
    return block ? static_cast<std::size_t>(std::ranges::count_if(block.entries(), is_counted)) : 0;
}

std::optional<storage::stored_value> overlay::get(std::string_view key) const {
    std::optional<storage::stored_value> entry;
    get_many({&key, 1}, {&entry, 1});
    return entry;
}

void overlay::get_many(std::span<std::string_view const> keys,
                       std::span<std::optional<storage::stored_value>> out) const {
    base_get(keys, out);
    for (unmerged_commit const& commit : commits_) {
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!commit.covers(keys[i])) continue;
            storage::entry_block const block = staged_cursor(*this, commit).block_for(keys[i]);
            auto entry = block ? block.get(keys[i]) : std::nullopt;
            if (!entry) continue;
            if (entry->lsn == 0) out[i].reset();
            else out[i] = storage::stored_value{entry->value, commit.lsn, std::move(entry->pin)};
        }
    }
}

std::unique_ptr<storage::routed_cursor> overlay::cursor(std::string_view from, std::string_view to) const {
    if (!has_staged_writes(from, to)) return base_cursor(from, to);
    auto layers = std::make_unique<storage::layered_cursor>(from, to);
    for (unmerged_commit const& commit : commits_) {
        if (commit.overlaps(from, to)) layers->add_below(std::make_unique<staged_cursor>(*this, commit));
    }
    layers->add_below(base_cursor(from, to));
    return layers;
}

bool overlay::has_all_here() const { return stored_rows() == nullptr || stored_rows()->has_all_here(); }

bool overlay::is_reachable(std::string_view from, std::string_view to) const {
    return stored_rows() == nullptr || stored_rows()->is_reachable(from, to);
}

bool overlay::is_at_hand(std::string_view key) const {
    return stored_rows() == nullptr || stored_rows()->is_at_hand(key);
}

bool overlay::is_unwritten_since(std::string_view key, storage::lsn_type lsn) const {
    auto const may_have_written = [&](unmerged_commit const& commit) { return commit.lsn > lsn && commit.covers(key); };
    return stored_rows() != nullptr && stored_rows()->is_unwritten_since(key, lsn) &&
           std::ranges::none_of(commits_, may_have_written);
}

bool overlay::has_staged_writes(std::string_view from, std::string_view to) const {
    return std::ranges::any_of(commits_, [&](unmerged_commit const& commit) { return commit.overlaps(from, to); });
}

}  // namespace phantomdb::mvcc::staging
