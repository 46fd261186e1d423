/// @file Defines `text_uses`: the columns whose collation would decide the result of a typed query.
///
/// A constant query is planned before the collations are known, and compares text by its bytes. The compiler records how the
/// query uses each text column. When the query runs, these uses are compared with the collations in the catalog.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/query/ir.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

namespace phantomdb::query {

/// Three sets of a table's members, with one bit for each. The last bit stands for all members from the 64th on.
struct text_uses {
    std::uint64_t ordered = 0;   ///< The text is sorted, or compared by `<`, `min` and related functions.
    std::uint64_t cased = 0;     ///< The text is passed to `lower` or `upper`.
    std::uint64_t compared = 0;  ///< The text is tested for equality, grouped or searched.

    static constexpr std::uint64_t bit_of(std::size_t member) {
        return std::uint64_t{1} << (member < 63 ? member : 63);
    }
    /// Returns the members that are in the same set here and in `other`.
    constexpr std::uint64_t shared_with(text_uses const& other) const {
        return (ordered & other.ordered) | (cased & other.cased) | (compared & other.compared);
    }
};

/// The uses of one query.
template <std::size_t Tables>
class query_text_uses {
public:
    constexpr explicit query_text_uses(query_view const& query) {
        for (sort_key const& key : query.sort_keys) add(query, key.expression, &text_uses::ordered);
        for (expression const& e : query.expressions) {
            if (e.arguments.count == 0 || !is_text(query, query.lists[e.arguments.first])) continue;
            if (use_set const set = use_by(e)) add_operands(query, e, set);
        }
        for (relation const& r : query.relations) {
            for (node const key : query.list(r.partition)) add(query, key, &text_uses::compared);
            bool const combines = r.kind == relation_kind::set_operation || r.kind == relation_kind::recursive;
            if (combines && (!r.all || r.set != set_kind::union_)) {
                node ordinal = 0;
                for (column const& output : query.columns_of(r.source)) {
                    if (is_string(output.type.id) &&
                        !add_output(query, query.sources[r.source].relation, ordinal, &text_uses::compared))
                        mark(Tables, 0, &text_uses::compared);
                    ++ordinal;
                }
            }
            if (r.kind != relation_kind::aggregate && r.kind != relation_kind::distinct) continue;
            slice const keys = (r.kind == relation_kind::distinct ? query.relations[r.left] : r).expressions;
            for (node const key : query.list(keys)) add(query, key, &text_uses::compared);
        }
    }

    /// Returns an entry for each table of the query, and a last one for text that comes from no column and therefore has the
    /// collation of the database. The list is empty if no collation matters.
    constexpr array_view<text_uses> list() const {
        return is_used_ ? array_view<text_uses>(uses_) : array_view<text_uses>();
    }

private:
    using use_set = std::uint64_t text_uses::*;

    static constexpr bool is_text(query_view const& query, node e) {
        type_id const type = query.expressions[e].type.id;
        return is_string(is_array(type) ? element_of(type) : type);
    }

    /// Returns how an expression uses its text operands, or null if their collation does not matter.
    static constexpr use_set use_by(expression const& e) {
        switch (e.kind) {
            case expression_kind::greatest:
            case expression_kind::least: return &text_uses::ordered;
            case expression_kind::is_distinct:
            case expression_kind::nullif:
            case expression_kind::in_list:
            case expression_kind::quantified: return &text_uses::compared;
            case expression_kind::window_call:
                if (e.window != window_function::no_function) return nullptr;
                [[fallthrough]];
            case expression_kind::aggregate: {
                std::string_view const name = signature_of(e.aggregate).name;
                if (name == "min" || name == "max") return &text_uses::ordered;
                return e.flag ? &text_uses::compared : nullptr;
            }
            case expression_kind::call: return use_by_function(signature_of(e.function));
            default: return nullptr;
        }
    }
    static constexpr use_set use_by_function(function_signature const& function) {
        std::string_view const name = function.name;
        if (name == "<" || name == "<=" || name == ">" || name == ">=") return &text_uses::ordered;
        if (name == "lower" || name == "upper") return &text_uses::cased;
        bool const searches = name == "strpos" || name == "position" || name == "replace" || name == "split_part" ||
                              name == "string_to_array" || name.starts_with("regexp_") ||
                              name.starts_with("array_position") || name == "array_remove" || name == "array_replace";
        return searches || function.result == type_id::boolean ? &text_uses::compared : nullptr;
    }

    constexpr void add(query_view const& query, node e, use_set set) {
        if (is_text(query, e) && !add_columns(query, e, set)) mark(Tables, 0, set);
    }
    constexpr void add_operands(query_view const& query, expression const& e, use_set set) {
        if (!add_columns_below(query, e, set)) mark(Tables, 0, set);
    }

    /// Marks the stored columns that a text is computed from. Returns false if there are none.
    constexpr bool add_columns(query_view const& query, node at, use_set set) {
        if (!is_text(query, at)) return false;
        expression const& e = query.expressions[at];
        if (e.kind != expression_kind::column) return add_columns_below(query, e, set);
        for (std::size_t i = 0; query.sources[e.source].relation == none && i < query.relations.size(); ++i) {
            if (query.relations[i].kind == relation_kind::insert)
                return add_output(query, static_cast<node>(i), e.column, set);
        }
        return add_output(query, query.sources[e.source].relation, e.column, set);
    }
    constexpr bool add_columns_below(query_view const& query, expression const& e, use_set set) {
        bool has_column = e.relation != none && add_output(query, e.relation, 0, set);
        for (node const operand : query.list(e.arguments)) has_column |= add_columns(query, operand, set);
        return has_column;
    }
    constexpr bool add_output(query_view const& query, node at, node ordinal, use_set set) {
        if (at == none) return false;
        relation const& r = query.relations[at];
        switch (r.kind) {
            case relation_kind::table:
            case relation_kind::insert:
            case relation_kind::update:
            case relation_kind::erase:
                mark(static_cast<std::size_t>(r.table), static_cast<std::size_t>(ordinal), set);
                return true;
            case relation_kind::set_operation:
            case relation_kind::recursive: {
                bool const has_left = add_output(query, r.left, ordinal, set);
                return add_output(query, r.right, ordinal, set) || has_left;
            }
            case relation_kind::working: {  // Its rows come from the first part of its recursion, or from the step.
                if (std::exchange(is_in_recursion_, true)) return true;
                bool has_column = false;
                for (std::size_t i = 0; i < query.relations.size(); ++i) {
                    if (query.relations[i].kind == relation_kind::recursive && query.relations[i].detail == r.detail)
                        has_column = add_output(query, static_cast<node>(i), ordinal, set);
                }
                is_in_recursion_ = false;
                return has_column;
            }
            case relation_kind::window:
            case relation_kind::project:
            case relation_kind::aggregate: {
                node const keys = r.expressions.count;
                node const place = ordinal < keys ? r.expressions.first + ordinal : r.aggregates.first + ordinal - keys;
                return add_columns(query, query.lists[place], set);
            }
            default: return add_output(query, r.left, ordinal, set);
        }
    }
    constexpr void mark(std::size_t table, std::size_t member, use_set set) {
        uses_[table].*set |= text_uses::bit_of(member);
        is_used_ = true;
    }

    std::array<text_uses, Tables + 1> uses_{};
    bool is_used_ = false, is_in_recursion_ = false;
};

}  // namespace phantomdb::query
