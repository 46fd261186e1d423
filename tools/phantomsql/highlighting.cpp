#include "highlighting.hpp"

#include "colors.hpp"
#include "platform.hpp"
#include "words.hpp"

#include <phantomdb/catalog/token_reader.hpp>

#include <algorithm>
#include <cwchar>
#include <optional>

namespace phantomsql {
namespace {

/// Keywords that often name columns, such as `name`, `value` and `year`, are left out.
constexpr std::string_view highlighted_keywords =
    " abort add after all alter always analyze and any array as asc before begin between bigint bigserial boolean both"
    " by bytea call cascade case cast char check checkpoint close coalesce collate column commit concurrently conflict"
    " constraint copy create cross current_date current_time current_timestamp current_user cursor database deallocate"
    " decimal declare default deferrable delete desc discard distinct do domain double drop each else end enum escape"
    " except exclude execute exists explain extension false fetch filter first float following for foreign from full"
    " function generated grant group having identity if ilike in index inherits inner insert int integer intersect"
    " interval into is isolation join json jsonb key last lateral leading left like limit listen lock matched"
    " materialized merge natural not nothing notify nowait null nullif nulls numeric of offset on only or order outer"
    " over partition policy preceding precision prepare primary procedure publication real recursive references refresh"
    " reindex release rename replace reset restrict returning returns revoke right rollback row rows savepoint schema"
    " select sequence serial serializable set show similar smallint some subscription table tablesample temp temporary"
    " text then timestamp timestamptz to trailing transaction trigger true truncate unbounded union unique unlisten"
    " update using uuid vacuum values varchar view when where window with within without ";

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

std::string_view style_of_token(std::string_view token, char previous, char next) {
    if (is_decimal_digit(token[0]) || (token == "." && (is_decimal_digit(next) || is_decimal_digit(previous))))
        return style::number;
    if (std::size_t const quote = token.find_first_of("'\""); quote < 3 && token[0] != '$')
        return token[quote] == '"' ? style::name : style::text;
    if (token[0] == '$' && token.size() > 1) return is_decimal_digit(token[1]) ? style::name : style::text;
    bool const is_keyword =
        previous != '.' && highlighted_keywords.find(" " + lowered(std::string(token)) + " ") != std::string_view::npos;
    return is_keyword ? style::keyword : style::plain;
}

/// The rows of a line on the screen, with escape sequences.
struct painted_rows {
    std::vector<std::string> rows{1};
    std::size_t cursor_row = 0;
};

/// Wraps the line as libedit does.
std::optional<painted_rows> paint_rows(drawn_line const& line) {
    painted_rows painted;
    std::size_t column = 0;
    std::string_view current_style;
    auto const next_row = [&] {
        painted.rows.emplace_back();
        column = 0;
    };
    std::mbstate_t state{};
    for (std::size_t at = 0, length = 0; at < line.text.size(); at += length) {
        wchar_t character = 0;
        length = std::mbrtowc(&character, &line.text[at], line.text.size() - at, &state);
        if (length == 0 || length > line.text.size()) return {};
        bool const is_newline = character == L'\n', is_tab = character == L'\t';
        if (!is_newline && !is_tab && platform::character_width(static_cast<char32_t>(character)) <= 0) return {};
        std::size_t const width = is_newline ? 0
                                  : is_tab   ? 8 - column % 8
                                             : std::size_t(platform::character_width(static_cast<char32_t>(character)));
        if (column + width > line.screen_columns) {
            if (is_tab) return {};
            next_row();
        }
        if (at == line.cursor) painted.cursor_row = painted.rows.size() - 1;
        std::string& row = painted.rows.back();
        if (line.styles[at] != current_style) {
            current_style = line.styles[at];
            row.append(current_style.empty() ? "\033[0" : "\033[0;").append(current_style).append("m");
        }
        if (is_newline || is_tab) row.append(width, ' ');
        else row.append(line.text, at, length);
        column += width;
        if (is_newline || column == line.screen_columns) next_row();
        if (painted.rows.size() >= line.screen_rows) return {};
    }
    if (line.cursor >= line.text.size()) painted.cursor_row = painted.rows.size() - 1;
    return painted;
}

}  // namespace

std::vector<std::string_view> highlight_sql(std::string const& before, std::string const& line) {
    std::string const text = before + line;
    std::vector<std::string_view> styles(line.size());
    auto const paint = [&](std::size_t begin, std::size_t end, std::string_view chosen) {
        for (std::size_t at = std::max(begin, before.size()); at < end; ++at) styles[at - before.size()] = chosen;
    };
    for (std::size_t at = 0; at < text.size();) {
        phantomdb::sql::token const token = phantomdb::sql::token_reader(text, at).next();
        // The reader skips only white space and comments.
        paint(std::min(text.find_first_not_of(" \t\n", at), token.begin), token.begin, style::faint);
        at = token.end();
        if (token.is('\\')) {
            paint(token.begin, std::min(text.find_first_of(" \t\n", at), text.size()), style::strong);
            at = std::min(text.find('\n', at), text.size());  // A command's arguments are not SQL.
        } else if (!token.text.empty() && at > before.size()) {
            paint(token.begin, at, style_of_token(token.text, token.begin > 0 ? text[token.begin - 1] : ' ', text[at]));
        }
    }
    return styles;
}

std::string repainted(drawn_line const& line) {
    std::optional<painted_rows> const painted = line.screen_columns < 2 ? std::nullopt : paint_rows(line);
    if (!painted) return {};
    std::string output = "\0337";  // ESC 7 saves the cursor, and ESC 8 restores it.
    if (painted->cursor_row > 0) output += "\033[" + std::to_string(painted->cursor_row) + "A";
    for (std::size_t row = 0; row < painted->rows.size(); ++row)
        output.append(row == 0 ? "\r" : "\r\033[B").append(painted->rows[row]);
    return output + "\033[0m\0338";
}

}  // namespace phantomsql
