/// @file Defines `lent_triggers`, by which a session fires the triggers of a typed write.
#pragma once

#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/notifications.hpp>

#include <functional>

namespace phantomdb::sql::pl {

/// The program's writer runs the statement, and attaches the session to its transaction for each event.
class lent_triggers final : public exec::program_triggers {
public:
    /// `within` calls its argument while the session is attached.
    lent_triggers(session_core& session, schema::object_id table, std::function<void(function_ref<void()>)> within)
        : session_(session), table_(table), within_(std::move(within)) {}
    ~lent_triggers() override {
        if (is_kept_) return;
        session_.routines.undo_triggers(clock_before_);
        session_.notifications->rollback_to(notified_before_);
    }

    void begin_rows(schema::table_layout const& layout, schema::trigger_event event,
                    std::vector<std::int16_t> const& assigned) override {
        has_begun_ = true;
        within_([&] { statement_.begin_rows(layout, event, assigned); });
    }
    void end_rows(schema::table_layout const& layout, schema::trigger_event event, std::size_t turn) override {
        within_([&] { statement_.end_rows(layout, event, turn); });
    }
    bool before_row(schema::table_layout const& layout, std::string_view key, schema::row_reference const* before,
                    exec::proposed_row const* after) override {
        bool goes_on = false;
        within_([&] { goes_on = statement_.before_row(layout, key, before, after); });
        return goes_on;
    }
    void after_row(schema::table_layout const& layout, schema::row_reference const* before,
                   schema::row_reference const* after, std::size_t turn) override {
        within_([&] { statement_.after_row(layout, before, after, turn); });
    }
    void fire(std::size_t turn) override {
        if (has_begun_) within_([&] { statement_.fire(turn); });
    }
    bool has_nested_statements() const override { return statement_.has_nested_statements(); }
    bool is_nested() const override { return false; }
    void as_owner(schema::table_descriptor const& table, function_ref<void()> action) override {
        within_([] {});  // leaves the session with the transaction's catalog, which has the owner
        statement_.as_owner(table, action);
    }
    void end_changes(std::size_t turn) override {
        if (has_begun_) within_([&] { statement_.end_query(turn); });
    }
    void keep() override { is_kept_ = true; }

private:
    session_core& session_;
    schema::object_id table_;
    std::function<void(function_ref<void()>)> within_;
    running_statement statement_{session_, std::span(&table_, 1)};
    std::uint64_t clock_before_ = session_.routines.trigger_clock;
    std::size_t notified_before_ = session_.notifications->mark();
    bool has_begun_ = false, is_kept_ = false;
};

}  // namespace phantomdb::sql::pl
