/// @file Defines the functions and operators of regular expressions, and SIMILAR TO.
#pragma once

#include <phantomdb/functions/regex_cache.hpp>
#include <phantomdb/functions/text.hpp>
#include <phantomdb/value/array.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::exec::functions {

namespace detail {

/// A compiled expression at work on one text. Looks for cancellation while it searches.
class regex_search {
public:
    regex_search(call_context& context, std::string_view text, std::string_view pattern, regex::options with = {})
        : compiled_(compile_regex(pattern, with)),
          text_(text),
          look_{&context},
          steps_(look_),
          search_(*compiled_, text, steps_) {}
    regex_search(regex_search const&) = delete;

    std::string_view text() const { return text_; }
    std::size_t group_count() const { return compiled_->group_count(); }
    bool matches(std::size_t from = 0) { return search_.matches(from); }

    /// The groups of the first match at byte `from` or behind, number 0 being the whole; null if there is none. With
    /// `whole_only` there is no other.
    std::vector<regex::span> const* find(std::size_t from = 0, bool whole_only = false) {
        groups_.resize(whole_only ? 1 : group_count() + 1);
        return search_.find(from, groups_) ? &groups_ : nullptr;
    }

    /// Calls `visit(groups)` for one match after the other from byte `from` on, until it returns false.
    template <class Visit>
    void each(std::size_t from, bool whole_only, Visit visit) {
        while (from <= text_.size()) {
            auto const* groups = find(from, whole_only);
            if (!groups) return;
            regex::span const whole = groups->front();
            if (!visit(*groups)) return;
            from = whole.last;
            if (whole.first == whole.last) from += from < text_.size() ? character_size(text_[from]) : 1;
        }
    }

private:
    struct look_for_cancellation {
        call_context* context;
        void operator()() const { context->check_cancelled(); }
    };
    std::shared_ptr<regex::matcher> compiled_;
    std::string_view text_;
    look_for_cancellation look_;
    regex::meter steps_;
    regex::search search_;
    std::vector<regex::span> groups_;
};

inline constexpr regex::options ignoring_case{.ignore_case = true};

}  // namespace detail

inline bool text_matches(call_context& context, std::string_view text, std::string_view pattern) {
    return detail::regex_search(context, text, pattern).matches();
}
inline bool text_matches_nocase(call_context& context, std::string_view text, std::string_view pattern) {
    return detail::regex_search(context, text, pattern, detail::ignoring_case).matches();
}
inline bool text_not_matches(call_context& context, std::string_view text, std::string_view pattern) {
    return !text_matches(context, text, pattern);
}
inline bool text_not_matches_nocase(call_context& context, std::string_view text, std::string_view pattern) {
    return !text_matches_nocase(context, text, pattern);
}
inline constexpr auto bpchar_matches = &text_matches, name_matches = &text_matches;
inline constexpr auto bpchar_not_matches = &text_not_matches, name_not_matches = &text_not_matches;
inline constexpr auto bpchar_matches_nocase = &text_matches_nocase, name_matches_nocase = &text_matches_nocase;
inline constexpr auto bpchar_not_matches_nocase = &text_not_matches_nocase,
                      name_not_matches_nocase = &text_not_matches_nocase;

namespace detail {

/// Appends a replacement, in which \1 to \9 and \& stand for groups.
inline void append_replacement(std::string& out, std::string_view replacement, std::string_view text,
                               std::vector<regex::span> const& groups) {
    for (std::size_t at = 0; at < replacement.size(); ++at) {
        char c = replacement[at];
        if (c != '\\' || at + 1 == replacement.size()) {
            out += c;
            continue;
        }
        char next = replacement[at + 1];
        if (next == '\\') {
            out += '\\';
        } else if (next == '&' || (next >= '1' && next <= '9')) {
            auto group = static_cast<std::size_t>(next == '&' ? 0 : next - '0');
            if (group < groups.size() && groups[group].matched()) out += groups[group].of(text);
        } else {
            out += c;
            continue;
        }
        ++at;
    }
}

/// Where the character number `start`, counted from 1, begins; behind the end of the text if there is no such place.
inline std::size_t byte_of_start(std::string_view text, std::int64_t start) {
    auto const before = static_cast<std::size_t>(start - 1);
    if (before == 0) return 0;
    std::size_t const at = character_offset(text, before);
    return at < text.size() || character_count(text) == before ? at : text.size() + 1;
}

/// Replaces match number `which` (0: all of them) at or behind the byte `from`.
inline std::string_view replace_matches(call_context& context, regex_search& search, std::string_view replacement,
                                        std::size_t from, std::int64_t which) {
    std::string_view const text = search.text();
    bool const plain = replacement.find('\\') == replacement.npos;
    std::string out;
    std::size_t copied = 0;
    std::int64_t number = 0;
    bool replaced = false;
    search.each(from, plain, [&](std::vector<regex::span> const& groups) {
        if (++number < which) return true;
        replaced = true;
        out += text.substr(copied, groups[0].first - copied);
        if (plain) out += replacement;
        else append_replacement(out, replacement, text, groups);
        copied = groups[0].last;
        check_length(out.size());
        return which == 0;
    });
    if (!replaced) return text;
    out += text.substr(copied);
    check_length(out.size());
    return context.memory.copy(out);
}

[[noreturn]] inline void invalid_parameter(char const* parameter, std::int64_t value) {
    throw error(errc::invalid_parameter_value,
                std::string("invalid value for parameter \"") + parameter + "\": " + std::to_string(value));
}
inline std::int64_t at_least_one(char const* parameter, std::int64_t value) {
    if (value <= 0) invalid_parameter(parameter, value);
    return value;
}

/// Which match, and which group of it, regexp_substr and regexp_instr are asked for.
struct wanted_group {
    std::int64_t start = 1, number = 1, group = 0;
};

/// Not matched if there is none. Where the pattern has no groups, the whole match counts as its first.
inline regex::span find_group(regex_search& search, wanted_group const& wanted) {
    regex::span result;
    std::int64_t number = 0;
    auto const group = static_cast<std::size_t>(wanted.group == 1 && search.group_count() == 0 ? 0 : wanted.group);
    if (group > search.group_count()) return result;
    search.each(byte_of_start(search.text(), wanted.start), group == 0, [&](std::vector<regex::span> const& groups) {
        if (++number < wanted.number) return true;
        result = groups[group];
        return false;
    });
    return result;
}

inline std::int64_t option_at(call_arguments const& in, std::size_t i, std::int64_t otherwise) {
    return in.size() > i ? in[i].value.i : otherwise;
}
inline regex_options options_at(call_arguments const& in, std::size_t i, char const* function) {
    return in.size() > i ? parse_regex_options(in[i].value.t, false, function) : regex_options{};
}

}  // namespace detail

inline std::string_view regexp_replace(call_context& context, std::string_view text, std::string_view pattern,
                                       std::string_view replacement) {
    detail::regex_search search(context, text, pattern);
    return detail::replace_matches(context, search, replacement, 0, 1);
}
inline std::string_view regexp_replace_flags(call_context& context, std::string_view text, std::string_view pattern,
                                             std::string_view replacement, std::string_view flags) {
    if (!flags.empty() && flags[0] >= '0' && flags[0] <= '9') {
        throw error(errc::invalid_parameter_value,
                    "invalid regular expression option: \"" + std::string(flags.substr(0, 1)) + "\"")
            .with_hint(
                "If you meant to use regexp_replace() with a start parameter, cast the fourth argument to "
                "integer explicitly.");
    }
    auto const options = parse_regex_options(flags);
    detail::regex_search search(context, text, pattern, options.expression);
    return detail::replace_matches(context, search, replacement, 0, options.global ? 0 : 1);
}
/// Text, pattern, replacement, start, number of the match (0: all), flags.
inline std::string_view regexp_replace_from(call_context& context, call_arguments const& in) {
    auto const start = detail::at_least_one("start", in[3].value.i);
    bool const numbered = in.size() > 4;
    auto which = detail::option_at(in, 4, 1);
    if (which < 0) detail::invalid_parameter("n", which);
    auto const options = in.size() > 5 ? parse_regex_options(in[5].value.t) : regex_options{};
    if (!numbered && options.global) which = 0;
    detail::regex_search search(context, in[0].value.t, in[1].value.t, options.expression);
    return detail::replace_matches(context, search, in[2].value.t, detail::byte_of_start(search.text(), start), which);
}
inline constexpr auto regexp_replace_number = &regexp_replace_from, regexp_replace_number_flags = &regexp_replace_from;

inline std::int64_t regexp_count(call_context& context, call_arguments const& in) {
    auto const start = detail::at_least_one("start", detail::option_at(in, 2, 1));
    auto const options = detail::options_at(in, 3, "regexp_count()");
    detail::regex_search search(context, in[0].value.t, in[1].value.t, options.expression);
    std::int64_t matches = 0;
    search.each(detail::byte_of_start(search.text(), start), true,
                [&](std::vector<regex::span> const&) { return ++matches, true; });
    return matches;
}
inline constexpr auto regexp_count_from = &regexp_count, regexp_count_flags = &regexp_count;

inline bool regexp_like(call_context& context, call_arguments const& in) {
    auto const options = detail::options_at(in, 2, "regexp_like()");
    return detail::regex_search(context, in[0].value.t, in[1].value.t, options.expression).matches();
}
inline constexpr auto regexp_like_flags = &regexp_like;

/// Text, pattern, start, number of the match, flags, group.
inline std::optional<std::string_view> regexp_substr(call_context& context, call_arguments const& in) {
    detail::wanted_group wanted;
    wanted.start = detail::at_least_one("start", detail::option_at(in, 2, 1));
    wanted.number = detail::at_least_one("n", detail::option_at(in, 3, 1));
    wanted.group = detail::option_at(in, 5, 0);
    if (wanted.group < 0) detail::invalid_parameter("subexpr", wanted.group);
    auto const options = detail::options_at(in, 4, "regexp_substr()");
    detail::regex_search search(context, in[0].value.t, in[1].value.t, options.expression);
    auto const found = detail::find_group(search, wanted);
    return found.matched() ? std::optional{found.of(search.text())} : std::nullopt;
}
inline constexpr auto regexp_substr_from = &regexp_substr, regexp_substr_number = &regexp_substr,
                      regexp_substr_flags = &regexp_substr, regexp_substr_group = &regexp_substr;

/// Text, pattern, start, number of the match, whether the end is wanted, flags, group.
inline std::int64_t regexp_instr(call_context& context, call_arguments const& in) {
    detail::wanted_group wanted;
    wanted.start = detail::at_least_one("start", detail::option_at(in, 2, 1));
    wanted.number = detail::at_least_one("n", detail::option_at(in, 3, 1));
    auto const end_option = detail::option_at(in, 4, 0);
    if (end_option != 0 && end_option != 1) detail::invalid_parameter("endoption", end_option);
    wanted.group = detail::option_at(in, 6, 0);
    if (wanted.group < 0) detail::invalid_parameter("subexpr", wanted.group);
    auto const options = detail::options_at(in, 5, "regexp_instr()");
    detail::regex_search search(context, in[0].value.t, in[1].value.t, options.expression);
    auto const found = detail::find_group(search, wanted);
    if (!found.matched()) return 0;
    return text_length(search.text().substr(0, end_option ? found.last : found.first)) + 1;
}
inline constexpr auto regexp_instr_from = &regexp_instr, regexp_instr_number = &regexp_instr,
                      regexp_instr_end = &regexp_instr, regexp_instr_flags = &regexp_instr,
                      regexp_instr_group = &regexp_instr;

namespace detail {

/// The first group of the first match, or all of it where the pattern has no groups.
inline std::optional<std::string_view> first_group(regex_search& search) {
    auto const* groups = search.find();
    if (!groups) return std::nullopt;
    auto const& group = groups->size() > 1 ? (*groups)[1] : groups->front();
    return group.matched() ? std::optional{group.of(search.text())} : std::nullopt;
}

/// SIMILAR TO's pattern as a regular expression. The part of the text between two separators, the escape character and a
/// double quote, becomes a group; the part before them takes as little as it can.
std::string similar_pattern(std::string_view pattern, std::string_view escape);

}  // namespace detail

namespace detail {

/// Calls `visit` with the parts of the text between matches. Empty matches split between characters, but not at the ends.
template <class Visit>
void split_at_matches(regex_search& search, Visit const& visit) {
    std::string_view const text = search.text();
    std::size_t begin = 0;
    bool more = true;
    search.each(0, true, [&](std::vector<regex::span> const& groups) {
        regex::span const whole = groups[0];
        bool const empty = whole.first == whole.last;
        if (empty && (whole.first == text.size() || whole.last == begin)) return true;
        more = visit(text.substr(begin, whole.first - begin));
        begin = whole.last;
        return more;
    });
    if (more) visit(text.substr(begin));
}

/// The groups of a match as text[]; the whole match where the pattern has none.
inline std::string array_of_groups(std::string_view text, std::vector<regex::span> const& groups) {
    array_builder made(type_id::text);
    for (std::size_t i = groups.size() > 1 ? 1 : 0; i < groups.size(); ++i) {
        made.add(groups[i].matched() ? nullable_datum{datum{groups[i].of(text)}} : nullable_datum{});
    }
    return made.take();
}

}  // namespace detail

inline std::optional<std::string_view> regexp_match_flags(call_context& context, call_arguments const& in) {
    if (in.size() > 2 && in[2].value.t.find('g') != std::string_view::npos) {
        throw error(errc::invalid_parameter_value, "regexp_match() does not support the \"global\" option")
            .with_hint("Use the regexp_matches function instead.");
    }
    auto const options = detail::options_at(in, 2, "regexp_match()");
    detail::regex_search search(context, in[0].value.t, in[1].value.t, options.expression);
    auto const* const groups = search.find();
    if (!groups) return std::nullopt;
    return context.memory.copy(detail::array_of_groups(search.text(), *groups));
}
inline constexpr auto regexp_match = &regexp_match_flags;

inline std::string_view regexp_split_to_array_flags(call_context& context, call_arguments const& in) {
    auto const options = detail::options_at(in, 2, "regexp_split_to_array()");
    detail::regex_search search(context, in[0].value.t, in[1].value.t, options.expression);
    array_builder made(type_id::text);
    detail::split_at_matches(search, [&](std::string_view part) { return made.add(datum{part}), true; });
    return context.memory.copy(made.take());
}
inline constexpr auto regexp_split_to_array = &regexp_split_to_array_flags;

inline std::optional<std::string_view> substring_regex(call_context& context, std::string_view text,
                                                       std::string_view pattern) {
    detail::regex_search search(context, text, pattern);
    return detail::first_group(search);
}
inline std::optional<std::string_view> substring_similar(call_context& context, std::string_view text,
                                                         std::string_view pattern, std::string_view escape) {
    detail::regex_search search(context, text, detail::similar_pattern(pattern, escape));
    return detail::first_group(search);
}
inline std::string_view similar_to_escape(call_context& context, std::string_view pattern) {
    return context.memory.copy(detail::similar_pattern(pattern, "\\"));
}
inline std::string_view similar_to_escape_with(call_context& context, std::string_view pattern,
                                               std::string_view escape) {
    return context.memory.copy(detail::similar_pattern(pattern, escape));
}

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec {
PHANTOMDB_REGEX_FUNCTIONS(PHANTOMDB_SCALAR)
}  // namespace phantomdb::exec
