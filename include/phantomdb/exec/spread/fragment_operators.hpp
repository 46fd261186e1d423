/// @file Defines `fragment_operators`: a fragment made ready to run on one piece at a time, on a holder or on the asker.
#pragma once

#include <phantomdb/exec/spread/cells.hpp>
#include <phantomdb/exec/spread/messages.hpp>
#include <phantomdb/exec/vector/dynamic_expressions.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

struct fragment_operators {
    plan::fragment fragment;
    bool gives_rows_early;  ///< before it has read all of its piece
    bool is_reverse;        ///< The driver reads its keys in falling order.
    std::unique_ptr<piece_run> piece = std::make_unique<piece_run>();
    any_operator root{};
    scanned_spans* driver = nullptr;       ///< inside `root`
    std::vector<std::size_t> positions{};  ///< of the columns that are wanted, in the chunks of `root`
    output_layout layout{};                ///< of these
    /// Where pieces interleave, the operators pass on the driver's row key as this (source, column).
    std::optional<std::pair<query::node, query::node>> key_column{};
    int key_position = -1;  ///< The chunks of `root` have it in this column, unless they are groups.

    /// Returns the position of the driver's row key among the columns of an operator, or -1.
    int key_in(output_layout const& columns) const {
        return key_column ? columns.position(key_column->first, key_column->second) : -1;
    }
    /// Returns a reader of all other columns, for DISTINCT.
    chunk_flow::key_reader columns_but_key(output_layout const& columns) const {
        std::vector<any_expression> parts;
        std::vector<sql_type> types;
        for (std::size_t i = 0; i < columns.types.size(); ++i) {
            if (columns.columns[i] == key_column) continue;
            parts.push_back(std::make_unique<column_expression>(i, columns.types[i]));
            types.push_back(columns.types[i]);
        }
        return {expression_row(std::move(parts)), types};
    }

    /// Passes on all rows within `bounds`. Only groups come in pages, because the partial aggregate cannot spill.
    flow_signal run(dynamic_context& context, piece_bounds bounds, chunk_sink sink) {
        chunk wanted;
        auto pass = [&](chunk& unit) {
            wanted.columns.clear();
            for (std::size_t const position : positions) wanted.columns.push_back(unit.columns[position]);
            wanted.selection = unit.selection;
            wanted.count = unit.count;
            return sink(wanted);
        };
        for (std::optional<piece_bounds> rest = std::move(bounds); rest; rest = std::move(piece->rest)) {
            *piece = {};
            piece->order = {*std::move(rest), UINT64_MAX};
            piece->is_paged = fragment.is_paged && fragment.form == plan::fragment::kind::aggregate;
            if (root.run(context, pass) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

    /// Throws program_limit_exceeded above `most_bytes`: such a piece is for `run`.
    fragment_page run_page(dynamic_context& context, page_order const& order, cluster::key_filter const& owns = {},
                           std::size_t most_bytes = piece_run::most_bytes) {
        *piece = {};
        piece->order = order;
        piece->owns = owns;
        piece->is_paged = fragment.is_paged;
        fragment_page page;
        std::vector<std::size_t> row_ends;
        try {
            root.run(context, [&](chunk& unit) {
                for (std::size_t i = 0; i < unit.count; ++i) {
                    if (order.has_keys) codec::append_bytes(page.cells, key_of(unit, unit.row(i), page.rows + i));
                    for (std::size_t c = 0; c < positions.size(); ++c)
                        append_cell(page.cells, layout.types[c].id, unit.at(positions[c], unit.row(i)));
                    if (order.has_keys) row_ends.push_back(page.cells.size());
                    if (page.cells.size() > most_bytes)
                        throw error(errc::program_limit_exceeded, "a page of a fragment is too large");
                }
                piece->rows_given = page.rows += unit.count;
                piece->bytes_given = page.cells.size();
                return flow_signal::more;
            });
        } catch (error const& wrong) {
            if (!chunk_flow::is_of_one_row(wrong)) throw;
            page.failure = {std::string(wrong.code.view()), wrong.message, wrong.detail, wrong.hint, wrong.context};
        }
        // Sorts and hash joins are the only operators that change the order of the driver.
        if (order.has_keys && (fragment.form == plan::fragment::kind::repeated || !fragment.is_paged))
            page.cells = sorted_by_keys(page.cells, row_ends);
        page.rest = std::move(piece->rest);
        return page;
    }

private:
    /// `number` counts the rows of the page. An aggregate without GROUP BY has an empty key.
    std::string_view key_of(chunk const& unit, std::size_t row, std::size_t number) const {
        if (key_position >= 0)
            return unit.at(static_cast<std::size_t>(key_position), row).value.t.substr(schema::id_bytes);
        if (piece->first_keys.empty()) return {};
        return std::string_view(piece->first_keys[number]).substr(schema::id_bytes);
    }

    std::string sorted_by_keys(std::string_view cells, std::vector<std::size_t> const& row_ends) const {
        std::vector<std::pair<std::string_view, std::string_view>> rows(row_ends.size());
        for (std::size_t i = 0, begin = 0; i < rows.size(); begin = row_ends[i++]) {
            std::string_view rest = rows[i].second = cells.substr(begin, row_ends[i] - begin);
            codec::take_bytes(rest, rows[i].first);
        }
        std::ranges::sort(rows, [&](auto const& a, auto const& b) {
            if (a.first == b.first) return a.second.data() < b.second.data();
            return is_reverse ? b.first < a.first : a.first < b.first;
        });
        std::string sorted;
        sorted.reserve(cells.size());
        for (auto const& [key, row] : rows) sorted += row;
        return sorted;
    }
};

}  // namespace phantomdb::exec
