/// @file Defines `dynamic_expression`: an expression of a run-time plan, evaluated a chunk at a time.
#pragma once

#include <phantomdb/exec/vector/dynamic_context.hpp>

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

namespace phantomdb::exec {

/// Computes a vector from a chunk. Owns its buffers, so one object serves one running statement at a time.
class dynamic_expression {
public:
    virtual ~dynamic_expression() = default;
    /// Values for the selected rows; those of other rows are undefined. Valid until the next call, and no longer than the
    /// chunk and the scratch memory of `context`.
    virtual column_vector evaluate(dynamic_context& context, chunk const& rows) = 0;
    /// Of a condition: lists the selected rows for which it is true, and returns their number. `out` has
    /// `chunk_capacity` elements, and may be the chunk's selection.
    virtual std::size_t select(dynamic_context& context, chunk const& rows, std::uint16_t* out) {
        return select_true(evaluate(context, rows), rows, out);
    }

protected:
    static std::size_t select_true(column_vector const& truths, chunk const& rows, std::uint16_t* out) {
        return select_if(rows, out, [&truths](std::size_t row) { return is_true_at(truths, row); });
    }
};

using any_expression = std::unique_ptr<dynamic_expression>;

/// Counts the chunks for which an operator has computed its expressions: see shared_expression.hpp.
using evaluation_round = std::uint64_t;

/// Conditions that must all hold. Narrows the selection of a chunk.
class conjunction {
public:
    conjunction() = default;
    explicit conjunction(std::vector<any_expression> conditions) : conditions_(std::move(conditions)) {}

    bool empty() const { return conditions_.empty(); }
    bool is_volatile = false;                 ///< evaluating it twice does something twice
    std::shared_ptr<evaluation_round> round;  ///< It is null unless an expression is repeated.

    /// Leaves only the rows for which every condition is true. The selection lives in this object.
    void narrow(dynamic_context& context, chunk& rows) {
        narrow(context, rows, [](std::size_t) { return false; });
    }
    /// The same; calls `before(n)` before condition n is computed. If that returns true, it has applied the condition.
    template <class Before>
    void narrow(dynamic_context& context, chunk& rows, Before const& before) {
        if (round != nullptr) ++*round;
        for (std::size_t n = 0; n < conditions_.size() && rows.count != 0; ++n) {
            if (before(n)) continue;
            std::size_t const kept = conditions_[n]->select(context, rows, selection_.data());
            if (kept != rows.count) rows.selection = selection_.data();
            rows.count = kept;
        }
    }

private:
    std::vector<any_expression> conditions_;
    std::vector<std::uint16_t> selection_ = std::vector<std::uint16_t>(conditions_.empty() ? 0 : chunk_capacity);
};

/// Evaluates several expressions and hands out rows of their values: join keys, group keys, sort keys.
class expression_row {
public:
    expression_row() = default;
    explicit expression_row(std::vector<any_expression> parts) : parts_(std::move(parts)), cells_(parts_.size()) {}

    std::size_t size() const { return parts_.size(); }
    bool is_volatile = false;                 ///< evaluating it twice does something twice
    std::shared_ptr<evaluation_round> round;  ///< It is null unless an expression is repeated.

    void prepare(dynamic_context& context, chunk const& rows) {
        if (round != nullptr) ++*round;
        inputs_.clear();
        for (auto& part : parts_) inputs_.push_back(part->evaluate(context, rows));
    }
    std::span<nullable_datum const> get(std::size_t row) {
        for (std::size_t i = 0; i < inputs_.size(); ++i) cells_[i] = cell_at(inputs_[i], row);
        return cells_;
    }
    std::vector<column_vector> const& inputs() const { return inputs_; }

private:
    std::vector<any_expression> parts_;
    std::vector<column_vector> inputs_;
    std::vector<nullable_datum> cells_;
};

inline bool has_null(std::span<nullable_datum const> key) {
    return std::any_of(key.begin(), key.end(), [](nullable_datum const& cell) { return cell.null; });
}

}  // namespace phantomdb::exec
