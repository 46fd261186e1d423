/// @file Implements `to_tsvector` and the four constructors of queries.
#pragma once

#include <phantomdb/functions/text_search/construction.hpp>
#include <phantomdb/value/packed/tsquery_reader.hpp>

namespace phantomdb::text_search {

void vector_builder::append(std::string_view lexeme, unsigned position) {
    std::uint64_t head = 0;
    for (std::size_t i = 0; i < std::min<std::size_t>(lexeme.size(), 8); ++i)
        head |= std::uint64_t{static_cast<unsigned char>(lexeme[i])} << (56 - 8 * i);
    occurrences_.push_back({head, words_.size(), static_cast<std::uint32_t>(lexeme.size()), position});
    words_ += lexeme;
}

/// Drops the repetitions of a huge text, which bounds memory and the time between checks for cancellation.
void vector_builder::compact() {
    std::string const vector = finish();
    words_.clear();
    occurrences_.clear();
    for (packed::lexeme_entry const& entry : packed::lexeme_range(vector)) {
        for (std::size_t i = 0; i < entry.size(); ++i) append(entry.word, entry.position(i));
    }
}

bool vector_builder::add(analysis const& how, std::string_view text) {
    constexpr std::size_t occurrences_max = 1 << 19, reserved_bytes_max = 1 << 16;
    if (occurrences_.empty()) {
        words_.reserve(std::min(text.size(), reserved_bytes_max));
        occurrences_.reserve(words_.capacity() / 6);
    }
    bool has_lexemes = false;
    how.each_token(text, [&](token const&, lookup result, std::string_view lexeme) {
        if (result != lookup::unknown) position_ = next_position(position_);
        if (!has_lexeme(result)) return;
        if (occurrences_.size() == occurrences_max) compact();
        append(lexeme, position_);
        has_lexemes = true;
    });
    return has_lexemes;
}

std::string vector_builder::finish() {
    constexpr std::size_t positions_max = packed::lexeme_positions_max - 1;  // PostgreSQL keeps one fewer than fit.
    std::ranges::sort(occurrences_, [&](occurrence const& a, occurrence const& b) {
        if (a.head != b.head) return a.head < b.head;
        int const order = a.size < 8 ? 0 : word_of(a).compare(word_of(b));
        return order != 0 ? order < 0 : a.position < b.position;
    });
    packed::tsvector_writer out(4 + words_.size() + 5 * occurrences_.size());
    std::string positions;
    for (auto next = occurrences_.begin(); next != occurrences_.end(); positions.clear()) {
        occurrence const& first = *next;
        unsigned last = 0;
        do {
            if (next->position != last && positions.size() < 2 * positions_max)
                packed::append_position(positions, next->position, 0);
            last = next->position;
            ++next;
        } while (next != occurrences_.end() && next->head == first.head && word_of(*next) == word_of(first));
        out.add({word_of(first), positions});
    }
    return out.finish();
}

namespace {

/// Adds one operand: the lexemes of `written.word` with `link` between them.
void add_normalized_operand(packed::tsquery_builder& query, analysis const& how, packed::tsquery_node const& written,
                            packed::tsquery_kind link = packed::tsquery_kind::phrase) {
    unsigned position = 0, last = 0;
    query.open();
    query.open();  // The inner parentheses hold the lexemes of one position.
    how.each_token(written.word, [&](token const&, lookup result, std::string_view lexeme) {
        if (result != lookup::unknown) position = next_position(position);
        if (!has_lexeme(result)) return;
        if (position == last) {
            query.add_operator(packed::tsquery_kind::conjunction);
        } else if (last != 0) {
            query.close();
            query.add_operator(link, static_cast<std::uint16_t>(position - last));
            query.open();
        }
        query.add_lexeme(
            {.weights = written.weights, .is_prefix = written.is_prefix || result == lookup::prefix, .word = lexeme});
        last = position;
    });
    if (last == 0) query.add_stop_word();
    query.close();
    query.close();
}

void skip_web_punctuation(std::string_view& text) {
    while (!text.empty() && (packed::begins_with_space(text) || packed::is_tsquery_operator(text[0])))
        text.remove_prefix(character_size(text[0]));
}

std::string_view take_web_operand(std::string_view& text) {
    bool const is_quoted = packed::take(text, "\"");
    std::size_t size = is_quoted ? text.find('"') : 1;
    while (size < text.size() && !is_one_of(text[size], "\":") && !packed::is_tsquery_operator(text[size]) &&
           !packed::begins_with_space(text.substr(size)))
        ++size;
    std::string_view const operand = text.substr(0, size);
    text.remove_prefix(operand.size());
    if (is_quoted) packed::take(text, "\"");
    return operand;
}

/// "or" is an operator if it is a whole word, and something follows the character after it.
bool take_web_or(std::string_view& text) {
    if (text.size() < 3 || !is_one_of(text[0], "oO") || !is_one_of(text[1], "rR")) return false;
    if (is_one_of(text[2], "-_") || (class_at(text, 2) & alphanumeric_classes) != 0) return false;
    std::string_view rest = text.substr(2 + character_size(text[2]));
    packed::skip_lexeme_spaces(rest);
    if (!rest.empty()) text.remove_prefix(2);
    return !rest.empty();
}

void read_web_query(packed::tsquery_builder& query, analysis const& how, std::string_view text) {
    packed::skip_lexeme_spaces(text);
    if (text.empty()) return;
    for (;;) {
        check_cancelled();
        skip_web_punctuation(text);
        if (packed::take(text, "-")) {
            query.add_operator(packed::tsquery_kind::negation);
            continue;
        }
        add_normalized_operand(query, how, {.word = take_web_operand(text)});
        skip_web_punctuation(text);
        if (text.empty()) return;
        query.add_operator(take_web_or(text) ? packed::tsquery_kind::disjunction : packed::tsquery_kind::conjunction);
    }
}

}  // namespace

std::string query_of_text(analysis const& how, std::string_view text, query_syntax syntax) {
    packed::tsquery_builder builder(text);
    if (syntax == query_syntax::operators) {
        packed::tsquery_reader(text, builder).run([&](packed::tsquery_node const& word) {
            add_normalized_operand(builder, how, word);
        });
    } else if (syntax == query_syntax::web) {
        read_web_query(builder, how, text);
    } else if (!text.empty()) {
        add_normalized_operand(
            builder, how, {.word = text},
            syntax == query_syntax::plain ? packed::tsquery_kind::conjunction : packed::tsquery_kind::phrase);
    }
    std::string query = builder.finish();
    if (how.session != nullptr && packed::leading_count(query) == 0) {
        how.session->send_notice(
            {{},
             builder.is_blank() ? "text-search query doesn't contain lexemes: " + packed::in_quotes(text)
                                : "text-search query contains only stop words or doesn't contain lexemes, ignored"});
    }
    return query;
}

}  // namespace phantomdb::text_search
