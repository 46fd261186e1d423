/// @file Declares the types that have no record in the catalog, as they follow from other objects: row types of tables and views, and
/// arrays of domains.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/value/object_names.hpp>

#include <map>
#include <memory>

namespace phantomdb::schema {

/// Row types and their arrays take a range of ids that the catalog does not hand out.
inline constexpr object_id first_row_type_id = 0x20000000;

constexpr object_id row_type_id(object_id relation) { return first_row_type_id + 2 * relation; }
constexpr bool is_row_type(object_id type) { return type >= first_row_type_id && type % 2 == 0; }
/// The relation of a row type; any other type itself.
constexpr object_id object_of_type(object_id type) { return is_row_type(type) ? (type - first_row_type_id) / 2 : type; }
/// The entry of pg_class that lists the attributes of a composite type or row type.
constexpr object_id relation_of_type(object_id type) { return is_row_type(type) ? object_of_type(type) : type + 2; }

/// As `catalog::type`, and a new descriptor for a row type or the array of a domain. The latter is a domain over the array of the base type.
std::shared_ptr<type_descriptor const> describe_type(catalog const& in, object_id id);

/// The domain that `id` is the array of, or null.
std::shared_ptr<type_descriptor const> element_domain(catalog const& in, object_id id);

/// How values of a type are held.
sql_type value_type_of(type_descriptor const& type);

/// As `object_names::find_subtype`.
type_id describe_subtype(catalog const& in, object_id id);

/// The living attributes of a composite type or row type; null for other ids.
std::shared_ptr<record_type const> describe_record(catalog const& in, object_id id);

/// `describe_record` for callers that ask once a row. Not thread-safe.
class record_type_cache {
public:
    std::shared_ptr<record_type const> find(catalog const& in, object_id id);

private:
    struct entry {
        std::weak_ptr<void const> descriptor;  ///< the version of the object that `type` was made from
        std::shared_ptr<record_type const> type;
    };
    std::map<object_id, entry> entries_;
};

}  // namespace phantomdb::schema
