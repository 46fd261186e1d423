/// @file Defines `index_packing`, the background task that folds the deltas of search indexes into blocks.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/schema/table_descriptor.hpp>

#include <cstdint>
#include <memory>

namespace phantomdb {

/// The directory's engine owns it. It is thread-safe. Its thread starts when the catalog first has a search index, and works only
/// where writes are possible, so in a cluster on the leader. Answers do not depend on it.
class index_packing {
public:
    explicit index_packing(data_directory::engine& parts);
    index_packing(index_packing const&) = delete;
    index_packing& operator=(index_packing const&) = delete;
    ~index_packing();

    /// The task is disabled at first. The engine must be complete before it is enabled.
    void enable(bool is_enabled);
    /// Waits for the thread, which never starts again. The owner calls this before it closes the store.
    void stop();

    /// Makes one pass over an index on the calling thread, and returns the number of deltas that it has packed. `check` is called
    /// between transactions, and may throw. The pass ends early if the table is locked, and on a follower.
    std::uint64_t pack(schema::object_id table, schema::index_descriptor const& index, function_ref<void()> check);

private:
    class worker;
    std::shared_ptr<worker> worker_;
};

}  // namespace phantomdb
