/// @file Defines how the steps of `phantom.aggregate` become SELECTs inside each other. Steps share one as long as the order of its clauses
/// allows, so leading `$match`, `$sort` and `$limit` use indexes.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/functions/documents/expression.hpp>
#include <phantomdb/functions/documents/projection.hpp>
#include <phantomdb/functions/documents/values.hpp>
#include <phantomdb/sql/documents/lookup.hpp>
#include <phantomdb/sql/documents/selection.hpp>

namespace phantomdb::sql {

namespace {

class aggregate_steps {
public:
    /// `step_count` counts the steps of this pipeline together with those of the pipelines around it and inside it.
    aggregate_steps(document_request const& request, collection_finder const& find_collection, std::size_t& step_count)
        : request_(request), find_collection_(find_collection), step_count_(step_count), rows_(request) {}

    std::string translate(given_json const& steps) {
        step_count_ += steps.value.size();
        if (!steps.value.is_array() || step_count_ > documents::most_steps)
            documents::refuse("steps must be an array of up to 100 objects");
        for (std::size_t i = 0; i < steps.value.size(); ++i) {
            given_json const step = steps[i];
            if (!step.value.is_object() || step.value.size() != 1)
                documents::refuse("a step must be an object with one member, not " + documents::excerpt(step.value));
            add(step[0]);
        }
        return rows_.select_documents();
    }

private:
    void add(given_json const& step) {
        std::string_view const word = step.name;
        if (!rows_.limit.empty() || (!rows_.offset.empty() && word != "$limit"))
            continue_with(rows_.select_documents());
        if (word == "$match") return rows_.add_filter(step);
        if (word == "$sort") return rows_.set_sort(step.value);
        if (word == "$skip") return rows_.set_skip(step);
        if (word == "$limit") return rows_.set_limit(step.value);
        if (word == "$group") return group(step.value);
        if (word == "$unwind") return unwind(step.value);
        if (word == "$count") return count(step.value);
        if (word == "$lookup") return lookup(step);
        if (word == "$project") return project(step);
        if (word == "$unset") return unset(step.value);
        if (word == "$addFields" || word == "$set") return add_fields(step);
        if (word == "$replaceRoot" || word == "$replaceWith") return replace_root(step);
        documents::refuse("unknown step " + std::string(word),
                          "Steps are $match, $unwind, $group, $lookup, $project, $addFields, $set, $unset, "
                          "$replaceRoot, $replaceWith, $sort, $skip, $limit and $count.");
    }

    void continue_with(std::string const& query) {
        rows_ = document_selection(request_);
        rows_.from = "(" + query + ")";
        rows_.is_stored = false;
    }

    /// Replaces each document by the result of a SQL function, which takes the document and these arguments.
    void transform(char const* function, std::string const& arguments) {
        continue_with(rows_.select(function + ("(" + std::string(rows_.document())) + ", " + arguments + ") AS doc"));
    }

    void project(given_json const& fields) {
        documents::check_project_step(fields.value);
        transform("phantom.projected", fields.sql());
    }

    void add_fields(given_json const& fields) {
        documents::check_added_fields(fields.value);
        transform("phantom.with_fields", fields.sql());
    }

    void unset(document_view given) {
        std::vector<document_view> const paths = given.is_array() ? documents::elements_of(given) : std::vector{given};
        if (paths.empty() || !std::ranges::all_of(paths, &document_view::is_string))
            documents::refuse("$unset needs a path or an array of paths");
        document_builder fields;
        fields.begin_object();
        for (document_view const path : paths) {
            fields.key(path.as_string());
            fields.boolean(false);
        }
        fields.end_object();
        project({document_view(fields.take())});
    }

    void replace_root(given_json const& step) {
        bool const is_wrapped = step.name == "$replaceRoot";
        if (is_wrapped && (step.value.size() != 1 || !step.value.find("newRoot")))
            documents::refuse("$replaceRoot needs an object with only newRoot");
        continue_with(rows_.select("phantom.new_root(" + value_of(is_wrapped ? step[0] : step) + ") AS doc"));
    }

    void unwind(document_view given) {
        document_view path = given;
        std::string_view index_path;
        bool keeps_empty = false;
        for (std::size_t i = 0; given.is_object() && i < given.size(); ++i) {
            document_view const value = given.member(i);
            if (given.key(i) == "path") {
                path = value;
            } else if (given.key(i) == "preserveNullAndEmptyArrays" && value.is_boolean()) {
                keeps_empty = value.as_boolean();
            } else if (given.key(i) == "includeArrayIndex" && value.is_string()) {
                index_path = value.as_string();
                documents::check_path(index_path);
            } else {
                documents::refuse(
                    "invalid option " + std::string(given.key(i)) + " of $unwind",
                    "The options are path, the boolean preserveNullAndEmptyArrays and the string includeArrayIndex.");
            }
        }
        if (!path.is_string() || !path.as_string().starts_with('$')) documents::refuse("$unwind needs a \"$path\"");
        documents::check_path(path.as_string().substr(1));
        if (!rows_.order.empty()) continue_with(rows_.select_documents());
        std::string arguments = quote_text(path.as_string().substr(1));
        if (given.is_object()) arguments += ", " + quote_text(index_path) + (keeps_empty ? ", true" : ", false");
        transform("phantom.unwound", arguments);
    }

    void count(document_view name) {
        if (!name.is_string()) documents::refuse("$count needs the name of a member");
        rows_.order.clear();
        continue_with(rows_.select("pg_catalog.jsonb_build_object(" + quote_text(name.as_string()) +
                                   ", pg_catalog.count(*)) AS doc"));
    }

    void lookup(given_json const& members) {
        lookup_step const step(members.value);
        document_request foreign;
        if (find_collection_) foreign = find_collection_(step.from);
        else foreign.table_name = quote_text(step.from);
        bool const joins = !step.local_path.empty();
        std::string found = "l.found";
        if (std::size_t const place = members.value.find_index("pipeline"); place < members.value.size()) {
            // The pipeline reads documents and not a table, so that its text has the same shape for every type of `_id`.
            aggregate_steps pipeline(request_, find_collection_, step_count_);
            document_selection all(foreign);
            all.add_condition("c.doc IS NOT NULL");
            pipeline.continue_with(joins ? "SELECT e AS doc FROM pg_catalog.jsonb_array_elements(l.found) e"
                                         : all.select_documents());
            std::string const list =
                joins ? "phantom.found(pg_catalog.jsonb_agg(c.doc))" : "coalesce(pg_catalog.jsonb_agg(c.doc), '[]')";
            found = "(SELECT " + list + " FROM (" + pipeline.translate(members[place]) + ") c)";
        }
        continue_with("SELECT phantom.with_field(l.doc, " + quote_text(step.as) + ", " + found + ") AS doc FROM (" +
                      (joins ? join_collections(rows_, foreign, step) : rows_.select_documents()) + ") l");
    }

    void group(document_view members) {
        documents::maybe_value const key = members.find("_id");
        if (!key)
            documents::refuse("$group needs an object with _id", "\"_id\": null makes one group of all documents.");
        std::string inputs = "coalesce(" + value_of({*key}) + ", 'null') AS id", outputs = "'_id', g.id";
        for (std::size_t i = 0; i < members.size(); ++i) {
            if (members.key(i) == "_id") continue;
            std::string const column = "v" + std::to_string(i);
            outputs += ", " + quote_text(members.key(i)) + ", " + accumulated(members.member(i), "g." + column);
            inputs += ", " + value_of({members.member(i).member(0)}) + " AS " + column;
        }
        continue_with("SELECT pg_catalog.jsonb_build_object(" + outputs + ") AS doc FROM (" + rows_.select(inputs) +
                      ") g GROUP BY g.id");
    }

    std::string value_of(given_json const& expression) const {
        documents::check_expression(expression.value);
        return "phantom.computed(" + std::string(rows_.document_for(expression.value)) + ", " + expression.sql() + ")";
    }

    static std::string accumulated(document_view accumulator, std::string const& input) {
        std::string const word(accumulator.is_object() && accumulator.size() == 1 ? accumulator.key(0) : "");
        std::string const number = "(phantom.if_number(" + input + ")::numeric)";
        if (word == "$count" && accumulator.member(0).bytes() == documents::empty_object) return "pg_catalog.count(*)";
        if (word == "$sum") return "coalesce(pg_catalog.sum" + number + ", 0)";
        if (word == "$avg") return "pg_catalog.trim_scale(pg_catalog.avg" + number + ")";
        if (word == "$min" || word == "$max") return "phantom." + word.substr(1) + "(nullif(" + input + ", 'null'))";
        if (word == "$first" || word == "$last")
            return "phantom." + word.substr(1) + "(coalesce(" + input + ", 'null'))";
        if (word == "$push" || word == "$addToSet") {
            return "coalesce(pg_catalog.jsonb_agg(" + (word == "$push" ? input : "DISTINCT " + input) +
                   ") FILTER (WHERE " + input + " IS NOT NULL), '[]')";
        }
        documents::refuse("$group cannot compute " + documents::excerpt(accumulator),
                          "It has $sum, $avg, $min, $max, $first, $last, $push and $addToSet of an expression, and "
                          "{\"$count\": {}}.");
    }

    document_request const& request_;
    collection_finder const& find_collection_;
    std::size_t& step_count_;
    document_selection rows_;
};

}  // namespace

std::string translate_steps(document_request const& request, given_json const& steps,
                            collection_finder const& find_collection) {
    std::size_t step_count = 0;
    return aggregate_steps(request, find_collection, step_count).translate(steps);
}

}  // namespace phantomdb::sql
