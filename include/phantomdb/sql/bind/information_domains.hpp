/// @file Lists the domains of `information_schema`, which can be the target of a cast. Private to the library.
#pragma once

#include <phantomdb/value/type.hpp>

#include <string>
#include <string_view>

namespace phantomdb::sql {

struct information_domain {
    std::string_view name;
    sql_type base;
    std::string_view check{}, constraint{};

    /// Returns an expression that is `arg1`, or fails with `check_violation`.
    std::string checked_value() const {
        return "case when not (" + std::string(check) +
               ") then phantom_raise('23514', 'value for domain information_schema." + std::string(name) +
               " violates check constraint \"" + std::string(constraint) +
               "\"')::" + std::string(facts(base.id).pg_name) + " else arg1 end";
    }
};

inline constexpr information_domain information_domains[] = {
    {"cardinal_number", {type_id::int4}, "arg1 >= 0", "cardinal_number_domain_check"},
    {"character_data", {type_id::varchar}},
    {"sql_identifier", {type_id::name}},
    {"time_stamp", {type_id::timestamptz, 2}},
    {"yes_or_no", {type_id::varchar, 3}, "arg1 in ('YES', 'NO')", "yes_or_no_check"}};

}  // namespace phantomdb::sql
