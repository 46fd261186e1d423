// The program of docs/start/install/cmake.md.
#include <iostream>
#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;

struct artist {
    int id;
    std::string name;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
constexpr auto names = pdb::from<artists> | pdb::select(pdb::col<&artist::name>);

int main() {
    auto db = pdb::open<pdb::schema_of<artists>>("store.phantom");
    db.save(artist{1, "Nadia Holm"});
    for (auto const& [name] : db.run<names>()) std::cout << name << '\n';
}
