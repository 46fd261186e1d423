/// @file Defines `client::documents`, a collection as JSON text, for programs that have no struct for it.
#pragma once

#include <phantomdb/client/pool.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace phantomdb::client {

/// Documents, ids, filters, changes and options are all JSON, as docs/guides/documents.md describes them. Over a pool,
/// each call is a transaction of its own, and the object is thread-safe.
class documents {
public:
    using json = std::string_view;

    /// `name` is that of the table, as SQL writes it.
    documents(std::variant<pool, transaction> source, std::string name)
        : source_(std::move(source)), name_(std::move(name)) {}

    /// Inserts one document, or all of an array. Returns their ids.
    std::vector<std::string> insert(json content) const;
    std::optional<std::string> get(json id) const;
    std::vector<std::string> find(json filter = "{}", json options = "{}") const;
    std::vector<std::string> aggregate(json steps) const;
    /// Returns the different values at a path such as `home.city`, in order. Arrays count by their elements.
    std::vector<std::string> distinct(std::string_view path, json filter = "{}") const;
    /// Changes the first match, and returns it.
    std::optional<std::string> update_one(json filter, json change, json options = "{}") const;

    /// These return the number of documents.
    std::int64_t count(json filter = "{}") const;
    std::int64_t update(json filter, json change, json options = "{}") const;
    std::int64_t erase(json filter) const;

private:
    std::vector<std::string> call(std::string const& column, std::string const& function,
                                  array_view<sql_argument> arguments) const;

    std::variant<pool, transaction> source_;
    std::string name_;
};

}  // namespace phantomdb::client
