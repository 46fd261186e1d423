/// @file Defines `zip_archive`, which reads the members of a ZIP file with libzip.
#pragma once

#include <phantomdb/formats/input_file.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats {

struct zip_member {
    std::string name;        ///< It is printable, and has slashes between folders. It is never used as a path.
    std::uint64_t size = 0;  ///< The archive declares this size for the unpacked member.
    std::uint64_t index = 0;
};

/// One thread at a time may use an archive. All functions throw `bad_copy_file_format` for what is damaged, encrypted or
/// not supported.
class zip_archive {
public:
    /// `limit` must outlive the archive, and counts all that is read from it.
    zip_archive(std::shared_ptr<byte_source const> source, unpacking_limit& limit);
    ~zip_archive();
    zip_archive(zip_archive const&) = delete;
    zip_archive& operator=(zip_archive const&) = delete;

    /// Returns the files in the archive's order, without folders.
    std::vector<zip_member> const& members() const { return members_; }
    /// Ignores the case of ASCII letters. Returns null if there is no such member.
    zip_member const* find(std::string_view name) const;

    /// Calls `take` with the pieces of a member. The checksum is verified after the last one.
    void read(zip_member const& member, progress_callback progress, function_ref<void(std::string_view)> take);
    input_file unpack(zip_member const& member, progress_callback progress);

private:
    struct handle;

    std::unique_ptr<handle> handle_;
    unpacking_limit* limit_;
    std::vector<zip_member> members_;
    std::map<std::string, std::size_t> positions_;  ///< The keys are the names in lower case.
};

}  // namespace phantomdb::formats
