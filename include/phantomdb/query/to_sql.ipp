/// @file Defines what query/to_sql.hpp declares: how the terms of a query are written as SQL.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/change_conditions.hpp>
#include <phantomdb/query/lower.hpp>
#include <phantomdb/query/sql_expressions.hpp>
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
class sql_writer final : public sql_expressions {
public:
    using sql_expressions::sql_expressions;

    std::string run() {
        write_query(static_cast<node>(terms_.size()) - 1);
        return std::move(out_);
    }

private:
    static bool is_source(term const& verb) { return verb.kind == term_kind::from || verb.kind == term_kind::join; }

    /// All columns of all tables, each table's in the order of its struct.
    void write_all_columns(growing_array<node> const& verbs) {
        std::string_view before;
        for (node at : verbs) {
            term const& said = terms_[at];
            if (!is_source(said)) continue;
            for (std::size_t i = 0; i < said.table->record->members.size(); ++i) {
                out_ += std::exchange(before, ", ");
                if (said.absent) {
                    write_null(said.table->record->members[i]);
                    continue;
                }
                add_name(said.text.empty() ? said.table->name : said.text), out_ += '.';
                add_name(said.table->column_name(i));
            }
        }
    }

    void write_common_tables(growing_array<node> const& verbs) {
        auto const is_there = [&](node at) { return terms_[at].kind == term_kind::with && !terms_[at].absent; };
        bool const recursive = std::ranges::any_of(verbs, [&](node at) { return is_there(at) && terms_[at].flag; });
        std::string_view before = recursive ? "with recursive " : "with ";
        for (node at : verbs) {
            if (!is_there(at)) continue;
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

    /// A side of a union and its like: what binds less than that gets parentheses.
    void write_side(node root) {
        bool stands_alone = true;
        for (node at = root;; at = children(at)[0]) {
            term_kind const verb = terms_[at].kind;
            stands_alone = stands_alone && verb != term_kind::set_operation && verb != term_kind::order_by &&
                           verb != term_kind::take && verb != term_kind::skip && verb != term_kind::with;
            if (verb == term_kind::from || verb == term_kind::set_operation) break;
        }
        if (!stands_alone) out_ += '(';
        write_query(root);
        if (!stands_alone) out_ += ')';
    }

    [[noreturn]] static void refuse(std::string const& sentence) {
        throw error(errc::syntax_error, "phantomdb: " + sentence);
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
            takes += said.kind == term_kind::take, skips += said.kind == term_kind::skip;
            selects += said.kind == term_kind::select;
            bool const goes_with_changes = is_source(said) || said.kind == term_kind::where ||
                                           said.kind == term_kind::select || said.kind == term_kind::assign ||
                                           said.kind == term_kind::erase || said.kind == term_kind::with ||
                                           said.kind == term_kind::allow_all_rows;
            if (changes && !goes_with_changes) refuse("only join, where and select go with assign and erase");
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
            if (terms_[at].kind == term_kind::from || terms_[at].kind == term_kind::set_operation) break;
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
        scopes_.push_back(&tables);
        bool erases = false, assigns = false;
        for (node at : verbs) {
            erases = erases || (terms_[at].kind == term_kind::erase && !terms_[at].absent);
            assigns = assigns || (terms_[at].kind == term_kind::assign && !terms_[at].absent);
        }
        if (given_) require_sense(verbs, erases, assigns);
        if (erases || assigns) {
            write_change(verbs, tables, erases);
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
        auto clause = [&](term_kind kind, std::string_view word, std::string_view between, binding place) {
            growing_array<node> said;
            for (node at : verbs) {
                if (terms_[at].kind != kind || terms_[at].absent) continue;
                said.append(array_view(children(at)).subspan(1));
            }
            for (std::size_t i = 0; i < said.size(); ++i) {
                out_ += i == 0 ? word : between;
                write(said[i], tables, said.size() > 1 ? place : binding::any);
            }
        };
        clause(term_kind::where, " where ", " and ", binding::and_);
        clause(term_kind::group_by, " group by ", ", ", binding::any);
        clause(term_kind::having, " having ", " and ", binding::and_);
        clause(term_kind::order_by, " order by ", ", ", binding::any);
        clause(term_kind::take, " limit ", "", binding::any);
        clause(term_kind::skip, " offset ", "", binding::any);
        leave_query(joins_before);
    }

    /// UPDATE and DELETE: joined tables stand behind FROM and USING, what they are joined by among the conditions.
    void write_change(growing_array<node> const& verbs, scope const& tables, bool erases) {
        auto add_table = [&](term const& said) {
            add_name(said.table->name);
            if (!said.text.empty()) out_ += " as ", add_name(said.text);
        };
        out_ += erases ? "delete from " : "update ";
        add_table(*tables[0]);
        std::string_view before = " set ";
        for (node at : verbs) {
            if (terms_[at].kind != term_kind::assign || terms_[at].absent) continue;
            out_ += std::exchange(before, ", ");
            add_name(tables[0]->table->column_name(static_cast<std::size_t>(terms_[at].ordinal)));
            out_ += " = ";
            write(at - 1, tables);
        }
        before = erases ? " using " : " from ";
        for (std::size_t i = 1; i < tables.size(); ++i) {
            out_ += std::exchange(before, ", ");
            add_table(*tables[i]);
        }
        before = " where ";
        scope so_far;
        for (node at : verbs) {
            term const& said = terms_[at];
            bool const conditions = said.kind == term_kind::where || said.kind == term_kind::join;
            auto const parts = children(at);
            for (std::size_t i = 1; conditions && !said.absent && i < parts.size(); ++i) {
                out_ += std::exchange(before, " and ");
                write(parts[i], tables, binding::and_);
            }
            if (said.kind == term_kind::join && parts.size() == 1) {
                out_ += std::exchange(before, " and ");
                write_join_keys(said, so_far);
            }
            if (is_source(said)) so_far.push_back(&said);
        }
        bool selected = false;
        for (node at : verbs) {
            if (terms_[at].kind != term_kind::select) continue;
            selected = true;
            out_ += " returning ";
            list(children(at), 1, ", ", [&](node part) { write(part, tables); });
        }
        if (!selected && given_) out_ += " returning ", write_all_columns(verbs);
    }

    void write_selection(growing_array<node> const& verbs, scope const& tables) {
        out_ += "select ";
        bool selected = false;
        for (node at : verbs) {
            if (terms_[at].kind == term_kind::distinct && !terms_[at].absent) out_ += "distinct ";
        }
        for (node at : verbs) {
            if (terms_[at].kind != term_kind::select) continue;
            selected = true;
            list(children(at), 1, ", ", [&](node part) { write(part, tables); });
        }
        if (selected) return;
        if (given_) write_all_columns(verbs);
        else out_ += '*';
    }

    void write_sources(growing_array<node> const& verbs, scope const& tables) {
        scope so_far;
        for (node at : verbs) {
            term const& said = terms_[at];
            if (!is_source(said) || said.absent) continue;
            static constexpr std::string_view words[] = {" join ", " left join ", " right join ", " full join "};
            out_ += said.kind == term_kind::from ? " from " : words[static_cast<int>(said.join)];
            add_name(said.table->name);
            if (!said.text.empty()) out_ += " as ", add_name(said.text);
            if (said.kind == term_kind::join) {
                out_ += " on ";
                auto parts = children(at);
                if (parts.size() > 1) {
                    for (std::size_t i = 1; i < parts.size(); ++i) {
                        if (i > 1) out_ += " and ";
                        write(parts[i], tables, binding::and_);
                    }
                } else {
                    write_join_keys(said, so_far);
                }
            }
            so_far.push_back(&said);
        }
    }

    /// A join along a foreign key: the lowering has made sure that there is exactly one.
    void write_join_keys(term const& newest, scope const& others) {
        auto name = [](term const& table) { return table.text.empty() ? table.table->name : table.text; };
        auto write_key = [&](term const& from, term const& to, foreign_key_shape const& key) {
            for (std::size_t i = 0; i < key.columns.size(); ++i) {
                if (i > 0) out_ += " and ";
                add_name(name(from)), out_ += '.',
                    add_name(from.table->column_name(static_cast<std::size_t>(key.columns[i])));
                out_ += " = ";
                add_name(name(to)), out_ += '.',
                    add_name(to.table->column_name(static_cast<std::size_t>(key.referenced_columns[i])));
            }
        };
        struct candidate {
            term const *from = nullptr, *to = nullptr;
            foreign_key_shape const* key = nullptr;
        } only;
        int count = 0;
        for (term const* other : others) {
            for (auto const& key : newest.table->foreign_keys) {
                if (is_same(*key.referenced, *other->table->record)) only = {&newest, other, &key}, ++count;
            }
            for (auto const& key : other->table->foreign_keys) {
                if (is_same(*key.referenced, *newest.table->record)) only = {other, &newest, &key}, ++count;
            }
        }
        if (count != 1) {
            refuse((count == 0 ? "no foreign key connects table `" : "several foreign keys connect table `") +
                   std::string(name(newest)) + "` with this query; specify the condition of the join");
        }
        write_key(*only.from, *only.to, *only.key);
    }
};

}  // namespace detail

std::string sql_text(array_view<term> terms, query_view const& lowered) {
    growing_array<std::string_view> names;
    growing_array<std::uint8_t> lists;
    for (auto const& parameter : lowered.parameters) {
        names.push_back(lowered.name(parameter.name));
        lists.push_back(parameter.list);
    }
    return detail::sql_writer(terms, std::move(names), std::move(lists)).run();
}

composed_sql sql_of(array_view<term> terms, array_view<composed_argument> arguments) {
    std::vector<term> said(terms.begin(), terms.end());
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
