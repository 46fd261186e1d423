/// @file Defines how the `reader` of SQL text reports what lowering finds, and the checks that it adds to those.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

/// Lowering's diagnostics name verbs. These are their words in SQL.
inline constexpr std::string_view sql_phrases[][2] = {
    {"phantomdb: ", ""},
    {"group_by", "GROUP BY"},
    {"order_by", "ORDER BY"},
    {"is_null", "IS NULL"},
    {"is_not_null", "IS NOT NULL"},
    {"take needs", "LIMIT needs"},
    {"skip needs", "OFFSET needs"},
    {"in take", "in LIMIT"},
    {"in skip", "in OFFSET"},
    {"in assign", "in SET"},
    {"when mixes", "CASE mixes"},
    {"for_update", "FOR UPDATE"},
    {"for_share", "FOR SHARE"},
    {"on_conflict must name the members", "ON CONFLICT must name the columns"},
    {"the query selects nothing for", "the statement has no value for"},
    {"assign and erase", "UPDATE and DELETE"},
    {"count_distinct", "DISTINCT"},
    {"range_between", "RANGE"},
    {"groups_between", "GROUPS"},
    {"with_recursive takes a union_ or a union_all", "WITH RECURSIVE takes only a UNION"},
    {"arg<\"", ":"},
    {"\", type>", "::type"},
};

/// Fails with a diagnostic of lowering about the term `at`.
constexpr void reader::report(node at, std::string_view diagnostic) {
    wording message;
    for (bool is_quoted = false; !diagnostic.empty();) {
        std::string_view original = diagnostic.substr(0, 1), replacement = original;
        if (diagnostic[0] == '`') is_quoted = !is_quoted;
        for (auto const& phrase : sql_phrases) {
            if (!is_quoted && diagnostic[0] == phrase[0][0] && diagnostic.starts_with(phrase[0]))
                original = phrase[0], replacement = phrase[1];
        }
        message.add(replacement);
        diagnostic.remove_prefix(original.size());
    }
    fail(at == none ? 0 : nodes_[term_nodes_[at]].place, message.view());
}

/// The check of C++ types names no term. It reads terms in order, so its term ends the shortest prefix that it rejects.
constexpr void reader::report_warning(lowered_query const& lowered) {
    if (lowered.warning_term != none) return report(lowered.warning_term, lowered.warning.view());
    std::size_t accepted = 0, rejected = terms_.size();
    while (rejected - accepted > 1) {
        std::size_t const middle = (accepted + rejected) / 2;
        bool const is_accepted = cpp_type_checker(terms().first(middle)).run().empty();
        (is_accepted ? accepted : rejected) = middle;
    }
    report(static_cast<node>(accepted), lowered.warning.view());
}

/// Refuses a value that lowering accepts, but would not compute as PostgreSQL does.
constexpr void reader::check_value(node at, lowered_query const& lowered, lowering_trace const& trace) {
    if (trace.expressions[at] == none) return;
    tree_node const& entry = nodes_[term_nodes_[at]];
    expression const& value = lowered.ir.expressions[trace.expressions[at]];
    auto const type_of_term = [&](node part) { return lowered.ir.expressions[trace.expressions[part]].type.id; };
    if (entry.stored_in != none) {
        type_id const wanted = member_of({row_table_, entry.stored_in}).type.id;
        if (castable(value.type.id, wanted) < cast_context::assignment)
            fail(entry.place, "column `", shape_of(row_table_).column_name(entry.stored_in), "` (", facts(wanted).name,
                 ") cannot be assigned ", facts(value.type.id).name);
    }
    if (terms_[at].kind == term_kind::call && value.kind == expression_kind::call) {
        function_signature const& function = signature_of(value.function);
        if (function.is_set_returning()) fail(entry.place, "a function that returns rows is not supported");
        for (node i = 0; i < value.arguments.count; ++i) {
            bool const takes_array = function.argument(i) == any_array || function.argument(i) == any_compatible_array;
            // Lowering casts whatever is compared with an array.
            if (takes_array && detail::is_comparison_symbol(function.name)) {
                type_id const given = type_of_term(children_of(terms_, at)[i]);
                if (given != type_id::unknown &&
                    lowered.ir.expressions[lowered.ir.lists[value.arguments.first + i]].type.id != given)
                    fail(entry.place, "an array can be compared only with an array of its type");
            }
            bool const takes_element = function.argument(i) == any_compatible || function.argument(i) == any_element;
            if (takes_array ? !is_array(lowered.ir.expressions[lowered.ir.lists[value.arguments.first + i]].type.id)
                            : takes_element && is_untyped(child(term_nodes_[at], i)))
                fail(entry.place, "`", function.name, "` is not supported for a value of unknown type");
        }
    } else if (terms_[at].kind == term_kind::in_list && value.kind == expression_kind::in_list) {
        // PostgreSQL converts some items to the type of the tested value, and lowering converts all to a type of their own.
        growing_array<node> const parts = children_of(terms_, at);
        if (is_array(type_of_term(parts[0]))) fail(entry.place, "IN is not supported for arrays");
        if (parts.size() == 2) return;
        auto const is_real = [&](node part) { return type_of_term(part) == type_id::float4; };
        if (holds_for_any(parts, is_real) &&
            !holds_for_all(parts, [&](node part) { return is_real(part) || type_of_term(part) == type_id::unknown; }))
            fail(entry.place, "IN mixes real with another type; cast its values to one type");
    }
}

/// Only a member gives `jsonb` a C++ type. Any other such value would be returned as its stored bytes.
constexpr void reader::check_result(query_result const& rows, array_view<column> columns) {
    for (std::size_t i = 0; !failed() && i < rows.columns.size(); ++i) {
        origin const member = rows.columns[i].member;
        if (columns[i].type.id == type_id::jsonb && (member.table == none || member.needs_strict))
            fail(nodes_[rows.columns[i].value].place, "a computed jsonb value has no C++ type; cast it to text");
    }
}

/// Plans see a SQL enum as text, so nothing else would notice a wrong label.
constexpr void reader::check_label(origin member, node value) {
    if (member.table != none && kind_of(value) == term_kind::parameter && !member_of(member).enum_name.empty())
        nodes_[value].value.flag = true;
    if (member.table == none || kind_of(value) != term_kind::literal || !is_untyped(value)) return;
    member_shape const& column = member_of(member);
    std::string_view const text = nodes_[value].value.text;
    if (!column.enum_name.empty() &&
        !holds_for_any(column.labels, [&](std::string_view label) { return label == text; }))
        fail(nodes_[value].place, "enum `", column.enum_name, "` has no such label");
}

}  // namespace phantomdb::query::checked
