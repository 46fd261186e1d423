/// @file Implements `apply_collations`. Planner and executor know only the order of bytes, so a collation becomes a function:
///
///     a < b, ORDER BY a     key(a) < key(b), ORDER BY key(a)
///     min(a), least(a, b)   the text kept in min(key(a))
///
/// and where it is nondeterministic also
///
///     a = b, IN, joins      key(a) = key(b)
///     GROUP BY a            GROUP BY key(a), with min(a) in the place of a
///     DISTINCT, UNION       DISTINCT ON (key(a))
#pragma once

#include <phantomdb/sql/collation/derivation.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::sql {

namespace {

class collation_writer {
    using node = query::node;
    using kind = query::expression_kind;
    using order = schema::collation_descriptor;

public:
    collation_writer(bound_statement& statement, order const& of_database, std::span<order const> written)
        : statement_(statement), q_(statement.query), default_(of_database), columns_(q_.columns.size()) {
        collation_finder finder(statement, written);
        for (node e = 0; e < count(q_.expressions); ++e) {
            results_.push_back(finder.of(e));
            operands_.push_back(finder.of_operands(q_.expressions[e]));
        }
        for (node source = 0; source < count(q_.sources); ++source) {
            query::slice const columns = q_.sources[source].columns;
            for (node i = 0; i < columns.count; ++i) {
                derived_collation const one = columns_[columns.first + i] = finder.of_column(source, i);
                if (source == statement.output)
                    statement.collations.push_back(one.collation ? *one.collation : order());
            }
        }
    }

    void run() {
        node const relations = count(q_.relations);
        for (query::sort_key& key : q_.sort_keys)
            key.expression = keyed(key.expression, results_[key.expression], true);
        for (node e = 0; e < count(results_); ++e) write_expression(e);
        for (node r = 0; r < relations; ++r) write_relation(r);
        for (node e = 0; e < count(results_); ++e) {
            query::expression const old = q_.expressions[e];
            auto const moved = old.kind == kind::column ? moved_.find({old.source, old.column}) : moved_.end();
            if (moved != moved_.end()) q_.expressions[e] = q_.expressions[moved->second];
        }
        for (query::expression& e : q_.expressions) {
            while (is_collate_mark(e)) e = q_.expressions[q_.lists[e.arguments.first]];
        }
    }

private:
    static node count(auto const& items) { return static_cast<node>(items.size()); }
    std::vector<node> listed(query::slice items) const {
        auto const list = q_.view().list(items);
        return {list.begin(), list.end()};
    }
    type_id type_of(node e) const { return q_.expressions[e].type.id; }

    [[noreturn]] static void refuse(std::string const& what) {
        throw error(errc::feature_not_supported, "nondeterministic collations are not supported for " + what);
    }

    /// The collation, or null where bytes give the same order (`for_order`) or equality.
    order const* needed(derived_collation const& derived, bool for_order) const {
        if (derived.how == derived_collation::strength::conflict) {
            throw error(indeterminate_collation, "could not determine which collation to use for string comparison")
                .with_hint("Use the COLLATE clause to set the collation explicitly.");
        }
        order const& one = derived.collation && !derived.collation->is_default() ? *derived.collation : default_;
        return one.is_bytewise() || (one.deterministic && !for_order) ? nullptr : &one;
    }

    node constant(type_id type, datum raw) {
        query::literal held = query::literal_of({type}, raw);
        if (type == type_id::text) held.characters = q_.add_text(raw.t);
        statement_.literal_sources.emplace_back();
        return q_.add(query::expression{.nullable = false, .type = {type}, .detail = q_.add(held)});
    }
    node call(function_id function, sql_type type, std::vector<node> const& arguments) {
        return q_.add(query::expression{
            .kind = kind::call, .type = type, .function = function, .arguments = q_.add_list(arguments)});
    }
    node call_in(order const& collation, function_id function, node text, bool flag) {
        sql_type const wanted{signature_of(function).arguments[0]};
        if (type_of(text) != wanted.id)
            text = q_.add(query::expression{.kind = kind::cast, .type = wanted, .arguments = q_.add_list({text})});
        return call(function, {signature_of(function).result},
                    {text, constant(type_id::text, datum{collation.icu_locale()}),
                     constant(type_id::boolean, datum{std::int64_t{flag}})});
    }
    node column(node source, node ordinal) {
        return q_.add(query::expression{.kind = kind::column,
                                        .type = q_.view().columns_of(source)[ordinal].type,
                                        .source = source,
                                        .column = ordinal});
    }

    /// What is compared in the place of a value.
    node keyed(node e, derived_collation const& derived, bool for_order) {
        order const* const collation = is_collatable(type_of(e)) ? needed(derived, for_order) : nullptr;
        if (collation == nullptr) return e;
        return call_in(*collation, is_array(type_of(e)) ? function_id::sort_keys : function_id::sort_key, e,
                       collation->deterministic);
    }
    query::slice keyed_for_equality(query::slice items) {
        std::vector<node> keys = listed(items);
        for (node& key : keys) key = keyed(key, results_[key], false);
        return q_.add_list(keys);
    }

    void write_expression(node number) {
        query::expression e = q_.expressions[number];
        if (e.arguments.count == 0 || !is_collatable(type_of(q_.lists[e.arguments.first]))) return;
        derived_collation const& derived = operands_[number];
        switch (e.kind) {
            case kind::call: write_call(e, derived); break;
            case kind::is_distinct:
            case kind::in_list:
            case kind::array_test:
            case kind::quantified: write_comparison(e, derived); break;
            case kind::nullif: write_nullif(e, derived); break;
            case kind::aggregate: write_distinct_aggregate(e, derived); break;
            case kind::greatest:
            case kind::least:
                if (sql_type const type = e.type; write_extreme(e, derived)) {
                    node const text = call(function_id::sort_key_text, type, {q_.add(e)});
                    e = q_.expressions[text];
                }
                break;
            default: break;
        }
        q_.expressions[number] = e;
    }

    void write_call(query::expression& e, derived_collation const& derived) {
        if (e.function != function_id::lower && e.function != function_id::upper) return write_comparison(e, derived);
        order const* const collation = needed(derived, true);
        if (collation == nullptr || !collation->of_icu) return;
        node const changed = call_in(*collation, function_id::case_in_locale, q_.lists[e.arguments.first],
                                     e.function == function_id::upper);
        e = q_.expressions[changed];
    }

    void refuse_search(std::string_view name, derived_collation const& derived) const {
        constexpr std::string_view searches[] = {"strpos",       "position",        "replace",        "split_part",
                                                 "starts_with",  "string_to_array", "array_position", "array_positions",
                                                 "array_remove", "array_replace"};
        if (derived.collation == nullptr || derived.collation->deterministic) return;
        if (name.find("~~") != name.npos) refuse(name.ends_with('*') ? "ILIKE" : "LIKE");
        if (name.find('~') != name.npos || name.starts_with("regexp_")) refuse("regular expressions");
        if (std::ranges::count(searches, name) > 0) refuse("substring searches");
    }

    void write_comparison(query::expression& e, derived_collation const& derived) {
        constexpr function_id on_keys[] = {function_id::bytea_eq, function_id::bytea_ne, function_id::bytea_lt,
                                           function_id::bytea_le, function_id::bytea_gt, function_id::bytea_ge};
        std::string_view const name = signature_of(e.function).name;
        std::vector<node> operands = listed(e.arguments);
        bool const of_arrays = is_array(type_of(operands[0]));
        bool const contains = of_arrays && (name == "@>" || name == "<@" || name == "&&");
        auto const* const same = std::ranges::find(on_keys, name, [](function_id id) { return signature_of(id).name; });
        if (same == std::end(on_keys) && !contains) return refuse_search(name, derived);
        if (needed(derived, !contains && name != "=" && name != "<>") == nullptr) return;
        for (node& operand : operands) operand = keyed(operand, derived, true);
        e.arguments = q_.add_list(operands);
        if (!of_arrays) e.function = *same;
        if (e.kind != kind::quantified) return;
        node const key = keyed(column(result_source(q_, e.relation), 0), derived, true);
        node const source = q_.add_source("", {query::column{{type_of(key)}}}, count(q_.relations));
        e.relation = q_.add(query::relation{.kind = query::relation_kind::project,
                                            .source = source,
                                            .left = e.relation,
                                            .expressions = q_.add_list({key})});
    }

    void write_nullif(query::expression& e, derived_collation const& derived) {
        if (needed(derived, false) == nullptr) return;
        query::expression test = e;
        test.kind = kind::call;
        test.type = {type_id::boolean};
        write_comparison(test, derived);
        statement_.literal_sources.emplace_back();
        node const null = q_.add(query::expression{.type = e.type, .detail = q_.add(query::literal{e.type})});
        e.kind = kind::case_when;
        e.arguments = q_.add_list({q_.add(test), null, q_.lists[e.arguments.first]});
    }

    void write_distinct_aggregate(query::expression& e, derived_collation const& derived) {
        std::string_view const name = signature_of(e.aggregate).name;
        if (!e.flag || needed(derived, true) == nullptr) return;
        if (name == "count") e.arguments = keyed_for_equality(e.arguments);
        if (!name.ends_with("_agg")) return;
        if (needed(derived, false) != nullptr) refuse(std::string(name) + "(DISTINCT)");
        if (e.order.count == 0)
            e.order = q_.add_keys({query::sort_key{keyed(q_.lists[e.arguments.first], derived, true)}});
    }

    /// Makes it choose among keys that keep their text. False where bytes will do.
    bool write_extreme(query::expression& e, derived_collation const& derived) {
        order const* const collation = is_string(e.type.id) ? needed(derived, true) : nullptr;
        if (collation == nullptr) return false;
        e.type = {type_id::text};
        std::vector<node> operands = listed(e.arguments);
        for (node& operand : operands) {
            node const text = operand;
            bool const is_padded = type_of(text) == type_id::bpchar;  // its key is made without the blanks
            operand = call_in(*collation, function_id::sort_key, text, !is_padded);
            q_.expressions[operand].type = e.type;  // there is no min of bytea, and text has the same order
            if (is_padded) operand = call(function_id::text_concat, e.type, {operand, text});
        }
        e.arguments = q_.add_list(operands);
        return true;
    }

    /// The min and max among the calls that are the columns of `source` from `ordinal` on.
    query::slice with_extremes(query::slice items, node source, node ordinal) {
        std::vector<node> calls = listed(items);
        for (node& number : calls) {
            query::expression e = q_.expressions[number];
            sql_type const type = e.type;
            std::string_view const name =
                e.window == query::window_function::no_function ? signature_of(e.aggregate).name : "";
            if ((name == "min" || name == "max") && write_extreme(e, operands_[number])) {
                e.aggregate = name == "min" ? aggregate_id::min_text : aggregate_id::max_text;
                number = q_.add(e);
                q_.columns[q_.sources[source].columns.first + ordinal].type = e.type;
                moved_[{source, ordinal}] = call(function_id::sort_key_text, type, {column(source, ordinal)});
            }
            ++ordinal;
        }
        return q_.add_list(calls);
    }

    void write_groups(query::relation& r) {
        std::vector<node> const values = listed(r.expressions);
        std::vector<node> calls = listed(with_extremes(r.aggregates, r.source, count(values)));
        r.expressions = keyed_for_equality(r.expressions);
        for (node i = 0; i < count(values); ++i) {
            node const key = q_.lists[r.expressions.first + i];
            if (key == values[i]) continue;
            auto const old = q_.view().columns_of(r.source);
            std::vector<query::column> columns(old.begin(), old.end());
            columns.push_back(old[i]);
            columns[i].type = {type_of(key)};
            q_.sources[r.source].columns = {count(q_.columns), count(columns)};
            for (query::column const& one : columns) q_.columns.push_back(one);
            aggregate_id const least = is_array(type_of(key)) ? aggregate_id::min_array : aggregate_id::min_text;
            calls.push_back(q_.add(query::expression{.kind = kind::aggregate,
                                                     .type = columns.back().type,
                                                     .aggregate = least,
                                                     .arguments = q_.add_list({values[i]})}));
            moved_[{r.source, i}] = column(r.source, count(columns) - 1);
        }
        r.aggregates = q_.add_list(calls);
    }

    /// What tells the rows of a source apart; empty if its columns do.
    query::slice row_keys(node source) {
        query::slice const columns = q_.sources[source].columns;
        std::vector<node> keys;
        for (node i = 0; i < columns.count; ++i)
            keys.push_back(keyed(column(source, i), columns_[columns.first + i], false));
        bool const has_key =
            std::ranges::any_of(keys, [&](node key) { return q_.expressions[key].kind == kind::call; });
        return has_key ? q_.add_list(keys) : query::slice();
    }

    void write_set(query::relation& r) {
        bool const is_union = r.set == query::set_kind::union_;
        query::slice const keys = is_union && r.all ? query::slice() : row_keys(r.source);
        if (keys.count == 0) return;
        if (!is_union || r.kind == query::relation_kind::recursive) refuse("INTERSECT, EXCEPT and recursive UNION");
        r.all = true;
        node const all = q_.sources[r.source].relation = q_.add(r);
        r = {.kind = query::relation_kind::distinct, .left = all, .expressions = keys};
    }

    void write_relation(node number) {
        query::relation r = q_.relations[number];
        switch (r.kind) {
            case query::relation_kind::aggregate: write_groups(r); break;
            case query::relation_kind::window:
                r.partition = keyed_for_equality(r.partition);
                r.expressions = with_extremes(r.expressions, r.source, 0);
                break;
            case query::relation_kind::distinct:
                r.expressions =
                    r.expressions.count > 0 ? keyed_for_equality(r.expressions) : row_keys(result_source(q_, r.left));
                break;
            case query::relation_kind::set_operation:
            case query::relation_kind::recursive: write_set(r); break;
            default: break;
        }
        q_.relations[number] = r;
    }

    bound_statement& statement_;
    query::query_builder& q_;
    order const& default_;
    std::vector<derived_collation> results_, operands_, columns_;  ///< by expression or column, as the binder left them
    std::map<std::pair<node, node>, node> moved_;                  ///< what is read in the place of (source, column)
};

}  // namespace

void apply_collations(bound_statement& statement, name_space const& names,
                      std::span<schema::collation_descriptor const> written) {
    static schema::collation_descriptor const by_bytes;
    auto const database = names.catalog->database(names.database);
    auto const& of_database = database ? database->collation : by_bytes;
    bool const has_column = std::ranges::any_of(statement.tables, [](auto const& table) {
        return std::ranges::any_of(table->columns, [](auto const& column) { return !column.collation.is_default(); });
    });
    if (has_column || !written.empty() || !of_database.is_bytewise())
        collation_writer(statement, of_database, written).run();
}

}  // namespace phantomdb::sql
