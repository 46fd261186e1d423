/// @file Defines the descriptor of a role, with its memberships and default privileges.
#pragma once

#include <phantomdb/schema/database_descriptor.hpp>
#include <phantomdb/schema/object_access.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::schema {

/// That a role belongs to another one. Kept with the member.
struct role_membership {
    object_id role = 0;     ///< which it belongs to
    object_id grantor = 0;  ///< who said so
    bool admin = false;     ///< the member may grant and revoke this membership
};

/// Privileges that new objects of a role get: ALTER DEFAULT PRIVILEGES. Kept with the role.
struct default_privileges {
    object_id database = 0;
    object_id schema =
        0;            ///< 0: all, and `grants` take the place of what the kind of object allows; else they are added
    char kind = 'r';  ///< as pg_default_acl has it: r tables, S sequences, f functions, T types, n schemas
    std::vector<privilege_grant> grants;
};

struct role_descriptor {
    static constexpr record_kind kind = record_kind::role;
    static constexpr kind_terms terms{"role", 0, pg_authid_id};

    object_id id = 0;
    std::string name;
    bool superuser = false;
    bool can_login = true;
    std::string password;  ///< SCRAM-SHA-256 verifier as PostgreSQL stores it, empty for none
    bool inherits = true;
    bool creates_roles = false, creates_databases = false;
    bool replicates = false;  ///< The role may use replication connections and slots.
    bool bypasses_row_security = false;
    std::int32_t connection_limit = -1;       ///< sessions at a time; -1: any number
    std::optional<std::int64_t> valid_until;  ///< of the password: µs since 2000-01-01 UTC, as in a timestamptz
    std::vector<role_membership> member_of;
    std::string comment;
    std::vector<default_privileges> defaults;
    std::vector<stored_setting> settings{};
};

}  // namespace phantomdb::schema
