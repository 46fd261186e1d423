/// @file Defines `recoding`, which converts the text within binary forms from and to the client's encoding.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/object_names.hpp>
#include <phantomdb/value/text_encoding.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Takes untrusted bytes. Throws 22P03 where they end early, and what `text_encoding` throws.
class recoding {
public:
    static std::string from_client(type_id type, std::string_view bytes, text_encoding const& encoding,
                                   format_settings const& formats) {
        std::string out;
        recoding(encoding, formats, false).append(out, type, bytes);
        return out;
    }
    /// Converts the value that `out` has from `begin` on.
    static void for_client(std::string& out, std::size_t begin, type_id type, text_encoding const& encoding,
                           format_settings const& formats) {
        std::string const bytes = out.substr(begin);
        out.resize(begin);
        recoding(encoding, formats, true).append(out, type, bytes);
    }

private:
    recoding(text_encoding const& encoding, format_settings const& formats, bool encodes)
        : encoding_(encoding), names_(formats.names), encodes_(encodes) {}

    void append(std::string& out, type_id type, std::string_view bytes) const {
        if (stack_left() < 64 * 1024) throw error(errc::statement_too_complex, "stack depth limit exceeded");
        if (is_string(type) || type == type_id::json || type == type_id::jsonb || type == type_id::jsonpath ||
            type == type_id::enumeration) {
            out += encodes_ ? encoding_.encode(bytes) : encoding_.decode(bytes);
        } else if (type == type_id::xml && std::ranges::any_of(bytes, [](char c) { return (c & 0x80) != 0; })) {
            throw error(errc::feature_not_supported, "the binary format of xml is supported only in UTF8");
        } else if (is_array(type)) {
            // Behind the number of dimensions: flags, the element type, and two words a dimension.
            for (auto words = 2 + 2 * std::uint64_t{pass_word(out, bytes)}; words > 0; --words) pass_word(out, bytes);
            while (!bytes.empty()) pass_sized(out, element_of(type), bytes);
        } else if (type == type_id::record || type == type_id::hstore) {
            pass_word(out, bytes);  // the count
            while (!bytes.empty())
                pass_sized(out, type == type_id::record ? type_with_oid(pass_word(out, bytes)) : type_id::text, bytes);
        } else {
            out += bytes;
        }
    }

    static std::uint32_t pass_word(std::string& out, std::string_view& bytes) {
        out += bytes.substr(0, 4);
        return phantomdb::detail::take_big_endian<std::uint32_t>(bytes);
    }

    void pass_sized(std::string& out, type_id type, std::string_view& bytes) const {
        std::uint32_t const size = pass_word(out, bytes);
        if (size == UINT32_MAX) return;  // NULL
        if (size > bytes.size()) phantomdb::detail::throw_bad_binary();
        std::size_t const begin = out.size();
        append(out, type, bytes.substr(0, size));
        bytes.remove_prefix(size);
        for (std::size_t i = 0; i < 4; ++i) out[begin - 1 - i] = static_cast<char>((out.size() - begin) >> (8 * i));
    }

    type_id type_with_oid(std::uint32_t oid) const {
        auto const [is_built_in, type] = type_by_oid(oid);
        return is_built_in || names_ == nullptr ? type : names_->find_type(oid).id;
    }

    text_encoding const& encoding_;
    object_names const* names_;
    bool encodes_;
};

}  // namespace phantomdb::sql
