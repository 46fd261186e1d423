// The debugger and the look into running statements. Both are SQL (docs/guides/debugging.md); this only asks and prints.

#include "commands.hpp"
#include "result_output.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

namespace phantomsql {
namespace {

/// Columns of a view of operators, as a tree.
constexpr char const* operator_columns =
    "operator AS \"#\", pg_catalog.repeat('  ', depth) || name AS operator, state, rows, expected_rows AS expected, "
    "NULLIF(removed_rows, 0) AS removed, loops";

void print_result(shell& sh, whole_result const& result, std::string title = {}) {
    result_output to(sh);
    to.options.title = std::move(title);
    to.options.count = false;
    to.begin(result.columns);
    for (auto const& row : result.rows) to.row(row);
    to.complete("SELECT");
}

whole_result ask(shell& sh, std::string const& text) {
    kept_rows result(sh);
    sh.connection().run(text, result);
    return std::move(static_cast<whole_result&>(result));
}

/// Returns whether there was any. Servers of earlier releases do not have the view.
bool print_progress(shell& sh, std::string const& condition) {
    if (!ask(sh, "SELECT pg_catalog.to_regclass('phantom.progress')").rows[0][0]) return false;
    whole_result const work = ask(
        sh,
        "SELECT pid, activity, done AS rows, 100 * done / total AS percent, pg_catalog.left(query, 60) AS statement "
        "FROM phantom.progress JOIN pg_catalog.pg_stat_activity USING (pid) WHERE true" +
            condition + " ORDER BY pid");
    if (!work.rows.empty()) print_result(sh, work, "Progress");
    return !work.rows.empty();
}

void print_operators(shell& sh, bool with_details) {
    print_result(
        sh, ask(sh, std::string("SELECT CASE WHEN state IN ('stopped', 'failed') THEN '>' ELSE '' END AS \" \", ") +
                        operator_columns + ", own_ms::numeric(20, 3) AS \"own ms\"" + (with_details ? ", detail" : "") +
                        " FROM phantom.debug_operators ORDER BY 2"));
}

/// Before the first step, the counters are all zero, and their room goes to the details.
void print_plan(shell& sh) {
    print_result(sh,
                 ask(sh,
                     "SELECT operator AS \"#\", pg_catalog.repeat('  ', depth) || name AS operator, expected_rows AS "
                     "expected, detail FROM phantom.debug_operators ORDER BY 1"));
}

void print_sample(shell& sh, std::string const& number) {
    auto const described =
        ask(sh, "SELECT name, columns, parent FROM phantom.debug_operators WHERE operator = " + number).rows;
    if (described.empty()) throw command_error("the debugger has no operator " + number);
    if (!described[0][1]) throw command_error("its rows go straight into operator " + described[0][2].value_or(""));
    whole_result sample{{{"row", true, json_form::number}}, {}};
    boost::json::value const columns = boost::json::parse(*described[0][1]);
    for (auto const& column : columns.as_array()) {
        std::string_view const type = column.at("type").as_string();
        bool const is_number = type == "smallint" || type == "integer" || type == "bigint" || type == "numeric" ||
                               type == "real" || type == "double precision";
        sample.columns.push_back({std::string(column.at("name").as_string()), is_number});
    }
    for (auto const& row :
         ask(sh, "SELECT number, cells FROM phantom.debug_rows WHERE operator = " + number + " ORDER BY 1").rows) {
        boost::json::value const cells = boost::json::parse(*row[1]);
        std::vector<cell>& shown = sample.rows.emplace_back(1, row[0]);
        for (auto const& column : columns.as_array()) {
            boost::json::value const& value = cells.at(column.at("name").as_string());
            shown.push_back(value.is_null() ? cell() : std::string(value.as_string()));
        }
    }
    if (sample.rows.empty()) return sh.results.write("Operator " + number + " has passed on no rows.\n");
    print_result(sh, sample, "Rows of operator " + number + ", " + on_one_line(*described[0][0]));
}

/// Calls a function of the debugger, and shows where the statement stands then. A mistake leaves the user's transaction as it is.
void move_statement(shell& sh, std::string const& function, bool with_details) {
    std::string message;
    all_or_nothing(sh.connection(), [&] { message = *ask(sh, "SELECT phantom." + function).rows.at(0).at(0); });
    // Without the pager, text is cut to the screen. \rows shows all of it.
    scoped_value const unpaged(sh.results.pager, pager_use::off);
    if (function.starts_with("debug(")) print_plan(sh);
    else print_operators(sh, with_details);
    auto const state = ask(sh, "SELECT operator, state FROM phantom.debug_state").rows.at(0);
    if (state[1] == "stopped" && state[0]) print_sample(sh, *state[0]);
    sh.results.write(on_one_line(message) + "\n");
}

}  // namespace

void commands::debug(command_call const& call) {
    move_statement(call.sh, "debug(" + sql_string(call.statement()) + ")", false);
    if (call.sh.input.is_interactive)
        call.sh.results.write("Go on with \\next, \\step, \\until OPERATOR [CONDITION], \\finish or \\abort.\n");
}

void commands::debug_move(command_call const& call) {
    if (!call.rest.empty()) throw command_error("takes no argument");
    move_statement(call.sh, "debug_" + call.name + "()", call.wide);
}

void commands::debug_until(command_call const& call) {
    std::string rest = call.text();
    if (rest.empty()) throw command_error("specify the number of an operator, and optionally a condition");
    std::string const number = std::to_string(count_of(take_word(rest)));
    std::string condition = trimmed(rest);
    if (lowered(condition).starts_with("where ")) condition.erase(0, 6);
    move_statement(call.sh, "debug_run_to(" + number + (condition.empty() ? "" : ", " + sql_string(condition)) + ")",
                   call.wide);
}

void commands::debug_rows(command_call const& call) {
    auto const state = ask(call.sh, "SELECT operator, message FROM phantom.debug_state").rows;
    if (state.empty()) throw command_error("no statement is in the debugger; start one with \\debug");
    if (!call.rest.empty()) return print_sample(call.sh, std::to_string(count_of(call.word())));
    print_operators(call.sh, true);
    call.sh.results.write(on_one_line(*state[0][1]) + "\n");
}

void commands::live(command_call const& call) {
    std::string const which = call.rest.empty() ? "" : " AND pid = " + std::to_string(count_of(call.word()));
    bool has_any = print_progress(call.sh, which);
    for (auto const& session :
         ask(call.sh,
             "SELECT pid, query FROM pg_catalog.pg_stat_activity WHERE state = 'active'" + which + " ORDER BY pid")
             .rows) {
        whole_result const plan =
            ask(call.sh, std::string("SELECT ") + operator_columns + (call.wide ? ", detail" : "") +
                             " FROM phantom.running_plans WHERE pid = " + *session[0] + " ORDER BY 1");
        if (plan.rows.empty()) continue;
        has_any = true;
        print_result(call.sh, plan, "Session " + *session[0] + ": " + cut_to(on_one_line(*session[1]), 100));
    }
    if (!has_any) call.sh.results.write("No statement with a plan is running that you may see.\n");
}

}  // namespace phantomsql
