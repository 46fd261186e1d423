/// @file Defines what sql/define/object_parts.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/define/index_configurations.hpp>
#include <phantomdb/sql/define/object_parts.hpp>
#include <phantomdb/sql/define/range_type.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/column_references.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <charconv>

namespace phantomdb::sql::ddl {

namespace {

/// Its type and collation. Most columns have built-in ones, and need no part.
std::set<schema::object_id> uses_of_column(schema::column_descriptor const& column) {
    std::set<schema::object_id> uses;
    type_id const element = is_array(column.type.id) ? element_of(column.type.id) : column.type.id;
    if (column.domain != 0) uses.insert(column.domain);
    else if (is_catalog_type(element) || is_extension_type(element)) uses.insert(oid_of(column.type));
    if (!column.collation.is_default()) uses.insert(column.collation.id);
    return uses;
}

/// Constants that mean an object are stored as `'16400'::regclass` and alike: see sql/bind/settled_text.hpp.
void add_ids_in_text(std::set<schema::object_id>& uses, std::string_view text) {
    for (std::size_t at = text.find('\''); at != text.npos; at = text.find('\'', at + 1)) {
        schema::object_id id = 0;
        char const* const end = text.data() + text.size();
        std::string_view const rest(std::from_chars(text.data() + at + 1, end, id).ptr, end);
        if (rest.starts_with("'::oid") || rest.starts_with("'::reg")) uses.insert(id);
    }
}

}  // namespace

object_parts::object_parts(schema::catalog const& catalog, schema::object_id database) {
    schema::each_kind([&]<class Descriptor>(std::type_identity<Descriptor>) {
        for (auto const& entry : catalog.all<Descriptor>()) {
            if (schema::database_of(catalog, schema::head_of(*entry.second)) == database) add_parts(*entry.second);
        }
    });
    for (auto const& [id, table] : catalog.tables()) {
        for (auto const& key : table->foreign_keys) {
            auto const target = key.parent_key.empty() ? catalog.table(key.referenced_table) : nullptr;
            if (!target) continue;
            for (auto const& partition : schema::partitions_of(catalog, *target))
                add({{object_kind::foreign_key, id, key.name}, {partition->id}});
        }
        for (auto const& index : table->indexes) {
            if (auto const configuration = bm25_configuration(catalog, *table, index))
                add({{object_kind::index, id, index.name}, {configuration}});
        }
    }
}

void object_parts::add(object_part part) {
    add_ids_in_text(part.uses, part.text);
    part.uses.erase(0);
    if (part.uses.empty() && part.text.empty()) return;
    for (schema::object_id const id : part.uses) by_use_.emplace(id, parts_.size());
    if (!part.text.empty()) with_text_.push_back(parts_.size());
    parts_.push_back(std::move(part));
}

template <class Descriptor>
void object_parts::add_parts(Descriptor const& object) {
    add({whole_object(Descriptor::kind, object.id), schema::uses_of(object)});
}

/// What a table has from a domain is the domain's part.
void object_parts::add_parts(schema::table_descriptor const& table) {
    add({{object_kind::table, table.id, {}}, {table.schema}});
    add({{object_kind::table, table.id, {}}, {table.parents.begin(), table.parents.end()}});
    for (auto const& key : table.partition_key.keys)
        add({{object_kind::table, table.id, {}}, {key.collation.id}, key.expression});
    for (auto const column : columns_used(table, table.partition_key))
        add({{object_kind::table, table.id, {}}, uses_of_column(table.columns[static_cast<std::size_t>(column)])});
    for (auto const& column : table.columns) {
        if (column.dropped) continue;
        add({{object_kind::column, table.id, column.name}, uses_of_column(column)});
        if (column.default_of_domain || (column.default_expression.empty() && column.sequence == 0)) continue;
        bool const is_computed = column.generated == schema::generation::always_stored;
        add({{is_computed ? object_kind::column : object_kind::column_default, table.id, column.name},
             {column.sequence},
             column.default_expression});
    }
    for (auto const& check : table.checks) {
        if (!check.origin) add({{object_kind::check, table.id, check.name}, {}, check.expression});
    }
    // The attached parts of a partition are dropped with those of its parent.
    for (auto const& key : table.foreign_keys) {
        if (key.parent_key.empty()) add({{object_kind::foreign_key, table.id, key.name}, {key.referenced_table}});
    }
    for (auto const& index : table.indexes) {
        if (index.parent_index != 0) continue;
        dropped_object const self{object_kind::index, table.id, index.name};
        add({self, {}, index.predicate});
        if (auto const* const method = find_index_method(index.method_name())) add({self, {method->id}});
        for (auto const& key : index.keys) {
            if (key.says_collation) add({self, {key.collation.id}});
            if (key.column < 0) add({self, {}, key.expression});
        }
    }
    for (auto const& trigger : table.triggers) {
        if (trigger.parent_trigger == 0)
            add({{object_kind::trigger, table.id, trigger.name}, {trigger.routine}, trigger.condition});
    }
    for (auto const& one : table.statistics)
        add({{object_kind::statistics, table.id, std::to_string(one.id)}, {one.schema}});
}

void object_parts::add_parts(schema::view_descriptor const& view) {
    std::set<schema::object_id> uses = schema::uses_of(view);
    for (auto const& trigger : view.triggers) {
        uses.erase(trigger.routine);
        add({{object_kind::trigger, view.id, trigger.name}, {trigger.routine}});
    }
    for (auto const& column : view.columns) uses.merge(uses_of_column(column));
    add({{object_kind::view, view.id, {}}, std::move(uses), view.query, true});
}

/// One that a table owns goes with it, unasked.
void object_parts::add_parts(schema::sequence_descriptor const& sequence) {
    add({{object_kind::sequence, sequence.id, {}},
         {sequence.owner_table != 0 ? sequence.owner_table : sequence.schema}});
}

void object_parts::add_parts(schema::type_descriptor const& type) {
    dropped_object const self{object_kind::type, type.id, {}};
    add({self, {type.schema}});
    if (type.range) add({self, {type.range->partner_of(type.id), facts(type.range->subtype).oid}});
    if (type.attributes) {
        for (auto const& attribute : *type.attributes) {
            if (!attribute.dropped) add({{object_kind::attribute, type.id, attribute.name}, uses_of_column(attribute)});
        }
    }
    if (!type.domain) return;
    schema::column_descriptor base = type.domain->value;
    base.domain = type.domain->over;
    add({self, uses_of_column(base)});
    add({self, {base.sequence}, base.default_expression});
    for (auto const& check : type.domain->checks)
        add({{object_kind::domain_check, type.id, check.name}, {}, check.expression});
}

void object_parts::add_parts(schema::schema_descriptor const& home) {
    for (auto const& collation : home.collations) add({{object_kind::collation, home.id, collation.name}, {home.id}});
}

void object_parts::add_parts(schema::database_descriptor const& database) {
    for (auto const& extension : database.extensions)
        add({{object_kind::extension, database.id, extension.name}, {extension.schema}});
    for (auto const& cast : database.casts)
        add({{object_kind::cast, database.id, std::to_string(cast.id)},
             {cast.routine, cast.source_id(), cast.target_id()}});
}

void object_parts::add_parts(schema::routine_descriptor const& routine) {
    dropped_object const self{object_kind::routine, routine.id, {}};
    add({self, schema::uses_of(routine)});
    add({self, {routine.result.oid()}});  // that of an extension is no object of the catalog
    for (auto const& parameter : routine.parameters)
        add({self, {parameter.declared.oid()}, parameter.default_expression});
}

void object_parts::add_parts(schema::operator_descriptor const& entry) {
    std::set<schema::object_id> uses = schema::uses_of(entry);
    for (auto const& operand : entry.operands) uses.insert(operand.oid());
    add({{object_kind::operator_, entry.id, {}}, std::move(uses)});
}

std::vector<dropped_object> object_parts::users(std::vector<schema::object_id> const& ids,
                                                std::function<bool(object_part const&)> const& names_it) const {
    std::set<std::pair<schema::object_id, std::size_t>> by_age;
    for (schema::object_id const id : ids) {
        for (auto [at, end] = by_use_.equal_range(id); at != end; ++at)
            by_age.emplace(parts_[at->second].self.id, at->second);
    }
    for (std::size_t const place : with_text_) {
        if (names_it && names_it(parts_[place])) by_age.emplace(parts_[place].self.id, place);
    }
    std::vector<dropped_object> found;
    for (auto const& entry : by_age) found.push_back(parts_[entry.second].self);
    return found;
}

bool names_type(object_part const& part, schema::type_descriptor const& type) {
    std::string_view const name = type.labels.name;
    if (part.text.find(name.substr(0, name.find('"'))) == std::string::npos) return false;
    bool found = false;
    parsed_script const query = parse(part.is_query ? part.text : "SELECT (" + part.text + "\n)");
    walk(query.statements().front().node, [&](std::string_view field, boost::json::value const& written) {
        auto const names = possible_type_name(type, field, ast(&written));
        found |= names.size() > 1 && names.back() == name && names[names.size() - 2] == type.schema_name;
    });
    return found;
}

bool names_collation(object_part const& part, std::string const& home, std::string const& name) {
    auto const says = [](token const& t, std::string const& word) {
        return t.is_word(word) || t.text == quote_name(word) || t.text == "\"" + word + "\"";
    };
    token_reader reader(part.text);
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) {
        if (!t.is_word("collate")) continue;
        token before{};
        t = reader.next();
        for (token_reader ahead = reader; ahead.next().is('.');) before = std::exchange(t, ahead.next());
        if (says(t, name) && says(before, home)) return true;
    }
    return false;
}

}  // namespace phantomdb::sql::ddl
