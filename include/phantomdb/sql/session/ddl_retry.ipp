#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/ddl_retry.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/table/definition_locks.hpp>

namespace phantomdb::sql::ddl {

namespace {

/// Keeps what a statement has to say until it is certain that it is not run again.
class said_once {
public:
    explicit said_once(session_context& session) : session_(session) { session.output.kept_notices = &notices_; }
    ~said_once() {
        session_.output.kept_notices = nullptr;
        if (session_.output.sink == nullptr) return;
        for (notice const& one : notices_) session_.output.sink->on_notice(one);
    }
    said_once(said_once const&) = delete;
    said_once& operator=(said_once const&) = delete;

    void take_back() { notices_.clear(); }

private:
    session_context& session_;
    std::vector<notice> notices_;
};

}  // namespace

std::optional<std::string> until_settled(session_context& session,
                                         std::function<std::optional<std::string>()> const& define) {
    // An element of CREATE SCHEMA: all of it begins again.
    if (session.output.kept_notices != nullptr) return define();
    session_core& core = session.core();
    savepoint const before = core.now({});
    said_once said(session);
    for (;;) {
        try {
            auto tag = define();
            session.finish_edit();
            session.transaction()->release(before.mark);
            return tag;
        } catch (exec::definitions_moved const&) {
            if (session.modes.level != mvcc::isolation::read_committed) throw;
            said.take_back();
            core.undo_to(before);
            core.start_statement();
        }
    }
}

}  // namespace phantomdb::sql::ddl
