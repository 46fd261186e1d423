#include <phantomdb/database/one_shard.hpp>
#include <phantomdb/query/arguments.hpp>
#include <phantomdb/query/dsl_functions.hpp>
#include <phantomdb/query/verbs.hpp>

#include "support/catch.hpp"

#include <string>

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::col;

namespace {

struct purchase {
    int id;
    int buyer;
    std::string code;
};
struct position {
    int purchase_id;
    int number;
    int amount;
};
struct label {
    std::string code;
    int number;
};

using purchases = pdb::table<"purchases", purchase, pdb::primary_key<&purchase::id>, pdb::unique<&purchase::code>>;
using positions = pdb::table<"positions", position, pdb::primary_key<&position::purchase_id, &position::number>,
                             pdb::foreign_key<&position::purchase_id, &purchase::id>>;
using labels = pdb::table<"labels", label, pdb::primary_key<&label::code, &label::number>,
                          pdb::foreign_key<&label::code, &purchase::code>>;

constexpr auto by_id = pdb::from<purchases> | pdb::where(col<&purchase::id> == "id"_arg);
constexpr auto by_other_id = pdb::from<purchases> | pdb::where(col<&purchase::id> == "other"_arg);
constexpr auto seventh = pdb::from<purchases> | pdb::where(col<&purchase::id> == 7);
constexpr auto by_code = pdb::from<purchases> | pdb::where(col<&purchase::code> == "code"_arg);
constexpr auto from_id = pdb::from<purchases> | pdb::where(col<&purchase::id> >= "id"_arg);
constexpr auto its_positions = pdb::from<positions> | pdb::where(col<&position::purchase_id> == "id"_arg);
constexpr auto of_seventh = pdb::from<positions> | pdb::where(col<&position::purchase_id> == 7);
constexpr auto of_eighth = pdb::from<positions> | pdb::where(col<&position::purchase_id> == 8);
constexpr auto with_positions = by_id | pdb::join<positions>(col<&position::purchase_id> == col<&purchase::id>);
constexpr auto with_strangers = by_id | pdb::join<positions>(col<&position::purchase_id> == col<&purchase::buyer>);
constexpr auto its_labels = pdb::from<labels> | pdb::where(col<&label::code> == "code"_arg);
constexpr auto changes_amounts = its_positions | pdb::assign<&position::amount>(0);
constexpr auto moves_positions = its_positions | pdb::assign<&position::purchase_id>(0);

struct remark {
    int purchase_id;
    int number;
    int line;
};
template <pdb::fixed_string Name, class... Options>
using position_table =
    pdb::table<Name, position, pdb::primary_key<&position::purchase_id, &position::number>, Options...>;
using by_purchase = pdb::shard_by<&position::purchase_id>;
using remarks = pdb::table<"remarks", remark, pdb::primary_key<&remark::purchase_id, &remark::number, &remark::line>,
                           pdb::foreign_key<pdb::members_of<remark, &remark::purchase_id, &remark::number>,
                                            pdb::members_of<position, &position::purchase_id, &position::number>>>;
using common_purchases = pdb::table<"common", purchase, pdb::primary_key<&purchase::id>, pdb::placed_everywhere>;

constexpr auto of_purchase = pdb::where(col<&position::purchase_id> == "id"_arg);
constexpr auto by_key_prefix = pdb::from<position_table<"loose">> | of_purchase;
constexpr auto by_shard_key = pdb::from<position_table<"sharded", by_purchase>> | of_purchase;
constexpr auto renumbers = by_shard_key | pdb::assign<&position::number>(0);
constexpr auto changes_shard_key = by_shard_key | pdb::assign<&position::purchase_id>(0);
constexpr auto its_remarks = pdb::from<remarks> | pdb::where(col<&remark::purchase_id> == "id"_arg);
constexpr auto reads_common = pdb::from<common_purchases> | pdb::where(col<&purchase::buyer> == 1);
constexpr auto erases_common = reads_common | pdb::erase();

template <class... Options>
std::string problem_with() {
    return std::string(position_table<"t", Options...>::first_problem().view());
}

}  // namespace

TEST_CASE("a row and its children are in one shard") {
    STATIC_REQUIRE(pdb::one_shard<by_id>);
    STATIC_REQUIRE(pdb::one_shard<its_positions>);
    STATIC_REQUIRE(pdb::one_shard<with_positions>);
    STATIC_REQUIRE(pdb::one_shard<by_id, its_positions, changes_amounts>);
    STATIC_REQUIRE(pdb::one_shard<seventh, of_seventh>);
}

TEST_CASE("ranges, indexes, other keys and moved rows may be in several shards") {
    STATIC_REQUIRE_FALSE(pdb::one_shard<from_id>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<by_code>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<with_strangers>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<by_id, by_other_id>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<seventh, of_eighth>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<by_id, of_seventh>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<by_id, its_labels>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<moves_positions>);
}

TEST_CASE("rows with one shard key are in one shard, and so are their children") {
    STATIC_REQUIRE(pdb::one_shard<by_shard_key, renumbers, its_remarks>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<by_key_prefix>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<by_shard_key, by_key_prefix>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<changes_shard_key>);
}

TEST_CASE("a table that is placed everywhere can be read from any shard, and colocates no children") {
    STATIC_REQUIRE(pdb::one_shard<by_shard_key, reads_common>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<erases_common>);
    STATIC_REQUIRE_FALSE(pdb::one_shard<reads_common, its_positions>);
}

TEST_CASE("a table has at most one shard key and one placement") {
    CHECK(problem_with<by_purchase>().empty());
    CHECK(problem_with<by_purchase, by_purchase>().ends_with("has more than one shard_by"));
    CHECK(problem_with<pdb::placed_everywhere, pdb::placed_by_region>().ends_with("has more than one placement"));
    CHECK(problem_with<pdb::shard_by<>>().ends_with("names no member"));
}
