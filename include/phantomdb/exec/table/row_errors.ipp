/// @file Defines what exec/table/row_errors.hpp only declares.
#pragma once

#include <phantomdb/exec/documents/json_schema.hpp>
#include <phantomdb/exec/table/row_errors.hpp>

namespace phantomdb::exec {

std::string schema_violation(schema::expression_code const& check, schema::row_reference row) {
    if (check.empty() || check.parts.back().function != "phantom.valid") return {};
    auto const &rules = check.parts[check.parts.back().operands[0]],
               &document = check.parts[check.parts.back().operands[1]];
    if (!rules.constant || document.what != schema::expression_code::step::column) return {};
    return documents::violation(document_view(rules.constant->get().value.t),
                                document_view(row.values[document.number].t));
}

}  // namespace phantomdb::exec
