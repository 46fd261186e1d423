/// @file Defines the log's lines about failed and slow statements, the same for both protocols.
#pragma once

#include <phantomdb/server/conversation.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

namespace phantomdb::server {

inline void log_failed_statement(event_log& log, sql::session const& session, std::string_view text,
                                 error const& what) {
    if (!log.wants(log_level::info)) return;
    std::string_view const code = what.code.view();
    bool const ours = code.starts_with("XX") || code.starts_with("58") || code.starts_with("53");
    log.write(ours ? log_level::error : log_level::info, "statement failed", session.log_subject(),
              {{"sqlstate", code},
               {"message",
                sql::monitor::may_hold_password(text) ? "<of a statement that mentions a password>" : what.message}});
}

/// Logs a statement that reached the session's threshold or `least`, the server's. A negative threshold is never reached.
inline void log_statement_if_slow(event_log& log, sql::session const& session, std::string_view text,
                                  std::chrono::steady_clock::time_point started,
                                  std::chrono::milliseconds least = std::chrono::milliseconds(-1)) {
    auto const of_session = session.service().logged_duration;
    if (least.count() < 0 || (of_session.count() >= 0 && of_session < least)) least = of_session;
    if (least.count() < 0) return;
    auto const took = std::chrono::steady_clock::now() - started;
    if (took < least) return;
    auto const subject = session.log_subject();
    log.write(log_level::warning, "slow statement", subject,
              {{"microseconds", std::chrono::duration_cast<std::chrono::microseconds>(took).count()},
               {"rows", subject.rows},
               {"statement", loggable(text)}});
}

}  // namespace phantomdb::server
