/// @file Defines `renumbering`, which turns the objects of a database into those of its copy.
///
/// Object ids are unique in a data directory, so a copy has other ones. They stand in descriptors, in stored SQL text and its code, and in
/// values: records name their type, and a regclass is an id. A member of a descriptor that holds an id or SQL text needs a line here.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/call_site.hpp>
#include <phantomdb/sql/define/index_functions.hpp>
#include <phantomdb/sql/define/nested_values.hpp>

#include <charconv>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace phantomdb::sql::ddl {

/// Ids that were not added stay as they are: those of roles and of the system.
class renumbering {
public:
    void add(schema::object_id from, schema::object_id to) { ids_[from] = to; }
    bool has(schema::object_id id) const { return ids_.contains(id); }

    schema::object_id of(schema::object_id id) const {
        if (id >= schema::first_row_type_id)
            return schema::row_type_id(of(schema::object_of_type(id - id % 2))) + id % 2;
        auto const found = ids_.find(id);
        return found == ids_.end() ? id : found->second;
    }

    /// Whether values of the type can have ids in them. A plain `oid` may be any number, and is left alone.
    static bool changes_values_of(type_id type) {
        return holds_records(type) || is_object_reference(is_array(type) ? element_of(type) : type);
    }

    /// The value for the copy; its bytes are those of `cell`, or in `memory`.
    nullable_datum of(type_id type, nullable_datum const& cell, arena& memory) const {
        if (cell.null || !changes_values_of(type)) return cell;
        if (is_object_reference(type)) return datum{std::int64_t{of(static_cast<schema::object_id>(cell.value.i))}};
        if (is_array(type)) {
            return with_changed_elements(cell.value.t, memory, [&](nullable_datum const& element) {
                return of(element_of(type), element, memory);
            });
        }
        record_value fields(cell.value.t);
        record_builder next = fields.type_oid() == 0 ? record_builder(cell.value.t)
                                                     : record_builder(record_type{of(fields.type_oid()), {}});
        while (!fields.at_end()) {
            record_field field = fields.next();
            change(field.type);
            next.add(field.type, of(field.type.id, field.cell, memory));
        }
        return datum{memory.copy(next.bytes())};
    }

    /// Renumbers descriptors, or parts of them, in place. A string is taken for SQL text.
    template <class... Parts>
    void apply(Parts&... parts) const {
        (change(parts), ...);
    }

private:
    template <class Part>
    void change(std::vector<Part>& parts) const {
        for (Part& part : parts) change(part);
    }
    template <class Part>
    void change(std::optional<Part>& part) const {
        if (part) change(*part);
    }
    void change(schema::object_id& id) const { id = of(id); }
    void change(sql_type& type) const {
        if (is_catalog_type(type.id) && type.modifier >= 0)
            type.modifier = static_cast<std::int32_t>(of(static_cast<schema::object_id>(type.modifier)));
    }
    void change(value& constant) const { change_as(constant.type().id, constant); }
    void change_as(type_id meaning, value& constant) const {
        arena memory;
        sql_type type = constant.type();
        change(type);
        constant.assign(type, of(meaning, constant.get(), memory));
    }

    /// Settled text (sql/bind/settled_text.hpp) names objects as '16385'::regclass, and sequences as '16385'::oid.
    void change(std::string& text) const {
        if (text.find("'::") == text.npos) return;
        std::string next;
        std::size_t copied = 0;
        token_reader reader(text);
        for (token word = reader.next(); !word.text.empty(); word = reader.next()) {
            if (!word.text.starts_with('\'') || word.text.size() < 3 || !casts_to_id(reader)) continue;
            schema::object_id id = 0;
            auto const [end, fault] = std::from_chars(&word.text[1], &word.text.back(), id);
            if (fault != std::errc{} || end != &word.text.back()) continue;
            next.append(text, copied, word.begin + 1 - copied).append(std::to_string(of(id)));
            copied = word.end() - 1;
        }
        text = next.append(text, copied);
    }
    static bool casts_to_id(token_reader rest) {
        if (!rest.next().is(':') || !rest.next().is(':')) return false;
        auto const type = find_type(rest.next().text);
        return type && is_object_id(*type);
    }

    void change(schema::expression_code& code) const {
        for (auto& part : code.parts) {
            change(part.type);
            // The binder names sequences and domains by constants of type oid.
            if (part.constant && part.type.id == type_id::oid) change_as(type_id::regclass, *part.constant);
            else change(part.constant);
        }
        for (std::uint32_t const position : call_sites_in(code)) {
            value& site = *code.parts[position].constant;
            std::string const text = changed_call_site(site.get().value.t);
            site.assign(site.type(), datum{std::string_view(text)});
        }
    }
    std::string changed_call_site(std::string_view text) const {
        auto site = pl::call_site::read(text);
        apply(site.routine, site.element, site.compatible, site.columns, site.element_domain, site.compatible_domain);
        return text.find(" c") == text.npos ? site.text()
                                            : pl::call_site::with_collation(site.text(), of(site.collation));
    }
    void change(schema::routine_body& body) const {
        body.call_site = changed_call_site(body.call_site);
        change(body.code);
    }

    void change(schema::collation_descriptor& collation) const { apply(collation.id); }
    void change(schema::extension_descriptor& extension) const { apply(extension.id, extension.schema); }
    void change(schema::cast_descriptor& cast) const {
        apply(cast.id, cast.source, cast.target, cast.routine, cast.source_domain, cast.target_domain);
    }
    void change(schema::schema_descriptor& place) const { apply(place.id, place.database, place.collations); }

    void change(schema::column_descriptor& column) const {
        apply(column.type, column.default_expression, column.missing, column.sequence, column.code, column.domain,
              column.collation);
    }
    void change(schema::index_key& key) const { apply(key.expression, key.code, key.collation); }
    void change(schema::index_descriptor& index) const {
        apply(index.id, index.parent_index, index.keys, index.predicate, index.predicate_code, index.routine_bodies);
    }
    void change(schema::check_descriptor& check) const { apply(check.expression, check.code, check.origin.domain); }
    void change(schema::foreign_key_descriptor& key) const { apply(key.referenced_table); }
    void change(schema::statistics_descriptor& statistics) const { apply(statistics.id, statistics.schema); }
    void change(schema::trigger_descriptor& trigger) const {
        apply(trigger.id, trigger.parent_trigger, trigger.routine, trigger.condition);
    }
    void change(schema::policy_descriptor& policy) const { apply(policy.id, policy.using_view, policy.check_view); }
    void change(schema::partition_bound& bound) const { apply(bound.lower.values, bound.upper.values, bound.listed); }
    void change(schema::table_descriptor& table) const {
        apply(table.id, table.schema, table.columns, table.indexes, table.checks, table.foreign_keys,
              table.referenced_by, table.statistics, table.triggers, table.filled_by, table.parents, table.children,
              table.row_security.policies, table.partition_key, table.bound);
    }

    void change(schema::view_descriptor& view) const {
        apply(view.id, view.schema, view.query, view.columns, view.uses, view.fills, view.triggers);
    }
    void change(schema::sequence_descriptor& sequence) const {
        apply(sequence.id, sequence.schema, sequence.owner_table);
    }
    void change(schema::domain_descriptor& domain) const { apply(domain.over, domain.value, domain.checks); }
    void change(schema::type_descriptor& type) const { apply(type.id, type.schema, type.domain, type.attributes); }

    void change(schema::declared_type& declared) const { apply(declared.type, declared.domain); }
    void change(schema::routine_parameter& parameter) const { apply(parameter.declared, parameter.default_expression); }
    void change(schema::routine_descriptor& routine) const {
        apply(routine.id, routine.schema, routine.parameters, routine.result, routine.aggregate.transition.routine,
              routine.aggregate.finish.routine, routine.aggregate.state);
    }
    void change(schema::operator_descriptor& entry) const {
        apply(entry.id, entry.schema, entry.operands, entry.result, entry.function.id, entry.commutator.id,
              entry.negator.id);
    }
    void change(schema::ts_dictionary_descriptor& entry) const { apply(entry.id, entry.schema); }
    void change(schema::token_mapping& mapping) const { apply(mapping.dictionary); }
    void change(schema::ts_configuration_descriptor& entry) const { apply(entry.id, entry.schema, entry.mappings); }
    void change(schema::stray_comment& comment) const { apply(comment.address.object); }

    std::unordered_map<schema::object_id, schema::object_id> ids_;
};

}  // namespace phantomdb::sql::ddl
