/// @file Defines the members of `data_directory::engine` that open, close or call its shard.
#pragma once

#include <phantomdb/env/paths.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/prepared_transactions.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/table/unused_ranges.hpp>

namespace phantomdb {

data_directory::engine::engine() = default;

data_directory::engine::engine(std::unique_ptr<mvcc::local_shard> opened) {
    use(std::move(opened));
    read_catalog();
    packing.enable(true);
}

data_directory::engine::~engine() {
    packing.stop();
    node.reset();  // It hands leadership over, so the replica must still run.
    sql_part.reset();
    close();
    if (!temporary.empty()) env::remove_tree(temporary);
}

void data_directory::engine::use(std::unique_ptr<mvcc::local_shard> opened) {
    shard = std::move(opened);
    host = shard.get();
    facts.spill = host->spill_account();
}

void data_directory::engine::read_catalog(std::function<void(schema::catalog_edit&)> add_system) {
    storage::while_opening([&] { catalog.emplace([this] { return begin({}); }, std::move(add_system)); });
    sequences.emplace([this](mvcc::transaction_options how) { return begin(how); });
    heed_prepared_transactions(*this);
    if (!shard || shard->log().applies() || shard->damage().findings().empty()) return;
    try {
        exec::erase_damage_in_unused_ranges(begin({}), *catalog->current());
    } catch (error const&) {  // NOLINT(bugprone-empty-catch): A full disk must not prevent the start.
    }
}

void data_directory::engine::close() {
    packing.stop();
    host = nullptr;
    shard.reset();
}

exec::sql_transaction data_directory::engine::begin(mvcc::transaction_options const& options) {
    return shard ? shard->begin(options) : begin_simulated(options);
}

void data_directory::engine::checkpoint() {
    if (!simulation) shard->checkpoint();
}

}  // namespace phantomdb
