/// @file Converts between descriptors and their stored records.
#pragma once

#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/schema/catalog_records.hpp>

namespace phantomdb::schema {

std::optional<std::string> record_of(catalog const& from, record_kind kind, object_id id) {
    std::optional<std::string> record;
    with_descriptor(kind, [&]<class Descriptor>(std::type_identity<Descriptor>) {
        if (auto const found = from.get<Descriptor>(id)) record = codec::pack(*found);
    });
    return record;
}

void load_record(catalog_edit& into, std::string_view key, std::string_view bytes) {
    if (key.size() != 9) throw error(errc::data_corrupted, "a catalog record has a damaged key");
    auto const kind = static_cast<record_kind>(key[4]);
    if (kind == record_kind::header) return;
    bool const is_known = with_descriptor(
        kind, [&]<class Descriptor>(std::type_identity<Descriptor>) { into.put(codec::unpack<Descriptor>(bytes)); });
    if (!is_known) throw error(errc::data_corrupted, "a catalog record is of an unknown kind");
}

}  // namespace phantomdb::schema
