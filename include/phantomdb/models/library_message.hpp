/// @file Makes the error texts of the runtimes safe to send.
#pragma once

#include <string>
#include <string_view>

namespace phantomdb::models {

/// The text may quote bytes of a damaged file, which need not be UTF-8.
inline std::string library_message(std::string_view text) {
    std::string shown(text.substr(0, text.find('\n')).substr(0, 500));
    for (char& c : shown) c = c >= ' ' && c <= '~' ? c : '?';
    return shown;
}

}  // namespace phantomdb::models
