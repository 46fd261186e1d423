/// @file Defines `column_group`: the columns of several files that go into one column of a table.
#pragma once

#include <phantomdb/sql/import/column_profile.hpp>
#include <phantomdb/sql/import/type_conversion.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

/// Each file keeps its own way of writing numbers and dates, but all need one type.
///
///   1. `add` the profile of each file, after it has seen all values, and then the column of the typed files.
///   2. `reconcile` makes the column text if the files have different kinds of values.
///   3. Call `decide` on the profiles that have values.
///   4. `settle` returns the widest of their types, and gives it to the profiles without values.
///
/// The group refers to its profiles, names, note lists and typed column, which must outlive it.
class column_group {
public:
    void add(column_profile& profile, std::string_view file_name, bool is_json, note_list& notes);
    /// `settle` gives the column its result.
    void add(typed_column& column);
    /// Throws `bad_copy_file_format` if the table exists and the files have numbers in different units.
    void reconcile(bool is_new_table);
    std::string settle();

private:
    struct member {
        column_profile* profile;
        std::string_view file_name;
        bool is_json;
        note_list* notes;
    };

    bool has_typed_values() const { return typed_ != nullptr && typed_->has_values; }
    std::string widest_text_type() const;
    std::string join_typed_column(std::string const& text_type);

    std::vector<member> members_;
    typed_column* typed_ = nullptr;
};

}  // namespace phantomdb::sql::importing
