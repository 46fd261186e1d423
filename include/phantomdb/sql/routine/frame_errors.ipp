/// @file Implements how a `frame` raises errors, handles them and tells of them.
#pragma once

#include <phantomdb/instance/settings.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/table/definition_locks.hpp>

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::sql::pl {

namespace {

bool is_handled_by(sqlstate raised, sqlstate wanted) {
    if (wanted == sqlstate{}) return raised != errc::query_canceled && raised != assert_failure;
    return raised == wanted ||
           (wanted.view().ends_with("000") && raised.view().starts_with(wanted.view().substr(0, 2)));
}

/// By its name as an option of RAISE, or as an item of GET STACKED DIAGNOSTICS.
std::string error::* field_of_error(std::string_view name) {
    if (name.starts_with("message")) return &error::message;
    if (name.ends_with("detail")) return &error::detail;
    if (name.ends_with("hint")) return &error::hint;
    if (name.starts_with("column")) return &error::column_name;
    if (name.starts_with("constraint")) return &error::constraint_name;
    if (name.starts_with("table")) return &error::table_name;
    return name.starts_with("schema") ? &error::schema_name : &error::type_name;
}

}  // namespace

std::string frame::context_line() const {
    if (code_.title.empty() || line_ == 0) return code_.title;
    if (code_.is_sql) return code_.title + " statement " + std::to_string(line_);
    return code_.title + " line " + std::to_string(line_) + (doing_.starts_with("during") ? " " : " at ") +
           std::string(doing_);
}

void frame::add_own_context(error& wrong) {
    if (!std::exchange(has_context_, true)) add_context(wrong, context_line());
}

frame::outcome frame::guarded_block(step const& now) {
    struct restoring {
        frame& of;
        int blocks;
        error const* handled;
        ~restoring() { of.guarded_blocks_ = blocks, of.handled_ = handled; }
    } const at_the_end{*this, guarded_blocks_++, handled_};
    savepoint const before = session_.now({});
    std::set<std::string> cursors;
    for (auto const& entry : session_.client.portals) cursors.insert(entry.first);
    std::optional<error> caught;
    auto handler = now.branches.end();
    try {
        outcome const ended = run_steps(now.body);
        session_.transaction()->release(before.mark);
        return ended;
    } catch (error& wrong) {
        // The schema change that has called this routine has to run again, which no handler may prevent.
        if (session_.output.kept_notices != nullptr && dynamic_cast<exec::definitions_moved const*>(&wrong) != nullptr)
            throw;
        handler = std::ranges::find_if(now.branches, [&](step::branch const& branch) {
            return std::ranges::any_of(branch.states,
                                       [&](sqlstate wanted) { return is_handled_by(wrong.code, wanted); });
        });
        if (handler == now.branches.end() || session_.is_terminated()) throw;
        add_own_context(wrong);
        caught = std::move(wrong);
    }
    if (caught->code == errc::query_canceled) session_.clear_interrupt();
    if (session_.output.kept_notices == nullptr) {
        session_.rollback_to(before);
    } else {  // called by a definition, whose edit has to stay
        session_.transaction()->rollback_to(before.mark);
        session_.settings.rollback_to(before.settings_mark);
        session_.routines.undo_triggers(before.trigger_clock);
    }
    session_.transaction()->release(before.mark);
    std::erase_if(session_.client.portals, [&](auto const& entry) { return !cursors.contains(entry.first); });
    --guarded_blocks_;
    has_context_ = false;
    handled_ = &*caught;
    assign(now.into[0], {{type_id::text}, datum{caught->code.view()}});
    assign(now.into[1], {{type_id::text}, datum{std::string_view(caught->message)}});
    return run_steps(handler->body);
}

void frame::raise(step const& now) {
    error said(now.number < 0                                      ? raise_exception
               : now.number == static_cast<int>(severity::warning) ? errc::warning
                                                                   : sqlstate{},
               {});
    std::string condition = now.words[0];
    std::set<std::string> given;
    if (!condition.empty()) given.insert("errcode");
    if (now.flag) given.insert("message");
    auto argument = now.arguments.begin();
    std::string const& format = now.words[1];
    for (std::size_t i = 0; i < format.size(); ++i) {
        if (format[i] != '%') said.message += format[i];
        else if (format[i + 1] == '%') said.message += format[i++];
        else said.message += text_of(**argument++).value_or("<NULL>");
    }
    for (std::string const& option : std::span(now.words).subspan(2)) {
        auto const text = text_of(**argument++);
        if (!text) throw error(errc::null_value_not_allowed, "RAISE statement option cannot be null");
        if (!given.insert(option).second)
            throw error(errc::syntax_error, "RAISE option already specified: " + in_capitals(option));
        (option == "errcode" ? condition : said.*field_of_error(option)) = *text;
    }
    if (given.contains("errcode") && condition != "00000")
        said.code = written_sqlstate(condition) ? *written_sqlstate(condition) : conditions_named(condition).front();
    if (!given.contains("message")) said.message = condition.empty() ? std::string(said.code.view()) : condition;
    if (now.number < 0) throw said;
    for (frame const* running = this; running != nullptr; running = running->caller)
        add_context(said, running->context_line());
    session_.note(
        {static_cast<severity>(now.number), said.code, said.message, said.detail, said.hint, said.context, true});
}

void frame::assertion(step const& now) {
    constexpr std::string_view setting = "plpgsql.check_asserts";
    if (session_.settings.is_known(setting) && boolean_word(session_.settings.raw(setting)) == 0) return;
    if (holds(*now.subject)) return;
    auto const message = now.arguments.empty() ? std::nullopt : text_of(*now.arguments[0]);
    throw error(assert_failure, message.value_or("assertion failed"));
}

void frame::diagnostics(step const& now) {
    if (now.flag && !handled_)
        throw error(no_active_handler, "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
    for (std::size_t i = 0; i < now.words.size(); ++i) {
        std::string const& item = now.words[i];
        if (item == "row_count") {
            assign(now.into[i], {{type_id::int8}, datum{row_count_}});
            continue;
        }
        std::string text;
        if (item.ends_with("context")) {
            text = item == "pg_context" ? context_line() : handled_->context;
            for (frame const* outer = caller; outer != nullptr; outer = outer->caller)
                text += "\n" + outer->context_line();
        } else {
            text = item == "returned_sqlstate" ? std::string(handled_->code.view()) : handled_->*field_of_error(item);
        }
        assign(now.into[i], {{type_id::text}, datum{std::string_view(text)}});
    }
}

}  // namespace phantomdb::sql::pl
