/// @file Follows the log of a replica in its `group_history`, and finds past states there.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/groups/history.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/mvcc/local_transaction.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

constexpr std::size_t kept_metadata_versions = 1024, kept_maps = 16;
constexpr std::size_t most_changed_objects = 4096, most_key_changes = 4096;
constexpr std::size_t history_commit_bytes = 64;  // A commit takes about this much memory beside its batch.

template <class Stretches, class Test>
auto last_stretch_where(Stretches const& stretches, Test const& begins_early_enough) {
    return std::ranges::find_if(stretches.rbegin(), stretches.rend(), begins_early_enough);
}

}  // namespace

// ---- following the log ----
// Release builds check nothing here, because one bad entry would stop all replicas at every start.

void group_history::reset(storage::database_snapshot const& stored) {
    std::map<commit_id, std::shared_ptr<prepared_commit>> undecided;
    std::string const prefix = group_key(group_key_kind::commit_record);
    auto cursor = stored.cursor(prefix, codec::prefix_end(prefix));
    for (cursor.seek(prefix); cursor.valid() && cursor.key().starts_with(prefix); cursor.next()) {
        commit_record record = commit_record::from_bytes(cursor.value());
        if (record.state != commit_state::prepared) continue;
        commit_id const id = commit_id::of_record(cursor.key());
        mvcc::held_content content =
            mvcc::held_content_of(mvcc::read_view<storage::database_store>(stored, {}, nullptr), id.held_name());
        undecided[id] = std::make_shared<prepared_commit>(
            prepared_commit{id, std::move(record.participants),
                            storage::write_batch::from_bytes(std::move(content.writes)), around_.now()});
    }
    group_time const time = stored_number(stored, group_key(group_key_kind::time));
    cluster_metadata metadata{time, std::make_shared<group_map const>(group_map::read(stored)),
                              stored_number(stored, group_key(group_key_kind::schema_version))};
    time_.raise(time);

    std::lock_guard const hold(mutex_);
    for (auto const& [id, commit] : undecided_) commit->state = commit_state::absent;
    undecided_ = std::move(undecided);
    stored_ = stored;
    position_ = stored.lsn();
    entry_time_ = time;
    first_position_ = marks_from_ = changes_from_ = key_changes_from_ = stored.lsn();
    stretches_.clear();
    marks_.clear();
    key_changes_.clear();
    changed_objects_.clear();
    metadata_ = {std::move(metadata)};
    begin_stretch();
    changed_.notify_all();
}

std::vector<mvcc::queued_commit> group_history::applied(std::span<storage::logged_batch const> batches,
                                                        storage::database_snapshot const& stored) {
    std::vector<mvcc::queued_commit> commits;
    commits.reserve(batches.size());
    for (storage::logged_batch const& batch : batches) {
        commits.push_back({batch.lsn, std::make_shared<storage::write_batch const>(
                                          storage::write_batch::from_bytes(std::string(batch.bytes)))});
    }
    std::lock_guard const hold(mutex_);
    for (mvcc::queued_commit const& commit : commits) add(commit);
    PHANTOMDB_HOT_ASSERT(stored.lsn() >= position_ && (commits.empty() || commits.back().lsn <= stored.lsn()));
    time_.raise(entry_time_);
    stored_ = stored;
    position_ = stored.lsn();
    if (stretches_.back().bytes > limits_.stretch_bytes) begin_stretch();
    changed_.notify_all();
    return commits;
}

void group_history::add(mvcc::queued_commit const& commit) {
    std::optional<std::pair<commit_id, commit_record>> record;
    std::optional<std::uint64_t> version;
    bool changes_map = false, moves_rows = false;
    auto const on_put = [&](std::string_view key, std::string_view value) {
        if (storage::object_of(key) != schema::group_records_id) return;
        changes_map |= has_kind(key, group_key_kind::map);
        if (has_kind(key, group_key_kind::time))
            entry_time_ = std::max(entry_time_, mvcc::load_big_endian<group_time>(value));
        if (has_kind(key, group_key_kind::schema_version)) version = mvcc::load_big_endian<std::uint64_t>(value);
        if (has_kind(key, group_key_kind::commit_record))
            record.emplace(commit_id::of_record(key), commit_record::from_bytes(value));
    };
    auto const on_erase = [&](std::string_view key) {
        changes_map |= has_kind(key, group_key_kind::map);
        if (storage::object_of(key) != mvcc::notices_id) return;
        note_notice(key, commit.lsn);
        moves_rows |= key.starts_with(mvcc::notice_prefix(mvcc::notice_kind::row_move));
    };
    commit.batch->for_each(on_put, on_erase, [](std::string_view, std::string_view) {});

    if (group_ == root_group && (changes_map || version))
        note_metadata(*commit.batch, record ? record->second.time : entry_time_, version);
    if (record && moves_rows) key_changes_.push_back({record->first, commit.lsn});
    if (key_changes_.size() > most_key_changes) {
        key_changes_from_ = key_changes_.front().lsn;
        key_changes_.pop_front();
    }
    auto prepares = record ? note_record(record->first, std::move(record->second), commit) : nullptr;
    stretches_.back().commits.push_back({commit, entry_time_, std::move(prepares)});
    stretches_.back().bytes += commit.batch->bytes().size() + history_commit_bytes;
}

std::shared_ptr<prepared_commit> group_history::note_record(commit_id id, commit_record record,
                                                            mvcc::queued_commit const& commit) {
    if (record.state != commit_state::prepared) {
        if (auto const entry = undecided_.extract(id)) {
            PHANTOMDB_HOT_ASSERT(entry.mapped()->state == commit_state::prepared &&
                                 entry.mapped()->participants == record.participants);
            // A snapshot that is bound behind an outcome includes the commit.
            PHANTOMDB_HOT_ASSERT(record.time <= entry_time_);
            entry.mapped()->state = record.state;
            entry.mapped()->commit_time = record.time;
            entry.mapped()->outcome = commit;
        }
        return nullptr;
    }
    PHANTOMDB_HOT_ASSERT(!undecided_.contains(id) && std::ranges::binary_search(record.participants, group_));
    std::string const content_key = mvcc::held_content_key(id.held_name());
    std::string writes;
    auto const find_content = [&](std::string_view key, std::string_view value) {
        if (key == content_key) writes = codec::unpack<mvcc::held_content>(value).writes;
    };
    commit.batch->for_each(find_content, [](std::string_view) {}, [](std::string_view, std::string_view) {});
    return undecided_[id] = std::make_shared<prepared_commit>(prepared_commit{
               id, std::move(record.participants), storage::write_batch::from_bytes(std::move(writes)), around_.now()});
}

void group_history::note_notice(std::string_view key, storage::lsn_type lsn) {
    if (key.size() <= schema::id_bytes) return;
    auto const kind = static_cast<mvcc::notice_kind>(key[schema::id_bytes]);
    std::string_view const rest = key.substr(schema::id_bytes + 1);
    if (kind == mvcc::notice_kind::commit_mark && group_ != root_group) {
        logged_mark& mark = marks_.emplace_back(logged_mark{{}, lsn});
        rest.copy(mark.id.data(), mark.id.size());
    }
    if (kind != mvcc::notice_kind::definition && kind != mvcc::notice_kind::table_lock) return;
    if (changed_objects_.size() >= most_changed_objects) {
        changed_objects_.clear();
        changes_from_ = lsn;
    }
    object_changes& changes = changed_objects_[storage::object_of(rest)];
    (kind == mvcc::notice_kind::definition ? changes.redefined_at : changes.locked_at) = lsn;
}

void group_history::note_metadata(storage::write_batch const& batch, group_time time,
                                  std::optional<std::uint64_t> version) {
    cluster_metadata next = metadata_.back();
    PHANTOMDB_HOT_ASSERT(!version || *version >= next.schema_version);
    next.time = std::max(next.time, time);
    next.schema_version = version.value_or(next.schema_version);
    if (auto records = next.map->changed_by(batch); records != next.map->records())
        next.map = std::make_shared<group_map const>(std::move(records));
    // No snapshot lies between two commits with the same time.
    if (metadata_.back().time == next.time) metadata_.pop_back();
    metadata_.push_back(std::move(next));
    // Writes to tables that are placed everywhere make many versions, which share one map.
    std::size_t maps = 1;
    auto oldest = std::prev(metadata_.end());
    for (; oldest != metadata_.begin() && maps < kept_maps; --oldest)
        maps += oldest->map != std::prev(oldest)->map ? 1 : 0;
    metadata_.erase(metadata_.begin(), oldest);
    if (metadata_.size() > kept_metadata_versions) metadata_.pop_front();
}

void group_history::begin_stretch() {
    if (!stretches_.empty()) stretches_.back().ended_at = around_.now();
    stretch& next = stretches_.emplace_back();
    next.base = stored_;
    next.base_time = entry_time_;
    for (auto const& [id, commit] : undecided_) next.prepared.push_back(commit);
}

void group_history::wake() {
    std::lock_guard const hold(mutex_);
    changed_.notify_all();
}

void group_history::retire() {
    is_retired_ = true;
    wake();
}

void group_history::stop() {
    std::lock_guard const hold(mutex_);
    is_stopped_ = true;
    changed_.notify_all();
}

void group_history::close() {
    std::lock_guard const hold(mutex_);
    stretches_.clear();
    stored_ = {};
}

// ---- states ----

storage::lsn_type group_history::position() const {
    std::lock_guard const hold(mutex_);
    return position_;
}

bool group_history::has_passed(group_time time) const {
    std::lock_guard const hold(mutex_);
    return entry_time_ >= time;
}

storage::lsn_type group_history::first_position() const {
    std::lock_guard const hold(mutex_);
    return first_position_;
}

bool group_history::await_position(storage::lsn_type position, milliseconds limit,
                                   std::function<bool()> const& gives_up) const {
    std::unique_lock hold(mutex_);
    auto const is_over = [&] { return position_ >= position || is_stopped_ || gives_up(); };
    if (!is_over()) around_.wait(hold, changed_, is_over, limit);
    return position_ >= position;
}

group_moment group_history::newest_moment() const {
    if (stretches_.empty()) throw error(errc::admin_shutdown, "this node is stopping");
    group_moment moment{stored_, {}, {}, position_};
    for (auto const& [id, commit] : undecided_) moment.prepared.push_back(commit);
    return moment;
}

group_moment group_history::newest() const {
    std::lock_guard const hold(mutex_);
    return newest_moment();
}

group_moment group_history::moment_of(stretch const& part, std::size_t commits) {
    group_moment moment{part.base, {}, part.prepared, part.base.lsn()};
    moment.later.reserve(commits);
    for (timed_commit const& commit : std::span(part.commits).first(commits)) {
        moment.later.push_back({commit.lsn, commit.batch});
        moment.position = commit.lsn;
        if (commit.prepares != nullptr) moment.prepared.push_back(commit.prepares);
    }
    std::erase_if(moment.prepared, [&](auto const& commit) {
        return commit->outcome.batch != nullptr && commit->outcome.lsn <= moment.position;
    });
    return moment;
}

std::optional<group_moment> group_history::at_time(group_time time) const {
    std::lock_guard const hold(mutex_);
    if (entry_time_ < time) return newest_moment();
    auto const part = last_stretch_where(stretches_, [&](stretch const& one) { return one.base_time < time; });
    if (part == stretches_.rend() || part->last_time() < time) return std::nullopt;
    auto const end = std::ranges::lower_bound(part->commits, time, {}, &timed_commit::time);
    return moment_of(*part, static_cast<std::size_t>(end - part->commits.begin()));
}

std::optional<group_moment> group_history::at_position(storage::lsn_type position) const {
    std::lock_guard const hold(mutex_);
    if (position_ == position) return newest_moment();
    auto const part = last_stretch_where(stretches_, [&](stretch const& one) { return one.base.lsn() <= position; });
    if (part == stretches_.rend() || part->last_position() < position) return std::nullopt;
    auto const end = std::ranges::upper_bound(part->commits, position, {}, &timed_commit::lsn);
    return moment_of(*part, static_cast<std::size_t>(end - part->commits.begin()));
}

std::vector<mvcc::queued_commit> group_history::late_commits(group_moment const& moment, group_time time,
                                                             batch_test const& overlaps,
                                                             mvcc::interrupt const* cancel) const {
    constexpr milliseconds interrupt_poll{20};
    std::vector<mvcc::queued_commit> late;
    for (auto const& commit : moment.prepared) {
        if (!overlaps(commit->writes)) continue;
        std::unique_lock hold(mutex_);
        auto const is_over = [&] { return commit->state != commit_state::prepared || is_stopped_ || is_retired_; };
        for (milliseconds const until = around_.now() + 2 * limits_.patience; !is_over();) {
            cancel != nullptr ? cancel->check() : check_cancelled();
            if (around_.now() >= until) {
                throw error(no_leader_answers, "the outcome of a transaction that writes these rows is not known")
                    .with_detail(
                        "One of the Raft groups in which it commits has no leader, or is still receiving its rows.")
                    .with_hint("Try again. phantom.groups shows the groups and their leaders.");
            }
            around_.wait(hold, changed_, is_over, interrupt_poll);
        }
        if (commit->state == commit_state::prepared || commit->state == commit_state::absent) throw not_served_here();
        if (commit->state == commit_state::committed && commit->commit_time < time) late.push_back(commit->outcome);
    }
    std::ranges::sort(late, {}, &mvcc::queued_commit::lsn);
    return late;
}

bool group_history::is_needed(stretch const& part, snapshot_needs const* needs, milliseconds now) const {
    milliseconds const age = now - part.ended_at;
    if (age < limits_.least_past) return true;
    bool const is_recent = age < 2 * limits_.silence;
    if (needs == nullptr) return is_recent;
    if (is_recent && part.base_time < part.last_time() && part.last_time() > needs->floor) return true;
    if (auto const time = needs->times.upper_bound(part.base_time);
        time != needs->times.end() && *time <= part.last_time())
        return true;
    auto const position = needs->positions.lower_bound({group_, part.base.lsn()});
    return position != needs->positions.end() && *position <= std::pair(group_, part.last_position());
}

void group_history::forget(snapshot_needs const* needs) {
    std::deque<stretch> dropped;  // Their snapshots are released after the mutex.
    std::lock_guard const hold(mutex_);
    milliseconds const now = around_.now();
    if (!stretches_.back().commits.empty()) begin_stretch();  // Its snapshot would keep old pages on an idle node.
    for (auto part = stretches_.begin(); std::next(part) != stretches_.end();) {
        if (is_needed(*part, needs, now)) {
            ++part;
            continue;
        }
        dropped.push_back(std::move(*part));
        part = stretches_.erase(part);
    }
    forget_marks(now);
}

void group_history::forget_marks(milliseconds now) {
    past_positions_.emplace_back(now, position_);
    for (; now - past_positions_.front().first > limits_.abandon_after; past_positions_.pop_front()) {
        storage::lsn_type const position = past_positions_.front().second;
        for (; !marks_.empty() && marks_.front().lsn <= position; marks_.pop_front()) marks_from_ = marks_.front().lsn;
    }
}

std::size_t group_history::stretches() const {
    std::lock_guard const hold(mutex_);
    return stretches_.size();
}

// ---- commits ----

std::shared_ptr<prepared_commit const> group_history::undecided(commit_id id) const {
    std::lock_guard const hold(mutex_);
    auto const entry = undecided_.find(id);
    return entry != undecided_.end() ? entry->second : nullptr;
}

std::vector<std::shared_ptr<prepared_commit const>> group_history::all_undecided() const {
    std::lock_guard const hold(mutex_);
    std::vector<std::shared_ptr<prepared_commit const>> all;
    all.reserve(undecided_.size());
    for (auto const& [id, commit] : undecided_) all.push_back(commit);
    return all;
}

followed_row group_history::follow(mvcc::row_history& rows, followed_row row) const {
    using outcome = mvcc::row_history::outcome;
    std::unique_lock hold(mutex_);
    std::optional<commit_id> const arrival = std::exchange(row.commit, std::nullopt);
    row.outcome = outcome::unknown;
    if (arrival) {
        auto const is_over = [&] { return !undecided_.contains(*arrival) || is_stopped_; };
        if (!is_over()) around_.wait(hold, changed_, is_over, limits_.patience);
        auto const found = std::ranges::find(key_changes_, *arrival, &key_change::id);
        if (found == key_changes_.end()) return row;
        row.position = found->lsn - 1;
    }
    if (row.position < key_changes_from_) return row;
    std::vector<key_change> const changes(std::ranges::upper_bound(key_changes_, row.position, {}, &key_change::lsn),
                                          key_changes_.end());
    storage::lsn_type const end = position_;
    hold.unlock();

    auto const advance = [&](storage::lsn_type to) {
        row.outcome = rows.follow(row.key, row.position, to);
        row.position = to;
        return row.outcome == outcome::exists;
    };
    for (key_change const& change : changes) {
        if (!advance(change.lsn - 1)) return row;
        row.key_before_commit = row.key;
        if (!advance(change.lsn)) return row;
        if (row.key == row.key_before_commit || change.id == arrival) continue;
        row.commit = change.id;
        return row;
    }
    advance(end);
    return row;
}

std::optional<storage::lsn_type> group_history::find_mark(std::string const& mark, storage::lsn_type position) const {
    std::lock_guard const hold(mutex_);
    for (auto logged = marks_.rbegin(); logged != marks_.rend() && logged->lsn > position; ++logged) {
        if (mark.ends_with(std::string_view(logged->id.data(), logged->id.size()))) return logged->lsn;
    }
    return marks_from_ <= position ? std::optional<storage::lsn_type>(0) : std::nullopt;
}

// ---- the root group ----

cluster_metadata group_history::metadata() const {
    static cluster_metadata const without_groups{0, std::make_shared<group_map const>(), 0};
    std::lock_guard const hold(mutex_);
    return metadata_.empty() ? without_groups : metadata_.back();
}

std::optional<cluster_metadata> group_history::metadata_at(group_time time) const {
    std::lock_guard const hold(mutex_);
    auto const later = std::ranges::lower_bound(metadata_, time, {}, &cluster_metadata::time);
    return later != metadata_.begin() ? std::optional(*std::prev(later)) : std::nullopt;
}

table_change group_history::change_since(std::uint32_t object, storage::lsn_type position) const {
    std::lock_guard const hold(mutex_);
    if (position < changes_from_) return table_change::redefined;
    auto const entry = changed_objects_.find(object & ~codec::chunk_object_bit);
    if (entry == changed_objects_.end()) return table_change::none;
    if (entry->second.redefined_at > position) return table_change::redefined;
    return entry->second.locked_at > position ? table_change::locked : table_change::none;
}

}  // namespace phantomdb::cluster
