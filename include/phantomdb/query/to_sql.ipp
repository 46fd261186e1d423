/// @file Defines what query/to_sql.hpp declares: how the terms of a query are written as SQL.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/change_conditions.hpp>
#include <phantomdb/query/lower.hpp>
#include <phantomdb/query/sql_clauses.hpp>
#include <phantomdb/query/to_sql.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::query {

namespace detail {

/// Writes the terms of one query.
class sql_writer final : public sql_clauses {
public:
    using sql_clauses::sql_clauses;

    /// The terms are `from<table> | where(predicate)`.
    std::string predicate() {
        scope const tables{&terms_[0]};
        scopes_.push_back(&tables);
        write(static_cast<node>(terms_.size()) - 2, tables);
        scopes_.clear();
        return std::move(out_);
    }

    std::string run() {
        write_query(static_cast<node>(terms_.size()) - 1);
        return std::move(out_);
    }

private:
    bool has_views_ = false;  // The views have been written.

    /// The outermost query defines each view once, before the CTEs.
    void write_common_tables(growing_array<node> const& verbs) {
        growing_array<node> definitions;
        for (node at = 0; !has_views_ && at < static_cast<node>(terms_.size()); ++at) {
            if (terms_[at].kind != term_kind::with || terms_[at].ordinal != 1) continue;
            if (!holds_for_any(definitions,
                               [&](node other) { return is_same(*terms_[other].table, *terms_[at].table); }))
                definitions.push_back(at);
        }
        has_views_ = true;
        for (node at : verbs) {
            if (terms_[at].kind == term_kind::with && !terms_[at].absent && terms_[at].ordinal != 1)
                definitions.push_back(at);
        }
        std::string_view before =
            holds_for_any(definitions, [&](node at) { return terms_[at].flag; }) ? "with recursive " : "with ";
        for (node at : definitions) {
            table_shape const& table = *terms_[at].table;
            out_ += std::exchange(before, ", "), add_name(table.name), out_ += " (";
            for (std::size_t i = 0; i < table.record->members.size(); ++i) {
                if (i > 0) out_ += ", ";
                add_name(table.column_name(i));
            }
            out_ += ") as (";
            auto const outside = std::exchange(scopes_, {});
            write_query(children(at)[1]);
            scopes_ = outside;
            out_ += ')';
        }
        if (before == ", ") out_ += ' ';
    }

    /// `many` is an array of rows, and `one` a row.
    void write_nested(node root) override {
        if (given_) refuse("many and one stand in constant queries only");
        std::string const name =
            server_ != nullptr ? "\"nested row\"" : "nested";  // A column of the name would hide it.
        out_ += (terms_[root].flag ? "array(select " : "(select ") + name + " from (";
        write_query(root - 1);
        out_ += ") as " + name + ")";
    }

    /// A side of a union and its like: what binds less than that gets parentheses.
    void write_side(node root) {
        bool stands_alone = true;
        for (node at = root;; at = children(at)[0]) {
            term_kind const verb = terms_[at].kind;
            stands_alone = stands_alone && verb != term_kind::set_operation && verb != term_kind::order_by &&
                           verb != term_kind::take && verb != term_kind::skip && verb != term_kind::with;
            if (starts_query(verb)) break;
        }
        if (!stands_alone) out_ += '(';
        write_query(root);
        if (!stands_alone) out_ += ')';
    }

    /// What the compiler looks at in constant queries (query/lower.hpp).
    void require_sense(growing_array<node> const& verbs, bool erases, bool assigns) const {
        int takes = 0, skips = 0, selects = 0;
        bool const changes = erases || assigns;
        if (erases && assigns) refuse("a query assigns or erases, not both");
        for (node at : verbs) {
            term const& said = terms_[at];
            if (changes && said.kind == term_kind::join && (said.join != join_kind::inner || said.absent))
                refuse("only inner joins go with assign and erase");
            if (said.absent) continue;
            if (said.kind == term_kind::after || (said.kind == term_kind::insert_into && said.arity == 0))
                refuse("after, and an insert_into of objects, stand in constant queries only");
            takes += said.kind == term_kind::take, skips += said.kind == term_kind::skip;
            selects += said.kind == term_kind::select;
            bool const goes_with_changes = is_source(said) || said.kind == term_kind::where ||
                                           said.kind == term_kind::select || said.kind == term_kind::assign ||
                                           said.kind == term_kind::erase || said.kind == term_kind::with ||
                                           said.kind == term_kind::allow_all_rows ||
                                           said.kind == term_kind::on_conflict || said.kind == term_kind::skip_rewrites;
            if (changes && !goes_with_changes && find_verb(verbs, term_kind::lock) == none)
                refuse("only join, where and select go with assign and erase");
        }
        if (takes > 1) refuse("take is said twice");
        if (skips > 1) refuse("skip is said twice");
        if (selects > 1) refuse("a query selects once");
    }
    void leave_query(std::size_t joins_before) {
        scopes_.pop_back();
        switched_off_.resize(joins_before);
    }

    void write_query(node root) override {
        growing_array<node> verbs;
        for (node at = root;; at = children(at)[0]) {
            verbs.push_back(at);
            if (starts_query(terms_[at].kind)) break;
        }
        std::reverse(verbs.begin(), verbs.end());
        scope tables;
        std::size_t const joins_before = switched_off_.size();
        for (node at : verbs) {
            if (!is_source(terms_[at])) continue;
            if (terms_[at].absent) switched_off_.push_back(&terms_[at]);
            else tables.push_back(&terms_[at]);
        }
        write_common_tables(verbs);
        if (is_executed() || find_verb(verbs, term_kind::related) != none) rename_hiding(tables);
        scopes_.push_back(&tables);
        bool erases = false, assigns = false;
        for (node at : verbs) {
            erases = erases || (terms_[at].kind == term_kind::erase && !terms_[at].absent);
            assigns = assigns || (terms_[at].kind == term_kind::assign && !terms_[at].absent);
        }
        if (given_) require_sense(verbs, erases, assigns);
        if (bool const inserts = terms_[verbs.front()].kind == term_kind::insert_into; inserts || erases || assigns) {
            if (inserts) write_insert(verbs, tables);
            else write_change(verbs, tables, erases);
            write_returning(verbs, tables);
            leave_query(joins_before);
            return;
        }
        if (terms_[verbs.front()].kind == term_kind::set_operation) {
            term const& said = terms_[verbs.front()];
            static constexpr std::string_view words[] = {"union", "intersect", "except"};
            auto sides = children(verbs.front());
            write_side(sides[0]);
            out_ += ' ', out_ += words[said.ordinal], out_ += said.flag ? " all " : " ";
            write_side(sides[1]);
        } else {
            write_selection(verbs, tables);
            write_sources(verbs, tables);
        }
        write_clauses(verbs, tables);
        leave_query(joins_before);
    }

    void write_assignments(growing_array<node> const& verbs, scope const& tables) {
        std::string_view before = " set ";
        for (node at : verbs) {
            if (terms_[at].kind != term_kind::assign || terms_[at].absent) continue;
            out_ += std::exchange(before, ", ");
            add_name(tables[0]->table->column_name(static_cast<std::size_t>(terms_[at].ordinal)));
            out_ += " = ";
            std::string_view const type = enum_type(*tables[0]->table, static_cast<std::size_t>(terms_[at].ordinal));
            if (type.empty()) write(at - 1, tables);
            else write(at - 1, tables, binding::postfix), out_ += "::", out_ += type;
        }
    }

    /// Writes the query whose rows are inserted, and converts those that go into enum columns.
    void write_inserted_query(node root, table_shape const& table, growing_array<node> const& members) {
        auto const type_of = [&](node member) { return enum_type(table, static_cast<std::size_t>(member)); };
        auto const add_column = [&](node member) { out_ += 'c' + std::to_string(member); };
        if (holds_for_all(members, [&](node member) { return type_of(member).empty(); })) return write_query(root);
        out_ += "select ";
        list(members, 0, ", ", [&](node member) {
            add_column(member);
            if (!type_of(member).empty()) out_ += "::", out_ += type_of(member);
        });
        out_ += " from (", write_query(root), out_ += ") as inserted (";
        list(members, 0, ", ", add_column), out_ += ')';
    }

    /// Objects are written as one row of parameters, which follow those of the query.
    void write_inserted_rows(growing_array<node> const& verbs, scope const& tables) {
        table_shape const& table = *tables[0]->table;
        bool const has_query = tables[0]->arity > 0;
        growing_array<node> members;
        for (std::string_view const name :
             has_query ? lowering(terms_).column_names(verbs.front() - 1) : growing_array<std::string_view>()) {
            members.push_back(table.record->find(name));
            if (members.back() < 0)
                refuse("table `" + std::string(table.name) + "` has no member `" + std::string(name) +
                       "`; name the selected value with as");
        }
        while (!has_query && members.size() < table.record->members.size())
            members.push_back(static_cast<node>(members.size()));
        out_ += '(';
        list(members, 0, ", ", [&](node member) { add_name(table.column_name(static_cast<std::size_t>(member))); });
        out_ += ") ";
        if (has_query) {
            auto const outside = std::exchange(scopes_, {});
            write_inserted_query(verbs.front() - 1, table, members);
            scopes_ = outside;
        } else {
            out_ += "values (";
            list(members, 0, ", ", [&](node member) {
                out_ += '$' + std::to_string(parameters_.size() + 1 + static_cast<std::size_t>(member));
            });
            out_ += ')';
        }
    }

    void write_insert(growing_array<node> const& verbs, scope const& tables) {
        table_shape const& table = *tables[0]->table;
        out_ += "insert into ", write_source(*tables[0]), out_ += ' ';
        if (server_ != nullptr && tables[0]->arity == 0) out_ += server_->inserted_objects;
        else write_inserted_rows(verbs, tables);
        node const conflict = find_verb(verbs, term_kind::on_conflict);
        if (conflict == none) return;
        out_ += " on conflict";
        if (terms_[conflict].arity > 1) {
            out_ += " (";
            list(children(conflict), 1, ", ",
                 [&](node key) { add_name(table.column_name(static_cast<std::size_t>(terms_[key].ordinal))); });
            out_ += ')';
        }
        if (find_verb(verbs, term_kind::assign) == none) return void(out_ += " do nothing");
        out_ += " do update";
        is_in_conflict_ = true;
        write_assignments(verbs, tables);
        write_clauses(verbs, tables);
        is_in_conflict_ = false;
    }

    /// The rows that a change locks first are found by their primary key.
    void write_locked_rows(growing_array<node> const& verbs, scope const& tables) {
        table_shape const& table = *tables[0]->table;
        if (tables.size() > 1 || !table.has_primary_key())
            refuse("a query that locks and changes rows reads one table, which has a primary key");
        std::string_view before = " where (";
        for (std::string_view const next : {") in (select ", " from "}) {
            for (std::int16_t const member : table.keys[0].columns)
                out_ += std::exchange(before, ", "), add_name(table.column_name(static_cast<std::size_t>(member)));
            before = next;
        }
        out_ += before, write_source(*tables[0]);
        write_clauses(verbs, tables);
        out_ += ')';
    }

    /// UPDATE and DELETE: joined tables stand behind FROM and USING, what they are joined by among the conditions.
    void write_change(growing_array<node> const& verbs, scope const& tables, bool erases) {
        out_ += erases ? "delete from " : "update ";
        write_source(*tables[0]);
        write_assignments(verbs, tables);
        if (find_verb(verbs, term_kind::lock) != none) return write_locked_rows(verbs, tables);
        std::string_view before = erases ? " using " : " from ";
        for (std::size_t i = 1; i < tables.size(); ++i) {
            out_ += std::exchange(before, ", ");
            write_source(*tables[i]);
        }
        before = " where ";
        scope so_far;
        for (node at : verbs) {
            term const& said = terms_[at];
            bool const conditions = said.kind == term_kind::where || said.kind == term_kind::join;
            auto const parts = children(at);
            for (std::size_t i = 1; conditions && !said.absent && i < parts.size(); ++i) {
                out_ += std::exchange(before, " and ");
                write_condition(at, parts[i], tables, binding::and_);
            }
            if (said.kind == term_kind::join && parts.size() == 1) {
                out_ += std::exchange(before, " and ");
                write_join_keys(said, so_far);
            }
            if (is_source(said)) so_far.push_back(&said);
        }
    }

    void write_returning(growing_array<node> const& verbs, scope const& tables) {
        bool selected = false;
        for (node at : verbs) {
            if (terms_[at].kind != term_kind::select) continue;
            selected = true;
            out_ += " returning ";
            list(children(at), 1, ", ", [&](node part) { write(part, tables); });
        }
        if (!selected && given_) out_ += " returning ", write_all_columns(verbs);
    }
};

inline growing_array<term> with_resolved_members(array_view<term> terms) {
    growing_array<term> resolved(terms);
    if (wording const problem = resolve_inherited(resolved); !problem.empty())
        throw error(errc::ambiguous_column, std::string(problem.view()));
    return resolved;
}

inline std::string constant_text(array_view<term> terms, query_view const& lowered, server_dialect const* server) {
    growing_array<std::string_view> names;
    growing_array<std::uint8_t> lists;
    for (auto const& parameter : lowered.parameters) {
        names.push_back(lowered.name(parameter.name));
        lists.push_back(parameter.list);
    }
    return sql_writer(with_resolved_members(terms), std::move(names), std::move(lists), server).run();
}

}  // namespace detail

std::string sql_text(array_view<term> terms, query_view const& lowered) {
    return detail::constant_text(terms, lowered, nullptr);
}

std::string sql_text(array_view<term> terms, query_view const& lowered, server_dialect const& dialect) {
    return detail::constant_text(terms, lowered, &dialect);
}

std::string predicate_text(array_view<term> terms) {
    return detail::sql_writer(detail::with_resolved_members(terms), {}, {}).predicate();
}

composed_sql sql_of(array_view<term> terms, array_view<composed_argument> arguments) {
    growing_array<term> said = detail::with_resolved_members(terms);
    auto const given = [&](std::string_view name) {
        return std::ranges::find(arguments, name, &composed_argument::name);
    };
    std::vector<std::string_view> wanted;
    for (std::size_t at = 0; at < said.size(); ++at) {
        if (said[at].kind == term_kind::parameter) wanted.push_back(said[at].text);
        if (said[at].kind != term_kind::where || !said[at].flag) continue;
        // The children of a verb are the query and its conditions: only the latter are what is left out.
        std::size_t begin = at;
        for (int i = 1; i < said[at].arity; ++i) begin -= static_cast<std::size_t>(said[begin - 1].size);
        for (std::size_t i = begin; i < at; ++i) {
            if (said[i].kind != term_kind::parameter) continue;
            auto const argument = given(said[i].text);
            said[at].absent = said[at].absent || argument == arguments.end() || argument->is_null;
        }
    }
    for (composed_argument const& one : arguments) {
        if (std::ranges::find(wanted, one.name) == wanted.end())
            throw error(errc::undefined_parameter, "the query has no argument \"" + std::string(one.name) + "\"");
    }
    require_some_condition(said, [](std::string_view) { return true; });  // The others are marked as absent by now.
    detail::sql_writer writer(said, arguments);
    composed_sql made{writer.run(), {}};
    for (std::string_view const name : writer.parameters()) {
        if (given(name) == arguments.end())
            throw error(errc::undefined_parameter, "argument \"" + std::string(name) + "\" is not given");
        made.parameters.push_back(name);
    }
    return made;
}

}  // namespace phantomdb::query
