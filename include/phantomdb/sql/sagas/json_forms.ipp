/// @file Defines what sql/sagas/json_forms.hpp declares.
#pragma once

#include <phantomdb/sql/sagas/json_forms.hpp>
#include <phantomdb/value/interval.hpp>
#include <phantomdb/value/interval_text.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

namespace phantomdb::sql {

namespace {

constexpr std::pair<std::string_view, std::int64_t sagas::retry_policy::*> saga_span_options[] = {
    {"first_pause", &sagas::retry_policy::first_pause},
    {"longest_pause", &sagas::retry_policy::longest_pause},
    {"within", &sagas::retry_policy::within},
    {"keep", &sagas::retry_policy::keep}};

error wrong_saga_member(std::string_view name, char const* wanted) {
    return error(errc::invalid_parameter_value, '"' + std::string(name) + "\" must be " + wanted);
}

std::string saga_text_member(std::string_view name, document_view member, char const* wanted = "a string") {
    if (!member.is_string()) throw wrong_saga_member(name, wanted);
    return std::string(member.as_string());
}

sagas::step_definition read_saga_step(document_view object) {
    static constexpr char const* form = "A step is {\"name\": …, \"do\": …, \"undo\": …}; phantom.saga_step makes one.";
    if (!object.find("name") || !object.find("do"))
        throw error(errc::invalid_parameter_value, "a step needs \"name\" and \"do\"").with_hint(form);
    sagas::step_definition step;
    for (std::size_t i = 0; i < object.size(); ++i) {
        std::string_view const name = object.key(i);
        document_view const member = object.member(i);
        if (name == "name") {
            step.name = saga_text_member(name, member);
        } else if (name == "do") {
            step.work = saga_text_member(name, member);
        } else if (name == "undo") {
            step.has_undo = !member.is_null();
            if (step.has_undo) step.undo = saga_text_member(name, member);
        } else {
            throw error(errc::invalid_parameter_value, "a step has no \"" + std::string(name) + '"').with_hint(form);
        }
    }
    return step;
}

std::int64_t saga_count_member(std::string_view name, document_view member) {
    std::string digits;
    if (member.is_number()) member.append_number(digits);
    std::int64_t count = 0;
    auto const [end, fault] = std::from_chars(digits.data(), digits.data() + digits.size(), count);
    if (fault != std::errc{} || end != digits.data() + digits.size()) throw wrong_saga_member(name, "a whole number");
    return count;
}

}  // namespace

std::vector<sagas::step_definition> read_saga_steps(document_view steps) {
    if (!steps.is_array()) throw error(errc::invalid_parameter_value, "the steps of a saga must be a JSON array");
    std::vector<sagas::step_definition> all;
    for (std::size_t i = 0; i < steps.size(); ++i) all.push_back(read_saga_step(steps.element(i)));
    return all;
}

sagas::retry_policy read_saga_policy(document_view options) {
    if (!options.is_object()) throw error(errc::invalid_parameter_value, "the options of a saga must be a JSON object");
    sagas::retry_policy policy;
    for (std::size_t i = 0; i < options.size(); ++i) {
        std::string_view const name = options.key(i);
        document_view const member = options.member(i);
        auto const span = std::ranges::find(saga_span_options, name, [](auto const& option) { return option.first; });
        if (span != std::end(saga_span_options)) {
            policy.*span->second = saga_span(parse_interval(saga_text_member(name, member, "a string like \"10s\"")));
        } else if (name == "attempts") {
            policy.attempts = saga_count_member(name, member);
        } else if (name == "undo_on") {
            if (!member.is_array()) throw wrong_saga_member(name, "an array of strings");
            policy.undo_on.clear();
            for (std::size_t j = 0; j < member.size(); ++j)
                policy.undo_on.push_back(saga_text_member(name, member.element(j), "an array of strings"));
        } else {
            throw error(errc::invalid_parameter_value, "a saga has no option \"" + std::string(name) + '"')
                .with_hint("There are first_pause, longest_pause, attempts, within, keep and undo_on.");
        }
    }
    return policy;
}

void write_saga_step(document_builder& out, sagas::step_definition const& step, bool is_typed) {
    out.begin_object();
    out.key("name"), out.string(step.name);
    if (is_typed) {
        out.key("undo"), out.boolean(step.has_undo);
        out.key("outside"), out.boolean(step.is_outside);
    } else {
        out.key("do"), out.string(step.work);
        if (step.has_undo) out.key("undo"), out.string(step.undo);
    }
    out.end_object();
}

std::string saga_policy_document(sagas::retry_policy const& policy) {
    document_builder out;
    out.begin_object();
    for (auto const& [name, member] : saga_span_options)
        out.key(name), out.string(to_text(justify_hours({policy.*member, 0, 0})));
    out.key("attempts"), out.number(policy.attempts);
    out.key("undo_on"), out.begin_array();
    for (std::string const& code : policy.undo_on) out.string(code);
    out.end_array();
    out.end_object();
    return out.take();
}

std::int64_t saga_span(interval span) {
    int128 const whole = (int128{span.months} * 30 + span.days) * microseconds_per_day + span.microseconds;
    return static_cast<std::int64_t>(std::clamp<int128>(whole, -1, sagas::longest_span + 1));
}

}  // namespace phantomdb::sql
