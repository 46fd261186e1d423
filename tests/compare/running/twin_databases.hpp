/// @file Defines two databases of one name on two servers, which are sent the same statements.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "compare/running/statement.hpp"

namespace phantomdb::compare {

/// How one of the two servers is reached.
struct server {
    std::function<std::string(std::string const& database)> connection;
    bool is_phantomd = true;
    bool has_indexes = true;  ///< if not, indexes that only make things faster are not created there
    /// Counts the sessions that wait for a lock. A cluster needs it, because a node shows only its own lock tables.
    std::function<std::size_t()> count_waiters{};
};

struct server_pair {
    server reference;                       ///< is right
    server subject;                         ///< phantomd
    std::function<void()> restart_subject;  ///< starts another one, without data, in place of one that has died
};

/// The newest answers of both servers.
struct answers {
    test::sql_result expected, actual;
    std::optional<std::string> difference;  ///< their category
};

/// Created empty; dropped at the end. Sessions connect when they are first used. Members throw std::runtime_error where a server
/// cannot be reached.
class twin_databases {
public:
    explicit twin_databases(server_pair const& servers);
    twin_databases(twin_databases const&) = delete;
    twin_databases& operator=(twin_databases const&) = delete;
    ~twin_databases();

    answers run(statement const& what);

    /// Runs all of `what` without waiting for each answer, which takes a fraction of the time. All are whole statements of one session.
    std::vector<answers> run_all(std::span<statement const> what);

    /// Removes what was made. Cheaper than other databases, and sessions go on, with their settings.
    void clear();

    /// No statement of a generated script takes this long, unless a server hangs.
    static constexpr std::chrono::seconds default_patience{30};

    /// Sets how long `run` waits for an answer.
    void set_patience(std::chrono::milliseconds limit) { patience_ = limit; }

private:
    struct session {
        std::unique_ptr<test::sql_client> reference, subject;
        std::optional<test::sql_result> expected, actual;  ///< of a statement that was sent, once they are there
    };

    session& session_numbered(int number);
    answers compared(statement const& what, session& in);
    bool reference_skips(statement const& what) const;
    answers sent(statement const& what, session& in);

    server_pair const& servers_;
    std::string name_;
    std::chrono::milliseconds patience_ = default_patience;
    std::map<int, session> sessions_;
};

/// Clears `databases` and runs `script` there, with or without `run_all`. The first difference, if there is one.
/// A script in which a session goes on before its last statement was answered is not run, and has no difference.
std::optional<difference> replay(twin_databases& databases, std::vector<statement> const& script, bool waits_for_each);

}  // namespace phantomdb::compare
