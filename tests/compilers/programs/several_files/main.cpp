// A program of several files links although its schema has predicates, and the predicates keep their meaning.
#include <iostream>

#include "schema.hpp"

namespace packing_list {
namespace {

struct note {
    int height;
};
constexpr auto is_positive = pdb::col<&note::height> > 0;
using notes = pdb::table<"notes", note, pdb::check_constraint<"positive", is_positive>>;

}  // namespace
}  // namespace packing_list

int main() {
    int failures = 0;
    auto const expect = [&](bool holds, char const* description) {
        if (holds) return;
        std::cerr << "failed: " << description << '\n';
        ++failures;
    };
    packing_list::database db = phantomdb::in_memory<phantomdb::schema_of<packing_list::lines>>();
    expect(packing_list::try_insert(db, {1, 5, "nail", {}}).empty(), "a valid row is accepted");
    expect(packing_list::try_insert(db, {2, 0, "saw", {}}) == "23514", "the constraint keeps its number");
    expect(packing_list::try_insert(db, {3, 1, "nothing", {}}) == "23514", "the constraint keeps its text");
    expect(packing_list::try_insert(db, {4, 1, "nail", {}}) == "23505", "the partial index has the waiting rows");
    expect(packing_list::try_insert(db, {5, 1, "nail", "Eve"}).empty(), "the partial index has no other rows");
    expect(packing_list::first_checked_column(packing_list::notes::shape) == "height",
           "main.cpp has its own private constraint");
    expect(packing_list::stock_has_its_own_constraint(), "stock.cpp has its own private constraint");
    return failures == 0 ? 0 : 1;
}
