// The program of docs/start/platforms.md.
#include <iostream>
#include <phantomdb/phantomdb.hpp>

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
static_assert(not pdb::scans<albums_of>);

int main() {
    auto db = pdb::open<store>("store.phantom");
    db.transact([](pdb::database<store>::transaction& tx) {
        tx.save(artist{1, "Nadia Holm"});
        tx.save(album{1, "Slow Harbour", 1});
    });
    for (auto const& [name, title] : db.run<albums_of>("artist"_arg = 1))
        std::cout << name << ": " << title << std::endl;
}
