/// @file Defines how filters, sorts and counts become clauses.
///
/// Each comparison that a filter implies becomes a conjunct that an index may serve. If these do not say all, `phantom.matches` follows them.
/// A collection with a GIN index on `doc` also gets `phantom.has_values`, which that index serves.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/functions/documents/filter.hpp>
#include <phantomdb/functions/documents/id.hpp>
#include <phantomdb/functions/documents/implied_equalities.hpp>
#include <phantomdb/functions/documents/search_text.hpp>
#include <phantomdb/sql/documents/selection.hpp>
#include <phantomdb/sql/documents/text_index.hpp>
#include <phantomdb/value/json.hpp>

namespace phantomdb::sql {

namespace {

constexpr std::string_view where_keyword = " WHERE ";

class implied_comparisons {
public:
    explicit implied_comparisons(document_selection& into) : into_(into) {}

    bool say_all() const { return say_all_; }

    void of_filter(given_json const& filter, std::string const& prefix) {
        for (std::size_t i = 0; i < filter.value.size(); ++i) {
            given_json const part = filter[i];
            if (part.name == "$and") {
                for (std::size_t k = 0; k < part.value.size(); ++k) of_filter(part[k], prefix);
            } else if (part.name.starts_with('$')) {
                say_all_ = false;
            } else {
                of_condition(prefix + std::string(part.name), part);
            }
        }
    }

private:
    void of_condition(std::string const& path, given_json const& condition, bool is_of_element = false) {
        if (!documents::has_operators(condition.value)) return add(path, "$eq", condition);
        for (std::size_t i = 0; i < condition.value.size(); ++i) {
            given_json const operand = condition[i];
            if (documents::is_comparison(operand.name)) {
                add(path, operand.name, operand);
                continue;
            }
            say_all_ = false;
            if (is_of_element) continue;  // a path does not enter arrays in arrays
            if (operand.name == "$all" && operand.value.size() > 0) of_condition(path, operand[0]);
            if (operand.name != "$elemMatch") continue;
            documents::has_operators(operand.value) ? of_condition(path, operand, true)
                                                    : of_filter(operand, path + ".");
        }
    }

    void add(std::string const& path, std::string_view word, given_json const& operand) {
        constexpr std::size_t most_conjuncts = 32;
        if (++count_ > most_conjuncts) say_all_ = false;
        else if (into_.is_stored && path == "_id") add_for_id(word, operand);
        else
            into_.add_condition("phantom.holds(c.doc, " + quote_text(path) + ", '" + std::string(word) + "', " +
                                operand.sql() + ")");
    }

    void add_for_id(std::string_view word, given_json const& operand) {
        if (word == "$in") return into_.add_condition("c._id = ANY (" + into_.as_id(operand.sql(), true) + ")");
        bool const fits = !documents::id_in_column(operand.value, into_.id_type).null;
        if (word == "$eq") {
            into_.fixes_id = true;
            into_.add_condition("c._id = " + (fits ? into_.as_id(operand.sql()) : "NULL"));
        } else if (fits) {
            std::string const column = into_.id_type == type_id::text ? "c._id COLLATE pg_catalog.\"C\"" : "c._id";
            into_.add_condition(column + (word[1] == 'g' ? " >" : " <") + (word.ends_with('e') ? "= " : " ") +
                                into_.as_id(operand.sql()));
        } else {
            say_all_ = false;
        }
    }

    document_selection& into_;
    std::size_t count_ = 0;
    bool say_all_ = true;
};

/// Translates a checked filter with `$text`. The connectives above a `$text` become SQL, and the rest stays a filter.
class text_filter {
public:
    void add(document_selection& into, given_json const& filter) {
        if (++count_ > documents::most_steps)
            throw error(errc::statement_too_complex, "$text cannot be combined with more than 100 filters");
        std::string rest(filter.value.bytes()), removals;
        for (std::size_t i = 0; i < filter.value.size(); ++i) {
            given_json const part = filter[i];
            if (part.name == "$text") add_search(into, part);
            else if (part.name.starts_with('$') && part.name != "$expr" && any_has_text(part.value))
                add_connective(into, part);
            else continue;
            rest = documents::with_member(document_view(rest), part.name, std::nullopt);
            removals.append(" - ").append(quote_text(part.name));
        }
        std::string const rest_sql = filter.is_inlined() ? "" : "((" + filter.sql() + ")" + removals + ")";
        into.add_filter({document_view(rest), rest_sql});
    }

private:
    static bool any_has_text(document_view filters) {
        for (std::size_t i = 0; i < filters.size(); ++i) {
            if (documents::check_collection_filter(filters.element(i))) return true;
        }
        return false;
    }

    void add_connective(document_selection& into, given_json const& filters) {
        if (filters.name == "$and") {
            for (std::size_t i = 0; i < filters.value.size(); ++i) add(into, filters[i]);
            return;
        }
        std::string sides;
        for (std::size_t i = 0; i < filters.value.size(); ++i) {
            document_selection side(*into.collection);
            side.is_stored = into.is_stored;
            add(side, filters[i]);
            sides.append(i == 0 ? "(" : " OR ")
                .append(side.where.empty() ? "true" : side.where.substr(where_keyword.size()));
        }
        into.add_condition(sides + (filters.name == "$or" ? ")" : ") IS NOT TRUE AND c.doc IS NOT NULL"));
    }

    static void add_search(document_selection& into, given_json const& text) {
        if (!into.is_stored) {
            throw error(errc::feature_not_supported, "$text is not supported after other steps than $match and $sort")
                .with_hint("Move its $match to the start of the steps.");
        }
        documents::maybe_value const language = text.value.find("$language");
        collection_text_index const index =
            text_index_of(*into.collection, language ? std::optional(language->as_string()) : std::nullopt);
        documents::search_text const terms(text.value.find("$search")->as_string());
        auto const add_query = [&](bool with_exclusions) {
            std::string const input = text.is_inlined() ? quote_text(terms.query(with_exclusions))
                                                        : "phantom.text_query(" + text.sql() + " ->> '$search', " +
                                                              (with_exclusions ? "true)" : "false)");
            into.add_condition(index.key + " @@ pg_catalog.to_tsquery(" + std::string(index.configuration) + ", " +
                               input + ")");
        };
        // If all required words are stop words, the second query alone would match nearly every document.
        add_query(false);
        if (terms.has_exclusions()) add_query(true);
    }

    std::size_t count_ = 0;
};

bool has_document_index(schema::table_descriptor const& table) {
    return std::ranges::any_of(table.indexes, [&](schema::index_descriptor const& index) {
        return index.is_search() &&
               std::ranges::count(index.keys, table.find_column("doc"), &schema::index_key::column) > 0;
    });
}

std::int64_t count_of_documents(document_view count, char const* what) {
    std::int64_t const number = documents::whole_number(count).value_or(-1);
    if (number < 0)
        documents::refuse(what + (" needs a whole number that is not negative, not " + documents::excerpt(count)));
    return number;
}

}  // namespace

std::string given_json::sql() const {
    if (is_inlined()) return quote_text(to_text(value)) + "::pg_catalog.jsonb";
    if (!whole) return std::string(name);
    return whole->sql() + " -> " + (whole->value.is_object() ? quote_text(name) : std::to_string(place));
}

void document_selection::add_filter(given_json const& filter) {
    if (documents::check_collection_filter(filter.value)) return text_filter().add(*this, filter);
    implied_comparisons comparisons(*this);
    comparisons.of_filter(filter, "");
    if (is_stored && !fixes_id && has_document_index(*collection->table) && documents::requires_values(filter.value))
        add_condition("phantom.has_values(c.doc, " + filter.sql() + ")");
    if (!comparisons.say_all())
        add_condition("phantom.matches(" + std::string(document_for(filter.value)) + ", " + filter.sql() + ")");
}

void document_selection::add_condition(std::string_view condition) {
    where.append(where.empty() ? where_keyword : " AND ").append(condition);
}

void document_selection::set_sort(document_view keys) {
    if (keys.is_object() && keys.size() == 0) return;
    for (std::size_t i = 0; i < (keys.is_array() ? keys.size() : 1); ++i) {
        document_view const key = keys.is_array() ? keys.element(i) : keys;
        std::int64_t const direction =
            key.is_object() && key.size() == 1 ? documents::whole_number(key.member(0)).value_or(0) : 0;
        if (direction != 1 && direction != -1) {
            documents::refuse("cannot sort by " + documents::excerpt(key),
                              R"(Give each path an object of its own, with 1 or -1: [{"age": -1}, {"name": 1}].)");
        }
        documents::check_path(key.key(0));
        if (i == 0) order = " ORDER BY ";
        else order += ", ";
        if (!is_stored || key.key(0) != "_id") order += "phantom.path(c.doc, " + quote_text(key.key(0)) + ")";
        else order += id_type == type_id::text ? "c._id COLLATE pg_catalog.\"C\"" : "c._id";
        if (direction < 0) order += " DESC";
    }
}

// The planner wants to know a limit, so it belongs to the shape.
void document_selection::set_limit(document_view count) {
    limit = " LIMIT " + std::to_string(count_of_documents(count, "limit"));
}

void document_selection::set_skip(given_json const& count) {
    if (count_of_documents(count.value, "skip") > 0) offset = " OFFSET (" + count.sql() + ")::bigint";
}

std::string_view document_selection::document_for(document_view reader) const {
    auto const mentions = [&](std::string_view text) { return reader.bytes().find(text) != std::string_view::npos; };
    return mentions("_id") || mentions("$$") ? document() : "c.doc";
}

std::string document_selection::as_id(std::string const& json, bool is_list) const {
    return (is_list ? "phantom.as_ids(" : "phantom.as_id(") + json + ", NULL::" + std::string(facts(id_type).name) +
           ")";
}

std::string document_selection::select(std::string_view columns) const {
    std::string text;
    text.reserve(256);
    text.append("SELECT ").append(columns).append(" FROM ").append(from).append(" c");
    text.append(where).append(order).append(limit).append(offset);
    return text;
}

}  // namespace phantomdb::sql
