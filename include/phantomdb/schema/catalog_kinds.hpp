/// @file Defines `catalog_kinds`: the kinds of objects that the catalog holds.
///
/// A new kind is a descriptor (schema/descriptor.hpp) with the members that make its head (schema/object_head.hpp), how it is stored
/// (schema/catalog_archive.hpp), its names (schema/object_uses.hpp), a line in this list, and one in schema/catalog.ipp.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/schema/operator_descriptor.hpp>
#include <phantomdb/schema/routine_descriptor.hpp>
#include <phantomdb/schema/text_search_descriptor.hpp>

#include <type_traits>
#include <utility>

namespace phantomdb::schema {

template <class... Descriptors>
struct kind_list {};

using catalog_kinds = kind_list<database_descriptor, schema_descriptor, table_descriptor, view_descriptor,
                                sequence_descriptor, type_descriptor, role_descriptor, routine_descriptor,
                                operator_descriptor, ts_dictionary_descriptor, ts_configuration_descriptor>;

namespace detail {

template <class Use, class... Descriptors>
bool with_descriptor(record_kind kind, Use& use, kind_list<Descriptors...>) {
    return ((Descriptors::kind == kind && (use(std::type_identity<Descriptors>()), true)) || ...);
}

template <class Use, class... Descriptors>
void each_kind(Use& use, kind_list<Descriptors...>) {
    (use(std::type_identity<Descriptors>()), ...);
}

}  // namespace detail

/// Calls `use(std::type_identity<Descriptor>())` for the kind of this letter; false where there is none.
template <class Use>
bool with_descriptor(record_kind kind, Use use) {
    return detail::with_descriptor(kind, use, catalog_kinds());
}

/// The same for each kind, in the order of the list.
template <class Use>
void each_kind(Use use) {
    detail::each_kind(use, catalog_kinds());
}

}  // namespace phantomdb::schema
