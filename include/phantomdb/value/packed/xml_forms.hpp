/// @file Defines the input and output of `xml`. A value is stored as the text that was given, in UTF-8.
#pragma once

#include <phantomdb/value/packed/forms.hpp>
#include <phantomdb/value/text_encoding.hpp>
#include <phantomdb/value/xml_syntax.hpp>

namespace phantomdb::packed {

inline xml_form xml_form_of(format_settings const& settings) {
    return settings.requires_xml_documents ? xml_form::document : xml_form::content;
}

/// Output drops the declared encoding, which no longer applies, and a declaration that then has only defaults.
inline void print_xml(std::string& out, type_id, std::string_view text) {
    xml_declaration const declaration = take_xml_declaration(text).value_or(xml_declaration());
    if ((declaration.version.data() == nullptr || declaration.version == "1.0") && declaration.standalone.empty()) {
        take(text, "\n");
    } else {
        out.append("<?xml version=").append(in_quotes(declaration.version));
        if (!declaration.standalone.empty()) out.append(" standalone=").append(in_quotes(declaration.standalone));
        out += "?>";
    }
    out += text;
}

/// Returns the text of the binary form, whose declaration names its encoding.
inline std::string decode_xml(std::string_view bytes) {
    std::string_view rest = bytes;
    std::string_view const name = take_xml_declaration(rest).value_or(xml_declaration()).encoding;
    auto const encoding = find_encoding(name.empty() ? "UTF8" : name);
    if (!encoding) throw error(errc::invalid_parameter_value, "invalid encoding name " + in_quotes(name));
    return encoding->conversion != nullptr ? encoding->conversion->decode(bytes) : std::string(bytes);
}

/// It has no `receive`, because binary input depends on `xmloption` too; see `parse_packed_binary`.
inline constexpr forms xml_forms{.read =
                                     [](type_id, std::string_view text, format_settings const& settings) {
                                         require_well_formed_xml(text, xml_form_of(settings));
                                         return std::string(text);
                                     },
                                 .print = [](std::string& out, type_id type, std::string_view text,
                                             format_settings const&) { print_xml(out, type, text); },
                                 .send = print_xml};

}  // namespace phantomdb::packed
