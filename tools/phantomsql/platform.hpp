/// @file Declares the parts of the shell that differ between operating systems.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string>

namespace phantomsql::platform {

/// Sets up the locale and the standard streams. It comes first in `main`.
void prepare_process();
/// Returns null if the user has none.
char const* home_directory();

// The terminal

bool is_terminal(int descriptor);
/// Returns whether the descriptor is a terminal that understands ANSI escape sequences.
bool has_escapes(int descriptor);
struct screen_size {
    std::size_t rows = 0, columns = 0;
};
/// Returns zeros if the size is unknown.
screen_size screen_of(int descriptor);
/// Returns the columns that a character takes, or -1 if it is not printable.
int character_width(char32_t character);
std::string ask_password(std::string const& prompt);
void discard_typed_input();

/// Calls `handler` at every Ctrl-C, in a signal handler or on another thread.
void set_interrupt_handler(void (*handler)(int));

enum class typed_input : std::uint8_t { line, end, interrupted };
/// Forgets earlier calls of `interrupt_typed_input`. It must precede the other two functions.
void begin_typed_input();
/// Reads a line from the terminal, with its line feed. At the end of the input, `line` may hold text without one.
typed_input read_typed_line(std::string& line);
/// The handler of Ctrl-C calls this to end the present and all further calls of `read_typed_line`.
void interrupt_typed_input();

// Command lines, for /bin/sh or cmd.exe

/// Returns the exit status, or -1 with `errno` if the command interpreter does not start.
int run_command(std::string const& line);
/// The caller closes the pipe with `pclose`. Returns null with `errno` on failure.
std::FILE* open_command(std::string const& line, bool writes_to_it);
/// Quotes the name of a file or a program.
std::string command_word(std::string const& name);
bool is_installed(std::string const& program);
/// While this is on, a write to a closed pipe fails and does not end the process.
void tolerate_closed_pipes(bool is_on);
extern char const* const default_editor;
extern char const* const interactive_shell;

// Files. Child processes inherit none of them, and a function that fails sets `errno`.

/// Works like `open`. The file can be renamed while it is open.
int open_descriptor(std::string const& path, int flags, int permissions);
/// Works like `fopen` with "rb" or "wb". The name /dev/stdout exists on all systems.
std::FILE* open_stream(std::string const& path, bool writes);
/// Works like `write`.
std::ptrdiff_t write_some(int descriptor, char const* bytes, std::size_t size);
/// Returns whether the name is a device, a pipe or an open descriptor, which another file cannot replace.
bool is_special_file(std::string const& path);
std::string standard_input_path();
/// Gives the open file the privileges of `path`. Returns false if it cannot take that file's place.
bool copy_privileges(std::string const& path, int descriptor);
bool sync_file(int descriptor);
/// These two are described in env/descriptors.hpp.
int open_unnamed_file(std::string const& directory, int permissions);
bool link_unnamed_file(int descriptor, std::string const& path);

}  // namespace phantomsql::platform
