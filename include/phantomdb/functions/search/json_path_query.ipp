/// @file Defines which keys a document needs for a SQL/JSON path to return an item, or to be true.
///
/// The analysis follows member names and ignores array accessors, so it holds in lax and in strict mode. After a
/// wildcard or a method, the position is unknown. Negations require nothing.
#pragma once

#include <phantomdb/functions/search/document_position.hpp>
#include <phantomdb/functions/search/query_parts.hpp>

#include <optional>

namespace phantomdb::search {

namespace {

class json_path_analysis {
public:
    using node = packed::path_node;
    using kind = packed::path_kind;
    using place = std::optional<document_position>;

    json_path_analysis(document_format format, bool only_equalities)
        : root_(format), only_equalities_(only_equalities) {}

    /// `current` is the position of `@`.
    key_query has_items(node const& path, place const& current, int depth) const {
        std::vector<key_query> parts;
        place const end = follow(path, current, depth, parts);
        key_query filters = conjunction(std::move(parts));
        if (filters.what == key_query::kind::everything && end && !only_equalities_) return documents_reaching(*end);
        return filters;
    }

    key_query is_true(node const& test, place const& current, int depth) const {
        constexpr int max_depth = 12;
        check_cancelled();
        if (depth > max_depth) return key_query::everything();
        if (!test.is_predicate()) return has_items(test, current, depth);
        switch (test.kind) {
            case kind::logic: return logic(test, current, depth);
            case kind::comparison: return comparison(test, current, depth);
            case kind::exists:
            case kind::like_regex: return has_items(test.operands[0], current, depth);
            default: return key_query::everything();
        }
    }

private:
    /// Returns the position of the path's items, and adds the queries of its filters.
    place follow(node const& path, place const& current, int depth, std::vector<key_query>& filters) const {
        place position;
        if (path.kind == kind::root) position = root_;
        if (path.kind == kind::current) position = current;
        for (node const& step : path.steps) {
            if (step.kind == kind::filter) filters.push_back(is_true(step.operands[0], position, depth + 1));
            else if (step.kind == kind::key && position) position = position->member(step.text);
            else if (step.kind != kind::any_element && step.kind != kind::subscripts) position.reset();
        }
        return position;
    }

    key_query logic(node const& test, place const& current, int depth) const {
        std::vector<key_query> parts;
        node const* left = &test;
        for (; left->kind == kind::logic && left->text == test.text && left->steps.empty();
             left = &left->operands.front())
            parts.push_back(is_true(left->operands[1], current, depth + 1));
        parts.push_back(is_true(*left, current, depth + 1));
        return test.text == "&&" ? conjunction(std::move(parts)) : disjunction(std::move(parts));
    }

    key_query comparison(node const& test, place const& current, int depth) const {
        bool const is_mirrored = test.operands[0].kind == kind::literal;
        node const &path = test.operands[is_mirrored ? 1 : 0], &literal = test.operands[is_mirrored ? 0 : 1];
        bool const is_order = (test.text[0] == '<' || test.text[0] == '>') && literal.is_number() && !only_equalities_;
        if (literal.kind != kind::literal || !literal.steps.empty() || (test.text != "==" && !is_order))
            return has_items(path, current, depth);
        std::vector<key_query> parts;
        if (place const end = follow(path, current, depth, parts)) {
            std::string prefix;
            end->write_leaf(prefix, document_view(literal.text));
            key_query& values = parts.emplace_back(keys_with_prefix(prefix));
            prefix.resize(end->names().size() + sizeof(leaf_tag));
            if (is_order && (test.text[0] == '<') != is_mirrored) values.from = prefix;
            else if (is_order) values.to = codec::prefix_end(prefix);
        }
        return conjunction(std::move(parts));
    }

    document_position root_;
    bool only_equalities_;
};

}  // namespace

key_query json_path_query(packed::json_path const& path, bool is_match, document_format format) {
    // Other tests than equality read many keys, so they are used only if the equalities do not narrow the search.
    for (bool const only_equalities : {true, false}) {
        json_path_analysis const analysis(format, only_equalities);
        key_query query = is_match ? analysis.is_true(path.top, {}, 0) : analysis.has_items(path.top, {}, 0);
        if (query.what != key_query::kind::everything) return std::move(query).inexact();
    }
    return key_query::everything();
}

}  // namespace phantomdb::search
