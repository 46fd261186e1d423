/// @file Defines `column_evidence`, which tells numbers and truth values from text that only looks like them.
#pragma once

#include <phantomdb/sql/import/value_forms.hpp>

#include <string_view>

namespace phantomdb::sql::importing {

/// Collects what the values of a column show together. Adding a value twice changes nothing.
class column_evidence {
public:
    /// `value` is a reading of `text`.
    void add(std::string_view text, plain_value const& value);
    /// Adds the evidence of the same column in another file.
    void merge(column_evidence const& other) { features_ |= other.features_; }

    /// `NO` alone may be Norway, and `f` alone may be a gender.
    bool shows_truth_values(std::string_view column_name) const;
    /// Returns whether `2-` and `(2)` are negative amounts. Otherwise they may be grades or footnotes.
    bool shows_amounts() const;
    /// Returns whether all values are three groups of three digits, as telephone numbers like `912 345 678` are.
    bool shows_grouped_codes() const { return has(grouped_code) && !has(other_than_codes); }

private:
    enum feature : unsigned {
        truth_word = 1,
        letter_t = 2,
        letter_f = 4,
        amount_form = 8,  ///< A number has a unit, a fraction or groups of digits, or is large and like `(500)`.
        one_digit_accounting = 16,
        two_digit_accounting = 32,
        year_accounting = 64,  ///< `1990-` may be an open range, and `(1990)` a citation.
        without_accounting = 128,
        large_without_accounting = 256,
        grouped_code = 512,
        other_than_codes = 1024,
    };

    bool has(unsigned features) const { return (features_ & features) == features; }

    unsigned features_ = 0;
};

/// These take the name of a column, in lower case.
bool suggests_amounts(std::string_view name);
bool suggests_dates(std::string_view name);

}  // namespace phantomdb::sql::importing
