#include "compare/running/comparison.hpp"

#include <algorithm>

namespace phantomdb::compare {
namespace {

/// Where several rows are wrong, or changed by others meanwhile, it is open which one a server meets first, and so which error it
/// reports: limits::errors_of_rows.
bool is_error_of_a_row(std::string const& sqlstate) {
    return sqlstate.starts_with("22") || sqlstate.starts_with("23") || sqlstate == "40001";
}

bool same_rows(bool ordered, test::sql_result const& expected, test::sql_result const& actual) {
    if (expected.rows == actual.rows) return true;
    if (ordered || expected.rows.size() != actual.rows.size()) return false;
    auto left = expected.rows, right = actual.rows;
    std::ranges::sort(left);
    std::ranges::sort(right);
    return left == right;
}

}  // namespace

std::optional<std::string> differ(statement const& of, test::sql_result const& expected,
                                  test::sql_result const& actual) {
    if (expected.sqlstate != actual.sqlstate) {
        if (is_error_of_a_row(expected.sqlstate) && is_error_of_a_row(actual.sqlstate)) return std::nullopt;
        // PostgreSQL refuses ALTER TABLE while a check is pending; phantomd may go on and report its violation instead.
        if (expected.sqlstate == "55006" && actual.sqlstate == "23503") return std::nullopt;
        auto const word = [](std::string const& state) { return state.empty() ? std::string("success") : state; };
        return word(actual.sqlstate) + " instead of " + word(expected.sqlstate);
    }
    if (!expected.ok()) return std::nullopt;
    if (expected.types != actual.types) return "types of columns";
    if (expected.columns != actual.columns) return "names of columns";
    if (!same_rows(of.ordered, expected, actual)) {
        if (expected.rows.size() != actual.rows.size()) return "number of rows";
        return same_rows(false, expected, actual) ? "order of rows" : "values of rows";
    }
    if (expected.tag != actual.tag) return "command tag";
    return std::nullopt;
}

}  // namespace phantomdb::compare
