/// @file Defines `object_names`: how values of regclass, regtype and their kin find the names of what they stand for.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

struct record_type;  // record.hpp
namespace schema {
class catalog;
}

/// What the catalog knows of a type made by CREATE TYPE … AS ENUM. A datum is the `value` of a label.
struct enum_type {
    struct label {
        std::int32_t value = 0;
        std::string name;
    };
    std::string name;
    std::vector<label> labels;  ///< by rising value

    label const* find(std::int64_t value) const {
        auto const at = std::lower_bound(labels.begin(), labels.end(), value,
                                         [](label const& one, std::int64_t wanted) { return one.value < wanted; });
        return at != labels.end() && at->value == value ? &*at : nullptr;
    }
    label const* find(std::string_view text) const {
        auto const at = std::find_if(labels.begin(), labels.end(), [&](label const& one) { return one.name == text; });
        return at != labels.end() ? &*at : nullptr;
    }
};

/// The values that the DETAIL of a constraint violation is about.
enum class error_subject : std::uint8_t { row, index_key, foreign_key };

struct shown_columns {
    std::vector<std::int16_t> ordinals;
    bool may_read_table = false;  ///< The role has SELECT on the table, and not just on columns.
};

/// Names of catalog objects. Values of the types of `is_object_reference` are object ids; their text is a name, which only the
/// catalog knows. Whoever has a catalog implements this and hangs it into `format_settings`. Without it, such values read and
/// print as numbers. Called by the thread that reads or prints.
class object_names {
public:
    virtual ~object_names() = default;

    /// The object that `name` means, as SQL writes it: with or without schema, in quotes where needed. Throws what PostgreSQL
    /// throws where there is none or more than one: 42P01, 42704, 42883, 42725, 3F000, 42602.
    virtual std::uint32_t find(type_id type, std::string_view name) const = 0;
    /// Appends the object's name, with its schema where the search path does not find it without; the number of an object that is
    /// not there.
    virtual void append(std::string& out, type_id type, std::uint32_t id) const = 0;
    /// The enumeration with this object id, null where there is none. Borrowed until the session's catalog changes.
    virtual enum_type const* find_enum(std::uint32_t) const { return nullptr; }
    /// The composite type or row type with this object id, null where there is none.
    virtual std::shared_ptr<record_type const> find_record(std::uint32_t) const { return nullptr; }
    /// The subtype of the range or multirange of CREATE TYPE with this object id; `unknown` where there is none.
    virtual type_id find_subtype(std::uint32_t) const { return type_id::unknown; }
    /// How values of the type with this object id are held; `unknown` where there is none.
    virtual sql_type find_type(std::uint32_t) const { return {}; }
    /// Returns the catalog, if there is one, for functions that take the id of an object. It is borrowed for one call.
    virtual schema::catalog const* find_catalog() const { return nullptr; }
    /// Throws 23502 or 23514 unless the value is one of the domain with this object id.
    virtual void require_domain(std::uint32_t, nullable_datum const&) const {}
    /// The columns of the table with this object id whose values an error may show; nothing where there is no restriction.
    virtual std::optional<shown_columns> columns_shown_in(error_subject, std::uint32_t) const { return std::nullopt; }
};

}  // namespace phantomdb
