/// @file Defines `data_directory::engine`: what is open, below the typed API and SQL alike. Private to the library.
///
/// 1. Who opens the directory first puts the parts in: the typed API with defaults, SQL as phantomdb.conf says (sql/instance.ipp).
/// 2. SQL joins with what its sessions share (`sql_part`), at once or when the first of them comes.
/// 3. From then on definitions can change at any time, and whoever changes rows locks their tables (`definitions_can_change`).
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/instance/index_packing.hpp>
#include <phantomdb/instance/rule_surroundings.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/instance/simulation_hooks.hpp>
#include <phantomdb/instance/transaction_ids.hpp>
#include <phantomdb/mvcc/shard_fwd.hpp>
#include <phantomdb/table/constraints/domain_rules.hpp>
#include <phantomdb/table/constraints/table_rules.hpp>
#include <phantomdb/table/row_numbers.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/sql_transaction.hpp>
#include <phantomdb/table/stored_catalog.hpp>
#include <phantomdb/value/calendar.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

namespace phantomdb::sagas {
class board;  // instance/sagas/board.hpp
std::shared_ptr<board> make_board();
}  // namespace phantomdb::sagas

namespace phantomdb {

class cluster_node;  // instance/cluster_node.hpp

struct data_directory::engine {
    /// Without any part yet: `use` and `read_catalog` put them in.
    engine();
    explicit engine(std::unique_ptr<mvcc::local_shard> opened);
    engine(engine const&) = delete;
    engine& operator=(engine const&) = delete;
    ~engine();

    void use(std::unique_ptr<mvcc::local_shard> opened);
    /// Reads the catalog, or makes that of an empty directory. `add_system`: as of `stored_catalog`.
    void read_catalog(std::function<void(schema::catalog_edit&)> add_system = {});
    void close();

    exec::sql_transaction begin(mvcc::transaction_options const& options);
    /// Returns the result of `txid_current`.
    std::int64_t shown_id_of(exec::sql_transaction const& transaction) {
        return static_cast<std::int64_t>(shard ? shown_ids.id_of(*shard, transaction.id()) : transaction.id());
    }
    void checkpoint();
    /// What is committed now, to read without a transaction. No lock, no memory.
    exec::sql_view view() const { return {host->newest(), {}, nullptr}; }

    std::string temporary;  ///< removed at the end; empty for a directory that stays
    std::string directory;  ///< where `phantomdb.conf` may be; empty where no program without SQL has opened it
    std::unique_ptr<mvcc::local_shard> shard;
    mvcc::transaction_host<exec::sql_transaction::store_type>* host = nullptr;  ///< the shard, as reads need it
    std::optional<exec::stored_catalog> catalog;
    exec::row_numbers numbers;
    transaction_ids shown_ids;
    std::optional<exec::sequence_states> sequences;
    exec::rule_cache rules;
    exec::domain_cache domains;
    format_settings settings = [] {
        format_settings made;
        made.find_zone = &find_named_time_zone;
        return made;
    }();
    exec::session_facts facts;
    std::function<std::int64_t()> clock = [] {
        auto const since = std::chrono::system_clock::now().time_since_epoch();
        return std::chrono::duration_cast<std::chrono::microseconds>(since).count() + unix_epoch_microseconds;
    };

    /// Set before the first session of SQL and the second typed database, for good. Until then nobody changes definitions, and rows
    /// are changed without locks of tables.
    std::atomic<bool> definitions_can_change{false};
    std::atomic<std::uint64_t> typed_databases{0};  ///< that were opened here

    /// Returns once no transaction that looked before is still committing without locks. Each of the others locks what it has written
    /// before it commits, and finds out what has changed.
    void let_definitions_change() {
        definitions_can_change = true;
        while (unlocked_commits.load() != 0) std::this_thread::yield();
    }
    std::atomic<std::uint64_t> unlocked_commits{0};
    struct unlocked_commit {
        engine& of;
        explicit unlocked_commit(engine& where) : of(where) { of.unlocked_commits.fetch_add(1); }
        unlocked_commit(unlocked_commit const&) = delete;
        unlocked_commit& operator=(unlocked_commit const&) = delete;
        ~unlocked_commit() { of.unlocked_commits.fetch_sub(1); }
    };

    /// Of a node of a cluster; both empty elsewhere.
    struct group_rules {
        std::function<void()> await_reads;    ///< returns once a snapshot shows all that the group has committed; 57P03
        std::function<void()> refuse_writes;  ///< 25006 where another node leads
    } group;

    index_packing packing{*this};

    std::shared_ptr<sagas::board> const saga_board = sagas::make_board();
    /// Of a simulation; both empty elsewhere. There is no `shard` then: a simulated one is of another type.
    std::shared_ptr<simulation_hooks> simulation;
    std::function<exec::sql_transaction(mvcc::transaction_options const&)> begin_simulated;

    std::mutex key_rotation;                   ///< A rotation of the data keys holds it.
    std::mutex joining;                        ///< held by who makes `sql_part`
    std::shared_ptr<void> sql_part;            ///< sql::instance::shared_state
    std::shared_ptr<cluster_node const> node;  ///< It is set before the directory is shared. A simulated node has none.

    /// For rules of tables in programs without SQL.
    std::unique_ptr<rule_surroundings> const surroundings = std::make_unique<rule_surroundings>(clock());
};

}  // namespace phantomdb
