/// @file Defines `schema_history`, which returns the definitions that were in force at a change. Private to the library.
#pragma once

#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/table/feed/slot_records.hpp>

#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace phantomdb::sql::replication {

/// The current catalog with the past definitions of table/feed/slot_records.hpp. It is immutable.
class schema_history {
public:
    using publication_list = std::vector<schema::publication_descriptor>;

    /// `catalog` belongs to `view`. The history covers one database, or all if `database` is 0.
    schema_history(exec::sql_view const& view, std::shared_ptr<schema::catalog const> catalog,
                   schema::object_id database, exec::logical_lsn from);

    schema::catalog const& catalog() const { return *catalog_; }
    /// Returns the requests that read all changes after `since`, including retired ones. They borrow from this object.
    std::vector<exec::feed_request> feeds(exec::sql_view const& view, exec::feed_position since) const;

    /// Returns the table of a change that was read from `feeds`, or null for another database's table and for a
    /// materialized view.
    std::shared_ptr<schema::table_descriptor const> table_of(exec::feed_entry const& change) const;
    ancestor_list ancestors_at(schema::table_descriptor const& table, exec::feed_position position) const;
    /// The row type of a table or view has no past definitions. Returns null if such a type has been dropped.
    std::shared_ptr<schema::type_descriptor const> type_at(schema::object_id id, exec::feed_position position) const;
    publication_list const& publications_at(exec::feed_position position) const;

private:
    std::shared_ptr<schema::table_descriptor const> table_at(schema::object_id id, exec::feed_position position) const;

    /// The key is an object with the position at which the definition was replaced.
    template <class Definition>
    using versions = std::map<std::pair<schema::object_id, exec::feed_position>, std::shared_ptr<Definition const>>;

    template <class Definition>
    static std::shared_ptr<Definition const> find(versions<Definition> const& all, schema::object_id id,
                                                  exec::feed_position position) {
        auto const next = all.upper_bound({id, position});
        return next != all.end() && next->first.first == id ? next->second : nullptr;
    }

    std::shared_ptr<schema::catalog const> catalog_;
    schema::object_id database_;
    std::vector<exec::feed_request> feeds_;
    versions<schema::table_descriptor> tables_;
    versions<schema::type_descriptor> types_;
    versions<publication_list> publications_;
};

}  // namespace phantomdb::sql::replication
