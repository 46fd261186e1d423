/// @file Defines how deltas are folded into blocks.
///
/// 1. The packer locks the index against other packers, and the table against DDL. It does not wait for either lock.
/// 2. It reads some deltas, rewrites the blocks that they belong to, and erases them.
/// 3. Exactly those deltas are validated at its commit. If a writer has changed one, the packer fails, and the writer does not.
/// 4. Its commit has a notice, which exempts it from the validation of other transactions (mvcc/commit_queue.hpp).
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/schema/table_descriptor.hpp>
#include <phantomdb/table/postings/key_format.hpp>
#include <phantomdb/table/postings/seekable_scan.hpp>
#include <phantomdb/table/sql_transaction.hpp>

namespace phantomdb::postings {

/// Writers are slowed down while an index has this many deltas.
inline constexpr std::uint64_t backlog_limit = 1'000'000;

/// Estimates how many deltas an index has.
inline std::uint64_t backlog_of(exec::sql_view const& view, schema::object_id index) {
    return view.estimate(store_key(index, section::deltas), store_key(index, section::blocks));
}

/// Every query scans the inbox of a vector index, so one of its entries counts as this many deltas.
inline constexpr std::uint64_t inbox_entry_weight = 64;

inline std::uint64_t backlog_weight(schema::index_descriptor const& index) {
    return index.is_vector() && !index.keys.back().operator_class.starts_with("sparsevec") ? inbox_entry_weight : 1;
}

/// Pauses a writer while the packer is far behind. A hash of `key` picks the rows that look, so short sessions are slowed as
/// much as long ones.
void throttle(exec::sql_transaction const& transaction, schema::object_id index, std::string_view key,
              std::size_t deltas, std::uint64_t weight);

/// One pass over the deltas of an index, in key order. It is used by one thread.
class packer {
public:
    enum class outcome { more, done, busy };

    packer(schema::object_id table, schema::index_descriptor const& index)
        : table_(table),
          index_(index.id),
          is_scored_(index.search_method == "bm25"),
          position_(store_key(index.id, section::deltas)) {}

    virtual ~packer() = default;

    /// Packs a few thousand deltas in a new transaction, and commits it. Throws what a commit throws, except for conflicts.
    /// It gives up unless `is_current` confirms the definition of the table under the lock.
    outcome step(exec::sql_transaction transaction, function_ref<bool()> is_current);
    std::uint64_t packed() const { return packed_; }

private:
    static constexpr std::size_t max_batch = 4096;

    /// Does step 2 for at most `limit` deltas, records them as read, and returns their number.
    virtual std::size_t fold(exec::sql_transaction& transaction, exec::sql_view const& view, seekable_scan& deltas,
                             std::size_t limit);

    schema::object_id table_, index_;
    bool is_scored_;
    std::string position_;
    std::size_t batch_ = max_batch;
    std::uint64_t packed_ = 0;
};

}  // namespace phantomdb::postings
