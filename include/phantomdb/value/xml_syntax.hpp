/// @file Declares the check that text is well-formed XML 1.0.
///
/// The check builds no tree, expands no entity and opens no external resource, so its time is linear in the text.
#pragma once

#include <optional>
#include <string_view>

namespace phantomdb {

/// The parts of `<?xml … ?>`. Those that are not written are empty.
struct xml_declaration {
    std::string_view version, encoding, standalone;
};

/// Removes the declaration from the front of `text`, if it has one. Returns nothing if the declaration is malformed.
std::optional<xml_declaration> take_xml_declaration(std::string_view& text);

/// A document has exactly one root element. Content is anything that an element can contain, or a document.
enum class xml_form { content, document };

/// `text` is valid UTF-8. Throws `invalid_xml_content` or `invalid_xml_document`, and `feature_not_supported` for a
/// DOCTYPE that has declarations of its own.
void require_well_formed_xml(std::string_view text, xml_form form);
/// Throws only `feature_not_supported`.
bool is_well_formed_xml(std::string_view text, xml_form form);

}  // namespace phantomdb
