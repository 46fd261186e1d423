/// @file Decides, delivers and recovers commits in several Raft groups.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/two_phase.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <exception>

namespace phantomdb::cluster {

namespace {

/// The requests for commits with a lost participant came with the same protocol version as the barriers.
bool has_loss_fence(group_node const& node, group_id group) {
    return node.around().has_barriers(node.leader_of(group));
}

/// Returns the additional time that the prepares of a large commit get. It is zero below 128 kB.
std::chrono::milliseconds transfer_time(std::size_t bytes, group_limits const& limits) {
    constexpr std::size_t slowest_bytes_per_s = std::size_t{128} << 10;
    return std::min<std::chrono::milliseconds>(std::chrono::seconds(bytes / slowest_bytes_per_s),
                                               limits.abandon_after / 3);
}

}  // namespace

struct two_phase_commits::prepare_round {
    std::size_t missing_votes;
    milliseconds deadline;
    std::atomic<std::size_t> unsent{missing_votes};
    bool has_failed = false;
    std::mutex mutex{};
    std::condition_variable changed{};

    bool is_over() const { return has_failed || missing_votes == 0; }
    void add_reply(bool is_vote) {
        std::lock_guard const hold(mutex);
        if (is_vote) --missing_votes;
        else has_failed = true;
        changed.notify_all();
    }
};

struct two_phase_commits::delivery {
    std::mutex mutex;
    std::condition_variable changed;
    bool is_over = false;
};

void two_phase_commits::commit(std::vector<group_id> const& participants, prepare_function const& prepare,
                               bool awaits_outcomes, std::size_t bytes) {
    PHANTOMDB_ASSERT(!participants.empty() && std::ranges::is_sorted(participants));
    milliseconds const begun = node_.around().now();
    group_time const earliest = node_.time().now();
    commit_id id{node_.process(), 0};
    {
        std::lock_guard const hold(mutex_);
        unfinished_.insert(id.number = ++last_number_);
    }
    std::vector<group_time> votes(participants.size());
    std::vector<std::exception_ptr> failures(participants.size());
    prepare_round round{participants.size(), begun + transfer_time(bytes, node_.limits())};

    node_.in_parallel(participants.size(), [&](std::size_t i) {
        --round.unsent;
        try {
            votes[i] = prepare(i, id);
        } catch (...) {
            failures[i] = std::current_exception();
        }
        round.add_reply(failures[i] == nullptr);
        await_other_prepares(id, participants[i], round);
    });

    auto const failure = std::ranges::find_if(failures, [](std::exception_ptr const& one) { return one != nullptr; });
    // Leaders of earlier releases do not store that a record has expired. Distrusting a late abort narrows that gap.
    auto const is_late = [&] { return node_.around().now() - begun > node_.limits().abandon_after / 2; };
    std::uint64_t losses = 0;
    std::optional<outcome> decided;
    try {
        // A participant can have lost its vote and been rebuilt, but that takes a lease, which is longer than this.
        bool const is_slow = node_.around().now() - begun > std::chrono::seconds(5);
        bool const has_all_votes = failure == failures.end() && !is_late() && !is_slow;
        resolution const result =
            has_all_votes ? resolution{std::ranges::max(votes)} : find_outcome(id, participants, earliest);
        if (result.is_certain) decided.emplace(result.decided);
        losses = result.losses;
    } catch (std::exception const&) {
        decided.reset();
    }
    if (decided && !decided->has_value() && (is_late() || failure == failures.end())) decided.reset();
    auto const progress =
        deliver(id, participants, decided ? std::optional(resolution{*decided, true, losses}) : std::nullopt);
    if (!decided) throw coordinator::unknown_error("Check phantom.transaction_status before you run it again.");

    if (*decided) node_.time().raise(**decided);
    // After an abort, the client's next attempt must not meet the locks of this one.
    if (awaits_outcomes || !*decided) {
        std::unique_lock hold(progress->mutex);
        node_.around().wait(hold, progress->changed, [&] { return progress->is_over; }, node_.limits().patience);
    }
    PHANTOMDB_ASSERT(decided->has_value() || failure != failures.end());
    if (!*decided) std::rethrow_exception(*failure);
    ++node_.counters().two_phase_commits;
}

void two_phase_commits::await_other_prepares(commit_id id, group_id participant, prepare_round& round) {
    while (node_.around().now() < round.deadline) {
        std::unique_lock hold(round.mutex);
        node_.around().wait(hold, round.changed, [&] { return round.is_over(); }, node_.limits().recover_after / 4);
        if (round.is_over() || round.unsent > 0) return;  // Without tasks, this thread must send the others.
        hold.unlock();
        try {
            node_.ask(participant, group_request_kind::defer_recovery, codec::pack(id), nullptr, milliseconds(0));
        } catch (std::exception const&) {  // NOLINT(bugprone-empty-catch): At worst, the recovery aborts the commit.
        }
    }
}

void two_phase_commits::defer_recovery(commit_id id) {
    std::lock_guard const hold(mutex_);
    deferred_until_[id] = node_.around().now() + node_.limits().recover_after;
}

std::shared_ptr<two_phase_commits::delivery> two_phase_commits::deliver(commit_id id,
                                                                        std::vector<group_id> const& participants,
                                                                        std::optional<resolution> known) {
    auto const progress = std::make_shared<delivery>();
    auto keep_trying = [this, id, participants, known]() mutable {
        auto const is_given_up = [&](group_id group) { return was_removed(node_.root().shard().stored(), group); };
        for (std::optional<milliseconds> patience;; node_.pause(node_.limits().report_interval)) {
            try {
                // If a participant is given up before any other has the outcome, recovery aborts the commit. So each
                // retry first looks for that, and then sends the outcome only once.
                bool const may_change = patience && (!known || known->decided);  // An abort is final.
                if (may_change) node_.root().catch_up();
                if (may_change && std::ranges::any_of(participants, is_given_up)) known.reset();
                if (!known) known = find_outcome(id, participants);
                return announce(id, participants, *known, patience);
            } catch (error const&) {
                patience = milliseconds(0);  // A participant has no leader, or no disk space.
            }
        }
    };
    bool const has_task = node_.spawn([this, id, progress, keep_trying]() mutable {
        try {
            keep_trying();
            std::lock_guard const hold(mutex_);
            unfinished_.erase(id.number);
        } catch (std::exception const&) {  // NOLINT(bugprone-empty-catch): The participants recover.
        }
        std::lock_guard const hold(progress->mutex);
        progress->is_over = true;
        progress->changed.notify_all();
    });
    if (!has_task) progress->is_over = true;
    return progress;
}

two_phase_commits::resolution two_phase_commits::find_outcome(commit_id id, std::vector<group_id> const& participants,
                                                              group_time earliest) {
    std::string const request = codec::pack(record_request{id, participants, true});
    std::vector<commit_record> records(participants.size());
    storage::database_snapshot const root = node_.root().shard().stored();
    std::uint64_t const losses = count_removed(root, participants);
    bool const lacks_group = losses > 0;

    node_.in_parallel(participants.size(), [&](std::size_t i) {
        try {
            if (was_removed(root, participants[i])) {
                records[i].state = commit_state::prepared;
                return;
            }
            auto const kind = lacks_group && has_loss_fence(node_, participants[i])
                                  ? group_request_kind::record_after_loss
                                  : group_request_kind::record;
            records[i] = codec::unpack<commit_record>(node_.ask(participants[i], kind, request));
        } catch (std::exception const&) {
            records[i].state = commit_state::absent;
        }
    });
    auto const with = [&](commit_state state) { return std::ranges::find(records, state, &commit_record::state); };
    if (auto const record = with(commit_state::committed); record != records.end()) {
        auto const agrees = [&](commit_record const& other) {
            return other.state != commit_state::committed || other.time == record->time;
        };
        PHANTOMDB_ASSERT(std::ranges::all_of(records, agrees));  // A commit has one time.
        return {record->time, true, losses};
    }
    // A rebuilt group may lack the outcome of a commit whose records the other participants have deleted.
    // Its rebuild may also have begun while the requests waited. Its refusal then has the time `after_expiry`.
    auto const is_rebuilding = [&](group_id group) { return find_unfinished_rebuild(root, group).has_value(); };
    bool const has_doubtful_refusal =
        std::ranges::count(records, commit_record::after_expiry, &commit_record::time) > 0;
    if (has_doubtful_refusal || std::ranges::any_of(participants, is_rebuilding)) {
        node_.root().catch_up();
        if (group_time const time =
                stored_number(node_.root().shard().stored(), recovered_outcome_prefix() + id.bytes()))
            return {time, true, losses};
    }
    auto const proves_abort = [&](commit_record const& record) {
        return record.state == commit_state::aborted && record.time <= earliest;
    };
    // A committed record expires only when no participant is prepared, so those that still are can abort in any case.
    if (with(commit_state::aborted) != records.end())
        return {std::nullopt, !lacks_group && std::ranges::any_of(records, proves_abort)};
    if (auto const silent = with(commit_state::absent); silent != records.end())
        throw group_node::no_leader(participants[static_cast<std::size_t>(silent - records.begin())]);
    // No group that is left has the outcome. The rows of a lost group were given up, and with them this commit.
    if (lacks_group) return {std::nullopt, false};
    PHANTOMDB_ASSERT(std::ranges::count(records, commit_state::prepared, &commit_record::state) == std::ssize(records));
    return {std::ranges::max(records, {}, &commit_record::time).time};
}

void two_phase_commits::announce(commit_id id, std::vector<group_id> const& participants, resolution const& result,
                                 std::optional<milliseconds> patience) {
    outcome const& decided = result.decided;
    outcome_request const message{id, decided};
    auto const send = [&](group_id group) {
        if (result.losses == 0 || !has_loss_fence(node_, group))
            return node_.ask(group, group_request_kind::outcome, codec::pack(message), nullptr, patience);
        return node_.ask(group, group_request_kind::outcome_after_loss, codec::pack(std::pair(message, result.losses)),
                         nullptr, patience);
    };
    PHANTOMDB_ASSERT(std::ranges::is_sorted(participants));  // The root group comes first.
    std::span<group_id const> others = participants;
    std::optional<storage::lsn_type> root_position;
    if (decided && others.front() == root_group) {
        root_position = codec::unpack<storage::lsn_type>(send(root_group));
        others = others.subspan(1);
    }
    std::vector<char> is_applied(others.size());
    node_.in_parallel(others.size(), [&](std::size_t i) {
        try {
            if (!was_removed(node_.root().shard().stored(), others[i])) send(others[i]);
            is_applied[i] = 1;
        } catch (std::exception const&) {
            is_applied[i] = 0;
        }
    });
    if (root_position) node_.await_root(*root_position);
    if (auto const silent = std::ranges::find(is_applied, 0); silent != is_applied.end())
        throw group_node::no_leader(others[static_cast<std::size_t>(silent - is_applied.begin())]);
}

std::uint64_t two_phase_commits::finished_below() const {
    std::lock_guard const hold(mutex_);
    return unfinished_.empty() ? last_number_ + 1 : *unfinished_.begin();
}

bool two_phase_commits::is_forgotten(commit_id id) const {
    std::lock_guard const hold(mutex_);
    auto const last = last_forgotten_.find(id.process);
    return last != last_forgotten_.end() && id.number <= last->second;
}

void two_phase_commits::tick() {
    {
        std::lock_guard const hold(mutex_);
        std::erase_if(deferred_until_, [&](auto const& entry) { return entry.second <= node_.around().now(); });
    }

    for (auto const& replica : node_.replicas()) {
        if (replica->shard().epoch() == 0) continue;
        for (auto const& commit : replica->history().all_undecided()) {
            if (node_.around().now() - commit->since < node_.limits().recover_after) continue;
            if (std::lock_guard const hold(mutex_);
                deferred_until_.contains(commit->id) || !recovering_.insert(commit->id).second)
                continue;
            auto const end = [this, id = commit->id] {
                std::lock_guard const hold(mutex_);
                recovering_.erase(id);
            };
            auto const recover = [this, commit, end] {
                try {
                    announce(commit->id, commit->participants, find_outcome(commit->id, commit->participants));
                    ++node_.counters().recovered_commits;
                } catch (std::exception const&) {
                    return end();  // The next tick tries again.
                }
                end();
            };
            if (!node_.spawn(recover)) end();
        }
    }
}

bool two_phase_commits::is_abandoned(commit_id id, commit_record const& record) {
    milliseconds const now = node_.around().now();
    if (now - unreported_since_.try_emplace(id, now).first->second < node_.limits().abandon_after) return false;
    std::string const request = codec::pack(record_request{id, record.participants, false});
    auto const map = node_.map();
    return std::ranges::none_of(record.participants, [&](group_id group) {
        if (group != root_group && !map->groups().contains(group)) return false;
        std::string const reply =
            node_.ask(group, group_request_kind::record, request, nullptr, node_.limits().report_interval);
        return codec::unpack<commit_record>(reply).state == commit_state::prepared;
    });
}

void two_phase_commits::forget_records(std::map<std::uint64_t, std::uint64_t> const& finished_below) {
    constexpr std::size_t most_at_once = 20'000;
    // A record that outlasts its entry here gets a new one, and expires later.
    milliseconds const oldest = node_.around().now() - 2 * node_.limits().abandon_after - node_.limits().patience;
    std::erase_if(unreported_since_, [&](auto const& entry) {
        return entry.second < oldest || finished_below.contains(entry.first.process);
    });
    std::string const prefix = group_key(group_key_kind::commit_record);
    for (auto const& replica : node_.replicas()) {
        std::uint64_t const epoch = replica->shard().epoch();
        if (epoch == 0) continue;
        storage::write_batch batch;
        std::map<std::string, std::uint64_t> expired;
        storage::database_snapshot const stored = replica->shard().stored();
        auto cursor = stored.cursor(prefix, codec::prefix_end(prefix));
        for (cursor.seek(prefix); cursor.valid() && cursor.key().starts_with(prefix) && batch.size() < most_at_once;
             cursor.next()) {
            commit_record const record = commit_record::from_bytes(cursor.value());
            if (record.state == commit_state::prepared) continue;
            commit_id const id = commit_id::of_record(cursor.key());
            auto const process = finished_below.find(id.process);
            if (process != finished_below.end() ? id.number >= process->second : !is_abandoned(id, record)) continue;
            batch.erase(cursor.key());
            if (process == finished_below.end()) expired[id.expiry_key()] = id.number;
            std::lock_guard const hold(mutex_);
            last_forgotten_[id.process] = std::max(last_forgotten_[id.process], id.number);
        }
        for (auto const& [key, number] : expired)
            batch.put(key, big_endian(std::max(number, stored_number(stored, key))));
        if (!batch.empty()) replica->commit_records(std::move(batch), epoch);
    }
}

}  // namespace phantomdb::cluster
