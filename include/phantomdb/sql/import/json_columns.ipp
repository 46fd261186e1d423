#pragma once

#include <phantomdb/sql/import/json_columns.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::importing {

json_columns::json_columns(std::vector<std::string> flatten, bool has_row_keys)
    : flatten_(std::move(flatten)), has_row_keys_(has_row_keys), nodes_(1) {}

inline std::size_t json_columns::find_child(std::size_t parent, std::string_view key, std::size_t position) const {
    node const& object = nodes_[parent];
    if (position < object.children.size() && nodes_[object.children[position]].key == key)
        return object.children[position];
    auto const entry = object.children_by_key.find(key);
    return entry == object.children_by_key.end() ? absent : entry->second;
}

std::size_t json_columns::find_or_add_child(std::size_t parent, std::string_view key, std::size_t position) {
    if (std::size_t const known = find_child(parent, key, position); known != absent) return known;
    std::size_t const index = nodes_.size();
    node& child = nodes_.emplace_back(node{std::string(key)});
    node& object = nodes_[parent];
    child.position = object.children.size();
    child.is_flattened = parent != 0 || std::ranges::any_of(flatten_, [&](std::string const& name) {
                             return name == "*" || name == key;
                         });
    if (parent == 0 || !object.children.empty()) ++leaves_;
    object.children.push_back(index);
    object.children_by_key.emplace(key, index);
    return index;
}

void json_columns::name_positions(std::vector<std::string> const& names) {
    for (std::string const& name : names) {
        // A name may occur twice, and still needs its own field.
        if (auto const entry = nodes_[0].children_by_key.find(name); entry != nodes_[0].children_by_key.end())
            nodes_[0].children_by_key.erase(entry);
        positions_.push_back(find_or_add_child(0, name, absent));
    }
}

bool json_columns::learn(json_scanner& scanner) {
    char const first = scanner.peek();
    if (first == '{') {
        learn_object(scanner, 0);
    } else if (first == '[') {
        std::size_t position = 0;
        for (bool has_item = scanner.enter(); has_item; has_item = scanner.next_item(']'), ++position) {
            if (position == positions_.size())
                positions_.push_back(find_or_add_child(0, "column" + std::to_string(position + 1), absent));
            learn_value(scanner, positions_[position]);
            if (leaves_ > most_file_columns) break;
        }
    } else {
        learn_value(scanner, find_or_add_child(0, "value", 0));
    }
    return leaves_ <= most_file_columns;
}

void json_columns::learn_object(json_scanner& scanner, std::size_t parent) {
    std::size_t position = 0;
    for (bool has_item = scanner.enter(); has_item; has_item = scanner.next_item('}')) {
        keys_.reset();
        std::size_t const child = find_or_add_child(parent, scanner.read_key(keys_), position);
        position = nodes_[child].position + 1;
        learn_value(scanner, child);
        if (leaves_ > most_file_columns) return;
    }
}

void json_columns::learn_value(json_scanner& scanner, std::size_t index) {
    char const first = scanner.peek();
    if (first == '{' && nodes_[index].is_flattened) return learn_object(scanner, index);
    if (first == '{' && !first_object_key_ && json_scanner(scanner).enter()) first_object_key_ = nodes_[index].key;
    if (first != 'n') nodes_[index].has_value = true;
    scanner.skip_value();
}

std::vector<std::string> json_columns::number_fields() {
    std::vector<std::string> headings;
    if (has_row_keys_) headings.emplace_back("key");
    number_children(0, "", headings);
    fields_ = headings.size();
    return headings;
}

void json_columns::number_children(std::size_t parent, std::string const& prefix, std::vector<std::string>& headings) {
    constexpr std::size_t most_prefix_characters = 200;  // A column's name is much shorter.
    for (std::size_t const index : nodes_[parent].children) {
        node& child = nodes_[index];
        std::string const heading = prefix + child.key;
        if (child.has_value || child.children.empty()) {
            child.field = headings.size();
            headings.push_back(heading);
        }
        number_children(index, heading.substr(0, character_offset(heading, most_prefix_characters)) + ".", headings);
    }
}

void json_columns::read(json_scanner& scanner, file_row& row) const {
    row.fields.assign(fields_, {});
    char const first = scanner.peek();
    if (first == '{') return read_object(scanner, 0, row);
    if (first != '[') return read_value(scanner, find_child(0, "value", 0), row);
    std::size_t position = 0;
    for (bool has_item = scanner.enter(); has_item; has_item = scanner.next_item(']'), ++position)
        read_value(scanner, position < positions_.size() ? positions_[position] : absent, row);
}

void json_columns::read_object(json_scanner& scanner, std::size_t parent, file_row& row) const {
    std::size_t position = 0;
    for (bool has_item = scanner.enter(); has_item; has_item = scanner.next_item('}')) {
        std::size_t const child = find_child(parent, scanner.read_key(row.texts), position);
        read_value(scanner, child, row);
        position = nodes_[child].position + 1;
    }
}

void json_columns::read_value(json_scanner& scanner, std::size_t index, file_row& row) const {
    if (index == absent) refuse_file("the file has changed while it was read", "");
    node const& member = nodes_[index];
    if (!member.children.empty() && scanner.peek() == '{') return read_object(scanner, index, row);
    if (member.field == absent) return scanner.skip_value();  // The value is a null in the place of an object.
    file_field& field = row.fields[member.field];
    if (!field.json.empty())
        refuse_file("the object in " + line_name(row.line) + " has the key " + cited(member.key) + " twice",
                    "Remove one.");
    field = scanner.read_value(row.texts);
}

}  // namespace phantomdb::sql::importing
