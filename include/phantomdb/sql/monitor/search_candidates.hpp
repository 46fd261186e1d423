/// @file Defines `search_candidates`, the GIN and GiST indexes that might serve a scan. Private to the library.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/plan/search_steps.hpp>
#include <phantomdb/query/code_writer.hpp>
#include <phantomdb/sql/bind/immutability.hpp>
#include <phantomdb/sql/bind/implication.hpp>
#include <phantomdb/sql/monitor/index_trial.hpp>
#include <phantomdb/sql/monitor/key_text.hpp>
#include <phantomdb/sql/parse/parser.hpp>

namespace phantomdb::sql::monitor {

inline bool is_same_search_key(schema::index_key const& a, schema::index_key const& b) {
    return a.column == b.column && (a.column >= 0 || is_same_expression(a.code, b.code));
}

/// Proposes an index for each column or expression on which the query uses an operator of some class. It also proposes
/// one index for all keys of a method, which an OR of several keys needs. It borrows its arguments.
class search_candidates {
public:
    search_candidates(session_core& session, index_trial& trial, schema::table_descriptor const& table,
                      query::node source)
        : session_(session), trial_(trial), table_(table), source_(source) {}

    /// Returns the narrow indexes first.
    std::vector<schema::index_descriptor> list() && {
        constexpr std::size_t max_keys = 8;
        for (std::size_t i = 0; i < trial_.view().expressions.size() && indexes_.size() < max_keys; ++i) {
            session_.cancel.check();
            query::expression const e = trial_.view().expressions[i];
            bool const is_call = e.kind == query::expression_kind::call && e.arguments.count == 2;
            if (!is_call && e.kind != query::expression_kind::array_test) continue;
            auto const arguments = trial_.view().list(e.arguments);
            add({plan::search_operator(e.function, false), arguments[0], arguments[1], !is_call});
            if (is_call) add({plan::search_operator(e.function, true), arguments[1], arguments[0], false});
        }
        for (char const* const method : {"gin", "gist"}) {
            schema::index_descriptor wide;
            wide.search_method = method;
            for (schema::index_descriptor const& index : indexes_) {
                if (index.search_method == method) wide.keys.push_back(index.keys[0]);
            }
            if (wide.keys.size() > 1) indexes_.push_back(std::move(wide));
        }
        return std::move(indexes_);
    }

private:
    struct predicate {
        std::string_view name;
        query::node key, operand;
        bool is_any;  ///< The operand is an array of alternatives.
    };

    static bool is_listed(std::string_view name, std::string_view names) {
        return (" " + std::string(names) + " ").find(" " + std::string(name) + " ") != std::string::npos;
    }
    type_id type_of(query::node expression) const { return trial_.view().expressions[expression].type.id; }

    void add(predicate test) {
        constexpr std::string_view classes[][2] = {
            {"gin", ""}, {"gist", ""}, {"gist", "inet_ops"}, {"gin", "gin_trgm_ops"}};
        if (is_listed(test.name, "= < <= > >=")) return;  // A B-tree is better for these.
        if (plan::uses(trial_.view(), test.operand).touches(plan::source_set(source_))) return;
        if (query::node const bare = plan::without_relabels(trial_.view(), test.key); type_of(bare) != type_id::name)
            test.key = bare;
        for (auto const& choice : classes) {
            auto const* const keys = search::find_key_class(choice[0], choice[1], type_of(test.key));
            if (!serves(keys, test)) continue;
            auto key = key_of(test.key);
            auto const has_key = [&](schema::index_descriptor const& index) { return covers(index, *key, test); };
            if (!key || std::ranges::any_of(table_.indexes, has_key) || std::ranges::any_of(indexes_, has_key)) return;
            if (!narrows(*keys, test)) continue;
            key->operator_class = choice[1];
            indexes_.emplace_back().search_method = choice[0];
            indexes_.back().keys.push_back(*std::move(key));
            return;
        }
    }

    bool serves(search::key_class const* keys, predicate const& test) const {
        // An array of ltree has operators of the same names that take one path.
        return keys != nullptr && is_listed(test.name, keys->operators) &&
               (keys->name != "array_ops" || is_array(type_of(test.operand)));
    }

    /// An index that needs REINDEX counts too. Older versions stored no code for a key with `to_tsvector`.
    bool covers(schema::index_descriptor const& index, schema::index_key const& key, predicate const& test) const {
        return index.predicate.empty() && std::ranges::any_of(index.keys, [&](schema::index_key const& other) {
                   bool const is_unbound = other.column < 0 && other.code.empty();
                   return (is_unbound ? key.column < 0 && type_of(test.key) == type_id::tsvector
                                      : is_same_search_key(other, key)) &&
                          serves(search::find_key_class(index.method_name(), other.operator_class, type_of(test.key)),
                                 test);
               });
    }

    /// Returns false if the operand is known to yield no keys, as a pattern without a trigram does.
    bool narrows(search::key_class const& keys, predicate const& test) const {
        if (test.is_any || test.name.starts_with("<->")) return true;
        std::optional<value> const operand = trial_.constant(test.operand);
        if (!operand || operand->get().null) return true;
        arena memory;
        exec::call_context context = session_.call(memory);
        return holds_without_error([&] {
            return keys.query_of({test.name, type_of(test.key), type_of(test.operand), operand->get().value, context})
                       .what != search::key_query::kind::everything;
        });
    }

    std::optional<schema::index_key> key_of(query::node expression) {
        constexpr std::size_t max_parts = 100;
        schema::index_key key;
        key.column = static_cast<std::int16_t>(plan::key_column(trial_.view(), expression, source_, nullptr));
        if (key.column >= 0 && trial_.view().expressions[expression].kind == query::expression_kind::column) return key;
        key.column = -1;
        if (code_over_source(trial_.view(), expression, source_).parts.size() > max_parts) return std::nullopt;
        trial_.restore_literals(expression);
        key.code = code_over_source(trial_.view(), expression, source_);
        bool const is_valid =
            is_immutable(trial_.view(), expression) && holds_without_error([&] {
                key.expression = key_text(session_.names(), table_, key.code).write();
                return !key.expression.empty() && is_same_expression(code_of(key.expression), key.code);
            });
        return is_valid ? std::optional(std::move(key)) : std::nullopt;
    }

    /// Binds a key as CREATE INDEX does.
    schema::expression_code code_of(std::string const& expression) const {
        bind_context context = session_.binding();
        context.names.role = 0;
        context.is_definition = true;
        parsed_script const script = parse("SELECT " + expression + " FROM ONLY " + quote_name(table_.schema_name) +
                                           "." + quote_name(table_.name));
        bound_statement const statement = sql::bind(script.statements().front().node, {}, context);
        query::query_view const q = statement.query.view();
        query::relation const& root = q.relations[q.root];
        return code_over_source(q, q.list(root.expressions)[0], q.relations[root.left].source);
    }

    /// One statement's bad operand must not make the whole view fail.
    static bool holds_without_error(function_ref<bool()> test) {
        try {
            return test();
        } catch (error const& failure) {
            if (failure.code.view().starts_with("57")) throw;  // The statement was cancelled, or the server stops.
            return false;
        }
    }

    session_core& session_;
    index_trial& trial_;
    schema::table_descriptor const& table_;
    query::node source_;
    std::vector<schema::index_descriptor> indexes_;
};

}  // namespace phantomdb::sql::monitor
