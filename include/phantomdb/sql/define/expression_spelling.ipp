/// @file Defines `spelled_expressions` of sql/define/definition_text.hpp.
///
/// 1. The parse tree is written bottom up. The bound form will not do: it has folded constants, and lost what was a keyword.
/// 2. The signature that an operator or call resolves to says which casts to show on its arguments.
/// 3. The binder says what type each written part has, and so also proves that it can be read again.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/define/expression_uses.hpp>
#include <phantomdb/sql/define/extension_operators.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <memory>

namespace phantomdb::sql {

namespace {

class expression_speller {
public:
    expression_speller(session_context const& session, std::string_view text, expression_row row, bool pretty)
        : context_(session.binding()), text_(text), row_(row), pretty_(pretty) {
        context_.names.role = 0;
        context_.names.warn = nullptr;
        if (row.table) from_ = " FROM ONLY " + quote_name(row.table->schema_name) + "." + quote_name(row.table->name);
        if (row.domain) from_ = " FROM (SELECT NULL::" + type_name(row.domain->domain->value.type) + ") d (value)";
    }

    /// Throws `error` where it has no spelling.
    std::string run(ast_list targets) {
        if (targets.empty()) give_up();
        std::vector<piece> pieces;
        for (ast one : targets) {
            if (one.has("name")) give_up();
            pieces.push_back(typed(spell(one["val"]).text));
        }
        return without_visible_schemas(with_operator_schemas(context_, "SELECT ", listed(pieces), from_));
    }

private:
    /// What decides about parentheses in the pretty form; of the arithmetic and the logical ones, the earlier binds tighter.
    enum class shape { atom, product, sum, operation, quantified, conjunction, disjunction };
    struct piece {
        std::string text;
        sql_type type{};
        shape form = shape::atom;
        bool is_domain = false;
        std::optional<std::string> characters{};    ///< of a constant in quotes that has no type yet
        std::shared_ptr<piece const> uncollated{};  ///< of COLLATE: what it applies to
        std::string collation{};
    };
    static constexpr int most_depth = 64;

    [[noreturn]] static void give_up() { throw error(errc::feature_not_supported, "the expression has no spelling"); }

    piece spell(ast e) {
        check_cancelled();
        if (++depth_ > most_depth) give_up();
        piece result = spell_by_kind(e);
        --depth_;
        if (result.text.size() > 32 * text_.size()) give_up();  // each nested BETWEEN doubles the text
        return result;
    }
    std::vector<piece> spell_all(ast_list items) {
        std::vector<piece> pieces;
        for (ast item : items) pieces.push_back(spell(item));
        return pieces;
    }

    piece spell_by_kind(ast e) {
        if (e.is("A_Const")) return written_constant(e);
        if (e.is("ColumnRef")) return column(e);
        if (e.is("TypeCast")) return written_cast(e);
        if (e.is("A_Expr")) return written_operator(e);
        if (e.is("FuncCall")) return call(e);
        if (e.is("A_Indirection")) return selection(e);
        if (e.is("CollateClause")) return written_collation(e);
        if (e.is("CaseExpr")) return cases(e);
        if (e.is("CoalesceExpr")) return unified("COALESCE(", spell_all(e.list("args")), ")");
        if (e.is("MinMaxExpr"))
            return unified(e.text("op") == "IS_LEAST" ? "LEAST(" : "GREATEST(", spell_all(e.list("args")), ")");
        if (e.is("A_ArrayExpr")) return unified("ARRAY[", spell_all(e.list("elements")), "]");
        if (e.is("NullTest") || e.is("BooleanTest")) {
            std::string words(e.text(e.is("NullTest") ? "nulltesttype" : "booltesttype"));
            std::ranges::replace(words, '_', ' ');
            return condition(operand(spell(e["arg"])) + " " + words, shape::operation);
        }
        if (e.is("BoolExpr")) {
            auto const pieces = spell_all(e.list("args"));
            if (e.text("boolop") != "NOT_EXPR") return joined(pieces, e.text("boolop") == "AND_EXPR");
            return condition("NOT " + operand(pieces[0], pieces[0].form <= shape::operation), shape::conjunction);
        }
        if (e.is("SQLValueFunction")) {
            std::string word(e.text("op").substr(std::string_view("SVFOP_").size()));
            if (word.ends_with("_N")) word.replace(word.size() - 2, 2, "(" + std::to_string(e.number("typmod")) + ")");
            return typed(word);
        }
        give_up();
    }

    // ---- parentheses and types ----

    std::string enclosed(std::string const& text) const { return pretty_ ? text : "(" + text + ")"; }
    std::string operand(piece const& one, bool binds_tighter = false) const {
        return pretty_ && one.form != shape::atom && !binds_tighter ? "(" + one.text + ")" : one.text;
    }
    piece condition(std::string const& text, shape form) const { return {enclosed(text), {type_id::boolean}, form}; }
    static std::string listed(std::vector<piece> const& pieces) {
        std::string list;
        for (piece const& one : pieces) list += (list.empty() ? "" : ", ") + one.text;
        return list;
    }

    piece typed(std::string const& text, shape form = shape::atom) const {
        parsed_script const script = parse("SELECT " + text + from_);
        return {text, sql::bind(script.statements().front().node, script.text(), context_).columns.at(0).type, form};
    }
    std::string type_name(sql_type type) const {
        std::string_view const element = facts(is_array(type.id) ? element_of(type.id) : type.id).pg_name;
        // Without quotes it would be bit(1).
        if (element == "bit" && type.modifier < 0) return is_array(type.id) ? "\"bit\"[]" : "\"bit\"";
        return extension_prefix(context_.names, element) + format_type(context_.names, type);
    }
    static sql_type without_size(sql_type type) {
        return oid_of(type) < schema::first_user_id ? sql_type{type.id} : type;
    }

    piece constant(std::string const& characters, sql_type type) const {
        arena memory;
        sql_type const read_as = type.id == type_id::interval ? type : without_size(type);
        std::string const text =
            to_text(read_as, parse_text(read_as, characters, memory, *context_.formats), *context_.formats);
        if (type.id == type_id::boolean) return {text == "t" ? "true" : "false", type};
        bool const is_number =
            !text.empty() && text[0] >= '0' && text[0] <= '9' &&
            (type.id == type_id::int4 || (type.id == type_id::numeric && text.find('.') != text.npos));
        if (is_number && type.modifier < 0) return {text, type};
        std::string quoted = "'";
        for (char const c : text) quoted.append(c == '\'' ? 2 : 1, c);
        return {(is_number ? text : quoted + "'") + "::" + type_name(type), type};
    }

    piece cast_to(piece const& one, sql_type type) const {
        if (one.uncollated) {
            if (is_collatable(type.id)) return collated(cast_to(*one.uncollated, type), one.collation);
            return cast_to(*one.uncollated, type);
        }
        if (one.characters) return constant(*one.characters, type);
        if (one.text == "NULL") return {"NULL::" + type_name(type), type};
        if (!one.is_domain && (one.type == type || without_size(one.type) == type)) return one;
        return {enclosed(operand(one)) + "::" + type_name(type), type};
    }

    /// Shows the casts that a built-in function or operator makes of its arguments.
    void fit(std::string_view name, std::vector<piece>& pieces, bool is_operator) const {
        std::vector<type_id> types;
        for (piece const& one : pieces) types.push_back(one.type.id);
        auto const found = query::resolve_in_sql<function_id>(name, types, is_operator);
        if (!found || std::ranges::any_of(types, holds_records)) return;
        // PostgreSQL has operators for each pair of these.
        auto const are_kin = [](type_id a, type_id b) {
            return (is_integer(a) && is_integer(b)) || (a == type_id::float4 && b == type_id::float8);
        };
        for (std::size_t i = 0; i < pieces.size(); ++i) {
            type_id const wanted = signature_of(found.id).argument(i);
            if (is_polymorphic(wanted) || is_catalog_type(wanted)) {
                bool const is_like_other =
                    is_operator && pieces.size() == 2 && signature_of(found.id).argument(1 - i) == wanted;
                if (is_like_other && types[i] == type_id::unknown)
                    pieces[i] = cast_to(pieces[i], without_size(pieces[1 - i].type));
                continue;
            }
            bool const are_times =
                pieces.size() == 2 && facts(types[0]).category == 'D' && facts(types[1]).category == 'D' && name != "-";
            bool const compares_name =
                types[i] == type_id::name && wanted == type_id::text && name.find_first_not_of("<=>") == name.npos;
            bool const stays =
                is_operator && (are_times || compares_name || (name != "%" && are_kin(types[i], wanted)));
            pieces[i] = cast_to(pieces[i], {stays ? types[i] : wanted});
        }
    }

    sql_type unify(std::vector<piece>& pieces) const {
        sql_type const common = without_size(typed("COALESCE(" + listed(pieces) + ")").type);
        for (piece& one : pieces) one = cast_to(one, common);
        return common;
    }
    piece unified(std::string const& before, std::vector<piece> pieces, std::string const& behind) const {
        unify(pieces);
        return typed(before + listed(pieces) + behind);
    }

    // ---- kinds of nodes ----

    piece written_constant(ast e) const {
        if (e.flag("isnull")) return {"NULL"};
        if (e.has("boolval")) return constant(e["boolval"].flag("boolval") ? "t" : "f", {type_id::boolean});
        if (e.has("ival")) return constant(std::to_string(integer_constant(e, text_)), {type_id::int4});
        if (e.has("fval")) {
            piece const number = typed(std::string(e["fval"].text("fval")));
            // Whether digits are lost depends on what the number is cast to.
            if (number.text.size() > 30 || number.text.find_first_of("eE") != std::string::npos) give_up();
            return constant(number.text, without_size(number.type));
        }
        if (!e.has("sval")) give_up();
        std::string const characters(e["sval"].text("sval"));
        return {quote_text(characters), {}, shape::atom, false, characters};
    }

    piece column(ast e) const {
        if (row_.domain) return {"VALUE", row_.domain->domain->value.type, shape::atom, row_.domain->domain->over != 0};
        int const ordinal = row_.table ? row_.table->find_column(e.names("fields").back()) : -1;
        if (ordinal < 0) give_up();
        auto const& stored = row_.table->columns[static_cast<std::size_t>(ordinal)];
        return {quote_name(stored.name), stored.type, shape::atom, stored.domain != 0};
    }

    /// Subscripts and fields.
    piece selection(ast e) {
        ast_list const steps = e.list("indirection");
        piece const whole = spell(e["arg"]);
        bool const is_bare = e["arg"].is(steps[0].is("String") ? "A_Indirection" : "ColumnRef");
        std::string text = is_bare ? whole.text : "(" + whole.text + ")";
        auto const subscript = [&](ast written) -> std::string {
            if (!written) return {};
            piece const one = spell(written);
            if (!one.characters) return one.text;
            if (!is_array(whole.type.id) && whole.type.id != type_id::jsonb) give_up();
            return cast_to(one, {is_array(whole.type.id) ? type_id::int4 : type_id::text}).text;
        };
        for (ast step : steps) {
            if (step.is("A_Star")) give_up();
            if (step.is("String")) text += "." + quote_name(step.text("sval"));
            else
                text +=
                    "[" + (step.flag("is_slice") ? subscript(step["lidx"]) + ":" : "") + subscript(step["uidx"]) + "]";
        }
        return typed(text);
    }

    piece collated(piece const& one, std::string const& name) const {
        return {enclosed(operand(one) + " COLLATE " + name), one.type, shape::operation, false, {},
                std::make_shared<piece const>(one),          name};
    }
    piece written_collation(ast e) {
        name_space const& names = context_.names;
        auto const is_visible = [&](schema::object_id home) { return std::ranges::count(names.search_path, home) > 0; };
        auto const collation = collation_named(names, e.list("collname"), 0, true);
        return collated(spell(e["arg"]), collation_text(*names.catalog, collation, is_visible));
    }

    piece written_cast(ast e) {
        ast const written = e["typeName"], inner = e["arg"];
        sql_type const type = type_of(written, text_, &context_.names);
        auto const parts = written.names("names");
        auto const made = find_made_type(context_.names, parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
        if (made && made->domain) {
            if (written.has("arrayBounds") || inner.is("A_ArrayExpr")) give_up();
            piece one = spell(inner);
            if (one.type.id == type_id::unknown) one = cast_to(one, without_size(type));
            return {enclosed(operand(one)) + "::" + shown_name(context_.names, *made), type, shape::atom, true};
        }
        if (!inner.is("A_ArrayExpr") || !is_array(type.id)) return cast_to(spell(inner), type);
        auto elements = spell_all(inner.list("elements"));
        for (piece& one : elements)
            one = cast_to(one, {is_array(one.type.id) ? type.id : element_of(type.id), type.modifier});
        return {"ARRAY[" + listed(elements) + "]" + (elements.empty() ? "::" + type_name(type) : ""), type};
    }

    piece joined(std::vector<piece> const& pieces, bool all) const {
        shape const form = all ? shape::conjunction : shape::disjunction;
        std::string text;
        for (piece const& one : pieces) {
            if (!text.empty()) text += all ? " AND " : " OR ";
            text += operand(one, one.form <= form && one.form != shape::quantified);
        }
        return condition(text, form);
    }

    piece operation(std::string const& symbol, std::vector<piece> sides) const {
        fit(symbol, sides, true);
        if (sides.size() == 1) return typed(enclosed(symbol + " " + operand(sides[0])), shape::operation);
        shape const form = symbol == "+" || symbol == "-"                    ? shape::sum
                           : symbol == "*" || symbol == "/" || symbol == "%" ? shape::product
                                                                             : shape::operation;
        bool const is_arithmetic = form != shape::operation;
        return typed(enclosed(operand(sides[0], is_arithmetic && sides[0].form <= form) + " " + symbol + " " +
                              operand(sides[1], is_arithmetic && sides[1].form < form)),
                     form);
    }

    piece quantified(std::string const& symbol, piece const& left, piece const& array, bool all) const {
        std::vector<piece> sides{left, {"NULL"}};
        if (is_array(array.type.id)) sides[1].type = {element_of(array.type.id), array.type.modifier};
        fit(symbol, sides, true);
        sql_type const element = without_size(sides[1].type);
        if (element.id == type_id::unknown || is_array(element.id)) give_up();
        return condition(operand(sides[0]) + " " + symbol + (all ? " ALL (" : " ANY (") +
                             operand(cast_to(array, {array_of(element.id), element.modifier})) + ")",
                         shape::quantified);
    }

    piece in_list(std::string const& symbol, piece const& left, ast_list items) {
        std::vector<piece> pieces = spell_all(items);
        bool const is_negated = symbol != "=";
        if (pieces.size() == 1 || is_array(left.type.id) ||
            std::ranges::any_of(items, [](ast one) { return one.is("ColumnRef"); })) {
            for (piece& one : pieces) one = operation(symbol, {left, one});
            return pieces.size() == 1 ? pieces[0] : joined(pieces, is_negated);
        }
        pieces.insert(pieces.begin(), left);
        unify(pieces);
        pieces.erase(pieces.begin());
        return quantified(symbol, left, typed("ARRAY[" + listed(pieces) + "]"), is_negated);
    }

    /// An operator of the catalog. It keeps its schema until all is spelled: the binder finds it by that alone.
    piece qualified_operation(ast e) {
        if (e.text("kind") != "AEXPR_OP") give_up();
        auto const parts = e.names("name");
        std::vector<piece> sides;
        if (e.has("lexpr")) sides.push_back(spell(e["lexpr"]));
        sides.push_back(spell(e["rexpr"]));
        auto const text = [&] {
            return enclosed((sides.size() == 2 ? operand(sides[0]) + " " : "") + "OPERATOR(" +
                            quote_name(parts[parts.size() - 2]) + "." + std::string(parts.back()) + ") " +
                            operand(sides.back()));
        };
        parsed_script const script = parse("SELECT " + text() + from_);
        ast const select = script.statements().front().node;
        auto const used = sql::bind(select, script.text(), context_).operators;
        if (used.empty() || used.back().location != select.list("targetList").front()["val"].location()) give_up();
        auto const entry = context_.names.catalog->get<schema::operator_descriptor>(used.back().id);
        for (std::size_t i = 0; i < sides.size(); ++i) {
            if (!entry->operands[i].is_generic() && !entry->operands[i].is_row() && entry->operands[i].domain == 0)
                sides[i] = cast_to(sides[i], entry->operands[i].type);
        }
        return typed(text(), shape::operation);
    }

    /// Drops `OPERATOR(schema.` where the search path finds that very operator. Its operands are in parentheses already.
    std::string without_visible_schemas(std::string const& text) const {
        auto const written = qualified_operators(text);
        if (written.empty()) return text;
        std::string const before = "SELECT ";
        parsed_script const script = parse(before + text + from_);
        auto const used = sql::bind(script.statements().front().node, script.text(), context_).operators;
        text_edits edits;
        for (qualified_operator const& one : written) {
            auto const found = std::ranges::find(used, static_cast<std::int64_t>(before.size() + one.begin),
                                                 &bound_operator::location);
            if (found != used.end() &&
                is_operator_visible(context_.names,
                                    *context_.names.catalog->get<schema::operator_descriptor>(found->id)))
                edits.replace(one.begin, one.end - one.begin, found->symbol);
        }
        return edits.apply(text, 0, text.size());
    }

    piece written_operator(ast e) {
        std::string_view const kind = e.text("kind");
        if (e.names("name").size() > 1) return qualified_operation(e);
        std::string const symbol(e.names("name").back());
        if (!e.has("lexpr")) return operation(symbol, {spell(e["rexpr"])});
        piece const left = spell(e["lexpr"]);
        if (kind == "AEXPR_IN") return in_list(symbol, left, e["rexpr"].list("items"));
        if (kind == "AEXPR_BETWEEN" || kind == "AEXPR_NOT_BETWEEN") {
            bool const inside = kind == "AEXPR_BETWEEN";
            auto const ends = spell_all(e["rexpr"].list("items"));
            return joined(
                {operation(inside ? ">=" : "<", {left, ends[0]}), operation(inside ? "<=" : ">", {left, ends[1]})},
                inside);
        }
        std::vector<piece> sides{left, spell(e["rexpr"])};
        if (kind == "AEXPR_OP" || kind == "AEXPR_LIKE" || kind == "AEXPR_ILIKE" || kind == "AEXPR_SIMILAR")
            return operation(symbol, std::move(sides));
        if (kind == "AEXPR_OP_ANY" || kind == "AEXPR_OP_ALL")
            return quantified(symbol, left, sides[1], kind == "AEXPR_OP_ALL");
        fit("=", sides, true);
        if (kind == "AEXPR_NULLIF") return typed("NULLIF(" + listed(sides) + ")");
        if (!kind.ends_with("DISTINCT")) give_up();
        piece const distinct =
            condition(operand(sides[0]) + " IS DISTINCT FROM " + operand(sides[1]), shape::operation);
        return kind == "AEXPR_DISTINCT" ? distinct : condition("NOT " + distinct.text, shape::conjunction);
    }

    /// The calls that SQL writes with keywords.
    piece keyword_call(std::string_view name, std::vector<piece> const& pieces, ast e) const {
        if (name == "timezone") return typed("(" + operand(pieces.at(1)) + " AT TIME ZONE " + operand(pieces[0]) + ")");
        if (name == "position") return typed("POSITION((" + pieces.at(1).text + ") IN (" + pieces[0].text + "))");
        if (name == "extract")
            return typed("EXTRACT(" + std::string(e.list("args")[0]["sval"].text("sval")) + " FROM " +
                         pieces.at(1).text + ")");
        if (name == "substring") {
            return typed("SUBSTRING(" + pieces.at(0).text + " FROM " + pieces.at(1).text +
                         (pieces.size() > 2 ? " FOR " + pieces[2].text : "") + ")");
        }
        if (!name.ends_with("trim") || pieces.size() > 2) give_up();
        std::string const side = name == "btrim" ? "BOTH" : name == "ltrim" ? "LEADING" : "TRAILING";
        return typed("TRIM(" + side + (pieces.size() > 1 ? " " + pieces[1].text : "") + " FROM " + pieces[0].text +
                     ")");
    }

    piece call(ast e) {
        if (e.flag("func_variadic") || e.flag("agg_star") || e.has("over")) give_up();
        auto const parts = e.names("funcname");
        std::string_view const name = parts.back(), home = parts.size() > 1 ? parts[parts.size() - 2] : "pg_catalog";
        auto pieces = spell_all(e.list("args"));
        std::string prefix = extension_prefix(context_.names, name);
        std::string const whole = quote_name(home) + "." + quote_name(name) + "()";
        if (home == "pg_catalog" ||
            (is_of_extension(name) && uses_of_expression(context_.names, whole).objects.empty())) {
            // These take text or oid here, where PostgreSQL takes regclass.
            bool const counts = name == "nextval" || name == "currval" || name == "setval";
            if (!counts) fit(name, pieces, false);
        } else {
            auto const* const place = context_.names.catalog->find_schema(context_.names.database, home);
            bool const is_visible = place && std::ranges::count(context_.names.search_path, place->id) > 0 &&
                                    std::ranges::count(function_table, name, &function_signature::name) == 0;
            prefix = is_visible ? "" : quote_name(home) + ".";
        }
        if (e.text("funcformat") == "COERCE_SQL_SYNTAX") return keyword_call(name, pieces, e);
        return typed(prefix + quote_name(name) + "(" + listed(pieces) + ")");
    }

    piece cases(ast e) {
        std::optional<piece> subject;
        if (e.has("arg")) subject = spell(e["arg"]);
        std::vector<piece> results{e.has("defresult") ? spell(e["defresult"]) : piece{"NULL"}};
        for (ast branch : e.list("args")) results.push_back(spell(branch["result"]));
        sql_type const type = unify(results);
        std::string text = "\nCASE" + (subject ? " " + subject->text : "");
        for (std::size_t i = 1; i < results.size(); ++i) {
            std::vector<piece> sides{subject.value_or(piece{"NULL"}), spell(e.list("args")[i - 1]["expr"])};
            if (subject && sides[1].characters) fit("=", sides, true);
            text += "\n    WHEN " + sides[1].text + " THEN " + results[i].text;
        }
        return {text + "\n    ELSE " + results[0].text + "\nEND", type};
    }

    bind_context context_;
    std::string_view text_;
    expression_row row_;
    bool pretty_;
    std::string from_;
    int depth_ = 0;
};

}  // namespace

std::optional<std::string> spelled_expressions(session_context const& session, std::string const& text,
                                               expression_row row, bool pretty) {
    try {
        parsed_script const script = parse("SELECT " + text);
        return expression_speller(session, script.text(), row, pretty)
            .run(script.statements().front().node.list("targetList"));
    } catch (error const& wrong) {
        if (wrong.code == errc::query_canceled) throw;
        return std::nullopt;
    }
}

}  // namespace phantomdb::sql
