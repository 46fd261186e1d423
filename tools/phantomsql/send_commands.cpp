// Commands that run or edit the statement begun, or else the last one.

#include "commands.hpp"
#include "confirmation.hpp"
#include "result_output.hpp"

#include <unistd.h>

namespace phantomsql {
namespace {

std::string statement_to_send(shell& sh) {
    std::string statement = sh.take_statement();
    if (statement.empty()) throw command_error("there is no statement yet");
    return statement;
}

void feed_edited(shell& sh, std::string const& before, std::string const& after) {
    if (trimmed(before) == trimmed(after)) {
        if (!sh.quiet) std::puts("Nothing was changed, so nothing is run.");
        return;
    }
    sh.abandon();
    if (sh.remember) sh.remember(trimmed(after));
    sh.is_leaving = !sh.feed(trimmed(after));
}

std::string const& current_statement(shell const& sh) {
    return sh.input.buffer.empty() ? sh.last_statement : sh.input.buffer;
}

}  // namespace

void commands::send(command_call const& call) {
    shell& sh = call.sh;
    // A script that ends a statement with both a semicolon and \g means it once.
    if (call.name == "g" && call.rest.empty() && sh.input.buffer.empty() && !sh.input.is_interactive) return;
    std::string const statement = statement_to_send(sh);
    if (call.rest.starts_with('(')) throw command_error("options in parentheses are not supported; use \\pset");
    if (!confirm_statement(sh, statement)) return;
    scoped_value const expanded(sh.options.expanded, sh.options.expanded || call.name == "gx");
    if (call.rest.empty()) {
        sh.execute(statement);
        return;
    }
    std::string const name = call.destination();
    scoped_value const redirected(sh.results.file, std::make_unique<result_file>(name));
    bool const is_chosen = sh.options.format != output_format::table && sh.options.format != sh.format_of_redirection;
    scoped_value const format(sh.options.format, is_chosen ? sh.options.format : format_of_file(name));
    if (sh.execute(statement)) sh.results.file->close();
}

void commands::send_into_variables(command_call const& call) {
    std::string const statement = statement_to_send(call.sh), prefix = call.word();
    kept_rows result(call.sh);
    if (!confirm_statement(call.sh, statement) || !call.sh.execute(statement, result)) return;
    if (result.rows.size() != 1)
        throw command_error(result.rows.empty() ? "no rows returned" : "more than one row returned");
    for (std::size_t c = 0; c < result.columns.size(); ++c)
        call.sh.set_variable(prefix + result.columns[c].name, result.rows[0][c]);
}

void commands::send_and_run(command_call const& call) {
    shell& sh = call.sh;
    kept_rows result(sh);
    std::string const generator = statement_to_send(sh);
    if (!confirm_statement(sh, generator) || !sh.execute(generator, result)) return;
    for (auto const& row : result.rows) {
        for (cell const& statement : row) {
            if (was_interrupted || sh.result() == outcome::lost) return;
            if (statement && confirm_statement(sh, *statement) && !sh.execute(*statement) && sh.stop_on_error) return;
        }
    }
}

void commands::chart(command_call const& call) {
    std::string const statement = statement_to_send(call.sh), shape = call.word();
    if (!shape.empty() && shape != "bar" && shape != "line") throw command_error("specify bar or line");
    if (!confirm_statement(call.sh, statement)) return;
    result_output to(call.sh);
    to.options.format = output_format::chart;
    to.options.shape = shape.empty() ? chart_shape::fitting : shape == "bar" ? chart_shape::bars : chart_shape::lines;
    call.sh.execute(statement, to);
}

void commands::watch(command_call const& call) {
    shell& sh = call.sh;
    std::string const statement = statement_to_send(sh);
    std::string interval = "2";
    std::size_t times = std::string::npos;
    for (std::string const& word : call.words()) {
        std::string const value = word.substr(word.find('=') + 1);
        if (word.starts_with("c=") || word.starts_with("count=")) times = count_of(value);
        else interval = word.starts_with("i=") || word.starts_with("interval=") ? value : word;
    }
    double const seconds = seconds_of(interval);
    if (!confirm_statement(sh, statement)) return;
    scoped_value const unpaged(sh.results.pager, pager_use::off);
    for (std::size_t round = 0; round < times && (round == 0 || pause_for(seconds)); ++round) {
        result_output to(sh);
        to.options.title = trimmed(sh.options.title + " " + time_now() + " (every " + interval + "s)");
        if (!sh.execute(statement, to) || std::ferror(stdout) != 0) return;
    }
}

void edit_and_feed(shell& sh, std::string const& text) { feed_edited(sh, text, edited(text)); }

void commands::edit(command_call const& call) {
    if (call.rest.empty()) return edit_and_feed(call.sh, trimmed(current_statement(call.sh)) + "\n");
    std::string const path = path_of(call.word());
    auto const contents = [&] { return access(path.c_str(), F_OK) == 0 ? contents_of(path) : ""; };
    std::string const before = contents();
    edit_file(path);
    feed_edited(call.sh, before, contents());
}

void commands::write_statement(command_call const& call) {
    if (call.rest.empty()) throw command_error("specify a file");
    output_file file(call.destination());
    file.write(trimmed(current_statement(call.sh)) + "\n");
    file.close();
}

}  // namespace phantomsql
