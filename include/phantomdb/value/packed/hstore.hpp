/// @file Defines the values of hstore: documents (value/document_view.hpp) that are an object of strings and nulls.
#pragma once

#include <phantomdb/value/array.hpp>
#include <phantomdb/value/document_builder.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <utility>
#include <vector>

namespace phantomdb::packed {

/// Borrows its text.
struct hstore_pair {
    std::string_view key;
    nullable_datum text;
};

inline nullable_datum hstore_text(document_view member) {
    return member.is_null() ? nullable_datum{} : datum{member.as_string()};
}

inline std::vector<hstore_pair> pairs_of_hstore(std::string_view stored) {
    document_view const object(stored);
    std::vector<hstore_pair> pairs;
    for (std::size_t i = 0; i < object.size(); ++i) pairs.push_back({object.key(i), hstore_text(object.member(i))});
    return pairs;
}

/// Of several pairs with one key the first stays.
inline std::string hstore_of_pairs(std::vector<hstore_pair> const& pairs) {
    document_builder object;
    object.begin_object();
    for (std::size_t i = pairs.size(); i-- > 0;) {
        object.key(pairs[i].key);
        if (pairs[i].text.null) object.null();
        else object.string(pairs[i].text.value.t);
    }
    object.end_object();
    return object.take();
}

inline std::string read_hstore(type_id, std::string_view text, format_settings const&) {
    std::string_view rest = text;
    arena memory;
    auto require = [&](bool condition) {
        if (condition) return;
        if (rest.empty()) throw error(errc::syntax_error, "syntax error in hstore: unexpected end of string");
        throw error(errc::syntax_error, "syntax error in hstore, near " +
                                            in_quotes(rest.substr(0, character_size(rest[0]))) + " at position " +
                                            std::to_string(text.size() - rest.size()));
    };
    auto read_word = [&](bool is_key) -> nullable_datum {
        skip_spaces(rest);
        require(!rest.empty() && !(is_key && rest[0] == '='));
        bool const is_quoted = take(rest, "\"");
        std::string word;
        auto at_end = [&] {
            return rest.empty() || is_space(rest[0]) || (!word.empty() && rest[0] == (is_key ? '=' : ','));
        };
        for (; is_quoted ? !take(rest, "\"") : !at_end(); rest.remove_prefix(1)) {
            take(rest, "\\");
            require(!rest.empty());
            word += rest[0];
        }
        skip_spaces(rest);
        if (!is_key && !is_quoted && detail::is_word(word, "null")) return {};
        return datum{memory.copy(word)};
    };
    std::vector<hstore_pair> pairs;
    for (skip_spaces(rest); !rest.empty(); skip_spaces(rest)) {
        check_cancelled();
        std::string_view const key = read_word(true).value.t;
        require(take(rest, "=>"));
        pairs.push_back({key, read_word(false)});
        require(rest.empty() || take(rest, ","));
    }
    return hstore_of_pairs(pairs);
}

inline void print_hstore(std::string& out, type_id, std::string_view stored, format_settings const&) {
    auto print = [&](std::string_view word) {
        out += '"';
        for (char c : word) out.append(c == '"' || c == '\\', '\\') += c;
        out += '"';
    };
    char const* separator = "";
    for (auto const& [key, text] : pairs_of_hstore(stored)) {
        out += std::exchange(separator, ", ");
        print(key);
        out += "=>";
        if (text.null) out += "NULL";
        else print(text.value.t);
    }
}

inline constexpr std::string_view null_length = "\xff\xff\xff\xff";

inline std::string_view hstore_key(nullable_datum const& key) {
    if (key.null) throw error(errc::null_value_not_allowed, "null value not allowed for hstore key");
    return key.value.t;
}

inline std::string receive_hstore(type_id, std::string_view bytes) {
    auto next = [&]() -> nullable_datum {
        if (take(bytes, null_length)) return {};
        std::string_view const word = take_sized(bytes);
        check_utf8(word);
        return datum{word};
    };
    std::vector<hstore_pair> pairs;
    for (auto count = take_big_endian<std::uint32_t>(bytes); count > 0; --count)
        pairs.push_back({hstore_key(next()), next()});
    if (!bytes.empty()) throw_bad_binary();
    return hstore_of_pairs(pairs);
}

inline void send_hstore(std::string& out, type_id, std::string_view stored) {
    append_big_endian(out, static_cast<std::uint32_t>(document_view(stored).size()));
    for (auto const& [key, text] : pairs_of_hstore(stored)) {
        append_sized(out, key);
        if (text.null) out += null_length;
        else append_sized(out, text.value.t);
    }
}

/// From keys and values in turn, or from rows of two.
inline std::string hstore_of_array(array_value const& array) {
    if (array.dimensions() > 2) throw error(errc::array_subscript_error, "wrong number of array subscripts");
    if (array.dimensions() == 2 && array.dimension(1).length != 2)
        throw error(errc::array_subscript_error, "array must have two columns");
    if (array.size() % 2 != 0) throw error(errc::array_subscript_error, "array must have even number of elements");
    std::vector<hstore_pair> pairs;
    for (std::size_t i = 0; i < array.size(); i += 2) pairs.push_back({hstore_key(array[i]), array[i + 1]});
    return hstore_of_pairs(pairs);
}

inline constexpr forms hstore_forms{read_hstore, print_hstore, receive_hstore, send_hstore};

}  // namespace phantomdb::packed
