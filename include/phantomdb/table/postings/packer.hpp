/// @file Defines how deltas are folded into blocks.
///
/// 1. The packer locks the index against other packers, and the table against DDL. It does not wait for either lock.
/// 2. It reads some deltas, rewrites the blocks that they belong to, and erases them.
/// 3. Exactly those deltas are validated at its commit. If a writer has changed one, the packer fails, and the writer does not.
/// 4. Its commit has a notice, which exempts it from the validation of other transactions (mvcc/commit_queue.hpp).
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/table/postings/key_format.hpp>
#include <phantomdb/table/sql_transaction.hpp>

namespace phantomdb::postings {

/// Writers are slowed down while an index has this many deltas.
inline constexpr std::uint64_t backlog_limit = 1'000'000;

/// Estimates how many deltas an index has.
inline std::uint64_t backlog_of(exec::sql_view const& view, schema::object_id index) {
    return view.estimate(store_key(index, section::deltas), store_key(index, section::blocks));
}

/// One pass over the deltas of an index, in key order. It is used by one thread.
class packer {
public:
    enum class outcome { more, done, busy };

    packer(schema::object_id table, schema::index_descriptor const& index)
        : table_(table),
          index_(index.id),
          is_scored_(index.search_method == "bm25"),
          position_(store_key(index.id, section::deltas)) {}

    /// Packs a few thousand deltas in a new transaction, and commits it. Throws what a commit throws, except for conflicts.
    outcome step(exec::sql_transaction transaction);
    std::uint64_t packed() const { return packed_; }

private:
    static constexpr std::size_t max_batch = 4096;

    schema::object_id table_, index_;
    bool is_scored_;
    std::string position_;
    std::size_t batch_ = max_batch;
    std::uint64_t packed_ = 0;
};

}  // namespace phantomdb::postings
