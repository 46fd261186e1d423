// Compiled with the header that phantomsql --facts prints for tables.sql.
#include "production.hpp"

#include <phantomdb/database/planned.hpp>
#include <phantomdb/query/arguments.hpp>
#include <phantomdb/query/dsl_functions.hpp>
#include <phantomdb/testing/production_plans.hpp>

#include <optional>

namespace pdb = phantomdb;
using namespace pdb::literals;

struct ticket {
    int id;
    int state;
    int customer;
    std::optional<int> closed;
};
BOOST_HANA_ADAPT_STRUCT(ticket, id, state, customer, closed);

template <class... Facts>
using tickets =
    pdb::table<"tickets", ticket, pdb::primary_key<&ticket::id>, pdb::index<"by_state", &ticket::state>,
               pdb::index<"by_customer", &ticket::customer>, pdb::renamed<&ticket::customer, "customer_id">, Facts...>;
using exported = pdb::facts_from<production::facts>;

template <class... Facts>
constexpr auto wanted = pdb::from<tickets<Facts...>> | pdb::where(pdb::col<&ticket::state> == "state"_arg and
                                                                  pdb::col<&ticket::customer> == "customer"_arg);

static_assert(pdb::must_use_index<wanted<exported>, "by_customer">);
static_assert(pdb::must_use_index<wanted<pdb::facts_from<production::facts, "other">>, "by_state">);
static_assert(pdb::must_use_index<wanted<exported, pdb::distinct_count<&ticket::state, 9000>>, "by_state">);

// The plan that a program has, held against production.
constexpr auto closed_tickets = pdb::from<tickets<>> | pdb::where(pdb::col<&ticket::closed> == "day"_arg);
template <auto Sentence>
constexpr bool begins(std::string_view text) {
    return pdb::wording(Sentence.a, Sentence.b, Sentence.c, Sentence.d).view().starts_with(text);
}
static_assert(pdb::testing::must_scan_at_most<wanted<>, production::facts, 0>);
static_assert(pdb::testing::must_scan_at_most<closed_tickets, production::facts, 10'000>);
static_assert(pdb::testing::must_scan_at_most<closed_tickets, production::facts, 0, "nowhere">);
static_assert(begins<pdb::testing::problem_of_scans<closed_tickets, production::facts, 9'999>>(
    "phantomdb: the plan scans table `tickets`, which has 10000 rows"));
static_assert(pdb::testing::must_suit<wanted<exported>, production::facts>);
static_assert(pdb::testing::must_suit<closed_tickets, production::facts>);
static_assert(begins<pdb::testing::problem_of_access<wanted<exported>, production::facts, "other">>(
    "phantomdb: the plan reads table `tickets` by index `by_customer`; in production it is cheaper by index "
    "`by_state`"));

template <class... Facts>
constexpr auto facts_with() {
    return pdb::detail::typed_facts({&tickets<Facts...>::shape}).tables[0];
}
static_assert(facts_with<exported>().rows == 10000);
static_assert(facts_with<exported>().distinct[0] == 10000);
static_assert(facts_with<exported>().null_shares[3] == 0.75);
static_assert(facts_with<exported, pdb::row_count<5>>().rows == 5);
static_assert(facts_with<pdb::null_percent<&ticket::closed, 50>>().null_shares[3] == 0.5);
static_assert(facts_with<pdb::facts_from<production::facts, "nowhere">>().rows == 0);

static_assert(production::facts[2].name == "odd\"};\n#error \\");
static_assert(production::facts[2].columns[0].name == "ü7*/");
