/// @file Defines `document_assignment`, which computes SET document['key'][0] = value.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>

namespace phantomdb::packed {

/// Unlike `jsonb_set`, creates the containers that the path lacks, and pads arrays with nulls. Borrows its arguments.
class document_assignment {
public:
    /// `path` is an array of text.
    document_assignment(array_value path, document_view replacement) : path_(path), replacement_(replacement) {}

    /// Throws 22004 for NULL in the path, 22P02 for a key into an array, 22023 for a path through a scalar or in front of an array.
    std::string apply(document_view before) {
        if (path_.has_nulls())
            throw error(errc::null_value_not_allowed, "jsonb subscript in assignment must not be null");
        write(before, 0);
        return builder_.take();
    }

private:
    static constexpr std::int64_t longest_padding = 1 << 24;

    // The builder limits the depth of this recursion.
    void write(std::optional<document_view> before, std::size_t level) {
        if (level == path_.size()) return builder_.value(replacement_);
        if (before && before->is_scalar()) {
            throw error(errc::invalid_parameter_value, "cannot replace existing key")
                .with_detail("The path assumes key is a composite object, but it is a scalar value.");
        }
        if (before ? before->is_object() : !number_at(level)) write_object(before, level);
        else if (before) write_array(*before, index_in(*before, level), level);
        else write_array({}, std::max(*number_at(level), 0), level);
    }

    void write_object(std::optional<document_view> before, std::size_t level) {
        std::string_view const name = path_[level].value.t;
        builder_.begin_object();
        for (std::size_t i = 0; before && i < before->size(); ++i) {
            if (before->key(i) == name) continue;
            builder_.key(before->key(i));
            builder_.value(before->member(i));
        }
        builder_.key(name);
        write(before ? before->find(name) : std::nullopt, level + 1);
        builder_.end_object();
    }

    void write_array(document_view before, std::int64_t index, std::size_t level) {
        auto const count = static_cast<std::int64_t>(before.size());
        if (index - count > longest_padding)
            throw error(errc::program_limit_exceeded, "number of jsonb array elements exceeds the maximum allowed");
        builder_.begin_array();
        for (std::int64_t i = 0; i < std::max(count, index + 1); ++i) {
            check_cancelled();
            auto const element = i < count ? before.at(i) : std::nullopt;
            if (i == index) write(element, level + 1);
            else builder_.value(element.value_or(document_view()));
        }
        builder_.end_array();
    }

    std::optional<std::int32_t> number_at(std::size_t level) const {
        std::string_view const text = path_[level].value.t;
        std::int32_t number = 0;
        auto const [end, fault] = std::from_chars(text.data(), text.data() + text.size(), number);
        if (fault != std::errc{} || end != text.data() + text.size()) return std::nullopt;
        return number;
    }

    std::int64_t index_in(document_view array, std::size_t level) const {
        auto const refusal = [&](sqlstate code, std::string const& reason) {
            return error(code, "path element at position " + std::to_string(level + 1) + reason);
        };
        auto const number = number_at(level);
        if (!number)
            throw refusal(errc::invalid_text_representation,
                          " is not an integer: \"" + std::string(path_[level].value.t) + "\"");
        std::int64_t const index = *number + (*number < 0 ? static_cast<std::int64_t>(array.size()) : 0);
        if (index < 0) throw refusal(errc::invalid_parameter_value, " is out of range: " + std::to_string(*number));
        return index;
    }

    array_value path_;
    document_view replacement_;
    document_builder builder_;
};

}  // namespace phantomdb::packed
