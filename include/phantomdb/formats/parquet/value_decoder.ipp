#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/formats/parquet/integer_encodings.hpp>
#include <phantomdb/formats/parquet/value_decoder.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace phantomdb::formats::parquet {
namespace {

template <class Stored, class Wide>
void load_plain_numbers(std::string_view bytes, std::span<datum> out) {
    for (std::size_t i = 0; i < out.size(); ++i) out[i] = static_cast<Wide>(load<Stored>(bytes, i * sizeof(Stored)));
}

void load_fixed_width_values(physical_type type, std::size_t width, std::string_view bytes, std::span<datum> out) {
    switch (type) {
        case physical_type::int32: return load_plain_numbers<std::int32_t, std::int64_t>(bytes, out);
        case physical_type::int64: return load_plain_numbers<std::int64_t, std::int64_t>(bytes, out);
        case physical_type::float32: return load_plain_numbers<float, double>(bytes, out);
        case physical_type::float64: return load_plain_numbers<double, double>(bytes, out);
        default:
            for (std::size_t i = 0; i < out.size(); ++i) out[i] = bytes.substr(i * width, width);
    }
}

class plain_value_decoder final : public value_decoder {
public:
    plain_value_decoder(physical_type type, std::size_t width, std::string_view bytes)
        : type_(type), width_(width), in_(bytes) {}

    std::size_t read(std::span<datum> out) override {
        if (type_ == physical_type::boolean) {
            for (datum& value : out) {
                if (bit_ == 0) byte_ = in_.number<std::uint8_t>();
                value = std::int64_t{byte_ >> bit_ & 1};
                bit_ = (bit_ + 1) % 8;
            }
        } else if (type_ == physical_type::bytes) {
            for (datum& value : out) value = in_.take_with_length();
        } else {
            load_fixed_width_values(type_, width_, in_.take(out.size() * width_), out);
        }
        return out.size();
    }

private:
    physical_type type_;
    std::size_t width_;
    byte_cursor in_;
    unsigned byte_ = 0;
    unsigned bit_ = 0;
};

class rle_boolean_decoder final : public value_decoder {
public:
    explicit rle_boolean_decoder(std::string_view bytes) : runs_(byte_cursor(bytes).take_with_length(), 1) {}

    std::size_t read(std::span<datum> out) override {
        bits_.resize(out.size());
        runs_.read(bits_);
        for (std::size_t i = 0; i < out.size(); ++i) out[i] = std::int64_t{bits_[i] != 0};
        return out.size();
    }

private:
    hybrid_decoder runs_;
    std::vector<std::uint32_t> bits_;
};

/// The page has the first bytes of all values, then their second bytes, and so on.
class byte_stream_split_decoder final : public value_decoder {
public:
    byte_stream_split_decoder(physical_type type, std::size_t width, std::string_view bytes)
        : type_(type), width_(width), bytes_(bytes), count_(bytes.size() / width) {
        if (bytes.size() % width != 0) throw_damaged("a page ends within a value");
    }

    std::size_t read(std::span<datum> out) override {
        if (out.size() > count_ - next_) throw_damaged("a page has too few values");
        joined_.resize(out.size() * width_);
        char* const joined = joined_.data();
        for (std::size_t byte = 0, width = width_; byte < width; ++byte) {
            char const* const stream = bytes_.data() + byte * count_ + next_;
            for (std::size_t i = 0; i < out.size(); ++i) joined[i * width + byte] = stream[i];
        }
        next_ += out.size();
        load_fixed_width_values(type_, width_, joined_, out);
        return out.size();
    }

private:
    physical_type type_;
    std::size_t width_;
    std::string_view bytes_;
    std::size_t count_;
    std::size_t next_ = 0;
    std::string joined_;
};

template <class Integer>
class delta_integer_decoder final : public value_decoder {
public:
    explicit delta_integer_decoder(std::string_view bytes) : deltas_(bytes) {}

    std::size_t read(std::span<datum> out) override {
        for (datum& value : out) value = std::int64_t{static_cast<Integer>(deltas_.next())};
        return out.size();
    }

private:
    delta_decoder deltas_;
};

/// The page has the lengths of all values, and then their bytes.
class delta_length_decoder final : public value_decoder {
public:
    explicit delta_length_decoder(std::string_view bytes) : lengths_(bytes), in_(lengths_.bytes_after()) {}

    std::string_view next() { return in_.take(static_cast<std::uint32_t>(lengths_.next())); }

    std::size_t read(std::span<datum> out) override {
        for (datum& value : out) value = next();
        return out.size();
    }

private:
    delta_decoder lengths_;
    byte_cursor in_;
};

/// The page has the length of the prefix that each value shares with the one before it, and then the suffixes.
class delta_prefix_decoder final : public value_decoder {
public:
    /// `width` is 0 if the values may have any length.
    delta_prefix_decoder(std::size_t width, std::string_view bytes)
        : width_(width), prefix_lengths_(bytes), suffixes_(prefix_lengths_.bytes_after()) {}

    std::size_t read(std::span<datum> out) override {
        constexpr std::size_t batch_bytes = 64 << 10;
        memory_.reset();
        std::size_t count = 0;
        for (std::size_t bytes = 0; count < out.size() && bytes < batch_bytes; bytes += current_.size()) {
            auto const prefix_length = static_cast<std::uint32_t>(prefix_lengths_.next());
            if (prefix_length > current_.size()) throw_damaged("a prefix is longer than the previous value");
            current_.resize(prefix_length);
            current_ += suffixes_.next();
            if (width_ != 0 && current_.size() != width_) throw_damaged("a value does not have its type's length");
            out[count++] = memory_.copy(current_);
        }
        return count;
    }

private:
    std::size_t width_;
    delta_decoder prefix_lengths_;
    delta_length_decoder suffixes_;
    std::string current_;
    arena memory_;
};

}  // namespace

std::size_t plain_width(physical_type type, std::size_t fixed_length) {
    switch (type) {
        case physical_type::int32:
        case physical_type::float32: return 4;
        case physical_type::int64:
        case physical_type::float64: return 8;
        case physical_type::int96: return 12;
        case physical_type::fixed_bytes: return fixed_length;
        default: return 0;
    }
}

std::unique_ptr<value_decoder> make_value_decoder(encoding method, physical_type type, std::size_t fixed_length,
                                                  std::string_view bytes) {
    std::size_t const width = plain_width(type, fixed_length);
    switch (method) {
        case encoding::plain: return std::make_unique<plain_value_decoder>(type, width, bytes);
        case encoding::rle:
            if (type == physical_type::boolean) return std::make_unique<rle_boolean_decoder>(bytes);
            break;
        case encoding::byte_stream_split:
            if (width != 0) return std::make_unique<byte_stream_split_decoder>(type, width, bytes);
            break;
        case encoding::delta_binary_packed:
            if (type == physical_type::int32) return std::make_unique<delta_integer_decoder<std::int32_t>>(bytes);
            if (type == physical_type::int64) return std::make_unique<delta_integer_decoder<std::int64_t>>(bytes);
            break;
        case encoding::delta_length_byte_array:
            if (type == physical_type::bytes) return std::make_unique<delta_length_decoder>(bytes);
            break;
        case encoding::delta_byte_array:
            if (type == physical_type::bytes || type == physical_type::fixed_bytes)
                return std::make_unique<delta_prefix_decoder>(width, bytes);
            break;
        case encoding::bit_packed: break;
        default: {
            std::string const name =
                method == encoding::alp ? "ALP" : "number " + std::to_string(static_cast<int>(method));
            throw error(errc::feature_not_supported, "the Parquet encoding " + name + " is not supported")
                .with_hint("Write the file again with the PLAIN or the dictionary encoding.");
        }
    }
    throw_damaged("the encoding of a page does not suit its type");
}

}  // namespace phantomdb::formats::parquet
