/// @file Tests `open_options::cluster`: validation, migrations, joining, shards, and clusters with phantomd.
#include <chrono>
#include <filesystem>
#include <future>
#include <optional>
#include <phantomdb/base/cancellation.hpp>
#include <string>

#include "cluster/certificates.hpp"
#include "program_nodes.hpp"
#include "support/postgres.hpp"

namespace pdb = phantomdb;
using namespace phantomdb::test;
using namespace phantomdb::test::program_nodes;
using namespace std::chrono_literals;

namespace {

struct named_account {
    int id;
    int balance;
    std::optional<std::string> name;
};
struct card {
    int account_id;
    int number;
};
struct branch {
    std::string region;
    int id;
};
template <pdb::fixed_string Name, class... Options>
using branch_table = pdb::table<Name, branch, pdb::primary_key<&branch::region, &branch::id>, Options...>;
using by_region = pdb::shard_by<&branch::region>;
using named_accounts = pdb::table<"accounts", named_account, pdb::primary_key<&named_account::id>,
                                  pdb::index<"by_balance", &named_account::balance>>;
using cards = pdb::table<"cards", card, pdb::primary_key<&card::account_id, &card::number>,
                         pdb::foreign_key<&card::account_id, &named_account::id>>;
using later_bank = pdb::schema_of<named_accounts, cards, branch_table<"branches", by_region>,
                                  branch_table<"offices", pdb::placed_everywhere>>;

template <class Table>
std::string state_of_opening(bank_database const& db, bool migrates = true) {
    return state_of([&] { pdb::database<pdb::schema_of<Table>> const other(db, {.migrate = migrates}); });
}

sql_client client_of(int port) { return sql_client("host=127.0.0.1 user=postgres port=" + std::to_string(port)); }

}  // namespace

TEST_CASE("cancellation ends the wait for a leader") {
    three_programs programs;
    programs.open_all();
    programs.nodes.erase(2);
    programs.nodes.erase(3);
    std::atomic<bool> const is_cancelled{true};
    phantomdb::cancellable const scope(&is_cancelled);
    CHECK(state_of([&] { programs.nodes.at(1).find<accounts>(1); }) == "57014");
}

TEST_CASE("wrong cluster options are reported by their names, and create nothing") {
    temporary_folder const folder;
    std::string const directory = folder / "node", address = free_address(), peers = "1=" + address;
    auto const failure = [&](pdb::node_options const& options) {
        std::string text = failure_of([&] { pdb::open<bank>(directory, {.cluster = options}); });
        CHECK_FALSE(std::filesystem::exists(directory));
        return text;
    };
    CHECK(failure({.peers = peers}) == "22023 cluster.peers needs cluster.node");
    CHECK(failure({.node = 1}) == "22023 cluster.node needs cluster.peers or cluster.join");
    CHECK(failure({.node = 2, .peers = peers}) == "22023 node 2 is not in cluster.peers");
    CHECK(failure({.node = -1, .peers = peers}) == "22023 \"-1\" in cluster.node is not the number of a node");
    CHECK(failure({.node = 1, .join = address}) == "22023 cluster.join needs cluster.listen");
    CHECK(failure({.shard_copies = 2}) == "22023 the cluster options lack cluster.node");
    CHECK(failure({.node = 1, .peers = peers, .shard_copies = -1}).starts_with("22023"));
    CHECK(failure({.node = 1, .peers = peers, .settings = "work_mem = '1"}).starts_with("22023 line 1"));
    CHECK(failure({.node = 1, .peers = peers, .settings = "no_such_setting = 1"}).starts_with("42704"));
    std::string const file = folder / "missing.pem";
    CHECK(failure({.node = 1, .peers = peers, .tls_ca = file}) == "22023 TLS between nodes lacks cluster.tls_cert");
    CHECK(failure({.node = 1, .peers = peers, .tls_ca = file, .tls_cert = file, .tls_key = file}).starts_with("58P01"));

    auto const first = pdb::open<bank>(folder / "first", {.cluster = {.node = 1, .peers = peers}});
    CHECK(failure({.node = 1, .peers = peers}).starts_with("58030"));
    CHECK(state_of([&] {
              pdb::open<bank>(folder / "first", {.cluster = {.node = 1, .peers = peers, .name = "other"}});
          }) == "55P02");
}

TEST_CASE("open gives up on missing nodes and tables, and succeeds once they exist") {
    three_programs cluster;
    pdb::open_options brief = cluster.options(1);
    brief.cluster.timeout = 100ms;
    brief.migrate = false;
    CHECK(state_of([&] { pdb::open<bank>(cluster.directory(1), brief); }) == "57P03");
    cluster.open_all(3, [](pdb::open_options& options) { options.migrate = options.cluster.node == 2; });
    CHECK(state_of([&] { pdb::open<later_bank>(cluster.directory(1), brief); }) == "42703");
}

TEST_CASE("a later version migrates from a follower, and its tables are placed as they state") {
    three_programs cluster;
    cluster.common.shard_copies = 2;
    cluster.open_all();
    int const upgraded = cluster.follower(0);
    bank_database& earlier = cluster.nodes.at(cluster.follower(1));
    earlier.insert(account{1, 5});
    REQUIRE(comes_true([&] {
        return text_of_query(earlier,
                             "select count(*) from phantom.shards where raft_group > 0 and state = 'settled'") != "0";
    }));
    pdb::connection(earlier).run("select phantom.split('accounts', 100)");

    cluster.nodes.erase(upgraded);
    pdb::open_options options = cluster.options(upgraded);
    options.cluster.shard_copies = 1;
    auto later = pdb::open<later_bank>(cluster.directory(upgraded), options);
    CHECK(text_of_query(earlier, "select value from phantom.goals where goal = 'copies'") == "2");
    later.insert(named_account{200, 7, "Ada"});
    later.insert(card{200, 1});
    CHECK(state_of([&] { later.insert(card{201, 1}); }) == "23503");
    CHECK(earlier.update(account{200, 8}));
    CHECK(later.find<named_accounts>(200).value().name == "Ada");

    for (std::string const id : {"1", "200"}) {
        CHECK(text_of_query(earlier, "phantom.shard_of('cards', " + id + ")") ==
              text_of_query(earlier, "phantom.shard_of('accounts', " + id + ")"));
    }
    CHECK(state_of([&] { pdb::connection(earlier).run("select phantom.split('branches', 'eu', 1)"); }) == "22023");
    CHECK(failure_of([&] {
              pdb::connection(earlier).run("select phantom.split('offices', 'eu')");
          }).ends_with("is everywhere"));
    for (pdb::damage const& damage : pdb::check(earlier)) FAIL_CHECK(damage.object + ": " + damage.problem);
}

TEST_CASE("a program joins a named cluster over TLS, and a leader that closes hands over") {
    authority issuer;
    auto const secure = [&](pdb::open_options& options) {
        std::string const name = "node-" + std::to_string(options.cluster.node);
        issuer.sign(name, name, name);
        options.cluster.name = "bank";
        options.cluster.place = "eu/a";
        options.cluster.tls_ca = issuer.path();
        options.cluster.tls_cert = issuer.certificate(name);
        options.cluster.tls_key = issuer.key(name);
    };
    three_programs cluster;
    cluster.open_all(3, secure);
    cluster.nodes.at(2).insert(account{1, 5});
    int const former = cluster.leader();
    cluster.nodes.erase(former);
    CHECK(
        std::ranges::any_of(cluster.nodes, [](auto const& node) { return replica_of(node.second).leader().is_self; }));
    pdb::open_options options = cluster.options(former);
    secure(options);
    cluster.nodes.emplace(former, pdb::open<bank>(cluster.directory(former), options));

    options.cluster = {
        .node = 4, .join = cluster.first_address, .listen = free_address(), .settings = cluster.common.settings};
    secure(options);
    auto joiner = pdb::open<bank>(cluster.directory(4), options);
    CHECK(joiner.update(account{1, 6}));
    CHECK(cluster.nodes.at(3).find<accounts>(1).value().balance == 6);
}

TEST_CASE("programs and phantomd form one cluster, and a program serves SQL clients") {
    three_programs cluster;
    int const port = free_port();
    process const server({tool("phantomd"), "--data", cluster.directory(3), "--node-id", "3", "--peers",
                          cluster.common.peers, "--listen", "127.0.0.1:" + std::to_string(port), "--http", "",
                          "--port-file", cluster.folder / "port", "--set", "phantomdb.election_timeout=2s", "--set",
                          "phantomdb.on_follower=serve", "--set", "phantomdb.cluster_timeout=30s"});
    cluster.open_all(2);
    REQUIRE(comes_true([&] { return std::filesystem::exists(cluster.folder / "port"); }));
    sql_client direct = client_of(port);
    CHECK(direct.query("insert into payments (token) values ('phantomd')").message == "");

    bank_database& db = cluster.nodes.at(1);
    if (replica_of(db).leader().node != 3) replica_of(cluster.nodes.at(cluster.leader())).transfer_leadership(3);
    REQUIRE(comes_true([&] { return replica_of(db).leader().node == 3; }));
    db.insert(payment{0, "typed"});
    auto const served = pdb::serve(db);
    CHECK(client_of(served.port()).query("insert into payments (token) values ('served')").message == "");
    CHECK(direct.query("select string_agg(token, ' ' order by id) from payments").value() == "phantomd typed served");
    pdb::database<later_bank> const later(db);
    CHECK(direct.query("select count(*) from cards").value() == "0");
}

TEST_CASE("shard keys and placements are stored as SQL stores them, and compared at opening") {
    using regional = branch_table<"a", by_region, pdb::placed_by_region>;
    using everywhere = branch_table<"a", pdb::placed_everywhere>;
    bank_database const db(pdb::instance::in_memory());
    pdb::connection sql(db);
    auto const stored = [&] { return text_of_query(db, "select reloptions from pg_class where relname = 'a'"); };
    auto const recreate = [&](std::string const& clause) {
        sql.run("drop table a; create table a (id int, region text, primary key (region, id)) " + clause);
    };

    CHECK(state_of_opening<regional>(db) == "none");
    std::string const regional_options = stored();
    recreate("with (shard_by = 'region', place = 'by region')");
    CHECK(stored() == regional_options);
    CHECK(state_of_opening<regional>(db, false) == "none");
    CHECK(state_of_opening<branch_table<"a">>(db) == "none");
    CHECK(stored() == regional_options);

    recreate("");
    CHECK(state_of_opening<everywhere>(db) == "42804");
    CHECK(state_of_opening<regional>(db, false) == "42704");
    CHECK(state_of_opening<regional>(db) == "none");
    CHECK(stored() == regional_options);

    recreate("with (shard_by = 'region, id')");
    for (bool const migrates : {true, false}) CHECK(state_of_opening<regional>(db, migrates) == "42804");

    sql.run("drop table a");
    CHECK(state_of_opening<everywhere>(db) == "none");
    CHECK(stored() == "{place=everywhere}");
    CHECK(state_of_opening<regional>(db) == "42804");
}
