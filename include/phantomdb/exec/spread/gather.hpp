/// @file Defines `gather`, the operator that has a fragment run where its rows are.
///
/// 1. The bounds of the driver and the map give the pieces, in the order of the scan.
/// 2. The first pieces are asked for at once. Those of this node are computed while the others are awaited.
/// 3. Pages are passed on in order, so rows come as they would without shards. A piece's next page is asked for before the last one is
///    passed on.
/// 4. Where a range is divided by a hash, a `piece_merge` runs all of its pieces at once.
#pragma once

#include <phantomdb/exec/spread/fragment_caller.hpp>
#include <phantomdb/exec/spread/fragment_operators.hpp>
#include <phantomdb/exec/spread/piece_merge.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// Needs `statement_state::holders`. Holds at most a page for each of `most_pieces`, and the one that it is passing on.
class gather {
public:
    using flow = chunk_flow;
    static constexpr std::size_t most_pieces = 16;

    /// `may_stop`: not all rows may be wanted.
    gather(fragment_operators here, fragment_caller caller, bool may_stop)
        : here_(std::move(here)), caller_(std::move(caller)), may_stop_(may_stop), out_(here_.layout.types) {}

    flow_signal run(dynamic_context& context, chunk_sink sink) {
        std::vector<cluster::key_range> keys;
        for (key_span& span : here_.driver->evaluate(context))
            keys.emplace_back(std::move(span.from), std::move(span.to));
        std::vector<piece> pieces = pieces_of(context, keys);
        bool const is_all_here = std::ranges::all_of(pieces, &piece::is_here);
        if (!is_all_here && caller_.prepare(context, {keys.front().first, keys.back().second}))
            return run_spread(context, pieces, sink);
        caller_.count_pieces(context, true, pieces.size());
        return here_.run(context, {}, sink);  // the view fetches what this node lacks
    }

private:
    struct piece {
        cluster::placed_range range;
        piece_bounds bounds;           ///< of what is yet to be read
        bool is_here;                  ///< this node runs it: it has the rows, or a holder has declined
        bool may_have_page = is_here;  ///< false where computing one ahead has failed, or would fetch rows
        std::unique_ptr<cluster::piece_call> call{};
        std::optional<fragment_page> page{};

        bool needs_merge() const { return !is_here && range.pieces.size() > 1; }
    };

    flow_signal run_spread(dynamic_context& context, std::vector<piece>& pieces, chunk_sink sink) {
        // Where few rows may be wanted, little is read at first, and more with each page.
        bool const may_stop = (may_stop_ || context.shared.wants_first_rows) && here_.gives_rows_early;
        std::size_t ahead = may_stop ? 1 : most_pieces;
        rows_to_read_ = may_stop ? 100 : UINT64_MAX;
        for (std::size_t at = 0; at < pieces.size();) {
            if (pieces[at].needs_merge()) {
                piece_merge merge(here_, caller_, out_, pieces[at].range, here_.is_reverse);
                if (merge.run(context, {pieces[at++].bounds, rows_to_read_}, sink) == flow_signal::stop)
                    return flow_signal::stop;
                continue;
            }
            auto const open = std::span(pieces).subspan(at, std::min(ahead, pieces.size() - at));
            std::optional<fragment_page> const next = first_page_of(context, open);
            ahead = std::min(ahead * 2, most_pieces);
            if (!next) {
                caller_.count_pieces(context, true);
                if (here_.run(context, pieces[at++].bounds, sink) == flow_signal::stop) return flow_signal::stop;
                continue;
            }
            fragment_page const& page = *next;
            if (rows_to_read_ < UINT64_MAX / 8) rows_to_read_ *= 8;
            if (page.rest) {
                pieces[at].bounds = *page.rest;
                if (ahead == most_pieces) ask(context, pieces[at]);
            } else {
                caller_.count_pieces(context, pieces[at++].is_here);
            }
            if (pass(context, page, sink) == flow_signal::stop) return flow_signal::stop;
            if (page.failure) page.failure->raise();
        }
        return flow_signal::more;
    }

    std::vector<piece> pieces_of(dynamic_context& context, std::vector<cluster::key_range> const& keys) const {
        std::string const table = whole_table(here_.driver->layout()).from;
        auto const within_table = [&](std::string const& key) {
            return key.starts_with(table) ? key.substr(table.size()) : "";
        };
        std::vector<piece> pieces;
        for (cluster::placed_range& range : context.shared.holders->ranges_of(keys)) {
            piece_bounds bounds{within_table(range.keys.first), within_table(range.keys.second)};
            // A statement in one Raft group chooses its fragments by a map that may be newer than the snapshot's.
            bool const is_here = range.pieces.size() == 1 ? range.pieces.front().is_here : !here_.fragment.interleaves;
            pieces.push_back({std::move(range), std::move(bounds), is_here});
        }
        if (here_.is_reverse) std::ranges::reverse(pieces);
        return pieces;
    }

    void ask(dynamic_context& context, piece& one) {
        if (one.is_here || one.call || one.needs_merge()) return;
        one.call = caller_.ask(context, one.range, one.range.pieces.front().owner, {one.bounds, rows_to_read_});
    }

    /// The next page of the first piece; nothing where the rest of it is to be streamed here. The others get under way.
    std::optional<fragment_page> first_page_of(dynamic_context& context, std::span<piece> open) {
        for (piece& one : open) ask(context, one);
        piece& first = open.front();
        if (first.call) {
            for (piece& one : open) {
                if (one.may_have_page && !one.page) compute_ahead(context, one);
            }
            auto const call = std::move(first.call);
            if (auto page = caller_.receive(context, *call)) return page;
            first.is_here = true;
        }
        return std::exchange(first.page, std::nullopt);
    }
    /// An error counts only once the piece is reached, and then streaming meets it again.
    void compute_ahead(dynamic_context& context, piece& one) {
        try {
            one.page = here_.run_page(context, {one.bounds, rows_to_read_});
        } catch (error const&) {
            context.call.check_cancelled();
            one.may_have_page = false;
        }
    }

    flow_signal pass(dynamic_context& context, fragment_page const& page, chunk_sink sink) {
        std::string_view cells = page.cells;
        for (std::uint64_t left = page.rows; left > 0;) {
            context.call.check_cancelled();
            context.call.memory.reset();
            for (out_.clear(); left > 0 && !out_.full(); --left, out_.next_row()) {
                for (std::size_t c = 0; c < out_.width(); ++c) out_.put(c, take_cell(cells, out_.type(c)));
            }
            if (sink(out_.take()) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

    fragment_operators here_;
    fragment_caller caller_;
    bool may_stop_;
    std::uint64_t rows_to_read_ = 0;
    chunk_builder out_;
};

}  // namespace phantomdb::exec
