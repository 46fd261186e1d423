/// @file Defines what instance/system/call.hpp declares.
#pragma once

#include <phantomdb/instance/system/call.hpp>
#include <phantomdb/instance/system/catalog_functions.hpp>
#include <phantomdb/instance/system/fixed_privileges.hpp>
#include <phantomdb/instance/system/privilege_functions.hpp>
#include <phantomdb/instance/system/routine_functions.hpp>
#include <phantomdb/instance/system/search_functions.hpp>
#include <phantomdb/instance/system/sequence_functions.hpp>
#include <phantomdb/instance/system/storage_functions.hpp>

#include <algorithm>
#include <chrono>
#include <thread>

namespace phantomdb::sql {

namespace {

/// Settings, domains, and the transaction that the statement runs in.
class statement_functions : system_call {
public:
    explicit statement_functions(system_call const& call) : system_call(call) {}

    /// Nothing for a function of another family.
    std::optional<nullable_datum> answer(function_id which) {
        switch (which) {
            case function_id::current_setting: return made(caller_.setting(text(0)));
            case function_id::current_setting_missing:
                if (arguments_[0].null) return nullable_datum{};
                if (!caller_.settings().is_known(text(0)) && !arguments_[1].null && integer(1) != 0)
                    return nullable_datum{};
                return made(caller_.setting(text(0)));
            case function_id::in_domain:
                caller_.directory().domains.require(catalog_, oid(1), context_, arguments_[0]);
                return arguments_[0];

            case function_id::txid_current: return number(caller_.directory().shown_id_of(caller_.transaction()));
            case function_id::pg_sleep: return sleep(), made("");

            case function_id::pg_stat_force_next_flush:  // what statements counted is there when they end
            case function_id::pg_stat_clear_snapshot: return made("");
            default: return std::nullopt;
        }
    }

private:
    void sleep() const {
        auto until =
            std::chrono::steady_clock::now() + std::chrono::duration<double>(std::max(0.0, arguments_[0].value.d));
        while (std::chrono::steady_clock::now() < until) {
            caller_.check_interrupts();
            auto left = until - std::chrono::steady_clock::now();
            std::this_thread::sleep_for(std::min<std::chrono::duration<double>>(left, std::chrono::milliseconds(10)));
        }
    }
};

}  // namespace

nullable_datum system_call::common_answer(function_id which) const {
    if (auto const result = sequence_functions(*this).answer(which)) return *result;
    if (auto const result = statement_functions(*this).answer(which)) return *result;
    if (auto const result = routine_functions(*this).answer(which)) return *result;
    if (auto const result = catalog_functions(*this).answer(which)) return *result;
    if (auto const result = storage_functions(*this).answer(which)) return *result;
    if (auto const result = fixed_privileges(*this).answer(which)) return *result;
    if (auto const result = privilege_functions(*this).answer(which)) return *result;
    if (auto const result = search_functions(*this).answer(which)) return *result;
    throw error(errc::internal_error,
                "function " + std::string(signature_of(which).name) + " is not answered by its caller");
}

}  // namespace phantomdb::sql
