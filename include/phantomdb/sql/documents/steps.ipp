/// @file Defines how the steps of `phantom.aggregate` become SELECTs inside each other. Steps share one as long as the order of its clauses
/// allows, so leading `$match`, `$sort` and `$limit` use indexes.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/functions/documents/projection.hpp>
#include <phantomdb/sql/documents/selection.hpp>

namespace phantomdb::sql {

namespace {

class aggregate_steps {
public:
    explicit aggregate_steps(document_request const& request) : request_(request), rows_(request) {}

    void add(given_json const& step) {
        std::string_view const word = step.name;
        if (!rows_.limit.empty() || (!rows_.offset.empty() && word != "$limit")) continue_with(text());
        if (word == "$match") return rows_.add_filter(step);
        if (word == "$sort") return rows_.set_sort(step.value);
        if (word == "$skip") return rows_.set_skip(step);
        if (word == "$limit") return rows_.set_limit(step.value);
        if (word == "$group") return group(step.value);
        if (word == "$unwind") return unwind(step.value);
        if (word == "$count") return count(step.value);
        if (word != "$project") {
            documents::refuse(
                "unknown step " + std::string(word),
                "Steps are $match, $unwind, $group, $project, $sort, $skip, $limit and $count. SQL joins collections.");
        }
        documents::check_projection(step.value);
        continue_with(
            rows_.select("phantom.projected(" + std::string(rows_.document()) + ", " + step.sql() + ") AS doc"));
    }

    std::string text() const { return rows_.select(std::string(rows_.document()) + " AS doc"); }

private:
    void continue_with(std::string const& query) {
        rows_ = document_selection(request_);
        rows_.from = "(" + query + ")";
        rows_.is_stored = false;
    }

    void unwind(document_view path) {
        if (!path.is_string() || !path.as_string().starts_with('$')) documents::refuse("$unwind needs a \"$path\"");
        documents::check_formula(path);
        if (!rows_.order.empty()) continue_with(text());
        continue_with(rows_.select("phantom.unwound(" + std::string(rows_.document()) + ", " +
                                   quote_text(path.as_string().substr(1)) + ") AS doc"));
    }

    void count(document_view name) {
        if (!name.is_string()) documents::refuse("$count needs the name of a member");
        rows_.order.clear();
        continue_with(rows_.select("pg_catalog.jsonb_build_object(" + quote_text(name.as_string()) +
                                   ", pg_catalog.count(*)) AS doc"));
    }

    void group(document_view members) {
        documents::maybe_value const key = members.find("_id");
        if (!key)
            documents::refuse("$group needs an object with _id", "\"_id\": null makes one group of all documents.");
        std::string inputs = "coalesce(" + value_of(*key) + ", 'null') AS id", outputs = "'_id', g.id";
        for (std::size_t i = 0; i < members.size(); ++i) {
            if (members.key(i) == "_id") continue;
            std::string const column = "v" + std::to_string(i);
            outputs += ", " + quote_text(members.key(i)) + ", " + accumulated(members.member(i), "g." + column);
            inputs += ", " + value_of(members.member(i).member(0)) + " AS " + column;
        }
        continue_with("SELECT pg_catalog.jsonb_build_object(" + outputs + ") AS doc FROM (" + rows_.select(inputs) +
                      ") g GROUP BY g.id");
    }

    std::string value_of(document_view formula) const {
        documents::check_formula(formula);
        return "phantom.computed(" + std::string(rows_.document_for(formula)) + ", " + given_json{formula}.sql() + ")";
    }

    static std::string accumulated(document_view accumulator, std::string const& input) {
        std::string const word(accumulator.is_object() && accumulator.size() == 1 ? accumulator.key(0) : "");
        std::string const number = "(phantom.if_number(" + input + ")::numeric)";
        if (word == "$count" && accumulator.member(0).bytes() == documents::empty_object) return "pg_catalog.count(*)";
        if (word == "$sum") return "coalesce(pg_catalog.sum" + number + ", 0)";
        if (word == "$avg") return "pg_catalog.trim_scale(pg_catalog.avg" + number + ")";
        if (word == "$min" || word == "$max") return "phantom." + word.substr(1) + "(nullif(" + input + ", 'null'))";
        if (word == "$push")
            return "coalesce(pg_catalog.jsonb_agg(" + input + ") FILTER (WHERE " + input + " IS NOT NULL), '[]')";
        documents::refuse("$group cannot compute " + documents::excerpt(accumulator),
                          "It has $sum, $avg, $min, $max and $push of a value, and {\"$count\": {}}.");
    }

    document_request const& request_;
    document_selection rows_;
};

}  // namespace

std::string translate_steps(document_request const& request, given_json const& steps) {
    if (!steps.value.is_array() || steps.value.size() > documents::most_steps)
        documents::refuse("steps must be an array of up to 100 objects");
    aggregate_steps query(request);
    for (std::size_t i = 0; i < steps.value.size(); ++i) {
        given_json const step = steps[i];
        if (!step.value.is_object() || step.value.size() != 1)
            documents::refuse("a step must be an object with one member, not " + documents::excerpt(step.value));
        query.add(step[0]);
    }
    return query.text();
}

}  // namespace phantomdb::sql
