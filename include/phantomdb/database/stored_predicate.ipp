/// @file Translates the predicates of a typed table into the text and the code that the catalog keeps.
#pragma once

#include <phantomdb/database/stored_predicate.hpp>
#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/query/table_predicates.hpp>
#include <phantomdb/query/to_sql.hpp>
#include <phantomdb/value/text_io.hpp>

#include <string>

namespace phantomdb::detail {

namespace {

/// Appends a text that two forms of one predicate share. `parent` is the step above.
void append_normal_form(std::string& out, schema::expression_code const& code, std::size_t at,
                        schema::expression_code::step parent) {
    using step = schema::expression_code::step;
    auto const& part = code.parts[at];
    if (part.what == step::column) return void(out += "c" + std::to_string(part.number) + ",");
    if (part.what == step::literal) {
        std::string const text = part.constant ? to_text(part.constant->type(), part.constant->raw()) : "";
        return void(out += (part.constant ? std::to_string(text.size()) : "null") + ":" + text + ",");
    }
    bool is_transparent = part.what == parent && (parent == step::logical_and || parent == step::logical_or);
    if (part.what == step::cast) {
        type_id const from = code.parts[part.operands[0]].type.id;
        is_transparent = part.type.modifier < 0 &&
                         (from == part.type.id || (is_string(from) && part.type.id == type_id::text) ||
                          (is_integer(from) && (part.type.id == type_id::int8 || part.type.id == type_id::numeric)));
    }
    if (!is_transparent) {
        out += std::to_string(static_cast<int>(part.what)) + (part.flag && part.what != step::cast ? "!" : "") +
               part.function + " " + std::to_string(part.number) + " " +
               std::to_string(static_cast<int>(part.type.id)) + "(";
    }
    for (std::uint32_t const operand : part.operands) append_normal_form(out, code, operand, part.what);
    if (!is_transparent) out += ")";
}

std::string normal_form(schema::expression_code const& code) {
    std::string text;
    if (!code.empty()) append_normal_form(text, code, code.parts.size() - 1, schema::expression_code::step::beyond);
    return text;
}

}  // namespace

stored_predicate::stored_predicate(schema::table_descriptor const& table, table_shape const& shape,
                                   array_view<std::int16_t> columns, array_view<query::term> predicate)
    : text(query::predicate_text(query::rows_where(shape, predicate))), text_uses(2) {
    query::lowered_predicate lowered(shape, predicate);
    query::query_builder& ir = lowered.query.ir;
    query::query_text_uses<1> const uses(ir.view());
    if (!uses.list().empty()) text_uses.assign(uses.list().begin(), uses.list().end());
    query::node root = lowered.conjuncts[0];
    if (lowered.conjuncts.size() > 1) {
        root = ir.add(query::expression{.kind = query::expression_kind::logical_and,
                                        .type = {type_id::boolean, -1},
                                        .arguments = ir.add_list(lowered.conjuncts)});
    }
    code = query::code_over_source(ir.view(), root, 0);
    for (auto& part : code.parts) {
        if (part.what != schema::expression_code::step::column) continue;
        part.number = columns[static_cast<std::size_t>(part.number)];
        schema::column_descriptor const& column = table.columns[static_cast<std::size_t>(part.number)];
        if (column.type.id != type_id::enumeration) continue;
        throw error(errc::feature_not_supported,
                    "the condition of a check or a partial index cannot read enum column \"" + column.name + "\"")
            .with_hint("Store the enumeration as a text_enum, or as a number.");
    }
}

bool stored_predicate::is_same_as(schema::expression_code const& other) const { return is_same_code(code, other); }

bool is_same_code(schema::expression_code const& a, schema::expression_code const& b) {
    return normal_form(a) == normal_form(b);
}

}  // namespace phantomdb::detail
