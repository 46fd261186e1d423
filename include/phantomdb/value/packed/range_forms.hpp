/// @file Defines text, binary form and key of ranges and multiranges.
#pragma once

#include <phantomdb/value/packed/citext.hpp>
#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/packed/range.hpp>

#include <optional>

namespace phantomdb::packed {

class range_reader {
public:
    range_reader(type_id type, type_id subtype, std::string_view text, format_settings const& settings)
        : type_(type), is_multi_(is_multirange(type)), whole_(text), rest_(text), settings_(settings), set_(subtype) {}

    std::string read() {
        if (!is_multi_) {
            read_span();
            return set_.bytes();
        }
        if (!next_is("{")) fail("Missing left brace.");
        if (!next_is("}")) {
            do read_span();
            while (next_is(","));
            if (!next_is("}")) fail("Expected comma or end of multirange.");
        }
        require_end("Junk after closing right brace.");
        return set_.normalize().bytes();
    }

private:
    [[noreturn]] void fail(char const* why) const {
        throw error(errc::invalid_text_representation,
                    (is_multi_ ? "malformed multirange literal: " : "malformed range literal: ") + in_quotes(whole_))
            .with_detail(why);
    }
    bool next_is(std::string_view token) {
        skip_spaces(rest_);
        return take(rest_, token);
    }
    void require_end(char const* why) {
        skip_spaces(rest_);
        if (!rest_.empty()) fail(why);
    }

    void read_span() {
        check_cancelled();
        skip_spaces(rest_);
        if (detail::is_word(rest_.substr(0, 5), "empty")) {
            rest_.remove_prefix(5);
            if (!is_multi_) require_end("Junk after \"empty\" key word.");
            return;
        }
        bool const with_lower = take(rest_, "[");
        if (!with_lower && !take(rest_, "(")) fail("Missing left parenthesis or bracket.");
        auto const lower = read_bound();
        if (!take(rest_, ",")) fail("Missing comma after lower bound.");
        auto const upper = read_bound();
        bool const with_upper = take(rest_, "]");
        if (!with_upper && !take(rest_, ")")) fail("Too many commas.");
        if (!is_multi_) require_end("Junk after right parenthesis or bracket.");
        range_span span;
        if (lower)
            span.lower = {with_lower ? edge::before : edge::after,
                          parse_text({set_.subtype}, memory_.copy(*lower), memory_, settings_)};
        if (upper)
            span.upper = {with_upper ? edge::after : edge::before,
                          parse_text({set_.subtype}, memory_.copy(*upper), memory_, settings_)};
        set_.add(span, type_);
    }

    /// Without quotes and backslashes; nothing for an infinite bound.
    std::optional<std::string> read_bound() {
        auto at_end = [&] { return rest_.starts_with(',') || rest_.starts_with(')') || rest_.starts_with(']'); };
        if (at_end()) return std::nullopt;
        std::string text;
        for (bool is_quoted = false; is_quoted || !at_end();) {
            if (!take(rest_, "\\") && take(rest_, "\"") && !(is_quoted && rest_.starts_with('"'))) {
                is_quoted = !is_quoted;
                continue;
            }
            if (rest_.empty()) fail("Unexpected end of input.");
            text += rest_.front();
            rest_.remove_prefix(1);
        }
        return text;
    }

    type_id type_;
    bool is_multi_;
    std::string_view whole_, rest_;
    format_settings const& settings_;
    arena memory_;
    range_set set_;
};

inline std::string read_range(type_id type, std::string_view text, format_settings const& settings) {
    return range_reader(type, subtype_of(type), text, settings).read();
}

inline void print_range(std::string& out, type_id type, std::string_view stored, format_settings const& settings) {
    range_set const set(stored);
    auto print = [&](range_bound const& bound) {
        if (!bound.is_finite()) return;
        std::string const text = to_text({set.subtype}, bound.at, settings);
        bool const is_quoted = text.empty() || text.find_first_of("\"\\()[], \t\n\v\f\r") != std::string::npos;
        if (is_quoted) out += '"';
        for (char c : text) out.append(c == '"' || c == '\\' ? 2 : 1, c);
        if (is_quoted) out += '"';
    };
    if (is_multirange(type)) out += '{';
    else if (set.empty()) out += "empty";
    for (range_span const& span : set.spans) {
        if (&span != set.spans.data()) out += ',';
        out += span.lower.side == edge::before ? '[' : '(';
        print(span.lower);
        out += ',';
        print(span.upper);
        out += span.upper.side == edge::after ? ']' : ')';
    }
    if (is_multirange(type)) out += '}';
}

/// The first byte of a range's binary form.
namespace range_flag {
inline constexpr unsigned empty = 1, with_lower = 2, with_upper = 4, no_lower = 8, no_upper = 16;
}

inline std::string receive_range_over(type_id type, type_id subtype, std::string_view bytes) {
    range_set set(subtype);
    arena memory;
    auto receive = [&](std::string_view one) {
        unsigned const flags = take_big_endian<std::uint8_t>(one);
        auto next = [&] { return parse_binary({set.subtype}, take_sized(one), memory); };
        if (!(flags & range_flag::empty)) {
            range_span span;
            if (!(flags & range_flag::no_lower))
                span.lower = {flags & range_flag::with_lower ? edge::before : edge::after, next()};
            if (!(flags & range_flag::no_upper))
                span.upper = {flags & range_flag::with_upper ? edge::after : edge::before, next()};
            set.add(span, type);
        }
        if (!one.empty()) throw_bad_binary();
    };
    if (is_range(type)) {
        receive(bytes);
    } else {
        for (auto count = take_big_endian<std::uint32_t>(bytes); count > 0; --count) receive(take_sized(bytes));
        if (!bytes.empty()) throw_bad_binary();
    }
    return set.normalize().bytes();
}

inline std::string receive_range(type_id type, std::string_view bytes) {
    return receive_range_over(type, subtype_of(type), bytes);
}

inline void send_range(std::string& out, type_id type, std::string_view stored) {
    range_set const set(stored);
    if (is_multirange(type)) append_big_endian(out, static_cast<std::uint32_t>(set.spans.size()));
    else if (set.empty()) out += static_cast<char>(range_flag::empty);
    for (auto const& [lower, upper] : set.spans) {
        unsigned flags = !lower.is_finite()           ? range_flag::no_lower
                         : lower.side == edge::before ? range_flag::with_lower
                                                      : 0;
        flags |= !upper.is_finite() ? range_flag::no_upper : upper.side == edge::after ? range_flag::with_upper : 0;
        std::string one(1, static_cast<char>(flags));
        for (range_bound const& bound : {lower, upper}) {
            if (!bound.is_finite()) continue;
            std::string element;
            append_binary(element, {set.subtype}, bound.at);
            append_sized(one, element);
        }
        if (is_multirange(type)) append_sized(out, one);
        else out += one;
    }
}

/// A byte for -infinity, negative, not negative, infinity or NaN. Then, inverted if negative: the number of digits before the
/// point in four bytes, the number as text without trailing zeros, and 00.
inline void append_bound_key(std::string& out, numeric number) {
    bool const negative = number.is_negative();
    if (!number.is_finite()) return out.push_back(number.is_nan() ? '\5' : negative ? '\1' : '\4');
    out += negative ? '\2' : '\3';
    std::string const digits = to_text(normalized(abs(number)));
    for (char c : bytes_of(std::min(digits.find('.'), digits.size()), 4) + digits + '\0')
        out += negative ? static_cast<char>(~c) : c;
}

/// Bytes that sort as the value does, and do not begin those of another value.
inline void append_bound_key(std::string& out, type_id type, datum at) {
    switch (physical_of(type)) {
        case physical::integer: return append_big_endian(out, static_cast<std::uint64_t>(at.i) ^ sign_bit);
        case physical::numeric: return append_bound_key(out, at.n);
        case physical::floating: {
            auto const bits = std::bit_cast<std::uint64_t>(at.d);
            return append_big_endian(out, std::isnan(at.d) ? UINT64_MAX : at.d < 0 ? ~bits : bits | sign_bit);
        }
        case physical::interval:
            out += bytes_of(static_cast<uint128>(normalized_microseconds(at.v)) ^ (uint128{1} << 127), 16);
            return;
        case physical::uuid: out.append(reinterpret_cast<char const*>(at.u.octets), sizeof at.u.octets); return;
        case physical::text:
            if (type == type_id::citext) {
                std::string folded;
                citext_forms.key(folded, at.t);
                return append_bound_key(out, type_id::text, datum{std::string_view(folded)});
            }
            for (char c : type == type_id::bpchar ? without_trailing_blanks(at.t) : at.t) {
                out += c;
                if (c == '\0') out += '\xff';
            }
            out.append("\0\1", 2);
    }
}

/// For each bound its `edge` if it is infinite; else 01, its value and its `edge`.
inline void range_key(std::string& out, std::string_view stored) {
    range_set const set(stored);
    for (range_span const& span : set.spans) {
        for (range_bound const& bound : {span.lower, span.upper}) {
            if (bound.is_finite()) {
                out += '\1';
                append_bound_key(out, set.subtype, bound.at);
            }
            out += static_cast<char>(bound.side);
        }
    }
}

inline constexpr forms range_forms{read_range, print_range, receive_range, send_range, range_key};

}  // namespace phantomdb::packed
