/// @file Defines how operators keep a row as bytes. They have no addresses, so they are the same in a spill file.
///
///     row    for each cell: u8 `cell_form` · its payload in the byte order of the machine
#pragma once

#include <phantomdb/value/borrowed.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstring>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::exec {

enum class cell_form : char { null, four_bytes, eight_bytes, sixteen_bytes, short_numeric, text, long_numeric };

class row_encoder {
public:
    explicit row_encoder(std::vector<sql_type> const& types) : kinds_(types.size()) {
        for (std::size_t i = 0; i < types.size(); ++i) kinds_[i] = physical_of(types[i].id);
    }

    /// Encodes the cells that `cell_of(column)` returns. The result is valid until the next call.
    template <class CellOf>
    std::string_view encode(CellOf const& cell_of) {
        char* out = reserve(buffer_.data(), 0);
        for (std::size_t i = 0, width = kinds_.size(); i < width; ++i) out = append(out, kinds_[i], cell_of(i));
        return {buffer_.data(), static_cast<std::size_t>(out - buffer_.data())};
    }

private:
    /// Makes room behind `out` for `bytes` and for the fixed parts of all cells.
    char* reserve(char const* out, std::size_t bytes) {
        auto const used = static_cast<std::size_t>(out - buffer_.data());
        std::size_t const needed = used + bytes + kinds_.size() * (1 + sizeof(datum));
        if (needed > buffer_.size()) [[unlikely]]
            buffer_.resize(needed + 128);
        return buffer_.data() + used;
    }

    template <class Payload>
    static char* put(char* out, cell_form form, Payload const& payload) {
        *out = static_cast<char>(form);
        std::memcpy(out + 1, &payload, sizeof payload);
        return out + 1 + sizeof payload;
    }

    char* put_bytes(char* out, std::string_view bytes) {
        return std::copy(bytes.begin(), bytes.end(), reserve(out, bytes.size()));
    }

    [[gnu::always_inline]] char* append(char* out, physical kind, nullable_datum const& cell) {
        if (cell.null) {
            *out = static_cast<char>(cell_form::null);
            return out + 1;
        }
        datum const& content = cell.value;
        if (kind == physical::integer) {
            auto const narrow = static_cast<std::int32_t>(content.i);
            return narrow == content.i ? put(out, cell_form::four_bytes, narrow)
                                       : put(out, cell_form::eight_bytes, content.i);
        }
        if (kind == physical::text)
            return put_bytes(put(out, cell_form::text, static_cast<std::uint32_t>(content.t.size())), content.t);
        if (kind == physical::floating) return put(out, cell_form::eight_bytes, content.d);
        if (kind == physical_of(type_id::numeric)) {
            if (content.n.is_long()) return put_bytes(put(out, cell_form::long_numeric, content), content.n.digits());
            if (auto const narrow = static_cast<std::int64_t>(content.n.bits); narrow == content.n.bits)
                return put(out, cell_form::short_numeric, narrow);
        }
        return put(out, cell_form::sixteen_bytes, content);
    }

    std::vector<physical> kinds_;
    std::string buffer_;
};

/// Reads the cells of one encoded row in order. They borrow from it.
class row_decoder {
public:
    explicit row_decoder(std::string_view row) : next_(std::to_address(row.begin())) {}

    [[gnu::always_inline]] nullable_datum next() {
        switch (take<cell_form>()) {
            case cell_form::null: break;
            case cell_form::four_bytes: return datum{std::int64_t{take<std::int32_t>()}};
            case cell_form::eight_bytes: return datum{take<std::int64_t>()};
            case cell_form::sixteen_bytes: return take<datum>();
            case cell_form::short_numeric: return datum{numeric::from_bits(take<std::int64_t>())};
            case cell_form::text: {
                std::size_t const size = take<std::uint32_t>();
                return datum{std::string_view(std::exchange(next_, next_ + size), size)};
            }
            case cell_form::long_numeric: {
                auto const number = take<numeric>();
                return datum{number.with_digits(std::exchange(next_, next_ + number.digit_count()))};
            }
        }
        return {};
    }

    void read(std::span<nullable_datum> cells) {
        for (nullable_datum& cell : cells) cell = next();
    }
    void read(std::span<datum> values, std::span<std::uint8_t> nulls) {
        for (std::size_t i = 0; i < values.size(); ++i) {
            nullable_datum const cell = next();
            values[i] = cell.value;
            nulls[i] = cell.null;
        }
    }
    row_decoder& skip(std::size_t cells) {
        for (; cells > 0; --cells) next();
        return *this;
    }

private:
    template <class Payload>
    [[gnu::always_inline]] Payload take() {
        Payload payload;
        std::memcpy(static_cast<void*>(&payload), next_, sizeof payload);
        next_ += sizeof payload;
        return payload;
    }

    char const* next_;
};

}  // namespace phantomdb::exec
