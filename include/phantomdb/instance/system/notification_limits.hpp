/// @file Defines what a notification may hold.
#pragma once

#include <phantomdb/base/error.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::sql {

/// 22023 beyond PostgreSQL's limits, which clients may rely on.
inline void check_notification(std::string_view channel, std::string_view payload) {
    constexpr std::size_t channel_bytes_max = 63, payload_bytes_max = 7999;
    if (channel.empty()) throw error(errc::invalid_parameter_value, "channel name cannot be empty");
    if (channel.size() > channel_bytes_max) throw error(errc::invalid_parameter_value, "channel name too long");
    if (payload.size() > payload_bytes_max) throw error(errc::invalid_parameter_value, "payload string too long");
}

}  // namespace phantomdb::sql
