#pragma once

#include <phantomdb/formats/zip_archive.hpp>

#include <zip.h>

#include <algorithm>
#include <cstring>
#include <exception>
#include <new>
#include <utility>

namespace phantomdb::formats {

/// Presents a `byte_source` to libzip.
struct zip_archive::handle {
    std::shared_ptr<byte_source const> source;
    std::uint64_t position = 0;
    std::string buffer;
    std::exception_ptr read_failure;  ///< An exception must not pass through the library.
    zip_error_t source_error{};
    std::unique_ptr<zip_t, void (*)(zip_t*)> archive{nullptr, zip_discard};

    static zip_int64_t serve(void* self, void* data, zip_uint64_t size, zip_source_cmd_t command) noexcept {
        auto& state = *static_cast<handle*>(self);
        try {
            return state.run(data, size, command);
        } catch (...) {
            state.read_failure = std::current_exception();
            zip_error_set(&state.source_error, ZIP_ER_INTERNAL, 0);
            return -1;
        }
    }

    zip_int64_t run(void* data, zip_uint64_t size, zip_source_cmd_t command) {
        switch (command) {
            case ZIP_SOURCE_SUPPORTS: return ZIP_SOURCE_SUPPORTS_SEEKABLE;
            case ZIP_SOURCE_OPEN: position = 0; return 0;
            case ZIP_SOURCE_CLOSE:
            case ZIP_SOURCE_FREE: return 0;
            case ZIP_SOURCE_TELL: return static_cast<zip_int64_t>(position);
            case ZIP_SOURCE_ERROR: return zip_error_to_data(&source_error, data, size);
            case ZIP_SOURCE_READ: {
                std::string_view const bytes =
                    source->read(position, std::min<std::uint64_t>(size, source->size() - position), buffer);
                std::ranges::copy(bytes, static_cast<char*>(data));
                position += bytes.size();
                return static_cast<zip_int64_t>(bytes.size());
            }
            case ZIP_SOURCE_SEEK: {
                zip_int64_t const offset =
                    zip_source_seek_compute_offset(position, source->size(), data, size, &source_error);
                if (offset < 0) return -1;
                position = static_cast<std::uint64_t>(offset);
                return 0;
            }
            case ZIP_SOURCE_STAT: {
                auto* const facts = static_cast<zip_stat_t*>(data);
                zip_stat_init(facts);
                facts->size = source->size();
                facts->valid |= ZIP_STAT_SIZE;
                return sizeof(zip_stat_t);
            }
            default: zip_error_set(&source_error, ZIP_ER_OPNOTSUPP, 0); return -1;
        }
    }

    [[noreturn]] void refuse(int code, std::string const& subject) const {
        if (read_failure) std::rethrow_exception(read_failure);
        if (code == ZIP_ER_MEMORY) throw std::bad_alloc();
        if (code == ZIP_ER_NOPASSWD || code == ZIP_ER_ENCRNOTSUPP)
            refuse_input(subject + " is encrypted, which is not supported", "Unpack it with its password first.");
        if (code == ZIP_ER_COMPNOTSUPP)
            refuse_input(subject + " is compressed by a method that is not supported, such as Deflate64",
                         "Unpack it first.");
        if (code == ZIP_ER_MULTIDISK)
            refuse_input(subject + " is split into several files, which is not supported", "Unpack it first.");
        refuse_input(subject + " is truncated or damaged", "Copy or download it again.");
    }
};

zip_archive::zip_archive(std::shared_ptr<byte_source const> source, unpacking_limit& limit)
    : handle_(std::make_unique<handle>()), limit_(&limit) {
    handle_->source = std::move(source);
    zip_error_t failure;
    zip_error_init(&failure);
    zip_source_t* const bytes = zip_source_function_create(handle::serve, handle_.get(), &failure);
    if (bytes == nullptr) throw std::bad_alloc();
    handle_->archive.reset(zip_open_from_source(bytes, ZIP_RDONLY, &failure));
    int const code = zip_error_code_zip(&failure);
    zip_error_fini(&failure);
    constexpr char const* subject = "the ZIP archive or workbook";
    if (!handle_->archive) {
        zip_source_free(bytes);
        handle_->refuse(code, subject);
    }
    auto const count = static_cast<std::uint64_t>(zip_get_num_entries(handle_->archive.get(), 0));
    for (std::uint64_t index = 0; index < count; ++index) {
        zip_stat_t facts;
        if (zip_stat_index(handle_->archive.get(), index, 0, &facts) != 0) handle_->refuse(ZIP_ER_INCONS, subject);
        std::string name = printable(facts.name);
        std::ranges::replace(name, '\\', '/');
        if (name.ends_with('/')) continue;
        positions_.emplace(ascii_lowered(name), members_.size());
        members_.push_back({std::move(name), facts.size, index});
    }
}

zip_archive::~zip_archive() = default;

zip_member const* zip_archive::find(std::string_view name) const {
    auto const entry = positions_.find(ascii_lowered(name));
    return entry == positions_.end() ? nullptr : &members_[entry->second];
}

void zip_archive::read(zip_member const& member, progress_callback progress,
                       function_ref<void(std::string_view)> take) {
    std::string const subject = "the archive's member " + in_quotes(member.name);
    limit_->count(member.size);
    std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> const file(
        zip_fopen_index(handle_->archive.get(), member.index, 0), zip_fclose);
    if (!file) handle_->refuse(zip_error_code_zip(zip_get_error(handle_->archive.get())), subject);
    std::string piece(std::min<std::uint64_t>(member.size, std::size_t{256} << 10) + 1, '\0');
    for (std::uint64_t done = 0;;) {
        progress(share_of(done, member.size));
        zip_int64_t const count = zip_fread(file.get(), piece.data(), piece.size());
        if (count < 0) handle_->refuse(zip_error_code_zip(zip_file_get_error(file.get())), subject);
        done += static_cast<std::uint64_t>(count);
        if (done > member.size || (count == 0 && done < member.size)) handle_->refuse(ZIP_ER_INCONS, subject);
        if (count == 0) return;
        take({piece.data(), static_cast<std::size_t>(count)});
    }
}

input_file zip_archive::unpack(zip_member const& member, progress_callback progress) {
    spool bytes;
    read(member, progress, [&](std::string_view piece) { bytes.append(piece); });
    return input_file(std::move(bytes));
}

}  // namespace phantomdb::formats
