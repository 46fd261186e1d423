/// @file Defines what schema/implied_types.hpp declares.
#pragma once

#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/value/record.hpp>

namespace phantomdb::schema {
namespace {

template <class Relation>
std::shared_ptr<type_descriptor const> describe_row_type(Relation const& relation) {
    auto type = std::make_shared<type_descriptor>();
    type->id = row_type_id(relation.id);
    type->schema = relation.schema;
    type->schema_name = relation.schema_name;
    type->labels.name = relation.name;
    type->access.owner = relation.access.owner;
    type->attributes = relation.columns;
    return type;
}

}  // namespace

std::shared_ptr<type_descriptor const> element_domain(catalog const& in, object_id id) {
    auto const type = in.type(id - 1);
    return type && type->domain && !is_array(type->domain->value.type.id) ? type : nullptr;
}

std::shared_ptr<type_descriptor const> describe_type(catalog const& in, object_id id) {
    if (auto type = in.type(id)) return type;
    if (is_row_type(id)) {
        if (auto const table = in.table(object_of_type(id))) return describe_row_type(*table);
        if (auto const view = in.view(object_of_type(id))) return describe_row_type(*view);
    }
    auto const element = element_domain(in, id);
    if (!element) return nullptr;
    auto array = std::make_shared<type_descriptor>(*element);
    sql_type const base = element->domain->value.type;
    array->id = id;
    array->labels.name.insert(array->labels.name.begin(), '_');
    array->domain.emplace().value.type = {array_of(base.id), base.modifier};
    return array;
}

type_id describe_subtype(catalog const& in, object_id id) {
    auto const type = in.type(id);
    return type && type->range ? type->range->subtype : type_id::unknown;
}

sql_type value_type_of(type_descriptor const& type) {
    if (type.domain) return type.domain->value.type;
    if (type.range)
        return {type.range->is_multirange ? type_id::user_multirange : type_id::user_range,
                static_cast<std::int32_t>(type.id)};
    return {type.attributes ? type_id::record : type_id::enumeration, static_cast<std::int32_t>(type.id)};
}

std::shared_ptr<record_type const> describe_record(catalog const& in, object_id id) {
    auto const type = describe_type(in, id);
    if (!type || !type->attributes) return nullptr;
    auto record = std::make_shared<record_type>();
    record->id = id;
    for (auto const& column : *type->attributes) {
        if (!column.dropped) record->fields.push_back({column.name, column.type, column.domain});
    }
    return record;
}

std::shared_ptr<record_type const> record_type_cache::find(catalog const& in, object_id id) {
    constexpr std::size_t entries_max = 256;
    std::shared_ptr<void const> descriptor = in.type(id);
    if (!descriptor) descriptor = in.table(object_of_type(id));
    if (!descriptor) descriptor = in.view(object_of_type(id));
    if (!descriptor) return nullptr;
    if (entries_.size() > entries_max) entries_.clear();
    entry& cached = entries_[id];
    if (cached.descriptor.lock() != descriptor) cached = {descriptor, describe_record(in, id)};
    return cached.type;
}

}  // namespace phantomdb::schema
