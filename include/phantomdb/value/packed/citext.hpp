/// @file Defines text, binary form and key of `citext`.
#pragma once

#include <phantomdb/value/letter_case.hpp>
#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/utf8.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::packed {

/// The text as it was given; its key is in lower case.
inline constexpr forms citext_forms{
    [](type_id, std::string_view text, format_settings const&) { return std::string(text); },
    [](std::string& out, type_id, std::string_view text, format_settings const&) { out += text; },
    [](type_id, std::string_view bytes) { return check_utf8(bytes), std::string(bytes); }, nullptr,
    [](std::string& out, std::string_view text) {
        for (std::size_t at = 0; at < text.size();) append_utf8(out, utf8::to_lower(utf8::next(text, at)));
    }};

}  // namespace phantomdb::packed
