/// @file Defines to_char for numbers and to_number: templates like 'FM9,999.00PR'.
///
/// A template is read into items once; printing walks over them with the digits of the number, already rounded to what
/// the template shows, at hand. The rules for blanks, signs and the decimal point are PostgreSQL's.
#pragma once

#include <phantomdb/functions/arithmetic.hpp>
#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/functions/template_cache.hpp>
#include <phantomdb/value/locale_settings.hpp>
#include <phantomdb/value/numeric_text.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec::functions {

namespace detail {

class number_template {
public:
    explicit number_template(std::string_view text) {
        long_loop pace;
        for (std::size_t at = 0; at < text.size(); pace.step(16)) at += read_item(text, at);
    }

    /// Throws `feature_not_supported` if the template has a pattern that the session's locales would change.
    static std::shared_ptr<number_template const> of(std::string_view text, format_settings const& settings) {
        auto form = cached_template<number_template>(text);
        if (settings.localized == 0) return form;
        if (form->has_local_point_) refuse_localized(settings, localized_text::separators);
        for (item const& one : form->items_) {
            if (one.kind == item_kind::group) refuse_localized(settings, localized_text::separators);
            if (one.kind == item_kind::currency) refuse_localized(settings, localized_text::currency_symbol);
        }
        return form;
    }

    bool is_roman() const { return roman_; }
    bool is_scientific() const { return scientific_; }
    bool fills() const { return !fill_mode_; }
    int digits_behind_point() const { return post_; }
    int shift() const { return multiply_; }
    void limit_digits_behind_point(int digits) { post_ = digits; }

    /// Prints a number given as digits with an optional point.
    std::string print(bool negative, std::string number) const {
        writer out(*this, negative, std::move(number));
        return out.write();
    }
    /// Digits before the point, those that V adds included.
    int digits_before_point() const { return pre_ + multiply_; }

    /// What stands for infinity and NaN in scientific notation.
    std::string unprintable() const {
        std::string out(static_cast<std::size_t>(pre_ + post_ + 6), '#');
        out[0] = ' ';
        out[static_cast<std::size_t>(pre_ + 1)] = '.';
        return out;
    }

    /// The number that `text` is under this template. Throws 22P02 where there is none and 22003 where it has too many digits.
    numeric read_number(std::string_view text, arena& memory) const;

private:
    class reader;

    enum class item_kind : std::uint8_t {
        nine,
        zero,
        point,
        comma,
        group,
        currency,
        minus,
        plus,
        sign,
        ordinal,
        literal
    };
    struct item {
        item_kind kind;
        std::string_view text{};  // of a literal; of an ordinal its letters
    };
    enum class sign_place : std::uint8_t { none, front, behind };

    [[noreturn]] static void fail(char const* message) { throw error(errc::syntax_error, message); }

    /// Takes one item from the template; how long it is.
    std::size_t read_item(std::string_view text, std::size_t at) {
        auto is = [&](std::string_view word) {
            return text.size() - at >= word.size() && phantomdb::detail::is_word(text.substr(at, word.size()), word);
        };
        char c = phantomdb::detail::to_lower(text[at]);
        switch (c) {
            case '9':
                if (brackets_) fail("\"9\" must be ahead of \"PR\"");
                items_.push_back({item_kind::nine});
                if (multiplies_) ++multiply_;
                else ++(decimal_ ? post_ : pre_);
                return 1;
            case '0':
                if (brackets_) fail("\"0\" must be ahead of \"PR\"");
                if (!zero_ && !decimal_) {
                    zero_ = true;
                    zero_start_ = pre_;
                }
                items_.push_back({item_kind::zero});
                ++(decimal_ ? post_ : pre_);
                zero_end_ = pre_ + post_;
                return 1;
            case '.':
            case 'd':
                if (decimal_) fail("multiple decimal points");
                if (multiplies_) fail("cannot use \"V\" and decimal point together");
                decimal_ = true;
                has_local_point_ = c == 'd';
                items_.push_back({item_kind::point});
                return 1;
            case ',': items_.push_back({item_kind::comma}); return 1;
            case 'g': items_.push_back({item_kind::group}); return 1;
            case 'l': items_.push_back({item_kind::currency}); return 1;
            case 'b': return 1;
            case 'v':
                if (decimal_) fail("cannot use \"V\" and decimal point together");
                multiplies_ = true;
                return 1;
            case 'e':
                if (!is("eeee")) break;
                if (scientific_) fail("cannot use \"EEEE\" twice");
                scientific_ = true;
                return 4;
            case 'f':
                if (!is("fm")) break;
                fill_mode_ = true;
                return 2;
            case 'r':
                if (!is("rn")) break;
                roman_ = true;
                roman_lower_ = text[at] == 'r';
                return 2;
            case 'm':
                if (!is("mi")) break;
                if (signs_) fail("cannot use \"S\" and \"MI\" together");
                minus_ = true;
                items_.push_back({item_kind::minus});
                return 2;
            case 'p':
                if (is("pl")) {
                    if (signs_) fail("cannot use \"S\" and \"PL\" together");
                    plus_ = true;
                    items_.push_back({item_kind::plus});
                    return 2;
                }
                if (!is("pr")) break;
                if (signs_ || plus_ || minus_) fail("cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together");
                brackets_ = true;
                return 2;
            case 's':
                if (is("sg")) {
                    if (signs_) fail("cannot use \"S\" and \"SG\" together");
                    minus_ = plus_ = true;
                    items_.push_back({item_kind::sign});
                    return 2;
                }
                if (is("sp")) return 2;  // spelled out: PostgreSQL passes over it, too
                if (signs_) fail("cannot use \"S\" twice");
                if (plus_ || minus_ || brackets_) fail("cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together");
                signs_ = true;
                sign_place_ = decimal_ ? sign_place::behind : sign_place::front;
                digits_before_sign_ = pre_;
                return 1;
            case 't':
                if (!is("th")) break;
                items_.push_back({item_kind::ordinal, text.substr(at, 2)});
                return 2;
            case '"': {
                std::size_t end = at + 1;
                while (end < text.size() && text[end] != '"') {
                    if (text[end] == '\\' && end + 1 < text.size()) ++end;
                    std::size_t size = character_size(text[end]);
                    items_.push_back({item_kind::literal, text.substr(end, size)});
                    end += size;
                }
                return end + 1 - at;
            }
            case '\\':
                if (at + 1 < text.size() && text[at + 1] == '"') {
                    items_.push_back({item_kind::literal, text.substr(at + 1, 1)});
                    return 2;
                }
                break;
            default: break;
        }
        std::size_t size = character_size(text[at]);
        items_.push_back({item_kind::literal, text.substr(at, size)});
        return size;
    }

    /// One printing.
    class writer {
    public:
        writer(number_template const& form, bool negative, std::string number)
            : form_(form),
              negative_(negative),
              number_(std::move(number)),
              brackets_(form.brackets_),
              sign_place_(form.sign_place_) {
            int pre = form_.digits_before_point();
            auto length = static_cast<int>(std::min(number_.find('.'), number_.size()));
            if (length < pre) {
                blanks_ = pre - length;
            } else if (length > pre) {
                number_.assign(static_cast<std::size_t>(pre + form_.post_ + 1), '#');
                number_[static_cast<std::size_t>(pre)] = '.';
            }
            if (form_.plus_ || form_.minus_) {
                sign_written_ = !(form_.plus_ && !form_.minus_);
            } else {
                if (!negative_ && form_.fill_mode_) brackets_ = false;
                sign_written_ = !negative_ && form_.fill_mode_ && !form_.signs_;
                if (sign_place_ == sign_place::front && pre == form_.digits_before_sign_) {
                    sign_place_ = sign_place::behind;
                }
            }
            count_ = form_.post_ + pre - 1;
            if (form_.fill_mode_ && form_.decimal_) {
                last_relevant_ = last_relevant_digit();
                int zero_end = form_.zero_end_ + form_.multiply_;
                if (last_relevant_ >= 0 && form_.zero_end_ > 0 && zero_end > blanks_) {
                    int last_zero = std::min(static_cast<int>(number_.size()) - 1, zero_end - blanks_);
                    last_relevant_ = std::max(last_relevant_, last_zero);
                }
            }
            if (!sign_written_ && blanks_ == 0) ++count_;
        }

        std::string write() {
            long_loop pace;
            for (auto const& one : form_.items_) {
                pace.step(16);
                switch (one.kind) {
                    case item_kind::nine:
                    case item_kind::zero:
                    case item_kind::point: digit(one.kind); break;
                    case item_kind::comma:
                    case item_kind::group:
                        if (inside_) out_ += ',';
                        else if (!form_.fill_mode_) out_ += ' ';
                        break;
                    case item_kind::currency: out_ += ' '; break;
                    case item_kind::minus:
                        if (negative_) out_ += '-';
                        else if (!form_.fill_mode_) out_ += ' ';
                        break;
                    case item_kind::plus:
                        if (!negative_) out_ += '+';
                        else if (!form_.fill_mode_) out_ += ' ';
                        break;
                    case item_kind::sign: out_ += negative_ ? '-' : '+'; break;
                    case item_kind::ordinal:
                        if (number_[0] != '#' && !negative_ && !form_.decimal_)
                            out_ += ordinal_suffix(number_, one.text);
                        break;
                    case item_kind::literal: out_ += one.text; break;
                }
            }
            if (end_) out_.resize(*end_);
            return out_;
        }

        /// "st", "nd", "rd" or "th" behind a number, in the case of `like`.
        static std::string ordinal_suffix(std::string_view number, std::string_view like) {
            char last = number.back();
            if (!phantomdb::detail::is_digit(last))
                throw error(errc::invalid_text_representation, "\"" + std::string(number) + "\" is not a number");
            bool teen = number.size() > 1 && number[number.size() - 2] == '1';
            std::string suffix = teen ? "th" : last == '1' ? "st" : last == '2' ? "nd" : last == '3' ? "rd" : "th";
            if (like[0] == 'T') suffix = {static_cast<char>(suffix[0] - 32), static_cast<char>(suffix[1] - 32)};
            return suffix;
        }

    private:
        char current() const { return at_ < number_.size() ? number_[at_] : '\0'; }
        bool relevant_is_point() const {
            return last_relevant_ >= 0 && number_[static_cast<std::size_t>(last_relevant_)] == '.';
        }
        /// '0.1' under '9.9' prints a blank for the 0.
        bool is_blank_before_point() const { return !form_.zero_ && at_ == 0 && number_[0] == '0' && form_.post_ != 0; }

        int last_relevant_digit() const {
            auto point = number_.find('.');
            if (point == number_.npos) return -1;
            std::size_t last = point;
            for (std::size_t i = point + 1; i < number_.size(); ++i) {
                if (number_[i] != '0') last = i;
            }
            return static_cast<int>(last);
        }

        void write_sign() {
            if (form_.signs_) {
                if (sign_place_ != sign_place::front) return;
                out_ += negative_ ? '-' : '+';
            } else if (brackets_) {
                out_ += negative_ ? '<' : ' ';
            } else if (negative_) {
                out_ += '-';
            } else if (!form_.fill_mode_) {
                out_ += ' ';
            }
            sign_written_ = true;
        }

        void digit(item_kind kind) {
            inside_ = false;
            bool zero_starts = form_.zero_ && form_.zero_start_ == position_;
            if (!sign_written_ && (position_ >= blanks_ || zero_starts) &&
                (!is_blank_before_point() || relevant_is_point())) {
                write_sign();
            }
            if (position_ < blanks_ && (!form_.zero_ || form_.zero_start_ > position_)) {
                if (!form_.fill_mode_) out_ += ' ';
            } else if (position_ < blanks_) {
                out_ += '0';
                inside_ = true;
            } else {
                if (current() == '.') {
                    if (!relevant_is_point() || form_.fill_mode_) out_ += '.';
                } else if (last_relevant_ >= 0 && static_cast<int>(at_) > last_relevant_ && kind != item_kind::zero) {
                    // trailing zeros that FM suppresses
                } else if (is_blank_before_point()) {
                    if (!form_.fill_mode_) out_ += ' ';
                    else if (relevant_is_point()) out_ += '0';
                } else if (current() != '\0') {
                    out_ += current();
                    inside_ = true;
                } else if (!end_) {
                    end_ = out_.size();
                }
                if (at_ < number_.size()) ++at_;
            }
            int end = count_ + (blanks_ ? 1 : 0) + (form_.decimal_ ? 1 : 0);
            if (last_relevant_ >= 0 && last_relevant_ == static_cast<int>(at_)) end = position_;
            if (position_ + 1 == end) {
                if (sign_written_ && brackets_) out_ += negative_ ? '>' : ' ';
                else if (form_.signs_ && sign_place_ == sign_place::behind) out_ += negative_ ? '-' : '+';
            }
            ++position_;
        }

        number_template const& form_;
        bool negative_;
        std::string number_, out_;
        /// Where a place had no digit any more ('9.'): PostgreSQL shows nothing from there on.
        std::optional<std::size_t> end_;
        bool brackets_;
        sign_place sign_place_;
        int blanks_ = 0, count_ = 0, position_ = 0, last_relevant_ = -1;
        bool sign_written_ = false, inside_ = false;
        std::size_t at_ = 0;
    };

    std::vector<item> items_;
    int pre_ = 0, post_ = 0, multiply_ = 0, zero_start_ = 0, zero_end_ = 0, digits_before_sign_ = 0;
    bool zero_ = false, decimal_ = false, fill_mode_ = false, roman_ = false, scientific_ = false, multiplies_ = false;
    bool signs_ = false, minus_ = false, plus_ = false, brackets_ = false;
    sign_place sign_place_ = sign_place::none;

public:
    bool roman_lower_ = false;
    bool has_local_point_ = false;
};

/// Reads a number along a template: each item takes what it stands for, or passes over what it does not know.
class number_template::reader {
public:
    reader(number_template const& form, std::string_view text) : form_(form), text_(text) {}

    numeric read(arena& memory) {
        for (auto const& one : form_.items_) {
            if (at_end()) break;
            take(one);
        }
        if (!digits_.empty() && digits_.back() == '.') digits_.pop_back();
        numeric const value = exact::parse(std::string(1, sign_) + digits_, memory);
        return exact::apply_modifier(value, numeric_type(form_.digits_before_point() + behind_, behind_), memory);
    }

private:
    bool at_end() const { return at_ >= text_.size(); }
    bool is_sign() const { return text_[at_] == '-' || text_[at_] == '+'; }
    static bool is_digit(char c) { return phantomdb::detail::is_digit(c); }

    void take(item const& one) {
        switch (one.kind) {
            case item_kind::nine:
            case item_kind::zero:
            case item_kind::point:
                take_digit(one.kind != item_kind::point);
                ++at_;
                break;
            case item_kind::comma:
            case item_kind::group:
                if (!form_.fill_mode_ && text_[at_] == ',') ++at_;
                break;
            case item_kind::currency: skip_others(1); break;
            case item_kind::ordinal: skip_others(2); break;
            case item_kind::minus: take_sign(text_[at_] == '-'); break;
            case item_kind::plus: take_sign(text_[at_] == '+'); break;
            case item_kind::sign: take_sign(is_sign()); break;
            case item_kind::literal: at_ += character_size(text_[at_]); break;
        }
    }

    void take_sign(bool there) {
        if (there) sign_ = text_[at_++];
        else skip_others(1);
    }
    /// Passes over `count` characters that cannot belong to a number.
    void skip_others(int count) {
        for (; count > 0 && !at_end(); --count) {
            if (std::string_view("0123456789.,+-").find(text_[at_]) != std::string_view::npos) return;
            at_ += character_size(text_[at_]);
        }
    }

    /// The place of a digit or of the point, up to the last character it takes.
    void take_digit(bool may_follow_sign) {
        if (text_[at_] == ' ') ++at_;
        if (at_end()) return;
        if (sign_ == ' ' && may_follow_sign && before_ + behind_ == 0) {
            if (is_sign()) sign_ = text_[at_++];
            else if (form_.brackets_ && text_[at_] == '<') sign_ = '-', ++at_;
        }
        if (at_end()) return;
        bool read = false;
        if (is_digit(text_[at_])) {
            if (point_ && behind_ == form_.post_) return;
            digits_ += text_[at_];
            ++(point_ ? behind_ : before_);
            read = true;
        } else if (form_.decimal_ && !point_ && text_[at_] == '.') {
            digits_ += '.';
            point_ = read = true;
        }
        if (sign_ != ' ' || before_ + behind_ == 0) return;
        // Where a number is shorter than its template, the sign behind it stands in the place of a digit.
        if (form_.signs_) {
            if (read && at_ + 1 < text_.size() && (text_[at_ + 1] == '-' || text_[at_ + 1] == '+'))
                sign_ = text_[++at_];
        } else if (!read && (form_.plus_ || form_.minus_) && is_sign()) {
            sign_ = text_[at_];
        }
    }

    number_template const& form_;
    std::string_view text_;
    std::size_t at_ = 0;
    std::string digits_;
    char sign_ = ' ';
    int before_ = 0, behind_ = 0;  // digits read on either side of the point
    bool point_ = false;
};

inline numeric number_template::read_number(std::string_view text, arena& memory) const {
    if (roman_) throw error(errc::feature_not_supported, "\"RN\" not supported for input");
    if (scientific_) throw error(errc::feature_not_supported, "\"EEEE\" not supported for input");
    numeric const value = reader(*this, text).read(memory);
    if (!multiplies_) return value;
    // PostgreSQL multiplies by 10 ^ -n, which has sixteen digits at least behind its point.
    numeric const factor =
        exact::round(exact::from_digits(false, "1", multiply_, memory), std::max(16, multiply_), memory);
    return exact::multiply(value, factor, memory);
}

inline std::string roman_number(std::int64_t value, bool lower, bool fill) {
    std::string out;
    if (value < 1 || value > 3999) {
        out.assign(15, '#');
        return out;
    }
    static constexpr struct {
        int value;
        char const* upper;
        char const* lower;
    } parts[] = {{1000, "M", "m"}, {900, "CM", "cm"}, {500, "D", "d"},  {400, "CD", "cd"}, {100, "C", "c"},
                 {90, "XC", "xc"}, {50, "L", "l"},    {40, "XL", "xl"}, {10, "X", "x"},    {9, "IX", "ix"},
                 {5, "V", "v"},    {4, "IV", "iv"},   {1, "I", "i"}};
    for (auto const& part : parts) {
        for (; value >= part.value; value -= part.value) out += lower ? part.lower : part.upper;
    }
    if (fill && out.size() < 15) out.insert(0, 15 - out.size(), ' ');
    return out;
}

/// `printf`'s e notation of decimal digits: one in front of the point, two at least in the exponent.
inline std::string scientific(numeric n, int digits) {
    arena memory;
    int const exponent = n == 0 ? 0 : exact::exponent_of(n) - 1;
    std::string const lead = exact::digits_of(n).substr(0, static_cast<std::size_t>(digits) + 2);
    numeric const mantissa = exact::from_digits(false, lead, std::ssize(lead) - 1, memory);
    char ending[16];
    std::snprintf(ending, sizeof ending, "e%+03d", exponent);
    return to_text(exact::round(mantissa, digits, memory)) + ending;
}

inline std::string print_numeric(numeric value, number_template const& form) {
    if (form.is_roman()) return roman_number(to_integer(value, type_id::int4), form.roman_lower_, form.fills());
    bool negative = value.is_negative();
    if (form.is_scientific()) {
        if (!value.is_finite()) return form.unprintable();
        return (negative ? "-" : " ") + scientific(value, form.digits_behind_point());
    }
    arena memory;
    if (form.shift() > 0) value = exact::multiply(value, exact::from_digits(false, "1", -form.shift(), memory), memory);
    numeric rounded = exact::round(value, form.digits_behind_point(), memory);
    std::string number = to_text(phantomdb::abs(rounded));
    negative = rounded.is_negative();
    return form.print(negative, number);
}

template <int Digits>
std::string print_double(double value, number_template form) {
    if (form.is_roman()) {
        bool is_small = std::fabs(value) < 100000;
        return roman_number(is_small ? static_cast<std::int64_t>(std::rint(value)) : 0, form.roman_lower_,
                            form.fills());
    }
    char text[512];
    if (form.is_scientific()) {
        if (!std::isfinite(value)) return form.unprintable();
        std::snprintf(text, sizeof text, "%+.*e", form.digits_behind_point(), value);
        if (text[0] == '+') text[0] = ' ';
        return text;
    }
    if (form.shift() > 0) value *= std::pow(10, form.shift());
    int length = std::snprintf(text, sizeof text, "%.0f", std::fabs(value));
    if (std::isinf(value)) length = static_cast<int>(std::string_view("Infinity").size());
    if (length >= Digits) form.limit_digits_behind_point(0);
    else if (length + form.digits_behind_point() > Digits) form.limit_digits_behind_point(Digits - length);
    std::snprintf(text, sizeof text, "%.*f", form.digits_behind_point(), value);
    bool negative = text[0] == '-';
    std::string number = std::isnan(value) ? "NaN" : std::isinf(value) ? "Infinity" : text + negative;
    return form.print(negative, number);
}

}  // namespace detail

inline std::string_view numeric_to_char(call_context& context, numeric value, std::string_view form) {
    return context.memory.copy(detail::print_numeric(value, *detail::number_template::of(form, context.settings)));
}
namespace detail {
/// Digits added by V must not overflow the type.
template <class Int>
std::string_view integer_to_char(call_context& context, std::int64_t value, std::string_view form) {
    auto const parsed = number_template::of(form, context.settings);
    std::int64_t shifted = value;
    for (int i = parsed->shift(); i > 0; --i) shifted = integers<Int>::multiply(shifted, 10);
    return context.memory.copy(print_numeric(numeric::from(value), *parsed));
}
}  // namespace detail
inline constexpr auto int4_to_char = &detail::integer_to_char<std::int32_t>;
inline constexpr auto int8_to_char = &detail::integer_to_char<std::int64_t>;
inline std::string_view float8_to_char(call_context& context, double value, std::string_view form) {
    return context.memory.copy(detail::print_double<15>(value, *detail::number_template::of(form, context.settings)));
}
inline std::string_view float4_to_char(call_context& context, double value, std::string_view form) {
    return context.memory.copy(detail::print_double<6>(value, *detail::number_template::of(form, context.settings)));
}
inline std::optional<numeric> to_number(call_context& context, std::string_view text, std::string_view form) {
    if (form.empty()) return std::nullopt;
    return detail::number_template::of(form, context.settings)->read_number(text, context.memory);
}

}  // namespace phantomdb::exec::functions
