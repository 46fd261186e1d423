/// @file Defines `system_rows` and `system_table`: how system tables are described and filled. Private to the library.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/relation_choice.hpp>
#include <phantomdb/catalog/system_table_list.hpp>
#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace phantomdb::sql {

/// Collects the rows of one system table for one session.
class system_rows {
public:
    /// With a key it keeps only the rows that have it, and visits only the relations that can make such rows.
    system_rows(session_context& of, exec::tuple_store& into, exec::system_key const* key = nullptr)
        : session(of), catalog(of.catalog()), into_(into), names_(of.names()), key_(key) {
        if (key == nullptr) return;
        relations_ = is_keyed_by_id() ? relation_choice(catalog, static_cast<schema::object_id>(key->value.i))
                                      : relation_choice(catalog, key->value.t);
    }

    session_context& session;
    schema::catalog const& catalog;

    /// One value per column: numbers, booleans, text, or nullptr for NULL.
    template <class... Values>
    void add(Values const&... values) {
        row_.clear();
        (row_.push_back(cell(values)), ...);
        PHANTOMDB_ASSERT(row_.size() <= into_.types().size());
        row_.resize(into_.types().size());  // for the columns of catalog/catalog_views.hpp
        if (key_ == nullptr || is_key(row_[key_->column])) into_.push(row_);
    }

    relation_choice const& relations() const { return relations_; }
    exec::system_key const* key() const { return key_; }
    /// For a key that rows of any relation can have.
    void visit_all() { relations_ = {}; }
    /// For a key column that names another table than the one that makes the row: also visits the tables in `related`.
    void follow_key(std::size_t column, std::vector<schema::object_id> schema::table_descriptor::* related) {
        if (key_ == nullptr || key_->column != column) return;
        relation_choice(relations_).each<schema::table_descriptor>(catalog, [&](schema::table_descriptor const& table) {
            for (schema::object_id const id : table.*related) relations_.add(id);
        });
    }
    /// Returns false if the key of `pg_type` rules out a type and its array.
    bool may_want_type(schema::object_id id, schema::object_id array, std::string_view name) const {
        if (key_ == nullptr) return true;
        return is_keyed_by_id() ? key_->value.i == id || key_->value.i == array : key_->value.t.ends_with(name);
    }

    bool is_visible(schema::object_id schema) const {
        return std::find(names_.search_path.begin(), names_.search_path.end(), schema) != names_.search_path.end();
    }
    std::function<bool(schema::object_id)> visibility() const {
        return [this](schema::object_id schema) { return is_visible(schema); };
    }
    /// Whether a schema is of the session's database. Tools take any schema that PostgreSQL lacks for the user's, so
    /// `phantom` counts only while it is in the search path.
    bool is_here(schema::object_id id) const {
        if (id == schema::phantom_id) return is_visible(id);
        auto schema = catalog.schema(id);
        return schema && (schema->database == session.database || schema->database == 0);
    }

    /// Privileges as relacl and its kin show them; nothing where nobody has said GRANT or REVOKE.
    std::optional<std::string> privileges_of(guarded_object const& object) const {
        return object.is_default ? std::nullopt : std::optional(privileges_array(object.privileges, catalog));
    }
    std::string role_name(schema::object_id id) const {
        auto const role = catalog.role(id);
        return role ? role->name : "unknown (OID=" + std::to_string(id) + ")";
    }
    template <class Relation>
    std::string owner_name(Relation const& relation) const {
        return role_name(guarded_object_of(catalog, relation).owner);
    }
    /// Whether the session's role owns a relation or has some right on it: information_schema shows no others.
    template <class Relation>
    bool concerns_session(Relation const& relation) const {
        guarded_object const object = guarded_object_of(catalog, relation);
        if (owns(catalog, session.role, object) || rights_on(catalog, session.role, object) != 0) return true;
        if constexpr (requires { relation.columns; }) {
            return std::ranges::any_of(relation.columns, [&](auto const& column) {
                return rights_in(catalog, session.role, column.grants, object.database_owner) != 0;
            });
        }
        return false;
    }

    template <class Visit>
    void each_table(Visit const& visit) const {
        relations_.each<schema::table_descriptor>(catalog, [&](schema::table_descriptor const& table) {
            if (is_here(table.schema)) visit(table);
        });
    }
    template <class Visit>
    void each_view(Visit const& visit) const {
        relations_.each<schema::view_descriptor>(catalog, [&](schema::view_descriptor const& view) {
            if (is_here(view.schema) && view.fills == 0) visit(view);
        });
    }
    template <class Visit>
    void each_sequence(Visit const& visit) const {
        relations_.each<schema::sequence_descriptor>(catalog, [&](schema::sequence_descriptor const& sequence) {
            if (is_here(sequence.schema)) visit(sequence);
        });
    }

private:
    bool is_keyed_by_id() const { return into_.types()[key_->column].id == type_id::oid; }
    bool is_key(nullable_datum const& found) const {
        return !found.null && (is_keyed_by_id() ? found.value.i == key_->value.i : found.value.t == key_->value.t);
    }

    static nullable_datum cell(std::nullptr_t) { return {}; }
    static nullable_datum cell(bool value) { return datum{static_cast<std::int64_t>(value)}; }
    static nullable_datum cell(double value) { return datum{value}; }
    static nullable_datum cell(nullable_datum value) { return value; }
    template <class T>
        requires std::is_integral_v<T>
    static nullable_datum cell(T value) {
        return datum{static_cast<std::int64_t>(value)};
    }
    static nullable_datum cell(std::string_view value) { return datum{value}; }
    static nullable_datum cell(std::string const& value) { return datum{std::string_view{value}}; }
    static nullable_datum cell(std::optional<std::string> const& value) {
        return value ? nullable_datum{datum{std::string_view{*value}}} : nullable_datum{};
    }
    static nullable_datum cell(char const* value) { return datum{std::string_view{value}}; }

    exec::tuple_store& into_;
    name_space names_;
    exec::system_key const* key_;
    relation_choice relations_;
    std::vector<nullable_datum> row_;
};

/// What fills a table of catalog/system_table_list.hpp.
struct system_table {
    schema::object_id id = 0;
    void (*fill)(system_rows&) = nullptr;  ///< null: always empty
};
#define PHANTOMDB_FILLED_TABLE(id, name, columns, ...) {id, __VA_ARGS__},

/// pg_catalog (catalog.ipp, statistics.ipp) and information_schema (information_schema.ipp).
std::vector<system_table> const& pg_catalog_tables();
std::vector<system_table> const& statistics_tables();
std::vector<system_table> const& built_in_tables();
std::vector<system_table> const& information_schema_tables();
/// phantom (cluster_tables.ipp, sql/sagas/views.ipp).
std::vector<system_table> const& saga_tables();
std::vector<system_table> const& cluster_tables();
/// Of both schemas (sql/replication/views.ipp).
std::vector<system_table> const& replication_tables();

/// Roles have one owner here.
inline constexpr schema::object_id postgres_role = 10;

}  // namespace phantomdb::sql
