/// @file Defines how SQL that the catalog keeps as text is made to mean the same for ever, whoever reads it.
///
/// A definition is bound once, when it is made. From that come edits of its text:
///
///     '1/2/2020', 'now'      dates, times and intervals in the one spelling that no setting and no clock changes
///     'a'::regclass          '16385'::regclass: the table may be renamed, and so may types and schemas
///     a, t, *                t.a, s.t, and the columns that the star stands for now (views)
///     a NATURAL JOIN b       a JOIN b USING (id) (views)
///     a === b                a OPERATOR(s.===) b, for an operator of the catalog
///     t.a                    a, where there is only the row of the table: the table may be renamed (CHECK, generated columns)
#pragma once

#include <phantomdb/sql/bind/binder.hpp>

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Edits of a text, by the place where they begin, in bytes.
class text_edits {
public:
    /// Of two edits of one place the first stays.
    void replace(std::size_t at, std::size_t length, std::string text) {
        edits_.try_emplace(at, length, std::move(text));
    }
    void insert(std::size_t at, std::string text) { replace(at, 0, std::move(text)); }
    /// Puts [begin, end) in parentheses, around any edits within.
    void enclose(std::size_t begin, std::size_t end) { ++parentheses_[begin].opening, ++parentheses_[end].closing; }

    /// The part [begin, end) of `text` with the edits in it.
    std::string apply(std::string_view text, std::size_t begin, std::size_t end) const;

private:
    struct replacement {
        std::size_t length;
        std::string text;
    };
    struct parentheses {
        std::size_t closing = 0, opening = 0;
    };
    std::map<std::size_t, replacement> edits_;
    std::map<std::size_t, parentheses> parentheses_;
};

/// Calls `visit(location, type, value, characters)` for each constant in quotes of the statement's own text.
template <class Visit>
void each_read_constant(bound_statement const& bound, Visit const& visit) {
    query::query_view const q = bound.query.view();
    for (std::size_t i = 0; i < bound.literal_sources.size(); ++i) {
        literal_source const& source = bound.literal_sources[i];
        query::literal const& read = q.literals[i];
        if (source.how != literal_source::step::read || source.from < 0 || read.null) continue;
        auto const from = static_cast<std::size_t>(source.from);
        literal_source const& token = bound.literal_sources[from];
        if (token.how != literal_source::step::token || token.location < 0) continue;
        visit(static_cast<std::size_t>(token.location), read.type, query::datum_of(q, read),
              std::string_view(query::datum_of(q, q.literals[from]).t));
    }
}

/// Of the constants of `text`, which `bound` was made of. O(constants).
void settle_constants(bound_statement const& bound, std::string_view text, text_edits& edits);

/// The same for dates, times and intervals alone.
void settle_times(bound_statement const& bound, std::string_view text, text_edits& edits);

/// Rewrites each NATURAL JOIN as a join with USING, which columns that are added later cannot change. The statement must
/// be bound with `bind_context::notes_names`. No other edits may be applied together with these.
void settle_natural_joins(bound_statement const& bound, std::string_view text, text_edits& edits);

/// Of the operators of the catalog in it. 0A000 where IN, BETWEEN or their kin imply one: they have no place for a schema.
void settle_operators(bound_statement const& bound, std::string_view text, text_edits& edits);

/// Of the names in it: bound with `bind_context::notes_names`.
void settle_names(bound_statement const& bound, std::string_view text, text_edits& edits);

/// Of what has a new name: `statement` was bound with `bind_context::new_names`. Outputs keep their names.
void rename_in_text(bound_statement const& bound, ast statement, std::string_view text, text_edits& edits);

}  // namespace phantomdb::sql
