/// @file Classifies the errors of a write that may have read outdated replicas. The SQL layer and the simulation of Raft
/// groups share these rules.
#pragma once

#include <phantomdb/base/error.hpp>

#include <string_view>

namespace phantomdb::cluster {

/// Returns whether the client may get the error once the leaders have confirmed the statement's reads.
inline bool depends_on_rows(error const& failure) {
    std::string_view const kind = failure.code.view().substr(0, 2);
    return kind == "21" || kind == "22" || kind == "23" || kind == "42" || kind == "44";
}

/// Until an attempt is checked, it may have read replicas of different age, so it can meet any other error too, such as
/// an index entry without a row. It has sent nothing yet. A cancel or an outage would only happen again.
inline bool restarts_unchecked_attempt(error const& failure) {
    return !depends_on_rows(failure) && !failure.code.view().starts_with("57");
}

}  // namespace phantomdb::cluster
