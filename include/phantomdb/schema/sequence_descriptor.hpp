/// @file Defines the descriptor of a sequence.
#pragma once

#include <phantomdb/schema/object_access.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string>

namespace phantomdb::schema {

struct sequence_descriptor {
    static constexpr record_kind kind = record_kind::sequence;
    static constexpr kind_terms terms{"sequence", 'S', pg_class_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;
    std::string name;
    type_id type = type_id::int8;
    std::int64_t start = 1, increment = 1, minimum = 1, maximum = INT64_MAX;
    bool cycle = false;
    object_id owner_table = 0;  ///< dropped with this table's column
    std::int16_t owner_column = -1;
    std::string comment;
    object_access access;
    std::int64_t cache = 1;  ///< is shown, and has no effect
};

}  // namespace phantomdb::schema
