/// @file Defines `system_caller`: who calls a function about the system. Private to the library.
#pragma once

#include <phantomdb/catalog/object_lookup.hpp>
#include <phantomdb/instance/directory_engine.hpp>

#include <mutex>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// A session of SQL (sql/system/functions.ipp), or a typed transaction of a program without SQL (instance/rule_services.hpp).
/// Used by the thread that runs the statement.
class system_caller {
public:
    virtual data_directory::engine& directory() const = 0;
    virtual exec::sql_transaction& transaction() const = 0;
    /// With the system's own schemas and tables.
    virtual schema::catalog const& catalog() const = 0;
    virtual object_lookup objects() const = 0;

    virtual schema::object_id role() const = 0;
    virtual bool is_superuser() const = 0;
    virtual session_settings const& settings() const = 0;
    /// What SHOW prints, also for the modes of the transaction. 42704.
    virtual std::string setting(std::string_view name) const = 0;
    virtual exec::taken_numbers& numbers() const = 0;
    /// Held while a backup is written.
    virtual std::mutex& backup_mutex() const = 0;

    /// Throws 25006 with `refusal` where the transaction cannot write.
    virtual void require_writing(char const* refusal) const = 0;
    /// Throws where somebody has asked the statement to stop.
    virtual void check_interrupts() const = 0;

protected:
    ~system_caller() = default;
};

}  // namespace phantomdb::sql
