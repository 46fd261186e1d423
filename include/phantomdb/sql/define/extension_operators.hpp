/// @file Defines how shown definitions name the operators and overloads of extensions. Private to the library.
///
/// A dump is loaded with an empty search path. PostgreSQL would not find `->` of hstore there, and would take `=` of text for that of citext.
#pragma once

#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <cctype>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql {

/// `schema.` where the signature is that of an extension outside of the search path; else empty.
inline std::string overload_prefix(name_space const& names, function_signature const& called) {
    for (std::size_t i = 0; i < called.argument_count; ++i) {
        if (is_extension_type(called.arguments[i])) return extension_type_prefix(names, called.arguments[i]);
    }
    if (called.name == "<~>" || called.name == "<%>") return extension_prefix(names, "vector");
    bool const is_similarity =
        called.is_operator() && called.arguments[0] == type_id::text &&
        (called.name.find('%') != called.name.npos || called.name.find("<->") != called.name.npos);
    return is_similarity ? extension_prefix(names, "similarity") : "";
}

/// The same for two texts whose operators group alike.
inline std::string grouping_of_operators(std::string const& statement) {
    std::string outline;
    parsed_script const script = parse(statement);
    walk(script.statements().front().node, [&](std::string_view field, boost::json::value const&) {
        if (field == "lexpr" || field == "rexpr" || field == "arg" || field == "testexpr") outline += field;
    });
    return outline;
}

/// `text` with `OPERATOR(schema.=)` and `schema.max(…)`; `before` and `behind` make a query of it. An operator stays as it is where the
/// precedence of OPERATOR would change the meaning. Parses once for each operator that it changes; throws what the binder throws.
inline std::string with_operator_schemas(bind_context const& context, std::string const& before,
                                         std::string const& text, std::string const& behind) {
    auto const is_hidden = [&](std::string_view member) { return !extension_prefix(context.names, member).empty(); };
    if (!is_hidden("citext") && !is_hidden("hstore") && !is_hidden("ltree") && !is_hidden("similarity") &&
        !is_hidden("vector"))
        return text;
    std::string const whole = before + text + behind, outline = grouping_of_operators(whole);
    parsed_script const script = parse(whole);
    bound_statement const bound = sql::bind(script.statements().front().node, script.text(), context);
    std::map<std::int64_t, std::string> prefixes;  // by location
    for (query::expression const& e : bound.query.expressions) {
        bool const is_aggregate = e.kind == query::expression_kind::aggregate;
        bool const is_test = e.kind == query::expression_kind::array_test || e.kind == query::expression_kind::in_list;
        if (!is_aggregate && !is_test && e.kind != query::expression_kind::call) continue;
        std::string prefix =
            overload_prefix(context.names, is_aggregate ? signature_of(e.aggregate) : signature_of(e.function));
        if (e.position > 0 && !prefix.empty()) prefixes.emplace(e.position - 1, std::move(prefix));
    }
    text_edits edits;
    walk(script.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "A_Expr" && kind != "FuncCall") return;
        ast const e(&fields);
        auto const prefix = prefixes.find(e.location());
        auto const parts = e.names(kind == "FuncCall" ? "funcname" : "name");
        if (prefix == prefixes.end() || parts.size() != 1) return;
        auto const at = static_cast<std::size_t>(e.location());
        if (kind == "FuncCall") return edits.insert(at, prefix->second);
        std::size_t length = parts[0].size();
        token_reader reader(whole, at);
        if (e.text("kind").ends_with("LIKE")) {
            if (e["rexpr"].is("FuncCall") && e["rexpr"].location() == e.location()) return;  // with ESCAPE
            if (parts[0].starts_with('!')) reader.next();
            length = reader.next().end() - at;
        } else if (!e.text("kind").starts_with("AEXPR_OP") || std::isalpha(static_cast<unsigned char>(whole[at])))
            return;
        text_edits trial = edits;
        bool const is_apart = whole[at - 1] == ' ' || whole[at - 1] == '(';
        trial.replace(at, length,
                      (is_apart ? "OPERATOR(" : " OPERATOR(") + prefix->second + std::string(parts[0]) + ")");
        if (grouping_of_operators(trial.apply(whole, 0, whole.size())) == outline) edits = std::move(trial);
    });
    return edits.apply(whole, before.size(), before.size() + text.size());
}

}  // namespace phantomdb::sql
