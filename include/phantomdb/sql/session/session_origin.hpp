/// @file Defines what a session keeps of the replication origin that it has set up. Private to the library.
#pragma once

#include <cstdint>
#include <string>

namespace phantomdb::sql {

/// As in PostgreSQL, the remote LSN and time outlast the transaction that sets them.
struct session_origin {
    std::uint16_t id = 0;  ///< It is 0 if no origin is set up.
    std::string name;
    std::uint64_t remote_lsn = 0;
    std::int64_t remote_time = 0;    ///< It is a `timestamptz`, or 0 if it is not set.
    std::uint64_t leader_epoch = 0;  ///< The session holds the origin only while this node leads in that epoch.
};

}  // namespace phantomdb::sql
