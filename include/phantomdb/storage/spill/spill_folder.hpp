/// @file Defines `spill_folder`, the `spill_space` of an environment.
#pragma once

#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/spill/spill_space.hpp>

#include <exception>
#include <optional>

namespace phantomdb::storage {

/// The folder is created with its first file. The environment must outlive this object.
template <env::environment Environment>
class spill_folder final : public spill_space {
public:
    /// Removes the files that a crash has left in `path`.
    spill_folder(Environment& environment, std::string path) : environment_(environment), path_(std::move(path)) {
        if (!environment_.exists(path_)) return;
        for (std::string const& name : environment_.list(path_)) {
            if (name.starts_with(prefix)) environment_.remove(env::join(path_, name));
        }
    }

    std::unique_ptr<file> create() override {
        environment_.create_directory(path_);
        return std::make_unique<open_file>(environment_, env::join(path_, prefix) + std::to_string(++last_number_));
    }

private:
    static constexpr std::string_view prefix = "spill-";
    static constexpr std::uint64_t small_file_bytes = std::uint64_t{12} << 20;  // It may never reach the disk.

    class open_file final : public file {
    public:
        open_file(Environment& environment, std::string path)
            : name_{environment, std::move(path)}, file_(environment.open(name_.path, env::open_mode::create)) {
            sealing = env::temporary_sealing_of(name_.path);
        }

        open_file(open_file const&) = delete;
        open_file& operator=(open_file const&) = delete;
        /// The file shrinks in steps, because syncs of the WAL wait while the file system discards blocks.
        ~open_file() override {
            try {
                if (written_bytes_ <= small_file_bytes) return;
                for (std::uint64_t size = file_.size(); size > small_file_bytes;)
                    file_.truncate(size -= small_file_bytes);
            } catch (std::exception const&) {
                return;  // The file is removed all the same.
            }
        }

        std::string const& path() const override { return name_.path; }
        void write(std::uint64_t offset, std::string_view bytes) override {
            file_.write_at(offset, bytes);
            std::uint64_t const earlier = written_bytes_.fetch_add(bytes.size());
            if (earlier >= small_file_bytes) env::pace_writeback(file_, earlier, bytes.size());
        }
        std::size_t read(std::uint64_t offset, std::span<char> into) const override {
            return file_.read_at(offset, into);
        }

    private:
        struct owned_name {
            Environment& environment;
            std::string path;

            ~owned_name() {
                try {
                    environment.remove(path);
                } catch (std::exception const&) {
                    return;  // The next opening removes the file.
                }
            }
        };

        owned_name name_;  // Windows removes only files that are closed, so this is destroyed last.
        typename Environment::file_type file_;
        std::atomic<std::uint64_t> written_bytes_{0};
    };

    Environment& environment_;
    std::string const path_;
    std::atomic<std::uint64_t> last_number_{0};
};

}  // namespace phantomdb::storage
