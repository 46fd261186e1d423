/// @file Defines `settle_operators` of sql/bind/settled_text.hpp.
///
/// `OPERATOR(s.+)` binds as loosely as `||`, so arithmetic and comparisons need parentheses once they have a schema. Parse trees say where
/// an expression begins, but not where it ends: the end is where a piece of the text parses to the same tree.
#pragma once

#include <phantomdb/catalog/token_reader.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

namespace {

bool are_alike_but_for_places(boost::json::value const& a, boost::json::value const& b) {
    if (a.is_array() && b.is_array()) return std::ranges::equal(a.get_array(), b.get_array(), are_alike_but_for_places);
    if (!a.is_object() || !b.is_object()) return a == b;
    return std::ranges::equal(a.get_object(), b.get_object(), [](auto const& one, auto const& other) {
        return one.key() == other.key() &&
               (one.key() == "location" || are_alike_but_for_places(one.value(), other.value()));
    });
}

error unsettled_operator(std::string const& symbol) {
    return error(errc::feature_not_supported,
                 "a schema object cannot use the user-defined operator " + symbol + " without naming it")
        .with_hint("Write the operator itself in place of IN, BETWEEN, LIKE, IS DISTINCT FROM, NULLIF, CASE or USING.");
}

class operator_settler {
public:
    operator_settler(std::string_view text, text_edits& edits) : text_(text), edits_(edits) {
        token_reader reader(text);
        for (token t = reader.next(); !t.text.empty(); t = reader.next()) tokens_.push_back(t);
    }

    /// `fields`: of an A_Expr or a SubLink.
    void settle(boost::json::value const& fields, bound_operator const& used) {
        ast const e(&fields);
        std::size_t const first = token_at(used.location);
        if (tokens_[first].is_word("operator")) return edits_.insert(tokens_[first + 2].begin, used.missing_prefix);
        if (std::isalpha(static_cast<unsigned char>(tokens_[first].text[0]))) throw unsettled_operator(used.symbol);

        ast const left = e.has("testexpr") ? e["testexpr"] : e["lexpr"];
        std::string spelled = "OPERATOR(" + used.missing_prefix + used.symbol + ") ";
        std::size_t const from = left ? tokens_[first - 1].end() : tokens_[first].begin;
        if (left || (from > 0 && std::isalnum(static_cast<unsigned char>(text_[from - 1])))) spelled.insert(0, " ");
        if (has_own_precedence(used.symbol)) {
            auto const [begin, end] = extent_of(fields, first, used.symbol);
            edits_.enclose(begin, end);
            if (left && !is_single(left)) edits_.enclose(begin, from);
            if (e.text("kind") == "AEXPR_OP" && !is_single(e["rexpr"]))
                edits_.enclose(tokens_[first + used.symbol.size()].begin, end);
        }
        edits_.replace(from, tokens_[first + used.symbol.size()].begin - from, spelled);  // a token for each character
    }

private:
    static bool has_own_precedence(std::string_view symbol) {
        return symbol == "<=" || symbol == ">=" || symbol == "<>" ||
               (symbol.size() == 1 && symbol.find_first_of("+-*/%^<>=") == 0);
    }
    static bool is_single(ast operand) { return operand.is("ColumnRef") || operand.is("A_Const"); }

    std::size_t token_at(std::int64_t place) const {
        return static_cast<std::size_t>(
            std::ranges::lower_bound(tokens_, static_cast<std::size_t>(place), {}, &token::begin) - tokens_.begin());
    }

    /// The bytes of an expression whose operator begins with the token `middle`.
    std::pair<std::size_t, std::size_t> extent_of(boost::json::value const& fields, std::size_t middle,
                                                  std::string const& symbol) const {
        std::size_t first = middle, last = middle;
        walk(fields, [&](std::string_view field, boost::json::value const& place) {
            if (field != "location" || place.to_number<std::int64_t>() < 0) return;
            first = std::min(first, token_at(place.to_number<std::int64_t>()));
            last = std::max(last, token_at(place.to_number<std::int64_t>()));
        });
        int depth = 0, unopened = 0;  // (a) + b begins before its first part does
        for (std::size_t i = first; i < middle; ++i) {
            depth += tokens_[i].is('(') - tokens_[i].is(')');
            unopened = std::max(unopened, -depth);
        }
        std::size_t const begin = tokens_[first - static_cast<std::size_t>(unopened)].begin;

        constexpr std::size_t most_idle_words = 3;  // WITHOUT TIME ZONE changes no tree
        std::size_t found = 0;
        depth = 0;
        for (std::size_t i = middle; i < tokens_.size() && (found == 0 || i <= found + most_idle_words); ++i) {
            depth += tokens_[i].is('(') - tokens_[i].is(')');
            if (depth < 0 || tokens_[i].is(';')) break;
            if (depth == 0 && i >= last && parses_to(text_.substr(begin, tokens_[i].end() - begin), fields)) found = i;
        }
        if (found == 0) throw unsettled_operator(symbol);
        return {begin, tokens_[found].end()};
    }

    static bool parses_to(std::string_view piece, boost::json::value const& fields) {
        try {
            parsed_script const script = parse("SELECT (" + std::string(piece) + ")");
            ast const value = script.statements().front().node.list("targetList").front()["val"];
            return are_alike_but_for_places(*static_cast<boost::json::value const*>(value.identity()), fields);
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled) throw;
            return false;
        }
    }

    std::string_view text_;
    text_edits& edits_;
    std::vector<token> tokens_;
};

}  // namespace

void settle_operators(bound_statement const& bound, std::string_view text, text_edits& edits) {
    std::map<std::int64_t, bound_operator const*> by_place;
    for (bound_operator const& used : bound.operators) {
        if (used.is_implied) throw unsettled_operator(used.symbol);
        if (used.location >= 0 && !used.missing_prefix.empty()) by_place.emplace(used.location, &used);
    }
    if (by_place.empty()) return;
    operator_settler settler(text, edits);
    parsed_script const script = parse(std::string(text));
    for (statement const& one : script.statements()) {
        walk(one.node, [&](std::string_view kind, boost::json::value const& fields) {
            if (kind != "A_Expr" && kind != "SubLink") return;
            if (auto const used = by_place.extract(ast(&fields).location())) settler.settle(fields, *used.mapped());
        });
    }
}

}  // namespace phantomdb::sql
