#pragma once

#include <phantomdb/formats/sqlite/column_survey.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::formats::sqlite {
namespace {

/// The first rows follow SQLite's rules for affinity. Returns `unknown` if the declaration says nothing.
type_id type_of_declaration(std::string_view declaration) {
    constexpr std::pair<std::string_view, type_id> words[] = {
        {"int", type_id::int8},           {"char", type_id::text},           {"clob", type_id::text},
        {"text", type_id::text},          {"blob", type_id::bytea},          {"real", type_id::float8},
        {"floa", type_id::float8},        {"doub", type_id::float8},         {"bool", type_id::boolean},
        {"num", type_id::numeric},        {"dec", type_id::numeric},         {"money", type_id::numeric},
        {"datetime", type_id::timestamp}, {"timestamp", type_id::timestamp}, {"date", type_id::date},
        {"time", type_id::time},          {"json", type_id::json},           {"uuid", type_id::uuid},
        {"guid", type_id::uuid}};
    std::string const lower = ascii_lowered(declaration);
    for (auto const& [word, type] : words) {
        if (lower.find(word) != lower.npos) return type;
    }
    return type_id::unknown;
}

/// Recognizes only SQLite's own ISO forms, because SQL would also take words such as `now`, and guess at `01/02/03`.
type_id temporal_type_of(std::string_view text) {
    auto const take = [&](std::string_view pattern) {
        auto const matches = [](char wanted, char c) { return wanted == '0' ? c >= '0' && c <= '9' : c == wanted; };
        if (!std::ranges::equal(pattern, text.substr(0, pattern.size()), matches)) return false;
        text.remove_prefix(pattern.size());
        return true;
    };
    bool const has_date = take("0000-00-00");
    if (has_date && text.empty()) return type_id::date;
    if ((has_date && !take(" ") && !take("T")) || !take("00:00")) return type_id::text;
    if (take(":00") && take(".0")) {
        for (int digits = 1; digits < 6 && take("0");) ++digits;
        // Further digits would be rounded away, unless they are zeros.
        text.remove_prefix(std::min(text.find_first_not_of('0'), text.size()));
    }
    if (text.empty()) return has_date ? type_id::timestamp : type_id::time;
    take(" ");
    bool const has_zone = take("Z") || take("+00:00") || take("-00:00") || take("+00") || take("-00");
    return has_date && has_zone && text.empty() ? type_id::timestamptz : type_id::text;
}

bool is_valid_as(type_id type, std::string_view text, arena& memory) {
    try {
        parse_text({type}, text, memory, {});
        return true;
    } catch (error const&) {
        return false;
    }
}

bool is_temporal_type(type_id type) { return type >= type_id::date && type <= type_id::timestamptz; }

}  // namespace

column_survey::column_survey(std::string_view declared_type)
    : declaration_(declared_type), declared_(type_of_declaration(declared_type)) {}

std::size_t column_survey::add(statement const& row, int column, arena& memory) {
    switch (row.class_of(column)) {
        case storage_class::null: has_nulls_ = true; return 1;
        case storage_class::real: has_reals_ = true; return 8;
        case storage_class::blob: has_blobs_ = true; return row.bytes(column).size() + 1;
        case storage_class::text: add_text(row.bytes(column), memory); return row.bytes(column).size() + 1;
        case storage_class::integer: break;
    }
    constexpr std::int64_t largest_exact = std::int64_t{1} << 53;
    std::int64_t const value = row.integer(column);
    has_integers_ = true;
    has_integers_past_one_ = has_integers_past_one_ || value < 0 || value > 1;
    has_integers_past_double_ = has_integers_past_double_ || value > largest_exact || value < -largest_exact;
    return 1;
}

void column_survey::add_text(std::string_view text, arena& memory) {
    has_texts_ = true;
    has_binary_texts_ = has_binary_texts_ || find_invalid_utf8(text) != text.npos;
    if (has_binary_texts_ || text_type_ == type_id::text) return;
    type_id type = type_id::text;
    if (is_temporal_type(declared_)) type = temporal_type_of(text);
    else if (declared_ == type_id::json || declared_ == type_id::uuid) type = declared_;
    if (type != type_id::text && !is_valid_as(type, text, memory)) type = type_id::text;
    auto const is_local = [](type_id id) { return id == type_id::date || id == type_id::timestamp; };
    if (text_type_ == type_id::unknown || text_type_ == type) text_type_ = type;
    else text_type_ = is_local(text_type_) && is_local(type) ? type_id::timestamp : type_id::text;
}

type_id column_survey::type() const {
    if (has_blobs_ || has_binary_texts_) return type_id::bytea;
    if (has_texts_) {
        // A JSON column has numeric affinity, so SQLite stores the document `1` as a number.
        if (has_numbers() && text_type_ != type_id::json) return type_id::text;
        return text_type_ == type_id::date && declared_ == type_id::timestamp ? declared_ : text_type_;
    }
    if (!has_numbers()) return declared_ == type_id::unknown ? type_id::text : declared_;
    if (declared_ == type_id::numeric || (has_reals_ && has_integers_past_double_)) return type_id::numeric;
    if (has_reals_) return type_id::float8;
    return declared_ == type_id::boolean && !has_integers_past_one_ ? type_id::boolean : type_id::int8;
}

std::string column_survey::explanation() const {
    type_id const chosen = type();
    std::string const result = std::string(facts(chosen).name);
    if (has_binary_texts_) return "becomes bytea, because it has text with zero bytes or invalid UTF-8";
    if (may_merge_values() && chosen != type_id::json)
        return "becomes " + result + ", because it has values of several kinds";
    if (declared_ == type_id::unknown || chosen == declared_ ||
        (is_temporal_type(declared_) && is_temporal_type(chosen)))
        return {};
    return "is declared as " + in_quotes(declaration_) + ", but its values make it " + result;
}

nullable_datum read_value(statement const& row, int column, type_id type, arena& memory) {
    storage_class const stored = row.class_of(column);
    if (stored == storage_class::null) return {};
    if (type == type_id::int8 || type == type_id::boolean) return datum{row.integer(column)};
    if (type == type_id::float8) return datum{row.real(column)};
    std::string_view text;
    // SQLite's own text for a real has only 15 digits.
    if (stored == storage_class::real) text = memory.copy(to_text({type_id::float8}, datum{row.real(column)}));
    else if (stored == storage_class::integer) text = memory.copy(std::to_string(row.integer(column)));
    else text = row.bytes(column);
    return type == type_id::text || type == type_id::bytea ? datum{text} : parse_text({type}, text, memory, {});
}

}  // namespace phantomdb::formats::sqlite
