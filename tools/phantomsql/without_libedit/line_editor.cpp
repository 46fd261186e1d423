// Replaces ../line_editor.cpp in builds without libedit. The terminal edits the line, and there is no completion.

#include "../line_editor.hpp"
#include "../typed_copy.hpp"

#include <cstdio>
#include <utility>

namespace phantomsql {
namespace {

std::string statements_of_run;

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): The other implementation keeps the hooks.
line_editor::line_editor(std::string history_file, editor_hooks /*hooks*/) : history_file_(std::move(history_file)) {}

line_editor::~line_editor() { statements_of_run.clear(); }

std::optional<std::string> line_editor::read(std::string const& prompt) {
    typed_copy::begin();
    std::fputs(prompt.c_str(), stdout);
    std::fflush(stdout);
    std::string line;
    auto const outcome = typed_copy::read_line(line);
    typed_copy::end();
    interrupted_ = outcome == typed_copy::outcome::interrupted;
    if (outcome == typed_copy::outcome::end) return std::nullopt;
    if (!interrupted_) return line.substr(0, line.size() - 1);
    std::puts("");
    return std::string();
}

void line_editor::remember(std::string const& statement) {
    if (!statement.empty()) statements_of_run.append(statement).append("\n");
}

bool line_editor::completes() { return false; }

std::string line_editor::history() { return statements_of_run; }

}  // namespace phantomsql
