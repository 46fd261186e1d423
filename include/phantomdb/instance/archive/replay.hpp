/// @file Defines `replay`, which brings a store that was loaded from a backup up to a later time. Private to the library.
#pragma once

#include <phantomdb/instance/archive/files.hpp>
#include <phantomdb/instance/archive/marks.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/value/temporal_text.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::log_archive {

/// As a `timestamptz` in UTC.
inline std::string text_of(instant at) {
    std::string text;
    append_timestamptz_text(text, at.time_since_epoch().count() + unix_epoch_microseconds, utc_time_zone());
    return text;
}

/// The rows that a move between engines copies are in no log (mvcc/engine_moves.hpp), so they are copied here again.
inline void repeat_move(storage::database_store& store, storage::write_batch const& batch, storage::lsn_type at) {
    auto const on_put = [&](std::string_view key, std::string_view said) {
        auto const object = codec::object_of_engine_record(key);
        if (!object || !storage::is_step(said)) return;
        store.publish(at);
        for (std::optional<std::string> next = storage::object_prefix(*object); next;) {
            next = store.copy_piece(*object, *next, 4096);
            store.maintain();
        }
    };
    batch.for_each(on_put, [](auto) {}, [](auto, auto) {});
}

/// Brings a store that was loaded from a backup up to a later time.
class archive_replay {
public:
    virtual ~archive_replay() = default;
    /// `store` holds the backup. It is durable afterwards.
    virtual void apply_to(storage::database_store& store, storage::image_progress const& progress) = 0;
    /// After `apply_to`, these return the LSN and the time of the last commit.
    virtual storage::lsn_type lsn() const = 0;
    virtual instant reached() const = 0;
};

using record_visitor = function_ref<bool(storage::lsn_type, std::string_view)>;
/// Gives the records above an LSN to the visitor until that returns false. Damage behind that point does not matter.
using record_source = std::function<void(storage::lsn_type after, storage::image_progress const&, record_visitor)>;

inline record_source records_in_folder(std::string const& folder) {
    return [files = segment_list(folder)](storage::lsn_type after, storage::image_progress const& progress,
                                          record_visitor use) mutable {
        std::size_t const count = files.segments.size();
        std::size_t first = count;
        for (std::size_t i = 0; i < count; ++i) {
            if (files.segments[i].previous <= after) first = i;
        }
        bool goes_on = true;
        for (std::size_t i = first; goes_on && i < count; ++i) {
            if (progress) progress(i - first, count - first);
            try {
                files.read(i, [&](storage::lsn_type at, std::string_view batch) {
                    goes_on = goes_on && (at <= after || use(at, batch));
                });
            } catch (error const&) {
                if (goes_on) throw;
            }
        }
    };
}

/// Replays the archive of a single server.
class replay final : public archive_replay {
public:
    /// Reads what is needed of the archive, so that errors come before the backup is loaded. Without `until`: all of it.
    /// Throws invalid_parameter_value for a time that cannot be reached, object_not_in_prerequisite_state for another backup's archive,
    /// data_corrupted, io_error.
    replay(std::string const& folder, record_source records, storage::image_facts const& backup,
           std::optional<instant> until, storage::image_progress const& progress)
        : read_(std::move(records)), from_(backup.lsn), to_(backup.lsn) {
        std::string const wanted = backup_mark(backup).bytes();
        std::optional<instant> backup_ended;
        bool has_passed = false;
        read_(from_, progress, [&](storage::lsn_type lsn, std::string_view batch) {
            std::optional<instant> const at = take_time(batch);
            if (batch == wanted && !backup_ended) backup_ended = at;
            if (until && !at && backup_ended) {
                throw error(errc::invalid_parameter_value,
                            "commits after " + text_of(reached_) + " were made by a version that records no times")
                    .with_hint("Restore to an earlier time, to the end of the archive, or from a later backup.");
            }
            has_passed = has_passed || (until && at > until);
            if (!has_passed) to_ = lsn, reached_ = at.value_or(reached_);
            return !(has_passed && backup_ended);
        });
        if (!backup_ended) {
            throw error(errc::object_not_in_prerequisite_state,
                        "archive \"" + folder + "\" does not continue this backup")
                .with_hint(
                    "Use a backup that was taken while the directory archived there, and keep the archive's files from "
                    "that time on.");
        }
        if (until && until < backup_ended) {
            throw error(errc::invalid_parameter_value,
                        "the backup ended at " + text_of(*backup_ended) + ", later than " + text_of(*until))
                .with_hint("Use an earlier backup.");
        }
        if (until && !has_passed && reached_ != until) {
            throw error(errc::invalid_parameter_value,
                        "the archive ends at " + text_of(reached_) + ", before " + text_of(*until))
                .with_hint("Leave out the time to restore all that it has.");
        }
    }

    storage::lsn_type lsn() const override { return to_; }
    instant reached() const override { return reached_; }

    void apply_to(storage::database_store& store, storage::image_progress const& progress) override {
        std::size_t unsaved_bytes = 0;
        read_(from_, progress, [&](storage::lsn_type at, std::string_view bytes) {
            take_time(bytes);
            auto const batch = storage::write_batch::from_bytes(std::string(bytes));
            store.add(batch, at);
            if (batch.size() == 1) repeat_move(store, batch, at);
            unsaved_bytes += bytes.size();
            if (unsaved_bytes >= segment_bytes || at == to_) {
                unsaved_bytes = 0;
                store.publish(at);
                while (store.maintain()) {
                }
                store.checkpoint();
            }
            return at != to_;
        });
        if (store.applied() != to_) throw error(errc::data_corrupted, "the archive has changed while it was read");
    }

private:
    record_source read_;
    storage::lsn_type from_, to_;
    instant reached_{};
};

}  // namespace phantomdb::log_archive
