/// @file Defines `login`, the client's side of authentication. Private to the client.
#pragma once

#include <phantomdb/client/address.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::client {

/// One attempt with SCRAM-SHA-256 (RFC 7677), with or without channel binding, or with a plain password. It does no I/O.
class login {
public:
    login(address const& settings, std::string certificate_hash)
        : settings_(settings), certificate_hash_(std::move(certificate_hash)) {}

    /// Takes the body of an Authentication message, and returns that of the reply, if there is one. Throws
    /// `invalid_authorization` if the server does not prove that it knows the password, or offers too weak a method.
    std::optional<std::string> answer(std::string_view request);
    bool is_accepted() const { return step_ == step::accepted; }

private:
    enum class step : std::uint8_t { none, sent_nonce, sent_proof, verified, accepted };

    std::string first_message(std::string_view mechanisms);
    std::string final_message(std::string_view server_first);
    std::string const& password() const;
    void require_binding() const;

    address const& settings_;
    std::string certificate_hash_, binding_, nonce_, server_signature_;
    step step_ = step::none;
};

}  // namespace phantomdb::client
