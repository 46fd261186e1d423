/// @file Defines `audit_log`: the files in `audit/` of the data directory.
///
///     changes.jsonl, logins.jsonl        one JSON object a line, with the columns of phantom.audit_log; `at` in µs since 1970
///
/// The last member, `crc32c`, covers the bytes before its comma. A line that a crash has cut off ends in " (torn)".
///     changes.1.jsonl, logins.1.jsonl    what these held when they last reached phantomdb.audit_file_size
///
/// Logins have files of their own, so that no stranger can push changes out of the log.
#pragma once

#include <phantomdb/env/key_ring.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/storage/persistent_store.hpp>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace phantomdb::sql::monitor {

/// Thread-safe. Creates nothing before the first entry.
class audit_log {
public:
    explicit audit_log(std::string const& directory);

    /// Hands the entry to the operating system, if phantomdb.audit asks for its kind. `is_failing` tells if that went wrong.
    /// A login that succeeds waits in memory for the next `sync`, `read` or other entry, so that a stalled disk keeps no client out.
    void append(audit_entry const& entry, configuration const& settings) noexcept;
    /// Makes what was appended durable. Does not hold up `append`.
    void sync() noexcept;
    bool is_failing() const { return is_failing_; }
    /// Changes, then logins; each in the order in which they were written.
    void read(std::function<void(audit_entry const&)> const& visit);

private:
    struct stream {
        char const* name;
        std::shared_ptr<env::native::file_type> file{};
        bool needs_sync = false, is_new = false;
    };
    std::string path_of(stream const& which, bool is_older = false) const;
    void open(stream& which);
    /// Both with `mutex_`.
    void write(stream& into, std::string const& line) noexcept;
    void write_waiting_logins() noexcept;

    std::string const directory_, folder_;
    env::native environment_;
    std::mutex mutex_;
    stream changes_{"changes"}, logins_{"logins"};
    std::mutex waiting_mutex_;  // taken after the other, and never held while the disk works
    std::vector<std::string> waiting_logins_;
    std::atomic<std::uint64_t> file_limit_bytes_{0};
    std::atomic<bool> is_failing_{false}, syncs_{true};
    env::sealing const sealing_ = env::sealing_of(folder_);
    std::shared_ptr<void> enrollment_;
};

/// Reports the damaged lines in the audit log of a data directory. The log may be in use.
void verify_audit_log(std::string const& directory, storage::verification const& to);

}  // namespace phantomdb::sql::monitor
