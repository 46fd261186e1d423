/// @file Defines the parts of the keys of sagas that Raft groups need. instance/sagas/records.hpp draws the format.
#pragma once

#include <phantomdb/schema/store_keys.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::schema {

/// The tag follows the ID. Definitions come first, so the records and their queue entries are one range.
inline constexpr char saga_definition_tag = 'd', saga_expiry_tag = 'e', saga_queue_tag = 'q', saga_record_tag = 's';
inline constexpr std::size_t saga_due_bytes = 8;

inline std::string saga_prefix(char tag) {
    std::string key;
    append_id(key, sagas_id);
    return key + tag;
}
inline std::string saga_records_from() { return saga_prefix(saga_expiry_tag); }
inline std::string saga_records_to() {
    std::string key;
    append_id(key, sagas_id + 1);
    return key;
}

/// Returns 0 for a key that belongs to no saga.
inline unsigned char saga_tag_of(std::string_view key) {
    constexpr char id[id_bytes] = {0, 0, 0, static_cast<char>(sagas_id)};
    bool const has_tag = key.size() > id_bytes && key.starts_with(std::string_view(id, id_bytes));
    return has_tag ? static_cast<unsigned char>(key[id_bytes]) : 0;
}
inline bool is_saga_definition(std::string_view key) { return saga_tag_of(key) == saga_definition_tag; }
/// Returns true for queue entries too.
inline bool is_saga_record(std::string_view key) { return saga_tag_of(key) >= saga_expiry_tag; }

/// Returns the key of the record that a queue entry is for, or a record's own key. `key` may be cut short.
inline std::string_view saga_record_of(std::string_view key) {
    constexpr std::size_t name_offset = 2 * id_bytes + 1;
    if (saga_tag_of(key) == saga_record_tag || key.size() < name_offset) return key;
    bool const has_name = key.find_first_not_of('\0', id_bytes + 1) < name_offset;  // The queue of SQL has database 0.
    std::size_t const queue_bytes = has_name ? std::min(key.find('\0', name_offset), key.size()) + 1 : name_offset;
    return key.substr(std::min(queue_bytes + saga_due_bytes, key.size()));
}

}  // namespace phantomdb::schema
