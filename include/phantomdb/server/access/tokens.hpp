/// @file Defines `token_verifier`, which checks OAuth bearer tokens (JWTs) against their issuer's published keys.
#pragma once

#include <phantomdb/net/tls_policy.hpp>
#include <phantomdb/sql/access/rules.hpp>

#include <chrono>
#include <map>
#include <mutex>
#include <string>

namespace phantomdb::server {

struct verified_token {
    std::string name;    ///< This is the value of the rule's claim.
    std::string claims;  ///< This is JSON.
    std::int64_t expires_s = 0;
};

/// Returns the address of the OpenID configuration of a rule's issuer.
std::string discovery_url(sql::access::hba_rule const& rule);

/// libjose checks the signatures, and is loaded on first use. Any thread may call it.
class token_verifier {
public:
    /// Throws `feature_not_supported` if a library is missing.
    static void require_libraries();
    /// Throws an `error` whose message is for the log, and not for the client.
    verified_token verify(std::string_view token, sql::access::hba_rule const& rule, net::tls_policy const& policy);

private:
    struct issuer_keys {
        std::mutex fetching;
        std::string key_set, failure;  // `mutex_` guards these and the times.
        std::optional<std::chrono::steady_clock::time_point> tried_at, fetched_at;
    };

    std::string keys_for(sql::access::hba_rule const& rule, net::tls_policy const& policy, bool needs_newer);

    std::mutex mutex_;
    std::map<std::string, issuer_keys> issuers_;
};

}  // namespace phantomdb::server
