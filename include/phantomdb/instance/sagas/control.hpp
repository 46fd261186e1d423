/// @file Defines what callers do to sagas, in their own transactions: define, start, steer, wait. Private to the library.
///
/// 1. Who changes a record locks its key, and holds a share of the lock on its definition.
/// 2. Who changes a definition holds that lock alone, and so sees every saga at rest.
/// 3. All of them read what is committed now, whatever their snapshot: the locks make that safe at every isolation level.
/// 4. After the commit the caller wakes the workers (`board::wake`).
#pragma once

#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/instance/sagas/records.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sagas {

/// 42704 where there is none.
definition find_definition(exec::sql_view const& view, schema::object_id database, std::string_view name);
/// Waits for the steps of this saga that run now, and keeps others from beginning. Returns its definition, if it has one.
std::optional<definition> lock_definition(exec::sql_transaction& transaction, schema::object_id database,
                                          std::string_view name);

/// 42P17 for steps that make no saga, 22023 for a policy that cannot be followed.
void require_sound(definition const& saga);
/// 55006 where `saga` could not continue a record that is not over. `obstacle_of` may know another obstacle; empty: there is none.
void require_continuable(exec::sql_view const& view, definition const& saga,
                         function_ref<std::string(record const&)> obstacle_of);
/// 55006 with `hint` where some are not over. Call it before `lock_definition`, which would wait for their steps.
void require_all_over(exec::sql_view const& view, definition const& saga, char const* hint);
/// Erases a locked definition with its records. 55006 where some are not over, unless `force`; `hint` says what to do then.
void erase_saga(exec::sql_transaction& transaction, definition const& saga, bool force, char const* hint);

struct start_request {
    std::optional<std::string> key;  ///< nothing: a new one
    std::string state;
    std::optional<std::int64_t> within;  ///< nothing: as the definition says
    schema::object_id starter = 0;
    std::string id{};  ///< empty: one by the machine's clock and entropy
};
/// Returns the new record, or the one that has the key already. 22023 for a bad key, state or time limit.
record start(exec::sql_transaction& transaction, definition const& saga, start_request request, std::int64_t now);

enum class order : std::uint8_t { cancel, retry, skip_undo, forget, forget_by_force };
/// Waits for the step that runs now. False where there is no such saga, `may_see` denies it, or the order does not apply to it.
/// 55006 for `forget` of one that is not over.
bool steer(exec::sql_transaction& transaction, definition const& saga, std::string_view key, order what,
           function_ref<bool(record const&)> may_see, std::int64_t now);

/// Returns the committed record once it is over, or as it is after `timeout`; nothing where there is none. Calls `heed` some twenty
/// times a second, which may throw.
std::optional<record> await_end(data_directory::engine& parts, std::string const& record_key,
                                std::optional<std::int64_t> timeout, function_ref<void()> heed);

}  // namespace phantomdb::sagas
