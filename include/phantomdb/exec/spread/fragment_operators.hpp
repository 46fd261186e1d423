/// @file Defines `fragment_operators`: a fragment made ready to run on one piece at a time, on a holder or on the asker.
#pragma once

#include <phantomdb/exec/spread/cells.hpp>
#include <phantomdb/exec/spread/messages.hpp>

#include <memory>
#include <vector>

namespace phantomdb::exec {

struct fragment_operators {
    plan::fragment fragment;
    bool gives_rows_early;  ///< before it has read all of its piece
    std::unique_ptr<piece_run> piece = std::make_unique<piece_run>();
    any_operator root{};
    scanned_spans* driver = nullptr;       ///< inside `root`
    std::vector<std::size_t> positions{};  ///< of the columns that are wanted, in the chunks of `root`
    output_layout layout{};                ///< of these

    /// Passes on all rows within `bounds`, not in pages.
    flow_signal run(dynamic_context& context, piece_bounds bounds, chunk_sink sink) {
        *piece = {};
        piece->bounds = std::move(bounds);
        chunk wanted;
        return root.run(context, [&](chunk& unit) {
            wanted.columns.clear();
            for (std::size_t const position : positions) wanted.columns.push_back(unit.columns[position]);
            wanted.selection = unit.selection;
            wanted.count = unit.count;
            return sink(wanted);
        });
    }

    /// Throws program_limit_exceeded above `piece_run::most_bytes`: such a piece is for `run`.
    fragment_page run_page(dynamic_context& context, piece_bounds bounds, std::uint64_t rows_to_read) {
        *piece = {};
        piece->bounds = std::move(bounds);
        piece->is_paged = fragment.is_paged;
        piece->rows_to_read = rows_to_read;
        fragment_page page;
        try {
            root.run(context, [&](chunk& unit) {
                for (std::size_t i = 0; i < unit.count; ++i) {
                    for (std::size_t c = 0; c < positions.size(); ++c)
                        append_cell(page.cells, layout.types[c].id, unit.at(positions[c], unit.row(i)));
                    if (page.cells.size() > piece_run::most_bytes)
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
        page.rest = std::move(piece->rest);
        return page;
    }
};

}  // namespace phantomdb::exec
