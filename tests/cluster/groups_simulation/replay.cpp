// Replays the logs of all groups. It shares no code with the replicas but the formats and the map.
#include "cluster/groups_simulation/replay.hpp"

#include <phantomdb/cluster/groups/commit_record.hpp>
#include <phantomdb/cluster/groups/map.hpp>

#include <algorithm>
#include <set>
#include <tuple>

namespace phantomdb::test::groups {

namespace {

using cluster::commit_state;
using cluster::group_key_kind;

class log_replayer {
public:
    explicit log_replayer(world& context) : world_(context) {
        for (unsigned of = 0; of <= user_tables; ++of) {
            for (unsigned row = 0; row < (of == user_tables ? user_tables : world_.plan.rows); ++row)
                result_.rows[{static_cast<table>(of), row}].emplace_back();
        }
    }

    /// The root group must come first, because its log has the maps.
    void replay_group(raft_group const& group) {
        time_ = 0;
        generations_.clear();
        prepared_.clear();
        for (raft::log_index index = 1; index <= group.committed(); ++index) {
            log_entry const& entry = group.entries()[index - 1];
            row_change const change{{}, 0, group.id(), index, entry.committed_at, {group.id(), index}};
            replay_entry(storage::write_batch::from_bytes(entry.batch), change);
        }
    }

    replayed_logs finish() && {
        for (auto& [key, changes] : result_.rows) {
            std::ranges::stable_sort(changes, {}, [](row_change const& change) {
                return std::tuple(change.time, change.group, change.index);
            });
        }
        for (auto const& [id, commit] : commits_) {
            for (group_id const group : commit.record.participants) {
                if (!commit.groups.contains(group)) result_.missing_parts.emplace(id, group);
            }
        }
        return std::move(result_);
    }

private:
    struct decided_commit {
        cluster::commit_record record;
        std::set<group_id> groups;
    };

    bool owns(group_id group, row_key key) const {
        std::string const bytes = key.bytes();
        if (group == cluster::root_group && (maps_.empty() || maps_.back().shard_of(bytes) == nullptr)) return true;
        return std::ranges::any_of(maps_, [&](cluster::group_map const& map) {
            cluster::group_shard const* const shard = map.shard_of(bytes);
            return shard != nullptr && generations_.contains(cluster::ownership_key(shard->number)) &&
                   generations_.at(cluster::ownership_key(shard->number)) == shard->generation;
        });
    }

    void replay_entry(storage::write_batch const& batch, row_change change) {
        std::map<row_key, row_value> writes;
        auto const on_row = [&](std::string_view bytes, std::optional<std::string_view> value = {}) {
            if (auto const key = row_key::parse(bytes)) writes[*key] = value ? row_value::parse(*value) : row_value();
        };
        batch.for_each(on_row, on_row, [&](std::string_view from, std::string_view to) {
            for (auto const& [key, changes] : result_.rows) {
                if (key.bytes() >= from && (to.empty() || key.bytes() < to)) writes[key] = {};
            }
        });
        // A move's copies go to a group that does not own them yet, and its deletions to one that no longer does.
        auto const is_foreign = [&](auto const& write) { return !owns(change.group, write.first); };
        if (change.index > 1) std::erase_if(writes, is_foreign);
        replay_records(batch, change);
        std::erase_if(writes, is_foreign);
        for (auto const& [key, value] : writes) {
            change.value = value;
            std::vector<row_change>& changes = result_.rows.at(key);
            change.index == 1 ? void(changes.front() = change) : changes.push_back(change);
            world_.trace("group ", change.group, " entry ", change.index, " time ", change.time, ": ", key.name(),
                         " = v", value.version);
        }
    }

    /// Sets the time and the commit of `change`.
    void replay_records(storage::write_batch const& batch, row_change& change) {
        std::optional<group_time> commit_time;
        bool changes_map = false;
        auto const on_put = [&](std::string_view key, std::string_view value) {
            changes_map |= has_kind(key, group_key_kind::map);
            if (has_kind(key, group_key_kind::time)) time_ = std::max(time_, mvcc::load_big_endian<group_time>(value));
            if (has_kind(key, group_key_kind::ownership))
                generations_[std::string(key)] = mvcc::load_big_endian<std::uint64_t>(value);
            if (!has_kind(key, group_key_kind::commit_record)) return;
            change.commit = cluster::commit_id::of_record(key);
            commit_time = replay_commit_record(cluster::commit_record::from_bytes(value), change);
        };
        auto const on_erase = [&](std::string_view key) {
            changes_map |= has_kind(key, group_key_kind::map);
            if (has_kind(key, group_key_kind::ownership)) generations_.erase(std::string(key));
            if (has_kind(key, group_key_kind::commit_record)) world_.count(event::forgotten_record);
        };
        batch.for_each(on_put, on_erase, [](std::string_view, std::string_view) {});
        if (changes_map)
            maps_.emplace_back(maps_.empty() ? cluster::group_map().changed_by(batch) : maps_.back().changed_by(batch));
        change.time = commit_time.value_or(time_);
    }

    /// Returns the commit time if the record says that the transaction has committed.
    std::optional<group_time> replay_commit_record(cluster::commit_record const& record, row_change const& change) {
        world_.trace("group ", change.group, " entry ", change.index, " time ", record.time, ": commit ",
                     change.commit.process % 1000, '.', change.commit.number, " is ", static_cast<char>(record.state));
        auto const decided = commits_.find(change.commit);
        if (record.state == commit_state::prepared && !prepared_.insert(change.commit).second &&
            decided != commits_.end())
            throw violation("a committed transaction is prepared again");
        if (record.state == commit_state::prepared) result_.prepared_parts.emplace(change.commit, change.group);
        if (record.state == commit_state::aborted)
            world_.count(prepared_.contains(change.commit) ? event::prepared_abort : event::refusal);
        if (record.state != commit_state::committed) return std::nullopt;
        if (std::ranges::count(record.participants, change.group) == 0)
            throw violation("a transaction is committed outside its participants");
        decided_commit& commit = commits_.try_emplace(change.commit, decided_commit{record, {}}).first->second;
        if (commit.record.time != record.time) throw violation("a commit has two times");
        if (!commit.groups.insert(change.group).second) throw violation("a transaction is committed twice");
        std::uint64_t& first = result_.first_outcomes.try_emplace(change.commit, change.committed_at).first->second;
        first = std::min(first, change.committed_at);
        return record.time;
    }

    world& world_;
    replayed_logs result_;
    std::deque<cluster::group_map> maps_;
    std::map<cluster::commit_id, decided_commit> commits_;
    // These are about the group that is being replayed.
    group_time time_ = 0;
    std::map<std::string, std::uint64_t> generations_;
    std::set<cluster::commit_id> prepared_;
};

}  // namespace

replayed_logs replay(world& context, std::deque<raft_group> const& groups) {
    log_replayer replayer(context);
    for (raft_group const& group : groups) replayer.replay_group(group);
    return std::move(replayer).finish();
}

}  // namespace phantomdb::test::groups
