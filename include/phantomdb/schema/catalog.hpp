/// @file Defines `catalog`: an immutable picture of everything that has a name, and `catalog_edit`, which makes the next one.
///
/// A catalog covers all databases of a data directory. Sessions hold it by `std::shared_ptr<catalog const>` and read it
/// from any thread without locks; a change makes a copy, which shares what stays as it is, and gives it a new version.
/// Its records in the store are written by whoever owns the transaction: see `catalog_edit::take_changes`.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/paged_map.hpp>
#include <phantomdb/schema/catalog_kinds.hpp>

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::schema {

/// Schemas that every database has, with PostgreSQL's object ids where it has fixed ones.
inline constexpr object_id pg_catalog_id = 11, information_schema_id = 13000, phantom_id = 14000;

/// What a name in the name space of relations stands for.
enum class relation_type : std::uint8_t { table, view, sequence, index };
struct relation_reference {
    relation_type type = relation_type::table;
    object_id id = 0;     ///< for an index: the index's own id
    object_id table = 0;  ///< for an index: its table
};

/// Objects by kind and id.
using changed_objects = std::set<std::pair<record_kind, object_id>>;

class catalog {
public:
    template <class T>
    using shared = std::shared_ptr<T const>;
    template <class T>
    using by_id = paged_map<object_id, shared<T>>;

    /// Never the same for two catalogs of one process, uncommitted ones included.
    std::uint64_t version() const { return version_; }
    /// Two catalogs with the same stamp have the same tables. Unlike the version, it also changes during an edit.
    std::uint64_t tables_stamp() const { return tables_stamp_; }

    /// Lookups give null for what is not there.
    database_descriptor const* find_database(std::string_view name) const {
        for (auto const& [id, database] : databases()) {
            if (database->name == name) return database.get();
        }
        return nullptr;
    }
    role_descriptor const* find_role(std::string_view name) const {
        for (auto const& [id, role] : roles()) {
            if (role->name == name) return role.get();
        }
        return nullptr;
    }
    /// A schema of a database, or one that all databases have.
    schema_descriptor const* find_schema(object_id database, std::string_view name) const {
        for (auto const& [id, schema] : schemas()) {
            if (schema->name == name && (schema->database == database || schema->database == 0)) return schema.get();
        }
        return nullptr;
    }
    /// Types have a name space of their own.
    shared<type_descriptor> find_type(object_id schema, std::string_view name) const {
        for (auto const& [id, type] : types()) {
            if (type->schema == schema && type->labels.name == name) return type;
        }
        return nullptr;
    }
    /// Tables, views, sequences and indexes share one name space in a schema.
    std::optional<relation_reference> find_relation(object_id schema, std::string_view name) const {
        auto found = names_.find(std::pair{schema, name});
        if (found == names_.end()) return std::nullopt;
        return found->second;
    }
    shared<table_descriptor> find_table(object_id schema, std::string_view name) const {
        auto found = find_relation(schema, name);
        return found && found->type == relation_type::table ? table(found->id) : nullptr;
    }
    shared<view_descriptor> find_view(object_id schema, std::string_view name) const {
        auto found = find_relation(schema, name);
        return found && found->type == relation_type::view ? view(found->id) : nullptr;
    }
    shared<sequence_descriptor> find_sequence(object_id schema, std::string_view name) const {
        auto found = find_relation(schema, name);
        return found && found->type == relation_type::sequence ? sequence(found->id) : nullptr;
    }

    /// Lookups by id; null for what is not there.
    template <class Descriptor>
    shared<Descriptor> get(object_id id) const {
        auto const& from = all<Descriptor>();
        auto found = from.find(id);
        return found == from.end() ? nullptr : found->second;
    }
    shared<table_descriptor> table(object_id id) const { return get<table_descriptor>(id); }
    shared<view_descriptor> view(object_id id) const { return get<view_descriptor>(id); }
    shared<sequence_descriptor> sequence(object_id id) const { return get<sequence_descriptor>(id); }
    shared<type_descriptor> type(object_id id) const { return get<type_descriptor>(id); }
    shared<schema_descriptor> schema(object_id id) const { return get<schema_descriptor>(id); }
    shared<database_descriptor> database(object_id id) const { return get<database_descriptor>(id); }
    shared<role_descriptor> role(object_id id) const { return get<role_descriptor>(id); }
    /// Returns the tables that have a part with this ID (schema/table_parts.hpp), by their own IDs. Mostly there is one.
    std::vector<std::pair<object_id, shared<table_descriptor>>> tables_with_part(object_id part) const;
    /// Of any kind: the same pointer as long as nobody changes the object.
    void const* object(object_id id) const { return object(id, catalog_kinds()); }

    /// Everything there is, in the order of ids. Covers all databases: filter by schema.
    template <class Descriptor>
    by_id<Descriptor> const& all() const {
        return std::get<by_id<Descriptor>>(objects_);
    }
    by_id<table_descriptor> const& tables() const { return all<table_descriptor>(); }
    by_id<view_descriptor> const& views() const { return all<view_descriptor>(); }
    by_id<sequence_descriptor> const& sequences() const { return all<sequence_descriptor>(); }
    by_id<type_descriptor> const& types() const { return all<type_descriptor>(); }
    by_id<schema_descriptor> const& schemas() const { return all<schema_descriptor>(); }
    by_id<database_descriptor> const& databases() const { return all<database_descriptor>(); }
    by_id<role_descriptor> const& roles() const { return all<role_descriptor>(); }

private:
    friend class catalog_edit;

    struct name_order {
        template <class A, class B>
        bool operator()(A const& a, B const& b) const {
            return a.first != b.first ? a.first < b.first : a.second < b.second;
        }
    };

    template <class... Descriptors>
    void const* object(object_id id, kind_list<Descriptors...>) const {
        void const* found = nullptr;
        static_cast<void>(((found = get<Descriptors>(id).get()) || ...));
        return found;
    }
    template <class... Descriptors>
    static std::tuple<by_id<Descriptors>...> maps_of(kind_list<Descriptors...>);

    std::uint64_t version_ = 0, tables_stamp_ = 0;
    decltype(maps_of(catalog_kinds())) objects_;
    paged_map<std::pair<object_id, std::string>, relation_reference, name_order> names_;  ///< by schema and name
    paged_map<object_id, std::vector<object_id>> part_holders_;
};

/// The next catalog under construction: a copy with changes. Not thread-safe. Names are not checked here: who edits has
/// looked them up before.
class catalog_edit {
public:
    explicit catalog_edit(catalog const& from);

    catalog const& now() const { return *made_; }

    /// Adds a descriptor or replaces the one with the same id.
    template <class Descriptor>
    void put(Descriptor next) {
        if constexpr (std::is_same_v<Descriptor, table_descriptor>) {
            next.version = ++change_;
            rename_definition(next);
        }
        adopt(std::make_shared<Descriptor const>(std::move(next)));
    }
    /// The same for one that another catalog has.
    template <class Descriptor>
    void adopt(std::shared_ptr<Descriptor const> next);

    void erase(record_kind kind, object_id id);

    /// Makes of these objects what `from` has made of them.
    void take_over(changed_objects const& objects, catalog const& from);

    changed_objects const& changes() const { return changed_; }
    /// What changed since construction, each once: the record's kind, the object's id. Look the object up to see what
    /// it is now; one that is not there any more was erased.
    changed_objects take_changes() { return std::exchange(changed_, {}); }

    /// Ends the edit. `version` must be new in this process.
    std::shared_ptr<catalog const> finish(std::uint64_t version) && {
        made_->version_ = version;
        return std::move(made_);
    }

private:
    template <class Descriptor>
    static constexpr bool is_relation =
        std::is_same_v<Descriptor, table_descriptor> || std::is_same_v<Descriptor, view_descriptor> ||
        std::is_same_v<Descriptor, sequence_descriptor>;

    template <class Descriptor>
    catalog::by_id<Descriptor>& of() {
        return std::get<catalog::by_id<Descriptor>>(made_->objects_);
    }
    void name(object_id schema, std::string const& text, relation_reference what);
    void take_names(table_descriptor const& table);
    void set_part_holder(object_id part, object_id table, bool holds);
    void take_names(view_descriptor const& view) {
        if (view.fills == 0) name(view.schema, view.name, {relation_type::view, view.id, 0});
    }
    void take_names(sequence_descriptor const& sequence) {
        name(sequence.schema, sequence.name, {relation_type::sequence, sequence.id, 0});
    }
    /// The views of a materialized view and of policies follow their table's name and schema.
    void rename_definition(table_descriptor const& table);
    /// Another relation may have taken the name meanwhile, and keeps it.
    void forget_name(object_id schema, std::string const& text, object_id id);
    /// Removes the names of a relation and of its indexes, as they are in the old descriptor.
    void forget_names(object_id id);

    static inline std::atomic<std::uint64_t> change_{0};  // versions of tables: unique in this process, not stored
    std::shared_ptr<catalog> made_;
    changed_objects changed_;
};

}  // namespace phantomdb::schema
