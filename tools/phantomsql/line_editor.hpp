/// @file Defines `line_editor`: reads lines from a terminal, with history and completion.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomsql {

/// What Tab can put in the place of the bytes from `from` to the cursor.
struct line_choices {
    std::size_t from = 0;
    std::vector<std::string> words;
    std::string favourite;   ///< taken where the words have no longer beginning in common; may be empty
    bool adds_blank = true;  ///< behind a word that is the only one
};

struct editor_hooks {
    std::function<line_choices(std::string const& line, std::size_t cursor)> complete;
    std::function<std::string()> news;  ///< asked while nothing is typed; its lines are shown above the prompt
    std::function<std::vector<std::string_view>(std::string const& line)> highlight;  ///< returns each byte's style
};

/// Only one may exist: the library below it has one terminal.
class line_editor {
public:
    line_editor(std::string history_file, editor_hooks hooks);
    ~line_editor();
    line_editor(line_editor const&) = delete;
    line_editor& operator=(line_editor const&) = delete;

    /// Nothing at the end of input; an empty line after Ctrl-C (`interrupted` is then true).
    std::optional<std::string> read(std::string const& prompt);
    bool interrupted() const { return interrupted_; }
    /// One entry, of any number of lines. It is in the file at once, unless it may hold a password.
    void remember(std::string const& statement);
    static std::string history();
    /// Returns whether Tab completes words in this build.
    static bool completes();

private:
    std::string history_file_;
    bool interrupted_ = false;
};

}  // namespace phantomsql
