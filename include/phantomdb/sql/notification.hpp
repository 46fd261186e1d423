/// @file Defines `notification`: what NOTIFY sends to the sessions that LISTEN.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::sql {

struct notification {
    std::int32_t sender = 0;  ///< its pg_backend_pid
    std::string channel, payload;
};

/// All who listen share one copy of each.
using notification_list = std::vector<std::shared_ptr<notification const>>;

}  // namespace phantomdb::sql
