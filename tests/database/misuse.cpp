// Calls that a program should not make give an error or no row. They never crash, and never reach another row.
#include <phantomdb/database/remote.hpp>
#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <chrono>
#include <filesystem>
#include <future>
#include <limits>
#include <map>
#include <ranges>

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

using instant = std::chrono::sys_time<std::chrono::nanoseconds>;
enum class mark : std::uint32_t { low = 1, high = 0x80000000 };

struct remarks {
    std::map<std::string, std::string> by_author{};
    double score = 0;
    std::uint64_t digest = 0;
};
struct note {
    int id;
    std::string text{};
};
struct entry {
    std::int16_t id;
    std::vector<std::string> tags{};
    pdb::document<remarks> about{};
    pdb::date day{};
    pdb::time_of_day time{};
    pdb::timestamptz stamp{};
    instant at{};
    mark flag = mark::low;
    float weight = 0;
};
using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>>;
using entries = pdb::table<"entries", entry, pdb::primary_key<&entry::id>>;
using diary = pdb::schema_of<notes, entries>;

constexpr auto all_notes = pdb::from<notes>;
constexpr auto retitle = pdb::from<notes> | pdb::assign<&note::text>("text"_arg);

/// Returns the SQLSTATE that `work` throws, or "none".
template <class Work>
std::string thrown_by(Work work) {
    try {
        work();
    } catch (pdb::error const& failure) {
        return std::string(failure.code.view());
    }
    return "none";
}

}  // namespace

TEST_CASE("a key that its column cannot hold finds no row") {
    auto db = pdb::test::empty_database<diary>();
    db.insert(std::vector<note>{{1}, {-1}, {0}});
    db.insert(entry{1});
    CHECK_FALSE(db.find<notes>(std::int64_t{4294967297}));
    CHECK_FALSE(db.erase<notes>(std::int64_t{4294967297}));
    CHECK_FALSE(db.find<notes>(std::numeric_limits<std::uint32_t>::max()));
    CHECK_FALSE(db.find<notes>(std::numeric_limits<std::uint64_t>::max()));
    CHECK_FALSE(db.find<notes>(1.5));
    CHECK_FALSE(db.find<notes>(1e30));
    CHECK_FALSE(db.find<notes>(std::numeric_limits<double>::quiet_NaN()));
    CHECK_FALSE(db.find<entries>(65537));
    CHECK(db.find<notes>(std::size_t{1}));
    CHECK(db.find<notes>(-1.0));
    CHECK(db.find<notes>(std::int64_t{-1}));
    CHECK(db.run<all_notes>().size() == 3);
}

TEST_CASE("text that is not UTF-8 is not stored, wherever the wrong byte is") {
    auto db = pdb::test::empty_database<diary>();
    auto tx = db.begin();
    for (std::size_t const size : {1, 2, 3, 4, 7, 8, 9, 16, 17, 32, 33, 100}) {
        for (std::size_t at = 0; at < size; ++at) {
            for (char const byte : {'\0', '\xe9'}) {
                note wrong{1, std::string(size, 'a')};
                wrong.text[at] = byte;
                CAPTURE(size, at);
                CHECK(thrown_by([&] { tx.insert(wrong); }) == "22021");
            }
        }
    }
    tx.insert(note{1, "caf\xc3\xa9"});
    std::string const latin = "caf\xe9";
    CHECK(thrown_by([&] { tx.update(note{1, latin}); }) == "22021");
    CHECK(thrown_by([&] { tx.save<&note::text>(note{1, latin}); }) == "22021");
    CHECK(thrown_by([&] { tx.run<retitle>("text"_arg = latin); }) == "22021");
    CHECK(thrown_by([&] { tx.insert(entry{.id = 1, .tags = {"fine", latin}}); }) == "22021");
    CHECK(thrown_by([&] { tx.insert(entry{.id = 1, .about = remarks{{{"Ada", latin}}}}); }) == "22021");
    CHECK(thrown_by([&] { tx.insert(entry{.id = 1, .about = remarks{{{latin, "Ada"}}}}); }) == "22021");
    CHECK(tx.find<notes>(1)->text == "caf\xc3\xa9");
}

TEST_CASE("dates and times keep their value or are refused") {
    using namespace std::chrono;
    auto db = pdb::test::empty_database<diary>();
    db.insert(std::vector<entry>{{.id = 1, .at = instant::min()}, {.id = 2, .at = instant::max()}});
    CHECK(pdb::civil_from_microseconds(pdb::timestamptz(instant::min()).microseconds).date.year == 1677);
    CHECK(db.find<entries>(1)->at == instant::min());
    CHECK(db.find<entries>(2)->at == floor<microseconds>(instant::max()));

    CHECK(thrown_by([] { return pdb::timestamptz(sys_seconds::max()); }) == "22008");
    CHECK(thrown_by([] { return pdb::timestamp(local_time<microseconds>::min()); }) == "22008");
    CHECK(thrown_by([] { return pdb::timestamptz(sys_time<duration<double>>::max()); }) == "22008");
    CHECK(thrown_by([] { return pdb::date(sys_days::min()); }) == "22008");
    CHECK(thrown_by([] { return pdb::date(year(2023) / February / 30); }) == "22008");
    CHECK(thrown_by([] { return instant(pdb::timestamptz(sys_days(year(3000) / January / 1))); }) == "22008");
    CHECK(thrown_by([] { return static_cast<sys_seconds>(pdb::timestamptz::infinity()); }) == "22008");
    CHECK(pdb::timestamp(pdb::date::infinity()) == pdb::timestamp::infinity());

    CHECK(thrown_by([&] { db.insert(entry{.id = 3, .day = pdb::date(-3'000'000)}); }) == "22008");
    constexpr sys_days earliest(year::min() / January / 1);  // C++ holds it, but SQL does not.
    CHECK(thrown_by([&] { db.insert(entry{.id = 3, .day = earliest}); }) == "22008");
    CHECK(thrown_by([&] { db.insert(entry{.id = 3, .stamp = earliest}); }) == "22008");
    CHECK(thrown_by([&] { db.insert(entry{.id = 3, .time = {24, 1}}); }) == "22008");
    CHECK(thrown_by([&] { db.insert(entry{.id = 3, .stamp = pdb::timestamptz(-(std::int64_t{1} << 62))}); }) ==
          "22008");
    db.insert(entry{.id = 3, .day = pdb::date::infinity(), .time = {24, 0}, .stamp = pdb::timestamptz::infinity()});
}

TEST_CASE("numbers keep their value or are refused") {
    static constexpr auto reweigh = pdb::from<entries> | pdb::where(pdb::col<&entry::flag> == mark::high) |
                                    pdb::assign<&entry::weight>("weight"_arg);
    auto db = pdb::test::empty_database<diary>();
    db.insert(entry{.id = 1, .about = remarks{.digest = ~std::uint64_t{0}}, .flag = mark::high});
    CHECK(db.run<reweigh>("weight"_arg = 0.5) == 1);
    static constexpr auto too_long = pdb::from<entries> | pdb::where(pdb::cast<pdb::decimal<4, 2>>(500) > 0);
    CHECK(thrown_by([&] { db.run<too_long>(); }) == "22003");
    CHECK(thrown_by([&] { db.run<reweigh>("weight"_arg = 1e300); }) == "22003");
    entry const stored = db.find<entries>(1).value();
    CHECK(stored.flag == mark::high);
    CHECK(stored.about->digest == ~std::uint64_t{0});
    CHECK_FALSE(pdb::document_view(stored.about.encode()).find("digest")->as_numeric().is_negative());
    remarks const undefined{.score = std::numeric_limits<double>::quiet_NaN()};
    CHECK(thrown_by([&] { db.insert(entry{.id = 2, .about = undefined}); }) == "22003");
}

TEST_CASE("a transaction that has ended refuses further work") {
    auto db = pdb::test::empty_database<diary>();
    db.insert(note{1});
    auto tx = db.begin();
    auto other = db.begin();
    SECTION("after commit") { tx.commit(); }
    SECTION("after rollback") { tx.rollback(); }
    SECTION("after a move") { other = std::move(tx); }
    CHECK_FALSE(tx.is_active());
    CHECK(thrown_by([&] { tx.insert(note{2}); }) == "25P01");
    CHECK(thrown_by([&] { tx.save(note{1}); }) == "25P01");
    CHECK(thrown_by([&] { tx.erase<notes>(1); }) == "25P01");
    CHECK(thrown_by([&] { tx.find<notes>(1); }) == "25P01");
    CHECK(thrown_by([&] { tx.run<all_notes>(); }) == "25P01");
    CHECK(thrown_by([&] { tx.commit(); }) == "25P01");
    CHECK(thrown_by([&] { tx.rollback(); }) == "none");
}

TEST_CASE("a transaction cannot end inside one of its writes") {
    auto db = pdb::test::empty_database<diary>();
    auto tx = db.begin();
    auto const committing =
        std::views::iota(1, 3) | std::views::transform([&](int id) { return tx.commit(), note{id}; });
    CHECK(thrown_by([&] { tx.insert(committing); }) == "55000");
    CHECK(tx.is_active());
}

TEST_CASE("an empty result and a database that was moved from throw") {
    auto db = pdb::test::empty_database<diary>();
    CHECK(thrown_by([&] { return db.run<all_notes>().front().id; }) == "2202E");
    CHECK(thrown_by([&] { return db.run<all_notes>().back().id; }) == "2202E");
    auto const other = std::move(db);
    CHECK(thrown_by([&] { db.find<notes>(1); }) == "55000");
    CHECK(thrown_by([&] { db.insert(note{1}); }) == "55000");
}

TEST_CASE("a change whose conditions are all left out is refused") {
    static constexpr auto drop = pdb::from<notes> | pdb::where_given(pdb::col<&note::id> == "id"_arg) | pdb::erase();
    static constexpr auto drop_any = drop | pdb::allow_all_rows();
    auto db = pdb::test::empty_database<diary>();
    db.insert(std::vector<note>{{1}, {2}, {3}});
    CHECK(thrown_by([&] { db.run<drop>("id"_arg = std::optional<int>()); }) == "21000");
    CHECK(thrown_by([&] { db.run<drop>(); }) == "21000");
    CHECK(db.run<drop>("id"_arg = std::optional(2)) == 1);
    CHECK(db.run<drop_any>() == 2);
}

TEST_CASE("save waits for another insert of its key") {
    auto db = pdb::test::empty_database<diary>();
    auto first = db.begin();
    first.save(note{1, "first"});
    auto snapshot = db.begin(pdb::mvcc::isolation::repeatable_read);
    auto second = std::async(std::launch::async, [&] { return thrown_by([&] { db.save(note{1, "second"}); }); });
    CHECK(second.wait_for(std::chrono::milliseconds(100)) == std::future_status::timeout);
    SECTION("which commits") { first.commit(); }
    SECTION("which rolls back") { first.rollback(); }
    CHECK(second.get() == "none");
    CHECK(db.find<notes>(1)->text == "second");
    CHECK(thrown_by([&] { snapshot.save(note{1, "third"}); }) == "40001");
}

TEST_CASE("the address of a server does not become a directory") {
    auto const client = std::exchange(pdb::remote_database::connect, nullptr);  // as in a program without the client
    for (char const* const address : {"postgresql://app@127.0.0.1:1/db", "host=127.0.0.1 port=1"}) {
        CHECK(thrown_by([&] { pdb::open<diary>(address); }) == "0A000");
        CHECK_FALSE(std::filesystem::exists(address));
    }
    pdb::remote_database::connect = client;
}
