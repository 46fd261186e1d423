/// @file Defines the prepared statements and portals that a session keeps for its client. Private to the library.
#pragma once

#include <phantomdb/sql/session/statement_cache.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace phantomdb::sql {

class portal;
class prepared_statement;

/// The session's thread uses it. Other threads read the two counters.
struct client_objects {
    std::map<std::string, std::shared_ptr<prepared_statement const>, std::less<>> prepared;
    std::map<std::string, std::shared_ptr<portal>, std::less<>> portals;  ///< Cursors are among them.
    statement_cache statements;
    std::atomic<std::uint64_t> cache_hits{0}, cache_misses{0};
};

}  // namespace phantomdb::sql
