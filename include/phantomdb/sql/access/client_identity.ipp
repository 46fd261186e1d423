/// @file Issues and redeems the tickets of forwarded clients.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/digest.hpp>
#include <phantomdb/sql/access/client_identity.hpp>

namespace phantomdb::sql::access {

void login_tickets::expire() {
    std::erase_if(waiting_,
                  [now = std::chrono::steady_clock::now()](auto const& entry) { return entry.second.first < now; });
}

std::string login_tickets::issue(std::string_view request) {
    auto client = codec::unpack<login_request>(request);
    std::lock_guard const hold(mutex_);
    expire();
    ticket_reply reply = server_;
    reply.ticket = codec::base64(codec::random_bytes(32));
    waiting_[std::string(codec::bytes_of(codec::sha256(reply.ticket)))] = {
        std::chrono::steady_clock::now() + std::chrono::seconds(30), std::move(client)};
    return codec::pack(reply);
}

std::optional<login_request> login_tickets::redeem(std::string_view ticket) {
    std::lock_guard const hold(mutex_);
    expire();
    auto entry = waiting_.extract(std::string(codec::bytes_of(codec::sha256(ticket))));
    return entry ? std::optional(std::move(entry.mapped().second)) : std::nullopt;
}

void login_tickets::note_rules() {
    std::lock_guard const hold(mutex_);
    server_.has_rules = true;
}

void login_tickets::note_certificate(std::string hash) {
    std::lock_guard const hold(mutex_);
    server_.certificates.insert(std::move(hash));
}

}  // namespace phantomdb::sql::access
