/// @file Binds XMLPARSE, XMLSERIALIZE and IS DOCUMENT.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>
#include <phantomdb/sql/bind/types.hpp>

namespace phantomdb::sql {

node binding::xml_node(ast e) {
    auto const argument = [&](ast written, type_id wanted, std::string const& construct) {
        node const operand = expression(written);
        if (node const typed = coerce(operand, {wanted}, coercion::assignment); typed != none) return typed;
        throw at(error(errc::datatype_mismatch, "argument of " + construct + " must be type " + shown({wanted}) +
                                                    ", not type " + shown_type(operand)),
                 written);
    };
    auto const convert = [&](std::string_view function, node operand) {
        bool const is_document = e.text("xmloption") != "XMLOPTION_CONTENT";
        return call(function, {operand, add_literal({type_id::boolean}, datum{std::int64_t{is_document}}, -1)},
                    e.location());
    };
    if (e.is("XmlSerialize")) {
        if (domain_of(e["typeName"], context_.names))
            throw at(error(errc::feature_not_supported, "XMLSERIALIZE to a domain is not supported"), e);
        node const text = convert("phantom_xmlserialize", argument(e["expr"], type_id::xml, "XMLSERIALIZE"));
        sql_type const wanted = type_of(e["typeName"], text_, &context_.names);
        if (node const typed = coerce(text, wanted, coercion::implicit); typed != none) return typed;
        throw at(error(errc::cannot_coerce, "cannot cast XMLSERIALIZE result to " + shown(wanted)), e);
    }
    if (e.text("op") == "IS_XMLPARSE")
        return convert("phantom_xmlparse", argument(e.list("args").front(), type_id::text, "XMLPARSE"));
    if (e.text("op") != "IS_DOCUMENT")
        throw at(error(errc::feature_not_supported, "XML processing is not supported"), e);
    node const operand = argument(e.list("args").front(), type_id::xml, "IS DOCUMENT");
    return call("xml_is_well_formed_document", {must_coerce(operand, {type_id::text}, coercion::explicit_)},
                e.location());
}

}  // namespace phantomdb::sql
