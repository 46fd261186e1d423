/// @file Checks XML by the productions of the W3C recommendation, fifth edition.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/utf8.hpp>
#include <phantomdb/value/xml_syntax.hpp>

#include <algorithm>
#include <set>
#include <vector>

namespace phantomdb {

namespace {

constexpr sqlstate invalid_xml_document{"2200M"}, invalid_xml_content{"2200N"};

bool take_xml_spaces(std::string_view& text) {
    std::size_t const count = std::min(text.find_first_not_of(" \t\r\n"), text.size());
    text.remove_prefix(count);
    return count > 0;
}

std::optional<std::string_view> take_xml_literal(std::string_view& text) {
    std::size_t const end = text.starts_with('"') || text.starts_with('\'') ? text.find(text[0], 1) : text.npos;
    if (end == text.npos) return std::nullopt;
    std::string_view const literal = text.substr(1, end - 1);
    text.remove_prefix(end + 1);
    return literal;
}

/// Removes `= "value"`.
std::optional<std::string_view> take_xml_value(std::string_view& text) {
    take_xml_spaces(text);
    if (!packed::take(text, "=")) return std::nullopt;
    take_xml_spaces(text);
    return take_xml_literal(text);
}

char32_t first_xml_character(std::string_view text) {
    std::size_t const size = character_size(text[0]);
    char32_t code = static_cast<unsigned char>(text[0]) & (size == 1 ? 0x7fU : 0x7fU >> size);
    for (char const byte : text.substr(1, size - 1)) code = code << 6 | (static_cast<unsigned char>(byte) & 0x3fU);
    return code;
}

constexpr bool is_xml_character(std::int64_t code) {
    if (code < 0x20) return code == '\t' || code == '\n' || code == '\r';
    return code < 0xd800 || (code >= 0xe000 && code <= 0xfffd) || (code >= 0x10000 && code <= 0x10ffff);
}

bool is_xml_name_character(char32_t code, bool is_first) {
    using range = std::pair<char32_t, char32_t>;
    static constexpr range first[] = {{'a', 'z'},       {'A', 'Z'},       {':', ':'},       {'_', '_'},
                                      {0xc0, 0xd6},     {0xd8, 0xf6},     {0xf8, 0x2ff},    {0x370, 0x37d},
                                      {0x37f, 0x1fff},  {0x200c, 0x200d}, {0x2070, 0x218f}, {0x2c00, 0x2fef},
                                      {0x3001, 0xd7ff}, {0xf900, 0xfdcf}, {0xfdf0, 0xfffd}, {0x10000, 0xeffff}};
    static constexpr range later[] = {{'-', '.'}, {'0', '9'}, {0xb7, 0xb7}, {0x300, 0x36f}, {0x203f, 0x2040}};
    auto const contains = [&](range const& codes) { return code >= codes.first && code <= codes.second; };
    return std::ranges::any_of(first, contains) || (!is_first && std::ranges::any_of(later, contains));
}

class xml_checker {
public:
    xml_checker(std::string_view text, xml_form form) : text_(text), rest_(text), form_(form) {}

    void check() {
        for (; !rest_.empty(); rest_.remove_prefix(character_size(rest_[0])))
            require(is_xml_character(first_xml_character(rest_)), "a character is not allowed in XML");
        rest_ = text_;
        if (form_ == xml_form::document) take("\xef\xbb\xbf");
        auto const declaration = take_xml_declaration(rest_);
        if (!declaration && form_ == xml_form::content)
            throw error(invalid_xml_content, "invalid XML content: invalid XML declaration");
        require(declaration.has_value(), "the XML declaration is malformed");
        skip_miscellany();
        bool const has_doctype = take("<!DOCTYPE");
        if (!has_doctype && form_ == xml_form::content) {
            while (!rest_.empty() || !open_.empty()) skip_item();
            return;
        }
        std::string_view version = declaration->version;
        require(version.data() == nullptr ||
                    (packed::take(version, "1.") && std::ranges::all_of(version, packed::is_digit)),
                "the XML version is not supported");
        if (has_doctype) allows_any_entity_ = skip_doctype() && declaration->standalone != "yes";
        skip_miscellany();
        require(take("<"), "the root element is missing");
        skip_start_tag();
        while (!open_.empty()) skip_item();
        skip_miscellany();
        require(rest_.empty(), "there is content after the root element");
    }

private:
    void require(bool holds, char const* problem) const {
        if (holds) return;
        auto const line =
            1 + std::ranges::count(text_.substr(0, static_cast<std::size_t>(rest_.data() - text_.data())), '\n');
        bool const is_document = form_ == xml_form::document;
        throw error(is_document ? invalid_xml_document : invalid_xml_content,
                    is_document ? "invalid XML document" : "invalid XML content")
            .with_detail("line " + std::to_string(line) + ": " + problem);
    }

    bool take(std::string_view prefix) { return packed::take(rest_, prefix); }

    void skip_past(std::string_view end, char const* problem) {
        std::size_t const at = rest_.find(end);
        require(at != rest_.npos, problem);
        rest_.remove_prefix(at + end.size());
    }

    std::string_view take_name() {
        check_cancelled();
        std::size_t size = 0;
        while (size < rest_.size() && is_xml_name_character(first_xml_character(rest_.substr(size)), size == 0))
            size += character_size(rest_[size]);
        require(size > 0, "a name is expected");
        return std::exchange(rest_, rest_.substr(size)).substr(0, size);
    }

    /// Skips a comment or a processing instruction, and returns whether there was one.
    bool skip_annotation() {
        if (take("<!--")) {
            skip_past("--", "a comment does not end");
            require(take(">"), "a comment contains two hyphens");
            return true;
        }
        if (!take("<?")) return false;
        require(
            !std::ranges::equal(take_name(), std::string_view("xml"), {}, [](char c) { return detail::to_lower(c); }),
            "the XML declaration must come first");
        require(take_xml_spaces(rest_) || rest_.starts_with("?>"), "a space is expected");
        skip_past("?>", "a processing instruction does not end");
        return true;
    }

    void skip_miscellany() {
        while (take_xml_spaces(rest_) || skip_annotation()) continue;
    }

    /// Returns whether the DOCTYPE names an external DTD.
    bool skip_doctype() {
        take_xml_spaces(rest_);
        take_name();
        take_xml_spaces(rest_);
        int const literals = take("PUBLIC") ? 2 : take("SYSTEM") ? 1 : 0;
        for (int left = literals; left > 0; --left) {
            auto const literal = take_xml_spaces(rest_) ? take_xml_literal(rest_) : std::nullopt;
            require(literal.has_value(), "a quoted identifier is expected");
            auto const is_refused = [](char c) {
                return std::string_view("\t\"&<>[\\]^`{|}~\x7f").find(c) != std::string_view::npos || (c & 0x80) != 0;
            };
            require(left == 1 || std::ranges::none_of(*literal, is_refused),
                    "a character is not allowed in a public identifier");
        }
        take_xml_spaces(rest_);
        if (take("[")) {
            skip_miscellany();
            if (rest_.starts_with("<!") || rest_.starts_with('%'))
                throw error(errc::feature_not_supported, "declarations inside a DOCTYPE are not supported")
                    .with_hint("Store the document as text.");
            require(take("]"), "the DOCTYPE does not end");
            take_xml_spaces(rest_);
        }
        require(take(">"), "the DOCTYPE does not end");
        return literals > 0;
    }

    void skip_reference() {
        if (take("#")) {
            int const base = take("x") ? 16 : 10;
            require(is_xml_character(packed::take_number(rest_, base)), "a character reference is invalid");
        } else {
            std::string_view const name = take_name();
            require(
                allows_any_entity_ || name == "amp" || name == "lt" || name == "gt" || name == "quot" || name == "apos",
                "an entity is not defined");
        }
        require(take(";"), "a reference does not end with a semicolon");
    }

    void skip_attribute_value() {
        auto const literal = take_xml_value(rest_);
        require(literal.has_value(), "an attribute has no quoted value");
        require(literal->find('<') == literal->npos, "an attribute value contains \"<\"");
        std::string_view const after = std::exchange(rest_, *literal);
        for (std::size_t at = rest_.find('&'); at != rest_.npos; at = rest_.find('&')) {
            rest_.remove_prefix(at + 1);
            skip_reference();
        }
        rest_ = after;
    }

    void skip_start_tag() {
        std::string_view const name = take_name();
        for (std::set<std::string_view> attributes;;) {
            bool const has_space = take_xml_spaces(rest_);
            if (take("/>")) return;
            if (take(">")) return open_.push_back(name);
            require(has_space, "a start tag does not end");
            require(attributes.insert(take_name()).second, "an attribute is repeated");
            skip_attribute_value();
        }
    }

    void skip_item() {
        require(!rest_.empty(), "an element has no end tag");
        if (skip_annotation()) return;
        if (take("<![CDATA[")) return skip_past("]]>", "a CDATA section does not end");
        if (take("</")) {
            require(!open_.empty() && take_name() == open_.back(), "an end tag does not match the start tag");
            open_.pop_back();
            take_xml_spaces(rest_);
            return require(take(">"), "an end tag does not end");
        }
        if (take("<")) return skip_start_tag();
        if (take("&")) return skip_reference();
        std::string_view const characters = rest_.substr(0, rest_.find_first_of("<&"));
        require(characters.find("]]>") == characters.npos, "text contains \"]]>\"");
        rest_.remove_prefix(characters.size());
    }

    std::string_view text_, rest_;
    xml_form form_;
    std::vector<std::string_view> open_;
    bool allows_any_entity_ = false;  ///< An external DTD may define it.
};

}  // namespace

std::optional<xml_declaration> take_xml_declaration(std::string_view& text) {
    xml_declaration declaration;
    std::string_view rest = text;
    if (!packed::take(rest, "<?xml") || (!rest.empty() && is_xml_name_character(first_xml_character(rest), false)))
        return declaration;
    auto const take_part = [&](std::string_view name, std::string_view& part) {
        std::string_view ahead = rest;
        auto const literal = take_xml_spaces(ahead) && packed::take(ahead, name) ? take_xml_value(ahead) : std::nullopt;
        if (!literal || std::ranges::any_of(*literal, [](char c) { return (c & 0x80) != 0; })) return false;
        part = *literal;
        rest = ahead;
        return true;
    };
    if (!take_part("version", declaration.version)) return std::nullopt;
    take_part("encoding", declaration.encoding);
    if (take_part("standalone", declaration.standalone) && declaration.standalone != "yes" &&
        declaration.standalone != "no")
        return std::nullopt;
    take_xml_spaces(rest);
    if (!packed::take(rest, "?>")) return std::nullopt;
    text = rest;
    return declaration;
}

void require_well_formed_xml(std::string_view text, xml_form form) { xml_checker(text, form).check(); }

bool is_well_formed_xml(std::string_view text, xml_form form) {
    try {
        require_well_formed_xml(text, form);
        return true;
    } catch (error const& failure) {
        if (failure.code != invalid_xml_content && failure.code != invalid_xml_document) throw;
        return false;
    }
}

}  // namespace phantomdb
