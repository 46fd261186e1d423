// Lines in, statements out.

#include "shell.hpp"

#include "commands.hpp"
#include "confirmation.hpp"
#include "hints.hpp"
#include "protected_files.hpp"
#include "report_text.hpp"
#include "result_output.hpp"
#include "unicode_buffer.hpp"

#include <unistd.h>

#include <chrono>
#include <fstream>
#include <iostream>
#include <sstream>

namespace phantomsql {

void shell::connect(std::unique_ptr<target> to) {
    cancel_target_ = to.get();
    target_ = std::move(to);
    variables.values["DBNAME"] = target_->database();
}

void shell::tell(report const& said, std::string const& statement) {
    std::fflush(stdout);
    results.progress.reset();
    std::cerr << input.source << format_report(said, statement, has_color(STDERR_FILENO)) << std::flush;
}

void shell::fail(report const& failure, std::string const& statement) {
    if (results.file) results.file->fail(!input.is_interactive);
    results.flush();
    report shown = failure;
    if (shown.hint.empty()) shown.hint = hint_for_statement(statement, failure);
    tell(shown, statement);
    result_ = failure.severity == "FATAL" ? outcome::lost : outcome::failed;
    ++failures_;
}

void shell::complain(std::string const& message) {
    std::fflush(stdout);
    if (results.file) results.file->fail(!input.is_interactive);
    std::cerr << input.source << message << std::endl;
    if (result_ != outcome::lost) result_ = outcome::failed;
    ++failures_;
}

bool shell::attempt(std::string const& name, std::function<void()> const& work) {
    try {
        work();
        results.flush();
        return true;
    } catch (report const& failure) {
        fail(failure, {});
    } catch (command_error const& failure) {
        complain(name + ": " + failure.what());
    }
    return false;
}

bool shell::execute(std::string const& statement) {
    result_output to(*this);
    return execute(statement, to);
}

bool shell::execute(std::string const& statement, receiver& to) {
    if (trimmed(statement).empty()) return true;
    auto const begun = std::chrono::steady_clock::now();
    std::size_t const failures_before = failures_;
    std::string code = "00000";
    try {
        target_->run(statement, to);
    } catch (report const& failure) {
        fail(failure, statement);
        code = failure.code;
        variables.values["LAST_ERROR_MESSAGE"] = failure.message;
        variables.values["ROW_COUNT"].assign(1, '0');
    }
    std::chrono::duration<double, std::milli> const taken = std::chrono::steady_clock::now() - begun;
    variables.values["ERROR"] = code == "00000" ? "false" : "true";
    variables.values["SQLSTATE"] = code;
    results.flush();
    if (timing) std::printf("Time: %.3f ms\n", taken.count());
    // What a program reads stays CSV or JSON.
    bool const is_text = options.format == output_format::table || options.format == output_format::unaligned;
    std::fputs(take_notifications().c_str(), is_text ? stdout : stderr);
    std::fflush(stdout);
    return failures_ == failures_before;
}

std::string shell::take_notifications() {
    std::string text;
    for (notification const& one : target_->take_notifications()) {
        text += "Asynchronous notification \"" + on_one_line(one.channel) + "\" " +
                (one.payload.empty() ? "" : "with payload \"" + on_one_line(one.payload) + "\" ") +
                "received from server process with PID " + std::to_string(one.sender) + ".\n";
    }
    return text;
}

void shell::set_variable(std::string const& name, cell const& value) {
    if (!is_variable_name(name)) throw command_error("invalid variable name: \"" + name + "\"");
    if (name == "ON_ERROR_STOP" || name == "QUIET")
        (name == "QUIET" ? quiet : stop_on_error) = value && (value->empty() || truth_of(*value));
    if (name == "CONFIRM_ALL_ROWS") confirms_all_rows = !value || value->empty() || truth_of(*value);
    // A script that counts on these must not run without them.
    if (name == "AUTOCOMMIT" && value && !truth_of(*value))
        throw command_error("AUTOCOMMIT cannot be turned off; use BEGIN");
    if (name == "ON_ERROR_ROLLBACK" && value && *value != "off")
        throw command_error("ON_ERROR_ROLLBACK cannot be turned on; use savepoints");
    if (value) variables.values[name] = *value;
    else variables.values.erase(name);
}

bool shell::feed(std::string const& lines) {
    std::istringstream in(lines + "\n");
    bool const has_rows = lines.find("\n\\.") != lines.npos;
    for (std::string line; std::getline(in, line) && !was_interrupted;) {
        // Pasted or edited text may bring the rows of its COPY along.
        scoped_value<std::istream*> const rows(input.copy_rows, has_rows ? &in : input.copy_rows);
        if (!feed_line(line)) return false;
    }
    return true;
}

bool shell::feed_line(std::string line) {
    using stop = statement_splitter::stop;
    ++input.line_number;
    std::size_t const failures_before = failures_;
    if (!input.is_skipping() && input.splitter.is_blank() && is_dot_command(line)) {
        complain(dot_command_message(line));
        return input.is_interactive || !stop_on_error;
    }
    std::size_t replaced_until = 0;  // the value of a variable is not searched for others
    for (std::size_t at = 0;;) {
        bool const skips = input.is_skipping();
        statement_splitter& splitter = skips ? input.skipping_splitter : input.splitter;
        std::size_t const from = at;
        stop const reason = splitter.scan(line, at, target_->has_standard_strings());
        auto const keep = [&](std::string_view text) {
            if (!skips) input.buffer += text;
        };
        keep(std::string_view(line).substr(from, at - from));
        if (reason == stop::end_of_input) {
            std::size_t newline = 0;
            splitter.scan("\n", newline, true);  // ends a line comment
            keep("\n");
            if (input.buffer.find_first_not_of(" \t\r\n") == std::string::npos ||
                (input.is_interactive && input.splitter.is_blank()))
                input.buffer.clear();
            return true;
        }
        if (reason == stop::colon) {
            auto const end = skips || at < replaced_until ? std::nullopt : variables.replace(line, at);
            if (end) replaced_until = *end;
            else keep(line.substr(at++, 1));
        } else if (reason == stop::semicolon) {
            if (std::string const statement = skips ? "" : take_statement(); confirm_statement(*this, statement))
                execute(statement);
        } else if (line[at + 1] == ';' || line[at + 1] == ':') {
            keep(line.substr(at + 1, 1));
            at += 2;
        } else {
            if (input.splitter.is_blank()) input.buffer.clear();
            at += run_command(*this, line.substr(at));
        }
        if (std::exchange(is_leaving, false)) return false;
        if (!input.is_interactive && (result_ == outcome::lost || (stop_on_error && failures_ != failures_before)))
            return false;
        if (was_interrupted) return true;
    }
}

std::string shell::take_statement() {
    if (!input.buffer.empty()) last_statement = std::move(input.buffer);
    abandon();
    return last_statement;
}

void shell::abandon() {
    input.buffer.clear();
    input.splitter.reset();
}

std::string shell::prompt() const {
    char const status = target_->transaction_status();
    char const open = input.is_skipping() ? '@' : input.buffer.empty() ? '=' : input.splitter.open();
    return target_->database() + open + (status == 'T' ? "*" : status == 'E' ? "!" : "") + "> ";
}

bool shell::run_script(std::istream& in, std::string const& name) {
    if (!unicode_buffer::is_needed(in)) return run_stream(in, name, in);
    unicode_stream text(in);
    bool stay = false;
    attempt(name, [&] { stay = run_stream(text, name, text); });
    return stay;
}

bool shell::run_stream(std::istream& in, std::string const& name, std::istream& copy_rows) {
    input_state inner;
    inner.name = name;
    inner.copy_rows = &copy_rows;
    inner.depth = input.depth + 1;
    scoped_value const nested(input, std::move(inner));
    scoped_value const unpaged(results.is_watched, false);
    for (std::string line; std::getline(in, line);) {
        if (line.ends_with('\r')) line.pop_back();
        if (!name.empty()) input.source = name + ":" + std::to_string(input.line_number + 1) + ": ";
        if (!feed_line(std::move(line)) || was_interrupted) return false;
    }
    bool const is_fine = input.buffer.empty() || execute(take_statement());
    if (!input.branches.empty()) complain("\\if: the input ends without \\endif");
    return !stop_on_error || (is_fine && input.branches.empty());
}

bool shell::run_file(std::string const& path) {
    if (!input.is_interactive) protect_input(path);
    if (path == "-") return run_script(std::cin, {});
    std::ifstream in;
    if (!open_file(in, path)) {
        complain("phantomsql: cannot read '" + path + "'");
        return !stop_on_error;
    }
    if (compression_of_file(path) == compression::none) return run_script(in, path);
    bool stay = !stop_on_error;
    attempt(path, [&] {
        decompressed_stream text(in, path);
        stay = run_script(text, path);
    });
    return stay;
}

bool shell::run_text(std::string const& text) {
    std::istringstream in(text);
    return run_stream(in, {}, std::cin);
}

}  // namespace phantomsql
