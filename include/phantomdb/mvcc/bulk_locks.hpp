/// @file Defines `bulk_locks`, the row locks of a large transaction, in a map that spills.
///
/// The lock table numbers the steps in which an owner takes or strengthens locks, and a savepoint releases all steps
/// from some number on. Releasing them here changes no entry: each step is stored under a serial number that is never
/// reused, and a list of ranges says which serial numbers still count.
///
///     key   →   for each step on that key: u8 mode · varint serial number
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/storage/object_keys.hpp>
#include <phantomdb/storage/spill/spill_space.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include <array>
#include <mutex>
#include <span>
#include <vector>

namespace phantomdb::mvcc {

/// A `lock_owner` owns it. Only the owner's thread changes it, and all calls except `keep_within_budget` hold the mutex
/// of the lock table. Errors are those of `write_tree`.
class bulk_locks {
public:
    struct step {
        lock_mode mode;
        std::size_t number;
        std::uint64_t serial;
    };
    /// The steps on one key, from the weakest mode to the strongest.
    struct step_list {
        std::array<step, 4> items{};
        std::size_t count = 0;

        std::span<step const> all() const { return std::span(items).first(count); }
        bool empty() const { return count == 0; }
        lock_mode mode() const { return items[count - 1].mode; }
    };

    /// Locks on tables, names and intervals stay in the lock table, where `pg_locks` shows them.
    static bool accepts(std::string_view key) {
        return storage::object_of(key) >= 16384 && key.size() <= storage::max_key_bytes;
    }

    explicit bulk_locks(storage::spill_account& account) : account_(account.shared_from_this()) {}

    bool empty() const { return ranges_.empty(); }
    step_list find(std::string_view key) const;
    /// `earlier` is the result of `find`.
    void add(std::string_view key, step_list const& earlier, lock_mode mode, std::size_t number);
    /// Releases the steps from `mark` on, of the `count` that the owner has. Allocates nothing.
    void release_since(std::size_t mark, std::size_t count) noexcept;
    void for_each(function_ref<void(std::string_view, lock_mode)> visit);

    bool has_grown() const { return tree_.has_grown(); }
    /// Writes to the spill file without `table_mutex`, so that other transactions continue to take locks.
    void keep_within_budget(std::mutex& table_mutex);

private:
    /// The steps in [first, end) have their number plus `shift` as their serial number.
    struct live_range {
        std::size_t first, end;
        std::uint64_t shift;
    };

    step_list live_steps(std::string_view value) const;

    std::shared_ptr<storage::spill_account> const account_;
    storage::write_tree tree_;
    std::string least_key_, greatest_key_;
    std::vector<live_range> ranges_;
    std::uint64_t shift_ = 0;
};

}  // namespace phantomdb::mvcc
