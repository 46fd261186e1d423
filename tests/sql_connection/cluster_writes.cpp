/// @file Tests typed writes on the followers of a cluster of programs, and across changes of leader.
#include <phantomdb/database/saga.hpp>
#include <phantomdb/database/watch.hpp>
#include <phantomdb/sql/replicated_instance.hpp>

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <ranges>
#include <thread>
#include <vector>

#include "program_nodes.hpp"

namespace pdb = phantomdb;
using namespace phantomdb::test;
using namespace phantomdb::test::program_nodes;
using namespace std::chrono_literals;
using namespace pdb::literals;
using pdb::col;
using pdb::mvcc::isolation;

namespace {

constexpr auto deposit = pdb::from<accounts> | pdb::where(col<&account::id> == "id"_arg) |
                         pdb::assign<&account::balance>(col<&account::balance> + 1);
constexpr auto claim = pdb::from<accounts> | pdb::where(col<&account::id> == 1) | pdb::for_update(pdb::skip_locked);
constexpr isolation levels[] = {isolation::read_committed, isolation::repeatable_read, isolation::serializable};

/// The sum of the balances is always the number of these payments.
void pay(bank_work& tx, std::string const& token, int id = 1) {
    tx.run<deposit>("id"_arg = id);
    tx.insert(payment{0, token});
}

struct order {
    std::string token;
};
void pay_order(bank_work& tx, order& state) { pay(tx, state.token); }
using ordering = pdb::saga<"ordering", order, pdb::last_step<"pay", pay_order>>;

std::vector<account> accounts_from(int first, int count) {
    std::vector<account> rows(static_cast<std::size_t>(count));
    for (account& row : rows) row.id = first++;
    return rows;
}

void check_objects(bank_database& here, bank_database& there) {
    here.insert(account{1, 5});
    CHECK(there.update(account{1, 0}));
    CHECK(state_of([&] { here.insert(account{1, 9}); }) == "23505");
    here.save(account{2, 1});
    there.save(account{2, 7});
    CHECK(here.find<accounts>(2).value().balance == 7);
    CHECK(here.erase<accounts>(2));
    CHECK_FALSE(there.find<accounts>(2));

    CHECK(here.insert(payment{}) == 1);
    CHECK(there.insert(std::vector<payment>(100)).back() == 101);
    CHECK(here.insert(payment{}) == 102);  // The rest of the other node's block was returned.
}

void check_batched_locks(bank_database& here, bank_database& there) {
    auto tx = here.begin();
    tx.insert(accounts_from(10'000, 3000));
    bank_database impatient(there, {.lock_timeout = 20ms});
    CHECK(state_of([&] { impatient.insert(account{12'999, 0}); }) == "55P03");
    tx.commit();

    // The rival commits one of the keys after the insert has passed it, and before the insert has locked it.
    auto rival = there.begin();
    rival.insert(account{20'050, 1});
    auto const rows = std::views::iota(20'000, 20'100) | std::views::transform([&](int id) {
                          if (id == 20'090) rival.commit();
                          return account{id, 0};
                      });
    CHECK(state_of([&] { impatient.insert(rows); }) == "23505");
    CHECK(text_of_query(here, "select count(*) from accounts where id >= 10000") == "3001");
}

void check_isolation(bank_database& here, bank_database& there) {
    auto holder = here.begin();
    CHECK(holder.run<claim>().size() == 1);
    CHECK(there.begin().run<claim>().empty());
    for (int id = 100; id < 130; ++id) {
        there.insert(account{id, 0});
        CHECK(holder.update(account{id, 1}));
    }
    holder.commit();

    for (isolation const level : {isolation::repeatable_read, isolation::serializable}) {
        auto first = here.begin(level), second = there.begin(level);
        first.update(account{100, first.find<accounts>(101).value().balance + 1});
        second.update(account{101, second.find<accounts>(100).value().balance + 1});
        first.commit();
        CHECK(state_of([&] { second.commit(); }) == (level == isolation::serializable ? "40001" : "none"));
    }
}

void check_sql_and_savepoints(bank_database& here, bank_database& there) {
    here.transact([](bank_work& tx) {
        pdb::connection(tx).run("create table notes (id serial); insert into notes default values");
        tx.insert(account{3, 1});
        auto const savepoint = tx.savepoint();
        tx.erase<accounts>(3);
        tx.rollback_to(savepoint);
        pdb::connection(tx).run("update accounts set balance = balance + (select id from notes) where id = 3");
    });
    CHECK(there.find<accounts>(3).value().balance == 2);
}

/// A child process that is a node and pays until it is killed. It appends each token and its outcome to `journal`.
class paying_program {
public:
    paying_program(three_programs const& cluster, int node, std::string const& journal) : pid_(::fork()) {
        if (pid_ < 0) throw std::runtime_error("could not fork");
        if (pid_ != 0) return;
        ::alarm(300);
        try {
            run(pdb::open<bank>(cluster.directory(node), cluster.options(node)), journal, cluster.folder / "kill");
        } catch (std::exception const& failure) {
            std::cerr << "node " << node << ": " << failure.what() << '\n';
        }
        ::_exit(1);
    }
    paying_program(paying_program const&) = delete;
    ~paying_program() {
        if (!has_ended()) ::kill(pid_, SIGKILL), ::waitpid(pid_, nullptr, 0);
    }

    bool has_ended() { return has_ended_ = has_ended_ || ::waitpid(pid_, &status_, WNOHANG) > 0; }
    bool was_killed() const { return WIFSIGNALED(status_) && WTERMSIG(status_) == SIGKILL; }

private:
    static void run(bank_database const& db, std::string const& journal, std::string const& kill_request) {
        std::thread([=] {
            while (!replica_of(db).takes_writes() || ::unlink(kill_request.c_str()) != 0)
                std::this_thread::sleep_for(3ms);
            ::kill(::getpid(), SIGKILL);
        }).detach();
        // All programs pay into one account under READ COMMITTED. At higher levels the leader would win most conflicts.
        int const shared = 0, own = ::getpid();
        for (int const id : {shared, own})
            db.transact([&](bank_work& tx) {
                if (!tx.find<accounts>(id)) tx.insert(account{id, 0});
            });
        std::ofstream outcomes(journal, std::ios::app);
        for (unsigned count = 0;; ++count) {
            std::string const token = std::to_string(::getpid()) + '-' + std::to_string(count);
            auto const state = state_of([&] {
                db.transact([&](bank_work& tx) { pay(tx, token, count % 3 == 0 ? shared : own); }, levels[count % 3]);
            });
            outcomes << token << ' ' << state << '\n' << std::flush;
        }
    }

    pid_t pid_;
    int status_ = 0;
    bool has_ended_ = false;
};

}  // namespace

TEST_CASE("every acknowledged payment is applied once while the leading program is killed again and again") {
    three_programs cluster;
    cluster.common.settings = "phantomdb.cluster_timeout = 30s";
    auto const journal = [&](int node) { return cluster.directory(node) + ".journal"; };
    std::map<int, paying_program> programs;
    auto const await_payments = [&] {
        for (auto const& program : programs) {
            auto const count = [&] { return std::ranges::count(read_file(journal(program.first)), '\n'); };
            REQUIRE(comes_true([&, before = count()] { return count() > before + 10; }));
        }
    };
    for (int const node : {1, 2, 3}) {
        write_file(journal(node), "");
        programs.try_emplace(node, cluster, node, journal(node));
    }
    for (int round = 0; round < 4; ++round) {
        await_payments();
        write_file(cluster.folder / "kill", "");
        int victim = 0;
        REQUIRE(comes_true([&] { return programs.at(victim = victim % 3 + 1).has_ended(); }));
        REQUIRE(programs.at(victim).was_killed());
        programs.erase(victim);
        await_payments();
        programs.try_emplace(victim, cluster, victim, journal(victim));
    }
    programs.clear();

    cluster.open_all();
    for (auto const& [node, db] : cluster.nodes) {
        std::map<std::string, int> stored;
        auto const rows = pdb::connection(db).query("select token from payments");
        for (auto const row : rows) ++stored[row[0].as<std::string>()];
        CHECK(stored.size() == rows.size());
        CHECK(text_of_query(db, "select sum(balance) from accounts") == std::to_string(rows.size()));
        std::ifstream outcomes(journal(node));
        for (std::string token, state; outcomes >> token >> state;) {
            CAPTURE(token, state);
            if (state == "08007") continue;  // A stalled machine may leave an outcome unknown.
            CHECK(state == "none");
            CHECK(stored[token] == 1);
        }
    }
}

TEST_CASE("typed writes work on followers") {
    three_programs cluster;
    cluster.common.settings += "\nphantomdb.on_follower = redirect";  // Typed transactions do not depend on it.
    cluster.open_all();
    bank_database &here = cluster.nodes.at(cluster.follower(0)), &there = cluster.nodes.at(cluster.follower(1));
    check_objects(here, there);
    check_batched_locks(here, there);
    check_isolation(here, there);
    check_sql_and_savepoints(here, there);
    CHECK(state_of([&] { pdb::connection(here).run("delete from accounts"); }) == "25006");

    pdb::keep_changes<payments>(here, 1h);
    auto feed = pdb::watch<payments>(there);
    here.insert(payment{0, "watched"});
    CHECK(feed.next(1min).value().after.value().token == "watched");

    auto const starter = pdb::run_saga<ordering>(here);
    starter.start({"cancelled"}, {.key = "first"});
    CHECK(pdb::run_saga<ordering>(there).cancel("first"));
    auto const runner = pdb::run_saga<ordering>(cluster.nodes.at(cluster.leader()));
    starter.start({"paid"}, {.key = "second"});
    CHECK(starter.wait("second", 1min).value().status == pdb::saga_status::done);
    CHECK(there.find<accounts>(1).value().balance == 1);
    CHECK(pdb::check(here).empty());
}

TEST_CASE("typed transactions work with several Raft groups") {
    three_programs cluster;
    cluster.open_all();
    bank_database &here = cluster.nodes.at(cluster.follower(0)), &there = cluster.nodes.at(cluster.follower(1));
    pdb::connection(here).run("select phantom.set_goal('groups', '3')");
    REQUIRE(comes_true(
        [&] { return text_of_query(here, "select count(*) from phantom.groups where state = 'ready'") == "3"; }));
    pdb::connection(here).run("drop table accounts; create table accounts (id int primary key, balance int not null)");
    here.insert(accounts_from(1000, 30));
    CHECK(text_of_query(here, "select count(distinct phantom.shard_of('accounts', id)) >= 3 from accounts") == "true");

    // A snapshot begins with its transaction, and not with the first read.
    auto reader = here.begin(isolation::repeatable_read);
    there.update(account{1000, 1});
    CHECK(reader.find<accounts>(1000).value().balance == 0);
    CHECK(here.find<accounts>(1000).value().balance == 1);
    reader.commit();

    auto const& counters = pdb::instance::join(there.shared_directory()).shared().replicated->groups().counters();
    std::uint64_t const two_phase_commits = counters.two_phase_commits;
    for (int id = 1000; id < 1030; ++id) CHECK(there.update(account{id, 2}));
    CHECK(counters.two_phase_commits == two_phase_commits);

    // The write must get the new index, although it has begun before it had the table's lock.
    pdb::connection definer(here);
    definer.run("begin; create index on accounts (balance)");
    auto waiting = std::async(std::launch::async, [&] { return there.update(account{1000, 7}); });
    CHECK(waiting.wait_for(200ms) == std::future_status::timeout);
    definer.run("commit");
    CHECK(waiting.get());

    here.insert(account{1, 0});
    check_batched_locks(here, there);
    check_isolation(here, there);
    check_sql_and_savepoints(here, there);
    auto const runner = pdb::run_saga<ordering>(cluster.nodes.at(cluster.leader()));
    REQUIRE(comes_true([&] {
        return text_of_query(here, "select count(*) from phantom.shards where starts_at = 'phantom.sagas'") == "3";
    }));
    pdb::run_saga<ordering>(here).start({"paid"}, {.key = "first"});
    CHECK(runner.wait("first", 1min).value().status == pdb::saga_status::done);
    CHECK(there.find<accounts>(1).value().balance == 1);
    CHECK(pdb::check(here).empty());
}

TEST_CASE("transact runs again if the leader changes before the commit") {
    three_programs cluster;
    cluster.open_all();
    cluster.nodes.at(1).insert(account{1, 0});
    for (bool const starts_on_leader : {true, false}) {
        int attempts = 0;
        cluster.nodes.at(starts_on_leader ? cluster.leader() : cluster.follower(0)).transact([&](bank_work& tx) {
            pay(tx, "before");
            if (++attempts == 1) cluster.make_leader(cluster.follower(1));
            pay(tx, "after");
        });
        CHECK(attempts >= 2);
    }
    CHECK(cluster.nodes.at(1).find<accounts>(1).value().balance == 4);
    CHECK(text_of_query(cluster.nodes.at(2), "select count(*) from payments") == "4");
}

TEST_CASE("transact does not run again if the outcome of its commit is unknown") {
    three_programs cluster;
    cluster.open_all();
    bank_database const db = cluster.nodes.at(cluster.leader());
    int attempts = 0;
    auto const lose_majority = [&](bank_work& tx) {
        ++attempts;
        tx.insert(account{1, 0});
        for (auto const& [node, other] : cluster.nodes) {
            if (&replica_of(other) != &replica_of(db)) replica_of(other).stop();
        }
    };
    CHECK(state_of([&] { db.transact(lose_majority); }) == "08007");
    CHECK(attempts == 1);
}
