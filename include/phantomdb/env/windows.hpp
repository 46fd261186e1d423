/// @file Defines `windows`, the environment that is a machine with Windows. Empty on other systems.
///
/// Where Windows differs from POSIX, and what is done about it:
///   1. A removed file may keep its name until its last handle closes. So an open file is first renamed to a name that `list` hides.
///   2. MoveFileEx does not replace an open file. NTFS does since Windows 10, when asked through a handle; elsewhere `rename` refuses,
///      because two steps would not survive a power cut between them.
///   3. Other programs hold files for a moment without sharing them: such calls are repeated (env/windows/errors.hpp).
///   4. Names are UTF-16, and short unless written in a special way (env/windows/names.hpp).
#pragma once

#if defined(_WIN32)

#include <phantomdb/env/environment.hpp>
#include <phantomdb/env/windows/calls.hpp>
#include <phantomdb/env/windows/errors.hpp>
#include <phantomdb/env/windows/file.hpp>
#include <phantomdb/env/windows/names.hpp>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::env {

/// The machine. Without state: make as many as you like. Paths may have '\' for '/'. New files and directories get the access rights
/// of the directory they are in. Models `environment`.
class windows {
public:
    using file_type = windows_file;
    using lock_type = windows_file;

    file_type open(std::string const& path, open_mode mode) {
        bool const reads = mode == open_mode::read;
        std::wstring const name = detail::system_name(path);
        detail::owned_handle handle;
        win32::dword const code = detail::retry_while_in_use([&] {
            handle = detail::open_handle(name, win32::generic_read | (reads ? 0 : win32::generic_write),
                                         win32::flag_overlapped, reads ? win32::open_existing : win32::open_always);
            return detail::outcome_of(handle != nullptr);
        });
        if (code != 0) throw_windows_error(reads ? "open file" : "create file", path, code);
        file_type file(std::move(handle), path);
        if (mode == open_mode::create) file.truncate(0);  // CREATE_ALWAYS would refuse a file that is marked hidden
        return file;
    }

    bool exists(std::string const& path) {
        if (path.empty()) return false;
        std::wstring const name = detail::system_name(path);
        win32::dword const code = detail::outcome_of(win32::file_attributes(name.c_str()) != win32::no_attributes);
        if (code != 0 && !detail::is_missing(code)) throw_windows_error("look for", path, code);
        return code == 0;
    }

    std::vector<std::string> list(std::string const& directory) {
        std::wstring folder = detail::system_name(directory);
        if (!folder.ends_with(L'\\')) folder += L'\\';
        std::wstring const pattern = folder + L'*';
        win32::found_file entry;
        win32::handle const search = win32::find_first(pattern.c_str(), &entry);
        if (win32::dword const code = detail::outcome_of(win32::is_valid(search))) {
            if (code == win32::file_not_found && is_directory(directory)) return {};  // a root has no "." to find
            throw_windows_error("open directory", directory, code);
        }
        std::unique_ptr<void, int (*)(win32::handle)> const closes(search, win32::find_close);
        std::vector<std::string> names;
        do {
            std::wstring_view const name = entry.name;
            if (name.starts_with(removed_prefix)) win32::delete_file((folder + entry.name).c_str());  // left by a crash
            else if (name != L"." && name != L"..") names.push_back(detail::utf8_of(name));
        } while (win32::find_next(search, &entry));
        if (win32::dword const code = win32::last_error(); code != win32::no_more_files)
            throw_windows_error("read directory", directory, code);
        std::sort(names.begin(), names.end());
        return names;
    }

    void create_directory(std::string const& path) {
        if (path.empty() || is_directory(path)) return;
        if (std::string const above = parent(path); above != path) create_directory(above);
        std::wstring const name = detail::system_name(path);
        if (win32::dword const code = detail::outcome_of(win32::create_directory(name.c_str(), nullptr))) {
            if (code == win32::already_exists && is_directory(path)) return;
            throw_windows_error("create directory", path,
                                code == win32::already_exists ? win32::not_a_directory : code);
        }
        // Without its name in the folder above, everything in it would be lost with the power.
        sync_directory(parent(path));
    }

    void sync_directory(std::string const& path) {
        std::wstring const name = detail::system_name(path);
        // Either right allows a flush. Who has neither has made no name there. In C:\ most users have only the second.
        for (win32::dword const right : {win32::add_file_access, win32::add_directory_access}) {
            detail::owned_handle directory;
            win32::dword code = detail::retry_while_in_use([&] {
                directory = detail::open_handle(name, right, win32::flag_backup_semantics);
                return detail::outcome_of(directory != nullptr);
            });
            if (code == win32::access_denied) continue;
            if (code != 0) throw_windows_error("open directory", path, code);
            code = detail::outcome_of(win32::flush_file(directory.get()));
            if (code != 0 && !detail::is_unsupported(code)) throw_windows_error("sync directory", path, code);
            return;
        }
    }

    void rename(std::string const& from, std::string const& to) {
        std::wstring const source = detail::system_name(from), target = detail::system_name(to);
        win32::dword const code = detail::retry_while_in_use([&] {
            win32::dword const moved = detail::outcome_of(
                win32::move_file(source.c_str(), target.c_str(), win32::move_replace | win32::move_write_through));
            return moved == win32::access_denied && is_open(target) ? replace_open_file(source, target) : moved;
        });
        if (code != 0) throw_windows_error("rename file", from, code);
    }

    void remove(std::string const& path) {
        std::wstring const name = detail::system_name(path);
        win32::dword const code = detail::retry_while_in_use([&] {
            win32::dword const removed = open_alone(name, win32::flag_delete_on_close);
            return removed == win32::sharing_violation ? remove_open_file(name) : removed;
        });
        if (code != 0 && !detail::is_missing(code)) throw_windows_error("remove file", path, code);
    }

    /// Creates `path` with the process id in it and locks it, against this process too.
    lock_type lock(std::string const& path) {
        windows_file held = open(path, open_mode::write);
        if (!held.try_lock()) throw_lock_is_held(held, path);
        held.truncate(0);
        held.write_at(0, std::to_string(win32::process_id()) + "\n");
        return held;
    }

    std::chrono::system_clock::time_point now() { return std::chrono::system_clock::now(); }
    std::chrono::steady_clock::time_point steady_now() { return std::chrono::steady_clock::now(); }

    void fill_random(std::span<char> bytes) {
        while (!bytes.empty()) {
            std::size_t const size = std::min(bytes.size(), std::size_t{1} << 30);
            if (!win32::random_bytes(bytes.data(), static_cast<win32::dword>(size)))
                throw_windows_error("get random bytes from", "RtlGenRandom");
            bytes = bytes.subspan(size);
        }
    }

private:
    static constexpr std::wstring_view removed_prefix = L".phantomdb-removed-";

    static bool is_directory(std::string const& path) {
        win32::dword const attributes = win32::file_attributes(detail::system_name(path).c_str());
        return attributes != win32::no_attributes && (attributes & win32::attribute_directory) != 0;
    }

    /// Opens and closes a file. The outcome is sharing_violation if anybody has it open.
    static win32::dword open_alone(std::wstring const& name, win32::dword flags) {
        auto const alone = detail::open_handle(name, win32::delete_access, flags | win32::flag_open_reparse_point,
                                               win32::open_existing, win32::share_nothing);
        return detail::outcome_of(alone != nullptr);
    }
    static bool is_open(std::wstring const& name) { return open_alone(name, 0) == win32::sharing_violation; }

    win32::dword remove_open_file(std::wstring const& name) {
        std::uint64_t number = 0;
        fill_random({reinterpret_cast<char*>(&number), sizeof number});
        std::wstring const hidden =
            name.substr(0, name.find_last_of(L'\\') + 1).append(removed_prefix) + std::to_wstring(number);
        if (!win32::move_file(name.c_str(), hidden.c_str(), 0)) return win32::last_error();
        win32::delete_file(hidden.c_str());  // the name is free even if this fails, and `list` tries again
        return 0;
    }

    /// The outcome is sharing_violation where the file system cannot do it.
    static win32::dword replace_open_file(std::wstring const& source, std::wstring const& target) {
        auto const file = detail::open_handle(source, win32::delete_access, win32::flag_open_reparse_point);
        if (file == nullptr) return win32::last_error();
        auto const name_bytes = static_cast<win32::dword>(target.size() * sizeof(wchar_t));
        win32::rename_request const head{
            win32::rename_replace | win32::rename_posix_semantics, nullptr, name_bytes, {}};
        std::vector<char> request(sizeof head + name_bytes);
        std::memcpy(request.data(), &head, offsetof(win32::rename_request, name));
        std::memcpy(request.data() + offsetof(win32::rename_request, name), target.data(), name_bytes);
        win32::dword const code = detail::outcome_of(win32::change_file(file.get(), win32::rename_class, request.data(),
                                                                        static_cast<win32::dword>(request.size())));
        return detail::is_unsupported(code) ? win32::sharing_violation : code;
    }
};
static_assert(environment<windows>);

}  // namespace phantomdb::env

#endif
