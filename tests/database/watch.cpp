#include <phantomdb/database/watch.hpp>
#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <chrono>
#include <map>
#include <thread>
#include <vector>

namespace pdb = phantomdb;
using namespace pdb::literals;
using namespace std::chrono_literals;

namespace {

struct parcel {
    int id;
    int weight;
};
using parcels = pdb::table<"parcels", parcel, pdb::primary_key<&parcel::id>>;
using depot = pdb::schema_of<parcels>;

struct labelled_parcel {
    std::optional<std::string> label;
    int weight;
    int id;
};
using labelled_parcels = pdb::table<"parcels", labelled_parcel, pdb::primary_key<&labelled_parcel::id>>;

constexpr auto heavy =
    pdb::from<parcels> | pdb::where(pdb::col<&parcel::weight> >= "least"_arg) | pdb::select(pdb::col<&parcel::id>);

template <class Call>
std::string refusal_of(Call const& call) {
    try {
        call();
    } catch (pdb::error const& refused) {
        return std::string(refused.code.view());
    }
    return "none";
}

}  // namespace

TEST_CASE("a watch gives what was committed, and goes on in a later program with other members", "[phantomdb]") {
    pdb::test::temporary_folder const folder;
    std::string const place = (folder.path() / "data").string();
    std::string position;
    {
        auto db = pdb::open<depot>(place);
        CHECK(refusal_of([&] { pdb::watch<parcels>(db); }) == "55000");
        CHECK(refusal_of([&] { pdb::keep_changes<parcels>(db, -1s); }) == "22023");
        db.insert(parcel{0, 0});
        pdb::keep_changes<parcels>(db, 1h);
        CHECK(refusal_of([&] { pdb::watch<parcels>(db, "soon"); }) == "22023");
        auto feed = pdb::watch<parcels>(db);
        CHECK(!feed.next(1ms));
        db.begin().insert(parcel{7, 7});
        db.transact([](auto& tx) {
            tx.insert(parcel{1, 10});
            tx.update(parcel{1, 20});
        });
        db.erase<parcels>(1);
        auto const first = feed.next().value();
        CHECK((first.kind == pdb::operation::insert && !first.before && first.after->weight == 10));
        CHECK(std::chrono::abs(std::chrono::system_clock::now() - first.committed_at) < 1h);
        position = feed.position();
        CHECK(position == first.position);
    }
    auto db = pdb::open<pdb::schema_of<labelled_parcels>>(place);
    auto feed = pdb::watch<labelled_parcels>(db, position);
    auto const updated = feed.next().value(), erased = feed.next().value();
    CHECK((updated.kind == pdb::operation::update && updated.before->weight == 10 && updated.after->weight == 20));
    CHECK((erased.kind == pdb::operation::erase && erased.before->id == 1 && !erased.before->label && !erased.after));
    CHECK(updated.committed_at < erased.committed_at);
    CHECK(!feed.next());
    CHECK(pdb::watch<labelled_parcels>(db, "oldest").next().value().position == position);

    pdb::keep_changes<labelled_parcels>(db, 0s);
    CHECK(refusal_of([&] { feed.next(1h); }) == "55000");
    pdb::keep_changes<labelled_parcels>(db, 1h);
    CHECK(refusal_of([&] { feed.next(1h); }) == "72000");
}

TEST_CASE("a watch misses nothing of writers that run beside it", "[phantomdb]") {
    auto db = pdb::test::empty_database<depot>();
    pdb::keep_changes<parcels>(db, 1h);
    auto feed = pdb::watch<parcels>(db);
    constexpr int writers = 3, rounds = 400;
    std::vector<std::thread> threads;
    for (int id = 0; id < writers; ++id) {
        threads.emplace_back([&db, id] {
            for (int round = 1; round <= rounds; ++round) db.save(parcel{id, round});
        });
    }
    std::map<int, int> weights;
    int in_order = 0;
    for (int count = 0; count < writers * rounds; ++count) {
        auto const change = feed.next(1min);
        if (!change) break;
        in_order += change->after->weight == ++weights[change->after->id];
    }
    for (auto& thread : threads) thread.join();
    CHECK(in_order == writers * rounds);
    CHECK(!feed.next());
}

TEST_CASE("a watched query runs again when its table has changed", "[phantomdb]") {
    auto db = pdb::test::empty_database<depot>();
    pdb::keep_changes<parcels>(db, 1h);
    db.insert(parcel{1, 10});
    auto live = pdb::watch<heavy>(db, "least"_arg = 10);
    CHECK(live.next().value().size() == 1);
    CHECK(!live.next(1ms));
    db.insert(parcel{2, 30});
    db.insert(parcel{3, 5});
    CHECK(live.next().value().size() == 2);
    CHECK(!live.next());
}
