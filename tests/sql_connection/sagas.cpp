// Typed sagas: alone, beside SQL, and in programs that are killed. Those in SQL are in tests/recovery/sagas.py.
#include "support/catch.hpp"

#include <phantomdb/database/saga.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/sql/upkeep.hpp>

#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <stdexcept>
#include <thread>

#include "sql_session/stage.hpp"
#include "support/folder.hpp"

namespace pdb = phantomdb;
using namespace phantomdb::test;
using namespace std::chrono_literals;

namespace {

/// What the steps of one saga have done, in their order; a step that happened twice stands there twice.
struct trace {
    std::string key, steps;
};
using traces = pdb::table<"traces", trace, pdb::primary_key<&trace::key>>;
using diary = pdb::schema_of<traces>;
using transaction = pdb::unit_of_work<diary>;

struct tally {
    int steps = 0;
};

/// Called by each step and undo after its change; set by a test before it runs sagas.
std::function<void(std::string_view step, transaction&, pdb::saga_call const&)> during_step;

template <pdb::fixed_string Name, class State = tally>
void act(transaction& tx, State& state, pdb::saga_call const& call) {
    trace row = tx.find<traces>(std::string(call.key)).value_or(trace{std::string(call.key), ""});
    row.steps += std::string(Name.view()) + (call.is_in_doubt ? "?" : "") + ' ';
    tx.save(row);
    if constexpr (std::is_same_v<State, tally>) ++state.steps;
    if (during_step) during_step(Name.view(), tx, call);
}

using step_a = pdb::step<"a", act<"a">, act<"-a">>;
using step_b = pdb::outside<pdb::step<"b", act<"b">, act<"-b">>>;
using step_c = pdb::last_step<"c", act<"c">>;
using chain = pdb::saga<"chain", tally, step_a, step_b, step_c>;

struct bench {
    pdb::database<diary> db = pdb::in_memory<diary>();

    bench() { during_step = {}; }
    std::string trace_of(std::string const& key) const { return db.find<traces>(key).value_or(trace{}).steps; }
    std::string sql(std::string const& text) const {
        auto store = pdb::sql::instance::join(db.shared_directory());
        pdb::sql::session session(store, {});
        auto const answer = stage::run(session, text);
        return answer.ok() ? stage::flat(answer) : answer.message;
    }
};

struct bench_with_clock : bench {
    std::shared_ptr<std::atomic<std::int64_t>> const clock_error_s = std::make_shared<std::atomic<std::int64_t>>(0);

    bench_with_clock() {
        auto& clock = db.directory().parts().clock;
        clock = [right = clock, error_s = clock_error_s] { return right() + *error_s * 1'000'000; };
    }
};

/// Has one step or undo throw, each time.
template <class Failure>
void fail_at(std::string name, Failure failure) {
    during_step = [=](std::string_view step, transaction&, pdb::saga_call const&) {
        if (step == name) throw failure;
    };
}

template <class Runner>
pdb::saga_position await_failure(Runner const& runner, std::string const& key, std::int64_t attempts = 1) {
    for (;;) {
        auto const now = runner.wait(key, 1ms).value();
        if (now.attempts >= attempts || now.is_over()) return now;
    }
}

template <class Work>
std::string refusal_of(Work work) {
    try {
        work();
    } catch (pdb::error const& failure) {
        return std::string(failure.code.view()) + ' ' + failure.detail;
    }
    return "none";
}

}  // namespace

TEST_CASE("a saga starts once for its key, and only if its transaction commits") {
    bench const on;
    auto const chains = pdb::run_saga<chain>(on.db);
    auto dropped = on.db.begin();
    chains.start(dropped, {}, {.key = "dropped"});
    dropped.rollback();
    CHECK(refusal_of([&] { chains.start(dropped, {}); }) == "25P01 ");
    CHECK(refusal_of([&] { chains.start({}, {.key = ""}); }) == "22023 ");
    auto foreign = pdb::in_memory<diary>().begin();
    CHECK(refusal_of([&] { chains.start(foreign, {}); }) == "22023 ");

    std::vector<std::thread> clicks;
    for (int i = 0; i < 4; ++i) clicks.emplace_back([&] { chains.start({10}, {.key = "k"}); });
    for (std::thread& click : clicks) click.join();
    CHECK(chains.wait("k")->status == pdb::saga_status::done);
    CHECK(chains.find("k")->state.steps == 13);
    CHECK(on.trace_of("k") == "a b c ");
    CHECK(!chains.find("dropped"));

    CHECK(chains.forget("k"));
    CHECK(chains.wait(chains.start({}, {.key = "k"}))->is_over());
    CHECK(on.trace_of("k") == "a b c a b c ");
    CHECK(chains.start({}) != chains.start({}));
}

TEST_CASE("a refusal undoes the steps that committed, and the outside step that may have arrived") {
    auto const [step, expected] =
        GENERATE(table<std::string, std::string>({{"a", ""}, {"b", "a -b? -a "}, {"c", "a b -b -a "}}));
    bench const on;
    fail_at(step, pdb::saga_refusal("never"));
    auto const chains = pdb::run_saga<chain>(on.db);
    auto const end = chains.wait(chains.start({}, {.key = "k"})).value();
    CHECK(end.status == pdb::saga_status::undone);
    CHECK(end.reason == "step \"" + step + "\" failed: never (P0001)");
    CHECK(on.trace_of("k") == expected);
}

TEST_CASE("other failures are tried again with one token, until the attempts or the time are used up") {
    bench const on;
    std::set<std::string> tokens;
    std::vector<std::int64_t> attempts;
    during_step = [&](std::string_view step, transaction&, pdb::saga_call const& call) {
        if (!step.ends_with('b')) return;
        tokens.emplace(call.token);
        attempts.push_back(call.attempt);
        if (step == "b") throw std::runtime_error("down \xff");
    };
    {
        auto const chains = pdb::run_saga<chain>(on.db, {.first_pause = 1ms, .attempts = 3});
        CHECK(chains.wait(chains.start({}))->reason == "step \"b\" was given up after attempt 3: down ? (38000)");
        CHECK(attempts == std::vector<std::int64_t>{1, 2, 3, 1});
        CHECK(tokens.size() == 1);
    }
    auto const chains = pdb::run_saga<chain>(on.db, {.first_pause = 1h, .longest_pause = 1h});
    CHECK(chains.wait(chains.start({}, {.within = 50ms}))->reason.starts_with("the deadline passed"));
}

TEST_CASE("an outside step without an undo is not given up") {
    bench const on;
    fail_at("c", std::runtime_error("down"));
    using mail = pdb::saga<"mail", tally, pdb::outside<step_c>>;
    auto const mails = pdb::run_saga<mail>(on.db, {.first_pause = 1ms, .attempts = 1, .within = 1ms});
    CHECK(await_failure(mails, mails.start({}, {.key = "k"}), 4).status == pdb::saga_status::running);
    CHECK(mails.cancel("k"));
    CHECK(mails.wait("k")->reason == "cancelled at step \"c\"");
}

TEST_CASE("an undo that fails waits for an operator, and SQL shows why") {
    bench const on;
    during_step = [](std::string_view step, transaction& tx, pdb::saga_call const&) {
        if (step == "c") throw pdb::saga_refusal("no");
        if (step == "-b") tx.commit();
    };
    {
        auto const chains = pdb::run_saga<chain>(on.db, {.first_pause = 1h, .longest_pause = 1h});
        CHECK(await_failure(chains, chains.start({}, {.key = "k"})).error ==
              "a step of a saga cannot end its transaction");
        CHECK(refusal_of([&] { chains.forget("k"); }) == "55006 ");
        CHECK(!chains.cancel("k"));
        CHECK(chains.retry("k"));
        CHECK(await_failure(chains, "k", 2).status == pdb::saga_status::undoing);
    }
    CHECK(on.sql("select concat_ws(' ', status, step, waits_for, attempts, sqlstate, state) from phantom.sagas") ==
          R"(undoing b a program 2 2D000 {"steps": 2})");
    auto const chains = pdb::run_saga<chain>(on.db);
    CHECK(on.sql("select phantom.skip_undo('chain', 'k')::text") == "true");
    CHECK(chains.wait("k")->reason.ends_with("; the undo of \"b\" was skipped"));
    CHECK(on.trace_of("k") == "a b -a ");
}

TEST_CASE("a program that cannot continue what runs is told, and one that can takes over") {
    bench const on;
    fail_at("b", std::runtime_error("down"));
    {
        auto const chains = pdb::run_saga<chain>(on.db, {.first_pause = 1h, .longest_pause = 1h});
        await_failure(chains, chains.start({}, {.key = "k"}));
    }
    during_step = {};
    struct worded {
        std::string steps;
    };
    using shorter = pdb::saga<"chain", tally, step_a, step_c>;
    using retyped = pdb::saga<"chain", worded, pdb::step<"a", act<"a", worded>, act<"a", worded>>,
                              pdb::last_step<"b", act<"a", worded>>>;
    CHECK(refusal_of([&] { static_cast<void>(pdb::run_saga<shorter>(on.db)); }) ==
          R"(55006 Key "k": it is running, and has begun "a" "b".)");
    CHECK(refusal_of([&] {
              static_cast<void>(pdb::run_saga<retyped>(on.db));
          }).starts_with("55006 Key \"k\": its state does not fit"));

    using longer = pdb::saga<"chain", tally, step_a, step_b, pdb::step<"new", act<"c">, act<"-a">>, step_c>;
    auto const chains = pdb::run_saga<longer>(on.db);
    CHECK(chains.retry("k"));
    CHECK(chains.wait("k")->status == pdb::saga_status::done);
    CHECK(on.trace_of("k") == "a b c c ");
}

TEST_CASE("SQL starts typed sagas, which two runners share, and their steps may use SQL") {
    bench const on;
    during_step = [](std::string_view step, transaction& tx, pdb::saga_call const&) {
        if (step == "b") pdb::connection(tx).run("update counter set n = n + 1");
    };
    on.sql("create table counter (n int); insert into counter values (0)");
    static_cast<void>(pdb::run_saga<chain>(on.db));
    CHECK(on.sql("select count(phantom.start_saga('chain', '{}', i::text)) from generate_series(1, 20) i") == "20");
    CHECK(on.sql(R"(select phantom.start_saga('chain', '{"steps": "none"}', 'bad'))") == "bad");
    CHECK(on.sql(R"(select phantom.define_saga('chain', '[{"name": "a", "do": ""}]'))") ==
          "saga \"chain\" is defined by a program");

    auto const one = pdb::run_saga<chain>(on.db, {.first_pause = 1ms}),
               two = pdb::run_saga<chain>(on.db, {.first_pause = 1ms});
    for (int i = 1; i <= 20; ++i) {
        CHECK(one.wait(std::to_string(i))->status == pdb::saga_status::done);
        CHECK(on.trace_of(std::to_string(i)) == "a b c ");
    }
    CHECK(on.sql("select n from counter") == "20");
    CHECK(on.sql("select phantom.wait_saga('chain', 'bad')") == "undone");
    CHECK(pdb::check(on.db).empty());
}

TEST_CASE("a runner ends although its step waits for a lock") {
    bench const on;
    on.db.transact([](transaction& tx) { tx.insert(trace{"k", ""}); });
    auto holder = on.db.begin();
    holder.update(trace{"k", "held "});
    {
        auto const chains = pdb::run_saga<chain>(on.db);
        chains.start({}, {.key = "k"});
        while (on.sql("select waits_for from phantom.sagas") != "its step") std::this_thread::yield();
    }
    holder.commit();
    CHECK(pdb::run_saga<chain>(on.db).wait("k")->attempts == 0);
    CHECK(on.trace_of("k") == "held a b c ");
}

TEST_CASE("a runner ends although its step waits for a lock in SQL, or after it has used SQL") {
    bool const waits_in_sql = GENERATE(false, true);
    bench const on;
    on.db.transact([](transaction& tx) { tx.insert(trace{"held", ""}); });
    auto holder = on.db.begin();
    holder.update(trace{"held", "by the holder"});
    std::atomic<bool> has_used_sql{false};
    during_step = [&](std::string_view, transaction& tx, pdb::saga_call const&) {
        pdb::connection(tx).run("select 1");
        has_used_sql = true;
        if (waits_in_sql) pdb::connection(tx).run("update traces set steps = 'by the step' where key = 'held'");
        else tx.update(trace{"held", "by the step"});
    };
    {
        auto const chains = pdb::run_saga<chain>(on.db);
        chains.start({}, {.key = "k"});
        while (!has_used_sql || on.sql("select count(*) from pg_locks where not granted") != "1")
            std::this_thread::yield();
    }
    auto later = on.db.begin();  // gets no session that was stopped
    CHECK_NOTHROW(pdb::connection(later).run("select 1"));
    CHECK(on.sql("select step || attempts from phantom.sagas") == "a0");
}

TEST_CASE("a typed saga belongs to whoever owns its database now") {
    bench const on;
    on.sql("create role ann; create role bob; alter database postgres owner to ann");
    static_cast<void>(pdb::run_saga<chain>(on.db));
    on.sql("alter database postgres owner to bob");
    CHECK(on.sql("select owner::text from phantom.saga_definitions") == "bob");
    CHECK(on.sql("set role ann; select phantom.drop_saga('chain')") == "must be owner of saga chain");
    on.sql("set role bob; select phantom.drop_saga('chain')");
    CHECK(on.sql("select count(*) from phantom.saga_definitions") == "0");
}

TEST_CASE("a state that cannot be read does not drop an outside step, which may have been called") {
    bench const on;
    using call = pdb::saga<"call", tally, step_b>;
    auto const calls = pdb::run_saga<call>(on.db, {.first_pause = 1h, .longest_pause = 1h});
    on.sql(R"(select phantom.start_saga('call', '{"steps": "none"}', 'k'))");
    while (on.sql("select count(*) from phantom.sagas where status = 'running' and attempts = 0") == "1")
        std::this_thread::yield();
    CHECK(on.sql("select concat_ws(' ', status, step, sqlstate) from phantom.sagas") == "running b 42804");
}

TEST_CASE("a runner defines its saga again after it was dropped or replaced") {
    bench const on;
    auto const chains = pdb::run_saga<chain>(on.db);
    on.sql("select phantom.drop_saga('chain')");
    CHECK(chains.wait(chains.start({}))->status == pdb::saga_status::done);
    static_cast<void>(pdb::run_saga<pdb::saga<"chain", tally, step_a, step_c>>(on.db));
    on.sql("select phantom.start_saga('chain', '{}', 'k')");
    chains.wait("k");
    CHECK(on.trace_of("k") == "a b c ");
}

TEST_CASE("a runner that cannot continue the sagas of another version says so, and undoes none") {
    bench const on;
    auto const faulty = pdb::run_saga<pdb::saga<"chain", tally, step_c>>(on.db, {.attempts = 1});
    static_cast<void>(pdb::run_saga<chain>(on.db, {.attempts = 1}));
    on.sql("select count(phantom.start_saga('chain', '{}', i::text)) from generate_series(1, 3) i");
    std::string const shown =
        "select count(*) from phantom.sagas where status <> 'running' or waits_for = 'a repair' "
        "and sqlstate = '55006' and error like 'this version%' and attempts = 0";
    while (on.sql(shown) != "3") std::this_thread::yield();
    auto const chains = pdb::run_saga<chain>(on.db, {.attempts = 1});
    for (std::string const key : {"1", "2", "3"}) CHECK(chains.wait(key)->status == pdb::saga_status::done);
}

TEST_CASE("a saga is on disk before its outside step, also where commits do not wait for that") {
    temporary_folder const folder;
    auto const db = pdb::open<diary>((folder.path() / "data").string(), {.synchronous_commit = false});
    auto const store = pdb::sql::instance::join(db.shared_directory());
    std::map<std::string, std::uint64_t> flushes;
    during_step = [&](std::string_view step, transaction&, pdb::saga_call const&) {
        flushes[std::string(step)] = store.counters().log_flushes;
    };
    auto const chains = pdb::run_saga<chain>(db);
    chains.wait(chains.start({}));
    CHECK(flushes["b"] > flushes["a"]);
}

TEST_CASE("a program that is killed in every step and every undo loses nothing and does nothing twice") {
    temporary_folder const folder;
    std::string const place = (folder.path() / "data").string();
    // The outside is a file: what is written there outlives the kill. Each call kills the program the first time.
    during_step = [&](std::string_view step, transaction&, pdb::saga_call const& call) {
        std::ofstream(folder.path() / "calls", std::ios::app) << call.key << step << ' ' << call.token << '\n';
        auto const mark = folder.path() / (std::string(call.key) + std::string(step));
        if (std::filesystem::create_directory(mark)) ::kill(::getpid(), SIGKILL);
        if (call.key == "bad" && step == "c") throw pdb::saga_refusal("no");
    };
    int kills = 0;
    for (int status = 1; status != 0; ++kills) {
        pid_t const child = ::fork();
        if (child == 0) {
            try {
                auto const chains = pdb::run_saga<chain>(pdb::open<diary>(place, {.synchronous_commit = false}));
                for (std::string const key : {"good", "bad"}) chains.wait(chains.start({}, {.key = key}));
            } catch (...) {
                ::_exit(1);
            }
            ::_exit(0);
        }
        REQUIRE(::waitpid(child, &status, 0) == child);
        REQUIRE((status == 0 || (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)));
    }
    during_step = {};
    CHECK(kills - 1 == 3 + 5);

    auto const db = pdb::open<diary>(place);
    CHECK(db.find<traces>("good")->steps == "a b c ");
    CHECK(db.find<traces>("bad")->steps == "a b -b -a ");
    CHECK(pdb::run_saga<chain>(db).find("bad")->state.steps == 4);
    std::map<std::string, std::set<std::string>> tokens;
    std::ifstream calls(folder.path() / "calls");
    for (std::string call, token; calls >> call >> token;) tokens[call].insert(token);
    CHECK(tokens["goodb"].size() == 1);
    CHECK(tokens["badb"].size() == 1);
    CHECK(tokens["badb"] == tokens["bad-b"]);
    CHECK(tokens["badb"] != tokens["goodb"]);
}

TEST_CASE("metrics and alerts tell of a saga that hangs, and of an undo that keeps failing") {
    bench_with_clock const on;
    auto const alerts = [&] {
        return on.sql("select name from phantom.alerts where name ~ 'Saga' and summary ~ 'chain'");
    };
    auto const holds = [&](std::string const& sample) {
        return on.sql("select count(*) from phantom.metrics where " + sample) == "1";
    };
    pdb::saga_options options{.workers = 0, .first_pause = 1ms, .longest_pause = 1ms};

    pdb::run_saga<chain>(on.db, options).start({}, {.key = "k"});
    CHECK(holds("name = 'phantomdb_sagas' and labels->>'status' = 'running' and value = 1"));
    CHECK(alerts() == "");
    *on.clock_error_s = 301;
    CHECK(holds("name = 'phantomdb_saga_stall_seconds' and value > 300"));
    CHECK(alerts() == "PhantomDBSagaHangs");

    // The start seems to lie in the future now, which must not hold the saga up.
    *on.clock_error_s = -3600;
    during_step = [](std::string_view step, transaction&, pdb::saga_call const&) {
        if (step == "c" || step == "-a") throw pdb::saga_refusal("never");
    };
    options.workers = 1;
    auto const chains = pdb::run_saga<chain>(on.db, options);
    await_failure(chains, "k", 5);
    CHECK(holds("name = 'phantomdb_saga_failures' and labels->>'status' = 'undoing' and value >= 5"));
    CHECK(alerts() == "PhantomDBSagaUndoFails");

    CHECK(chains.skip_undo("k"));
    CHECK(alerts() == "");
    CHECK(on.sql("select count(*) from phantom.metrics where name ~ '^phantomdb_saga' and value = 0") == "5");
}

TEST_CASE("a saga that an earlier version has ended is erased in its time") {
    bench_with_clock const on;
    auto& parts = on.db.directory().parts();
    pdb::saga_options const options{.keep = 1h};
    {
        auto const chains = pdb::run_saga<chain>(on.db, options);
        chains.wait(chains.start({}, {.key = "k"}));
    }
    auto const keys_under = [&](char tag) {
        std::string begin;
        pdb::schema::append_id(begin, pdb::schema::sagas_id);
        std::string const end = begin + static_cast<char>(tag + 1);
        std::vector<std::string> keys;
        auto scan = parts.view().scan(begin += tag, end);
        for (pdb::storage::slice entry; scan.next(entry);) keys.emplace_back(entry.key);
        return keys;
    };
    REQUIRE(keys_under('q').empty());
    std::string entry = keys_under('e').at(0);
    auto earlier = parts.begin({});
    earlier.erase(entry);
    entry[pdb::schema::id_bytes] = 'q';
    earlier.put(entry, {});
    earlier.commit();
    CHECK(on.sql("select sum(value) from phantom.metrics where name = 'phantomdb_sagas'") == "0");

    *on.clock_error_s = 7200;
    auto const chains = pdb::run_saga<chain>(on.db, options);
    while (chains.find("k")) std::this_thread::yield();
    CHECK(keys_under('q').empty());
}
