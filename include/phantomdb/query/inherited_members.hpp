/// @file Defines `resolve_inherited`, which finds the table of a member that a base class declares.
///
/// In C++ `&pet::id` is `&entity::id`, so the term of such a column names the base class.
#pragma once

#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/term.hpp>
#include <phantomdb/schema/sentence.hpp>

namespace phantomdb::query {

constexpr bool names_table(term const& verb) {
    return verb.kind == term_kind::from || verb.kind == term_kind::join || verb.kind == term_kind::insert_into;
}

constexpr bool has_inherited_members(array_view<term> terms) {
    for (term const& verb : terms) {
        if (!names_table(verb)) continue;
        for (member_shape const& member : verb.table->record->members) {
            if (!member.base.empty()) return true;
        }
    }
    return false;
}

/// Returns the ordinal that the member of a column or an assignment has in `record`, which inherits it; else -1.
constexpr int inherited_ordinal(term const& column, record_shape const& record) {
    int const ordinal = column.ordinal < 0 ? -1 : record.find(column.record->members[column.ordinal].name);
    return ordinal >= 0 && record.members[ordinal].base == column.record->name ? ordinal : -1;
}

/// Makes each such term name the only struct in the query that inherits its member. Returns what is wrong, if anything.
constexpr wording resolve_inherited(growing_array<term>& terms) {
    for (term& column : terms) {
        if (column.kind != term_kind::column && column.kind != term_kind::assign) continue;
        if (column.kind == term_kind::column && !column.text.empty()) continue;
        node heir = none;
        bool is_own = false, is_ambiguous = false;
        for (node at = 0; at < static_cast<node>(terms.size()); ++at) {
            if (!names_table(terms[at])) continue;
            record_shape const& record = *terms[at].table->record;
            is_own = is_own || is_same(record, *column.record);
            if (inherited_ordinal(column, record) < 0) continue;
            // A table without an alias is preferred.
            if (heir == none || (!terms[heir].text.empty() && terms[at].text.empty())) {
                heir = at;
                is_ambiguous = false;
            } else if (terms[heir].text.empty() == terms[at].text.empty() &&
                       !is_same(record, *terms[heir].table->record)) {
                is_ambiguous = true;
            }
        }
        if (is_own || heir == none) continue;
        if (is_ambiguous) {
            return wording("phantomdb: several tables of this query inherit `",
                           column.record->members[column.ordinal].name, "` from `", column.record->name,
                           "`; give all but one an alias");
        }
        column.ordinal = static_cast<std::int16_t>(inherited_ordinal(column, *terms[heir].table->record));
        column.record = terms[heir].table->record;
    }
    return {};
}

}  // namespace phantomdb::query
