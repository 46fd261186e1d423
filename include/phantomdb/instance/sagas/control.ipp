/// @file Defines what instance/sagas/control.hpp declares.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/functions/documents/id.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/sagas/control.hpp>
#include <phantomdb/instance/sagas/progress.hpp>
#include <phantomdb/value/document.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace phantomdb::sagas {

namespace {

constexpr std::size_t longest_name = 63, longest_key = 1000;

std::string in_quotes(std::string_view name) { return '"' + std::string(name) + '"'; }

void require_text(std::string_view text, std::size_t longest, char const* what) {
    if (!text.empty() && text.size() <= longest && find_invalid_utf8(text) == text.npos) return;
    throw error(errc::invalid_parameter_value,
                std::string(what) + " must be text of 1 to " + std::to_string(longest) + " bytes");
}

void require_span(std::int64_t span, std::int64_t least, char const* what) {
    if (span >= least && span <= longest_span) return;
    throw error(
        errc::invalid_parameter_value,
        std::string(what) + (least > 0 ? " must be positive" : " must not be negative") + ", and at most 100 years");
}

/// The definition as it is once nobody can change it.
definition share_definition(exec::sql_transaction& transaction, definition const& known, std::string_view record_key) {
    share_definition_of(transaction, record_key, mvcc::lock_wait::block);
    definition saga = find_definition(transaction.latest_view(), known.database, known.name);
    if (saga.owner == known.owner && saga.is_typed == known.is_typed) return saga;
    throw error(errc::serialization_failure, "saga " + in_quotes(saga.name) + " was replaced meanwhile")
        .with_hint("Run the transaction again.");
}

bool order_applies(order what, record const& one) {
    switch (what) {
        case order::cancel: return one.status == phase::running;
        case order::retry: return !one.is_over() && one.attempts > 0;
        case order::skip_undo: return one.status == phase::undoing && one.attempts > 0;
        case order::forget_by_force: return true;
        case order::forget: break;
    }
    if (one.is_over()) return true;
    throw error(errc::object_in_use, "the saga with key " + in_quotes(one.key) + " is not over")
        .with_hint("Cancel it and wait. Its owner can forget it by force; then nothing is undone.");
}

}  // namespace

definition find_definition(exec::sql_view const& view, schema::object_id database, std::string_view name) {
    if (name.size() <= longest_name) {
        if (auto saga = read_definition(view, definition_key(database, name))) return *std::move(saga);
    }
    throw error(errc::undefined_object, "saga " + in_quotes(name) + " does not exist")
        .with_hint("phantom.saga_definitions lists the sagas of this database.");
}

std::optional<definition> lock_definition(exec::sql_transaction& transaction, schema::object_id database,
                                          std::string_view name) {
    std::string const key = definition_key(database, name);
    transaction.lock(key);
    return read_definition(transaction.latest_view(), key);
}

void require_sound(definition const& saga) {
    require_text(saga.name, longest_name, "the name of a saga");
    if (saga.steps.empty()) throw error(errc::invalid_object_definition, "a saga needs at least one step");
    std::set<std::string_view> names;
    for (step_definition const& step : saga.steps) {
        require_text(step.name, longest_name, "the name of a step");
        if (!names.insert(step.name).second)
            throw error(errc::invalid_object_definition, "two steps are named " + in_quotes(step.name));
        if (!step.has_undo && &step != &saga.steps.back()) {
            throw error(errc::invalid_object_definition, "step " + in_quotes(step.name) + " has no undo")
                .with_hint("Only the last step may lack one. If a step needs no compensation, use '' as its undo.");
        }
    }
    retry_policy const& policy = saga.policy;
    require_span(policy.first_pause, 1, "first_pause");
    require_span(policy.longest_pause, 1, "longest_pause");
    require_span(policy.within, 0, "within");
    require_span(policy.keep, 1, "keep");
    if (policy.attempts < 0) throw error(errc::invalid_parameter_value, "attempts must not be negative");
    for (std::string const& code : policy.undo_on) {
        bool const is_code = code.find_first_not_of("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == code.npos;
        if (is_code && (code.size() == 2 || code.size() == 5)) continue;
        throw error(errc::invalid_parameter_value, in_quotes(code) + " is neither a SQLSTATE nor a class of them")
            .with_hint("Examples are \"23505\" and \"23\".");
    }
}

void require_continuable(exec::sql_view const& view, definition const& saga,
                         function_ref<std::string(record const&)> obstacle_of) {
    constexpr std::size_t most_examples = 3;
    std::size_t count = 0;
    std::string examples;
    each_unfinished(view, saga, [&](record const& one) {
        check_cancelled();
        std::string obstacle;
        if (can_continue(saga, one)) {
            obstacle = obstacle_of(one);
        } else {
            obstacle = "it is " + std::string(name_of(one.status)) + ", and has begun";
            for (std::string const& step : one.path) obstacle += " " + in_quotes(step);
        }
        if (obstacle.empty() || ++count > most_examples) return;
        examples += (count > 1 ? "\nKey " : "Key ") + in_quotes(one.key) + ": " + obstacle + ".";
    });
    if (count == 0) return;
    throw error(errc::object_in_use, "this version of saga " + in_quotes(saga.name) + " cannot continue " +
                                         std::to_string(count) + " that " + (count == 1 ? "is" : "are") + " not over")
        .with_detail(examples)
        .with_hint("Let them end under the old version, keep the steps that they have begun, or use another name.");
}

void require_all_over(exec::sql_view const& view, definition const& saga, char const* hint) {
    each_unfinished(view, saga, [&](record const& one) {
        throw error(errc::object_in_use, "saga " + in_quotes(saga.name) + " is in use")
            .with_detail("The one with key " + in_quotes(one.key) + " is " + std::string(name_of(one.status)) + ".")
            .with_hint(hint);
    });
}

void erase_saga(exec::sql_transaction& transaction, definition const& saga, bool force, char const* hint) {
    if (!force) require_all_over(transaction.latest_view(), saga, hint);
    each_record(transaction.latest_view(), saga, [&](record const& one) {
        check_cancelled();
        write_record(transaction, saga, &one, nullptr);
    });
    transaction.erase(definition_key(saga.database, saga.name));
}

record start(exec::sql_transaction& transaction, definition const& known, start_request request, std::int64_t now) {
    if (request.key) require_text(*request.key, longest_key, "the key of a saga");
    if (request.within) require_span(*request.within, 1, "within");
    if (!is_valid_document(request.state) || !document_view(request.state).is_object())
        throw error(errc::invalid_parameter_value, "the state of a saga must be a JSON object, with valid UTF-8");
    record one;
    one.id = request.id.empty() ? documents::new_id() : std::move(request.id);
    one.key = request.key.value_or(one.id);
    std::string const key = record_key(known, one.key);
    // First without the lock: a repeated start need not wait for a step that runs.
    if (auto earlier = read_record(transaction.latest_view(), key)) return *std::move(earlier);
    definition const saga = share_definition(transaction, known, key);
    std::size_t const locks = transaction.locks();
    transaction.lock(key);
    if (auto earlier = read_record(transaction.latest_view(), key)) {
        transaction.release_locks_since(locks);
        return *std::move(earlier);
    }
    one.path = {saga.steps.front().name};
    one.state = std::move(request.state);
    one.due = one.started = one.changed = now;
    if (std::int64_t const within = request.within.value_or(saga.policy.within); within != 0)
        one.deadline = now + within;
    one.starter = request.starter;
    write_record(transaction, saga, nullptr, &one);
    return one;
}

bool steer(exec::sql_transaction& transaction, definition const& known, std::string_view key, order what,
           function_ref<bool(record const&)> may_see, std::int64_t now) {
    std::string const place = record_key(known, key);
    auto const subject = [&] {
        auto one = read_record(transaction.latest_view(), place);
        return one && may_see(*one) && order_applies(what, *one) ? one : std::nullopt;
    };
    if (!subject()) return false;
    definition const saga = share_definition(transaction, known, place);
    transaction.lock(place);
    auto const before = subject();
    if (!before) return false;
    std::optional<record> after;
    if (what == order::cancel) {
        after = turned_back(saga, *before, "cancelled at step " + in_quotes(before->path.back()), now);
    } else if (what == order::retry) {
        after = before;
        after->due = after->changed = now;
    } else if (what == order::skip_undo) {
        after = after_success(saga, *before, now);
        after->reason += "; the undo of " + in_quotes(before->path.back()) + " was skipped";
    }
    write_record(transaction, saga, &*before, after ? &*after : nullptr);
    return true;
}

std::optional<record> await_end(data_directory::engine& parts, std::string const& record_key,
                                std::optional<std::int64_t> timeout, function_ref<void()> heed) {
    using namespace std::chrono;
    constexpr microseconds longest_sleep = milliseconds(50);  // only the workers of this process ring
    auto const end =
        steady_time(parts) + microseconds(std::clamp<std::int64_t>(timeout.value_or(longest_span), 0, longest_span));
    board::listener end_of_saga(parts, record_key);
    for (std::optional<record> one;;) {
        try {
            one = read_record(for_single_records(parts.view()), record_key);
        } catch (error const& failure) {  // The wait outlasts an election in the record's Raft group.
            if (!one || failure.code != errc::cannot_connect_now) throw;
        }
        auto const left = end - steady_time(parts);
        if (!one || one->is_over() || left.count() <= 0) return one;
        end_of_saga.wait_for(std::min(left, longest_sleep));
        heed();
    }
}

}  // namespace phantomdb::sagas
