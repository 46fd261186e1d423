/// @file Defines `catalog_names`: what regclass, regtype and their kin read and print in a session. Private to the library.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/object_lookup.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/value/object_names.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

class name_context;
class session_core;

/// Names and objects as one session sees them: by its search path, in the catalog of its transaction. Used by the session's thread.
class catalog_names final : public object_names {
public:
    explicit catalog_names(session_core& session) : session_(session) {}

    std::uint32_t find(type_id type, std::string_view name) const override;
    void append(std::string& out, type_id type, std::uint32_t id) const override;
    enum_type const* find_enum(std::uint32_t id) const override;
    type_id find_subtype(std::uint32_t id) const override;
    std::shared_ptr<record_type const> find_record(std::uint32_t id) const override;
    sql_type find_type(std::uint32_t id) const override;
    schema::catalog const* find_catalog() const override;
    void require_domain(std::uint32_t id, nullable_datum const& cell) const override;
    /// Defined in error_disclosure.ipp.
    std::optional<shown_columns> columns_shown_in(error_subject subject, std::uint32_t id) const override;

private:
    session_core& session_;
    mutable schema::record_type_cache records_;
    mutable std::shared_ptr<schema::type_descriptor const> asked_type_;  ///< what `find_enum` gave last
    mutable std::shared_ptr<schema::catalog const> asked_catalog_;  ///< It keeps the result of `find_catalog` alive.
};

/// Finds objects in `names` for a session, which must outlive the result.
object_lookup lookup_of(name_context const& session, name_space names);

using schema::split_name;

}  // namespace phantomdb::sql
