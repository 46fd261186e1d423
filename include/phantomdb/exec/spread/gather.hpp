/// @file Defines `gather`, the operator that has a fragment run where its rows are.
///
/// 1. The bounds of the driver and the map give the pieces, in the order of the scan.
/// 2. The first pieces are asked for at once. Those of this node are computed while the others are awaited.
/// 3. Pages are passed on in order, so rows come as they would without shards. A piece's next page is asked for before the last one is
///    passed on.
#pragma once

#include <phantomdb/cluster/shards/placed_rows.hpp>
#include <phantomdb/exec/spread/fragment_operators.hpp>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// Needs `statement_state::holders`. Holds at most a page for each of `most_pieces`, and the one that it is passing on.
class gather {
public:
    using flow = chunk_flow;
    static constexpr std::size_t most_pieces = 16, most_question_bytes = 2'500'000;

    /// `code` lacks its image, which `image` makes when a holder is first asked. `may_stop`: not all rows may be wanted.
    gather(fragment_operators here, fragment_code code, std::function<plan_image()> image, bool is_reverse,
           bool may_stop)
        : here_(std::move(here)),
          code_(std::move(code)),
          image_(std::move(image)),
          is_reverse_(is_reverse),
          may_stop_(may_stop),
          out_(here_.layout.types) {}

    flow_signal run(dynamic_context& context, chunk_sink sink) {
        std::vector<piece> pieces = pieces_of(context);
        bool const is_all_here = std::ranges::all_of(pieces, &piece::is_here);
        if (!is_all_here && !has_unstored_writes(context.shared.view) && prepare_request(context))
            return run_spread(context, pieces, sink);
        count(context, &operator_counters::shards_here, pieces.size());
        return here_.run(context, {}, sink);  // the view fetches what this node lacks
    }

private:
    struct piece {
        cluster::placed_shard const* shard;
        piece_bounds bounds;           ///< of what is yet to be read
        bool is_here;                  ///< this node runs it: it has the rows, or a holder has declined
        bool may_have_page = is_here;  ///< false where computing one ahead has failed, or would fetch rows
        std::optional<cluster::pending_call> call{};
        std::optional<fragment_page> page{};
    };

    flow_signal run_spread(dynamic_context& context, std::vector<piece>& pieces, chunk_sink sink) {
        // Where few rows may be wanted, little is read at first, and more with each page.
        bool const may_stop = (may_stop_ || context.shared.wants_first_rows) && here_.gives_rows_early;
        std::size_t ahead = may_stop ? 1 : most_pieces;
        request_.rows_to_read = may_stop ? 100 : UINT64_MAX;
        for (std::size_t at = 0; at < pieces.size();) {
            auto const open = std::span(pieces).subspan(at, std::min(ahead, pieces.size() - at));
            std::optional<fragment_page> const next = first_page_of(context, open);
            ahead = std::min(ahead * 2, most_pieces);
            if (!next) {
                count(context, &operator_counters::shards_here, 1);
                if (here_.run(context, pieces[at++].bounds, sink) == flow_signal::stop) return flow_signal::stop;
                continue;
            }
            fragment_page const& page = *next;
            if (request_.rows_to_read < UINT64_MAX / 8) request_.rows_to_read *= 8;
            if (page.rest) {
                pieces[at].bounds = *page.rest;
                if (ahead == most_pieces) ask(context, pieces[at]);
            } else {
                count(context, pieces[at].is_here ? &operator_counters::shards_here : &operator_counters::shards_there,
                      1);
                ++at;
            }
            if (pass(context, page, sink) == flow_signal::stop) return flow_signal::stop;
            if (page.failure) page.failure->raise();
        }
        return flow_signal::more;
    }

    std::vector<piece> pieces_of(dynamic_context& context) {
        cluster::placed_rows const& holders = *context.shared.holders;
        std::string const table = whole_table(here_.driver->layout()).from;
        auto const within_table = [&](std::string const& key) {
            return key.starts_with(table) ? key.substr(table.size()) : "";
        };
        std::vector<piece> pieces;
        cluster::map_span const* last = nullptr;
        for (key_span const& keys : here_.driver->evaluate(context)) {
            for (cluster::map_span const& span : holders.map().spans_in(keys.from, keys.to)) {
                if (std::exchange(last, &span) == &span) continue;
                pieces.push_back({span.shard,
                                  {within_table(span.from), within_table(span.to)},
                                  span.is_complete_on(holders.self())});
            }
        }
        if (is_reverse_) std::ranges::reverse(pieces);
        return pieces;
    }

    bool has_unstored_writes(sql_view const& view) const {
        auto const differs = [&](auto const& object) {
            return view.has_unstored_writes(storage::object_prefix(object.id), storage::object_end(object.id));
        };
        return std::ranges::any_of(code_.tables, [&](auto const& entry) {
            return differs(entry.second) || std::ranges::any_of(entry.second.indexes, differs);
        });
    }

    /// Returns false if the question would be too long.
    bool prepare_request(dynamic_context const& context) {
        if (request_.code.empty()) {
            code_.image = image_();
            request_.code = codec::pack(code_);
            code_.image = {};
        }
        request_.parameters.clear();
        for (auto const& [ordinal, type] : code_.parameters) {
            if (static_cast<std::size_t>(ordinal) >= context.shared.parameters.size()) return false;
            append_cell(request_.parameters, type, context.shared.parameters[ordinal]);
        }
        request_.formats = context.call.settings;
        request_.zone = context.call.settings.zone->name();
        request_.transaction_timestamp = context.call.transaction_timestamp;
        request_.statement_timestamp = context.call.statement_timestamp;
        request_.timing = context.shared.counters != nullptr ? std::optional(context.shared.timing) : std::nullopt;
        return request_.code.size() + request_.parameters.size() <= most_question_bytes;
    }

    void ask(dynamic_context& context, piece& one) {
        if (one.is_here || one.call) return;
        request_.bounds = one.bounds;
        std::string question;
        codec::append_fixed(question, build_fingerprint());
        question += codec::pack(request_);
        cluster::placed_rows const& holders = *context.shared.holders;
        one.call.emplace(
            holders.ask(holders.holders_by_preference(*one.shard), {one.shard->number}, std::move(question)));
    }

    /// The next page of the first piece; nothing where the rest of it is to be streamed here. The others get under way.
    std::optional<fragment_page> first_page_of(dynamic_context& context, std::span<piece> open) {
        for (piece& one : open) ask(context, one);
        piece& first = open.front();
        if (first.call) {
            for (piece& one : open) {
                if (one.may_have_page && !one.page) compute_ahead(context, one);
            }
            std::string const answer = first.call->wait(context.shared.cancel);
            first.call.reset();
            if (!answer.empty()) return received(context, answer);
            first.is_here = true;
        }
        return std::exchange(first.page, std::nullopt);
    }
    /// An error counts only once the piece is reached, and then streaming meets it again.
    void compute_ahead(dynamic_context& context, piece& one) {
        try {
            one.page = here_.run_page(context, one.bounds, request_.rows_to_read);
        } catch (error const&) {
            context.call.check_cancelled();
            one.may_have_page = false;
        }
    }

    fragment_page received(dynamic_context& context, std::string_view answer) const {
        auto page = codec::unpack<fragment_page>(answer);
        count(context, &operator_counters::answers, 1);
        count(context, &operator_counters::rows_received, page.rows);
        for (auto const& [plan_node, there] : page.operators) {
            operator_counters& sum = context.shared.counters->at(static_cast<std::size_t>(plan_node));
            operator_counters::publish(sum.rows, sum.rows + there.rows);
            operator_counters::publish(sum.loops, sum.loops + there.loops);
            operator_counters::publish(sum.unfiltered, sum.unfiltered + there.unfiltered);
            sum.nanoseconds += there.nanoseconds;
            sum.startup_nanoseconds += there.startup_nanoseconds;
        }
        for (auto const& [relation, there] : page.relations) {
            if (context.shared.usage != nullptr) context.shared.usage->of(relation) += there;
        }
        return page;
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

    void count(dynamic_context& context, std::uint64_t operator_counters::* what, std::uint64_t more) const {
        if (context.shared.counters != nullptr) (*context.shared.counters)[here_.fragment.root].*what += more;
    }

    fragment_operators here_;
    fragment_code code_;
    std::function<plan_image()> image_;
    bool is_reverse_, may_stop_;
    fragment_request request_;
    chunk_builder out_;
};

}  // namespace phantomdb::exec
