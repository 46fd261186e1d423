#pragma once

#include <phantomdb/sql/import/column_evidence.hpp>

#include <string>

namespace phantomdb::sql::importing {

void column_evidence::add(std::string_view text, plain_value const& value) {
    if (value.type == form_type::boolean) {
        if (text.size() > 2) features_ |= truth_word;
        else if (text.size() == 1) features_ |= text == "t" ? letter_t : letter_f;
    }
    if (value.type == form_type::boolean || value.type >= form_type::date) return;
    bool const is_bare = value.unit.empty() && value.type == form_type::bigint;
    if (!is_bare || value.group_mark != '\0') features_ |= amount_form;
    std::string_view digits = value.text;
    bool const is_negative = take_prefix(digits, "-");
    if (!value.has_accounting_sign)
        features_ |= without_accounting | (digits.size() > 2 ? large_without_accounting : 0U);
    else if (digits.size() == 4 && digits > "1800" && digits < "2100") features_ |= year_accounting;
    else
        features_ |= digits.size() > 2 ? amount_form : digits.size() == 2 ? two_digit_accounting : one_digit_accounting;
    constexpr std::size_t code_digits = 9;
    bool const is_code =
        is_bare && (value.group_mark == ' ' || value.group_mark == '.') && !is_negative && digits.size() == code_digits;
    features_ |= is_code ? grouped_code : other_than_codes;
}

bool column_evidence::shows_truth_values(std::string_view column_name) const {
    if (has(truth_word) || has(letter_t | letter_f)) return true;
    return (has(letter_t) || has(letter_f)) && (column_name.starts_with("is_") || column_name.starts_with("has_"));
}

bool column_evidence::shows_amounts() const {
    if (has(amount_form) || (has(large_without_accounting) && !has(year_accounting))) return true;
    // Footnotes are counted from 1.
    return has(two_digit_accounting) && (has(without_accounting) || !has(one_digit_accounting));
}

bool suggests_amounts(std::string_view name) {
    std::string const words = "_" + std::string(name) + "_";
    for (char const* word : {"amount", "balance", "price", "revenue", "profit", "income", "salary", "budget", "_cost_",
                             "_sum_", "_total_", "population", "betrag", "saldo", "umsatz", "montant", "_importe_"}) {
        if (words.find(word) != std::string::npos) return true;
    }
    return false;
}

bool suggests_dates(std::string_view name) {
    for (char const* word : {"date", "datum", "day", "time", "born", "birth", "created", "updated"}) {
        if (name.find(word) != std::string_view::npos) return true;
    }
    return name.ends_with("_at") || name.ends_with("_on");
}

}  // namespace phantomdb::sql::importing
