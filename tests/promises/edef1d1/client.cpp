// The examples of docs/guides/client.md, with the parts that the page leaves out. The server runs in the same process.
#include <phantomdb/client.hpp>
#include <phantomdb/sql.hpp>

#include <chrono>
#include <iostream>

namespace pdb = phantomdb;
using namespace pdb::literals;
using namespace std::chrono_literals;

struct artist {
    int id;
    std::string name;
};
struct album {
    int id;
    std::string title;
    int artist_id;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
using albums =
    pdb::table<"albums", album, pdb::primary_key<&album::id>, pdb::foreign_key<&album::artist_id, &artist::id>>;
using store = pdb::schema_of<artists, albums>;

constexpr auto albums_of = pdb::from<albums> | pdb::where(pdb::col<&album::artist_id> == "artist"_arg) |
                           pdb::select(pdb::col<&album::id>, pdb::col<&album::title>);

int main() {
    auto data = pdb::instance::open("server.phantom");
    pdb::connection sql(data);
    sql.query("create table stock (id int primary key, count int)");
    sql.query("insert into stock values (17, 5)");
    sql.query("create table events (_id bigserial primary key, doc jsonb not null)");
    auto server = pdb::serve(data);
    std::string const url = "postgresql://postgres@127.0.0.1:" + std::to_string(server.port()) + "/postgres";

    auto db = pdb::open<store>(url, {.migrate = true, .client = {.pool_size = 4, .deadline = 60s}});
    db.transact([](auto& tx) { tx.insert(artist{1, "Nadia Holm"}); });
    db.insert(album{1, "Slow Harbour", 1});
    for (auto const& [id, title] : db.run<albums_of>("artist"_arg = 1)) std::cout << title << "\n";

    pdb::client::pool servers(db);
    servers.transact(
        [](pdb::client::transaction& tx) {
            tx.query("update stock set count = count - $1 where id = $2", 2, 17);
            pdb::client::documents(tx, "events").insert(R"({"sold": 17})");
        },
        {.deadline = 60s});
    for (auto row : sql.query("select count, doc::text from stock, events"))
        std::cout << row[0].as<int>() << " left after " << row[1].text() << "\n";
}
