/// @file Defines how `published_catalog` reads the catalog from the store.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/table/published_catalog.hpp>

namespace phantomdb::exec {

std::optional<schema::catalog_header> published_catalog::publish_stored(sql_view const& view) {
    auto const record = view.get(header_key());
    if (!record) return std::nullopt;
    auto const header = codec::unpack<schema::catalog_header>(*record);
    if (staged_ && staged_->version() == header.version) publish(staged_);
    else if (header.version != version()) publish(load(view, header.version));
    published_lsn_ = view.base().lsn();
    return header;
}

published_catalog::shared published_catalog::load(sql_view const& view, std::uint64_t stored_version) const {
    shared const known = current();
    schema::catalog const nothing;
    schema::catalog_edit edit(nothing);
    std::string const header = header_key();
    std::string from, to;
    schema::append_id(from, schema::catalog_records_id);
    schema::append_id(to, schema::catalog_records_id + 1);
    auto scan = view.scan(from, to);
    storage::slice records[64];
    while (std::size_t n = scan.next_chunk(records)) {
        for (std::size_t i = 0; i < n; ++i) {
            if (records[i].key == header || (known && keep_unchanged(view, records[i], *known, edit))) continue;
            schema::load_record(edit, records[i].key, records[i].value);
        }
    }
    if (add_system_) add_system_(edit);
    return std::move(edit).finish(stored_version);
}

bool published_catalog::keep_unchanged(sql_view const& view, storage::slice const& record, schema::catalog const& known,
                                       schema::catalog_edit& edit) const {
    if (record.key.size() != header_key().size() || view.base().get(record.key)->lsn > published_lsn_) return false;
    auto const kind = static_cast<schema::record_kind>(record.key[schema::id_bytes]);
    schema::object_id const id = storage::object_of(record.key.substr(schema::id_bytes + 1));
    if (schema::record_of(known, kind, id) != record.value) return false;
    edit.take_over({{kind, id}}, known);
    return true;
}

}  // namespace phantomdb::exec
