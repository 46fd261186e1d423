/// @file Defines `log_subject`: the session and the statement that an event of the log is about.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::sql::monitor {

/// Borrows from the session until its next statement. Empty or 0: not known.
struct log_subject {
    std::int32_t pid = 0;
    std::string_view user, database;
    std::string application;
    std::int64_t statement_id = 0;
    std::string_view trace_id{};
    std::uint64_t rows = 0;
};

}  // namespace phantomdb::sql::monitor
