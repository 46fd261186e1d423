/// @file Defines `deferred_rows`, by which a hash operator handles the rows that its table has no memory for.
///
/// 1. The rows are sorted externally by the hash of their key. Each carries its key and its position in the input.
/// 2. The operator gets them back in small batches, each of which has all rows of its keys in their original order.
/// 3. Its results are sorted by position, so they come in the same order as if memory had sufficed.
///
/// Unlike partitioning, this needs no estimate of the size, no recursion and no special case for frequent keys.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/vector/datum_key.hpp>
#include <phantomdb/exec/vector/spill/chunk_output.hpp>

namespace phantomdb::exec {

/// The columns and the keys of an operator's input.
struct keyed_layout {
    std::vector<sql_type> columns, keys;
    bool keys_lead = false;    ///< The keys are the first columns, so they are not stored again.
    bool is_streamed = false;  ///< The reader may stop early, so the operator should not read its input ahead.
};

/// Rows with their computed keys. It borrows everything.
struct keyed_chunk {
    chunk const& rows;
    std::span<column_vector const> keys;
    std::span<std::uint64_t const> hashes;  ///< It is indexed by row, and empty if there are no keys.

    hashed_key key(std::size_t row) const { return {keys, row, hashes.empty() ? 0 : hashes[row]}; }
};

/// The part of a hash by which rows are sorted. Hash tables use the other end.
class hash_sort_key {
public:
    explicit hash_sort_key(std::uint64_t hash) : bytes_(static_cast<std::uint32_t>(hash >> 32)) {}
    std::string_view view() const { return {reinterpret_cast<char const*>(&bytes_), sizeof bytes_}; }

private:
    std::uint32_t bytes_;
};

/// Lives for one run of an operator, and borrows the layout.
class deferred_rows {
public:
    deferred_rows(keyed_layout const& input, std::vector<sql_type> const& result_types,
                  storage::spill_account* account);

    std::int64_t next_position() { return position_++; }
    void defer(keyed_chunk const& input, std::size_t row);

    /// Calls `take` with the rows, and `end_batch` between two keys and at the end. Both get a context with scratch memory.
    void replay(dynamic_context& context, function_ref<void(dynamic_context&, keyed_chunk const&)> take,
                function_ref<void(dynamic_context&)> end_batch);
    /// Returns the position of a row that is being replayed.
    static std::int64_t position_of(chunk const& rows, std::size_t row) { return rows.columns.back().values[row].i; }

    template <class Row>
    void add_result(std::int64_t position, Row const& row) {
        add_encoded_result(position, result_encoder_.encode([&](std::size_t column) { return row.at(column); }));
    }
    bool pass_results(chunk_output& output) { return output.put_all(results_); }

private:
    void add_encoded_result(std::int64_t position, std::string_view row);

    keyed_layout const& input_;
    std::vector<sql_type> stored_types_;
    row_encoder encoder_, result_encoder_;
    std::optional<storage::record_sorter> rows_;
    storage::record_sorter results_;
    std::int64_t position_ = 0;
};

/// Returns the memory that a table may need for its next step of growth.
inline std::size_t peak_bytes(group_table<datum_keys> const& table) {
    return 2048 + table.policy().kept().bytes() + std::size_t{table.size()} * 48;
}

}  // namespace phantomdb::exec
