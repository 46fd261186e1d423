/// @file Defines `catalog_enums`: the names that values of enumerations have, by a catalog.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/value/object_names.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::schema {

/// Returns the id of a built-in `regconfig` or `regdictionary`, which stored text has by name, or 0. It is defined in
/// functions/text_search/objects.ipp.
object_id built_in_text_search_id(type_id type, std::string_view written);

/// Knows the labels of a catalog's enumerations and the built-in text search objects, for callers without a session.
/// All else is numbers to it.
class catalog_enums final : public object_names {
public:
    explicit catalog_enums(catalog const& catalog) : catalog_(catalog) {}
    std::uint32_t find(type_id type, std::string_view name) const override {
        if (object_id const id = built_in_text_search_id(type, name)) return id;
        throw error(
            errc::invalid_text_representation,
            "invalid input syntax for type " + std::string(facts(type).name) + ": \"" + std::string(name) + "\"");
    }
    void append(std::string& out, type_id, std::uint32_t id) const override { out += std::to_string(id); }
    enum_type const* find_enum(std::uint32_t id) const override {
        auto const found = catalog_.type(id);
        return found ? &found->labels : nullptr;
    }
    type_id find_subtype(std::uint32_t id) const override { return describe_subtype(catalog_, id); }
    std::shared_ptr<record_type const> find_record(std::uint32_t id) const override {
        return describe_record(catalog_, id);
    }
    catalog const* find_catalog() const override { return &catalog_; }

private:
    catalog const& catalog_;
};

}  // namespace phantomdb::schema
