// Asynchronous calls over a directory.
#include <set>

#include "database/async_scenarios.hpp"
#include "database/empty_database.hpp"
#include "support/folder.hpp"

namespace async_scenarios {

namespace {

constexpr auto all_ids = from<accounts> | select(col<&account::id>);
constexpr auto hashed = from<accounts> | pdb::join<second>(second(&account::balance) == col<&account::balance>) |
                        pdb::join<third>(third(&account::balance) == second(&account::balance)) |
                        select(col<&account::id>);
constexpr auto looked_up = from<accounts> | where(col<&account::id> == 1) |
                           pdb::join<labels>(col<&label::name> == col<&account::owner>) | select(col<&label::number>);

/// Cancels a query at its first row, and returns the number of rows that it has produced.
template <auto const& Query>
int rows_until_stopped(database& db) {
    int count = 0;
    observed_call call;
    procedure const work = [&](transaction& tx) {
        tx.for_each<Query>([&](int) {
            if (++count == 1) call.cancel();
        });
    };
    db.async_transact(work, call.token());
    CHECK(call.wait() == "57014");
    return count;
}

}  // namespace

TEST_CASE("asynchronous calls") {
    auto db = pdb::test::empty_database<schema>();
    run_all(db);
}

TEST_CASE("asynchronous calls over a directory", "[embedded]") {
    pdb::test::temporary_folder const folder;
    auto db = pdb::open<schema>(folder / "db");
    run_all(db);
}

TEST_CASE("cancellation stops scans and joins between their rows", "[embedded]") {
    auto db = pdb::in_memory<schema>();
    fill(db, 5000);
    CHECK(rows_until_stopped<all_ids>(db) < 2500);
    fill(db, 50);
    CHECK(rows_until_stopped<hashed>(db) <= 50);
    db.transact([](transaction& tx) {
        for (int number = 0; number < 5000; ++number) tx.insert(label{owner_of(1), number});
    });
    CHECK(rows_until_stopped<looked_up>(db) < 2500);
}

TEST_CASE("a cancelled transaction refuses statements and its commit", "[embedded]") {
    auto db = pdb::in_memory<schema>();
    fill(db);
    procedure const steps[] = {[](transaction& tx) { tx.find<accounts>(1); },
                               [](transaction& tx) { tx.erase<accounts>(2); }, [](transaction& tx) { tx.commit(); }};
    for (procedure const& step : steps) {
        observed_call call;
        bool has_passed = false;
        procedure const work = [&](transaction& tx) {
            tx.run<deposit>("id"_arg = 1);
            call.cancel();
            step(tx);
            has_passed = true;
        };
        db.async_transact(work, call.token());
        CHECK(call.wait() == "57014");
        CHECK(!has_passed);
    }
    CHECK(balance_of(db, 1) == 100);
}

TEST_CASE("the last copy of a database is closed before the handler runs", "[embedded]") {
    pdb::test::temporary_folder const folder;
    for (int id = 1; id <= 10; ++id) {
        std::optional db(pdb::open<schema>(folder / "db"));
        if (id > 1) CHECK(balance_of(*db, id - 1) == 7);
        std::weak_ptr const directory = db->shared_directory();
        std::promise<void> release;
        procedure const work = [id, released = release.get_future().share()](transaction& tx) {
            released.wait();
            tx.insert(account{id, "Ada", 7});
        };
        auto done = db->async_transact(work, asio::use_future);
        db.reset();
        CHECK(!directory.expired());
        release.set_value();
        done.get();
        CHECK(directory.expired());
    }
}

TEST_CASE("the pool starts a thread only when all are busy", "[embedded]") {
    auto db = pdb::in_memory<schema>();
    std::set<std::thread::id> threads;
    procedure const work = [&](transaction&) { threads.insert(std::this_thread::get_id()); };
    for (int i = 0; i < 50; ++i) db.async_transact(work, asio::use_future).get();
    CHECK(threads.size() == 1);
    CHECK_THROWS_WITH(pdb::in_memory<schema>({.async_threads = 0}).async_transact(work, asio::use_future),
                      pdb::test::contains("has no threads"));
}

TEST_CASE("a pool of one thread runs calls in order", "[embedded]") {
    auto db = pdb::in_memory<schema>({.async_threads = 1});
    std::string order;
    std::future<void> last;
    for (char letter = 'a'; letter <= 'h'; ++letter) {
        procedure const work = [&order, letter](transaction&) { order += letter; };
        last = db.async_transact(work, asio::use_future);
    }
    last.get();
    CHECK(order == "abcdefgh");
}

}  // namespace async_scenarios
