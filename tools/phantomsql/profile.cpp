// \profile: runs a statement and shows where its time went; compares and saves what it has measured.

#include "commands.hpp"
#include "result_output.hpp"
#include "run_profile.hpp"

#include <algorithm>

namespace phantomsql {
namespace {

/// What the statement changes is rolled back, and an open transaction stays as it is.
run_profile measure(shell& sh, std::string const& statement) {
    target& connection = sh.connection();
    bool const is_nested = connection.transaction_status() != 'I';
    auto const undo = [&] {
        query(connection, is_nested ? "ROLLBACK TO phantomsql; RELEASE phantomsql" : "ROLLBACK", {});
    };
    kept_rows result(sh);
    query(connection, is_nested ? "SAVEPOINT phantomsql" : "BEGIN", {});
    try {
        connection.run("EXPLAIN (PROFILE, FORMAT JSON) " + statement, result);
    } catch (report& failure) {
        failure.position = 0;
        if (failure.severity != "FATAL") undo();
        throw;
    }
    undo();
    return {statement, result.rows.at(0).at(0).value_or("")};
}

/// A second statement would run unmeasured, and might be a COMMIT.
void require_one_statement(std::string const& text, bool standard_strings) {
    statement_splitter splitter;
    for (std::size_t at = 0; at < text.size();) {
        auto const reason = splitter.scan(text, at, standard_strings);
        if (reason == statement_splitter::stop::end_of_input) return;
        if (reason != statement_splitter::stop::semicolon) ++at;
        else if (!trimmed(text.substr(at)).empty()) throw command_error("takes one statement");
    }
}

void print_profile_table(shell& sh, whole_result const& table) {
    result_output to(sh);
    to.options.count = false;
    to.begin(table.columns);
    for (auto const& row : table.rows) to.row(row);
    to.complete("SELECT");
}

void compare_profiles(shell& sh, std::vector<std::string> const& files) {
    if (files.size() > 2) throw command_error("compare takes two files at most");
    std::vector<run_profile> runs;
    for (std::string const& file : files) runs.emplace_back(file, contents_of(path_of(file)));
    std::size_t const missing = 2 - runs.size();
    if (sh.profiles.size() < missing) throw command_error("there are no two runs to compare; \\profile makes one");
    for (std::size_t i = sh.profiles.size() - missing; i < sh.profiles.size(); ++i)
        runs.emplace_back(sh.profiles[i].first, sh.profiles[i].second);
    print_profile_table(sh, comparison_table(runs[0], runs[1]));
    if (sh.options.format != output_format::table) return;
    sh.results.write(milliseconds_text(runs[0].total_ms) + " ms before, " + milliseconds_text(runs[1].total_ms) +
                     " ms after.\n");
}

void save_profile(shell& sh, std::vector<std::string> const& words) {
    if (words.size() != 2) throw command_error("specify a file");
    if (sh.profiles.empty()) throw command_error("there is no run to save; \\profile makes one");
    run_profile const last(sh.profiles.back().first, sh.profiles.back().second);
    output_file file(path_of(words[1]));
    file.write(words[0] == "pev2" ? last.json + "\n" : speedscope_file(last));
    file.close();
}

}  // namespace

void commands::profile(command_call const& call) {
    shell& sh = call.sh;
    std::string const verb = call.rest.substr(0, call.rest.find(' '));
    if (verb == "pev2" || verb == "speedscope") return save_profile(sh, call.words());
    if (verb == "compare") {
        std::vector<std::string> const words = call.words();
        return compare_profiles(sh, {words.begin() + 1, words.end()});
    }
    std::string const statement = call.statement();
    require_one_statement(statement, sh.connection().has_standard_strings());
    run_profile const run = measure(sh, statement);
    if (sh.profiles.size() == 2) sh.profiles.erase(sh.profiles.begin());
    sh.profiles.emplace_back(run.statement, run.json);
    print_profile_table(sh, profile_table(run, 30));
    if (sh.options.format == output_format::table) sh.results.write(profile_legend(run));
}

}  // namespace phantomsql
