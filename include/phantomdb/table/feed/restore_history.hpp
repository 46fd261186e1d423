/// @file Defines `restore_history`: when a replicated data directory was restored from a backup, and which names it has had since.
///
/// Other databases may remember what this one wrote after the backup. If it went on under its old names, they would take its new writes
/// for successors of those, and would not send them back. So each restore draws a *salt*, which changes the origin of each database and
/// the writer of each own share (table/feed/tallies.hpp). The lost writes are then those of another database.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

/// Never changes while the directory is open.
class restore_history {
public:
    static restore_history of(sql_view const& view) { return load(view.get(key())); }
    static restore_history of(sql_transaction const& transaction) { return load(transaction.latest(key())); }

    /// Records a restore. The transaction has to be the first one that commits in the restored directory.
    static void add(sql_transaction& transaction) {
        restore_history history = of(transaction);
        mvcc::commit_time const last_commit = mvcc::newest_commit_time(transaction.view().base());
        history.restores_.push_back({last_commit, transaction.random_number() << 1});  // even: names stay odd, never 0
        transaction.put(key(), codec::pack(history.restores_));
    }

    /// What `first_name` has become for a commit at `time`; by default, for new commits.
    std::uint64_t name_at(std::uint64_t first_name, mvcc::commit_time time = mvcc::unstamped) const {
        std::uint64_t salt = 0;
        for (restore const& one : restores_) {
            if (one.last_commit < time) salt = one.salt;
        }
        return first_name ^ salt;
    }

    /// The time up to which this directory has the commits that were made under `name`. Nothing if that was never its name.
    std::optional<mvcc::commit_time> end_of(std::uint64_t first_name, std::uint64_t name) const {
        std::uint64_t salt = 0;
        for (restore const& one : restores_) {
            if ((first_name ^ salt) == name) return one.last_commit;
            salt = one.salt;
        }
        return (first_name ^ salt) == name ? std::optional(mvcc::unstamped) : std::nullopt;
    }

private:
    struct restore {
        mvcc::commit_time last_commit = 0;  // that was restored
        std::uint64_t salt = 0;

        template <class Archive>
        void serialize(Archive& a, unsigned) {
            a & last_commit & salt;
        }
    };

    static std::string key() { return mvcc::feed_prefix(0, mvcc::feed_part::restores); }
    template <class Stored>
    static restore_history load(Stored const& stored) {
        restore_history history;
        if (stored) history.restores_ = codec::unpack<std::vector<restore>>(*stored);
        return history;
    }

    std::vector<restore> restores_;  // the oldest first
};

}  // namespace phantomdb::exec
