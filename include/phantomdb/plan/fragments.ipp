/// @file Defines what plan/fragments.hpp declares.
///
/// 1. From the leaves up, each operator learns whether it can run on a piece, and which rows of it must lie in that piece.
/// 2. From the root down, the first operators that can become fragments.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/fragments.hpp>
#include <phantomdb/schema/descriptor.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::plan {

std::vector<node> expressions_of_operator(query_view const& query, plan_view const& plan, node number) {
    plan_node const& p = plan.nodes[number];
    std::vector<node> all;
    for (slice const list : {p.filter, p.equal, p.left_keys, p.right_keys}) {
        for (node const e : plan.list(list)) all.push_back(e);
    }
    for (node const e : {p.lower.expression, p.upper.expression, p.any_of, p.bound, p.bound_offset}) {
        if (e != none) all.push_back(e);
    }
    if (p.relation != none && p.right == none && p.kind != operator_kind::filter)
        for_each_expression(query, query.relations[p.relation], [&](node e) { all.push_back(e); });
    return all;
}

namespace {

/// A holder's stack may be smaller than a session's.
constexpr std::size_t most_fragment_depth = 100;

struct portability {
    bool is_portable(node number, source_set const& sources, std::size_t depth) const {
        expression const& e = q_.expressions[number];
        if (e.relation != none || depth > most_fragment_depth) return false;
        if (e.kind == expression_kind::column) return sources.has(e.source);
        if (e.kind == expression_kind::call && !is_portable(e.function)) return false;
        bool const converts =
            e.kind == expression_kind::cast || (e.kind == expression_kind::call && !is_comparison(e.function));
        bool result = !converts || !needs_catalog(e.type.id);
        for_each_operand(q_, e, [&](node operand) {
            if (is_built_in_configuration(e, q_.expressions[operand])) return;
            result = result && !(converts && needs_catalog(q_.expressions[operand].type.id)) &&
                     is_portable(operand, sources, depth + 1);
        });
        return result;
    }

    /// The functions of text search need no catalog for such an operand.
    bool is_built_in_configuration(query::expression const& call, query::expression const& operand) const {
        return operand.type.id == type_id::regconfig && operand.kind == query::expression_kind::literal &&
               call.kind == query::expression_kind::call &&
               signature_of(call.function).arguments[0] == type_id::regconfig &&
               query::datum_of(q_, q_.literals[operand.detail]).i < schema::first_user_id;
    }
    static bool is_comparison(function_id function) {
        static constexpr std::string_view names[] = {"=", "<>", "<", "<=", ">", ">="};
        return std::ranges::count(names, signature_of(function).name) != 0;
    }
    static bool needs_catalog(type_id type) {
        return is_catalog_type(type) || is_object_reference(type) || is_object_reference(element_of(type));
    }
    static bool is_portable(function_id function) {
        volatility const changes = signature_of(function).changes();
        if (function >= first_packed_function) return changes == volatility::immutable;
#define X(enumerator, ...) function_id::enumerator,
        static constexpr function_id about_sessions[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X) function_id::call_with_spread};
        static constexpr function_id about_users[] = {PHANTOMDB_SESSION_FUNCTIONS(X)};
#undef X
        if (changes == volatility::stable && std::ranges::count(about_users, function) != 0) return false;
        return changes != volatility::volatile_ && std::ranges::count(about_sessions, function) == 0;
    }

    query_view q_;
};

class fragment_finder {
public:
    fragment_finder(query_view query, plan_view plan, table_places const& places)
        : q_(query), plan_(plan), places_(places), parts_(plan.nodes.size()) {}

    std::vector<fragment> run() {
        for (std::size_t i = 0; i < parts_.size(); ++i)  // inputs come before what reads them
            parts_[i] = part_of(static_cast<node>(i));
        std::vector<node> open{plan_.root};
        for (subplan const& one : plan_.subplans) open.push_back(one.root);
        std::vector<fragment> fragments;
        while (!open.empty()) {
            node const number = open.back();
            open.pop_back();
            if (auto const whole = fragment_at(number)) fragments.push_back(*whole);
            else add_inputs(plan_.nodes[number], open);
        }
        std::ranges::sort(fragments, {}, &fragment::root);
        return fragments;
    }

private:
    /// An operator that can run on a piece, with all below it.
    struct part {
        source_set sources{};
        node driver = none;  ///< none: all its tables are everywhere
        std::vector<node>
            homes{};  ///< scans of cut tables, whose rows are in the piece unless an outer join has made them null
        bool keeps_side = false;     ///< it has a join that keeps one side in memory
        bool is_one_lookup = false;  ///< which costs one call anyway
        std::size_t depth = 1;
    };

    void add_inputs(plan_node const& p, std::vector<node>& open) const {
        using enum operator_kind;
        // These lock rows and look at them again, which is cheap only for rows that were read whole.
        if (p.kind == lock_rows || p.kind == update || p.kind == erase) return;
        if (p.left != none) open.push_back(p.left);
        if (p.right != none && p.kind != lookup_join) open.push_back(p.right);
    }

    std::optional<fragment> fragment_at(node number) const {
        auto const is_cut = [](std::optional<part> const& one) {
            return one && one->driver != none && !one->is_one_lookup;
        };
        // A join that keeps a side cannot stop and go on, so its rows would all be in one answer.
        if (auto const& own = parts_[number]; is_cut(own) && !own->keeps_side)
            return fragment{number, fragment::kind::rows, own->driver, true, own->homes, interleaves(*own)};
        plan_node const& p = plan_.nodes[number];
        if (p.left == none || !is_cut(parts_[p.left])) return {};
        part const& input = *parts_[p.left];
        auto const merges = [&](node call) {
            return is_mergeable(q_.expressions[call]) && !(interleaves(input) && keeps_one_of_equals(call));
        };
        bool const is_aggregate = p.kind == operator_kind::aggregate && p.left_keys.count == 0 &&
                                  std::ranges::all_of(q_.list(q_.relations[p.relation].aggregates), merges);
        bool const is_repeated = (p.kind == operator_kind::sort && p.bound != none) ||
                                 (p.kind == operator_kind::distinct && !input.keeps_side);
        if (!(is_aggregate || is_repeated) || !has_portable_expressions(number, input.sources)) return {};
        return fragment{number,       is_aggregate ? fragment::kind::aggregate : fragment::kind::repeated,
                        input.driver, !input.keeps_side,
                        input.homes,  interleaves(input)};
    }

    bool interleaves(part const& input) const { return places_.interleaves(table_of(input.driver).table); }

    /// Returns whether the aggregate picks by the order of the rows among values that are equal and yet look different,
    /// as `min` does between 1.0 and 1.00.
    bool keeps_one_of_equals(node call) const {
        expression const& e = q_.expressions[call];
        std::string_view const name = signature_of(e.aggregate).name;
        if (name != "min" && name != "max") return false;
        sql_type const type = q_.expressions[q_.list(e.arguments)[0]].type;
        if (type.id == type_id::numeric) return type.modifier < 0;
        return physical_of(type.id) != physical::integer && type.id != type_id::text && type.id != type_id::varchar;
    }

    std::optional<part> part_of(node number) const {
        plan_node const& p = plan_.nodes[number];
        std::optional<part> result;
        switch (p.kind) {
            case operator_kind::table_scan: result = scanned(number); break;
            case operator_kind::filter:
            case operator_kind::project: result = parts_[p.left]; break;
            case operator_kind::hash_join:
            case operator_kind::loop_join:
            case operator_kind::lookup_join: result = joined(p); break;
            default: break;
        }
        if (!result || ++result->depth > most_fragment_depth || !has_portable_expressions(number, result->sources))
            return {};
        if (p.kind == operator_kind::project) result->sources.add(q_.relations[p.relation].source);
        return result;
    }

    relation const& table_of(node scan) const { return q_.relations[plan_.nodes[scan].relation]; }

    /// Its conditions are not looked at here.
    std::optional<part> scanned(node number) const {
        plan_node const& p = plan_.nodes[number];
        auto const place = places_.place_of(table_of(number).table, p.index);
        if (place == table_places::kind::elsewhere || p.access == access::candidates || (p.any_of != none && p.reverse))
            return {};
        part result{source_set(table_of(number).source)};
        if (place == table_places::kind::everywhere) return result;
        result.driver = number;
        result.homes = {number};
        result.is_one_lookup = p.access == access::primary_equal && p.any_of == none;
        return result;
    }

    std::optional<part> joined(plan_node const& p) const {
        bool const is_lookup = p.kind == operator_kind::lookup_join;
        bool const has_domain = p.relation != none && q_.relations[p.relation].detail != none;
        if (!parts_[p.left] || has_domain || p.join == query::join_kind::full_outer) return {};
        part const& left = *parts_[p.left];
        std::optional<part> const right = is_lookup ? scanned(p.right) : parts_[p.right];
        if (!right) return {};

        part result = left;
        result.sources.add(right->sources);
        result.homes.insert(result.homes.end(), right->homes.begin(), right->homes.end());
        result.keeps_side = left.keeps_side || right->keeps_side || !is_lookup;
        result.is_one_lookup = false;
        result.depth = std::max(left.depth, right->depth);
        if (is_lookup && !has_portable_expressions(p.right, result.sources)) return {};
        if (left.driver == none && right->driver == none) return result;
        if (left.driver != none && right->driver != none && !joins_homes(p, left, *right)) return {};
        // The side whose rows the join keeps must be cut; otherwise each piece would give them again.
        // The side that is looked up cannot drive: it is not limited to a piece.
        bool const is_inner = p.join == query::join_kind::inner;
        if (p.mirrored || (is_inner && !is_lookup && left.driver == none)) result.driver = right->driver;
        return result.driver != none ? std::optional(result) : std::nullopt;
    }

    /// Whether all partners of a row are in its piece.
    bool joins_homes(plan_node const& p, part const& left, part const& right) const {
        auto const is_key = [&](node number, node scan, std::size_t position) {
            expression const& e = q_.expressions[without_relabels(q_, number)];
            return e.kind == expression_kind::column && e.source == table_of(scan).source &&
                   e.column == places_.key_column(table_of(scan).table, position);
        };
        auto const are_equal = [&](node one, node other, std::size_t position) {
            if (p.kind == operator_kind::lookup_join) {
                auto const equal = plan_.list(plan_.nodes[other].equal);
                return position < equal.size() && is_key(equal[position], one, position);
            }
            auto const left_keys = plan_.list(p.left_keys), right_keys = plan_.list(p.right_keys);
            for (std::size_t i = 0; i < left_keys.size(); ++i) {
                if (is_key(left_keys[i], one, position) && is_key(right_keys[i], other, position)) return true;
            }
            return false;
        };
        for (node const one : left.homes) {
            for (node const other : right.homes) {
                std::size_t const needed = places_.shared_key_columns(table_of(one).table, table_of(other).table);
                std::size_t equal = 0;
                while (equal < needed && are_equal(one, other, equal)) ++equal;
                if (needed != 0 && equal == needed) return true;
            }
        }
        return false;
    }

    bool has_portable_expressions(node number, source_set const& sources) const {
        return phantomdb::plan::has_portable_expressions(q_, plan_, number, sources);
    }

    query_view q_;
    plan_view plan_;
    table_places const& places_;
    std::vector<std::optional<part>> parts_;  // by plan node
};

}  // namespace

bool has_portable_expressions(query_view const& query, plan_view const& plan, node number, source_set const& sources) {
    return std::ranges::all_of(expressions_of_operator(query, plan, number),
                               [&](node e) { return portability{query}.is_portable(e, sources, 0); });
}

std::vector<fragment> find_fragments(query_view query, plan_view plan, table_places const& places) {
    return fragment_finder(query, plan, places).run();
}

}  // namespace phantomdb::plan
