/// @file Defines `log_sealing`, which encrypts the records of a WAL.
///
/// In a segment of format 3, a payload is ciphertext and its seal, which binds it to the segment, the LSN and the offset.
/// The record's checksum covers the ciphertext, so a torn tail is found without a key.
#pragma once

#include <phantomdb/env/sealer.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/storage/log_segment.hpp>

#include <string>
#include <string_view>

namespace phantomdb::storage::detail {

/// It passes the records of a plain log through. Any thread may use it.
class log_sealing {
public:
    explicit log_sealing(std::string const& directory)
        : directory_(directory), sealing_(env::unbound_sealing_of(directory)) {}

    explicit operator bool() const { return static_cast<bool>(sealing_); }
    std::size_t overhead_bytes() const { return sealing_.overhead_bytes(); }

    void require_same_kind(segment const& header) const {
        if (header.is_sealed == static_cast<bool>(sealing_)) return;
        throw error(sealing_ ? errc::data_corrupted : errc::invalid_password,
                    "the WAL in \"" + directory_ +
                        (sealing_ ? "\" is not encrypted" : "\" is encrypted, and its keys are missing"));
    }

    [[gnu::noinline]] std::string seal(segment_identity identity, lsn_type lsn, std::uint64_t offset,
                                       std::string_view payload) const {
        std::string sealed;
        sealed.reserve(payload.size() + env::seal_bytes);
        sealing_.append_seal(address_of(identity, lsn, offset), sealed.append(payload));
        return sealed;
    }

    /// Returns the plain payload, which may be in `buffer`. Throws `data_corrupted`.
    std::string_view open(segment const& in, log_record const& record, std::string& buffer) const {
        if (!sealing_) return record.payload;
        if (sealing_.remove_seal(address_of(in.identity, record.lsn, record.offset), buffer.assign(record.payload)))
            return buffer;
        throw error(errc::data_corrupted, "WAL file \"" + directory_ + '/' + segment_name(in.number) +
                                              "\" was changed at offset " + std::to_string(record.offset))
            .with_hint(restore_hint);
    }

    /// Seals the records of a segment's file again, in place. Throws `data_corrupted`.
    void reseal(std::string& bytes, std::uint64_t number) const {
        auto const header = parse_header(bytes, number);
        lsn_type last = header ? header->previous : 0;
        std::string buffer, stored;
        auto const replace = [&](log_record const& record) {
            std::string const payload =
                seal(header->identity, record.lsn, record.offset, open(*header, record, buffer));
            stored.clear();
            append_record(stored, header->identity, record.lsn, record.synced, payload, codec::crc32c(payload));
            stored.copy(&bytes[record.offset], record_header_bytes + payload.size());
        };
        std::uint64_t const end = header ? scan(bytes, header->identity, last, replace) : 0;
        if (header && !proves_loss(bytes, end, header->identity, last)) return;
        throw error(errc::data_corrupted, "WAL file \"" + directory_ + '/' + segment_name(number) +
                                              "\" is damaged at offset " + std::to_string(end));
    }

private:
    static env::unit_address address_of(segment_identity identity, lsn_type lsn, std::uint64_t offset) {
        return {env::unit_address::log_record, static_cast<std::uint64_t>(identity), lsn, offset};
    }

    std::string directory_;
    env::sealing sealing_;
};

}  // namespace phantomdb::storage::detail
