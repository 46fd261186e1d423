/// @file Defines `object_parts`: all in a database that can depend on something else. DROP is one walk over them.
///
/// An object of a kind that nothing here names is one part, which uses what `schema::uses_of` says. Tables and types have several parts, so
/// that CASCADE can take a column or a constraint and leave the rest.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

/// A whole object has the letter of its `schema::record_kind`, whether it is listed here or not.
enum class object_kind : char {
    column,
    foreign_key,
    check,
    column_default,
    index,
    trigger,
    policy,
    statistics,
    domain_check,
    attribute,
    collation,
    extension,
    cast,
    table = static_cast<char>(schema::record_kind::table),
    view = static_cast<char>(schema::record_kind::view),
    sequence = static_cast<char>(schema::record_kind::sequence),
    schema = static_cast<char>(schema::record_kind::schema),
    type = static_cast<char>(schema::record_kind::type),
    routine = static_cast<char>(schema::record_kind::routine),
    operator_ = static_cast<char>(schema::record_kind::operator_),
};

/// An object or a part of one. A part has the `id` of the object that keeps it, and its own `name`; a statistics object or cast its own id as name.
struct dropped_object {
    object_kind kind = object_kind::table;
    schema::object_id id = 0;
    std::string name;

    bool is_whole() const { return static_cast<char>(kind) >= 'A'; }
    friend auto operator<=>(dropped_object const&, dropped_object const&) = default;
};

inline dropped_object whole_object(schema::record_kind kind, schema::object_id id) {
    return {static_cast<object_kind>(kind), id, {}};
}

struct object_part {
    dropped_object self;
    std::set<schema::object_id> uses{};  ///< types by the ids that SQL shows
    std::string text{};                  ///< stored SQL, which may name more
    bool is_query = false;               ///< else `text` is an expression
};

/// A copy of what the catalog said when it was made; linear in the size of the catalog.
class object_parts {
public:
    object_parts(schema::catalog const& catalog, schema::object_id database);

    /// Those that use one of `ids`, or whose text `names_it`; older objects first.
    std::vector<dropped_object> users(std::vector<schema::object_id> const& ids,
                                      std::function<bool(object_part const&)> const& names_it = {}) const;

private:
    template <class Descriptor>
    void add_parts(Descriptor const& object);
    void add_parts(schema::table_descriptor const& table);
    void add_parts(schema::view_descriptor const& view);
    void add_parts(schema::sequence_descriptor const& sequence);
    void add_parts(schema::type_descriptor const& type);
    void add_parts(schema::schema_descriptor const& home);
    void add_parts(schema::database_descriptor const& database);
    void add_parts(schema::routine_descriptor const& routine);
    void add_parts(schema::operator_descriptor const& entry);
    void add(object_part part);

    std::vector<object_part> parts_;
    std::multimap<schema::object_id, std::size_t> by_use_;
    std::vector<std::size_t> with_text_;
};

/// Whether the text of a part names a type. Definitions write types with their schemas.
bool names_type(object_part const& part, schema::type_descriptor const& type);
/// The same for a collation.
bool names_collation(object_part const& part, std::string const& home, std::string const& name);

}  // namespace phantomdb::sql::ddl
