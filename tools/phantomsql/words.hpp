/// @file Defines `variable_set`, and how the arguments of backslash commands are read.
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// A command that cannot be carried out, in words for the user. The shell puts the command's name before them.
struct command_error : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// What \set, \gset and -v define.
class variable_set {
public:
    std::map<std::string, std::string> values;

    /// Replaces `:name`, `:'name'` (as a string), `:"name"` (as a name) or `:{?name}` (whether it is set) at `text[at]`.
    /// Gives the end of what was put in; nothing where no variable that is set stands there.
    std::optional<std::size_t> replace(std::string& text, std::size_t at) const;
    /// Replaces all that stand outside of single quotes.
    std::string expanded(std::string text) const;
    /// Splits at blanks as psql does: '…' with escapes, "…" with its quotes, `a command's output`, variables. Throws `command_error`.
    std::vector<std::string> words(std::string text) const;
};

bool is_variable_name(std::string_view name);
std::string trimmed(std::string const& text);
std::string lowered(std::string text);
/// The next argument as it is written: '…' quoted, or up to a blank. "…" stays quoted: it is part of a name.
std::string take_word(std::string& rest);
/// The rest of a line as one name: quotes around it and a semicolon after it are dropped.
std::string bare_name(std::string text);
/// Without double quotes around it, and with the home directory for `~`.
std::string path_of(std::string const& word);
std::string sql_string(std::string_view text);

/// These throw `command_error` for anything else: on, off, true, false, yes, no, 1, 0 · a whole number · seconds up to a day.
bool truth_of(std::string const& word);
std::size_t count_of(std::string const& word);
double seconds_of(std::string const& word);

}  // namespace phantomsql
