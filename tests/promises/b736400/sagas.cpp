// The example of docs/sagas.md, with the parts that the page leaves out.
#include <phantomdb/database/saga.hpp>
#include <phantomdb/phantomdb.hpp>

#include <atomic>
#include <chrono>
#include <iostream>

namespace pdb = phantomdb;
using namespace std::chrono_literals;

struct hotel {
    std::string name;
    int rooms;
};
struct ticket {
    std::string trip;
    int paid;
};
using hotels = pdb::table<"hotels", hotel, pdb::primary_key<&hotel::name>>;
using tickets = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::trip>>;
using agency = pdb::schema_of<hotels, tickets>;
using transaction = pdb::database<agency>::transaction;

struct booking {
    std::string hotel;
    int price = 0;
};

struct card_service {
    void charge(std::string_view, int amount) {
        if (amount > 1000) throw pdb::saga_refusal("over the limit");
        total += amount;
    }
    std::atomic<int> total{0};
} cards;

void take_room(transaction& tx, booking& trip) {
    hotel place = tx.find<hotels>(trip.hotel).value();
    if (place.rooms == 0) throw pdb::saga_refusal("no room");
    --place.rooms;
    tx.update(place);
}
void free_room(transaction& tx, booking& trip) {
    hotel place = tx.find<hotels>(trip.hotel).value();
    ++place.rooms;
    tx.update(place);
}
void charge(transaction&, booking& trip, pdb::saga_call const& call) { cards.charge(call.token, trip.price); }
void refund(transaction&, booking&, pdb::saga_call const&) {}
void issue_ticket(transaction& tx, booking& trip, pdb::saga_call const& call) {
    tx.insert(ticket{std::string(call.key), trip.price});
}

using trip = pdb::saga<"trip", booking, pdb::step<"hotel", take_room, free_room>,
                       pdb::outside<pdb::step<"payment", charge, refund>>, pdb::last_step<"ticket", issue_ticket>>;

int main() {
    auto db = pdb::open<agency>("agency.phantom");
    db.insert(hotel{"Fjord", 1});

    auto trips = pdb::run_saga<trip>(db, {.within = 1h});
    auto const show_end = [&](char const* key) {
        auto end = trips.wait(key);
        std::cout << key << (end.value().status == pdb::saga_status::done ? " done" : " undone") << ", price "
                  << end->state.price << ", reason '" << end->reason << "'\n";
    };
    trips.start(booking{"Fjord", 2000}, {.key = "order 16"});
    show_end("order 16");
    trips.start(booking{"Fjord", 300}, {.key = "order 17"});
    show_end("order 17");
    db.transact([&](transaction& tx) { trips.start(tx, booking{"Fjord", 300}, {.key = "order 18"}); });
    show_end("order 18");
    std::cout << "charged " << cards.total << ", paid " << db.find<tickets>("order 17").value().paid << "\n";
}
