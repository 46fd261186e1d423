/// @file Chooses the time, the map and the groups for the reads of a `group_snapshot`.
#pragma once

#include <phantomdb/cluster/groups/estimates.hpp>
#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/saga_groups.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/groups/snapshot_barrier.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <algorithm>
#include <atomic>
#include <utility>

namespace phantomdb::cluster {

namespace {

constexpr std::size_t cached_row_bytes = 120;  // An entry takes about this much beside its key and value.

std::uint64_t next_snapshot_serial() {
    static constinit std::atomic<std::uint64_t> last{std::uint64_t{1} << 63};
    return last.fetch_add(1, std::memory_order_relaxed) + 1;
}

std::uint32_t family_of(group_map const& map, std::uint32_t object) {
    object_rule const* const rule = map.rule_of(object);
    return rule != nullptr ? rule->family : 0;
}

}  // namespace

std::shared_ptr<fetched_page const> group_snapshot::merge_pages(group_span const& span, key_range range,
                                                                bool is_backward,
                                                                std::vector<std::pair<group_id, row_page>> answers) {
    if (answers.size() == 1)
        return std::make_shared<fetched_page>(std::move(range), std::move(answers.front().second), is_backward);
    std::vector<std::unique_ptr<fetched_page const>> pages;
    pages.reserve(answers.size());
    for (auto& [group, page] : answers)
        pages.push_back(std::make_unique<fetched_page>(range, std::move(page), is_backward));
    for (auto const& page : pages)
        range = {std::max(range.first, page->from), std::string(nearer_end(range.second, page->to))};

    std::vector<std::pair<storage::slice, storage::lsn_type>> rows;
    for (std::size_t i = 0; i < pages.size(); ++i) {
        auto const merged = static_cast<std::ptrdiff_t>(rows.size());
        for (std::size_t row = 0; row < pages[i]->rows.size(); ++row) {
            std::string_view const key = pages[i]->rows[row].key;
            // A group also stores the rows of shards that are moving to it or have left it.
            if (key >= range.first && (range.second.empty() || key < range.second) &&
                span.shard_of(key)->group == answers[i].first)
                rows.emplace_back(pages[i]->rows[row], pages[i]->lsns[row]);
        }
        decltype(rows) sorted(rows.size());
        std::merge(rows.begin(), rows.begin() + merged, rows.begin() + merged, rows.end(), sorted.begin(),
                   [](auto const& a, auto const& b) { return a.first.key < b.first.key; });
        rows = std::move(sorted);
    }
    row_page all{{}, true};
    for (auto const& [row, lsn] : rows) add_row(all, row.key, row.value, lsn);
    return std::make_shared<fetched_page>(std::move(range), std::move(all), false);
}

group_snapshot::group_snapshot(group_node& node, storage::database_snapshot root)
    : node_(node), root_(std::move(root)), serial_(next_snapshot_serial()), entry_(node.reports()) {}

group_snapshot const* group_snapshot::of(storage::database_snapshot const& snapshot) {
    storage::routed_rows const* const rows = snapshot.routed();
    return rows != nullptr && rows->serial() != 0 ? dynamic_cast<group_snapshot const*>(rows) : nullptr;
}

void group_snapshot::read_one_group(std::uint32_t table, std::map<group_id, std::uint64_t> trusted,
                                    std::uint64_t otherwise) const {
    mode_ = read_mode::one_group;
    table_ = table;
    relies_on_locks_ = table == 0;
    trusted_ = std::move(trusted);
    otherwise_trusted_ = otherwise;
}

void group_snapshot::read_for_attempt() const {
    mode_ = read_mode::attempt;
    otherwise_trusted_ = read_point::any_epoch;
}

void group_snapshot::read_newest(std::shared_ptr<lock_knowledge> locks, storage::database_snapshot statement) const {
    mode_ = read_mode::newest;
    locks_ = std::move(locks);
    statement_ = std::move(statement);
}

// ---- the time and the map ----

bool group_snapshot::fix_time() const {
    constexpr int most_attempts = 3;
    std::string const map_prefix = group_key(group_key_kind::map);
    wanted_keys const metadata_keys{{group_key(group_key_kind::schema_version)},
                                    key_range(map_prefix, codec::prefix_end(map_prefix))};
    for (int attempt = 1; time() == 0; ++attempt) {
        if (attempt > most_attempts) throw group_node::no_leader(root_group);
        entry_.await_time();
        auto ordered = needs_barrier_ ? std::optional(node_.barrier().issue()) : std::nullopt;
        issued_time const issued = ordered ? ordered->issued : node_.times().issue_shared();
        node_.await_root(issued.barrier);
        group_history const& history = node_.root().history();
        // A Raft snapshot may replace the states of the root replica at any moment.
        auto moment = history.at_time(issued.time);
        if (!moment) continue;
        try {
            history.late_commits(
                *moment, issued.time, [&](auto const& writes) { return metadata_keys.overlaps(writes); }, nullptr);
        } catch (not_served_here const&) {
            continue;
        }
        auto metadata = history.metadata_at(issued.time);
        if (!metadata) continue;

        PHANTOMDB_ASSERT(metadata->time < issued.time);  // A snapshot has the map of its time.
        bool const lacks_definitions = metadata->schema_version != schema_version();
        storage::lsn_type const position = moment->position;
        auto root = std::make_shared<binding const>(binding{
            position, issued.barrier, node_.replica(root_group), {*std::move(moment), issued.time, issued.barrier}});
        std::lock_guard const hold(mutex_);
        if (time_ != 0) break;
        if (only_group_) throw mvcc::statement_restart();
        entry_.set_time(time_ = issued.time);
        if (ordered) covered_groups_ = std::move(ordered->covered);
        map_ = std::move(metadata->map);
        lacks_definitions_ = lacks_definitions;
        bindings_[root_group] = std::move(root);
    }
    std::lock_guard const hold(mutex_);
    return !lacks_definitions_;
}

bool group_snapshot::is_bound() const {
    std::lock_guard const hold(mutex_);
    return time_ != 0 || only_group_.has_value();
}

group_time group_snapshot::time() const {
    std::lock_guard const hold(mutex_);
    return time_;
}

std::uint64_t group_snapshot::schema_version() const {
    return stored_number(root_, group_key(group_key_kind::schema_version));
}

std::map<group_id, group_reads> group_snapshot::reads() const {
    std::lock_guard const hold(mutex_);
    std::map<group_id, group_reads> all = reads_;
    if (has_read_root_directly_) all[root_group].position = root_.lsn();
    return all;
}

std::shared_ptr<group_map const> group_snapshot::map() const {
    return map_for(0, [](group_map const&) { return std::set<group_id>(); });
}

std::shared_ptr<group_map const> group_snapshot::map_for(std::uint32_t object, group_finder const& groups) const {
    // The caller may go on to lock what it reads here, and then asks whether that has changed since its snapshot.
    group_snapshot const* const statement =
        mode_ == read_mode::newest && object >= schema::first_user_id ? of(statement_) : nullptr;
    if (statement != nullptr && !statement->relies_on_locks_ && !statement->is_bound()) statement->map();

    static auto const without_shards = std::make_shared<group_map const>();
    if (prefers_root_ && stays_in_root_snapshot(object)) return without_shards;

    std::unique_lock hold(mutex_);
    if (time_ == 0 && mode_ != read_mode::at_time && map_ == nullptr) {
        cluster_metadata metadata = node_.root().history().metadata();
        if (mode_ != read_mode::newest && metadata.schema_version != schema_version()) throw mvcc::statement_restart();
        map_ = std::move(metadata.map);
    }
    if (time_ == 0 && mode_ == read_mode::one_group) {
        std::set<group_id> const reached = groups(*map_);
        if (reached.size() == 1 && family_of(*map_, object) == family_of(*map_, table_) &&
            only_group_.value_or(*reached.begin()) == *reached.begin())
            only_group_ = *reached.begin();
        else if (only_group_) throw mvcc::statement_restart();
    }
    if (time_ == 0 && !only_group_ && (mode_ == read_mode::at_time || mode_ == read_mode::one_group)) {
        hold.unlock();
        fix_time();
        hold.lock();
    }
    if (lacks_definitions_ && mode_ == read_mode::one_group) throw mvcc::statement_restart();
    return map_;
}

bool group_snapshot::stays_in_root_snapshot(std::uint32_t object) const {
    bool const is_placed = root_.get(object_rule_key(object & ~codec::chunk_object_bit)).has_value();
    auto root = node_.replica(root_group);
    std::lock_guard const hold(mutex_);
    if (time_ != 0 || (is_placed && !only_group_)) return false;
    if (is_placed) {
        throw error(errc::object_not_in_prerequisite_state,
                    "cannot read a table of other Raft groups in a snapshot that may be stale")
            .with_detail("The snapshot has already read this node's replica of the root group without asking a leader.")
            .with_hint("Reset phantomdb.read_consistency and phantomdb.max_staleness for this transaction.");
    }
    if (!std::exchange(only_group_, root_group)) {
        storage::lsn_type const lsn = root_.lsn();
        bindings_[root_group] = std::make_shared<binding const>(
            binding{lsn, lsn, std::move(root), {{root_, {}, {}, lsn}, newest_time, lsn}});
    }
    return true;
}

void group_snapshot::require_definition(std::uint32_t object) const {
    if (prefers_root_) stays_in_root_snapshot(object);
    if (std::lock_guard const hold(mutex_); !lacks_definitions_ || object < schema::first_user_id) return;
    if (node_.root().history().change_since(object, root_.lsn()) != table_change::redefined) return;
    throw error(errc::serialization_failure, "could not serialize access due to concurrent schema changes")
        .with_hint("Run the transaction again.");
}

mvcc::placed_sagas const* group_snapshot::sagas() const {
    return root_.get(object_rule_key(schema::sagas_id)) ? &node_.sagas() : nullptr;
}

bool group_snapshot::reads_root_directly(std::string_view key) const {
    if (is_user_key(key)) return false;
    if (!is_client_record(key)) return true;
    if (storage::object_of(key) == schema::sagas_id && sagas() != nullptr) {
        if (schema::is_saga_record(key)) return false;
        // As with a table, the lock of a definition makes the root replica catch up.
        if (mode_ == read_mode::newest) return true;
    }
    if (mode_ == read_mode::newest || mode_ == read_mode::attempt) return false;
    std::lock_guard const hold(mutex_);
    return has_read_root_directly_ = has_read_root_directly_ || time_ == 0;
}

template <class Read>
void group_snapshot::retry_after_moves(Read const& read) const {
    constexpr std::chrono::milliseconds pause{5};
    std::optional<std::chrono::milliseconds> until;
    for (;;) {
        try {
            return read();
        } catch (map_renewed const&) {
            if (!until) until = node_.around().now() + node_.limits().patience;
            else node_.pause(pause);
            if (node_.around().now() > *until) throw group_node::no_leader(root_group);
        }
    }
}

std::pair<group_id, storage::lsn_type> group_snapshot::position_of(std::string_view key) const {
    if (skips_other_groups_)
        throw error(errc::read_only_sql_transaction, "cannot change or lock rows after a read with salvage_partial");
    if (reads_root_directly(key)) return {root_group, root_.lsn()};
    auto const map =
        map_for(storage::object_of(key), [&](group_map const& known) { return std::set{known.group_of(key)}; });
    group_id const group = map->group_of(key);
    // A cached row may have come with its lock, which binds no group.
    std::optional<storage::stored_value> value;
    if (find_binding(group) == nullptr) fetch_keys({&key, 1}, {0}, {&value, 1});
    return {group, find_binding(group)->position};
}

bool group_snapshot::has_changed_shards(std::uint32_t object) const {
    auto const claims_in = [&](group_map const* map) {
        std::vector<shard_claim> claims;
        if (object_rule const* const rule = map != nullptr ? map->rule_of(object) : nullptr) {
            for (group_shard const& shard : map->shards_of(rule->family))
                claims.push_back({shard.number, shard.generation});
        }
        return claims;
    };
    auto const current = node_.map();
    std::lock_guard const hold(mutex_);
    return current != map_ && claims_in(current.get()) != claims_in(map_.get());
}

// ---- keys ----

bool group_snapshot::find_cached(std::string_view key, std::optional<storage::stored_value>& value) const {
    auto const find_in = [&](cached_rows const& rows, std::mutex& mutex) {
        std::lock_guard const hold(mutex);
        auto const entry = rows.find(key);
        if (entry != rows.end()) value = entry->second;
        return entry != rows.end();
    };
    return (locks_ != nullptr && find_in(locks_->rows, locks_->mutex)) || find_in(cache_, mutex_) ||
           find_in(older_cache_, mutex_);
}

bool group_snapshot::find_by_lock(std::string_view key, std::optional<storage::stored_value>& value) const {
    if (!locker_ || storage::object_of(key) != table_) return false;
    row_locker const locker = std::exchange(locker_, nullptr);
    value = is_bound() ? std::nullopt : locker(key);
    if (!value) return false;
    relies_on_locks_ = true;
    std::lock_guard const hold(mutex_);
    cache_.insert_or_assign(std::string(key), value);
    return true;
}

bool group_snapshot::is_at_hand(std::string_view key) const {
    std::optional<storage::stored_value> value;
    return mode_ == read_mode::attempt || find_cached(key, value) || node_.map()->group_of(key) == root_group;
}

std::optional<storage::stored_value> group_snapshot::get(std::string_view key) const {
    std::optional<storage::stored_value> value;
    get_many({&key, 1}, {&value, 1});
    return value;
}

void group_snapshot::get_many(std::span<std::string_view const> keys,
                              std::span<std::optional<storage::stored_value>> out) const {
    if (keys.size() == 1 && find_by_lock(keys.front(), out.front())) return;
    std::vector<std::size_t> wanted;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (is_scattered(keys[i])) out[i] = scattered_row(keys[i]);
        else if (mvcc::is_feed_key(keys[i]) && keys[i] == feed_clock_key()) out[i] = feed_clock();
        else if (reads_root_directly(keys[i])) out[i] = root_.get(keys[i]);
        else if (!find_cached(keys[i], out[i])) wanted.push_back(i);
    }
    std::ranges::sort(wanted, {}, [&](std::size_t i) { return keys[i]; });
    for (std::span<std::size_t const> rest = wanted; !rest.empty();) {
        std::vector<std::size_t> part;
        for (std::size_t bytes = 0; !rest.empty() && bytes < node_.limits().pages.part_bytes; rest = rest.subspan(1)) {
            part.push_back(rest.front());
            bytes += keys[rest.front()].size() + 1;
        }
        retry_after_moves([&] { fetch_keys(keys, part, out); });
    }
}

void group_snapshot::fetch_keys(std::span<std::string_view const> keys, std::vector<std::size_t> const& wanted,
                                std::span<std::optional<storage::stored_value>> out) const {
    auto const map = map_for(storage::object_of(keys[wanted.back()]), [&](group_map const& known) {
        std::set<group_id> groups;
        for (std::size_t const i : wanted) groups.insert(known.group_of(keys[i]));
        return groups;
    });
    request_list requests;
    std::vector<std::vector<std::size_t>> places;
    for (std::size_t const i : wanted) {
        require_definition(storage::object_of(keys[i]));
        group_shard const* const shard = map->shard_of(keys[i]);
        group_id const group = shard != nullptr ? shard->group : root_group;
        auto const index = static_cast<std::size_t>(
            std::ranges::find(requests, group, &request_list::value_type::first) - requests.begin());
        if (index == requests.size()) {
            requests.emplace_back(group, read_request());
            places.emplace_back();
        }
        requests[index].second.keys.emplace_back(keys[i]);
        if (shard != nullptr) requests[index].second.claims.insert({shard->number, shard->generation});
        places[index].push_back(i);
    }

    std::vector<read_result> results = read_all(requests);
    std::lock_guard const hold(mutex_);
    if (cache_bytes_ > node_.limits().pages.page_bytes) {
        older_cache_ = std::exchange(cache_, {});
        cache_bytes_ = 0;
    }
    for (std::size_t index = 0; index < results.size(); ++index) {
        if (results[index].rows.size() != places[index].size()) throw unreadable_answer();
        for (std::size_t row = 0; row < places[index].size(); ++row) {
            found_row& found = results[index].rows[row];
            std::string& key = requests[index].second.keys[row];
            auto& value = out[places[index][row]];
            cache_bytes_ += key.size() + found.value.size() + cached_row_bytes;
            value = found.is_present ? std::optional(pinned_value(std::move(found.value), found.lsn)) : std::nullopt;
            if (mode_ == read_mode::attempt) reads_[requests[index].first].is_present[key] = found.is_present;
            cache_.insert_or_assign(std::move(key), value);
        }
    }
}

// ---- ranges ----

std::unique_ptr<storage::routed_cursor> group_snapshot::cursor(std::string_view from, std::string_view to) const {
    part_source const& source = *this;
    return std::make_unique<part_cursor<storage::database_snapshot>>(source, node_.limits().pages, from, to);
}

void group_snapshot::enter(cursor_part<storage::database_snapshot>& part, bool is_forward,
                           std::size_t page_bytes) const {
    // Every map has the same spans for the records of the system.
    static group_map const without_shards;
    group_span const& span =
        is_forward ? without_shards.span_of(part.from) : without_shards.spans_in({}, part.to).back();
    part.limit_to(span.from, span.to);
    bool const may_be_scattered =
        mvcc::is_feed_key(span.from) || storage::object_of(span.from) == schema::transaction_outcomes_id;
    if (may_be_scattered && enter_feeds(part, is_forward, page_bytes)) return;
    if (reads_root_directly(span.from)) return part.enter_store(root_, is_forward);
    // The chunks of a large value change only with its row, which the attempt has recorded.
    if (mode_ == read_mode::attempt && !codec::is_chunk_key(part.from)) throw mvcc::statement_restart();
    key_range const remaining(part.from, part.to);
    retry_after_moves([&] {
        std::tie(part.from, part.to) = remaining;
        enter_groups(part, is_forward, page_bytes);
    });
}

group_snapshot::request_list group_snapshot::requests_for(group_span const& span, std::string_view from,
                                                          std::string_view to) {
    std::map<group_id, read_request> by_group;
    if (span.shards.empty()) by_group.try_emplace(root_group);
    for (group_shard const& shard : span.shards_in(from, to))
        by_group[shard.group].claims.insert({shard.number, shard.generation});
    return {by_group.begin(), by_group.end()};
}

void group_snapshot::enter_groups(cursor_part<storage::database_snapshot>& part, bool is_forward,
                                  std::size_t page_bytes) const {
    auto const map = map_for(storage::object_of(part.from),
                             [&](group_map const& known) { return known.groups_in(part.from, part.to); });
    group_span const& span = is_forward ? map->span_of(part.from) : map->spans_in({}, part.to).back();
    part.limit_to(span.from, span.to);
    require_definition(storage::object_of(part.from));
    key_range range(part.from, part.to);
    if (auto page = is_forward ? first_pages_.find(0, range) : nullptr) return part.enter_page(std::move(page), true);
    request_list requests = requests_for(span, part.from, part.to);
    if (requests.size() == 1) {
        if (auto local = local_range(requests.front().first, requests.front().second, range)) {
            part.owner = std::make_shared<storage::database_snapshot const>(*std::move(local));
            return part.enter_store(*part.owner, is_forward);
        }
    }

    for (auto& [group, request] : requests) {
        request.range = range;
        request.is_backward = !is_forward;
        request.page_bytes = page_bytes;
    }
    std::vector<read_result> results = read_all(requests);
    std::vector<std::pair<group_id, row_page>> pages;
    pages.reserve(results.size());
    for (std::size_t i = 0; i < results.size(); ++i) pages.emplace_back(requests[i].first, std::move(results[i].page));
    part.enter_page(merge_pages(span, std::move(range), !is_forward, std::move(pages)), is_forward);
}

std::optional<storage::database_snapshot> group_snapshot::local_range(group_id group, read_request request,
                                                                      key_range range) const {
    shared_binding const known = bind_locally(group, request);
    if (known == nullptr || known->replica == nullptr) return std::nullopt;
    try {
        read_result result = known->replica->read(known->opened, request, nullptr);
        resolved_moment resolved = known->replica->resolve(known->opened, {{}, range}, nullptr);
        result.late_commits.insert(result.late_commits.end(), resolved.late_commits.begin(),
                                   resolved.late_commits.end());
        request.range = std::move(range);
        accept(group, request, result);
        return std::move(resolved.snapshot);
    } catch (not_served_here const&) {
        return std::nullopt;
    }
}

std::unique_ptr<storage::column_cursor> group_snapshot::columns(storage::column_request const& request) const {
    if (mode_ == read_mode::attempt || mode_ == read_mode::newest || !is_user_key(request.from)) return nullptr;
    auto const map = map_for(storage::object_of(request.from),
                             [&](group_map const& known) { return known.groups_in(request.from, request.to); });
    auto const spans = map->spans_in(request.from, request.to);
    if (spans.size() != 1) return nullptr;
    request_list const requests = requests_for(spans.front(), request.from, request.to);
    if (requests.size() != 1) return nullptr;
    require_definition(storage::object_of(request.from));
    auto const local =
        local_range(requests.front().first, requests.front().second, key_range(request.from, request.to));
    if (!local) return nullptr;
    {
        std::lock_guard const hold(mutex_);
        column_sources_.push_back(*local);
    }
    return local->columns(request);
}

std::uint64_t group_snapshot::count(std::string_view from, std::string_view to) const {
    auto const map = node_.map();
    std::uint64_t total = 0;
    if (mvcc::is_feed_key(from) && from >= table_feeds_from() && !to.empty() && to <= table_feeds_to()) {
        for (group_id const group : map->feed_groups())
            total += group == root_group ? 0 : node_.estimates().count(group, key_range(from, to));
    }
    for (group_span const& span : map->spans_in(from, to)) {
        key_range const range(std::max<std::string_view>(from, span.from), nearer_end(to, span.to));
        for (auto const& [group, request] : requests_for(span, range.first, range.second))
            total +=
                group == root_group ? root_.count(range.first, range.second) : node_.estimates().count(group, range);
    }
    return total;
}

bool group_snapshot::is_reachable(std::string_view from, std::string_view to) const {
    if (node_.leader_of(root_group) == raft::nobody) return false;
    return std::ranges::all_of(node_.map()->groups_in(from, to),
                               [&](group_id group) { return node_.has_leader(group); });
}

}  // namespace phantomdb::cluster
