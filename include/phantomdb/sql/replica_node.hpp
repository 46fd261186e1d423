/// @file Defines `replica_node`, the `cluster_node` of `instance_options::replica`. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/instance/cluster_node.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/shards/schema_changes.hpp>

#include <memory>
#include <string>

namespace phantomdb::sql {

/// Typed transactions on this node write only while it is the leader. `shared` outlives the object.
class replica_node : public cluster_node {
public:
    explicit replica_node(instance::shared_state& shared) : shared_(shared) {}

    bool writes_anywhere() const override { return false; }
    mvcc::transaction_options route(mvcc::transaction_options options) const override { return options; }
    void prepare_schema_change(exec::sql_transaction& transaction, schema::catalog const& next,
                               exec::own_definitions const& changes) const override {
        ddl::update_shard_map(shared_, transaction, *changes.base, next, changes.objects);
    }
    void defer_table_locks(exec::sql_transaction& transaction, bool defers) const override {
        cluster::distributed_transaction::of(transaction)->defer_table_locks(defers);
    }
    void take_table_locks(exec::sql_transaction& transaction) const override {
        cluster::distributed_transaction::of(transaction)->take_table_locks(transaction);
    }

protected:
    instance::shared_state& shared() const { return shared_; }

private:
    instance::shared_state& shared_;
};

/// Opens a directory for `data_directory::share`. A node with damaged files sets them aside, and copies the database
/// from its peers. sql/instance.ipp has the definition.
std::unique_ptr<data_directory> open_unshared(std::string const& directory, instance_options options);

}  // namespace phantomdb::sql
