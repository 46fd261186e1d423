/// @file Defines the types that are one big-endian number with a text of its own: xid, xid8, cid, tid, pg_lsn and money.
#pragma once

#include <phantomdb/value/locale_settings.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <cstdio>
#include <cstdlib>

namespace phantomdb::packed {

/// PostgreSQL 15 takes any text for these: what is no number is 0.
inline std::string read_counter(type_id type, std::string_view text, format_settings const&) {
    return bytes_of(std::strtoull(std::string(text).c_str(), nullptr, 0), static_cast<std::size_t>(facts(type).size));
}
inline void print_counter(std::string& out, type_id, std::string_view stored, format_settings const&) {
    out += std::to_string(number_of(stored));
}
inline constexpr forms counter_forms{read_counter, print_counter};

/// Four bytes of block, two of offset.
inline std::string read_tid(type_id, std::string_view text, format_settings const&) {
    std::string_view rest = detail::trim_spaces(text);
    bool const opens = take(rest, "("), negative = take(rest, "-");
    std::int64_t const block = take_number(rest);
    bool const goes_on = take(rest, ",");
    skip_spaces(rest);
    std::int64_t const offset = take_number(rest);
    if (!opens || !goes_on || block < 0 || offset < 0 || offset > 0xffff || rest != ")")
        throw invalid_input("tid", text);
    return bytes_of(static_cast<uint128>((negative ? -block : block) << 16 | offset), 6);
}
/// The ctid of a row whose key is no small number is longer than a tid's forms allow (functions/row_place.hpp).
inline void require_short_tid(std::string_view stored) {
    if (stored.size() == 6) return;
    throw error(errc::feature_not_supported, "the ctid of this row can be compared, but not shown")
        .with_hint("Select the primary key instead.");
}
inline void send_tid(std::string& out, type_id, std::string_view stored) {
    require_short_tid(stored);
    out += stored;
}
inline void print_tid(std::string& out, type_id, std::string_view stored, format_settings const&) {
    require_short_tid(stored);
    out += '(' + std::to_string(number_of(stored) >> 16) + ',' + std::to_string(number_of(stored) & 0xffff) + ')';
}
inline constexpr forms tid_forms{read_tid, print_tid, nullptr, send_tid};

inline std::string read_lsn(type_id, std::string_view text, format_settings const&) {
    std::string_view rest = text;
    std::int64_t const high = take_number(rest, 16, 8), low = take(rest, "/") ? take_number(rest, 16, 8) : -1;
    if (high < 0 || low < 0 || !rest.empty()) throw invalid_input("pg_lsn", text);
    return bytes_of(static_cast<uint128>(high << 32 | low), 8);
}
inline void print_lsn(std::string& out, type_id, std::string_view stored, format_settings const&) {
    char text[20];
    std::snprintf(text, sizeof text, "%X/%X", number_of<unsigned>(stored.substr(0, 4)), number_of<unsigned>(stored));
    out += text;
}
inline constexpr forms lsn_forms{read_lsn, print_lsn};

/// Cents, written as in the locale "C": `-$1,234.56` or `(1234.56)`.
inline std::string read_money(type_id, std::string_view text, format_settings const& settings) {
    refuse_localized(settings, localized_text::money);
    std::string_view rest = text;
    auto skip_symbol = [&] {
        skip_spaces(rest);
        take(rest, "$");
        skip_spaces(rest);
    };
    skip_symbol();
    bool negative = take(rest, "-") || take(rest, "(");
    if (!negative) take(rest, "+");
    skip_symbol();
    int128 mills = 0;
    int decimals = -1;
    for (; !rest.empty(); rest.remove_prefix(1)) {
        char const c = rest.front();
        if (c == '.' && decimals < 0) decimals = 0;
        else if (!is_digit(c) && c != ',') break;
        if (!is_digit(c) || decimals == 3) continue;
        mills = std::min(mills * 10 + (c - '0'), int128{1} << 100);
        if (decimals >= 0) ++decimals;
    }
    for (int i = std::max(decimals, 0); i < 3; ++i) mills *= 10;
    if (rest.find_first_not_of(" \t\n\r)$+-") != rest.npos) throw invalid_input("money", text);
    negative = negative || rest.find('-') != rest.npos;
    int128 const cents = (mills + 5) / (negative ? -10 : 10);
    if (cents != static_cast<std::int64_t>(cents))
        throw error(errc::numeric_value_out_of_range, "value " + in_quotes(text) + " is out of range for type money");
    return bytes_of(static_cast<uint128>(cents), 8);
}
inline void print_money(std::string& out, type_id, std::string_view stored, format_settings const& settings) {
    refuse_localized(settings, localized_text::money);
    auto const cents = number_of<std::int64_t>(stored);
    std::string digits = to_text(abs(numeric::from(cents, 2)));
    for (std::size_t at = digits.size() - 3; at > 3;) digits.insert(at -= 3, 1, ',');
    out.append(cents < 0 ? "-$" : "$").append(digits);
}
inline constexpr forms money_forms{read_money, print_money};

}  // namespace phantomdb::packed
