/// @file Defines `json_collection`: the filters and changes in JSON that the SDKs send, over a typed collection. Link phantomdb::sql.
///
///     pdb::json_collection<people> everyone(db);
///     for (auto const& [id, who] : everyone.find(R"({"tags": "math"})")) …
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/database/collection.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/value/text_forms.hpp>  // Programs that include only this header call to_text.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

/// Owns a `connection` and its plans: keep it, and use it from one thread at a time. docs/guides/documents.md has the JSON and its errors.
template <class Collection>
class json_collection {
public:
    using record = typename Collection::record;

    /// Over a database, or within a transaction that outlives it.
    template <class Place>
        requires std::constructible_from<connection, Place&>
    explicit json_collection(Place& place) : sql_(place) {}

    std::vector<record> find(std::string_view filter = "{}", std::string_view options = "{}") {
        return sql_.query(into<record>, statement("_id, doc - '_id' AS doc", "find", "$1, $2"), filter, options);
    }
    /// Each result as an object of a struct of one's own.
    template <class Result>
    std::vector<Result> aggregate(std::string_view steps) {
        std::vector<Result> results;
        for (sql_row const row : sql_.query(statement("doc", "aggregate", "$1"), steps))
            results.push_back(*row[0].as<document<Result>>());
        return results;
    }

    /// These return the number of documents.
    std::int64_t count(std::string_view filter = "{}") { return counted("find", "$1", filter); }
    std::int64_t update(std::string_view filter, std::string_view change, std::string_view options = "{}") {
        return counted("update", "$1, $2, $3", filter, change, options);
    }
    std::int64_t erase(std::string_view filter, std::string_view options = "{}") {
        return counted("delete", "$1, $2", filter, options);
    }

private:
    static std::string statement(std::string const& columns, char const* function, char const* parameters) {
        std::string const name = sql::quote_text(sql::quote_name(Collection::shape.name));
        return "SELECT " + columns + " FROM phantom." + function + "(" + name + ", " + parameters + ")";
    }
    template <class... Json>
    std::int64_t counted(char const* function, char const* parameters, Json... json) {
        sql_rows const rows = sql_.query(statement("count(*)", function, parameters), json...);
        return rows[0][0].as<std::int64_t>();
    }

    connection sql_;
};

}  // namespace phantomdb
