// This file uses the database that main.cpp opens. Both files also have a private table, with the same names in each.
#include "schema.hpp"

namespace packing_list {
namespace {

struct note {
    int weight;
};
constexpr auto is_positive = pdb::col<&note::weight> > 0;
using notes = pdb::table<"notes", note, pdb::check_constraint<"positive", is_positive>>;

}  // namespace

std::string try_insert(database& db, line const& row) {
    try {
        db.insert(row);
        return "";
    } catch (pdb::error const& failure) {
        return std::string(failure.code.view());
    }
}

bool stock_has_its_own_constraint() { return first_checked_column(notes::shape) == "weight"; }

}  // namespace packing_list
