#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/value/text_decoder.hpp>
#include <phantomdb/value/utf8.hpp>

#include <cstdint>
#include <cstdio>
#include <utility>

namespace phantomdb {

namespace {

struct byte_order_mark {
    std::string_view bytes;
    unicode_form form;
};

constexpr byte_order_mark byte_order_marks[] = {
    {"\xef\xbb\xbf", unicode_form::utf8},
    {"\xff\xfe", unicode_form::utf16_little_endian},
    {"\xfe\xff", unicode_form::utf16_big_endian},
};

[[noreturn]] void refuse_utf16(std::string_view bytes) {
    std::string shown;
    for (char const byte : bytes) {
        char text[6];
        std::snprintf(text, sizeof text, " 0x%02x", static_cast<unsigned char>(byte));
        shown += text;
    }
    throw error(errc::character_not_in_repertoire, "invalid byte sequence for encoding \"UTF16\":" + shown)
        .with_hint("The text was truncated or altered in transit. psql cannot send UTF-16; phantomsql can.");
}

}  // namespace

std::optional<unicode_form> find_utf16(std::string_view written) {
    std::string name;
    for (char const c : written) {
        if (c != '-' && c != '_' && c != ' ') name += c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    }
    if (name == "UTF16" || name == "UTF16LE") return unicode_form::utf16_little_endian;
    if (name == "UTF16BE") return unicode_form::utf16_big_endian;
    return std::nullopt;
}

std::string text_decoder::decode(std::string piece) {
    if (!held_.empty()) piece.insert(0, std::exchange(held_, {}));
    if (!begun_ && !take_mark(piece, false)) return {};
    return convert(std::move(piece));
}

std::string text_decoder::finish() {
    std::string rest = std::exchange(held_, {});
    if (!begun_) take_mark(rest, true);
    rest = convert(std::move(rest));
    if (!held_.empty()) refuse_utf16(held_);
    return rest;
}

/// False where more bytes are needed to tell, which are then held.
bool text_decoder::take_mark(std::string& text, bool whole) {
    for (auto const& mark : byte_order_marks) {
        if (!whole && text.size() < mark.bytes.size() && mark.bytes.starts_with(text)) {
            held_ = std::move(text);
            return false;
        }
        if (!text.starts_with(mark.bytes)) continue;
        text.erase(0, mark.bytes.size());
        form_ = mark.form;
        encoding_ = nullptr;
        break;
    }
    begun_ = true;
    return true;
}

std::string text_decoder::convert(std::string text) {
    if (encoding_ != nullptr) return encoding_->decode(text);
    return form_ == unicode_form::utf8 ? std::move(text) : convert_utf16(text);
}

std::string text_decoder::convert_utf16(std::string const& text) {
    bool const little = form_ == unicode_form::utf16_little_endian;
    auto const unit = [&](std::size_t at) {
        auto const first = static_cast<unsigned char>(text[at]), second = static_cast<unsigned char>(text[at + 1]);
        return static_cast<std::uint32_t>(little ? first | second << 8 : first << 8 | second);
    };
    std::string made;
    made.reserve(text.size() / 2);
    std::size_t at = 0;
    while (at + 2 <= text.size()) {
        std::uint32_t code_point = unit(at);
        std::size_t size = 2;
        if (code_point >= 0xd800 && code_point < 0xe000) {  // half of a character
            if (at + 4 > text.size() && code_point < 0xdc00) break;
            std::uint32_t const second = code_point < 0xdc00 ? unit(at + 2) : 0;
            if (second < 0xdc00 || second >= 0xe000) refuse_utf16(std::string_view(text).substr(at, 2));
            code_point = 0x10000 + ((code_point - 0xd800) << 10) + (second - 0xdc00);
            size = 4;
        }
        append_utf8(made, code_point);
        at += size;
    }
    held_ = text.substr(at);
    return made;
}

}  // namespace phantomdb
