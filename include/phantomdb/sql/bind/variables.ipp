/// @file Implements the variables of a routine in its statements. Each scalar, and each field of a record, is a parameter.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/whole_record.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// What `a`, `a.b`, `a.*` or `$1` names. Nothing where that is no variable, or a column comes first. 42702.
std::optional<bound_variable> binding::find_variable(ast reference) const {
    if (context_.variables == nullptr || !positions_) return std::nullopt;
    if (reference.is("ParamRef")) {
        std::string const number = "$" + std::to_string(reference.number("number"));
        std::string_view const name = number;
        if (auto variable = context_.variables->find({&name, 1})) return variable;
        throw at(error(errc::undefined_parameter, "there is no parameter " + number), reference);
    }
    if (!reference.is("ColumnRef")) return std::nullopt;
    auto names = reference.names("fields");
    bool const has_star = is_star(reference);
    bool is_column = false;
    for (scope const* level = scope_; level != nullptr && names.size() <= 2; level = level->outer) {
        for (scope_item const& item : level->items) {
            if (item.lateral_only && !level->lateral_active) continue;
            if (names.size() == 1 ? !item.shown : !item.named || item.name != names[0]) continue;
            is_column |= has_star || std::ranges::count(item.columns, names.back(), &scope_column::name) > 0;
        }
    }
    if (has_star) names.pop_back();
    if (names.empty()) return std::nullopt;
    std::optional<bound_variable> variable;
    try {
        variable = context_.variables->find(names);
    } catch (error const&) {  // a record of that name, but without the field
        if (!is_column) throw;
    }
    if (!variable || (has_star && !variable->is_record)) return std::nullopt;
    if (!is_column || context_.variables->on_conflict() == name_conflict::use_variable) return variable;
    if (context_.variables->on_conflict() == name_conflict::use_column) return std::nullopt;
    std::string const name = std::string(names[0]) + (has_star           ? ".*"
                                                      : names.size() > 1 ? "." + std::string(names[1])
                                                                         : "");
    throw at(error(errc::ambiguous_column, "column reference \"" + name + "\" is ambiguous")
                 .with_detail("It could refer to either a PL/pgSQL variable or a table column."),
             reference);
}

node binding::variable_part(bound_variable::part const& part) {
    if (made_.parameters.size() <= part.parameter) made_.parameters.resize(part.parameter + 1);
    query::expression parameter;
    parameter.kind = query::expression_kind::parameter;
    parameter.detail = static_cast<node>(part.parameter);
    parameter.type = made_.parameters[part.parameter] = part.type;
    if (schema::object_id const domain = context_.variables->parameter_domain(*context_.names.catalog, part.parameter))
        made_.parameter_domains.emplace_back(part.parameter, domain);
    return q_.add(parameter);
}

node binding::variable_reference(ast reference) {
    auto const variable = find_variable(reference);
    if (!variable) return none;
    return variable->is_record ? whole_variable(*variable, reference) : variable_part(variable->parts[0]);
}

/// A record as one value: CASE WHEN is_present THEN ROW(parts) END.
node binding::whole_variable(bound_variable const& record, ast reference) {
    record_type shape;
    std::vector<node> fields;
    for (bound_variable::part const& part : record.parts) {
        shape.fields.push_back({part.name, part.type});
        fields.push_back(variable_part(part));
    }
    // The routine may have altered the type since it declared the variable.
    auto const named = schema::describe_record(*context_.names.catalog, record.row_type);
    if (named &&
        std::ranges::equal(named->fields, shape.fields, {}, &record_type::field::type, &record_type::field::type))
        shape.id = named->id;
    node const row = record_of(shape, std::move(fields), reference.location());
    return value_if(variable_part(record.is_present), row);
}

/// Nothing where the running trigger has no transition table of that name.
std::optional<binding::from_item> binding::from_transition_table(ast item) {
    if (context_.variables == nullptr || !positions_) return std::nullopt;
    std::string const name(item.text("relname")), hidden_name = transition_variable(name);
    std::string_view const parts[] = {hidden_name};
    auto const variable = context_.variables->find(parts);
    if (!variable) return std::nullopt;
    clause_entry entered(*this, clause::from_function);
    node const record = call("unnest", {variable_part(variable->parts[0])}, -1);
    bound_rows rows = projected(scope_->set_calls.back().scan, {{name, record}}, name);
    scope_->set_calls.pop_back();
    spread_records(rows, -1);
    from_item table = from_rows(rows, name);
    apply_alias(table.items[0], item["alias"], "table");
    return table;
}

/// Adds the fields of the record that `e` names; returns false where it names none.
bool binding::expand_variable(ast e, std::vector<target>& into) {
    auto const variable = find_variable(e);
    if (!variable || !variable->is_record) return false;
    for (bound_variable::part const& part : variable->parts) into.push_back({part.name, variable_part(part)});
    if (variable->parts.empty()) into.push_back({"", add_null({type_id::text})});  // it was never assigned
    return true;
}

/// `phantom.assigned(a[i], x)`, which the PL/pgSQL parser writes for `a[i] := x`: the array or record with that part replaced.
node binding::variable_assignment(ast e) {
    ast_list const sides = e.list("args");
    if (sides.size() != 2 || !sides[0].is("A_Indirection"))
        throw error(errc::syntax_error, "invalid target of an assignment");
    node const whole = expression(sides[0]["arg"]);
    type_of_part(expr(whole).type, sides[0]);  // refuses parts that are not there
    return replace_part(whole, sides[0].list("indirection"), expression(sides[1]), e);
}

}  // namespace phantomdb::sql
