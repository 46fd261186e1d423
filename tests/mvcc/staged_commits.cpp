#include <phantomdb/mvcc/shard_definitions.hpp>
#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/engines.hpp>

#include "support/catch.hpp"

#include <map>
#include <random>

using namespace phantomdb;
using namespace phantomdb::mvcc;

namespace {

using staging_shard =
    shard<storage::engines_of<sim::environment>, storage::local_log<sim::environment>, sim::environment>;
using staged_rows = std::map<std::string, std::string>;

constexpr std::uint32_t tree_table = 20000, lsm_table = 20001;

std::string staged_key(std::uint64_t number) {
    return storage::object_prefix(tree_table + number % 2) + std::to_string(1000 + number);
}

/// Every transaction of more than a kilobyte is large in this shard.
std::unique_ptr<staging_shard> open_staging(sim::environment const& environment) {
    shard_options options;
    options.background = false;
    options.log.segment_bytes = 16'000;
    options.log.fill_ahead_bytes = 1024;
    options.store.cache_bytes = 1 << 20;
    options.store.write_buffer_bytes = 1 << 12;
    auto database = staging_shard::open("db", options, environment);
    database->spill_account()->configure(1, 1, -1, -1);
    return database;
}

/// Also requires that backward scans and lookups agree.
template <class View>
staged_rows rows_in(View const& view, std::uint32_t first = tree_table, std::uint32_t last = lsm_table) {
    staged_rows forward, backward;
    storage::slice row;
    for (auto scan = view.scan(storage::object_prefix(first), storage::object_end(last)); scan.next(row);)
        forward[std::string(row.key)] += row.value;
    for (auto scan = view.scan_backward(storage::object_prefix(first), storage::object_end(last)); scan.next(row);)
        backward[std::string(row.key)] += row.value;
    REQUIRE(forward == backward);
    REQUIRE(std::ranges::all_of(forward, [&](auto const& entry) { return view.get(entry.first) == entry.second; }));
    return forward;
}

std::uint64_t staging_keys(staging_shard const& database) {
    return database.store().snapshot().count(storage::object_prefix(staged_commits_id),
                                             storage::object_end(staged_commits_id));
}

void change_rows(staging_shard::transaction_type& writer, staged_rows& rows, std::uint64_t seed, std::uint64_t count) {
    std::mt19937_64 random(seed);
    for (; count > 0; --count) {
        std::string const key = staged_key(random() % 1500);
        if (random() % 4 != 0) {
            writer.put(key, rows[key] = std::to_string(random() % 1000));
        } else {
            rows.erase(key);
            writer.erase(key);
        }
    }
}

staged_rows load_first_rows(staging_shard& database) {
    staged_rows rows;
    auto writer = database.begin();
    writer.put(codec::engine_record_key(lsm_table), codec::engine_record_value(codec::engine::lsm));
    change_rows(writer, rows, 1, 300);
    writer.commit();
    return rows;
}

}  // namespace

TEST_CASE("staged commits: a power cut at any step leaves all rows or none") {
    sim::environment const environment;
    auto const database = open_staging(environment);
    staged_rows const before = load_first_rows(*database);
    staged_rows after = before;
    std::vector<sim::environment> crashed;
    environment.machine().on_change = [&](sim::call const& call) {
        crashed.push_back(environment.power_cut(call.number));
    };
    auto writer = database->begin();
    writer.erase_span(staged_key(100), staged_key(300));
    after.erase(after.lower_bound(staged_key(100)), after.lower_bound(staged_key(300)));
    change_rows(writer, after, 2, 800);
    auto merge = writer.stage();
    database->checkpoint();
    writer.commit();
    std::size_t const acknowledged = crashed.size();
    database->checkpoint();
    merge.reset();
    environment.machine().on_change = nullptr;

    std::map<bool, int> unfinished;
    for (std::size_t step = 0; step < crashed.size(); ++step) {
        auto const recovered = open_staging(crashed[step]);
        staged_rows const rows = rows_in(recovered->view());
        REQUIRE((rows == after || (rows == before && step < acknowledged)));
        unfinished[rows == after] += staging_keys(*recovered) != 0 ? 1 : 0;
        recovered->maintain();
        REQUIRE(staging_keys(*recovered) == 0);
        REQUIRE(rows_in(recovered->view()) == rows);
        REQUIRE((!crashed[step].exists("db/temp") || crashed[step].list("db/temp").empty()));
    }
    CHECK(unfinished[false] > 5);
    CHECK(unfinished[true] > 5);
}

TEST_CASE("staged commits: a full disk at any step fails the transaction or delays its merge") {
    std::map<bool, int> outcomes;
    for (std::uint64_t writes = 0;; ++writes) {
        sim::environment environment;
        auto const database = open_staging(environment);
        staged_rows expected = load_first_rows(*database), changed = expected;
        environment.machine().add_fault(sim::fault::in(sim::call_kind::write, writes, 1, ENOSPC));
        bool has_committed = false;
        try {
            auto writer = database->begin();
            change_rows(writer, changed, 2, 300);
            writer.commit();
            expected = changed;
            has_committed = true;
        } catch (error const& failure) {
            REQUIRE(failure.code == errc::disk_full);
        }
        if (environment.machine().last_failure().number == 0) break;
        ++outcomes[has_committed];
        REQUIRE(rows_in(database->view()) == expected);
        REQUIRE(environment.list("db/temp").empty());
        environment.machine().clear_faults();
        database->maintain();
        REQUIRE(staging_keys(*database) == 0);
        REQUIRE(rows_in(open_staging(environment.restarted())->view()) == expected);
    }
    CHECK(outcomes[false] > 5);
    CHECK(outcomes[true] > 0);
}

TEST_CASE("staged commits: later commits win over blocks that are not merged, and snapshots stay") {
    auto const database = open_staging({});
    staged_rows rows = load_first_rows(*database);
    std::vector<std::shared_ptr<void>> postponed_merges;
    std::vector<std::pair<staging_shard::transaction_type::view_type, staged_rows>> snapshots;
    for (std::uint64_t round = 0; round < 40; ++round) {
        auto writer = database->begin();
        if (round % 7 == 3) {
            writer.erase_span(staged_key(round), staged_key(round + 200));
            rows.erase(rows.lower_bound(staged_key(round)), rows.lower_bound(staged_key(round + 200)));
        }
        change_rows(writer, rows, 10 + round, round % 5 == 0 ? 3000 : 1);
        REQUIRE(rows_in(writer.view()) == rows);
        postponed_merges.push_back(writer.stage());
        writer.commit();
        REQUIRE(staging_keys(*database) > 0);
        snapshots.emplace_back(database->view(), rows);
    }
    postponed_merges.clear();
    CHECK(staging_keys(*database) == 0);
    CHECK(database->newest().routed() == nullptr);
    CHECK(rows_in(database->view()) == rows);
    for (auto const& [view, content] : snapshots) REQUIRE(rows_in(view) == content);
}

TEST_CASE("staged commits: conflicts are detected before the merge, and the merge hides no own write") {
    auto const database = open_staging({});
    auto repeatable = database->begin(isolation::repeatable_read);
    auto reader = database->begin(isolation::serializable), bystander = database->begin(isolation::serializable);
    CHECK_FALSE(reader.get(staged_key(50)));
    CHECK_FALSE(bystander.get(staged_key(51)));
    reader.put("a", "");
    bystander.put("b", "");
    auto large = database->begin();
    for (std::uint64_t i = 0; i < 400; i += 2) large.put(staged_key(i), "large");
    auto merge = large.stage();
    large.commit();
    CHECK_THROWS_AS(repeatable.lock_row(staged_key(50)), error);
    CHECK_THROWS_AS(reader.commit(), error);

    auto later = database->begin();
    later.put(staged_key(60), "later");
    auto const statement = later.view();
    merge.reset();
    CHECK_FALSE(later.has_changed_since(statement, staged_key(60)));
    CHECK_NOTHROW(bystander.commit());
}

TEST_CASE("staged commits: change feeds have the commit time before and after the merge") {
    auto const database = open_staging({});
    auto const feed_key = [](commit_time time, std::uint32_t number) {
        std::string key = feed_prefix(tree_table, feed_part::changes);
        append_big_endian(key, time);
        append_big_endian(key, number);
        return key;
    };
    std::vector<std::shared_ptr<void>> postponed_merges;
    staged_rows expected;
    for (std::uint32_t const changes : {1, 300, 2}) {
        auto writer = database->begin();
        for (std::uint32_t i = 0; i < changes; ++i) writer.put(feed_key(unstamped, i), "change");
        postponed_merges.push_back(writer.stage());
        writer.commit();
        commit_time const time = newest_commit_time(database->newest());
        for (std::uint32_t i = 0; i < changes; ++i) expected[feed_key(time, i)] = "change";
        append_big_endian(expected[feed_prefix(0, feed_part::clock)] = "", time);
    }
    CHECK(staging_keys(*database) > 10);
    CHECK(rows_in(database->view(), feed_records_id, feed_records_id) == expected);
    postponed_merges.clear();
    CHECK(rows_in(database->view(), feed_records_id, feed_records_id) == expected);
}

TEST_CASE("bulk locks answer as entries of the lock table do") {
    auto const database = open_staging({});
    lock_table plain, spilling;
    std::deque<lock_owner> small, large;
    for (std::uint64_t id = 1; id <= 3; ++id) {
        small.emplace_back(id);
        large.emplace_back(id, database->spill_account());
    }
    std::mt19937_64 random(3);
    for (int step = 0; step < 30'000; ++step) {
        std::size_t const owner = random() % 3;
        std::string const key = staged_key(random() % 3000);
        auto const mode = static_cast<lock_mode>(random() % 4);
        lock_wait const wait = step % 20 == 0 ? lock_wait::nowait : lock_wait::skip;
        auto const acquires = [&](lock_table& table, lock_owner& holder) {
            try {
                return table.acquire(holder, key, mode, wait);
            } catch (error const&) {
                return false;
            }
        };
        REQUIRE(plain.holds(small[owner], key, mode) == spilling.holds(large[owner], key, mode));
        REQUIRE(acquires(plain, small[owner]) == acquires(spilling, large[owner]));
        REQUIRE(small[owner].locks() == large[owner].locks());
        if (step % 500 != 0) continue;
        auto const expected = plain.held_by(small[owner]), held = spilling.held_by(large[owner]);
        REQUIRE(std::multimap(expected.begin(), expected.end()) == std::multimap(held.begin(), held.end()));
        std::size_t const mark = random() % (small[owner].locks() + 1);
        plain.release_since(small[owner], mark);
        spilling.release_since(large[owner], mark);
    }
    CHECK(spilling.locked_keys() < plain.locked_keys() / 4);
    CHECK(database->spill_account()->files_created > 0);
    for (lock_owner& owner : large) spilling.release_all(owner);
    CHECK(spilling.locked_keys() == 0);
}
