/// @file Defines how collations are found, defined and applied to a statement; sql/collation/ implements it. Private to the library.
#pragma once

#include <phantomdb/schema/collation.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/value/type.hpp>

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

class session_context;
class system_rows;

// --- icu.ipp

/// "default", "C" and their like, and for each locale of ICU "de-AT-x-icu", "de_AT" and "de_AT.utf8".
std::vector<schema::collation_descriptor> const& built_in_collations();
/// 22023 unless ICU can order by it.
void require_locale(schema::collation_descriptor const& collation);

// --- catalog.ipp

constexpr bool is_collatable(type_id type) {
    type_id const plain = is_array(type) ? element_of(type) : type;
    return is_string(plain) && plain != type_id::char_;
}
/// 42804.
void require_collatable(type_id type, int position);
/// 42704. `is_stored`: the name is from a definition, which may have been made under another search path.
schema::collation_descriptor collation_named(name_space const& names, ast_list name, int position,
                                             bool is_stored = false);
/// The collation of a new column or domain. `clause` may be empty, `domain` 0.
schema::collation_descriptor column_collation(session_context& session, ast clause, type_id type,
                                              schema::object_id domain, std::string_view text);
/// What the options of CREATE DATABASE say.
schema::collation_descriptor database_collation(session_context& session, ast_list options);
/// Runs CREATE COLLATION, ALTER COLLATION … OWNER TO or DROP COLLATION, and returns the command tag.
std::string define_collation(session_context& session, ast node, std::string_view text);
void fill_collation(system_rows& rows);

// --- apply.ipp

inline bool is_collate_mark(query::expression const& e) {
    return e.kind == query::expression_kind::cast && e.detail != query::none;
}

/// Makes a bound statement compare sort keys wherever a collation orders its text. COLLATE stands in it as a cast whose `detail` is a place
/// in `written`. 42P21 and 42P22 where collations conflict. Does next to nothing where no collation is involved.
void apply_collations(bound_statement& statement, bind_context const& context,
                      std::span<schema::collation_descriptor const> written);

}  // namespace phantomdb::sql
