#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/mvcc/staging/merger.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>

#include <thread>

namespace phantomdb::mvcc::staging {

namespace {

constexpr std::size_t slice_bytes = std::size_t{1} << 20;

void add_block(std::string_view block, storage::write_batch& batch) {
    while (!block.empty()) {
        storage::entry_block::entry const item = storage::entry_block::take(block);
        if (item.mark == 0) batch.erase(item.key);
        else batch.put(item.key, item.value);
    }
}

unmerged_commit const* find_commit(overlay const& rows, std::uint64_t id) {
    auto const commit = std::ranges::find(rows.commits(), id, &unmerged_commit::id);
    return commit != rows.commits().end() ? &*commit : nullptr;
}

/// Returns the first transaction from `least` on that has blocks.
std::optional<std::uint64_t> next_with_blocks(overlay const& rows, std::uint64_t least) {
    std::string const from = key_of(key_kind::block, least), to = key_of(key_kind::record);
    auto const blocks = rows.base_cursor(from, to);
    blocks->seek(from);
    if (!blocks->valid() || blocks->key() >= to) return std::nullopt;
    return load_big_endian<std::uint64_t>(blocks->key(), id_offset);
}

storage::write_batch without_blocks(std::uint64_t id) {
    storage::write_batch batch;
    batch.erase_span(key_of(key_kind::block, id), key_of(key_kind::block, id + 1));
    return batch;
}

}  // namespace

storage::write_batch writes_in_part(storage::write_batch const& part) {
    storage::write_batch writes;
    auto const unpack = [&](std::string_view key, std::string_view block) {
        if (storage::object_of(key) == staged_commits_id) add_block(block, writes);
    };
    part.for_each(unpack, [](std::string_view) {}, [](std::string_view, std::string_view) {});
    return writes;
}

/// Unlike a mutex, the lock table grants in arrival order and works on the fibers of a simulation.
class merger::held_lock {
public:
    explicit held_lock(lock_table& locks, std::string const& key = key_of(key_kind::merge_lock),
                       lock_wait wait = lock_wait::block)
        : locks_(locks) {
        try {
            locks.acquire(owner_, key, lock_mode::update, wait);
        } catch (...) {
            locks.release_all(owner_);
            throw;
        }
    }
    held_lock(held_lock const&) = delete;
    held_lock& operator=(held_lock const&) = delete;
    // NOLINTNEXTLINE(bugprone-exception-escape): Waiters have reserved the memory that granting their locks needs.
    ~held_lock() { locks_.release_all(owner_); }

    bool is_held() const { return owner_.locks() != 0; }

private:
    lock_table& locks_;
    lock_owner owner_{0};
};

merger::ticket merger::admit(storage::write_batch const& batch, std::uint64_t epoch) {
    ticket issued = take_ticket();
    if (!is_valid(issued)) {
        held_lock const after_the_record(locks_);
        issued = take_ticket();
    }
    std::unique_ptr<overlay> rows = shard_.newest();
    std::string successor;
    auto const clear_range = [&](std::string_view from, std::string_view to) { merge_range(rows, from, to, epoch); };
    auto const clear_key = [&](std::string_view key, auto...) { clear_range(key, successor.assign(key) += '\0'); };
    batch.for_each(clear_key, clear_key, clear_range);
    for_each_staged_range(batch, clear_range);
    return issued;
}

void merger::merge_range(std::unique_ptr<overlay>& rows, std::string_view from, std::string_view to,
                         std::uint64_t epoch) {
    // Most commits need one block, and should not wait for a whole slice.
    for (std::size_t i = 0, bytes = std::size_t{16} << 10; i < rows->commits().size();) {
        unmerged_commit const& commit = rows->commits()[i++];
        auto const block = rows->first_block(commit, from, to);
        if (!block) continue;
        merge_slice(commit.id, *block, std::exchange(bytes, slice_bytes), epoch);
        rows = shard_.newest();
        i = 0;
    }
}

void merger::commit_record(storage::write_batch const& batch, std::uint64_t epoch, function_ref<void()> commit) {
    constexpr std::size_t most_layers = 8;
    for (auto rows = shard_.newest(); rows->commits().size() >= most_layers; rows = shard_.newest())
        merge_slice(rows->commits().front().id, {}, slice_bytes, epoch);
    for (;;) {
        ticket const issued = admit(batch, epoch);
        held_lock const alone(locks_);
        if (!is_valid(issued)) continue;
        ++generation_;
        struct ending {
            merger& owner;
            ~ending() {
                ++owner.generation_;
                owner.note_work();
            }
        } const at_the_end{*this};
        return commit();
    }
}

/// Merges some blocks from `first_block` on. Without that key it starts at the first, and erases the record after the
/// last. Returns false if there is no record.
bool merger::merge_slice(std::uint64_t id, std::string_view first_block, std::size_t most_bytes, std::uint64_t epoch) {
    held_lock const alone(locks_);
    storage::write_batch batch;
    {
        std::unique_ptr<overlay> const rows = shard_.newest();
        unmerged_commit const* const commit = find_commit(*rows, id);
        if (commit == nullptr) return false;
        std::string const prefix = key_of(key_kind::block, id);
        auto const blocks = rows->base_cursor(prefix, key_of(key_kind::block, id + 1));
        auto const has_block = [&] { return blocks->valid() && blocks->key().starts_with(prefix); };
        blocks->seek(first_block.empty() ? prefix : first_block);
        if (!has_block() && !first_block.empty()) return true;
        if (!has_block()) batch.erase(prefix);  // This gives the batch its role.
        for (; has_block() && batch.bytes().size() < most_bytes && batch.size() < slice_keys_; blocks->next()) {
            batch.erase(blocks->key());
            add_block(commit->stamped(blocks->value()), batch);
        }
        if (!has_block() && first_block.empty()) batch.erase(key_of(key_kind::record, id));
    }
    // Each key may cost a page read while other commits wait, so the size of a slice follows its duration.
    auto const start = shard_.now();
    shard_.commit(std::move(batch), epoch);
    bool const was_slow = shard_.now() - start > std::chrono::milliseconds(40);
    slice_keys_ = std::clamp<std::size_t>(was_slow ? slice_keys_ / 2 : slice_keys_ + slice_keys_ / 4, 1024, 8192);
    return true;
}

/// Returns whether the transaction had ended without a commit record and had blocks.
bool merger::discard(std::uint64_t id, std::uint64_t epoch) {
    held_lock const ended(locks_, key_of(key_kind::owner_lock, id), lock_wait::skip);
    if (!ended.is_held()) return false;
    if (auto const rows = shard_.newest(); find_commit(*rows, id) != nullptr || next_with_blocks(*rows, id) != id)
        return false;
    shard_.commit(without_blocks(id), epoch);
    return true;
}

void merger::finish(std::uint64_t id, std::uint64_t epoch) noexcept {
    env::memory_gauge::exemption const after_the_commit;
    ++finishing_sessions_;
    try {
        for (unsigned slices = 1; !cancellable::is_requested() && merge_slice(id, {}, slice_bytes, epoch); ++slices) {
            if (slices % 16 == 0) shard_.drain();
        }
        discard(id, epoch);
    } catch (std::exception const&) {
        note_work();
    }
    --finishing_sessions_;
}

void merger::await_leader(std::uint64_t id) const noexcept {
    try {
        storage::lsn_type seen = 0;
        for (int idle_polls = 0; idle_polls < 200; std::this_thread::sleep_for(std::chrono::milliseconds(10))) {
            std::unique_ptr<overlay> const rows = shard_.newest();
            if (find_commit(*rows, id) == nullptr || cancellable::is_requested()) return;
            idle_polls = std::exchange(seen, rows->lsn()) == rows->lsn() ? idle_polls + 1 : 0;
        }
    } catch (std::exception const&) {
        return;  // The transaction has committed all the same.
    }
}

bool merger::step(std::uint64_t epoch) {
    if (finishing_sessions_ > 0 || !may_have_work_.exchange(false)) return false;
    try {
        std::unique_ptr<overlay> const rows = shard_.newest();
        auto id = next_with_blocks(*rows, 0);
        if (!id && rows->commits().empty()) return false;
        note_work();
        for (; id; id = next_with_blocks(*rows, *id + 1)) {
            if (find_commit(*rows, *id) == nullptr && discard(*id, epoch)) return true;
        }
        return !rows->commits().empty() && merge_slice(rows->commits().front().id, {}, slice_bytes, epoch);
    } catch (...) {
        note_work();
        throw;
    }
}

}  // namespace phantomdb::mvcc::staging
