/// @file Names a type together with its modifier.
#pragma once

#include <phantomdb/value/modifier.hpp>

namespace phantomdb {

std::string name_of(sql_type type) {
    std::string name(facts(type.id).name);
    if (type.modifier < 0) return name;
    if (is_array(type.id)) return name_of(element_of(type)) + "[]";
    switch (type.id) {
        case type_id::numeric:
            return name + "(" + std::to_string(numeric_precision(type)) + "," + std::to_string(numeric_scale(type)) +
                   ")";
        case type_id::bit:
        case type_id::varbit:
        case type_id::vector:
        case type_id::halfvec:
        case type_id::sparsevec:
        case type_id::varchar:
        case type_id::bpchar: return name + "(" + std::to_string(type.modifier) + ")";
        case type_id::interval: {
            auto const fields = interval_fields::of(type.modifier);
            name += fields.words();
            return fields.digits < 0 ? name : name + "(" + std::to_string(fields.digits) + ")";
        }
        case type_id::time:
        case type_id::timetz:
        case type_id::timestamp:
        case type_id::timestamptz:
            return name.insert(name.find(' ') == std::string::npos ? name.size() : name.find(' '),
                               "(" + std::to_string(type.modifier) + ")");
        default: return name;
    }
}

}  // namespace phantomdb
