/// @file Defines `typed_node`: a simulated node that the typed API works on. Private to the library.
///
/// Its store is the product's own type, in memory; what is on its simulated disk is the group's log. Catalog and counters follow the
/// group as in sql/replicated_instance.hpp. Definitions change only before the first fault, so the catalog is not followed:
/// when a schema is opened, the other nodes forget their directories, and read it anew.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/testing/simulation/node.hpp>

#include <cstdint>
#include <memory>
#include <span>
#include <utility>

namespace phantomdb::testing {

class typed_node;

/// What typed nodes need beside `node_surroundings`.
struct typed_surroundings : node_surroundings {
    using node_surroundings::node_surroundings;

    virtual std::shared_ptr<simulation_hooks> hooks() = 0;
    virtual void wait_for_lock(std::function<bool()> is_granted, std::chrono::milliseconds timeout) = 0;
    /// The newest state of `node` is that of the commit at `lsn`.
    virtual void commit_applied(typed_node& node, storage::lsn_type lsn) = 0;

    /// Microseconds since 1970 on a clock that is right. A run begins on 2024-01-01.
    std::int64_t true_time_us() const { return 1'704'067'200'000'000 + static_cast<std::int64_t>(now) * 1000; }
};

class typed_node final : public simulated_node<storage::database_store> {
public:
    typed_node(typed_surroundings& around, raft::core_options options, raft::membership members, std::uint64_t seed)
        : simulated_node(around, options, std::move(members), seed), typed_(around) {}

    bool takes_writes() { return answers() && member().epoch() != 0; }

    /// Of a node that is up and has applied the catalog, or else leads. A transaction keeps it when the node goes down.
    std::shared_ptr<data_directory> directory() {
        if (!directory_) directory_ = open_directory();
        return directory_;
    }
    bool has_open(data_directory const& directory) const { return directory_.get() == &directory; }
    void forget_directory() { directory_.reset(); }

    std::int64_t clock_error_us = 0;

private:
    std::shared_ptr<data_directory> open_directory() {
        auto parts = std::make_unique<data_directory::engine>();
        parts->simulation = typed_.hooks();
        parts->host = &shard();
        parts->begin_simulated = [kept = shared_shard()](mvcc::transaction_options const& how) {
            return kept->begin(how);
        };
        parts->group.refuse_writes = [host = parts->host] {
            if (host->epoch() != 0) return;
            throw error(errc::read_only_sql_transaction,
                        "cannot write on this node, which is not the leader of its cluster");
        };
        parts->clock = [this] { return typed_.true_time_us() + clock_error_us + unix_epoch_microseconds; };
        parts->let_definitions_change();
        parts->read_catalog();
        return std::make_shared<data_directory>(std::move(parts));
    }

    void restored() override {
        directory_.reset();
        shard().locks().wait_by([&around = typed_](std::function<bool()> is_granted, std::chrono::milliseconds limit) {
            around.wait_for_lock(std::move(is_granted), limit);
        });
    }
    void epoch_begins() override {
        if (!directory_) return;
        auto& parts = directory_->parts();
        parts.numbers.catch_up();
        parts.sequences->forget_all();
        parts.saga_board->wake();
    }
    /// One by one, so that invariants see every state.
    void apply_batches(std::span<storage::logged_batch const> batches) override {
        for (storage::logged_batch const& batch : batches) {
            shard().apply_log({&batch, 1});
            typed_.commit_applied(*this, batch.lsn);
        }
    }

    typed_surroundings& typed_;
    std::shared_ptr<data_directory> directory_;
};

}  // namespace phantomdb::testing
