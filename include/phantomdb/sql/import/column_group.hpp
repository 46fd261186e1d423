/// @file Defines `column_group`: the columns of several files that go into one column of a table.
#pragma once

#include <phantomdb/sql/import/column_profile.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

/// Each file keeps its own way of writing numbers and dates, but all need one type.
///
///   1. `add` the profile of each file, after it has seen all values.
///   2. `reconcile` makes the column text if the files have different kinds of values.
///   3. Call `decide` on the profiles that have values.
///   4. `settle` returns the widest of their types, and gives it to the profiles without values.
///
/// The group refers to its profiles, names and note lists, which must outlive it.
class column_group {
public:
    void add(column_profile& profile, std::string_view file_name, bool is_json, note_list& notes);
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

    std::vector<member> members_;
};

}  // namespace phantomdb::sql::importing
