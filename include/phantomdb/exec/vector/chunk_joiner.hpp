/// @file Defines `chunk_joiner`, which pairs the rows of a chunk with rows from elsewhere and does what the join's kind asks for.
///
/// 1. Candidates are gathered: the number of the left row, and the columns of the right one.
/// 2. An outer join adds a **padding** after the candidates of each left row: a pair whose right side is null.
/// 3. When a chunk is full, the left columns are copied and the condition is computed. A padding stays if its row has found no partner. So rows
///    come out in the order of the left side.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/exec/vector/join/column_store.hpp>
#include <phantomdb/query/ir.hpp>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

namespace phantomdb::exec {

/// What a join does. Kept between runs.
struct join_recipe {
    query::join_kind kind = query::join_kind::inner;
    bool mirrored = false;                  ///< `kind` keeps rows of the right side
    std::vector<std::size_t> left_columns;  ///< the positions of those that are passed on or tested
    std::vector<sql_type> columns;          ///< these, then all of the right side
    conjunction condition;                  ///< over `columns`
    bool one_by_one = false;                ///< each pair is judged and passed on at once: exec/vector/row_pacing.hpp
};

/// Stands for a right row that the joiner reads from its `column_store`, by the row's number.
struct stored_partner {};

/// For each unit: `begin`, then for its rows in their order any number of `candidate`s, then `end`. Right rows have `at(column)`; their number
/// is told by the caller. Where a right row `is_borrowed`, its text is gone with the next candidate, and is copied. Semi and anti joins that are
/// not mirrored pass on the left units as they are.
class chunk_joiner {
public:
    /// With a `store`, which is borrowed, each candidate is a `stored_partner`. The joiners of several threads mark its
    /// matched rows in `shared_marks`.
    explicit chunk_joiner(join_recipe& recipe, column_store const* store = nullptr,
                          std::span<std::atomic<bool>> shared_marks = {})
        : recipe_(recipe),
          store_(store),
          shared_marks_(shared_marks),
          left_width_(recipe.left_columns.size()),
          tests_(recipe.kind == query::join_kind::semi || recipe.kind == query::join_kind::anti),
          pads_(recipe.kind != query::join_kind::inner && !tests_ && !recipe.mirrored),
          marks_right_(recipe.mirrored || recipe.kind == query::join_kind::full_outer),
          out_(recipe.columns) {}

    /// Whether nothing comes of this join without right rows.
    bool needs_right() const {
        return recipe_.mirrored || recipe_.kind == query::join_kind::inner || recipe_.kind == query::join_kind::semi;
    }

    void begin(chunk const& unit) {
        unit_ = &unit;
        padded_ = 0;
        if ((tests_ || pads_) && unit.count != 0) matched_.assign(unit.row(unit.count - 1) + 1, 0);
    }

    /// Whether more candidates for this row could change anything.
    bool wants_more(chunk_row const& left) const { return !tests_ || matched_[left.number] == 0; }

    template <class Right, class Sink>
    flow_signal candidate(dynamic_context& c, chunk_row const& left, Right const& right, std::size_t right_number,
                          Sink& sink) {
        if (tests_ && recipe_.condition.empty()) {
            // Mirrored: where one row of a key is marked, an earlier left row has marked them all.
            if (!recipe_.mirrored || !mark_right(right_number)) matched_[left.number] = 1;
            return flow_signal::more;
        }
        if (tests_ && recipe_.mirrored && is_marked(right_number)) return pace_.step(), flow_signal::more;
        if (pads_ && pad_before(c, left.number, sink) == flow_signal::stop) return flow_signal::stop;
        if constexpr (!std::is_same_v<Right, stored_partner>) copy_right_row(right);
        return add_pair(c, left.number, static_cast<std::uint32_t>(right_number), sink);
    }

    /// Returns whether `add_pairs` may be called in the place of `candidate`.
    bool takes_batches() const { return store_ != nullptr && !tests_ && !pads_ && !recipe_.one_by_one; }

    /// Passes on the pairs of `lefts[i]` and `rights[i]`. Unless a left row `repeats`, the left vectors are not copied: the
    /// right values are put beside them.
    template <class Sink>
    flow_signal add_pairs(dynamic_context& c, std::span<std::uint16_t const> lefts, std::uint32_t const* rights,
                          bool repeats, Sink& sink) {
        is_in_place_ = !repeats && (!marks_right_ || recipe_.condition.empty());
        for (std::size_t count = 0; !lefts.empty(); lefts = lefts.subspan(count), rights += count) {
            count = std::min(lefts.size(), batch_);
            if (count == batch_) batch_ = std::min(batch_ * 2, chunk_capacity);
            lefts_.assign(lefts.data(), lefts.data() + count);
            rights_.assign(rights, rights + count);
            out_.set_size(count);
            if (settle(c, sink) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

    /// Passes on what was paired so far.
    template <class Sink>
    flow_signal settle(dynamic_context& c, Sink& sink) {
        if (out_.size() == 0) return flow_signal::more;
        chunk& rows = judge(c);
        flow_signal const signal = tests_ || rows.count == 0 ? flow_signal::more : sink(rows);
        out_.clear();
        lefts_.clear();
        rights_.clear();
        texts_.reset();
        text_bytes_ = 0;
        return signal;
    }

    template <class Sink>
    flow_signal end(dynamic_context& c, Sink& sink) {
        if (pads_ && pad_before(c, chunk_capacity, sink) == flow_signal::stop) return flow_signal::stop;
        if (settle(c, sink) == flow_signal::stop) return flow_signal::stop;
        if (!tests_ || recipe_.mirrored) return flow_signal::more;
        chosen_.clear();
        for (std::size_t i = 0; i < unit_->count; ++i) {
            std::size_t const row = unit_->row(i);
            if ((matched_[row] != 0) == (recipe_.kind == query::join_kind::semi))
                chosen_.push_back(static_cast<std::uint16_t>(row));
        }
        chunk rows{unit_->columns, chosen_.data(), chosen_.size()};
        return rows.count == 0 ? flow_signal::more : sink(rows);
    }

    /// Returns the left row from which a row comes that the sink is looking at.
    std::size_t left_row_of(std::size_t row) const { return tests_ ? row : lefts_[row]; }
    bool passes_left_units() const { return tests_ && !recipe_.mirrored; }
    /// Returns whether `unmatched_right` passes this row on.
    bool keeps_right(std::size_t number) const { return is_marked(number) == (recipe_.kind == query::join_kind::semi); }

    /// Full and mirrored joins, after the last unit: the right rows that nothing matched; of a semi join the others.
    template <class Store, class Sink>
    flow_signal unmatched_right(dynamic_context& c, Store const& rows, Sink& sink) {
        for (std::size_t n = 0; n < rows.size();) {
            c.call.check_cancelled();
            c.call.memory.reset();
            for (out_.clear(); n < rows.size() && !out_.full(); ++n) {
                if (!keeps_right(n)) continue;
                for (std::size_t i = 0; i < out_.width(); ++i) {
                    out_.put(i, i < left_width_ ? nullable_datum{} : rows[n].at(i - left_width_));
                }
                out_.next_row();
            }
            if (out_.size() != 0 && sink(out_.take()) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

private:
    static constexpr std::size_t most_text_bytes = std::size_t{1} << 20;
    static constexpr std::uint32_t padding = column_store::no_row;
    template <class Right>
    static constexpr bool is_borrowed = requires { requires Right::is_borrowed; };

    template <class Right>
    void copy_right_row(Right const& right) {
        for (std::size_t i = left_width_; i < out_.width(); ++i) {
            nullable_datum cell = right.at(i - left_width_);
            if constexpr (is_borrowed<Right>) {
                if (!cell.null && borrows_bytes(out_.type(i), cell.value)) {
                    cell.value = kept_in(texts_, out_.type(i), cell.value);
                    text_bytes_ += borrowed_bytes(out_.type(i), cell.value).size();
                }
            }
            out_.put(i, cell);
        }
    }

    bool is_marked(std::size_t right) const {
        if (!shared_marks_.empty()) return shared_marks_[right].load(std::memory_order_relaxed);
        return right < right_matched_.size() && right_matched_[right];
    }
    /// Returns false if it was marked already.
    bool mark_right(std::size_t right) {
        if (is_marked(right)) return false;
        if (!shared_marks_.empty()) return !shared_marks_[right].exchange(true, std::memory_order_relaxed);
        if (right >= right_matched_.size()) right_matched_.resize(2 * right + 1);
        return right_matched_[right] = true;
    }

    template <class Sink>
    flow_signal add_pair(dynamic_context& c, std::size_t left, std::uint32_t right, Sink& sink) {
        lefts_.push_back(static_cast<std::uint16_t>(left));
        rights_.push_back(right);
        out_.next_row();
        if (out_.size() < batch_ && text_bytes_ < most_text_bytes) return flow_signal::more;
        if (!tests_ && !recipe_.one_by_one) batch_ = std::min(batch_ * 2, chunk_capacity);
        return settle(c, sink);
    }

    /// Adds the paddings of the unit's rows before `row`.
    template <class Sink>
    flow_signal pad_before(dynamic_context& c, std::size_t row, Sink& sink) {
        while (padded_ < unit_->count && unit_->row(padded_) < row) {
            std::size_t const left = unit_->row(padded_++);
            if (recipe_.condition.empty() && !lefts_.empty() && lefts_.back() == left) continue;
            for (std::size_t i = left_width_; store_ == nullptr && i < out_.width(); ++i) out_.put(i, {});
            if (add_pair(c, left, padding, sink) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

    chunk& paired_rows() {
        chunk& rows = out_.take();
        for (std::size_t k = 0; k < left_width_; ++k) {
            column_vector const& from = unit_->columns[recipe_.left_columns[k]];
            rows.columns[k] = is_in_place_ ? from : gather_rows(from, lefts_, out_.buffer(k));
        }
        // Rows without gaps need no selection.
        if (is_in_place_ && lefts_.back() + std::size_t{1} != lefts_.size()) rows.selection = lefts_.data();
        for (std::size_t k = left_width_; store_ != nullptr && k < out_.width(); ++k)
            rows.columns[k] = store_->gather(k - left_width_, rights_, rows.selection, pads_, out_.buffer(k));
        return rows;
    }

    /// The pairs gathered so far that are rows of the join.
    chunk& judge(dynamic_context& c) {
        c.call.check_cancelled();  // a join that finds nothing has nobody above it who looks
        chunk& rows = paired_rows();
        if (pads_) {
            candidates_.clear();
            for (std::size_t i = 0; i < rights_.size(); ++i) {
                if (rights_[i] != padding) candidates_.push_back(static_cast<std::uint16_t>(i));
            }
            rows.selection = candidates_.data();
            rows.count = candidates_.size();
        }
        recipe_.condition.narrow(c, rows);
        if (recipe_.kind == query::join_kind::inner) return rows;
        for (std::size_t i = 0; i < rows.count; ++i) {
            std::size_t const pair = is_in_place_ ? i : rows.row(i);
            if (marks_right_) mark_right(rights_[pair]);
            if (recipe_.mirrored) continue;
            if (matched_[lefts_[pair]] != 0 && recipe_.kind == query::join_kind::single) {
                raise(errc::cardinality_violation, "more than one row returned by a subquery used as an expression");
            }
            matched_[lefts_[pair]] = 1;
        }
        if (!pads_) return rows;
        chosen_.clear();
        for (std::size_t i = 0, next = 0; i < rights_.size(); ++i) {
            bool const holds = next < rows.count && rows.row(next) == i;
            next += holds;
            if (holds || (rights_[i] == padding && matched_[lefts_[i]] == 0))
                chosen_.push_back(static_cast<std::uint16_t>(i));
        }
        rows.selection = chosen_.data();
        rows.count = chosen_.size();
        return rows;
    }

    join_recipe& recipe_;
    column_store const* store_;
    std::span<std::atomic<bool>> shared_marks_;
    std::size_t left_width_;
    bool tests_, pads_, marks_right_;
    bool is_in_place_ = false;
    /// Small at first, for a LIMIT above; and for tests, which the first partner ends.
    std::size_t batch_ = recipe_.one_by_one ? 1 : 64;
    chunk_builder out_;
    std::vector<std::uint16_t> lefts_;  ///< These two have the pairs in `out_`.
    std::vector<std::uint32_t> rights_;
    arena texts_;  ///< of these, `text_bytes_` in all
    std::size_t text_bytes_ = 0;
    chunk const* unit_ = nullptr;
    std::size_t padded_ = 0;  ///< rows of the unit
    std::vector<std::uint16_t> candidates_, chosen_;
    std::vector<std::uint8_t> matched_;
    std::vector<bool> right_matched_;
    long_loop pace_;
};

}  // namespace phantomdb::exec
