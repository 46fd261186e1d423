/// @file Names times, tables and keys in the reports of a rebuild. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/sql/shards/shard_labels.hpp>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

inline std::string group_time_text(cluster::group_time time) {
    std::string text;
    append_timestamptz_text(text, static_cast<std::int64_t>(time) + unix_epoch_microseconds, utc_time_zone());
    return text;
}

/// The labels show keys, so only superusers may see them.
class rebuild_labels {
public:
    explicit rebuild_labels(std::shared_ptr<schema::catalog const> catalog)
        : catalog_(std::move(catalog)), objects_(stored_objects(*catalog_)) {}

    std::string object_name(std::uint32_t id) const {
        auto const entry = objects_.find(id);
        if (entry == objects_.end()) return "a dropped table";
        return quote_name(entry->second.table->schema_name) + '.' + quote_name(entry->second.name());
    }

    /// Returns texts such as `public.orders (17)` for the `traced_commit::keys`.
    std::set<std::string> describe(std::vector<std::string> const& keys) const {
        std::set<std::string> labels;
        for (std::string const& key : keys) labels.insert(describe_key(key));
        return labels.empty() ? std::set<std::string>{"no rows"} : labels;
    }

private:
    std::string describe_key(std::string const& key) const {
        std::string const rest = key.substr(schema::id_bytes);
        if (cluster::is_outcome_key(key)) return "the outcome of transaction " + rest;
        if (schema::is_saga_record(key)) {  // The tag and the database precede the name, and a zero byte ends it.
            std::size_t const name = 1 + schema::id_bytes, end = rest.find('\0', name);
            return "saga " + quote_text(rest.substr(name, end - name)) + " with key " +
                   quote_text(rest.substr(end + 1));
        }
        if (!cluster::is_user_key(key)) {  // The key is a `definition_notice`.
            std::uint32_t const id = storage::object_of(rest.substr(1));
            return id == 0 ? "the catalog" : "the definition of " + object_name(id);
        }
        std::uint32_t const id = storage::object_of(key);
        if (codec::is_chunk_key(key)) return "a large value of " + object_name(id & ~codec::chunk_object_bit);
        auto const entry = objects_.find(id);
        if (entry == objects_.end() || entry->second.index != nullptr) return "entries of " + object_name(id);
        return object_name(id) + ' ' + shard_labels::key_text(entry->second, entry->second.key_parts(), rest);
    }

    std::shared_ptr<schema::catalog const> const catalog_;
    std::map<schema::object_id, stored_object> const objects_;
};

}  // namespace phantomdb::sql
