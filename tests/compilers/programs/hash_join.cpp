// These queries reach lambdas that read a constant of the plan. g++ 14 and 15 reject some of those lambdas unless the
// reference to the constant is static.
#include <phantomdb/phantomdb.hpp>

#include <string>
#include <vector>

namespace pdb = phantomdb;
using pdb::col;

struct shelf {
    int id;
    int room;
};
struct lamp {
    int id;
    int room;
    std::string color;
};

using shelves = pdb::table<"shelves", shelf, pdb::primary_key<&shelf::id>>;
using lamps = pdb::table<"lamps", lamp, pdb::primary_key<&lamp::id>>;

// Neither `room` has an index, so this is a hash join.
constexpr auto lit_shelves = pdb::from<shelves> | pdb::join<lamps>(col<&shelf::room> == col<&lamp::room>) |
                             pdb::group_by(col<&shelf::id>) |
                             pdb::select(col<&shelf::id>, pdb::max(pdb::greatest(col<&lamp::id>, 2)));
constexpr auto remove_listed = pdb::from<lamps> | pdb::where(pdb::in(col<&lamp::id>, 1, 3)) | pdb::erase();
constexpr auto add_lamps = pdb::insert_into<lamps>;

int main() {
    auto db = pdb::in_memory<pdb::schema_of<shelves, lamps>>();
    db.insert(std::vector<shelf>{{1, 10}, {2, 20}, {3, 30}});
    db.run<add_lamps>(pdb::objects(std::vector<lamp>{{1, 10, "red"}, {2, 20, "blue"}, {3, 20, "green"}}));
    if (db.run<lit_shelves>().size() != 2) return 1;
    db.run<remove_listed>();
    return db.run<lit_shelves>().size() == 1 ? 0 : 1;
}
