#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <set>
#include <thread>

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

struct ticket {
    int id;
    std::string title;
};
using numbered = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::id>, pdb::generated<&ticket::id>>;
using plain = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::id>>;
struct line {
    std::int64_t number = 0;
    int ticket_id = 0;
};
using lines = pdb::table<"lines", line, pdb::generated<&line::number>, pdb::foreign_key<&line::ticket_id, &ticket::id>>;

struct stock_item {
    int id;
    std::string name;
    int count;
    std::optional<std::string> shelf;
};
using stock_items = pdb::table<"stock", stock_item, pdb::primary_key<&stock_item::id>>;

}  // namespace

TEST_CASE("an inserted object gets the next number, and insert gives it back") {
    auto db = pdb::test::empty_database<pdb::schema_of<numbered, lines>>();
    int const first = db.insert(ticket{.id = 0, .title = "Roof"});
    CHECK(first == 1);
    CHECK(db.find<numbered>(first)->title == "Roof");
    std::vector<int> const more = db.insert(std::vector<ticket>{{0, "a"}, {70, "b"}, {0, "c"}});
    CHECK(more == std::vector{2, 70, 3});
    CHECK(db.insert(line{.ticket_id = 70}) == 1);
    CHECK(db.save(ticket{0, "saved"}) == 4);
    CHECK(db.save(ticket{70, "changed"}) == 70);
    CHECK(db.find<numbered>(70)->title == "changed");

    // Numbers are not taken back, and those that were given by hand are in the way when their turn comes.
    auto tx = db.begin();
    CHECK(tx.insert(ticket{0, "lost"}) == 5);
    tx.rollback();
    CHECK(db.insert(ticket{7, "early"}) == 7);
    CHECK(db.insert(ticket{0, "x"}) == 6);
    CHECK_THROWS_AS(db.insert(ticket{0, "y"}), pdb::error);
    CHECK(db.insert(ticket{0, "z"}) == 8);
}

TEST_CASE("save of some members inserts all, and changes only those") {
    auto db = pdb::test::empty_database<pdb::schema_of<numbered, stock_items>>();
    db.save<&stock_item::count>(stock_item{1, "nail", 5, "top"});
    CHECK(db.find<stock_items>(1)->shelf.has_value());
    db.save<&stock_item::shelf, &stock_item::count>(stock_item{1, "screw", 8, {}});
    stock_item const kept = *db.find<stock_items>(1);
    CHECK(kept.name == "nail");
    CHECK(kept.count == 8);
    CHECK(!kept.shelf.has_value());

    CHECK(db.save<&ticket::title>(ticket{0, "new"}) == 1);
    CHECK(db.save<&ticket::title>(ticket{1, "changed"}) == 1);
    CHECK(db.find<numbered>(1)->title == "changed");
}

TEST_CASE("numbers are unique over threads and go on after reopening") {
    pdb::test::temporary_folder const folder;
    std::string const place = (folder.path() / "numbers").string();
    std::set<int> all;
    {
        auto db = pdb::open<pdb::schema_of<numbered>>(place);
        std::vector<int> of[2];
        auto fill = [&](std::vector<int>& into) {
            for (int i = 0; i < 50; ++i) into.push_back(db.insert(ticket{0, "t"}));
        };
        std::thread other([&] { fill(of[1]); });
        fill(of[0]);
        other.join();
        for (auto const& some : of) all.insert(some.begin(), some.end());
        CHECK(all.size() == 100);
    }
    auto db = pdb::open<pdb::schema_of<numbered>>(place);
    CHECK(db.insert(ticket{0, "later"}) > *all.rbegin());
}

TEST_CASE("a table that is there goes on behind its largest number") {
    pdb::test::temporary_folder const folder;
    std::string const place = (folder.path() / "older").string();
    {
        auto db = pdb::open<pdb::schema_of<plain>>(place);
        db.insert(std::vector<ticket>{{3, "a"}, {41, "b"}});
    }
    auto db = pdb::open<pdb::schema_of<numbered>>(place);
    CHECK(db.insert(ticket{0, "c"}) == 42);
}

TEST_CASE("tables are values where that reads better") {
    auto db = pdb::test::empty_database<pdb::schema_of<numbered>>();
    db.transact([](auto& tx) {
        int const id = tx.insert(numbered(), ticket{0, "a"});
        auto found = *tx.find(numbered(), id);
        found.title = "b";
        CHECK(tx.update(numbered(), found));
        CHECK(tx.find(numbered(), id)->title == "b");
        CHECK(tx.erase(numbered(), id));
        CHECK_FALSE(tx.find(numbered(), id));
    });
}
