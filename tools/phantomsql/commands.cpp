// The list of backslash commands: dispatch, help and completion all read it.

#include "commands.hpp"

#include "line_editor.hpp"

#include <algorithm>

namespace phantomsql {
namespace {

void change_database(command_call const& call) {
    shell& sh = call.sh;
    std::string const name = bare_name(call.text());
    try {
        sh.connect(sh.connection().reconnect(name.empty() ? sh.connection().database() : name));
        if (!sh.quiet) std::printf("You are now connected to database \"%s\".\n", sh.connection().database().c_str());
    } catch (report const& failure) {
        sh.tell(failure);
        sh.complain("Previous connection kept");
    }
}

void show_history(command_call const& call) {
    if (call.rest.empty()) return call.sh.results.write(line_editor::history());
    output_file file(call.destination());
    file.write(line_editor::history());
    file.close();
}

void leave(command_call const& call) { call.sh.is_leaving = true; }
void show_connection(command_call const& call) { std::puts(call.sh.connection().description().c_str()); }
void show_statement(command_call const& call) { std::puts(call.sh.input.buffer.c_str()); }
void forget_statement(command_call const& call) { call.sh.abandon(); }

/// pg_dump puts its output between these, so that nothing that a server has put into it can run a program.
void restrict_commands(command_call const& call) {
    if (call.rest.empty()) throw command_error("say a key");
    if (call.name == "unrestrict" && call.rest != call.sh.restriction_key) throw command_error("wrong key");
    call.sh.restriction_key = call.name == "restrict" ? call.rest : "";
}

// clang-format off
constexpr backslash_command command_list[] = {
    {"", nullptr, "", "General"},
    {"? h help", commands::help, "\\?, \\h [STATEMENT or TOPIC]", "show this help, a syntax, import or export", " "},
    {"q quit", leave, "\\q", "leave"},
    {"c connect", change_database, "\\c NAME", "connect to another database", "drop database "},
    {"conninfo", show_connection, "\\conninfo", "show the current connection"},
    {"s", show_history, "\\s [FILE]", "show or save the history", "FILE"},
    {"!", commands::run_in_shell, "\\! [COMMAND]", "run a program, or a shell", "FILE"},
    {"cd", commands::change_directory, "\\cd [DIRECTORY]", "change the working directory", "FILE"},

    {"", nullptr, "", "The query buffer, or else the last statement"},
    {"g gx", commands::send, "\\g, \\gx [FILE or |COMMAND]", "run it; with one line per column", "FILE"},
    {"gset", commands::send_into_variables, "\\gset [PREFIX]", "store its result row in variables"},
    {"gexec", commands::send_and_run, "\\gexec", "run each value that it returns as SQL"},
    {"chart", commands::chart, "\\chart [bar|line]", "draw its result as a chart", "bar,line"},
    {"watch", commands::watch, "\\watch [SECONDS] [c=TIMES]", "run it repeatedly"},
    {"e edit", commands::edit, "\\e [FILE]", "change it in the editor", "FILE"},
    {"w write", commands::write_statement, "\\w FILE", "save it", "FILE"},
    {"p print", show_statement, "\\p", "print the query buffer"},
    {"r reset", forget_statement, "\\r", "clear the query buffer"},

    {"", nullptr, "", "Profile or debug a statement: the given one, the buffer, or the last (changes are rolled back)"},
    {"profile", commands::profile, "\\profile [STATEMENT]", "show the time spent in each operator", "compare,pev2,speedscope"},
    {"profile", commands::profile, "\\profile compare [FILE [FILE]]", "compare the last two runs, or saved ones"},
    {"profile", commands::profile, "\\profile pev2|speedscope FILE", "save the last run for that viewer"},
    {"debug", commands::debug, "\\debug [STATEMENT]", "stop it before its first operator", " "},
    {"next step", commands::debug_move, "\\next, \\step", "run to the next operator, or the next batch of rows"},
    {"until", commands::debug_until, "\\until OPERATOR [CONDITION]", "run to an operator, or to its matching rows"},
    {"rows", commands::debug_rows, "\\rows [OPERATOR]", "the last rows of an operator; all operators"},
    {"finish abort", commands::debug_move, "\\finish, \\abort", "run to the end, or abort"},
    {"live", commands::live, "\\live[+] [PID]", "show the progress of other sessions' statements"},

    {"", nullptr, "", "Database objects (+ shows more; patterns have * and ?)"},
    {"d", commands::describe, "\\d[+] [NAME]", "list relations; describe one", "table "},
    {"summarize", commands::summarize, "\\summarize [TABLE or QUERY]", "each column's type, nulls, range and mean", "table "},
    {"dt", commands::list, "\\dt[+] [PATTERN]", "tables", "drop table "},
    {"dv dm", commands::list, "\\dv[+], \\dm[+] [PATTERN]", "views, materialized views", "drop view "},
    {"di", commands::list, "\\di[+] [PATTERN]", "indexes", "drop index "},
    {"ds", commands::list, "\\ds[+] [PATTERN]", "sequences", "drop sequence "},
    {"df do", commands::list, "\\df, \\do [PATTERN]", "functions and procedures, operators", "drop function "},
    {"dT dD", commands::list, "\\dT, \\dD [PATTERN]", "types, domains", "drop type "},
    {"dn", commands::list, "\\dn [PATTERN]", "schemas", "drop schema "},
    {"dp z", commands::list, "\\dp [PATTERN]", "owners and privileges", "table "},
    {"dd dx", commands::list, "\\dd, \\dx [PATTERN]", "comments, extensions"},
    {"du l list", commands::list, "\\du, \\l", "roles, databases"},
    {"sv ev", commands::show_definition, "\\sv, \\ev NAME", "show, edit a view", "drop view "},
    {"sf ef", commands::show_definition, "\\sf, \\ef NAME[(TYPES)]", "show, edit a function", "drop function "},

    {"", nullptr, "", "Files"},
    {"import", commands::import_file, "\\import FILE [TABLE] [OPTIONS]", "load a file into a table; see \\h import", "FILE"},
    {"copy", commands::copy, "\\copy TABLE from|to 'FILE' ...", "COPY with a local file; see \\h export", "copy "},
    {"i include ir", commands::include, "\\i, \\ir FILE", "run a file; \\ir is relative to this script", "FILE"},
    {"o out", commands::redirect, "\\o [FILE or |COMMAND]", "redirect results, or stop redirecting", "FILE"},

    {"", nullptr, "", "Results"},
    {"format", commands::set_print_option, "\\format NAME", "table, csv, json and more; Tab lists them", "table,csv,tsv,spreadsheet,json,jsonl,markdown,html,unaligned,chart"},
    {"a H", commands::set_print_option, "\\a, \\H", "unaligned, HTML, or back to tables"},
    {"x", commands::set_print_option, "\\x [on|off|auto]", "one line per column", "on,off,auto"},
    {"t", commands::set_print_option, "\\t [on|off]", "rows only, no headers", "on,off"},
    {"pset", commands::set_print_option, "\\pset [NAME [VALUE]]", "null, border, color, pager and more", "border,color,columns,expanded,fieldsep,footer,format,null,pager,title,tuples_only"},
    {"timing", commands::set_print_option, "\\timing [on|off]", "time each statement", "on,off"},

    {"", nullptr, "", "Scripts"},
    {"set unset", commands::set, "\\set [NAME [VALUE]], \\unset", "variables, for :name, :'name' and :\"name\""},
    {"getenv", commands::get_environment, "\\getenv NAME VARIABLE", "set a variable from the environment"},
    {"prompt", commands::prompt, "\\prompt [TEXT] NAME", "prompt for a variable"},
    {"if elif else endif", commands::branch, "\\if, \\elif, \\else, \\endif", "run lines if a value is true"},
    {"echo qecho warn", commands::echo, "\\echo, \\qecho, \\warn TEXT", "print text; to results; to errors"},
    {"restrict unrestrict", restrict_commands, "\\restrict, \\unrestrict KEY", "allow no commands between these"},
};
// clang-format on

std::size_t end_of_name(std::string const& line, std::size_t backslash) {
    return line[backslash + 1] == '!' ? backslash + 2
                                      : std::min(line.find_first_of(" \t\r\\|;", backslash + 1), line.size());
}

/// Arguments end before the next command, or before two backslashes, behind which SQL goes on.
std::size_t end_of_arguments(std::string const& line, std::size_t from) {
    char quote = '\0';
    for (std::size_t at = from; at < line.size(); ++at) {
        char const c = line[at];
        if (quote == '\'' && c == '\\') ++at;
        else if (quote != '\0') quote = c == quote ? '\0' : quote;
        else if (c == '\'' || c == '"' || c == '`') quote = c;
        else if (c != '\\' || (at != from && line[at - 1] != ' ')) continue;
        else if (line[at + 1] == '\\' || find_command(line.substr(at + 1, end_of_name(line, at) - at - 1)) != nullptr)
            return at;
    }
    return line.size();
}

}  // namespace

std::string command_call::word() const {
    auto const list = words();
    if (list.size() > 1) throw command_error("too many arguments; put single quotes around one with blanks");
    return list.empty() ? "" : list[0];
}

std::string command_call::statement() const {
    if (!rest.empty()) {
        sh.abandon();
        sh.last_statement = text();
    }
    std::string const chosen = trimmed(sh.take_statement());
    if (chosen.empty()) throw command_error("there is no statement yet");
    return chosen;
}

std::span<backslash_command const> all_commands() { return command_list; }

backslash_command const* find_command(std::string name) {
    if (name.ends_with('+')) name.pop_back();
    for (backslash_command const& command : command_list) {
        if (command.run != nullptr &&
            (" " + std::string(command.names) + " ").find(" " + name + " ") != std::string::npos)
            return &command;
    }
    return nullptr;
}

std::size_t run_command(shell& sh, std::string const& line) {
    if (line.starts_with("\\\\")) return 2;
    std::size_t const name_end = end_of_name(line, 0);
    command_call call{sh, line.substr(1, name_end - 1), trimmed(line.substr(name_end))};
    backslash_command const* const command = find_command(call.name);
    bool const takes_line = command == nullptr || call.name == "!" || call.name == "copy" || call.rest.starts_with('|');
    std::size_t const end = takes_line ? line.size() : end_of_arguments(line, name_end);
    if (sh.input.is_skipping() && (command == nullptr || command->run != commands::branch)) return end;
    if (command == nullptr) {
        sh.complain("invalid command \\" + call.name + "\nTry \\? for help.");
        return end;
    }
    call.rest = trimmed(line.substr(name_end, end - name_end));
    if (call.rest == ";" && command->run != commands::echo) call.rest.clear();
    call.wide = call.name.ends_with('+');
    if (call.wide) call.name.pop_back();
    sh.attempt("\\" + call.name, [&] {
        if (!sh.restriction_key.empty() && call.name != "unrestrict")
            throw command_error("only \\unrestrict is allowed after \\restrict");
        command->run(call);
    });
    return end;
}

}  // namespace phantomsql
