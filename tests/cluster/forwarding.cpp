/// @file Nodes that pass their clients on to the one that leads, and nodes that know each other by certificates: real processes.
#include <phantomdb/server/forwarding.hpp>

#include <sys/socket.h>

#include <chrono>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "cluster/certificates.hpp"
#include "cluster/namespaces.hpp"
#include "cluster/real_cluster.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace std::chrono_literals;

namespace {

std::vector<std::string> const forwarding = test::steady_leader({"--set", "phantomdb.on_follower=forward"});

int other_than(test::real_cluster const& cluster, int node) { return node % cluster.size() + 1; }

/// What a follower is; `cluster.leader` cannot tell where everything is passed on.
int leader_of(test::real_cluster& cluster) {
    for (int patience = 0; patience < 1000; ++patience) {
        for (int node = 1; node <= cluster.size(); ++node) {
            if (!cluster.runs(node)) continue;
            auto const answer = cluster.ask(node, "select node from phantom.cluster where role = 'leader'");
            if (answer && answer->ok() && !answer->rows.empty()) return std::stoi(answer->value());
        }
        std::this_thread::sleep_for(10ms);
    }
    throw std::runtime_error("nobody leads");
}

/// All nodes on one machine, and another machine beside it.
class one_machine final : public test::ways {
public:
    static constexpr char const* outer_address = "10.77.1.2";

    one_machine() {
        for (int const machine : {1, 2}) machines_.add(machine, 0);
    }
    /// Runs a program on the other machine.
    test::program_result from_elsewhere(std::vector<std::string> const& command) const {
        auto whole = machines_.prefix(2);
        whole.insert(whole.end(), command.begin(), command.end());
        return test::run_program(whole);
    }

    void add(int node, int port) override { ports_[node] = port; }
    std::vector<std::string> prefix(int) const override { return machines_.prefix(1); }
    std::string address(int to) const override { return "127.0.0.1:" + std::to_string(ports_.at(to)); }
    void behave(int, int, test::behaviour) override { throw std::logic_error("there is nothing between the nodes"); }
    void slow(int, std::chrono::milliseconds) override { throw std::logic_error("there is nothing between the nodes"); }
    void heal() override {}

private:
    test::namespaces machines_;
    std::map<int, int> ports_;
};

std::string here(test::real_cluster const& cluster, int node) {
    return cluster.connection(node) + " options='-c phantomdb.on_follower=redirect'";
}

}  // namespace

TEST_CASE("the messages of a server are followed however their bytes come") {
    std::string const bytes = std::string("R\0\0\0\10\0\0\0\0", 9) + std::string("K\0\0\0\14\0\0\0\7\0\0\1\0", 13) +
                              std::string("n\0\0\0\4", 5) + std::string("Z\0\0\0\5T", 6) + std::string("Z\0\0\0\5I", 6);
    for (std::size_t step = 1; step <= bytes.size(); ++step) {
        server::backend_stream said;
        CHECK(said.at_boundary());
        for (std::size_t at = 0; at < bytes.size(); at += step) {
            said.take(std::string_view(bytes).substr(at, step));
            if (at + step < bytes.size()) CHECK(!said.idle());
        }
        CHECK(said.at_boundary());
        CHECK(said.idle());
        CHECK(said.cancel_key() == std::pair<std::int32_t, std::int32_t>(7, 256));
        said.asked();
        CHECK(!said.idle());
        said.take(std::string_view(bytes).substr(0, 3));
        CHECK(!said.at_boundary());
    }
    server::backend_stream broken;
    CHECK_THROWS_AS(broken.take(std::string_view("Z\0\0\0\3I", 6)), error);
}

TEST_CASE("clients of any node work on the one that leads, where they are passed on") {
    test::real_cluster cluster(3, forwarding);
    int const leader = leader_of(cluster), other = other_than(cluster, leader);
    REQUIRE(cluster.ask(other, "create table t (a int primary key, b text)")->ok());

    SECTION("statements, large values both ways, transactions") {
        test::sql_client client(cluster.connection(other));
        CHECK(client.query("show in_hot_standby").value() == "off");
        std::string const large(3'000'000, 'x');
        REQUIRE(client.query("insert into t values ($1, $2)", {"1", large}).ok());
        CHECK(client.query("select b from t where a = $1", {"1"}).value() == large);
        CHECK(client.query("select g from generate_series(1, 100000) g").rows.size() == 100000);
        CHECK(client.query("begin").ok());
        CHECK(client.query("insert into t values (2, 'two')").ok());
        CHECK(client.query("selec").sqlstate == "42601");
        CHECK(client.query("select 1").sqlstate == "25P02");
        CHECK(client.query("rollback").tag == "ROLLBACK");
        CHECK(client.query("select count(*) from t").value() == "1");
        std::string lines;
        for (int i = 10; i < 20010; ++i) lines += std::to_string(i) + '\t' + std::string(100, 'y') + '\n';
        std::unique_ptr<PGresult, void (*)(PGresult*)> const begun(PQexec(client.handle(), "copy t from stdin"),
                                                                   PQclear);
        REQUIRE(PQresultStatus(begun.get()) == PGRES_COPY_IN);
        REQUIRE(PQputCopyData(client.handle(), lines.data(), static_cast<int>(lines.size())) == 1);
        REQUIRE(PQputCopyEnd(client.handle(), nullptr) == 1);
        while (PGresult* result = PQgetResult(client.handle())) PQclear(result);
        CHECK(client.query("select count(*) from t").value() == "20001");
        CHECK(cluster.settled("select count(*)::text from t") == "20001");
    }
    SECTION("a running statement is cancelled") {
        test::sql_client client(cluster.connection(other));
        std::unique_ptr<PGcancel, void (*)(PGcancel*)> const cancel(PQgetCancel(client.handle()), PQfreeCancel);
        REQUIRE(PQsendQuery(client.handle(), "select pg_sleep(60)") == 1);
        REQUIRE(test::comes_true([&] {
            return cluster.ask(leader, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'")
                       .value()
                       .value() == "1";
        }));
        char message[256];
        REQUIRE(PQcancel(cancel.get(), message, sizeof message) == 1);
        std::unique_ptr<PGresult, void (*)(PGresult*)> const result(PQgetResult(client.handle()), PQclear);
        CHECK(PQresultErrorField(result.get(), PG_DIAG_SQLSTATE) == std::string("57014"));
    }
    SECTION("who wants to be on a follower stays there") {
        test::sql_client told(here(cluster, other));
        CHECK(told.query("show in_hot_standby").value() == "on");
        CHECK(told.query("insert into t values (1, 'x')").sqlstate == "25006");
        test::sql_client local(cluster.connection(other) + " options='-c phantomdb.read_consistency=local'");
        CHECK(local.query("show in_hot_standby").value() == "on");
    }
    SECTION("passwords are asked for and judged") {
        REQUIRE(cluster.ask(other, "alter role postgres password 'pencil'")->ok());
        CHECK(test::sql_client(cluster.connection(other) + " password=pencil").query("select 1").ok());
        CHECK_THROWS_WITH(test::sql_client(cluster.connection(other) + " password=pen"),
                          test::contains("password authentication failed"));
    }
    SECTION("who is idle is told when another node leads, and finds it by connecting again") {
        test::sql_client client(cluster.connection(other));
        REQUIRE(client.query("insert into t values (1, 'x')").ok());
        int const next = other_than(cluster, other) == leader ? other : other_than(cluster, other);
        REQUIRE(cluster.ask(leader, "select phantom.transfer_leadership(" + std::to_string(next) + ")")->ok());
        for (int patience = 0; patience < 1000 && leader_of(cluster) != next; ++patience)
            std::this_thread::sleep_for(10ms);
        if (next != leader) {
            std::string state;
            for (int patience = 0; patience < 1000 && state.empty(); ++patience) {
                std::this_thread::sleep_for(10ms);
                state = client.query("select 1").sqlstate;
            }
            CHECK((state == "57P01" || state == "08006"));
        }
        CHECK(cluster.ask(other, "insert into t values (2, 'y')")->ok());
        CHECK(cluster.ask(leader, "select count(*) from t")->value() == "2");
    }
    SECTION("a new connection waits for the next leader") {
        test::sql_client client(cluster.connection(other));
        REQUIRE(client.query("insert into t values (1, 'x')").ok());
        cluster.stop(leader, SIGKILL);
        CHECK(client.query("insert into t values (2, 'y')").sqlstate == "08006");
        test::sql_client again(cluster.connection(other));
        auto const done = again.query("insert into t values (3, 'z')");
        CHECK(done.message == "");
        CHECK(again.query("select count(*) from t where a <> 2").value() == "2");
    }
    SECTION("a node that stops says so to those it passes on") {
        test::sql_client client(cluster.connection(other));
        REQUIRE(client.query("select 1").ok());
        CHECK(cluster.stop(other) == 0);
        char bytes[1024];  // libpq has no ear for what comes while it asks nothing
        auto const got = ::recv(PQsocket(client.handle()), bytes, sizeof bytes, 0);
        REQUIRE(got > 0);
        CHECK_THAT(std::string(bytes, static_cast<std::size_t>(got)), test::contains("57P01"));
    }
    SECTION("where nobody leads, that is said in time") {
        REQUIRE(cluster.settled("select count(*) from t") == "0");  // followers hear of a commit after its client
        for (int node = 1; node <= 3; ++node) {
            if (node != other) cluster.stop(node, SIGKILL);
        }
        CHECK_THROWS_WITH(test::sql_client(cluster.connection(other) + " options='-c phantomdb.on_follower=forward'"),
                          test::contains("cannot be reached from this node"));
        CHECK(test::sql_client(cluster.connection(other) + " options='-c phantomdb.read_consistency=local'")
                  .query("select count(*) from t")
                  .value() == "0");
    }
}

TEST_CASE(
    "clients from other machines are passed on only to where they are asked who they are, and as safely as they came") {
    if (!test::namespaces::possible()) PHANTOMDB_SKIP("this machine gives no network namespaces");
    auto between = std::make_unique<one_machine>();
    one_machine const& machines = *between;
    std::vector<std::string> options = forwarding;
    // Whoever is on the machine needs no password; to listen beyond it, there has to be one.
    options.insert(options.end(), {"--auth", "trust"});
    test::real_cluster cluster(3, options, std::move(between));
    cluster.stop(3);  // it hears of the password only when it runs again
    REQUIRE(cluster.ask(1, "alter role postgres password 'pencil'")->ok());
    REQUIRE(cluster.settled("select count(*) from pg_authid where rolpassword is not null") == "1");

    auto const restart_all = [&] {
        for (int node = 1; node <= 3; ++node) {
            if (cluster.runs(node)) cluster.stop(node);
        }
        for (int node = 1; node <= 3; ++node) cluster.launch_only(node, options);
        cluster.start_all();
        return leader_of(cluster);
    };
    auto const ask = [&](int node, std::string const& more) {
        return machines.from_elsewhere({"psql", "-XAt", "-d",
                                        "host=" + std::string(one_machine::outer_address) + " port=500" +
                                            std::to_string(node) + " user=postgres dbname=postgres password=pencil " +
                                            more,
                                        "-c", "show in_hot_standby"});
    };

    // The nodes tell each other the first address they listen on, which is a loopback one.
    options.insert(options.end(), {"--listen", std::string(one_machine::outer_address) + ":500%n"});
    int leader = restart_all(), other = other_than(cluster, leader);
    auto const refused = ask(other, "");
    CHECK(refused.status == 2);
    CHECK_THAT(refused.errors,
               test::contains("a connection from another machine is not forwarded to a loopback address"));
    CHECK(cluster.logs(other, "sqlstate=28000"));
    CHECK(ask(other, "options='-c phantomdb.on_follower=redirect'").output == "on\n");
    CHECK(cluster.ask(other, "show in_hot_standby")->value() == "off");

    // As the hint has it.
    options.insert(options.end(), {"--cluster-clients", std::string(one_machine::outer_address) + ":500%n"});
    leader = restart_all(), other = other_than(cluster, leader);
    CHECK(ask(other, "").output == "off\n");
    CHECK_THAT(ask(other, "password=pen").errors, test::contains("password authentication failed"));

    test::authority authority;
    authority.sign("node", "node", "node");
    auto encrypted = options;
    encrypted.insert(encrypted.end(),
                     {"--tls-cert", authority.certificate("node"), "--tls-key", authority.key("node")});
    cluster.stop(other);
    cluster.launch_only(other, encrypted);
    cluster.start_all();
    REQUIRE(leader_of(cluster) != other);
    auto const unsafe = ask(other, "sslmode=require");
    CHECK(unsafe.status == 2);
    CHECK_THAT(unsafe.errors, test::contains("an encrypted connection is not forwarded to a node without TLS"));
    CHECK(cluster.logs(other, "sqlstate=28000"));
    CHECK(ask(other, "sslmode=disable").output == "off\n");
}

TEST_CASE("between nodes with certificates all goes encrypted, and a stranger is not let in") {
    test::authority authority, stranger;
    for (int node = 1; node <= 3; ++node) {
        std::string const name = "node-" + std::to_string(node);
        authority.sign(name, name, name);
        stranger.sign(name, name, name);
    }
    auto const files = [&](test::authority const& of) {
        return test::steady_leader({"--cluster-tls-ca", of.path(), "--cluster-tls-cert", of.certificate("node-%n"),
                                    "--cluster-tls-key", of.key("node-%n"), "--tls-cert", of.certificate("node-%n"),
                                    "--tls-key", of.key("node-%n"), "--set", "phantomdb.on_follower=forward"});
    };
    test::real_cluster cluster(3, files(authority));
    int const leader = leader_of(cluster), other = other_than(cluster, leader);
    test::sql_client client(cluster.connection(other) + " sslmode=require");
    CHECK(PQsslInUse(client.handle()) == 1);
    REQUIRE(client.query("create table t (a int primary key, b text)").ok());
    // Not more: with sanitizers it would take so long that another node leads by then.
    std::string const large(300'000, 'x');
    test::sql_result const written = client.query("insert into t values (1, $1)", {large});
    INFO(written.sqlstate << ' ' << written.message << '\n' << cluster.log(other) << '\n' << cluster.log(leader));
    REQUIRE(written.ok());
    CHECK(client.query("select b from t").value() == large);
    CHECK(cluster.settled("select length(b)::text from t") == "300000");

    // Certificates of another authority: the others go on, that node is out of it.
    cluster.stop(other);
    cluster.launch_only(other, files(stranger));
    CHECK(cluster.logs(other, "TLS failed"));
    int const third = 6 - leader - other;
    CHECK(cluster.ask(third, "insert into t values (2, 'y')")->ok());
    CHECK(cluster.ask(third, "select reachable from phantom.cluster where node = " + std::to_string(other))->value() ==
          "f");
}
