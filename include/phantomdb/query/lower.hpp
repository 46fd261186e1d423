/// @file Defines how `lowering` puts the clauses of a typed query above its rows: groups, selection, order and limits.
///
/// The relations of one query lie above each other in this order, those that are not asked for left out:
///     table and join · filter (where) · aggregate · filter (having) · windows · sort · lock · project · distinct · limit
/// With `distinct`, and over set operations, the sort is above them and refers to their columns.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/inherited_members.hpp>
#include <phantomdb/query/lower_call.hpp>
#include <phantomdb/query/lower_changes.hpp>
#include <phantomdb/query/lower_common_tables.hpp>
#include <phantomdb/query/lower_expression.hpp>
#include <phantomdb/query/lower_search.hpp>
#include <phantomdb/query/lower_set_types.hpp>
#include <phantomdb/query/lower_shaped.hpp>
#include <phantomdb/query/lower_sources.hpp>
#include <phantomdb/query/lower_window.hpp>
#include <phantomdb/query/query_warnings.hpp>
#include <phantomdb/query/verbs.hpp>

namespace phantomdb::query {

/// Collects the clauses of the query whose last verb is `root`.
constexpr clauses lowering::clauses_of(node root) {
    clauses said;
    growing_array<node> verbs;
    for (node at = root;;) {
        verbs.push_back(at);
        if (starts_query(terms_[at].kind)) break;
        at = children(at)[0];
    }
    bool combined = terms_[verbs.back()].kind == term_kind::set_operation;
    for (std::size_t i = verbs.size(); i-- > 0;) {
        node at = verbs[i];
        term const& verb = terms_[at];
        if (verb.absent && !names_table(verb) && verb.kind != term_kind::after) continue;
        auto parts = children(at);
        auto append = [&](growing_array<node>& into) { into.append(array_view(parts).subspan(1)); };
        if (combined && verb.kind != term_kind::set_operation && verb.kind != term_kind::order_by &&
            verb.kind != term_kind::take && verb.kind != term_kind::skip && verb.kind != term_kind::with &&
            verb.kind != term_kind::skip_rewrites) {
            fail("only order_by, take and skip may follow a union, intersection or difference");
            return said;
        }
        switch (verb.kind) {
            case term_kind::from:
            case term_kind::set_operation:
            case term_kind::insert_into:
            case term_kind::join: said.sources.push_back(at); break;
            case term_kind::where:
                if (said.grouped) fail("where stands after group_by; conditions on groups belong into having");
                if (said.take != none || said.skip != none)
                    warn(
                        "where follows take or skip, but is applied before them; put it first, or read the query as a "
                        "view");
                if (verb.flag && parameters_of(at).empty()) fail("where_given needs an argument in its conditions");
                if (verb.flag && verb.ordinal == 1) said.loose.push_back(at);
                else append(said.where);
                break;
            case term_kind::group_by: append(said.group_by), said.grouped = true; break;
            case term_kind::having: append(said.having); break;
            case term_kind::select:
                if (said.selected) fail("a query selects once");
                append(said.select), said.selected = true;
                break;
            case term_kind::order_by: append(said.order_by); break;
            case term_kind::take:
                if (said.take != none) fail("take is said twice");
                said.take = parts[1];
                break;
            case term_kind::skip:
                if (said.skip != none) fail("skip is said twice");
                said.skip = parts[1];
                break;
            case term_kind::distinct: said.distinct = true; break;
            case term_kind::assign: said.assigned.push_back(at); break;
            case term_kind::erase: said.erases = true; break;
            case term_kind::with: said.common_tables.push_back(at); break;
            case term_kind::related: said.related = at; break;
            case term_kind::after:
                if (said.after != none) fail("after is said twice");
                said.after = at;
                break;
            case term_kind::lock:
                if (said.lock != none) fail("a query locks its rows once");
                said.lock = at;
                break;
            case term_kind::on_conflict:
                if (said.on_conflict != none) fail("on_conflict is said twice");
                if (terms_[verbs.back()].kind != term_kind::insert_into) fail("on_conflict follows insert_into");
                said.on_conflict = at;
                break;
            case term_kind::skip_rewrites: out_.skipped_rewrites = verb.text; break;
            case term_kind::frame: fail("a frame stands in over"); break;
            default: break;
        }
    }
    for (auto const* among : {&said.select, &said.having, &said.order_by}) {
        for (node at : *among) said.grouped = said.grouped || has_aggregate(at);
    }
    position_ = said.having.empty() ? root : said.having[0];
    if (!said.having.empty() && !said.grouped) fail("having needs group_by or an aggregate; use where");
    if (said.grouped && !said.selected) fail("a query with group_by must select what it wants of the groups");
    return said;
}

/// Lowers the keys; from then on expressions are over groups.
constexpr void lowering::begin_groups(clauses const& said, query_scope& scope) {
    auto& groups = *scope.groups;
    scope.clause = "group_by";
    for (node key : said.group_by) {
        node made = lower(key, scope);
        if (failed()) return;
        groups.keys.push_back(key);
        groups.key_expressions.push_back(made);
    }
    // Where the primary key is among the keys, the table's other columns have one value a group and may be used.
    for (auto const& table : scope.tables) {
        if (!table.table->has_primary_key() || table.absent || table.is_derived) continue;
        key_shape const& primary = table.table->keys.front();
        std::size_t found = 0;
        for (std::int16_t column : primary.columns) {
            for (node e : groups.key_expressions) {
                if (at(e).kind == expression_kind::column && at(e).source == table.source && at(e).column == column) {
                    ++found;
                    break;
                }
            }
        }
        if (found < primary.columns.size()) continue;
        auto const add_key = [&](int ordinal) {
            auto const is_it = [&](node e) {
                return at(e).kind == expression_kind::column && at(e).source == table.source && at(e).column == ordinal;
            };
            if (holds_for_any(groups.key_expressions, is_it)) return;
            groups.keys.push_back(none);
            groups.key_expressions.push_back(column_of(scope, table, ordinal));
        };
        for (term const& t : terms_) {
            if (t.kind == term_kind::column && t.ordinal >= 0 && is_same(*t.record, *table.table->record) &&
                t.text == table.alias)
                add_key(t.ordinal);
            if (t.kind != term_kind::related && (t.kind != term_kind::whole || !is_same(*t.table, *table.table)))
                continue;
            for (std::size_t i = 0; i < table.table->record->members.size(); ++i) add_key(static_cast<int>(i));
        }
    }
    groups.source = static_cast<node>(out_.ir.sources.size());
    out_.ir.sources.push_back({});
    groups.active = true;
}

/// The aggregate relation, once every clause above it has said what it needs.
constexpr node lowering::end_groups(node below, grouping const& groups) {
    growing_array<column> columns;
    auto add_columns = [&](growing_array<node> const& said, growing_array<node> const& made) {
        for (std::size_t i = 0; i < made.size(); ++i) {
            expression const& e = at(made[i]);
            slice const name = said[i] == none ? out_.ir.view().columns_of(e.source)[e.column].name
                                               : out_.ir.add_text(name_of_value(said[i]));
            columns.push_back({e.type, e.nullable, name});
        }
    };
    add_columns(groups.keys, groups.key_expressions);
    add_columns(groups.aggregates, groups.aggregate_expressions);
    relation made;
    made.kind = relation_kind::aggregate;
    made.left = below;
    made.source = groups.source;
    made.expressions = out_.ir.add_list(groups.key_expressions);
    made.aggregates = out_.ir.add_list(groups.aggregate_expressions);
    auto& source = out_.ir.sources[groups.source];
    source.columns = {static_cast<node>(out_.ir.columns.size()), static_cast<node>(columns.size())};
    out_.ir.columns.append(columns);
    source.relation = out_.ir.add(made);
    return source.relation;
}

/// What SQL would call a selected value.
constexpr std::string_view lowering::name_of_value(node root) const {
    term const& said = terms_[root];
    switch (said.kind) {
        case term_kind::named:
        case term_kind::path: return said.text;
        case term_kind::column: return said.record->members[said.ordinal].name;
        case term_kind::aggregate: return said.text;
        case term_kind::call: return said.flag ? std::string_view{"?column?"} : said.text;
        case term_kind::cast: {
            auto inner = name_of_value(root - 1);
            return inner == "?column?" ? facts(said.type.id).pg_name : inner;
        }
        case term_kind::case_when: return "case";
        case term_kind::coalesce: return "coalesce";
        case term_kind::nullif: return "nullif";
        case term_kind::greatest: return "greatest";
        case term_kind::least: return "least";
        case term_kind::exists: return "exists";
        case term_kind::window:
        case term_kind::filtered: return name_of_value(children(root)[0]);
        default: return "?column?";
    }
}

constexpr growing_array<std::string_view> lowering::column_names(node root) const {
    growing_array<node> values;  // tables, until a select is found
    for (;; root = children(root)[0]) {
        if (terms_[root].kind == term_kind::select) {
            values.clear();
            values.append(array_view(children(root)).subspan(1));
            break;
        }
        if (!names_table(terms_[root])) continue;
        growing_array<node> const later = std::exchange(values, {root});
        values.append(later);
        if (starts_query(terms_[root].kind)) break;
    }
    growing_array<std::string_view> names;
    for (node const value : values) {
        if (terms_[value].kind != term_kind::whole && !names_table(terms_[value]))
            names.push_back(name_of_value(value));
        else
            for (member_shape const& member : terms_[value].table->record->members) names.push_back(member.name);
    }
    return names;
}

constexpr void lowering::add_whole(query_scope& scope, visible_table const& table,
                                   growing_array<selected_value>& into) {
    auto const& members = table.table->record->members;
    for (std::size_t i = 0; i < members.size(); ++i)
        into.push_back({column_of(scope, table, static_cast<int>(i)), none, members[i].name});
}

/// The selected values, or every column of every table.
constexpr growing_array<selected_value> lowering::lower_values(clauses const& said, query_scope& scope) {
    growing_array<selected_value> values;
    scope.clause = "select";
    for (node root : said.select) {
        if (term const& whole = terms_[root]; whole.kind == term_kind::whole) {
            std::size_t const before = values.size();
            for (visible_table const& table : scope.tables) {
                if (is_same(*table.table, *whole.table) && table.alias == whole.text) add_whole(scope, table, values);
            }
            if (values.size() == before)
                fail("table `", whole.text.empty() ? whole.table->name : whole.text,
                     "` is not in this query; add it with from or join");
            continue;
        }
        node const unnamed = terms_[root].kind == term_kind::named ? root - 1 : root;
        bool const is_nested = terms_[unnamed].kind == term_kind::nested;
        if (is_nested && (said.distinct || !scope.is_result))
            fail("many and one cannot be selected with distinct, or by a query that another query reads");
        node value = is_nested ? lower_nested(unnamed, scope) : lower(root, scope);
        if (failed()) return values;
        if (!is_nested && type_at(value) == type_id::unknown && at(value).kind != expression_kind::parameter) {
            value = coerce(value, detail::text_type);
        }
        values.push_back({value, unnamed, name_of_value(root)});
    }
    if (said.selected) return values;
    for (auto const& table : scope.tables) add_whole(scope, table, values);
    return values;
}

constexpr lowering::rows lowering::lower_select(node below, array_view<selected_value> values) {
    if (failed()) return {};
    growing_array<column> columns;
    growing_array<node> expressions;
    for (selected_value const& value : values) {
        columns.push_back({at(value.expression).type, at(value.expression).nullable, out_.ir.add_text(value.name)});
        expressions.push_back(value.expression);
    }
    relation made;
    made.kind = relation_kind::project;
    made.left = below;
    made.expressions = out_.ir.add_list(expressions);
    node number = out_.ir.add(made);
    node source = out_.ir.add_source("", columns, number);
    out_.ir.relations[number].source = source;
    return {number, source};
}

/// Returns a sort key without its expression, and moves `key_term` to the value that is sorted by.
constexpr sort_key lowering::direction_of(node& key_term) const {
    sort_key key;
    int nulls = 0;
    for (;; --key_term) {
        term_kind const kind = terms_[key_term].kind;
        if (kind == term_kind::descending) key.descending = true;
        else if (kind != term_kind::nulls_first && kind != term_kind::nulls_last) break;
        else if (nulls == 0) nulls = kind == term_kind::nulls_first ? 1 : -1;
    }
    key.nulls_first = nulls == 0 ? key.descending : nulls > 0;
    return key;
}

/// A sort and a project each compute their expressions, so they would get different values of such a one.
constexpr bool lowering::is_volatile(node e) const {
    if (at(e).kind == expression_kind::call &&
        (signature_of(at(e).function).flags & function_signature::volatile_) != 0)
        return true;
    for (node i = 0; i < at(e).arguments.count; ++i) {
        if (is_volatile(out_.ir.lists[at(e).arguments.first + i])) return true;
    }
    return false;
}

/// The sort over `below`. `over`: the source that keys refer to when they must be selected values, or none.
constexpr node lowering::lower_order(clauses const& said, node below, query_scope& scope,
                                     array_view<selected_value> values, node over) {
    if (said.order_by.empty()) return below;
    growing_array<sort_key> keys;
    scope.clause = "order_by";
    for (node root : said.order_by) {
        sort_key key = direction_of(root);
        position_ = root;
        term const& what = terms_[root];
        int selected = -1;
        for (std::size_t i = values.size(); i-- > 0;) {
            bool same = what.kind == term_kind::output ? values[i].name == what.text
                                                       : values[i].term != none && says_same(root, values[i].term);
            if (same) selected = static_cast<int>(i);
        }
        if (what.kind == term_kind::literal && what.flag) selected = static_cast<int>(what.low) - 1;  // ORDER BY 2
        if (what.kind == term_kind::output && selected < 0) {
            return fail("nothing that is selected is called `", what.text, "`");
        }
        if (over == none && selected >= 0 && is_volatile(values[static_cast<std::size_t>(selected)].expression))
            return fail("order_by cannot sort by a selected volatile value; select it in a view");
        if (over != none) {
            if (selected < 0 && what.kind == term_kind::column && !scope.tables.empty()) {
                node e = lower_column(root, scope);
                for (std::size_t i = 0; !failed() && i < values.size(); ++i) {
                    if (at(values[i].expression).source == at(e).source &&
                        at(values[i].expression).column == at(e).column) {
                        selected = static_cast<int>(i);
                    }
                }
            }
            if (selected < 0) return fail("with distinct, order_by takes selected values only");
            column const from = out_.ir.columns[out_.ir.sources[over].columns.first + selected];
            key.expression = add_column(over, selected, from.type, from.nullable);
        } else {
            key.expression = selected >= 0 ? values[static_cast<std::size_t>(selected)].expression : lower(root, scope);
        }
        if (failed()) return 0;
        if (is_nested_result(at(key.expression))) return fail("order_by cannot sort by many or one");
        keys.push_back(key);
    }
    relation made;
    made.kind = relation_kind::sort;
    made.left = below;
    made.sort = out_.ir.add_keys(keys);
    return out_.ir.add(made);
}

constexpr node lowering::lower_limits(clauses const& said, node below, query_scope& scope) {
    if (said.take == none && said.skip == none) return below;
    relation made;
    made.kind = relation_kind::limit;
    made.left = below;
    auto bound = [&](node at_term, std::string_view verb) {
        if (at_term == none) return none;
        position_ = at_term;
        term const& said_bound = terms_[at_term];
        if (said_bound.kind == term_kind::literal && is_integer(said_bound.type.id) &&
            static_cast<std::int64_t>(said_bound.low) < 0) {
            return fail(verb, " needs a number that is not negative");
        }
        query_scope nothing;
        nothing.outer = scope.outer;
        nothing.clause = verb;
        node e = lower(at_term, nothing);
        if (!failed() && type_at(e) != type_id::unknown && !is_integer(type_at(e))) {
            return fail(verb, " needs a number of rows, not ", describe(e));
        }
        return coerce(e, {type_id::int8, -1});
    };
    made.limit = bound(said.take, "take");
    made.offset = bound(said.skip, "skip");
    return failed() ? 0 : out_.ir.add(made);
}

constexpr lowering::rows lowering::lower_set_operation(node root, clauses const& said, query_scope* outer) {
    auto sides = children(root);
    rows left = lower_query(sides[0], outer), right = lower_query(sides[1], outer);
    position_ = root;
    if (!failed() && terms_[root].low == 1) unify_sides(root, left, right);
    if (failed()) return {};
    slice first = out_.ir.sources[left.source].columns, second = out_.ir.sources[right.source].columns;
    if (first.count != second.count) {
        fail("the sides of a union, intersection or difference select ", static_cast<std::int64_t>(first.count),
             " and ", static_cast<std::int64_t>(second.count), " columns");
        return {};
    }
    growing_array<column> columns;
    for (node i = 0; i < first.count; ++i) {
        column made = out_.ir.columns[first.first + i];
        column const other = out_.ir.columns[second.first + i];
        if (made.type.id != other.type.id) {
            fail("column ", static_cast<std::int64_t>(i + 1), " of a union, intersection or difference is ",
                 facts(made.type.id).name, " on one side and ", facts(other.type.id).name, " on the other; use cast");
            return {};
        }
        if (made.type != other.type) made.type.modifier = -1;
        made.nullable = made.nullable || other.nullable;
        columns.push_back(made);
    }
    relation made;
    made.kind = relation_kind::set_operation;
    out_.is_basic = false;
    made.set = static_cast<set_kind>(terms_[root].ordinal);
    made.all = terms_[root].flag;
    made.left = left.relation;
    made.right = right.relation;
    node number = out_.ir.add(made);
    node source = out_.ir.add_source("", columns, number);
    out_.ir.relations[number].source = source;

    query_scope scope;
    scope.outer = outer;
    growing_array<selected_value> values;  // Sort keys name the left side's selection.
    node first_select = sides[0];
    while (terms_[first_select].kind != term_kind::select) first_select = children(first_select)[0];
    growing_array<node> const selected = children(first_select);
    for (node const value : array_view(selected).subspan(1)) {
        if (terms_[value].kind != term_kind::whole) {
            values.push_back({none, terms_[value].kind == term_kind::named ? value - 1 : value, name_of_value(value)});
            continue;
        }
        for (member_shape const& member : terms_[value].table->record->members)
            values.push_back({none, none, member.name});
    }
    node top = lower_order(said, number, scope, values, source);
    return {lower_limits(said, top, scope), source};
}

constexpr lowering::rows lowering::lower_clauses(clauses const& said, query_scope& scope) {
    node below = lower_sources(said, scope);
    scope.clause = "where";
    below = lower_conditions(said, below, scope);
    if (failed()) return {};
    if (said.change_rows()) return lower_change(said, below, scope);
    if (said.grouped) begin_groups(said, scope);
    growing_array<window_group> windows;
    scope.windows = &windows;
    auto values = lower_values(said, scope);
    // What sits on the groups is lowered before them: it says which aggregates there are.
    growing_array<node> conjuncts;
    scope.clause = "having";
    scope.windows = nullptr;
    for (node at : said.having) add_conjuncts(at, scope, conjuncts);
    if (failed()) return {};
    scope.windows = &windows;
    node sorted = said.distinct ? none : lower_order(said, none, scope, values, none);
    scope.windows = nullptr;
    if (said.lock != none) position_ = said.lock;
    if (said.lock != none && (said.grouped || said.distinct || !windows.empty()))
        fail("for_update and for_share cannot be combined with groups, distinct or windows");
    if (said.after != none && (said.distinct || !windows.empty()))
        fail("after cannot be combined with distinct or windows; read such a query as a view");
    if (failed()) return {};
    if (said.grouped) below = end_groups(below, *scope.groups);
    below = end_windows(filtered(below, conjuncts), windows);
    if (said.after != none) below = lower_after(said, below, sorted, scope, values);
    if (sorted != none) {
        out_.ir.relations[sorted].left = below;
        below = sorted;
    }
    rows made = lower_select(lower_lock(said, below, scope), values);
    if (failed()) return {};
    if (said.distinct) {
        relation distinct;
        distinct.kind = relation_kind::distinct;
        distinct.left = made.relation;
        made.relation = out_.ir.add(distinct);
        made.relation = lower_order(said, made.relation, scope, values, made.source);
    }
    return {lower_limits(said, made.relation, scope), made.source};
}

constexpr lowering::rows lowering::lower_query(node root, query_scope* outer, bool is_result) {
    if (failed()) return {};
    node const outer_position = position_;
    clauses const said = clauses_of(root);
    if (failed()) return {};
    std::size_t const outer_tables = common_tables_.size();
    define_common_tables(said);
    ++depth_;
    query_scope scope;
    scope.outer = outer;
    scope.is_result = is_result;
    grouping groups;
    scope.groups = said.grouped ? &groups : nullptr;
    term_kind const first = terms_[said.sources.front()].kind;
    rows const made = first == term_kind::set_operation ? lower_set_operation(said.sources.front(), said, outer)
                      : first == term_kind::insert_into ? lower_insert(said, scope)
                                                        : lower_clauses(said, scope);
    had_partner_ = scope.has_partner && said.sources.size() == 1 && said.where.empty() && said.loose.empty() &&
                   !said.grouped && said.take == none && said.skip == none;
    --depth_;
    position_ = outer_position;
    common_tables_.resize(outer_tables);
    return made;
}

/// Parameters whose type was found after their first use.
constexpr void lowering::settle_types() {
    for (auto& e : out_.ir.expressions) {
        if (e.kind != expression_kind::parameter) continue;
        auto const& parameter = out_.ir.parameters[e.detail];
        if (parameter.type.id == type_id::unknown) {
            for (position_ = 0; position_ + 1 < static_cast<node>(terms_.size()); ++position_) {
                term const& use = terms_[position_];
                if (use.kind == term_kind::parameter && use.text == out_.ir.view().name(parameter.name)) break;
            }
            fail("nothing says what type argument `", out_.ir.view().name(parameter.name), "` has; write arg<\"",
                 out_.ir.view().name(parameter.name), "\", type>");
            return;
        }
        if (e.type.id == type_id::unknown) e.type = parameter.type;
    }
}

constexpr lowered_query lowering::run() && {
    if (has_inherited_members(terms_)) {
        resolved_terms_.append(terms_);
        out_.problem = resolve_inherited(resolved_terms_);
        terms_ = resolved_terms_;
    }
    rows made = lower_query(static_cast<node>(terms_.size()) - 1, nullptr, true);
    if (!failed()) settle_types();
    if (!failed()) refuse_point_keys();
    if (!failed() && out_.warning.empty()) out_.warning = cpp_type_checker(terms_).run();
    out_.has_warning = !out_.warning.empty();
    out_.ir.root = made.relation;
    out_.result = made.source;
    return std::move(out_);
}

/// The IR of a typed query. Its `problem` says what is wrong with it, if anything is.
template <std::size_t N, class Slots, class Selected>
constexpr lowered_query lower(query_of<N, Slots, Selected> const& query) {
    return lowering(query.terms).run();
}

}  // namespace phantomdb::query
