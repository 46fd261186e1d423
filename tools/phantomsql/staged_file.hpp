/// @file Defines `staged_file`, which gets its name only when its contents are complete.
#pragma once

#include <string>
#include <string_view>

namespace phantomsql {

/// A regular file that is written aside, so that an existing file of its name stays as it is until `publish`.
///
/// Where the file system allows it, the file has no name before that, and disappears even if the process is killed.
/// The constructor and `publish` throw `std::system_error`.
class staged_file {
public:
    explicit staged_file(std::string const& path);
    ~staged_file() { discard(); }
    staged_file(staged_file const&) = delete;
    staged_file& operator=(staged_file const&) = delete;

    /// Returns the descriptor to write to. `publish` may change it.
    int descriptor() const { return descriptor_; }
    bool is_published() const { return is_published_; }

    /// Gives the file its name. Later writes go to the published file.
    ///
    /// An existing file is replaced atomically, and its owner and permissions carry over. If that is not possible, as
    /// for a file with several hard links or in a read-only directory, the contents are copied into it.
    void publish();

private:
    bool take_place();
    void copy_into_place();
    void discard();

    std::string path_;            ///< It is absolute, and not a symbolic link.
    std::string temporary_path_;  ///< It is empty while the file has no name.
    int descriptor_ = -1;
    bool is_published_ = false;
};

/// Writes all bytes. Throws `std::system_error`.
void write_all(int descriptor, std::string_view bytes);

/// Returns a path whose name has a random number between `prefix` and `suffix`.
std::string unused_name_in(std::string const& directory, std::string const& prefix, std::string const& suffix);

/// Returns `$TMPDIR`, or else the system's directory for temporary files.
std::string temporary_directory();

}  // namespace phantomsql
