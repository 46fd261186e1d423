/// @file Defines how the `reader` of SQL text resolves the names of tables and columns.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

constexpr table_shape const& reader::shape_of(int table) const {
    if (table == none) return no_table;
    return is_derived(table) ? derived_[table - schema_.size()].shape : *schema_[table];
}

constexpr member_shape const& reader::member_of(origin member) const {
    return shape_of(member.table).record->members[member.ordinal];
}

constexpr std::string_view reader::keep(wording const& text) {
    texts_.emplace_back().add(text);
    return texts_.back().view();
}

/// Returns a name that is not in the text or the schema, and that no earlier call has returned.
constexpr std::string_view reader::unused_name(std::string_view stem) {
    for (;;) {
        std::string_view const name =
            keep(wording(stem.size() > 50 ? "t" : stem, "_", static_cast<std::int64_t>(texts_.size() + 1)));
        bool is_used = find_table(name, true) != none;
        for (int place = 0; token_at(place).kind != token_kind::end; ++place)
            is_used = is_used || token_at(place).text == name;
        if (!is_used) return name;
    }
}

/// A CTE hides a stored table, unless `is_stored`. Returns none if there is no such table.
constexpr int reader::find_table(std::string_view name, bool is_stored) const {
    for (std::size_t i = visible_tables_.size(); !is_stored && i-- > 0;) {
        if (derived_[visible_tables_[i] - schema_.size()].name == name) return visible_tables_[i];
    }
    for (std::size_t i = 0; i < schema_.size(); ++i) {
        if (schema_[i]->name == name) return static_cast<int>(i);
    }
    return none;
}

constexpr int reader::find_column(int table, std::string_view name, int place) {
    if (failed()) return 0;
    table_shape const& shape = shape_of(table);
    int ordinal = none;
    for (std::size_t i = 0; i < shape.record->members.size(); ++i) {
        if ((is_derived(table) ? derived(table).column_names[i] : shape.column_name(i)) != name) continue;
        if (ordinal != none) return fail(place, "column `", name, "` is ambiguous");
        ordinal = static_cast<int>(i);
    }
    if (ordinal != none) return ordinal;
    return fail(place, "table `", is_derived(table) ? derived(table).name : shape.name, "` has no column `", name, "`");
}

/// Returns the place of a name among some columns of a scope, or none.
constexpr int reader::find_visible(name_scope const& scope, std::size_t first, std::size_t end, std::string_view name,
                                   int place) {
    int match = none;
    for (std::size_t i = first; i < end; ++i) {
        if (scope.columns[i].name != name) continue;
        if (match != none) fail(place, "column `", name, "` is ambiguous; name its table");
        match = static_cast<int>(i);
    }
    return match;
}

/// Adds a table to the current query. Lowering finds a column by its struct and alias, and `sql_text` by the name of its
/// table, so tables get aliases wherever one of these would find another table than the text means.
constexpr int reader::add_source(int table, std::string_view name, int place) {
    if (failed()) return 0;
    table_shape const& shape = shape_of(table);
    table_use use{table, name, name == shape.name ? std::string_view() : name, scope_->depth};
    for (name_scope const* scope = scope_; scope != nullptr; scope = scope->outer) {
        for (int const source : scope->sources) {
            table_use& other = sources_[source];
            bool const is_outer = scope->depth != use.depth;
            if (other.name == name && !is_outer)
                return fail(place, "table `", name, "` is used twice; give one of them an alias");
            if (other.name == name && other.table == table && !other.is_excluded) continue;
            if (other.name == name) use.alias = unused_name(name);
            if (other.alias.empty() && !other.is_excluded && (is_outer || use.alias.empty()) &&
                is_same(*shape_of(other.table).record, *shape.record))
                other.alias = shape_of(other.table).name;
        }
    }
    auto const source = static_cast<int>(sources_.size());
    sources_.push_back(use);
    scope_->sources.push_back(source);
    for (std::size_t i = 0; i < shape.record->members.size(); ++i)
        scope_->columns.push_back(
            {is_derived(table) ? derived(table).column_names[i] : shape.column_name(i), source, static_cast<int>(i)});
    return source;
}

constexpr node reader::add_column(visible_column const& column, int place) {
    if (failed()) return 0;
    if (column.merged != none) return with_name(copy_of(column.merged), column.name);
    table_use const& use = sources_[column.source];
    node const value = add(term{.kind = term_kind::column,
                                .flag = use.is_excluded,
                                .ordinal = static_cast<std::int16_t>(column.ordinal),
                                .record = shape_of(use.table).record},
                           place);
    nodes_[value].source = column.source;
    nodes_[value].member =
        is_derived(use.table) ? derived(use.table).origins[column.ordinal] : origin{use.table, column.ordinal};
    return with_name(value, column.name);
}

/// Reads the name of a table and the dot after it, and returns its source.
constexpr int reader::read_qualifier() {
    int const place = here();
    std::string_view const name = read_name();
    expect(".");
    for (name_scope const* scope = scope_; scope != nullptr; scope = scope->outer) {
        for (std::size_t i = 0; i < scope->sources.size(); ++i) {
            if (sources_[scope->sources[i]].name != name) continue;
            if (i < scope->first_source) fail(place, "table `", name, "` is not part of this join");
            return scope->sources[i];
        }
    }
    return fail(place, "table `", name, "` is not in FROM",
                defining_ == none ? "" : "; a CTE or a subquery in FROM sees no outer query");
}

constexpr node reader::read_column() {
    int const place = here();
    if (is_at(place + 1, ".")) {
        int const source = read_qualifier();
        std::string_view const name = read_name();
        return add_column({name, source, find_column(sources_[source].table, name, place + 2)}, place);
    }
    std::string_view const name = next().text;
    for (name_scope const* scope = scope_; scope != nullptr; scope = scope->outer) {
        int const match = find_visible(*scope, scope->first_column, scope->columns.size(), name, place);
        if (match != none) return add_column(scope->columns[match], place);
        if (find_visible(*scope, 0, scope->first_column, name, place) != none)
            return fail(place, "column `", name, "` is not part of this join");
    }
    return fail(place, "column `", name, "` does not exist", scope_->sources.empty() ? "; no FROM applies here" : "");
}

/// Reads a list of names in parentheses.
constexpr void reader::read_names(growing_array<std::string_view>& into) {
    expect("(");
    do into.push_back(read_name());
    while (accept(","));
    expect(")");
}

}  // namespace phantomdb::query::checked
