/// @file Defines `untyped_feed`, what of watching tables does not depend on their structs; see database/watch.hpp.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/chrono_shape.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/instance/data_directory.hpp>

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
class untyped_feed {
public:
    /// The shapes must stay; the list of them need not.
    untyped_feed(std::shared_ptr<data_directory> directory, database_place const& place,
                 array_view<table_shape const*> tables, std::string_view since);
    untyped_feed(untyped_feed&&) noexcept;
    untyped_feed& operator=(untyped_feed&&) noexcept;
    ~untyped_feed();

    /// Whether there is something to read, now or within `patience`. Also true where `read` would report lost changes.
    bool await(time_limit patience);
    /// Hands over the next changes, `most` at most, and moves behind each that `use` has taken. They are durable.
    void read(std::size_t most, function_ref<void(untyped_change const&)> use);
    void skip_to_end();
    std::string position() const;

private:
    struct state;
    std::unique_ptr<state> state_;
};

void keep_changes(data_directory& directory, database_place const& place, table_shape const& table, time_limit period);

}  // namespace phantomdb
