/// @file Defines the client's own error, and the kinds of errors that all SDKs share (sdk/rules.json).
#pragma once

#include <phantomdb/base/error.hpp>

#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::client {

inline constexpr sqlstate unable_to_connect{"08001"}, transaction_resolution_unknown{"08007"},
    invalid_transaction_termination{"2D000"};

/// COMMIT was sent, and no server reported its outcome in time. Pass the id to `pool::outcome` later.
class outcome_unknown : public error {
public:
    explicit outcome_unknown(std::string id, std::string cause = {})
        : error(transaction_resolution_unknown, "it is not known whether the transaction has committed"),
          transaction_id(std::move(id)) {
        detail = std::move(cause);
        if (!transaction_id.empty()) hint = "Run select phantom.transaction_status('" + transaction_id + "') later.";
    }

    std::string transaction_id;  ///< It is empty on PostgreSQL, and for SQL text outside of `transact`.
};

enum class error_kind { other, unique, foreign_key, check, not_null, conflict, timeout, unavailable, unknown_outcome };

inline error_kind kind_of(error const& failure) {
    using enum error_kind;
    constexpr std::pair<error_kind, std::string_view> kinds[] = {
        {unique, "23505"},
        {foreign_key, "23503"},
        {check, "23514"},
        {not_null, "23502"},
        {conflict, "40001 40P01"},
        {timeout, "57014 55P03 25P03"},
        {unavailable, "08000 08001 08003 08004 08006 25006 53300 57P01 57P02 57P03 57P05"},
        {unknown_outcome, "08007"}};
    for (auto const& [kind, codes] : kinds) {
        if (codes.find(failure.code.view()) != codes.npos) return kind;
    }
    return other;
}

}  // namespace phantomdb::client
