/// @file Reads a cluster's WAL archive once, to choose and check the point of a restore.
#pragma once

#include <phantomdb/instance/archive/groups/restore_point.hpp>
#include <phantomdb/instance/archive/replay.hpp>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace phantomdb::log_archive {

namespace {

class archive_survey {
public:
    archive_survey(group_archive& archive, backup_origin const& backup, std::optional<instant> until)
        : log_(archive, backup), until_(until) {}

    restore_point run(storage::image_progress const& progress) {
        if (until_ && *until_ < log_.backup_mark()) {
            throw error(errc::invalid_parameter_value,
                        "the backup ended at " + text_of(log_.backup_mark()) + ", later than " + text_of(*until_))
                .with_hint("Use an earlier backup.");
        }
        while (archived_entry const* const entry = log_.next()) {
            note(*entry);
            log_.report(progress);
            if (has_read_enough(*entry)) break;
        }
        return {choose(), log_.last_entries()};
    }

private:
    /// The archives of a healthy cluster end within this time of each other.
    static constexpr std::chrono::seconds usual_lag{10};

    /// A restore cannot go beyond `at`.
    struct limit {
        enum class cause : std::uint8_t { end, damage, incomplete_commit };
        log_point at;
        instant mark;
        cause why;
        error failure;
    };
    struct open_commit {
        log_point at{0, 0};  // Until an outcome is read, the commit time may be greater.
        instant mark{};
        std::vector<group_id> without_outcome;
    };

    void note(archived_entry const& entry) {
        using kind = archived_entry::kind;
        if (entry.what == kind::end && log_.has_keys(entry.group)) note_end(entry);
        if (entry.what == kind::commit && entry.has_visible_writes) note_commit(entry);
        if (entry.what == kind::abort) two_phase_.erase(entry.record->first);
        if (entry.record && (entry.what == kind::commit || entry.what == kind::prepare)) note_record(entry);
        if (entry.what == kind::commit && entry.begins_staged && entry.committed_at < horizon())
            staged_[{entry.group, *entry.begins_staged}] = {entry.committed_at, entry.mark.value_or(newest_mark_), {}};
        if (entry.ends_staged) staged_.erase({entry.group, *entry.ends_staged});
    }

    void note_end(archived_entry const& entry) {
        error const early_end =
            error(errc::invalid_parameter_value,
                  "the archive of Raft group " + std::to_string(entry.group) + " ends at " +
                      text_of(std::max(*entry.mark, log_.backup_mark())) +
                      (until_ ? ", too early for a restore to " + text_of(*until_) : ", but other groups go on"))
                .with_hint(
                    until_ ? "Restore to a time a few seconds before that end, or leave out the time."
                           : "Restore to a time a few seconds before that end, or let the cluster archive the rest.");
        add_limit({entry.logged_at, std::max(*entry.mark, log_.backup_mark()),
                   entry.damage ? limit::cause::damage : limit::cause::end, entry.damage.value_or(early_end)});
    }

    void note_commit(archived_entry const& entry) {
        if (until_ && !entry.mark && entry.committed_at < horizon()) {
            instant const known = std::max(newest_mark_, log_.backup_mark());
            add_limit(
                {entry.committed_at, known, limit::cause::incomplete_commit,
                 error(errc::invalid_parameter_value,
                       "commits of Raft group " + std::to_string(entry.group) + " after " + text_of(known) +
                           " were made by a leader that did not archive, so they have no times")
                     .with_hint("Restore to an earlier time, to the end of the archive, or from a later backup.")});
        }
        newest_mark_ = std::max(newest_mark_, entry.mark.value_or(newest_mark_));
        if (until_ && entry.mark > until_) first_late_ = std::min(first_late_, entry.committed_at);
        else last_wanted_ = std::max(last_wanted_, std::optional(entry.committed_at));
    }

    void note_record(archived_entry const& entry) {
        auto const& [id, record] = *entry.record;
        auto known = two_phase_.find(id);
        if (known == two_phase_.end()) {
            if (entry.committed_at >= horizon()) return;
            known = two_phase_.emplace(id, open_commit{entry.committed_at, {}, record.participants}).first;
        }
        open_commit& commit = known->second;
        commit.at = std::max(commit.at, entry.committed_at);
        commit.mark = std::max(commit.mark, entry.mark.value_or(newest_mark_));
        if (entry.what == archived_entry::kind::commit) std::erase(commit.without_outcome, entry.group);
        if (commit.without_outcome.empty()) two_phase_.erase(known);
    }

    void add_limit(limit added) {
        limits_.insert(std::ranges::upper_bound(limits_, added.at, {}, &limit::at), std::move(added));
    }
    /// The restore ends here or earlier.
    log_point horizon() const { return limits_.empty() ? first_late_ : std::min(first_late_, limits_.front().at); }

    /// Returns a participant whose writes are still missing. One without shards has none.
    std::optional<group_id> awaited_group(open_commit const& commit) const {
        auto const group =
            std::ranges::find_if(commit.without_outcome, [&](group_id one) { return log_.had_keys(one, commit.at); });
        return group != commit.without_outcome.end() ? std::optional(*group) : std::nullopt;
    }

    bool has_read_enough(archived_entry const& last) const {
        bool const exceeds_limit = !limits_.empty() && (until_ ? last_wanted_ >= limits_.front().at
                                                               : newest_mark_ > limits_.front().mark + usual_lag);
        // The end of a group that has no keys says nothing about the other groups.
        if (!exceeds_limit && (last.what == archived_entry::kind::end || last.logged_at < first_late_)) return false;
        auto const is_awaited = [&](auto const& open) {
            return open.second.at < horizon() && awaited_group(open.second);
        };
        return std::ranges::none_of(two_phase_, is_awaited) &&
               std::ranges::none_of(staged_, [&](auto const& open) { return open.second.at < horizon(); });
    }

    void limit_by(open_commit const& commit, group_id group, std::string const& what_is_missing) {
        if (until_ && commit.mark > *until_) {
            first_late_ = std::min(first_late_, commit.at);
            return;
        }
        add_limit(
            {commit.at, commit.mark, limit::cause::incomplete_commit,
             error(errc::invalid_parameter_value, "the archive of Raft group " + std::to_string(group) + " lacks " +
                                                      what_is_missing + " at " + text_of(commit.mark))
                 .with_hint("Restore to a time a few seconds before that, or let the cluster archive the rest.")});
    }

    log_point choose() {
        for (auto const& [id, commit] : two_phase_) {
            if (auto const group = awaited_group(commit))
                limit_by(commit, *group, "the outcome of a transaction that was prepared");
        }
        for (auto const& [key, commit] : staged_)
            limit_by(commit, key.first, "a part of a large transaction that committed");
        // Damage comes first, because it also explains missing outcomes.
        std::ranges::sort(limits_, {},
                          [](limit const& one) { return std::pair(one.why != limit::cause::damage, one.at); });
        log_point end = first_late_;
        for (limit const& one : limits_) {
            if (one.at >= first_late_) continue;
            bool const drops_wanted =
                until_ ? one.why == limit::cause::incomplete_commit || last_wanted_ >= one.at || one.mark < *until_
                       : one.why == limit::cause::damage || newest_mark_ > one.mark + usual_lag;
            if (drops_wanted) throw error(one.failure);
            end = std::min(end, one.at);
        }
        return end;
    }

    merged_log log_;
    std::optional<instant> const until_;
    log_point first_late_;                  // This is the least point of a commit with a mark after `until_`.
    std::optional<log_point> last_wanted_;  // This is the greatest point of the other commits.
    instant newest_mark_{};
    std::vector<limit> limits_;  // They are ordered by their points.
    std::map<cluster::commit_id, open_commit> two_phase_;
    std::map<std::pair<group_id, std::uint64_t>, open_commit> staged_;
};

}  // namespace

restore_point choose_restore_point(group_archive& archive, backup_origin const& backup, std::optional<instant> until,
                                   storage::image_progress const& progress) {
    return archive_survey(archive, backup, until).run(progress);
}

}  // namespace phantomdb::log_archive
