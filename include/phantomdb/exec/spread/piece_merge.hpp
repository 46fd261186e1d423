/// @file Defines `piece_merge`, which runs a fragment on the pieces of a range whose rows interleave.
///
/// Each row of a page comes with the key of the driver's row from which it stems, and a group with that of its first
/// row. Merging the pages by these keys restores the order of one scan over the whole range.
///
/// A piece's next page is needed when the merge reaches the key at which that page begins. All earlier rows of the range
/// have been passed on by then, and no later ones. So if the replica declines or a row fails, the session's node can
/// stream the range from that key on, and meets the error that a single server would.
#pragma once

#include <phantomdb/exec/spread/fragment_caller.hpp>
#include <phantomdb/exec/spread/fragment_operators.hpp>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace phantomdb::exec {

/// It lives for one run over one range, and borrows all that it is given. It holds up to two pages of each piece.
class piece_merge {
public:
    piece_merge(fragment_operators& here, fragment_caller& caller, chunk_builder& out,
                cluster::placed_range const& range, bool is_reverse)
        : here_(here), caller_(caller), out_(out), range_(range), is_reverse_(is_reverse) {}

    /// `first` has the bounds of the whole range.
    flow_signal run(dynamic_context& context, page_order const& first, chunk_sink sink) {
        for (cluster::placed_piece const& piece : range_.pieces) {
            stream& added = streams_.emplace_back(stream{piece, first});
            added.next.has_keys = true;
            ask(context, added);
        }
        std::vector<stream*> heap;
        for (stream& one : streams_) {
            if (!load_page(context, one)) return stream_here(context, first.bounds, sink);
            if (!one.is_over()) heap.push_back(&one);
        }
        auto const comes_later = [&](stream const* a, stream const* b) { return comes_before(*b, *a); };
        std::ranges::make_heap(heap, comes_later);
        for (out_.clear(); !heap.empty();) {
            std::ranges::pop_heap(heap, comes_later);
            stream& first_in_order = *heap.back();
            if (first_in_order.rows_left > 0) {
                take_row(first_in_order);
                if (out_.full() && flush(context, sink) == flow_signal::stop) return flow_signal::stop;
            } else {
                // The rows in `out_` borrow from the page that is about to be replaced.
                if (flush(context, sink) == flow_signal::stop) return flow_signal::stop;
                if (!load_page(context, first_in_order)) return recover(context, first_in_order, sink);
            }
            if (first_in_order.is_over()) heap.pop_back();
            else std::ranges::push_heap(heap, comes_later);
        }
        return flush(context, sink);
    }

private:
    struct stream {
        cluster::placed_piece const& piece;
        page_order next;  // It describes the page after this one, if `page.rest` says that there is one.
        std::unique_ptr<cluster::piece_call> call{};
        bool was_declined = false;
        fragment_page page{};
        std::uint64_t rows_left = 0;
        std::string_view key{}, cells{};  // These are of the page's next row.

        bool is_over() const { return rows_left == 0 && !page.rest; }
    };

    bool is_aggregate() const { return here_.fragment.form == plan::fragment::kind::aggregate; }

    /// Compares the next rows, or else the keys at which the next pages begin.
    bool comes_before(stream const& a, stream const& b) const {
        auto const position = [&](stream const& one) -> std::string_view {
            if (one.rows_left > 0) return one.key;
            return is_reverse_ ? one.next.bounds.to : one.next.bounds.from;
        };
        if (int const order = position(a).compare(position(b)); order != 0) return is_reverse_ ? order > 0 : order < 0;
        return a.rows_left == 0 && b.rows_left > 0;
    }

    void ask(dynamic_context& context, stream& one) {
        if (!one.call && !one.was_declined) one.call = caller_.ask(context, range_, one.piece.owner, one.next);
    }

    /// Returns false if the page has failed, or if the range is better streamed here.
    bool load_page(dynamic_context& context, stream& one) {
        ask(context, one);
        auto const call = std::move(one.call);
        std::optional<fragment_page> page = call ? caller_.receive(context, *call) : std::nullopt;
        if (!page && !(is_aggregate() && has_passed_rows_)) return false;
        // The groups that were passed on include later rows of the other pieces, so only this piece may be read again.
        one.was_declined = !page;
        one.page = page ? *std::move(page) : here_.run_page(context, one.next, one.piece.owns, SIZE_MAX);
        if (one.page.failure) return false;

        one.rows_left = one.page.rows;
        one.cells = one.page.cells;
        take_key(one);
        if (!one.page.rest) {
            caller_.count_pieces(context, one.was_declined || call->was_answered_here());
            return true;
        }
        one.next.bounds = *one.page.rest;
        if (one.next.rows_to_read < UINT64_MAX / 8) one.next.rows_to_read *= 8;
        if (one.next.rows_to_read >= least_rows_ahead) ask(context, one);
        return true;
    }

    static void take_key(stream& one) {
        if (one.rows_left > 0 && !codec::take_bytes(one.cells, one.key)) throw cluster::unreadable_answer();
    }

    void take_row(stream& one) {
        for (std::size_t c = 0; c < out_.width(); ++c) out_.put(c, take_cell(one.cells, out_.type(c)));
        out_.next_row();
        --one.rows_left;
        take_key(one);
    }

    flow_signal flush(dynamic_context& context, chunk_sink sink) {
        context.call.check_cancelled();
        if (out_.size() == 0) return flow_signal::more;
        context.call.memory.reset();
        has_passed_rows_ = true;
        flow_signal const signal = sink(out_.take());
        out_.clear();
        return signal;
    }

    flow_signal recover(dynamic_context& context, stream const& failed, chunk_sink sink) {
        piece_bounds const rest = failed.next.bounds;
        if (!is_aggregate() || !has_passed_rows_) return stream_here(context, rest, sink);
        // Another piece may have an earlier row that fails.
        auto discard = [](chunk&) { return flow_signal::more; };
        auto const failure = *failed.page.failure;
        stream_here(context, rest, chunk_sink(discard));
        failure.raise();
    }

    flow_signal stream_here(dynamic_context& context, piece_bounds const& bounds, chunk_sink sink) {
        for (stream& one : streams_) one.call.reset();
        caller_.count_pieces(context, true);
        return here_.run(context, bounds, sink);
    }

    /// A LIMIT may have enough after a short page, so the page after it is not computed ahead.
    static constexpr std::uint64_t least_rows_ahead = 50'000;

    fragment_operators& here_;
    fragment_caller& caller_;
    chunk_builder& out_;
    cluster::placed_range const& range_;
    bool const is_reverse_;
    std::deque<stream> streams_;
    bool has_passed_rows_ = false;
};

}  // namespace phantomdb::exec
