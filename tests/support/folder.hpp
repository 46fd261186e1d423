/// @file A folder for the files of a test, on every system.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <string>
#include <system_error>

namespace phantomdb::test {

/// An empty folder that is removed with all its content.
class temporary_folder {
public:
    temporary_folder() {
#if defined(_WIN32)
        std::random_device random;
        do path_ = std::filesystem::temp_directory_path() / ("phantomdb-test-" + std::to_string(random()));
        while (!std::filesystem::create_directory(path_));
#else
        std::string pattern = (std::filesystem::temp_directory_path() / "phantomdb-test-XXXXXX").string();
        if (!mkdtemp(pattern.data())) throw std::system_error(errno, std::generic_category(), pattern);
        path_ = pattern;
#endif
    }
    temporary_folder(temporary_folder const&) = delete;
    temporary_folder& operator=(temporary_folder const&) = delete;
    ~temporary_folder() {
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }

    std::filesystem::path const& path() const { return path_; }
    /// The path of `name` in it.
    std::string operator/(std::string const& name) const { return (path_ / name).string(); }

private:
    std::filesystem::path path_;
};

}  // namespace phantomdb::test
