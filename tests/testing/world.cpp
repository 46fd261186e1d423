// Programs on simulated nodes: classic mistakes are found and their corrections pass; a seed is a run; failures say what to do.

#include <phantomdb/testing/world.hpp>

#include <phantomdb/phantomdb.hpp>

#include "support/catch.hpp"
#include "support/folder.hpp"
#include "support/own_seeds.hpp"

#include <atomic>
#include <cstdlib>
#include <optional>
#include <set>
#include <string>

namespace {

namespace pdb = phantomdb;
using pdb::test::contains, pdb::test::own_seeds;
using pdb::testing::fault, pdb::testing::for_seeds;
using namespace std::chrono_literals;

struct account {
    int id, money;
};
struct receipt {
    std::int64_t id;
    int order;
};
using accounts = pdb::table<"accounts", account, pdb::primary_key<&account::id>>;
using receipts = pdb::table<"receipts", receipt, pdb::primary_key<&receipt::id>, pdb::generated<&receipt::id>,
                            pdb::unique<&receipt::order>>;
using bank = pdb::schema_of<accounts, receipts>;
using database = pdb::database<bank>;
using transaction = database::transaction;
using world = pdb::testing::world<bank>;

constexpr auto all_receipts = pdb::from<receipts>;
constexpr auto server_time = pdb::from<accounts> | pdb::select(pdb::now());

int money_of(auto& reader, int id) { return reader.find(accounts(), id)->money; }
void add_money(transaction& tx, int id, int amount) { tx.update(account{id, money_of(tx, id) + amount}); }
void move_money(transaction& tx) { add_money(tx, 1, -10), add_money(tx, 2, 10); }

bool is_transient(pdb::error const& e) {
    return std::set<std::string_view>{"40001", "40P01", "25006", "57P03", "08007"}.contains(e.code.view());
}
/// Repeats `attempt` whatever became of the one before.
void insist(auto attempt) {
    for (;;) {
        try {
            return attempt();
        } catch (pdb::error const& e) {
            if (!is_transient(e)) throw;
        }
    }
}
/// Repeats `attempt`, which inserts the order's receipt, until that is there.
void once(auto attempt) {
    try {
        insist(attempt);
    } catch (pdb::error const& e) {
        if (e.code != pdb::errc::unique_violation) throw;
    }
}

// ---- three mistakes, each beside its correction ----

void pay_again_and_again(database& db, int) {
    insist([&] { db.transact(move_money); });
}
void pay_once(database& db, int order) {
    once([&] { db.transact([&](transaction& tx) { tx.insert(receipt{0, order}), move_money(tx); }); });
}

/// What SQL does without FOR UPDATE: the row may change between the read and the write.
void pay_without_lock(database& db, int order) {
    once([&] {
        auto tx = db.begin();
        tx.insert(receipt{0, order});
        move_money(tx);
        tx.commit();
    });
}
constexpr auto lock_payer = pdb::from<accounts> | pdb::where(pdb::col<&account::id> == 1) |
                            pdb::assign<&account::money>(pdb::col<&account::money>);
void pay_with_lock(database& db, int order) {
    once([&] {
        auto tx = db.begin();
        tx.insert(receipt{0, order});
        tx.run<lock_payer>();
        move_money(tx);
        tx.commit();
    });
}

void pay_by_an_earlier_read(database& db, int order) {
    once([&] {
        int const before = money_of(db, 1);
        db.transact([&](transaction& tx) {
            tx.insert(receipt{0, order});
            tx.update(account{1, before - 10});
            add_money(tx, 2, 10);
        });
    });
}

void open_accounts(world& w) { w.db().insert(std::vector{account{1, 100}, account{2, 0}}); }

auto payments(void (*pay)(database&, int)) {
    return [pay](world& w) {
        open_accounts(w);
        for (int const order : {1, 2, 3}) w.client([=](database& db) { pay(db, order); });
        w.always("the sum stays", [](transaction& tx) { return money_of(tx, 1) + money_of(tx, 2) == 100; });
        w.at_end("each is paid once", [](transaction& tx) { return money_of(tx, 2) == 30; });
    };
}

pdb::testing::failure failure_of(pdb::testing::seeds const& which, std::function<void(world&)> const& scenario) {
    try {
        for_seeds(which, scenario);
    } catch (pdb::testing::failure const& failure) {
        return failure;
    }
    return {0, "it passes"};
}
std::string complaint(std::function<void(world&)> const& scenario) { return failure_of({}, scenario).what(); }

std::string code_of(auto call) {
    try {
        call();
    } catch (pdb::error const& e) {
        return std::string(e.code.view());
    }
    return "none";
}

}  // namespace

TEST_CASE_METHOD(own_seeds, "world: a retry loop that repeats after a lost commit is found within 200 seeds") {
    CHECK_THAT(complaint(payments(pay_again_and_again)), contains("\"each is paid once\" does not hold at the end"));
    // Also where nodes alone lose the answer.
    CHECK_THAT(complaint([](world& w) { w.only(fault::crash), payments(pay_again_and_again)(w); }),
               contains("is killed"));
    CHECK(for_seeds(50, [](world& w) { w.only(fault::conflict), payments(pay_again_and_again)(w); }).commits == 150);
}

TEST_CASE_METHOD(own_seeds, "world: a missing row lock is found within 200 seeds") {
    CHECK_THAT(complaint(payments(pay_without_lock)), contains("does not hold"));
    CHECK(for_seeds(200, payments(pay_with_lock)).clients_that_gave_up == 0);
}

TEST_CASE_METHOD(own_seeds, "world: a read outside its transaction is found within 200 seeds") {
    CHECK_THAT(complaint(payments(pay_by_an_earlier_read)),
               contains("\"the sum stays\" does not hold") && contains("outside any transaction"));
}

// This one heeds PHANTOMDB_SEEDS and PHANTOMDB_SEED: it is the long run, and its replay.
TEST_CASE("world: the corrected program passes, under every kind of fault") {
    auto const report = for_seeds(300, payments(pay_once));
    CHECK(report.clients == 3 * report.runs);
    CHECK(report.clients_that_gave_up == 0);
    if (std::getenv("PHANTOMDB_SEED") || std::getenv("PHANTOMDB_SEEDS")) return;
    CHECK(report.runs == 300);
    for (std::size_t i = 0; i < report.faults.size(); ++i)
        CHECK((report.faults[i] > 0) == (static_cast<fault>(i) != fault::lost_region));
}

TEST_CASE_METHOD(own_seeds, "world: a seed is a run, and the printed command replays it") {
    CHECK(for_seeds(20, payments(pay_once)).digest == for_seeds(20, payments(pay_once)).digest);
    CHECK(for_seeds(20, payments(pay_once)).digest != for_seeds({20, 2}, payments(pay_once)).digest);

    auto const first = failure_of({.first = 1000}, payments(pay_again_and_again));
    std::string const seed = std::to_string(first.seed());
    CHECK_THAT(first.what(), contains("Replay it: PHANTOMDB_SEED=" + seed + " ") && contains("test_testing"));
    ::setenv("PHANTOMDB_SEED", seed.c_str(), 1);
    std::string const again = complaint(payments(pay_again_and_again)), before = first.what();
    ::setenv("PHANTOMDB_SEED", "seven", 1);
    CHECK(code_of([] { for_seeds(1, payments(pay_once)); }) == "22023");
    CHECK(again.ends_with(before.substr(before.size() - 1000)));
}

TEST_CASE_METHOD(own_seeds, "world: faults are those that were chosen") {
    auto const report = for_seeds(40, [](world& w) {
        w.only(fault::full_disk, fault::pause, fault::conflict);
        w.without(fault::pause);
        payments(pay_once)(w);
    });
    for (std::size_t i = 0; i < report.faults.size(); ++i) {
        auto const kind = static_cast<fault>(i);
        CHECK((report.count(kind) > 0) == (kind == fault::full_disk || kind == fault::conflict));
    }
}

TEST_CASE_METHOD(own_seeds, "world: a full disk holds commits up, and wrong clocks go backwards") {
    auto const never_slow = [](world& w) {
        w.client([&w](database& db) {
            for (int id = 0; id < 20; ++id) {
                auto const before = w.now();
                db.insert(account{id, 0});
                if (w.now() - before > 800ms) throw std::runtime_error("slow");
            }
        });
    };
    for_seeds(20, [&](world& w) { w.only(), never_slow(w); });
    CHECK_THAT(complaint([&](world& w) { w.only(fault::full_disk), never_slow(w); }), contains("has a full disk"));

    auto const never_back = [](world& w) {
        open_accounts(w);
        w.client([](database& db) {
            std::int64_t last = 0;
            for (int i = 0; i < 20; ++i) {
                auto const [time] = db.run<server_time>()[0];
                if (time.microseconds < std::exchange(last, time.microseconds)) throw std::runtime_error("back");
            }
        });
    };
    for_seeds(20, [&](world& w) { w.without(fault::wrong_clock), never_back(w); });
    CHECK_THAT(complaint([&](world& w) { w.only(fault::wrong_clock), never_back(w); }), contains("has its clock off"));
}

TEST_CASE_METHOD(own_seeds,
                 "world: what was acknowledged is there, what was refused is not, and no number is given twice") {
    auto const report = for_seeds(60, [](world& w) {
        std::set<int> acknowledged, unknown;
        for (int const first : {0, 100, 200}) {
            w.client([&, first](database& db) {
                for (int order = first; order < first + 15; ++order) {
                    std::string const code = code_of([&] { db.insert(receipt{0, order}); });
                    REQUIRE(code != "23505");
                    if (code == "none") acknowledged.insert(order);
                    if (code == "08007") unknown.insert(order);
                }
            });
        }
        w.run();
        for (receipt const& row : w.db().run<all_receipts>())
            REQUIRE(acknowledged.erase(row.order) + unknown.erase(row.order) == 1);
        REQUIRE(acknowledged.empty());
    });
    CHECK(report.commits > 30 * report.runs);
}

TEST_CASE_METHOD(own_seeds, "world: every node knows a schema that is opened after it was read") {
    using savings = pdb::table<"savings", account, pdb::primary_key<&account::id>>;
    for_seeds(10, [](world& w) {
        open_accounts(w);
        for (int i = 0; i < 10; ++i) REQUIRE(money_of(w.db(), 1) == 100);
        pdb::database<pdb::schema_of<savings>> other{w.db()};
        other.insert(account{1, 7});
        for (int i = 0; i < 10; ++i) REQUIRE(other.find(savings(), 1)->money + money_of(w.db(), 1) == 107);
    });
}

TEST_CASE_METHOD(own_seeds, "world: an invariant sees a state that lasts for one commit") {
    CHECK_THAT(complaint([](world& w) {
                   open_accounts(w);
                   w.only();
                   w.client([](database& db) { db.update(account{1, -1}), db.update(account{1, 100}); });
                   w.always([](transaction& tx) { return money_of(tx, 1) >= 0; });
               }),
               contains("seed 1: \"invariant 1\" does not hold"));
}

TEST_CASE_METHOD(own_seeds, "world: clients may use the database in a handler, side by side") {
    for_seeds(20, [](world& w) {
        open_accounts(w);
        w.only();
        for (int const mine : {1, 2, 3}) {
            w.client([mine](database& db) {
                try {
                    try {
                        throw mine;
                    } catch (int) {
                        money_of(db, 1);
                        throw;
                    }
                } catch (int const caught) {
                    REQUIRE(caught == mine);
                }
            });
        }
    });
}

TEST_CASE_METHOD(own_seeds, "world: deadlocks and lock timeouts are the product's") {
    int deadlocks = 0;
    for_seeds(20, [&](world& w) {
        open_accounts(w);
        w.only();
        for (int const id : {1, 2}) {
            w.client([&, id](database& db) {
                auto tx = db.begin();
                deadlocks += code_of([&] { add_money(tx, id, 1), add_money(tx, 3 - id, 1); }) == "40P01";
            });
        }
    });
    CHECK(deadlocks > 0);
    auto const waits_for_itself = [](world& w) {
        open_accounts(w);
        w.only();
        w.client("Ada",
                 [](database& db) { db.transact([&](transaction& tx) { move_money(tx), db.update(account{1, 0}); }); });
    };
    CHECK_THAT(complaint(waits_for_itself), contains("Ada waits for ever for a lock"));
    CHECK_THROWS_WITH(for_seeds(1, waits_for_itself, {.lock_timeout = 1s}), contains("Ada throws 55P03"));
}

TEST_CASE_METHOD(own_seeds, "world: whatever else goes wrong names its seed") {
    auto const with_client = [](std::function<void(world&, database&)> work) {
        return std::string(failure_of({.first = 7, .time_limit = 3s}, [&](world& w) {
                               w.only();
                               w.client([&](database& db) { work(w, db); });
                           }).what());
    };
    CHECK_THAT(with_client([](world& w, database&) { w.note("is about to"), throw std::logic_error("oops"); }),
               contains("seed 7: client 1 throws: oops") && contains("client 1 is about to"));
    CHECK_THAT(with_client([](world& w, database&) {
                   while (true) w.sleep(10ms);
               }),
               contains("client 1 has not ended"));
    CHECK_THAT(with_client([](world& w, database&) { w.client([](database&) {}); }), contains("55000"));
    CHECK_THAT(with_client([](world&, database& db) { pdb::database<pdb::schema_of<accounts>>{db}; }),
               contains("0A000"));
    CHECK_THAT(complaint([](world& w) { w.at_end([](transaction& tx) { tx.insert(account{}); }); }),
               contains("an invariant cannot write"));

    CHECK_THAT(complaint([](world& w) { w.run(), w.at_end([](transaction&) { return false; }); }),
               contains("does not hold"));

    // Assertions of frameworks: those that throw, and those that only take note.
    struct assertion {};
    CHECK_THROWS_AS(for_seeds(1, [](world& w) { w.client([](database&) { throw assertion(); }); }), assertion);
    bool has_failed = false;
    CHECK(failure_of({.has_failed = [&] { return has_failed; }}, [&](world& w) {
              has_failed = w.seed() == 3;
          }).seed() == 3);

    std::optional<database> kept;
    for_seeds(1, [&](world& w) { kept = w.db(); });
    CHECK(code_of([&] { money_of(*kept, 1); }) == "55000");
    CHECK(code_of([] { for_seeds(0, payments(pay_once)); }) == "22023");
}

TEST_CASE_METHOD(own_seeds, "world: the same scenario runs on a real directory") {
    pdb::test::temporary_folder folder;
    pdb::testing::on_directory(folder / "good", payments(pay_once));
    auto db = pdb::open<bank>(folder / "good");
    CHECK(money_of(db, 2) == 30);
    CHECK_THROWS_WITH(pdb::testing::on_directory(folder / "bad", payments([](database&, int) {})),
                      contains("\"each is paid once\" does not hold"));
}
