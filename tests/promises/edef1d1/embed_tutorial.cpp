// The program of docs/start/embed.md.
#include <phantomdb/phantomdb.hpp>

#include <iostream>
#include <string>

namespace pdb = phantomdb;
using namespace pdb::literals;

// The schema
struct book {
    int id;
    std::string title;
    std::string author;
    int stock;
};
struct sale {
    int id = 0;
    int book_id;
    int copies;
};

using books = pdb::table<"books", book, pdb::primary_key<&book::id>, pdb::index<"books_by_author", &book::author>>;
using sales = pdb::table<"sales", sale, pdb::primary_key<&sale::id>, pdb::generated<&sale::id>,
                         pdb::foreign_key<&sale::book_id, &book::id>>;
using shop = pdb::schema_of<books, sales>;

// A query
constexpr auto books_by = pdb::from<books> | pdb::where(pdb::col<&book::author> == "author"_arg) |
                          pdb::select(pdb::col<&book::title>, pdb::col<&book::stock>) |
                          pdb::order_by(pdb::col<&book::title>);
static_assert(not pdb::scans<books_by>);

// A transaction
bool sell(pdb::database<shop>& db, int book_id, int copies) {
    return db.transact([&](pdb::database<shop>::transaction& tx) {
        auto item = tx.find<books>(book_id);
        if (!item || item->stock < copies) return false;
        item->stock -= copies;
        tx.update(*item);
        tx.insert(sale{.book_id = book_id, .copies = copies});
        return true;
    });
}

int main() {
    auto db = pdb::open<shop>("shop.phantom");

    if (!db.find<books>(1)) {  // the first run
        db.insert(std::vector<book>{
            {1, "Emma", "Austen", 3}, {2, "Persuasion", "Austen", 5}, {3, "Middlemarch", "Eliot", 2}});
    }

    std::cout << (sell(db, 1, 2) ? "Sold 2 copies of Emma\n" : "Not enough copies of Emma\n");

    for (auto const& [title, stock] : db.run<books_by>("author"_arg = "Austen")) {
        std::cout << title << ": " << stock << " in stock\n";
    }
}
