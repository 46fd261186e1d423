/// @file Defines `subscriber`, the receiving side of CREATE SUBSCRIPTION without its network.
///
///     for (;;) subscriber.apply(ask_the_publisher("select phantom.send_changes($1)", subscriber.request()));
///
/// phantomd runs this loop for each of `enabled_subscriptions`. docs/internals/change-feeds.md has the reasons.
#pragma once

#include <phantomdb/schema/replication_descriptor.hpp>
#include <phantomdb/sql/instance.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct subscription {
    std::string database, owner;
    schema::subscription_descriptor definition;

    friend bool operator==(subscription const&, subscription const&) = default;
};

/// Those of all databases; none on a node that does not lead.
std::vector<subscription> enabled_subscriptions(instance const& data);

/// A session of the subscription's owner. One thread at a time; `stop` from any.
class subscriber {
public:
    /// Throws as a `session` does.
    subscriber(instance data, subscription wanted);
    ~subscriber();  ///< rolls back what is not committed
    subscriber(subscriber const&) = delete;
    subscriber& operator=(subscriber const&) = delete;

    /// What to ask next. The publisher answers within about a second, also where nothing has changed.
    /// `reply_bytes`: asks for shorter replies than the usual 256 KiB.
    std::string request(std::optional<std::uint32_t> reply_bytes = {});
    /// Applies the answer to the last request, and commits unless it ends inside of a large transaction. Rows that break a rule of their
    /// table go to phantom.rejected_changes. Anything else that is wrong is thrown; call `report` then.
    void apply(std::string_view reply);
    /// Rolls back, and stores why the subscription does not go on, for phantom.subscriptions. The next `apply` that works clears it.
    void report(std::string const& problem);
    /// Ends a running `apply`, and all later ones, with 57P01.
    void stop();

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::sql
