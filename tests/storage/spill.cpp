#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/spill/record_buffer.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>
#include <phantomdb/storage/spill/spill_folder.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include "support/catch.hpp"

#include <map>
#include <random>

using namespace phantomdb;
using namespace phantomdb::storage;

namespace {

struct spill_stage {
    explicit spill_stage(std::int64_t memory_kb) { account->configure(64, memory_kb, -1, -1); }

    /// Keys share long prefixes, and some are prefixes of others.
    std::string key() {
        std::string text = std::string(3, '\0') + static_cast<char>(random() % 3) + std::string(random() % 3 * 9, 'p');
        for (auto length = random() % 7; length > 0; --length) text += "\0a\xff"[random() % 3];
        return text;
    }

    sim::environment environment;
    spill_folder<sim::environment> folder{environment, "temp"};
    std::shared_ptr<spill_account> account = std::make_shared<spill_account>(folder);
    std::mt19937_64 random{7};
};

using spill_model = std::map<std::string, std::string>;

void require_content(write_snapshot const& snapshot, spill_model const& model, spill_stage& stage) {
    spill_model seen;
    write_cursor cursor = snapshot.cursor();
    for (cursor.seek({}); cursor.valid(); cursor.next()) seen[std::string(cursor.key())] += cursor.value();
    REQUIRE(seen == model);
    for (int probe = 0; probe < 50; ++probe) {
        std::string const key = stage.key();
        auto const entry = snapshot.get(key);
        REQUIRE((entry ? entry->value : "none") == (model.contains(key) ? model.at(key) : "none"));
        auto expected = model.lower_bound(key);
        cursor.seek(key);
        for (int step = 0; step < 20 && expected != model.end(); ++step) {
            REQUIRE((cursor.valid() && cursor.key() == expected->first && cursor.value() == expected->second));
            if (stage.random() % 2 == 0) {
                cursor.next();
                ++expected;
            } else {
                cursor.prev();
                expected = expected == model.begin() ? model.end() : std::prev(expected);
            }
        }
        REQUIRE(cursor.valid() == (expected != model.end()));
    }
}

template <class Work>
std::string spill_failure(Work const& work) {
    try {
        work();
    } catch (error const& failure) {
        return std::string(failure.code.view());
    }
    return "none";
}

}  // namespace

TEST_CASE("spill: an external sort equals a stable sort") {
    for (std::int64_t const memory_kb : {0, 1, 300}) {
        for (std::int64_t const wanted : {-1, 0, 10, 3000}) {
            spill_stage stage(memory_kb);
            record_sorter sorter(stage.account.get(), wanted);
            std::vector<std::pair<std::string, std::string>> expected(30'000), sorted;
            for (std::size_t i = 0; i < expected.size(); ++i) {
                expected[i] = {stage.key(), std::to_string(i) + std::string(i % 9000 == 0 ? 100'000 : 0, 'v')};
                if (sorter.admits(expected[i].first)) sorter.add(expected[i].first, expected[i].second);
            }
            std::ranges::stable_sort(expected, {}, &decltype(expected)::value_type::first);
            if (wanted >= 0) expected.resize(static_cast<std::size_t>(wanted));
            for (slice record; sorter.next(record);) sorted.emplace_back(record.key, record.value);
            CHECK(sorted == expected);
            if (wanted < 0) CHECK(sorter.has_spilled() == (memory_kb != 0));
        }
    }
}

TEST_CASE("spill: a sort on several threads equals a stable sort") {
    env::worker_pool pool;
    for (bool const has_one_key : {false, true}) {
        spill_stage stage(0);
        record_sorter sorter(stage.account.get(), -1, {&pool, 3, 3});
        std::vector<std::pair<std::string, std::string>> expected(50'000), sorted;
        for (std::size_t i = 0; i < expected.size(); ++i) {
            expected[i] = {has_one_key ? "the same long key" : stage.key(), std::to_string(i)};
            sorter.add(expected[i].first, expected[i].second);
        }
        std::ranges::stable_sort(expected, {}, &decltype(expected)::value_type::first);
        for (slice record; sorter.next(record);) sorted.emplace_back(record.key, record.value);
        CHECK(sorted == expected);
    }
}

TEST_CASE("spill: a write set equals a map through spills, erased spans and savepoints") {
    spill_stage stage(1);
    write_tree tree;
    spill_model model;
    std::vector<std::pair<write_snapshot, spill_model>> savepoints;
    for (int step = 1; step <= 30'000; ++step) {
        std::string const key = stage.key(), other = stage.key();
        tree.put(key, model[key] = std::to_string(step) + std::string(step % 997 == 0 ? 9000 : 20, 'v'), 1);
        if (tree.has_grown()) tree.keep_within_budget(stage.account.get());
        if (step % 701 == 0 && key < other) {
            tree.erase_span(key, other);
            model.erase(model.lower_bound(key), model.lower_bound(other));
        }
        if (step % 1000 == 0) savepoints.emplace_back(tree.snapshot(), model);
        if (step % 4900 == 0) {
            savepoints.pop_back();
            tree.restore(savepoints.back().first);
            model = savepoints.back().second;
        }
    }
    REQUIRE(tree.has_spilled());
    for (auto const& [snapshot, content] : savepoints) require_content(snapshot, content, stage);
}

TEST_CASE("spill: failures are reported, and leave no files") {
    spill_stage stage(1);
    auto const fill_and_read = [&](bool damages) {
        record_buffer buffer(stage.account.get());
        for (int i = 0; i < 5000; ++i) buffer.append(std::string(100, 'x'));
        if (damages) stage.environment.machine().flip_bit("temp/" + stage.environment.list("temp").at(0), 800);
        for (std::size_t i = buffer.size(); i-- > 0;) buffer.at(i);
    };
    CHECK(spill_failure([&] { fill_and_read(false); }) == "none");
    CHECK(spill_failure([&] { fill_and_read(true); }) == "58030");
    stage.environment.machine().set_capacity(200'000);
    CHECK(spill_failure([&] { fill_and_read(false); }) == "53100");
    stage.account->most_file_bytes = 100'000;
    CHECK(spill_failure([&] { fill_and_read(false); }) == "53400");
    CHECK(stage.environment.list("temp").empty());
    CHECK(stage.account->file_bytes == 0);
}
