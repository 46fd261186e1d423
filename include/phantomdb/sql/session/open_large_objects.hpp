/// @file Defines the descriptors that `lo_open` returns. They last until the end of the transaction.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <map>
#include <optional>

namespace phantomdb::sql {

struct open_large_object {
    schema::object_id id = 0;
    std::int64_t position = 0;
    std::optional<exec::sql_view> snapshot;  ///< A read-only descriptor reads the object as it was when it was opened.
    std::uint64_t opened_at = 0;             ///< It is a tick of `trigger_clock`, which savepoints record.
};

using open_large_objects = std::map<std::int64_t, open_large_object>;

}  // namespace phantomdb::sql
