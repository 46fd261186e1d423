/// @file Reads and checks the options of `ts_headline`.
#pragma once

#include <phantomdb/functions/text_search/headline.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb::text_search {

namespace {

/// Takes a string in one of `quotes`, or a word up to a space or `end`. Returns nothing if the text ends too early.
std::optional<std::string> take_headline_word(std::string_view& rest, std::string_view quotes, char end) {
    if (rest.empty()) return std::nullopt;
    char const first = rest[0];
    rest.remove_prefix(1);
    std::string word;
    if (!is_one_of(first, quotes)) {
        for (word = first; !rest.empty() && rest[0] != end && !packed::is_space(rest[0]); rest.remove_prefix(1))
            word += rest[0];
        return word;
    }
    while (!rest.empty()) {
        char const c = rest[0];
        rest.remove_prefix(1);
        bool const is_doubled = (c == first || (c == '\\' && first == '\'')) && packed::take(rest, {&c, 1});
        if (c == first && !is_doubled) return word;
        word += c;
    }
    return std::nullopt;
}

void set_headline_option(headline_options& options, std::string const& written, std::string const& text) {
    constexpr std::string_view truths[] = {"1", "on", "true", "t", "y", "yes"};
    std::string const name = lower_case(written);
    if (name == "maxwords") options.max_words = detail::parse_integer(type_id::int4, text);
    else if (name == "minwords") options.min_words = detail::parse_integer(type_id::int4, text);
    else if (name == "shortword") options.short_word = detail::parse_integer(type_id::int4, text);
    else if (name == "maxfragments") options.max_fragments = detail::parse_integer(type_id::int4, text);
    else if (name == "startsel") options.start = text;
    else if (name == "stopsel") options.stop = text;
    else if (name == "fragmentdelimiter") options.delimiter = text;
    else if (name == "highlightall") options.highlights_all = std::ranges::count(truths, lower_case(text)) != 0;
    else throw error(errc::invalid_parameter_value, "unrecognized headline parameter: " + packed::in_quotes(written));
    if (text.size() > INT16_MAX)
        throw error(errc::invalid_parameter_value, "value for " + packed::in_quotes(written) + " is too long");
}

}  // namespace

headline_options read_headline_options(std::string_view text) {
    headline_options options;
    std::string_view rest = text;
    for (packed::skip_spaces(rest); !rest.empty(); packed::skip_spaces(rest)) {
        if (packed::take(rest, ",")) continue;
        auto const name = take_headline_word(rest, "\"", '=');
        packed::skip_spaces(rest);
        bool const has_equals = packed::take(rest, "=");
        packed::skip_spaces(rest);
        if (rest.starts_with("E'")) rest.remove_prefix(1);
        auto const setting = take_headline_word(rest, "\"'", ',');
        if (!name || !has_equals || !setting)
            throw error(errc::syntax_error, "invalid parameter list format: " + packed::in_quotes(text));
        set_headline_option(options, *name, *setting);
    }
    auto const require = [&](bool condition, char const* message) {
        if (!condition && !options.highlights_all) throw error(errc::invalid_parameter_value, message);
    };
    require(options.min_words < options.max_words, "MinWords should be less than MaxWords");
    require(options.min_words > 0, "MinWords should be positive");
    require(options.short_word >= 0, "ShortWord should be >= 0");
    require(options.max_fragments >= 0, "MaxFragments should be >= 0");
    return options;
}

}  // namespace phantomdb::text_search
