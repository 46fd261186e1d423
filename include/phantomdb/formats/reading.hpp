/// @file Defines what the readers of archives, workbooks and databases share: errors, progress and a limit on sizes.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::formats {

/// Gets the share of a step that is done, from 0 to 1, or a negative number if that is unknown. It is called about once
/// for each megabyte, and may throw to stop the work.
using progress_callback = function_ref<void(double)>;

inline double share_of(std::uint64_t done, std::uint64_t total) {
    return done >= total ? 1.0 : static_cast<double>(done) / static_cast<double>(total);
}

[[noreturn]] inline void refuse_input(std::string message, std::string hint = {}) {
    throw error(errc::bad_copy_file_format, std::move(message)).with_hint(std::move(hint));
}

/// Returns a name from a file with `?` for control characters and for bytes that are not UTF-8.
inline std::string printable(std::string_view name) {
    std::string text;
    while (!name.empty()) {
        std::size_t const size = valid_character_size(name);
        auto const first = static_cast<unsigned char>(name[0]);
        bool const is_control = first < 0x20 || first == 0x7f || (size == 2 && first == 0xc2 && (name[1] & 0x20) == 0);
        text += size == 0 || is_control ? "?" : name.substr(0, size);
        name.remove_prefix(std::max<std::size_t>(size, 1));
    }
    return text;
}

inline std::string in_quotes(std::string_view name) { return '"' + printable(name.substr(0, 300)) + '"'; }

/// Returns the first names in quotes, and the number of the others.
inline std::string quoted_list(std::vector<std::string> const& names) {
    constexpr std::size_t most_names = 12;
    std::string list;
    for (std::size_t n = 0; n < std::min(names.size(), most_names); ++n)
        list += (n > 0 ? ", " : "") + in_quotes(names[n]);
    return names.size() > most_names ? list + " and " + std::to_string(names.size() - most_names) + " more" : list;
}

inline std::string ascii_lowered(std::string_view text) {
    std::string result(text);
    for (char& c : result) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
    return result;
}

/// Counts the bytes that are unpacked from one file, at all levels of nesting.
class unpacking_limit {
public:
    /// `hint` tells the user how to get past the limit.
    unpacking_limit(std::uint64_t limit_bytes, std::string hint) : limit_bytes_(limit_bytes), hint_(std::move(hint)) {}

    /// Throws `program_limit_exceeded` unless this many more bytes are allowed.
    void require(std::uint64_t bytes) const {
        if (bytes <= limit_bytes_ - used_bytes_) return;
        std::string const size = limit_bytes_ >= (1U << 20) ? std::to_string(limit_bytes_ >> 20) + " MB"
                                                            : std::to_string(limit_bytes_) + " bytes";
        throw error(errc::program_limit_exceeded, "the file unpacks to more than " + size).with_hint(hint_);
    }
    void count(std::uint64_t bytes) {
        require(bytes);
        used_bytes_ += bytes;
    }

private:
    std::uint64_t limit_bytes_, used_bytes_ = 0;
    std::string hint_;
};

}  // namespace phantomdb::formats
