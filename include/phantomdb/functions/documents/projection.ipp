/// @file Defines what functions/documents/projection.hpp declares.
#pragma once

#include <phantomdb/functions/documents/change.hpp>
#include <phantomdb/functions/documents/projection.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/document_builder.hpp>

namespace phantomdb::documents {

namespace {

bool is_path_formula(document_view formula) { return formula.is_string() && formula.as_string().starts_with('$'); }
bool is_field_flag(document_view value) { return value.is_boolean() || value.is_number(); }
bool drops_field(document_view value) { return value.is_boolean() ? !value.as_boolean() : whole_number(value) == 0; }

/// Whether the listed paths are those that stay.
bool keeps_listed(document_view fields) {
    if (fields.size() == 0) return false;
    return !drops_field(fields.member(fields.size() > 1 && fields.key(0) == "_id" ? 1 : 0));
}

std::string within_depth(std::string document) {
    if (!is_valid_document(document)) throw error(errc::statement_too_complex, "document is nested too deeply");
    return document;
}

std::string gathered_at(document_view value, std::string_view path) {
    if (path.empty()) return std::string(value.bytes());
    auto const [step, rest] = split_path(path);
    if (!value.is_array() || array_place(step)) {
        maybe_value const part = value_at(value, step);
        return part ? gathered_at(*part, rest) : std::string();
    }
    document_builder builder;
    builder.begin_array();
    for (std::size_t i = 0; i < value.size(); ++i) {
        if (std::string const part = gathered_at(value.element(i), path); !part.empty())
            builder.value(document_view(part));
    }
    builder.end_array();
    return builder.take();
}

void copy_fields(document_builder& out, document_view value, std::vector<std::string_view> const& paths, bool keeps) {
    if (value.is_scalar()) return out.value(value);
    if (value.is_array()) {
        out.begin_array();
        for (std::size_t i = 0; i < value.size(); ++i) {
            if (!keeps || !value.element(i).is_scalar()) copy_fields(out, value.element(i), paths, keeps);
        }
        return out.end_array();
    }
    out.begin_object();
    for (std::size_t i = 0; i < value.size(); ++i) {
        check_cancelled();
        std::vector<std::string_view> below;
        bool is_listed = false;
        for (std::string_view path : paths) {
            auto const [step, rest] = split_path(path);
            if (step != value.key(i)) continue;
            if (rest.empty()) is_listed = true;
            else below.push_back(rest);
        }
        bool const descends = !is_listed && !below.empty() && !value.member(i).is_scalar();
        if (!descends && is_listed != keeps) continue;
        out.key(value.key(i));
        descends ? copy_fields(out, value.member(i), below, keeps) : out.value(value.member(i));
    }
    out.end_object();
}

}  // namespace

void check_formula(document_view formula) {
    if (is_path_formula(formula)) check_path(formula.as_string().substr(1));
    for (std::size_t i = 0; i < formula.size(); ++i) {
        if (formula.is_object() && formula.key(i).starts_with('$')) {
            refuse("unknown operator " + std::string(formula.key(i)),
                   "A value is \"$path\", a constant, or an object or array of values. SQL computes the rest.");
        }
        check_formula(formula.is_object() ? formula.member(i) : formula.element(i));
    }
}

std::string computed(document_view document, document_view formula) {
    if (is_path_formula(formula)) return gathered_at(document, formula.as_string().substr(1));
    if (formula.is_scalar()) return std::string(formula.bytes());
    check_cancelled();
    bool const is_object = formula.is_object();
    document_builder builder;
    is_object ? builder.begin_object() : builder.begin_array();
    for (std::size_t i = 0; i < formula.size(); ++i) {
        std::string const part = computed(document, is_object ? formula.member(i) : formula.element(i));
        if (is_object && part.empty()) continue;
        if (is_object) builder.key(formula.key(i));
        builder.value(part.empty() ? document_view() : document_view(part));
    }
    is_object ? builder.end_object() : builder.end_array();
    return within_depth(builder.take());
}

void check_projection(document_view fields) {
    if (!fields.is_object()) refuse("fields must be an object of paths, not " + excerpt(fields));
    std::vector<std::string_view> paths;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        document_view const value = fields.member(i);
        check_path(paths.emplace_back(fields.key(i)));
        check_formula(value);
        if (fields.key(i) != "_id" && drops_field(value) == keeps_listed(fields))
            refuse("fields cannot be both kept and dropped", "List those to keep with 1, or those to drop with 0.");
        for (std::size_t k = 0; value.is_object() && k < value.size(); ++k) {
            if (is_field_flag(value.member(k)))
                refuse("nested fields are written as paths", "As in {\"address.city\": 1}.");
        }
    }
    refuse_overlap(std::move(paths));
}

std::string projected(document_view document, document_view fields) {
    bool const keeps = keeps_listed(fields);
    bool names_id = false, computes = false;
    std::vector<std::string_view> paths;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        names_id |= split_path(fields.key(i)).first == "_id";
        if (!is_field_flag(fields.member(i))) computes = true;
        else if (drops_field(fields.member(i)) != keeps) paths.push_back(fields.key(i));
    }
    if (keeps && !names_id) paths.push_back("_id");
    document_builder builder;
    copy_fields(builder, document, paths, keeps);
    std::string result = builder.take();
    if (!computes) return result;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        check_cancelled();
        if (is_field_flag(fields.member(i))) continue;
        if (std::string const part = computed(document, fields.member(i)); !part.empty())
            result = with_value_at(document_view(result), fields.key(i), document_view(part));
    }
    return within_depth(std::move(result));
}

}  // namespace phantomdb::documents
