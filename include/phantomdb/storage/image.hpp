/// @file Defines images: everything a store held after one LSN, in one file. Backups are images.
///
///     header   "PhantomI" · u32 format (1) · u32 0 · u64 LSN · u32 0 · u32 CRC32C of the header so far
///     blocks   u32 bytes · u32 CRC32C · entries; an entry: varint key length · key · varint value length · value,
///              in rising order of the keys
///     end      u32 0 · u32 CRC32C · u64 count of entries
///
/// Each checksum goes on from the one before it: a block's covers the header's bytes and all entries up to its own last one, the
/// end's the count too. So nothing can be changed, left out or exchanged, and the last block's checksum stands for all of the content.
///
/// The image of an encrypted database is the content of a file of sealed_file.hpp.
///
/// An image is written under another name, synced and then renamed: a file that has its name is complete.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/sealed_file.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// What an image holds. Two stores with the same facts (but for `bytes`) hold the same.
struct image_facts {
    lsn_type lsn = 0;
    std::uint64_t entries = 0;
    std::uint32_t checksum = 0;  ///< of LSN and content
    std::uint64_t bytes = 0;     ///< of the file
};

/// Told how far a long piece of work has come; what it throws ends the work.
using image_progress = std::function<void(std::uint64_t done, std::uint64_t total)>;

namespace detail {

inline constexpr std::uint32_t image_format = 1, increment_format = 2;  // image_chain.hpp
inline constexpr std::string_view image_magic = "PhantomI";
inline constexpr std::size_t image_header_bytes = 32;
inline constexpr std::size_t image_block_bytes = 256 * 1024;

inline std::string image_header(lsn_type lsn, std::uint32_t format = image_format) {
    std::string header(image_magic);
    codec::append_fixed(header, format);
    codec::append_fixed(header, std::uint32_t{0});
    codec::append_fixed(header, lsn);
    codec::append_fixed(header, std::uint32_t{0});
    codec::append_fixed(header, codec::crc32c(header));
    return header;
}

inline std::uint32_t image_end_checksum(std::uint32_t content, std::uint64_t count) {
    std::string number;
    codec::append_fixed(number, count);
    return codec::crc32c(number, content);
}

/// Cuts entries into blocks, and calls `use(block, checksum)` with each.
template <class Use>
class image_blocks {
public:
    image_blocks(std::string_view header, Use& use) : use_(use) { facts.checksum = codec::crc32c(header); }

    /// Returns true if a block was completed.
    bool add(std::string_view key, std::string_view value) {
        codec::append_bytes(block_, key);
        codec::append_bytes(block_, value);
        ++facts.entries;
        return block_.size() >= image_block_bytes && (finish(), true);
    }
    image_facts finish() {
        if (block_.empty()) return facts;
        facts.checksum = codec::crc32c(block_, facts.checksum);
        use_(std::string_view(block_), facts.checksum);
        block_.clear();
        return facts;
    }

    image_facts facts;

private:
    Use& use_;
    std::string block_;
};

/// Calls `use(block)` with the entries of a snapshot as an image has them, cut into blocks; gives their facts (no `bytes`).
template <store_snapshot Snapshot, class Use>
image_facts for_each_image_block(Snapshot const& snapshot, image_progress const& progress, Use&& use) {
    image_blocks blocks(image_header(snapshot.lsn()), use);
    image_facts& facts = blocks.facts;
    facts.lsn = snapshot.lsn();
    std::uint64_t const expected = progress ? snapshot.count({}, {}) : 0;
    std::vector<slice> entries(512);
    auto cursor = snapshot.cursor();
    cursor.seek({});
    while (std::size_t const n = cursor.next_chunk(entries, {})) {
        for (std::size_t i = 0; i < n; ++i) {
            if (blocks.add(entries[i].key, entries[i].value) && progress)
                progress(facts.entries, std::max(facts.entries, expected));
        }
    }
    blocks.finish();
    if (progress) progress(facts.entries, facts.entries);
    return facts;
}

template <env::environment Environment, class Blocks>
image_facts write_image_file(Environment& environment, std::string const& path, std::string_view header,
                             env::key_ring* ring, Blocks&& for_each_block) {
    std::string const unfinished = path + ".unfinished";
    image_facts facts;
    try {
        sealed_file_writer file(environment.open(unfinished, env::open_mode::create), ring);
        file.append(header);
        std::string frame;
        facts = for_each_block([&](std::string_view block, std::uint32_t checksum) {
            frame.clear();
            codec::append_fixed(frame, static_cast<std::uint32_t>(block.size()));
            codec::append_fixed(frame, checksum);
            file.append(frame);
            file.append(block);
        });
        std::string end;
        codec::append_fixed(end, std::uint32_t{0});
        codec::append_fixed(end, image_end_checksum(facts.checksum, facts.entries));
        codec::append_fixed(end, facts.entries);
        file.append(end);
        facts.bytes = file.finish();
        environment.rename(unfinished, path);
    } catch (...) {
        try {
            environment.remove(unfinished);
        } catch (error const&) {  // the first failure is the one to tell
        }
        throw;
    }
    environment.sync_directory(env::parent(path));
    return facts;
}

}  // namespace detail

/// What an image of `snapshot` would hold. Reads all of it. Progress is counted in entries.
template <store_snapshot Snapshot>
image_facts facts_of_snapshot(Snapshot const& snapshot, image_progress const& progress = {}) {
    return detail::for_each_image_block(snapshot, progress, [](std::string_view, std::uint32_t) {});
}

/// Writes what `snapshot` shows to the file `path`, durably, in the place of what has that name. Progress is counted in entries.
/// Throws disk_full, io_error, and what `progress` throws; then `path` is as it was. One at a time for a path; any thread;
/// writers of the store go on meanwhile. Without a `ring`, it uses the keys of the directory that `path` is in, if any.
template <env::environment Environment, store_snapshot Snapshot>
image_facts write_image(Environment& environment, std::string const& path, Snapshot const& snapshot,
                        image_progress const& progress = {}, env::key_ring* ring = nullptr) {
    return detail::write_image_file(environment, path, detail::image_header(snapshot.lsn()),
                                    ring != nullptr ? ring : env::keys_of(path).get(),
                                    [&](auto&& use) { return detail::for_each_image_block(snapshot, progress, use); });
}

/// Reads one image. Not thread-safe.
template <env::environment Environment>
class image_reader {
public:
    /// Throws io_error where there is no such file, data_corrupted where its header is damaged or another file's,
    /// feature_not_supported for a format of another version.
    image_reader(Environment& environment, std::string path, std::uint32_t other_format = detail::image_format,
                 key_source const* key = nullptr)
        : path_(std::move(path)),
          file_(environment.open(path_, env::open_mode::read), path_,
                key != nullptr ? key : key_source_of(path_).get()),
          size_(file_.size()) {
        std::string const header(read(detail::image_header_bytes));
        if (!header.starts_with(detail::image_magic)) {
            throw error(errc::data_corrupted, "file \"" + path_ + "\" is not a backup file or snapshot, or is damaged");
        }
        if (codec::load_fixed<std::uint32_t>(header.data() + 28) !=
            codec::crc32c(std::string_view(header).substr(0, 28)))
            throw_damaged();
        std::uint32_t const format = codec::load_fixed<std::uint32_t>(header.data() + 8);
        is_increment_ = format == detail::increment_format;
        if (format != detail::image_format && format != other_format) {
            throw error(errc::feature_not_supported, "backup or snapshot file \"" + path_ + "\" has format " +
                                                         std::to_string(format) +
                                                         ", which this version of PhantomDB does not support");
        }
        facts_.lsn = codec::load_fixed<std::uint64_t>(header.data() + 16);
        facts_.checksum = codec::crc32c(header);
        facts_.bytes = size_;
    }

    lsn_type lsn() const { return facts_.lsn; }
    bool is_increment() const { return is_increment_; }
    /// Of what was read so far; `bytes` of the whole file.
    image_facts const& facts() const { return facts_; }
    std::uint64_t offset() const { return offset_; }

    /// The next entry, borrowed until the next call. False at the end, once. Throws as `read_entries`.
    bool next(slice& entry) {
        if (block_.empty() && !read_block()) return false;
        if (!codec::take_bytes(block_, entry.key) || !codec::take_bytes(block_, entry.value)) throw_damaged();
        if (facts_.entries > 0 && entry.key <= last_key_) throw_damaged();
        last_key_ = entry.key;
        ++facts_.entries;
        return true;
    }

    /// Calls `use(key, value)` with every entry in rising order of the keys; what it gets is borrowed for the call, and was
    /// checked. That nothing is missing is known only at the end. Progress is counted in bytes. Once.
    /// Throws data_corrupted where the file is damaged, io_error, and what `use` and `progress` throw.
    template <class Use>
    image_facts read_entries(Use&& use, image_progress const& progress = {}) {
        for (slice entry; next(entry);) {
            use(entry.key, entry.value);
            if (progress && block_.empty()) progress(offset_, size_);
        }
        if (progress) progress(size_, size_);
        return facts_;
    }

private:
    bool read_block() {
        std::string_view const frame = read(8);
        std::uint32_t const length = codec::load_fixed<std::uint32_t>(frame.data());
        std::uint32_t const checksum = codec::load_fixed<std::uint32_t>(frame.data() + 4);
        if (length == 0) {
            std::uint64_t const count = codec::load_fixed<std::uint64_t>(read(8).data());
            if (count != facts_.entries || checksum != detail::image_end_checksum(facts_.checksum, count))
                throw_damaged();
            if (offset_ != size_) throw_damaged();
            return false;
        }
        block_ = read(length);
        facts_.checksum = codec::crc32c(block_, facts_.checksum);
        if (facts_.checksum != checksum) throw_damaged();
        return true;
    }

    std::string_view read(std::size_t size) {
        if (size > size_ - offset_) throw_damaged();
        bytes_.resize(size);
        if (file_.read_at(offset_, bytes_) != size) throw_damaged();
        offset_ += size;
        return bytes_;
    }

    [[noreturn]] void throw_damaged() const {
        throw error(errc::data_corrupted,
                    "backup or snapshot file \"" + path_ + "\" is damaged near offset " + std::to_string(offset_))
            .with_hint("Use another copy of it.");
    }

    std::string path_;
    sealed_file_reader<typename Environment::file_type> file_;
    std::uint64_t size_, offset_ = 0;
    std::string bytes_, last_key_;
    std::string_view block_;  // what is left of it, in `bytes_`
    bool is_increment_ = false;
    image_facts facts_;
};

/// Reads all of an image and checks it, to give its facts. Throws as `image_reader`.
template <env::environment Environment>
image_facts verify_image(Environment& environment, std::string const& path, image_progress const& progress = {}) {
    return image_reader<Environment>(environment, path)
        .read_entries([](std::string_view, std::string_view) {}, progress);
}

/// Loads the image `path` into `store`, which is empty, and gives its LSN; 0 where there is no such file. Throws as
/// `image_reader`; then the store holds a part of it.
template <env::environment Environment, ordered_store Store>
lsn_type load_image(Environment& environment, std::string const& path, Store& store) {
    if (!environment.exists(path)) return 0;
    image_reader<Environment> reader(environment, path);
    write_batch batch;
    reader.read_entries([&](std::string_view key, std::string_view value) {
        batch.put(key, value);
        if (batch.bytes().size() < detail::image_block_bytes) return;
        store.apply(batch, reader.lsn());
        batch.clear();
    });
    store.apply(batch, reader.lsn());
    return reader.lsn();
}

}  // namespace phantomdb::storage
