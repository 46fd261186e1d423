/// @file Defines what the system knows about the other end of a connection.
#pragma once

#include <phantomdb/base/error.hpp>

#if !defined(_WIN32)
#include <ifaddrs.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>
#endif

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::env {

/// Returns the name of the user at the other end of a Unix socket, or an empty string, as always on Windows.
inline std::string peer_user_name([[maybe_unused]] int descriptor) {
#if defined(_WIN32)
    return {};
#else
#if defined(__linux__)
    ucred peer{};
    socklen_t size = sizeof peer;
    if (::getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return {};
    uid_t const user = peer.uid;
#else
    uid_t user = 0;
    gid_t group = 0;
    if (::getpeereid(descriptor, &user, &group) != 0) return {};
#endif
    std::string buffer(std::size_t{16} << 10, '\0');
    passwd entry{};
    passwd* result = nullptr;
    return ::getpwuid_r(user, &entry, buffer.data(), buffer.size(), &result) == 0 && result != nullptr ? entry.pw_name
                                                                                                       : "";
#endif
}

/// Both members have 4 or 16 bytes.
struct network {
    std::string address, mask;
};

/// Returns the addresses of this machine's interfaces. Throws `io_error`, and `feature_not_supported` on Windows.
inline std::vector<network> local_networks() {
#if defined(_WIN32)
    throw error(errc::feature_not_supported, "samehost and samenet are not supported on Windows");
#else
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) throw error(errc::io_error, "could not list the network interfaces");
    std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> const owner(first, ::freeifaddrs);
    std::vector<network> networks;
    for (ifaddrs const* entry = first; entry != nullptr; entry = entry->ifa_next) {
        if (entry->ifa_addr == nullptr || entry->ifa_netmask == nullptr) continue;
        bool const is_v4 = entry->ifa_addr->sa_family == AF_INET;
        auto const bytes = [&](sockaddr const* address) {
            std::size_t const offset = is_v4 ? offsetof(sockaddr_in, sin_addr) : offsetof(sockaddr_in6, sin6_addr);
            return std::string(reinterpret_cast<char const*>(address) + offset, is_v4 ? 4 : 16);
        };
        if (is_v4 || entry->ifa_addr->sa_family == AF_INET6)
            networks.push_back({bytes(entry->ifa_addr), bytes(entry->ifa_netmask)});
    }
    return networks;
#endif
}

}  // namespace phantomdb::env
