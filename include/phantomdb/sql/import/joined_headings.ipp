#pragma once

#include <phantomdb/sql/import/column_names.hpp>
#include <phantomdb/sql/import/joined_headings.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// It lives for one call.
class heading_joiner {
public:
    explicit heading_joiner(bool is_new_table) : is_new_table_(is_new_table) {}

    std::vector<named_columns> join(std::vector<std::vector<std::string>> const& files) && {
        std::vector<std::vector<heading*>> headings;
        headings.reserve(files.size());
        for (std::size_t file = 0; file < files.size(); ++file) headings.push_back(add_file(files[file], file));
        std::vector<named_columns> result;
        result.reserve(files.size());
        for (std::vector<heading*> const& own : headings) result.push_back(name_columns(own));
        return result;
    }

private:
    /// A heading is compared in these forms, the surest first.
    enum form : std::size_t { lower_case, name_and_signs, name_only, letters_only, form_count };

    struct heading {
        std::string text, signs;
        std::array<std::string, form_count> forms;  ///< An empty form matches nothing.
        std::vector<std::size_t> files;
        std::optional<std::size_t> column;
    };
    struct joined_column {
        std::string name, first_heading, signs;
        std::set<std::size_t> files;
    };

    /// `repeat` counts the earlier columns of the file with the same heading.
    heading describe(std::string const& text, std::size_t repeat) const {
        heading result{text, signs_in(text), {}, {}, {}};
        if (text.empty()) return result;
        std::string const suffix = repeat == 0 ? "" : '\0' + std::to_string(repeat);
        result.forms[lower_case] = folded(without_blanks(text)) + suffix;
        std::string name = plain_name(text);
        if (name.empty() || is_cut_in_name(text)) return result;
        result.forms[name_and_signs] = name + result.signs + suffix;
        result.forms[name_only] = name + suffix;
        std::erase(name, '_');
        // A table that exists may have both `firstname` and `first_name`, so `match_columns` decides there.
        if (is_new_table_ && !name.empty()) result.forms[letters_only] = name + suffix;
        return result;
    }

    std::vector<heading*> add_file(std::vector<std::string> const& texts, std::size_t file) {
        std::vector<heading*> own;
        std::map<std::string_view, std::size_t> repeats;
        for (std::string const& text : texts) {
            // Only its position identifies a column without a heading.
            std::size_t const number = text.empty() ? own.size() : repeats[text]++;
            auto const [entry, is_new] = headings_.try_emplace({text, number});
            if (is_new) entry->second = describe(text, number);
            entry->second.files.push_back(file);
            own.push_back(&entry->second);
        }
        return own;
    }

    void attach(heading& one, std::size_t index) {
        joined_column& column = columns_[index];
        one.column = index;
        column.files.insert(one.files.begin(), one.files.end());
        if (column.signs.empty()) column.signs = one.signs;
        for (std::size_t level = 0; level < form_count; ++level) {
            if (!one.forms.at(level).empty()) columns_by_form_.at(level)[one.forms.at(level)].insert(index);
        }
    }

    std::optional<std::size_t> find_only_candidate(heading const& one, std::size_t level) const {
        auto const similar = columns_by_form_.at(level).find(one.forms.at(level));
        if (similar == columns_by_form_.at(level).end()) return {};
        std::optional<std::size_t> found;
        for (std::size_t const index : similar->second) {
            std::string const& signs = columns_[index].signs;
            if (!signs.empty() && !one.signs.empty() && signs != one.signs) continue;
            if (found) return {};
            found = index;
        }
        auto const has_column = [&](std::size_t file) { return columns_[*found].files.contains(file); };
        return found && std::ranges::none_of(one.files, has_column) ? found : std::nullopt;
    }

    void attach_similar(std::vector<heading*> const& own, std::size_t level) {
        std::map<std::size_t, std::vector<heading*>> claims;
        for (heading* const one : own) {
            if (one->column) continue;
            if (auto const index = find_only_candidate(*one, level)) claims[*index].push_back(one);
        }
        for (auto const& [index, claimants] : claims) {
            if (claimants.size() == 1) attach(*claimants[0], index);
        }
    }

    void add_column(heading& one, std::string const& stem) {
        std::string name = stem;
        for (int& number = last_numbers_.try_emplace(stem, 1).first->second; !names_.insert(name).second;)
            name = stem + "_" + std::to_string(++number);
        columns_.push_back({name, one.text, {}, {}});
        attach(one, columns_.size() - 1);
        // An export of the table has this name as its heading.
        columns_by_form_[name_only][name].insert(columns_.size() - 1);
    }

    named_columns name_columns(std::vector<heading*> const& own) {
        named_columns result;
        bool const has_header = std::ranges::any_of(own, [](heading const* one) { return !one->text.empty(); });
        for (std::size_t level = 0; level < form_count; ++level) attach_similar(own, level);
        note_list explanations;
        for (heading* const one : own) {
            std::string const position = std::to_string(result.columns.size() + 1);
            std::string stem = plain_name(one->text);
            if (stem.empty()) stem = "column" + position;
            if (!has_header) {
                result.columns.push_back({stem, {}, {}});
                continue;
            }
            bool const is_new = !one->column;
            if (is_new) add_column(*one, stem);
            joined_column const& column = columns_[one->column.value_or(0)];
            result.columns.push_back({column.name, one->text, {}});
            if (is_new && is_new_table_) explain_name(result.columns.back(), explanations);
            if (is_new_table_ && folded(column.first_heading) != folded(one->text)) {
                explanations.push_back("the heading " + cited(one->text) + " joins the column " + cited(column.name) +
                                       " of an earlier file");
            } else if (column.name != stem) {
                result.notes.push_back("the name " + cited(stem) + " is taken, so column " + position + " is called " +
                                       cited(column.name));
            }
        }
        result.notes.insert(result.notes.end(), explanations.begin(), explanations.end());
        return result;
    }

    bool is_new_table_;
    std::map<std::pair<std::string, std::size_t>, heading> headings_;
    std::vector<joined_column> columns_;
    std::array<std::map<std::string, std::set<std::size_t>>, form_count> columns_by_form_;
    std::set<std::string> names_{"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
    std::map<std::string, int> last_numbers_;
};

}  // namespace

std::vector<named_columns> join_headings(std::vector<std::vector<std::string>> const& files, bool is_new_table) {
    return heading_joiner(is_new_table).join(files);
}

}  // namespace phantomdb::sql::importing
