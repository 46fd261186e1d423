/// @file Defines how errors and notices are written.
#pragma once

#include "target.hpp"

#include <phantomdb/base/error.hpp>

#include <string>

namespace phantomsql {

/// Writes an error the way psql does: message, the line with a caret under the place, detail, hint.
std::string format_report(report const& said, std::string const& statement, bool colour);

inline report report_of(phantomdb::error const& failure) {
    return {"ERROR",         std::string(failure.code.view()),
            failure.message, failure.detail,
            failure.hint,    failure.context,
            failure.position};
}

}  // namespace phantomsql
