/// @file Defines files that are written once and may be encrypted with a key of their own: backups and Raft snapshots.
///
///     head     "PhantomE" · u32 format (1) · u32 length · the envelope of the key (crypto/master_keys.hpp)
///     blocks   64 KiB · seal; the last block is shorter, maybe empty, and its seal says that it is the last
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/env/key_ring.hpp>

#include <algorithm>
#include <optional>
#include <string>

namespace phantomdb::storage {

inline constexpr std::string_view sealed_file_head{"PhantomE\1\0\0\0", 12};
inline constexpr std::size_t sealed_block_bytes = std::size_t{64} << 10;

/// Returns the master keys of the unlocked directory that `path` is in, or null.
inline std::shared_ptr<key_source const> key_source_of(std::string const& path) {
    auto const ring = env::keys_of(path);
    return ring ? ring->source() : nullptr;
}

/// Writes a plain file if `ring` is null. One thread at a time may use it.
template <env::random_access_file File>
class sealed_file_writer {
public:
    sealed_file_writer(File file, env::key_ring* ring) : file_(std::move(file)) {
        if (ring == nullptr) return;
        std::string envelope, head(sealed_file_head);
        sealing_ = env::sealing(ring->new_file_key(&envelope));
        codec::append_fixed(head, static_cast<std::uint32_t>(envelope.size()));
        write(head + envelope);
    }

    void append(std::string_view bytes) {
        if (!sealing_) return write(bytes);
        while (!bytes.empty()) {
            std::string_view const part = bytes.substr(0, sealed_block_bytes - block_.size());
            block_ += part;
            bytes.remove_prefix(part.size());
            if (block_.size() == sealed_block_bytes) write_block(env::unit_address::block);
        }
    }

    /// Completes and syncs the file, and returns its size.
    std::uint64_t finish() {
        if (sealing_) write_block(env::unit_address::last_block);
        file_.sync();
        return size_;
    }

private:
    void write_block(env::unit_address::kind_type kind) {
        sealing_.append_seal({kind, blocks_++}, block_);
        write(block_);
        block_.clear();
    }
    void write(std::string_view bytes) {
        file_.write_at(size_, bytes);
        env::pace_writeback(file_, size_, bytes.size());
        size_ += bytes.size();
    }

    File file_;
    env::sealing sealing_;
    std::string block_;
    std::uint64_t size_ = 0, blocks_ = 0;
};

/// Shows the plain bytes of such a file, which must be encrypted exactly if there is a key. One thread at a time may use it.
template <env::random_access_file File>
class sealed_file_reader {
public:
    /// Throws `invalid_password` for a wrong or missing key, and `data_corrupted`.
    sealed_file_reader(File file, std::string path, key_source const* key)
        : file_(std::move(file)), path_(std::move(path)), size_(file_.size()) {
        std::string head(sealed_file_head.size() + sizeof(std::uint32_t), '\0');
        bool const is_sealed = file_.read_at(0, head) == head.size() && head.starts_with(sealed_file_head);
        if (key == nullptr && !is_sealed) return;
        if (key == nullptr) {
            throw error(errc::invalid_password, "file \"" + path_ + "\" is encrypted, and no key was given")
                .with_hint("Pass --key-file, --key-command or --passphrase-file.");
        }
        if (!is_sealed) {
            throw error(errc::data_corrupted,
                        "a key was given, but file \"" + path_ + "\" is not encrypted or is damaged")
                .with_hint("Restore a plain backup without a key, and convert the result with phantomd --encrypt.");
        }
        first_block_ = head.size() + codec::load_fixed<std::uint32_t>(&head[sealed_file_head.size()]);
        if (first_block_ > std::min<std::uint64_t>(size_, sealed_block_bytes)) throw damage(0);
        std::string envelope(first_block_ - head.size(), '\0');
        envelope.resize(file_.read_at(head.size(), envelope));
        sealing_ = env::sealing(key->open_file_key(envelope, path_));
        std::uint64_t const last = (size_ - first_block_) / stored_block_bytes;
        size_ = last * sealed_block_bytes + load(last).size();
    }

    std::uint64_t size() const { return size_; }

    std::size_t read_at(std::uint64_t offset, std::span<char> into) {
        if (!sealing_) return file_.read_at(offset, into);
        std::size_t done = 0;
        while (done < into.size() && offset + done < size_) {
            std::uint64_t const at = offset + done;
            done += load(at / sealed_block_bytes).copy(&into[done], into.size() - done, at % sealed_block_bytes);
        }
        return done;
    }

private:
    static constexpr std::size_t stored_block_bytes = sealed_block_bytes + env::seal_bytes;

    std::string const& load(std::uint64_t number) {
        if (loaded_ == number) return block_;
        loaded_.reset();
        std::uint64_t const offset = first_block_ + number * stored_block_bytes;
        block_.resize(stored_block_bytes);
        block_.resize(file_.read_at(offset, block_));
        auto const kind =
            block_.size() == stored_block_bytes ? env::unit_address::block : env::unit_address::last_block;
        if (!sealing_.remove_seal({kind, number}, block_)) throw damage(offset);
        loaded_ = number;
        return block_;
    }
    error damage(std::uint64_t offset) const {
        return error(errc::data_corrupted,
                     "encrypted file \"" + path_ + "\" is damaged near offset " + std::to_string(offset))
            .with_hint("Use another copy of it.");
    }

    File file_;
    std::string path_, block_;
    std::uint64_t size_, first_block_ = 0;
    env::sealing sealing_;
    std::optional<std::uint64_t> loaded_;
};

}  // namespace phantomdb::storage
