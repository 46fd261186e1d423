/// @file Defines the operator classes of pg_trgm. A key is the three characters of a trigram in UTF-8.
///
/// A pattern is read from left to right, with the set of the pairs of characters that can precede the current place. If
/// the next character completes a trigram with each of them, a matching text has one of those trigrams.
#pragma once

#include <phantomdb/functions/packed/trigram.hpp>
#include <phantomdb/functions/regex/syntax.hpp>
#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/query_parts.hpp>

#include <algorithm>

namespace phantomdb::search {

namespace {

using packed::trigram_window;

constexpr trigram_window unknown_window{0};

std::string trigram_key(packed::trigram trigram) {
    std::string key;
    for (int const shift : {42, 21, 0})
        append_utf8(key, static_cast<std::uint32_t>(trigram >> shift & packed::last_character));
    return key;
}

/// `name` is `=`, `^@`, or one of the LIKE operators.
key_query trigrams_of_pattern(std::string_view name, std::string_view pattern) {
    constexpr std::size_t max_trigrams = 1024;
    bool const is_like = name.starts_with('~');
    std::vector<key_query> keys;
    trigram_window window;
    auto const push = [&](char32_t c) {
        packed::trigram const trigram = window.push(packed::trigram_character(c));
        if (trigram != 0 && keys.size() < max_trigrams) keys.push_back(key_query::key(trigram_key(trigram)));
    };
    long_loop pace;
    for (std::size_t at = 0; at < pattern.size(); pace.step()) {
        char32_t const c = utf8::next(pattern, at);
        if (is_like && (c == '%' || c == '_')) window = unknown_window;
        else if (!is_like || c != '\\') push(c);
        else if (at < pattern.size()) push(utf8::next(pattern, at));
        else return key_query::everything();  // The operator reports the incomplete escape.
    }
    if (name != "^@") push(' ');
    return conjunction(std::move(keys));
}

/// Finds the trigrams of a regular expression in time linear in its size.
class regex_trigrams {
public:
    explicit regex_trigrams(exec::regex::syntax const& syntax) : syntax_(syntax) {}

    key_query read(exec::regex::node_id id, int depth) {
        constexpr int max_depth = 16;
        check_cancelled();
        if (depth > max_depth) return read_unknown();
        node const& part = syntax_.nodes[id];
        switch (part.what) {
            case node::kind::set: return read_set(syntax_.sets[part.index]);
            case node::kind::assertion: return read_assertion(part.place);
            case node::kind::lookaround: return key_query::everything();
            case node::kind::reference: return read_unknown();
            case node::kind::alternatives: return read_alternatives(part, depth);
            case node::kind::repetition: return read_repetition(part, depth);
            case node::kind::group:
            case node::kind::sequence: break;
        }
        std::vector<key_query> parts;
        parts.reserve(part.children.size());
        for (auto const child : part.children) parts.push_back(read(child, depth + 1));
        return conjunction(std::move(parts));
    }

private:
    using node = exec::regex::node;
    static constexpr std::size_t max_choices = 32;

    key_query read_unknown() {
        windows_.assign(1, unknown_window);
        return key_query::everything();
    }

    void add_windows(std::vector<trigram_window> const& others) {
        windows_.insert(windows_.end(), others.begin(), others.end());
        std::ranges::sort(windows_);
        windows_.erase(std::unique(windows_.begin(), windows_.end()), windows_.end());
        if (windows_.size() > max_choices) read_unknown();
    }

    key_query read_one_of(std::u32string_view characters) {
        if (windows_.size() * characters.size() > max_choices) read_unknown();
        std::vector<key_query> keys;
        std::vector<trigram_window> next;
        for (trigram_window const window : std::exchange(windows_, {})) {
            for (char32_t const c : characters) {
                packed::trigram const trigram = next.emplace_back(window).push(c);
                keys.push_back(trigram != 0 ? key_query::key(trigram_key(trigram)) : key_query::everything());
            }
        }
        add_windows(next);
        return disjunction(std::move(keys));
    }

    key_query read_set(exec::regex::character_set const& set) {
        std::u32string characters;
        std::size_t count = 0;
        for (auto const& [first, last] : set.ranges()) {
            count += last - first + 1;
            if (count > max_choices || last > 0x10ffff) return read_unknown();
            for (char32_t c = first; c <= last; ++c) {
                char32_t const folded = packed::trigram_character(c);
                if (characters.find(folded) == characters.npos) characters += folded;
            }
        }
        return characters.empty() ? read_unknown() : read_one_of(characters);
    }

    /// Word boundaries are ignored, because trigrams count more characters as letters than regular expressions do.
    key_query read_assertion(exec::regex::assertion place) {
        using exec::regex::assertion;
        if (place == assertion::text_end || place == assertion::line_end) return read_one_of(U" ");
        if (place == assertion::text_begin || place == assertion::line_begin) windows_.assign(1, trigram_window{});
        return key_query::everything();
    }

    key_query read_alternatives(node const& part, int depth) {
        auto const before = std::exchange(windows_, {});
        std::vector<key_query> branches;
        for (auto const child : part.children) {
            auto const after_others = std::exchange(windows_, before);
            branches.push_back(read(child, depth + 1));
            add_windows(after_others);
        }
        return disjunction(std::move(branches));
    }

    key_query read_repetition(node const& part, int depth) {
        auto const before = windows_;
        auto const child = part.children[0];
        // Only a single character is read more than once, so that nested repetitions do not multiply the work.
        bool const is_character = syntax_.nodes[child].what == node::kind::set;
        std::vector<key_query> turns(is_character ? static_cast<std::size_t>(std::clamp(part.least, 1, 3)) : 1);
        for (key_query& turn : turns) turn = read(child, depth + 1);
        if (part.most != std::ssize(turns)) {
            read_unknown();
            if (is_character) read(child, depth + 1);
        }
        if (part.least > 0) return conjunction(std::move(turns));
        add_windows(before);
        return key_query::everything();
    }

    exec::regex::syntax const& syntax_;
    std::vector<trigram_window> windows_{unknown_window};
};

/// No kind of similarity exceeds the share of the operand's trigrams that the text has.
key_query trigrams_of_similar(key_predicate const& predicate) {
    key_query query = key_query::nothing();
    for (packed::trigram const trigram : packed::trigram_set(predicate.operand.t))
        query.children.push_back(key_query::key(trigram_key(trigram)));
    std::size_t const size = query.children.size();
    if (predicate.name.starts_with("<->")) return size == 0 ? key_query::everything() : std::move(query);
    double const threshold =
        packed::trigram_threshold(predicate.context, predicate.name == "%"    ? packed::similarity_setting
                                                     : predicate.name == "%>" ? packed::word_similarity_setting
                                                                              : packed::strict_word_similarity_setting);
    while (query.count <= size && packed::common_share(query.count, size, query.count) < threshold) ++query.count;
    if (query.count == 0) return key_query::everything();
    if (query.count > size) return key_query::nothing();
    query.what = key_query::kind::at_least;
    return query;
}

}  // namespace

void trigram_keys(type_id, datum value, key_sink sink) {
    packed::each_trigram(value.t, [&](packed::trigram trigram) { sink(trigram_key(trigram), 0); });
}

key_query trigram_query(key_predicate const& predicate) {
    std::string_view const name = predicate.name;
    if (name.starts_with('%') || name.starts_with("<->")) return trigrams_of_similar(predicate).inexact();
    if (name != "~" && name != "~*") return trigrams_of_pattern(name, predicate.operand.t).inexact();
    bool const ignores_case = name == "~*" || predicate.column_type == type_id::citext;
    auto const syntax = exec::regex::parse(predicate.operand.t, {.ignore_case = ignores_case});
    return regex_trigrams(syntax).read(syntax.root, 0).inexact();
}

}  // namespace phantomdb::search
