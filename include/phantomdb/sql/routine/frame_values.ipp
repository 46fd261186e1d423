/// @file Implements the variables of a `frame`.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/value/cast.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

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
    row.shape = meant.shape;
    row.fields.clear();
    if (row.shape) row.fields.resize(row.shape->size());
}

/// By an assignment cast, or where there is none by way of text.
nullable_datum frame::converted(typed_datum const& given, sql_type to) {
    if (given.cell.null || given.type == to || (given.type.id == to.id && to.modifier < 0)) return given.cell;
    format_settings const& formats = session_.settings.active().formats;
    cast_context const how = castable(given.type.id, to.id);
    bool const has_cast = given.type.id == to.id ? oid_of(given.type) == oid_of(to)
                                                 : how == cast_context::implicit || how == cast_context::assignment;
    if (has_cast) return cast(given.cell.value, given.type, to, memory_, formats, cast_context::assignment);
    return parse_text(to, memory_.copy(to_text(given.type, given.cell.value, formats)), memory_, formats);
}

void frame::assign(destination const& to, typed_datum const& given) {
    variable const& meant = code_.variables[to.variable];
    auto const as_value = [&](sql_type type) {
        return given.cell.null ? value(type) : value(type, converted(given, type).value);
    };
    if (!to.field.empty()) {
        record_variable& row = slots_[to.variable].record;
        std::size_t const field = bound_text::field_number(meant, row.shape, to.field);
        row.fields[field] = as_value((*row.shape)[field].type);
        row.is_present = true;
        return;
    }
    if (given.cell.null && meant.not_null)
        throw error(errc::null_value_not_allowed,
                    "null value cannot be assigned to variable \"" + meant.name + "\" declared NOT NULL");
    if (meant.declared.is_row()) {
        if (given.cell.null) return clear(to.variable);
        if (auto const row = record_of_value(session_.catalog(), given.type, given.cell.value))
            return assign_record(to.variable, *row);
        throw error(errc::datatype_mismatch,
                    to.variable == program::result
                        ? "cannot return non-composite value from function returning composite type"
                        : "cannot assign non-composite value to a record variable");
    }
    value next = as_value(meant.declared.type);
    if (meant.declared.domain != 0) {
        exec::call_context call = session_.call(memory_);
        session_.shared.engine.domains.require(session_.catalog(), meant.declared.domain, call, next.get());
    }
    slots_[to.variable].scalar = std::move(next);
}

/// A result of PL/pgSQL is not converted: its fields have to be of the declared types.
void frame::require_result_shape(std::vector<result_column> const& given) {
    variable const& result = code_.variables[code_.is_trigger() ? program::new_row : program::result];
    if (code_.is_sql || (result.declared.is_row() && !result.shape)) return;
    std::size_t const count = result.shape ? result.shape->size() : 1;
    auto const refuse = [&](std::string detail) {
        throw error(errc::datatype_mismatch,
                    doing_ == "RETURN QUERY"  ? "structure of query does not match function result type"
                    : doing_ == "RETURN NEXT" ? "wrong record type supplied in RETURN NEXT"
                    : code_.is_trigger() ? "returned row structure does not match the structure of the triggering table"
                                         : "returned record type does not match expected record type")
            .with_detail(std::move(detail));
    };
    for (std::size_t i = 0; i < std::min(count, given.size()); ++i) {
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
    record_variable next{fixed ? fixed : shape, {}, true};
    next.fields.reserve(next.shape->size());
    for (result_column const& column : *next.shape) {
        std::size_t const i = next.fields.size();
        nullable_datum const cell =
            i < shape->size() ? converted({(*shape)[i].type, field(i)}, column.type) : nullable_datum{};
        next.fields.push_back(cell.null ? value(column.type) : value(column.type, cell.value));
    }
    slots_[number].record = std::move(next);
}

void frame::assign_record(std::size_t number, record_variable const& from) {
    if (!from.is_present) return assign({number}, {});
    assign_fields(number, from.shape, [&](std::size_t i) { return from.fields[i].get(); });
}

void frame::assign_row(std::vector<destination> const& into, query_result const& from, std::size_t row) {
    auto const field = [&](std::size_t i) { return row < from.rows.size() ? from.rows.at(row, i) : nullable_datum{}; };
    if (into.size() == 1 && is_record(into[0])) return assign_fields(into[0].variable, from.columns, field);
    for (std::size_t i = 0; i < into.size(); ++i)
        assign(into[i], i < from.columns->size() ? typed_datum{(*from.columns)[i].type, field(i)} : typed_datum{});
}

std::size_t frame::chosen_record(sql_text const& text) const {
    return *std::find_if(text.records.begin(), text.records.end() - 1,
                         [&](std::size_t number) { return slots_[number].record.is_present; });
}

void frame::assign_expression(destination const& to, sql_text& text) {
    if (text.lists_fields) return assign_row({to}, run_text(text, 1), 0);
    if (!text.records.empty() && is_record(to)) return assign_record(to.variable, slots_[chosen_record(text)].record);
    assign(to, evaluate(text));
}

nullable_datum frame::returned_value() {
    value& result = slots_[program::result].scalar;
    if (code_.returns_void() && !code_.is_sql) return datum{std::string_view()};
    if (schema::declared_type const& declared = code_.variables[program::result].declared; declared.is_row())
        result =
            returned_record().is_present ? value_of_record(session_.catalog(), declared, returned_record()) : value();
    return result.get();
}

std::optional<std::string> frame::text_of(sql_text& text) {
    typed_datum const given = evaluate(text);
    if (given.cell.null) return std::nullopt;
    return to_text(given.type, given.cell.value, session_.settings.active().formats);
}

}  // namespace phantomdb::sql::pl
