// Variables, conditions, other scripts and other programs.

#include "commands.hpp"
#include "platform.hpp"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <numeric>

namespace phantomsql {

void commands::set(command_call const& call) {
    if (call.name == "unset") return call.sh.set_variable(call.word(), {});
    auto const words = call.words();
    if (!words.empty())
        return call.sh.set_variable(words[0], std::accumulate(words.begin() + 1, words.end(), std::string()));
    for (auto const& [name, value] : call.sh.variables.values)
        std::printf("%s = '%s'\n", name.c_str(), on_one_line(value).c_str());
}

void commands::get_environment(command_call const& call) {
    auto const words = call.words();
    if (words.size() != 2) throw command_error("say \\getenv NAME VARIABLE");
    if (char const* const value = std::getenv(words[1].c_str())) call.sh.set_variable(words[0], value);
}

void commands::prompt(command_call const& call) {
    auto const words = call.words();
    if (words.empty() || words.size() > 2) throw command_error("say \\prompt ['TEXT'] NAME");
    std::string answer;
    if (platform::is_terminal(0) ? !ask_user(words.size() == 2 ? words[0] : "", answer)
                                 : !std::getline(std::cin, answer))
        throw command_error("there was no answer");
    call.sh.set_variable(words.back(), answer);
}

void commands::branch(command_call const& call) {
    using phase = script_branch::phase;
    input_state& input = call.sh.input;
    input.skipping_splitter.reset();
    if (call.name == "if") input.branches.push_back({input.is_skipping() ? phase::done : phase::searching});
    if (input.branches.empty()) throw command_error("no matching \\if");
    if (call.name == "endif") return input.branches.pop_back();
    script_branch& open = input.branches.back();
    // After a condition that is neither true nor false, no branch runs.
    bool const is_searching = std::exchange(open.state, phase::done) == phase::searching;
    if (open.has_else) throw command_error("cannot follow \\else");
    open.has_else = call.name == "else";
    if (is_searching) open.state = open.has_else || truth_of(call.word()) ? phase::running : phase::searching;
}

void commands::include(command_call const& call) {
    shell& sh = call.sh;
    auto const words = call.words();
    if (words.empty()) throw command_error("specify a file");
    if (sh.input.depth > 100) throw command_error("files include each other more than 100 deep");
    std::filesystem::path path = path_of(words[0]);
    if (call.name == "ir") path = std::filesystem::path(sh.input.name).parent_path() / path;
    sh.is_leaving = !sh.run_file(path.string()) && sh.stop_on_error && !sh.input.is_interactive;
}

void commands::echo(command_call const& call) {
    std::string const line = call.text() + "\n";
    if (call.name == "qecho") call.sh.results.write(line);
    else std::fputs(line.c_str(), call.name == "warn" ? stderr : stdout);
}

void commands::run_in_shell(command_call const& call) {
    int const status = run_program(call.rest.empty() ? platform::interactive_shell : call.rest);
    call.sh.set_variable("SHELL_EXIT_CODE", std::to_string(status));
    call.sh.set_variable("SHELL_ERROR", status == 0 ? "false" : "true");
}

void commands::change_directory(command_call const& call) {
    if (call.sh.connection().needs_working_directory())
        throw command_error("the database was opened by a relative path, which would then point elsewhere");
    std::string const path = path_of(call.rest.empty() ? "~" : call.word());
    std::error_code failure;
    std::filesystem::current_path(path, failure);
    if (failure) throw command_error("cannot go to '" + path + "': " + failure.message());
}

}  // namespace phantomsql
