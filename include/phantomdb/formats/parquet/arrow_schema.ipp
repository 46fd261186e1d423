/// @file Reads the Arrow schema, which is a FlatBuffers message in base64. The slots are those of Arrow's Schema.fbs.
#pragma once

#include <phantomdb/formats/parquet/arrow_schema.hpp>
#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/limits.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::formats::parquet {
namespace {

/// Stops at the padding, or at any other character that is no digit of base64.
std::string decode_arrow_base64(std::string_view text) {
    constexpr std::string_view digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string bytes;
    std::size_t pending = 0;
    unsigned pending_bits = 0;
    for (char const character : text) {
        std::size_t const digit = digits.find(character);
        if (digit == std::string_view::npos) break;
        pending = pending << 6 | digit;
        pending_bits += 6;
        if (pending_bits < 8) continue;
        pending_bits -= 8;
        bytes += static_cast<char>(pending >> pending_bits);
    }
    return bytes;
}

/// Lists the leaves of an Arrow schema. Positions are offsets in the message, and 0 stands for an absent field.
class arrow_leaf_finder {
public:
    explicit arrow_leaf_finder(std::string_view message) : message_(message) {}

    /// Returns the unit of each leaf that is a duration. Throws `error` if the message is malformed.
    std::vector<std::optional<time_unit>> duration_units() {
        constexpr int message_header = 2;
        constexpr int schema_fields = 1;
        visit_fields(child_of(child_of(follow(0), message_header), schema_fields), 0);
        return units_;
    }

private:
    template <class Number>
    Number number_at(std::uint64_t position) const {
        byte_cursor in(message_);
        in.take(position);
        return in.number<Number>();
    }

    std::uint64_t follow(std::uint64_t position) const { return position + number_at<std::uint32_t>(position); }

    /// A table starts with the distance to its vtable, which has two sizes and then the offset of each field.
    std::uint64_t field_of(std::uint64_t table, int slot) const {
        if (table == 0) return 0;
        std::uint64_t const vtable = table - static_cast<std::uint64_t>(number_at<std::int32_t>(table));
        std::uint64_t const entry = 4 + 2 * static_cast<std::uint64_t>(slot);
        if (entry >= number_at<std::uint16_t>(vtable)) return 0;
        auto const offset = number_at<std::uint16_t>(vtable + entry);
        return offset == 0 ? 0 : table + offset;
    }

    std::uint64_t child_of(std::uint64_t table, int slot) const {
        std::uint64_t const field = field_of(table, slot);
        return field == 0 ? 0 : follow(field);
    }

    /// Returns the number of fields in the vector.
    std::uint64_t visit_fields(std::uint64_t vector, std::size_t depth) {
        constexpr int field_children = 5;
        std::uint64_t const count = vector == 0 ? 0 : number_at<std::uint32_t>(vector);
        for (std::uint64_t i = 0; i < count; ++i) {
            // Offsets may lead to one table many times, so the size of the message does not bound the work.
            if (depth > max_schema_depth || ++visited_ > max_schema_fields)
                throw_damaged("its Arrow schema is too large");
            std::uint64_t const field = follow(vector + 4 + 4 * i);
            if (visit_fields(child_of(field, field_children), depth + 1) == 0) units_.push_back(duration_unit(field));
        }
        return count;
    }

    std::optional<time_unit> duration_unit(std::uint64_t field) const {
        constexpr int field_type_tag = 2;
        constexpr int field_type = 3;
        constexpr std::uint8_t duration_tag = 18;
        std::uint64_t const tag = field_of(field, field_type_tag);
        if (tag == 0 || number_at<std::uint8_t>(tag) != duration_tag) return std::nullopt;
        std::uint64_t const unit_field = field_of(child_of(field, field_type), 0);
        if (unit_field == 0) return time_unit::millis;
        auto const unit = static_cast<time_unit>(number_at<std::uint16_t>(unit_field));
        return unit <= time_unit::nanos ? std::optional(unit) : std::nullopt;
    }

    std::string_view message_;
    std::size_t visited_ = 0;
    std::vector<std::optional<time_unit>> units_;
};

}  // namespace

void annotate_arrow_durations(file_metadata& metadata) {
    if (metadata.arrow_schema.empty()) return;
    std::string const bytes = decode_arrow_base64(metadata.arrow_schema);
    std::vector<std::optional<time_unit>> units;
    try {
        byte_cursor in(bytes);
        // The length of the message follows a marker, except in old files.
        if (in.number<std::uint32_t>() == UINT32_MAX) in.take(4);
        units = arrow_leaf_finder(in.rest()).duration_units();
    } catch (error const&) {
        return;
    }
    std::vector<schema_element*> leaves;
    for (schema_element& element : metadata.schema) {
        if (element.child_count == 0) leaves.push_back(&element);
    }
    if (leaves.size() != units.size()) return;
    for (std::size_t i = 0; i < leaves.size(); ++i) {
        if (units[i] && leaves[i]->type == physical_type::int64 && leaves[i]->logical.type == logical_type::none)
            leaves[i]->logical = {.type = logical_type::duration, .unit = *units[i]};
    }
}

}  // namespace phantomdb::formats::parquet
