/// @file Defines the descriptors of the stored catalog: databases, schemas, tables, columns, indexes, constraints, views, sequences.
///
/// Descriptors are plain values. A `catalog` (schema/catalog.hpp) holds them immutably and shared: whoever has a
/// `std::shared_ptr<table_descriptor const>` may read it from any thread for as long as it likes; a change makes a new one.
/// Object ids are unique in a data directory; ids below 16384 belong to the system. The id of a table or index is the
/// prefix of its keys in the store.
#pragma once

#include <phantomdb/schema/collation.hpp>
#include <phantomdb/schema/expression_code.hpp>
#include <phantomdb/schema/partition_bound.hpp>
#include <phantomdb/schema/policy_descriptor.hpp>
#include <phantomdb/schema/replication_descriptor.hpp>
#include <phantomdb/schema/rights.hpp>
#include <phantomdb/schema/table_options.hpp>
#include <phantomdb/schema/trigger_descriptor.hpp>
#include <phantomdb/value/object_names.hpp>
#include <phantomdb/value/type.hpp>
#include <phantomdb/value/value.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::schema {

using object_id = std::uint32_t;
inline constexpr object_id first_user_id = 16384;
/// The role that every database's owner belongs to, and nobody else: `pg_database_owner`. It owns the schemas `public`.
inline constexpr object_id database_owner_role = 6171;

/// The kinds of catalog records, as they stand in the keys of the store.
enum class record_kind : char {
    header = 'H',
    database = 'D',
    schema = 'S',
    table = 'T',
    view = 'V',
    sequence = 'Q',
    type = 'Y',
    routine = 'F',
    operator_ = 'O',
    ts_dictionary = 'W',
    ts_configuration = 'X',
    role = 'R'
};

/// How SQL speaks of a kind of object.
struct kind_terms {
    std::string_view word;       ///< in messages
    char letter = 0;             ///< which rights there are, as pg_default_acl says it; 0: none
    object_id system_table = 0;  ///< which lists the objects: `classid` in pg_depend
};
inline constexpr object_id pg_type_id = 1247, pg_class_id = 1259, pg_authid_id = 1260, pg_database_id = 1262,
                           pg_namespace_id = 2615;

/// Rights that one role has from another.
struct privilege_grant {
    object_id grantee = 0;  ///< 0: PUBLIC
    object_id grantor = 0;
    right_set rights = 0;
    right_set grantable = 0;  ///< WITH GRANT OPTION

    friend bool operator==(privilege_grant const&, privilege_grant const&) = default;
};

/// Who owns an object, and who may do what with it.
struct object_access {
    enum class privileges : std::uint8_t {
        by_default,  ///< what the kind of object allows where nobody has said GRANT or REVOKE
        listed,      ///< `grants`, and nothing else
        open,        ///< everybody has all: the object is from a version that kept no privileges
    };

    object_id owner = 0;  ///< 0: whoever owns the database
    privileges kept = privileges::by_default;
    std::vector<privilege_grant> grants;
};

/// pg_dump writes any other comment of that schema, and the lack of one.
inline constexpr char const* comment_of_public_schema = "standard public schema";

/// Of the schema `public` of a new database: everybody may use it, the database's owner may create in it.
inline object_access access_of_public_schema() {
    return {database_owner_role,
            object_access::privileges::listed,
            {{database_owner_role, database_owner_role, rights::of_schemas, 0},
             {0, database_owner_role, rights::usage, 0}}};
}

/// How a column gets a value when INSERT gives none.
enum class generation : std::uint8_t { none, by_default_as_identity, always_as_identity, always_stored };

struct column_descriptor {
    std::string name;
    sql_type type{};
    bool not_null = false;
    bool dropped = false;  ///< the place in the row stays, the column is gone
    generation generated = generation::none;
    std::string default_expression;  ///< SQL text, empty for none
    std::optional<value> missing;    ///< what rows older than the column hold (a null if empty)
    object_id sequence = 0;          ///< owned by an identity or serial column
    std::string comment;
    std::vector<privilege_grant> grants;  ///< on this column alone, beside those on the table
    expression_code code{};               ///< `default_expression`, unless it is a constant or a sequence
    object_id domain = 0;                 ///< the domain it was declared with; `type` is what that is made of
    bool default_of_domain = false;       ///< `default_expression` and `sequence` are the domain's, and follow it
    collation_descriptor collation{};
    bool is_local = true;  ///< false: only inherited, and dropped with the column of the last parent
};

struct index_key {
    std::int16_t column = -1;  ///< ordinal in the table; -1 for an expression
    bool descending = false;
    bool nulls_first = false;
    std::string expression{};      ///< SQL text
    expression_code code{};        ///< the same as `expression`
    std::string operator_class{};  ///< empty for the default
    collation_descriptor collation{};
    bool says_collation = false;  ///< by a COLLATE of its own
    std::string sort_version{};   ///< of ICU's sort keys, if entries hold those in place of the text

    bool has_sort_key() const { return !sort_version.empty(); }
    bool is_computed() const { return column < 0 || has_sort_key(); }
};

/// The body of a SQL function that an index calls. The columns of the code are the function's arguments.
struct routine_body {
    std::string call_site;  ///< See sql/bind/call_site.hpp.
    bool is_strict = false;
    expression_code code;
};

/// A secondary index, or the primary key (`primary`; then the index is the table itself and has no entries of its own).
///
/// Entry of a secondary index: key = id (4 bytes, big-endian) + encoded columns (codec/key.hpp) + the row key unless the
/// index is unique and no column is null; value = the row key (without the table's id). Where `method` is `hash` a hash
/// of the encoded columns stands before them, and a row with a null among them has no entry.
struct index_descriptor {
    object_id id = 0;
    std::string name;
    std::vector<index_key> keys;
    bool unique = false;
    bool primary = false;
    bool constraint = false;  ///< made by PRIMARY KEY, UNIQUE or EXCLUDE, shown as a constraint of the same name
    engine method = engine::btree;
    std::string comment;
    bool documents_by_bytes = false;  ///< jsonb in its keys is in the older form (`codec::key_order`)
    std::string comment_of_index{};   ///< where `comment` is that of its constraint
    std::string predicate{};          ///< SQL text; only rows for which it holds have entries
    expression_code predicate_code{};
    std::vector<std::int16_t> included{};  ///< INCLUDE
    std::vector<std::string> options{};    ///< "name=value"
    std::string absent_method{};           ///< "brin", or "gin" from an older version: the index has no entries
    bool nulls_not_distinct = false;
    bool deferrable = false, initially_deferred = false;
    bool stands_for_primary = false;  ///< a PRIMARY KEY that is kept as a unique index over numbered rows
    /// `gin`, `gist`, `spgist` or `bm25` for a *search index*, whose entries table/postings/key_format.hpp describes.
    std::string search_method{};
    std::string text_configuration{};  ///< A BM25 index finds its terms with it: functions/text_search/analyzer.hpp.
    std::string stemmer_version{};     ///< It is empty unless the entries depend on a stemmer.
    std::vector<std::string> exclusion_operators{};  ///< An exclusion constraint has an operator name for each key.
    /// User functions run under these settings (`name=value`). It is empty if the index calls none.
    std::vector<std::string> routine_settings{};
    std::vector<routine_body> routine_bodies{};  ///< It has all functions that the index reaches, or none.
    std::vector<std::int16_t> stored_columns{};  ///< The entries hold their values: schema/entry_value.hpp.
    object_id parent_index = 0;  ///< In a partition, it is the index of the parent that this one is attached to.
    bool is_valid = true;  ///< It is false for an index ON ONLY a partitioned table, until all partitions have one.

    /// Older versions refuse version 3, so they cannot write rows without maintaining the index.
    unsigned archive_version() const {
        return is_search() || is_exclusion() || calls_routines() || !stemmer_version.empty() || !stored_columns.empty()
                   ? 3
                   : 2;
    }

    std::optional<std::string_view> option(std::string_view wanted) const {
        for (std::string_view const entry : options) {
            if (entry.substr(0, entry.find('=')) == wanted) return entry.substr(wanted.size() + 1);
        }
        return std::nullopt;
    }
    bool calls_routines() const { return !routine_settings.empty(); }
    bool needs_session() const { return calls_routines() && routine_bodies.empty(); }
    bool is_exclusion() const { return !exclusion_operators.empty(); }
    /// A *columnar index* is a copy of its columns: table/index/columnar_method.ipp.
    bool is_columnar() const { return method == engine::columnar; }
    bool is_search() const { return !search_method.empty(); }
    /// A *vector index* is a search index with a format of its own: table/vectors/format.hpp.
    bool is_vector() const { return search_method == "hnsw" || search_method == "ivfflat"; }
    /// Returns the name after USING, except for a primary key.
    std::string_view method_name() const {
        if (is_definition_only()) return absent_method;
        return is_search() ? std::string_view(search_method) : codec::engine_name(method);
    }
    bool is_primary_constraint() const { return primary || stands_for_primary; }
    bool is_definition_only() const { return !absent_method.empty(); }
    /// Whether a row may lack an entry of the form above.
    bool is_partial() const { return !predicate.empty() || is_definition_only() || is_search() || is_columnar(); }
    bool is_computed() const {
        return std::any_of(keys.begin(), keys.end(), [](index_key const& key) { return key.is_computed(); });
    }
    /// Whether typed plans can rely on it: it has all rows, by their columns, and if unique is so at all times.
    bool is_plain() const { return !is_partial() && !is_computed() && !deferrable; }
};

/// Where a table has a rule from that a column's domain asks for. Tables hold copies, so that whoever writes a row finds all its rules there.
struct domain_origin {
    object_id domain = 0;  ///< 0: the rule is the table's own
    std::string domain_name;
    std::string rule;  ///< the constraint of the domain; empty for its NOT NULL
    std::int16_t column = -1;

    explicit operator bool() const { return domain != 0; }
};

struct check_descriptor {
    std::string name;        ///< empty for what a domain asks
    std::string expression;  ///< SQL text
    bool validated = true;   ///< false: rows from before it (NOT VALID) may break it
    expression_code code{};  ///< the same as `expression`
    domain_origin origin{};
    std::string comment{};
    bool is_local = true;     ///< as a column's
    bool no_inherit = false;  ///< the table's children do not get it
};

/// A foreign key, kept with the referencing table.
struct foreign_key_descriptor {
    std::string name;
    std::vector<std::int16_t> columns;
    object_id referenced_table = 0;
    std::vector<std::int16_t> referenced_columns;
    referential_action on_delete = referential_action::no_action;
    referential_action on_update = referential_action::no_action;
    bool deferrable = false;
    bool initially_deferred = false;
    bool validated = true;  ///< as check_descriptor's
    std::string comment{};
    bool match_full = false;          ///< the columns are all null, or none is
    bool disabled_in_child = false;   ///< DISABLE TRIGGER ALL on the referencing table: its rows are not checked.
    bool disabled_in_parent = false;  ///< The same on the referenced table: changes of its rows have no consequences.
    std::vector<std::int16_t> cleared_columns{};  ///< those that ON DELETE SET NULL or SET DEFAULT lists; empty: all
    std::string parent_key{};  ///< In a partition, it names the foreign key of the parent that this one is part of.
};

/// What CREATE STATISTICS says. Kept with its table, whose owner it belongs to.
struct statistics_descriptor {
    object_id id = 0;
    object_id schema = 0;  ///< need not be the table's
    std::string name;
    std::vector<std::int16_t> columns;  ///< ordinals, rising
    std::string kinds;                  ///< letters of `statistics_kinds`
    std::int32_t target = -1;           ///< -1: default_statistics_target
    std::string comment;

    bool has(char kind) const { return kinds.find(kind) != std::string::npos; }
};

/// A table. Row: key = id (4 bytes, big-endian) + encoded primary key columns, or + an 8-byte big-endian row number where
/// there is no primary key; value = a stored row (codec/row.hpp) of all columns, dropped ones included (as nulls).
struct table_descriptor {
    static constexpr record_kind kind = record_kind::table;
    static constexpr kind_terms terms{"table", 'r', pg_class_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;  ///< kept for messages; follows a rename
    std::string name;
    std::vector<column_descriptor> columns;
    std::vector<index_descriptor> indexes;  ///< the primary key first, if there is one
    std::vector<check_descriptor> checks;
    std::vector<foreign_key_descriptor> foreign_keys;
    std::vector<object_id> referenced_by;  ///< tables with a foreign key to this one
    engine method = engine::btree;
    std::uint64_t version = 0;  ///< grows with every change
    std::string comment;
    object_access access;
    feed_descriptor feed{};
    std::vector<statistics_descriptor> statistics{};
    std::vector<trigger_descriptor> triggers{};  ///< by name, the order in which they fire
    object_id filled_by = 0;                     ///< of a materialized view: the view that has its query
    bool populated = true;                       ///< false: a materialized view WITH NO DATA
    std::vector<object_id> parents{};            ///< in the order of INHERITS: schema/inheritance.hpp
    std::vector<object_id> children{};           ///< tables that have this one among their parents, by id
    std::vector<std::int16_t> reservable{};      ///< ordinals, rising: schema/reservable.hpp
    std::vector<std::int16_t>
        shard_by{};  ///< ordinals of the first columns of its key; rows that agree in them share a shard
    table_place place = table_place::anywhere;
    bool shards_by_hash = false;  ///< The columns of `shard_by` are hashed.
    object_id beside = 0;         ///< Its rows are colocated with those of this table, if that still exists.
    row_security_descriptor row_security{};
    partition_strategy partitioned_by = partition_strategy::none;  ///< The partitions are the `children`.
    index_descriptor partition_key{};  ///< It is computed like an index, but has no ID, name or entries.
    std::optional<partition_bound> bound{};
    bool is_view = false;  ///< It stands for a view with triggers, and is in no catalog: schema/view_triggers.hpp.

    bool is_partitioned() const { return partitioned_by != partition_strategy::none; }
    bool is_partition() const { return bound.has_value(); }

    bool has_columnar_index() const {
        return std::any_of(indexes.begin(), indexes.end(), [](auto const& index) { return index.is_columnar(); });
    }
    bool has_column_groups() const { return method == engine::columnar || has_columnar_index(); }

    /// A table is stored in the oldest form that holds what it uses, so that older nodes read it.
    unsigned archive_version() const {
        if (shards_by_hash || beside != 0) return 12;
        if (has_columnar_index()) return 11;
        if (method == engine::columnar) return 10;
        if (is_partitioned() || is_partition()) return 9;
        if (row_security.is_used()) return 8;
        for (foreign_key_descriptor const& key : foreign_keys) {
            if (key.disabled_in_child || key.disabled_in_parent) return 7;
        }
        return !shard_by.empty() || place != table_place::anywhere ? 6 : reservable.empty() ? 4 : 5;
    }

    index_descriptor const* primary_key() const {
        return !indexes.empty() && indexes.front().primary ? &indexes.front() : nullptr;
    }
    /// The PRIMARY KEY of SQL, also where rows are not stored by it.
    index_descriptor const* primary_constraint() const {
        for (index_descriptor const& index : indexes) {
            if (index.is_primary_constraint()) return &index;
        }
        return nullptr;
    }
    /// Whether the column is NOT NULL, or its domain is.
    bool is_never_null(std::size_t column) const {
        auto const of_domain = [&](check_descriptor const& one) {
            return one.origin && one.origin.rule.empty() && static_cast<std::size_t>(one.origin.column) == column;
        };
        return columns[column].not_null || std::any_of(checks.begin(), checks.end(), of_domain);
    }
    /// Ordinal of a living column, or -1.
    int find_column(std::string_view wanted) const {
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (!columns[i].dropped && columns[i].name == wanted) return static_cast<int>(i);
        }
        return -1;
    }
};

/// WITH CHECK OPTION. The numbers are stored.
enum class check_option : std::uint8_t { none, local, cascaded };

struct view_descriptor {
    static constexpr record_kind kind = record_kind::view;
    static constexpr kind_terms terms{"view", 'r', pg_class_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;
    std::string name;
    std::string query;  ///< SQL text of the SELECT
    std::vector<column_descriptor> columns;
    std::vector<object_id> uses;  ///< tables, views and sequences the query names
    std::string comment;
    object_access access;
    bool security_invoker =
        false;            ///< its tables are read with the rights of who reads it, not with those of its owner
    object_id fills = 0;  ///< the table whose materialized query or policy this is; then no name finds this view
    bool security_barrier = false;  ///< conditions of its readers see no row that it leaves out
    check_option checks_rows = check_option::none;
    std::vector<trigger_descriptor>
        triggers{};  ///< They are sorted by name. INSTEAD OF is stored as BEFORE … FOR EACH ROW.

    unsigned archive_version() const { return !triggers.empty() ? 4 : checks_rows == check_option::none ? 2 : 3; }
};

struct sequence_descriptor {
    static constexpr record_kind kind = record_kind::sequence;
    static constexpr kind_terms terms{"sequence", 'S', pg_class_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;
    std::string name;
    type_id type = type_id::int8;
    std::int64_t start = 1, increment = 1, minimum = 1, maximum = INT64_MAX;
    bool cycle = false;
    object_id owner_table = 0;  ///< dropped with this table's column
    std::int16_t owner_column = -1;
    std::string comment;
    object_access access;
    std::int64_t cache = 1;  ///< is shown, and has no effect
};

/// What CREATE DOMAIN says: what a column of it begins as, and the conditions that its values keep.
struct domain_descriptor {
    object_id over = 0;                    ///< the domain that it is made over, whose rules hold as well
    column_descriptor value;               ///< its type, NOT NULL and default
    std::vector<check_descriptor> checks;  ///< their expressions call the value VALUE
};

/// What CREATE TYPE … AS RANGE says. Range and multirange are two types, `multirange_distance` apart, that come and go together.
struct range_descriptor {
    type_id subtype = type_id::unknown;
    std::uint32_t collation = 0;  ///< a built-in one that orders by bytes; 0 unless the subtype is text
    bool is_multirange = false;

    std::string operator_class() const {
        type_id const ordered_as = subtype == type_id::varchar ? type_id::text
                                   : subtype == type_id::cidr  ? type_id::inet
                                                               : subtype;
        return std::string(facts(ordered_as).pg_name) + "_ops";
    }
    /// The multirange of the range `id`, or the range of the multirange.
    object_id partner_of(object_id id) const {
        return is_multirange ? id - multirange_distance : id + multirange_distance;
    }
};

/// A type made by CREATE TYPE or CREATE DOMAIN. Its array has the next object id.
struct type_descriptor {
    static constexpr record_kind kind = record_kind::type;
    static constexpr kind_terms terms{"type", 'T', pg_type_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;
    enum_type labels;  ///< with the type's name; a domain has no labels
    std::string comment;
    std::optional<domain_descriptor> domain;  ///< empty: made by CREATE TYPE
    object_access access{};
    std::optional<std::vector<column_descriptor>> attributes{};  ///< of a composite type
    std::optional<range_descriptor> range{};
};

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

/// That a role belongs to another one. Kept with the member.
struct role_membership {
    object_id role = 0;     ///< which it belongs to
    object_id grantor = 0;  ///< who said so
    bool admin = false;     ///< the member may grant and revoke this membership
};

/// Privileges that new objects of a role get: ALTER DEFAULT PRIVILEGES. Kept with the role.
struct default_privileges {
    object_id database = 0;
    object_id schema =
        0;            ///< 0: all, and `grants` take the place of what the kind of object allows; else they are added
    char kind = 'r';  ///< as pg_default_acl has it: r tables, S sequences, f functions, T types, n schemas
    std::vector<privilege_grant> grants;
};

struct role_descriptor {
    static constexpr record_kind kind = record_kind::role;
    static constexpr kind_terms terms{"role", 0, pg_authid_id};

    object_id id = 0;
    std::string name;
    bool superuser = false;
    bool can_login = true;
    std::string password;  ///< SCRAM-SHA-256 verifier as PostgreSQL stores it, empty for none
    bool inherits = true;
    bool creates_roles = false, creates_databases = false;
    bool replicates = false;  ///< The role may use replication connections and slots.
    bool bypasses_row_security = false;
    std::int32_t connection_limit = -1;       ///< sessions at a time; -1: any number
    std::optional<std::int64_t> valid_until;  ///< of the password: µs since 2000-01-01 UTC, as in a timestamptz
    std::vector<role_membership> member_of;
    std::string comment;
    std::vector<default_privileges> defaults;
    std::vector<stored_setting> settings{};
};

}  // namespace phantomdb::schema
