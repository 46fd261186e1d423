/// @file Defines `record_value`, a row as it lies in a datum, and `record_builder`, which makes one.
///
///     type     4 bytes: the object id of a composite type or row type; 0 for an anonymous record
///     names    their size, 4 bytes; then each with a zero byte behind it. None: the catalog has them, or they are f1, f2, …
///     fields   up to the end, each: `type_id`, 1 byte · modifier, 4 bytes · size, 4 bytes, all ones for NULL · the value as in an array
///
/// Numbers are little-endian. The same bytes are in rows on disk. A value lacks the fields that its type got later: they are NULL.
#pragma once

#include <phantomdb/value/array.hpp>
#include <phantomdb/value/record_forms.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

/// Names and types of the fields of a record.
struct record_type {
    struct field {
        std::string name;
        sql_type type{};
        std::uint32_t domain = 0;  ///< which it was declared with; `type` is the base type
        friend bool operator==(field const&, field const&) = default;
    };
    std::uint32_t id = 0;  ///< 0: anonymous
    std::vector<field> fields;
    friend bool operator==(record_type const&, record_type const&) = default;
};

struct record_field {
    sql_type type{};
    nullable_datum cell{};
};

/// Reads the fields of a record from first to last. The bytes are borrowed, and must be those of a record.
class record_value {
public:
    /// Throws 54001 when the stack runs out: all recursion into nested records comes by here.
    explicit record_value(std::string_view bytes);

    std::uint32_t type_oid() const { return type_oid_; }
    bool at_end() const { return fields_.empty(); }
    /// Behind the last field: NULL of the type `unknown`.
    record_field next();
    /// From the catalog in `settings`; where that has none, from the fields that are left.
    std::shared_ptr<record_type const> describe(format_settings const& settings) const;

private:
    std::uint32_t type_oid_;
    std::string_view names_, fields_;
};

/// Collects the fields of one record.
class record_builder {
public:
    explicit record_builder(record_type const& type);
    /// With the type and names of another record, without its fields.
    explicit record_builder(std::string_view model);

    /// Throws 54000 when the record gets too large.
    void add(sql_type type, nullable_datum const& cell);
    /// The same for a value that the field's domain has not seen yet: also throws 23502 and 23514.
    void add_checked(record_type::field const& field, nullable_datum const& cell, format_settings const& settings);
    std::string_view bytes() const { return bytes_; }

private:
    std::string bytes_;
};

/// The fields of a named type. Throws 0A000 for an anonymous one, 42704 where the catalog does not have it.
std::shared_ptr<record_type const> require_record_type(sql_type type, format_settings const& settings);

/// Throws 42804 unless fields of these types can be compared. `ordinal` counts from 0.
void require_similar_fields(sql_type left, sql_type right, std::size_t ordinal);

}  // namespace phantomdb
