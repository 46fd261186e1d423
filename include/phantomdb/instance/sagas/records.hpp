/// @file Defines what the store keeps of sagas. Private to the library; docs/internals/sagas.md has the reasons.
///
///     10 · 'd' · database · name · 0                  definition
///     10 · 's' · database · name · 0 · key            record
///     10 · 'q' · queue · due (8 bytes) · record's key  nothing: one entry for each record that is not over
///     10 · 'e' · queue · due (8 bytes) · record's key  nothing: one for each that is over, due when it is to be erased
///
/// Earlier versions put the latter under 'q', too.
///
/// Sagas in SQL share one queue, database 0. A typed saga has its own, `database · name · 0`, as only programs with its type can run it.
/// Times are microseconds since 2000-01-01 UTC.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/mvcc/placed_sagas.hpp>
#include <phantomdb/schema/object_id.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sagas {

inline constexpr std::int64_t one_second = 1'000'000;
/// No pause or time limit is longer, so that sums of times cannot overflow.
inline constexpr std::int64_t longest_span = one_second * 86'400 * 366 * 100;

struct step_definition {
    std::string name;
    std::string work, undo;  ///< statements; empty in a typed saga
    bool has_undo = false;
    bool is_outside = false;  ///< may have had an effect although its transaction did not commit

    friend bool operator==(step_definition const&, step_definition const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & name & work & undo & has_undo & is_outside;
    }
};

/// When a failed step is tried again, and when it is given up.
struct retry_policy {
    std::int64_t first_pause = one_second, longest_pause = 300 * one_second;
    std::int64_t attempts = 0;                           ///< of one step; 0: no limit
    std::int64_t within = 0;                             ///< from start to deadline; 0: none
    std::int64_t keep = 7 * 86'400 * one_second;         ///< from the end until the record is erased
    std::vector<std::string> undo_on{"22", "23", "P0"};  ///< SQLSTATEs and classes that begin the undo at once

    friend bool operator==(retry_policy const&, retry_policy const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & first_pause & longest_pause & attempts & within & keep & undo_on;
    }
};

struct definition {
    schema::object_id database = 0;
    std::string name;
    bool is_typed = false;
    schema::object_id owner = 0;           ///< steps in SQL run with this role's rights; 0 where it is typed
    std::set<schema::object_id> starters;  ///< other roles that may start it; 0: all
    std::string search_path;
    std::vector<step_definition> steps;
    retry_policy policy;

    friend bool operator==(definition const&, definition const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & database & name & is_typed & owner & starters & search_path & steps & policy;
    }
};

/// The numbers are stored.
enum class phase : std::uint8_t { running = 0, undoing = 1, done = 2, undone = 3 };
std::string_view name_of(phase which);

/// One saga that was started.
struct record {
    std::string key;
    std::string id;  ///< new with each start; tokens begin with it
    phase status = phase::running;
    /// Names of the steps that are begun and not undone. The last one is being done, or being undone.
    std::vector<std::string> path;
    bool is_in_doubt = false;   ///< the step that is being undone never committed
    std::string state;          ///< a jsonb object
    std::int64_t attempts = 0;  ///< that failed, of the current step
    std::int64_t due = 0;       ///< when a worker has to look at it next
    std::int64_t started = 0, changed = 0;
    std::int64_t deadline = 0;      ///< 0: none
    schema::object_id starter = 0;  ///< 0: a typed program
    std::string sqlstate, error;    ///< of the last failed attempt at the current step
    std::string reason;             ///< why it turned back

    bool is_over() const { return status == phase::done || status == phase::undone; }
    /// `due` says nothing where another clock has set it, which was ahead of this one.
    bool is_due(std::int64_t now) const { return due <= now || (!is_over() && changed > now); }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & key & id & status & path & is_in_doubt & state & attempts & due & started & changed & deadline &
            starter & sqlstate & error & reason;
    }
};

std::string definition_key(schema::object_id database, std::string_view name);
/// The key of the definition that the record under `record_key` belongs to.
std::string definition_key_of(std::string_view record_key);
std::string record_key(definition const& saga, std::string_view key);

std::string sql_queue();
std::string queue_of(definition const& saga);
struct queue_entry {
    std::int64_t due = 0;
    std::string_view record_key;
};
/// Calls `visit` with the entries of a queue, the earliest first, until it returns false.
void each_queued(exec::sql_view const& view, std::string const& queue, function_ref<bool(queue_entry)> visit);
/// Does the same in one Raft group, first for the unfinished sagas and then for the others. Returning false ends only
/// one of the two passes.
void each_queued(mvcc::placed_sagas const& placed, std::uint32_t group, std::string const& queue,
                 function_ref<bool(queue_entry, bool is_over)> visit);
/// The same with the keys and records of the sagas that are not over, and are due from `earliest` on. Those that are over cost nothing.
void each_unfinished(exec::sql_view const& view, std::string const& queue, std::int64_t earliest,
                     function_ref<bool(std::string_view record_key, record const&)> visit,
                     std::size_t most_entries = SIZE_MAX);

/// Nothing where there is none. All that read throw XX001 for damaged bytes.
std::optional<definition> read_definition(exec::sql_view const& view, std::string_view key);
std::optional<record> read_record(exec::sql_view const& view, std::string_view key);
/// Those of one database, or of all.
std::vector<definition> definitions_in(exec::sql_view const& view, std::optional<schema::object_id> database);
bool has_definitions(exec::sql_view const& view);
void each_record(exec::sql_view const& view, definition const& saga, function_ref<void(record const&)> visit);
void each_unfinished(exec::sql_view const& view, definition const& saga, function_ref<void(record const&)> visit);

/// Returns null unless several Raft groups store the records.
mvcc::placed_sagas const* placement_of(exec::sql_view const& view);
/// Returns false if a scan of the records would wait for a Raft group without a leader.
bool are_records_reachable(exec::sql_view const& view);
/// Returns `view`, or one in which reading a single record needs only its own Raft group.
exec::sql_view for_single_records(exec::sql_view view);
/// Keeps the definition of a record from changing. Returns and throws as `transaction::lock`.
bool share_definition_of(exec::sql_transaction& transaction, std::string_view record_key, mvcc::lock_wait wait);

// Who calls these has locked the key.

void write_definition(exec::sql_transaction& transaction, definition const& saga);
/// Replaces `before` by `after`, and moves the entry of the queue. Null: there is none, or there will be none.
void write_record(exec::sql_transaction& transaction, definition const& saga, record const* before,
                  record const* after);

}  // namespace phantomdb::sagas
