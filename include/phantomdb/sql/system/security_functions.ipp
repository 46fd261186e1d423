/// @file Passes the SQL functions about keys and archived backups on to their subsystems.
#pragma once

#include <phantomdb/crypto/sources.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/sql/access/client_identity.hpp>
#include <phantomdb/sql/backups/service.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/system/security_functions.hpp>
#include <phantomdb/value/json.hpp>

namespace phantomdb::sql {

nullable_datum call_security_function(session_context& session, function_id which,
                                      std::span<nullable_datum const> arguments, arena& memory) {
    auto const step = [&] { session.cancel.check(); };
    std::string const argument(arguments.empty() ? "" : arguments[0].value.t);
    auto const archive = [&]() -> backups::service& {
        if (session.shared.backup_service) return *session.shared.backup_service;
        throw error(errc::object_not_in_prerequisite_state, "this database does not archive to object storage")
            .with_hint("Start phantomd with --archive and a URL.");
    };
    switch (which) {
        case function_id::claims: {
            auto const& identity = session.options.identity;
            return identity && !identity->claims.empty()
                       ? nullable_datum(datum{memory.copy(parse_document(identity->claims))})
                       : nullable_datum();
        }
        case function_id::backup_to_archive: return datum{static_cast<std::int64_t>(archive().back_up(step))};
        case function_id::trial_restore: return datum{memory.copy(archive().run_trial(step))};
        case function_id::rotate_data_keys:
            encryption::rotate_data_keys(session.shared.engine, step);
            return datum{std::string_view()};
        case function_id::set_recovery_key:
            encryption::ring_of(session.shared.engine)->set_recovery_key(*key_file(argument));
            break;
        default:
            if (encryption::ring_of(session.shared.engine)->rotate_master_key(argument))
                session.note(severity::warning, errc::warning,
                             "the recovery key was removed; call phantom.set_recovery_key again");
    }
    if (session.shared.replica)
        session.note(severity::notice, sqlstate{"00000"},
                     "only this node's keys have changed; repeat the call on each node");
    if (session.shared.backup_service) archive().rewrap_key();
    return datum{std::string_view()};
}

}  // namespace phantomdb::sql
