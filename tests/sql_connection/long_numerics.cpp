// Typed queries and writes keep all digits of a long numeric. Reading one into a C++ `numeric` fails unless that is exact.

#include <phantomdb/phantomdb.hpp>
#include <phantomdb/sql.hpp>

#include "support/catch.hpp"

namespace pdb = phantomdb;

struct wallet {
    int id;
    pdb::numeric coins;
};
using wallets = pdb::table<"wallets", wallet, pdb::primary_key<&wallet::id>>;
constexpr auto all_coins = pdb::from<wallets> | pdb::select(pdb::sum(pdb::col<&wallet::coins> * 2));

TEST_CASE("typed programs share tables with long numerics") {
    auto const data = pdb::instance::in_memory();
    pdb::database<pdb::schema_of<wallets>> db(data);
    pdb::connection sql(data);
    sql.query("alter table wallets add unit numeric default 1e40");
    sql.query("alter table wallets add worth numeric generated always as (coins * unit + 1) stored");
    sql.query("insert into wallets values (1, 1.5 + 1e-50)");
    CHECK_THROWS_AS(db.find<wallets>(1), pdb::error);
    CHECK_THROWS_AS(db.run<all_coins>(), pdb::error);
    sql.query("update wallets set coins = coins - 1e-50");  // What is left beyond 35 digits are zeros.
    CHECK(db.find<wallets>(1)->coins == pdb::numeric("1.5"));

    db.insert(wallet{2, 3});
    db.update(wallet{2, 4});
    auto const [sum] = *db.run<all_coins>().first();
    CHECK(*sum == 11);
    auto const rows = sql.query("select worth from wallets where id = 2");
    sql.query("update wallets set coins = 1e40");
    CHECK(rows[0][0].text() == "40000000000000000000000000000000000000001");
    CHECK_THROWS_AS(rows[0][0].as<pdb::numeric>(), pdb::error);
    CHECK_THROWS_AS(db.find<wallets>(2), pdb::error);
}

TEST_CASE("typed queries compute with all digits") {
    static constexpr auto coins = pdb::col<&wallet::coins>;
    static constexpr auto square = pdb::from<wallets> | pdb::assign<&wallet::coins>(coins * coins);
    // The groups and the sort outlive the batches of rows that their numbers come from.
    static constexpr auto equal_sums = pdb::from<wallets> | pdb::where(coins > 1) | pdb::group_by(coins + 1) |
                                       pdb::select(pdb::count(), pdb::round(pdb::max(coins), 2)) |
                                       pdb::order_by(pdb::desc(coins + 1));
    auto const data = pdb::instance::in_memory();
    pdb::database<pdb::schema_of<wallets>> db(data);
    pdb::connection sql(data);
    sql.query("insert into wallets select i, 1 + least(i % 4, 2) * 1e-50 from generate_series(1, 1200) i");
    using group = std::tuple<std::int64_t, pdb::numeric>;
    std::vector<group> groups;
    for (auto const& [count, most] : db.run<equal_sums>()) groups.emplace_back(count, std::optional(most).value());
    CHECK(groups == std::vector<group>{{600, 1}, {300, 1}});
    db.run<square>();
    CHECK(sql.query("select coins = 1 + 2e-50 + 1e-100 from wallets where id = 1")[0][0].as<bool>());
}
