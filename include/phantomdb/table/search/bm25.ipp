/// @file Implements BM25, and top-k search by block-max MaxScore.
///
/// 1. A *window* of rows ends where the first of the terms' current segments ends. Each segment bounds its term's score.
/// 2. If the sum of the bounds cannot beat the k-th score, the window is skipped, and no block is decoded.
/// 3. The terms with the lowest bounds, whose sum cannot beat it, are *optional*. Only the other terms propose rows, and the
///    optional ones are looked up for as long as the row can still win.
#pragma once

#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/table/index/index_rows.hpp>
#include <phantomdb/table/search/bm25.hpp>
#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cmath>
#include <deque>
#include <map>

namespace phantomdb::exec {

bm25_parameters bm25_parameters::of(schema::index_descriptor const& index) {
    bm25_parameters parameters;
    auto const read = [&](std::string const& name, double& parameter, int limit) {
        auto const text = index.option(name);
        if (!text) return;
        parameter = parse_float8(*text);
        if (parameter >= 0 && parameter <= limit) return;
        throw error(errc::invalid_parameter_value,
                    "value " + std::string(*text) + " out of bounds for option \"" + name + "\"")
            .with_detail("Valid values are between 0 and " + std::to_string(limit) + ".");
    };
    read("k1", parameters.k1, 10);
    read("b", parameters.b, 1);
    return parameters;
}

bm25_query::bm25_query(postings::posting_source const& source, schema::index_descriptor const& index,
                       std::string_view text)
    : configuration_(index.text_configuration) {
    require_current_keys(index);
    std::map<std::string, double> counts;
    text_search::each_lexeme(configuration_, text, [&](std::string_view lexeme) {
        if (!lexeme.empty()) ++counts[std::string(lexeme)];
        if (counts.size() > max_terms)
            throw error(errc::program_limit_exceeded,
                        "a BM25 query can have at most " + std::to_string(max_terms) + " distinct terms");
    });
    auto const [k1, b] = bm25_parameters::of(index);
    postings::corpus_totals const totals = read_totals(source);
    auto const documents = static_cast<double>(totals.documents);
    base_ = k1 * (1 - b);
    per_length_ = totals.terms == 0 ? 0 : k1 * b * documents / static_cast<double>(totals.terms);
    for (auto const& [lexeme, count] : counts) {
        std::string key(1, '\0');
        postings::append_field(key, lexeme);
        double matches = 0;
        for (postings::segment_reader segments(source, key); segments.next();)
            matches += static_cast<double>(segments.count());
        terms_.push_back({lexeme, key, count * (k1 + 1) * std::log1p((documents - matches + 0.5) / (matches + 0.5))});
    }
}

double bm25_query::distance(std::string_view document) const {
    std::vector<std::uint32_t> counts(terms_.size());
    std::uint32_t length = 0;
    text_search::each_lexeme(configuration_, document, [&](std::string_view lexeme) {
        if (!lexeme.empty()) ++length;
        auto const match = std::ranges::lower_bound(terms_, lexeme, {}, &term::lexeme);
        if (match != terms_.end() && match->lexeme == lexeme)
            ++counts[static_cast<std::size_t>(match - terms_.begin())];
    });
    double sum = 0;
    for (std::size_t i = 0; i < terms_.size(); ++i) {
        if (counts[i] > 0) sum += score(terms_[i].weight, {counts[i], length});
    }
    return sum == 0 ? 0 : -sum;
}

class bm25_query::top_rows {
public:
    top_rows(bm25_query const& query, postings::posting_source const& source, std::size_t count,
             std::optional<scored_row> const& after)
        : query_(query), count_(count), after_(after) {
        for (term const& searched : query.terms_) {
            term_list& list = lists_.emplace_back(source, searched);
            if (advance(list)) active_.push_back(&list);
        }
    }

    std::vector<scored_row> run() && {
        for (std::string end_bytes; !active_.empty(); start_bytes_.swap(end_bytes)) {
            postings::row_id end = active_[0]->segments.last();
            double bound = 0;
            for (term_list const* list : active_) {
                end = std::min(end, list->segments.last());
                bound += list->bound;
            }
            end.append_to(end_bytes.erase());
            end = postings::row_id::of(end_bytes);
            if (bound > threshold_) search_window(end);
            std::erase_if(active_, [&](term_list* list) { return list->segments.last() == end && !advance(*list); });
        }
        std::sort_heap(best_.begin(), best_.end());
        return std::move(best_);
    }

private:
    /// Partial sums are taken in another order than scores, so they may be rounded differently.
    static constexpr double margin = 1 + 1e-12;

    struct term_list {
        term_list(postings::posting_source const& source, term const& searched)
            : segments(source, searched.key), weight(searched.weight) {}

        /// Skips the postings before `row`, and returns whether the next one is that row's.
        bool reach(postings::row_id const& row) {
            if (!std::exchange(is_decoded, true)) rest = segments.postings();
            while (!rest.empty() && rest.front().row < row) rest = rest.subspan(1);
            return !rest.empty() && rest.front().row == row;
        }

        postings::segment_reader segments;
        double weight;
        double bound = 0;
        double cumulative_bound = 0;  // It includes the lists before this one in `by_bound_`.
        double score = 0;             // It belongs to the current row.
        bool is_decoded = false;
        std::span<postings::posting const> rest;
    };

    bool advance(term_list& list) const {
        if (!list.segments.next()) return false;
        list.is_decoded = false;
        list.bound = 0;
        for (auto const frequency : list.segments.frontier())
            list.bound = std::max(list.bound, query_.score(list.weight, frequency));
        return true;
    }

    double take_score(term_list& list, postings::row_id const& row) const {
        if (!list.reach(row)) return list.score = 0;
        list.score = query_.score(list.weight, postings::term_frequency::of(list.rest.front().payload));
        list.rest = list.rest.subspan(1);
        return list.score;
    }

    /// Returns how many lists at the front of `by_bound_` are optional.
    std::size_t sort_by_bound() {
        by_bound_ = active_;
        std::ranges::sort(by_bound_, {}, &term_list::bound);
        std::size_t optional = 0;
        double sum = 0;
        for (term_list* list : by_bound_) {
            list->cumulative_bound = sum += list->bound;
            if (sum * margin <= threshold_) ++optional;
        }
        return optional;
    }

    /// Skips the rows that could not win even if they reached the bounds of all other lists.
    void skip_losers(term_list& list, postings::row_id const& end) const {
        double const needed = threshold_ - (by_bound_.back()->cumulative_bound * margin - list.bound);
        if (needed <= 0) return;
        auto const may_win = [&](postings::posting const& entry) {
            return query_.score(list.weight, postings::term_frequency::of(entry.payload)) > needed || end < entry.row;
        };
        list.rest = {std::ranges::find_if(list.rest, may_win), list.rest.end()};
    }

    void search_window(postings::row_id const& end) {
        std::size_t const optional = sort_by_bound();
        auto const essential = std::span(by_bound_).subspan(optional);
        // The window begins after the row at which the previous one ended.
        for (term_list* list : essential) {
            if (list->reach(postings::row_id::of(start_bytes_)) && !start_bytes_.empty())
                list->rest = list->rest.subspan(1);
        }
        for (;;) {
            postings::row_id const* row = nullptr;
            for (term_list* list : essential) {
                skip_losers(*list, end);
                if (!list->rest.empty() && (row == nullptr || list->rest.front().row < *row))
                    row = &list->rest.front().row;
            }
            if (row == nullptr || end < *row) return;
            double sum = 0;
            for (term_list* list : essential) sum += take_score(*list, *row);
            std::size_t left = optional;
            for (; left > 0 && (sum + by_bound_[left - 1]->cumulative_bound) * margin > threshold_; --left)
                sum += take_score(*by_bound_[left - 1], *row);
            if (left == 0 && sum * margin > threshold_) offer(*row);
        }
    }

    void offer(postings::row_id const& row) {
        scored_row candidate{0, {}};
        for (term_list const* list : active_) candidate.score += list->score;
        if (candidate.score <= threshold_) return;
        row.append_to(candidate.row);
        if (after_ && !(*after_ < candidate)) return;
        if (best_.size() == count_) {
            std::pop_heap(best_.begin(), best_.end());
            best_.pop_back();
        }
        best_.push_back(std::move(candidate));
        std::push_heap(best_.begin(), best_.end());
        if (best_.size() == count_) threshold_ = best_.front().score;
    }

    bm25_query const& query_;
    std::size_t count_;
    std::optional<scored_row> const& after_;
    std::deque<term_list> lists_;
    std::vector<term_list*> active_, by_bound_;
    std::string start_bytes_;
    std::vector<scored_row> best_;  // It is a heap with the worst row on top.
    double threshold_ = 0;
};

std::vector<scored_row> bm25_query::best_rows(postings::posting_source const& source, std::size_t count,
                                              std::optional<scored_row> const& after) const {
    return top_rows(*this, source, count, after).run();
}

}  // namespace phantomdb::exec
