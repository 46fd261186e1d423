/// @file Defines `table_shape` and its parts, the constants that describe a typed table.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/schema/fact_shape.hpp>
#include <phantomdb/schema/record.hpp>
#include <phantomdb/schema/table_options.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>

namespace phantomdb {

namespace query {
struct term;  // query/term.hpp
}

/// Which option of schema/search_options.hpp declares an index.
enum class search_kind : std::uint8_t { none, inverted, trigram, text, bm25, range, no_overlap, point, vector };

/// These have an element for each `vector_metric`.
inline constexpr std::string_view vector_operators[] = {"<->", "<#>", "<=>", "<+>"};
inline constexpr std::string_view vector_classes[] = {"vector_l2_ops", "vector_ip_ops", "vector_cosine_ops",
                                                      "vector_l1_ops"};

/// A key or index of a table, by ordinals of members. `name` is empty where PostgreSQL's convention names it.
struct key_shape {
    std::string_view name;
    array_view<std::int16_t> columns;
    bool unique = false;
    bool primary = false;
    std::optional<schema::engine> method{};       ///< nothing: the program does not mind
    std::string_view path{};                      ///< of a path index, into its one column
    array_view<query::term> predicate{};          ///< of a partial index
    search_kind search = search_kind::none;       ///< The searched member is the last column, after those of `per`.
    std::string_view configuration{};             ///< It names the language of a text or BM25 index.
    array_view<std::int16_t> included{};          ///< These are the members of INCLUDE.
    std::uint8_t metric = 0, recall_percent = 0;  ///< Only a vector index has these.

    constexpr bool is_search() const { return search != search_kind::none; }
    /// Returns the name after USING of a search index.
    constexpr std::string_view search_method() const {
        if (search == search_kind::vector) return "hnsw";
        return search == search_kind::bm25 ? "bm25" : search >= search_kind::range ? "gist" : "gin";
    }
    constexpr bool is_partial() const { return !predicate.empty(); }
    constexpr bool is_columnar() const { return method == schema::engine::columnar; }
    constexpr bool is_hashed() const { return method == schema::engine::hash; }
};

struct foreign_key_shape {
    array_view<std::int16_t> columns;
    record_shape const* referenced = nullptr;
    array_view<std::int16_t> referenced_columns;
    schema::referential_action on_delete = schema::referential_action::no_action;
};

/// The SQL text of a member's default.
struct default_shape {
    std::int16_t column = -1;
    std::string_view expression;
};

/// A member that the database numbers.
struct generated_shape {
    std::int16_t column = -1;
};

/// A CHECK constraint.
struct check_shape {
    std::string_view name;
    array_view<query::term> predicate;
};

/// A member whose column has another name.
struct renamed_shape {
    std::int16_t column = -1;
    std::string_view name;
};

struct shard_key_shape {
    array_view<std::int16_t> columns;
};

/// A value of SQL's table option `place`.
struct placement_shape {
    static constexpr std::string_view everywhere = "everywhere", by_region = "by region";

    std::string_view name;
};

/// Everything there is to know of a table. One object a table type; its address is the table's identity.
struct table_shape {
    std::string_view name;
    record_shape const* record = nullptr;
    array_view<key_shape> keys;  ///< the primary key first, if there is one
    array_view<foreign_key_shape> foreign_keys;
    array_view<default_shape> defaults;
    array_view<generated_shape> generated;  ///< at most one
    array_view<renamed_shape> renamed;
    std::optional<schema::engine> method{};  ///< nothing: the program does not mind
    std::size_t engines_said = 0;
    array_view<fact_shape> stated{};  ///< for the planner, in the order of the options
    array_view<check_shape> checks{};
    array_view<std::int16_t> shard_key{};  ///< The members of `shard_by`; empty if the program states none.
    std::string_view placement{};          ///< The value of SQL's option `place`; empty if the program states none.

    constexpr bool has_primary_key() const { return !keys.empty() && keys.front().primary; }
    /// Returns the position in `keys` of a member's index of this kind, or -1 unless it has exactly one.
    constexpr int only_index(search_kind kind, int member) const {
        int position = -1;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (keys[i].search != kind || keys[i].columns.back() != member) continue;
            if (position >= 0) return -1;
            position = static_cast<int>(i);
        }
        return position;
    }
    /// What the column of a member (by ordinal) is called.
    constexpr std::string_view column_name(std::size_t member) const {
        for (auto const& one : renamed) {
            if (one.column == static_cast<std::int16_t>(member)) return one.name;
        }
        return record->members[member].name;
    }
};

/// Whether both are one table of a schema, where names are unique.
constexpr bool is_same(table_shape const& a, table_shape const& b) {
    return std::is_constant_evaluated() ? a.name == b.name && is_same(*a.record, *b.record) : &a == &b;
}

}  // namespace phantomdb
