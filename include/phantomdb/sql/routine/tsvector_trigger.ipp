/// @file Implements the triggers that fill a tsvector. Their arguments name the vector, the configuration and the texts.
#pragma once

#include <phantomdb/functions/text_search/construction.hpp>
#include <phantomdb/sql/routine/tsvector_trigger.hpp>

namespace phantomdb::sql::pl {

namespace {

/// `label` precedes the word "column" in the error about a missing one.
std::size_t tsvector_trigger_column(schema::table_descriptor const& table, std::string const& name, type_id type,
                                    std::string const& label) {
    int const ordinal = table.find_column(name);
    if (ordinal < 0) throw error(errc::undefined_column, label + "column \"" + name + "\" does not exist");
    type_id const actual = table.columns[static_cast<std::size_t>(ordinal)].type.id;
    bool const is_alike = type == type_id::text
                              ? actual == type_id::varchar || actual == type_id::citext
                              : type == type_id::regconfig && (actual == type_id::oid || actual == type_id::int4);
    if (actual == type || is_alike) return static_cast<std::size_t>(ordinal);
    std::string const wanted(type == type_id::text ? "a character" : facts(type).name);
    throw error(errc::datatype_mismatch, "column \"" + name + "\" is not of " + wanted + " type");
}

schema::object_id tsvector_trigger_configuration(name_context& session, schema::table_descriptor const& table,
                                                 schema::trigger_descriptor const& trigger,
                                                 exec::proposed_row const& row) {
    std::string const& name = trigger.arguments[1];
    if (trigger.routine == tsvector_column_trigger_id) {
        std::size_t const column = tsvector_trigger_column(table, name, type_id::regconfig, "configuration ");
        if (row.nulls[column] != 0)
            throw error(errc::null_value_not_allowed, "configuration column \"" + name + "\" must not be null");
        return static_cast<schema::object_id>(row.values[column].i);
    }
    if (schema::split_name(name).size() < 2)
        throw error(errc::invalid_parameter_value,
                    "text search configuration name \"" + name + "\" must be schema-qualified");
    return text_search_object(session.names(), type_id::regconfig, name);
}

}  // namespace

bool skips_tsvector_update(schema::table_descriptor const& table, schema::trigger_descriptor const& trigger,
                           std::vector<std::int16_t> const& assigned) {
    if (!is_tsvector_trigger(trigger) || !trigger.before || !trigger.each_row || trigger.arguments.size() < 3)
        return false;
    return std::none_of(trigger.arguments.begin() + 2, trigger.arguments.end(), [&](std::string const& name) {
        int const ordinal = table.find_column(name);
        return ordinal < 0 || std::ranges::count(assigned, ordinal) != 0;
    });
}

void run_tsvector_trigger(session_core& session, schema::table_descriptor const& table,
                          schema::trigger_descriptor const& trigger, exec::proposed_row const* row) {
    constexpr sqlstate trigger_protocol_violated{"39P01"};
    if (row == nullptr)
        throw error(trigger_protocol_violated,
                    "tsvector_update_trigger: must be fired BEFORE INSERT or UPDATE for each row");
    if (trigger.arguments.size() < 3)
        throw error(errc::invalid_parameter_value,
                    "tsvector_update_trigger: arguments must be tsvector_field, ts_config, text_field1, ...");
    std::size_t const target = tsvector_trigger_column(table, trigger.arguments[0], type_id::tsvector, "tsvector ");
    schema::object_id const configuration = tsvector_trigger_configuration(session, table, trigger, *row);
    text_search::analysis const how{text_search::normalizer_of(&session.catalog(), type_id::regconfig, configuration),
                                    &session};
    text_search::vector_builder vector;
    for (std::string const& name : std::span(trigger.arguments).subspan(2)) {
        std::size_t const column = tsvector_trigger_column(table, name, type_id::text, "");
        if (row->nulls[column] == 0) vector.add(how, row->values[column].t);
    }
    row->values[target] = row->memory.copy(vector.finish());
    row->nulls[target] = 0;
}

}  // namespace phantomdb::sql::pl
