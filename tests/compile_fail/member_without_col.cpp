// expect alone: a column is written col<&row::member>
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | where(col<&order::id> == 1);
#else
constexpr auto query = from<orders> | where(&order::id == "id"_arg);
#endif
