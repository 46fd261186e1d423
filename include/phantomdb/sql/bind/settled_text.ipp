#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/value/fixed_time_zone.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql {

namespace {

/// Whether a text is read as `value` under whatever settings, at any time.
bool is_settled(std::string_view text, sql_type type, datum value) {
    for (date_order order : {date_order::mdy, date_order::dmy, date_order::ymd}) {
        format_settings other;
        other.order = order;
        other.now = static_cast<std::int64_t>(order) * 30 * microseconds_per_day;
        other.zone = &fixed_offset_zone(static_cast<std::int32_t>(order) * 3600);
        if (order == date_order::dmy) other.intervals = interval_style::sql_standard;
        try {
            arena memory;
            datum const read = parse_text(type, text, memory, other);
            bool const same = type.id == type_id::interval ? read.v == value.v
                              : is_packed(type.id)         ? read.t == value.t
                                                           : read.i == value.i;
            if (!same) return false;
        } catch (error const&) {
            return false;
        }
    }
    return true;
}

}  // namespace

std::string text_edits::apply(std::string_view text, std::size_t begin, std::size_t end) const {
    std::string made;
    std::size_t at = begin;
    auto pair = parentheses_.lower_bound(begin);
    auto const copy_up_to = [&](std::size_t place) {
        for (; pair != parentheses_.end() && pair->first <= place; ++pair) {
            if (pair->first > at) made.append(text.substr(at, pair->first - at));
            at = std::max(at, pair->first);
            made.append(pair->second.closing, ')').append(pair->second.opening, '(');
        }
        made.append(text.substr(at, place - at));
    };
    // What is added at the very end of the text belongs to no clause behind it.
    std::size_t const limit = end == text.size() ? end + 1 : end;
    for (auto edit = edits_.lower_bound(begin); edit != edits_.end() && edit->first < limit; ++edit) {
        if (edit->first < at) continue;  // inside of one before
        copy_up_to(edit->first);
        made.append(edit->second.text);
        at = edit->first + edit->second.length;
    }
    copy_up_to(end);
    return made;
}

void settle_constants(bound_statement const& bound, std::string_view text, text_edits& edits) {
    query::query_view const q = bound.query.view();
    for (bound_call const& call : bound.calls) {
        if (call.location >= 0 && !call.missing_prefix.empty())
            edits.insert(static_cast<std::size_t>(call.location), call.missing_prefix);
    }
    for (std::size_t i = 0; i < bound.literal_sources.size(); ++i) {
        literal_source const& source = bound.literal_sources[i];
        query::literal const& read = q.literals[i];
        if (source.how != literal_source::step::read || source.from < 0 || read.null) continue;
        literal_source const& token = bound.literal_sources[static_cast<std::size_t>(source.from)];
        if (token.how != literal_source::step::token || token.location < 0) continue;
        datum const value = query::datum_of(q, read);
        auto const at = static_cast<std::size_t>(token.location);
        bool const is_named = read.type.id == type_id::regclass || read.type.id == type_id::regtype ||
                              read.type.id == type_id::regnamespace || read.type.id == type_id::regrole;
        if (is_named && value.i >= schema::first_user_id) {
            edits.replace(at, constant_size(text, at),
                          quote_text(std::to_string(value.i)) + "::" + std::string(facts(read.type.id).name));
            continue;
        }
        char const category = facts(subtype_of(read.type.id)).category;
        if (category != 'D' && category != 'T') continue;
        std::string_view const characters = query::datum_of(q, q.literals[static_cast<std::size_t>(source.from)]).t;
        if (is_settled(characters, read.type, value)) continue;
        edits.replace(at, constant_size(text, at), quote_text(to_text(read.type, value)));
    }
}

void settle_names(bound_statement const& bound, std::string_view text, text_edits& edits) {
    auto const length_to_star = [&](std::size_t at) {
        token_reader reader(text, at);
        token t = reader.next();
        while (!t.is('*') && !t.text.empty()) t = reader.next();
        return t.end() - at;
    };
    // ONLY and a parenthesis may stand between the word TABLE and the name.
    auto const word_table_before = [&](std::size_t at) {
        token_reader reader(text);
        token word;
        for (token t = reader.next(); !t.text.empty() && t.begin < at; t = reader.next()) {
            if (t.is_word("table")) word = t;
        }
        return word;
    };
    for (noted_name const& name : bound.names) {
        if (name.location < 0) continue;  // of the query that CREATE RECURSIVE VIEW is short for
        auto const at = static_cast<std::size_t>(name.location);
        switch (name.what) {
            case noted_name::kind::prefix: edits.insert(at, name.text); break;
            case noted_name::kind::word: edits.replace(at, token_reader(text, at).next().text.size(), name.text); break;
            case noted_name::kind::star: edits.replace(at, length_to_star(at), name.text); break;
            case noted_name::kind::table: {
                token const word = word_table_before(at);
                edits.replace(word.begin, word.text.size(), "SELECT " + name.text + " FROM");
                break;
            }
            case noted_name::kind::column:
            case noted_name::kind::qualifier:
            case noted_name::kind::relation: break;  // see rename_in_text
        }
    }
}

void rename_in_text(bound_statement const& bound, ast statement, std::string_view text, text_edits& edits) {
    // Columns that stand in a select list by themselves give it their names.
    std::set<std::int64_t> outputs;
    walk(statement, [&](std::string_view kind, boost::json::value const& fields) {
        ast const target(&fields);
        if (kind != "SelectStmt" && kind != "larg" && kind != "rarg") return;  // the latter: sides of UNION and its kin
        for (ast one : target.list("targetList")) {
            if (!one.has("name") && one["val"].is("ColumnRef")) outputs.insert(one["val"].location());
        }
    });
    for (noted_name const& name : bound.names) {
        if (name.what != noted_name::kind::column && name.what != noted_name::kind::relation) continue;
        token_reader reader(text, static_cast<std::size_t>(name.location));
        token const first = reader.next();
        token last = first;
        for (token t = reader.next(); t.is('.'); t = reader.next()) last = reader.next();
        bool const is_column = name.what == noted_name::kind::column;
        std::size_t const begin = is_column ? last.begin : first.begin;
        std::string const output = is_column && outputs.contains(name.location) ? " AS " + std::string(last.text) : "";
        edits.replace(begin, last.end() - begin, name.text + output);
    }
}

}  // namespace phantomdb::sql
