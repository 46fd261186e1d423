/// @file Defines the descriptors of a database and of its schemas, extensions and casts.
#pragma once

#include <phantomdb/schema/collation.hpp>
#include <phantomdb/schema/object_access.hpp>
#include <phantomdb/schema/replication_descriptor.hpp>
#include <phantomdb/value/type.hpp>

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

struct schema_descriptor {
    static constexpr record_kind kind = record_kind::schema;
    static constexpr kind_terms terms{"schema", 'n', pg_namespace_id};

    object_id id = 0;
    object_id database = 0;  ///< 0: a schema of every database
    std::string name;
    std::string comment;
    object_access access;
    std::vector<collation_descriptor> collations{};
};

/// What ALTER ROLE … SET or ALTER DATABASE … SET gives new sessions.
struct stored_setting {
    object_id database = 0;  ///< 0: any
    std::string name, text;
};

/// What CREATE EXTENSION says. Kept with its database.
struct extension_descriptor {
    object_id id = 0;
    object_id schema = 0;
    std::string name;
    std::string comment;
};

/// What CREATE CAST says. It is kept with its database.
struct cast_descriptor {
    object_id id = 0;
    sql_type source{}, target{};
    object_id routine = 0;  ///< It is 0 for WITH INOUT.
    char context = 'e';     ///< As in `pg_cast.castcontext`: explicit, assignment or implicit.
    std::string comment{};
    /// As in PostgreSQL, queries ignore a cast that has a domain. Clients such as PostgREST read it from the catalog.
    object_id source_domain = 0, target_domain = 0;

    bool has_domain() const { return source_domain != 0 || target_domain != 0; }
    object_id source_id() const { return source_domain != 0 ? source_domain : oid_of(source); }
    object_id target_id() const { return target_domain != 0 ? target_domain : oid_of(target); }
};
inline constexpr object_id pg_cast_id = 2605;

/// The key of a row of pg_description.
struct comment_address {
    object_id object = 0, system_table = 0;
    std::int32_t column = 0;  ///< from 1; 0: the whole object

    friend auto operator<=>(comment_address const&, comment_address const&) = default;
};

/// A row of pg_description that an UPDATE has pointed at no object. Kept with its database.
struct stray_comment {
    comment_address address;
    std::string text;
};

struct database_descriptor {
    static constexpr record_kind kind = record_kind::database;
    static constexpr kind_terms terms{"database", 'd', pg_database_id};

    object_id id = 0;
    std::string name;
    std::string owner = "postgres";
    std::string comment;
    object_access access;  ///< its owner is `owner`
    std::vector<stored_setting> settings{};
    collation_descriptor collation{};
    std::vector<extension_descriptor> extensions{};  ///< empty: those of a new database
    bool is_template = false;  ///< any role that creates databases may copy it, and none may drop it
    bool allows_connections = true;
    std::int32_t connection_limit = -1;  ///< sessions at a time; -1: any number
    std::vector<stray_comment> stray_comments{};
    replication_descriptor replication{};
    std::vector<cast_descriptor> casts{};

    unsigned archive_version() const {
        for (cast_descriptor const& cast : casts) {
            if (cast.has_domain()) return 7;
        }
        for (publication_descriptor const& publication : replication.publications) {
            if (publication.via_root) return 6;
        }
        return casts.empty() ? 5 : 6;
    }
};

}  // namespace phantomdb::schema
