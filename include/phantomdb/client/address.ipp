/// @file Parses `postgresql://[user[:password]@][host[:port],...][/database][?name=value&...]`.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/client/address.hpp>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <initializer_list>
#include <utility>

namespace phantomdb::client {

namespace {

[[noreturn]] void refuse_url(std::string const& cause) {
    throw error(errc::invalid_parameter_value, "invalid URL: " + cause)
        .with_hint("Write postgresql://user:password@host:port/database, with reserved characters as %XX.");
}

/// Removes and returns the text before the first `separator`, or all of it.
std::string_view take_until(std::string_view& text, char separator) {
    std::string_view const front = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(front.size() + 1, text.size()));
    return front;
}

std::string percent_decoded(std::string_view text) {
    std::string decoded;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto byte = static_cast<unsigned char>(text[at]);
        if (byte == '%') {
            char const* const digits = text.data() + at + 1;
            if (text.size() - at < 3 || std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2)
                refuse_url("a % is not followed by two hexadecimal digits");
            at += 2;
        }
        if (byte == 0) refuse_url("it contains a zero byte");
        decoded += static_cast<char>(byte);
    }
    return decoded;
}

std::uint16_t url_number(std::string_view text, std::string const& what, std::uint16_t least) {
    std::uint16_t number = 0;
    auto const [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (problem != std::errc{} || end != text.data() + text.size() || number < least)
        refuse_url(what + " is not a number from " + std::to_string(least) + " to 65535");
    return number;
}

/// The parts of a URL under the names that libpq gives them.
class url_parameters {
public:
    explicit url_parameters(std::string_view url) {
        if (!url.starts_with("postgresql://") && !url.starts_with("postgres://"))
            refuse_url("it does not begin with postgresql://");
        url.remove_prefix(url.find(':') + 3);
        if (std::size_t const at = url.substr(0, url.find('/')).rfind('@'); at != url.npos) {
            std::string_view login = url.substr(0, at);
            url.remove_prefix(at + 1);
            values_["user"] = percent_decoded(take_until(login, ':'));
            values_["password"] = percent_decoded(login);
        }
        std::string_view path = take_until(url, '?');
        if (path.find('@') != path.npos) refuse_url("an @ follows the first /");
        read_hosts(take_until(path, '/'));
        values_["dbname"] = percent_decoded(path);
        while (!url.empty()) {
            std::string_view pair = take_until(url, '&');
            if (pair.find('=') == pair.npos) refuse_url("a parameter has no =");
            std::string const name = percent_decoded(take_until(pair, '='));
            values_[name] = percent_decoded(pair);
        }
    }

    /// Removes and returns a value. One that the URL lacks comes from the environment variable, or is `otherwise`.
    std::string take(char const* name, char const* variable, char const* otherwise = "") {
        if (auto entry = values_.extract(name); entry && !entry.mapped().empty()) return std::move(entry.mapped());
        char const* const inherited = std::getenv(variable);
        return inherited != nullptr && *inherited != '\0' ? inherited : otherwise;
    }
    /// The same, but returns the position of the value among `choices`.
    int choose(char const* name, char const* variable, char const* otherwise,
               std::initializer_list<std::string_view> choices) {
        auto const* const chosen = std::ranges::find(choices, take(name, variable, otherwise));
        if (chosen != choices.end()) return static_cast<int>(chosen - choices.begin());
        std::string cause = std::string(name) + " must be one of:";
        for (std::string_view const choice : choices) cause += ' ', cause += choice;
        refuse_url(cause);
    }
    void require_all_taken() const {
        if (!values_.empty()) refuse_url("parameter \"" + values_.begin()->first + "\" is not supported");
    }

private:
    void read_hosts(std::string_view list) {
        for (char const* separator = ""; !list.empty(); separator = ",") {
            std::string_view entry = take_until(list, ',');
            bool const is_ipv6 = entry.starts_with('[');
            if (is_ipv6 && !entry.ends_with(']') && entry.find("]:") == entry.npos)
                refuse_url("an IPv6 address does not end with ]");
            values_["host"] +=
                separator + percent_decoded(is_ipv6 ? take_until(entry, ']').substr(1) : take_until(entry, ':'));
            if (is_ipv6) take_until(entry, ':');
            values_["port"] += separator + percent_decoded(entry);
        }
    }

    std::map<std::string, std::string> values_;
};

std::vector<host> pair_hosts(std::string_view names, std::string_view ports) {
    bool const is_shared = ports.find(',') == ports.npos;
    if (!is_shared && std::ranges::count(names, ',') != std::ranges::count(ports, ','))
        refuse_url("the numbers of hosts and ports differ");
    std::vector<host> hosts;
    while (!names.empty()) {
        hosts.push_back({std::string(take_until(names, ','))});
        if (hosts.back().name.empty()) refuse_url("a host in the list is empty");
        std::string_view const port = is_shared ? ports : take_until(ports, ',');
        if (!port.empty()) hosts.back().port = url_number(port, "a port", 1);
    }
    return hosts;
}

}  // namespace

address parse_address(std::string_view url) {
    url_parameters given(url);
    address parsed;
    parsed.hosts = pair_hosts(given.take("host", "PGHOST", "localhost"), given.take("port", "PGPORT"));
    parsed.password = given.take("password", "PGPASSWORD");
    parsed.startup = {{"user", given.take("user", "PGUSER", "postgres")},
                      {"database", given.take("dbname", "PGDATABASE")},
                      {"application_name", given.take("application_name", "PGAPPNAME")},
                      {"options", given.take("options", "PGOPTIONS")}};
    parsed.root_certificates = given.take("sslrootcert", "PGSSLROOTCERT");
    parsed.certificate = given.take("sslcert", "PGSSLCERT");
    parsed.key = given.take("sslkey", "PGSSLKEY", parsed.certificate.c_str());
    bool const trusts_system = parsed.root_certificates == "system";
    if (trusts_system) parsed.root_certificates.clear();
    parsed.tls = static_cast<protection>(given.choose("sslmode", "PGSSLMODE", trusts_system ? "verify-full" : "prefer",
                                                      {"disable", "prefer", "require", "verify-ca", "verify-full"}));
    if (trusts_system && parsed.tls != protection::verify_full)
        refuse_url("sslrootcert=system needs sslmode=verify-full");
    if (parsed.tls == protection::verify_ca && parsed.root_certificates.empty())
        refuse_url("sslmode=verify-ca needs sslrootcert");
    parsed.channel_binding = static_cast<protection>(
        given.choose("channel_binding", "PGCHANNELBINDING", "prefer", {"disable", "prefer", "require"}));
    parsed.connect_timeout =
        std::chrono::seconds(url_number(given.take("connect_timeout", "PGCONNECT_TIMEOUT", "5"), "connect_timeout", 0));
    parsed.needs_writes = given.choose("target_session_attrs", "PGTARGETSESSIONATTRS", "read-write",
                                       {"any", "read-write", "primary"}) != 0;
    parsed.shuffles_hosts =
        given.choose("load_balance_hosts", "PGLOADBALANCEHOSTS", "disable", {"disable", "random"}) != 0;
    given.require_all_taken();
    return parsed;
}

}  // namespace phantomdb::client
