// The program of README.md. It listens on any free port.
#include <iostream>
#include <phantomdb/sql.hpp>  // <phantomdb/phantomdb.hpp>: typed queries alone

namespace pdb = phantomdb;
using namespace pdb::literals;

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
    pdb::table<"albums", album, pdb::primary_key<&album::id>, pdb::foreign_key<&album::artist_id, &artist::id>,
               pdb::index<"albums_by_artist", &album::artist_id>>;
using store = pdb::schema_of<artists, albums>;

constexpr auto albums_of = pdb::from<albums> | pdb::join<artists>() |
                           pdb::where(pdb::col<&album::artist_id> == "artist"_arg) |
                           pdb::select(pdb::col<&artist::name>, pdb::col<&album::title>);
static_assert(not pdb::scans<albums_of>);  // a full scan would not compile

int main() {
    auto db = pdb::open<store>("store.phantom");  // a directory; created or migrated
    db.transact([](pdb::database<store>::transaction& tx) {
        tx.save(artist{1, "Nadia Holm"});
        pdb::connection(tx).query("insert into albums values (1, 'Slow Harbour', $1) on conflict do nothing", 1);
    });  // typed and SQL, both or neither
    for (auto const& [name, title] : db.run<albums_of>("artist"_arg = 1))
        std::cout << name << ": " << title << std::endl;

    auto psql = pdb::serve(db, {.addresses = {"127.0.0.1:0"}});
    std::cin.get();  // until Enter: psql and drivers look in and write
}
