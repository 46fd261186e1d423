/// @file Defines the error for a value that its domain does not have.
#pragma once

#include <phantomdb/base/error.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec {

/// 23514, or 23502 where `rule` is empty: the domain's NOT NULL.
inline error outside_domain(std::string_view domain, std::string_view rule) {
    if (rule.empty())
        return {errc::not_null_violation, "domain " + std::string(domain) + " does not allow null values"};
    return error(errc::check_violation,
                 "value for domain " + std::string(domain) + " violates check constraint \"" + std::string(rule) + "\"")
        .on_constraint(std::string(rule));
}

}  // namespace phantomdb::exec
