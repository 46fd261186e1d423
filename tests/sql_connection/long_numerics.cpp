// A program reads 35 digits of a longer numeric, and its writes keep all digits of what the table computes.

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
