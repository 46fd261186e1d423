// Compiled with -fsanitize=undefined, under which g++ takes fewer comparisons of addresses for constant expressions.
#include <phantomdb/phantomdb.hpp>

#include "database/order_system.hpp"

namespace order_system {

using pdb::from, pdb::select, pdb::where;

constexpr auto pairs = from<customers> | pdb::full_join<orders>(coupon == customer_id) | select(name, order_id);
static_assert(pdb::scans<pairs>);

constexpr auto unused = from<customers> | where(!pdb::exists(from<orders> | where(coupon == customer_id)));
constexpr auto kept = unused | pdb::skip_rewrites<"unnest_subqueries">();
static_assert(!pdb::rescans<unused> && pdb::rescans<kept>);

}  // namespace order_system
