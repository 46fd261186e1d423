/// @file Computes the messages of SCRAM. server/scram.hpp shows their order.
#pragma once

#include <phantomdb/client/login.hpp>
#include <phantomdb/client/messages.hpp>
#include <phantomdb/codec/digest.hpp>

#include <charconv>

namespace phantomdb::client {

namespace {

[[noreturn]] void refuse_login(std::string cause) { throw error(errc::invalid_authorization, std::move(cause)); }

/// Removes `name`, its value and a comma from the front of a SCRAM message, and returns the value.
std::string_view take_attribute(std::string_view& message, std::string_view name) {
    if (!message.starts_with(name)) refuse_login("the server sent a malformed SCRAM message");
    std::string_view const attribute = message.substr(0, message.find(','));
    message.remove_prefix(std::min(attribute.size() + 1, message.size()));
    return attribute.substr(name.size());
}

}  // namespace

std::optional<std::string> login::answer(std::string_view request) {
    constexpr int ok = 0, plain_password = 3, sasl = 10, sasl_continue = 11, sasl_final = 12;
    int const code = message_reader(request).int32();
    request.remove_prefix(4);
    if (code == plain_password && step_ == step::none) return require_binding(), password() + '\0';
    if (code == sasl && step_ == step::none) return first_message(request);
    if (code == sasl_continue && step_ == step::sent_nonce) return final_message(request);
    if (code == sasl_final && step_ == step::sent_proof &&
        codec::equal_in_constant_time(take_attribute(request, "v="), server_signature_)) {
        step_ = step::verified;
    } else if (code == ok && (step_ == step::none || step_ == step::verified)) {
        require_binding();
        step_ = step::accepted;
    } else {
        refuse_login(step_ == step::none ? "the server's authentication method is not supported; use SCRAM-SHA-256"
                                         : "the server did not prove that it knows the password");
    }
    return std::nullopt;
}

std::string const& login::password() const {
    if (!settings_.password.empty()) return settings_.password;
    throw error(errc::invalid_password, "the server requires a password")
        .with_hint("Put it into the URL, or into PGPASSWORD.");
}

void login::require_binding() const {
    if (settings_.channel_binding == protection::require && !binding_.starts_with('p'))
        refuse_login("channel binding is required, but the server does not offer it");
}

std::string login::first_message(std::string_view mechanisms) {
    std::string mechanism = "SCRAM-SHA-256";
    bool const can_bind = !certificate_hash_.empty() && settings_.channel_binding != protection::disable;
    bool const binds = can_bind && mechanisms.find(mechanism + "-PLUS") != mechanisms.npos;
    binding_ = binds ? "p=tls-server-end-point,," : can_bind ? "y,," : "n,,";
    require_binding();
    nonce_ = codec::base64(codec::random_bytes(18));
    std::string reply = mechanism + (binds ? "-PLUS" : "") + '\0';
    append_field(reply, binding_ + "n=,r=" + nonce_);
    if (binds) binding_ += certificate_hash_;
    step_ = step::sent_nonce;
    return reply;
}

std::string login::final_message(std::string_view server_first) {
    using codec::bytes_of, codec::hmac_sha256;
    constexpr int most_iterations = 10'000'000;  // This takes seconds, which no deadline can interrupt.
    std::string_view rest = server_first;
    std::string const nonces(take_attribute(rest, "r="));
    auto const salt = codec::from_base64(take_attribute(rest, "s="));
    std::string_view const count = take_attribute(rest, "i=");
    int iterations = 0;
    std::from_chars(count.data(), count.data() + count.size(), iterations);
    if (!nonces.starts_with(nonce_) || !salt || iterations < 1 || iterations > most_iterations)
        refuse_login("the server sent an invalid SCRAM nonce, salt or iteration count");

    std::string const reply = "c=" + codec::base64(binding_) + ",r=" + nonces;
    std::string const exchange = "n=,r=" + nonce_ + "," + std::string(server_first) + "," + reply;
    auto const salted = codec::salted_password(password(), *salt, iterations);
    auto proof = hmac_sha256(bytes_of(salted), "Client Key");
    auto const signature = hmac_sha256(bytes_of(codec::sha256(bytes_of(proof))), exchange);
    for (std::size_t i = 0; i < proof.size(); ++i) proof[i] ^= signature[i];
    server_signature_ =
        codec::base64(bytes_of(hmac_sha256(bytes_of(hmac_sha256(bytes_of(salted), "Server Key")), exchange)));
    step_ = step::sent_proof;
    return reply + ",p=" + codec::base64(bytes_of(proof));
}

}  // namespace phantomdb::client
