/// @file Defines the authentication rules and user name maps, and which of them apply to a client.
#pragma once

#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/access/client_identity.hpp>
#include <phantomdb/sql/access/rule_file.hpp>

#include <map>
#include <optional>

namespace phantomdb::sql::access {

/// A line with a problem has only its place.
struct hba_rule {
    rule_place place;
    std::string type{};
    rule_field databases{}, users{};
    rule_token address{};
    std::string netmask{};  ///< It is empty for a keyword or a host name.
    std::string method{};
    std::map<std::string, std::string, std::less<>> options{};

    std::string option(std::string_view name, std::string const& fallback = {}) const {
        auto const entry = options.find(name);
        return entry != options.end() ? entry->second : fallback;
    }
};

struct ident_mapping {
    rule_place place;
    std::string map{};
    rule_token system_user{}, role{};
};

/// It is immutable once read, so any thread may use it.
struct rule_set {
    std::vector<hba_rule> rules;
    std::vector<ident_mapping> mappings;

    /// Throws `config_file_error` for the first line with a problem, and if there is no rule.
    void require_valid() const;
    /// Returns the first rule that matches, or null. Host names in rules need DNS lookups.
    hba_rule const* match(login_request const& client, schema::catalog const& catalog) const;
    /// Returns whether an external name may log in as `user`. Without a map, the two must be equal.
    bool maps(std::string const& map, std::string const& external_name, std::string const& user,
              schema::catalog const& catalog) const;
};

/// Returns nothing if `hba_file` is not set and the data directory has no `pg_hba.conf`. Throws `config_file_error`.
std::optional<rule_set> read_rules(configuration const& settings);

/// Splits a list of scopes or algorithms at spaces.
std::set<std::string> words_of(std::string const& list);
/// Returns a client's address without its port, as messages show it.
std::string host_of(login_request const& client);

}  // namespace phantomdb::sql::access
