/// @file Defines `session_audit`: the entries that a session makes in the audit log (audit_log.hpp).
#pragma once

#include <phantomdb/base/error.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {
class instance;
class prepared_statement;
class session_core;
struct session_options;
}  // namespace phantomdb::sql

namespace phantomdb::sql::monitor {

/// A row of phantom.audit_log. Holds no password.
struct audit_entry {
    std::int64_t at = 0;
    std::int32_t pid = 0;
    std::string kind, action, outcome, user, role, database, client, application, statement, code, message;
};

/// For a client that was turned away before it had a session. Thread-safe.
void audit_refused_login(instance& store, session_options const& who, error const& why) noexcept;

/// Keeps the entries of a transaction until it is known what became of it. Used by the session's thread.
class session_audit {
public:
    explicit session_audit(session_core& owner) : session_(owner) {}

    void login();
    /// Calls `work`, which runs a utility statement and returns its tag.
    template <class Work>
    std::string utility(prepared_statement const& prepared, Work const& work) {
        try {
            std::string tag = work();
            note(prepared, tag, nullptr);
            return tag;
        } catch (error const& failure) {
            note(prepared, {}, &failure);
            throw;
        }
    }

    std::size_t mark() const { return pending_.size(); }
    void rollback_to(std::size_t kept) noexcept {
        if (pending_.size() > kept) settle(kept, "rolled back");
    }
    void committed() noexcept {
        if (!pending_.empty()) settle(0, "ok");
    }
    void held() noexcept { settle(0, "prepared"); }
    void commit_failed(error const& why) noexcept;

private:
    void note(prepared_statement const& prepared, std::string_view tag, error const* failure);
    void settle(std::size_t kept, char const* outcome) noexcept;

    session_core& session_;
    std::vector<audit_entry> pending_;
};

}  // namespace phantomdb::sql::monitor
