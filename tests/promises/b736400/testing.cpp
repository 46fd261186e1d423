// The examples of docs/testing.md, with the parts that the page leaves out. `phantomsql --facts` wrote production.hpp.
#include "production.hpp"

#include <phantomdb/database/saga.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/testing/fixture.hpp>
#include <phantomdb/testing/production_plans.hpp>
#include <phantomdb/testing/world.hpp>

#include <chrono>
#include <iostream>

namespace pdb = phantomdb;
using namespace pdb::literals;
using namespace std::chrono_literals;

struct account {
    int id, money;
};
struct receipt {
    int order;
};
using accounts = pdb::table<"accounts", account, pdb::primary_key<&account::id>>;
using receipts = pdb::table<"receipts", receipt, pdb::primary_key<&receipt::order>>;
using bank = pdb::schema_of<accounts, receipts>;

void pay(pdb::database<bank>& db, int order) {
    for (;;) {
        try {
            return db.transact([&](pdb::database<bank>::transaction& tx) {
                if (tx.find<receipts>(order)) return;
                tx.insert(receipt{order});
                tx.update(account{1, tx.find<accounts>(1)->money - 10});
                tx.update(account{2, tx.find<accounts>(2)->money + 10});
            });
        } catch (pdb::error const& failure) {
            std::string_view const code = failure.code.view();
            if (code != "08007" && code != "25006" && code != "57P03") throw;
        }
    }
}

struct hotel {
    std::string name;
    int rooms;
};
using hotels = pdb::table<"hotels", hotel, pdb::primary_key<&hotel::name>>;
using agency = pdb::schema_of<hotels>;
struct booking {
    std::string hotel;
};

void take_room(pdb::database<agency>::transaction& tx, booking& trip) {
    hotel place = tx.find<hotels>(trip.hotel).value();
    if (place.rooms == 0) throw pdb::saga_refusal("no room");
    --place.rooms;
    tx.update(place);
}
using trip = pdb::saga<"trip", booking, pdb::last_step<"hotel", take_room>>;

struct artist {
    int id;
    std::string name;
};
struct album {
    int id;
    std::string title;
    int artist_id;
    int year;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
using albums =
    pdb::table<"albums", album, pdb::primary_key<&album::id>, pdb::foreign_key<&album::artist_id, &artist::id>>;
using store = pdb::schema_of<artists, albums>;

struct order {
    int id, state, customer;
};
using orders = pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::index<"by_customer", &order::customer>>;
constexpr auto open_orders = pdb::from<orders> | pdb::where(pdb::col<&order::state> == 0);
constexpr auto orders_of_customer = pdb::from<orders> | pdb::where(pdb::col<&order::customer> == "customer"_arg);
static_assert(pdb::testing::must_scan_at_most<open_orders, production::facts, 10'000>);
static_assert(pdb::testing::must_suit<orders_of_customer, production::facts>);

int main() {
    auto const scenario = [](pdb::testing::world<bank>& world) {
        world.db().insert(account{1, 100});
        world.db().insert(account{2, 0});
        for (int order : {1, 2}) world.client([=](auto& db) { pay(db, order); });
        world.always("no money is made or lost",
                     [](auto& tx) { return tx.find(accounts(), 1)->money + tx.find(accounts(), 2)->money == 100; });
        world.at_end("each order is paid once", [](auto& tx) { return tx.find(accounts(), 2)->money == 20; });
    };
    std::cout << pdb::testing::for_seeds(3, scenario).runs << " runs of the bank\n";
    try {
        pdb::testing::for_seeds({.count = 1, .has_failed = [] { return true; }}, scenario);
    } catch (pdb::testing::failure const&) {
        std::cout << "a failure of the test framework ends the runs\n";
    }

    auto report = pdb::testing::for_seeds({.count = 1, .regions = {2, 2, 1}}, [](pdb::testing::world<agency>& world) {
        world.db().insert(hotel{"Fjord", 1});
        auto const trips = pdb::run_saga<trip>(world.db(), {.first_pause = 20ms});
        for (char const* key : {"Ada", "Bo"})
            world.client([&, key](auto&) { trips.start(booking{"Fjord"}, {.key = key}); });
        world.always("no room is sold twice", [](auto& tx) { return tx.find(hotels(), "Fjord")->rooms >= 0; });
        world.run();
    });
    std::cout << report.runs << " run of the agency\n";

    auto db = pdb::in_memory<store>();
    pdb::testing::fixture rows(db, 7);
    rows.add<artists>(10);
    std::vector<album> old = rows.add<albums>(30, [](album& one) { one.year = 1969; });
    rows.fill(100);
    std::cout << old.size() << " albums of " << old.back().year << ", " << db.run<pdb::from<albums>>().size()
              << " in all\n";
}
