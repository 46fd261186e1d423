/// @file Maps the calls of `documents` to `phantom.find` and related functions.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/client/documents.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/text_io.hpp>

namespace phantomdb::client {

namespace {

std::optional<std::string> first_of(std::vector<std::string> values) {
    if (values.empty()) return std::nullopt;
    return std::move(values.front());
}

/// Throws unless the text is one JSON value, so that it cannot break out of the text around it.
std::string normalized_json(std::string_view text) {
    return to_text({type_id::jsonb, -1}, datum{std::string_view(parse_document(text))});
}

}  // namespace

std::vector<std::string> documents::call(std::string const& column, std::string const& function,
                                         array_view<sql_argument> arguments) const {
    std::string text = "select " + column + " from phantom." + function + "(" + sql::quote_text(name_);
    for (std::size_t i = 1; i <= arguments.size(); ++i) text += ", $" + std::to_string(i);
    auto const run = [&](transaction tx) {
        return tx.query(text + ")", std::span(arguments.data(), arguments.size()));
    };
    pool const* const servers = std::get_if<pool>(&source_);
    bool const reads = function == "find" || function == "aggregate";
    std::vector<std::string> values;
    for (sql_row const row :
         servers != nullptr ? servers->transact(run, {.read_only = reads}) : run(std::get<transaction>(source_))) {
        if (!row[0].is_null()) values.push_back(row[0].text());
    }
    return values;
}

std::vector<std::string> documents::insert(json content) const { return call("to_jsonb(_id)", "insert", {content}); }

std::optional<std::string> documents::get(json id) const {
    return first_of(find(R"({"_id": {"$eq": )" + normalized_json(id) + "}}"));
}

std::vector<std::string> documents::find(json filter, json options) const {
    return call("doc", "find", {filter, options});
}

std::vector<std::string> documents::aggregate(json steps) const { return call("doc", "aggregate", {steps}); }

std::vector<std::string> documents::distinct(std::string_view path, json filter) const {
    std::string field;
    append_json_string(field, "$" + std::string(path));
    return call("doc -> '_id'", "aggregate",
                {R"([{"$match": )" + normalized_json(filter) + R"(}, {"$unwind": )" + field +
                 R"(}, {"$group": {"_id": )" + field + R"(}}, {"$sort": {"_id": 1}}])"});
}

std::optional<std::string> documents::update_one(json filter, json change, json options) const {
    std::string limited = normalized_json(options);  // The server rejects options that are not an object.
    if (limited.starts_with('{')) {                  // Of two equal keys, the later one counts.
        limited.replace(0, 1, limited == "{}" ? R"({"give": "after")" : R"({"give": "after", )");
        limited.insert(limited.size() - 1, R"(, "limit": 1)");
    }
    return first_of(call("doc", "update", {filter, change, limited}));
}

std::int64_t documents::count(json filter) const { return std::stoll(call("count(*)", "find", {filter}).at(0)); }

std::int64_t documents::update(json filter, json change, json options) const {
    return std::stoll(call("count(*)", "update", {filter, change, options}).at(0));
}

std::int64_t documents::erase(json filter) const { return std::stoll(call("count(*)", "delete", {filter}).at(0)); }

}  // namespace phantomdb::client
