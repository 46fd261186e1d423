/// @file Defines the owner of a catalog object and the privileges that are granted on it.
#pragma once

#include <phantomdb/schema/object_id.hpp>
#include <phantomdb/schema/rights.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::schema {

/// Rights that one role has from another.
struct privilege_grant {
    object_id grantee = 0;  ///< 0: PUBLIC
    object_id grantor = 0;
    right_set rights = 0;
    right_set grantable = 0;  ///< WITH GRANT OPTION

    friend bool operator==(privilege_grant const&, privilege_grant const&) = default;
};

/// Who owns an object, and who may do what with it.
struct object_access {
    enum class privileges : std::uint8_t {
        by_default,  ///< what the kind of object allows where nobody has said GRANT or REVOKE
        listed,      ///< `grants`, and nothing else
        open,        ///< everybody has all: the object is from a version that kept no privileges
    };

    object_id owner = 0;  ///< 0: whoever owns the database
    privileges kept = privileges::by_default;
    std::vector<privilege_grant> grants;
};

/// pg_dump writes any other comment of that schema, and the lack of one.
inline constexpr char const* comment_of_public_schema = "standard public schema";

/// Of the schema `public` of a new database: everybody may use it, the database's owner may create in it.
inline object_access access_of_public_schema() {
    return {database_owner_role,
            object_access::privileges::listed,
            {{database_owner_role, database_owner_role, rights::of_schemas, 0},
             {0, database_owner_role, rights::usage, 0}}};
}

}  // namespace phantomdb::schema
