#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/exec/typed/column_reader.hpp>
#include <phantomdb/exec/vector/scan/column_batches.hpp>
#include <phantomdb/exec/vector/scan/column_decoder.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/table/statement_view.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <array>
#include <vector>

namespace phantomdb::exec {

namespace {

constexpr auto all_row_numbers = [] {
    std::array<std::uint16_t, chunk_capacity> numbers{};
    for (std::size_t row = 0; row < numbers.size(); ++row) numbers[row] = static_cast<std::uint16_t>(row);
    return numbers;
}();
constexpr std::array<std::uint8_t, chunk_capacity> no_null_rows{};

vector_operation operation_of(plan::comparison comparison) {
    switch (comparison) {
        case plan::comparison::less: return vector_operation::less;
        case plan::comparison::less_equal: return vector_operation::less_equal;
        case plan::comparison::greater: return vector_operation::greater;
        case plan::comparison::greater_equal: return vector_operation::greater_equal;
        default: return vector_operation::equal;
    }
}

bool passes_test(member_test const& test, nullable_datum const& cell) {
    if (cell.null || test.value.null) return false;
    auto const order = compare(test.member.type.id, cell.value, test.value.value);
    switch (test.comparison) {
        case plan::comparison::less: return order < 0;
        case plan::comparison::less_equal: return order <= 0;
        case plan::comparison::greater: return order > 0;
        case plan::comparison::greater_equal: return order >= 0;
        default: return order == 0;
    }
}

/// Lives for one scan, and borrows its arguments.
class vector_reader {
public:
    vector_reader(vector_request const& request, function_ref<flow_signal(typed_batch)> sink)
        : request_(request),
          sink_(sink),
          buffers_(2 * request.members.size() + 1),
          vectors_(request.members.size()),
          pauses_(request.filters.size()) {}

    flow_signal read(statement_view const& view) {
        schema::table_layout const& table = request_.layout;
        auto const* const index =
            request_.index < 0 ? nullptr : &table.indexes[static_cast<std::size_t>(request_.index)];
        if (index != nullptr && index->columnar_copy != nullptr) copy_ = index;
        schema::table_layout const& stored = copy_ != nullptr ? *copy_->columnar_copy : table;
        key_span const span =
            request_.access == plan::access::full ? whole_table(stored) : make_key_span(table, *index, request_.bounds);
        // Only `stored_reader` turns the values of enums into labels.
        auto shape = span.empty || span.exact ? std::nullopt : schema::column_shape_of(stored.table.get());
        auto const cursor = shape && table.order.enums.empty() ? view.columns({span.from, span.to, *shape}) : nullptr;
        if (cursor == nullptr) return read_rows(view);

        column_decoder decoder(*cursor, stored);
        auto const cell_of = [&](std::string_view row, std::size_t member) {
            return stored.read(row, column_of(member));
        };
        auto const pass_stored = [&](std::span<storage::slice const> rows) { return pass_rows(rows, cell_of); };
        codec::wanted_values const wanted = wanted_of([&](std::size_t member) { return column_of(member); });
        for (storage::column_batch batch; cursor->next(batch);) {
            check_cancelled();
            flow_signal const signal = batch.rows.empty() ? pass_vectors(decoder, batch)
                                                          : pass_restored(view, batch.rows, wanted, pass_stored);
            if (signal == flow_signal::stop) return signal;
        }
        return flow_signal::more;
    }

private:
    /// Returns where the table or its copy has a member.
    std::size_t column_of(std::size_t member) const {
        auto const& order = request_.layout.order.columns;
        std::size_t const column = order.empty() ? member : static_cast<std::size_t>(order[member]);
        return copy_ != nullptr ? copy_->position_of(column) : column;
    }

    codec::wanted_values wanted_of(function_ref<std::size_t(std::size_t)> place_of) const {
        auto wanted = codec::wanted_values::none();
        for (vector_member const& member : request_.members) wanted.add(place_of(member.number));
        for (member_test const& test : request_.tests) wanted.add(place_of(test.member.number));
        return wanted;
    }

    flow_signal read_rows(statement_view const& view) {
        schema::table_layout const& table = request_.layout;
        auto const cell_of = [&](std::string_view row, std::size_t member) {
            return table.order.columns.empty() ? table.read(row, member) : table.order.rows.read(row, member, {});
        };
        stored_reader reader(table, request_.access, copy_ != nullptr ? -1 : request_.index, false,
                             wanted_of([](std::size_t member) { return member; }));
        std::vector<storage::slice> rows;
        return reader.read(view, request_.bounds, [&](storage::entry_run const& run) {
            check_cancelled();
            rows.clear();
            for (storage::slice const row : run) rows.push_back(row);
            return pass_rows(rows, cell_of);
        });
    }

    template <class CellOf>
    flow_signal pass_rows(std::span<storage::slice const> rows, CellOf const& cell_of) {
        for (std::size_t count = 0; !rows.empty(); rows = rows.subspan(count)) {
            count = std::min(rows.size(), chunk_capacity);
            chunk selected{{}, nullptr, count};
            auto const decode = [&](vector_member const& member, column_buffer& out) {
                detail::each_row(selected.selection, selected.count, [&](std::size_t row) {
                    nullable_datum const cell = cell_of(rows[row].value, member.number);
                    out.values()[row] = cell.value;
                    out.nulls()[row] = cell.null ? 1 : 0;
                });
                return out.view(member.type);
            };
            for (member_test const& test : request_.tests) apply(test, decode(test.member, buffers_.back()), selected);
            if (pass(selected, decode) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

    flow_signal pass_vectors(column_decoder& decoder, storage::column_batch const& batch) {
        decoder.begin(batch);
        simd::row_mask mask = mask_of_present_rows(batch);
        bool is_masked = !batch.removed.empty();
        open_tests_.clear();
        for (member_test const& test : request_.tests) {
            std::uint8_t const is_null = test.value.null ? 1 : 0;
            column_vector const constant{&test.value.value, &is_null, 0, test.member.type};
            if (decoder.restrict(column_of(test.member.number), operation_of(test.comparison), constant, mask))
                is_masked = true;
            else open_tests_.push_back(&test);
        }
        chunk selected{{}, nullptr, batch.count};
        if (is_masked) selected = {{}, selection_.codes(), simd::select_masked(mask, batch.count, selection_.codes())};
        auto const decode = [&](vector_member const& member, column_buffer& out) {
            return decoder.decode(column_of(member.number), member.type, selected, out);
        };
        for (member_test const* const test : open_tests_) {
            if (selected.count != 0) apply(*test, decode(test->member, buffers_.back()), selected);
        }
        for (std::size_t i = 0; i < pauses_.size() && selected.count != 0; ++i) {
            member_filter const& filter = request_.filters[i];
            if (filter.keys == nullptr) continue;
            if (pauses_[i] != 0) --pauses_[i];
            else if (!thins_out(*filter.keys, decode(filter.member, buffers_.back()), selected))
                pauses_[i] = paused_batches;
        }
        return pass(selected, decode);
    }

    /// Removes rows whose key is missing, and returns whether that was worth its time.
    bool thins_out(integer_groups const& keys, column_vector const& values, chunk& selected) {
        if (!values.is_narrow()) return false;
        std::size_t const before = selected.count;
        selected.count = select_if(selected, selection_.codes(), [&keys, words = values.words](std::size_t row) {
            return keys.may_have(words[row]);
        });
        selected.selection = selection_.codes();
        return 4 * selected.count <= 3 * before;
    }

    void apply(member_test const& test, column_vector const& values, chunk& selected) {
        selected.count = select_if(selected, selection_.codes(),
                                   [&](std::size_t row) { return passes_test(test, cell_at(values, row)); });
        selected.selection = selection_.codes();
    }

    template <class Decode>
    flow_signal pass(chunk const& selected, Decode const& decode) {
        if (selected.count == 0) return flow_signal::more;
        for (std::size_t i = 0; i < vectors_.size(); ++i)
            vectors_[i] = typed_form(decode(request_.members[i], buffers_[2 * i]), selected, buffers_[2 * i + 1]);
        return sink_({vectors_.data(), selected.selection != nullptr ? selected.selection : all_row_numbers.data(),
                      selected.count});
    }

    static typed_vector typed_form(column_vector const& from, chunk const& rows, column_buffer& spare) {
        std::uint8_t const* nulls = from.nulls != nullptr ? from.nulls : no_null_rows.data();
        if (from.is_narrow()) return {nulls, from.words, from.scale};
        physical const kind = physical_of(from.type.id);
        bool const has_words = kind == physical::integer || kind == physical::floating;
        if (!has_words && from.stride != 0)
            return {nulls, nullptr, -1, from.values, from.is_dictionary() ? from.codes : all_row_numbers.data()};
        detail::each_row(rows.selection, rows.count, [&](std::size_t row) {
            nullable_datum const cell = cell_at(from, row);
            spare.nulls()[row] = cell.null ? 1 : 0;
            if (has_words) spare.words()[row] = cell.value.i;
            else spare.values()[row] = cell.value;
        });
        return {spare.nulls(), spare.words(), -1, spare.values(), all_row_numbers.data()};
    }

    static constexpr int paused_batches = 15;

    vector_request const& request_;
    function_ref<flow_signal(typed_batch)> sink_;
    schema::table_layout::index const* copy_ = nullptr;
    std::vector<column_buffer> buffers_;  // Each member has two, and the last one is for the tests.
    column_buffer selection_;
    std::vector<typed_vector> vectors_;
    std::vector<int> pauses_;  // For each filter, it counts the batches that still skip the filter.
    std::vector<member_test const*> open_tests_;
};

}  // namespace

flow_signal read_vectors(statement_view const& view, vector_request const& request,
                         function_ref<flow_signal(typed_batch)> sink) {
    return vector_reader(request, sink).read(view);
}

}  // namespace phantomdb::exec
