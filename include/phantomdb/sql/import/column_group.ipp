#pragma once

#include <phantomdb/sql/import/column_group.hpp>

#include <algorithm>

namespace phantomdb::sql::importing {

void column_group::add(column_profile& profile, std::string_view file_name, bool is_json, note_list& notes) {
    for (member const& earlier : members_) {
        profile.learn_from(*earlier.profile);
        earlier.profile->learn_from(profile);
    }
    members_.push_back({&profile, file_name, is_json, &notes});
}

void column_group::reconcile(bool is_new_table) {
    std::vector<member> voters;
    for (member const& file : members_) {
        if (is_new_table ? file.profile->has_values() : !file.profile->unit().empty()) voters.push_back(file);
    }
    auto const other = std::ranges::find_if(
        voters, [&](member const& file) { return file.profile->contents() != voters[0].profile->contents(); });
    if (other == voters.end()) return;
    std::string const conflict = std::string(voters[0].file_name) + " has " + voters[0].profile->contents() + ", but " +
                                 std::string(other->file_name) + " has " + other->profile->contents();
    if (!is_new_table)
        refuse_file(other->profile->subject() + ": " + conflict, "Load the files one at a time to accept that.");
    bool const is_jsonb = std::ranges::all_of(voters, &member::is_json) &&
                          std::ranges::any_of(voters, [](member const& file) { return file.profile->has_nested(); });
    if (!is_jsonb) other->notes->push_back(other->profile->subject() + " stays text: " + conflict);
    for (member const& file : members_) file.profile->keep_as(is_jsonb ? "jsonb" : "text");
}

std::string column_group::settle() {
    // After `reconcile`, types differ only within numbers or within dates. There, a later type holds the earlier ones.
    constexpr std::string_view widths[] = {"bigint", "numeric", "double precision", "date", "timestamp", "timestamptz"};
    std::string type;
    for (member const& file : members_) {
        std::string const& own = file.profile->type();
        if (type.empty() || (!own.empty() && std::ranges::find(widths, own) > std::ranges::find(widths, type)))
            type = own;
    }
    if (type.empty()) type = "text";
    for (member const& file : members_) {
        if (!file.profile->has_values()) file.profile->decide_without_values(type, *file.notes);
        else if (type == "timestamptz" && file.profile->type() != type)
            file.notes->push_back(
                file.profile->subject() +
                ": other files have offsets from UTC, so these values are read in the session's time zone");
    }
    return type;
}

}  // namespace phantomdb::sql::importing
