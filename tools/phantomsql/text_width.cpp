#include "text_width.hpp"

#include "platform.hpp"

#include <cstdio>

namespace phantomsql {
namespace {

/// Decodes one UTF-8 character at `at` and moves behind it. Bad bytes stand for themselves.
char32_t next_character(std::string_view text, std::size_t& at) {
    auto byte = static_cast<unsigned char>(text[at++]);
    int more = byte >= 0xf0 ? 3 : byte >= 0xe0 ? 2 : byte >= 0xc0 ? 1 : 0;
    char32_t c = more == 3 ? byte & 0x07u : more == 2 ? byte & 0x0fu : more == 1 ? byte & 0x1fu : byte;
    for (; more > 0 && at < text.size(); --more) c = c << 6 | (static_cast<unsigned char>(text[at++]) & 0x3fu);
    return c;
}

}  // namespace

std::vector<std::string> lines_of(std::string_view text) {
    std::vector<std::string> lines(1);
    for (std::size_t at = 0; at < text.size();) {
        std::size_t const from = at;
        char32_t const c = next_character(text, at);
        std::string& line = lines.back();
        char escaped[8];
        if (c == '\n') lines.emplace_back();
        else if (c == '\t') line.append(8 - display_width(line) % 8, ' ');
        else if (c == '\r') line += "\\r";
        else if (c < 0x20 || c == 0x7f) {
            std::snprintf(escaped, sizeof escaped, "\\x%02X", static_cast<unsigned>(c));
            line += escaped;
        } else if (c >= 0x80 && c < 0xa0) {
            std::snprintf(escaped, sizeof escaped, "\\u%04X", static_cast<unsigned>(c));
            line += escaped;
        } else {
            line.append(text, from, at - from);
        }
    }
    return lines;
}

std::size_t display_width(std::string_view text) {
    std::size_t width = 0;
    for (std::size_t at = 0; at < text.size();) {
        int columns = platform::character_width(next_character(text, at));
        if (columns > 0) width += static_cast<std::size_t>(columns);
    }
    return width;
}

std::string on_one_line(std::string_view name) {
    std::string made;
    for (auto const& line : lines_of(name)) made += (made.empty() ? "" : " ") + line;
    return made;
}

std::string padded(std::string_view text, std::size_t width, bool right) {
    std::size_t shown = display_width(text);
    std::string blanks(width > shown ? width - shown : 0, ' ');
    return right ? blanks + std::string(text) : std::string(text) + blanks;
}

std::string cut_to(std::string_view text, std::size_t width) {
    if (display_width(text) <= width) return std::string(text);
    std::size_t kept = 0;
    for (std::size_t at = 0, used = 0; used < width; used += display_width(text.substr(kept, at - kept))) {
        kept = at;
        next_character(text, at);
    }
    return std::string(text.substr(0, kept)) + "…";
}

}  // namespace phantomsql
