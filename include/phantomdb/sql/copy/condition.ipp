#include <phantomdb/sql/copy/condition.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>

namespace phantomdb::sql {

copy_condition::copy_condition(session_core& session, prepared_statement const& copy,
                               schema::table_descriptor const& table, std::vector<std::int16_t> copied)
    : session_(session), columns_(std::move(copied)) {
    ast const condition = copy.node()["whereClause"];
    ddl::refuse_subqueries(condition, copy.text(), "COPY FROM WHERE condition");
    walk(condition, [](std::string_view kind, boost::json::value const& part) {
        if (kind != "ParamRef") return;
        throw error(errc::undefined_parameter, "there is no parameter $" + std::to_string(ast(&part).number("number")));
    });
    add_named_columns(condition, table);

    std::string list;
    for (std::int16_t const ordinal : columns_) {
        auto const& column = table.columns[static_cast<std::size_t>(ordinal)];
        query_.given_types.push_back(column.type);
        list +=
            (list.empty() ? "$" : ", $") + std::to_string(query_.given_types.size()) + " AS " + quote_name(column.name);
    }
    std::string_view const text = copy.script.text(*copy.parsed);
    try {
        query_.script = parse("SELECT 1 FROM (SELECT " + list + ") AS " + quote_name(table.name) + " WHERE " +
                              std::string(text.substr(after_word(text, 0, "where"))));
        query_.parsed = query_.script.statements().front();
        compile(session, query_);
    } catch (error& wrong) {
        wrong.position = 0;  // it counts in a text that the client has not written
        throw;
    }
}

void copy_condition::add_named_columns(ast condition, schema::table_descriptor const& table) {
    for (std::string const& name : referenced_columns(condition)) {
        int const ordinal = table.find_column(name);
        if (ordinal < 0 || std::ranges::count(columns_, ordinal) != 0) continue;
        if (table.columns[static_cast<std::size_t>(ordinal)].generated == schema::generation::always_stored) {
            throw error(errc::invalid_column_reference,
                        "generated columns are not supported in COPY FROM WHERE conditions")
                .with_detail("Column \"" + name + "\" is a generated column.");
        }
        columns_.push_back(static_cast<std::int16_t>(ordinal));
    }
}

bool copy_condition::holds(schema::row_reference row) {
    parameters_.clear();
    for (std::int16_t const ordinal : columns_)
        parameters_.push_back(row.nulls[ordinal] != 0 ? nullable_datum{} : nullable_datum{row.values[ordinal]});
    bool has_row = false;
    session_.query(query_, parameters_, [&](std::span<nullable_datum const>) { has_row = true; });
    return has_row;
}

}  // namespace phantomdb::sql
