// expect: `artist` is not a table; name the table that holds it
#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct artist {
    int id;
    std::string name;
};
struct note {
    std::string text;
};
using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
using notes = pdb::table<"notes", note>;
using store = pdb::schema_of<artists, notes>;
constexpr auto named = pdb::from<artists> | pdb::where(pdb::col<&artist::id> == "id"_arg);

void use(pdb::database<store>& db) {
#ifdef PHANTOMDB_CONTROL
    db.find<artists>(1);
#else
    db.find<artist>(1);
#endif
}
