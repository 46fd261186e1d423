/// @file Defines the row-level security of a table: its switches and its policies.
///
/// Each condition of a policy is a view that no name finds, `SELECT FROM ONLY table WHERE (condition)`. Renames and
/// dependencies therefore treat it like any other view.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

inline constexpr std::uint32_t pg_policy_id = 3256;

/// The letters are those of `pg_policy.polcmd`, and are stored.
enum class policy_command : char { all = '*', select = 'r', insert = 'a', update = 'w', erase = 'd' };

struct policy_descriptor {
    std::uint32_t id = 0;
    std::string name;
    policy_command command = policy_command::all;
    bool is_permissive = true;
    std::vector<std::uint32_t> roles;              ///< It is empty for PUBLIC.
    std::uint32_t using_view = 0, check_view = 0;  ///< A missing clause has 0.
    std::string comment;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & id & name & command & is_permissive & roles & using_view & check_view & comment;
    }
};

struct row_security_descriptor {
    bool is_enabled = false;
    bool is_forced = false;                   ///< The policies also apply to the table's owner.
    std::vector<policy_descriptor> policies;  ///< They are sorted by name.

    bool is_used() const { return is_enabled || is_forced || !policies.empty(); }

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & is_enabled & is_forced & policies;
    }
};

}  // namespace phantomdb::schema
