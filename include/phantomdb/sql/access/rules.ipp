/// @file Parses and checks the lines of `pg_hba.conf` and `pg_ident.conf`.
#pragma once

#include <phantomdb/env/peers.hpp>
#include <phantomdb/functions/regex/matcher.hpp>
#include <phantomdb/net/http_client.hpp>
#include <phantomdb/sql/access/rules.hpp>
#include <phantomdb/sql/tls_settings.hpp>

#include <boost/asio/ip/address.hpp>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <sstream>

namespace phantomdb::sql::access {

namespace {

void require_in_rule(bool holds, std::string const& problem) {
    if (!holds) throw error(errc::config_file_error, problem);
}

class rule_cursor {
public:
    explicit rule_cursor(rule_line const& line) : rest_(line.fields) {
        require_in_rule(line.place.problem.empty(), line.place.problem);
    }

    bool is_at_end() const { return rest_.empty(); }
    rule_field const& list(std::string const& what) {
        require_in_rule(!is_at_end(), "end-of-line before " + what);
        rule_field const& field = std::exchange(rest_, rest_.subspan(1)).front();
        for (rule_token const& token : field) {
            if (token.is_pattern()) exec::regex::matcher const checked(std::string_view(token.text).substr(1), {});
        }
        return field;
    }
    rule_token single(std::string const& what) {
        rule_field const field = list(what);
        require_in_rule(field.size() == 1, "multiple values specified for " + what);
        return field.front();
    }

private:
    std::span<rule_field const> rest_;
};

template <class Address>
std::string netmask_of(std::string const& length) {
    typename Address::bytes_type bytes{};
    std::size_t bits = 0;
    auto const parsed = std::from_chars(length.data(), length.data() + length.size(), bits);
    require_in_rule(parsed.ec == std::errc() && *parsed.ptr == '\0' && bits <= 8 * bytes.size(),
                    "invalid CIDR mask \"/" + length + '"');
    for (std::size_t bit = 0; bit < bits; ++bit) bytes[bit / 8] |= static_cast<unsigned char>(0x80 >> bit % 8);
    return Address(bytes).to_string();
}

void parse_rule_address(rule_cursor& fields, hba_rule& rule) {
    namespace ip = boost::asio::ip;
    rule.address = fields.single("IP address specification");
    if (rule.address.is_keyword("samehost") || rule.address.is_keyword("samenet")) env::local_networks();
    std::string const text = rule.address.text;
    std::size_t const slash = text.find('/');
    boost::system::error_code invalid;
    ip::address const network = ip::make_address(text.substr(0, slash), invalid);
    if (invalid)
        return require_in_rule(slash == text.npos,
                               "specifying both host name and CIDR mask is invalid: \"" + text + '"');
    rule.address.text = network.to_string();
    if (slash != text.npos) {
        rule.netmask = network.is_v4() ? netmask_of<ip::address_v4>(text.substr(slash + 1))
                                       : netmask_of<ip::address_v6>(text.substr(slash + 1));
        return;
    }
    rule.netmask = fields.single("netmask specification").text;
    ip::address const mask = ip::make_address(rule.netmask, invalid);
    require_in_rule(!invalid && mask.is_v4() == network.is_v4(), "invalid IP mask \"" + rule.netmask + '"');
}

void check_rule_option(hba_rule const& rule, std::string const& name, std::string const& value) {
    struct known_option {
        char const *name, *only_for, *values;  // Without values, it takes any text.
    };
    static constexpr known_option known[] = {{"map", "peer cert oauth", ""},
                                             {"clientcert", "hostssl", "verify-ca verify-full"},
                                             {"clientname", "hostssl", "CN DN"},
                                             {"issuer", "oauth", ""},
                                             {"scope", "oauth", ""},
                                             {"audience", "oauth", ""},
                                             {"claim", "oauth", ""},
                                             {"algorithms", "oauth", ""},
                                             {"token_as_password", "oauth", "0 1"},
                                             {"outlive_token", "oauth", "0 1"}};
    auto const* const option = std::ranges::find(known, name, &known_option::name);
    require_in_rule(option != std::end(known), "authentication option \"" + name + "\" is not supported");
    auto const users = words_of(option->only_for), values = words_of(option->values);
    require_in_rule(users.contains(rule.method) || users.contains(rule.type),
                    "authentication option \"" + name + "\" is only valid for: " + option->only_for);
    require_in_rule(values.empty() ? !value.empty() || name == "scope" : values.contains(value),
                    "invalid value for " + name + ": \"" + value + '"');
}

void check_oauth_rule(hba_rule const& rule) {
    for (std::string const name : {"issuer", "scope", "audience"})
        require_in_rule(rule.options.contains(name),
                        R"(authentication method "oauth" requires argument ")" + name + "\" to be set");
    require_in_rule(net::is_protected_url(rule.option("issuer")), "the issuer must begin with https://");
    require_in_rule(rule.option("issuer").find("/.well-known/") == std::string::npos,
                    "a discovery URL as the issuer is not supported");
    for (std::string const& name : words_of(rule.option("algorithms")))
        require_in_rule(words_of("RS256 RS384 RS512 PS256 PS384 PS512 ES256 ES384 ES512").contains(name),
                        "algorithm \"" + name + "\" is not supported");
}

hba_rule parse_hba_line(rule_line const& line) {
    rule_cursor fields(line);
    hba_rule rule{line.place, fields.single("connection type").text};
    require_in_rule(words_of("local host hostssl hostnossl hostgssenc hostnogssenc").contains(rule.type),
                    "invalid connection type \"" + rule.type + '"');
    rule.databases = fields.list("database specification");
    rule.users = fields.list("role specification");
    if (rule.type != "local") parse_rule_address(fields, rule);
    rule.method = fields.single("authentication method").text;
    if (rule.method == "ident" && rule.type == "local") rule.method = "peer";
    require_in_rule(words_of("trust reject scram-sha-256 md5 password peer cert oauth").contains(rule.method),
                    "authentication method \"" + rule.method + "\" is not supported");
    require_in_rule(rule.method != "peer" || rule.type == "local",
                    "peer authentication is only supported on local sockets");
    require_in_rule(rule.method != "cert" || rule.type == "hostssl",
                    "cert authentication is only supported on hostssl connections");
    while (!fields.is_at_end()) {
        for (rule_token const& token : rule_field(fields.list("option"))) {
            std::size_t const equals = token.text.find('=');
            require_in_rule(equals != token.text.npos, "authentication option not in name=value format: " + token.text);
            std::string const name = token.text.substr(0, equals);
            check_rule_option(rule, name, rule.options[name] = token.text.substr(equals + 1));
        }
    }
    if (rule.method == "oauth") check_oauth_rule(rule);
    if (rule.method == "cert")
        require_in_rule(rule.options.try_emplace("clientcert", "verify-full").first->second == "verify-full",
                        "cert authentication requires clientcert=verify-full");
    return rule;
}

ident_mapping parse_ident_line(rule_line const& line) {
    rule_cursor fields(line);
    return {line.place, fields.single("map name").text, fields.single("system user name"), fields.single("role name")};
}

template <class Entry>
std::vector<Entry> parse_rule_file(std::string const& path, Entry (*parse)(rule_line const&)) {
    std::vector<Entry> entries;
    for (rule_line const& line : read_rule_file(path)) {
        try {
            entries.push_back(parse(line));
        } catch (error const& failure) {
            entries.push_back({{line.place.file, line.place.line, failure.message}});
        }
    }
    return entries;
}

}  // namespace

std::set<std::string> words_of(std::string const& list) {
    std::istringstream words(list);
    return {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
}

std::optional<rule_set> read_rules(configuration const& settings) {
    auto const find = [&](char const* setting, std::string const& usual_name) {
        std::string const path = path_setting(settings, setting), directory = env::parent(settings.file());
        if (!path.empty()) return std::string(path);
        // A link whose target is missing must not turn the rules off.
        return std::ranges::count(env::native().list(directory), usual_name) != 0 ? env::join(directory, usual_name)
                                                                                  : std::string();
    };
    std::string const hba = find("hba_file", "pg_hba.conf"), ident = find("ident_file", "pg_ident.conf");
    if (hba.empty()) return std::nullopt;
    return rule_set{parse_rule_file(hba, parse_hba_line),
                    ident.empty() ? std::vector<ident_mapping>() : parse_rule_file(ident, parse_ident_line)};
}

void rule_set::require_valid() const {
    auto const check = [](rule_place const& place) {
        require_in_rule(place.problem.empty(),
                        "line " + std::to_string(place.line) + " of \"" + place.file + "\": " + place.problem);
    };
    for (hba_rule const& rule : rules) check(rule.place);
    for (ident_mapping const& mapping : mappings) check(mapping.place);
    require_in_rule(!rules.empty(), "pg_hba.conf contains no entries");
}

}  // namespace phantomdb::sql::access
