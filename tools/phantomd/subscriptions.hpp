/// @file Defines `subscription_runner`, which connects to the publishers of a server's subscriptions and has their changes applied.
#pragma once

#include <phantomdb/server/event_log.hpp>
#include <phantomdb/sql/instance.hpp>

#include <memory>

/// One thread a subscription while this node takes writes. Notices CREATE, ALTER and DROP SUBSCRIPTION within a quarter of a second.
class subscription_runner {
public:
    subscription_runner(phantomdb::sql::instance data, phantomdb::server::event_log& log);
    ~subscription_runner();  ///< stops them; waits for a connection that is being made
    subscription_runner(subscription_runner const&) = delete;
    subscription_runner& operator=(subscription_runner const&) = delete;

private:
    struct state;
    std::unique_ptr<state> state_;
};
