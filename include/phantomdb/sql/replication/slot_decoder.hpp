/// @file Defines `slot_decoder`, which reads the published changes of a slot in commit order. Private to the library.
#pragma once

#include <phantomdb/sql/replication/commands.hpp>
#include <phantomdb/sql/replication/pgoutput.hpp>

#include <algorithm>
#include <optional>
#include <vector>

namespace phantomdb::sql::replication {

/// Both limits apply between transactions.
struct decoding_limits {
    logical_lsn lsn = mvcc::unstamped;
    std::uint64_t messages = UINT64_MAX;
};

/// Reads in batches and holds no snapshot between them, so neither a slow client nor a large transaction takes memory.
/// The session's thread uses it.
class slot_decoder {
public:
    /// Starts at the later of `start` and the slot's confirmed LSN. The slot is borrowed.
    slot_decoder(session_core& session, active_slot const& slot, logical_lsn start,
                 std::vector<command_option> const& options);

    /// Returns the next messages, which may be none. Throws as `active_slot::confirmed` does.
    std::vector<logical_message> read(decoding_limits limits = {});
    /// Returns whether the last batch ended before the newest commit and the limits.
    bool has_more() const { return has_more_; }
    /// All transactions before this LSN have been returned completely.
    logical_lsn position() const { return std::min(cursor_.time + (cursor_.number == UINT32_MAX), end_); }

private:
    void begin_transaction(exec::sql_view const& view, exec::feed_position position);
    void encode_message(exec::sql_view const& view, exec::feed_entry const& change);
    void encode_if_published(exec::sql_view const& view, exec::feed_entry const& change);
    void encode_batch(exec::sql_view const& view, decoding_limits limits);

    session_core& session_;
    active_slot const& slot_;
    exec::feed_position cursor_;  // The changes after it are still to be read.
    pgoutput_options options_;
    std::optional<schema_history> history_;
    pgoutput_encoder encoder_;
    logical_lsn end_ = 0;
    bool has_more_ = true;
};

}  // namespace phantomdb::sql::replication
