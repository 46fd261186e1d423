/// @file The short form of the tortures; tests/torture/program is the long one.
#include "subjects.hpp"
#include "tortures.hpp"

#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::torture;

namespace {

void expect_clean(report const& all) {
    for (failure const& f : all.failures)
        UNSCOPED_INFO(f.torture << " of " << f.subject << ", " << f.workload << ", --only " << f.place << ": "
                                << f.what);
    CHECK(all.failures.empty());
}

}  // namespace

TEST_CASE("there are many workloads, and a seed gives the same ones") {
    auto const all = workloads(1);
    REQUIRE(all.size() >= 50);
    for (std::size_t i = 0; i < all.size(); ++i) {
        CHECK(all[i].steps.size() >= 14);
        CHECK(all[i].steps.size() == workloads(1)[i].steps.size());
    }
}

TEST_CASE("a workload on one seed makes the same calls each time") {
    auto const all = workloads(3);
    for (subject const& what : subjects()) {
        auto const digest = [&] {
            workload_run life(what, all[16], workload_run::fresh_world(5));
            life.run();
            life.close();
            return life.world().machine().trace_digest();
        };
        CHECK(digest() == digest());
    }
}

TEST_CASE("the power is cut everywhere, in recovery too: whole acknowledged commits, and nothing else") {
    report all;
    torture_options options;
    options.stride = 151;
    options.subsets = 20;
    options.recovery_every = 24;
    for (workload const& work : tested_workloads()) {
        for (subject const& what : subjects_for(work.name)) all += cut_power(what, work, options);
    }
    expect_clean(all);
    CHECK(all.images >= test::sized(1667U, 5000U));
    CHECK(all.recoveries >= test::sized(334U, 1000U));
}

TEST_CASE("any call fails, once or for ever: clean errors, and nothing acknowledged is lost") {
    report all;
    torture_options options;
    options.stride = 257;
    for (workload const& work : tested_workloads()) {
        for (subject const& what : subjects_for(work.name)) all += fail_calls(what, work, options);
    }
    expect_clean(all);
    CHECK(all.images >= test::sized(334U, 1000U));
}

TEST_CASE("a full disk refuses, and takes writes again when it has room") {
    report all;
    torture_options options;
    options.stride = 37;
    for (workload const& work : tested_workloads()) {
        for (subject const& what : subjects_for(work.name)) all += fill_disk(what, work, options);
    }
    expect_clean(all);
    CHECK(all.images >= test::sized(167U, 500U));
}

TEST_CASE("a flipped bit is noticed or harmless") {
    report all;
    torture_options options;
    options.flips = 25;
    for (workload const& work : tested_workloads()) {
        for (subject const& what : subjects_for(work.name)) all += flip_bits(what, work, options);
    }
    expect_clean(all);
    CHECK(all.detected >= test::sized(334U, 1000U));
}

TEST_CASE("no write of an encrypted database has planted text, through power cuts and rotations") {
    std::string const planted = "planted text";
    for (std::string const name : {"spilling", "encrypted"}) {
        sim::environment world = workload_run::fresh_world(1);
        std::set<std::string> leaking;
        for (std::uint64_t life = 0; life < 6; ++life) {
            sim::machine& machine = world.machine();
            machine.on_change = [&](sim::call const& call) {
                if (call.kind != sim::call_kind::write) return;
                if (machine.contents(call.path).text(call.offset, call.size).find(planted) != std::string::npos)
                    leaking.insert(env::parent(call.path));
            };
            auto const db = find_subject(name)->open(world);
            for (std::size_t i = 0; i < 24; ++i) {
                std::string const key = planted + std::to_string(100 * life + i);
                db->commit({{change::kind::put, key, planted + std::string(i * 997, 'x')},
                            {change::kind::put, key + '+', planted}},
                           {});
                if (i % 7 == 3) db->checkpoint(), db->maintain();
            }
            CHECK(db->get(planted + "0") == planted);
            world = world.power_cut(life);
        }
        // The plain database shows that the WAL, the spill files and all three engines were written.
        CHECK(leaking.size() == (name == "encrypted" ? 0 : 5));
    }
}
