/// @file Defines `chunk_aggregates`: the states of all aggregates of a `hash_aggregate`, for chunks.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/narrow/totals.hpp>
#include <phantomdb/exec/vector/spill/aggregate_input.hpp>
#include <phantomdb/functions/aggregate.hpp>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <new>
#include <optional>
#include <vector>

namespace phantomdb::exec {

namespace detail {
inline constexpr std::align_val_t state_alignment{64};  // enough for any state
struct release_states {
    void operator()(std::byte* p) const { ::operator delete(p, state_alignment); }
};
}  // namespace detail

/// One aggregate call: its kernel, and what comes before it.
struct chunk_aggregate {
    aggregate_kernel const* kernel = nullptr;
    expression_row arguments;
    std::vector<sql_type> argument_types;
    conjunction filter;  ///< FILTER (WHERE …)
    bool distinct = false;
    std::optional<chunk_flow::order_reader> order;  ///< ORDER BY inside the call
    sql_type result{};
    bool collects = false;  ///< Its state grows with each row.
    total_kind total = total_kind::other;
    wide_inputs wide_arguments;
};

/// The recipe; `make` gives the states for one run.
struct chunk_aggregates {
    std::vector<chunk_aggregate> calls;
    std::vector<sql_type> key_types;
    std::shared_ptr<evaluation_round> round{};  ///< The calls without a FILTER may share expressions.

    class states {
    public:
        explicit states(chunk_aggregates& from)
            : recipe_(from), columns_(from.calls.size()), numbers_(from.key_types.empty() ? 0 : chunk_capacity) {
            for (std::size_t i = 0; i < columns_.size(); ++i) {
                chunk_aggregate const& call = recipe_.calls[i];
                columns_[i].kernel = call.kernel;
                columns_[i].stride =
                    (call.kernel->size + call.kernel->alignment - 1) / call.kernel->alignment * call.kernel->alignment;
            }
        }
        states(states const&) = delete;
        states& operator=(states const&) = delete;
        ~states() {
            for (auto& c : columns_) {
                if (c.kernel->destroy == nullptr) continue;
                for (std::size_t n = 0; n < size_; ++n) c.kernel->destroy(c.at(n));
            }
        }

        std::size_t size() const { return size_; }
        /// Returns the memory that the states may need for their next step of growth.
        std::size_t peak_bytes() const {
            std::size_t bytes = collected_bytes_;
            for (column const& c : columns_) {
                bytes += size_ * (2 * c.stride + (c.kernel->destroy != nullptr ? 32 : 0));
                bytes += 2 * std::min(c.text.total, size_ * c.text.longest);
            }
            return bytes;
        }

        void grow(std::size_t groups) {
            for (auto& c : columns_) {
                if (groups > c.room) c.enlarge(size_, groups);
                for (std::size_t n = size_; n < groups; ++n) c.kernel->init(c.at(n));
            }
            size_ = groups;
        }
        void assign(chunk_row const& row, std::uint32_t group) { numbers_[row.number] = group; }
        /// The caller may also write the group of each row here.
        std::uint32_t* group_numbers() { return numbers_.data(); }
        void add(dynamic_context& context, chunk const& unit) { add(context, unit, numbers_.data()); }
        void add_all(dynamic_context& context, chunk const& unit) { add(context, unit, nullptr); }

        /// The columns of a group: its keys, then the results. Good until the next group is asked for.
        struct group_row {
            states* of;
            tuple_store const* keys;
            std::size_t number;
            nullable_datum at(std::size_t column) const {
                std::size_t width = of->recipe_.key_types.size();
                return column < width ? keys->at(number, column) : of->results_[column - width];
            }
        };
        template <class Groups>
        group_row row(dynamic_context& context, Groups const& groups, std::size_t number) {
            if (!ordered_done_) finish_ordered(context);
            results_.clear();
            for (auto& c : columns_) results_.push_back(c.kernel->finish(context.call, c.at(number)));
            return {this, &groups.policy().kept(), number};
        }

    private:
        struct text_bytes {
            std::size_t total = 0, longest = 0;
        };
        struct column {
            aggregate_kernel const* kernel = nullptr;
            std::size_t stride = 0, room = 0;
            std::unique_ptr<std::byte[], detail::release_states> bytes;
            std::unique_ptr<aggregate_input> input;  // Only a call with DISTINCT or ORDER BY has one.
            text_bytes text;  // Only `min` and `max` use it, which keep one value for each group.

            std::byte* at(std::size_t n) { return bytes.get() + n * stride; }
            void enlarge(std::size_t used, std::size_t least) {
                std::size_t wanted = room == 0 ? 1 : room;
                while (wanted < least) wanted *= 2;
                std::unique_ptr<std::byte[], detail::release_states> bigger(
                    static_cast<std::byte*>(::operator new(wanted * stride, detail::state_alignment)));
                if (used != 0) std::memcpy(bigger.get(), bytes.get(), used * stride);  // states move by their bytes
                bytes = std::move(bigger);
                room = wanted;
            }
        };

        void add(dynamic_context& context, chunk const& unit, std::uint32_t const* groups) {
            if (recipe_.round != nullptr) ++*recipe_.round;
            totals_.forget_rows();
            for (std::size_t i = 0; i < columns_.size(); ++i) {
                chunk_aggregate& call = recipe_.calls[i];
                if (call.filter.empty()) {
                    add_call(context, call, columns_[i], unit, groups);
                    continue;
                }
                chunk rows = unit;
                call.filter.narrow(context, rows);
                totals_.forget_rows();
                add_call(context, call, columns_[i], rows, groups);
                totals_.forget_rows();
            }
        }

        void add_call(dynamic_context& context, chunk_aggregate& call, column& c, chunk const& rows,
                      std::uint32_t const* groups) {
            if (rows.count == 0) return;
            call.arguments.prepare(context, rows);
            std::span<column_vector const> const arguments = call.arguments.inputs();
            aggregate_rows work{{}, rows.selection, rows.count, c.bytes.get(), c.stride, groups};
            if (call.total != total_kind::other && rows.count >= least_vector_rows &&
                totals_.add(call.total, arguments, work, groups != nullptr ? size_ : 1))
                return;
            if (c.kernel->destroy != nullptr && groups != nullptr) count_retained(call, rows, c.text);
            if (!call.distinct && !call.order) {
                work.inputs = call.wide_arguments.of(arguments, rows);
                return call.kernel->add(context.call, work);
            }
            if (!c.input)
                c.input = std::make_unique<aggregate_input>(*call.kernel, call.argument_types, call.distinct,
                                                            call.order ? &*call.order : nullptr, context.spill());
            c.input->add(context, rows, arguments, work);
        }

        /// Estimates what an aggregate such as `string_agg` or `max` keeps outside of its states.
        void count_retained(chunk_aggregate const& call, chunk const& rows, text_bytes& candidates) {
            text_bytes added;
            for (std::size_t k = 0; k < call.argument_types.size(); ++k) {
                if (physical_of(call.argument_types[k].id) != physical::text) continue;
                for (std::size_t i = 0; i < rows.count; ++i) {
                    nullable_datum const cell = cell_at(call.arguments.inputs()[k], rows.row(i));
                    if (cell.null) continue;
                    added.total += cell.value.t.size();
                    added.longest = std::max(added.longest, cell.value.t.size());
                }
            }
            if (call.collects)
                collected_bytes_ += 2 * (rows.count * call.argument_types.size() * sizeof(datum) + added.total);
            else candidates = {candidates.total + added.total, std::max(candidates.longest, added.longest)};
        }

        void finish_ordered(dynamic_context& context) {
            ordered_done_ = true;
            for (column& c : columns_) {
                if (c.input) std::exchange(c.input, nullptr)->finish(context, c.bytes.get(), c.stride);
            }
        }

        chunk_aggregates& recipe_;
        std::vector<column> columns_;
        std::vector<std::uint32_t> numbers_;
        narrow_totals totals_;
        std::vector<nullable_datum> results_;
        std::size_t size_ = 0, collected_bytes_ = 0;
        bool ordered_done_ = false;
    };

    states make() { return states(*this); }
};

}  // namespace phantomdb::exec
