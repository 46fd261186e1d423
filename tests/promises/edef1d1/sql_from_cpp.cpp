// The examples of docs/guides/sql-from-cpp.md, in the order of the page.
#include <phantomdb/sql.hpp>

#include <iostream>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct artist {
    int id;
    std::string name;
    std::optional<std::string> country;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
using store = pdb::schema_of<artists>;

std::optional<std::string> home = "Norway";  // from a form, say
bool early_ones = true;
struct placing {
    std::string name;
    std::int64_t place;
};

int main() {
    auto data = pdb::instance::open("store.phantom");  // copies share it, the last one closes it
    pdb::connection sql(data);                         // one client: its transaction, its settings
    pdb::database<store> db(data);                     // typed, over the same data

    sql.query("insert into artists values ($1, $2, $3), (2, 'Lio', null)", 1, "Nadia Holm", "Norway");
    for (auto row : sql.query("select id, name, country from artists order by id"))
        std::cout << row["id"].as<int>() << " " << row[1].text() << " "
                  << row[2].as<std::optional<std::string>>().value_or("-") << "\n";

    for (artist const& one : sql.query(pdb::into<artist>, "select * from artists where country = $1", "Norway"))
        std::cout << one.name << "\n";
    std::cout << sql.query("update artists set country = 'Belgium' where country is null").changed() << "\n";

    sql.each("select n from generate_series(1, 1000000000) n",
             [](pdb::sql_row const& row) { return row[0].as<int>() < 3; });

    auto some_artists = pdb::from<artists> | pdb::where_opt(pdb::col<&artist::country>, home) |
                        pdb::where_if(early_ones, pdb::col<&artist::id> < "before"_arg);
    for (artist const& one : db.run(some_artists, "before"_arg = 100)) std::cout << one.name << "\n";

    auto placings =
        pdb::from<artists> |
        pdb::select(pdb::col<&artist::name>,
                    pdb::as<"place">(pdb::over(pdb::row_number(), pdb::order_by(pdb::col<&artist::name>)))) |
        pdb::order_by(pdb::desc<"place">);
    for (placing const& one : db.run(placings, pdb::into<placing>)) std::cout << one.place << " " << one.name << "\n";

    try {
        sql.query("insert into artists values (1, 'again')");
    } catch (pdb::error const& wrong) {
        std::cout << wrong.code.view() << " " << wrong.message << "\n";
    }

    db.transact([](pdb::database<store>::transaction& tx) {
        tx.insert(artist{3, "Oumou", "Mali"});
        pdb::connection(tx).query("update artists set name = upper(name) where id = $1", 3);
    });
    std::cout << db.find<artists>(3)->name << "\n";

    sql.transact([&] {
        sql.query("delete from artists where id = 3");
        sql.query("update artists set country = null where id = 2");
    });

    auto psql = pdb::serve(data);  // or {.addresses = {"127.0.0.1:5433"}}
    std::cout << (psql.port() > 0) << "\n";

    pdb::backup(data, "store.backup");  // everything else goes on meanwhile
    pdb::restore("store.backup", "second.phantom");
    std::cout << pdb::check(data).size() << " problems\n";
}
