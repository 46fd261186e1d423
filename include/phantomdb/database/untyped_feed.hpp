/// @file Defines `untyped_feed`, what of watching tables does not depend on their structs; see database/watch.hpp.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/chrono_shape.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/database/untyped_database.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb {

namespace schema {
struct table_layout;
}  // namespace schema
struct table_shape;  // schema/table.hpp

enum class operation : char { insert = 'I', update = 'U', erase = 'D', truncate = 'T' };

/// All of it is borrowed.
struct untyped_change {
    operation kind = operation::insert;
    schema::table_layout const* layout = nullptr;
    std::string_view before, after;  ///< rows as the program reads them; empty: none
    std::string_view position;
    std::int64_t time = 0;  ///< µs since 1970
};

/// A position in the feeds of some tables. One thread at a time. Throws as `watch` says.
class feed_source {
public:
    virtual ~feed_source() = default;

    /// Whether there is something to read, now or within `patience`. Also true where `read` would report lost changes.
    virtual bool await(time_limit patience) = 0;
    /// Hands over the next changes, `most` at most, and moves behind each that `use` has taken. They are durable.
    /// Only the feed of a single table is read.
    virtual void read(std::size_t most, function_ref<void(untyped_change const&)> use) = 0;
    virtual void skip_to_end() = 0;
    virtual std::string position() const = 0;
};
using untyped_feed = std::unique_ptr<feed_source>;

/// The shapes must stay; the list of them need not.
untyped_feed open_feed(untyped_database const& db, array_view<table_shape const*> tables, std::string_view since);

void keep_changes(untyped_database const& db, table_shape const& table, time_limit period);

}  // namespace phantomdb
