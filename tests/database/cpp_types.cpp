// Columns of unsigned numbers, durations, enumerations by name, inherited members and serialized objects.
#include <phantomdb/serialization.hpp>

#include <chrono>
#include <limits>

#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace pdb = phantomdb;
using namespace pdb::literals;
using order_system::state_of, order_system::text_of;
using pdb::col, pdb::from, pdb::select, pdb::where;

namespace cpp_types {

enum class stage { open, paid, shipped };
enum class older_stage { open, paid };
enum class tier { basic, gold };
enum class user_id : int {};

struct entity {
    int id;
};
struct pet : entity {
    std::string name;
};

struct route {
    std::vector<std::string> stops;
    int seats = 0;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & stops & seats;
    }
};

}  // namespace cpp_types
using namespace cpp_types;

BOOST_HANA_ADAPT_STRUCT(cpp_types::pet, id, name);
template <>
struct pdb::column_type<stage> : pdb::sql_enum<stage, "stage", "open", "paid", "shipped"> {};
template <>
struct pdb::column_type<older_stage> : pdb::sql_enum<older_stage, "stage", "open", "paid"> {};
template <>
struct pdb::column_type<tier> : pdb::text_enum<tier, "basic", "gold"> {};
// A program's own column type takes precedence over the library's.
template <class T>
struct pdb::column_type<T, std::enable_if_t<std::is_same_v<T, unsigned long long>>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::int8, -1};
    static constexpr datum to_datum(T value, std::string*) { return datum{static_cast<std::int64_t>(value)}; }
    static constexpr T from_datum(datum raw) { return static_cast<T>(raw.i); }
};

namespace {

struct digest {
    unsigned long long bits;
};

struct reading {
    std::uint64_t id;
    std::uint32_t count;
    std::chrono::seconds length;
    std::chrono::year_month_day day;
    std::chrono::hh_mm_ss<std::chrono::seconds> time;
    pdb::timestamptz at;
};
using readings = pdb::table<"readings", reading, pdb::primary_key<&reading::id>>;

template <class Stage>
struct parcel {
    Stage state;
    int number;
    tier level;
};
template <class Stage>
using parcels = pdb::table<"parcels", parcel<Stage>, pdb::primary_key<&parcel<Stage>::state, &parcel<Stage>::number>>;

struct account {
    user_id id;
    tier level;
};
using accounts = pdb::table<"accounts", account, pdb::primary_key<&account::id>>;

template <class Plan>
struct trip {
    int id;
    Plan plan;
};
template <class Plan>
using trips = pdb::table<"trips", trip<Plan>, pdb::primary_key<&trip<Plan>::id>>;

}  // namespace

TEST_CASE("unsigned numbers and chrono types keep their values") {
    using namespace std::chrono;
    constexpr auto most = std::numeric_limits<std::uint64_t>::max();
    auto db = pdb::test::empty_database<pdb::schema_of<readings>>();
    db.insert(reading{most, 4'000'000'000U, 90s, 2024y / 2 / 29, hh_mm_ss(3661s), pdb::now()});
    db.insert(reading{7, 1, -5s, 1999y / 12 / 31, hh_mm_ss(0s), pdb::timestamptz(0)});
    auto const stored = db.find<readings>(most).value();
    CHECK((stored.count == 4'000'000'000U && stored.length == 90s && stored.day == 2024y / 2 / 29 &&
           stored.time.to_duration() == 3661s));
    CHECK(!db.find<readings>(-1));
    static constexpr auto recent = from<readings> |
                                   where(col<&reading::at> > pdb::now() - days(7), col<&reading::length> >= minutes(1),
                                         col<&reading::id> >= "id"_arg) |
                                   select(col<&reading::id>, col<&reading::count>);
    CHECK(text_of(db.run<recent>("id"_arg = most)) == "18446744073709551615,4000000000");
    static constexpr auto lower = from<readings> | pdb::assign<&reading::count>(col<&reading::count> - 2);
    static constexpr auto raise = from<readings> | pdb::assign<&reading::id>(col<&reading::id> + 1);
    CHECK(state_of([&] { db.run<raise>(); }) == "22003");
    CHECK(state_of([&] { db.run<lower>(); }) == "22003");
}

TEST_CASE("an argument is converted by the program's own column type") {
    using digests = pdb::table<"digests", digest>;
    auto db = pdb::test::empty_database<pdb::schema_of<digests>>();
    db.insert(digest{~0ULL - 5});
    static constexpr auto same =
        from<digests> | where(col<&digest::bits> == "bits"_arg, col<&digest::bits> == ~0ULL - 5);
    CHECK(db.run<same>("bits"_arg = ~0ULL - 5).size() == 1);
}

TEST_CASE("an enumeration is a SQL enum, whose labels grow with the program") {
    auto old = pdb::test::empty_database<pdb::schema_of<parcels<older_stage>>>();
    old.insert(parcel<older_stage>{older_stage::paid, 1, tier::gold});
    using row = parcel<stage>;
    auto db = pdb::test::reopened<pdb::schema_of<parcels<stage>>>(old);
    db.insert(std::vector<row>{{stage::shipped, 2, tier::basic}, {stage::open, 3, tier::basic}});
    CHECK(db.find<parcels<stage>>(stage::paid, 1)->level == tier::gold);
    static constexpr auto advance = from<parcels<stage>> | where(col<&row::state> == "from"_arg) |
                                    pdb::assign<&row::state>(stage::shipped) | select(col<&row::state>);
    CHECK(std::get<0>(db.run<advance>("from"_arg = stage::open).front()) == stage::shipped);
    static constexpr auto sorted = from<parcels<stage>> | pdb::order_by(col<&row::state>);
    CHECK(state_of([&] { db.run<sorted>(); }) == "0A000");
    CHECK(state_of([&] { old.run<from<parcels<older_stage>>>(); }) == "22P02");

    auto as_text = pdb::test::reopened<pdb::schema_of<parcels<std::string>>>(db);
    CHECK(as_text.find<parcels<std::string>>("shipped", 3)->state == "shipped");
    static constexpr auto lost = from<parcels<std::string>> | where(col<&parcel<std::string>::state> == "lost");
    CHECK(as_text.run<lost>().empty());
    CHECK(state_of([&] { as_text.insert(parcel<std::string>{"lost", 4, tier::basic}); }) == "22P02");
}

TEST_CASE("a member of a base class is a column") {
    using pets = pdb::table<"pets", pet, pdb::primary_key<&pet::id>>;
    auto db = pdb::test::empty_database<pdb::schema_of<pets>>();
    db.insert(std::vector<pet>{{{1}, "Rex"}, {{2}, "Tom"}});
    static constexpr auto renumber = from<pets> | where(col<&pet::id> == 2) | pdb::assign<&pet::id>(col<&pet::id> + 1);
    static_assert(!pdb::scans<renumber>);
    CHECK(db.run<renumber>() == 1);
    CHECK(db.find<pets>(3)->name == "Tom");
    CHECK(db.to_sql<renumber>() == "update pets set id = id + 1 where id = 2");
}

TEST_CASE("a strict schema keeps the C++ type of an extreme") {
    static constexpr auto last = from<accounts> | select(pdb::max(col<&account::id>));
    static_assert(std::is_same_v<pdb::row_of<last>, std::tuple<std::optional<int>>>);
    auto db = pdb::test::empty_database<pdb::strict_schema_of<accounts>>();
    db.insert(account{user_id{4}, tier::gold});
    CHECK(std::get<0>(db.run<last>().front()) == user_id{4});
}

TEST_CASE("a serialized member comes back, or its damage is reported") {
    using row = trip<pdb::serialized<route>>;
    auto db = pdb::test::empty_database<pdb::schema_of<trips<pdb::serialized<route>>>>();
    db.insert(row{1, route{{"Oslo", "Bergen"}, 40}});
    auto const read = [&] { return *db.find<trips<pdb::serialized<route>>>(1)->plan; };
    CHECK(text_of(read()) == "[Oslo Bergen]/40");
    auto raw = pdb::test::reopened<pdb::schema_of<trips<std::vector<std::byte>>>>(db);
    auto bytes = raw.find<trips<std::vector<std::byte>>>(1).value();
    bytes.plan.back() ^= std::byte{1};
    raw.update(bytes);
    CHECK(state_of(read) == "XX001");
}
