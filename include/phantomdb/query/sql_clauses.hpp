/// @file Defines `sql_clauses`, which writes the clauses of a typed query's SELECT as SQL. Private to query/to_sql.ipp.
#pragma once

#include <phantomdb/query/sql_expressions.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::query::detail {

/// Its functions take the verbs of one query, from first to last. The derived class writes whole statements.
class sql_clauses : public sql_expressions {
public:
    using sql_expressions::sql_expressions;

protected:
    ~sql_clauses() = default;

    [[noreturn]] static void refuse(std::string const& sentence) {
        throw error(errc::syntax_error, "phantomdb: " + sentence);
    }
    static bool is_source(term const& verb) { return names_table(verb); }
    node find_verb(growing_array<node> const& verbs, term_kind kind) const {
        auto const at =
            std::ranges::find_if(verbs, [&](node verb) { return terms_[verb].kind == kind && !terms_[verb].absent; });
        return at == verbs.end() ? none : *at;
    }

    /// All columns of all tables, each table's in the order of its struct.
    void write_all_columns(growing_array<node> const& verbs) {
        std::string_view before;
        for (node at : verbs) {
            term const& said = terms_[at];
            if (!is_source(said)) continue;
            out_ += std::exchange(before, ", ");
            write_whole(said);
        }
    }

    /// Returns the arguments of the verbs of one kind.
    growing_array<node> parts_of(array_view<node> verbs, term_kind kind) const {
        growing_array<node> parts;
        for (node const at : verbs) {
            if (terms_[at].kind == kind && !terms_[at].absent) parts.append(array_view(children(at)).subspan(1));
        }
        return parts;
    }

    /// A `where_given` that is tested row by row also holds if one of its arguments is null.
    void write_condition(node verb, node condition, scope const& tables, binding place) {
        scope const* const outer = std::exchange(filtered_, &tables);
        if (terms_[verb].kind == term_kind::where && terms_[verb].flag && terms_[verb].ordinal == 1) {
            out_ += '(';
            for (node at = children(verb)[0] + 1; at < verb; ++at) {
                if (terms_[at].kind == term_kind::parameter) write(at, tables), out_ += " is null or ";
            }
            write(condition, tables, binding::or_), out_ += ')';
        } else {
            write(condition, tables, place);
        }
        filtered_ = outer;
    }

    /// A column of a result: the value `at`, or a member of the table that `at` names.
    struct output_column {
        node at = none, member = none;
        std::size_t number = 0;  ///< It counts from 1, and is 0 if there is no such column.
    };
    /// Returns the first column that a sort key names or repeats. A set operation has the columns of its left side.
    output_column find_output(node root, node key) const {
        growing_array<node> values;
        for (node at = root;; at = children(at)[0]) {
            if (terms_[at].kind == term_kind::select) {
                values = parts_of({at}, term_kind::select);
                break;
            }
            if (is_source(terms_[at])) values.append(std::exchange(values, {at}));
            if (terms_[at].arity == 0) break;
        }
        auto const subtree = [&](node at) {
            auto const size = static_cast<std::size_t>(terms_[at].size);
            return terms_.subspan(static_cast<std::size_t>(at) + 1 - size, size);
        };
        growing_array<std::string_view> const names = lowering(terms_).column_names(root);
        std::size_t number = 0;
        auto const next_has_name = [&] {
            return names[number++] == terms_[key].text && terms_[key].kind == term_kind::output;
        };
        for (node value : values) {
            if (terms_[value].kind == term_kind::whole || is_source(terms_[value])) {
                record_shape const& record = *terms_[value].table->record;
                for (node member = 0; member < static_cast<node>(record.members.size()); ++member) {
                    if (next_has_name() || column_term(value, member) == terms_[key]) return {value, member, number};
                }
                continue;
            }
            if (terms_[value].kind == term_kind::named) --value;
            if (next_has_name() || subtree(value) == subtree(key)) return {value, none, number};
        }
        return {};
    }
    term column_term(node table, node member) const {
        record_shape const* const record = terms_[table].table->record;
        return {.kind = term_kind::column,
                .ordinal = static_cast<std::int16_t>(member),
                .text = terms_[table].text,
                .record = record};
    }

    /// Writes a key as an expression. SQL would take a plain integer for the number of a column.
    void write_key_value(growing_array<node> const& verbs, node key, scope const& tables, binding place) {
        if (terms_[key].kind == term_kind::output) {
            output_column const output = find_output(verbs.back(), key);
            if (output.member != none) return void(write_column(column_term(output.at, output.member), tables));
            if (output.at != none) key = output.at;
        } else if (terms_[key].kind == term_kind::literal &&
                   terms_[key].flag) {  // SQL text selects only single values.
            key = parts_of(verbs, term_kind::select)[terms_[key].low - 1];
            if (terms_[key].kind == term_kind::named) --key;
        }
        if (terms_[key].kind == term_kind::literal) write_cast(key, terms_[key].type, tables);
        else write(key, tables, place);
    }

    /// Text that is run sorts by the numbers of result columns, because SQL may give them other names.
    void write_sort_key(growing_array<node> const& verbs, node key, scope const& tables) {
        std::string const direction = take_direction(key);
        if (terms_[key].kind == term_kind::literal && terms_[key].flag)
            return void(out_ += std::to_string(terms_[key].low) + direction);
        bool const is_named = terms_[key].kind == term_kind::output;
        bool const is_numbered = is_named ? is_executed() : tables.empty();
        if (std::size_t const number = is_numbered ? find_output(verbs.back(), key).number : 0)
            out_ += std::to_string(number);
        else if (is_named) write(key, tables);
        else write_key_value(verbs, key, tables, binding::any);
        out_ += direction;
    }

    /// Writes WHERE and all that follows it.
    void write_clauses(growing_array<node> const& verbs, scope const& tables) {
        bool const is_grouped = find_verb(verbs, term_kind::group_by) != none;
        node const after = find_verb(verbs, term_kind::after), related = find_verb(verbs, term_kind::related);
        auto clause = [&](term_kind kind, std::string_view word, std::string_view between, binding place) {
            bool const is_related = related != none && kind == term_kind::where;
            bool const is_paged = after != none && kind == (is_grouped ? term_kind::having : term_kind::where);
            if (is_related) out_ += std::exchange(word, between), write_related(terms_[related], *tables[0]);
            if (parts_of(verbs, kind).size() == 1 && !is_related && !is_paged) place = binding::any;
            for (node const verb : verbs) {
                for (node const part : parts_of({verb}, kind)) {
                    out_ += std::exchange(word, between);
                    if (kind == term_kind::where) write_condition(verb, part, tables, place);
                    else if (kind == term_kind::order_by) write_sort_key(verbs, part, tables);
                    else if (kind == term_kind::group_by) write_key_value(verbs, part, tables, place);
                    else write(part, tables, place);
                }
            }
            if (is_paged) out_ += word, write_after(verbs, tables, number_of(terms_[after - 1].text));
        };
        clause(term_kind::where, " where ", " and ", binding::and_);
        clause(term_kind::group_by, " group by ", ", ", binding::any);
        clause(term_kind::having, " having ", " and ", binding::and_);
        clause(term_kind::order_by, " order by ", ", ", binding::any);
        clause(term_kind::take, " limit ", "", binding::any);
        clause(term_kind::skip, " offset ", "", binding::any);
        if (node const lock = find_verb(verbs, term_kind::lock); lock != none) {
            static constexpr std::string_view waits[] = {"", " skip locked", " nowait"};
            out_ +=
                static_cast<lock_strength>(terms_[lock].ordinal) == lock_strength::share ? " for share" : " for update";
            if (tables.size() > 1) out_ += " of ", add_name(name_of_source(*tables[0]));
            out_ += waits[terms_[lock].low];
        }
    }

    /// The values of the cursor are the parameters from number `first` on.
    void write_after(growing_array<node> const& verbs, scope const& tables, std::size_t first) {
        growing_array<node> const keys = parts_of(verbs, term_kind::order_by);
        for (std::size_t i = 0; i < keys.size(); ++i) {
            node key = keys[i];
            bool const is_descending = take_direction(key).starts_with(" desc");
            auto const compare = [&](std::string_view suffix) {
                write_key_value(verbs, key, tables, binding::operators);
                out_ += is_descending ? " <" : " >", out_ += suffix, out_ += " $" + std::to_string(first + i);
            };
            if (i + 1 == keys.size()) compare("");
            else compare("="), out_ += " and (", compare(""), out_ += " or ";
        }
        out_.append(keys.size() - 1, ')');
    }

    /// The lowering has made sure that one foreign key connects `inner` with the query around it.
    void write_related(term const& verb, term const& inner) {
        for (bool const is_outer_key : {true, false}) {
            for (term const* const outer : *scopes_[scopes_.size() - 2]) {
                term const &from = is_outer_key ? *outer : inner, &to = is_outer_key ? inner : *outer;
                for (foreign_key_shape const& key : from.table->foreign_keys) {
                    if (!(is_outer_key && verb.flag) && is_same(*key.referenced, *to.table->record))
                        return write_key(from, to, key);
                }
            }
        }
    }

    void write_source(term const& source) {
        auto const defines_it = [&](term const& verb) {
            return verb.kind == term_kind::with && !verb.absent && verb.table == source.table;
        };
        if (server_ != nullptr && !holds_for_any(terms_, defines_it)) add_name(server_->schema), out_ += '.';
        add_name(source.table->name);
        if (!source.text.empty() || inner_names_.contains(&source)) out_ += " as ", add_name(name_of_source(source));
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
        bool const has_reader = is_executed() || (scopes_.size() == 1 && &terms_[verbs.back()] != &terms_.back());
        if (!selected && has_reader) write_all_columns(verbs);  // Its reader counts columns.
        else if (!selected) out_ += '*';
        if (server_ == nullptr || !holds_for_any(verbs, [&](node at) { return terms_[at].kind == term_kind::after; }))
            return;
        for (node key : parts_of(verbs, term_kind::order_by)) {
            take_direction(key);
            out_ += ", ", write_key_value(verbs, key, tables, binding::any);
        }
    }

    void write_sources(growing_array<node> const& verbs, scope const& tables) {
        scope so_far;
        for (node at : verbs) {
            term const& said = terms_[at];
            if (!is_source(said) || said.absent) continue;
            static constexpr std::string_view words[] = {" join ", " left join ", " right join ", " full join "};
            out_ += said.kind == term_kind::from ? " from " : words[static_cast<int>(said.join)];
            write_source(said);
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

    void write_key(term const& from, term const& to, foreign_key_shape const& key) {
        for (std::size_t i = 0; i < key.columns.size(); ++i) {
            if (i > 0) out_ += " and ";
            add_name(name_of_source(from)), out_ += '.',
                add_name(from.table->column_name(static_cast<std::size_t>(key.columns[i])));
            out_ += " = ";
            add_name(name_of_source(to)), out_ += '.',
                add_name(to.table->column_name(static_cast<std::size_t>(key.referenced_columns[i])));
        }
    }

    /// A join along a foreign key: the lowering has made sure that there is exactly one.
    void write_join_keys(term const& newest, scope const& others) {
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
                   std::string(name_of_source(newest)) + "` with this query; specify the condition of the join");
        }
        write_key(*only.from, *only.to, *only.key);
    }
};

}  // namespace phantomdb::query::detail
