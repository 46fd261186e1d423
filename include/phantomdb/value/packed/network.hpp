/// @file Defines the values of inet, cidr, macaddr and macaddr8. Their bytes sort as the values do.
///
///     inet, cidr   the size of an address (4 or 16), the network's address, the length of the mask, the whole address
///     macaddr(8)   the octets
#pragma once

#include <phantomdb/value/bytea_text.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <algorithm>

namespace phantomdb::packed {

struct ip_address {
    uint128 number = 0;
    int width = 32;  ///< in bits: 32 or 128
    int mask_length = 32;

    static ip_address of(std::string_view stored) {
        auto const octets = static_cast<std::size_t>(stored[0]);
        return {number_of<uint128>(stored.substr(octets + 2)), stored[0] * 8,
                static_cast<unsigned char>(stored[octets + 1])};
    }
    std::string bytes() const {
        return static_cast<char>(size()) + bytes_of(network().number, size()) + static_cast<char>(mask_length) +
               bytes_of(number, size());
    }
    std::size_t size() const { return static_cast<std::size_t>(width / 8); }
    uint128 all_ones() const { return ~uint128{0} >> (128 - width); }
    uint128 host_mask() const { return mask_length == width ? 0 : all_ones() >> mask_length; }
    ip_address with_number(uint128 other) const { return {other & all_ones(), width, mask_length}; }
    ip_address with_mask(int length) const { return {number, width, length}; }
    ip_address network() const { return with_number(number & ~host_mask()); }
    /// Whether the other's network is this one or lies in it.
    bool contains(ip_address const& other) const {
        return width == other.width && mask_length <= other.mask_length && (number ^ other.number) <= host_mask();
    }
};

inline std::string dotted_text(uint128 number, int octets = 4) {
    std::string out;
    for (int i = 0; i < octets; ++i)
        out.append(i ? "." : "").append(std::to_string(static_cast<std::uint8_t>(number >> (24 - 8 * i))));
    return out;
}

/// The first `count` groups of an IPv6 address; the longest run of at least `least_run` zeros is left out.
inline std::string grouped_text(uint128 number, int count = 8, int least_run = 2) {
    auto group = [&](int i) { return static_cast<std::uint16_t>(number >> (112 - 16 * i)); };
    int gap = -1, gap_length = least_run - 1;
    for (int i = 0, run = 0; i < count; ++i) {
        run = group(i) == 0 ? run + 1 : 0;
        if (run > gap_length) gap = i + 1 - run, gap_length = run;
    }
    if (count == 8 && gap == 0 && (gap_length == 6 || (gap_length == 5 && group(5) == 0xffff)))
        return (gap_length == 6 ? "::" : "::ffff:") + dotted_text(number);
    std::string out;
    for (int i = 0; i < count; ++i) {
        if (i == gap) {
            out += "::";
            i += gap_length - 1;
            continue;
        }
        if (i != 0 && out.back() != ':') out += ':';
        char digits[4];
        out.append(digits, std::to_chars(digits, digits + 4, group(i), 16).ptr);
    }
    return out;
}

inline std::string host_text(ip_address const& ip) {
    return ip.width == 32 ? dotted_text(ip.number) : grouped_text(ip.number);
}
inline std::string mask_text(ip_address const& ip) { return '/' + std::to_string(ip.mask_length); }

/// Reads up to four octets, from the top of `number`, and tells how many; 0 where the text is wrong.
inline int read_dotted(std::string_view text, uint128& number) {
    int count = 0;
    do {
        std::int64_t const octet = take_number(text);
        if (octet < 0 || octet > 255 || count == 4) return 0;
        number |= static_cast<uint128>(octet) << (24 - 8 * count++);
    } while (take(text, "."));
    return text.empty() ? count : 0;
}

inline bool read_grouped(std::string_view text, uint128& number) {
    std::string octets;
    std::size_t gap = take(text, "::") ? 0 : std::string::npos;
    while (!text.empty() && octets.size() <= 16) {
        if (text.find(':') == text.npos && text.find('.') != text.npos) {
            uint128 last = 0;
            if (read_dotted(text, last) == 0) return false;
            octets += bytes_of(last, 4);
            break;
        }
        std::int64_t const group = take_number(text, 16, 4);
        if (group < 0) return false;
        octets += bytes_of(static_cast<uint128>(group), 2);
        if (gap == std::string::npos && take(text, "::")) gap = octets.size();
        else if (!text.empty() && (!take(text, ":") || text.empty())) return false;
    }
    if (gap == std::string::npos ? octets.size() != 16 : octets.size() >= 16) return false;
    if (gap != std::string::npos) octets.insert(gap, 16 - octets.size(), '\0');
    number = number_of<uint128>(octets);
    return true;
}

inline std::string read_ip(type_id type, std::string_view text, format_settings const&) {
    auto require = [&](bool condition) {
        if (!condition) throw invalid_input(facts(type).name, text);
    };
    std::string_view const address = text.substr(0, text.find('/'));
    std::string_view mask = text.substr(address.size());
    ip_address ip;
    ip.width = address.find(':') == address.npos ? 32 : 128;
    bool const has_mask = take(mask, "/");
    std::int64_t const length = has_mask ? take_number(mask) : ip.width;
    require(mask.empty() && length >= 0 && length <= ip.width);
    ip.mask_length = static_cast<int>(length);
    if (ip.width == 128) {
        require(read_grouped(address, ip.number));
    } else {
        int const octets = read_dotted(address, ip.number);
        require(octets != 0 && (type == type_id::cidr || ip.mask_length / 8 <= octets));
        if (type == type_id::cidr && !has_mask) {  // by the class of the network, but with all octets written
            auto const first = static_cast<int>(ip.number >> 24);
            ip.mask_length = std::max(8 * octets, first >= 240   ? 32
                                                  : first >= 224 ? 8
                                                  : first >= 192 ? 24
                                                  : first >= 128 ? 16
                                                                 : 8);
            if (first == 224 && octets == 1) ip.mask_length = 4;
        }
    }
    if (type == type_id::cidr && (ip.number & ip.host_mask()) != 0) {
        throw error(errc::invalid_text_representation, "invalid cidr value: " + in_quotes(text))
            .with_detail("Value has bits set to right of mask.");
    }
    return ip.bytes();
}

inline void print_ip(std::string& out, type_id type, std::string_view stored, format_settings const&) {
    ip_address const ip = ip_address::of(stored);
    out += host_text(ip);
    if (type == type_id::cidr || ip.mask_length != ip.width) out += mask_text(ip);
}

/// The binary form: the family (2 or 3), the length of the mask, whether it is a cidr, the size of the address, the address.
inline std::string receive_ip(type_id type, std::string_view bytes) {
    auto next = [&] { return take_big_endian<std::uint8_t>(bytes); };
    int const family = next(), length = next();
    next();
    std::size_t const size = next();
    ip_address const ip{number_of<uint128>(bytes), family == 2 ? 32 : 128, length};
    if ((family != 2 && family != 3) || length > ip.width || size != ip.size() || bytes.size() != size ||
        (type == type_id::cidr && (ip.number & ip.host_mask()) != 0))
        throw_bad_binary("invalid external " + in_quotes(facts(type).name) + " value");
    return ip.bytes();
}

inline void send_ip(std::string& out, type_id type, std::string_view stored) {
    ip_address const ip = ip_address::of(stored);
    for (int byte : {ip.width == 32 ? 2 : 3, ip.mask_length, int{type == type_id::cidr}, ip.width / 8})
        out += static_cast<char>(byte);
    out += bytes_of(ip.number, ip.size());
}

inline constexpr forms ip_forms{read_ip, print_ip, receive_ip, send_ip};

/// Six octets become eight by FF FE in their middle.
inline std::string receive_mac(type_id type, std::string_view bytes) {
    std::string octets(bytes);
    if (type == type_id::macaddr8 && octets.size() == 6) octets.insert(3, "\xff\xfe");
    if (std::ssize(octets) != facts(type).size) throw_bad_binary();
    return octets;
}

inline std::string read_mac(type_id type, std::string_view text, format_settings const&) {
    std::string_view rest = detail::trim_spaces(text);
    std::string octets, shape;
    char separator = 0;
    while (!rest.empty() && octets.size() < 8) {
        std::size_t const before = rest.size();
        std::int64_t const octet = take_number(rest, 16, 2);
        if (octet < 0 || (type == type_id::macaddr8 && before - rest.size() != 2))
            throw invalid_input(facts(type).name, text);
        octets += static_cast<char>(octet);
        shape += 'x';
        if (separator == 0 && rest.find_first_of(":-.") == 0) separator = rest.front();
        if (take(rest, {&separator, 1})) shape += separator;
    }
    constexpr std::string_view shapes[] = {"x:x:x:x:x:x", "x-x-x-x-x-x", "xxx:xxx", "xxx-xxx",
                                           "xx.xx.xx",    "xx-xx-xx",    "xxxxxx"};
    bool const fits =
        type == type_id::macaddr ? std::ranges::count(shapes, shape) != 0 : octets.size() == 6 || octets.size() == 8;
    if (!fits || !rest.empty()) throw invalid_input(facts(type).name, text);
    return receive_mac(type, octets);
}

inline void print_mac(std::string& out, type_id, std::string_view octets, format_settings const&) {
    for (std::size_t i = 0; i < octets.size(); ++i) {
        if (i != 0) out += ':';
        append_hex(out, octets.substr(i, 1));
    }
}

inline std::string shortened_mac(std::string_view octets) {
    if (octets.substr(3, 2) != "\xff\xfe")
        throw error(errc::numeric_value_out_of_range, "macaddr8 data out of range to convert to macaddr");
    return std::string(octets).erase(3, 2);
}

inline constexpr forms mac_forms{read_mac, print_mac, receive_mac};

}  // namespace phantomdb::packed
