/// @file Defines what instance/settings.hpp declares.
#pragma once

#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/instance/setting_groups.hpp>
#include <phantomdb/instance/setting_table.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/plan/rewrite_names.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/value/interval_text.hpp>
#include <phantomdb/value/locale_settings.hpp>
#include <phantomdb/value/named_time_zone.hpp>
#include <phantomdb/value/zone_abbreviations.hpp>

#include <boost/algorithm/string/predicate.hpp>

#include <charconv>
#include <cmath>
#include <cstdlib>

namespace phantomdb::sql {

namespace {

using boost::algorithm::iequals;

/// Without a locale, which would be asked for each letter of each setting of each new session.
std::string lower(std::string_view text) {
    std::string folded(text);
    for (char& c : folded) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return folded;
}

struct unit_factor {
    std::string_view name;
    double in_base;  // milliseconds for times, kilobytes for memory
};
constexpr unit_factor time_units[] = {{"us", 0.001},   {"ms", 1},        {"s", 1000},
                                      {"min", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
constexpr unit_factor memory_units[] = {{"B", 1.0 / 1024}, {"kB", 1},          {"MB", 1024},
                                        {"GB", 1048576},   {"TB", 1073741824}, {"8kB", 8}};

bool is_time(std::string_view unit) { return unit == "ms" || unit == "s" || unit == "min"; }

double factor_of(std::string_view unit, std::string_view wanted) {
    auto search = [&](auto const& table) {
        for (auto const& u : table) {
            if (u.name == wanted) return u.in_base;
        }
        return 0.0;
    };
    return is_time(unit) ? search(time_units) : search(memory_units);
}

error invalid_value(setting_definition const& definition, std::string_view text) {
    return error(errc::invalid_parameter_value,
                 "invalid value for parameter \"" + std::string(definition.name) + "\": \"" + std::string(text) + "\"");
}
[[noreturn]] void throw_invalid(setting_definition const& definition, std::string_view text, std::string detail = {}) {
    throw invalid_value(definition, text).with_detail(std::move(detail));
}

std::string canonical_table_method(setting_definition const& definition, std::string_view text) {
    if (text.empty()) {
        throw invalid_value(definition, text).with_detail(std::string(definition.name) + " cannot be empty.");
    }
    if (!find_table_method(text)) {
        throw invalid_value(definition, text)
            .with_detail("Table access method \"" + std::string(text) + "\" does not exist.");
    }
    return std::string(text);
}

std::string canonical_integer(setting_definition const& definition, std::string_view text) {
    std::size_t begin = text.find_first_not_of(' ');
    if (begin == std::string_view::npos) throw_invalid(definition, text);
    std::string_view rest = text.substr(begin);
    double number = 0;
    auto [end, problem] = float_from_chars(rest.data(), rest.data() + rest.size(), number);
    if (problem != std::errc{}) throw_invalid(definition, text);
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    while (!rest.empty() && rest.front() == ' ') rest.remove_prefix(1);
    while (!rest.empty() && rest.back() == ' ') rest.remove_suffix(1);
    if (!rest.empty()) {
        double from = definition.unit.empty() ? 0 : factor_of(definition.unit, rest);
        if (from == 0 && !definition.unit.empty()) {
            throw invalid_value(definition, text)
                .with_hint(is_time(definition.unit)
                               ? "Valid units for this parameter are \"us\", \"ms\", \"s\", \"min\", \"h\", and \"d\"."
                               : "Valid units for this parameter are \"B\", \"kB\", \"MB\", \"GB\", and \"TB\".");
        }
        if (from == 0) throw_invalid(definition, text);
        number = number * from / factor_of(definition.unit, definition.unit);
    }
    number = std::nearbyint(number);
    if (!(std::abs(number) < 9.2e18)) throw invalid_value(definition, text).with_hint("Value exceeds integer range.");
    if (definition.is_bounded() && std::abs(number) > 2147483647.0 && definition.maximum <= INT32_MAX) {
        throw invalid_value(definition, text).with_hint("Value exceeds integer range.");
    }
    if (!definition.is_bounded()) return std::to_string(static_cast<std::int64_t>(number));
    if (number < static_cast<double>(definition.minimum) || number > static_cast<double>(definition.maximum)) {
        std::string unit = definition.unit.empty() ? "" : " " + std::string(definition.unit);
        auto value = static_cast<std::int64_t>(number);
        throw error(errc::invalid_parameter_value,
                    std::to_string(value) + unit + " is outside the valid range for parameter \"" +
                        std::string(definition.name) + "\" (" + std::to_string(definition.minimum) + " .. " +
                        std::to_string(definition.maximum) + ")");
    }
    return std::to_string(static_cast<std::int64_t>(number));
}

/// `ISO, MDY`: the style, and the order of the fields. What `text` says nothing of stays as `before` has it.
std::string canonical_date_style(setting_definition const& definition, std::string_view text,
                                 std::string const& before) {
    auto const comma = before.find(", ");
    std::string style = before.substr(0, comma), order = before.substr(comma + 2);
    std::string_view said_style, said_order;
    auto say = [&](std::string_view& said, std::string& held, std::string_view what) {
        if (!said.empty() && said != what) {
            throw invalid_value(definition, text).with_detail("Conflicting \"datestyle\" specifications.");
        }
        held = said = what;
    };
    for (std::string const& word : split_identifiers(text)) {
        if (word == "iso") say(said_style, style, "ISO");
        else if (word == "sql") say(said_style, style, "SQL");
        else if (word.starts_with("postgres")) say(said_style, style, "Postgres");
        else if (word == "german") {
            say(said_style, style, "German");
            if (said_order.empty()) order = "DMY";
        } else if (word == "ymd") say(said_order, order, "YMD");
        else if (word == "dmy" || word.starts_with("euro")) say(said_order, order, "DMY");
        else if (word == "mdy" || word == "us" || word.starts_with("noneuro")) say(said_order, order, "MDY");
        else if (word == "default") {
            if (said_style.empty()) style = "ISO";
            if (said_order.empty()) order = "MDY";
        } else throw invalid_value(definition, text).with_detail("Unrecognized key word: \"" + word + "\".");
    }
    return style + ", " + order;
}

/// The zone that TimeZone names. A number of hours, and `INTERVAL '…'`, which SET TIME ZONE INTERVAL leaves, count east
/// of UTC; a name with an offset (`UTC+2`, `+02:00`) is a POSIX one and counts west. Where it is none: null, and `detail`
/// may say why.
time_zone const* zone_named(std::string_view text, std::string& detail) {
    constexpr double end_of_offsets = 168;  // hours
    auto offset = [&](double hours) -> time_zone const* {
        if (std::abs(hours) < end_of_offsets) return &fixed_offset_zone(static_cast<std::int32_t>(hours * 3600));
        detail = "UTC timezone offset is out of range.";
        return nullptr;
    };
    if (iequals(text, "local") || iequals(text, "default")) return &utc_time_zone();
    if (iequals(text.substr(0, 8), "interval")) {
        text.remove_prefix(8);
        while (text.starts_with(' ')) text.remove_prefix(1);
        if (text.size() < 2 || text.front() != '\'' || text.find('\'', 1) != text.size() - 1) return nullptr;
        interval const span = parse_interval(text.substr(1, text.size() - 2));
        if (span.months != 0) detail = "Cannot specify months in time zone interval.";
        else if (span.days != 0) detail = "Cannot specify days in time zone interval.";
        else return offset(static_cast<double>(span.microseconds / microseconds_per_second) / 3600);
        return nullptr;
    }
    std::string const digits(text);
    char* end = nullptr;
    double const hours = std::strtod(digits.c_str(), &end);
    if (end != digits.c_str() && end == digits.c_str() + digits.size()) return offset(hours);
    return find_named_time_zone(text);
}

std::string shortest_real(double number) {
    char text[32];
    auto [end, problem] = std::to_chars(text, text + sizeof text, number);
    return {text, problem == std::errc{} ? end : text};
}

std::string canonical_rewrites(setting_definition const& definition, std::string_view text) {
    std::string known = "all", chosen;
    for (std::string_view const name : plan::rewrite_names) known += ", " + std::string(name);
    for (std::string const& name : split_identifiers(text)) {
        if (name.empty()) continue;
        if (name != "all" && std::ranges::count(plan::rewrite_names, std::string_view(name)) == 0) {
            throw invalid_value(definition, text).with_hint("Available values: " + known + ".");
        }
        chosen += (chosen.empty() ? "" : ", ") + name;
    }
    return chosen;
}

std::string canonical(setting_definition const& definition, std::string_view text, std::string const& before) {
    if (definition.name == "DateStyle") return canonical_date_style(definition, text, before);
    if (definition.name == "default_table_access_method") return canonical_table_method(definition, text);
    if (definition.name == "phantomdb.skip_rewrites") return canonical_rewrites(definition, text);
    if (definition.name == "phantomdb.otlp_endpoint" && !text.empty() &&
        (!text.starts_with("http://") || text.find_first_of("@ \r\n") != text.npos)) {
        throw error(errc::invalid_parameter_value, "invalid value for parameter \"phantomdb.otlp_endpoint\"")
            .with_hint("Write http://HOST[:PORT][/PATH]. For TLS or a login, go through a collector on this machine.");
    }
    if (definition.name == "default_tablespace" && !text.empty() && text != "pg_default") {
        throw invalid_value(definition, text).with_detail("Tablespace \"" + std::string(text) + "\" does not exist.");
    }
    if (definition.name == "TimeZone") {
        std::string detail;
        auto const* zone = zone_named(text, detail);
        if (!zone) {
            throw invalid_value(definition, text)
                .with_detail(detail)
                .with_hint(phantomdb::detail::missing_zone_hint(&find_named_time_zone));
        }
        return std::string(zone->name());
    }
    if (definition.name == "client_encoding") {
        auto const found = find_encoding(text);
        if (!found) throw_invalid(definition, text);
        return std::string(found->name);
    }
    switch (definition.kind) {
        case setting_kind::boolean: {
            int value = boolean_word(text);
            if (value < 0) {
                throw error(errc::invalid_parameter_value,
                            "parameter \"" + std::string(definition.name) + "\" requires a Boolean value");
            }
            return value ? "on" : "off";
        }
        case setting_kind::integer: return canonical_integer(definition, text);
        case setting_kind::real: {
            double number = 0;
            auto [end, problem] = float_from_chars(text.data(), text.data() + text.size(), number);
            if (problem != std::errc{}) throw_invalid(definition, text);
            std::string_view unit(end, static_cast<std::size_t>(text.data() + text.size() - end));
            while (unit.starts_with(' ')) unit.remove_prefix(1);
            double const factor = definition.unit.empty() ? 0 : factor_of(definition.unit, unit);
            if (!unit.empty() && factor == 0) throw_invalid(definition, text);
            if (!unit.empty()) number *= factor / factor_of(definition.unit, definition.unit);
            bool const outside = definition.is_bounded() ? number < static_cast<double>(definition.minimum) ||
                                                               number > static_cast<double>(definition.maximum)
                                                         : !(number >= static_cast<double>(definition.minimum));
            if (outside) {
                throw error(errc::invalid_parameter_value,
                            std::string(text) + " is outside the valid range for parameter \"" +
                                std::string(definition.name) + "\" (" + std::to_string(definition.minimum) + " .. " +
                                (definition.is_bounded() ? std::to_string(definition.maximum) : "1.79769e+308") + ")");
            }
            return unit.empty() ? std::string(text) : shortest_real(number);
        }
        case setting_kind::choice: {
            std::string_view rest = definition.choices;
            while (!rest.empty()) {
                std::string_view one = rest.substr(0, rest.find(','));
                if (iequals(one, text)) return std::string(one);
                rest.remove_prefix(std::min(rest.size(), one.size() + 1));
            }
            int word = boolean_word(text);  // choices with on and off take booleans' other spellings too
            if (word >= 0 && definition.choices.find(word ? "on" : "off") != std::string_view::npos)
                return word ? "on" : "off";
            std::string list(definition.choices);
            for (std::size_t at = 0; (at = list.find(',', at)) != std::string::npos; at += 2) list.insert(at + 1, " ");
            throw error(errc::invalid_parameter_value,
                        "invalid value for parameter \"" + lower(definition.name) + "\": \"" + std::string(text) + "\"")
                .with_hint("Available values: " + list + ".");
        }
        case setting_kind::text: break;
    }
    return std::string(text);
}

// 90000 ms prints as 90s: the largest unit that divides the value.
std::string with_unit(setting_definition const& definition, std::string const& text) {
    if (definition.unit.empty() || text == "0" || text.starts_with('-')) return text;
    std::int64_t value = std::stoll(text);
    auto shortest = [&](auto const& units) {
        double base = factor_of(definition.unit, definition.unit);
        std::string best = text + std::string(definition.unit);
        for (auto const& unit : units) {
            if (unit.in_base < base || unit.name == "8kB") continue;
            auto step = static_cast<std::int64_t>(unit.in_base / base);
            if (step > 0 && value % step == 0) best = std::to_string(value / step) + std::string(unit.name);
        }
        return best;
    };
    if (definition.unit == "8kB") {
        std::int64_t kilobytes = value * 8;
        if (kilobytes % 1048576 == 0) return std::to_string(kilobytes / 1048576) + "GB";
        return kilobytes % 1024 == 0 ? std::to_string(kilobytes / 1024) + "MB" : std::to_string(kilobytes) + "kB";
    }
    return is_time(definition.unit) ? shortest(time_units) : shortest(memory_units);
}

/// Why a session may not change a setting.
[[noreturn]] void throw_fixed(setting_definition const& definition) {
    std::string_view when = definition.context == setting_context::postmaster ? " without restarting the server"
                            : definition.context == setting_context::sighup   ? " now"
                                                                              : "";
    throw error(errc::cant_change_runtime_param,
                "parameter \"" + std::string(definition.name) + "\" cannot be changed" + std::string(when));
}

[[noreturn]] void throw_unknown(std::string_view name) {
    throw error(errc::undefined_object, "unrecognized configuration parameter \"" + std::string(name) + "\"");
}

}  // namespace

std::vector<setting_definition> const& setting_definitions() { return setting_table(); }

setting_definition const* find_setting(std::string_view name) {
    static std::map<std::string, setting_definition const*, std::less<>> const by_name = [] {
        std::map<std::string, setting_definition const*, std::less<>> made;
        for (auto const& definition : setting_definitions()) made.emplace(lower(definition.name), &definition);
        return made;
    }();
    auto found = by_name.find(lower(name));
    return found == by_name.end() ? nullptr : found->second;
}

std::string canonical_setting(setting_definition const& definition, std::string_view text, std::string const& before) {
    return canonical(definition, text, before);
}

bool setting_definition::is_vain(std::string_view value) const { return description == no_effect && value != initial; }

bool setting_definition::may_be_in_files() const {
    if (context == setting_context::internal) return false;
    for (std::string_view fixed : {"config_file", "data_directory", "transaction_isolation", "transaction_read_only",
                                   "transaction_deferrable", "role"}) {
        if (name == fixed) return false;
    }
    return true;
}

int boolean_word(std::string_view text) {
    std::string word = lower(text);
    auto begins = [&](std::string_view whole, std::size_t least) {
        return word.size() >= least && whole.substr(0, word.size()) == word;
    };
    if (begins("true", 1) || begins("yes", 1) || word == "on" || word == "1") return 1;
    if (begins("false", 1) || begins("no", 1) || begins("off", 2) || word == "0") return 0;
    return -1;
}

session_settings::session_settings() {
    for (auto const& definition : setting_definitions()) {
        held made;
        made.definition = &definition;
        made.initial = made.session = std::string(definition.initial);
        std::string key = lower(definition.name);
        held_[key] = made;
        apply(key, made);
    }
}

session_settings::held const* session_settings::lookup(std::string_view name) const {
    auto found = held_.find(lower(name));
    return found == held_.end() ? nullptr : &found->second;
}

session_settings::held& session_settings::find(std::string_view name) {
    std::string key = lower(name);
    if (key == "time zone") key = "timezone";
    auto found = held_.find(key);
    if (found == held_.end()) {
        if (name.find('.') == std::string_view::npos || key.starts_with("phantomdb.")) throw_unknown(name);
        found = held_.emplace(key, held{}).first;
    }
    return found->second;
}

void session_settings::require_right(held const& what) const {
    if (!what.definition) return;
    if (!what.definition->in_session()) throw_fixed(*what.definition);
    if (what.definition->context == setting_context::superuser && is_superuser && !is_superuser()) {
        throw error(errc::insufficient_privilege,
                    "permission denied to set parameter \"" + std::string(what.definition->name) + "\"");
    }
}

bool session_settings::is_known(std::string_view name) const { return lookup(name) != nullptr; }

std::string session_settings::show(std::string_view name) const {
    auto const* found = lookup(name);
    if (!found) throw_unknown(name);
    if (found->definition && found->definition->kind == setting_kind::integer)
        return with_unit(*found->definition, found->now());
    if (found->definition && found->definition->kind == setting_kind::real && !found->definition->unit.empty() &&
        found->now() != "0" && !found->now().starts_with('-')) {
        return found->now() + std::string(found->definition->unit);
    }
    return found->now();
}

std::string session_settings::raw(std::string_view name) const {
    auto const* found = lookup(name);
    if (!found) throw_unknown(name);
    return found->now();
}

void session_settings::set(std::string_view name, std::string_view text, scope where) {
    held& what = find(name);
    require_right(what);
    set(name, what, what.definition ? canonical(*what.definition, text, what.now()) : std::string(text), where);
}

void session_settings::set_role(std::string_view name, std::string_view text, scope where) {
    set(name, find(name), std::string(text), where);
}

void session_settings::set(std::string_view name, held& what, std::string value, scope where) {
    held next = what;
    if (where == scope::transaction) {
        next.local = std::move(value);
        next.has_local = true;
    } else {
        next.session = std::move(value);
        next.has_local = false;
        next.is_set = true;
    }
    change(lower(name), what, std::move(next));
}

void session_settings::reset(std::string_view name) {
    held& what = find(name);
    require_right(what);
    held next = what;
    next.session = next.initial;
    next.has_local = next.is_set = false;
    change(lower(name), what, std::move(next));
}

void session_settings::reset_all() {
    for (auto& [key, what] : held_) {
        if ((!what.is_set && !what.has_local) || (what.definition && !what.definition->in_session())) continue;
        if (is_transaction_mode(key) || key == "session_authorization") continue;
        held next = what;
        next.session = next.initial;
        next.has_local = next.is_set = false;
        change(key, what, std::move(next));
    }
}

void session_settings::set_initial(std::string_view name, std::string_view text, setting_source source) {
    held& what = find(name);
    require_right(what);
    what.initial_source = source;
    what.file.clear();
    what.line = 0;
    what.initial = what.session = what.definition ? canonical(*what.definition, text, what.now()) : std::string(text);
    apply(lower(name), what);
}

void session_settings::set_internal(std::string_view name, std::string_view text) {
    held& what = find(name);
    bool const differs = what.now() != text;
    what.initial = what.session = std::string(text);
    what.initial_source = setting_source::override_;
    what.has_local = false;
    apply(lower(name), what);
    if (differs && what.definition && what.definition->reported && on_reported_change) {
        on_reported_change(what.definition->name, what.now());
    }
}

void session_settings::configure(configured_values const& values) {
    auto take = [&](std::string const& key, held& what, configured_value const& from) {
        if (what.initial_source > setting_source::command_line) return;
        bool differs = !what.is_set && what.session != from.text;
        what.initial = from.text;
        what.initial_source = from.source;
        what.file = from.file;
        what.line = from.line;
        what.pending_restart = from.pending_restart;
        if (!differs) return;
        what.session = from.text;
        apply(key, what);
        if (what.definition && what.definition->reported && on_reported_change) {
            on_reported_change(what.definition->name, what.now());
        }
    };
    for (auto& [key, what] : held_) {
        if (values.contains(key)) continue;
        take(key, what, {what.definition ? std::string(what.definition->initial) : std::string(), {}, {}, 0, false});
    }
    for (auto const& [key, value] : values) take(key, held_.try_emplace(key).first->second, value);
}

session_settings::details session_settings::describe(std::string_view name) const {
    auto const* found = lookup(name);
    if (!found) throw_unknown(name);
    bool own = found->is_set || found->has_local;
    details made{found->now(), found->initial, own ? setting_source::session : found->initial_source, {}, 0, false};
    made.pending_restart = found->pending_restart;
    if (!own) made.file = found->file, made.line = found->line;
    return made;
}

void session_settings::change(std::string const& key, held& what, held next) {
    undo_.push_back({key, what});
    bool differs = what.now() != next.now();
    what = std::move(next);
    apply(key, what);
    if (differs && what.definition && what.definition->reported && on_reported_change) {
        on_reported_change(what.definition->name, what.now());
    }
}

void session_settings::rollback_to(std::size_t mark) {
    while (undo_.size() > mark) {
        undo_step step = std::move(undo_.back());
        undo_.pop_back();
        held& what = held_[step.key];
        bool differs = what.now() != step.before.now();
        what = std::move(step.before);
        apply(step.key, what);
        if (differs && what.definition && what.definition->reported && on_reported_change) {
            on_reported_change(what.definition->name, what.now());
        }
    }
}

bool session_settings::was_set_since(std::size_t mark, std::string_view name) const {
    std::string const key = lower(name);
    // Only SET LOCAL leaves a local value. What a step has left is what the next step for that setting has found.
    held const* after = lookup(name);
    for (std::size_t i = undo_.size(); after != nullptr && i-- > mark;) {
        if (undo_[i].key != key) continue;
        if (!after->has_local) return true;
        after = &undo_[i].before;
    }
    return false;
}

void session_settings::rollback() { rollback_to(0); }

void session_settings::commit() {
    for (auto const& step : undo_) {
        held& what = held_[step.key];
        if (!what.has_local) continue;
        bool differs = what.local != what.session;
        what.has_local = false;
        apply(step.key, what);
        if (differs && what.definition && what.definition->reported && on_reported_change) {
            on_reported_change(what.definition->name, what.now());
        }
    }
    undo_.clear();
}

void session_settings::apply(std::string const& key, held const& what) {
    std::string const& now = what.now();
    for (std::string_view bound :
         {"timezone", "datestyle", "intervalstyle", "search_path", "role", "session_authorization",
          "phantomdb.skip_rewrites", "array_nulls", "quote_all_identifiers", "lc_monetary", "lc_numeric", "lc_time",
          "plpgsql.extra_errors", "plpgsql.extra_warnings", "row_security"}) {
        if (key == bound) ++binding_version_;
    }
    if ((key == "role" || key == "session_authorization") && on_role_change) on_role_change();
    if (key == "timezone") {
        std::string detail;
        auto const* zone = zone_named(now, detail);
        active_.formats.zone = zone ? zone : &utc_time_zone();
        active_.formats.find_zone = &find_named_time_zone;
    } else if (key == "datestyle") {
        active_.formats.order = now.ends_with("DMY")   ? date_order::dmy
                                : now.ends_with("YMD") ? date_order::ymd
                                                       : date_order::mdy;
        active_.formats.dates = now.starts_with("ISO")   ? date_style::iso
                                : now.starts_with("SQL") ? date_style::sql
                                : now.starts_with("Ger") ? date_style::german
                                                         : date_style::postgres;
    } else if (key == "intervalstyle") {
        active_.formats.intervals = now == "postgres"           ? interval_style::postgres
                                    : now == "postgres_verbose" ? interval_style::postgres_verbose
                                    : now == "sql_standard"     ? interval_style::sql_standard
                                                                : interval_style::iso_8601;
    } else if (key == "client_encoding") {
        active_.client_encoding = find_encoding(now).value();
    } else if (key == "extra_float_digits") {
        active_.formats.extra_float_digits = std::stoi(now);
    } else if (key == "array_nulls") {
        active_.formats.refuses_array_nulls = now == "off";
    } else if (key == "xmloption") {
        active_.formats.requires_xml_documents = now == "document";
    } else if (key == "quote_all_identifiers") {
        active_.formats.quotes_all_identifiers = now == "on";
    } else if (key.starts_with("lc_")) {
        apply_locale_setting(active_.formats, key, now);
    } else if (key == "bytea_output") {
        active_.formats.bytea_output = now == "hex" ? bytea_format::hex : bytea_format::escape;
    } else if (key == "search_path") {
        active_.search_path = split_identifiers(now);
    } else if (key == "statement_timeout") {
        active_.statement_timeout_ms = std::stoll(now);
    } else if (key == "idle_session_timeout") {
        active_.idle_session_timeout_ms = std::stoll(now);
    } else if (key == "idle_in_transaction_session_timeout") {
        active_.idle_in_transaction_timeout_ms = std::stoll(now);
    } else if (key == "log_min_duration_statement") {
        active_.log_min_duration_ms = std::stoll(now);
    } else if (key == "phantomdb.slow_plan") {
        active_.slow_plan_ms = std::stoll(now);
    } else if (key == "auto_explain.log_min_duration") {
        active_.logged_plan_ms = std::stoll(now);
    } else if (key == "work_mem") {
        active_.work_memory_kb = std::stoll(now);
    } else if (key == "phantomdb.operator_memory") {
        active_.operator_memory_kb = std::stoll(now);
    } else if (key == "max_parallel_workers_per_gather") {
        active_.workers_per_query = std::stoul(now);
    } else if (key == "max_parallel_maintenance_workers") {
        active_.maintenance_workers = std::stoul(now);
    } else if (key == "max_parallel_workers") {
        active_.workers_in_all = std::stoul(now);
    } else if (key == "force_parallel_mode") {
        active_.forces_workers = now != "off";
    } else if (key == "temp_file_limit") {
        active_.temp_file_limit_kb = std::stoll(now);
    } else if (key == "log_temp_files") {
        active_.logged_temp_file_kb = std::stoll(now);
    } else if (key == "deadlock_timeout") {
        active_.deadlock_timeout_ms = std::stoll(now);
    } else if (key == "phantomdb.track_statements") {
        active_.tracks_statements = now == "on";
    } else if (key == "log_duration") {
        active_.logs_durations = now == "on";
    } else if (key == "log_lock_waits") {
        active_.logs_lock_waits = now == "on";
    } else if (key == "log_statement") {
        active_.log_statement = now == "all"   ? logged_statements::all
                                : now == "mod" ? logged_statements::mod
                                : now == "ddl" ? logged_statements::ddl
                                               : logged_statements::nothing;
    } else if (key == "lock_timeout") {
        active_.lock_timeout_ms = std::stoll(now);
    } else if (key == "session_replication_role") {
        active_.as_replica = now == "replica";
    } else if (key == "synchronous_commit") {
        active_.synchronous_commit = now != "off";
    } else if (key == "phantomdb.read_consistency") {
        active_.reads_locally = now != "linearizable";
    } else if (key == "phantomdb.spread_queries") {
        active_.spreads_queries = now == "on";
    } else if (key == "phantomdb.on_follower") {
        active_.writes_anywhere = now == "serve";
    } else if (key == "phantomdb.max_staleness") {
        active_.max_staleness_ms = std::stoll(now);
    } else if (key == "phantomdb.cluster_timeout") {
        active_.cluster_timeout_ms = std::stoll(now);
    } else if (key == "default_transaction_read_only") {
        active_.default_read_only = now == "on";
    } else if (key == "default_transaction_deferrable") {
        active_.default_deferrable = now == "on";
    } else if (key == "default_transaction_isolation") {
        active_.default_isolation = now;
    } else if (key == "standard_conforming_strings") {
        active_.standard_strings = now == "on";
    } else if (key == "row_security") {
        active_.row_security = now == "on";
    } else if (key == "plan_cache_mode") {
        active_.caches_statements = now != "force_custom_plan";
    } else if (key == "client_min_messages") {
        active_.client_min_level = now == "error"     ? 5
                                   : now == "warning" ? 4
                                   : now == "notice"  ? 3
                                   : now == "log"     ? 2
                                                      : 1;
    }
}

}  // namespace phantomdb::sql
