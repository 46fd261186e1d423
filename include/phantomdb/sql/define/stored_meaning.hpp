/// @file Declares what keeps stored SQL meaning the same when a DDL statement changes the objects that it names.
///
/// PostgreSQL stores views, constraints and SQL-standard routine bodies (RETURN, BEGIN ATOMIC) with their names resolved.
/// PhantomDB stores text. After each DDL statement, the texts that it may affect are bound against the catalog from
/// before and after the statement. Where the two differ, the text is rewritten to keep its old meaning. If that is
/// impossible, the statement fails, or with CASCADE drops the routine.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql::ddl {

using shared_catalog = std::shared_ptr<schema::catalog const>;

/// Makes the session see an earlier catalog while this object lives. The session must have no unfinished edit.
class earlier_catalog {
public:
    earlier_catalog(session_context& session, shared_catalog earlier)
        : session_(session), later_(std::exchange(session.context().catalog, std::move(earlier))) {}
    ~earlier_catalog() { session_.context().catalog = std::move(later_); }
    earlier_catalog(earlier_catalog const&) = delete;
    earlier_catalog& operator=(earlier_catalog const&) = delete;

private:
    session_context& session_;
    shared_catalog later_;
};

/// Runs after a DDL statement that began with the catalog `before`. Throws `dependent_objects_still_exist` or
/// `feature_not_supported`.
void preserve_stored_meanings(session_context& session, shared_catalog const& before, ast statement);

/// Returns false only if the text certainly contains none of the names.
bool mentions_any(std::string_view text, std::set<std::string> const& names);
/// Whether the query lists names for the columns of a function that returns a table's rows, and one of those columns
/// was dropped.
bool has_shifted_aliases(schema::catalog const& before, schema::catalog const& after, ast query);
/// Adds explicit casts to the arguments of the call at `location`, so that no other overload matches them better.
void cast_arguments(schema::catalog const& catalog, schema::routine_descriptor const& called, std::string_view text,
                    std::size_t location, text_edits& edits);

// --- routine_dependents.ipp

/// Keeps views, defaults, constraints, indexes and trigger conditions on their overloads after routines or operators
/// with these names have appeared. Throws `feature_not_supported`.
void preserve_overloads(session_context& session, shared_catalog const& before, std::set<std::string> const& names);

// --- bound_body.ipp

/// Returns the SQL-standard body with its dates and times in a form that no setting and no clock changes.
std::string body_with_settled_times(session_context& session, schema::routine_descriptor const& routine);

/// What a DDL statement leaves of a SQL-standard body.
struct preserved_body {
    std::optional<std::string> text;  ///< It is empty if no text has the old meaning.
    schema::object_id missing = 0;    ///< The id of a dropped object that the body uses, if that is the reason.
};
/// `routine` is from `before`, and `path` is its search path under the current names of the schemas. `overloaded` has
/// the names under which routines have appeared.
preserved_body preserve_body(session_context& session, shared_catalog const& before,
                             schema::routine_descriptor const& routine, std::string const& path,
                             std::set<std::string> const& overloaded);

}  // namespace phantomdb::sql::ddl
