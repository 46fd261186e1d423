#include "prompt.hpp"

#include "highlighting.hpp"
#include "platform.hpp"
#include "typed_copy.hpp"

#include <phantomdb/base/config.hpp>

#include <cstdlib>
#include <filesystem>
#include <iostream>

namespace phantomsql {
namespace {

constexpr char const* first_help = R"(Ctrl-C cancels.

  \d             list the tables; \d NAME describes one
  \import FILE   make a table of a CSV or JSON file
  \summarize T   show the nulls, range and mean of each column
  \h STATEMENT   how a statement is written, as in \h create index
  \?             all commands
  \q             leave
)";

std::atomic<shell*> running_shell = nullptr;

/// Ctrl-C while a statement runs: ask it to stop. What is typed for COPY is not waited for any more.
void cancel_statement(int) {
    was_interrupted = true;
    if (shell* const sh = running_shell; !typed_copy::interrupt() && sh != nullptr) sh->cancel();
}

/// Absolute, as \cd may follow; empty for none.
std::string own_file(char const* variable, char const* usual) {
    char const* const given = std::getenv(variable);
    std::error_code ignored;
    return std::filesystem::absolute(given != nullptr ? given : path_of(usual), ignored).string();
}

/// What people type who do not know the backslash yet.
std::string with_backslash(std::string const& line) {
    std::string const word = lowered(bare_name(trimmed(line)));
    if (word == "exit" || word == "quit") return "\\q";
    if (word.starts_with("help ")) return "\\" + word;
    if (word != "help" && word != "?") return line;
    std::cout << "Type SQL and end it with a semicolon. " << (line_editor::completes() ? "Tab completes, " : "")
              << first_help;
    return {};
}

}  // namespace

outcome interact(shell& sh) {
    std::cout << "phantomsql " << phantomdb::version_text << " (\\? for help, \\q to quit)\n";
    line_editor editor(own_file("PHANTOMSQL_HISTORY", "~/.phantomsql_history"),
                       {[&](std::string const& line, std::size_t cursor) { return complete_line(sh, line, cursor); },
                        [&] { return sh.take_notifications(); },
                        [&](std::string const& line) { return highlight_sql(sh.input.buffer, line); }});
    std::string entry;  // the lines of the statement begun
    scoped_value<decltype(sh.remember)> const remembering(sh.remember,
                                                          [&](std::string const& text) { entry = text + "\n"; });
    std::error_code ignored;
    if (std::string const file = own_file("PHANTOMSQL_RC", "~/.phantomsqlrc"); std::filesystem::exists(file, ignored))
        sh.run_file(file);
    sh.results.is_watched = true;
    platform::set_interrupt_handler(cancel_statement);
    for (bool stay = true; stay && sh.result() != outcome::lost;) {
        auto const line = editor.read(sh.prompt());
        was_interrupted = false;
        if (!line) {
            std::cout << "\n";
            stay = false;
        } else if (editor.interrupted()) {
            sh.abandon();
            sh.input.branches.clear();
        } else {
            entry += *line + "\n";
            running_shell = &sh;
            stay = sh.feed(sh.input.buffer.empty() ? with_backslash(*line) : *line);
            running_shell = nullptr;
        }
        if (!stay || sh.input.buffer.empty()) editor.remember(trimmed(std::exchange(entry, {})));
    }
    return sh.result() == outcome::lost ? outcome::lost : outcome::fine;
}

}  // namespace phantomsql
