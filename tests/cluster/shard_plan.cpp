/// @file Tests the rules by which shards are placed, split, moved and merged, on a model of a cluster.
#include <phantomdb/cluster/groups/divided_commit.hpp>
#include <phantomdb/cluster/groups/shard_plan.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

constexpr std::uint32_t accounts = schema::first_user_id, entries = accounts + 1, events = accounts + 2;
constexpr std::int64_t account_count = 1000;

std::string row_key(std::uint32_t table, std::int64_t id) {
    std::string key = storage::object_prefix(table);
    codec::append_key(key, type_id::int8, datum{id}, {.never_null = true});
    return key;
}

/// Carries out plans at once. Entries lie beside their accounts, and each stored key has 100 bytes.
struct planned_cluster {
    using transaction_source = std::function<std::vector<std::string>(std::size_t period)>;

    explicit planned_cluster(std::uint64_t seed = 1) : random(seed) {
        picture.map = std::make_shared<group_map const>();
        picture.nodes = 6;
        picture.copies = 3;
        picture.groups_goal = 0;
        picture.shard_size = std::uint64_t{4} << 30;
        for (std::uint32_t const table : {accounts, entries, events}) {
            object_rule const rule{table == entries ? accounts : table, {{type_id::int8, {.never_null = true}}}};
            picture.tables.push_back({table, {{table, rule}}});
            for (std::int64_t id = 0; id < account_count; ++id) rows.push_back(row_key(table, id));
        }
    }

    std::int64_t below(std::int64_t end) {
        return static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(end));
    }
    group_map const& map() const { return *picture.map; }

    void set_groups(std::size_t count) {
        group_map::records_type records = map().records();
        for (group_id group = 1; group <= count || map().groups().contains(group); ++group) {
            group_record record;
            record.is_ready = true;
            record.is_surplus = group > count;
            records[group_record_key(group)] = codec::pack(record);
        }
        picture.map = std::make_shared<group_map const>(std::move(records));
        open_groups = count;
    }

    void sample(double rate, transaction_source const& source) {
        constexpr std::size_t samples = 400;
        picture.periods.assign(3, {});
        for (std::size_t period = 0; period < picture.periods.size(); ++period) {
            for (std::size_t i = 0; i < samples; ++i)
                picture.periods[period].push_back({rate / samples, source(period)});
        }
        picture.is_balancing = false;
    }

    void measure() {
        picture.shard_bytes.clear();
        picture.object_bytes.clear();
        std::map<std::uint64_t, std::vector<std::string>> keys;
        for (group_shard const& shard : map().shards()) picture.shard_bytes[shard.number] = 0;
        for (std::string const& key : rows) {
            group_shard const* const shard = map().shard_of(key);
            (shard != nullptr ? picture.shard_bytes[shard->number] : picture.object_bytes[storage::object_of(key)]) +=
                100;
            if (shard != nullptr && storage::object_of(key) != entries) keys[shard->number].push_back(key);
        }
        for (auto const& [shard, own] : keys) picture.middle_keys[shard] = {own[own.size() / 2]};
    }

    /// Also checks that the mover would copy every key that changes its group.
    void carry_out(shard_step step) {
        step.change.number_shards([&](std::uint64_t count) { return (last_number += count) - count + 1; },
                                  std::ref(random));
        storage::write_batch writes = step.change.writes(map());
        REQUIRE(!writes.empty());
        auto const after = map_after(map(), writes);
        std::vector<key_transfer> const transfers = step.change.transfers(*after);
        for (std::string const& key : rows) {
            group_id const source = map().group_of(key), target = after->group_of(key);
            if (source == target) continue;
            ++moved_rows;
            auto const covers = [&](key_transfer const& one) {
                return one.source == source && one.targets.contains(target) && key >= one.from && key < one.to;
            };
            if (std::ranges::count_if(transfers, covers) != 1) FAIL(step.text << " does not copy a row once");
        }
        picture.map = after;
        for (group_shard const& shard : map().shards_of(step.family)) {
            if (step.moved && shard.from == step.moved->from) picture.recently_moved.insert(shard.number);
        }
        picture.is_balancing |= step.kind == shard_step_kind::load || step.kind == shard_step_kind::empty;
        if (step.kind == shard_step_kind::rising) picture.unmeasured_families.insert(step.family);
    }

    /// Returns the number of steps.
    int settle() {
        moved_rows = 0;
        for (int steps = 0; steps < 400;) {
            measure();
            rebalance_plan plan = plan_shards(picture);
            if (plan.wanted_groups > 0 || plan.retired) {
                REQUIRE((plan.retired || plan.wanted_groups > open_groups));
                set_groups(plan.retired ? open_groups - 1 : plan.wanted_groups);
                continue;
            }
            if (!plan.step) return steps;
            carry_out(*std::move(plan.step));
            ++steps;
        }
        FAIL("the plans do not end");
        return 0;
    }

    /// Returns the least and the greatest share of the open groups, where 1 is the mean.
    std::pair<double, double> shares(transaction_source const& source) const {
        constexpr int count = 6000;
        std::vector<double> loads(open_groups + 1);
        for (int i = 0; i < count; ++i)
            loads.at(map().group_of(source(3).front())) += static_cast<double>(open_groups) / count;
        auto const [least, greatest] = std::minmax_element(loads.begin() + 1, loads.end());
        return {*least, *greatest};
    }

    transaction_source uniform() {
        return [this](std::size_t) {
            std::int64_t const id = below(account_count);
            return std::vector{row_key(accounts, id), row_key(entries, id)};
        };
    }

    std::mt19937_64 random;
    rebalance_state picture;
    std::vector<std::string> rows;
    std::size_t open_groups = 0, moved_rows = 0;
    std::uint64_t last_number = 0;
};

}  // namespace

TEST_CASE("groups are added only for lasting load on more nodes than copies") {
    planned_cluster model;
    model.sample(150, model.uniform());
    CHECK(model.settle() == 0);
    model.sample(5000, model.uniform());
    model.picture.nodes = 3;
    CHECK(model.settle() == 0);
    model.picture.nodes = 6;
    model.picture.groups_goal.reset();
    CHECK(model.settle() == 0);
    model.picture.groups_goal = 0;
    load_period const first = std::exchange(model.picture.periods.front(), {});
    CHECK(model.settle() == 0);
    CHECK(model.map().empty());

    model.picture.periods.front() = first;
    CHECK(model.settle() > 0);
    CHECK(model.open_groups == 6);
    CHECK(model.map().rule_of(entries)->family == accounts);
    CHECK(model.map().rule_of(events) == nullptr);
}

TEST_CASE("load is even after nodes join and leave, and the plans end") {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        CAPTURE(seed);
        planned_cluster model(seed);
        if (seed % 2 == 0) model.picture.shard_size = 20'000;
        for (int change = 0; change < 4; ++change) {
            model.picture.nodes = static_cast<std::size_t>(4 + model.below(5));
            model.picture.recently_moved.clear();
            model.sample(3000, model.uniform());
            model.settle();
            CAPTURE(change, model.picture.nodes);
            REQUIRE(model.open_groups == model.picture.nodes);
            auto const [least, greatest] = model.shares(model.uniform());
            CHECK(least > (change == 0 ? 0.65 : 0.45));
            CHECK(greatest < (change == 0 ? 1.35 : 1.55));
            for (auto const& [shard, bytes] : model.picture.shard_bytes) CHECK(bytes <= model.picture.shard_size);
            // Other samples of the same load move nothing.
            model.picture.recently_moved.clear();
            model.sample(3000, model.uniform());
            model.settle();
            CHECK(model.moved_rows == 0);
        }
    }
}

TEST_CASE("splits go between the keys that transactions use together") {
    planned_cluster model;
    model.picture.nodes = 4;
    auto const within_hundred = [&](std::size_t) {
        std::int64_t const first = model.below(10) * 100;
        return std::vector{row_key(accounts, first + model.below(100)), row_key(accounts, first + model.below(100))};
    };
    model.sample(1000, within_hundred);
    model.settle();
    CHECK(model.shares(within_hundred).first > 0.5);
    int crossing = 0;
    for (int i = 0; i < 1000; ++i) {
        auto const keys = within_hundred(0);
        crossing += model.map().group_of(keys[0]) != model.map().group_of(keys[1]) ? 1 : 0;
    }
    CHECK(crossing < 20);
}

TEST_CASE("a shard that most transactions cross is split only when its group is saturated") {
    planned_cluster model;
    auto const both_ends = [&](std::size_t) {
        return std::vector{row_key(accounts, model.below(100)), row_key(accounts, 900 + model.below(100)),
                           row_key(accounts, 0), row_key(accounts, 999)};
    };
    model.sample(1000, both_ends);
    model.settle();
    CHECK(model.map().shards().size() == 1);
    model.sample(5000, both_ends);
    model.settle();
    CHECK(model.map().shards().size() > 1);
}

TEST_CASE("rising keys are spread by hash, and the older ones keep their order") {
    planned_cluster model;
    auto const appended = [&](std::size_t period) {
        return std::vector{row_key(events, static_cast<std::int64_t>(period + 1) * 10'000 + model.below(12'000))};
    };
    model.sample(1000, appended);
    model.settle();
    auto const later = [&](std::size_t) { return appended(9); };
    CHECK(model.shares(later).first > 0.8);
    CHECK(model.map().groups_in(row_key(events, 0), row_key(events, 40'000)).size() == 1);
}

TEST_CASE("a shard moves once in ten minutes for load") {
    planned_cluster model;
    model.sample(3000, model.uniform());
    model.settle();
    auto const first_sixth = [&](std::size_t) { return std::vector{row_key(accounts, model.below(150))}; };
    model.sample(3000, first_sixth);
    for (group_shard const& shard : model.map().shards()) model.picture.recently_moved.insert(shard.number);
    CHECK(model.settle() == 0);
    model.picture.recently_moved.clear();
    model.settle();
    CHECK(model.shares(first_sixth).second < 1.5);
}

TEST_CASE("a fixed number of groups gets all tables at once, and few rows move when it changes") {
    planned_cluster model;
    auto const stored = [&](std::size_t) {
        return std::vector{model.rows[static_cast<std::size_t>(model.below(3 * account_count))]};
    };
    std::size_t before = 0;
    for (std::size_t const count : {3U, 6U, 7U, 2U, 5U}) {
        CAPTURE(count);
        model.picture.groups_goal = count;
        model.set_groups(count);
        model.settle();
        auto const [least, greatest] = model.shares(stored);
        CHECK(least > 0.75);
        CHECK(greatest < 1.25);
        double const needed =
            1 - static_cast<double>(std::min(before, count)) / static_cast<double>(std::max(before, count));
        CHECK(static_cast<double>(model.moved_rows) < (needed + 0.1) * static_cast<double>(model.rows.size()));
        CHECK(model.map().group_of(row_key(entries, 17)) == model.map().group_of(row_key(accounts, 17)));
        before = count;
    }
    model.picture.groups_goal = 1;
    model.set_groups(0);
    model.settle();
    REQUIRE(model.map().shards().size() == 2);
    CHECK(model.map().groups_in({}, {}) == std::set{root_group});
}

TEST_CASE("size adds groups and splits shards, which merge when they are small again") {
    planned_cluster model;
    model.picture.shard_size = 15'000;
    model.sample(0, model.uniform());
    model.settle();
    CHECK(model.open_groups == 5);  // The tables have 300,000 bytes, and a group gets four full shards.
    CHECK(model.map().shards().size() >= 20);
    for (auto const& [group, record] : model.map().groups())
        CHECK(std::ranges::count(model.map().shards(), group, &group_shard::group) >= 2);
    CHECK(model.map().group_of(row_key(events, 5)) != root_group);
    model.rows.resize(10);
    model.picture.may_merge_groups = true;
    model.picture.recently_moved.clear();
    model.settle();
    CHECK(model.map().shards().size() == 2);
}

TEST_CASE("the rows of a region go to its group") {
    planned_cluster model;
    model.set_groups(3);
    group_map::records_type records = model.map().records();
    group_record regional = model.map().groups().at(3);
    regional.region = "eu";
    records[group_record_key(3)] = codec::pack(regional);
    model.picture.map = std::make_shared<group_map const>(std::move(records));
    model.picture.regions = {
        {row_key(events, 100).substr(schema::id_bytes), row_key(events, 200).substr(schema::id_bytes), "eu"}};
    model.picture.tables.back().is_by_region = true;
    model.settle();
    for (std::int64_t const id : {0, 99, 100, 199, 200, 999})
        CHECK((model.map().group_of(row_key(events, id)) == 3) == (id >= 100 && id < 200));
    model.picture.tables.back().is_by_region = false;
    model.settle();
    CHECK(!model.map().groups_in({}, {}).contains(3));
}
