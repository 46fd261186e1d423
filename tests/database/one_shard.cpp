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
