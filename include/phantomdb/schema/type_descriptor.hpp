/// @file Defines the descriptors of enumerations, domains, composite types and range types.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>
#include <phantomdb/value/object_names.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::schema {

/// What CREATE DOMAIN says: what a column of it begins as, and the conditions that its values keep.
struct domain_descriptor {
    object_id over = 0;                    ///< the domain that it is made over, whose rules hold as well
    column_descriptor value;               ///< its type, NOT NULL and default
    std::vector<check_descriptor> checks;  ///< their expressions call the value VALUE
};

/// What CREATE TYPE … AS RANGE says. Range and multirange are two types, `multirange_distance` apart, that come and go together.
struct range_descriptor {
    type_id subtype = type_id::unknown;
    std::uint32_t collation = 0;  ///< a built-in one that orders by bytes; 0 unless the subtype is text
    bool is_multirange = false;

    std::string operator_class() const {
        type_id const ordered_as = subtype == type_id::varchar ? type_id::text
                                   : subtype == type_id::cidr  ? type_id::inet
                                                               : subtype;
        return std::string(facts(ordered_as).pg_name) + "_ops";
    }
    /// The multirange of the range `id`, or the range of the multirange.
    object_id partner_of(object_id id) const {
        return is_multirange ? id - multirange_distance : id + multirange_distance;
    }
};

/// A type made by CREATE TYPE or CREATE DOMAIN. Its array has the next object id.
struct type_descriptor {
    static constexpr record_kind kind = record_kind::type;
    static constexpr kind_terms terms{"type", 'T', pg_type_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;
    enum_type labels;  ///< with the type's name; a domain has no labels
    std::string comment;
    std::optional<domain_descriptor> domain;  ///< empty: made by CREATE TYPE
    object_access access{};
    std::optional<std::vector<column_descriptor>> attributes{};  ///< of a composite type
    std::optional<range_descriptor> range{};
};

}  // namespace phantomdb::schema
