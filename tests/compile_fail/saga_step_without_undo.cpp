// expect: a step without its undo can only be the last one of a saga
#include <phantomdb/database/saga.hpp>

namespace pdb = phantomdb;

struct booking {
    int seat;
};
constexpr auto nothing = [](auto&, booking&) {};

#ifndef PHANTOMDB_CONTROL
using trip = pdb::saga<"trip", booking, pdb::step<"mail", nothing>, pdb::step<"seat", nothing, nothing>>;
#else
using trip = pdb::saga<"trip", booking, pdb::step<"seat", nothing, nothing>, pdb::step<"mail", nothing>>;
#endif

trip::state_type state;
