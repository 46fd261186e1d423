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
    if (value.has_accounting_sign) {
        std::string_view const digits = std::string_view(value.text).substr(1);
        bool const is_year = digits.size() == 4 && digits > "1800" && digits < "2100";
        if (digits.size() > 1 && !is_year) features_ |= large_accounting;
    } else {
        features_ |= without_accounting;
    }
    constexpr std::size_t least_code_digits = 8;
    if (is_bare && (value.group_mark == ' ' || value.group_mark == '.') && value.text[0] != '-' &&
        value.text.size() >= least_code_digits)
        add_code(value.text.size());
    else features_ |= other_than_codes;
}

void column_evidence::add_code(std::size_t digits) {
    if (code_digits_ != 0 && code_digits_ != digits) features_ |= other_than_codes;
    code_digits_ = digits;
}

void column_evidence::merge(column_evidence const& other) {
    features_ |= other.features_;
    if (other.code_digits_ != 0) add_code(other.code_digits_);
}

bool column_evidence::shows_truth_values(std::string_view column_name) const {
    if (has(truth_word) || has(letter_t | letter_f)) return true;
    return (has(letter_t) || has(letter_f)) && (column_name.starts_with("is_") || column_name.starts_with("has_"));
}

bool column_evidence::shows_amounts() const { return has(amount_form) || has(large_accounting | without_accounting); }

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
