/// @file Defines `column_profile`: which ways to read a column of a file fit all of its values.
#pragma once

#include <phantomdb/sql/import/row_source.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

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
class column_profile {
public:
    /// `type` is that of a column that exists, "text" to keep values as they are, or empty to find one.
    column_profile(std::string name, std::string type, import_options const& options);

    void add(file_field const& field, std::size_t line);
    bool is_empty() const { return values_ == 0 && missing_.count == 0; }
    /// Whether there is a value other than NULL and marks such as `n/a`.
    bool has_values() const { return values_ > 0; }
    bool has_nested() const { return has_nested_; }
    /// Returns the unit of a column of numbers, such as `€`; empty if it has none.
    std::string_view unit() const;
    /// Describes the values for a message, as in "numbers in €". Columns with the same description have a common type.
    std::string contents() const;
    /// The type is empty until it is given or decided.
    std::string const& type() const { return type_; }
    std::string subject() const { return "column " + cited(name_); }

    /// Takes over what the same column of another file shows: `no` is a truth value if that one has `yes`.
    void learn_from(column_profile const& other) {
        has_other_than_no_ = has_other_than_no_ || other.has_other_than_no_;
    }
    /// Leaves the values as they are written. `type_name` is "text" or "jsonb".
    void keep_as(std::string type_name);

    /// The reading that alone fits, if there is one: it speaks for the other columns of the file.
    std::optional<value_reading> proven() const;
    /// Gives the type. Throws 22P04 where two readings fit that give different values, and nothing in the file tells which is meant.
    std::string decide(std::set<value_reading> const& proven_in_file, char separator, note_list& notes);
    /// Replaces `decide` for a column without values, whose type comes from other files.
    void decide_without_values(std::string const& type_name, note_list& notes);

    /// As COPY reads it; nothing for NULL.
    std::optional<std::string> convert(file_field const& field) const;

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

        bool take(plain_value const& value);
    };

    void try_readings(std::string_view text, bool is_json_literal, std::size_t line);
    std::vector<candidate const*> fitting() const;
    candidate const& choose(std::vector<candidate const*> const& rivals, std::set<value_reading> const& proven_in_file,
                            char separator, note_list& notes) const;
    void explain_misfits(note_list& notes) const;
    void explain_reading(candidate const& choice, note_list& notes) const;

    std::string name_, type_;
    std::optional<std::string> null_;
    std::vector<candidate> candidates_;
    std::optional<value_reading> reading_;
    std::size_t values_ = 0;
    sighting missing_, ambiguous_, json_strings_, day_numbers_, look_alikes_, codes_;
    bool has_nested_ = false, has_other_than_no_ = false, order_is_given_ = false;
};

}  // namespace phantomdb::sql::importing
