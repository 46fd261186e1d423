/// @file Defines `audit_log`: the files in `audit/` of the data directory.
///
///     changes.jsonl, logins.jsonl        one JSON object a line, with the columns of phantom.audit_log; `at` in µs since 1970
///     changes.1.jsonl, logins.1.jsonl    what these held when they last reached phantomdb.audit_file_size
///
/// Logins have files of their own, so that no stranger can push changes out of the log.
#pragma once

#include <phantomdb/database/configuration.hpp>
#include <phantomdb/env/posix.hpp>
#include <phantomdb/sql/monitor/session_audit.hpp>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace phantomdb::sql::monitor {

/// Thread-safe. Creates nothing before the first entry.
class audit_log {
public:
    explicit audit_log(std::string const& directory) : directory_(directory), folder_(directory + "/audit") {}

    /// Hands the entry to the operating system, if phantomdb.audit asks for its kind. `is_failing` tells if that went wrong.
    void append(audit_entry const& entry, configuration const& settings) noexcept;
    /// Makes what was appended durable. Does not hold up `append`.
    void sync() noexcept;
    bool is_failing() const { return is_failing_; }
    /// Changes, then logins; each in the order in which they were written.
    void read(std::function<void(audit_entry const&)> const& visit);

private:
    struct stream {
        char const* name;
        std::shared_ptr<env::posix::file_type> file{};
        bool needs_sync = false, is_new = false;
    };
    std::string path_of(stream const& which, bool is_older = false) const;
    void open(stream& which);

    std::string const directory_, folder_;
    env::posix environment_;
    std::mutex mutex_;
    stream changes_{"changes"}, logins_{"logins"};
    std::atomic<bool> is_failing_{false};
};

}  // namespace phantomdb::sql::monitor
