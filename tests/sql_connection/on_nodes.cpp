/// @file Programs that embed the nodes of a cluster: typed queries and SQL on each, writes where the leader is.
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/database/saga.hpp>
#include <phantomdb/sql.hpp>

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "support/catch.hpp"
#include "support/process.hpp"

namespace pdb = phantomdb;
using namespace phantomdb::test;

struct note {
    int id;
    std::string text;
};
BOOST_HANA_ADAPT_STRUCT(note, id, text);
using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>>;
using store = pdb::schema_of<notes>;

namespace {

/// Three nodes in this process; a new cluster begins once all are there.
std::vector<pdb::instance> three_nodes(temporary_folder const& folder) {
    std::map<pdb::cluster::node_id, std::string> peers;
    for (unsigned node : {1, 2, 3}) peers[node] = "127.0.0.1:" + std::to_string(free_port());
    std::vector<std::future<pdb::instance>> opening;
    for (unsigned node : {1, 2, 3}) {
        opening.push_back(std::async(std::launch::async, [&folder, &peers, node] {
            pdb::cluster::replica_options replica;
            replica.cluster.node = node;
            replica.cluster.peers = peers;
            replica.cluster.listen = replica.cluster.advertise = peers.at(node);
            pdb::sql::instance_options options;
            options.replica = std::make_shared<pdb::cluster::replica_options const>(std::move(replica));
            return pdb::instance::open(folder / ("n" + std::to_string(node)), std::move(options));
        }));
    }
    std::vector<pdb::instance> nodes;
    for (auto& one : opening) nodes.push_back(one.get());
    return nodes;
}

pdb::instance const& leader_of(std::vector<pdb::instance> const& nodes) {
    auto const leads = [](pdb::instance const& one) { return one.replica()->takes_writes(); };
    auto leader = std::ranges::find_if(nodes, leads);
    for (int wait = 0; leader == nodes.end() && wait < 1000; ++wait) {
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
        leader = std::ranges::find_if(nodes, leads);
    }
    REQUIRE(leader != nodes.end());
    return *leader;
}

struct no_state {
    int unused = 0;
};
std::atomic<int> signatures_begun{0};
std::atomic<bool> first_may_sign{false};

/// The first call stays in its step.
void sign(pdb::unit_of_work<store>& tx, no_state&) {
    tx.update(note{1, tx.find<notes>(1)->text + " signed"});
    if (++signatures_begun == 1) first_may_sign.wait(false);
}

/// Lets the first call go on, also after an exception: its runner waits for it.
struct signing_permit {
    ~signing_permit() {
        first_may_sign = true;
        first_may_sign.notify_all();
    }
};

}  // namespace

TEST_CASE("typed programs work on the nodes of a cluster") {
    temporary_folder const folder;
    std::vector<pdb::instance> nodes = three_nodes(folder);
    pdb::instance const* const leader = &leader_of(nodes);

    pdb::database<store> db(*leader);
    db.transact([](pdb::database<store>::transaction& tx) {
        tx.insert(note{1, "typed"});
        pdb::connection(tx).query("insert into notes values (2, 'SQL')");
    });
    pdb::open_options as_it_is;
    as_it_is.migrate = false;
    for (pdb::instance const& node : nodes) {
        pdb::database<store> here(node, as_it_is);
        CHECK(here.find<notes>(2)->text == "SQL");
        if (&node == leader) continue;
        try {
            here.insert(note{3, "astray"});
            FAIL("a follower took a write");
        } catch (pdb::error const& refused) {
            CHECK(refused.code == pdb::errc::read_only_sql_transaction);
        }
    }
    CHECK(pdb::check(*leader).empty());
}

TEST_CASE(
    "the program on the node that leads takes a typed saga over, and the step of the former leader comes to nothing") {
    using signing = pdb::saga<"signing", no_state, pdb::last_step<"sign", sign>>;
    temporary_folder const folder;
    std::vector<pdb::instance> const nodes = three_nodes(folder);
    auto const former = static_cast<std::size_t>(&leader_of(nodes) - nodes.data()), heir = (former + 1) % nodes.size();
    pdb::database<store> db(nodes[former]);
    db.insert(note{1, "once"});
    auto const there = pdb::run_saga<signing>(pdb::database<store>(nodes[heir], {.migrate = false}));
    {
        auto const here = pdb::run_saga<signing>(db);
        signing_permit const at_the_end;
        here.start({}, {.key = "k"});
        while (signatures_begun == 0) std::this_thread::yield();
        CHECK_NOTHROW(nodes[former].replica()->transfer_leadership(static_cast<pdb::cluster::node_id>(heir + 1)));
        CHECK(there.wait("k", std::chrono::minutes(1))->status == pdb::saga_status::done);
    }
    CHECK(signatures_begun == 2);
    CHECK(db.find<notes>(1)->text == "once signed");
}
