/// @file Defines `system_call`: one call of a function of query/function_system_list.hpp. Private to the library.
///
/// Most of these functions mean the same for every caller; the files beside this one have them, by family. A caller answers those
/// about its own state and about other sessions, and passes the rest to `common_answer`.
#pragma once

#include <phantomdb/instance/system/caller.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// The arguments of a call, and what all who answer it need. Borrows everything.
class system_call {
public:
    system_call(system_caller const& caller, exec::call_context& context, std::span<nullable_datum const> arguments)
        : caller_(caller), catalog_(caller.catalog()), context_(context), arguments_(arguments) {}

protected:
    /// The result of a function that means the same for every caller. XX000 for any other.
    nullable_datum common_answer(function_id which) const;

    std::string_view text(std::size_t i) const { return arguments_[i].value.t; }
    std::string_view text_or_empty(std::size_t i) const { return arguments_[i].null ? std::string_view() : text(i); }
    std::int64_t integer(std::size_t i) const { return arguments_[i].value.i; }
    schema::object_id oid(std::size_t i) const { return static_cast<schema::object_id>(arguments_[i].value.i); }
    static nullable_datum number(std::int64_t value) { return datum{value}; }
    static nullable_datum boolean(bool value) { return datum{static_cast<std::int64_t>(value)}; }
    nullable_datum made(std::string_view value) { return datum{context_.memory.copy(value)}; }

    std::chrono::milliseconds lock_timeout() const {
        return std::chrono::milliseconds(caller_.settings().active().lock_timeout_ms);
    }

    name_space names() const { return caller_.objects().names; }
    std::optional<schema::relation_reference> find(std::string_view written) const {
        auto const parts = schema::split_name(written);
        if (parts.size() > 2 && parts[parts.size() - 3] != caller_.objects().database_name) {
            throw error(errc::feature_not_supported,
                        "cross-database references are not implemented: \"" + std::string(written) + "\"");
        }
        return names().find(parts.size() > 1 ? parts[parts.size() - 2] : std::string(), parts.back());
    }

    /// Those that refuse anybody else, for has_function_privilege.
    static constexpr function_id superuser_functions[] = {function_id::pg_reload_conf,
                                                          function_id::pg_rotate_logfile,
                                                          function_id::pg_stat_reset,
                                                          function_id::pg_stat_reset_table,
                                                          function_id::phantomdb_backup,
                                                          function_id::remove_node,
                                                          function_id::transfer_leadership,
                                                          function_id::phantomdb_check,
                                                          function_id::give_up_range,
                                                          function_id::reset_statements,
                                                          function_id::reset_statements_role,
                                                          function_id::reset_statements_database,
                                                          function_id::reset_statement,
                                                          function_id::phantomdb_backup_since,
                                                          function_id::start_cluster,
                                                          function_id::load_model,
                                                          function_id::drop_model,
                                                          function_id::rotate_master_key,
                                                          function_id::rotate_master_key_named,
                                                          function_id::set_recovery_key,
                                                          function_id::rotate_data_keys,
                                                          function_id::backup_to_archive,
                                                          function_id::trial_restore,
                                                          function_id::set_goal,
                                                          function_id::drain_node,
                                                          function_id::undrain_node,
                                                          function_id::remove_lost_node,
                                                          function_id::split_at_start,
                                                          function_id::split_at_key,
                                                          function_id::move_shard,
                                                          function_id::unpin_shard,
                                                          function_id::rebuild_plan,
                                                          function_id::rebuild_groups,
                                                          function_id::rebuild_groups_without,
                                                          function_id::reset_lost_shard};

    /// For functions that PostgreSQL lets nobody call but superusers, and whom they let.
    void require_right_to_call(function_id which) const {
        if (caller_.is_superuser()) return;
        throw error(errc::insufficient_privilege,
                    "permission denied for function " + std::string(signature_of(which).name));
    }

    void require_superuser(std::string_view what) const {
        if (!caller_.is_superuser())
            throw error(errc::insufficient_privilege, "must be superuser to " + std::string(what));
    }

    system_caller const& caller_;
    schema::catalog const& catalog_;
    exec::call_context& context_;
    std::span<nullable_datum const> arguments_;
};

}  // namespace phantomdb::sql
