/// @file Defines what value/array_forms.hpp declares: order, text, binary form and casts of arrays.
#pragma once

#include <phantomdb/value/array.hpp>
#include <phantomdb/value/array_forms.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/temporal_text.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb {

std::strong_ordering compare_arrays(std::string_view a, std::string_view b) {
    array_value const left(a), right(b);
    std::size_t const shorter = std::min(left.size(), right.size());
    for (std::size_t i = 0; i < shorter; ++i) {
        nullable_datum const x = left[i], y = right[i];
        if (x.null && y.null) continue;
        if (x.null || y.null) return x.null <=> y.null;
        if (auto const order = compare(left.element_type(), x.value, y.value); order != 0) return order;
    }
    if (left.size() != right.size()) return left.size() <=> right.size();
    if (left.dimensions() != right.dimensions()) return left.dimensions() <=> right.dimensions();
    for (auto const member : {&array_dimension::length, &array_dimension::first}) {
        for (std::size_t i = 0; i < left.dimensions(); ++i) {
            auto const order = left.dimension(i).*member <=> right.dimension(i).*member;
            if (order != 0) return order;
        }
    }
    return std::strong_ordering::equal;
}

std::uint64_t hash_of_array(std::string_view array) {
    array_value const all(array);
    if (!is_comparable(all.element_type())) throw_not_comparable(all.element_type());
    std::uint64_t hash = 0x452821e638d01377u;
    for (std::size_t i = 0; i < all.size(); ++i) {
        nullable_datum const one = all[i];
        hash =
            mix(hash ^ (one.null ? 0x9216d5d98979fb1bu : hash_of(all.element_type(), one.value)), 0xe7037ed1a0b428dbu);
    }
    return hash;
}

std::string array_of_values(type_id element, std::span<nullable_datum const> values) {
    array_builder made(element);
    for (nullable_datum const& one : values) made.add(one);
    return made.take();
}

std::vector<nullable_datum> values_of_array(std::string_view array) {
    array_value const all(array);
    std::vector<nullable_datum> values(all.size());
    for (std::size_t i = 0; i < all.size(); ++i) values[i] = all[i];
    return values;
}

std::vector<nullable_datum> values_of_vector(std::string_view array) {
    if (array_value(array).dimensions() > 1)
        throw error(errc::feature_not_supported, "a std::vector cannot hold an array with several dimensions");
    return values_of_array(array);
}

// ---- text ----

namespace detail {

constexpr bool is_array_space(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

constexpr char array_delimiter(type_id array) { return array == array_of(type_id::box) ? ';' : ','; }

inline bool needs_quotes(std::string_view element, char delimiter) {
    if (element.empty() || is_word(element, "null")) return true;
    return std::any_of(element.begin(), element.end(), [delimiter](char c) {
        return c == '"' || c == '\\' || c == '{' || c == '}' || c == delimiter || is_array_space(c);
    });
}

/// Reads the text of an array in two passes, as PostgreSQL does: the first finds its shape and what is wrong with it.
class array_text_reader {
public:
    array_text_reader(std::string_view text, char delimiter) : text_(text), delimiter_(delimiter) {}

    template <class Add>
    std::vector<array_dimension> read(Add const& add) {
        std::vector<array_dimension> said = said_dimensions();
        if (!said.empty()) {
            if (next() != '=') fail("Missing \"=\" after array dimensions.");
            ++at_;
            skip_spaces();
            if (next() != '{') fail("Array contents must start with \"{\".");
        } else if (next() != '{') {
            fail("Array value must start with \"{\" or dimension information.");
        }
        std::size_t const begin = at_;
        std::vector<array_dimension> shape = count();
        if (!said.empty()) {
            bool const same = std::equal(said.begin(), said.end(), shape.begin(), shape.end(),
                                         [](auto const& a, auto const& b) { return a.length == b.length; });
            if (!same) fail("Specified array dimensions do not match array contents.");
            shape = std::move(said);
        }
        if (!shape.empty()) elements(begin, add);
        return shape;
    }

    [[noreturn]] void fail(std::string detail) const {
        throw error(errc::invalid_text_representation, "malformed array literal: \"" + std::string(text_) + "\"")
            .with_detail(std::move(detail));
    }

private:
    enum class state : std::uint8_t {
        no_level,
        level_started,
        element_started,
        quoted_element_started,
        quoted_element_completed,
        element_delimited,
        level_completed,
        level_delimited,
    };

    char next() const { return at_ < text_.size() ? text_[at_] : '\0'; }
    void skip_spaces() {
        while (is_array_space(next())) ++at_;
    }
    std::int32_t number(std::string const& missing) {
        std::size_t const begin = at_;
        while ((next() >= '0' && next() <= '9') || next() == '-' || next() == '+') ++at_;
        if (begin == at_) fail(missing);
        std::string_view digits = text_.substr(begin, at_ - begin);
        if (digits.starts_with('+')) digits.remove_prefix(1);
        std::int32_t made = 0;
        auto const result = std::from_chars(digits.data(), digits.data() + digits.size(), made);
        if (result.ec == std::errc::result_out_of_range) fail("Array bound is out of integer range.");
        return made;
    }
    static void check_count(std::size_t dimensions) {
        if (dimensions <= max_array_dimensions) return;
        throw error(errc::program_limit_exceeded,
                    "number of array dimensions (" + std::to_string(dimensions) + ") exceeds the maximum allowed (6)");
    }

    /// `[2:4][5]` in front of an array.
    std::vector<array_dimension> said_dimensions() {
        std::vector<array_dimension> shape;
        for (;;) {
            skip_spaces();
            if (next() != '[') return shape;
            ++at_;
            check_count(shape.size() + 1);
            std::int32_t first = 1, last = number("\"[\" must introduce explicitly-specified array dimensions.");
            if (next() == ':') {
                ++at_;
                first = last;
                last = number("Missing array dimension value.");
            }
            if (next() != ']') fail("Missing \"]\" after array dimensions.");
            ++at_;
            if (last < first) throw error(errc::array_subscript_error, "upper bound cannot be less than lower bound");
            std::int64_t const length = std::int64_t{last} - first + 1;
            if (length > INT32_MAX) fail("Array bound is out of integer range.");
            shape.push_back({static_cast<std::int32_t>(length), first});
        }
    }

    std::vector<array_dimension> count() {
        using enum state;
        constexpr std::size_t most = max_array_dimensions;
        std::int32_t items[most]{1, 1, 1, 1, 1, 1}, items_before[most]{};  // between two braces of a level
        std::size_t level = 0, depth = 1;
        bool quoted = false, empty = true, done = false;
        state now = no_level;
        auto is = [&](auto... allowed) { return (... || (now == allowed)); };
        auto unexpected = [&](char c) { fail(std::string("Unexpected \"") + c + "\" character."); };
        while (!done) {
            if (is(element_started, quoted_element_started)) empty = false;
            if (at_ >= text_.size()) fail("Unexpected end of input.");
            char const c = text_[at_++];
            if (c == '\\') {
                if (!is(level_started, element_started, quoted_element_started, element_delimited)) unexpected(c);
                if (now != quoted_element_started) now = element_started;
                if (at_ >= text_.size()) fail("Unexpected end of input.");
                ++at_;
            } else if (c == '"') {
                if (!is(level_started, quoted_element_started, element_delimited)) fail("Unexpected array element.");
                quoted = !quoted;
                now = quoted ? quoted_element_started : quoted_element_completed;
            } else if (quoted) {
                continue;
            } else if (c == '{') {
                if (!is(no_level, level_started, level_delimited)) unexpected(c);
                now = level_started;
                check_count(level + 1);
                depth = std::max(depth, ++level);
            } else if (c == '}') {
                bool const plain = is(element_started, quoted_element_completed, level_completed);
                if (!plain && !(level == 1 && now == level_started)) unexpected(c);
                now = level_completed;
                --level;
                if (items_before[level] != 0 && items[level] != items_before[level]) {
                    fail("Multidimensional arrays must have sub-arrays with matching dimensions.");
                }
                items_before[level] = items[level];
                items[level] = 1;
                done = level == 0;
            } else if (c == delimiter_) {
                if (!is(element_started, quoted_element_completed, level_completed)) unexpected(c);
                now = now == level_completed ? level_delimited : element_delimited;
                ++items[level - 1];
            } else if (!is_array_space(c)) {
                if (!is(level_started, element_started, element_delimited)) fail("Unexpected array element.");
                now = element_started;
            }
        }
        skip_spaces();
        if (at_ < text_.size()) fail("Junk after closing right brace.");
        std::vector<array_dimension> shape;
        if (empty) return shape;
        for (std::size_t i = 0; i < depth; ++i) shape.push_back({items_before[i], 1});
        return shape;
    }

    /// The text is known to be well-formed.
    template <class Add>
    void elements(std::size_t at, Add const& add) const {
        std::string element;
        bool some = false, quoted = false, had_quotes = false;
        std::size_t kept = 0;  // blanks behind this are not part of the element
        auto finish = [&] {
            if (!some) return;
            element.resize(kept);
            bool const null = !had_quotes && is_word(element, "null");
            add(null ? nullptr : &element);
            element.clear();
            kept = 0;
            some = had_quotes = false;
        };
        for (; at < text_.size(); ++at) {
            char c = text_[at];
            if (c == '\\') {
                c = text_[++at];
                some = had_quotes = true;
                element += c;
                kept = element.size();
            } else if (c == '"') {
                quoted = !quoted;
                some = had_quotes = true;
            } else if (quoted) {
                element += c;
                kept = element.size();
            } else if (c == '{' || c == '}' || c == delimiter_) {
                finish();
            } else if (!is_array_space(c)) {
                some = true;
                element += c;
                kept = element.size();
            } else if (some) {
                element += c;
            }
        }
    }

    std::string_view text_;
    char delimiter_;
    std::size_t at_ = 0;
};

inline std::string_view parse_vector_text(type_id type, std::string_view text, arena& memory) {
    array_builder made(element_of(type));
    for (;;) {
        while (!text.empty() && is_array_space(text.front())) text.remove_prefix(1);
        if (text.empty()) return memory.copy(made.take(0));
        std::string_view const one = text.substr(0, text.find_first_of(" \t\n\r\v\f"));
        made.add(datum{parse_integer(made.element_type(), one)});
        text.remove_prefix(one.size());
    }
}

}  // namespace detail

void append_array_text(std::string& out, sql_type type, std::string_view array, format_settings const& settings) {
    array_value const all(array);
    sql_type const element = element_of(type);
    if (is_catalog_vector(type.id)) {
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (i != 0) out += ' ';
            append_text(out, element, all[i].value, settings);
        }
        return;
    }
    if (all.size() == 0) {
        out += "{}";
        return;
    }
    std::vector<array_dimension> const shape = all.shape();
    if (std::any_of(shape.begin(), shape.end(), [](array_dimension const& d) { return d.first != 1; })) {
        for (array_dimension const& d : shape) {
            out += '[' + std::to_string(d.first) + ':' + std::to_string(std::int64_t{d.first} + d.length - 1) + ']';
        }
        out += '=';
    }
    // Elements between two braces, from inside: a row of the last dimension, rows of the last two, …
    std::vector<std::size_t> spans(shape.size(), 1);
    for (std::size_t d = shape.size(), span = 1; d-- > 0;) spans[d] = span *= static_cast<std::size_t>(shape[d].length);
    std::string text;
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (i != 0) out += detail::array_delimiter(type.id);
        for (std::size_t span : spans) {
            if (i % span == 0) out += '{';
        }
        if (nullable_datum const one = all[i]; one.null) {
            out += "NULL";
        } else {
            text.clear();
            append_text(text, element, one.value, settings);
            if (!detail::needs_quotes(text, detail::array_delimiter(type.id))) {
                out += text;
            } else {
                out += '"';
                for (char c : text) {
                    if (c == '"' || c == '\\') out += '\\';
                    out += c;
                }
                out += '"';
            }
        }
        for (std::size_t span : spans) {
            if ((i + 1) % span == 0) out += '}';
        }
    }
}

std::string_view parse_array_text(sql_type type, std::string_view text, arena& memory,
                                  format_settings const& settings) {
    if (is_catalog_vector(type.id)) return detail::parse_vector_text(type.id, text, memory);
    sql_type const element = element_of(type);
    array_builder made(element.id);
    arena scratch;
    detail::array_text_reader reader(text, detail::array_delimiter(type.id));
    auto const shape = reader.read([&](std::string const* one) {
        if (one == nullptr && settings.refuses_array_nulls)
            raise(errc::feature_not_supported, "NULL without quotes in an array is not supported with array_nulls off");
        made.add(one == nullptr ? nullable_datum{} : nullable_datum{parse_text(element, *one, scratch, settings)});
    });
    return memory.copy(made.take(shape));
}

// ---- binary ----

void append_array_binary(std::string& out, sql_type type, std::string_view array, format_settings const& settings) {
    using detail::append_big_endian;
    array_value const all(array);
    sql_type const element = element_of(type);
    append_big_endian(out, static_cast<std::uint32_t>(all.dimensions()));
    append_big_endian(out, std::uint32_t{all.has_nulls()});
    append_big_endian(out, oid_of(element));
    for (array_dimension const& d : all.shape()) {
        append_big_endian(out, static_cast<std::uint32_t>(d.length));
        append_big_endian(out, static_cast<std::uint32_t>(d.first));
    }
    for (std::size_t i = 0; i < all.size(); ++i) {
        nullable_datum const one = all[i];
        if (one.null) {
            append_big_endian(out, ~std::uint32_t{0});
            continue;
        }
        std::size_t const field = out.size();
        append_big_endian(out, std::uint32_t{0});
        append_binary(out, element, one.value, settings);
        auto const size = static_cast<std::uint32_t>(out.size() - field - 4);
        for (unsigned i4 = 0; i4 < 4; ++i4) out[field + i4] = static_cast<char>(size >> (24 - 8 * i4));
    }
}

std::string_view parse_array_binary(sql_type type, std::string_view bytes, arena& memory,
                                    format_settings const& settings) {
    using detail::take_big_endian;
    sql_type const element = element_of(type);
    auto const dimensions = take_big_endian<std::uint32_t>(bytes);
    if (dimensions > INT32_MAX) {
        detail::throw_bad_binary("invalid number of dimensions: " +
                                 std::to_string(static_cast<std::int32_t>(dimensions)));
    }
    if (dimensions > max_array_dimensions) {
        throw error(errc::program_limit_exceeded,
                    "number of array dimensions (" + std::to_string(dimensions) + ") exceeds the maximum allowed (6)");
    }
    if (take_big_endian<std::uint32_t>(bytes) > 1) detail::throw_bad_binary("invalid array flags");
    auto const sent = take_big_endian<std::uint32_t>(bytes);
    if (sent != oid_of(element) && !(settings.names && !type_by_oid(sent).found &&
                                     settings.names->find_type(sent).id == element.id)) {  // or a domain over it
        auto const known = type_by_oid(sent);
        throw error(errc::datatype_mismatch, "binary data has array element type " + std::to_string(sent) + " (" +
                                                 std::string(known.found ? facts(known.id).name : "???") +
                                                 ") instead of expected " + std::to_string(oid_of(element)) + " (" +
                                                 std::string(facts(element.id).name) + ")");
    }
    std::vector<array_dimension> shape;
    std::size_t count = dimensions == 0 ? 0 : 1;
    for (std::uint32_t i = 0; i < dimensions; ++i) {
        auto const length = static_cast<std::int32_t>(take_big_endian<std::uint32_t>(bytes));
        auto const first = static_cast<std::int32_t>(take_big_endian<std::uint32_t>(bytes));
        if (length < 0 || std::int64_t{first} + length - 1 > INT32_MAX) {
            throw error(errc::program_limit_exceeded, "array lower bound is too large: " + std::to_string(first));
        }
        shape.push_back({length, first});
        count *= static_cast<std::size_t>(length);
        if (count > max_array_elements || count > bytes.size())
            detail::throw_bad_binary("insufficient data left in message");
    }
    array_builder made(element.id);
    arena scratch;
    for (std::size_t i = 0; i < count; ++i) {
        auto const size = take_big_endian<std::uint32_t>(bytes);
        if (size == ~std::uint32_t{0}) {
            made.add({});
            continue;
        }
        if (size > bytes.size()) detail::throw_bad_binary("insufficient data left in message");
        made.add(parse_binary(element, bytes.substr(0, size), scratch, settings));
        bytes.remove_prefix(size);
    }
    if (!bytes.empty()) detail::throw_bad_binary();
    return memory.copy(made.take(shape));
}

// ---- casts ----

std::string_view cast_array(std::string_view array, sql_type from, sql_type to, arena& memory,
                            format_settings const& settings, cast_context context) {
    array_value const all(array);
    sql_type const given = element_of(from), wanted = element_of(to);
    array_builder made(wanted.id);
    arena scratch;
    for (std::size_t i = 0; i < all.size(); ++i) {
        nullable_datum const one = all[i];
        made.add(one.null ? one : nullable_datum{cast(one.value, given, wanted, scratch, settings, context)});
    }
    return memory.copy(made.take(all.shape()));
}

std::string_view apply_array_modifier(std::string_view array, sql_type type, arena& memory, overlong policy) {
    array_value const all(array);
    sql_type const element = element_of(type);
    array_builder made(element.id);
    arena scratch;
    for (std::size_t i = 0; i < all.size(); ++i) {
        nullable_datum const one = all[i];
        made.add(one.null ? one : nullable_datum{apply_modifier(one.value, element, scratch, policy)});
    }
    return memory.copy(made.take(all.shape()));
}

void array_builder::add_long_number(numeric n) {
    if (digits_.size() + n.digit_count() > UINT32_MAX / 4) throw_too_large();
    auto const* const head = reinterpret_cast<char const*>(&n);
    bytes_.insert(bytes_.end(), head, head + sizeof n);
    digits_.insert(digits_.end(), n.digits().begin(), n.digits().end());
    has_long_numbers_ = true;
}

void array_builder::append_digits(std::string& out) const {
    std::size_t const end = out.size();
    out.append(digits_.data(), digits_.size());
    for (std::size_t at = end - bytes_.size(), next = end; at < end; at += sizeof(numeric)) {
        numeric const n = detail::stored_numeric(out.data() + at);
        if (!n.is_long()) continue;
        detail::link_digits(out.data() + at, out.data() + next);
        next += n.digit_count();
    }
}

}  // namespace phantomdb
