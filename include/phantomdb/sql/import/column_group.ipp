#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/import/column_group.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// These are the types that a text file can have. Within numbers and within dates, a later type holds the earlier ones.
constexpr std::pair<std::string_view, type_id> detected_types[] = {
    {"bigint", type_id::int8},     {"numeric", type_id::numeric},     {"double precision", type_id::float8},
    {"date", type_id::date},       {"timestamp", type_id::timestamp}, {"timestamptz", type_id::timestamptz},
    {"boolean", type_id::boolean}, {"time", type_id::time},           {"jsonb", type_id::jsonb},
    {"text", type_id::text}};

/// Returns the entry of `text` for any other name.
auto const* find_detected_type(std::string_view name) {
    return std::find_if(std::begin(detected_types), std::end(detected_types) - 1,
                        [&](auto const& entry) { return entry.first == name; });
}

bool holds_json(sql_type type) { return type.id == type_id::json || type.id == type_id::jsonb; }

/// Uses the words of `column_profile::contents`.
std::string contents_of_type(sql_type type) {
    if (is_number(type.id)) return "numbers";
    if (type.id == type_id::date || type.id == type_id::timestamp || type.id == type_id::timestamptz) return "dates";
    if (type.id == type_id::time) return "times of day";
    if (type.id == type_id::boolean) return "truth values";
    return holds_json(type) ? "nested JSON" : "text";
}

}  // namespace

void column_group::add(column_profile& profile, std::string_view file_name, bool is_json, note_list& notes) {
    members_.push_back({&profile, file_name, is_json, &notes});
}

void column_group::add(typed_column& column) { typed_ = &column; }

void column_group::reconcile(bool is_new_table) {
    column_evidence evidence;
    if (has_typed_values() && typed_->type.id == type_id::boolean) evidence.add("true", {"true"});
    for (member const& file : members_) evidence.merge(file.profile->evidence());
    std::vector<member> voters;
    for (member const& file : members_) {
        file.profile->learn(evidence);
        if (is_new_table ? file.profile->has_values() : !file.profile->unit().empty()) voters.push_back(file);
    }
    if (voters.empty()) return;
    std::string const contents = has_typed_values() ? contents_of_type(typed_->type) : voters[0].profile->contents();
    auto const other =
        std::ranges::find_if(voters, [&](member const& file) { return file.profile->contents() != contents; });
    if (other == voters.end()) return;
    std::string const conflict = (has_typed_values() ? typed_->file_name : std::string(voters[0].file_name)) + " has " +
                                 contents + ", but " + std::string(other->file_name) + " has " +
                                 other->profile->contents();
    if (!is_new_table)
        refuse_file(other->profile->subject() + ": " + conflict, "Load the files one at a time to accept that.");
    bool const is_jsonb =
        std::ranges::all_of(voters, &member::is_json) &&
        (has_typed_values() ? holds_json(typed_->type) : std::ranges::any_of(voters, [](member const& file) {
            return file.profile->has_nested();
        }));
    if (!is_jsonb) other->notes->push_back(other->profile->subject() + " stays text: " + conflict);
    for (member const& file : members_) {
        if (file.profile->has_values()) file.profile->keep_as(is_jsonb ? "jsonb" : "text");
    }
}

/// Returns an empty string if no text file has values or a given type.
std::string column_group::widest_text_type() const {
    std::string type;
    for (member const& file : members_) {
        std::string const& own = file.profile->type();
        if (type.empty() || (!own.empty() && find_detected_type(own) > find_detected_type(type))) type = own;
    }
    return type;
}

std::string column_group::join_typed_column(std::string const& text_type) {
    if (text_type.empty()) return format_type(typed_->type);
    sql_type const own{find_detected_type(text_type)->second};
    typed_->type = typed_->has_values ? common_file_type(typed_->type, own) : own;
    return typed_->type == own ? text_type : format_type(typed_->type);
}

std::string column_group::settle() {
    std::string type = widest_text_type();
    if (typed_ != nullptr) type = join_typed_column(type);
    if (type.empty()) type = "text";
    sql_type const result = typed_ != nullptr ? typed_->type : sql_type{find_detected_type(type)->second};
    for (member const& file : members_) {
        column_profile& profile = *file.profile;
        if (result.id == type_id::bytea) {
            profile.keep_as_bytes();
        } else if (!profile.has_values()) {
            profile.decide_without_values(type, type == "text" || (file.is_json && holds_json(result)), *file.notes);
        } else if (needs_time_zone({find_detected_type(profile.type())->second}, result)) {
            file.notes->push_back(profile.subject() + " has local times, and other files have offsets from UTC; " +
                                  assumed_time_zone);
        }
    }
    return type;
}

}  // namespace phantomdb::sql::importing
