/// @file Defines `shell`: runs statements and backslash commands against a target and prints what comes back. Start with `feed`;
/// commands.cpp lists the commands.
#pragma once

#include "printer.hpp"
#include "result_stream.hpp"
#include "statement_splitter.hpp"
#include "target.hpp"
#include "words.hpp"

#include <atomic>
#include <functional>
#include <iosfwd>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace phantomsql {

/// How a run ended, as a process exit status.
enum class outcome : int { fine = 0, misused = 1, lost = 2, failed = 3, findings = 4 };

/// Gives a variable another value until the end of a scope.
template <class Value>
class scoped_value {
public:
    scoped_value(Value& variable, Value value)
        : variable_(variable), outer_(std::exchange(variable, std::move(value))) {}
    ~scoped_value() { variable_ = std::move(outer_); }
    scoped_value(scoped_value const&) = delete;
    scoped_value& operator=(scoped_value const&) = delete;

private:
    Value& variable_;
    Value outer_;
};

/// An open \if.
struct script_branch {
    enum class phase { running, searching, done };
    phase state = phase::done;
    bool has_else = false;
};

/// What belongs to one source of lines: the prompt, a file, a -c.
struct input_state {
    std::string name;  ///< of the file
    std::size_t line_number = 0;
    std::string source;                 ///< "file.sql:12: " before messages
    std::istream* copy_rows = nullptr;  ///< where COPY … FROM STDIN reads: on in a script, the standard input with -c
    bool is_interactive = false;
    int depth = 0;
    std::string buffer;  ///< the statement so far
    statement_splitter splitter, skipping_splitter;
    std::vector<script_branch> branches;

    bool is_skipping() const { return !branches.empty() && branches.back().state != script_branch::phase::running; }
};

/// For one thread, but for `cancel`.
class shell {
public:
    shell(std::unique_ptr<target> to, print_options printing) : options(std::move(printing)) { connect(std::move(to)); }

    bool quiet = false;          ///< no command tags
    bool stop_on_error = false;  ///< a script ends at its first error (-v ON_ERROR_STOP=1)
    bool timing = false;
    bool confirms_all_rows = true;  ///< It is the variable CONFIRM_ALL_ROWS.
    bool is_leaving = false;        ///< set by a command: this input ends
    print_options options;
    result_stream results;
    /// It is the format that the name of the `\o` file has selected, which ends with that file.
    std::optional<output_format> format_of_redirection;
    variable_set variables;
    input_state input;
    std::string last_statement;
    /// The last two runs of \profile, the older first: the statement, and its plan as JSON.
    std::vector<std::pair<std::string, std::string>> profiles;
    std::string restriction_key;                       ///< of \restrict
    std::function<void(std::string const&)> remember;  ///< puts text into the history; may be empty

    /// Takes lines of input: keeps them, or runs what they complete. False: the input is to end here.
    bool feed(std::string const& lines);
    /// A whole file, or text given with -c (in which backslash commands work too).
    bool run_file(std::string const& path);
    bool run_text(std::string const& text);

    /// Runs a statement and prints its result, or passes it to `to`. Prints its error and gives false if it fails.
    bool execute(std::string const& statement);
    bool execute(std::string const& statement, receiver& to);
    /// Prints the `report` or `command_error` that `work` throws, the latter behind `name`, and gives false then.
    bool attempt(std::string const& name, std::function<void()> const& work);
    void complain(std::string const& message);
    void tell(report const& said, std::string const& statement = {});
    void note(std::string const& message) { tell({"NOTE", {}, message, {}, {}, {}}); }
    /// The lines that tell of notifications which have come.
    std::string take_notifications();

    /// Throws `command_error` for a wrong name, or a wrong value of a variable that the shell reads.
    void set_variable(std::string const& name, cell const& value);
    /// Takes the statement that was begun; without one, gives the last.
    std::string take_statement();
    /// Forgets a statement that was begun (Ctrl-C).
    void abandon();
    std::string prompt() const;
    outcome result() const { return result_; }

    target& connection() { return *target_; }
    void connect(std::unique_ptr<target> to);
    /// From a signal handler.
    void cancel() { cancel_target_.load()->cancel(); }

private:
    bool feed_line(std::string line);
    bool run_script(std::istream& in, std::string const& name);
    bool run_stream(std::istream& in, std::string const& name, std::istream& copy_rows);
    void fail(report const& failure, std::string const& statement);

    std::unique_ptr<target> target_;
    std::atomic<target*> cancel_target_ = nullptr;
    outcome result_ = outcome::fine;
    std::size_t failures_ = 0;
};

}  // namespace phantomsql
