/// @file Defines `message_reader`, by which the server and the client read messages of PostgreSQL's protocol.
#pragma once

#include <phantomdb/base/error.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace phantomdb::codec {

/// Reads the fields of one message body in order. Raises 08P01 where the body is too short.
class message_reader {
public:
    explicit message_reader(std::string_view body) : rest_(body) {}

    std::uint8_t byte() { return static_cast<std::uint8_t>(bytes(1)[0]); }
    std::int16_t int16() { return static_cast<std::int16_t>(big_endian(bytes(2))); }
    std::int32_t int32() { return static_cast<std::int32_t>(big_endian(bytes(4))); }

    std::string_view bytes(std::size_t size) {
        if (size > rest_.size()) throw error(errc::protocol_violation, "insufficient data left in message");
        std::string_view const taken = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return taken;
    }

    /// Up to the zero byte, which is taken too.
    std::string_view string() {
        std::size_t const end = rest_.find('\0');
        if (end == rest_.npos) throw error(errc::protocol_violation, "invalid string in message");
        std::string_view const taken = rest_.substr(0, end);
        rest_.remove_prefix(end + 1);
        return taken;
    }

    /// An int16 that counts what follows, each thing at least `bytes_each` long: never believed beyond the body.
    std::size_t count(std::size_t bytes_each) {
        auto const stated = static_cast<std::uint16_t>(int16());
        if (stated * bytes_each > rest_.size())
            throw error(errc::protocol_violation, "insufficient data left in message");
        return stated;
    }

    std::size_t left() const { return rest_.size(); }

    /// To be called when all fields are read.
    void end() const {
        if (!rest_.empty()) throw error(errc::protocol_violation, "invalid message format");
    }

private:
    static std::uint32_t big_endian(std::string_view octets) {
        std::uint32_t number = 0;
        for (char const octet : octets) number = number << 8 | static_cast<std::uint8_t>(octet);
        return number;
    }

    std::string_view rest_;
};

}  // namespace phantomdb::codec
