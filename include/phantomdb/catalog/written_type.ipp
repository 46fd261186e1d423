/// @file Defines what catalog/written_type.hpp declares.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/catalog/written_type.hpp>
#include <phantomdb/schema/name_parts.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

namespace phantomdb::sql {

namespace {

/// The types that SQL has key words for, with their names in pg_catalog.
// clang-format off
constexpr std::pair<std::string_view, std::string_view> type_key_words[] = {
    {"smallint", "int2"}, {"int", "int4"}, {"integer", "int4"}, {"bigint", "int8"}, {"boolean", "bool"},
    {"real", "float4"}, {"float", "float8"}, {"double precision", "float8"}, {"dec", "numeric"}, {"decimal", "numeric"},
    {"char", "bpchar"}, {"character", "bpchar"}, {"nchar", "bpchar"}, {"national char", "bpchar"},
    {"national character", "bpchar"}, {"char varying", "varchar"}, {"character varying", "varchar"},
    {"nchar varying", "varchar"}, {"national char varying", "varchar"}, {"national character varying", "varchar"},
    {"bit varying", "varbit"}, {"time with time zone", "timetz"}, {"time without time zone", "time"},
    {"timestamp with time zone", "timestamptz"}, {"timestamp without time zone", "timestamp"}};
constexpr std::string_view interval_ranges[] = {
    "year", "month", "day", "hour", "minute", "second", "year to month", "day to hour", "day to minute", "day to second",
    "hour to minute", "hour to second", "minute to second"};
// clang-format on

/// The name in pg_catalog that lower-case `words` stand for; empty where they are no key words of a type.
std::string_view type_of_key_words(std::string_view words, int precision) {
    constexpr int bits_of_real = 24;
    if (words == "float" && precision > 0 && precision <= bits_of_real) return "float4";
    constexpr std::string_view prefix = "interval ";
    if (words.starts_with(prefix) && std::ranges::count(interval_ranges, words.substr(prefix.size())) > 0)
        return "interval";
    for (auto const& [spelling, name] : type_key_words) {
        if (spelling == words) return name;
    }
    return {};
}

/// Reads words, one list of modifiers among them, and the bounds of an array.
class type_name_reader {
public:
    explicit type_name_reader(std::string_view written) : written_(written), tokens_(written), next_(tokens_.next()) {}

    written_type read() {
        read_words();
        require(!words_.empty());
        if (take('(')) {
            std::from_chars(next_.text.data(), next_.text.data() + next_.text.size(), precision_);
            skip_to(')');
            read_words();
        }
        bool is_array = next_.is_word("array");
        if (is_array) advance();
        for (; take('['); is_array = true) skip_to(']');
        require(next_.text.empty());
        std::string_view const built_in = type_of_key_words(words_, precision_);
        if (!built_in.empty()) return {{"pg_catalog", std::string(built_in)}, is_array};
        try {
            return {schema::split_name(words_), is_array};
        } catch (error const&) {
            throw invalid_type_name(written_);
        }
    }

private:
    void read_words() {
        for (; !next_.text.empty() && !next_.is_word("array"); advance()) {
            char const first = next_.text.front();
            bool const is_word = ((first | 32) >= 'a' && (first | 32) <= 'z') || first == '_' || (first & 0x80) != 0;
            if (!is_word && first != '"' && first != '.') return;
            if (!words_.empty()) words_ += ' ';
            words_ += is_word ? schema::split_name(next_.text).front() : std::string(next_.text);
        }
    }
    void advance() { next_ = tokens_.next(); }
    bool take(char punctuation) {
        if (!next_.is(punctuation)) return false;
        advance();
        return true;
    }
    void skip_to(char punctuation) {
        for (; !take(punctuation); advance()) require(!next_.text.empty());
    }
    void require(bool condition) const {
        if (!condition) throw invalid_type_name(written_);
    }

    std::string_view written_;
    token_reader tokens_;
    token next_;
    std::string words_;
    int precision_ = 0;
};

}  // namespace

written_type read_written_type(std::string_view written) { return type_name_reader(written).read(); }

}  // namespace phantomdb::sql
