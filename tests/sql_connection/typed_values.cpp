// Typed calls give the values that SQL gives on the same table, or an error.

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/sql.hpp>

#include "support/catch.hpp"

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

struct item {
    int id;
    std::string name{}, code{};
    pdb::decimal<8, 2> price{};
    std::vector<std::byte> digest{};
    std::vector<std::string> tags{};
};
using items = pdb::table<"items", item, pdb::primary_key<&item::id>>;
constexpr auto id = pdb::col<&item::id>;
constexpr auto name = pdb::col<&item::name>;
constexpr auto code = pdb::col<&item::code>;

struct shop {
    pdb::instance data = pdb::instance::in_memory();
    pdb::database<pdb::schema_of<items>> db{data};
    pdb::connection sql{data};
};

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

/// Returns the members that a query orders, changes the case of, and compares.
template <auto const& Query>
auto uses_of() {
    static_assert(pdb::query::lowered<Query>.problem.empty());
    auto const uses = pdb::detail::text_uses_of<Query>.list();
    return uses.empty() ? std::vector<std::uint64_t>() : std::vector{uses[0].ordered, uses[0].cased, uses[0].compared};
}

}  // namespace

TEST_CASE("a query that is built at run time owns its constants") {
    shop s;
    std::string const wanted(30, 'w');
    s.db.insert(std::vector<item>{{.id = 1, .name = wanted, .digest = {std::byte{39}}, .tags = {"it's"}}, {.id = 2}});
    auto const by_name = pdb::from<items> | pdb::where(name == std::string(30, 'w'));
    auto const by_option = pdb::from<items> | pdb::where_opt(name, std::optional(wanted));
    auto const by_case =
        pdb::from<items> | pdb::where(pdb::when(id == 2, std::string(30, 'x')).otherwise(std::string(30, 'w')) == name);
    auto const argument = "name"_arg = std::string(30, 'w');
    std::vector<std::string> const reusing_the_memory(8, std::string(30, 'z'));
    CHECK(s.db.run(by_name).size() == 1);
    CHECK(s.db.run(by_option).size() == 1);
    CHECK(s.db.run(by_case).size() == 1);
    CHECK(s.db.run(pdb::from<items> | pdb::where(name == "name"_arg), argument).size() == 1);

    CHECK(s.db.run(pdb::from<items> | pdb::where(pdb::col<&item::digest> == std::vector{std::byte{39}})).front().id ==
          1);
    CHECK(
        s.db.run(pdb::from<items> | pdb::where(pdb::col<&item::tags> == std::vector<std::string>{"it's"})).front().id ==
        1);
}

TEST_CASE("a query that is run as a value checks its text and its conditions") {
    shop s;
    s.db.insert(std::vector<item>{{.id = 1, .price = "1.26"}, {.id = 2}});
    CHECK(thrown_by([&] { s.db.run(pdb::from<items> | pdb::assign<&item::name>(std::string("a\0b", 3))); }) == "22021");
    CHECK(thrown_by([&] { s.sql.query("update items set tags = $1", std::vector<std::string>{"caf\xe9"}); }) ==
          "22021");
    CHECK(thrown_by([&] { s.sql.query("select $1::text", std::optional<std::string>("caf\xe9")); }) == "22021");
    CHECK(thrown_by([&] { s.sql.query("select 1 where false").front(); }) == "2202E");
    CHECK(thrown_by([&] { s.sql.query("select 1")[0][1]; }) == "42703");
    CHECK(s.db.run(pdb::from<items> | pdb::where(pdb::cast<pdb::decimal<8, 1>>(pdb::col<&item::price>) == 1.3_dec))
              .size() == 1);

    auto const drop = pdb::from<items> | pdb::where_opt(id, std::optional<int>()) |
                      pdb::where_given(name == "name"_arg) | pdb::erase();
    CHECK(thrown_by([&] { s.db.run(drop); }) == "21000");
    CHECK(s.db.run(drop, "name"_arg = "nobody").empty());
    CHECK(s.db.run(drop | pdb::allow_all_rows()).size() == 2);
}

TEST_CASE("a SERIALIZABLE transaction with SQL cannot end inside one of its queries") {
    shop s;
    s.db.insert(item{1});
    auto tx = s.db.begin(pdb::mvcc::isolation::serializable);
    pdb::connection within(tx);
    CHECK(thrown_by([&] { tx.for_each<pdb::from<items>>([&](item const&) { tx.commit(); }); }) == "55000");
    tx.commit();
    tx.rollback();
    CHECK(thrown_by([&] { within.query("select 1"); }) == "25P01");
}

TEST_CASE("a stored number is not rounded to fit its member") {
    shop s;
    s.sql.run("alter table items alter price type numeric(10, 4)");
    s.db.insert(item{.id = 1, .price = "1.20"});
    CHECK(s.db.find<items>(1)->price == 1.20_dec);
    s.sql.run("update items set price = 1.2345");
    CHECK(thrown_by([&] { s.db.find<items>(1); }) == "22003");
    CHECK(thrown_by([&] { s.db.run<pdb::from<items>>(); }) == "22003");
    CHECK(thrown_by([&] { s.db.run(pdb::from<items>); }) == "22003");
    CHECK(s.sql.query("select price from items")[0][0].as<pdb::decimal<8, 2>>() == 1.23_dec);
}

TEST_CASE("a constant query is refused just where a collation would decide its result") {
    static constexpr auto by_name = pdb::from<items> | pdb::select(id) | pdb::order_by(name);
    static constexpr auto named = pdb::from<items> | pdb::where(name == "b") | pdb::select(id) | pdb::order_by(code);
    shop s;
    s.db.insert(std::vector<item>{{1, "B"}, {2, "a"}, {3, "b"}});
    CHECK(std::get<0>(s.db.run<by_name>().front()) == 1);

    s.sql.run(R"(alter table items alter name type text collate "und-x-icu")");
    CHECK(thrown_by([&] { s.db.run<by_name>(); }) == "0A000");
    CHECK(thrown_by([&] { s.db.begin().run<by_name>(); }) == "0A000");
    CHECK(std::get<0>(s.db.run(by_name).front()) == 2);
    CHECK(s.db.run<named>().size() == 1);

    s.sql.run("create collation any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
    s.sql.run("alter table items alter name type text collate any_case");
    CHECK(thrown_by([&] { s.db.run<named>(); }) == "0A000");
    CHECK(s.db.run(named).size() == 2);

    s.sql.run("create database sorted locale_provider icu icu_locale 'und' template template0");
    pdb::database<pdb::schema_of<items>> sorted(s.data, {.database = "sorted"});
    CHECK(thrown_by([&] { sorted.run<by_name>(); }) == "0A000");
}

TEST_CASE("a primary key with a nondeterministic collation is not searched by its bytes") {
    struct login {
        std::string name;
    };
    using logins = pdb::table<"logins", login, pdb::primary_key<&login::name>>;
    shop s;
    s.sql.run("create collation any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false)");
    s.sql.run("create table logins (name text collate any_case primary key); insert into logins values ('Ada')");
    CHECK(thrown_by([&] { pdb::database<pdb::schema_of<logins>>(s.data).find<logins>("ada"); }) == "42804");
}

TEST_CASE("uses of text are traced through functions, groups and subqueries") {
    static constexpr auto copied = pdb::from<items> | pdb::select(name, pdb::length(code)) | pdb::order_by(id);
    static constexpr auto grouped =
        pdb::from<items> | pdb::group_by(name) | pdb::select(pdb::upper(name), pdb::max(pdb::substr(code, 2)));
    static constexpr auto unique = pdb::from<items> | pdb::select(code) | pdb::distinct() | pdb::order_by(code);
    static constexpr auto nested =
        pdb::from<items> | pdb::where(pdb::value_of(pdb::from<items> | pdb::select(code) | pdb::take(1)) < "m",
                                      pdb::in(name, "names"_arg));
    using members = std::vector<std::uint64_t>;
    CHECK(uses_of<copied>().empty());
    CHECK(uses_of<grouped>() == members{4, 2, 2});
    CHECK(uses_of<unique>() == members{4, 0, 4});
    CHECK(uses_of<nested>() == members{4, 0, 2});
}

TEST_CASE("a typed write that meets no row fires statement triggers") {
    static constexpr auto recode = pdb::from<items> | pdb::assign<&item::code>("x");
    shop s;
    s.sql.run(R"(create table log (n serial, what text);
        create function note() returns trigger language plpgsql as $$ begin
            insert into log (what) values (tg_when || ' ' || tg_op); return null; end $$;
        create trigger early before insert or delete on items execute function note();
        create trigger late after update of code on items execute function note())");
    auto const logged = [&] {
        return s.sql
            .query("with d as (delete from log returning *) select string_agg(what, ', ' order by n) from d")[0][0]
            .text();
    };
    s.db.insert(std::vector<item>{});
    CHECK_FALSE(s.db.update(item{1}));
    CHECK_FALSE(s.db.erase<items>(1));
    CHECK(s.db.run<recode>() == 0);
    CHECK(logged() == "BEFORE INSERT, AFTER UPDATE, BEFORE DELETE, AFTER UPDATE");
    s.db.save(item{1});
    s.db.save(item{1});
    s.db.save<&item::name>(item{1});
    CHECK(logged() == "BEFORE INSERT, AFTER UPDATE, BEFORE INSERT, AFTER UPDATE, BEFORE INSERT");
}

TEST_CASE("the check names rows with text that is not UTF-8, and a program can correct them") {
    shop s;
    s.db.insert(std::vector<item>{{.id = 1, .name = "cafe"}, {.id = 2, .tags = {"cafe"}}, {.id = 3, .name = "tea"}});
    auto const table = static_cast<pdb::schema::object_id>(
        s.sql.query("select 'items'::regclass::oid::bigint")[0][0].as<std::int64_t>());
    {  // This stores the bytes as earlier versions did.
        auto raw = s.db.directory().parts().begin({});
        auto const view = raw.view();
        auto rows = view.scan(pdb::storage::object_prefix(table), pdb::storage::object_end(table));
        for (pdb::storage::slice row; rows.next(row);) {
            std::string bytes(row.value);
            if (auto const at = bytes.find("cafe"); at != bytes.npos) bytes[at + 3] = '\xe9';
            raw.put(row.key, bytes);
        }
        raw.commit();
    }
    auto const findings = s.sql.query("select * from phantomdb_check()");
    REQUIRE(findings.size() == 2);
    CHECK_THAT(findings[0][1].text(), pdb::test::contains(R"(row (id)=(1) has an invalid value in column "name")"));
    CHECK_THAT(findings[1][1].text(), pdb::test::contains(R"(row (id)=(2) has an invalid value in column "tags")"));
    CHECK(s.db.find<items>(1)->name == "caf\xe9");
    s.db.update(item{1, "caf\xc3\xa9"});
    s.db.erase<items>(2);
    CHECK(pdb::check(s.data).empty());
}
