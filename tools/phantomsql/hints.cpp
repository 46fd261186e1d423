#include "hints.hpp"

#include "file_endings.hpp"
#include "text_width.hpp"
#include "words.hpp"

#include <phantomdb/catalog/token_reader.hpp>

#include <string_view>
#include <vector>

namespace phantomsql {
namespace {

using sql_token = phantomdb::sql::token;

struct foreign_command {
    std::string_view words, advice;
};

constexpr std::string_view use_dt = "Use \\dt to list the tables.", use_d = "Use \\d NAME to describe a table.",
                           use_l = "Use \\l to list the databases.", use_di = "Use \\di to list the indexes.",
                           use_c = "Use \\c NAME to connect to another database.", use_q = "Use \\q to leave.";

constexpr foreign_command foreign_statements[] = {
    {"show tables ", use_dt},
    {"show full tables ", use_dt},
    {"show all tables ", use_dt},
    {"show databases ", use_l},
    {"show schemas ", "Use \\dn to list the schemas."},
    {"show columns ", use_d},
    {"show full columns ", use_d},
    {"show create table ", "Use \\d NAME to describe a table; phantomsql --dump writes its CREATE TABLE."},
    {"show create view ", "Use \\sv NAME to show a view's definition."},
    {"show index ", use_di},
    {"show indexes ", use_di},
    {"show processlist ", "Use \\live, or query pg_stat_activity."},
    {"describe ", use_d},
    {"desc ", use_d},
    {"pragma table_info ", use_d},
    {"summarize ", "Use \\summarize TABLE or \\summarize QUERY."},
    {"use ", use_c}};

constexpr foreign_command dot_commands[] = {
    {" tables table ", use_dt},
    {" schema ", use_d},
    {" databases ", use_l},
    {" indexes indices ", use_di},
    {" quit exit q ", use_q},
    {" open ", use_c},
    {" import ", "Use \\import FILE [TABLE] to load a file."},
    {" read ", "Use \\i FILE to run a script."},
    {" mode ", "Use \\format NAME to choose the output format."},
    {" header headers ", "Use \\t to turn headers on or off."},
    {" output ", "Use \\o FILE to redirect results."},
    {" once excel ", "End a query with \\g FILE to write its result to a file."},
    {" timer ", "Use \\timing to time each statement."},
    {" dump ", "Run phantomsql with --dump to write the database as SQL."},
    {" shell system ", "Use \\! COMMAND to run a program."}};

/// Returns the function that reads a file with this name, `\import` if there is none, or nothing if it is no file name.
std::string_view reader_of_file(std::string const& name) {
    std::string const ending = " " + file_ending(name) + " ";
    auto const is_among = [&](std::string_view endings) { return endings.find(ending) != endings.npos; };
    if (is_among(" csv tsv txt ")) return "read_csv";
    if (is_among(" json jsonl ndjson ")) return "read_json";
    if (is_among(" parquet ")) return "read_parquet";
    return is_among(" xlsx zip sqlite sqlite3 db ") ? "\\import" : "";
}

/// Returns the file name that is written at the start of the text: `'a.csv'`, `"a.csv"` or `a.csv`.
std::string written_file_name(std::string_view text) {
    if (!text.starts_with('\'') && !text.starts_with('"'))
        return std::string(text.substr(0, text.find_first_of(" \t\r\n,;()")));
    std::string name;
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at] == text[0]) {
            ++at;  // A doubled quote stands for one.
            if (at == text.size() || text[at] != text[0]) break;
        }
        name += text[at];
    }
    return name;
}

std::size_t byte_of_position(std::string const& text, int position) {
    for (std::size_t at = 0; at < text.size(); ++at) {
        if ((text[at] & 0xc0) != 0x80 && --position == 0) return at;
    }
    return text.size();
}

std::string advice_on_file(std::string const& name) {
    std::string const reader(reader_of_file(name)), literal = on_one_line(trimmed(sql_string(name)));
    if (reader.empty()) return {};
    std::string const command = "\\import " + literal;
    if (reader == "\\import") return "Load the file into a table with " + command + ".";
    return "Write " + reader + "(" + literal + ") to query the file, or load it into a table with " + command + ".";
}

std::string hint_for_file(std::string const& statement, std::vector<sql_token> const& tokens, report const& failure) {
    std::size_t const place = byte_of_position(statement, failure.position);
    for (std::size_t i = 1; i < tokens.size(); ++i) {
        sql_token const& before = tokens[i - 1];
        if (tokens[i].begin != place || !(before.is_word("from") || before.is_word("join") || before.is(','))) continue;
        return advice_on_file(written_file_name(std::string_view(statement).substr(place)));
    }
    return {};
}

}  // namespace

std::string hint_for_statement(std::string const& statement, report const& failure) {
    // These are a syntax error, an unknown setting and an unknown table.
    if (failure.code != "42601" && failure.code != "42704" && failure.code != "42P01") return {};
    std::vector<sql_token> tokens;
    phantomdb::sql::token_reader reader(statement);
    std::string start;
    for (sql_token token = reader.next(); !token.text.empty(); token = reader.next()) {
        tokens.push_back(token);
        if (tokens.size() <= 3) start.append(lowered(std::string(token.text))).append(" ");
    }
    for (foreign_command const& command : foreign_statements) {
        if (start.starts_with(command.words)) return std::string(command.advice);
    }
    if (!start.starts_with("from ") || tokens.size() < 2) return hint_for_file(statement, tokens, failure);
    return "A query starts with SELECT, as in SELECT * FROM t or SELECT * FROM read_csv('a.csv').";
}

bool is_dot_command(std::string const& line) {
    std::size_t const dot = line.find_first_not_of(" \t");
    return dot != line.npos && line[dot] == '.' && line[dot + 1] >= 'a' && line[dot + 1] <= 'z';
}

std::string dot_command_message(std::string const& line) {
    std::string const command = trimmed(line), name = command.substr(1, command.find_first_of(" \t;") - 1);
    std::string_view advice = "Commands start with a backslash; \\? lists them.";
    for (foreign_command const& entry : dot_commands) {
        if (entry.words.find(" " + name + " ") != std::string_view::npos) advice = entry.advice;
    }
    return "invalid command ." + on_one_line(name) + "\n" + std::string(advice);
}

}  // namespace phantomsql
