// Every public header compiles after the macros of Qt, Windows and X11, and leaves those macros defined.
#include "foreign_macros.inc"

#include <phantomdb/asio.hpp>
#include <phantomdb/checked_sql.hpp>
#include <phantomdb/client.hpp>
#include <phantomdb/crypto.hpp>
#include <phantomdb/database/collection.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/one_shard.hpp>
#include <phantomdb/database/query_profile.hpp>
#include <phantomdb/database/rows.hpp>
#include <phantomdb/database/saga.hpp>
#include <phantomdb/database/search.hpp>
#include <phantomdb/database/stated_facts.hpp>
#include <phantomdb/database/watch.hpp>
#include <phantomdb/debugger.hpp>
#include <phantomdb/exec/functions/regex.hpp>
#include <phantomdb/hana.hpp>
#include <phantomdb/phantomdb.hpp>
#include <phantomdb/ranges.hpp>
#include <phantomdb/search.hpp>
#include <phantomdb/serialization.hpp>
#include <phantomdb/server/listener.hpp>
#include <phantomdb/sql.hpp>
#include <phantomdb/sql/json_collection.hpp>
#include <phantomdb/sql/session.hpp>
#include <phantomdb/testing/fixture.hpp>
#include <phantomdb/testing/production_plans.hpp>
#include <phantomdb/testing/world.hpp>

#if !defined(emit) || !defined(slots) || !defined(Bool) || !defined(None)
#error "A header has removed one of the program's macros."
#endif
