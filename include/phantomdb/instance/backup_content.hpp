/// @file Defines `backup_content`: the entries of a backup, wherever they are stored. Private to the library.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/storage/image.hpp>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

namespace phantomdb::sql {

struct backup_content {
    using visitor = function_ref<void(std::string_view key, std::string_view value)>;

    std::string name;
    storage::image_facts facts;
    /// Visits all entries in the order of their keys. It can be called again.
    std::function<void(visitor, storage::image_progress const&)> read;
};

/// The facts of the result have only the LSN.
inline backup_content snapshot_content(storage::database_snapshot const& snapshot) {
    auto read = [source = snapshot](backup_content::visitor visit, storage::image_progress const& progress) {
        std::uint64_t const total = progress ? source.count({}, {}) : 0;
        std::uint64_t done = 0;
        std::vector<storage::slice> entries(512);
        auto cursor = source.cursor();
        cursor.seek({});
        while (std::size_t const count = cursor.next_chunk(entries, {})) {
            for (std::size_t i = 0; i < count; ++i) visit(entries[i].key, entries[i].value);
            done += count;
            if (progress) progress(done, std::max(done, total));
        }
    };
    return {"the database", {snapshot.lsn()}, std::move(read)};
}

}  // namespace phantomdb::sql
