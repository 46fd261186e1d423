// The examples of the guides that have only one: documents.md, change-feeds.md, vectors.md, storage-and-indexes.md,
// statistics.md and transactions.md, with the parts that the pages leave out. They share a program to compile faster.
#include "production.hpp"
#include "show.hpp"

#include <phantomdb/database/collection.hpp>
#include <phantomdb/database/watch.hpp>
#include <phantomdb/search.hpp>

#include <chrono>
#include <cstdio>

namespace pdb = phantomdb;
using namespace pdb::literals;
using namespace std::chrono_literals;

namespace documents {

struct person {
    std::string name;
    int age;
    std::vector<std::string> tags;
};
using people = pdb::collection<"people", person, pdb::path_index<&person::age>, pdb::unique_path_index<&person::name>>;
constexpr auto adults = pdb::from<people> | pdb::where(pdb::path<&person::age> >= "age"_arg);
static_assert(not pdb::scans<adults>);

void run() {
    auto db = pdb::open<pdb::schema_of<people>>("people.phantom");
    db.insert(pdb::with_new_id(person{"Ada", 36, {"math"}}));
    db.insert(pdb::stored<person>{"carl", person{"Carl", 9, {"math"}}});
    for (auto const& [id, who] : db.run<adults>("age"_arg = 18)) std::puts(who->name.c_str());
    show(db.find<people>("carl").value().doc->age);
}

}  // namespace documents

namespace change_feeds {

struct order {
    int id;
    std::string country;
    int amount;
};
using orders = pdb::table<"orders", order, pdb::primary_key<&order::id>>;
constexpr auto takings = pdb::from<orders> | pdb::where(pdb::col<&order::country> == "country"_arg) |
                         pdb::select(pdb::sum(pdb::col<&order::amount>));

void run() {
    auto db = pdb::open<pdb::schema_of<orders>>("orders.phantom");
    pdb::keep_changes<orders>(db, 24h);
    db.insert(order{1, "Norway", 10});
    std::string saved_position = pdb::watch<orders>(db, "oldest").next(5s).value().position;
    db.insert(order{2, "Norway", 5});
    db.update(order{2, "Norway", 7});

    auto feed = pdb::watch<orders>(db, saved_position);
    while (auto change = feed.next()) {
        show(change->kind == pdb::operation::insert ? "insert" : "other", change->after->id, change->after->amount);
        saved_position = change->position;
    }

    auto live = pdb::watch<takings>(db, "country"_arg = "Norway");
    show(live.next(1s).value());
    db.insert(order{3, "Norway", 100});
    show(live.next(5s).value());
}

}  // namespace change_feeds

namespace vectors {

struct note {
    int id;
    int tenant;
    pdb::vector<384> embedding;
};
using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>,
                         pdb::vector_index<"by_meaning", &note::embedding, pdb::cosine, pdb::per<&note::tenant>>>;

constexpr auto similar =
    pdb::from<notes> | pdb::where(pdb::col<&note::tenant> == "t"_arg) | pdb::nearest<&note::embedding>("q"_arg, 10);
static_assert(pdb::must_use_index<similar, "by_meaning">);

pdb::vector<384> direction(float x, float y) { return pdb::vector<384>(std::array<float, 384>{x, y}); }

void run() {
    auto db = pdb::open<pdb::schema_of<notes>>("notes.phantom");
    db.insert(std::vector<note>{{1, 1, direction(1, 0)}, {2, 1, direction(0, 1)}, {3, 2, direction(1, 9)}});
    for (note const& row : db.run<similar>("t"_arg = 1, "q"_arg = direction(1, 9))) show("note", row.id);
}

}  // namespace vectors

namespace storage_and_transactions {

struct play {
    int id;
    int listener;
    pdb::timestamp at;
};
using plays = pdb::table<"plays", play, pdb::primary_key<&play::id>, pdb::engine::lsm,
                         pdb::index<"plays_by_time", &play::at>, pdb::hash_index<"plays_by_listener", &play::listener>,
                         pdb::kept_by<pdb::engine::lsm, pdb::unique_index<"one_play", &play::listener, &play::at>>>;
using store = pdb::schema_of<plays>;

void run() {
    auto db = pdb::open<store>("plays.phantom");
    pdb::timestamp const at(std::chrono::year(2024) / 4 / 2, {8, 40});
    db.insert(play{1, 7, at});
    db.transact([](pdb::database<store>::transaction& tx) {
        auto first = *tx.find<plays>(1);
        first.listener = 8;
        tx.update(first);
    });
    try {
        db.insert(play{2, 8, at});
    } catch (pdb::error const& failure) {
        show(failure.code.view());
    }
}

}  // namespace storage_and_transactions

namespace statistics {

struct order {
    int id, state, customer;
};
using orders = pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::index<"by_state", &order::state>,
                          pdb::index<"by_customer", &order::customer>, pdb::facts_from<production::facts>>;

constexpr auto of_customer = pdb::from<orders> | pdb::where(pdb::col<&order::state> == "state"_arg and
                                                            pdb::col<&order::customer> == "customer"_arg);
static_assert(pdb::must_use_index<of_customer, "by_customer">);

}  // namespace statistics

int main() {
    documents::run();
    change_feeds::run();
    vectors::run();
    storage_and_transactions::run();
}
