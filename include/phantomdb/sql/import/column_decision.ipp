// Chooses the reading and the type of a column from its profile, and writes the notes.
#pragma once

#include <phantomdb/sql/import/column_profile.hpp>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// Whether a column of a type that exists keeps less than the values have.
bool loses_part(std::string const& type, plain_value const& widest) {
    if (type == "date") return widest.type != form_type::date;
    if (type.starts_with("numeric("))
        return widest.fraction_digits > std::strtoul(type.c_str() + type.find(',') + 1, nullptr, 10);
    if ((type.starts_with("time(") || type.starts_with("timestamp(")) &&
        widest.fraction_digits > std::strtoul(type.c_str() + type.find('(') + 1, nullptr, 10))
        return true;
    return type.ends_with("without time zone") && widest.type == form_type::timestamptz;
}

/// Returns whether the text is only digits, with a zero or a plus sign before them.
bool is_code(std::string_view text) {
    return (take_prefix(text, "0") || take_prefix(text, "+")) && !take_digits(text).empty() && text.empty();
}

}  // namespace

bool column_profile::doubts_numbers() const {
    if (!type_.empty() || expects_numbers_ || suggests_amounts(name_)) return false;
    return (accounting_.count > 0 && !evidence_.shows_amounts()) || evidence_.shows_grouped_codes();
}

std::vector<column_profile::candidate const*> column_profile::fitting() const {
    std::vector<candidate const*> list;
    for (candidate const& one : candidates_) {
        bool const is_doubtful = one.reading == value_reading::truth ? !evidence_.shows_truth_values(name_)
                                                                     : reads_numbers(one.reading) && doubts_numbers();
        if (one.misfits.count == 0 && (!type_.empty() || (one.fits > 0 && !is_doubtful))) list.push_back(&one);
    }
    return list;
}

std::string_view column_profile::unit() const {
    auto const list = fitting();
    return list.empty() || !list[0]->widest ? std::string_view() : list[0]->widest->unit;
}

std::string column_profile::contents() const {
    if (type_.empty() && has_nested_) return "nested JSON";
    auto const list = fitting();
    if (list.empty() || !list[0]->widest) return "text";
    if (list[0]->reading >= value_reading::day_first)
        return list[0]->widest->type == form_type::time ? "times of day" : "dates";
    if (type_.empty() && strings_.count > 0 && !expects_numbers_) return "text";
    if (list[0]->reading == value_reading::truth) return "truth values";
    return unit().empty() ? "numbers" : "numbers in " + std::string(unit());
}

void column_profile::keep_as(std::string type_name) {
    type_ = std::move(type_name);
    candidates_.clear();
    live_ = 0;
}

void column_profile::keep_as_bytes() {
    keep_as("bytea");
    choice_.reset();
    keeps_all_texts_ = false;
    is_bytes_ = true;
}

void column_profile::decide_without_values(std::string const& type_name, bool keeps_marks, note_list& notes) {
    if (keeps_marks) keep_as(type_name);
    type_ = type_name;
    decide({}, ',', notes);
}

std::optional<value_reading> column_profile::proven() const {
    auto const list = fitting();
    return list.size() == 1 ? std::optional(list[0]->reading) : std::nullopt;
}

column_profile::candidate const& column_profile::choose(std::vector<candidate const*> const& rivals,
                                                        std::set<value_reading> const& proven_in_file, char separator,
                                                        note_list& notes) const {
    if (rivals.size() == 1 || ambiguous_.count == 0) return *rivals[0];
    auto const is_proven = [&](candidate const* one) { return proven_in_file.contains(one->reading); };
    bool const is_number = reads_numbers(rivals[0]->reading),
               has_points = ambiguous_.text.substr(0, 3).find('.') != std::string::npos;
    auto const proofs = std::count_if(rivals.begin(), rivals.end(), is_proven);
    if (proofs == 1) return **std::find_if(rivals.begin(), rivals.end(), is_proven);
    if (!is_number && has_points && proofs == 0) return *rivals[0];  // those who write points put the day first
    if (is_number && rivals[0]->rewritten.count == 0 && separator != ';' && proofs == 0) {
        if (separator != ',')
            notes.push_back(subject() + ": " + ambiguous_.words() +
                            " is read with a decimal point; if it counts thousands, add decimal=comma");
        return *rivals[0];
    }
    // Spreadsheets in English quote "6,718". Those that write decimal commas separate their fields with semicolons.
    if (is_number && separator == ',' && proofs == 0 && values_ >= 3 && rivals[0]->widest->type == form_type::bigint) {
        notes.push_back(subject() + ": the comma of " + ambiguous_.words() +
                        " is taken to count thousands; if it is a decimal comma, add decimal=comma");
        return *rivals[0];
    }
    constexpr char const* options[] = {"", "decimal=point", "decimal=comma", "dates=dmy", "dates=mdy", "dates=ymd"};
    std::string hint = "Add ";
    for (candidate const* one : rivals) {
        if (auto const value = read(one->reading, ambiguous_.text))
            hint += options[static_cast<int>(one->reading)] + (" for " + value->text + ", ");
    }
    refuse_file(subject() + ": " + ambiguous_.words() + " can be read in more than one way",
                hint + "or text=" + name_ + " to keep it as it is.");
}

void column_profile::explain_misfits(note_list& notes) const {
    if (look_alikes_.count > 0)
        notes.push_back(subject() + ": " + look_alikes_.words() +
                        " keeps a separate accent or a special space, so typed text may not equal it");
    if (missing_.text == "NULL" || missing_.text == "\\N")
        notes.push_back(subject() + ": " + missing_.words() + " stays text; null=" + missing_.text + " makes it NULL");
    bool const skips_truth = type_.empty() && !evidence_.shows_truth_values(name_) && !candidates_.empty() &&
                             candidates_[0].reading == value_reading::truth;
    auto const best = std::max_element(candidates_.begin() + (skips_truth ? 1 : 0), candidates_.end(),
                                       [](candidate const& a, candidate const& b) { return a.fits < b.fits; });
    if (best == candidates_.end()) return;
    if (best->misfits.count == 0) {
        if (best->fits == 0 || !reads_numbers(best->reading)) return;
        notes.push_back(subject() + " stays text: " +
                        (evidence_.shows_grouped_codes()
                             ? "all values are grouped like " + grouped_.words() + ", as telephone numbers are"
                             : accounting_.words() + " may be a grade or a footnote") +
                        "; numbers=" + name_ + " reads them as numbers");
        return;
    }
    std::string const what = best->reading == value_reading::truth ? "truth value"
                             : reads_numbers(best->reading)        ? "number"
                                                                   : "date or time";
    std::string const cause = best->misfits.words() + " is no " + what + (best->fits > 0 ? " like the others" : "");
    if (!type_.empty())
        refuse_file(subject() + " has the type " + type_ + ", but " + cause,
                    "Correct the value, or add null=TEXT if it stands for NULL.");
    if (best->fits * 2 < values_) return;
    if (reads_numbers(best->reading) && is_code(best->misfits.text))
        notes.push_back(subject() + " stays text, so that " + best->misfits.words() + " keeps its leading " +
                        (best->misfits.text[0] == '+' ? "plus sign" : "zero"));
    else notes.push_back(subject() + " stays text: " + cause);
}

void column_profile::explain_reading(candidate const& choice, note_list& notes) const {
    auto const note = [&](std::string const& text) { notes.push_back(subject() + ": " + text); };
    if (missing_.count > 0)
        note(missing_.words() + " is read as NULL" +
             (missing_.count > 1 ? ", and " + std::to_string(missing_.count - 1) + " more like it" : ""));
    if (codes_.count > 0)
        note(codes_.words() + " loses its leading " + (codes_.text[0] == '+' ? "plus sign" : "zero") + " in the type " +
             type_);
    if (!choice.widest) return;
    plain_value const& widest = *choice.widest;
    if (choice.rewritten.count > 0)
        note(choice.rewritten.words() + " is read as " + read(choice.reading, choice.rewritten.text)->text +
             ", and the others likewise");
    if (widest.has_short_year && !century_is_given_)
        note("years of two digits are read as 1970 to 2069; century=1900 reads them as 1900 to 1999");
    if (widest.type == form_type::double_precision && type_.empty())
        note((non_finite_.count > 0 ? non_finite_.words() + " needs" : "its exponents need") +
             " double precision, which keeps 15 to 17 digits");
    if (widest.type >= form_type::date && widest.fraction_digits > 6) note("times are rounded to microseconds");
    if (loses_part(type_, widest))
        note("the values have digits, times or zones that the type " + type_ + " does not keep");
    if (type_.empty() && !has_other_than_day_numbers_ && suggests_dates(name_))
        note(day_numbers_.words() + " stays a number; if it is a spreadsheet's date, it counts days from 1899-12-30");
}

void column_profile::decide_reading(std::set<value_reading> const& proven_in_file, char separator, note_list& notes) {
    auto const rivals = fitting();
    if (rivals.empty()) {
        explain_misfits(notes);
    } else if (type_.empty() && strings_.count > 0 && !expects_numbers_ &&
               rivals[0]->reading < value_reading::day_first) {
        notes.push_back(subject() + " stays text: " + strings_.words() + " is a string in the file" +
                        (reads_numbers(rivals[0]->reading) ? "; numbers=" + name_ + " reads it as a number" : ""));
    } else {
        constexpr char const* types[] = {"boolean", "bigint",    "numeric",     "double precision",
                                         "date",    "timestamp", "timestamptz", "time"};
        candidate const& choice = choose(rivals, proven_in_file, separator, notes);
        explain_reading(choice, notes);
        choice_ = static_cast<std::size_t>(&choice - candidates_.data());
        if (type_.empty()) type_ = types[static_cast<int>(choice.widest->type)];
    }
}

std::string column_profile::decide(std::set<value_reading> const& proven_in_file, char separator, note_list& notes) {
    if (type_.empty() && has_nested_) type_ = "jsonb";
    else decide_reading(proven_in_file, separator, notes);
    if (type_.empty()) type_ = "text";
    if (is_json_type() && non_finite_.count > 0)
        notes.push_back(subject() + ": NaN and Infinity become strings, because " + type_ +
                        " has no such numbers, first in " + line_name(non_finite_.line));
    keeps_all_texts_ = !null_ && (choice_ ? !candidates_[*choice_].changes_text && missing_.count == 0 && !has_blank_
                                          : !is_json_type());
    return type_;
}

}  // namespace phantomdb::sql::importing
