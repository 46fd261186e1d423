/// @file Defines the functions and operators of network addresses. A cidr uses those of inet.
#pragma once

#include <phantomdb/env/address.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/value/packed.hpp>
#include <phantomdb/value/packed/network.hpp>

#include <optional>

namespace phantomdb::packed {

namespace {

ip_address ip_at(call in, std::size_t i) { return ip_address::of(in.bytes(i)); }

using endpoint_getter = std::string_view (exec::system_services::*)() const;

/// Returns nothing in an embedded database and on a Unix socket.
std::optional<env::host_and_port> connection_endpoint(call in, endpoint_getter end) {
    return in.context.services ? env::parse_address((in.context.services->*end)()) : std::nullopt;
}

nullable_datum endpoint_address(call in, endpoint_getter end) {
    auto const endpoint = connection_endpoint(in, end);
    if (!endpoint) return {};
    std::string const without_zone = endpoint->host.substr(0, endpoint->host.find('%'));
    return parse_packed_text(sql_type{type_id::inet}, without_zone, in.context.memory, in.context.settings);
}

nullable_datum endpoint_port(call in, endpoint_getter end) {
    auto const endpoint = connection_endpoint(in, end);
    return endpoint ? nullable_datum{datum{std::int64_t{endpoint->port}}} : nullable_datum{};
}

void require_one_family(call in, std::string const& verb) {
    if (ip_at(in, 0).width != ip_at(in, 1).width)
        throw error(errc::invalid_parameter_value, "cannot " + verb + " inet values of different sizes");
}

ip_address combined_ip(call in, bool is_and) {
    require_one_family(in, is_and ? "AND" : "OR");
    ip_address const a = ip_at(in, 0), b = ip_at(in, 1);
    return {is_and ? a.number & b.number : a.number | b.number, a.width, std::max(a.mask_length, b.mask_length)};
}

ip_address moved_ip(ip_address const& ip, int128 distance) {
    uint128 const sum = ip.number + static_cast<uint128>(distance);
    if (sum > ip.all_ones() || (sum < ip.number) != (distance < 0))
        throw error(errc::numeric_value_out_of_range, "result is out of range");
    return ip.with_number(sum);
}

std::int64_t ip_distance(call in) {
    require_one_family(in, "subtract");
    auto const distance = static_cast<int128>(ip_at(in, 0).number - ip_at(in, 1).number);
    if (distance != static_cast<std::int64_t>(distance))
        throw error(errc::numeric_value_out_of_range, "result is out of range");
    return static_cast<std::int64_t>(distance);
}

ip_address remasked_ip(call in) {
    ip_address const ip = ip_at(in, 0);
    std::int64_t const length = in.integer(1) == -1 ? ip.width : in.integer(1);
    if (length < 0 || length > ip.width)
        throw error(errc::invalid_parameter_value, "invalid mask length: " + std::to_string(length));
    return ip.with_mask(static_cast<int>(length));
}

ip_address common_network(ip_address a, ip_address const& b) {
    if (a.width != b.width)
        throw error(errc::invalid_parameter_value, "cannot merge addresses from different families");
    while (!a.contains(b)) --a.mask_length;
    return a.network();
}

std::string abbreviated_network(ip_address const& ip) {
    if (ip.width == 32) return dotted_text(ip.number, std::max(1, (ip.mask_length + 7) / 8)) + mask_text(ip);
    return grouped_text(ip.number, std::max(2, (ip.mask_length + 15) / 16), 1) + mask_text(ip);
}

ip_address mask_as_ip(ip_address const& ip, bool of_host) {
    return ip.with_number(of_host ? ip.host_mask() : ~ip.host_mask()).with_mask(ip.width);
}

std::uint64_t mac_at(call in, std::size_t i) { return number_of(in.bytes(i)); }
std::string mac_result(call in, std::uint64_t number) { return bytes_of(number, in.bytes(0).size()); }

}  // namespace

void add_network(registry& all) {
    constexpr type_id inet = type_id::inet, cidr = type_id::cidr, boolean = type_id::boolean, text = type_id::text,
                      int4 = type_id::int4, int8 = type_id::int8;
    all.add_comparisons<type_id::bytea>(inet);
    all.add_extremes<type_id::bytea>(inet);
    all.add_pair(">>=", "<<=", inet, inet, boolean, [](call in) { return ip_at(in, 0).contains(ip_at(in, 1)); });
    all.add_pair(">>", "<<", inet, inet, boolean,
                 [](call in) { return ip_at(in, 0).contains(ip_at(in, 1)) && !ip_at(in, 1).contains(ip_at(in, 0)); });
    all.add("&&", {inet, inet}, boolean,
            [](call in) { return ip_at(in, 0).contains(ip_at(in, 1)) || ip_at(in, 1).contains(ip_at(in, 0)); });
    all.add("~", {inet}, inet, [](call in) { return ip_at(in, 0).with_number(~ip_at(in, 0).number); });
    all.add("&", {inet, inet}, inet, [](call in) { return combined_ip(in, true); });
    all.add("|", {inet, inet}, inet, [](call in) { return combined_ip(in, false); });
    all.add_pair("+", "+", inet, int8, inet, [](call in) { return moved_ip(ip_at(in, 0), in.integer(1)); });
    all.add("-", {inet, int8}, inet, [](call in) { return moved_ip(ip_at(in, 0), -int128{in.integer(1)}); });
    all.add("-", {inet, inet}, int8, [](call in) { return ip_distance(in); });
    all.add("abbrev", {inet}, text, [](call in) { return to_text(sql_type{type_id::inet}, in[0]); });
    all.add("abbrev", {cidr}, text, [](call in) { return abbreviated_network(ip_at(in, 0)); });
    all.add("host", {inet}, text, [](call in) { return host_text(ip_at(in, 0)); });
    all.add("family", {inet}, int4, [](call in) { return ip_at(in, 0).width == 32 ? 4 : 6; });
    all.add("masklen", {inet}, int4, [](call in) { return ip_at(in, 0).mask_length; });
    all.add("network", {inet}, cidr, [](call in) { return ip_at(in, 0).network(); });
    all.add("netmask", {inet}, inet, [](call in) { return mask_as_ip(ip_at(in, 0), false); });
    all.add("hostmask", {inet}, inet, [](call in) { return mask_as_ip(ip_at(in, 0), true); });
    all.add("broadcast", {inet}, inet, [](call in) {
        ip_address const ip = ip_at(in, 0);
        return ip.with_number(ip.number | ip.host_mask());
    });
    all.add("set_masklen", {inet, int4}, inet, [](call in) { return remasked_ip(in); });
    all.add("set_masklen", {cidr, int4}, cidr, [](call in) { return remasked_ip(in).network(); });
    all.add("inet_merge", {inet, inet}, cidr, [](call in) { return common_network(ip_at(in, 0), ip_at(in, 1)); });
    all.add("inet_same_family", {inet, inet}, boolean,
            [](call in) { return ip_at(in, 0).width == ip_at(in, 1).width; });

    using services = exec::system_services;
    all.add<registry::stable>("inet_client_addr", {}, inet,
                              [](call in) { return endpoint_address(in, &services::client_endpoint); });
    all.add<registry::stable>("inet_client_port", {}, int4,
                              [](call in) { return endpoint_port(in, &services::client_endpoint); });
    all.add<registry::stable>("inet_server_addr", {}, inet,
                              [](call in) { return endpoint_address(in, &services::server_endpoint); });
    all.add<registry::stable>("inet_server_port", {}, int4,
                              [](call in) { return endpoint_port(in, &services::server_endpoint); });

    for (type_id mac : {type_id::macaddr, type_id::macaddr8}) {
        all.add_comparisons<type_id::bytea>(mac);
        all.add("~", {mac}, mac, [](call in) { return mac_result(in, ~mac_at(in, 0)); });
        all.add("&", {mac, mac}, mac, [](call in) { return mac_result(in, mac_at(in, 0) & mac_at(in, 1)); });
        all.add("|", {mac, mac}, mac, [](call in) { return mac_result(in, mac_at(in, 0) | mac_at(in, 1)); });
        all.add("trunc", {mac}, mac,
                [](call in) { return std::string(in.bytes(0).substr(0, 3)).append(in.bytes(0).size() - 3, '\0'); });
    }
    all.add("macaddr8_set7bit", {type_id::macaddr8}, type_id::macaddr8,
            [](call in) { return mac_result(in, mac_at(in, 0) | sign_bit >> 6); });
}

}  // namespace phantomdb::packed
