/// @file Defines `read_back`, which checks that the SQL of a query is read as that query.
#pragma once

#include <phantomdb/query/checked_reader.hpp>
#include <phantomdb/query/print.hpp>
#include <phantomdb/query/to_sql.hpp>

#include <string>

namespace phantomdb::test {

/// Returns the IR as text. The verbs have two spellings of NOT EXISTS, and SQL has one.
inline std::string comparable_ir(query::query_builder ir) {
    for (query::expression& value : ir.expressions) {
        if (value.kind != query::expression_kind::logical_not) continue;
        query::expression const operand = ir.expressions[ir.lists[value.arguments.first]];
        if (operand.kind != query::expression_kind::exists) continue;
        value = operand;
        value.flag = !operand.flag;
    }
    return query::print(ir.view());
}

/// Prints a query and reads that text at run time. Returns nothing if both have the same IR, and else the difference.
inline std::string read_back(array_view<query::term> terms) {
    query::lowered_query const expected = query::lowering(terms).run();
    if (!expected.problem.empty()) return std::string(expected.problem.view());
    std::string text = query::sql_text(terms, expected.ir.view());
    for (std::size_t i = expected.ir.parameters.size(); i-- > 0;) {
        std::string const number = '$' + std::to_string(i + 1);
        for (std::size_t at = text.find(number); at != std::string::npos; at = text.find(number))
            text.replace(at, number.size(), ':' + std::string(expected.ir.view().name(expected.ir.parameters[i].name)));
    }
    query::checked::reader const statement(expected.tables, text);
    query::lowered_query const actual = query::lowering(statement.terms()).run();
    if (!actual.problem.empty()) return text + '\n' + std::string(actual.problem.view());
    std::string const before = comparable_ir(expected.ir), after = comparable_ir(actual.ir);
    return before == after ? "" : text + "\nverbs:\n" + before + "text:\n" + after;
}

}  // namespace phantomdb::test
