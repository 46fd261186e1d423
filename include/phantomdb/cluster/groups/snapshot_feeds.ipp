/// @file Reads the records of change feeds from all Raft groups, for a `group_snapshot`.
#pragma once

#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// Joins the pages that the groups have sent for one range, as far as all of them reach.
std::shared_ptr<fetched_page const> merge_feed_pages(key_range const& wanted, bool is_backward,
                                                     std::vector<read_result> results) {
    key_range range = wanted;
    std::vector<std::unique_ptr<fetched_page const>> pages;
    pages.reserve(results.size());
    for (read_result& result : results) {
        auto const& page =
            pages.emplace_back(std::make_unique<fetched_page>(wanted, std::move(result.page), is_backward));
        range = {std::max(range.first, page->from), std::min(range.second, page->to)};
    }
    std::vector<storage::slice> rows;
    for (auto const& page : pages) {
        for (storage::slice const& row : page->rows) {
            if (row.key >= range.first && row.key < range.second) rows.push_back(row);
        }
    }
    std::ranges::sort(rows, [](storage::slice const& a, storage::slice const& b) {
        return std::tie(a.key, b.value) < std::tie(b.key, a.value);
    });
    row_page all{{}, true};
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if (i == 0 || rows[i].key != rows[i - 1].key) add_row(all, rows[i].key, rows[i].value, 0);
    }
    return std::make_shared<fetched_page>(std::move(range), std::move(all), false);
}

}  // namespace

/// Only at a time is it certain that no change with a lower commit time is still to come.
group_snapshot const& group_snapshot::feed_snapshot() const {
    if (mode_ == read_mode::own_replicas) return *this;
    if (mode_ == read_mode::attempt) throw mvcc::statement_restart();
    std::unique_lock hold(mutex_);
    if (prefers_root_ && only_group_) {
        throw error(errc::object_not_in_prerequisite_state, "cannot read a change feed in a snapshot that may be stale")
            .with_detail("The snapshot has already read this node's replica of the root group without asking a leader.")
            .with_hint("Reset phantomdb.read_consistency and phantomdb.max_staleness for this transaction.");
    }
    if (mode_ == read_mode::newest && timed_ == nullptr) timed_ = std::make_shared<group_snapshot const>(node_, root_);
    group_snapshot const& snapshot = timed_ != nullptr ? *timed_ : *this;
    hold.unlock();
    snapshot.fix_time();
    return snapshot;
}

std::vector<read_result> group_snapshot::read_feed_groups(read_request const& request) const {
    request_list requests;
    for (group_id const group : map()->feed_groups()) requests.emplace_back(group, request);
    return read_all(requests);
}

std::shared_ptr<fetched_page const> group_snapshot::feed_page(key_range const& range, bool is_forward,
                                                              std::size_t page_bytes) const {
    group_snapshot const& snapshot = feed_snapshot();
    // Whoever looks only for the first or the last position decodes no row.
    if (is_forward && mvcc::is_feed_key(range.first) && range.first.size() > mvcc::feed_prefix_bytes)
        snapshot.require_definition(table_of_feed_key(range.first));
    read_request request;
    request.range = range;
    request.is_backward = !is_forward;
    request.page_bytes = page_bytes;
    return merge_feed_pages(range, !is_forward, snapshot.read_feed_groups(request));
}

std::optional<storage::stored_value> group_snapshot::feed_clock() const {
    std::optional<storage::stored_value> value;
    if (find_cached(feed_clock_key(), value)) return value;
    group_snapshot const& snapshot = feed_snapshot();
    read_request request;
    request.keys = {feed_clock_key()};
    mvcc::commit_time newest = 0;
    for (read_result const& result : snapshot.read_feed_groups(request)) {
        if (result.rows.size() != 1) throw unreadable_answer();
        if (result.rows.front().is_present)
            newest = std::max(newest, mvcc::load_big_endian<mvcc::commit_time>(result.rows.front().value));
    }
    // An outcome that lies behind the snapshot's position has written a later time than its commit's.
    if (snapshot.time() != 0) newest = std::min(newest, snapshot.time() - 1);
    if (newest != 0) value = pinned_value(big_endian(newest), 0);
    std::lock_guard const hold(mutex_);
    cache_.insert_or_assign(feed_clock_key(), value);
    return value;
}

std::optional<storage::stored_value> group_snapshot::scattered_row(std::string_view key) const {
    std::unique_lock hold(mutex_);
    std::shared_ptr<fetched_page const> page = last_feed_page_;
    hold.unlock();
    if (page == nullptr || key < page->from || key >= page->to) {
        // A second lookup is probably by the copy of a table, which goes on in the order of the keys.
        std::string end =
            page == nullptr ? std::string(key) + '\0' : codec::prefix_end(key.substr(0, mvcc::feed_prefix_bytes));
        page = feed_page({std::string(key), std::move(end)}, true, node_.limits().pages.first_page_bytes);
        hold.lock();
        last_feed_page_ = page;
    }
    auto const row = std::ranges::lower_bound(page->rows, key, {}, &storage::slice::key);
    if (row == page->rows.end() || row->key != key) return std::nullopt;
    return pinned_value(std::string(row->value), 0);
}

/// `part` lies among the records of feeds or of outcomes. Returns false, after it has narrowed `part`, for those that
/// only the root group has.
bool group_snapshot::enter_feeds(cursor_part<storage::database_snapshot>& part, bool is_forward,
                                 std::size_t page_bytes) const {
    std::string const border = mvcc::is_feed_key(part.from) ? table_feeds_from() : outcomes_from();
    if (is_forward ? part.from < border : part.to <= border) {
        part.limit_to({}, border);
        return false;
    }
    part.limit_to(border, {});
    part.enter_page(feed_page({part.from, part.to}, is_forward, page_bytes), is_forward);
    return true;
}

std::uint64_t group_snapshot::loss_generation(bool is_current) const {
    if (is_current) node_.root().catch_up();
    storage::database_snapshot const root = node_.root().shard().stored();
    auto const sum = [&](auto key_of, auto weight_of) {
        std::string const from = key_of(0), to = key_of(std::numeric_limits<group_id>::max());
        std::uint64_t total = 0;
        auto cursor = root.cursor(from, to);
        for (cursor.seek(from); cursor.valid() && cursor.key() < to; cursor.next()) total += weight_of(cursor.value());
        return total;
    };
    return sum(given_up_key, [](std::string_view) { return 1U; }) +
           sum(rebuild_key, [](std::string_view record) { return codec::unpack<rebuild_record>(record).generation(); });
}

}  // namespace phantomdb::cluster
