/// @file Defines what instance/rule_services.hpp declares.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/instance/rule_services.hpp>
#include <phantomdb/instance/setting_groups.hpp>
#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/instance/system/notification_limits.hpp>
#include <phantomdb/instance/system/outcome_records.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace phantomdb {

/// The functions that sql/system/functions.ipp answers for a session.
class rule_services::own_functions final : sql::system_call, sql::advisory_caller {
public:
    own_functions(rule_services& services, system_call const& call) : system_call(call), services_(services) {}

    nullable_datum answer(function_id which) {
        switch (which) {
            case function_id::set_config: return set_config();
            case function_id::pg_reload_conf:
                require_right_to_call(which);
                caller_.directory().surroundings->forget_settings();
                return boolean(true);
            case function_id::pg_postmaster_start_time: return number(caller_.directory().surroundings->opened_at);

#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_ADVISORY_FUNCTIONS(X)
#undef X
                return services_.advisory_locks_.call(which, arguments_,
                                                      {*this, caller_.transaction(), lock_timeout()});

            case function_id::transaction_id:
                if (services_.outcome_id_.empty())
                    services_.outcome_id_ = sql::new_outcome_id(shard(), caller_.transaction(), context_.clock());
                return made(services_.outcome_id_);
            case function_id::transaction_status: {
                sql::require_outcome_id(text(0));
                auto const outcome = sql::read_outcome(shard(), text(0), caller_.transaction().id());
                return outcome ? made(*outcome) : nullable_datum{};
            }

            case function_id::pg_notify:  // without sessions nobody listens
                return sql::check_notification(text_or_empty(0), text_or_empty(1)), made("");
            case function_id::pg_notification_queue_usage: return datum{0.0};
            case function_id::pg_backend_pid: return number(context_.session.process_id);
            case function_id::pg_cancel_backend:
            case function_id::pg_terminate_backend:
            case function_id::pg_is_in_recovery: return boolean(false);
            case function_id::reset_statements:
            case function_id::reset_statements_role:
            case function_id::reset_statements_database:
            case function_id::reset_statement:
            case function_id::pg_stat_reset:
            case function_id::pg_stat_reset_table: return require_right_to_call(which), made("");
            case function_id::password_hash:
            case function_id::password_salt:
            case function_id::password_salt_rounds:
                throw error(errc::feature_not_supported, "crypt and gen_salt need a SQL session to run in");

#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_LARGE_OBJECT_FUNCTIONS(X)
                PHANTOMDB_SESSION_INFORMATION_FUNCTIONS(X)
                PHANTOMDB_SLOT_FUNCTIONS(X)
                PHANTOMDB_MODEL_FUNCTIONS(X)
                PHANTOMDB_SECURITY_FUNCTIONS(X)
                PHANTOMDB_ORIGIN_FUNCTIONS(X)
#undef X
            case function_id::read_time:
            case function_id::change_position:
            case function_id::await_changes:
            case function_id::send_changes:
            case function_id::forget_rejected_changes:
            case function_id::give_up_range:
                throw error(errc::feature_not_supported,
                            "function " + std::string(signature_of(which).name) + " needs a SQL session to run in");
            case function_id::debug_start:
            case function_id::debug_step:
            case function_id::debug_next:
            case function_id::debug_run_to:
            case function_id::debug_run_to_row:
            case function_id::debug_finish:
            case function_id::debug_abort:
                throw error(errc::feature_not_supported, "the debugger needs a SQL session to run in");
#define X(enumerator, ...) case function_id::enumerator:
                PHANTOMDB_SAGA_FUNCTIONS(X)
#undef X
                throw error(errc::feature_not_supported, "functions about sagas need a SQL session to run in");
            case function_id::start_cluster:
                throw error(errc::feature_not_supported, "only phantomd can start a cluster while it runs");
            case function_id::remove_node:
            case function_id::transfer_leadership:
            case function_id::set_goal:
            case function_id::drain_node:
            case function_id::undrain_node:
            case function_id::remove_lost_node:
            case function_id::split_at_start:
            case function_id::split_at_key:
            case function_id::move_shard:
            case function_id::unpin_shard:
            case function_id::rebuild_plan:
            case function_id::rebuild_groups:
            case function_id::rebuild_groups_without:
            case function_id::reset_lost_shard:
            case function_id::shard_of_key:
                throw error(errc::object_not_in_prerequisite_state, "this program is not a node of a cluster");
            default: return common_answer(which);
        }
    }

private:
    mvcc::local_shard& shard() const {
        if (!caller_.directory().shard)
            throw error(errc::feature_not_supported, "simulated nodes have no advisory locks and no transaction ids");
        return *caller_.directory().shard;
    }

    /// Local or not, a setting lasts as long as the transaction.
    nullable_datum set_config() {
        if (arguments_[0].null) throw error(errc::null_value_not_allowed, "SET requires parameter name");
        auto const* const definition = sql::find_setting(text(0));
        std::string_view const name = definition ? definition->name : text(0);
        auto next = std::make_shared<sql::session_settings>(caller_.settings());
        if (arguments_[1].null) next->reset(name);
        else if (name == "role" || name == "session_authorization") set_role(*next, name, text(1));
        else if (definition && sql::is_transaction_mode(name))
            set_mode(name, sql::canonical_setting(*definition, text(1), {}));
        else next->set(name, text(1));
        next->commit();
        services_.settings_ = std::move(next);
        services_.follow_settings();
        return made(caller_.setting(name));
    }
    void set_role(sql::session_settings& next, std::string_view name, std::string_view wanted) const {
        constexpr auto scope = sql::session_settings::scope::session;
        if ((name != "role" || wanted != "none") && !catalog_.find_role(wanted))
            throw error(errc::invalid_parameter_value, "role \"" + std::string(wanted) + "\" does not exist");
        next.set_role("role", "none", scope);
        next.set_role(name, wanted, scope);
    }
    /// In the middle of a statement, a transaction can only become read-only.
    void set_mode(std::string_view name, std::string const& mode) const {
        if (mode == caller_.setting(name)) return;
        if (name == "transaction_read_only" && mode == "on") return caller_.transaction().set_read_only(true);
        throw error(errc::active_sql_transaction, std::string(name) + " must be set before any query");
    }

    mvcc::lock_table& lock_table() const override { return shard().locks(); }
    std::uint64_t new_lock_owner() const override {
        constexpr std::uint64_t of_rules = std::uint64_t{1} << 61;  // owners of locks that are no transactions
        return of_rules | caller_.transaction().id();
    }

    rule_services& services_;
};

nullable_datum rule_services::ask(function_id which, exec::call_context& context,
                                  std::span<nullable_datum const> arguments) {
    return own_functions(*this, {*this, context, arguments}).answer(which);
}

void rule_services::check_database(exec::call_context&, std::function<bool(std::span<nullable_datum const>)> const&) {
    raise(errc::feature_not_supported, "function phantomdb_check needs a SQL session to run in");
}

exec::call_context rule_services::call(arena& memory, exec::random_stream& random) {
    auto& parts = from_.directory;
    if (!settings_) settings_ = parts.surroundings->settings(parts.directory, from_.place.schema);
    if (!catalog_ || catalog_->version() != from_.catalog->version()) {
        catalog_ = parts.surroundings->with_system_tables(from_.catalog);
        follow_settings();
    }
    return {memory, formats_, facts_, random, parts.clock, from_.began, parts.clock(), nullptr, this};
}

void rule_services::follow_settings() {
    formats_ = settings_->active().formats;
    formats_.now = from_.began;
    formats_.names = this;

    facts_.database = from_.place.database;
    facts_.session_user = settings_->raw("session_authorization");
    facts_.user = settings_->raw("role");
    if (facts_.user == "none") facts_.user = facts_.session_user;
    auto const* const user = catalog_->find_role(facts_.user);
    auto const* const base = catalog_->find_database(facts_.database);
    names_ = {catalog_.get(), base ? base->id : 0, {}};
    role_ = user ? user->id : sql::owner_of_database(*catalog_, names_.database);
    if (facts_.user != "postgres" && !sql::is_superuser(*catalog_, role_)) names_.role = role_;

    auto& path = names_.search_path;
    for (std::string const& name : settings_->active().search_path) {
        auto const* const home = catalog_->find_schema(names_.database, name == "$user" ? facts_.user : name);
        if (home && std::ranges::count(path, home->id) == 0) path.push_back(home->id);
    }
    facts_.schema = path.empty() ? std::string() : catalog_->schema(path.front())->name;
    if (std::ranges::count(path, schema::pg_catalog_id) == 0) path.insert(path.begin(), schema::pg_catalog_id);
}

std::string rule_services::setting(std::string_view name) const {
    auto const* const definition = sql::find_setting(name);
    if (definition) name = definition->name;
    if (name == "is_superuser") return is_superuser() ? "on" : "off";
    if (name == "transaction_read_only") return from_.transaction.is_read_only() ? "on" : "off";
    if (name != "transaction_isolation") return settings_->show(name);
    if (from_.transaction.level() == mvcc::isolation::read_committed) return "read committed";
    return from_.transaction.level() == mvcc::isolation::serializable ? "serializable" : "repeatable read";
}

void rule_services::require_writing(char const* refusal) const {
    if (from_.transaction.is_read_only()) throw error(errc::read_only_sql_transaction, refusal);
}

enum_type const* rule_services::find_enum(std::uint32_t id) const {
    auto const type = catalog_->type(id);
    return type ? &type->labels : nullptr;
}

void rule_services::record_outcome() {
    if (!outcome_id_.empty()) sql::write_outcome(from_.transaction, outcome_id_);
}

}  // namespace phantomdb
