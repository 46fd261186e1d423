/// @file Implements `object_store` in a folder, whose file system must have hard links.
#pragma once

#include <phantomdb/codec/digest.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/sql/backups/object_store.hpp>
#include <phantomdb/storage/log_segment.hpp>

#include <algorithm>
#include <filesystem>

namespace phantomdb::sql::backups {

namespace {

class folder_store final : public object_store {
public:
    explicit folder_store(std::string root) : root_(std::move(root)) {}

    bool put_if_absent(std::string const& name, std::string_view bytes) override {
        std::string const path = path_of(name);
        std::string const unfinished =
            storage::detail::numbered(path + '~', codec::load_fixed<std::uint64_t>(codec::random_bytes(8).data()));
        std::error_code failure;
        environment_.create_directory(env::parent(path));
        try {
            auto file = environment_.open(unfinished, env::open_mode::create);
            file.write_at(0, bytes);
            file.sync();
        } catch (error const&) {
            env::remove_tree(unfinished);
            throw;
        }
        std::filesystem::create_hard_link(unfinished, path, failure);
        environment_.remove(unfinished);
        environment_.sync_directory(env::parent(path));
        if (!failure) return true;
        if (auto const stored = get(name, 0)) return *stored == bytes;
        throw error(errc::io_error, "could not link file \"" + path + "\": " + failure.message());
    }

    std::optional<std::string> get(std::string const& name, std::size_t first_bytes) override {
        std::string const path = path_of(name);
        if (!environment_.exists(path)) return std::nullopt;
        auto const file = environment_.open(path, env::open_mode::read);
        std::string bytes(first_bytes != 0 ? first_bytes : file.size(), '\0');
        bytes.resize(file.read_at(0, bytes));
        return bytes;
    }

    std::vector<listed_object> list(std::string const& folder, std::string const& after) override {
        std::vector<listed_object> objects;
        std::string const path = path_of(folder);
        if (!environment_.exists(path)) return objects;
        for (std::string const& name : environment_.list(path)) {
            if (name <= after || name.find('~') != name.npos) continue;
            std::error_code vanished;
            if (std::filesystem::is_directory(path + name, vanished)) objects.push_back({name + '/'});
            else if (auto const size = std::filesystem::file_size(path + name, vanished); !vanished)
                objects.push_back({name, size});
        }
        return objects;
    }

    void remove(std::string const& name) override { environment_.remove(path_of(name)); }

private:
    std::string path_of(std::string const& name) {
        if (!environment_.exists(root_))
            throw error(errc::io_error, "folder \"" + root_ + "\" does not exist").with_hint("Create or mount it.");
        return env::join(root_, name);
    }

    env::native environment_;
    std::string const root_;
};

}  // namespace

std::unique_ptr<object_store> open_object_store(std::string const& url, net::tls_policy const& policy) {
    constexpr std::string_view s3 = "s3://", file = "file://";
    if (url.starts_with(s3)) return open_s3_store(std::string_view(url).substr(s3.size()), policy);
    if (url.starts_with(file) && env::is_absolute(url.substr(file.size())))
        return std::make_unique<folder_store>(url.substr(file.size()));
    throw error(errc::invalid_parameter_value, "the URL of the archive is not supported")
        .with_hint("Use s3://bucket/prefix, or file:// and an absolute path.");
}

}  // namespace phantomdb::sql::backups
