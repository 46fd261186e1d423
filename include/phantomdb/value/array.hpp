/// @file Defines `array_value`, an array as it lies in a datum, and `array_builder`, which makes one.
///
///     element type   1 byte: `type_id`
///     shape          1 byte: the number of dimensions, 0 for an empty array; 128 is added where an element is NULL
///     dimensions     for each its length and its first subscript, 4 bytes each
///     null bits      only where an element is NULL: a bit an element
///     elements       of fixed width: `facts(type).width` bytes each, zeros for NULL; then the digits of long numerics
///                    of other types: the end of each in what follows, 4 bytes each; then their bytes
///
/// Numbers are little-endian. Elements of several dimensions lie row by row. The same bytes are in rows on disk.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

struct array_dimension {
    std::int32_t length = 0;
    std::int32_t first = 1;  ///< the lowest subscript
    friend constexpr bool operator==(array_dimension const&, array_dimension const&) = default;
};
inline constexpr std::size_t max_array_dimensions = 6;
inline constexpr std::size_t max_array_elements = 134'217'727;

namespace detail {

static_assert(std::endian::native == std::endian::little, "elements are stored as they lie in memory");

template <class T>
T element_bytes(char const* at) {
    T value;
    std::memcpy(&value, at, sizeof value);
    return value;
}

/// A value of a type of fixed width.
inline datum load_element(type_id type, char const* at) {
    switch (physical_of(type)) {
        case physical::integer:
            switch (facts(type).width) {
                case 1: return std::int64_t{*at};
                case 2: return std::int64_t{element_bytes<std::int16_t>(at)};
                case 4:
                    if (is_object_id(type)) return std::int64_t{element_bytes<std::uint32_t>(at)};
                    return std::int64_t{element_bytes<std::int32_t>(at)};
                default: return element_bytes<std::int64_t>(at);
            }
        case physical::floating:
            return type == type_id::float4 ? double{element_bytes<float>(at)} : element_bytes<double>(at);
        case physical::numeric: return load_numeric(at);
        default: {
            datum value;
            std::memcpy(static_cast<void*>(&value), at, sizeof value);
            return value;
        }
    }
}

/// The bytes that `append_element` writes.
inline std::size_t element_size(type_id type, datum const& value) {
    return facts(type).width + (type == type_id::numeric && value.n.is_long() ? value.n.digit_count() : 0);
}

/// A value of a type of fixed width. A long numeric is followed by its digits.
template <class Bytes>
void append_element(Bytes& out, type_id type, datum const& value) {
    auto append = [&](void const* from, std::size_t size) {
        auto const* const bytes = static_cast<char const*>(from);
        out.insert(out.end(), bytes, bytes + size);
    };
    if (type == type_id::float4) {
        auto const narrow = static_cast<float>(value.d);
        append(&narrow, sizeof narrow);
    } else if (type == type_id::numeric && value.n.is_long()) {
        numeric const head = value.n.with_address(sizeof head);
        append(&head, sizeof head);
        append(value.n.digits().data(), value.n.digit_count());
    } else {
        append(&value, facts(type).width);
    }
}

}  // namespace detail

/// An array, borrowed. The bytes must be those of one. Cheap to copy; may be read from several threads.
class array_value {
public:
    explicit array_value(std::string_view bytes) : bytes_(bytes) {
        PHANTOMDB_HOT_ASSERT(bytes.size() >= 2);
        for (std::size_t i = 0; i < dimensions(); ++i) {
            size_ = (i == 0 ? 1 : size_) * static_cast<std::size_t>(dimension(i).length);
        }
        nulls_ = 2 + 8 * dimensions();
        elements_ = nulls_ + (has_nulls() ? (size_ + 7) / 8 : 0);
    }

    type_id element_type() const { return static_cast<type_id>(bytes_[0]); }
    std::size_t dimensions() const { return static_cast<unsigned char>(bytes_[1]) & 127u; }
    array_dimension dimension(std::size_t i) const {
        char const* const at = bytes_.data() + 2 + 8 * i;
        return {detail::element_bytes<std::int32_t>(at), detail::element_bytes<std::int32_t>(at + 4)};
    }
    std::vector<array_dimension> shape() const {
        std::vector<array_dimension> all;
        for (std::size_t i = 0; i < dimensions(); ++i) all.push_back(dimension(i));
        return all;
    }
    bool has_nulls() const { return (static_cast<unsigned char>(bytes_[1]) & 128u) != 0; }
    /// Elements in all dimensions.
    std::size_t size() const { return size_; }

    /// O(1). Text is borrowed.
    nullable_datum operator[](std::size_t i) const {
        char const* const begin = bytes_.data();
        if (has_nulls() && (static_cast<unsigned char>(begin[nulls_ + i / 8]) >> (i % 8) & 1) != 0) return {};
        char const* const elements = begin + elements_;
        std::size_t const width = facts(element_type()).width;
        if (width != 0) return detail::load_element(element_type(), elements + i * width);
        std::size_t const from = i == 0 ? 0 : detail::element_bytes<std::uint32_t>(elements + 4 * (i - 1));
        std::size_t const to = detail::element_bytes<std::uint32_t>(elements + 4 * i);
        return datum{std::string_view(elements + 4 * size_ + from, to - from)};
    }

private:
    std::string_view bytes_;
    std::size_t size_ = 0, nulls_ = 0, elements_ = 0;
};

/// Collects the elements of one array, row by row. Can be moved by copying its bytes, as states of aggregates are.
class array_builder {
public:
    explicit array_builder(type_id element = type_id::unknown) : element_(element) {}

    type_id element_type() const { return element_; }
    std::size_t size() const { return nulls_.size(); }

    void add(nullable_datum const& value) {
        if (nulls_.size() >= max_array_elements) throw_too_large();
        nulls_.push_back(value.null);
        has_nulls_ = has_nulls_ || value.null;
        if (std::size_t const width = facts(element_).width; width != 0) {
            if (value.null) bytes_.resize(bytes_.size() + width);
            else if (element_ == type_id::numeric && value.value.n.is_long()) add_long_number(value.value.n);
            else detail::append_element(bytes_, element_, value.value);
            return;
        }
        if (!value.null) bytes_.insert(bytes_.end(), value.value.t.begin(), value.value.t.end());
        if (bytes_.size() > UINT32_MAX / 4) throw_too_large();
        ends_.push_back(static_cast<std::uint32_t>(bytes_.size()));
    }
    /// All elements of `other`, whose type is the same.
    void add_all(array_value const& other) {
        for (std::size_t i = 0; i < other.size(); ++i) add(other[i]);
    }

    /// The array of one dimension whose subscripts begin at `first`.
    std::string take(std::int32_t first = 1) const {
        array_dimension const only{static_cast<std::int32_t>(size()), first};
        return take({&only, 1});
    }
    /// The array of this shape, whose lengths multiply to `size()`. Without elements there are no dimensions.
    std::string take(std::span<array_dimension const> shape) const {
        std::string out;
        if (size() == 0) shape = {};
        out.reserve(2 + 8 * shape.size() + (size() + 7) / 8 + 4 * ends_.size() + bytes_.size());
        out += static_cast<char>(element_);
        out += static_cast<char>(shape.size() | (has_nulls_ ? 128u : 0u));
        auto number = [&](auto value) { out.append(reinterpret_cast<char const*>(&value), sizeof value); };
        for (array_dimension const& one : shape) number(one.length), number(one.first);
        if (has_nulls_) {
            std::size_t const bits = out.size();
            out.resize(bits + (size() + 7) / 8);
            for (std::size_t i = 0; i < size(); ++i) {
                if (nulls_[i] != 0) out[bits + i / 8] = static_cast<char>(out[bits + i / 8] | 1 << (i % 8));
            }
        }
        for (std::uint32_t end : ends_) number(end);
        out.append(bytes_.data(), bytes_.size());
        if (has_long_numbers_) append_digits(out);
        return out;
    }

private:
    // In value/array_forms.ipp.
    void add_long_number(numeric n);
    /// `out` ends with the elements.
    void append_digits(std::string& out) const;

    [[noreturn]] static void throw_too_large() {
        throw error(errc::program_limit_exceeded,
                    "array size exceeds the maximum allowed (" + std::to_string(max_array_elements) + ")");
    }

    type_id element_;
    bool has_nulls_ = false, has_long_numbers_ = false;
    std::vector<std::uint8_t> nulls_;
    std::vector<std::uint32_t> ends_;
    std::vector<char> bytes_, digits_;
};

/// An array of one dimension from plain integers: what the catalog shows of columns.
template <class Integers>
std::string make_array(type_id type, Integers const& values) {
    array_builder made(element_of(type));
    for (auto one : values) made.add(datum{static_cast<std::int64_t>(one)});
    return made.take(is_catalog_vector(type) ? 0 : 1);
}

}  // namespace phantomdb
