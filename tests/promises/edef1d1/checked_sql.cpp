// The examples of docs/guides/checked-sql.md, in the order of the page.
#include <phantomdb/checked_sql.hpp>

#include <iostream>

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
    pdb::date released;
};

using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
using albums = pdb::table<"albums", album, pdb::primary_key<&album::id>, pdb::index<"by_artist", &album::artist_id>>;
using store = pdb::schema_of<artists, albums>;

constexpr auto add_album = pdb::checked_sql<store, "insert into albums values (:id, :title, :artist, '2021-05-14')">;
constexpr auto albums_of =
    pdb::checked_sql<store, "select title, released from albums where artist_id = :artist order by 1">;
static_assert(pdb::must_use_index<albums_of, "by_artist">);

constexpr auto totals = pdb::checked_sql<store, R"(
    with counts as (select artist_id as id, count(*) as n from albums group by 1)
    select name, n from artists left join counts using (id) order by name)">;

constexpr auto search = pdb::checked_sql<store, "select * from artists where id in (:ids)"> |
                        pdb::where_given(pdb::col<&artist::name> == "name"_arg);

constexpr auto wrong = pdb::checked_sql<store, "select title from albums where released > 2020">;

int main() {
    auto db = pdb::open<store>("store.phantom");
    db.insert(std::vector<artist>{{1, "Nadia Holm"}, {2, "Lio"}});
    db.transact([](auto& tx) { tx.template run<add_album>("id"_arg = 1, "title"_arg = "Lantern", "artist"_arg = 1); });
    for (auto const& [title, day] : db.run<albums_of>("artist"_arg = 1)) std::cout << title << " " << day << "\n";

    for (auto const& [name, n] : db.run<totals>()) std::cout << name << " " << n.value_or(0) << "\n";

    for (artist const& row : db.run<search>("ids"_arg = {1, 2}, "name"_arg = "Lio")) std::cout << row.id << "\n";

    std::cout << pdb::problem_of_query<wrong> << "\n";
}
