/// @file Defines `machine_memory`: how much memory a process can have here.
///
/// The limits of the process's own control group and of all groups above it apply. /proc/self/cgroup names the group within
/// each hierarchy, and /proc/self/mountinfo says where that hierarchy, or a part of it, is mounted.
#pragma once

#include <phantomdb/env/windows/calls.hpp>

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <limits>
#include <sstream>
#include <string>

namespace phantomdb::env {

inline constexpr std::int64_t no_memory_limit = std::numeric_limits<std::int64_t>::max();

namespace detail {

inline bool lists_memory_controller(std::string const& list) {
    return (',' + list + ',').find(",memory,") != list.npos;
}

/// Returns the path of the process's group in the hierarchy of version 2, or in the memory hierarchy of version 1.
inline std::string own_cgroup(std::string const& root, bool is_version_2) {
    std::ifstream lines(root + "/proc/self/cgroup");
    std::string id, controllers, path;
    while (std::getline(lines, id, ':') && std::getline(lines, controllers, ':') && std::getline(lines, path)) {
        if (is_version_2 ? controllers.empty() : lists_memory_controller(controllers)) return path;
    }
    return {};
}

/// Returns the least limit from `group` up to the top of the mount. `group` is empty or begins with a slash.
inline std::int64_t least_cgroup_limit(std::string const& mount_point, std::string group, bool is_version_2) {
    std::int64_t least = no_memory_limit;
    for (;; group.erase(group.rfind('/'))) {
        std::ifstream file(mount_point + group + (is_version_2 ? "/memory.max" : "/memory.limit_in_bytes"));
        if (std::int64_t limit = 0; file >> limit && limit > 0) least = std::min(least, limit);  // "max" is no number
        if (group.empty()) return least;
    }
}

}  // namespace detail

/// Returns the bytes that control groups allow this process, or `no_memory_limit`. `root` is put before all paths.
inline std::int64_t cgroup_memory_limit(std::string const& root = {}) {
    // The usual places count even where /proc cannot be read.
    std::int64_t least = std::min(detail::least_cgroup_limit(root + "/sys/fs/cgroup", {}, true),
                                  detail::least_cgroup_limit(root + "/sys/fs/cgroup/memory", {}, false));
    std::ifstream mounts(root + "/proc/self/mountinfo");
    for (std::string line; std::getline(mounts, line);) {
        std::istringstream fields(line);
        std::string skipped, mounted_group, mount_point, type, options;
        fields >> skipped >> skipped >> skipped >> mounted_group >> mount_point;
        while (fields >> skipped && skipped != "-") {
        }
        fields >> type >> skipped >> options;
        bool const is_version_2 = type == "cgroup2";
        if (!is_version_2 && !(type == "cgroup" && detail::lists_memory_controller(options))) continue;
        if (mounted_group == "/") mounted_group.clear();
        std::string const group = detail::own_cgroup(root, is_version_2);
        if (!(group + '/').starts_with(mounted_group + '/')) continue;
        least = std::min(
            least, detail::least_cgroup_limit(root + mount_point, group.substr(mounted_group.size()), is_version_2));
    }
    return least;
}

/// Returns the resident size of this process, or 0 if the system does not report it.
inline std::int64_t resident_memory() {
#if defined(_WIN32)
    win32::process_memory memory{};
    win32::describe_process_memory(win32::this_process(), &memory, sizeof memory);
    return static_cast<std::int64_t>(memory.resident_bytes);
#else
    std::ifstream status("/proc/self/status");
    for (std::string word; status >> word;) {
        if (std::int64_t kilobytes = 0; word == "VmRSS:" && status >> kilobytes) return kilobytes << 10;
    }
    return 0;
#endif
}

/// Returns the bytes of the machine or, where that is less, of the container or service.
inline std::int64_t machine_memory() {
#if defined(_WIN32)
    win32::memory_status memory;
    return win32::describe_memory(&memory) ? static_cast<std::int64_t>(memory.physical_bytes) : std::int64_t{4} << 30;
#else
    return std::min<std::int64_t>(std::int64_t{::sysconf(_SC_PHYS_PAGES)} * ::sysconf(_SC_PAGESIZE),
                                  cgroup_memory_limit());
#endif
}

}  // namespace phantomdb::env
