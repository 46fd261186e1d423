/// @file Defines `standard_bodies`: how a dump writes the routines that have a body with RETURN or BEGIN ATOMIC.
#pragma once

#include "dump_programs.hpp"
#include "queries.hpp"

#include <string>

namespace phantomsql {

/// A SQL-standard body is bound when its routine is created, so the objects that it uses must exist by then. Defaults
/// and views may in turn call the routine. A dump therefore creates such a routine twice: first with a body that fails
/// when it is called, and after the views with its own body. An object of this class belongs to one dump.
class standard_bodies {
public:
    /// Reads the catalog in the dump's transaction. Throws `report`.
    explicit standard_bodies(target& from) {
        try {
            all_or_nothing(from, [&] {
                has_any_ = !fetch(from, "SELECT 1 FROM pg_proc WHERE oid >= 16384 AND prosqlbody IS NOT NULL").empty();
            });
        } catch (report const& failure) {
            if (failure.code != "42703") throw;  // An older server lacks the column, and has no such bodies.
        }
        if (!has_any_) return;
        // PhantomDB's `pg_get_functiondef` ends with the stored body, whose names may lack their schemas.
        if (is_phantomdb(from)) shown_body_ = "x.prosqlbody";
        for (auto const& row : fetch(from, users_of_later_objects)) late_ids_ += (has_late() ? ", " : "") + *row[0];
    }

    bool has_late() const { return !late_ids_.empty(); }

    /// Returns an expression for the statement that creates the routine `x`.
    std::string first_definition() const {
        std::string const plain = "pg_get_functiondef(x.oid) || ';'";
        if (!has_any_) return plain;
        std::string const late =
            " WHEN x.oid IN (" + late_ids_ + ") THEN " + with_body("'AS ''SELECT body_follows_the_views'''");
        return "CASE WHEN x.prosqlbody IS NULL THEN " + plain + (has_late() ? late : "") + " ELSE " +
               with_body(qualified_body) + " END";
    }

    /// Returns a query for the statements that give the routines their own bodies. Call it only if `has_late`.
    std::string late_definitions() const {
        return "SELECT " + with_body(qualified_body) +
               " FROM pg_proc x JOIN pg_namespace n ON n.oid = pronamespace WHERE x.prosqlbody IS NOT NULL AND" +
               made_by_user("pg_proc") + "AND x.oid IN (" + late_ids_ + ") ORDER BY x.oid";
    }

private:
    static constexpr char const* qualified_body = "pg_get_function_sqlbody(x.oid)";
    static constexpr char const* users_of_later_objects = R"(SELECT DISTINCT objid FROM pg_depend
        WHERE classid = 'pg_proc'::regclass AND objid >= 16384 AND (refclassid = 'pg_class'::regclass
           OR refclassid = 'pg_type'::regclass AND refobjid IN (SELECT oid FROM pg_type WHERE typtype <> 'e')
           OR refclassid = 'pg_proc'::regclass AND refobjid IN (SELECT aggfnoid::oid FROM pg_aggregate)))";

    /// Returns an expression for the definition of `x`, with the expression `body` in place of its body.
    std::string with_body(std::string const& body) const {
        return "left(pg_get_functiondef(x.oid), -1 - length(" + shown_body_ + ")) || " + body + " || E'\\n;'";
    }

    bool has_any_ = false;
    std::string shown_body_ = qualified_body;  ///< This expression is the text that a definition ends with.
    std::string late_ids_;                     ///< The ids are separated by commas.
};

}  // namespace phantomsql
