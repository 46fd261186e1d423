/// @file Defines what the shell uses of the system: files, other programs, the screen, Ctrl-C. All throw `command_error`.
#pragma once

#include "platform.hpp"

#include <atomic>
#include <csignal>
#include <cstdio>
#include <iosfwd>
#include <string>
#include <string_view>

namespace phantomsql {

/// Opens a file to read; false for a directory, too.
bool open_file(std::ifstream& in, std::string const& path);
/// All of a file; of `-`, the standard input.
std::string contents_of(std::string const& path);

/// Runs a line with /bin/sh or cmd.exe and gives its exit status.
int run_program(std::string const& line);
/// What such a line prints, without the last line end.
std::string output_of(std::string const& line);
void edit_file(std::string const& path);
/// The text as the user's editor leaves it.
std::string edited(std::string const& text);

using platform::screen_size;
/// Returns the size of the standard output, or zeros if that is no terminal.
inline screen_size screen() { return platform::screen_of(1); }
inline constexpr char const* default_pager = "less -SX";
/// The user's pager, else less. Empty where it is not installed.
std::string const& pager_command();

/// Set by Ctrl-C at the prompt's commands, cleared before the next line.
inline std::atomic<bool> was_interrupted = false;
/// False where Ctrl-C came first.
bool pause_for(double seconds);
/// Asks at the terminal. False where Ctrl-C or Ctrl-D is the answer.
bool ask_user(std::string const& question, std::string& answer);
/// "2024-01-31 13:45:00", local.
std::string time_now();

}  // namespace phantomsql
