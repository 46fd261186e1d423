/// @file Defines what sql/define/range_type.hpp declares.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/range_type.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/modifier.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::sql {

namespace ddl {
namespace {

/// The values of the attributes, each a TypeName.
using range_attributes = std::map<std::string_view, ast>;

range_attributes read_range_attributes(ast node) {
    constexpr std::string_view known[] = {"subtype",   "subtype_opclass", "collation",
                                          "canonical", "subtype_diff",    "multirange_type_name"};
    range_attributes said;
    for (ast attribute : node.list("params")) {
        std::string_view const name = attribute.text("defname");
        if (std::ranges::count(known, name) == 0)
            throw error(errc::syntax_error, "type attribute \"" + std::string(name) + "\" not recognized");
        if (!attribute["arg"]) throw wrong_option(name, "a parameter");
        if (!attribute["arg"].is("TypeName"))
            throw error(errc::syntax_error, "argument of " + std::string(name) + " must be a name");
        if (!said.emplace(name, attribute["arg"]).second)
            throw error(errc::syntax_error, "conflicting or redundant options");
    }
    if (!said.contains("subtype")) throw error(errc::syntax_error, "type attribute \"subtype\" is required");
    return said;
}

type_id read_range_subtype(name_space const& names, ast written, std::string_view text) {
    sql_type const type = type_of(written, text, &names);
    if (!is_comparable(type.id)) {
        throw error(errc::undefined_object, "data type " + format_type(names, type) +
                                                " has no default operator class for access method \"btree\"");
    }
    auto const domain = domain_of(written, names);
    if (!domain && can_bound_range(type.id)) return type.id;
    throw error(
        errc::feature_not_supported,
        "ranges over type " + (domain ? shown_name(names, *domain) : format_type(names, type)) + " are not supported");
}

std::uint32_t read_range_collation(name_space const& names, type_id subtype, ast written) {
    if (!is_collatable(subtype)) {
        if (!written) return 0;
        throw error(errc::wrong_object_type, "range collation specified but subtype does not support collation");
    }
    auto const collation = written ? collation_named(names, written.list("names"), 0) : schema::collation_descriptor();
    if ((collation.is_default() ? names.catalog->database(names.database)->collation : collation).is_bytewise())
        return collation.id < schema::first_user_id ? collation.id : schema::c_collation_id;
    throw error(errc::feature_not_supported, "ranges cannot have the collation of a language")
        .with_hint("Use collation = \"C\".");
}

std::string default_multirange_name(std::string name) {
    constexpr std::size_t stem_max = 52;  // leaves room for the ending
    std::size_t const at = name.find("range");
    if (at != std::string::npos) return std::string(fit_name(name.insert(at, "multi")));
    std::size_t end = std::min(name.size(), stem_max);
    while ((static_cast<unsigned char>(name[end]) & 0xc0) == 0x80) --end;
    return name.substr(0, end) + "_multirange";
}

void add_range_entry(session_context& session, written_name const& name, schema::range_descriptor range,
                     std::string_view text, schema::object_id id) {
    auto const& place = schema_for(session, name, text);
    refuse_system_objects(place.id, name.name);
    refuse_taken_type(session, place.id, name.name);
    schema::type_descriptor type;
    type.id = id;
    type.access = new_access(session, 'T', place.id);
    type.schema = place.id;
    type.schema_name = place.name;
    type.labels.name = name.name;
    type.range = range;
    session.edit().put(std::move(type));
}

}  // namespace

std::string create_range(session_context& session, ast node, std::string_view text) {
    session.edit();
    range_attributes said = read_range_attributes(node);
    schema::range_descriptor range;
    range.subtype = read_range_subtype(session.names(), said["subtype"], text);
    range.collation = read_range_collation(session.names(), range.subtype, said["collation"]);
    if (said["canonical"]) throw error(errc::feature_not_supported, "canonical functions of ranges are not supported");
    if (ast const order = said["subtype_opclass"]; order && order.names("names").back() != range.operator_class())
        throw error(errc::feature_not_supported, "ranges are ordered by the default operator class of their subtype");
    if (said["subtype_diff"]) session.note(severity::warning, errc::warning, "subtype_diff has no effect");

    // With its array, the multirange, and that one's array.
    schema::object_id const id = session.new_id(2 * multirange_distance);
    written_name name = name_of(node.list("typeName"));
    add_range_entry(session, name, range, text, id);
    if (ast const given = said["multirange_type_name"]) name = name_of(given.list("names"));
    else name.name = default_multirange_name(name.name);
    range.is_multirange = true;
    add_range_entry(session, name, range, text, id + multirange_distance);
    return "CREATE TYPE";
}

std::vector<std::string_view> possible_type_name(schema::type_descriptor const& type, std::string_view kind, ast node) {
    if (kind == "typeName") return node.names("names");
    return kind == "FuncCall" && type.range ? node.names("funcname") : std::vector<std::string_view>();
}

}  // namespace ddl
}  // namespace phantomdb::sql
