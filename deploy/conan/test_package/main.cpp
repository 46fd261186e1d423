#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;

struct note {
    int id;
};
using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>>;
constexpr auto ids = pdb::from<notes> | pdb::select(pdb::col<&note::id>);

int main() {
    auto db = pdb::in_memory<pdb::schema_of<notes>>();
    db.insert(note{42});
    int sum = 0;
    for (auto const& [id] : db.run<ids>()) sum += id;
    return sum == 42 ? 0 : 1;
}
