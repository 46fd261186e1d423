/// Documents: structs in a collection, found through indexes on their paths. address_book.sql reads the same rows with filters in JSON.
#include <phantomdb/database/collection.hpp>
#include <phantomdb/phantomdb.hpp>

#include <cstdio>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct address {
    std::string city;
};
struct person {
    std::string name;
    int age;
    std::vector<std::string> tags;
    address home;
};

using people = pdb::collection<"people", person, pdb::path_index<&person::age>, pdb::path_index<&person::tags>>;

constexpr auto adults =
    pdb::from<people> | pdb::where(pdb::path<&person::age> >= "age"_arg) | pdb::order_by(pdb::path<&person::name>);
constexpr auto cities = pdb::from<people> | pdb::where(pdb::path<&person::tags> == "tag"_arg) |
                        pdb::select(pdb::path<&person::home, &address::city>);
static_assert(not pdb::scans<adults> and not pdb::scans<cities>);

int main() {
    auto db = pdb::open<pdb::schema_of<people>>("address_book.phantom");
    db.insert(pdb::with_new_id(person{"Ada", 36, {"math", "code"}, {"London"}}));
    db.insert(pdb::with_new_id(person{"Carl", 9, {"math"}, {"Brunswick"}}));
    db.insert(pdb::stored<person>{"grace", person{"Grace", 85, {"navy"}, {"New York"}}});

    for (auto const& [id, who] : db.run<adults>("age"_arg = 18)) std::printf("%s is %d\n", who->name.c_str(), who->age);
    for (auto const& [city] : db.run<cities>("tag"_arg = "code")) std::printf("code is written in %s\n", city->c_str());
}
