/// @file Defines what instance/sagas/progress.hpp declares.
#pragma once

#include <phantomdb/instance/sagas/progress.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sagas {

namespace {

/// An outside step without an undo may have happened for good, so only a definite refusal or a person gives it up.
bool can_be_given_up(step_definition const& step) { return step.has_undo || !step.is_outside; }

/// Exceptions of programs may say anything, and clients are sent valid UTF-8 only.
std::string storable_message(std::string_view text) {
    constexpr std::size_t longest_message = 2000;
    std::string message;
    while (!text.empty() && message.size() < longest_message) {
        std::size_t const size = valid_character_size(text);
        message += size == 0 ? "?" : text.substr(0, size);
        text.remove_prefix(std::max<std::size_t>(size, 1));
    }
    return message;
}

void begin_step(record& one, std::int64_t now) {
    one.attempts = 0;
    one.sqlstate.clear();
    one.error.clear();
    one.changed = now;
    one.due = std::min(one.due, now);  // mostly as it is, and then the queue is not written
}

void end_saga(definition const& saga, record& one, phase how, std::int64_t now) {
    one.status = how;
    one.due = now + saga.policy.keep;
}

std::int64_t pause_after(retry_policy const& policy, std::int64_t failures) {
    std::int64_t pause = policy.first_pause;
    for (std::int64_t i = 1; i < failures && pause < policy.longest_pause; ++i) pause *= 2;
    return std::min(pause, policy.longest_pause);
}

}  // namespace

bool can_continue(definition const& saga, record const& one) {
    if (one.path.empty() || one.path.size() > saga.steps.size()) return false;
    for (std::size_t i = 0; i < one.path.size(); ++i) {
        if (one.path[i] != saga.steps[i].name) return false;
    }
    return one.status != phase::undoing || current_step(saga, one).has_undo;
}

step_definition const& current_step(definition const& saga, record const& one) {
    return saga.steps[one.path.size() - 1];
}

bool is_overdue(definition const& saga, record const& one, std::int64_t now) {
    return one.status == phase::running && one.deadline != 0 && now >= one.deadline &&
           can_be_given_up(current_step(saga, one));
}

record after_success(definition const& saga, record one, std::int64_t now) {
    begin_step(one, now);
    if (one.status == phase::undoing) {
        one.path.pop_back();
        one.is_in_doubt = false;
        if (one.path.empty()) end_saga(saga, one, phase::undone, now);
    } else if (one.path.size() == saga.steps.size()) {
        end_saga(saga, one, phase::done, now);
    } else {
        one.path.push_back(saga.steps[one.path.size()].name);
    }
    return one;
}

record after_failure(definition const& saga, record one, error const& failure, std::int64_t now) {
    ++one.attempts;
    one.changed = now;
    one.sqlstate = failure.code.view();
    one.error = storable_message(failure.message);
    one.due = now + pause_after(saga.policy, one.attempts);
    if (one.status == phase::undoing) return one;

    std::string const subject = "step \"" + one.path.back() + "\" ",
                      cause = ": " + one.error + " (" + one.sqlstate + ")";
    if (std::ranges::any_of(saga.policy.undo_on, [&](auto const& code) { return one.sqlstate.starts_with(code); }))
        return turned_back(saga, std::move(one), subject + "failed" + cause, now);
    if (!can_be_given_up(current_step(saga, one))) return one;
    if (saga.policy.attempts != 0 && one.attempts >= saga.policy.attempts) {
        std::string const count = std::to_string(one.attempts);
        return turned_back(saga, std::move(one), subject + "was given up after attempt " + count + cause, now);
    }
    if (one.deadline != 0) one.due = std::min(one.due, one.deadline);
    return one;
}

record turned_back(definition const& saga, record one, std::string reason, std::int64_t now, bool may_have_run) {
    step_definition const& step = current_step(saga, one);
    begin_step(one, now);
    one.status = phase::undoing;
    one.reason = std::move(reason);
    one.is_in_doubt = may_have_run && step.is_outside && step.has_undo;
    if (!one.is_in_doubt) one.path.pop_back();
    if (one.path.empty()) end_saga(saga, one, phase::undone, now);
    return one;
}

record after_deadline(definition const& saga, record one, std::int64_t now) {
    std::string reason = "the deadline passed at step \"" + one.path.back() + "\"";
    if (one.attempts > 0) reason += ": " + one.error + " (" + one.sqlstate + ")";
    return turned_back(saga, std::move(one), std::move(reason), now);
}

}  // namespace phantomdb::sagas
