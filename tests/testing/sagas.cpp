// Typed sagas on simulated nodes: nothing is lost and nothing is done twice, wherever they are killed; planted mistakes are found.

#include <phantomdb/database/saga.hpp>
#include <phantomdb/testing/world.hpp>

#include "support/catch.hpp"
#include "support/own_seeds.hpp"
#include "testing/travel_agency.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <string>

namespace {

namespace pdb = phantomdb;
using namespace pdb::test::travel;
using namespace std::chrono_literals;
using pdb::test::contains, pdb::test::own_seeds;
using pdb::testing::fault, pdb::testing::for_seeds;

/// Five nodes, 100 ms apart unless they share a region.
pdb::testing::seeds in_three_regions(std::uint64_t count, std::uint64_t first = 1) {
    return {.count = count, .first = first, .regions = {2, 2, 1}, .region_delay = 100ms};
}

std::string complaint(pdb::testing::seeds const& which, std::function<void(world&)> const& scenario) {
    try {
        for_seeds(which, scenario);
    } catch (pdb::testing::failure const& failure) {
        return failure.what();
    }
    return "it passes";
}

std::string kill_in(std::string const& step, std::size_t moment) {
    constexpr char const* moments[pdb::testing::step_moments]{"before", "within", "before the commit of",
                                                              "with the commit sent of", "after a failure of"};
    return std::string("a kill ") + moments[moment] + ' ' + step;
}
std::string fault_number(std::size_t kind) { return "fault number " + std::to_string(kind); }

/// What the runs have to come across, or they prove too little.
sightings everything_unseen() {
    sightings seen;
    for (std::string const step :
         {"flight", "hotel", "payment", "ticket", "flight/undo", "hotel/undo", "payment/undo"}) {
        for (std::size_t moment = 0; moment < pdb::testing::step_moments; ++moment)
            seen[kill_in("trip/" + step, moment)];
    }
    for (std::size_t kind = 0; kind < pdb::testing::fault_kinds; ++kind) seen[fault_number(kind)];
    for (char const* const sight :
         {"a trip that is done", "a trip that is undone: refused", "a trip that is undone: sold out",
          "a trip that is undone: given up", "a trip that is undone: too late", "a trip that is undone: cancelled",
          "a retry of a step", "a retry of an undo", "a repeated start", "a start of unknown outcome that was done",
          "a start of unknown outcome that was not done", "a repeated charge", "a refund of a charge in doubt",
          "a refund of a charge that never came", "a commit while a region is lost"})
        seen[sight];
    return seen;
}

// A saga of one step, for what concerns the world and not the sagas.

std::function<void(transaction&)> during_step;
void sign(transaction& tx, booking&, pdb::saga_call const& call) {
    if (during_step) during_step(tx);
    tx.insert(trail{std::string(call.key), "signed"});
}
using signing = pdb::saga<"signing", booking, pdb::last_step<"sign", sign>>;

struct plain_step : own_seeds {
    plain_step() { during_step = {}; }
};

}  // namespace

// This one heeds PHANTOMDB_SEEDS and PHANTOMDB_SEED: it is the long run, and its replay.
TEST_CASE("sagas: trips in three regions are booked or undone exactly once, wherever they are killed") {
    sightings seen = everything_unseen();
    auto const is_unseen = [](auto const& sight) { return sight.second == 0; };
    // Any change of the nodes makes other runs of the seeds, so it takes as many as it needs.
    for (std::uint64_t first = 1; first <= 400 && std::ranges::any_of(seen, is_unseen);) {
        auto const report =
            for_seeds(in_three_regions(20, first), [&](world& w) { travel_agency::play(w, mistake::none, seen); });
        if (std::getenv("PHANTOMDB_SEED")) return;
        first += report.runs;
        for (auto const& [step, kills] : report.kills_in_steps) {
            for (std::size_t moment = 0; moment < kills.size(); ++moment) seen[kill_in(step, moment)] += kills[moment];
        }
        for (std::size_t kind = 0; kind < report.faults.size(); ++kind) seen[fault_number(kind)] += report.faults[kind];
        seen["a commit while a region is lost"] += report.commits_without_a_region;
    }
    for (auto const& [sight, count] : seen) {
        INFO(sight);
        CHECK(count > 0);
    }
}

TEST_CASE_METHOD(own_seeds, "sagas: planted mistakes are found") {
    auto const with = [](mistake planted) {
        sightings seen;
        return complaint(in_three_regions(40), [&](world& w) { travel_agency::play(w, planted, seen); });
    };
    CHECK_THAT(with(mistake::commits_apart_from_its_record), contains("has a trail that its record lacks"));
    CHECK_THAT(with(mistake::leaves_a_step_in_doubt), contains("has paid for nothing"));
    CHECK_THAT(with(mistake::makes_a_token_for_each_attempt), contains("has used several tokens"));
    CHECK_THAT(with(mistake::starts_without_a_key), contains("has an impossible trail"));
}

TEST_CASE_METHOD(own_seeds, "sagas: a seed is a run") {
    auto const digest_of = [](std::uint64_t seed) {
        sightings seen;
        return for_seeds(in_three_regions(1, seed), [&](world& w) { travel_agency::play(w, mistake::none, seen); })
            .digest;
    };
    std::uint64_t const first = digest_of(1);
    CHECK(digest_of(2) != first);
    CHECK(digest_of(1) == first);
}

TEST_CASE_METHOD(plain_step, "sagas: a commit takes a round trip to another region") {
    for_seeds(in_three_regions(1), [](world& w) {
        auto tx = w.db().begin();
        tx.insert(order{1, ""});
        auto const before = w.now();
        tx.commit();
        CHECK(w.now() - before >= 200ms);
    });
    CHECK_THROWS_WITH(for_seeds({.regions = {2, 0}}, [](world&) {}), contains("each region a node"));
}

TEST_CASE_METHOD(plain_step, "sagas: a clock that goes back holds up no saga") {
    for_seeds({.count = 20, .time_limit = 150s}, [](world& w) {
        w.only(fault::wrong_clock, fault::leader_change);
        auto const signings = pdb::run_saga<signing>(w.db(), {.workers = 1});
        for (int i = 0; i < 10; ++i) w.client([&](auto&) { signings.start({}); });
        w.run();
    });
}

TEST_CASE_METHOD(plain_step, "sagas: the scenario and clients may have runners, which take over from each other") {
    for_seeds(5, [](world& w) {
        auto const starter = pdb::run_saga<signing>(w.db(), {.workers = 0});
        starter.start({}, {.key = "early"});
        REQUIRE(!starter.wait("early", 300ms)->is_over());
        w.client([&](auto& db) {
            auto const brief = pdb::run_saga<signing>(db);
            w.sleep(std::chrono::milliseconds(w.random(30)));
        });
        w.run();
        REQUIRE(pdb::run_saga<signing>(w.db()).wait("early")->status == pdb::saga_status::done);
        REQUIRE(w.db().find<trails>("early"));
    });
}

TEST_CASE_METHOD(plain_step, "sagas: one that never ends fails the run, and is named") {
    during_step = [](transaction&) { throw std::runtime_error("no ink"); };
    auto const with = [](std::function<void(world&, pdb::saga_runner<signing, tables> const&)> rest) {
        return complaint({.count = 1, .time_limit = 2s}, [&](world& w) {
            w.only();
            auto const signings = pdb::run_saga<signing>(w.db());
            signings.start({}, {.key = "k"});
            rest(w, signings);
        });
    };
    auto const runs = [](world& w, auto&) { w.run(); };
    CHECK_THAT(with(runs), contains("saga \"signing\" with key \"k\" is running step \"sign\", which fails: no ink"));
    CHECK_THAT(with([](world&, auto& signings) { signings.wait("k"); }), contains("the scenario still waits"));
    CHECK_THAT(with([](world& w, auto& signings) { w.client([&](auto&) { signings.wait("k"); }), w.run(); }),
               contains("client 1 has not ended"));
    CHECK_THAT(with([](world& w, auto& signings) { w.always([&](auto&) { signings.wait("k"); }), w.run(); }),
               contains("an invariant cannot wait"));
    during_step = [](transaction& tx) {
        for (;;) tx.find<trails>("k");
    };
    CHECK_THAT(with(runs), contains("is running step \"sign\""));
}
