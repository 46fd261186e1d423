/// @file Defines `json_columns`, which maps the keys of JSON rows to the fields of a table.
#pragma once

#include <phantomdb/sql/import/json_scanner.hpp>

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

/// A tree of the keys that occur. It goes below the top level only for the objects that `flatten` names.
///
///   1. `learn` each row.
///   2. `number_fields` returns the headings.
///   3. `read` each row. Several threads may do that at once.
///
/// An object has a field for each key, an array one for each position, and any other row the field `value`.
class json_columns {
public:
    /// `flatten` has keys of the top level, or `*` for all. If `has_row_keys`, field 0 is left for the caller.
    json_columns(std::vector<std::string> flatten, bool has_row_keys);

    /// Names the positions of arrays, which are `column1` and so on otherwise. Call it before `learn`.
    void name_positions(std::vector<std::string> const& names);
    /// Reads the row at the scanner. Returns false if the rows need more columns than a table can have.
    bool learn(json_scanner& scanner);
    std::vector<std::string> number_fields();
    /// Reads the row at the scanner into `row.fields`. Throws `bad_copy_file_format` if a key occurs twice.
    void read(json_scanner& scanner, file_row& row) const;

    bool has_key(std::string_view key) const { return nodes_[0].children_by_key.contains(key); }
    /// Returns the first key whose value is an object that stays one field.
    std::optional<std::string> const& first_object_key() const { return first_object_key_; }

private:
    static constexpr std::size_t absent = -1;

    struct node {
        std::string key;
        std::vector<std::size_t> children = {};  ///< They are in the order of their appearance.
        std::map<std::string, std::size_t, std::less<>> children_by_key = {};
        std::size_t position = 0;  ///< Its index among its siblings.
        std::size_t field = absent;
        bool is_flattened = false;
        bool has_value = false;  ///< Some row has a value for it that is neither null nor flattened.
    };

    /// Rows mostly have their keys in the same order, so the child at `position` is tried first.
    std::size_t find_child(std::size_t parent, std::string_view key, std::size_t position) const;
    std::size_t find_or_add_child(std::size_t parent, std::string_view key, std::size_t position);
    void learn_object(json_scanner& scanner, std::size_t parent);
    void learn_value(json_scanner& scanner, std::size_t index);
    void number_children(std::size_t parent, std::string const& prefix, std::vector<std::string>& headings);
    void read_object(json_scanner& scanner, std::size_t parent, file_row& row) const;
    void read_value(json_scanner& scanner, std::size_t index, file_row& row) const;

    std::vector<std::string> flatten_;
    bool has_row_keys_;
    std::vector<node> nodes_;             ///< The first is the row itself.
    std::vector<std::size_t> positions_;  ///< The node of each position of an array.
    std::size_t leaves_ = 0, fields_ = 0;
    std::optional<std::string> first_object_key_;
    arena keys_;
};

}  // namespace phantomdb::sql::importing
