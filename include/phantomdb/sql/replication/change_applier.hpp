/// @file Defines `change_applier`, which writes the changes of a publisher into one table. Private to the library.
///
/// 1. The row is locked by its primary key, whether it is there or not.
/// 2. The change counts if its version is greater than the row's. So a change may come twice, late, or by several ways.
/// 3. With a merge function, two versions from different origins that did not know of each other are merged. The result is a new version
///    of this database. Where the function fails, that is recorded, and the newer version wins.
///    A merged row is merged again only if the result absorbs both rows, as a union does, and `most_merges` times at most. So every
///    database ends with the greatest version, whatever the function does.
/// 4. CHECK, NOT NULL and unique indexes hold; a change that breaks them is set aside. Foreign keys and triggers have done their work
///    where the change was made, and their effects come as changes of their own.
/// 5. Amounts of reservable columns are added whether the change is the newer or not (joined_amounts.hpp). Their CHECK conditions have held
///    where each amount was reserved, and are not looked at: to refuse a sale that has been made would only hide it.
#pragma once

#include <phantomdb/sql/replication/joined_amounts.hpp>
#include <phantomdb/sql/replication/subscription_records.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/feed/restore_history.hpp>
#include <phantomdb/table/writer.hpp>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql::replication {

/// Gives a session another role's rights while it lives, as a function with SECURITY DEFINER does. Settings that change meanwhile are undone.
class acting_role {
public:
    acting_role(session_core& session, schema::object_id role);
    ~acting_role();
    acting_role(acting_role const&) = delete;
    acting_role& operator=(acting_role const&) = delete;

private:
    session_core& session_;
    schema::object_id role_;
    std::string user_;
    bool was_definer_;
    std::size_t settings_mark_;
};

/// Works in the session's transaction, which is READ COMMITTED. Borrows all that it is given.
class change_applier {
public:
    /// Locks the table of the same name. Throws 42P01, 42703, 55000 where that cannot take the publisher's rows.
    /// `publisher`: its first origin.
    change_applier(session_core& session, schema::subscription_descriptor const& subscription, sent_table const& sent,
                   std::uint64_t publisher);
    change_applier(change_applier const&) = delete;
    change_applier& operator=(change_applier const&) = delete;

    void apply(sent_change const& change);

private:
    /// A merge counts one more than the lesser of its two rows, so only merges without any client's write between them come near it.
    static constexpr std::uint8_t most_merges = 16;

    struct row {
        std::vector<datum> values;
        std::vector<std::uint8_t> nulls;
        schema::row_reference reference() const { return {values.data(), nulls.data()}; }
    };
    /// What this database has under a primary key.
    struct local_row {
        std::string key;  ///< empty: no row
        row cells;
        exec::change_version version;
        std::uint8_t merges = 0;
        bool is_unversioned = false;
        bool is_lost = false;  ///< The version is that of a row which was lost with its Raft group.
    };

    void find_table();
    void find_columns();

    /// False where the change was rejected.
    bool attempt(sent_change const& change);
    void apply_to_rows(sent_change const& change);
    void put(sent_change const& change, row const* moved);
    bool is_conflict(sent_change const& change, local_row const& local, bool wins) const;
    std::optional<row> settled(row const& mine, row const& theirs, joined_amounts const& amounts, bool wins,
                               bool is_merged_already);
    joined_amounts amounts_with(sent_change const& change, row const& sent, local_row const& local, bool wins) const;
    void take_amounts(sent_change const& change, row const& sent, local_row const& local,
                      joined_amounts const& amounts);
    std::optional<row> erase(row const& key, exec::change_version const& version);
    void truncate(exec::change_version const& version);
    void write(local_row const& local, row& next, exec::change_source const& source);
    void reject(sent_change const& change, error const& reason);

    local_row lock(row const& key);
    /// With the origin of this database in the place of 0.
    std::optional<exec::change_source> stored_source(std::string const& key) const;
    bool is_own(exec::change_version const& version) const;
    bool is_newer(exec::change_version const& version, local_row const& local) const;
    bool supersedes_lost_version(exec::change_version const& version, exec::change_version const& local) const;
    bool is_truncated(exec::change_version const& version) const;

    row parsed(text_row const& texts, bool key_only);
    text_row sent_texts(row const& cells) const;
    row merged(row const& mine, row const& theirs);

    session_core& session_;
    schema::subscription_descriptor const& subscription_;
    sent_table const& sent_;
    format_settings const formats_;
    exec::stored_catalog::shared catalog_;
    std::shared_ptr<schema::table_descriptor const> table_;
    std::shared_ptr<schema::table_layout const> layout_;
    std::shared_ptr<schema::table_layout const> written_;  // without foreign keys and triggers
    std::shared_ptr<schema::table_layout const> probed_;   // without NOT NULL, to look up rows by their key alone
    std::shared_ptr<schema::table_layout const> ruled_;    // without the conditions on amounts that add up
    std::vector<std::size_t> columns_;                     // by sent column: its ordinal here
    std::size_t primary_ = 0;                              // among the indexes
    exec::restore_history const restores_;
    std::uint64_t origin_ = 0, publisher_;  // both before any restore
    bool merges_ = false, is_published_ = false;
    bool has_merged_ = false;            // in the running attempt
    exec::constraint_checks unchecked_;  // deferrable keys were checked where the change was made
    exec::change_source source_;
    std::string tallies_;  // of the row that is being written
    std::optional<exec::table_writer> writer_;
    arena memory_;  // for one change
};

}  // namespace phantomdb::sql::replication
