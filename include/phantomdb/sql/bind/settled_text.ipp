#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/value/array.hpp>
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

/// Gives an untyped `tsvector` constant its type. Without one, `||` in stored text takes the constant for text.
void settle_tsvector(std::string_view text, std::size_t at, text_edits& edits) {
    std::size_t const size = constant_size(text, at);
    token_reader reader(text);
    token before;
    for (token t = reader.next(); !t.text.empty() && t.begin < at; t = reader.next()) before = t;
    token const after = token_reader(text, at + size).next();
    bool const follows_type = before.is_word("tsvector") || before.text == "\"tsvector\"";
    if (!follows_type && !after.is(':')) edits.replace(at, size, std::string(text.substr(at, size)) + "::tsvector");
}

/// Writes an array as `ARRAY[…]`. Throws `feature_not_supported` for lower bounds other than 1, which that cannot express.
template <class Spell>
std::string array_constructor(array_value const& array, Spell const& spell) {
    std::vector<std::string> items;
    for (std::size_t i = 0; i < array.size(); ++i) items.push_back(spell(array[i]));
    for (std::size_t level = items.empty() ? 0 : array.dimensions(); level-- > 0;) {
        if (array.dimension(level).first != 1)
            throw error(errc::feature_not_supported, "a stored array of object names must have the lower bound 1");
        auto const length = static_cast<std::size_t>(array.dimension(level).length);
        std::vector<std::string> rows(items.size() / length);
        for (std::size_t i = 0; i < items.size(); ++i)
            rows[i / length] += (i % length == 0 ? "ARRAY[" : ", ") + items[i] + (i % length + 1 == length ? "]" : "");
        items = std::move(rows);
    }
    return items.empty() ? std::string() : items.front();
}

/// Returns the end of the table, function or parenthesized item of FROM that `reader` stands before.
std::size_t end_of_from_item(token_reader reader) {
    constexpr std::string_view followers[] = {
        "cross", "except",  "fetch",  "for", "full",  "group",     "having", "inner", "intersect", "join",  "left",
        "limit", "natural", "offset", "on",  "order", "returning", "right",  "union", "using",     "where", "window"};
    token last = reader.next();
    int depth = last.is('(') ? 1 : 0;
    for (token t = reader.next(); !t.text.empty(); last = t, t = reader.next()) {
        bool const is_keyword = !last.is('.') && !last.is_word("lateral") &&
                                std::ranges::any_of(followers, [&](std::string_view word) { return t.is_word(word); });
        if (depth == 0 && (is_keyword || t.is(',') || t.is(')') || t.is(';'))) break;
        depth += t.is('(') - t.is(')');
    }
    return last.end();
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
    for (bound_call const& call : bound.calls) {
        if (call.location >= 0 && !call.missing_prefix.empty())
            edits.insert(static_cast<std::size_t>(call.location), call.missing_prefix);
    }
    each_read_constant(bound, [&](std::size_t at, sql_type type, datum value, std::string_view) {
        if (type.id == type_id::tsvector && text.find("||") != text.npos) return settle_tsvector(text, at, edits);
        type_id const element = is_array(type.id) ? element_of(type.id) : type.id;
        if (element != type_id::regclass && element != type_id::regtype && element != type_id::regnamespace &&
            element != type_id::regrole && element != type_id::regconfig && element != type_id::regdictionary)
            return;
        bool names_user_object = false;
        auto const spelled = [&](nullable_datum const& id) {
            names_user_object |= !id.null && id.value.i >= schema::first_user_id;
            return (id.null ? "NULL" : quote_text(std::to_string(id.value.i))) +
                   "::" + std::string(facts(element).name);
        };
        std::string const settled =
            is_array(type.id) ? array_constructor(array_value(value.t), spelled) : spelled(value);
        if (names_user_object) edits.replace(at, constant_size(text, at), settled);
    });
    settle_times(bound, text, edits);
}

void settle_times(bound_statement const& bound, std::string_view text, text_edits& edits) {
    each_read_constant(bound, [&](std::size_t at, sql_type type, datum value, std::string_view characters) {
        char const category = facts(subtype_of(type.id)).category;
        if ((category != 'D' && category != 'T') || is_settled(characters, type, value)) return;
        edits.replace(at, constant_size(text, at), quote_text(to_text(type, value)));
    });
}

void settle_natural_joins(bound_statement const& bound, std::string_view text, text_edits& edits) {
    for (noted_name const& join : bound.names) {
        if (join.what != noted_name::kind::natural || join.location < 0) continue;
        token_reader reader(text), rest = reader;
        token natural;
        for (token t = reader.next(); t.begin < static_cast<std::size_t>(join.location); t = reader.next()) {
            if (t.is_word("natural")) natural = t, rest = reader;
        }
        token word = rest.next();
        edits.replace(natural.begin, word.begin - natural.begin, "");
        while (!word.text.empty() && !word.is_word("join")) word = rest.next();
        std::size_t const last = end_of_from_item(rest) - 1;
        edits.replace(last, 1, text[last] + (join.text.empty() ? " ON true" : " USING (" + join.text + ")"));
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
            case noted_name::kind::natural:
            case noted_name::kind::variable: break;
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
        bool const is_select =
            kind == "SelectStmt" || kind == "larg" || kind == "rarg";  // or a side of a set operation
        for (ast one : target.list(is_select ? "targetList" : "returningList")) {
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
