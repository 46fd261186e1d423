#include "confirmation.hpp"

#include "platform.hpp"

#include <phantomdb/sql/parse/escaped_strings.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <vector>

namespace phantomsql {
namespace {

/// Adds a question for each DELETE and UPDATE without WHERE that running the statement would execute.
void add_questions(phantomdb::sql::ast statement, std::vector<std::string>& questions) {
    for (phantomdb::sql::ast const common_table : statement["withClause"].list("ctes"))
        add_questions(common_table["ctequery"], questions);
    auto const is_analyze = [](phantomdb::sql::ast option) {
        return option.text("defname") == "analyze" || option.text("defname") == "profile";
    };
    phantomdb::sql::ast_list const options = statement.list("options");
    if (statement.is("CopyStmt") || statement.is("CreateTableAsStmt") ||
        (statement.is("ExplainStmt") && std::any_of(options.begin(), options.end(), is_analyze)))
        add_questions(statement["query"], questions);
    if ((!statement.is("DeleteStmt") && !statement.is("UpdateStmt")) || statement.has("whereClause")) return;
    std::string const schema(statement["relation"].text("schemaname"));
    std::string const table = (schema.empty() ? "" : schema + ".") + std::string(statement["relation"].text("relname"));
    questions.push_back(
        (statement.is("DeleteStmt") ? "This DELETE has no WHERE. Delete" : "This UPDATE has no WHERE. Change") +
        (" every row of " + on_one_line(table) + "? [y/N] "));
}

std::vector<std::string> questions_about(std::string const& text, bool has_standard_strings) {
    std::vector<std::string> questions;
    std::string const lower = lowered(text);
    if (lower.find("delete") == lower.npos && lower.find("update") == lower.npos) return questions;
    try {
        auto const script =
            phantomdb::sql::parse(has_standard_strings ? text : phantomdb::sql::with_escaped_strings(text));
        for (auto const& statement : script.statements()) add_questions(statement.node, questions);
    } catch (phantomdb::error const&) {
        return {};  // Running the statement reports its syntax error.
    }
    return questions;
}

}  // namespace

bool confirm_statement(shell& sh, std::string const& statement) {
    if (!sh.input.is_interactive || !sh.confirms_all_rows || sh.connection().transaction_status() == 'E') return true;
    for (std::string const& question : questions_about(statement, sh.connection().has_standard_strings())) {
        std::string answer;
        if (ask_user(question, answer) && (lowered(answer) == "y" || lowered(answer) == "yes")) continue;
        std::puts("The statement was not run.");
        // Statements that were pasted behind this one may depend on it.
        was_interrupted = true;
        platform::discard_typed_input();
        return false;
    }
    return true;
}

}  // namespace phantomsql
