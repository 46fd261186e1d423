/// @file Implements the variables of a `frame`.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/routine/extra_checks.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/routine/variable_collation.hpp>
#include <phantomdb/sql/routine/variable_domain.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

schema::object_id field_domain(schema::catalog const& catalog, program const& code, row_shape const& shape,
                               std::size_t ordinal) {
    auto const domain_in = [&](std::vector<schema::object_id> const& domains) {
        return ordinal < domains.size() ? domains[ordinal] : 0;
    };
    for (variable const& record : code.variables) {
        if (record.shape == shape) return domain_in(record.field_domains);
    }
    for (sql_text const& text : code.texts) {
        if (text.bound && text.bound->columns == shape) return domain_in(text.bound->column_domains);
    }
    result_column const& field = (*shape)[ordinal];
    if (field.table_column == field_of_domain || has_computed_domain(catalog, field)) return field.table_oid;
    if (field.table_column == 0) return 0;
    auto const place = static_cast<std::size_t>(field.table_column - 1);
    auto const domain_of_origin = [&](auto const& relation) -> schema::object_id {
        if (!relation || place >= relation->columns.size()) return 0;
        return relation->columns[place].type.id == field.type.id ? relation->columns[place].domain : 0;
    };
    auto const table = catalog.table(field.table_oid);
    return table ? domain_of_origin(table) : domain_of_origin(catalog.view(field.table_oid));
}

void frame::reset() {
    for (std::size_t number = 0; number < slots_.size(); ++number) clear(number);
    set_found(false);
    memory_.reset();
    returned_ = program::result;
    guarded_blocks_ = line_ = 0;
    row_count_ = 0;
    handled_ = nullptr;
    has_context_ = may_commit = false;
    on_row = nullptr;
}

void frame::clear(std::size_t number) {
    variable const& meant = code_.variables[number];
    if (!meant.declared.is_row()) return void(slots_[number].scalar = value(meant.declared.type));
    record_variable& row = slots_[number].record;
    row.is_present = false;
    if (row.shape != meant.shape) row.shape = meant.shape;
    row.fields.resize(row.shape ? row.shape->size() : 0);
    for (value& field : row.fields) field.assign({}, {});
}

/// By an assignment cast, or where there is none by way of text.
nullable_datum frame::converted(typed_datum const& given, sql_type to) {
    if (given.cell.null || is_taken_as_it_is(given.type, to)) return given.cell;
    format_settings const& formats = session_.settings.active().formats;
    if (has_assignment_cast(given.type, to))
        return cast(given.cell.value, given.type, to, memory_, formats, cast_context::assignment);
    return parse_text(to, memory_.copy(to_text(given.type, given.cell.value, formats)), memory_, formats);
}

void frame::assign(destination const& to, typed_datum const& given) {
    variable const& meant = code_.variables[to.variable];
    if (!to.field.empty()) {
        record_variable& row = slots_[to.variable].record;
        std::size_t const field = bound_text::field_number(meant, row.shape, to.field);
        sql_type const type = (*row.shape)[field].type;
        nullable_datum const cell = converted(given, type);
        if (!meant.field_domains.empty()) require_domain(meant.field_domains[field], cell, given);
        else if (!meant.shape) require_domain(field_domain(session_.catalog(), code_, row.shape, field), cell, given);
        if (meant.declared.domain != 0) {
            record_variable next = row;
            next.fields[field].assign(type, cell);
            next.is_present = true;
            return assign_record(to.variable, next);
        }
        row.fields[field].assign(type, cell);
        row.is_present = true;
        return;
    }
    if (given.cell.null && meant.not_null)
        throw error(errc::null_value_not_allowed,
                    "null value cannot be assigned to variable \"" + meant.name + "\" declared NOT NULL");
    if (meant.declared.is_row()) return assign_whole(to.variable, given);
    nullable_datum const cell = converted(given, meant.declared.type);
    require_domain(meant.declared.domain, cell, given);
    slots_[to.variable].scalar.assign(meant.declared.type, cell);
}

void frame::require_domain(schema::object_id domain, nullable_datum const& cell) {
    if (domain == 0) return;
    exec::call_context call = session_.call(memory_);
    session_.shared.engine.domains.require(session_.catalog(), domain, call, cell);
}

void frame::assign_whole(std::size_t number, typed_datum const& given) {
    schema::declared_type const& declared = code_.variables[number].declared;
    if (given.cell.null) return require_domain(declared.domain, {}, given), clear(number);
    bool const is_composite = given.type.id == type_id::record;
    if (!is_composite && number == program::result)
        throw error(errc::datatype_mismatch,
                    "cannot return non-composite value from function returning composite type");
    nullable_datum const cell = is_composite ? given.cell : converted(given, declared.value_type());
    assign_record(number, record_of_value(cell.value.t, session_.settings.active().formats));
}

void frame::assign_apart(std::vector<destination> const& into, typed_datum const& given) {
    if (into.size() == 1) return assign(into[0], given);
    if (given.type.id != type_id::record)
        throw error(errc::datatype_mismatch, "cannot assign non-composite value to a row variable");
    std::optional<record_value> fields;
    if (!given.cell.null) fields.emplace(given.cell.value.t);
    for (destination const& to : into) {
        if (fields && fields->at_end()) report_field_count(session_);
        record_field const field = fields ? fields->next() : record_field{};
        assign(to, {field.type, field.cell});
    }
    if (fields && !fields->at_end()) report_field_count(session_);
}

/// A result of PL/pgSQL is not converted: its fields have to be of the declared types.
void frame::require_result_shape(std::vector<result_column> const& given) {
    variable const& result = code_.variables[code_.is_trigger() ? program::new_row : program::result];
    if (result.declared.is_row() && !result.shape) return;
    std::size_t const count = result.shape ? result.shape->size() : 1;
    auto const refuse = [&](std::string detail) {
        throw error(errc::datatype_mismatch,
                    doing_ == "RETURN QUERY"  ? "structure of query does not match function result type"
                    : doing_ == "RETURN NEXT" ? "wrong record type supplied in RETURN NEXT"
                    : code_.is_trigger() ? "returned row structure does not match the structure of the triggering table"
                                         : "returned record type does not match expected record type")
            .with_detail(std::move(detail));
    };
    for (std::size_t i = 0; !code_.is_sql && i < std::min(count, given.size()); ++i) {
        sql_type const wanted = result.shape ? (*result.shape)[i].type : result.declared.type;
        if (oid_of(wanted) != oid_of(given[i].type))
            refuse("Returned type " + type_in_message(session_, given[i].type) + " does not match expected type " +
                   type_in_message(session_, wanted) + " in column " + std::to_string(i + 1) + ".");
    }
    if (count != given.size())
        refuse("Number of returned columns (" + std::to_string(given.size()) +
               ") does not match expected column count (" + std::to_string(count) + ").");
}

void frame::assign_fields(std::size_t number, row_shape const& shape, field_reader field) {
    if (number == program::result) require_result_shape(*shape);
    row_shape const& fixed =
        code_.variables[number == program::result && code_.is_trigger() ? program::new_row : number].shape;
    if (fixed && fixed->size() != shape->size()) report_field_count(session_);
    record_variable next{fixed ? fixed : shape, {}, true};
    next.fields.reserve(next.shape->size());
    for (result_column const& column : *next.shape) {
        std::size_t const i = next.fields.size();
        nullable_datum const cell =
            i < shape->size() ? converted({(*shape)[i].type, field(i)}, column.type) : nullable_datum{};
        next.fields.push_back(cell.null ? value(column.type) : value(column.type, cell.value));
    }
    variable const& meant = code_.variables[number];
    for (std::size_t i = 0; i < meant.field_domains.size(); ++i) {
        schema::object_id const domain = meant.field_domains[i];
        if (domain == 0) continue;
        // A NULL that has the domain already comes from an outer join, or from a field that was never assigned.
        bool const is_exempt = next.fields[i].is_null() && i < shape->size() &&
                               field_domain(session_.catalog(), code_, shape, i) == domain;
        if (!is_exempt) require_domain(domain, next.fields[i].get());
    }
    if (meant.declared.domain != 0) require_domain(meant.declared.domain, value_of_record(meant.declared, next).get());
    slots_[number].record = std::move(next);
}

void frame::assign_record(std::size_t number, record_variable const& from) {
    if (!from.is_present) return assign({number}, {});
    assign_fields(number, from.shape, [&](std::size_t i) { return from.fields[i].get(); });
}

void frame::assign_row(std::vector<destination> const& into, query_result const& from, std::size_t row) {
    auto const field = [&](std::size_t i) { return row < from.rows.size() ? from.rows.at(row, i) : nullable_datum{}; };
    bool const has_row = row < from.rows.size();
    if (into.size() == 1 && is_record(into[0])) {
        // Without a row, the NULLs are of the variable's own types.
        row_shape const& own = code_.variables[into[0].variable].shape;
        return assign_fields(into[0].variable, has_row || !own ? from.columns : own, field);
    }
    if (into.size() != from.columns->size() && has_row) report_field_count(session_);
    for (std::size_t i = 0; i < into.size(); ++i) {
        typed_datum given = i < from.columns->size() ? typed_datum{(*from.columns)[i].type, field(i)} : typed_datum{};
        if (given.cell.null && has_row && i < from.columns->size() &&
            (code_.variables[into[i].variable].declared.domain != 0 || !into[i].field.empty()))
            given.domain = field_domain(session_.catalog(), code_, from.columns, i);
        assign(into[i], given);
    }
}

std::size_t frame::chosen_record(sql_text const& text) const {
    return *std::find_if(text.records.begin(), text.records.end() - 1,
                         [&](std::size_t number) { return slots_[number].record.is_present; });
}

nullable_datum frame::returned_value() {
    value& result = slots_[program::result].scalar;
    if (code_.returns_void() && !code_.is_sql) return datum{std::string_view()};
    if (schema::declared_type const& declared = code_.variables[program::result].declared; declared.is_row())
        result = value_of_record(declared, returned_record());
    return result.get();
}

std::optional<std::string> frame::text_of(sql_text& text) {
    typed_datum const given = evaluate(text);
    if (given.cell.null) return std::nullopt;
    return to_text(given.type, given.cell.value, session_.settings.active().formats);
}

}  // namespace phantomdb::sql::pl
