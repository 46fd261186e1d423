/// @file Defines the members of `catalog_edit`. A new kind of descriptor needs an instantiation of `adopt` here.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_parts.hpp>

namespace phantomdb::schema {

std::vector<std::pair<object_id, catalog::shared<table_descriptor>>> catalog::tables_with_part(object_id part) const {
    std::vector<std::pair<object_id, shared<table_descriptor>>> holders;
    if (auto const found = part_holders_.find(part); found != part_holders_.end()) {
        for (object_id const id : found->second) holders.emplace_back(id, table(id));
    }
    return holders;
}

catalog_edit::catalog_edit(catalog const& from) : made_(std::make_shared<catalog>(from)) {}

void catalog_edit::erase(record_kind kind, object_id id) {
    bool const is_known = with_descriptor(kind, [&]<class Descriptor>(std::type_identity<Descriptor>) {
        if constexpr (is_relation<Descriptor>) forget_names(id);
        of<Descriptor>().erase(id);
    });
    PHANTOMDB_ASSERT(is_known);
    changed_.insert({kind, id});
}

void catalog_edit::take_over(changed_objects const& objects, catalog const& from) {
    for (auto const& [kind, id] : objects) {
        if (kind == record_kind::table || kind == record_kind::view || kind == record_kind::sequence)
            forget_names(id);  // of all, before one takes the name of another
    }
    for (auto const& [kind, id] : objects) {
        with_descriptor(kind, [&]<class Descriptor>(std::type_identity<Descriptor>) {
            if (auto object = from.get<Descriptor>(id)) adopt(std::move(object));
            else erase(Descriptor::kind, id);
        });
    }
}

void catalog_edit::name(object_id schema, std::string const& text, relation_reference what) {
    made_->names_.insert_or_assign(std::pair{schema, text}, what);
}

void catalog_edit::take_names(table_descriptor const& table) {
    made_->tables_stamp_ = ++change_;
    name(table.schema, table.name, {relation_type::table, table.id, 0});
    for (auto const& index : table.indexes) name(table.schema, index.name, {relation_type::index, index.id, table.id});
    each_part_id(table, [&](object_id part) { set_part_holder(part, table.id, true); });
}

void catalog_edit::set_part_holder(object_id part, object_id table, bool holds) {
    std::vector<object_id> holders;
    if (auto const found = made_->part_holders_.find(part); found != made_->part_holders_.end())
        holders = found->second;
    std::erase(holders, table);
    if (holds) holders.insert(std::ranges::lower_bound(holders, table), table);
    if (holders.empty()) made_->part_holders_.erase(part);
    else made_->part_holders_.insert_or_assign(part, std::move(holders));
}

void catalog_edit::rename_definition(table_descriptor const& table) {
    auto const follow = [&](object_id id) {
        auto const view = made_->view(id);
        if (!view || (view->name == table.name && view->schema == table.schema)) return;
        view_descriptor next = *view;
        next.name = table.name;
        next.schema = table.schema;
        next.schema_name = table.schema_name;
        put(std::move(next));
    };
    follow(table.filled_by);
    for (policy_descriptor const& policy : table.row_security.policies) {
        follow(policy.using_view);
        follow(policy.check_view);
    }
}

void catalog_edit::forget_name(object_id schema, std::string const& text, object_id id) {
    auto const found = made_->names_.find(std::pair{schema, text});
    if (found != made_->names_.end() && found->second.id == id) made_->names_.erase(std::pair{schema, text});
}

void catalog_edit::forget_names(object_id id) {
    if (auto table = made_->table(id)) {
        made_->tables_stamp_ = ++change_;
        forget_name(table->schema, table->name, id);
        for (auto const& index : table->indexes) forget_name(table->schema, index.name, index.id);
        each_part_id(*table, [&](object_id part) { set_part_holder(part, id, false); });
    } else if (auto view = made_->view(id)) {
        forget_name(view->schema, view->name, id);
    } else if (auto sequence = made_->sequence(id)) {
        forget_name(sequence->schema, sequence->name, id);
    }
}

template <class Descriptor>
void catalog_edit::adopt(std::shared_ptr<Descriptor const> next) {
    if constexpr (is_relation<Descriptor>) {
        forget_names(next->id);
        take_names(*next);
    }
    object_id const id = next->id;
    changed_.insert({Descriptor::kind, id});
    of<Descriptor>().insert_or_assign(id, std::move(next));
}

template void catalog_edit::adopt(std::shared_ptr<database_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<schema_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<table_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<view_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<sequence_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<type_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<role_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<routine_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<operator_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<ts_dictionary_descriptor const>);
template void catalog_edit::adopt(std::shared_ptr<ts_configuration_descriptor const>);

}  // namespace phantomdb::schema
