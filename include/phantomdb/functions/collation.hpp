/// @file Defines the functions that the binder writes for collations (sql/collation/apply.ipp).
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/value/array.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec::functions {

inline std::string_view sort_key(call_context& context, std::string_view text, std::string_view locale,
                                 bool keeps_text) {
    return collations().sort_key(context.memory, text, locale, keeps_text);
}

inline std::string_view sort_keys(call_context& context, std::string_view array, std::string_view locale,
                                  bool keeps_text) {
    array_value const texts(array);
    array_builder keys(type_id::bytea);
    for (std::size_t i = 0; i < texts.size(); ++i) {
        nullable_datum cell = texts[i];
        if (!cell.null) cell.value = datum{sort_key(context, cell.value.t, locale, keeps_text)};
        keys.add(cell);
    }
    return context.memory.copy(keys.take(texts.shape()));
}

/// The text that a sort key has kept.
inline std::string_view sort_key_text(std::string_view key) { return key.substr(key.find('\0') + 1); }

inline std::string_view case_in_locale(call_context& context, std::string_view text, std::string_view locale,
                                       bool to_upper) {
    if (locale != ascii_locale) return collations().change_case(context.memory, text, locale, to_upper);
    std::string changed(text);
    char const first = to_upper ? 'a' : 'A';
    for (char& c : changed) c = c >= first && c < first + 26 ? static_cast<char>(c ^ 32) : c;
    return context.memory.copy(changed);
}

}  // namespace phantomdb::exec::functions
