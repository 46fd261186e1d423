/// @file Defines `wire_credentials`, the authentication exchanges of PostgreSQL's protocol.
#pragma once

#include <phantomdb/server/access/access_control.hpp>
#include <phantomdb/server/scram.hpp>
#include <phantomdb/value/json.hpp>

#include <boost/algorithm/string/predicate.hpp>

namespace phantomdb::server {

/// The connection's thread uses it. It does not send the final AuthenticationOk.
class wire_credentials final : public credentials {
public:
    /// `certificate_hash` is for SCRAM's channel binding, and may be empty.
    wire_credentials(message_channel& channel, std::string user, std::string mock_secret, std::string certificate_hash)
        : channel_(channel),
          user_(std::move(user)),
          mock_secret_(std::move(mock_secret)),
          certificate_hash_(std::move(certificate_hash)) {}

    bool knows_password(std::optional<sql::scram_verifier> const& verifier, bool in_clear) override {
        if (in_clear) return is_password_of(clear_password(), verifier);
        scram_exchange exchange(user_, verifier, make_scram_nonce(), mock_secret_, certificate_hash_);
        channel_.replies().authentication_sasl(exchange.mechanisms());
        auto const initial = read_sasl_initial_response(next_response());
        channel_.replies().authentication_sasl_continue(exchange.first(initial.response, initial.mechanism));
        auto const signature = exchange.last(next_response());
        if (signature) channel_.replies().authentication_sasl_final(*signature);
        return signature.has_value();
    }

    /// Speaks OAUTHBEARER (RFC 7628), unless the rule is for older drivers.
    bool shows_token(sql::access::hba_rule const& rule, function_ref<bool(std::string_view)> accepts) override {
        if (rule.option("token_as_password") == "1") return accepts(clear_password());
        constexpr std::string_view mechanisms[] = {"OAUTHBEARER"};
        channel_.replies().authentication_sasl(mechanisms);
        auto const initial = read_sasl_initial_response(next_response());
        if (initial.mechanism != mechanisms[0])
            throw error(errc::protocol_violation, "client selected an invalid SASL authentication mechanism");
        if (accepts(bearer_token_in(initial.response))) return true;

        std::string advice = R"({"status":"invalid_token","openid-configuration":)";
        append_json_string(advice, discovery_url(rule));
        append_json_string(advice.append(R"(,"scope":)"), rule.option("scope"));
        channel_.replies().authentication_sasl_continue(advice + '}');
        next_response();
        return false;
    }

private:
    static std::string_view bearer_token_in(std::string_view message) {
        constexpr std::string_view key = "\1auth=", scheme = "Bearer ";
        std::size_t const at = message.find(key);
        if (!(message.starts_with("n,,\1") || message.starts_with("y,,\1")) || !message.ends_with("\1\1") ||
            at == message.npos || at != message.rfind(key))
            throw error(errc::protocol_violation, "malformed OAUTHBEARER message");
        message.remove_prefix(at + key.size());
        if (!boost::algorithm::istarts_with(message, scheme)) return {};
        message.remove_prefix(message.find_first_not_of(' ', scheme.size()));
        return message.substr(0, message.find('\1'));
    }

    std::string_view clear_password() {
        channel_.replies().authentication_cleartext();
        std::string_view const body = next_response();
        return body.substr(0, body.find('\0'));
    }

    std::string_view next_response() {
        channel_.flush();
        auto const message = channel_.next(false);
        if (!message) throw error(errc::connection_failure, "the client disconnected before sending its password");
        return message->body;
    }

    message_channel& channel_;
    std::string const user_, mock_secret_, certificate_hash_;
};

}  // namespace phantomdb::server
