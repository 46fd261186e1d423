/// @file Defines `read_xml_part`, which streams one XML file of a workbook through expat.
#pragma once

#include <phantomdb/formats/zip_archive.hpp>

#include <string_view>

namespace phantomdb::formats::xlsx {

/// Names have no namespace prefix, because programs choose different ones.
class xml_element {
public:
    xml_element(char const* name, char const** attributes) : name_(local_name(name)), attributes_(attributes) {}

    std::string_view name() const { return name_; }
    /// Returns an empty string if the attribute is missing.
    std::string_view operator[](std::string_view attribute) const {
        for (char const** entry = attributes_; *entry != nullptr; entry += 2) {
            if (local_name(entry[0]) == attribute && !std::string_view(entry[0]).starts_with("xmlns")) return entry[1];
        }
        return {};
    }

    static std::string_view local_name(std::string_view name) { return name.substr(name.rfind(':') + 1); }

private:
    std::string_view name_;
    char const** attributes_;
};

/// `parent` is the name of the enclosing element. `text` is the text after the element's last child.
using xml_start_handler = function_ref<void(xml_element const& element, std::string_view parent)>;
using xml_end_handler = function_ref<void(std::string_view name, std::string_view text)>;

/// Throws `bad_copy_file_format` if the XML is malformed, has a DTD, is nested more than 100 deep, or has a tag or text
/// of more than 16 MB. Without a DTD there are no entities to expand or to fetch.
void read_xml_part(zip_archive& archive, zip_member const& part, progress_callback progress, xml_start_handler start,
                   xml_end_handler end);

}  // namespace phantomdb::formats::xlsx
