/// @file Defines a schema, and a cluster of programs on loopback that use it.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql.hpp>

#include <cstdint>
#include <future>
#include <map>
#include <string>

#include "support/catch.hpp"
#include "support/process.hpp"

namespace phantomdb::test::program_nodes {

struct account {
    int id;
    int balance;
};
struct payment {
    std::int64_t id;
    std::string token;
};
using accounts = table<"accounts", account, primary_key<&account::id>>;
using payments = table<"payments", payment, primary_key<&payment::id>, generated<&payment::id>>;
using bank = schema_of<accounts, payments>;
using bank_database = database<bank>;
using bank_work = unit_of_work<bank>;

inline std::string free_address() { return "127.0.0.1:" + std::to_string(free_port()); }

inline cluster::replica& replica_of(bank_database const& db) {
    return *instance::join(db.shared_directory()).replica();
}

inline std::string text_of_query(bank_database const& db, std::string const& query) {
    return connection(db).query("select (" + query + ")::text")[0][0].as<std::string>();
}

/// Returns the SQLSTATE and the message of the error that `work` throws, or "none".
inline std::string failure_of(function_ref<void()> work) {
    try {
        work();
        return "none";
    } catch (error const& failure) {
        return std::string(failure.code.view()) + ' ' + failure.message;
    }
}
inline std::string state_of(function_ref<void()> work) { return failure_of(work).substr(0, 5); }

/// The directories and options of three nodes, and those of them that this process has open.
struct three_programs {
    temporary_folder folder;
    std::string first_address = free_address();
    node_options common{.peers = "1=" + first_address + ",2=" + free_address() + ",3=" + free_address(),
                        // A busy machine must not cause an election.
                        .settings = "phantomdb.election_timeout = 2s\nphantomdb.cluster_timeout = 30s"};
    std::map<int, bank_database> nodes;

    std::string directory(int node) const { return folder / ("n" + std::to_string(node)); }
    open_options options(int node) const {
        open_options result{.cluster = common};
        result.cluster.node = node;
        return result;
    }
    /// Opens the first `count` nodes at once, after `adjust` has seen the options of each.
    void open_all(int count = 3, std::function<void(open_options&)> const& adjust = {}) {
        std::map<int, std::future<bank_database>> opening;
        for (int node = 1; node <= count; ++node) {
            open_options chosen = options(node);
            if (adjust) adjust(chosen);
            opening[node] = std::async(std::launch::async, phantomdb::open<bank>, directory(node), chosen);
        }
        for (auto& [node, result] : opening) nodes.emplace(node, result.get());
    }

    int leader() const {
        int number = 0;
        REQUIRE(comes_true([&] {
            for (auto const& [node, db] : nodes) number = replica_of(db).takes_writes() ? node : number;
            return number != 0;
        }));
        return number;
    }
    int follower(int which = 0) const { return (leader() + which) % 3 + 1; }
    void make_leader(int node) const {
        replica_of(nodes.at(leader())).transfer_leadership(static_cast<cluster::node_id>(node));
        REQUIRE(comes_true([&] { return replica_of(nodes.at(node)).takes_writes(); }));
    }
};

}  // namespace phantomdb::test::program_nodes
