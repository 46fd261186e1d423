// Typed queries over a columnar table and over a columnar index return what they return over rows.
#include <phantomdb/phantomdb.hpp>

#include "support/catch.hpp"
#include "support/folder.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace column_scans {

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::from, pdb::order_by, pdb::select, pdb::where;

struct sale {
    int id;
    int shop;
    std::optional<int> units;
    pdb::decimal<9, 2> price;
    std::optional<std::string> kind;
    float weight;
    std::string note;
};
struct store {
    int number;
    std::string town;
};

template <class... Options>
using sales_with = pdb::table<"sales", sale, pdb::primary_key<&sale::id>, Options...>;
using by_row = sales_with<>;
using by_column = sales_with<pdb::engine::columnar>;
using copied = sales_with<
    pdb::columnar_index<"report", &sale::kind, &sale::id, &sale::shop, &sale::units, &sale::price, &sale::weight>>;
using stores = pdb::table<"stores", store, pdb::primary_key<&store::number>>;

constexpr auto id = pdb::col<&sale::id>;
constexpr auto shop = pdb::col<&sale::shop>;
constexpr auto units = pdb::col<&sale::units>;
constexpr auto price = pdb::col<&sale::price>;
constexpr auto kind = pdb::col<&sale::kind>;
constexpr auto town = pdb::col<&store::town>;
constexpr auto number = pdb::col<&store::number>;

template <class Sales>
constexpr auto totals =
    from<Sales> | where("least"_arg <= units) | select(pdb::count(), pdb::sum(shop), pdb::sum(units));
template <class Sales>
constexpr auto groups = from<Sales> | where(price < 500, shop < units, kind != "kind 2") | pdb::group_by(kind) |
                        select(kind, pdb::sum(price* units), pdb::max(pdb::col<&sale::weight>)) | order_by(kind);
template <class Sales>
constexpr auto joined = from<Sales> | pdb::join<stores>(shop == number) | where(units == 7) | select(id, town, kind) |
                        order_by(pdb::desc(town), id);
// The inner join filters the scan by its keys. The outer join must not.
template <class Sales>
constexpr auto few_partners =
    from<Sales> | pdb::join<stores>(units == number) | where(town == "town"_arg) | select(pdb::count(), pdb::sum(id));
template <class Sales>
constexpr auto optional_partners =
    from<Sales> | pdb::left_join<stores>(units == number) | select(pdb::count(), pdb::count(town), pdb::sum(id));
template <class Sales>
constexpr auto notes = from<Sales> | where(id > 2040, id <= "last"_arg) | select(id, pdb::col<&sale::note>, units) |
                       order_by(id) | pdb::take(3000);

static_assert(pdb::must_use_index<totals<copied>, "report"> && pdb::must_use_index<groups<copied>, "report">);
static_assert(pdb::scans<totals<copied>> && pdb::plan_of<notes<copied>>.index.empty());

sale make_sale(int n) {
    return {n,
            n % 9,
            n % 13 == 0 ? std::nullopt : std::optional(n % 21),
            pdb::decimal<9, 2>(pdb::numeric::from(n * 3701 % 100'000, 2)),
            n % 17 == 0 ? std::nullopt : std::optional("kind " + std::to_string(n % 5)),
            static_cast<float>(n) / 8,
            std::string(n == 3000 ? 20'000 : 1 + n % 30, 'n') + std::to_string(n)};
}

template <class Sales, class Reader>
auto answers_of(Reader& reader) {
    auto const plain = [](auto const& rows) { return rows.to_vector(); };
    return std::tuple(plain(reader.template run<totals<Sales>>("least"_arg = 0)),
                      plain(reader.template run<totals<Sales>>("least"_arg = 19)),
                      plain(reader.template run<totals<Sales>>("least"_arg = std::nullopt)),
                      plain(reader.template run<groups<Sales>>()), plain(reader.template run<joined<Sales>>()),
                      plain(reader.template run<notes<Sales>>("last"_arg = 5500)),
                      plain(reader.template run<few_partners<Sales>>("town"_arg = "town 1")),
                      plain(reader.template run<few_partners<Sales>>("town"_arg = "nowhere")),
                      plain(reader.template run<optional_partners<Sales>>()));
}

/// Returns the answers for column groups, for groups with newer rows, and for a transaction's own writes.
template <class Sales>
auto history_of(std::string const& folder) {
    auto db = pdb::open<pdb::schema_of<Sales, stores>>(folder);
    std::vector<sale> rows;
    for (int n = 1; n <= 6000; ++n) rows.push_back(make_sale(n));
    db.insert(rows);
    for (int n = 0; n < 7; ++n) db.insert(store{n, "town " + std::to_string(n % 3)});
    db.checkpoint();
    std::vector history{answers_of<Sales>(db)};
    auto changes = db.begin();
    for (int n = 5; n <= 6000; n += 37) {
        sale other = make_sale(n + 2);
        other.id = n;
        if (n % 2 == 0) changes.update(other);
        else changes.template erase<Sales>(n);
    }
    changes.insert(make_sale(7000));
    history.push_back(answers_of<Sales>(changes));
    changes.commit();
    history.push_back(answers_of<Sales>(db));
    return history;
}

TEST_CASE("typed scans of columns return the rows of a row table") {
    pdb::test::temporary_folder const folder;
    auto const expected = history_of<by_row>(folder / "rows");
    CHECK(std::get<0>(std::get<0>(expected[0])[0]) == 6000 - 6000 / 13);
    CHECK(std::get<4>(expected[0]).size() > 100);
    CHECK(std::get<5>(expected[0]).size() == 3000);
    CHECK((expected[0] != expected[2]));
    CHECK((history_of<by_column>(folder / "columns") == expected));
    CHECK((history_of<copied>(folder / "copy") == expected));
    CHECK(pdb::explain<totals<by_column>>().find("by columns") != std::string::npos);
    CHECK(pdb::explain<joined<copied>>().find("by columns of report") != std::string::npos);
}

TEST_CASE("a columnar index that a program adds gets the existing rows") {
    pdb::test::temporary_folder const folder;
    auto const expected = history_of<by_row>(folder / "data").back();
    auto db = pdb::open<pdb::schema_of<copied, stores>>(folder / "data");
    db.checkpoint();
    CHECK((answers_of<copied>(db) == expected));
}

}  // namespace column_scans
