/// @file Subscriptions between simulated clusters: scenario.hpp has one run.
///
/// PHANTOMDB_SUBSCRIPTION_SEEDS=5000 makes a long run, from PHANTOMDB_SUBSCRIPTION_START on. A run of one seed tells what happens in it.
#include "scenario.hpp"

#include <support/catch.hpp>

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

namespace {

using namespace phantomdb::test::subscriptions;

std::uint64_t number_from(char const* variable, std::uint64_t usual) {
    char const* const text = std::getenv(variable);
    return text != nullptr ? std::stoull(text) : usual;
}

/// Whether one of a few runs with the bug breaks that promise.
bool breaks(planted_bug bug, promise which) {
    for (std::uint64_t seed = 2; seed < 60; seed += 4) {  // these have two regions, and are the quickest
        if (simulate(seed, bug).broken.contains(which)) return true;
    }
    return false;
}

}  // namespace

TEST_CASE("regions that write the same rows end equal, with nothing lost and nothing done twice") {
    constexpr std::uint64_t most_further_seeds = 100;
    std::uint64_t const start = number_from("PHANTOMDB_SUBSCRIPTION_START", 0);
    std::uint64_t const seeds = number_from("PHANTOMDB_SUBSCRIPTION_SEEDS", 10);
    bool const tells = seeds == 1;
    run_report all;
    auto const lacks_events = [&] { return !tells && std::ranges::count(all.events, 0u) > 0; };
    for (std::uint64_t i = 0; i < seeds || (lacks_events() && i < seeds + most_further_seeds); ++i) {
        run_report const report = simulate(start + i, planted_bug::none, tells);
        for (auto const& [which, finding] : report.broken)
            FAIL_CHECK("PHANTOMDB_SUBSCRIPTION_START=" << start + i << " PHANTOMDB_SUBSCRIPTION_SEEDS=1: " << finding);
        for (std::size_t e = 0; e < all.events.size(); ++e) all.events[e] += report.events[e];
    }
    for (std::size_t e = 0; e < all.events.size() && !tells; ++e) {
        std::printf("%8s  %s\n", std::to_string(all.events[e]).c_str(), std::string(event_texts[e]).c_str());
        CAPTURE(event_texts[e]);
        CHECK(all.events[e] > 0);
    }
}

TEST_CASE("the same seed gives the same run") {
    run_report const first = simulate(4), other = simulate(6), again = simulate(4);
    CHECK(again.digest == first.digest);
    CHECK(again.events == first.events);
    CHECK(other.digest != first.digest);
}

TEST_CASE("a publisher that is behind a table's position sends no piece of its copy") {
    scheduler time(0, false);
    region place(time, 0);
    std::vector<std::size_t> sent;
    time.spawn([&] {
        client sql(place.leader(true));
        sql("create table a (id int primary key); create table b (id int primary key); insert into b values (1);"
            "create publication p for all tables");
        change_request request{1, 0, {"p"}, {}};
        auto const ask = [&] {
            return phantomdb::codec::unpack<change_reply>(send_changes(sql, phantomdb::codec::pack(request)));
        };
        change_reply const first = ask();  // the copy of a
        request.publisher = first.origin;
        request.progress = first.progress;
        sent.push_back(ask().changes.size());
        ++request.progress.back().position.time;
        sent.push_back(ask().changes.size());
    });
    while (sent.size() < 2 && time.report.broken.empty()) place.step(), time.step();
    CHECK(sent == std::vector<std::size_t>{1, 0});
}

TEST_CASE("each judge finds a planted bug") {
    CHECK(breaks(planted_bug::ages_deletes, promise::equality));
    CHECK(breaks(planted_bug::drops_changes, promise::durability));
    CHECK(breaks(planted_bug::commits_parts_of_transactions, promise::wholeness));
    CHECK(breaks(planted_bug::renames_shares, promise::amounts));
    CHECK(breaks(planted_bug::ages_deletes, promise::newest));
    CHECK(breaks(planted_bug::repeats_under_other_versions, promise::rejections));
    CHECK(breaks(planted_bug::renews_versions, promise::silence));
    CHECK(breaks(planted_bug::has_no_union, promise::unions));
    CHECK(breaks(planted_bug::hides_the_restore, promise::amounts));
}
