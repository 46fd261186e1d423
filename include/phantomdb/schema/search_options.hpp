/// @file Defines the options of a typed table that declare GIN, GiST and BM25 indexes.
///
///     using notes = table<"notes", note, primary_key<&note::id>, inverted_index<"by_tag", &note::tags>,
///                         text_index<"by_word", &note::body, "english", per<&note::tenant>>>;
#pragma once

#include <phantomdb/schema/table.hpp>

namespace phantomdb {

/// Further members of a search index, which it compares with `==`.
template <auto... Members>
struct per {};

namespace detail {

inline constexpr std::string_view text_configurations[] = {
    "simple",  "arabic",     "armenian", "basque",    "catalan",    "danish",    "dutch",      "english",
    "finnish", "french",     "german",   "greek",     "hindi",      "hungarian", "indonesian", "irish",
    "italian", "lithuanian", "nepali",   "norwegian", "portuguese", "romanian",  "russian",    "serbian",
    "spanish", "swedish",    "tamil",    "turkish",   "yiddish"};

constexpr wording problem_of_configuration(std::string_view name) {
    for (std::string_view const known : text_configurations) {
        if (known == name) return {};
    }
    return wording("phantomdb: `", name, "` is not a built-in text search configuration");
}

/// Returns what the index needs, or nothing if it can search the member.
constexpr std::string_view missing_search_type(search_kind kind, member_shape const& member) {
    type_id const type = member.type.id;
    switch (kind) {
        case search_kind::inverted:
            if (type == array_of(type_id::point)) return "elements that can be compared";
            return is_array(type) || type == type_id::jsonb ? "" : "a std::vector or a document";
        case search_kind::range:
        case search_kind::no_overlap: return is_range(type) ? "" : "a range";
        case search_kind::point: return type == type_id::point ? "" : "a point";
        case search_kind::vector: return type == type_id::vector ? "" : "a pdb::vector";
        default: return type == type_id::text && member.enum_name.empty() ? "" : "a std::string";
    }
}

constexpr bool is_scalar_key(type_id type) {
    return !is_array(type) && !is_packed(type) && type != type_id::jsonb && type != type_id::json;
}

constexpr wording problem_of_search_index(table_shape const& table, key_shape const& key) {
    member_shape const& searched = table.record->members[key.columns.back()];
    if (std::string_view const needed = missing_search_type(key.search, searched); !needed.empty()) {
        return wording("phantomdb: index `", key.name, "` needs ", needed, ", and `", searched.name, "` is ",
                       searched.enum_name.empty() ? facts(searched.type.id).name : "an enum");
    }
    for (std::int16_t const column : key.columns.first(key.columns.size() - 1)) {
        type_id const type = table.record->members[column].type.id;
        if (!is_scalar_key(type)) {
            return wording("phantomdb: per of index `", key.name, "` needs scalar members, and `",
                           table.record->members[column].name, "` is ", facts(type).name);
        }
    }
    if (key.search != search_kind::text && key.search != search_kind::bm25) return {};
    return problem_of_configuration(key.configuration);
}

template <search_kind Kind, fixed_string Name, auto Member, fixed_string Configuration, class Per, int Metric = 0,
          int RecallPercent = 0>
struct search_option {
    static_assert(std::is_void_v<Per>,
                  "phantomdb: the further members of a search index are written per<&row::member>");
};

template <search_kind Kind, fixed_string Name, auto Member, fixed_string Configuration, int Metric, int RecallPercent,
          auto... Equal>
struct search_option<Kind, Name, Member, Configuration, per<Equal...>, Metric, RecallPercent> {
    static_assert(Name.size() > 0 && Name.size() < 64, "phantomdb: the name of a search index has 1 to 63 characters");

    using owners = detail::owners<Equal..., Member>;
    static constexpr key_shape over(array_view<std::int16_t> columns) {
        return {.name = Name.view(),
                .columns = columns,
                .search = Kind,
                .configuration = Configuration.view(),
                .metric = Metric,
                .recall_percent = RecallPercent};
    }
    static constexpr key_shape shape = over(ordinals<Equal..., Member>);
    template <class Record>
    static constexpr key_shape shape_in = over(ordinals_in<Record, Equal..., Member>);

    static constexpr wording problem_in(table_shape const& table) {
        std::size_t position = 0;
        while (table.keys[position].name != Name.view()) ++position;
        return problem_of_search_index(table, table.keys[position]);
    }
};

}  // namespace detail

/// Option of a table: a GIN index of the elements of a vector, or of the keys and values of a document.
template <fixed_string Name, auto Member, class Per = per<>>
struct inverted_index : detail::search_option<search_kind::inverted, Name, Member, "", Per> {};

/// Option of a table: a GIN index that serves `like` and `ilike` with any pattern.
template <fixed_string Name, auto Member, class Per = per<>>
struct trigram_index : detail::search_option<search_kind::trigram, Name, Member, "", Per> {};

/// Option of a table: a GIN index of `to_tsvector(Configuration, Member)`, which serves `matches`.
template <fixed_string Name, auto Member, fixed_string Configuration, class Per = per<>>
struct text_index : detail::search_option<search_kind::text, Name, Member, Configuration, Per> {};

/// Option of a table: the index from which `bm25` takes its statistics and its best rows.
template <fixed_string Name, auto Member, fixed_string Configuration>
struct bm25_index : detail::search_option<search_kind::bm25, Name, Member, Configuration, per<>> {};

/// Option of a table: a GiST index that serves overlap and containment of a `range`.
template <fixed_string Name, auto Member, class Per = per<>>
struct range_index : detail::search_option<search_kind::range, Name, Member, "", Per> {};

/// Option of a table: a GiST index that returns rows in the order of `distance`.
template <fixed_string Name, auto Member, class Per = per<>>
struct point_index : detail::search_option<search_kind::point, Name, Member, "", Per> {};

/// Option of a table: a `range_index` with an exclusion constraint. A write throws `exclusion_violation` if its range
/// overlaps that of another row that is equal in the members of `Per`.
template <fixed_string Name, auto Member, class Per = per<>>
struct no_overlap : detail::search_option<search_kind::no_overlap, Name, Member, "", Per> {};

}  // namespace phantomdb
