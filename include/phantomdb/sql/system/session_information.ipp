#pragma once

#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/system/session_information.hpp>
#include <phantomdb/sql/system/view_tree.hpp>

namespace phantomdb::sql {

namespace {

/// Every transaction has an ID. As in PostgreSQL, it counts as assigned once the transaction writes or requests it.
nullable_datum assigned_transaction_id(session_core const& session) {
    auto const& transaction = *session.transaction();
    if (!session.has_shown_transaction_id && !transaction.has_writes() && !transaction.has_late_writes()) return {};
    return datum{static_cast<std::int64_t>(transaction.id())};
}

/// Only the first call in the life of a cluster needs the leader.
std::uint64_t known_system_identifier(session_core& session) {
    auto const view = session.shared.engine.view();
    auto const stored = view.get(exec::system_identifier_key());
    return stored ? codec::unpack<std::uint64_t>(*stored) : replication::system_identifier(session);
}

/// Reports an error for a function of sql/bind/inline_functions.hpp.
[[noreturn]] void raise_inline_error(std::string_view code, std::string_view message) {
    for (sqlstate const known :
         {errc::feature_not_supported, errc::undefined_object, errc::undefined_column, errc::wrong_object_type,
          errc::check_violation, errc::invalid_catalog_name, errc::object_not_in_prerequisite_state}) {
        if (known.view() == code) throw error(known, std::string(message));
    }
    throw error(errc::invalid_parameter_value, std::string(message));
}

}  // namespace

nullable_datum call_information_function(session_core& session, function_id which,
                                         std::span<nullable_datum const> arguments, arena& memory) {
    auto const unless_empty = [&](std::string_view text) {
        return text.empty() ? nullable_datum() : datum{memory.copy(text)};
    };
    switch (which) {
        case function_id::current_query:
            if (session.watch.message().empty())
                throw error(errc::object_not_in_prerequisite_state,
                            "current_query() needs a client's statement, with phantomdb.track_statements on");
            return unless_empty(session.watch.message());
        case function_id::pg_conf_load_time:
            return datum{std::max(session.shared.opened_at, session.shared.reloaded_at.load())};
        case function_id::txid_current_if_assigned: return assigned_transaction_id(session);
        case function_id::system_identifier: return datum{static_cast<std::int64_t>(known_system_identifier(session))};
        case function_id::collation_version: return unless_empty(exec::collations().version(arguments[0].value.t));
        case function_id::view_tree:
            return unless_empty(view_tree(session, static_cast<schema::object_id>(arguments[0].value.i)));
        default:
            PHANTOMDB_ASSERT(which == function_id::raise_error);
            raise_inline_error(arguments[0].value.t, arguments[1].value.t);
    }
}

}  // namespace phantomdb::sql
