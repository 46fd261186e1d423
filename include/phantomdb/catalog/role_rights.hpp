/// @file Defines what follows from memberships of roles: who belongs to whom, who may act for whom, who may grant a membership.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <algorithm>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct predefined_role {
    schema::object_id id;
    std::string_view name;
};
inline constexpr schema::object_id monitor_role = 3373, read_all_settings_role = 3374, read_all_stats_role = 3375;
inline constexpr schema::object_id signal_backend_role = 4200, read_all_data_role = 6181, write_all_data_role = 6182;
inline constexpr schema::object_id read_server_files_role = 4569;
/// These roles are not stored, and so cannot be changed.
inline constexpr predefined_role predefined_roles[] = {{monitor_role, "pg_monitor"},
                                                       {read_all_settings_role, "pg_read_all_settings"},
                                                       {read_all_stats_role, "pg_read_all_stats"},
                                                       {signal_backend_role, "pg_signal_backend"},
                                                       {read_server_files_role, "pg_read_server_files"},
                                                       {read_all_data_role, "pg_read_all_data"},
                                                       {write_all_data_role, "pg_write_all_data"}};

/// How far memberships reach: through all of them, or only through roles that inherit (INHERIT).
enum class membership : std::uint8_t { any, inherited };

/// Whether `member` is `role` or belongs to it, directly or through others. That superusers may act for everybody does not count.
inline bool belongs_to(schema::catalog const& catalog, schema::object_id member, schema::object_id role,
                       membership which = membership::any) {
    std::vector<schema::object_id> reached{member};
    for (std::size_t i = 0; i < reached.size(); ++i) {
        if (reached[i] == role) return true;
        auto const one = catalog.role(reached[i]);
        if (!one || (which == membership::inherited && !one->inherits)) continue;
        for (auto const& each : one->member_of) {
            if (std::ranges::find(reached, each.role) == reached.end()) reached.push_back(each.role);
        }
    }
    return false;
}

inline bool is_superuser(schema::catalog const& catalog, schema::object_id role) {
    auto const found = catalog.role(role);
    return found && found->superuser;
}

/// Whether `who` may do what `role` may do, without SET ROLE.
inline bool acts_for(schema::catalog const& catalog, schema::object_id who, schema::object_id role) {
    return is_superuser(catalog, who) || belongs_to(catalog, who, role, membership::inherited);
}

/// Whether `who` may read the settings that `is_restricted_setting` names, and see which file has set a value.
inline bool reads_all_settings(schema::catalog const& catalog, schema::object_id who) {
    return acts_for(catalog, who, read_all_settings_role) || acts_for(catalog, who, monitor_role);
}

/// Whether a superuser can log in with a password, even an expired one. Until then, local superusers need none.
inline bool has_superuser_password(schema::catalog const& catalog) {
    return std::ranges::any_of(catalog.roles(), [](auto const& entry) {
        return entry.second->superuser && entry.second->can_login && !entry.second->password.empty();
    });
}

/// Whether `who` may grant and revoke memberships in `role`: by the admin option of its own, or of a role it belongs to.
inline bool administers(schema::catalog const& catalog, schema::object_id who, schema::object_id role) {
    if (is_superuser(catalog, who)) return true;
    return std::ranges::any_of(catalog.roles(), [&](auto const& one) {
        return std::ranges::any_of(one.second->member_of,
                                   [&](auto const& each) { return each.role == role && each.admin; }) &&
               belongs_to(catalog, who, one.first);
    });
}

}  // namespace phantomdb::sql
