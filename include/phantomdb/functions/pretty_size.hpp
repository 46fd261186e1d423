/// @file Defines `pretty_size`: what pg_size_pretty answers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace phantomdb::exec::functions {

inline std::string pretty_size(std::int64_t bytes) {
    static constexpr char const* units[] = {"bytes", "kB", "MB", "GB", "TB", "PB"};
    std::size_t unit = 0;
    std::int64_t size = bytes;
    // As PostgreSQL: the next unit from ten of them on, rounded half up.
    bool halved = false;
    for (std::int64_t const next = 10240; unit < 5; ++unit) {
        std::int64_t const enough = halved ? 2 * next - 1 : next;
        if (size < enough && size > -enough) break;
        size /= unit == 0 ? 512 : 1024;
        halved = true;
    }
    if (halved) size = (size + (size < 0 ? -1 : 1)) / 2;
    return std::to_string(size) + " " + units[unit];
}

}  // namespace phantomdb::exec::functions
