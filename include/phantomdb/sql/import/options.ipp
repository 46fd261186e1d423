#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/formats/reading.hpp>
#include <phantomdb/sql/import/options.hpp>

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <utility>

namespace phantomdb::sql {
namespace importing {
namespace {

struct option_text {
    std::string_view name, value;

    [[noreturn]] void refuse(std::string const& allowed) const {
        throw error(errc::invalid_parameter_value,
                    "import option " + std::string(name) + " cannot be \"" + std::string(value) + "\"")
            .with_hint("It takes " + allowed + ".");
    }
    template <class Value>
    Value one_of(std::initializer_list<std::pair<std::string_view, Value>> choices, std::string allowed = {}) const {
        for (auto const& [word, meaning] : choices) {
            if (word == value) return meaning;
            allowed += (allowed.empty() ? "" : ", ") + std::string(word);
        }
        refuse(allowed);
    }
    char character(std::initializer_list<std::pair<std::string_view, char>> names) const {
        bool const is_usable = value.size() == 1 && (value[0] & 0x80) == 0 && value[0] != '\n' && value[0] != '\r';
        return is_usable ? value[0] : one_of(names, "one ASCII character");
    }
    std::size_t count(char const* allowed = "a number") const {
        std::size_t number = 0;
        auto const [end, failure] = std::from_chars(value.data(), value.data() + value.size(), number);
        if (failure != std::errc() || end != value.data() + value.size()) refuse(allowed);
        return number;
    }
    std::uint64_t size_bytes() const {
        constexpr char const* allowed = "a size such as 500MB or 20GB";
        std::size_t const digits = std::min(value.find_first_not_of("0123456789"), value.size());
        std::uint64_t number = 0;
        if (std::from_chars(value.data(), value.data() + digits, number).ec != std::errc()) refuse(allowed);
        for (auto const& [unit, shift] : {std::pair{"", 0}, {"kb", 10}, {"mb", 20}, {"gb", 30}, {"tb", 40}}) {
            if (formats::ascii_lowered(value.substr(digits)) == unit && number <= UINT64_MAX >> shift)
                return number << shift;
        }
        refuse(allowed);
    }
    void append_names(std::vector<std::string>& names) const {
        for (std::size_t from = 0; from < value.size();) {
            std::size_t const end = std::min(value.find(',', from), value.size());
            names.emplace_back(value.substr(from, end - from));
            from = end + 1;
        }
    }
};

}  // namespace
}  // namespace importing

void import_options::set(std::string_view assignment) {
    std::size_t const equals = assignment.find('=');
    importing::option_text option;
    if (equals != assignment.npos) option = {assignment.substr(0, equals), assignment.substr(equals + 1)};
    auto const [name, value] = option;
    if (name == "format")
        format = option.one_of<import_format>({{"csv", import_format::csv},
                                               {"json", import_format::json},
                                               {"parquet", import_format::parquet},
                                               {"xlsx", import_format::xlsx},
                                               {"sqlite", import_format::sqlite}});
    else if (name == "encoding") encoding = value;
    else if (name == "separator")
        separator =
            option.character({{"comma", ','}, {"semicolon", ';'}, {"tab", '\t'}, {"space", ' '}, {"none", '\0'}});
    else if (name == "quote") quote = option.character({{"single", '\''}, {"none", '\0'}});
    else if (name == "escape") backslash_escapes = option.one_of<bool>({{"backslash", true}, {"none", false}});
    else if (name == "skip") skip = option.count();
    else if (name == "footer") footer = option.count();
    else if (name == "header") header = value == "yes" ? 1 : value == "no" ? 0 : option.count("yes, no or a number");
    else if (name == "decimal") decimal = option.one_of<char>({{"point", '.'}, {"comma", ','}});
    else if (name == "dates") {
        using order = import_date_order;
        dates =
            option.one_of<order>({{"dmy", order::day_first}, {"mdy", order::month_first}, {"ymd", order::year_first}});
    } else if (name == "null") null = value;
    else if (name == "pad") pad = option.one_of<bool>({{"yes", true}, {"no", false}});
    else if (name == "rows") rows = value;
    else if (name == "text") option.append_names(text);
    else if (name == "sheet") sheet = value;
    else if (name == "member") member = value;
    else if (name == "tables") option.append_names(tables);
    else if (name == "max_size") max_size = option.size_bytes();
    else if (name == "numbers") option.append_names(numbers);
    else if (name == "row_names") row_names = option.one_of<bool>({{"yes", true}, {"no", false}});
    else if (name == "formulas") keeps_formulas = option.one_of<bool>({{"keep", true}, {"read", false}});
    else if (name == "century") {
        constexpr char const* allowed = "the first of a hundred years, from 1000 to 9900, such as 1900 or 1930";
        std::size_t const year = option.count(allowed);
        if (year < 1000 || year > 9900) option.refuse(allowed);
        century = static_cast<unsigned>(year);
    } else if (name == "flatten") {
        flatten.emplace();
        if (value == "yes") flatten->emplace_back("*");
        else if (value != "no") option.append_names(*flatten);
    } else {
        throw error(errc::invalid_parameter_value, "there is no import option \"" + std::string(assignment) + "\"")
            .with_hint(
                "Write NAME=VALUE with format, encoding, separator, quote, escape, skip, footer, header, decimal, "
                "dates, century, null, text, numbers, formulas, pad, row_names, rows, flatten, sheet, member, tables "
                "or max_size.");
    }
}

}  // namespace phantomdb::sql
