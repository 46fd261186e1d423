#pragma once

#include <phantomdb/sql/import/column_profile.hpp>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

bool is_integer_type(std::string const& type) { return type == "smallint" || type == "integer" || type == "bigint"; }
bool is_json_literal_in(file_field const& field) { return !field.json.empty() && field.json[0] != '"'; }

/// JSON's numbers have a decimal point whatever is said, and `1e5` is no name of an article there.
std::optional<plain_value> read_json_number(std::string text) {
    std::size_t const exponent = text.find_first_of("eE");
    if (exponent != text.npos && is_ascii_digit(text[exponent + 1])) text.insert(exponent + 1, 1, '+');
    return read_number(text, '.');
}

std::optional<plain_value> read_as(value_reading reading, std::string_view text, bool is_json_literal = false) {
    if (is_json_literal && reads_numbers(reading)) return read_json_number(std::string(text));
    switch (reading) {
        case value_reading::truth: return read_truth(text);
        case value_reading::decimal_point: return read_number(text, '.');
        case value_reading::decimal_comma: return read_number(text, ',');
        case value_reading::day_first: return read_moment(text, import_date_order::day_first);
        case value_reading::month_first: return read_moment(text, import_date_order::month_first);
        case value_reading::year_first: return read_moment(text, import_date_order::year_first);
    }
    return {};
}

/// Whether a value that no reading takes can be left to the type of its column, which reads it in one way or refuses it: `007`,
/// `infinity`, `20240131`.
bool is_safe_for_sql(value_reading reading, std::string_view text) {
    if (reading == value_reading::truth || std::none_of(text.begin(), text.end(), is_ascii_digit)) return true;
    if (reads_numbers(reading))
        return reading == value_reading::decimal_point ? text.find(',') == text.npos
                                                       : text.find_first_of(".,") == text.npos;
    std::size_t const digits = take_digits(text).size();
    return digits == 8 || (digits == 4 && text.starts_with('-'));
}

/// Whether digits begin as codes and telephone numbers do: `01234`, `+4930123456`. A numeric type drops that beginning.
bool begins_like_code(std::string_view text) {
    if (text.starts_with('-')) text.remove_prefix(1);
    return text.size() > 1 && (text[0] == '0' || text[0] == '+') && is_ascii_digit(text[1]);
}

/// Spreadsheets count days from 1899-12-30: these are the years 1954 to 2064.
bool may_be_day_number(std::string_view text) { return text >= "2" && text < "6" && take_digits(text).size() == 5; }

/// Combining accents (U+0300 and on), as macOS writes them, and spaces from web pages.
bool has_look_alikes(std::string_view text) {
    return text.find('\xcc') != text.npos || text.find("\u00a0") != text.npos || text.find("\u200b") != text.npos;
}

bool suggests_dates(std::string const& name) {
    for (char const* word : {"date", "datum", "day", "time", "born", "birth", "created", "updated"}) {
        if (name.find(word) != name.npos) return true;
    }
    return name.ends_with("_at") || name.ends_with("_on");
}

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

}  // namespace

void column_profile::sighting::add(std::string_view value, std::size_t in_line) {
    if (count++ > 0) return;
    text = value;
    line = in_line;
}

bool column_profile::candidate::take(plain_value const& value) {
    if (!widest) widest = value;
    form_type const wider = std::max(widest->type, value.type);
    if (widest->unit != value.unit || (widest->type != value.type && wider >= form_type::timestamptz)) return false;
    widest->type = wider;
    widest->fraction_digits = std::max(widest->fraction_digits, value.fraction_digits);
    widest->has_short_year = widest->has_short_year || value.has_short_year;
    ++fits;
    return true;
}

column_profile::column_profile(std::string name, std::string type, import_options const& options)
    : name_(std::move(name)), type_(std::move(type)), null_(options.null), order_is_given_(options.dates.has_value()) {
    if (type_.ends_with(']')) return;
    auto const consider = [&](value_reading reading) { candidates_.emplace_back().reading = reading; };
    if (type_.empty() || type_ == "boolean") consider(value_reading::truth);
    if (type_.empty() || is_integer_type(type_) || type_.starts_with("numeric") || type_ == "real" ||
        type_ == "double precision") {
        if (options.decimal != ',') consider(value_reading::decimal_point);
        if (options.decimal != '.') consider(value_reading::decimal_comma);
    }
    if (type_.empty() || type_ == "date" || type_.starts_with("timestamp")) {
        if (!options.dates || options.dates == import_date_order::day_first) consider(value_reading::day_first);
        if (!options.dates || options.dates == import_date_order::month_first) consider(value_reading::month_first);
        if (!options.dates || options.dates == import_date_order::year_first) consider(value_reading::year_first);
    }
}

void column_profile::add(file_field const& field, std::size_t line) {
    std::string_view const text = without_blanks(field.text);
    if (field.is_null || text.empty() || field.text == null_) return;
    if (marks_missing(text)) return missing_.add(text, line);
    ++values_;
    if (field.json.starts_with('{') || field.json.starts_with('[')) has_nested_ = true;
    if (field.json.starts_with('"')) json_strings_.add(text, line);
    if (has_look_alikes(text)) look_alikes_.add(text, line);
    if (may_be_day_number(text)) day_numbers_.add(text, line);
    try_readings(text, is_json_literal_in(field), line);
}

void column_profile::try_readings(std::string_view text, bool is_json_literal, std::size_t line) {
    std::optional<std::string> first_result;
    for (candidate& one : candidates_) {
        if (one.misfits.count > 20 + one.fits) continue;  // too far off to be worth a note
        auto value = read_as(one.reading, text, is_json_literal);
        // 25/03/24 and 25-Mar-24 hardly ever have the year first; 25-03-24 may.
        if (value && value->has_short_year && one.reading == value_reading::year_first && !order_is_given_ &&
            (text[2] != '-' || !is_ascii_digit(text[3])))
            value.reset();
        if (!value && !type_.empty() && is_safe_for_sql(one.reading, text)) {
            if (reads_numbers(one.reading) && begins_like_code(text)) codes_.add(text, line);
            continue;
        }
        if (!value || !one.take(*value)) {
            one.misfits.add(text, line);
            continue;
        }
        bool const is_iso =
            value->type >= form_type::date && text.substr(0, 10) == std::string_view(value->text).substr(0, 10);
        if (value->type == form_type::boolean) has_other_than_no_ = has_other_than_no_ || text.size() > 2;
        else if (value->text != text && !is_iso && !is_json_literal) one.rewritten.add(text, line);
        if (one.misfits.count > 0) continue;
        if (!first_result) first_result = std::move(value->text);
        else if (*first_result != value->text) ambiguous_.add(text, line);
    }
}

std::vector<column_profile::candidate const*> column_profile::fitting() const {
    std::vector<candidate const*> list;
    for (candidate const& one : candidates_) {
        bool const may_be_country = one.reading == value_reading::truth && !has_other_than_no_;  // "NO" alone
        if (one.misfits.count == 0 && (!type_.empty() || (one.fits > 0 && !may_be_country))) list.push_back(&one);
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
    if (type_.empty() && json_strings_.count > 0) return "text";
    if (list[0]->reading == value_reading::truth) return "truth values";
    return unit().empty() ? "numbers" : "numbers in " + std::string(unit());
}

void column_profile::keep_as(std::string type_name) {
    type_ = std::move(type_name);
    candidates_.clear();
}

void column_profile::decide_without_values(std::string const& type_name, note_list& notes) {
    if (type_name == "text" || type_name == "jsonb") keep_as(type_name);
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
    constexpr char const* options[] = {"", "decimal=point", "decimal=comma", "dates=dmy", "dates=mdy", "dates=ymd"};
    std::string hint = "Add ";
    for (candidate const* one : rivals) {
        if (auto const value = read_as(one->reading, ambiguous_.text))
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
    auto const best = std::max_element(candidates_.begin(), candidates_.end(),
                                       [](candidate const& a, candidate const& b) { return a.fits < b.fits; });
    if (best == candidates_.end() || best->misfits.count == 0) return;
    std::string const what = best->reading == value_reading::truth ? "truth value"
                             : reads_numbers(best->reading)        ? "number"
                                                                   : "date or time";
    std::string const cause = best->misfits.words() + " is no " + what + (best->fits > 0 ? " like the others" : "");
    if (!type_.empty())
        refuse_file(subject() + " has the type " + type_ + ", but " + cause,
                    "Correct the value, or add null=TEXT if it stands for NULL.");
    if (best->fits * 2 >= values_) notes.push_back(subject() + " stays text: " + cause);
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
        note(choice.rewritten.words() + " is read as " + read_as(choice.reading, choice.rewritten.text)->text +
             ", and the others likewise");
    if (widest.has_short_year) note("years of two digits are read as 1970 to 2069");
    if (widest.type == form_type::double_precision && type_.empty())
        note("its exponents need double precision, which keeps 15 to 17 digits");
    if (widest.type >= form_type::date && widest.fraction_digits > 6) note("times are rounded to microseconds");
    if (loses_part(type_, widest))
        note("the values have digits, times or zones that the type " + type_ + " does not keep");
    if (type_.empty() && day_numbers_.count == values_ && suggests_dates(name_))
        note(day_numbers_.words() + " stays a number; if it is a spreadsheet's date, it counts days from 1899-12-30");
}

std::string column_profile::decide(std::set<value_reading> const& proven_in_file, char separator, note_list& notes) {
    if (type_.empty() && has_nested_) return type_ = "jsonb";
    auto const rivals = fitting();
    if (rivals.empty()) {
        explain_misfits(notes);
    } else if (type_.empty() && json_strings_.count > 0 && rivals[0]->reading < value_reading::day_first) {
        notes.push_back(subject() + " stays text: " + json_strings_.words() + " is a string in the file");
    } else {
        constexpr char const* types[] = {"boolean", "bigint",    "numeric",     "double precision",
                                         "date",    "timestamp", "timestamptz", "time"};
        candidate const& choice = choose(rivals, proven_in_file, separator, notes);
        explain_reading(choice, notes);
        reading_ = choice.reading;
        if (type_.empty()) type_ = types[static_cast<int>(choice.widest->type)];
    }
    if (type_.empty()) type_ = "text";
    return type_;
}

std::optional<std::string> column_profile::convert(file_field const& field) const {
    if (field.is_null || field.text == null_) return {};
    if (!reading_)
        return !field.json.empty() && (type_ == "jsonb" || type_ == "json") ? std::string(field.json) : field.text;
    std::string_view const text = without_blanks(field.text);
    if (text.empty() || marks_missing(text)) return {};
    auto value = read_as(*reading_, text, is_json_literal_in(field));
    if (!value) return field.text;
    bool const is_whole = value->type == form_type::numeric && value->fraction_digits == 0 &&
                          value->text.find_first_of("eE") == std::string::npos;
    if (is_whole && is_integer_type(type_)) return value->text.substr(0, value->text.find('.'));
    return std::move(value->text);
}

}  // namespace phantomdb::sql::importing
