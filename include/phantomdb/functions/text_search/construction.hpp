/// @file Declares how vectors and queries are made from text.
#pragma once

#include <phantomdb/functions/text_search/normalizer.hpp>

namespace phantomdb::text_search {

/// Collects the lexemes of one tsvector.
class vector_builder {
public:
    /// Returns whether the text has lexemes. Its positions follow those of the texts before it.
    bool add(analysis const& how, std::string_view text);
    /// Keeps a phrase from spanning two texts.
    void skip_position() { position_ = next_position(position_); }
    /// Throws `program_limit_exceeded`.
    std::string finish();

private:
    struct occurrence {
        std::uint64_t head;  ///< The first eight bytes, big-endian, decide most comparisons.
        std::size_t offset;
        std::uint32_t size, position;
    };

    std::string_view word_of(occurrence const& entry) const { return {words_.data() + entry.offset, entry.size}; }
    void append(std::string_view lexeme, unsigned position);
    void compact();

    std::string words_;
    std::vector<occurrence> occurrences_;
    unsigned position_ = 0;
};

/// They stand for `to_tsquery`, `plainto_tsquery`, `phraseto_tsquery` and `websearch_to_tsquery`.
enum class query_syntax : std::uint8_t { operators, plain, phrase, web };

std::string query_of_text(analysis const& how, std::string_view text, query_syntax syntax);

}  // namespace phantomdb::text_search
