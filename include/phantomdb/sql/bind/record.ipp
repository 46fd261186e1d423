/// @file Implements row values: ROW(…), whole rows of FROM items, fields, and casts to composite types.
///
/// The modifier of a record's type is the object id of a named type. Below -1 it numbers an entry of `record_shapes_`: so the fields of an
/// anonymous record are known wherever its type goes within the statement.
#pragma once

#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

sql_type binding::type_of_shape(record_type const& shape) {
    if (shape.id != 0) return {type_id::record, static_cast<std::int32_t>(shape.id)};
    std::size_t number = 0;
    while (number < record_shapes_.size() && *record_shapes_[number] != shape) ++number;
    if (number == record_shapes_.size()) record_shapes_.push_back(std::make_shared<record_type const>(shape));
    return {type_id::record, -2 - static_cast<std::int32_t>(number)};
}

/// Null where the type is no record, or its fields are not known.
std::shared_ptr<record_type const> binding::shape_of(sql_type of) const {
    if (of.id != type_id::record) return nullptr;
    if (of.modifier >= 0) return schema::describe_record(*context_.names.catalog, oid_of(of));
    auto const number = static_cast<std::size_t>(-2 - of.modifier);
    return number < record_shapes_.size() ? record_shapes_[number] : nullptr;
}

/// The first named type among the records in `values`; else the shape that all of them have, if any.
sql_type binding::common_record_type(type_id wanted, std::span<node const> values) const {
    std::int32_t common = 0;
    for (node const value : values) {
        if (!holds_records(type(value))) continue;
        std::int32_t const modifier = expr(value).type.modifier;
        if (modifier >= 0) return {wanted, modifier};
        common = common == 0 || common == modifier ? modifier : -1;
    }
    return {wanted, common == 0 ? -1 : common};
}

/// A call whose arguments stay as they are.
node binding::typed_call(function_id id, sql_type result, std::vector<node> const& operands, std::int64_t location) {
    query::expression e;
    e.kind = expression_kind::call;
    e.function = id;
    e.type = result;
    e.arguments = q_.add_list(operands);
    e.position = static_cast<node>(location + 1);
    return q_.add(e);
}

node binding::record_of_nulls(record_type const& shape) {
    record_builder record(shape);
    for (auto const& field : shape.fields) record.add(field.type, {});
    return add_literal(type_of_shape(shape), datum{record.bytes()}, -1);
}

node binding::record_of(record_type const& shape, std::vector<node> fields, std::int64_t location) {
    fields.insert(fields.begin(), record_of_nulls(shape));
    return typed_call(function_id::record_of_fields, type_of_shape(shape), fields, location);
}

bool binding::is_constructor(node e) const {
    return expr(e).kind == expression_kind::call && expr(e).function == function_id::record_of_fields;
}

/// ROW(…). Untyped literals and parameters stay untyped: a cast to a composite type may follow.
node binding::row_node(ast e) {
    std::vector<node> fields = row_of(e);
    if (fields.size() > 1664)
        throw at(error(errc::too_many_columns, "ROW expressions can have at most 1664 entries"), e);
    record_type shape;
    for (node const field : fields) {
        shape.fields.push_back({std::string("f").append(std::to_string(shape.fields.size() + 1)),
                                type(field) == type_id::unknown ? sql_type{type_id::text} : expr(field).type});
    }
    return record_of(shape, std::move(fields), e.location());
}

// ---- whole rows ----

/// `t` or `t.*` as a value. None where a bare name is no item of FROM.
node binding::whole_row(ast reference) {
    auto names = reference.names("fields");
    bool const has_star = reference.list("fields").back().is("A_Star");
    if (has_star) names.pop_back();
    if (names.empty()) throw at(error(errc::syntax_error, "improper use of \"*\""), reference);
    scope* owner = nullptr;
    scope_item const* const item =
        find_item(names.size() > 1 ? names[names.size() - 2] : "", names.back(), owner, reference);
    if (!item && has_star) no_such_item(names.back(), reference);
    if (!item) return none;
    if (owner->where == clause::stored_check || owner->where == clause::stored_generated)
        throw at(
            error(errc::feature_not_supported, "whole rows are not supported in " + std::string(name_of(owner->where))),
            reference);
    if (item->lateral_only && !item->lateral_allowed) {
        throw at(error(errc::invalid_column_reference,
                       "invalid reference to FROM-clause entry for table \"" + item->name + "\""),
                 reference);
    }
    if (item->is_scalar) return refer(item->columns.front(), reference);

    record_type shape;
    shape.id = item->table && item->row_type == 0 ? schema::row_type_id(item->table->id) : item->row_type;
    std::vector<node> fields;
    for (scope_column const& column : item->columns) {
        fields.push_back(refer(column, reference));
        shape.fields.push_back({column.name, expr(fields.back()).type});
    }
    node const record = record_of(shape, fields, reference.location());
    // As in PostgreSQL, the row of a join is made of its columns, and so is never NULL.
    return item->completed && item->source != none ? value_if(is_present(*item), record) : record;
}

/// CASE WHEN test THEN value END.
node binding::value_if(node test, node value) {
    query::expression e;
    e.kind = expression_kind::case_when;
    e.type = expr(value).type;
    node const operands[] = {test, value, add_null(e.type)};
    e.arguments = q_.add_list(operands);
    return q_.add(e);
}

/// Whether a column on the nullable side of an outer join has a value.
node binding::has_value(node source, int column) {
    node const operand[] = {column_of(source, column)};
    expr(operand[0]).nullable = true;
    query::expression e;
    e.kind = expression_kind::is_not_null;
    e.type = {type_id::boolean};
    e.nullable = false;
    e.arguments = q_.add_list(operand);
    return q_.add(e);
}

/// `relation` with one more source, whose only column is TRUE.
bound_rows binding::with_marker(node relation) {
    node const truth = add_literal({type_id::boolean}, datum{std::int64_t{1}}, -1);
    bound_rows rows = projected(unary(relation_kind::nothing, none), {{"present", truth}}, "");
    node const join = unary(relation_kind::join, relation);
    rel(join).right = rows.relation;
    rows.relation = join;
    return rows;
}

/// Whether an outer join found a row of the item: a missing row is NULL, which a row of NULLs is not.
node binding::is_present(scope_item const& item) {
    for (scope_column const& column : item.columns) {
        node const ordinal = column.prototype.column;
        if (!expr(column_of(item.source, ordinal)).nullable) return has_value(item.source, ordinal);
    }
    auto const [marker, is_new] = row_markers_.try_emplace(item.source, none);
    if (is_new) {
        // The outer join is bound already and refers to `item.relation`, so the item moves out of that place.
        node const moved = q_.add(query::relation(rel(item.relation)));
        for (auto& source : q_.sources) {
            if (source.relation == item.relation) source.relation = moved;
        }
        for (auto const& table : common_tables_) std::ranges::replace(table->uses, item.relation, moved);
        bound_rows const rows = with_marker(moved);
        rel(item.relation) = std::exchange(rel(rows.relation), {});
        source_scopes_[static_cast<std::size_t>(rows.source)] = source_scopes_[static_cast<std::size_t>(item.source)];
        marker->second = rows.source;
    }
    return has_value(marker->second, 0);
}

// ---- fields ----

node binding::field_at(node record, record_type const& shape, std::size_t ordinal) {
    sql_type const result = shape.fields[ordinal].type;
    if (is_constructor(record) && expr(record).type == type_of_shape(shape))
        return resolve_unknown(argument(record, static_cast<int>(ordinal) + 1));
    node const number = add_literal({type_id::int4}, datum{static_cast<std::int64_t>(ordinal)}, -1);
    return typed_call(function_id::record_field_at, result, {record, number, add_null(result)}, -1);
}

node binding::field_named(node record, std::string const& name) {
    auto const refusal = [&](sqlstate code, std::string message) {
        return at(error(code, std::move(message)), location_of(record));
    };
    if (type(record) != type_id::record) {
        throw refusal(errc::wrong_object_type, "column notation ." + name + " applied to type " + shown_type(record) +
                                                   ", which is not a composite type");
    }
    auto const shape = shape_of(expr(record).type);
    for (std::size_t i = 0; shape && i < shape->fields.size(); ++i) {
        if (shape->fields[i].name == name) return field_at(record, *shape, i);
    }
    if (shape && shape->id != 0)
        throw refusal(errc::undefined_column, "column \"" + name + "\" not found in data type " + shown_type(record));
    throw refusal(errc::undefined_column, "could not identify column \"" + name + "\" in record data type");
}

/// The subscripts at the front of `steps`, up to the next field.
ast_list binding::leading_subscripts(ast_list steps) {
    std::size_t count = 0;
    while (count < steps.size() && steps[count].is("A_Indices")) ++count;
    return steps.first(count);
}

/// (value).a[1].b
node binding::part_of(node value, ast_list steps) {
    while (!steps.empty()) {
        if (steps.front().is("A_Star"))
            throw at(error(errc::feature_not_supported, "row expansion via \"*\" is not supported here"),
                     location_of(value));
        ast_list const indices = leading_subscripts(steps);
        value =
            indices.empty() ? field_named(value, std::string(steps.front().text("sval"))) : subscripted(value, indices);
        steps = steps.after(std::max<std::size_t>(indices.size(), 1));
    }
    return value;
}

/// Appends the columns of `t.*` or `(value).*`. False for any other expression.
bool binding::expand_fields(ast e, std::vector<target>& into) {
    if (e.is("ColumnRef") && e.list("fields").back().is("A_Star")) {
        expand_star(e, into);
        return true;
    }
    if (!e.is("A_Indirection") || !e.list("indirection").back().is("A_Star")) return false;
    ast_list const steps = e.list("indirection");
    node const record = part_of(expression(e["arg"]), steps.first(steps.size() - 1));
    auto const shape = shape_of(expr(record).type);
    if (!shape) {
        throw error(errc::wrong_object_type, type(record) == type_id::record
                                                 ? "record type has not been registered"
                                                 : "type " + shown_type(record) + " is not composite");
    }
    for (std::size_t i = 0; i < shape->fields.size(); ++i)
        into.push_back({shape->fields[i].name, field_at(record, *shape, i)});
    return true;
}

// ---- casts and comparisons ----

node binding::in_domain_of(record_type::field const& field, node value) {
    auto const domain = schema::describe_type(*context_.names.catalog, field.domain);
    return domain ? in_domain(value, *domain, -1) : value;
}

/// Between two types of records, or of arrays of them. None where there is no such cast.
node binding::coerce_record(node e, sql_type to, coercion how) {
    if (to.modifier < 0 || to == expr(e).type) return e;
    if (expr(e).type.modifier >= 0) return none;
    if (!is_constructor(e)) return make_cast(e, to, how == coercion::explicit_);
    auto const shape = shape_of(to);
    if (!shape) return none;
    auto const refusal = [&](std::string reason) {
        return at(error(errc::cannot_coerce, "cannot cast type record to " + shown(to)).with_detail(std::move(reason)),
                  location_of(e));
    };
    std::vector<node> fields(arguments(e).begin() + 1, arguments(e).end());
    if (fields.size() != shape->fields.size())
        throw refusal(fields.size() < shape->fields.size() ? "Input has too few columns."
                                                           : "Input has too many columns.");
    for (std::size_t i = 0; i < fields.size(); ++i) {
        node const value = coerce(fields[i], shape->fields[i].type, how);
        if (value == none) {
            throw refusal("Cannot cast type " + shown_type(fields[i]) + " to " + shown(shape->fields[i].type) +
                          " in column " + std::to_string(i + 1) + ".");
        }
        fields[i] = in_domain_of(shape->fields[i], value);
    }
    return record_of(*shape, std::move(fields), expr(e).position - 1);
}

/// An index or hash table would not notice that two records cannot be compared, and find nothing.
void binding::require_similar_records(sql_type left, sql_type right) const {
    if (left == right) return;
    auto const a = shape_of(left), b = shape_of(right);
    if (!a || !b) return;
    for (std::size_t i = 0; i < std::min(a->fields.size(), b->fields.size()); ++i) {
        require_similar_fields(a->fields[i].type, b->fields[i].type, i);
        require_similar_records(a->fields[i].type, b->fields[i].type);
    }
    if (a->fields.size() != b->fields.size())
        throw error(errc::datatype_mismatch, "cannot compare record types with different numbers of columns");
}

}  // namespace phantomdb::sql
