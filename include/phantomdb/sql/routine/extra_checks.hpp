/// @file Implements the optional checks that `plpgsql.extra_errors` and `plpgsql.extra_warnings` turn on.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/sql/routine/program.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::sql::pl {

enum class check_level : std::uint8_t { off, warning, error };

/// Returns what the session asks for when the check with this name fails.
inline check_level level_of_check(name_context& session, std::string_view check) {
    auto const lists_check = [&](std::string_view setting) {
        if (!session.settings.is_known(setting)) return false;
        std::string const list = in_capitals(session.settings.raw(setting));
        return list == "ALL" || list.find(in_capitals(std::string(check))) != list.npos;
    };
    if (lists_check("plpgsql.extra_errors")) return check_level::error;
    return lists_check("plpgsql.extra_warnings") ? check_level::warning : check_level::off;
}

/// Throws `failure`, sends it as a warning, or ignores it.
inline void report_check(session_context& session, check_level level, error const& failure) {
    if (level == check_level::error) throw failure;
    if (level == check_level::warning)
        session.note(severity::warning, failure.code, failure.message, failure.detail, failure.hint);
}

/// Reports that a row has another number of fields than the target of its assignment.
inline void report_field_count(session_context& session) {
    check_level const level = level_of_check(session, "strict_multi_assignment");
    if (level == check_level::off) return;
    report_check(session, level,
                 error(errc::datatype_mismatch, "number of source and target fields in assignment does not match")
                     .with_detail(std::string("strict_multi_assignment check of ") +
                                  (level == check_level::error ? "extra_errors" : "extra_warnings") + " is active.")
                     .with_hint("Make sure the query returns the exact list of columns."));
}

/// Reports each variable of a DECLARE section that hides an earlier name.
inline void report_shadowed_variables(session_context& session, program const& code) {
    check_level const level = level_of_check(session, "shadowed_variables");
    if (level == check_level::off) return;
    for (visible_name const& name : code.names) {
        if (code.variables[name.variable].line == 0) continue;  // Parameters and loop variables have no line.
        visible_name const* earlier = name.previous;
        while (earlier != nullptr && earlier->name != name.name) earlier = earlier->previous;
        if (earlier == nullptr) continue;
        report_check(
            session, level,
            error(errc::duplicate_alias, "variable \"" + name.name + "\" shadows a previously defined variable"));
    }
}

}  // namespace phantomdb::sql::pl
