/// @file Defines the concept `environment`: files, clocks and randomness as everything above sees them.
///
/// The stores and the WAL reach their files only through this concept, so that a simulation can replace the machine. Some
/// higher layers, such as the audit log, open files or read the standard clocks directly. `native` is the machine, `posix`
/// or `windows`; tests have a model in memory that fails on request and can lose power.
/// Every failure is thrown as `error`: disk_full (53100) where space or quota ran out, io_error (58030) otherwise.
/// Paths are UTF-8 with '/' between names, on Windows also '\'. Environments may be used from any thread; a file by one writer at a time.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::env {

/// How a file is opened. All are for reading and writing, except `read`.
enum class open_mode : std::uint8_t {
    read,    ///< must exist
    write,   ///< created where it does not exist
    create,  ///< made empty where it exists
};

/// An open file; closed by its destructor.
template <class F>
concept random_access_file = std::movable<F> && requires(F& file, F const& at, std::uint64_t offset,
                                                         std::span<char> into, std::string_view bytes) {
    /// Reads up to into.size() bytes; fewer only at the end of the file.
    { at.read_at(offset, into) } -> std::same_as<std::size_t>;
    /// Writes all of `bytes`, or throws with some prefix written.
    file.write_at(offset, bytes);
    /// Returns once everything written is durable (contents and size). After it has thrown nothing may be assumed.
    file.sync();
    { at.size() } -> std::same_as<std::uint64_t>;
    file.truncate(offset);
};

template <class E>
concept environment = requires(E& e, std::string const& path, open_mode mode, std::span<char> bytes) {
    typename E::file_type;
    typename E::lock_type;  ///< a held lock file; released by its destructor
    requires random_access_file<typename E::file_type>;

    { e.open(path, mode) } -> std::same_as<typename E::file_type>;
    { e.exists(path) } -> std::same_as<bool>;
    { e.list(path) } -> std::same_as<std::vector<std::string>>;  // names in a directory, sorted, without . and ..
    e.create_directory(path);  // with its parents, durably; nothing happens where it exists
    e.sync_directory(path);    // makes names created, renamed and removed in it durable
    e.rename(path, path);      // replaces the target
    e.remove(path);            // nothing happens where it does not exist
    /// Throws lock_file_exists, naming the process that holds it.
    { e.lock(path) } -> std::same_as<typename E::lock_type>;

    { e.now() } -> std::same_as<std::chrono::system_clock::time_point>;
    { e.steady_now() } -> std::same_as<std::chrono::steady_clock::time_point>;
    e.fill_random(bytes);  // fit for keys and salts
};

/// Call it after each write to a large file. Syncs of the WAL would otherwise queue behind all of that data at once.
template <random_access_file File>
void pace_writeback([[maybe_unused]] File& file, [[maybe_unused]] std::uint64_t earlier_bytes,
                    [[maybe_unused]] std::uint64_t bytes) {
    if constexpr (requires { file.start_writeback(); }) {
        constexpr std::uint64_t step_bytes = std::uint64_t{4} << 20;
        if (earlier_bytes / step_bytes != (earlier_bytes + bytes) / step_bytes) file.start_writeback();
    }
}

inline std::string join(std::string_view directory, std::string_view name) {
    std::string path(directory);
    if (!path.empty() && path.back() != '/') path += '/';
    return path.append(name);
}

#if defined(_WIN32)

/// Whether `path` names the same place whatever the current directory and drive are.
inline bool is_absolute(std::string_view path) {
    auto const separates = [&](std::size_t i) { return i < path.size() && (path[i] == '/' || path[i] == '\\'); };
    return (separates(0) && separates(1)) || (separates(2) && path[1] == ':');
}

/// The directory that `path` is in, as `sync_directory` takes it. A root ("C:/", "//server/share") is its own.
inline std::string parent(std::string_view path) {
    constexpr std::string_view separators = "/\\";
    std::size_t root = path.size() > 1 && path[1] == ':' ? 2 : 0;
    if (root == 0 && is_absolute(path)) {
        bool const is_long_share = path.substr(2).starts_with("?\\UNC\\");
        std::size_t const share = std::min(path.find_first_of(separators, is_long_share ? 8 : 2), path.size());
        root = std::min(path.find_first_of(separators, share + 1), path.size());
    }
    std::size_t const last = path.find_last_of(separators);
    if (last == path.npos || last < root) return root == 0 ? "." : std::string(path.substr(0, root));
    return std::string(path.substr(0, last == root ? last + 1 : last));
}

#else

/// Whether `path` names the same place whatever the current directory is.
inline bool is_absolute(std::string_view path) { return path.starts_with('/'); }

/// The directory that `path` is in, as `sync_directory` takes it.
inline std::string parent(std::string_view path) {
    std::size_t const slash = path.find_last_of('/');
    if (slash == std::string_view::npos) return ".";
    return std::string(path.substr(0, slash == 0 ? 1 : slash));
}

#endif

/// Creates `path` with its parents where it does not exist, and makes sure that its name is durable in any case: an earlier
/// attempt may have created it and failed then.
template <environment E>
void create_own_directory(E& environment, std::string const& path) {
    environment.create_directory(path);
    environment.sync_directory(parent(path));
}

}  // namespace phantomdb::env
