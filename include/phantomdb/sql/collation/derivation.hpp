/// @file Defines `collation_finder`: the collation of each expression of a bound statement, by the rules of the SQL standard.
///
/// A COLLATE beats a column's collation, which beats the default. Two different COLLATEs are an error at once, two different columns
/// only where their text is compared.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/bind/collations.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <vector>

namespace phantomdb::sql {

inline constexpr sqlstate collation_mismatch{"42P21"}, indeterminate_collation{"42P22"};

struct derived_collation {
    enum class strength : std::uint8_t { by_default, implicit, conflict, written };
    strength how = strength::by_default;
    schema::collation_descriptor const* collation = nullptr;  ///< null by default

    void merge(derived_collation const& other) {
        if (other.how > how) *this = other;
        if (other.how != how || collation == nullptr || collation->id == other.collation->id) return;
        if (how == strength::written) {
            throw error(collation_mismatch, "collation mismatch between explicit collations \"" + collation->name +
                                                "\" and \"" + other.collation->name + "\"");
        }
        how = strength::conflict;
    }
};

inline bool is_collate_mark(query::expression const& e) {
    return e.kind == query::expression_kind::cast && e.detail != query::none;
}

/// The source whose columns a query gives.
inline query::node result_source(query::query_builder const& q, query::node relation) {
    while (q.relations[relation].source == query::none) relation = q.relations[relation].left;
    return q.relations[relation].source;
}

/// Borrows its arguments. The statement must not change while it is asked.
class collation_finder {
public:
    using node = query::node;

    collation_finder(bound_statement const& statement, std::span<schema::collation_descriptor const> written)
        : statement_(statement),
          q_(statement.query.view()),
          written_(written),
          by_expression_(q_.expressions.size()),
          by_column_(q_.columns.size()) {}

    derived_collation of(node number) {
        auto& known = by_expression_[static_cast<std::size_t>(number)];
        if (!known) known = derive(q_.expressions[number]);
        return *known;
    }

    /// The collation that an operator or function works with.
    derived_collation of_operands(query::expression const& e) {
        derived_collation all;
        for (node operand : q_.list(e.arguments)) all.merge(of(operand));
        if (e.relation != query::none && e.kind != query::expression_kind::exists)
            all.merge(as_column(of_result(e.relation, 0)));
        return all;
    }

    derived_collation of_column(node source, node column) {
        query::source const& from = q_.sources[source];
        if (from.relation == query::none || column >= from.columns.count) return {};
        if (!is_collatable(q_.columns_of(source)[column].type.id)) return {};
        auto& known = by_column_[static_cast<std::size_t>(from.columns.first + column)];
        if (!known) known = derive(q_.relations[from.relation], column);
        return *known;
    }

private:
    using strength = derived_collation::strength;

    /// A COLLATE counts as written only in its own query.
    static derived_collation as_column(derived_collation inner) {
        if (inner.how != strength::written) return inner;
        return inner.collation->is_default() ? derived_collation()
                                             : derived_collation{strength::implicit, inner.collation};
    }

    derived_collation of_result(node relation, node column) {
        return of_column(result_source(statement_.query, relation), column);
    }

    derived_collation derive(query::expression const& e) {
        static schema::collation_descriptor const of_names{schema::c_collation_id, "C", "C"};
        check_cancelled();
        if (!is_collatable(e.type.id)) return {};
        if (is_collate_mark(e)) return {strength::written, &written_[static_cast<std::size_t>(e.detail)]};
        bool const is_column = e.kind == query::expression_kind::column;
        derived_collation const inner = is_column ? of_column(e.source, e.column) : of_operands(e);
        if (inner.collation == nullptr)
            return e.type.id == type_id::name ? derived_collation{strength::implicit, &of_names} : inner;
        if (!is_column) return inner;
        auto const kind = q_.relations[q_.sources[e.source].relation].kind;
        return kind == query::relation_kind::aggregate || kind == query::relation_kind::window ? inner
                                                                                               : as_column(inner);
    }

    derived_collation derive(query::relation const& r, node column) {
        using kind = query::relation_kind;
        if (r.table != query::none) {
            auto const& table = *statement_.tables[static_cast<std::size_t>(r.table)];
            return as_column({strength::written, &table.columns[static_cast<std::size_t>(column)].collation});
        }
        derived_collation all;
        switch (r.kind) {
            case kind::values:
                for (node i = column; i < r.expressions.count; i += r.width) all.merge(of(q_.list(r.expressions)[i]));
                return all;
            case kind::set_operation:
                all = of_result(r.left, column);
                all.merge(of_result(r.right, column));
                return all;
            case kind::common:
            case kind::recursive: return of_result(r.left, column);
            case kind::working:
                for (query::relation const& whole : q_.relations) {
                    if (whole.kind == kind::recursive && whole.detail == r.detail) return of_result(whole.left, column);
                }
                return all;
            default:
                if (column < r.expressions.count) return of(q_.list(r.expressions)[column]);
                return r.kind == kind::aggregate ? of(q_.list(r.aggregates)[column - r.expressions.count]) : all;
        }
    }

    bound_statement const& statement_;
    query::query_view q_;
    std::span<schema::collation_descriptor const> written_;
    std::vector<std::optional<derived_collation>> by_expression_, by_column_;
};

}  // namespace phantomdb::sql
