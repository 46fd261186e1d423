#pragma once

#include <phantomdb/functions/collation_library.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/system/brin_functions.hpp>
#include <phantomdb/sql/system/session_information.hpp>
#include <phantomdb/sql/system/setting_flags.hpp>
#include <phantomdb/sql/system/view_tree.hpp>

namespace phantomdb::sql {

namespace {

/// Every transaction has an ID. As in PostgreSQL, it counts as assigned once the transaction writes or requests it.
nullable_datum assigned_transaction_id(session_core& session) {
    auto const& transaction = *session.transaction();
    if (session.current.shown_id == 0 && !transaction.has_writes() && !transaction.has_late_writes()) return {};
    return datum{session.show_transaction_id()};
}

nullable_datum status_of_transaction(name_context& session, std::uint64_t id) {
    auto const status = session.shared.engine.shown_ids.status_of(*session.shared.shard, id);
    return status ? datum{*status} : nullable_datum();
}

/// Returns the number of new collations. There are none, because `pg_catalog` gets all of ICU's locales at each start.
std::int64_t import_system_collations(name_context& session, schema::object_id target) {
    session.require_superuser("import system collations");
    if (target == schema::pg_catalog_id) return 0;
    if (!session.catalog().schema(target))
        throw error(errc::invalid_schema_name, "schema with OID " + std::to_string(target) + " does not exist");
    throw error(errc::feature_not_supported, "system collations can be imported only into pg_catalog")
        .with_hint("Use CREATE COLLATION.");
}

/// Only the first call in the life of a cluster needs the leader.
std::uint64_t known_system_identifier(session_core& session) {
    auto const view = session.shared.engine.view();
    auto const stored = view.get(exec::system_identifier_key());
    return stored ? codec::unpack<std::uint64_t>(*stored) : replication::system_identifier(session);
}

/// Reports an error for a function of sql/bind/inline_functions.hpp.
[[noreturn]] void raise_inline_error(std::string_view code, std::string_view message) {
    for (sqlstate const known : {errc::feature_not_supported, errc::undefined_object, errc::undefined_column,
                                 errc::wrong_object_type, errc::check_violation, errc::invalid_catalog_name,
                                 errc::object_not_in_prerequisite_state, sqlstate{"39P03"}}) {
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
        case function_id::txid_status:
            return status_of_transaction(session, static_cast<std::uint64_t>(arguments[0].value.i));
        case function_id::pg_xact_status:
            return status_of_transaction(session, mvcc::load_big_endian<std::uint64_t>(arguments[0].value.t));
        case function_id::brin_summarize_new_values:
        case function_id::brin_summarize_range:
        case function_id::brin_desummarize_range: return call_brin_function(session, which, arguments);
        case function_id::pg_import_system_collations:
            return datum{import_system_collations(session, static_cast<schema::object_id>(arguments[0].value.i))};
        case function_id::pg_rotate_logfile:
            session.note(severity::warning, errc::warning, "rotation not possible because log collection not active");
            return datum{std::int64_t{0}};
        case function_id::setting_flags:
            if (!session.settings.is_known(arguments[0].value.t)) return {};
            return unless_empty(setting_flags(arguments[0].value.t));
        default:
            PHANTOMDB_ASSERT(which == function_id::raise_error);
            raise_inline_error(arguments[0].value.t, arguments[1].value.t);
    }
}

}  // namespace phantomdb::sql
