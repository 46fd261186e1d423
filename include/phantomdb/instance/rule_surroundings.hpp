/// @file Defines `rule_surroundings`: what the `rule_services` of one open directory share. Private to the library.
#pragma once

#include <phantomdb/instance/settings.hpp>
#include <phantomdb/schema/catalog.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace phantomdb {

/// Makes each thing when the first rule asks for it. Thread-safe.
class rule_surroundings {
public:
    explicit rule_surroundings(std::int64_t now) : opened_at(now) {}

    /// The settings of `phantomdb.conf` in `directory`, with `home` first on the search path. Throws as `sql::configuration` does.
    std::shared_ptr<sql::session_settings const> settings(std::string const& directory, std::string const& home);
    /// Makes the next call of `settings` read the file again.
    void forget_settings();

    /// `stored` with the system's schemas and tables, which an open directory has only once SQL has joined.
    std::shared_ptr<schema::catalog const> with_system_tables(std::shared_ptr<schema::catalog const> const& stored);

    std::int64_t const opened_at;  ///< µs since 2000-01-01 UTC
    std::mutex backup_mutex;

private:
    std::mutex mutex_;
    std::map<std::string, std::shared_ptr<sql::session_settings const>> settings_;  // by home
    std::shared_ptr<schema::catalog const> catalog_;
};

}  // namespace phantomdb
