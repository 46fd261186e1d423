/// @file Chooses the excerpts of `ts_headline` as PostgreSQL 15 does.
///
/// 1. Each token that matches a lexeme of the query starts a cover: the shortest range from there that satisfies it.
/// 2. Without MaxFragments, each cover is fitted to the word limits, and the best one is shown.
/// 3. With it, the covers are cut into fragments, and the best ones that do not overlap are padded and shown.
#pragma once

#include <phantomdb/functions/text_search/headline.hpp>

namespace phantomdb::text_search {

namespace {

class headline_writer {
public:
    headline_writer(query_nodes query, headline_options const& options)
        : query_(query), options_(options), windows_(query) {}

    void add(token const& next, lookup result, std::string_view lexeme) {
        if (result != lookup::unknown) position_ = next_position(position_);
        bool is_repeat = false;
        for (std::size_t node = 0; has_lexeme(result) && node < query_.size(); ++node) {
            loop_.step();
            if (!query_[node].is_lexeme() || !query_[node].accepts_word(lexeme)) continue;
            windows_.add(node, items_.size(), position_);
            matches_.push_back(size());
            append({.source = next, .is_hit = !is_repeat, .is_repeat = is_repeat});
            is_repeat = true;
        }
        if (!is_repeat) append({.source = next});
    }

    std::string finish() {
        if (options_.max_fragments == 0 && options_.highlights_all) show({0, size() - 1});
        else if (!(options_.max_fragments == 0 ? show_best_cover() : show_fragments()))
            show(leading({0, size() - 1}, options_.min_words));
        std::string out;
        bool was_shown = false, has_excerpt = false;
        for (item const& next : items_) {
            if (next.is_repeat) continue;
            if (next.is_shown && !was_shown && std::exchange(has_excerpt, true)) out += options_.delimiter;
            was_shown = next.is_shown;
            if (!next.is_shown || is_followed_by_parts(next.source.type)) continue;
            if (next.source.type == token_type::tag && !options_.highlights_all) out += ' ';
            else if (next.is_hit) out.append(options_.start).append(next.source.text).append(options_.stop);
            else out += next.source.text;
        }
        return out;
    }

private:
    using index = std::int64_t;
    /// A token has one item for each lexeme of the query that it matches. The repeats count as words, but are not shown.
    struct item {
        token source;
        bool is_hit = false, is_repeat = false, is_shown = false;
    };
    /// Both ends are included.
    struct range {
        index first, last;
    };
    struct fragment {
        range items;
        index words, hits;
    };

    static bool is_followed_by_parts(token_type type) {
        return is_any_of(type, token_type::url, token_type::numhword, token_type::asciihword, token_type::hword);
    }

    void append(item const& next) {
        token_type const type = next.source.type;
        bool const is_word = !is_any_of(type, token_type::blank, token_type::tag) && !is_followed_by_parts(type);
        items_.push_back(next);
        words_before_.push_back(words_before_.back() + (is_word ? 1 : 0));
        hits_before_.push_back(hits_before_.back() + (next.is_hit ? 1 : 0));
    }

    index size() const { return std::ssize(items_); }
    item const& at(index i) const { return items_.begin()[i]; }
    index words(range part) const { return words_before_.begin()[part.last + 1] - words_before_.begin()[part.first]; }
    index hits(range part) const { return hits_before_.begin()[part.last + 1] - hits_before_.begin()[part.first]; }

    bool is_good_end(index i) const {
        using enum token_type;
        token const& source = at(i).source;
        return at(i).is_hit ||
               (words({i, i}) == 1 && std::ssize(source.text) > options_.short_word &&
                !is_any_of(source.type, sfloat, version, decimal, signed_integer, unsigned_integer, protocol, entity));
    }

    /// Returns the shortest start of `whole` that has `count` words, or all of it.
    range leading(range whole, index count) const {
        range part{whole.first, whole.first - 1};
        while (part.last < whole.last && words(part) < count) ++part.last;
        return part;
    }

    void show(range part) {
        for (index i = part.first; i <= part.last; ++i) items_.begin()[i].is_shown = !at(i).is_repeat;
    }

    void each_cover(function_ref<void(range)> visit) const {
        index const width_max =
            std::clamp<index>(10 * options_.max_words, 100, INT32_MAX) * std::max<index>(options_.max_fragments, 1);
        for (auto first = matches_.begin(); first != matches_.end(); ++first) {
            for (auto last = first; last != matches_.end() && *last - *first < width_max; ++last) {
                if (!windows_.matches(static_cast<std::size_t>(*first), static_cast<std::size_t>(*last))) continue;
                visit({*first, *last});
                break;
            }
        }
    }

    range fitted(range cover) const {
        range part = leading(cover, options_.max_words);
        if (index count = words(part); count >= options_.max_words) {
            for (index i = std::min(part.last + 1, cover.last); count > options_.min_words && !is_good_end(i); --i) {
                count -= words({i, i});
                part.last = i - 1;
            }
            return part;
        }
        auto const may_end_at = [&](index i) {
            return words(part) >= options_.max_words || (words(part) >= options_.min_words && is_good_end(i));
        };
        while (part.last + 1 < size() && !may_end_at(part.last)) ++part.last;
        if (words(part) >= options_.min_words) return part;
        while (part.first > 0 && !may_end_at(part.first)) --part.first;
        return part;
    }

    bool show_best_cover() {
        range best{0, -1};
        std::tuple<bool, index, bool> best_score{false, -1, false};
        each_cover([&](range cover) {
            range const part = fitted(cover);
            std::tuple const score{part.last >= cover.last, hits(part), is_good_end(part.last)};
            if (score <= best_score) return;
            best = part;
            best_score = score;
        });
        show(best);
        return best.last >= 0;
    }

    /// Returns the first fragment of a cover. Its counts leave out the token after the last word that fits, even if the
    /// fragment ends with it.
    fragment first_fragment(range cover) const {
        while (cover.first < cover.last && !at(cover.first).is_hit) ++cover.first;
        range const counted = leading(cover, options_.max_words);
        if (counted.last + 1 >= cover.last) return {cover, words(counted), hits(counted)};
        cover.last = counted.last + 1;
        while (!at(cover.last).is_hit) --cover.last;
        return {cover, words(counted) - words({cover.last + 1, counted.last + 1}), hits(counted)};
    }

    /// Gives half of the spare words to the front, and the rest to the back.
    range padded(fragment const& core) const {
        range front{core.items.first, core.items.first - 1}, back{core.items.last + 1, core.items.last};
        index const spare = options_.max_words - core.words;
        while (front.first > 0 && words(front) < spare / 2 && !at(front.first - 1).is_shown) --front.first;
        while (front.first <= front.last && !is_good_end(front.first)) ++front.first;
        while (back.last + 1 < size() && words(front) + words(back) < spare && !at(back.last + 1).is_shown) ++back.last;
        while (back.first <= back.last && !is_good_end(back.last)) --back.last;
        return {front.first, back.last};
    }

    bool show_fragments() {
        std::multimap<std::pair<index, index>, fragment> fragments;  // More hits come first, and then fewer words.
        each_cover([&](range cover) {
            while (cover.first <= cover.last) {
                fragment const next = first_fragment(cover);
                fragments.emplace(std::pair(-next.hits, next.words), next);
                cover.first = next.items.last + 1;
            }
        });
        std::vector<bool> is_taken(items_.size());
        index count = 0;
        for (auto const& [score, next] : fragments) {
            check_cancelled();
            if (count >= options_.max_fragments) break;
            if (std::any_of(is_taken.begin() + next.items.first, is_taken.begin() + next.items.last + 1,
                            std::identity()))
                continue;
            range const part = padded(next);
            show(part);
            std::fill(is_taken.begin() + part.first, is_taken.begin() + part.last + 1, true);
            ++count;
        }
        return count > 0;
    }

    query_nodes query_;
    headline_options const& options_;
    window_matcher windows_;
    std::vector<item> items_;
    std::vector<index> matches_, words_before_{0}, hits_before_{0};
    unsigned position_ = 0;
    long_loop loop_;
};

}  // namespace

std::string headline(analysis const& how, std::string_view text, query_nodes query, headline_options const& options) {
    headline_writer writer(query, options);
    how.each_token(
        text, [&](token const& next, lookup result, std::string_view lexeme) { writer.add(next, result, lexeme); });
    return writer.finish();
}

}  // namespace phantomdb::text_search
