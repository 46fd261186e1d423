/// @file Defines `explain`: a plan as the lines EXPLAIN shows.
///
/// The words are PostgreSQL's where an operator has a counterpart there ("Seq Scan on …", "Hash Join", "Sort Key: …").
/// Costs are nanoseconds, not PostgreSQL's pages; in plans that were made by rule, row visits.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/plan.hpp>
#include <phantomdb/plan/search_steps.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cstdint>
#include <cstdio>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::plan {

/// What EXPLAIN ANALYZE measured at one operator, over all its loops. `milliseconds` counts the operator and all below it.
struct node_actuals {
    std::uint64_t rows = 0, loops = 0;
    std::uint64_t removed = 0;  ///< rows that did not pass its filter
    double milliseconds = 0;
    double startup_milliseconds = 0;  ///< before the first row

    /// As PostgreSQL shows it: for one loop.
    constexpr double each(double of_all) const { return loops == 0 ? 0 : of_all / static_cast<double>(loops); }
};

/// What EXPLAIN writes beside each operator.
struct shown_numbers {
    bool costs = true;
    bool times = true;  ///< of those measured
};

/// One operator of an explained plan, with the lines below its title.
struct explained_node {
    std::string label;                                                    ///< "Index Scan"
    std::string on;                                                       ///< "users u", "" where there is no table
    std::string index;                                                    ///< index name, "" where none
    std::vector<std::pair<std::string, std::vector<std::string>>> lists;  ///< ("Sort Key", {"age DESC", "name"})
    std::vector<std::pair<std::string, std::string>> details;             ///< ("Filter", "age >= $1")
    std::int64_t rows = 0, cost = 0, startup = 0;
    std::int64_t width = 0;  ///< bytes of the columns that the statement uses; 32 for each of varying length
    node plan_node = none;
    std::vector<explained_node> children;
};

/// Writes expressions the way SQL does, parentheses where they might be needed.
class expression_writer {
public:
    explicit expression_writer(query::query_view query, format_settings const& settings = {})
        : q_(query), settings_(settings) {}

    std::string write(node number) const {
        using kind = query::expression_kind;
        query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
        auto arguments = q_.list(e.arguments);
        switch (e.kind) {
            case kind::column: return column(e);
            case kind::literal: return literal(q_.literals[static_cast<std::size_t>(e.detail)]);
            case kind::parameter: return "$" + std::to_string(e.detail + 1);
            case kind::call: return call(e, arguments);
            case kind::cast: return "(" + write(arguments[0]) + ")::" + std::string(facts(e.type.id).name);
            case kind::logical_and: return joined(arguments, " AND ");
            case kind::logical_or: return joined(arguments, " OR ");
            case kind::logical_not: return "(NOT " + write(arguments[0]) + ")";
            case kind::is_null: return "(" + write(arguments[0]) + " IS NULL)";
            case kind::is_not_null: return "(" + write(arguments[0]) + " IS NOT NULL)";
            case kind::is_truth: {
                constexpr char const* tests[] = {"IS TRUE",      "IS NOT TRUE", "IS FALSE",
                                                 "IS NOT FALSE", "IS UNKNOWN",  "IS NOT UNKNOWN"};
                return "(" + write(arguments[0]) + " " + tests[e.detail] + ")";
            }
            case kind::is_distinct:
                return "(" + write(arguments[0]) + (e.flag ? " IS NOT DISTINCT FROM " : " IS DISTINCT FROM ") +
                       write(arguments[1]) + ")";
            case kind::case_when: {
                std::string text = "CASE";
                for (std::size_t i = 0; i + 1 < arguments.size(); i += 2) {
                    text += " WHEN " + write(arguments[i]) + " THEN " + write(arguments[i + 1]);
                }
                return text + " ELSE " + write(arguments.back()) + " END";
            }
            case kind::coalesce: return "COALESCE(" + list(arguments) + ")";
            case kind::nullif: return "NULLIF(" + list(arguments) + ")";
            case kind::greatest: return "GREATEST(" + list(arguments) + ")";
            case kind::least: return "LEAST(" + list(arguments) + ")";
            case kind::in_list:
                return "(" + write(arguments[0]) + (e.flag ? " NOT IN (" : " IN (") + list(arguments.subspan(1)) + "))";
            case kind::array_test:
                return "(" + write(arguments[0]) + " " + std::string(signature_of(e.function).name) +
                       (e.flag ? " ALL (" : " ANY (") + write(arguments[1]) + "))";
            case kind::scalar_subquery: return "(SubPlan)";
            case kind::exists: return e.flag ? "(NOT EXISTS (SubPlan))" : "EXISTS (SubPlan)";
            case kind::quantified:
                return "(" + write(arguments[0]) + " " + std::string(signature_of(e.function).name) +
                       (e.flag ? " ALL" : " ANY") + " (SubPlan))";
            case kind::aggregate:
                return std::string(signature_of(e.aggregate).name) + "(" + (e.flag ? "DISTINCT " : "") +
                       (arguments.empty() ? "*" : list(arguments)) + ")";
            case kind::window_call: return "window";
        }
        return {};
    }
    std::string list(array_view<node> numbers) const { return separated(numbers, ", "); }
    std::string conjunction(array_view<node> numbers) const { return joined(numbers, " AND "); }
    std::vector<std::string> each(array_view<node> numbers) const {
        std::vector<std::string> texts;
        for (node n : numbers) texts.push_back(write(n));
        return texts;
    }
    std::vector<std::string> keys(array_view<query::sort_key> sort_keys) const {
        std::vector<std::string> texts;
        for (auto const& key : sort_keys) {
            std::string text = write(key.expression);
            if (key.descending) text += " DESC";
            if (key.nulls_first != key.descending) text += key.nulls_first ? " NULLS FIRST" : " NULLS LAST";
            texts.push_back(std::move(text));
        }
        return texts;
    }
    std::string source_name(node source) const {
        return std::string(q_.name(q_.sources[static_cast<std::size_t>(source)].name));
    }

private:
    std::string column(query::expression const& e) const {
        if (q_.is_row_key(e)) return "row key";
        std::string name(q_.name(q_.columns_of(e.source)[static_cast<std::size_t>(e.column)].name));
        // A computed column shows what it was computed from.
        query::source const& s = q_.sources[static_cast<std::size_t>(e.source)];
        if (s.relation != none) {
            query::relation const& r = q_.relations[static_cast<std::size_t>(s.relation)];
            if (r.kind == query::relation_kind::aggregate) {
                node inner =
                    e.column < r.expressions.count
                        ? q_.lists[static_cast<std::size_t>(r.expressions.first + e.column)]
                        : q_.lists[static_cast<std::size_t>(r.aggregates.first + e.column - r.expressions.count)];
                return origin(inner);
            }
        }
        std::string source = source_name(e.source);
        return source.empty() ? name : source + "." + name;
    }
    /// Cut short where it is long: groupings inside each other could double the text at each level.
    std::string origin(node computed) const {
        constexpr int most_origins = 16;
        if (origin_depth_ == 0) origins_ = 0;
        if (++origins_ > most_origins) return "...";
        ++origin_depth_;
        std::string text = write(computed);
        --origin_depth_;
        return text;
    }
    std::string literal(query::literal const& l) const {
        if (l.null) return "NULL";
        std::string text;
        append_text(text, l.type, query::datum_of(q_, l), settings_);
        bool bare = is_number(l.type.id) || l.type.id == type_id::boolean;
        if (bare) return text;
        std::string quoted = "'";
        for (char const c : text) quoted.append(c == '\'' ? 2 : 1, c);
        return quoted + "'::" + std::string(facts(l.type.id).name);
    }
    std::string call(query::expression const& e, array_view<node> arguments) const {
        auto const& signature = signature_of(e.function);
        std::string name(signature.name);
        if (name == "array[]") return "ARRAY[" + list(arguments) + "]";
        if (name == "[]") return "(" + write(arguments[0]) + ")[" + separated(arguments.subspan(1), "][") + "]";
        if (signature.is_operator() && arguments.size() == 2) {
            return "(" + write(arguments[0]) + " " + name + " " + write(arguments[1]) + ")";
        }
        if (signature.is_operator() && arguments.size() == 1) return "(" + name + " " + write(arguments[0]) + ")";
        return name + "(" + list(arguments) + ")";
    }
    std::string separated(array_view<node> numbers, char const* by) const {
        std::string text;
        for (node n : numbers) text += (text.empty() ? "" : by) + write(n);
        return text;
    }
    std::string joined(array_view<node> numbers, char const* by) const {
        std::string text = separated(numbers, by);
        return numbers.size() > 1 ? "(" + text + ")" : text;
    }
    query::query_view q_;
    format_settings settings_;
    mutable int origin_depth_ = 0, origins_ = 0;  ///< within the outermost computed column
};

/// Names of the indexes of the statement's tables: (table ordinal, index ordinal).
using index_names = std::function<std::string(node table, node index)>;

namespace detail {

class explainer {
public:
    explainer(query::query_view query, plan_view plan, index_names const& names, format_settings const& settings)
        : q_(query), plan_(plan), names_(names), text_(query, settings) {
        for (expression const& e : q_.expressions) {
            if (e.kind == expression_kind::column) used_.emplace(e.source, e.column);
        }
    }

    explained_node explain(node number) {
        plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
        query::relation const nothing{};
        query::relation const& r = p.relation == none ? nothing : q_.relations[static_cast<std::size_t>(p.relation)];
        explained_node made;
        made.rows = p.rows;
        made.cost = p.cost;
        made.startup = p.startup;
        made.plan_node = number;
        describe(p, r, made);
        if (p.filter.count != 0) {
            bool join = p.kind == operator_kind::hash_join || p.kind == operator_kind::loop_join ||
                        p.kind == operator_kind::apply_join || p.kind == operator_kind::lookup_join;
            made.details.emplace_back(join ? "Join Filter" : "Filter", text_.conjunction(plan_.list(p.filter)));
        }
        if (p.left != none) made.children.push_back(explain(p.left));
        if (p.right != none) made.children.push_back(explain(p.right));
        made.width = width_of(p, r, made);
        // Each CTE is shown where it is read first, as it is computed once.
        if (p.kind == operator_kind::common && !shown_.again(r)) add_subplan(made, r.left, "CTE");
        subplans_of(p, r, made);
        return made;
    }

private:
    std::int64_t width_of(plan_node const& p, query::relation const& r, explained_node const& made) const {
        std::int64_t width = 0;
        bool const has_own = r.source != none && r.kind != relation_kind::join && p.kind != operator_kind::apply_join;
        for (node c = 0; has_own && c < q_.sources[r.source].columns.count; ++c) {
            if (r.kind == relation_kind::table && !used_.contains({r.source, c})) continue;
            auto const size = facts(q_.columns_of(r.source)[c].type.id).size;
            width += size > 0 ? size : 32;
        }
        if (has_own && r.kind != relation_kind::window) return width;
        for (explained_node const& input : made.children) width += input.width;
        return width;
    }

    void add_subplan(explained_node& to, node relation, char const* what) {
        explained_node child = explain(plan_.subplan_of(relation));
        child.label = std::string(what) + ": " + child.label;
        to.children.push_back(std::move(child));
    }
    void subplans_in(node e, explained_node& to) {
        query::expression const& x = q_.expressions[static_cast<std::size_t>(e)];
        for (node argument : q_.list(x.arguments)) subplans_in(argument, to);
        if (x.relation != none && plan_.subplan_of(x.relation) != none) add_subplan(to, x.relation, "SubPlan");
    }
    void subplans_of(plan_node const& p, query::relation const& r, explained_node& to) {
        for (node e : plan_.list(p.filter)) subplans_in(e, to);
        for (node e : plan_.list(p.equal)) subplans_in(e, to);
        for (node e : {p.lower.expression, p.upper.expression, p.any_of}) {
            if (e != none) subplans_in(e, to);
        }
        for (slice keys : {p.left_keys, p.right_keys}) {
            for (node e : plan_.list(keys)) subplans_in(e, to);
        }
        if (p.right == none) for_each_expression(q_, query::without_recheck(r), [&](node e) { subplans_in(e, to); });
    }

    std::string join_label(plan_node const& p, char const* method) const {
        constexpr char const* kinds[] = {"", " Left", " Right", " Full", " Semi", " Anti", " Left"};
        std::string label(method);
        if (p.mirrored) label += " Right";
        if (p.mirrored && p.join == query::join_kind::left_outer) return label + " Join";
        bool loop = label == "Nested Loop";
        return label + kinds[static_cast<int>(p.join)] + (loop && p.join == query::join_kind::inner ? "" : " Join");
    }
    std::string why_no_path_index(plan_node const& p) const {
        std::string paths;
        bool has_filter = false;
        for (node conjunct : plan_.list(p.filter)) {
            query::expression const& e = q_.expressions[conjunct];
            if (e.kind != query::expression_kind::call) continue;
            has_filter |= signature_of(e.function).name == "phantom.matches";
            if (e.function != function_id::path_holds) continue;
            std::string const path = "'" + std::string(text_argument(q_, e, 1)) + "'";
            if (paths.find(path) == paths.npos) paths += (paths.empty() ? "" : " or ") + path;
        }
        if (!paths.empty()) return "none that has these rows begins with the path " + paths;
        return has_filter ? "they serve equality, $in, ranges, $all and $elemMatch, outside of $or, $nor and $not" : "";
    }
    void scan(plan_node const& p, query::relation const& r, explained_node& made) {
        std::string table = text_.source_name(r.source);
        made.on = table;
        if (p.access == access::full && p.index == none) {
            made.label = "Seq Scan";
            if (std::string why = why_no_path_index(p); !why.empty()) made.details.emplace_back("No Index", why);
            return;
        }
        made.label = p.reads_columns()                         ? "Columnar Index Scan"
                     : p.is_index_only && !is_search(p.access) ? "Index Only Scan"
                                                               : "Index Scan";
        if (p.reverse) made.label += " Backward";
        if (names_) made.index = names_(r.table, p.index);
        if (is_search(p.access)) return search(p, made);
        std::string condition;
        auto add = [&](std::string part) { condition += (condition.empty() ? "" : " AND ") + part; };
        auto columns = columns_(r.table, p.index);
        std::size_t at = 0;
        auto const add_null_keys = [&] {
            for (; p.is_null_key(at); ++at) add("(" + column_name(r.source, columns, at) + " IS NULL)");
        };
        for (node e : plan_.list(p.equal)) {
            add_null_keys();
            bool const is_list = p.access == access::path_list && at + 1 == plan_.list(p.equal).size();
            add("(" + column_name(r.source, columns, at++) + (is_list ? " IN " : " = ") + text_.write(e) + ")");
        }
        add_null_keys();
        if (p.any_of != none) add(text_.write(p.any_of));
        if (p.pattern != pattern_kind::absent) {
            add("(" + column_name(r.source, columns, at) +
                (p.pattern == pattern_kind::prefix ? " ^@ " : " ^@ prefix of ") + text_.write(p.lower.expression) +
                ")");
        } else if (p.lower.expression != none) {
            add("(" + column_name(r.source, columns, at) + (p.lower.inclusive ? " >= " : " > ") +
                text_.write(p.lower.expression) + ")");
        }
        if (p.upper.expression != none) {
            add("(" + column_name(r.source, columns, at) + (p.upper.inclusive ? " <= " : " < ") +
                text_.write(p.upper.expression) + ")");
        }
        if (!condition.empty()) made.details.emplace_back("Index Cond", condition);
    }
    void search(plan_node const& p, explained_node& made) {
        auto const steps = plan_.list(p.search);
        bool const is_ordered = p.access != access::inverted;
        if (p.access == access::candidates) made.label = "Vector Index Scan";
        growing_array<node> conjuncts;
        for (std::size_t at = is_ordered; at < step_count(steps);
             at += static_cast<std::size_t>(step_at(steps, at).size))
            conjuncts.push_back(step_at(steps, at).expression);
        if (!conjuncts.empty()) made.details.emplace_back("Index Cond", text_.conjunction(conjuncts));
        if (is_ordered) made.details.emplace_back("Order By", text_.write(step_at(steps, 0).expression));
    }
    std::string column_name(node source, growing_array<std::int16_t> const& columns, std::size_t at) const {
        if (at >= columns.size()) return "key";
        if (columns[at] > q_.sources[source].columns.count)
            return std::string(
                tables_[q_.relations[q_.sources[source].relation].table].expressions->text_of(columns[at]));
        return std::string(q_.name(q_.columns_of(source)[static_cast<std::size_t>(columns[at])].name));
    }
    void describe(plan_node const& p, query::relation const& r, explained_node& made) {
        switch (p.kind) {
            case operator_kind::one_row: made.label = "Result"; break;
            case operator_kind::table_scan: scan(p, r, made); break;
            case operator_kind::values: made.label = "Values Scan"; break;
            case operator_kind::function_scan:
                made.label = "Function Scan";
                made.on = text_.source_name(r.source);
                break;
            case operator_kind::filter: made.label = "Filter"; break;
            case operator_kind::project:
                made.label = "Project";
                made.lists.emplace_back("Output", text_.each(q_.list(r.expressions)));
                break;
            case operator_kind::hash_join: {
                made.label = join_label(p, "Hash");
                std::string condition;
                auto left = plan_.list(p.left_keys), right = plan_.list(p.right_keys);
                for (std::size_t i = 0; i < left.size(); ++i) {
                    condition += (i == 0 ? "(" : " AND (") + text_.write(left[i]) + " = " + text_.write(right[i]) + ")";
                }
                made.details.emplace_back("Hash Cond", condition);
                if (r.detail != none) made.lists.emplace_back("Domain", text_.each(q_.list(r.partition).subspan(1)));
                break;
            }
            case operator_kind::loop_join:
            case operator_kind::lookup_join:
            case operator_kind::apply_join: made.label = join_label(p, "Nested Loop"); break;
            case operator_kind::aggregate:
                made.label = r.expressions.count == 0 ? "Aggregate" : "HashAggregate";
                if (p.left_keys.count != 0) made.label = "GroupAggregate";
                if (r.expressions.count != 0) made.lists.emplace_back("Group Key", text_.each(q_.list(r.expressions)));
                break;
            case operator_kind::window: made.label = "WindowAgg"; break;
            case operator_kind::sort:
                made.label = p.left_keys.count == 0 ? "Sort" : "Incremental Sort";
                made.lists.emplace_back("Sort Key", text_.keys(q_.keys(r.sort)));
                if (p.left_keys.count != 0)
                    made.lists.emplace_back("Presorted Key", text_.each(plan_.list(p.left_keys)));
                if (p.bound != none) made.details.emplace_back("Keeps", "the first rows only (top-N)");
                break;
            case operator_kind::limit: made.label = "Limit"; break;
            case operator_kind::distinct: made.label = "Unique"; break;
            case operator_kind::set_operation: {
                constexpr char const* kinds[] = {"Union", "Intersect", "Except"};
                made.label = r.all && r.set == query::set_kind::union_ ? "Append" : kinds[static_cast<int>(r.set)];
                if (r.all && r.set != query::set_kind::union_) made.label += " All";
                break;
            }
            case operator_kind::common: made.label = "CTE Scan"; break;
            case operator_kind::recursive: made.label = "Recursive Union"; break;
            case operator_kind::working:
                made.label = "WorkTable Scan";
                made.on = text_.source_name(r.source);
                break;
            case operator_kind::lock_rows: made.label = "LockRows"; break;
            case operator_kind::insert:
                made.label = r.width == 0                                               ? "Insert"
                             : query::kind_of_change(r) == query::relation_kind::update ? "Update"
                                                                                        : "Delete";
                break;
            case operator_kind::update: made.label = r.reserves ? "Reserve" : "Update"; break;
            case operator_kind::erase: made.label = "Delete"; break;
        }
        if (p.kind == operator_kind::insert && r.source != none) made.on = text_.source_name(r.source);
        if ((p.kind == operator_kind::update || p.kind == operator_kind::erase) && r.target != none) {
            made.on = text_.source_name(r.target);
        }
    }

public:
    std::function<growing_array<std::int16_t>(node table, node index)> columns_;
    array_view<table_facts> tables_;

private:
    query::query_view q_;
    plan_view plan_;
    index_names const& names_;
    expression_writer text_;
    common_tables_seen shown_;
    std::set<std::pair<node, node>> used_;
};

inline void write_text(std::string& out, explained_node const& n, int depth, array_view<node_actuals> actuals,
                       shown_numbers shown) {
    std::string indent(static_cast<std::size_t>(depth) * 6, ' ');
    if (depth > 0) indent.replace(indent.size() - 4, 4, "->  ");
    out += indent + n.label;
    if (!n.index.empty()) out += " using " + n.index;
    if (!n.on.empty()) out += " on " + n.on;
    char numbers[160];
    if (shown.costs) {
        std::snprintf(numbers, sizeof numbers, "  (cost=%lld.00..%lld.00 rows=%lld width=%lld)",
                      static_cast<long long>(n.startup), static_cast<long long>(n.cost), static_cast<long long>(n.rows),
                      static_cast<long long>(n.width));
        out += numbers;
    }
    auto place = static_cast<std::size_t>(n.plan_node);
    if (place < actuals.size()) {
        node_actuals const& a = actuals[place];
        if (a.loops == 0) {
            out += " (never executed)";
        } else {
            out += " (actual ";
            if (shown.times) {
                std::snprintf(numbers, sizeof numbers, "time=%.3f..%.3f ", a.each(a.startup_milliseconds),
                              a.each(a.milliseconds));
                out += numbers;
            }
            std::snprintf(numbers, sizeof numbers, "rows=%.0f loops=%llu)", a.each(static_cast<double>(a.rows)),
                          static_cast<unsigned long long>(a.loops));
            out += numbers;
        }
    }
    out += '\n';
    std::string below(depth == 0 ? 2 : static_cast<std::size_t>(depth) * 6 + 2, ' ');
    for (auto const& [what, texts] : n.lists) {
        std::string line;
        for (std::string const& text : texts) line += (line.empty() ? "" : ", ") + text;
        out += below + what + ": " + line + "\n";
    }
    for (auto const& [what, text] : n.details) out += below + what + ": " + text + "\n";
    if (place < actuals.size() && actuals[place].removed > 0) {
        node_actuals const& a = actuals[place];
        std::snprintf(numbers, sizeof numbers, "Rows Removed by Filter: %.0f\n",
                      a.each(static_cast<double>(a.removed)));
        out += below + numbers;
    }
    for (auto const& child : n.children) write_text(out, child, depth + 1, actuals, shown);
}

}  // namespace detail

/// The tree EXPLAIN shows. `tables` are the facts the plan was made with; constants are written as `settings` say.
inline explained_node explain(query::query_view query, plan_view plan, array_view<table_facts> tables,
                              index_names const& names = {}, format_settings const& settings = {}) {
    detail::explainer made(query, plan, names, settings);
    made.tables_ = tables;
    made.columns_ = [tables](node table, node index) -> growing_array<std::int16_t> {
        auto t = static_cast<std::size_t>(table), i = static_cast<std::size_t>(index < 0 ? 0 : index);
        if (t >= tables.size() || i >= tables[t].indexes.size()) return {};
        return tables[t].indexes[i].columns;
    };
    return made.explain(plan.root);
}

/// As lines of text, each ended by a newline. `actuals`, by plan node, for EXPLAIN ANALYZE.
inline std::string explain_text(explained_node const& root, array_view<node_actuals> actuals = {},
                                shown_numbers shown = {}) {
    std::string out;
    detail::write_text(out, root, 0, actuals, shown);
    return out;
}

}  // namespace phantomdb::plan
