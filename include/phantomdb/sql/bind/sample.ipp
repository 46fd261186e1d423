/// @file Implements TABLESAMPLE as a condition on each row: by chance, or under REPEATABLE by a hash of its key and the seed.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/sql/bind/binding.hpp>

namespace phantomdb::sql {

/// A scan has the keys of its rows behind its last column.
node binding::row_key_of(node source) {
    return q_.add(query::expression{.kind = query::expression_kind::column,
                                    .type = {type_id::bytea},
                                    .source = source,
                                    .column = q_.sources[static_cast<std::size_t>(source)].columns.count});
}

binding::from_item binding::from_sample(ast item) {
    from_item made = from_table(item["relation"]);
    if (!made.items[0].table || made.items[0].table->id < schema::first_user_id) {
        throw at(error(errc::feature_not_supported,
                       "TABLESAMPLE clause can only be applied to tables and materialized views"),
                 item["relation"]);
    }
    std::string const method(item.names("method").back());
    if (method != "system" && method != "bernoulli")
        throw at(error(errc::undefined_object, "tablesample method " + method + " does not exist"), item);
    if (std::size_t const count = item.list("args").size(); count != 1) {
        constexpr sqlstate invalid_argument{"2202H"};
        throw at(error(invalid_argument,
                       "tablesample method " + method + " requires 1 argument, not " + std::to_string(count)),
                 item);
    }
    auto const number = [&](ast e) {
        node const value = must_coerce(expression(e, clause::where), {type_id::float8}, coercion::assignment);
        // A subquery is computed once for a scan, not for each row.
        return plan::is_volatile(q_.view(), value) ? inline_expression("(SELECT arg1)", {value}) : value;
    };
    node const percent = number(item.list("args").front());
    node const seed = item.has("repeatable") ? number(item["repeatable"]) : call("random", {}, -1);
    scope_item const& table = made.items[0];
    node const key = table.has_descendants ? column_of(table.source, static_cast<int>(table.table->columns.size()) + 1)
                                           : row_key_of(table.source);
    made.relation = filtered(made.relation, {call("phantom_in_sample", {key, percent, seed}, -1)});
    return made;
}

}  // namespace phantomdb::sql
