/// @file Defines how the `reader` of SQL text builds its tree, and writes it as terms.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

constexpr node reader::add(term const& value, int place, array_view<node> children) {
    // BETWEEN and CASE copy their operand, so a short text can have a huge tree.
    if (nodes_.size() > 20'000) fail(place, "the statement is too large");
    if (failed()) return 0;
    tree_node entry{value, place, static_cast<int>(children_.size())};
    entry.value.arity = static_cast<std::int16_t>(children.size());
    children_.append(children);
    nodes_.push_back(entry);
    return static_cast<node>(nodes_.size() - 1);
}

constexpr node reader::add(term_kind kind, int place, array_view<node> children) {
    return add(term{.kind = kind}, place, children);
}

constexpr node reader::add_operator(std::string_view symbol, int place, array_view<node> operands) {
    return add(term_of(term_kind::call, symbol, true), place, operands);
}

constexpr node reader::add_function(std::string_view name, int place, array_view<node> arguments) {
    return add(term_of(term_kind::call, name), place, arguments);
}

constexpr node reader::add_boolean(bool value, int place) {
    return add(constant_term(type_id::boolean, std::int64_t{value}), place);
}

constexpr node reader::add_cast(node value, sql_type type, int place) {
    return add(term{.kind = term_kind::cast, .type = type}, place, {value});
}

constexpr node reader::with_name(node value, std::string_view name) {
    nodes_[value].name = name;
    return value;
}

/// Each use of a value has its own nodes, because a string may get another type in each.
constexpr node reader::copy_of(node root) {
    growing_array<node> children;
    for (int i = 0; i < nodes_[root].value.arity; ++i) children.push_back(copy_of(child(root, i)));
    tree_node entry = nodes_[root];
    node const copy = add(entry.value, entry.place, children);
    entry.first_child = nodes_[copy].first_child;
    if (!failed()) nodes_[copy] = entry;
    return copy;
}

constexpr bool reader::is_same_value(node left, node right) const {
    if (nodes_[left].source != nodes_[right].source || !(nodes_[left].value == nodes_[right].value)) return false;
    for (int i = 0; i < nodes_[left].value.arity; ++i) {
        if (!is_same_value(child(left, i), child(right, i))) return false;
    }
    return true;
}

/// Whether a value is a string, a NULL or an argument that waits for a type from its context.
constexpr bool reader::is_untyped(node value) const {
    term const& leaf = nodes_[value].value;
    if (leaf.kind == term_kind::parameter) return argument_type(leaf.text) == type_id::unknown;
    return (leaf.kind == term_kind::literal || leaf.kind == term_kind::null) && leaf.type.id == type_id::unknown;
}

constexpr bool reader::is_volatile(node root) const {
    return contains(root, [](tree_node const& part) {
        if (part.value.kind != term_kind::call || part.value.flag) return false;
        for (function_signature const& function : function_table) {
            if ((function.flags & function_signature::volatile_) != 0 && function.name == part.value.text) return true;
        }
        return false;
    });
}

constexpr void reader::write_terms(node root) {
    terms_.clear();
    term_nodes_.clear();
    write_subtree(root, 0);
}

constexpr void reader::wrap_last_term(term wrapper) {
    wrapper.arity = 1;
    wrapper.size = terms_.back().size + 1;
    terms_.push_back(wrapper);
    term_nodes_.push_back(term_nodes_.back());
}

constexpr bool is_like(term const& call) {
    return call.kind == term_kind::call && (call.text.starts_with("~~") || call.text.starts_with("!~~"));
}

/// `sql_text` prints all whole numbers alike, and puts no parentheses around a negative number or a LIKE. Where that
/// would change the meaning, the value gets a cast to its own type, or a `coalesce` in the place of parentheses.
constexpr void reader::write_subtree(node root, node parent) {
    std::size_t const first = terms_.size();
    term value = nodes_[root].value;
    for (int i = 0; i < value.arity; ++i) write_subtree(child(root, i), root);
    value.size = static_cast<std::int32_t>(terms_.size() - first + 1);
    if (value.kind == term_kind::column || names_table(value)) {
        if (nodes_[root].source != none) value.text = sources_[nodes_[root].source].alias;
    } else if (value.kind == term_kind::parameter) {
        value.type.id = argument_type(value.text);
    }
    terms_.push_back(value);
    term_nodes_.push_back(root);

    term const& above = nodes_[parent].value;
    bool const is_operand = above.kind == term_kind::call && above.flag;
    if (is_operand && is_like(value)) wrap_last_term({.kind = term_kind::coalesce});
    type_id const type = value.type.id;
    if (value.kind != term_kind::literal || !is_number(type)) return;
    if (type != type_id::float8 && type != type_id::int4 && number_of(value).scale() == 0 &&
        whole_number_term(number_of(value)).type.id != type) {
        if (type == type_id::int2 && !fits_integer(-number_of(value).coefficient(), type))
            wrap_last_term({.kind = term_kind::coalesce});
        wrap_last_term({.kind = term_kind::cast, .type = value.type});
    }
    bool const is_negative = (type == type_id::numeric ? value.high : value.low) >> 63 != 0;
    if (is_negative && (above.kind == term_kind::cast || (is_operand && above.arity == 1)))
        wrap_last_term({.kind = term_kind::coalesce});
}

}  // namespace phantomdb::query::checked
