/// @file Defines `json_object_ids`, which computes the "id" that the jsonpath method `.keyvalue()` returns.
///
/// PostgreSQL's id of an object is 10^10 times the number of the document that holds it, plus the object's byte offset
/// in that document. The queried document has the number 0, the variables have 1, and the objects that `.keyvalue()`
/// generates count on from there. The offsets are those of PostgreSQL's format:
///
///     container   aligned to 4 bytes; a header of 4, then 4 for each key and value, then all keys, then all values
///     number      aligned to 4 bytes; a header of 6 or 8, then 2 for each digit of base 10,000
///     string      its bytes; null, true and false take none
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/document_view.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <string>
#include <unordered_map>
#include <vector>

namespace phantomdb::packed {

/// Belongs to one evaluation of a path, and borrows the documents.
class json_object_ids {
public:
    json_object_ids(document_view root, document_view variables) : root_(root), variables_(variables) {}

    void add_generated(document_view object) { generated_.push_back(object); }

    /// `object` has to lie in the bytes of one of the documents.
    std::int64_t id_of(document_view object) {
        char const* const address = object.bytes().data();
        if (auto const known = ids_.find(address); known != ids_.end()) return known->second;
        auto const holds = [&](document_view whole) {
            std::less<> const before;
            return !before(address, whole.bytes().data()) &&
                   before(address, whole.bytes().data() + whole.bytes().size());
        };
        constexpr std::int64_t per_document = 10'000'000'000;
        auto const newest = std::find_if(generated_.rbegin(), generated_.rend(), holds);
        if (newest != generated_.rend())
            lay_out(*newest, (std::distance(newest, generated_.rend()) + !variables_.is_null()) * per_document);
        else if (holds(root_)) lay_out(root_, 0);
        else lay_out(variables_, per_document);
        return ids_[address];
    }

private:
    static std::int64_t aligned(std::int64_t offset) { return (offset + 3) / 4 * 4; }

    static std::int64_t size_of_number(document_view number) {
        std::string text;
        number.append_number(text);
        auto const point = static_cast<std::int64_t>(std::min(text.find('.'), text.size()));
        auto const weight_at = [&](std::size_t at) {
            std::int64_t const place = static_cast<std::int64_t>(at);
            return place < point ? (point - place - 1) / 4 : -((place - point + 3) / 4);
        };
        std::size_t const first = text.find_first_of("123456789"), last = text.find_last_of("123456789");
        std::int64_t const weight = first == text.npos ? 0 : weight_at(first);
        bool const is_short = std::ssize(text) - point - 1 <= 63 && weight >= -64 && weight <= 63;
        return (is_short ? 6 : 8) + (first == text.npos ? 0 : 2 * (weight - weight_at(last) + 1));
    }

    /// Records the ids of all objects in `value`, which begins at `offset`. Returns the offset of its end.
    std::int64_t lay_out(document_view value, std::int64_t offset) {
        if (value.is_string()) return offset + std::ssize(value.as_string());
        if (value.is_number()) return aligned(offset) + size_of_number(value);
        if (value.is_scalar()) return offset;
        check_cancelled();
        // The offset of a container is taken behind its padding.
        offset = aligned(offset);
        if (value.is_object()) ids_[value.bytes().data()] = offset;
        offset += 4 + (value.is_object() ? 8 : 4) * static_cast<std::int64_t>(value.size());
        for (std::size_t i = 0; value.is_object() && i < value.size(); ++i) offset += std::ssize(value.key(i));
        for (std::size_t i = 0; i < value.size(); ++i)
            offset = lay_out(value.is_object() ? value.member(i) : value.element(i), offset);
        return offset;
    }

    document_view root_, variables_;
    std::vector<document_view> generated_;
    std::unordered_map<char const*, std::int64_t> ids_;
};

}  // namespace phantomdb::packed
