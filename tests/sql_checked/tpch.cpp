// The SQL of the benchmark's 22 queries is read back to their IR.
#include "../../benchmarks/typed/tpch_schema.hpp"
#include "read_back.hpp"
#include "support/catch.hpp"

namespace {

template <auto const&... Queries>
std::vector<bench::tpch::typed_query> read_all_back() {
    for (std::string const& difference : {phantomdb::test::read_back(Queries.terms)...}) CHECK(difference == "");
    return std::vector<bench::tpch::typed_query>(sizeof...(Queries));
}

}  // namespace

// With its own `typed_queries`, the benchmark would compile a plan for each query.
#define typed_queries read_all_back
// NOLINTBEGIN(bugprone-suspicious-include)
#include "../../benchmarks/typed/tpch_first.cpp"
#include "../../benchmarks/typed/tpch_last.cpp"
#define order_year middle_order_year  // Two of the files define this name.
#include "../../benchmarks/typed/tpch_middle.cpp"
// NOLINTEND(bugprone-suspicious-include)

TEST_CASE("checked SQL reads the TPC-H queries as their verbs") {
    using namespace bench::tpch;
    CHECK(first_queries().size() + middle_queries().size() + last_queries().size() == 22);
}
