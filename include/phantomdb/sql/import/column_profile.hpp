/// @file Defines `column_profile`: which ways to read a column of a file fit all of its values.
#pragma once

#include <phantomdb/sql/import/column_evidence.hpp>
#include <phantomdb/sql/import/row_source.hpp>
#include <phantomdb/sql/import/value_shape.hpp>

#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql::importing {

enum class value_reading { truth, decimal_point, decimal_comma, day_first, month_first, year_first };

inline bool reads_numbers(value_reading reading) {
    return reading == value_reading::decimal_point || reading == value_reading::decimal_comma;
}

/// First `add` all values, then `decide`, then `convert` them.
///
/// Only the first value of each shape is examined (value_shape.hpp). A reading is dropped once so many values do not fit
/// it that it is not worth a note, so a column of text soon costs almost nothing.
class column_profile {
public:
    /// `type` is that of a column that exists, "text" to keep values as they are, or empty to find one.
    column_profile(std::string name, std::string type, import_options const& options);

    /// Takes numbers for numbers even if they are strings, or look like grades or telephone numbers.
    void expect_numbers() { expects_numbers_ = true; }

    void add(file_field const& field, std::size_t line) {
        if (field.is_null || (null_ && field.text == *null_)) return;
        std::string_view const text = field.text;
        if (live_ == 0 && field.is_plain && !text.empty() && text.front() != ' ' && text.back() != ' ' &&
            !may_mark_missing(text)) {
            ++values_;
            return;
        }
        unsigned const shape = live_ == 0 ? shapes::none : shape_of(text);
        verdict& known = verdicts_[field.is_string][shape];
        if (known.is_known) count(known);
        else examine(field, line, shape);
    }
    bool is_empty() const { return values_ == 0 && missing_.count == 0; }
    /// Whether there is a value other than NULL and marks such as `n/a`.
    bool has_values() const { return values_ > 0; }
    /// Returns whether a value is empty or blank, but not NULL.
    bool has_blank() const { return has_blank_; }
    bool has_nested() const { return has_nested_; }
    /// Returns the unit of a column of numbers, such as `€`; empty if it has none.
    std::string_view unit() const;
    /// Describes the values for a message, as in "numbers in €". Columns with the same description have a common type.
    std::string contents() const;
    /// The type is empty until it is given or decided.
    std::string const& type() const { return type_; }
    std::string subject() const { return "column " + cited(name_); }

    column_evidence const& evidence() const { return evidence_; }
    /// Takes over what the same column of other files shows: `no` is a truth value if one of them has `yes`.
    void learn(column_evidence const& others) { evidence_.merge(others); }
    /// Leaves the values as they are written. `type_name` is "text" or "jsonb".
    void keep_as(std::string type_name);
    /// Makes the column `bytea`, with the bytes of each value as it is written. It may follow `decide`.
    void keep_as_bytes();

    /// The reading that alone fits, if there is one: it speaks for the other columns of the file.
    std::optional<value_reading> proven() const;
    /// Gives the type. Throws 22P04 where two readings fit that give different values, and nothing in the file tells which is meant.
    std::string decide(std::set<value_reading> const& proven_in_file, char separator, note_list& notes);
    /// Replaces `decide` for a column without values, whose type comes from other files.
    /// Marks such as `n/a` become NULL unless `keeps_marks` is true.
    void decide_without_values(std::string const& type_name, bool keeps_marks, note_list& notes);

    /// Returns the text for COPY, or nothing for NULL. The text is that of the field, or lies in `room`.
    std::optional<std::string_view> convert(file_field const& field, std::string& room) const {
        if (field.is_null) return {};
        return keeps_all_texts_ ? field.text : rewrite(field, room);
    }

private:
    /// How often something was seen, and the first case.
    struct sighting {
        std::size_t count = 0, line = 0;
        std::string text;

        void add(std::string_view value, std::size_t in_line);
        std::string words() const { return cited(text) + " in " + line_name(line); }
    };
    struct candidate {
        value_reading reading = value_reading::truth;
        std::optional<plain_value> widest;  ///< what holds all values that fit
        std::size_t fits = 0;
        sighting misfits, rewritten;
        bool changes_text = false;  ///< COPY cannot read some value as it stands in the file.

        bool take(plain_value const& value);
    };
    /// What examining a value has shown. The sets have a bit for each candidate.
    struct verdict {
        std::uint8_t fits = 0, misfits = 0, changes_text = 0;
        bool is_known = false;
    };

    /// Counts a value that is like an earlier one.
    void count(verdict const& known) {
        ++values_;
        for (unsigned rest = known.fits & live_; rest != 0; rest &= rest - 1)
            ++candidates_[static_cast<std::size_t>(std::countr_zero(rest))].fits;
        if ((known.misfits & live_) != 0) count_misfits(known.misfits);
    }
    void count_misfits(unsigned misfits);
    void examine(file_field const& field, std::size_t line, unsigned shape);
    verdict try_readings(file_field const& field, std::string_view text, std::size_t line, bool has_shape);
    std::optional<plain_value> read(value_reading reading, std::string_view text, bool is_json_literal = false) const;
    std::string_view text_for_copy(plain_value const& value) const;
    std::optional<std::string_view> rewrite(file_field const& field, std::string& room) const;

    // The following are in column_decision.ipp.
    bool is_json_type() const { return type_ == "jsonb" || type_ == "json"; }
    bool doubts_numbers() const;
    std::vector<candidate const*> fitting() const;
    candidate const& choose(std::vector<candidate const*> const& rivals, std::set<value_reading> const& proven_in_file,
                            char separator, note_list& notes) const;
    void decide_reading(std::set<value_reading> const& proven_in_file, char separator, note_list& notes);
    void explain_misfits(note_list& notes) const;
    void explain_reading(candidate const& choice, note_list& notes) const;

    std::string name_, type_;
    std::optional<std::string> null_;
    unsigned century_;
    std::vector<candidate> candidates_;
    unsigned live_ = 0;  ///< It has a bit for each candidate that is still tried.
    std::array<std::array<verdict, shapes::count>, 2> verdicts_{};  ///< By `file_field::is_string` and shape.
    std::optional<std::size_t> choice_;                             ///< The candidate that was chosen.
    std::size_t values_ = 0;
    column_evidence evidence_;
    sighting missing_, ambiguous_, strings_, day_numbers_, look_alikes_, codes_, non_finite_, accounting_, grouped_;
    bool has_nested_ = false, has_blank_ = false, has_other_than_day_numbers_ = false;
    bool order_is_given_, century_is_given_, expects_numbers_ = false, keeps_all_texts_ = false;
    bool is_bytes_ = false;
};

}  // namespace phantomdb::sql::importing
