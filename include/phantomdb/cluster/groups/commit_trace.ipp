/// @file Reads the outcomes of commits from a replica's log.
#pragma once

#include <phantomdb/cluster/groups/commit_trace.hpp>

#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/replica.hpp>
#include <phantomdb/storage/image.hpp>

#include <algorithm>
#include <filesystem>
#include <optional>

namespace phantomdb::cluster {

namespace {

void trace_entry(storage::write_batch const& batch, trace_request const& request, commit_trace& trace) {
    constexpr std::size_t most_keys = 4;
    std::optional<commit_id> id;
    commit_record record;
    std::vector<std::string> keys;
    std::map<std::uint32_t, std::size_t> counts;
    std::string const definitions = mvcc::notice_prefix(mvcc::notice_kind::definition);
    auto const on_key = [&](std::string_view key) {
        bool const is_telling = is_user_key(key) || is_outcome_key(key) ||
                                schema::saga_tag_of(key) == schema::saga_record_tag || key.starts_with(definitions);
        if (is_telling && ++counts[storage::object_of(key)] <= most_keys) keys.emplace_back(key);
    };
    auto const on_put = [&](std::string_view key, std::string_view value) {
        on_key(key);
        if (has_kind(key, group_key_kind::time))
            trace.complete_from = std::min(trace.complete_from, mvcc::load_big_endian<group_time>(value) + 1);
        if (!has_kind(key, group_key_kind::commit_record)) return;
        id = commit_id::of_record(key);
        record = commit_record::from_bytes(value);
    };
    batch.for_each(on_put, on_key, [](std::string_view, std::string_view) {});
    if (record.state != commit_state::committed || record.time < request.from || record.time >= request.to) return;
    if (std::ranges::any_of(record.participants, [&](group_id group) { return request.groups.contains(group); }))
        trace.commits[*id] = {record.time, std::move(record.participants), std::move(keys)};
}

}  // namespace

commit_trace trace_commits(group_replica const& replica, trace_request const& request) {
    constexpr storage::lsn_type first_commit = 2;  // LSN 1 stands for an empty group.
    commit_trace trace;
    group_moment const newest = replica.history().newest();
    trace.last_entry = stored_number(newest.base, group_key(group_key_kind::time));
    trace.schema_version = stored_number(newest.base, group_key(group_key_kind::schema_version));
    for (auto const& commit : newest.prepared) {
        auto const record = newest.base.get(commit->id.record_key());
        PHANTOMDB_ASSERT(record.has_value());
        trace.oldest_undecided = std::min(trace.oldest_undecided, commit_record::from_bytes(record->value).time);
    }
    trace.complete_from = trace.last_entry + 1;
    if (request.groups.empty()) return trace;

    storage::lsn_type next = first_commit;
    storage::log_reader const reader = [&](storage::lsn_type lsn, std::string_view bytes) {
        if (lsn == first_commit) trace.complete_from = 0;
        if (lsn != std::exchange(next, lsn + 1)) trace.complete_from = trace.last_entry + 1;  // The log was compacted.
        trace_entry(storage::write_batch::from_bytes(std::string(bytes)), request, trace);
    };
    if (request.needs_leader || replica.group() == root_group) replica.shard().log().read(first_commit, reader);
    else replica.read_whole_log(first_commit, reader);
    return trace;
}

std::string save_raw_copy(group_replica const& replica) {
    storage::database_snapshot const content = replica.shard().stored();
    std::string name = "fenced-" + std::to_string(replica.group()) + "-rows-" + std::to_string(content.lsn());
    // The replica is in groups/GROUP/SERIAL.
    auto const directory = std::filesystem::path(replica.shard().directory()).parent_path().parent_path().parent_path();
    storage::write_image(replica.shard().environment(), (directory / name).string(), content);
    return name;
}

}  // namespace phantomdb::cluster
