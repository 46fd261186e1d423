/// @file Defines how a value outside the leaves is encrypted: its ciphertext is followed by one seal for each MiB.
#pragma once

#include <phantomdb/storage/btree/page_file.hpp>

#include <algorithm>
#include <span>
#include <string>

namespace phantomdb::storage {

inline constexpr std::size_t value_part_bytes = std::size_t{1} << 20;

/// Returns the bytes that a value takes in a plain or encrypted file.
inline std::uint64_t stored_value_bytes(page_file const& file, std::uint64_t size) {
    return size + (size + value_part_bytes - 1) / value_part_bytes * file.sealing().overhead_bytes();
}

inline void write_sealed_value(page_file& file, std::uint64_t offset, std::uint64_t birth, std::string_view value) {
    std::string seals, part;
    for (std::size_t at = 0; at < value.size(); at += value_part_bytes) {
        part = value.substr(at, value_part_bytes);
        seals.append(env::seal_bytes, '\0');
        file.sealing().seal({env::unit_address::value, offset + at, birth}, part,
                            &seals[seals.size() - env::seal_bytes]);
        file.write(offset + at, part);
    }
    file.write(offset + value.size(), seals);
}

/// Decrypts a value that was read at `offset`. Returns false if it is damaged.
inline bool unseal_value(page_file& file, std::uint64_t offset, std::uint64_t birth, std::span<char> value) {
    std::string seals(stored_value_bytes(file, value.size()) - value.size(), '\0');
    bool is_intact = file.read(offset + value.size(), seals) == seals.size();
    for (std::size_t at = 0; is_intact && at < value.size(); at += value_part_bytes) {
        is_intact = file.sealing().unseal({env::unit_address::value, offset + at, birth},
                                          value.subspan(at, std::min(value_part_bytes, value.size() - at)),
                                          &seals[at / value_part_bytes * env::seal_bytes]);
    }
    return is_intact;
}

}  // namespace phantomdb::storage
