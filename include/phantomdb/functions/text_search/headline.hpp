/// @file Declares `ts_headline` and its options.
#pragma once

#include <phantomdb/functions/text_search/matching.hpp>
#include <phantomdb/functions/text_search/normalizer.hpp>

namespace phantomdb::text_search {

struct headline_options {
    std::int64_t min_words = 15, max_words = 35, short_word = 3, max_fragments = 0;
    bool highlights_all = false;
    std::string start = "<b>", stop = "</b>", delimiter = " ... ";
};

/// Reads `name=value, …`. Throws `syntax_error` or `invalid_parameter_value`.
headline_options read_headline_options(std::string_view text);

std::string headline(analysis const& how, std::string_view text, query_nodes query, headline_options const& options);

}  // namespace phantomdb::text_search
