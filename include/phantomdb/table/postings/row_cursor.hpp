/// @file Defines `row_cursor`, a sorted stream of rows, and the set operations on such streams.
#pragma once

#include <phantomdb/table/postings/segment_reader.hpp>

#include <memory>

namespace phantomdb::postings {

/// Yields distinct rows in ascending order, and is positioned on the first one when it is made. It works in batches, so most
/// steps need no virtual call. The current row is valid until the cursor moves.
class row_cursor {
public:
    row_cursor() = default;
    row_cursor(row_cursor const&) = delete;
    row_cursor& operator=(row_cursor const&) = delete;
    virtual ~row_cursor() = default;

    bool is_valid() const { return !batch_.empty(); }
    posting const& current() const { return batch_.front(); }
    row_id const& row() const { return batch_.front().row; }

    void next() {
        batch_ = batch_.subspan(1);
        if (batch_.empty()) batch_ = next_batch(nullptr);
    }
    /// Moves to the first row that is not below `target`, but never backwards.
    void seek(row_id const& target) {
        while (is_valid() && batch_.back().row < target) batch_ = next_batch(&target);
        if (!is_valid()) return;
        constexpr std::size_t stride = 8;
        while (batch_.size() > stride && batch_[stride].row < target) batch_ = batch_.subspan(stride);
        while (row() < target) batch_ = batch_.subspan(1);
    }
    /// Estimates the distance between rows from the current batch. The rarest term has the greatest.
    std::uint64_t sparseness() const {
        return batch_.size() < 2 ? UINT64_MAX : (batch_.back().row.head - row().head) / (batch_.size() - 1);
    }

    template <class Cursor, class... Arguments>
    static std::unique_ptr<row_cursor> make(Arguments&&... arguments) {
        std::unique_ptr<row_cursor> cursor = std::make_unique<Cursor>(std::forward<Arguments>(arguments)...);
        cursor->batch_ = cursor->next_batch(nullptr);
        return cursor;
    }

private:
    /// Returns an empty batch only at the end. It may omit the rows below `target`, which can be null.
    virtual std::span<posting const> next_batch(row_id const* target) = 0;

    std::span<posting const> batch_;
};

using any_cursor = std::unique_ptr<row_cursor>;

/// Returns the rows of a term whose payload has a bit of `payload_mask`, or all for a mask of 0.
any_cursor rows_of_term(posting_source const& source, std::string_view term, std::uint64_t payload_mask);
/// Requires at least one input.
any_cursor rows_in_all(std::vector<any_cursor> inputs);
/// The payload of each row is the number of inputs that have it.
any_cursor rows_in_at_least(std::size_t count, std::vector<any_cursor> inputs);
any_cursor rows_except(any_cursor included, any_cursor excluded);
/// Sorts the rows that `produce` passes to its argument, and keeps those that it passes at least `count` times. The payload of
/// each is that number.
any_cursor collected_rows(function_ref<void(function_ref<void(row_id const&)>)> produce, std::size_t count = 1);

}  // namespace phantomdb::postings
