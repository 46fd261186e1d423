#include "colors.hpp"

#include "platform.hpp"

#include <algorithm>
#include <cstdlib>

namespace phantomsql {

bool wants_color() {
    char const* const refusal = std::getenv("NO_COLOR");
    return color_choice.value_or(refusal == nullptr || *refusal == '\0');
}

bool has_color(int descriptor) { return wants_color() && platform::has_escapes(descriptor); }

std::string styled(std::string_view text, std::string_view style) {
    if (text.empty() || style.empty()) return std::string(text);
    return std::string("\033[").append(style).append("m").append(text).append("\033[0m");
}

std::string without_styles(std::string_view text) {
    std::string plain;
    plain.reserve(text.size());
    for (std::size_t start = 0; (start = text.find("\033[")) != text.npos;) {
        plain += text.substr(0, start);
        text.remove_prefix(std::min(text.find('m', start), text.size() - 1) + 1);
    }
    return plain.append(text);
}

}  // namespace phantomsql
