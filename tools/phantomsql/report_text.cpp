#include "report_text.hpp"

#include "colors.hpp"
#include "printer.hpp"

namespace phantomsql {

std::string format_report(report const& said, std::string const& statement, bool colour) {
    auto const in_color = [&](std::string const& text, std::string_view chosen) {
        return styled(text, colour ? chosen : style::plain);
    };
    bool const is_error = said.severity == "ERROR" || said.severity == "FATAL" || said.severity == "PANIC";
    std::string_view const severity = is_error                     ? style::error
                                      : said.severity == "WARNING" ? style::warning
                                                                   : style::notice;
    std::string text = in_color(said.severity + ":", severity) + "  " + said.message + "\n";
    if (said.position > 0 && !statement.empty()) {
        // Find the line of the character, and how far into it the character stands.
        std::size_t at = 0;
        for (int left = said.position - 1; left > 0 && at < statement.size(); --left) {
            do ++at;
            while (at < statement.size() && (statement[at] & 0xc0) == 0x80);
        }
        std::size_t first = at == 0 ? 0 : statement.rfind('\n', at - 1);
        first = first == std::string::npos ? 0 : (at == 0 ? 0 : first + 1);
        std::size_t last = statement.find('\n', at);
        std::string line = statement.substr(first, last == std::string::npos ? last : last - first);
        std::size_t number = 1;
        for (std::size_t i = 0; i < first; ++i) number += statement[i] == '\n';
        for (char& c : line) {
            if (c == '\t') c = ' ';
        }
        std::size_t before = display_width(std::string_view(statement).substr(first, at - first));
        for (std::size_t i = first; i < at; ++i) before += statement[i] == '\t';
        std::string head = "LINE " + std::to_string(number) + ": ";
        // Long lines: show the part around the place.
        constexpr std::size_t room = 72;
        if (before > room) {
            std::size_t cut = 0, width = 0;
            while (width < before - room / 2) {
                std::size_t end = cut;
                do ++end;
                while (end < line.size() && (line[end] & 0xc0) == 0x80);
                width += display_width(std::string_view(line).substr(cut, end - cut));
                cut = end;
            }
            line = "..." + line.substr(cut);
            before = before - width + 3;
        }
        text += head + line + "\n" + std::string(head.size() + before, ' ') + in_color("^", severity) + "\n";
    }
    if (!said.detail.empty()) text += in_color("DETAIL:", style::strong) + "  " + said.detail + "\n";
    if (!said.hint.empty()) text += in_color("HINT:", style::strong) + "  " + said.hint + "\n";
    if (!said.context.empty()) text += in_color("CONTEXT:", style::strong) + "  " + said.context + "\n";
    return text;
}

}  // namespace phantomsql
