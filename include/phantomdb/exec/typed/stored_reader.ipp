/// @file Defines what exec/typed/stored_reader.hpp declares.
#pragma once

#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/plan/search_steps.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/table/statement_view.hpp>
#include <phantomdb/table/table_access.hpp>

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

namespace {

/// Makes the equality tests of enum columns compare numbers instead of labels, and notes the types of their operands.
growing_array<plan::node> with_enum_tests(array_view<plan::node> steps,
                                          function_ref<enum_type const*(std::size_t)> enum_of_key,
                                          std::vector<enum_type const*>& operand_types) {
    growing_array<plan::node> converted;
    for (std::size_t i = 0; i < plan::step_count(steps); ++i) {
        plan::search_step step = plan::step_at(steps, i);
        if (enum_type const* const type = enum_of_key(static_cast<std::size_t>(step.key));
            type != nullptr && step.what == plan::search_step::test) {
            operand_types[static_cast<std::size_t>(step.operand)] = type;
            step.key_type = step.operand_type = static_cast<plan::node>(type_id::enumeration);
            step.function = static_cast<plan::node>(query::find_operator("=", type_id::int8, type_id::int8).id);
        }
        plan::append_step(converted, step);
    }
    return converted;
}

}  // namespace

nullable_datum read_column(schema::table_layout const& layout, std::string_view row, std::size_t ordinal) {
    return layout.read(row, ordinal);
}

stored_reader::stored_reader(schema::table_layout const& layout, plan::access access, int index, bool reverse,
                             codec::wanted_values wanted)
    : layout_(&layout), access_(access), reverse_(reverse), index_(index), wanted_(wanted) {
    if (layout.order.columns.empty()) return;
    wanted_ = codec::wanted_values::none();
    for (std::size_t member = 0; member < layout.order.columns.size(); ++member) {
        if (wanted.has(member)) wanted_.add(static_cast<std::size_t>(layout.order.columns[member]));
    }
}

stored_reader::stored_reader(schema::table_layout const& layout, plan::access access, int index, bool reverse,
                             array_view<plan::node> members)
    : stored_reader(layout, access, index, reverse) {
    std::vector<std::int16_t> const covered =
        schema::covered_columns(layout, layout.indexes[static_cast<std::size_t>(index)]);
    std::vector<std::int32_t> columns(members.begin(), members.end());
    for (std::int32_t& column : columns) {
        if (!layout.order.columns.empty()) column = layout.order.columns[static_cast<std::size_t>(column)];
        if (std::ranges::count(covered, column) == 0) return;
    }
    std::ranges::sort(columns);
    reader_ = std::make_unique<table_reader>(layout, access, index, reverse);
    reader_->read_from_entries(columns);
}

stored_reader::stored_reader(stored_reader&&) noexcept = default;
stored_reader::~stored_reader() = default;

bool has_stored_order(schema::table_layout const& layout) { return layout.order.columns.empty(); }

flow_signal stored_reader::read(statement_view const& view, scan_bounds const& bounds, row_sink sink) {
    if (layout_->order.columns.empty()) [[likely]]
        return read_stored(view, bounds, sink);
    std::vector<std::string> rows;
    std::vector<storage::slice> entries;
    std::vector<nullable_datum> equal(bounds.equal.begin(), bounds.equal.end());
    scan_bounds stored_bounds = bounds;
    stored_bounds.equal = equal;
    auto const enum_of_key = [&](std::size_t part) -> enum_type const* {
        if (layout_->order.enums.empty()) return nullptr;
        auto const& columns = layout_->order.columns;
        auto const place =
            std::ranges::find(columns, layout_->indexes[static_cast<std::size_t>(index_)].parts[part].column);
        return place == columns.end() ? nullptr
                                      : layout_->order.enum_at(static_cast<std::size_t>(place - columns.begin()));
    };
    std::vector<enum_type const*> enums(equal.size());
    growing_array<plan::node> steps;
    search_request request;
    if (bounds.search == nullptr) {
        for (std::size_t i = 0; i < equal.size(); ++i) enums[i] = enum_of_key(i);
    } else {
        steps = with_enum_tests(bounds.search->steps, enum_of_key, enums);
        request = *bounds.search;
        request.steps = steps;
        stored_bounds.search = &request;
    }
    for (std::size_t i = 0; i < equal.size(); ++i) {
        enum_type const* const type = enums[i];
        if (type == nullptr || equal[i].null) continue;
        if (type->find(equal[i].value.t) == nullptr) return flow_signal::more;  // A filter would find no row either.
        equal[i].value = schema::value_of_label(*type, equal[i].value.t);
    }
    // A query that compares the order of an enum is refused. So such a bound was derived from a text column that the enum
    // is joined with, and the query tests it there.
    if ((bounds.lower || bounds.upper) && enum_of_key(equal.size()) != nullptr)
        stored_bounds.lower = stored_bounds.upper = std::nullopt;
    return read_stored(view, stored_bounds, [&](storage::entry_run const& stored) {
        rows.resize(std::max(rows.size(), stored.size()));
        entries.clear();
        for (storage::slice const entry : stored) {
            std::string& row = rows[entries.size()];
            schema::put_in_order(*layout_, entry.value, row);
            entries.push_back({entry.key, row});
        }
        return sink(std::span<storage::slice const>(entries));
    });
}

flow_signal stored_reader::read_stored(statement_view const& view, scan_bounds const& bounds, row_sink sink) {
    auto const& seen = static_cast<sql_view const&>(view);
    bool const by_key = access_ == plan::access::primary_equal && !layout_->is_numbered();
    if (by_key) {
        key_span const span = make_key_span(*layout_, *layout_->primary(), bounds);
        if (span.empty) return flow_signal::more;
        if (span.exact) {  // a reader's buffers would cost more than the row
            auto const row = seen.get(span.from, wanted_);
            if (!row) return flow_signal::more;
            storage::slice const found{span.from, *row};
            return sink(std::span<storage::slice const>(&found, 1));
        }
    }
    if (!reverse_ && (access_ == plan::access::full || access_ == plan::access::primary_range)) {
        return key_order_reader(*layout_, access_, index_).read(seen, bounds, sink, wanted_);
    }
    if (reader_ == nullptr) reader_ = std::make_unique<table_reader>(*layout_, access_, index_, reverse_);
    reader_->read_only(wanted_);
    return reader_->read(seen, bounds, sink);
}

}  // namespace phantomdb::exec
