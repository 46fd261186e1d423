/// @file Matches clients with authentication rules, and external names with roles.
#pragma once

#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/env/address.hpp>
#include <phantomdb/env/peers.hpp>
#include <phantomdb/functions/regex/matcher.hpp>
#include <phantomdb/sql/access/rules.hpp>
#include <phantomdb/value/utf8.hpp>

#include <boost/algorithm/string/predicate.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <algorithm>

namespace phantomdb::sql::access {

namespace {

/// Returns the match and its groups, or nothing if the token does not match.
std::vector<exec::regex::span> match_rule_token(rule_token const& token, std::string_view name) {
    if (!token.is_pattern()) return std::vector<exec::regex::span>(token.text == name ? 1 : 0);
    if (find_invalid_utf8(name) != name.npos) return {};
    exec::regex::matcher pattern(std::string_view(token.text).substr(1), {});
    int looks = 0;
    auto const limit = [&] {
        if (++looks > 10'000)
            throw error(errc::invalid_authorization, "a regular expression of the authentication rules takes too long");
    };
    exec::regex::meter steps(limit);
    std::vector<exec::regex::span> groups(pattern.group_count() + 1);
    if (!exec::regex::search(pattern, name, steps).find(0, groups)) groups.clear();
    return groups;
}

bool is_member_by_name(schema::catalog const& catalog, std::string const& user, std::string_view group) {
    auto const *const member = catalog.find_role(user), *const role = catalog.find_role(group);
    return member != nullptr && role != nullptr && belongs_to(catalog, member->id, role->id);
}

bool names_role(rule_token const& token, std::string const& user, schema::catalog const& catalog) {
    if (!token.is_quoted && token.text.starts_with('+'))
        return is_member_by_name(catalog, user, std::string_view(token.text).substr(1));
    return token.is_keyword("all") || !match_rule_token(token, user).empty();
}

bool names_database(rule_token const& token, login_request const& client, schema::catalog const& catalog) {
    if (token.is_keyword("replication")) return false;  // It means physical replication.
    if (token.is_keyword("sameuser")) return client.database == client.user;
    if (token.is_keyword("samerole") || token.is_keyword("samegroup"))
        return is_member_by_name(catalog, client.user, client.database);
    return token.is_keyword("all") || !match_rule_token(token, client.database).empty();
}

class client_host {
public:
    explicit client_host(login_request const& client) {
        boost::system::error_code invalid;
        address_ = boost::asio::ip::make_address(host_of(client), invalid);
        if (address_.is_v6() && address_.to_v6().is_v4_mapped())
            address_ = boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address_.to_v6());
        // A request that a proxy on this machine passes on may come from anywhere.
        is_known_ = !invalid && (client.is_local || !address_.is_loopback());
    }

    bool is_known() const { return is_known_; }

    bool matches(hba_rule const& rule) {
        if (rule.address.is_keyword("all") || !is_known_)
            return rule.address.is_keyword("all") || rule.netmask == (address_.is_v4() ? "0.0.0.0" : "::");
        if (!rule.netmask.empty())
            return is_in({bytes_of(boost::asio::ip::make_address(rule.address.text)),
                          bytes_of(boost::asio::ip::make_address(rule.netmask))});
        if (rule.address.is_keyword("samenet"))
            return std::ranges::any_of(env::local_networks(), [&](auto const& network) { return is_in(network); });
        if (rule.address.is_keyword("samehost"))
            return std::ranges::count(env::local_networks(), bytes_of(address_), &env::network::address) != 0;
        if (!name_) name_ = look_up_name();
        std::string const& wanted = rule.address.text;
        return !name_->empty() && (wanted.starts_with('.') ? boost::algorithm::iends_with(*name_, wanted)
                                                           : boost::algorithm::iequals(*name_, wanted));
    }

private:
    static std::string bytes_of(boost::asio::ip::address const& address) {
        auto const text = [](auto const& bytes) { return std::string(bytes.begin(), bytes.end()); };
        return address.is_v4() ? text(address.to_v4().to_bytes()) : text(address.to_v6().to_bytes());
    }

    bool is_in(env::network const& network) const {
        std::string const own = bytes_of(address_);
        if (own.size() != network.address.size()) return false;
        for (std::size_t i = 0; i < own.size(); ++i) {
            if (((own[i] ^ network.address[i]) & network.mask[i]) != 0) return false;
        }
        return true;
    }

    /// The name counts only if it resolves to the address again.
    std::string look_up_name() const {
        boost::asio::io_context loop(1);
        boost::asio::ip::tcp::resolver resolver(loop);
        boost::system::error_code failure;
        for (auto const& reverse : resolver.resolve({address_, 0}, failure)) {
            if (reverse.host_name() == address_.to_string()) continue;
            for (auto const& forward : resolver.resolve(reverse.host_name(), "", failure)) {
                if (forward.endpoint().address() == address_) return reverse.host_name();
            }
        }
        return {};
    }

    boost::asio::ip::address address_;
    bool is_known_ = false;
    std::optional<std::string> name_;
};

}  // namespace

std::string host_of(login_request const& client) {
    if (client.is_on_socket_file) return "[local]";
    auto const address = env::parse_address(client.address);
    return address ? address->host : client.address;
}

hba_rule const* rule_set::match(login_request const& client, schema::catalog const& catalog) const {
    client_host host(client);
    std::vector<hba_rule const*> undecided;
    for (hba_rule const& rule : rules) {
        if ((rule.type == "local") != client.is_on_socket_file || rule.type == "hostgssenc") continue;
        if (rule.type == (client.identity.is_encrypted() ? "hostnossl" : "hostssl")) continue;
        if (std::ranges::none_of(rule.databases,
                                 [&](auto const& token) { return names_database(token, client, catalog); }))
            continue;
        if (std::ranges::none_of(rule.users,
                                 [&](auto const& token) { return names_role(token, client.user, catalog); }))
            continue;
        if (client.is_on_socket_file || host.matches(rule)) {
            // A client with an unknown address must not pass a line that might be meant for it and asks for something else.
            auto const is_covered = [&](hba_rule const* earlier) {
                return (earlier->method == "trust" && earlier->options.empty()) ||
                       (earlier->method == rule.method && earlier->options == rule.options);
            };
            return std::ranges::all_of(undecided, is_covered) ? &rule : nullptr;
        }
        if (!host.is_known()) undecided.push_back(&rule);
    }
    return nullptr;
}

bool rule_set::maps(std::string const& map, std::string const& external_name, std::string const& user,
                    schema::catalog const& catalog) const {
    if (external_name.empty() || external_name.find('\0') != external_name.npos) return false;
    if (map.empty()) return external_name == user;
    for (ident_mapping const& mapping : mappings) {
        if (mapping.map != map) continue;
        auto const groups = match_rule_token(mapping.system_user, external_name);
        if (groups.empty()) continue;
        std::size_t const reference = mapping.role.text.find("\\1");
        bool const is_group = !mapping.role.is_quoted && mapping.role.text.starts_with('+');
        if (reference == std::string::npos || !mapping.system_user.is_pattern() || mapping.role.is_pattern() ||
            is_group) {
            if (names_role(mapping.role, user, catalog)) return true;
        } else if (groups.size() < 2 || !groups[1].matched()) {
            return false;
        } else if (std::string(mapping.role.text).replace(reference, 2, groups[1].of(external_name)) == user) {
            return true;  // The result is a plain name, even if it looks like a keyword.
        }
    }
    return false;
}

}  // namespace phantomdb::sql::access
