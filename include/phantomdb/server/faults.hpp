/// @file Defines `fault_source` and `client_faults`: what `phantomd --faults` does to its clients on purpose (docs/guides/testing.md).
///
/// 1. A client has a *stream*: its name is the start-up setting `phantomdb.faults`, or else the server's seed and the connection's
///    number. A named stream goes on over new connections.
/// 2. The fate of a transaction is drawn at its first statement, from the stream's name and the count of its transactions. So it does
///    not depend on other clients or on timing, and a long transaction gets through as often as a short one. Without BEGIN, all up to
///    a Sync is one transaction.
/// 3. Statements and faults are written to the file `phantomdb.faults`, which also marks the directory as one for tests.
///    Whoever opens the directory removes it (instance/data_directory.ipp).
#pragma once

#include <phantomdb/server/reply.hpp>
#include <phantomdb/sim/random.hpp>
#include <phantomdb/sql/session.hpp>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::server {

struct fault_options {
    std::uint64_t seed = 0;
    bool late_answers = true, dropped_connections = true, conflicts = true, lost_answers = true;
};

/// What the connections of one server share. Thread-safe.
class fault_source {
public:
    /// Makes `directory`, or takes one that is empty or marked. Throws 55000 for any other, and 58030.
    static void claim_directory(std::filesystem::path const& directory);

    /// `directory` was claimed, and this process has it open.
    fault_source(fault_options options, std::filesystem::path const& directory);

private:
    friend class client_faults;
    std::string name_connection();
    /// The seed of a stream's next transaction.
    std::uint64_t next_seed(std::string const& database, std::string const& stream);
    void write_line(std::string const& line);

    fault_options const options_;
    std::filesystem::path const path_;
    std::mutex mutex_;
    std::ofstream story_;
    std::uint64_t story_bytes_ = 0, connections_ = 0;
    std::map<std::pair<std::string, std::string>, std::uint64_t> transactions_;  // by database and stream
};

/// The faults of one connection. One thread.
class client_faults {
public:
    enum class action : std::uint8_t { none, drop, fail_statement, fail_commit };

    /// Takes `phantomdb.faults` out of the settings of `options`. Throws 22023 for a value that is not `off`, SEED or SEED.CLIENT.
    client_faults(fault_source& source, sql::session_options& options);

    /// Tells the client what kind of server this is.
    void greet(reply_buffer& replies) const;
    /// What is to happen in the place of a statement. Sleeps if the answer is to be late.
    action before_statement(std::string_view text, sql::transaction_status status);
    /// Where a transaction may have ended, as before ReadyForQuery: whether it may have committed, and the client is not to hear of it.
    bool loses_answer(sql::transaction_status status);

private:
    enum class fate : std::uint8_t { none, drop, conflict, lost_answer };
    void draw_fate();
    void tell(std::string_view what);

    fault_source& source_;
    std::string database_, stream_;
    sim::random_source random_;
    fate fate_ = fate::none;
    std::uint64_t statements_left_ = 0;  // before a drop or a conflict
    bool has_chosen_ = false;            // the client has named its stream
    bool has_fate_ = false;              // `fate_` is that of the transaction under way
    bool was_in_block_ = false;          // before the last statement
    bool may_commit_ = false;            // the last statement, or the batch that it belongs to
};

}  // namespace phantomdb::server
