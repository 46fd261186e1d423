/// @file Defines the marks that an archived log carries: the time of each commit, and which backups were taken. Private to the library.
///
/// A mark is the erasing of a key that never exists. So it is as durable as its commit, and changes neither the store nor the log's format.
///
///     time     first in each batch:   u32 `lock_names_id` · "time" · u64 microseconds since 1970
///     backup   a commit of its own:   u32 `lock_names_id` · "back" · u64 LSN · u32 checksum of the backup
#pragma once

#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/image.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::log_archive {

using instant = std::chrono::sys_time<std::chrono::microseconds>;

inline instant now() { return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now()); }

inline storage::write_batch mark(std::string_view kind, auto... numbers) {
    std::string key = storage::object_prefix(schema::lock_names_id).append(kind);
    (codec::append_fixed(key, numbers), ...);
    storage::write_batch batch;
    batch.erase(key);
    return batch;
}

inline storage::write_batch time_mark(instant at) {
    return mark("time", static_cast<std::uint64_t>(at.time_since_epoch().count()));
}
inline storage::write_batch backup_mark(storage::image_facts const& backup) {
    return mark("back", backup.lsn, backup.checksum);
}

/// Takes the mark of its time off the front of a batch. Nothing if it was committed while the log was not archived.
inline std::optional<instant> take_time(std::string_view& batch) {
    static std::string const sample = time_mark({}).bytes();
    std::size_t const prefix = sample.size() - sizeof(std::uint64_t);
    if (batch.size() < sample.size() || !batch.starts_with(std::string_view(sample).substr(0, prefix)))
        return std::nullopt;
    std::chrono::microseconds const since(codec::load_fixed<std::uint64_t>(batch.data() + prefix));
    batch.remove_prefix(sample.size());
    return instant(since);
}

}  // namespace phantomdb::log_archive
