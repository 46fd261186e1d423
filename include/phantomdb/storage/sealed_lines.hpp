/// @file Defines how the lines of a text log are encrypted.
///
///     line     in hex: ciphertext · seal · u32 CRC32C; then a newline. The seal binds it to its offset and its folder.
#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/env/sealer.hpp>

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>

namespace phantomdb::storage {

/// Returns what is written at `offset` for a text without a newline.
inline std::string seal_line(env::sealing const& sealing, std::uint64_t offset, std::string text) {
    if (!sealing) return text + '\n';
    sealing.append_seal({env::unit_address::line, offset}, text);
    codec::append_fixed(text, codec::crc32c(text));
    constexpr std::string_view digits = "0123456789abcdef";
    std::string line;
    for (char const byte : text) line.append({digits[byte >> 4 & 15], digits[byte & 15]});
    return line + '\n';
}

/// Returns nothing for a torn line. Throws `data_corrupted` for a whole line that was changed or moved.
inline std::optional<std::string> unseal_line(env::sealing const& sealing, std::uint64_t offset, std::string_view line,
                                              std::string const& path) {
    if (!sealing) return std::string(line);
    std::string text;
    for (std::size_t at = 0; at + 1 < line.size(); at += 2) {
        unsigned char byte = 0;
        std::from_chars(&line[at], &line[at] + 2, byte, 16);
        text += static_cast<char>(byte);
    }
    if (text.size() < env::seal_bytes + sizeof(std::uint32_t)) return std::nullopt;
    auto const checksum = codec::load_fixed<std::uint32_t>(&text[text.size() - sizeof(std::uint32_t)]);
    text.resize(text.size() - sizeof checksum);
    if (checksum != codec::crc32c(text)) return std::nullopt;
    if (sealing.remove_seal({env::unit_address::line, offset}, text)) return text;
    throw error(errc::data_corrupted, "file \"" + path + "\" was changed at offset " + std::to_string(offset))
        .with_hint("Move the file out of the data directory.");
}

/// Writes the `.jsonl` files of a folder again, with the current key of the folder `to`, which may be the same.
inline void reseal_line_files(std::string const& from, std::string const& to) try {
    env::native environment;
    if (!environment.exists(from)) return;
    env::create_own_directory(environment, to);
    env::sealing const old_sealing = env::sealing_of(from), new_sealing = env::sealing_of(to);
    for (std::string const& name : environment.list(from)) {
        if (!name.ends_with(".jsonl")) continue;
        std::string const path = env::join(from, name), unfinished = env::join(to, "unfinished");
        auto const input = environment.open(path, env::open_mode::read);
        std::string bytes(input.size(), '\0');
        bytes.resize(input.read_at(0, bytes));
        environment.remove(unfinished);
        auto output = environment.open(unfinished, env::open_mode::create);
        for (std::size_t at = 0, written = 0, end = 0; at < bytes.size(); at = end + 1) {
            end = std::min(bytes.find('\n', at), bytes.size());
            auto const text = unseal_line(old_sealing, at, std::string_view(bytes).substr(at, end - at), path);
            std::string const line = text ? seal_line(new_sealing, written, *text) : "";
            output.write_at(written, line);
            written += line.size();
        }
        output.sync();
        environment.rename(unfinished, env::join(to, name));
    }
    environment.sync_directory(to);
} catch (error const&) {
    env::native().remove(env::join(to, "unfinished"));
    throw;
}

}  // namespace phantomdb::storage
