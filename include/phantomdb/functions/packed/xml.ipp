/// @file Defines the functions that convert and test `xml` values.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/xml_forms.hpp>

namespace phantomdb::packed {

void add_xml(registry& all) {
    constexpr type_id text = type_id::text, xml = type_id::xml, truth = type_id::boolean;
    all.add("xml_is_well_formed_content", {text}, truth,
            [](call in) { return is_well_formed_xml(in.bytes(0), xml_form::content); });
    all.add("xml_is_well_formed_document", {text}, truth,
            [](call in) { return is_well_formed_xml(in.bytes(0), xml_form::document); });
    all.add<registry::stable>("xml_is_well_formed", {text}, truth, [](call in) {
        return is_well_formed_xml(in.bytes(0), xml_form_of(in.context.settings));
    });
    // The second argument of these is true for DOCUMENT, and false for CONTENT.
    all.add("phantom_xmlparse", {text, truth}, xml, [](call in) {
        require_well_formed_xml(in.bytes(0), in.integer(1) != 0 ? xml_form::document : xml_form::content);
        return in.bytes(0);
    });
    all.add("phantom_xmlserialize", {xml, truth}, text, [](call in) {
        constexpr sqlstate not_an_xml_document{"2200L"};
        if (in.integer(1) != 0 && !is_well_formed_xml(in.bytes(0), xml_form::document))
            throw error(not_an_xml_document, "not an XML document");
        return in.bytes(0);
    });
}

}  // namespace phantomdb::packed
