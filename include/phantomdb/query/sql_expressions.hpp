/// @file Defines `sql_expressions`: how values in a typed query are written as SQL. Private to query/to_sql.ipp.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/checked_tokens.hpp>
#include <phantomdb/query/lower.hpp>
#include <phantomdb/query/to_sql.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/numeric_text.hpp>
#include <phantomdb/value/temporal_text.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/validity.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::query::detail {

/// How tightly parts of an expression hold together; a part that holds less than its place asks for gets parentheses.
enum class binding : std::uint8_t { any, or_, and_, not_, comparison, operators, sum, product, sign, postfix };

/// Writes expressions. Queries within them are for who derives from it.
class sql_expressions {
public:
    sql_expressions(array_view<term> terms, growing_array<std::string_view> parameters,
                    growing_array<std::uint8_t> lists, server_dialect const* server = nullptr)
        : terms_(terms), parameters_(std::move(parameters)), lists_(std::move(lists)), server_(server) {}
    /// For a query that is put together at run time: parameters are numbered as they come.
    sql_expressions(array_view<term> terms, array_view<composed_argument> arguments)
        : terms_(terms), given_(arguments) {}

    growing_array<std::string_view> const& parameters() const { return parameters_; }

protected:
    ~sql_expressions() = default;
    virtual void write_query(node root) = 0;
    virtual void write_nested(node root) = 0;

    using scope = growing_array<term const*>;  // the from and join terms

    growing_array<node> children(node at) const { return children_of(terms_, at); }

    /// Whether the text is run, and not shown to a person. It then leaves nothing to keywords, precedence or inferred types.
    bool is_executed() const { return given_ || server_ != nullptr; }

    void add_name(std::string_view name) {
        bool plain = !is_executed() && !name.empty() && !(name[0] >= '0' && name[0] <= '9') && !is_reserved(name);
        for (char c : name) plain = plain && ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_');
        if (plain) {
            out_ += name;
            return;
        }
        out_ += '"';
        for (char c : name) out_ += c == '"' ? std::string_view("\"\"") : std::string_view(&c, 1);
        out_ += '"';
    }
    static bool is_reserved(std::string_view name) {
        return holds_for_any(checked::reserved_words,
                             [key = checked::key_of(name)](checked::keyword word) { return word.key == key; });
    }
    void add_text(std::string_view text) {
        out_ += '\'';
        for (char c : text) out_ += c == '\'' ? std::string_view("''") : std::string_view(&c, 1);
        out_ += '\'';
    }
    template <class Each>
    void list(growing_array<node> const& items, std::size_t from, std::string_view between, Each each) {
        for (std::size_t i = from; i < items.size(); ++i) {
            if (i > from) out_ += between;
            each(items[i]);
        }
    }

    void write_literal(term const& said) {
        switch (said.type.id) {
            case type_id::boolean: out_ += said.low != 0 ? "true" : "false"; return;
            case type_id::int2:
            case type_id::int4:
            case type_id::int8:
                if (is_executed() && (said.type.id != type_id::int4 || static_cast<std::int64_t>(said.low) < 0)) break;
                out_ += std::to_string(static_cast<std::int64_t>(said.low));
                return;
            case type_id::float4:
            case type_id::float8: {
                if (is_executed()) break;
                char digits[40];
                out_.append(digits, std::to_chars(digits, digits + sizeof digits, std::bit_cast<double>(said.low)).ptr);
                out_ += said.type.id == type_id::float4 ? "::real" : "::double precision";
                return;
            }
            case type_id::text:
                require_valid_text(said.text), add_text(said.text);
                if (server_ != nullptr) out_ += "::text";
                return;
            default: break;
        }
        literal packed{said.type, false, said.low, said.high, {}};
        datum const raw =
            physical_of(said.type.id) == physical::text ? datum{said.text} : datum_of(query_view{}, packed);
        if (is_executed()) {
            require_valid(said.type.id, raw);
            add_text(to_text(said.type, raw)), out_ += "::", out_ += facts(said.type.id).pg_name;
            return;
        }
        std::string text;
        switch (said.type.id) {
            case type_id::numeric: out_ += to_text(raw.n); return;
            case type_id::date: append_date_text(text, raw.i); break;
            case type_id::time: append_time_text(text, raw.i); break;
            case type_id::timestamp: append_timestamp_text(text, raw.i); break;
            case type_id::timestamptz: append_timestamp_text(text, raw.i), text += "+00"; break;
            default: text = to_text(said.type, raw); break;
        }
        add_text(text);
        out_ += "::";
        out_ += facts(said.type.id).pg_name;
    }

    void write(node at, scope const& tables, binding place = binding::any) {
        term const& said = terms_[at];
        auto parts = children(at);
        auto guarded = [&](binding own, auto body) {
            bool parentheses = own < place || (is_executed() && place > binding::comparison);
            if (parentheses) out_ += '(';
            body();
            if (parentheses) out_ += ')';
        };
        auto call_of = [&](std::string_view name) {
            out_ += name;
            out_ += '(';
            list(parts, 0, ", ", [&](node part) { write(part, tables); });
            out_ += ')';
        };
        auto infix = [&](binding own, std::string_view symbol) {
            guarded(own, [&] {
                write(parts[0], tables, own);
                out_ += ' ', out_ += symbol, out_ += ' ';
                write(parts[1], tables, static_cast<binding>(static_cast<int>(own) + 1));
            });
        };
        switch (said.kind) {
            case term_kind::column:
                if (!write_column(said, tables).empty()) out_ += "::text";
                break;
            case term_kind::literal: write_literal(said); break;
            case term_kind::null:
                out_ += "null";
                if (server_ != nullptr && said.type.id != type_id::unknown)
                    out_ += "::", out_ += facts(said.type.id).pg_name;
                break;
            case term_kind::parameter: write_parameter(said); break;
            case term_kind::window: write_window(parts, tables); break;
            case term_kind::filtered:
                write(parts[0], tables), out_ += " filter (where ";
                write(parts[1], tables), out_ += ')';
                break;
            case term_kind::whole: write_whole(said); break;
            case term_kind::nested: write_nested(at); break;
            case term_kind::array: out_ += "array[", write(parts[0], tables), out_ += ']'; break;
            case term_kind::text_match:
                guarded(binding::operators, [&] { write_text_match(said.text, parts, tables); });
                break;
            case term_kind::indexed_distance:
                infix(binding::operators, vector_operators[index_of(terms_[parts[0]], search_kind::vector).metric]);
                break;
            case term_kind::bm25: guarded(binding::operators, [&] { write_bm25(parts, tables); }); break;
            case term_kind::call:
                if (said.text == "extract") {
                    out_ += "extract(" + std::string(terms_[parts[0]].text) + " from ";
                    write(parts[1], tables);
                    out_ += ')';
                } else if (!said.flag) {
                    call_of(said.text);
                } else if (parts.size() == 1) {
                    guarded(binding::sign, [&] { out_ += said.text, write(parts[0], tables, binding::postfix); });
                } else if (is_comparison_symbol(said.text)) {
                    guarded(binding::comparison, [&] {
                        if (said.text == "=" && write_enum_lookup(parts[0], parts[1], tables)) return;
                        write(parts[0], tables, binding::operators);
                        out_ += ' ', out_ += said.text, out_ += ' ';
                        write(parts[1], tables, binding::operators);
                    });
                } else {
                    static constexpr std::string_view words[][2] = {
                        {"~~", "like"}, {"!~~", "not like"}, {"~~*", "ilike"}, {"!~~*", "not ilike"}};
                    std::string_view symbol = said.text;
                    for (auto const& word : words) {
                        if (word[0] == symbol) symbol = word[1];
                    }
                    infix(said.text == "+" || said.text == "-"                       ? binding::sum
                          : said.text == "*" || said.text == "/" || said.text == "%" ? binding::product
                                                                                     : binding::operators,
                          symbol);
                }
                break;
            case term_kind::aggregate:
                out_ += said.text;
                out_ += said.flag ? "(distinct " : "(";
                if (parts.empty()) out_ += '*';
                list(parts, 0, ", ", [&](node part) { write(part, tables); });
                out_ += ')';
                break;
            case term_kind::logical_and: infix(binding::and_, "and"); break;
            case term_kind::logical_or: infix(binding::or_, "or"); break;
            case term_kind::logical_not:
                guarded(binding::not_, [&] { out_ += "not ", write(parts[0], tables, binding::comparison); });
                break;
            case term_kind::is_null:
            case term_kind::is_not_null:
                guarded(binding::comparison, [&] {
                    write(parts[0], tables, binding::operators);
                    out_ += said.kind == term_kind::is_null ? " is null" : " is not null";
                });
                break;
            case term_kind::is_distinct:
                guarded(binding::comparison, [&] {
                    write(parts[0], tables, binding::operators);
                    out_ += said.flag ? " is not distinct from " : " is distinct from ";
                    write(parts[1], tables, binding::operators);
                });
                break;
            case term_kind::case_when:
                out_ += "case";
                for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
                    out_ += " when ", write(parts[i], tables);
                    out_ += " then ", write(parts[i + 1], tables);
                }
                if (parts.size() % 2 == 1) out_ += " else ", write(parts.back(), tables);
                out_ += " end";
                break;
            case term_kind::coalesce: call_of("coalesce"); break;
            case term_kind::nullif: call_of("nullif"); break;
            case term_kind::greatest: call_of("greatest"); break;
            case term_kind::least: call_of("least"); break;
            case term_kind::in_list:
                guarded(binding::comparison, [&] {
                    write(parts[0], tables, binding::operators);
                    if (is_list(parts)) {
                        out_ += said.flag ? " <> all (" : " = any (";
                        write(parts[1], tables);
                        out_ += ')';
                        return;
                    }
                    out_ += said.flag ? " not in (" : " in (";
                    list(parts, 1, ", ", [&](node part) { write(part, tables); });
                    out_ += ')';
                });
                break;
            case term_kind::cast: write_cast(parts[0], said.type, tables); break;
            case term_kind::path:
                if (said.flag && said.type.id != type_id::text) {
                    out_ += '(';
                    write_path(said, parts[0], tables);
                    out_ += ")::", out_ += facts(said.type.id).pg_name;
                } else {
                    guarded(binding::operators, [&] { write_path(said, parts[0], tables); });
                }
                break;
            case term_kind::exists:
                guarded(said.flag ? binding::not_ : binding::postfix, [&] {
                    out_ += said.flag ? "not exists (" : "exists (";
                    write_query(parts[0]), out_ += ')';
                });
                break;
            case term_kind::in_query:
                guarded(binding::comparison, [&] {
                    write(parts[0], tables, binding::operators);
                    out_ += said.flag ? " not in (" : " in (";
                    write_query(parts[1]), out_ += ')';
                });
                break;
            case term_kind::subquery: out_ += '(', write_query(parts[0]), out_ += ')'; break;
            case term_kind::named:
                write(parts[0], tables);
                out_ += " as ", add_name(said.text);
                break;
            case term_kind::output: add_name(said.text); break;
            case term_kind::descending:
            case term_kind::nulls_first:
            case term_kind::nulls_last: {
                std::string const direction = take_direction(at);
                write(at, tables), out_ += direction;
                break;
            }
            default: break;
        }
    }

    /// Returns the words that follow a sort key, and moves `key` to the value that is sorted by.
    std::string take_direction(node& key) const {
        std::string order, nulls;
        for (; terms_[key].kind >= term_kind::descending && terms_[key].kind <= term_kind::nulls_last; --key) {
            if (terms_[key].kind == term_kind::descending) order = " desc";
            else if (nulls.empty()) nulls = terms_[key].kind == term_kind::nulls_first ? " nulls first" : " nulls last";
        }
        return order + nulls;
    }

    /// Typed queries see the labels of an enum as text, so a server has to convert what they read and write.
    std::string_view enum_type(table_shape const& table, std::size_t member) const {
        return server_ == nullptr ? std::string_view() : server_->enum_type(table, member);
    }
    /// Compares an enum column in its own type, so that an index can serve. Returns false for other comparisons.
    bool write_enum_lookup(node column, node value, scope const& tables) {
        if (server_ == nullptr || filtered_ != &tables || terms_[column].kind != term_kind::column ||
            (terms_[value].kind != term_kind::literal && terms_[value].kind != term_kind::parameter))
            return false;
        // A member of type std::string may be compared with any text, which the conversion would reject.
        if (terms_[column].record->members[terms_[column].ordinal].labels.empty()) return false;
        std::size_t const before = out_.size();
        std::string_view const type = write_column(terms_[column], tables);
        if (type.empty()) return out_.resize(before), false;
        out_ += " = ", write(value, tables), out_ += "::", out_ += type;
        return true;
    }

    std::size_t number_of(std::string_view parameter) {
        for (std::size_t i = 0; i < parameters_.size(); ++i) {
            if (parameters_[i] == parameter) return i + 1;
        }
        parameters_.push_back(parameter);
        composed_argument const* const known = argument_named(parameter);
        lists_.push_back(known != nullptr && known->is_list);
        return parameters_.size();
    }
    composed_argument const* argument_named(std::string_view name) const {
        auto const found = std::ranges::find(*given_, name, &composed_argument::name);
        return found == given_->end() ? nullptr : &*found;
    }

    /// Without a type a fraction would be rounded to whatever it is compared with.
    void write_parameter(term const& said) {
        out_ += '$' + std::to_string(number_of(said.text));
        if (!given_) return;
        composed_argument const* const known = argument_named(said.text);
        type_id const type = said.type.id != type_id::unknown ? said.type.id
                             : known != nullptr               ? known->type
                                                              : type_id::unknown;
        if (type != type_id::unknown) out_ += "::", out_ += facts(type).pg_name;
    }

    void write_window(growing_array<node> const& parts, scope const& tables) {
        write(parts[0], tables, binding::postfix);
        out_ += " over (";
        std::string_view before;
        for (auto const& [kind, words] :
             {std::pair(term_kind::group_by, "partition by "), std::pair(term_kind::order_by, "order by ")}) {
            for (std::size_t i = 1; i < parts.size(); ++i) {
                if (terms_[parts[i]].kind != kind) continue;
                out_ += std::exchange(before, " "), out_ += words;
                list(children(parts[i]), 0, ", ", [&](node key) { write(key, tables); });
            }
        }
        for (node const part : parts) {
            if (terms_[part].kind != term_kind::frame) continue;
            static constexpr std::string_view units[] = {"range", "rows", "groups"};
            static constexpr std::string_view bounds[] = {"unbounded preceding", " preceding", "current row",
                                                          " following", "unbounded following"};
            out_ += before, out_ += units[terms_[part].ordinal], out_ += " between ";
            list(children(part), 0, " and ", [&](node end) {
                if (terms_[end].arity > 0) write(end - 1, tables, binding::postfix);
                out_ += bounds[terms_[end].ordinal];
            });
        }
        out_ += ')';
    }

    static std::string_view declared_name(term const& source) {
        return source.text.empty() ? source.table->name : source.text;
    }
    std::string_view name_of_source(term const& source) const {
        auto const alias = inner_names_.find(&source);
        return alias == inner_names_.end() ? declared_name(source) : alias->second;
    }
    /// Gives another name to each table of a subquery that would hide a table of the queries around it.
    void rename_hiding(scope const& tables) {
        for (term const* const inner : tables) {
            auto const has_name = [&](term const* outer) { return declared_name(*outer) == declared_name(*inner); };
            if (holds_for_any(scopes_, [&](scope const* outer) { return holds_for_any(*outer, has_name); }))
                inner_names_.try_emplace(inner, "inner " + std::to_string(inner_names_.size() + 1));
        }
    }

    /// Writes all columns of a table in the order of its struct.
    void write_whole(term const& source) {
        bool const is_absent = std::ranges::any_of(
            switched_off_, [&](term const* join) { return declared_name(*join) == declared_name(source); });
        std::string_view name = declared_name(source);
        for (term const* const table : *scopes_.back()) {
            if (declared_name(*table) == declared_name(source)) name = name_of_source(*table);
        }
        for (std::size_t i = 0; i < source.table->record->members.size(); ++i) {
            if (i > 0) out_ += ", ";
            if (is_absent) write_null(source.table->record->members[i]);
            else add_name(name), out_ += '.', add_name(source.table->column_name(i));
            if (!enum_type(*source.table, i).empty()) out_ += "::text";
        }
    }

    /// Whether an `in` names a parameter that is a list.
    bool is_list(growing_array<node> const& parts) {
        if (parts.size() != 2 || terms_[parts[1]].kind != term_kind::parameter) return false;
        return lists_[number_of(terms_[parts[1]].text) - 1];
    }
    void write_cast(node inner, sql_type to, scope const& tables) {
        write(inner, tables, binding::postfix);
        out_ += "::", out_ += to.modifier < 0 ? std::string(facts(to.id).pg_name) : name_of(to);
    }
    void write_path(term const& said, node document, scope const& tables) {
        write(document, tables, binding::operators);
        out_ += said.flag ? " ->> " : " -> ";
        add_text(said.text);
    }

    /// Throws `undefined_object` for a run-time query, which was not checked by the compiler.
    key_shape const& index_of(term const& column, search_kind kind) const {
        term const* const source = column.kind == term_kind::column ? source_of(column) : nullptr;
        int const key = source == nullptr ? -1 : source->table->only_index(kind, column.ordinal);
        if (key >= 0) return source->table->keys[static_cast<std::size_t>(key)];
        throw error(errc::undefined_object,
                    kind == search_kind::vector
                        ? "phantomdb: nearest needs a column with exactly one vector_index, or a metric"
                    : kind == search_kind::bm25
                        ? "phantomdb: bm25 needs a column with exactly one bm25_index"
                        : "phantomdb: matches needs a column with exactly one text_index, or a configuration");
    }

    void write_text_match(std::string_view configuration, growing_array<node> const& parts, scope const& tables) {
        if (configuration.empty()) configuration = index_of(terms_[parts[0]], search_kind::text).configuration;
        out_ += "to_tsvector(", add_text(configuration), out_ += ", ", write(parts[0], tables);
        out_ += ") @@ websearch_to_tsquery(", add_text(configuration), out_ += ", ", write(parts[1], tables),
            out_ += ')';
    }

    void write_bm25(growing_array<node> const& parts, scope const& tables) {
        write(parts[0], tables), out_ += " <@> to_bm25query(", write(parts[1], tables), out_ += ", ";
        std::string before = std::exchange(out_, {});
        add_name(index_of(terms_[parts[0]], search_kind::bm25).name);
        add_text(std::exchange(out_, std::move(before))), out_ += ')';
    }

    static bool has_column(term const& source, term const& column) {
        return is_same(*source.table->record, *column.record) && (column.text.empty() || source.text == column.text);
    }

    /// As in the lowering, the innermost query comes first, and in it a table without an alias.
    term const* source_of(term const& column) const {
        term const* source = nullptr;
        for (std::size_t depth = scopes_.size(); source == nullptr && depth-- > 0;) {
            for (term const* table : *scopes_[depth]) {
                if (has_column(*table, column) && (source == nullptr || table->text.empty())) source = table;
            }
        }
        return source;
    }

    /// Returns the column's `enum_type`.
    std::string_view write_column(term const& said, scope const& tables) {
        auto const here = std::ranges::count_if(tables, [&](term const* table) { return has_column(*table, said); });
        term const* const source = source_of(said);
        auto const member = static_cast<std::size_t>(said.ordinal);
        std::string_view const table = source == nullptr ? said.text : name_of_source(*source);
        std::string_view const name =
            source == nullptr ? said.record->members[member].name : source->table->column_name(member);
        std::size_t visible = 0;
        for (auto const* one : scopes_) visible += one->size();
        if (here == 0 && is_switched_off(said)) return write_null(said.record->members[member]), "";
        if (table.empty()) {
            throw error(errc::undefined_table, "phantomdb: column `" + std::string(name) + "` of struct `" +
                                                   std::string(said.record->name) +
                                                   "` is not in this query; add its table with from or join");
        }
        if (said.flag) out_ += "excluded.";
        else if (visible > 1 || here == 0 || is_in_conflict_ || is_executed()) add_name(table), out_ += '.';
        add_name(name);
        return source == nullptr ? "" : enum_type(*source->table, member);
    }

    /// Whether a column is one of a join that is not there.
    bool is_switched_off(term const& said) const {
        return std::ranges::any_of(switched_off_, [&](term const* join) {
            return is_same(*join->table->record, *said.record) && (said.text.empty() || said.text == join->text);
        });
    }
    void write_null(member_shape const& of) { out_ += "null::", out_ += facts(of.type.id).pg_name; }

    array_view<term> terms_;
    std::optional<array_view<composed_argument>> given_;  // of a query that is put together at run time
    growing_array<std::string_view> parameters_;
    growing_array<std::uint8_t> lists_;  // by parameter: whether it is one
    server_dialect const* server_ = nullptr;
    scope const* filtered_ = nullptr;  // the tables whose WHERE is being written
    growing_array<scope const*> scopes_;
    growing_array<term const*> switched_off_;  // joins
    bool is_in_conflict_ = false;              // ON CONFLICT also sees the incoming row.
    std::map<term const*, std::string> inner_names_;
    std::string out_;
};

}  // namespace phantomdb::query::detail
