/// @file Defines `placed_sagas`, through which workers reach the records of sagas in several Raft groups.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/storage/database_store.hpp>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace phantomdb::mvcc {

/// `cluster::saga_groups` implements this interface. It is thread-safe, and lives as long as its node.
class placed_sagas {
public:
    /// Returns the groups that own records and have a leader. On the root group's leader, the number of each usually
    /// rises soon after its queue gets an entry. It does not wait.
    virtual std::map<std::uint32_t, std::uint64_t> queue_versions() const = 0;
    /// Visits the keys with `prefix` that `group` owns, until `visit` returns false. They may be outdated, because it
    /// waits for no commit. Throws `cannot_connect_now` if the leader does not answer.
    virtual void scan_keys(std::uint32_t group, std::string const& prefix,
                           function_ref<bool(std::string_view)> visit) const = 0;
    /// Returns the keys of the records that transactions have locked. Throws as `scan_keys`.
    virtual std::set<std::string> locked_records() const = 0;
    /// Returns a snapshot that reads the newest state of each group, and asks no oracle.
    virtual storage::database_snapshot newest() const = 0;

protected:
    ~placed_sagas() = default;
};

}  // namespace phantomdb::mvcc
