/// @file Defines to_date and to_timestamp: reading by a template.
///
/// The template's items are matched against the text in order; a blank or separator in the template takes one such
/// character from the text or none, and blanks in the text are skipped. What was read is put together at the end.
#pragma once

#include <phantomdb/functions/date_format.hpp>

#include <algorithm>
#include <initializer_list>
#include <optional>

namespace phantomdb::exec::functions {

namespace detail {

class date_reader {
public:
    date_reader(std::string_view text, date_template const& form) : text_(text), form_(form) {}

    /// Days since 2000-01-01, not yet checked; the time of the day; and the offset if the text has one.
    struct result {
        std::int64_t days, time;
        std::optional<std::int64_t> seconds_east;
        int fraction_digits;  ///< FF1 to FF6 round a timestamp to so many digits; -1 otherwise.
    };

    result read() {
        for (std::size_t i = 0; i < form_.items.size() && at_ < text_.size(); ++i) {
            date_item const& item = form_.items[i];
            bool const is_field = item.part > date_part::blank;
            if (!form_.fixed && (is_field || i == 0)) {
                while (at_ < text_.size() && phantomdb::detail::is_space(text_[at_])) ++at_, ++skipped_;
            }
            if (at_ >= text_.size() && !is_field) break;
            if (item.part == date_part::blank || item.part == date_part::separator) {
                if (form_.fixed) {
                    at_ += character_size(text_[at_]);
                } else {
                    --skipped_;
                    if (is_separator(text_[at_])) ++at_, ++skipped_;
                }
                continue;
            }
            if (item.part == date_part::literal) {
                if (!form_.fixed && skipped_ > 0) --skipped_;
                else at_ += character_size(text_[at_]);
                continue;
            }
            note_convention(item.part);
            read_field(item, i);
            if (!item.ordinal.empty() && item.digits > 0) skip_ordinal_suffix();
            skipped_ = 0;
            if (!form_.fixed) {
                while (at_ < text_.size() && phantomdb::detail::is_space(text_[at_])) ++at_, ++skipped_;
            }
        }
        return put_together();
    }

private:
    /// As in PostgreSQL, a field that was read as zero counts as one that was not read.
    using field = std::int64_t;
    enum class convention : std::uint8_t { none, gregorian, iso_week };

    void note_convention(date_part part) {
        using enum date_part;
        auto const is_among = [&](std::initializer_list<date_part> parts) {
            return std::find(parts.begin(), parts.end(), part) != parts.end();
        };
        bool const is_iso = is_among({iso_year, iso_week, iso_day, iso_day_of_year});
        if (!is_iso && !is_among({year, year_with_comma, month, month_name, month_abbreviation, roman_month, week,
                                  week_of_month, day, day_of_year, day_of_week}))
            return;
        convention const wanted = is_iso ? convention::iso_week : convention::gregorian;
        if (convention_ != convention::none && convention_ != wanted) {
            fail("invalid combination of date conventions", {},
                 "Do not mix Gregorian and ISO week date conventions in a formatting template.");
        }
        convention_ = wanted;
    }

    void skip_ordinal_suffix() {
        for (int i = 0; i < 2 && at_ < text_.size(); ++i) at_ += character_size(text_[at_]);
    }

    static bool is_separator(char c) {
        bool letter =
            (c >= '0' && c <= '9') || (phantomdb::detail::to_lower(c) >= 'a' && phantomdb::detail::to_lower(c) <= 'z');
        return !letter && static_cast<unsigned char>(c) < 0x80;
    }

    [[noreturn]] void fail(std::string message, std::string detail, std::string hint = {}) const {
        throw error(errc::invalid_datetime_format, std::move(message))
            .with_detail(std::move(detail))
            .with_hint(std::move(hint));
    }

    void set(field& into, std::int64_t value, date_item const& item) const {
        if (into != 0 && into != value) {
            fail("conflicting values for \"" + std::string(item.word) + "\" field in formatting string",
                 "This value contradicts a previous setting for the same field type.");
        }
        into = value;
    }

    /// Whether what follows in the template cannot continue a number.
    bool ends_here(std::size_t index) const {
        if (index + 1 >= form_.items.size() || !form_.items[index].ordinal.empty()) return true;
        auto const& next = form_.items[index + 1];
        if (next.part == date_part::literal) return !phantomdb::detail::is_digit(next.word[0]);
        return next.digits == 0 && next.part != date_part::year_with_comma && next.part != date_part::zone_minute;
    }

    struct number_read {
        std::int64_t value;
        int digits;
    };
    number_read read_number(date_item const& item, std::size_t index, int width) {
        std::size_t const start = at_;
        while (at_ < text_.size() && phantomdb::detail::is_space(text_[at_])) ++at_;
        bool open = item.fill_mode || ends_here(index);
        auto rest = text_.substr(at_);
        auto shown = rest.substr(0, std::min<std::size_t>(rest.size(), static_cast<std::size_t>(width)));
        if (!open && static_cast<int>(rest.size()) < width) {
            fail("source string too short for \"" + std::string(item.word) + "\" formatting field",
                 "Field requires " + std::to_string(width) + " characters, but only " + std::to_string(rest.size()) +
                     " remain.",
                 "If your source string is not fixed-width, try using the \"FM\" modifier.");
        }
        auto piece = open ? rest : shown;
        std::size_t sign = !piece.empty() && (piece[0] == '+' || piece[0] == '-') ? 1 : 0;
        std::size_t end = sign;
        while (end < piece.size() && phantomdb::detail::is_digit(piece[end])) ++end;
        if (end == sign) {
            fail("invalid value \"" + std::string(shown) + "\" for \"" + std::string(item.word) + "\"",
                 "Value must be an integer.");
        }
        if (!open && static_cast<int>(end) < width) {
            fail("invalid value \"" + std::string(shown) + "\" for \"" + std::string(item.word) + "\"",
                 "Field requires " + std::to_string(width) + " characters, but only " + std::to_string(end) +
                     " could be parsed.",
                 "If your source string is not fixed-width, try using the \"FM\" modifier.");
        }
        std::int64_t value = 0;
        std::from_chars(piece.data() + (piece[0] == '+' ? 1 : 0), piece.data() + end, value);
        if (value != static_cast<std::int32_t>(value) || end - sign > 18) {
            throw error(errc::datetime_field_overflow,
                        "value for \"" + std::string(item.word) + "\" in source string is out of range")
                .with_detail("Value must be in the range -2147483648 to 2147483647.");
        }
        at_ += end;
        return {value, static_cast<int>(at_ - start)};
    }

    /// The index of the name (or its first `length` letters) that stands here.
    template <std::size_t N>
    std::int64_t read_name(date_item const& item, std::string_view const (&names)[N], std::size_t length) {
        for (std::size_t i = 0; i < N; ++i) {
            auto name = names[i].substr(0, length);
            auto here = text_.substr(at_, name.size());
            bool same =
                here.size() == name.size() && std::equal(here.begin(), here.end(), name.begin(), [](char a, char b) {
                    return phantomdb::detail::to_lower(a) == phantomdb::detail::to_lower(b);
                });
            if (!same) continue;
            at_ += name.size();
            return static_cast<std::int64_t>(i);
        }
        std::size_t end = at_;
        while (end < text_.size() && !phantomdb::detail::is_space(text_[end])) ++end;
        fail("invalid value \"" + std::string(text_.substr(at_, end - at_)) + "\" for \"" + std::string(item.word) +
                 "\"",
             "The given value did not match any of the allowed values for this field.");
    }

    /// Digits count from the point, so 5 under MS is 500 milliseconds. `unit_digits` is 3 for those, 6 for microseconds.
    void read_fraction(field& into, date_item const& item, std::size_t index, int unit_digits) {
        auto const read = read_number(item, index, item.digits);
        set(into, read.value, item);
        for (int i = read.digits; i < unit_digits; ++i) into *= 10;
    }

    static std::int64_t widen_year(std::int64_t year, int digits) {
        if (digits >= 4) return year;
        if (year < 70) return year + 2000;
        if (year < 100) return year + 1900;
        if (year < 520) return year + 2000;
        return year < 1000 ? year + 1000 : year;
    }

    void read_field(date_item const& item, std::size_t index) {
        auto number = [&] { return read_number(item, index, item.digits).value; };
        switch (item.part) {
            case date_part::era: {
                static constexpr std::string_view dotted[] = {"a.d.", "b.c."}, plain[] = {"ad", "bc"};
                set(before_christ_, read_name(item, item.word.size() > 2 ? dotted : plain, 4), item);
                break;
            }
            case date_part::noon: {
                static constexpr std::string_view dotted[] = {"a.m.", "p.m."}, plain[] = {"am", "pm"};
                set(noon_, read_name(item, item.word.size() > 2 ? dotted : plain, 4), item);
                twelve_hours_ = true;
                break;
            }
            case date_part::century: set(century_, number(), item); break;
            case date_part::day_name: set(weekday_, read_name(item, day_names, 9), item), ++weekday_; break;
            case date_part::day_abbreviation: set(weekday_, read_name(item, day_names, 3), item), ++weekday_; break;
            case date_part::day_of_year:
            case date_part::iso_day_of_year: set(day_of_year_, number(), item); break;
            case date_part::day: set(day_, number(), item); break;
            case date_part::day_of_week: set(weekday_, number(), item); break;
            case date_part::iso_day:
                set(weekday_, number(), item);
                weekday_ = weekday_ >= 7 ? 1 : weekday_ + 1;
                break;
            case date_part::millisecond: read_fraction(millisecond_, item, index, 3); break;
            case date_part::fraction: fraction_digits_ = item.digits; [[fallthrough]];
            case date_part::microsecond: read_fraction(microsecond_, item, index, 6); break;
            case date_part::hour24: set(hour_, number(), item); break;
            case date_part::hour12:
                set(hour_, number(), item);
                twelve_hours_ = true;
                break;
            case date_part::iso_week: set(week_, number(), item); break;
            case date_part::iso_year:
            case date_part::year: {
                auto read = read_number(item, index, item.digits);
                set(year_, read.value, item);
                if (item.digits < 4) year_ = widen_year(year_, read.digits);
                year_digits_ = item.digits;
                break;
            }
            case date_part::julian: set(julian_, number(), item); break;
            case date_part::minute: set(minute_, number(), item); break;
            case date_part::month: set(month_, number(), item); break;
            case date_part::month_name: set(month_, read_name(item, month_names, 9) + 1, item); break;
            case date_part::month_abbreviation: set(month_, read_name(item, month_names, 3) + 1, item); break;
            case date_part::roman_month: {
                std::size_t best = 12;
                for (std::size_t i = 0; i < 12; ++i) {
                    auto name = roman_months[i];
                    if (phantomdb::detail::is_word(text_.substr(at_, name.size()), lower(name)) &&
                        (best == 12 || name.size() > roman_months[best].size())) {
                        best = i;
                    }
                }
                if (best == 12) read_name(item, roman_months, 4);
                at_ += roman_months[best].size();
                set(month_, static_cast<std::int64_t>(best) + 1, item);
                break;
            }
            case date_part::quarter: number(); break;
            case date_part::second_of_day: set(second_of_day_, number(), item); break;
            case date_part::second: set(second_, number(), item); break;
            case date_part::week: set(week_, number(), item); break;
            case date_part::week_of_month: set(week_of_month_, number(), item); break;
            case date_part::year_with_comma: {
                date_item wide = item;
                wide.fill_mode = true;
                std::int64_t thousands = read_number(wide, index, 4).value;
                std::size_t digits = 0;
                std::int64_t rest = 0;
                bool const has_comma = text_.substr(at_).starts_with(',');
                for (at_ += has_comma; digits < 3 && at_ < text_.size() && phantomdb::detail::is_digit(text_[at_]);
                     ++digits)
                    rest = rest * 10 + (text_[at_++] - '0');
                if (!has_comma || digits == 0) fail("invalid input string for \"Y,YYY\"", {});
                set(year_, thousands * 1000 + rest, item);
                if (!item.ordinal.empty()) skip_ordinal_suffix();
                year_digits_ = 4;
                break;
            }
            case date_part::zone_hour: {
                // A minus may have been passed over as a separator.
                char const sign = at_ < text_.size() ? text_[at_] : '\0';
                bool const has_sign = sign == '-' || sign == '+' || sign == ' ';
                zone_sign_ = (has_sign ? sign == '-' : skipped_ > 0 && text_[at_ - 1] == '-') ? -1 : 1;
                at_ += has_sign;
                set(zone_hour_, read_number(item, index, 2).value, item);
                break;
            }
            case date_part::zone_minute:
                if (zone_sign_ == 0) zone_sign_ = 1;
                set(zone_minute_, read_number(item, index, 2).value, item);
                break;
            case date_part::zone:
            case date_part::offset:
                throw error(errc::feature_not_supported,
                            "formatting field \"" + upper(item.word) + "\" is only supported in to_char");
            default: break;
        }
    }

    static std::string lower(std::string_view text) {
        std::string out;
        for (char c : text) out += phantomdb::detail::to_lower(c);
        return out;
    }
    static std::string upper(std::string_view text) {
        std::string out;
        for (char c : text) out += c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
        return out;
    }

    [[noreturn]] void out_of_range() const {
        throw error(errc::datetime_field_overflow,
                    "date/time field value out of range: \"" + std::string(text_) + "\"");
    }

    /// Returns the astronomical year, in which 0 is 1 BC.
    std::int64_t full_year() const {
        if (century_ != 0 && (year_ == 0 || year_digits_ <= 2)) {
            std::int64_t const century = before_christ_ != 0 ? -century_ : century_, within = year_ % 100;
            if (year_ == 0) return century > 0 ? (century - 1) * 100 + 1 : century * 100 + 1;
            if (within == 0) return century * 100 + (century < 0);
            return century > 0 ? (century - 1) * 100 + within : (century + 1) * 100 - within + 1;
        }
        std::int64_t const year = before_christ_ != 0 ? -year_ : year_;
        return year < 0 ? year + 1 : year;
    }

    /// Returns the Monday of the first ISO week.
    static std::int64_t start_of_iso_year(std::int64_t year) {
        std::int64_t const fourth = days_from_civil({year, 1, 4});
        return fourth - (day_of_week(fourth) + 6) % 7;
    }

    /// A Julian day or an ISO week gives a whole date. Month and day replace its parts, and a day of the year fills in
    /// those that are still at their first value.
    std::int64_t date_in_days() const {
        std::int64_t year = full_year(), month = 1, day = 1, day_of_year = day_of_year_;
        auto const move_to = [&](std::int64_t days) {
            civil_date const date = civil_from_days(days);
            year = date.year, month = date.month, day = date.day;
        };
        bool const is_iso = convention_ == convention::iso_week;
        if (julian_ != 0) move_to(julian_ - julian_epoch_days);
        if (week_ != 0 && is_iso)
            move_to(start_of_iso_year(year) + (week_ - 1) * 7 + (weekday_ == 0 ? 0 : weekday_ > 1 ? weekday_ - 2 : 6));
        else if (week_ != 0) day_of_year = (week_ - 1) * 7 + 1;
        if (week_of_month_ != 0) day = (week_of_month_ - 1) * 7 + 1;
        else if (day_ != 0) day = day_;
        if (month_ != 0) month = month_;
        if (day_of_year != 0 && (month <= 1 || day <= 1)) {
            if (year == 0 && before_christ_ == 0)
                throw error(errc::invalid_datetime_format, "cannot calculate day of year without year information");
            if (is_iso) {
                move_to(start_of_iso_year(year) + day_of_year - 1);
            } else {
                int nth_month = 1;
                for (; nth_month <= 12 && day_of_year > days_in_month(year, nth_month); ++nth_month)
                    day_of_year -= days_in_month(year, nth_month);
                if (month <= 1) month = nth_month;
                if (day <= 1) day = day_of_year;
            }
        }
        if (month < 1 || month > 12 || day < 1 || day > days_in_month(year, static_cast<int>(month))) out_of_range();
        return days_from_civil({year, static_cast<int>(month), static_cast<int>(day)});
    }

    result put_together() const {
        std::int64_t hour = hour_ != 0 ? hour_ : second_of_day_ / 3600;
        std::int64_t const minute = minute_ != 0 ? minute_ : second_of_day_ % 3600 / 60,
                           second = second_ != 0 ? second_ : second_of_day_ % 60,
                           fraction = millisecond_ * 1000 + microsecond_;
        if (twelve_hours_) {
            if (hour < 1 || hour > 12) {
                throw error(errc::invalid_datetime_format,
                            "hour \"" + std::to_string(hour) + "\" is invalid for the 12-hour clock")
                    .with_hint("Use the 24-hour clock, or give an hour between 1 and 12.");
            }
            hour = hour % 12 + 12 * noon_;
        }
        std::int64_t const days = date_in_days();
        if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59 || fraction < 0 ||
            fraction >= microseconds_per_second)
            out_of_range();
        result moment{
            days, ((hour * 60 + minute) * 60 + second) * microseconds_per_second + fraction, {}, fraction_digits_};
        if (zone_sign_ == 0) return moment;
        if (zone_hour_ < 0 || zone_hour_ > 15 || zone_minute_ < 0 || zone_minute_ > 59)
            throw error({"22009"}, "time zone displacement out of range: \"" + std::string(text_) + "\"");
        moment.seconds_east = zone_sign_ * (zone_hour_ * 3600 + zone_minute_ * 60);
        return moment;
    }

    std::string_view text_;
    date_template const& form_;
    std::size_t at_ = 0;
    int skipped_ = 0;  ///< characters passed over beyond those the template asks for
    field year_ = 0, century_ = 0, before_christ_ = 0, month_ = 0, day_ = 0, day_of_year_ = 0, week_ = 0,
          week_of_month_ = 0;
    field weekday_ = 0;  ///< Sunday is 1.
    field julian_ = 0, hour_ = 0, minute_ = 0, second_ = 0, second_of_day_ = 0, millisecond_ = 0, microsecond_ = 0;
    field noon_ = 0, zone_hour_ = 0, zone_minute_ = 0;
    convention convention_ = convention::none;
    bool twelve_hours_ = false;
    int year_digits_ = 4, fraction_digits_ = -1;
    int zone_sign_ = 0;  ///< It stays 0 if the text has no offset.
};

}  // namespace detail

inline std::int64_t to_date_formatted(call_context& context, std::string_view text, std::string_view form_text) {
    auto const form = detail::date_template::of(form_text, context.settings);
    std::int64_t days = detail::date_reader(text, *form).read().days;
    if (!is_valid_date(days)) {
        throw error(errc::datetime_field_overflow, "date out of range: \"" + std::string(text) + "\"");
    }
    return days;
}
inline std::int64_t to_timestamp_formatted(call_context& context, std::string_view text, std::string_view form_text) {
    auto const form = detail::date_template::of(form_text, context.settings);
    auto read = detail::date_reader(text, *form).read();
    int128 local = int128{read.days} * microseconds_per_day + read.time;
    if (local < temporal_limits::timestamp_first || local >= temporal_limits::timestamp_end)
        throw_timestamp_out_of_range();
    auto microseconds = static_cast<std::int64_t>(local);
    std::int64_t const instant = read.seconds_east ? microseconds - *read.seconds_east * microseconds_per_second
                                                   : instant_from_local(microseconds, *context.settings.zone);
    if (!is_valid_timestamp(instant)) throw_timestamp_out_of_range();
    return round_fraction(instant, read.fraction_digits);
}

}  // namespace phantomdb::exec::functions
