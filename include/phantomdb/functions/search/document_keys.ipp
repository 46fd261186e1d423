/// @file Defines the operator classes of `jsonb` and `hstore`. document_position.hpp describes their keys.
#pragma once

#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/document_position.hpp>
#include <phantomdb/functions/search/filter_query.hpp>
#include <phantomdb/functions/search/query_parts.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/document_builder.hpp>

namespace phantomdb::search {

namespace {

/// `max_document_depth` bounds the recursion. `key` is a buffer.
void emit_document_keys(document_view value, document_position const& position, std::string& key, key_sink sink) {
    check_cancelled();
    std::size_t const size = value.size();
    if (size == 0) {
        position.write_leaf(key, value);
        sink(key += position.arrays(), 0);
    }
    for (std::size_t i = 0; i < size; ++i) {
        document_position const inner = value.is_array() ? position.element() : position.member(value.key(i));
        if (value.is_object() && inner.has_member_key()) {
            inner.write_member(key);
            sink(key += inner.arrays(), 0);
        }
        emit_document_keys(value.is_array() ? value.element(i) : value.member(i), inner, key, sink);
    }
}

key_query documents_with_scalar(document_position const& position, document_view scalar) {
    std::string key;
    bool const is_whole = position.write_leaf(key, scalar);
    key += position.arrays();
    return exact_if(is_whole && position.is_exact(), key_query::key(std::move(key)));
}

/// Collects the keys that a document needs in order to contain another.
struct containment_keys {
    std::vector<key_query> scalars;
    /// An empty container stands for a whole range of keys, so it is used only if there is no scalar.
    key_query container = key_query::everything();
    bool is_exact = true;

    void add(document_view part, document_position const& position) {
        check_cancelled();
        if (part.is_scalar()) return scalars.push_back(documents_with_scalar(position, part));
        std::size_t const size = part.size();
        if (size == 0) container = documents_reaching(position);
        // Keys do not show whether two values lie in the same element of an array.
        if (size == 0 || (size > 1 && !position.arrays().empty())) is_exact = false;
        for (std::size_t i = 0; i < size; ++i) {
            if (part.is_array()) add(part.element(i), position.element());
            else add(part.member(i), position.member(part.key(i)));
        }
    }
};

key_query documents_containing(document_view part, document_position const& root) {
    if (part.is_scalar())
        return disjunction({documents_with_scalar(root, part), documents_with_scalar(root.element(), part)});
    containment_keys keys;
    keys.add(part, root);
    if (keys.scalars.empty()) return std::move(keys.container);
    return exact_if(keys.is_exact, conjunction(std::move(keys.scalars)));
}

key_query documents_with_member(document_position const& member) {
    if (!member.has_member_key()) return documents_reaching(member);
    std::string key;
    member.write_member(key);
    return exact_if(member.is_exact(), key_query::key(std::move(key)));
}

/// For `jsonb`, the operator `?` also finds a string at the top or in the outermost array.
key_query documents_with_name(type_id type, std::string_view name, document_position const& root) {
    if (type == type_id::hstore) return documents_with_member(root.member(name));
    document_builder text;
    text.string(name);
    return disjunction(
        {documents_with_member(root.member(name)), documents_containing(document_view(text.take()), root)});
}

key_query query_in_format(key_predicate const& predicate, document_format format) {
    document_position const root(format);
    std::string_view const name = predicate.name, operand = predicate.operand.t;
    if (name == "@>") return documents_containing(document_view(operand), root);
    if (name == "phantom.has_values") return filter_query(document_view(operand), format);
    if (name == "?") return documents_with_name(predicate.column_type, operand, root);
    if (predicate.operand_type == type_id::jsonpath)
        return json_path_query(packed::json_path_parser(operand).parse(), name == "@@", format);
    if (name != "?|" && name != "?&") return key_query::everything();
    array_value const names(operand);
    std::vector<key_query> parts;
    for (std::size_t i = 0; i < names.size(); ++i) {
        check_cancelled();
        if (!names[i].null) parts.push_back(documents_with_name(predicate.column_type, names[i].value.t, root));
    }
    return name == "?|" ? disjunction(std::move(parts)) : conjunction(std::move(parts));
}

}  // namespace

key_query documents_reaching(document_position const& position) {
    std::string prefix(position.names());
    if (prefix.empty()) return key_query::everything();
    if (position.has_member_key()) position.write_member(prefix);
    return keys_with_prefix(prefix).inexact();
}

void document_keys(type_id, datum value, key_sink sink) {
    std::string key;
    emit_document_keys(document_view(value.t), document_position(document_format::full), key, sink);
}
key_query document_query(key_predicate const& predicate) { return query_in_format(predicate, document_format::full); }

void compact_document_keys(type_id, datum value, key_sink sink) {
    std::string key;
    emit_document_keys(document_view(value.t), document_position(document_format::compact), key, sink);
}
key_query compact_document_query(key_predicate const& predicate) {
    return query_in_format(predicate, document_format::compact);
}

}  // namespace phantomdb::search
