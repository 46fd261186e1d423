/// @file Scenarios of asynchronous calls that hold for a directory and for a server.
///
/// The caller opens a database with `async_scenarios::schema` and the default number of threads. Each scenario resets
/// the rows that it uses, so all can share one database.
#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/strand.hpp>

#include <future>
#include <span>
#include <thread>

#include "database/async_support.hpp"

namespace async_scenarios {

inline constexpr auto by_owner = from<accounts> | where(col<&account::owner> == "owner"_arg);
inline constexpr auto by_owners = from<accounts> | where(pdb::in(col<&account::owner>, "owners"_arg));
inline constexpr auto add_accounts = pdb::insert_into<accounts>;

inline constexpr auto second = pdb::alias<"second", accounts>;
inline constexpr auto third = pdb::alias<"third", accounts>;
inline constexpr auto triples = from<accounts> |
                                pdb::join<second>(second(&account::balance) == col<&account::balance>) |
                                pdb::join<third>(third(&account::balance) == second(&account::balance)) |
                                select(pdb::sum(col<&account::id> * second(&account::id) % third(&account::id)));

struct balance_view {
    int balance;
};

/// It has neither a default constructor nor a copy constructor.
struct receipt {
    explicit receipt(int value) : number(std::make_unique<int>(value)) {}
    std::unique_ptr<int> number;
};

inline void awaits_results_and_errors(database& db) {
    fill(db);
    run_coroutine([&]() -> asio::awaitable<void> {
        auto const changed = co_await db.async_run<deposit>("id"_arg = 2);
        CHECK(changed == 1);
        auto const rows = co_await db.async_run<by_owner>(pdb::into<balance_view>, "owner"_arg = owner_of(2));
        CHECK(rows.front().balance == 101);
        auto const missing = co_await db.async_find<accounts>(9);
        CHECK(!missing);
        procedure const duplicate = [](transaction& tx) {
            tx.run<deposit>("id"_arg = 1);
            tx.insert(account{1, "again", 0});
        };
        auto const outcome = co_await db.async_transact(duplicate, asio::as_tuple(asio::use_awaitable));
        CHECK(state_of(std::get<0>(outcome)) == "23505");
    });
    CHECK(balance_of(db, 1) == 100);
}

inline void calls_handlers_on_their_executor(database& db) {
    asio::io_context io;
    auto const strand = asio::make_strand(io);
    std::promise<void> release;
    bool has_run = false;
    auto work = [released = release.get_future()](transaction&) {
        released.wait();
        return std::this_thread::get_id();
    };
    db.async_transact(std::move(work),
                      asio::bind_executor(strand, [&](std::exception_ptr const& failure, std::thread::id worker) {
                          CHECK(!failure);
                          CHECK(worker != std::this_thread::get_id());
                          CHECK(strand.running_in_this_thread());
                          has_run = true;
                      }));
    io.poll();
    CHECK(!io.stopped());
    release.set_value();
    io.run();
    CHECK(has_run);
}

inline void starts_deferred_calls_on_demand(database& db) {
    fill(db);
    auto const call = db.async_run<deposit>("id"_arg = 1, asio::deferred);
    CHECK(call(asio::use_future).get() == 1);
    CHECK(call(asio::use_future).get() == 1);
    CHECK(balance_of(db, 1) == 102);
}

inline void needs_no_default_constructor(database& db) {
    bool fails = false;
    auto const work = [&](transaction&) { return fails ? throw std::range_error("no receipt") : receipt(7); };
    CHECK(*db.async_transact(work, asio::use_future).get().number == 7);
    run_coroutine([&]() -> asio::awaitable<void> {
        receipt const plain = co_await db.async_transact(work);
        CHECK(*plain.number == 7);
        auto const success = co_await db.async_transact(work, asio::as_tuple(asio::use_awaitable));
        CHECK(*std::get<1>(success).value().number == 7);
        fails = true;
        auto const failure = co_await db.async_transact(work, asio::as_tuple(asio::use_awaitable));
        CHECK(!std::get<1>(failure).has_value());
    });
    CHECK_THROWS_AS(db.async_transact(work, asio::use_future).get(), std::range_error);
    auto const await = [&]() -> asio::awaitable<void> { co_await db.async_transact(work); };
    CHECK_THROWS_AS(run_coroutine(await), std::range_error);
}

inline void owns_its_arguments(database& db) {
    fill(db);
    db.save(label{owner_of(1), 5});
    run_coroutine([&]() -> asio::awaitable<void> {
        std::string text = owner_of(1);
        std::vector<std::optional<std::string_view>> list(1, text);
        std::vector<account> rows(1, account{4, text, 4});
        auto with_text = db.async_run<by_owner>("owner"_arg = text);
        auto with_list = db.async_run<by_owners>("owners"_arg = std::span(list));
        auto with_key = db.async_find<labels>(text.c_str(), 5);
        auto with_objects = db.async_run<add_accounts>(pdb::objects(rows));
        rows[0].id = 5;
        auto with_view = db.async_run<add_accounts>(pdb::objects(std::span(rows)));
        text[0] = '?';
        list[0].reset();
        rows[0].id = 6;
        auto const by_text = co_await std::move(with_text);
        CHECK(by_text.size() == 1);
        auto const by_list = co_await std::move(with_list);
        CHECK(by_list.size() == 1);
        auto const by_key = co_await std::move(with_key);
        CHECK(by_key.has_value());
        co_await std::move(with_objects);
        co_await std::move(with_view);
        co_await db.async_run<add_accounts>(pdb::objects(rows[0]));
    });
    for (int const id : {4, 5, 6}) CHECK(balance_of(db, id) == 4);
}

inline void applies_the_isolation_level(database& db) {
    fill(db);
    int attempts = 0;
    procedure const conflicting = [&](transaction& tx) {
        tx.find<accounts>(1);
        if (++attempts == 1) db.run<deposit>("id"_arg = 1);
        tx.run<deposit>("id"_arg = 1);
    };
    db.async_transact(conflicting, asio::use_future).get();
    CHECK(std::exchange(attempts, 0) == 2);
    db.async_transact(conflicting, pdb::mvcc::isolation::read_committed, asio::use_future).get();
    CHECK(attempts == 1);
    CHECK(balance_of(db, 1) == 104);
}

inline void combines_with_operators(database& db) {
    using namespace asio::experimental::awaitable_operators;
    fill(db);
    auto blocker = db.begin();
    blocker.run<deposit>("id"_arg = 1);
    run_coroutine([&]() -> asio::awaitable<void> {
        auto const both = co_await (db.async_run<deposit>("id"_arg = 2) && db.async_run<deposit>("id"_arg = 9));
        CHECK(std::get<0>(both) == 1);
        CHECK(std::get<1>(both) == 0);
        auto const first = co_await (db.async_run<deposit>("id"_arg = 1) || db.async_run<deposit>("id"_arg = 3));
        CHECK(first.index() == 1);
    });
    blocker.rollback();
    CHECK(balance_of(db, 1) == 100);
}

inline void cancels_lock_waits(database& db) {
    fill(db);
    auto blocker = db.begin();
    blocker.run<deposit>("id"_arg = 1);
    observed_call statement, whole;
    db.async_run<deposit>("id"_arg = 1, statement.token());
    CHECK(statement.interrupt() == "57014");
    procedure const work = [](transaction& tx) {
        for (int const id : {2, 1}) tx.run<deposit>("id"_arg = id);
    };
    db.async_transact(work, whole.token());
    CHECK(whole.interrupt() == "57014");
    blocker.run<deposit>("id"_arg = 2);
    blocker.commit();
    CHECK(balance_of(db, 1) == 101);
    CHECK(balance_of(db, 2) == 101);
}

/// The join has 8 × 10¹² rows.
inline void cancels_a_long_join(database& db) {
    fill(db, 20'000);
    observed_call call;
    db.async_run<triples>(call.token());
    CHECK(call.interrupt() == "57014");
}

inline void cancels_a_queued_call(database& db) {
    fill(db);
    std::promise<void> release;
    procedure const block = [released = release.get_future().share()](transaction&) { released.wait(); };
    std::vector<observed_call> running(pdb::open_options().async_threads);
    for (observed_call& call : running) db.async_transact(block, call.token());
    observed_call queued, next;
    db.async_run<deposit>("id"_arg = 1, queued.token());
    db.async_run<deposit>("id"_arg = 2, next.token());
    CHECK(queued.interrupt() == "57014");
    release.set_value();
    for (observed_call& call : running) CHECK(call.wait() == "ok");
    CHECK(next.wait() == "ok");
    CHECK(balance_of(db, 1) == 100);
}

inline void reports_cancellation_only_without_a_commit(database& db) {
    using type = asio::cancellation_type;
    fill(db);
    for (type const kind : {type::terminal, type::partial, type::total}) {
        observed_call call;
        procedure const work = [&](transaction& tx) {
            tx.run<deposit>("id"_arg = 1);
            call.cancel(kind);
        };
        db.async_transact(work, call.token());
        CHECK(call.wait() == "57014");
    }
    observed_call late;
    procedure const work = [&](transaction& tx) {
        tx.run<deposit>("id"_arg = 1);
        tx.commit();
        late.cancel();
    };
    db.async_transact(work, late.token());
    CHECK(late.wait() == "ok");
    late.cancel();
    int expected = 101;
    for (int round = 0; round < 200; ++round) {  // The cancellation arrives at varying points of the call.
        observed_call call;
        db.async_run<deposit>("id"_arg = 1, call.token());
        std::this_thread::sleep_for(std::chrono::microseconds(round * round / 20));
        call.cancel();
        if (call.wait() == "ok") ++expected;
        else CHECK(call.wait() == "57014");
        REQUIRE(balance_of(db, 1) == expected);
    }
}

inline void ends_with_its_execution_context(database& db) {
    fill(db);
    auto blocker = db.begin();
    blocker.run<deposit>("id"_arg = 1);
    auto const calls = std::make_shared<int>(0);
    {
        asio::io_context io;
        for (std::size_t i = 0; i < pdb::open_options().async_threads + 2; ++i)
            db.async_run<deposit>("id"_arg = 1, asio::bind_executor(io, [calls](auto const&...) { ++*calls; }));
    }
    CHECK(calls.use_count() == 1);
    CHECK(*calls == 0);
    blocker.rollback();
    CHECK(balance_of(db, 1) == 100);
}

/// `Connection` is `pdb::connection`, which programs without SQL lack.
template <class Connection>
void cancels_sql(database& db) {
    fill(db);
    auto blocker = db.begin();
    blocker.run<deposit>("id"_arg = 1);
    for (char const* const text : {"select pg_sleep(100000)", "update async_accounts set balance = 0", "select 1"}) {
        observed_call call;
        procedure const work = [&](transaction& tx) {
            tx.run<deposit>("id"_arg = 2);
            Connection(tx).query(text);
            tx.run<deposit>("id"_arg = 1);
        };
        db.async_transact(work, call.token());
        CHECK(call.interrupt() == "57014");
    }
    blocker.rollback();
    procedure const work = [](transaction& tx) {
        Connection(tx).run("update async_accounts set balance = balance + 5");
    };
    db.async_transact(work, asio::use_future).get();
    CHECK(balance_of(db, 2) == 105);
}

/// Runs each scenario other than `cancels_sql` as a section of the current test case.
inline void run_all(database& db) {
    SECTION("results and errors") { awaits_results_and_errors(db); }
    SECTION("executors") { calls_handlers_on_their_executor(db); }
    SECTION("deferred") { starts_deferred_calls_on_demand(db); }
    SECTION("no default constructor") { needs_no_default_constructor(db); }
    SECTION("arguments") { owns_its_arguments(db); }
    SECTION("isolation") { applies_the_isolation_level(db); }
    SECTION("operators") { combines_with_operators(db); }
    SECTION("lock waits") { cancels_lock_waits(db); }
    SECTION("long join") { cancels_a_long_join(db); }
    SECTION("queue") { cancels_a_queued_call(db); }
    SECTION("commits") { reports_cancellation_only_without_a_commit(db); }
    SECTION("execution context") { ends_with_its_execution_context(db); }
}

}  // namespace async_scenarios
