/// @file Defines how lists of privileges change and read: what GRANT adds, what REVOKE takes, and the text of `relacl`.
///
/// Pure functions over `schema::privilege_grant`. As in PostgreSQL, a role that owns an object always has all grant options for it, and
/// rights that somebody granted go when that role loses its grant option.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <string>
#include <vector>

namespace phantomdb::sql {

using privilege_list = std::vector<schema::privilege_grant>;

/// What the kind of object allows where nobody has said GRANT or REVOKE. `kind` is the letter of pg_default_acl, `d` for databases,
/// `c` for columns, which have nothing of their own.
privilege_list default_privileges_of(char kind, schema::object_id owner);
/// All rights there are for the kind.
schema::right_set all_rights_of(char kind);

/// Adds rights of one role from one grantor. 0LP01 if the grantor has its grant option from the grantee.
void grant_rights(privilege_list& list, schema::privilege_grant const& given, schema::object_id owner,
                  schema::catalog const& catalog);
/// Takes them away, with what the grantee granted by them; without `cascade` that is refused with 2BP01.
void revoke_rights(privilege_list& list, schema::privilege_grant const& taken, schema::object_id owner, bool cascade,
                   schema::catalog const& catalog);
/// Puts one role in the place of another, as grantor and as grantee.
void replace_role(privilege_list& list, schema::object_id before, schema::object_id after);
/// Whether both say the same, in any order.
bool same_privileges(privilege_list a, privilege_list b);

/// `clerk=r*w/postgres`.
std::string privilege_text(schema::privilege_grant const& one, schema::catalog const& catalog);
/// All of them as an array of text: `{postgres=arwdDxt/postgres,=r/postgres}`.
std::string privileges_array(privilege_list const& list, schema::catalog const& catalog);

}  // namespace phantomdb::sql
