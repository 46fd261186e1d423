/// @file Programs that embed the nodes of a cluster: typed queries and SQL on each, writes where the leader is.
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/database/saga.hpp>
#include <phantomdb/sql.hpp>

#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <map>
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

using addresses = std::map<pdb::cluster::node_id, std::string>;

addresses three_addresses() {
    addresses peers;
    for (unsigned node : {1, 2, 3}) peers[node] = "127.0.0.1:" + std::to_string(free_port());
    return peers;
}

pdb::instance open_node(temporary_folder const& folder, addresses const& peers, unsigned node) {
    pdb::cluster::replica_options replica;
    replica.cluster.node = node;
    replica.cluster.peers = peers;
    replica.cluster.listen = replica.cluster.advertise = peers.at(node);
    pdb::sql::instance_options options;
    options.settings["phantomdb.election_timeout"] = "2000";  // A busy machine must not cause an election.
    options.settings["phantomdb.cluster_timeout"] = "15000";
    options.replica = std::make_shared<pdb::cluster::replica_options const>(std::move(replica));
    return pdb::instance::open(folder / ("n" + std::to_string(node)), std::move(options));
}

/// Three nodes in this process; a new cluster begins once all are there.
std::vector<pdb::instance> three_nodes(temporary_folder const& folder) {
    addresses const peers = three_addresses();
    std::vector<std::future<pdb::instance>> opening;
    for (unsigned node : {1, 2, 3})
        opening.push_back(std::async(std::launch::async, [&, node] { return open_node(folder, peers, node); }));
    std::vector<pdb::instance> nodes;
    for (auto& one : opening) nodes.push_back(one.get());
    return nodes;
}

pdb::instance const& leader_of(std::vector<pdb::instance> const& nodes) {
    auto const leads = [](pdb::instance const& one) { return one.replica()->takes_writes(); };
    auto leader = std::ranges::find_if(nodes, leads);
    for (int wait = 0; leader == nodes.end() && wait < 6000; ++wait) {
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

std::filesystem::path marks;  // of the steps that have killed a program

/// Kills the program the first time that any runs it.
template <pdb::fixed_string Name>
void deadly_step(pdb::unit_of_work<store>& tx, no_state&) {
    std::string const name(Name.view());
    tx.save(note{1, tx.find<notes>(1).value_or(note{}).text + name + ' '});
    if (std::filesystem::create_directory(marks / name)) ::kill(::getpid(), SIGKILL);
    if (name == "c") throw pdb::saga_refusal("no");
}
using deadly_saga =
    pdb::saga<"deadly", no_state, pdb::step<"a", deadly_step<"a">, deadly_step<"-a">>,
              pdb::step<"b", deadly_step<"b">, deadly_step<"-b">>, pdb::last_step<"c", deadly_step<"c">>>;

/// A program that is a node. Returns what the steps have written once the saga is over.
std::string run_deadly_saga(pdb::instance const& node) {
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(20))) {
        try {
            pdb::database<store> const db(node);
            auto const runner = pdb::run_saga<deadly_saga>(db);
            if (!runner.find("k")) runner.start({}, {.key = "k"});
            if (runner.wait("k")) return db.find<notes>(1).value_or(note{}).text;
        } catch (pdb::error const&) {  // another node leads, or none
        }
    }
}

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

TEST_CASE("in a cluster of programs, another takes a typed saga over from each that is killed in a step") {
    temporary_folder const folder;
    addresses const peers = three_addresses();
    marks = folder.path();
    std::map<pid_t, unsigned> programs;  // with their nodes
    auto const launch = [&](unsigned node) {
        pid_t const child = ::fork();
        REQUIRE(child >= 0);
        if (child != 0) return void(programs[child] = node);
        ::alarm(120);
        try {
            pdb::instance const own = open_node(folder, peers, node);
            std::ofstream(marks / ("end" + std::to_string(node))) << run_deadly_saga(own) << std::flush;
            ::_exit(0);
        } catch (...) {
            ::_exit(1);
        }
    };
    for (unsigned node : {1, 2, 3}) launch(node);

    // A program starts again only when the next one is killed, so it cannot be its own heir.
    int kills = 0, status = 0;
    unsigned ended = 0;
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(5))) {
        auto const gone =
            std::ranges::find_if(programs, [&](auto const& one) { return ::waitpid(one.first, &status, WNOHANG) > 0; });
        if (gone == programs.end()) continue;
        unsigned const earlier = std::exchange(ended, gone->second);
        programs.erase(gone);
        if (!WIFSIGNALED(status) || WTERMSIG(status) != SIGKILL) break;
        if (++kills > 1) launch(earlier);
    }
    for (auto const& [child, node] : programs) ::kill(child, SIGKILL), ::waitpid(child, nullptr, 0);

    CHECK(status == 0);
    CHECK(kills == 5);
    std::string steps;
    std::getline(std::ifstream(marks / ("end" + std::to_string(ended))), steps);
    CHECK(steps == "a b -b -a ");
}
