// What Tab offers. SQL is completed by <phantomdb/sql/completion.hpp>.

#include "commands.hpp"
#include "prompt.hpp"
#include "queries.hpp"

#include <phantomdb/sql/completion.hpp>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace phantomsql {
namespace {

namespace sql = phantomdb::sql;

std::vector<std::vector<std::string>> catalog_rows(target& from, std::string const& select) {
    std::vector<std::vector<std::string>> rows;
    auto const read = [&] {
        query(from, select, [&](std::vector<cell> const& cells) {
            rows.emplace_back();
            for (cell const& value : cells) rows.back().push_back(value.value_or(""));
        });
    };
    try {
        if (from.transaction_status() == 'I') read();
        else if (from.transaction_status() == 'T') all_or_nothing(from, read);
    } catch (report const&) {
        rows.clear();  // without names there are still keywords
    }
    return rows;
}

/// Of the line from `start` on, as if `before` stood before it.
line_choices sql_choices(shell& sh, std::string const& before, std::string const& line, std::size_t start,
                         std::size_t cursor) {
    std::string const text = before + line.substr(start);
    // SET TRANSACTION has to come before any query.
    bool const may_ask = sh.connection().transaction_status() == 'I' || !lowered(trimmed(text)).starts_with("set ");
    auto result = sql::complete(text, before.size() + cursor - start, [&](std::string const& select) {
        return may_ask ? catalog_rows(sh.connection(), select) : std::vector<std::vector<std::string>>();
    });
    if (result.from < before.size()) return {};
    using kind = sql::completion_kind;
    auto& words = result.words;
    auto const count = [&](kind wanted) {
        return std::count_if(words.begin(), words.end(), [&](auto const& word) { return word.kind == wanted; });
    };
    // A terminal has no list to choose the first from, so hundreds of functions must not hide a column.
    if (count(kind::column) > 0) std::erase_if(words, [](auto const& word) { return word.kind == kind::function; });
    if (start > 0) std::erase_if(words, [](auto const& word) { return lowered(word.text) == "if exists"; });
    line_choices choices{result.from - before.size() + start, {}, {}};
    for (auto const& word : words) {
        choices.words.push_back(word.text);
        choices.adds_blank = word.kind != kind::function && word.kind != kind::schema && word.kind != kind::alias;
        if (word.kind == kind::join && count(kind::join) == 1 && count(kind::table) <= 1)
            choices.favourite = word.text + " ";
    }
    return choices;
}

line_choices file_choices(std::string const& head) {
    bool const is_quoted = std::count(head.begin(), head.end(), '\'') % 2 == 1;
    line_choices choices{is_quoted ? head.rfind('\'') : head.rfind(' ') + 1, {}, {}};
    std::string const typed = head.substr(choices.from + is_quoted), folder = typed.substr(0, typed.rfind('/') + 1);
    std::error_code unreadable;
    bool needs_quotes = is_quoted;
    for (auto const& entry : std::filesystem::directory_iterator(folder.empty() ? "." : path_of(folder), unreadable)) {
        std::string const name = entry.path().filename().string(), path = folder + name;
        if (!path.starts_with(typed) || (name.starts_with('.') && typed == folder)) continue;
        choices.adds_blank = !entry.is_directory(unreadable);
        choices.words.push_back(choices.adds_blank ? path : path + "/");
        needs_quotes = needs_quotes || path.find_first_of(" '\"`:") != path.npos;
    }
    std::sort(choices.words.begin(), choices.words.end());
    if (!needs_quotes) return choices;
    for (std::string& word : choices.words) {
        word = sql_string(word);
        word.erase(0, word.find('\''));
        if (word.ends_with("/'")) word.pop_back();
    }
    return choices;
}

line_choices listed_choices(std::string const& head, std::size_t from, std::string const& list, char separator) {
    line_choices choices{from, {}, {}};
    std::istringstream words(list);
    for (std::string word; std::getline(words, word, separator);) {
        if (!word.empty() && word.starts_with(head.substr(from))) choices.words.push_back(word);
    }
    return choices;
}

line_choices command_choices(shell& sh, std::string const& line, std::string const& head, std::size_t backslash) {
    std::size_t const blank = head.find(' ', backslash);
    if (blank == head.npos) {
        std::string names;
        for (backslash_command const& command : all_commands()) names.append(command.names).append(" ");
        return listed_choices(head, backslash + 1, names, ' ');
    }
    backslash_command const* const command = find_command(head.substr(backslash + 1, blank - backslash - 1));
    std::string const rule(command == nullptr ? "" : command->completion);
    bool const copies_file =
        rule == "copy " && (lowered(head).find(" from ") != head.npos || lowered(head).find(" to ") != head.npos);
    if (rule == "FILE" || copies_file) return file_choices(head);
    if (command != nullptr && command->run == commands::summarize &&
        starts_query(sql::token_reader(head, blank).next()) && trimmed(head.substr(blank)).find(' ') != head.npos)
        return sql_choices(sh, " ", line, blank, head.size());
    if (command != nullptr && command->run == commands::help) {
        line_choices topic = listed_choices(head, blank + 1, "import,export", ',');
        if (topic.words.size() == 1 && sql_choices(sh, rule, head, blank, head.size()).words.empty()) return topic;
    }
    return rule.ends_with(' ') ? sql_choices(sh, rule, head, blank, head.size())
                               : listed_choices(head, blank + 1, rule, ',');
}

}  // namespace

line_choices complete_line(shell& sh, std::string const& line, std::size_t cursor) {
    std::string const head = line.substr(0, cursor);
    statement_splitter splitter = sh.input.splitter;
    std::size_t backslash = head.npos;
    for (std::size_t at = 0; at < head.size();) {
        auto const reason = splitter.scan(head, at, sh.connection().has_standard_strings());
        if (reason == statement_splitter::stop::backslash) backslash = at++;
        if (reason != statement_splitter::stop::colon || (++at < head.size() && !is_variable_name(head.substr(at))))
            continue;
        std::string names;
        for (auto const& variable : sh.variables.values) names += variable.first + " ";
        return listed_choices(head, at, names, ' ');
    }
    if (backslash != head.npos && head.find('\n', backslash) == head.npos)
        return command_choices(sh, line, head, backslash);
    return sql_choices(sh, sh.input.buffer, line, 0, cursor);
}

}  // namespace phantomsql
