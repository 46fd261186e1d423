/// @file Defines the descriptors of a table and of its columns, indexes and constraints.
#pragma once

#include <phantomdb/schema/collation.hpp>
#include <phantomdb/schema/expression_code.hpp>
#include <phantomdb/schema/object_access.hpp>
#include <phantomdb/schema/object_id.hpp>
#include <phantomdb/schema/partition_bound.hpp>
#include <phantomdb/schema/policy_descriptor.hpp>
#include <phantomdb/schema/table_options.hpp>
#include <phantomdb/schema/trigger_descriptor.hpp>
#include <phantomdb/value/type.hpp>
#include <phantomdb/value/value.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::schema {

/// What is written beside the rows of a table: table/feed/change_feed.hpp.
struct feed_descriptor {
    std::int64_t keep_seconds = 0;  ///< how long changes are kept; 0: they are not written
    bool keeps_versions = false;    ///< when and where each row was written last; for replication

    bool is_on() const { return keep_seconds != 0 || keeps_versions; }
    friend bool operator==(feed_descriptor const&, feed_descriptor const&) = default;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & keep_seconds & keeps_versions;
    }
};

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

}  // namespace phantomdb::schema
