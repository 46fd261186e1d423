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
///
/// Records, `citext` and `hstore` get their keys from functions/collation_key.hpp. A call of a routine passes its
/// collation on in the call site.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/functions/collation_key.hpp>
#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/sql/bind/call_site.hpp>
#include <phantomdb/sql/collation/derivation.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::sql {

namespace {

constexpr type_id type_of_elements(type_id type) { return is_array(type) ? element_of(type) : type; }

/// Whether the type is text, or an array of text, whose keys `sort_key` and `sort_keys` make.
constexpr bool is_collated_text(type_id type) {
    return is_collatable(type) && type_of_elements(type) != type_id::citext;
}

bool is_case_change(function_id function) {
    std::string_view const name = signature_of(function).name;
    return name == "lower" || name == "upper" || name == "initcap";
}

bool is_regex_search(function_id function) {
    std::string_view const name = signature_of(function).name;
    return name == "~" || name == "!~" || name == "~*" || name == "!~*" || name.starts_with("regexp_") ||
           function == function_id::substring_regex;
}

class collation_writer {
    using node = query::node;
    using kind = query::expression_kind;
    using order = schema::collation_descriptor;

public:
    collation_writer(bound_statement& statement, bind_context const& context, order const& of_database,
                     std::span<order const> written)
        : names_(context.names),
          statement_(statement),
          q_(statement.query),
          default_(of_database),
          finder_(statement, context, written),
          columns_(q_.columns.size()) {
        for (node e = 0; e < count(q_.expressions); ++e) {
            results_.push_back(finder_.of(e));
            operands_.push_back(finder_.of_inputs(q_.expressions[e]));
        }
        for (node source = 0; source < count(q_.sources); ++source) {
            query::slice const columns = q_.sources[source].columns;
            for (node i = 0; i < columns.count; ++i) {
                derived_collation const one = columns_[columns.first + i] = finder_.of_column(source, i);
                if (source == statement.output) note_result_collation(one.collation ? *one.collation : order());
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

    std::string visible_name(order const& collation) const {
        for (auto const& [id, home] : names_.catalog->schemas()) {
            if (std::ranges::count(home->collations, collation.id, &order::id) > 0 &&
                std::ranges::count(names_.search_path, id) == 0)
                return quote_name(home->name) + "." + quote_name(collation.name);
        }
        return quote_name(collation.name);
    }

    /// Records the collation of the next result column. A `record` variable takes it from there if the column is computed.
    void note_result_collation(order const& collation) {
        std::size_t const ordinal = statement_.collations.size();
        statement_.collations.push_back(collation);
        if (collation.is_default() || ordinal >= statement_.columns.size()) return;
        if (result_column& result = statement_.columns[ordinal]; result.table_column == 0)
            result.table_oid = collation.id;
    }

    /// Returns the key recipe for a value of the type; it is empty where the type's own order or equality will do.
    std::string recipe(type_id type, derived_collation const& derived, bool for_order) const {
        type_id const element = type_of_elements(type);
        if (element == type_id::hstore) return std::string(for_order ? exec::hstore_key_recipe : "");
        if (element == type_id::citext && !for_order) return {};  // its equality takes no collation
        if (is_collatable(type)) {
            order const* const collation = needed(derived, for_order);
            return collation ? exec::text_key_recipe(collation->icu_locale(), collation->deterministic) : "";
        }
        if (element != type_id::record) return {};
        std::string fields = "(";
        bool is_needed = false;
        for (derived_collation const& field : derived.fields) {
            std::string const part = recipe(field.field_type, field, for_order);
            is_needed |= !part.empty();
            fields += part.empty() ? exec::plain_key_recipe : std::string_view(part);
        }
        return is_needed ? fields + ')' : "";
    }

    node constant(type_id type, datum raw) {
        query::literal held = query::literal_of({type}, raw);
        if (type == type_id::text) held.characters = q_.add_text(raw.t);
        statement_.literal_sources.emplace_back();
        return q_.add(query::expression{.nullable = false, .type = {type}, .detail = q_.add(held)});
    }
    node text_constant(std::string_view text) { return constant(type_id::text, datum{text}); }
    node null_of(sql_type type) {
        statement_.literal_sources.emplace_back();
        return q_.add(query::expression{.type = type, .detail = q_.add(query::literal{type})});
    }
    node cast_to(type_id type, node e) {
        if (type_of(e) == type) return e;
        return q_.add(query::expression{.kind = kind::cast, .type = {type}, .arguments = q_.add_list({e})});
    }
    /// Calls a function of functions/packed/collations.ipp.
    node call(std::string_view name, sql_type type, std::vector<node> const& arguments) {
        auto const overloads = packed_functions_named(name);
        auto const exact =
            std::ranges::find(overloads, type.id, [](function_id id) { return signature_of(id).result; });
        return call(exact == overloads.end() ? overloads[0] : *exact, type, arguments);
    }
    node call(function_id function, sql_type type, std::vector<node> const& arguments) {
        return q_.add(query::expression{
            .kind = kind::call, .type = type, .function = function, .arguments = q_.add_list(arguments)});
    }
    node call_in(order const& collation, function_id function, node text, bool flag) {
        return call(function, {signature_of(function).result},
                    {cast_to(signature_of(function).arguments[0], text), text_constant(collation.icu_locale()),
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
        if (!is_collated_text(type_of(e))) {
            std::string const key = recipe(type_of(e), derived, for_order);
            if (key.empty()) return e;
            if (!is_array(type_of(e))) return call("phantom.collation_key", {type_id::bytea}, {e, text_constant(key)});
            return call("phantom.collation_keys", {array_of(type_id::bytea)}, {e, text_constant(key)});
        }
        order const* const collation = needed(derived, for_order);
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
        if (e.arguments.count == 0) return;
        type_id const first = type_of(q_.lists[e.arguments.first]);
        if (!is_collatable(first) && !holds_records(first) && type_of_elements(first) != type_id::hstore) return;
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
                    node const chosen = without_key(q_.add(e), type);
                    e = q_.expressions[chosen];
                }
                break;
            default: break;
        }
        q_.expressions[number] = e;
    }

    void write_call(query::expression& e, derived_collation const& derived) {
        if (calls_routine(e.function)) return write_call_site(e, derived);
        std::string_view const name = signature_of(e.function).name;
        if (is_case_change(e.function)) return write_case_change(e, derived);
        if (name == "pg_collation_for" && derived.collation != nullptr && !derived.collation->is_default()) {
            node const result = derived.how == derived_collation::strength::conflict
                                    ? null_of(e.type)
                                    : text_constant(visible_name(*derived.collation));
            e = q_.expressions[result];
        } else if (name == "[mode]" || name == "[percentile_disc]") {
            std::vector<node> operands = listed(e.arguments);
            operands.back() = text_constant(recipe(type_of(operands[0]), derived, true));
            e.arguments = q_.add_list(operands);
        } else if (name == "array_position" || name == "array_positions" || name == "width_bucket") {
            std::vector<node> operands = listed(e.arguments);
            if (recipe(type_of(operands[0]), derived, name == "width_bucket").empty()) return;
            for (std::size_t i : {0u, 1u}) operands[i] = keyed(operands[i], derived, true);
            e.arguments = q_.add_list(operands);
        } else {
            write_comparison(e, derived);
        }
    }

    /// Changes the literal itself, because the query of a CALL returns it.
    void write_call_site(query::expression const& e, derived_collation const& derived) {
        if (derived.collation == nullptr || derived.how == derived_collation::strength::conflict) return;
        node const site =
            text_constant(pl::call_site::with_collation(literal_argument(q_.view(), e, 0).t, derived.collation->id));
        q_.expressions[q_.lists[e.arguments.first]] = q_.expressions[site];
    }

    /// Whether a column, a COLLATE or the type `name` says "C", where only ASCII has letter case and character classes.
    static bool is_ascii_only(derived_collation const& derived) {
        order const* const collation = derived.collation;
        return collation != nullptr && !collation->of_icu && (collation->locale == "C" || collation->locale == "POSIX");
    }

    /// Returns the locale whose rules of letter case apply; it is empty where those of Unicode do.
    std::string_view case_locale(derived_collation const& derived) const {
        order const* const collation = needed(derived, true);
        if (collation != nullptr && collation->of_icu)
            return collation->icu_locale().empty() ? "und" : collation->icu_locale();
        return is_ascii_only(derived) ? exec::ascii_locale : "";
    }

    node in_case(node text, std::string_view locale, bool to_upper) {
        if (is_array(type_of(text)))
            return call("phantom.lower_elements", {array_of(type_id::text)}, {text, text_constant(locale)});
        return call(function_id::case_in_locale, {type_id::text},
                    {text, text_constant(locale), constant(type_id::boolean, datum{std::int64_t{to_upper}})});
    }

    void write_case_change(query::expression& e, derived_collation const& derived) {
        std::string_view const locale = case_locale(derived);
        if (locale.empty()) return;
        node const text = q_.lists[e.arguments.first];
        node const changed = e.function == function_id::initcap
                                 ? call("phantom.title_case", {type_id::text}, {text, text_constant(locale)})
                                 : in_case(text, locale, e.function == function_id::upper);
        e = q_.expressions[changed];
    }

    /// ILIKE, and LIKE of `citext`, is LIKE over both sides in lower case.
    void write_ilike(query::expression& e, derived_collation const& derived) {
        std::string_view const locale = case_locale(derived);
        if (locale.empty()) return;
        replace_operands(e, [&](node operand) { return in_case(operand, locale, false); });
        e.function =
            signature_of(e.function).name.starts_with('!') ? function_id::text_not_like : function_id::text_like;
    }

    /// Makes a regular expression follow the collation "C". Its pattern is the second operand, or the column of a subquery.
    void write_ascii_regex(query::expression& e) {
        std::size_t ordinal = 0;
        replace_operands(e, [&](node operand) {
            type_id const type = type_of(operand);
            if (ordinal++ != 1 || !is_collatable(type)) return operand;
            type_id const text = is_array(type) ? array_of(type_id::text) : type_id::text;
            type_id const wanted = type_of_elements(type) == type_id::citext ? type : text;
            return call("phantom.ascii_pattern", {wanted}, {cast_to(wanted, operand)});
        });
    }

    /// Writes the functions and operators that search text.
    void write_search(query::expression& e, derived_collation const& derived) {
        std::string_view const name = signature_of(e.function).name;
        type_id const type = type_of(q_.lists[e.arguments.first]);
        bool const changes_elements = name == "array_remove" || name == "array_replace";
        if (changes_elements && !recipe(type, derived, false).empty()) refuse(std::string(name));
        if (!is_collatable(type)) return;
        bool const is_regex = is_regex_search(e.function);
        bool const is_citext_like = type == type_id::citext && name.ends_with("~~");
        refuse_search(is_citext_like ? "~~*" : name, is_regex, derived);
        if (name.ends_with("~~*") || is_citext_like) return write_ilike(e, derived);
        if (is_regex && is_ascii_only(derived)) write_ascii_regex(e);
    }

    void refuse_search(std::string_view name, bool is_regex, derived_collation const& derived) const {
        constexpr std::string_view searches[] = {"strpos",      "position", "replace",         "split_part",
                                                 "starts_with", "^@",       "string_to_array", "string_to_table"};
        if (derived.collation == nullptr || derived.collation->deterministic) return;
        if (name.find("~~") != name.npos) refuse(name.ends_with('*') ? "ILIKE" : "LIKE");
        if (name.starts_with("hashtext") || name.starts_with("hashbpchar")) refuse("hash functions");
        if (is_regex) refuse("regular expressions");
        if (std::ranges::count(searches, name) > 0) refuse("substring searches");
    }

    void write_comparison(query::expression& e, derived_collation const& derived) {
        constexpr function_id on_keys[] = {function_id::bytea_eq, function_id::bytea_ne, function_id::bytea_lt,
                                           function_id::bytea_le, function_id::bytea_gt, function_id::bytea_ge};
        std::string_view const name = signature_of(e.function).name;
        type_id const type = type_of(q_.lists[e.arguments.first]);
        bool const contains = is_array(type) && (name == "@>" || name == "<@" || name == "&&");
        auto const* const same = std::ranges::find(on_keys, name, [](function_id id) { return signature_of(id).name; });
        if (same == std::end(on_keys) && !contains) return write_search(e, derived);
        if (recipe(type, derived, !contains && name != "=" && name != "<>").empty()) return;
        replace_operands(e, [&](node operand) { return keyed(operand, derived, true); });
        if (!is_array(type)) e.function = *same;
    }

    /// Puts `replacement(operand)` in the place of each operand, also of the column of a subquery under ANY or ALL.
    void replace_operands(query::expression& e, auto const& replacement) {
        std::vector<node> operands = listed(e.arguments);
        for (node& operand : operands) operand = replacement(operand);
        e.arguments = q_.add_list(operands);
        if (e.kind != kind::quantified) return;
        node const key = replacement(column(result_source(q_, e.relation), 0));
        node const source = q_.add_source("", {query::column{{type_of(key)}}}, count(q_.relations));
        e.relation = q_.add(query::relation{.kind = query::relation_kind::project,
                                            .source = source,
                                            .left = e.relation,
                                            .expressions = q_.add_list({key})});
    }

    void write_nullif(query::expression& e, derived_collation const& derived) {
        if (recipe(e.type.id, derived, false).empty()) return;
        query::expression test = e;
        test.kind = kind::call;
        test.type = {type_id::boolean};
        write_comparison(test, derived);
        node const null = null_of(e.type);
        e.kind = kind::case_when;
        e.arguments = q_.add_list({q_.add(test), null, q_.lists[e.arguments.first]});
    }

    void write_distinct_aggregate(query::expression& e, derived_collation const& derived) {
        std::string_view const name = signature_of(e.aggregate).name;
        type_id const type = type_of(q_.lists[e.arguments.first]);
        if (!e.flag || recipe(type, derived, true).empty()) return;
        if (name == "count") e.arguments = keyed_for_equality(e.arguments);
        if (!name.ends_with("_agg")) return;
        if (!recipe(type, derived, false).empty()) refuse(std::string(name) + "(DISTINCT)");
        if (e.order.count == 0)
            e.order = q_.add_keys({query::sort_key{keyed(q_.lists[e.arguments.first], derived, true)}});
    }

    node with_key(node value, std::string_view key) {
        return call("phantom.with_key", {array_of(type_id::record)}, {value, text_constant(key)});
    }
    /// Returns the value, of `type`, that `with_key` or a sort key has kept.
    node without_key(node e, sql_type type) {
        if (type_of(e) == type_id::text) return call(function_id::sort_key_text, type, {e});
        return call("phantom.without_key", type, {e, null_of(type)});
    }

    /// Makes it choose among keys that keep their value. False where bytes will do.
    bool write_extreme(query::expression& e, derived_collation const& derived) {
        std::string const key = recipe(e.type.id, derived, true);
        if (key.empty()) return false;
        if (!is_collated_text(e.type.id) || is_array(e.type.id)) {
            e.type = {array_of(type_id::record)};
            replace_operands(e, [&](node operand) { return with_key(operand, key); });
            return true;
        }
        order const* const collation = needed(derived, true);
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
                if (is_array(e.type.id))
                    e.aggregate = name == "min" ? aggregate_id::min_array : aggregate_id::max_array;
                else e.aggregate = name == "min" ? aggregate_id::min_text : aggregate_id::max_text;
                number = q_.add(e);
                q_.columns[q_.sources[source].columns.first + ordinal].type = e.type;
                moved_[{source, ordinal}] = without_key(column(source, ordinal), type);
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
            sql_type const type = old[i].type;
            bool const is_record = type.id == type_id::record;  // which has no min
            columns.push_back(old[i]);
            if (is_record) columns.back().type = {array_of(type_id::record)};
            columns[i].type = {type_of(key)};
            q_.sources[r.source].columns = {count(q_.columns), count(columns)};
            for (query::column const& one : columns) q_.columns.push_back(one);
            aggregate_id const least = is_string(type.id) ? aggregate_id::min_text : aggregate_id::min_array;
            node const member = is_record ? with_key(values[i], exec::plain_key_recipe) : values[i];
            calls.push_back(q_.add(query::expression{.kind = kind::aggregate,
                                                     .type = columns.back().type,
                                                     .aggregate = least,
                                                     .arguments = q_.add_list({member})}));
            node const shown = column(r.source, count(columns) - 1);
            moved_[{r.source, i}] = is_record ? without_key(shown, type) : shown;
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

    name_space const& names_;
    bound_statement& statement_;
    query::query_builder& q_;
    order const& default_;
    collation_finder finder_;  ///< Only the constructor asks it, but its results point into it.
    std::vector<derived_collation> results_, operands_, columns_;  ///< by expression or column, as the binder left them
    std::map<std::pair<node, node>, node> moved_;                  ///< what is read in the place of (source, column)
};

/// Whether an expression has a collation that no column and no COLLATE gives it, or is ordered by a key recipe.
bool has_collated_expression(bound_statement const& statement, bind_context const& context) {
    auto const is_collated = [](declared_field const& field) {
        return !field.collation.is_default() || type_of_elements(field.type.id) == type_id::hstore;
    };
    std::int32_t plain_record_type = 0;  // the last that was looked at
    for (query::expression const& e : statement.query.expressions) {
        if (physical_of(e.type.id) != physical::text) continue;
        if (type_of_elements(e.type.id) == type_id::hstore) return true;
        if (holds_records(e.type.id) && std::exchange(plain_record_type, e.type.modifier) != e.type.modifier &&
            any_declared_field(*context.names.catalog, e.type, is_collated))
            return true;
        bool const is_declared = (e.kind == query::expression_kind::parameter && context.variables != nullptr) ||
                                 is_call_of(e, function_id::in_domain) || is_routine_call(e);
        if (is_declared && !declared_collation(context, statement.query.view(), e).is_default()) return true;
    }
    return std::ranges::any_of(statement.calls, [&](bound_call const& called) {
        if (!called.returns_row) return false;
        if (any_declared_field(*context.names.catalog, {type_id::record, static_cast<std::int32_t>(called.row_type)},
                               is_collated))
            return true;
        auto const routine = context.names.catalog->get<schema::routine_descriptor>(called.routine);
        return std::ranges::any_of(routine->parameters, [&](schema::routine_parameter const& parameter) {
            return !domain_collation(*context.names.catalog, parameter.declared.domain).is_default();
        });
    });
}

/// Whether the collation "C" of a `name` may reach a function that depends on letter case or character classes.
bool may_classify_names(bound_statement const& statement) {
    using kind = query::expression_kind;
    auto const is_name = [](query::expression const& e) { return e.type.id == type_id::name; };
    auto const classifies = [](query::expression const& e) {
        if (e.kind != kind::call && e.kind != kind::array_test && e.kind != kind::quantified) return false;
        return calls_routine(e.function) || is_case_change(e.function) || is_regex_search(e.function) ||
               signature_of(e.function).name.ends_with("~~*");
    };
    auto const& expressions = statement.query.expressions;
    return std::any_of(expressions.begin(), expressions.end(), is_name) &&
           std::any_of(expressions.begin(), expressions.end(), classifies);
}

}  // namespace

void apply_collations(bound_statement& statement, bind_context const& context,
                      std::span<schema::collation_descriptor const> written) {
    static schema::collation_descriptor const by_bytes;
    auto const database = context.names.catalog->database(context.names.database);
    auto const& of_database = database ? database->collation : by_bytes;
    bool const has_column = std::ranges::any_of(statement.tables, [](auto const& table) {
        return std::ranges::any_of(table->columns, [](auto const& column) { return !column.collation.is_default(); });
    });
    if (has_column || !written.empty() || !of_database.is_bytewise() || has_collated_expression(statement, context) ||
        may_classify_names(statement))
        collation_writer(statement, context, of_database, written).run();
}

}  // namespace phantomdb::sql
