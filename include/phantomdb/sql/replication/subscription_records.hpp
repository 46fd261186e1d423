/// @file Defines what a subscription keeps in the store. It is written with the rows that it tells of. Private to the library.
///
///     11 · 0 · 's' · subscription                               →  `subscription_state`
///     11 · 0 · 's' · subscription · version of a change · hash  →  `rejected_change`
#pragma once

#include <phantomdb/schema/routine_descriptor.hpp>
#include <phantomdb/sql/replication/messages.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::sql::replication {

struct subscription_state {
    std::uint64_t publisher = 0;  ///< the origin whose ids and positions `progress` has; 0: none has answered yet
    std::vector<table_progress> progress;
    mvcc::commit_time last_commit = 0;  ///< of the last change that has come
    std::string problem;                ///< why it does not go on; empty: it does

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & publisher & progress & last_commit & problem;
    }
};

struct rejected_change {
    sent_table table;
    sent_change change;
    std::string code, reason;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & table & change & code & reason;
    }
};

/// Also the lock of whoever writes the subscription's records.
inline std::string subscription_key(std::uint32_t subscription) {
    std::string key = mvcc::feed_prefix(0, mvcc::feed_part::subscriptions);
    mvcc::append_big_endian(key, subscription);
    return key;
}
inline std::string first_rejected_key(std::uint32_t subscription) { return subscription_key(subscription) + '\0'; }
inline std::string end_of_rejected_keys(std::uint32_t subscription) { return subscription_key(subscription + 1); }

inline subscription_state state_of(exec::sql_view const& view, std::uint32_t subscription) {
    auto const stored = view.get(subscription_key(subscription));
    return stored ? codec::unpack<subscription_state>(*stored) : subscription_state();
}

inline void erase_subscription_records(exec::sql_transaction& transaction, std::uint32_t subscription) {
    transaction.lock(subscription_key(subscription));
    transaction.erase_span(subscription_key(subscription), end_of_rejected_keys(subscription));
}

/// The row type of which a function takes two rows and returns one; 0 for any other function.
inline schema::object_id merged_type(schema::routine_descriptor const& routine) {
    schema::object_id const type = routine.result.row_type();
    auto const is_such_row = [&](std::size_t i) {
        return routine.parameters[i].mode == 'i' && routine.parameters[i].declared.row_type() == type;
    };
    return !routine.returns_set && routine.parameters.size() == 2 && is_such_row(0) && is_such_row(1) ? type : 0;
}

}  // namespace phantomdb::sql::replication
