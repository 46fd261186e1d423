/// @file Defines what value/record.hpp declares.
#pragma once

#include <phantomdb/env/stack_left.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/object_names.hpp>
#include <phantomdb/value/record.hpp>

namespace phantomdb {
namespace {

constexpr std::size_t record_head_size = 8, record_field_head_size = 9;

void append_record_word(std::string& out, std::size_t number) {
    auto const word = static_cast<std::uint32_t>(number);
    out.append(reinterpret_cast<char const*>(&word), sizeof word);
}

std::uint32_t record_word_at(std::string_view bytes, std::size_t offset) {
    return detail::element_bytes<std::uint32_t>(bytes.data() + offset);
}

void require_stack_for_record() {
    if (stack_left() < 64 * 1024) throw error(errc::statement_too_complex, "stack depth limit exceeded");
}

}  // namespace

record_value::record_value(std::string_view bytes)
    : type_oid_(record_word_at(bytes, 0)),
      names_(bytes.substr(record_head_size, record_word_at(bytes, 4))),
      fields_(bytes.substr(record_head_size + names_.size())) {
    require_stack_for_record();
}

record_field record_value::next() {
    if (at_end()) return {};
    sql_type const type{static_cast<type_id>(fields_[0]), static_cast<std::int32_t>(record_word_at(fields_, 1))};
    std::uint32_t const size = record_word_at(fields_, 5);
    fields_.remove_prefix(record_field_head_size);
    if (size == UINT32_MAX) return {type, {}};
    std::string_view const bytes = fields_.substr(0, size);
    fields_.remove_prefix(size);
    return {type, facts(type.id).width == 0 ? datum{bytes} : detail::load_element(type.id, bytes.data())};
}

std::shared_ptr<record_type const> record_value::describe(format_settings const& settings) const {
    if (type_oid_ != 0 && settings.names) {
        if (auto type = settings.names->find_record(type_oid_)) return type;
    }
    auto type = std::make_shared<record_type>();
    std::string_view names = names_;
    for (record_value rest = *this; !rest.at_end();) {
        std::string name(names.substr(0, names.find('\0')));
        if (names.empty()) name.append("f").append(std::to_string(type->fields.size() + 1));
        else names.remove_prefix(name.size() + 1);
        type->fields.push_back({std::move(name), rest.next().type});
    }
    return type;
}

record_builder::record_builder(record_type const& type) {
    require_stack_for_record();
    std::string names;
    if (type.id == 0) {
        for (auto const& field : type.fields) names.append(field.name).push_back('\0');
    }
    append_record_word(bytes_, type.id);
    append_record_word(bytes_, names.size());
    bytes_ += names;
}

record_builder::record_builder(std::string_view model)
    : bytes_(model.substr(0, record_head_size + record_word_at(model, 4))) {}

void record_builder::add(sql_type type, nullable_datum const& cell) {
    std::size_t const width = facts(type.id).width;
    bytes_ += static_cast<char>(type.id == type_id::unknown ? type_id::text : type.id);
    append_record_word(bytes_, static_cast<std::uint32_t>(type.modifier));
    if (cell.null) return append_record_word(bytes_, UINT32_MAX);
    std::size_t const size = width != 0 ? detail::element_size(type.id, cell.value) : cell.value.t.size();
    if (bytes_.size() + size > UINT32_MAX / 4) throw error(errc::program_limit_exceeded, "row is too big");
    append_record_word(bytes_, size);
    if (width != 0) detail::append_element(bytes_, type.id, cell.value);
    else bytes_ += cell.value.t;
}

void record_builder::add_checked(record_type::field const& field, nullable_datum const& cell,
                                 format_settings const& settings) {
    if (field.domain != 0 && settings.names) settings.names->require_domain(field.domain, cell);
    add(field.type, cell);
}

std::shared_ptr<record_type const> require_record_type(sql_type type, format_settings const& settings) {
    if (type.modifier < 0)
        throw error(errc::feature_not_supported, "input of anonymous composite types is not implemented");
    if (auto fields = settings.names ? settings.names->find_record(oid_of(type)) : nullptr) return fields;
    throw error(errc::undefined_object, "type with OID " + std::to_string(oid_of(type)) + " does not exist");
}

void require_similar_fields(sql_type left, sql_type right, std::size_t ordinal) {
    if (left.id == right.id && (holds_records(left.id) || oid_of(left) == oid_of(right))) return;
    throw error(errc::datatype_mismatch, "cannot compare dissimilar column types " + std::string(facts(left.id).name) +
                                             " and " + std::string(facts(right.id).name) + " at record column " +
                                             std::to_string(ordinal + 1));
}

}  // namespace phantomdb
