/// @file Defines the backslash commands. Each throws `command_error` or `report` where it fails.
#pragma once

#include "shell.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

struct command_call {
    shell& sh;
    std::string name;   ///< without backslash and plus
    std::string rest;   ///< as it was typed
    bool wide = false;  ///< with a plus

    std::vector<std::string> words() const { return sh.variables.words(rest); }
    /// With the values of variables.
    std::string text() const { return sh.variables.expanded(rest); }
    /// The only argument; empty without one.
    std::string word() const;
    /// The statement behind the command; without one, the statement begun, or else the last.
    std::string statement() const;
    /// FILE or |COMMAND.
    std::string destination() const { return rest.starts_with('|') ? rest : path_of(word()); }
};

struct backslash_command {
    std::string_view names;  ///< with blanks between; empty for a heading of the help
    void (*run)(command_call const&);
    std::string_view usage, help;
    /// What Tab offers behind it: "FILE", words with commas between, or SQL behind which the same names stand.
    std::string_view completion = {};
};

std::span<backslash_command const> all_commands();
backslash_command const* find_command(std::string name);
/// Runs the command at the beginning of `line`, and gives how many bytes belong to it.
std::size_t run_command(shell& sh, std::string const& line);

namespace commands {

// send_commands.cpp
void send(command_call const& call);
void send_into_variables(command_call const& call);
void send_and_run(command_call const& call);
void chart(command_call const& call);
void watch(command_call const& call);
void edit(command_call const& call);
void write_statement(command_call const& call);

// script_commands.cpp
void set(command_call const& call);
void get_environment(command_call const& call);
void prompt(command_call const& call);
void branch(command_call const& call);
void include(command_call const& call);
void echo(command_call const& call);
void run_in_shell(command_call const& call);
void change_directory(command_call const& call);

// format_commands.cpp
void set_print_option(command_call const& call);
void redirect(command_call const& call);

// describe_commands.cpp
void describe(command_call const& call);
void list(command_call const& call);
void show_definition(command_call const& call);

// debug_commands.cpp
void debug(command_call const& call);
void debug_move(command_call const& call);
void debug_until(command_call const& call);
void debug_rows(command_call const& call);
void live(command_call const& call);

// Each in a file of its name.
void profile(command_call const& call);
void copy(command_call const& call);
void summarize(command_call const& call);
void import_file(command_call const& call);
void help(command_call const& call);

}  // namespace commands

/// Lets the user edit a text, and takes the result as input. Text that is left as it was is not run.
void edit_and_feed(shell& sh, std::string const& text);

struct import_request {
    std::vector<std::string> paths;
    std::string table;                 ///< as SQL; empty: a new one for each file, named after it
    std::vector<std::string> options;  ///< NAME=VALUE
    bool asks = true;                  ///< at the prompt
};

/// Loads all rows of all files or none, also within a transaction.
void run_import(shell& sh, import_request const& request);

}  // namespace phantomsql
