/// A saga: two flights, a hotel and a payment are all booked, or all given back. travel.sql has the same in SQL.
#include <phantomdb/database/saga.hpp>
#include <phantomdb/phantomdb.hpp>

#include <chrono>
#include <cstdio>
#include <map>
#include <mutex>
#include <stdexcept>

namespace pdb = phantomdb;
using namespace std::chrono_literals;

struct flight {
    std::string number;
    int seats, price;
};
struct hotel {
    std::string name;
    int rooms, price;
};
struct ticket {
    std::string trip, traveller;
    int paid;
};
using flights = pdb::table<"flights", flight, pdb::primary_key<&flight::number>>;
using hotels = pdb::table<"hotels", hotel, pdb::primary_key<&hotel::name>>;
using tickets = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::trip>>;
using agency = pdb::schema_of<flights, hotels, tickets>;
using transaction = pdb::database<agency>::transaction;

/// Stands for a service on the network. It knows a repeated call by its token, and its first answer to each gets lost.
class card_service {
public:
    void charge(std::string_view token, int amount) {
        if (amount > 1000) throw pdb::saga_refusal("the card's limit is 1000");
        std::lock_guard const hold(mutex_);
        if (charges_.emplace(token, amount).second) throw std::runtime_error("no answer from the card service");
    }
    void refund(std::string_view token) {
        std::lock_guard const hold(mutex_);
        charges_[std::string(token)] = 0;  // also where the charge never came, or comes late
    }
    int total() {
        std::lock_guard const hold(mutex_);
        int sum = 0;
        for (auto const& [token, amount] : charges_) sum += amount;
        return sum;
    }

private:
    std::mutex mutex_;
    std::map<std::string, int> charges_;
} cards;

/// The state of one saga. It is stored with each step.
struct booking {
    std::string traveller, out, back, hotel;
    int price = 0;
};

void take_seats(transaction& tx, booking& trip) {
    for (std::string const& number : {trip.out, trip.back}) {
        auto leg = tx.find<flights>(number);
        if (!leg || leg->seats == 0) throw pdb::saga_refusal("no seat on " + number);
        --leg->seats;
        tx.update(*leg);
        trip.price += leg->price;
    }
}
void free_seats(transaction& tx, booking& trip) {
    for (std::string const& number : {trip.out, trip.back}) {
        auto leg = tx.find<flights>(number).value();
        ++leg.seats;
        tx.update(leg);
    }
}

void take_room(transaction& tx, booking& trip) {
    auto place = tx.find<hotels>(trip.hotel);
    if (!place || place->rooms == 0) throw pdb::saga_refusal("no room at " + trip.hotel);
    --place->rooms;
    tx.update(*place);
    trip.price += place->price;
}
void free_room(transaction& tx, booking& trip) {
    auto place = tx.find<hotels>(trip.hotel).value();
    ++place.rooms;
    tx.update(place);
}

void charge(transaction&, booking& trip, pdb::saga_call const& call) { cards.charge(call.token, trip.price); }
void refund(transaction&, booking&, pdb::saga_call const& call) { cards.refund(call.token); }

void issue_ticket(transaction& tx, booking& trip, pdb::saga_call const& call) {
    tx.insert(ticket{std::string(call.key), trip.traveller, trip.price});
}

using trip = pdb::saga<"trip", booking,                                     //
                       pdb::step<"flights", take_seats, free_seats>,        //
                       pdb::step<"hotel", take_room, free_room>,            //
                       pdb::outside<pdb::step<"payment", charge, refund>>,  //
                       pdb::last_step<"ticket", issue_ticket>>;

int main() {
    auto db = pdb::open<agency>("travel.phantom");
    db.insert(std::vector<flight>{{"PH1", 5, 200}, {"PH2", 5, 180}});
    db.insert(std::vector<hotel>{{"Fjord", 1, 300}, {"Palace", 3, 900}});

    auto const trips = pdb::run_saga<trip>(db, {.first_pause = 10ms, .within = 1h});  // goes on with what a crash left
    auto const book = [&](std::string const& order, booking wish) {
        trips.start(std::move(wish), {.key = order});
        auto const end = trips.wait(order).value();
        if (end.status == pdb::saga_status::done) std::printf("%s: booked for %d\n", order.c_str(), end.state.price);
        else std::printf("%s: undone, %s\n", order.c_str(), end.reason.c_str());
    };
    book("order 1", {"Ada", "PH1", "PH2", "Fjord"});
    book("order 1", {"Ada", "PH1", "PH2", "Fjord"});  // a second click
    book("order 2", {"Bo", "PH1", "PH2", "Fjord"});
    book("order 3", {"Cy", "PH1", "PH2", "Palace"});

    std::printf("seats on PH1: %d, rooms at the Palace: %d, charged: %d\n", db.find<flights>("PH1")->seats,
                db.find<hotels>("Palace")->rooms, cards.total());
}
