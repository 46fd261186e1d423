// The examples of docs/guides/typed-queries.md, in the order of the page.
#include "show.hpp"

#include <phantomdb/phantomdb.hpp>

#include <chrono>
#include <iostream>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct artist {
    int id;
    std::string name;
    std::optional<std::string> country;
};
struct album {
    int id;
    std::string title;
    int artist_id;
    pdb::date released;
};
struct track {
    int id;
    std::string title;
    int album_id;
    int seconds;
    pdb::decimal<8, 2> price;
};
struct taste {
    std::string genre;
    std::vector<std::string> instruments;
};
struct customer {
    int id;
    std::string name;
    std::optional<int> referred_by;
    pdb::document<taste> likes;
};
struct sale {
    int id;
    int customer_id;
    int track_id;
    int quantity;
    pdb::timestamp sold_at;
};
struct play {
    int id;
    int listener;
    pdb::timestamp at;
};
enum class state { open, granted };
struct wish {
    int id = 0;
    int customer_id;
    std::string title;
    state standing = state::open;
    std::optional<int> votes{};
};

using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>, pdb::unique<&artist::name>>;
using albums =
    pdb::table<"albums", album, pdb::primary_key<&album::id>, pdb::foreign_key<&album::artist_id, &artist::id>,
               pdb::index<"albums_by_artist", &album::artist_id>>;
using tracks =
    pdb::table<"tracks", track, pdb::primary_key<&track::id>, pdb::foreign_key<&track::album_id, &album::id>>;
using customers = pdb::table<"customers", customer, pdb::primary_key<&customer::id>,
                             pdb::foreign_key<&customer::referred_by, &customer::id>>;
using sales =
    pdb::table<"sales", sale, pdb::primary_key<&sale::id>, pdb::foreign_key<&sale::customer_id, &customer::id>,
               pdb::foreign_key<&sale::track_id, &track::id>, pdb::index<"sales_by_time", &sale::sold_at>>;
using plays = pdb::table<"plays", play, pdb::primary_key<&play::id>, pdb::engine::lsm,
                         pdb::hash_index<"plays_by_listener", &play::listener>,
                         pdb::kept_by<pdb::engine::lsm, pdb::index<"plays_by_time", &play::at>>>;
using wishes = pdb::table<"wishes", wish, pdb::primary_key<&wish::id>, pdb::generated<&wish::id>,
                          pdb::cascading_foreign_key<&wish::customer_id, &customer::id>,
                          pdb::unique_index<"one_wish_a_title", &wish::customer_id, &wish::title>,
                          pdb::default_value<&wish::votes, "0">>;
using store = pdb::schema_of<artists, albums, tracks, customers, sales, plays, wishes>;
struct colour {
    int rgb;
};
template <>
struct pdb::column_type<colour> {
    static constexpr bool storable = true;
    static constexpr pdb::sql_type sql{pdb::type_id::int4, -1};
    static constexpr pdb::datum to_datum(colour const& value, std::string*) {
        return pdb::datum{std::int64_t{value.rgb}};
    }
    static constexpr colour from_datum(pdb::datum stored) { return {static_cast<int>(stored.i)}; }
};
constexpr auto plays_of = pdb::from<plays> | pdb::where(pdb::col<&play::listener> == "who"_arg);
static_assert(pdb::must_use_index<plays_of, "plays_by_listener">);  // a sentence says why where the plan does not
constexpr auto albums_of = pdb::from<albums> | pdb::where(pdb::col<&album::artist_id> == "artist"_arg) |
                           pdb::select(pdb::col<&album::id>, pdb::col<&album::title>);
static_assert(not pdb::scans<albums_of>);  // no full scan, or it does not compile

constexpr auto grant = pdb::from<wishes> | pdb::where(pdb::col<&wish::customer_id> == "customer"_arg) |
                       pdb::assign<&wish::standing>(state::granted) |
                       pdb::assign<&wish::votes>(pdb::coalesce(pdb::col<&wish::votes>, 0) + 1);
constexpr auto raise = pdb::from<wishes> | pdb::join<customers>() |
                       pdb::where(pdb::col<&customer::name> == "Piet de Wit") | pdb::assign<&wish::votes>(10) |
                       pdb::select(pdb::col<&wish::title>, pdb::col<&wish::votes>);
constexpr auto some_tracks =
    pdb::from<tracks> | pdb::where(pdb::in(pdb::col<&track::id>, "ids"_arg)) | pdb::select(pdb::col<&track::title>);
static_assert(not pdb::scans<some_tracks>);
constexpr auto search = pdb::from<tracks> | pdb::where_given(pdb::col<&track::album_id> == "album"_arg) |
                        pdb::where_given(pdb::col<&track::seconds> >= "least"_arg) |
                        pdb::select(pdb::col<&track::title>) | pdb::order_by(pdb::col<&track::title>);
constexpr auto discography = pdb::from<albums> | pdb::join<artists>() |
                             pdb::select(pdb::col<&artist::name>, pdb::col<&album::title>, pdb::col<&album::released>) |
                             pdb::order_by(pdb::desc(pdb::col<&album::released>));
constexpr auto referrer = pdb::alias<"referrer", customers>;
constexpr auto referrals =
    pdb::from<customers> | pdb::left_join<referrer>(referrer(&customer::id) == pdb::col<&customer::referred_by>) |
    pdb::select(pdb::col<&customer::name>, referrer(&customer::name)) | pdb::order_by(pdb::col<&customer::id>);
constexpr auto takings = pdb::from<sales> | pdb::join<tracks>() | pdb::join<albums>() | pdb::join<artists>() |
                         pdb::group_by(pdb::col<&artist::name>) |
                         pdb::having(pdb::sum(pdb::col<&sale::quantity>) >= 1) |
                         pdb::select(pdb::col<&artist::name>, pdb::count(),
                                     pdb::as<"earned">(pdb::sum(pdb::col<&track::price>* pdb::col<&sale::quantity>))) |
                         pdb::order_by(pdb::desc<"earned">, pdb::col<&artist::name>);
struct taking {
    std::string name;
    pdb::numeric earned;
};
constexpr auto sold_in = pdb::from<tracks> | pdb::join<sales>() |
                         pdb::where(pdb::between(pdb::col<&sale::sold_at>, "from"_arg, "to"_arg)) |
                         pdb::select(pdb::as<"name">(pdb::col<&track::title>),
                                     pdb::as<"earned">(pdb::col<&track::price>* pdb::col<&sale::quantity>)) |
                         pdb::order_by(pdb::desc<"earned">);

constexpr auto page = pdb::from<tracks> | pdb::select(pdb::col<&track::title>, pdb::col<&track::seconds>) |
                      pdb::order_by(pdb::desc(pdb::col<&track::seconds>), pdb::col<&track::title>) | pdb::take(2) |
                      pdb::skip("from"_arg);
constexpr auto buyers = pdb::from<sales> | pdb::select(pdb::col<&sale::customer_id>) | pdb::distinct();
constexpr auto picked =
    pdb::from<tracks> |
    pdb::where(pdb::in(pdb::col<&track::id>, 1, 3, "more"_arg), not pdb::like(pdb::col<&track::title>, "Ver%")) |
    pdb::select(pdb::col<&track::title>) | pdb::order_by(pdb::col<&track::title>);
constexpr auto lengths =
    pdb::from<tracks> |
    pdb::select(pdb::upper(pdb::col<&track::title>), pdb::when(pdb::col<&track::seconds> < 200, "short")
                                                         .when(pdb::col<&track::seconds> < 400, "usual")
                                                         .otherwise("long")) |
    pdb::order_by(pdb::col<&track::id>);
constexpr auto origins = pdb::from<artists> |
                         pdb::where(pdb::is_null(pdb::col<&artist::country>) or pdb::col<&artist::country> != "Italy") |
                         pdb::select(pdb::col<&artist::name>, pdb::coalesce(pdb::col<&artist::country>, "unknown")) |
                         pdb::order_by(pdb::col<&artist::name>);
constexpr auto initials = pdb::from<artists> |
                          pdb::where(pdb::infix<"^@">(pdb::call<"reverse">(pdb::col<&artist::name>), "m")) |
                          pdb::select(pdb::call<"split_part">(pdb::col<&artist::name>, " ", 1),
                                      pdb::call<"left">(pdb::col<&artist::name>, 1));
constexpr auto unsold =
    pdb::from<tracks> |
    pdb::where(not pdb::exists(pdb::from<sales> | pdb::where(pdb::col<&sale::track_id> == pdb::col<&track::id>))) |
    pdb::select(pdb::col<&track::title>);
constexpr auto with_long_tracks =
    pdb::from<albums> |
    pdb::where(pdb::in(pdb::col<&album::id>, pdb::from<tracks> | pdb::where(pdb::col<&track::seconds> > 300) |
                                                 pdb::select(pdb::col<&track::album_id>))) |
    pdb::select(pdb::col<&album::title>) | pdb::order_by(pdb::col<&album::title>);
constexpr auto above_average =
    pdb::from<tracks> |
    pdb::where(pdb::col<&track::price> >
               pdb::value_of(pdb::from<tracks> | pdb::select(pdb::avg(pdb::col<&track::price>)))) |
    pdb::select(pdb::col<&track::title>, pdb::col<&track::price>);
constexpr auto lovers_of =
    pdb::from<customers> | pdb::where(pdb::col<&customer::likes> / &taste::genre == "genre"_arg) |
    pdb::select(pdb::col<&customer::name>, pdb::col<&customer::likes>) | pdb::order_by(pdb::col<&customer::name>);

static_assert(pdb::column_type<bool>::sql.id == pdb::type_id::boolean);
static_assert(pdb::column_type<std::int16_t>::sql.id == pdb::type_id::int2);
static_assert(pdb::column_type<std::int32_t>::sql.id == pdb::type_id::int4);
static_assert(pdb::column_type<std::int64_t>::sql.id == pdb::type_id::int8);
static_assert(pdb::column_type<std::uint32_t>::sql.id == pdb::type_id::int8);
static_assert(pdb::column_type<std::uint64_t>::sql.id == pdb::type_id::numeric);
static_assert(pdb::column_type<float>::sql.id == pdb::type_id::float4);
static_assert(pdb::column_type<double>::sql.id == pdb::type_id::float8);
static_assert(pdb::column_type<pdb::decimal<8, 2>>::sql.id == pdb::type_id::numeric);
static_assert(pdb::column_type<std::string>::sql.id == pdb::type_id::text);
static_assert(pdb::column_type<std::vector<std::byte>>::sql.id == pdb::type_id::bytea);
static_assert(pdb::column_type<pdb::date>::sql.id == pdb::type_id::date);
static_assert(pdb::column_type<pdb::time_of_day>::sql.id == pdb::type_id::time);
static_assert(pdb::column_type<pdb::timestamp>::sql.id == pdb::type_id::timestamp);
static_assert(pdb::column_type<pdb::timestamptz>::sql.id == pdb::type_id::timestamptz);
static_assert(pdb::column_type<pdb::interval>::sql.id == pdb::type_id::interval);
static_assert(pdb::column_type<pdb::uuid>::sql.id == pdb::type_id::uuid);
static_assert(pdb::column_type<pdb::document<taste>>::sql.id == pdb::type_id::jsonb);
static_assert(pdb::column_type<state>::sql.id == pdb::type_id::int4);
static_assert(pdb::column_type<std::chrono::sys_seconds>::sql.id == pdb::type_id::timestamptz);
static_assert(pdb::column_type<std::chrono::seconds>::sql.id == pdb::type_id::interval);
static_assert(pdb::column_type<std::chrono::year_month_day>::sql.id == pdb::type_id::date);

std::ostream& operator<<(std::ostream& out, pdb::document<taste> const& likes) {
    out << likes->genre;
    for (std::string const& instrument : likes->instruments) out << ' ' << instrument;
    return out;
}

int main() {
    auto db = pdb::open<store>("store.phantom");

    db.insert(artist{1, "Nadia Holm", "Norway"});
    db.insert(
        std::vector<artist>{{2, "The Copper Trees", std::nullopt}, {3, "Quartetto Lume", "Italy"}, {4, "Nobody", {}}});

    using std::chrono::year, std::chrono::April, std::chrono::August;
    db.transact([](auto& tx) {
        tx.insert(std::vector<album>{{1, "Slow Harbour", 1, year(2020) / August / 14},
                                     {2, "Rust and Rain", 2, year(2018) / April / 6},
                                     {3, "Notturni", 3, year(2019) / April / 26}});
        tx.insert(std::vector<track>{{1, "Breakwater", 1, 362, "0.99"},
                                     {2, "Lantern", 1, 184, "0.99"},
                                     {3, "Verdigris", 2, 214, "1.29"},
                                     {4, "Notturno in re", 3, 541, "1.99"}});
        tx.insert(std::vector<customer>{{1, "Ines Duarte", {}, taste{"folk", {"guitar", "fiddle"}}},
                                        {2, "Piet de Wit", 1, taste{"chamber", {"cello"}}},
                                        {3, "Asha Rao", 1, taste{"folk", {}}}});
        tx.insert(std::vector<sale>{{1, 1, 1, 2, {year(2024) / April / 2, {8, 40}}},
                                    {2, 1, 3, 1, {year(2024) / April / 2, {8, 40}}},
                                    {3, 2, 4, 1, {year(2024) / August / 11, {17, 2}}},
                                    {4, 3, 1, 5, {year(2024) / August / 20, {9, 5}}}});
    });

    db.insert(std::vector<wish>{{.customer_id = 3, .title = "More folk"},
                                {.customer_id = 3, .title = "Lantern, live", .votes = 4}});
    auto const vinyl = db.insert(wish{.customer_id = 2, .title = "Notturni on vinyl"});
    auto const stored = db.find<wishes>(vinyl).value();
    show(stored.id, stored.customer_id, stored.title, stored.standing == state::open, stored.votes);

    auto const band = db.find<artists>(2).value();
    show(band.id, band.name, band.country);

    auto trees = *db.find<artists>(2);
    trees.country = "Canada";
    db.update(trees);                      // false where there is no such row
    db.save(artist{5, "Lio", "Belgium"});  // updates, or inserts
    db.erase<artists>(4);                  // false where there is no such row

    try {
        db.insert(artist{6, "Nadia Holm", {}});
    } catch (pdb::error const& refused) {
        std::cout << refused.code.view() << " " << refused.message << "\n";
    }

    show(db.run<albums_of>("artist"_arg = 1));

    for (auto const& [id, title] : db.run<albums_of>("artist"_arg = 3)) std::cout << id << " " << title << "\n";
    db.for_each<albums_of>("artist"_arg = 2,
                           [](int id, std::string_view title) { std::cout << id << " " << title << "\n"; });

    static constexpr auto recent = pdb::from<albums> | pdb::where(pdb::col<&album::released> >= "day"_arg);
    for (album const& one : db.run<recent>("day"_arg = pdb::date(year(2020) / April / 1)))
        std::cout << one.title << "\n";

    show(db.explain<albums_of>().find("albums") != std::string::npos);  // The wording of a plan may change.

    show(db.run<grant>("customer"_arg = 3));

    show(db.run<raise>());

    show(db.run<some_tracks>("ids"_arg = std::vector{4, 1, 77}));

    show_ordered(db.run<search>("album"_arg = 1));

    auto const least = std::optional(300), no_album = std::optional<int>();
    show_ordered(db.run<search>("album"_arg = no_album, "least"_arg = least));

    show_ordered(db.run<discography>());

    show_ordered(db.run<referrals>());

    show_ordered(db.run<takings>());

    auto noon = [](int y, auto month, int day) { return pdb::timestamp(year(y) / month / day, {12, 0}); };
    for (taking const& one :
         db.run<sold_in>(pdb::into<taking>, "from"_arg = noon(2024, August, 1), "to"_arg = noon(2024, August, 31))) {
        std::cout << one.name << " " << one.earned << "\n";
    }

    static constexpr auto all_takings = pdb::from<sales> | pdb::join<tracks>() |
                                        pdb::select(pdb::sum(pdb::col<&track::price> * pdb::col<&sale::quantity>));
    auto const [sum] = *db.run<all_takings>().first();  // std::optional<pdb::numeric>: the sum of no rows is null
    if (sum > 10) std::cout << *sum << ", " << static_cast<int>(*sum) << " in whole numbers\n";

    show_ordered(db.run<page>("from"_arg = 1));

    show(db.run<buyers>());

    show_ordered(db.run<picked>("more"_arg = 4));

    show_ordered(db.run<lengths>());

    show_ordered(db.run<origins>());

    show(db.run<initials>());

    show(db.run<unsold>());

    show_ordered(db.run<with_long_tracks>());

    show(db.run<above_average>());

    show_ordered(db.run<lovers_of>("genre"_arg = "folk"));
}
