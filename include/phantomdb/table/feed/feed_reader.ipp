/// @file Defines what table/feed/feed_reader.hpp declares.
#pragma once

#include <phantomdb/table/feed/feed_reader.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::exec {

namespace detail {

inline std::string key_of_position(feed_request const& request, feed_position position) {
    std::string key = mvcc::feed_prefix(request.table->id, request.part);
    mvcc::append_big_endian(key, position.time);
    mvcc::append_big_endian(key, position.number);
    return key;
}

inline feed_position start_of(sql_view const& view, feed_request const& request) {
    if (request.part == mvcc::feed_part::changes) return start_of_feed(view, *request.table);
    auto scan =
        view.scan(mvcc::feed_prefix(request.table->id, request.part), mvcc::feed_end(request.table->id, request.part));
    storage::slice first;
    bool const is_trimmed = scan.next(first) && first.value.starts_with(static_cast<char>(change_kind::start));
    return is_trimmed ? position_in_key(first.key) : feed_position();
}

}  // namespace detail

feed_position start_of_feed(sql_view const& view, schema::table_descriptor const& table) {
    auto scan = view.scan(mvcc::feed_prefix(table.id, mvcc::feed_part::changes),
                          mvcc::feed_end(table.id, mvcc::feed_part::changes));
    storage::slice first;
    if (scan.next(first)) return position_in_key(first.key);
    throw error(errc::object_not_in_prerequisite_state, "table \"" + table.name + "\" keeps no changes")
        .with_hint("Use ALTER TABLE … SET (keep_changes = '1 day'), or call phantomdb::keep_changes.");
}

feed_position start_of_both_feeds(sql_view const& view, schema::table_descriptor const& table) {
    return std::max(start_of_feed(view, table), detail::start_of(view, {&table, {}, mvcc::feed_part::erasures}));
}

std::string feed_position::text() const {
    std::string digits;
    auto const append = [&](std::uint64_t value, int bits) {
        for (int shift = bits - 4; shift >= 0; shift -= 4) digits += "0123456789abcdef"[value >> shift & 15];
    };
    append(time, 64);
    append(number, 32);
    return digits;
}

feed_position feed_position::parse(std::string_view text) {
    auto const read = [](std::string_view digits, auto& value) {
        auto const [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
        return failure == std::errc() && end == digits.data() + digits.size();
    };
    feed_position position;
    if (text.size() == 24 && read(text.substr(0, 16), position.time) && read(text.substr(16), position.number))
        return position;
    throw error(errc::invalid_parameter_value, "\"" + std::string(text) + "\" is not a position in a change feed")
        .with_hint("Take the position of the last change that was handled, or phantom.change_position().");
}

bool has_changes_since(sql_view const& view, feed_request const& request) {
    feed_position const start = detail::start_of(view, request);
    return !request.since || *request.since >= start;
}

bool has_news(sql_view const& view, feed_request const& request) {
    auto scan = view.scan_backward(mvcc::feed_prefix(request.table->id, request.part),
                                   mvcc::feed_end(request.table->id, request.part));
    storage::slice last;
    if (!scan.next(last)) return request.part == mvcc::feed_part::changes;
    if (request.since) return position_in_key(last.key) > *request.since;
    return !last.value.starts_with(static_cast<char>(change_kind::start));
}

feed_reader::feed_reader(sql_view const& view, std::span<feed_request const> requests) {
    for (feed_request const& request : requests) {
        schema::table_descriptor const& table = *request.table;
        feed_position const start = detail::start_of(view, request), since = request.since.value_or(start);
        if (since < start) {
            throw error(sqlstate{"72000"}, "changes of table \"" + table.name + "\" since that position are gone")
                .with_detail("They are older than keep_changes, or than the last rewrite of the table.")
                .with_hint("Read the table again, and go on from the position of that read.");
        }
        // What the reader's own transaction has written has no time yet.
        std::string const to = detail::key_of_position(request, {mvcc::unstamped, 0});
        scans_.push_back(view.scan(std::min(detail::key_of_position(request, since) + '\0', to), to));
        advance(scans_.size() - 1);
    }
}

void feed_reader::advance(std::size_t table) {
    storage::slice entry;
    if (!scans_[table].next(entry)) return;
    heads_.push_back({position_in_key(entry.key), table, entry.value});
    std::push_heap(heads_.begin(), heads_.end());
}

bool feed_reader::next(feed_entry& entry) {
    if (last_table_) advance(*last_table_);
    last_table_.reset();
    if (heads_.empty()) return false;
    std::pop_heap(heads_.begin(), heads_.end());
    head const first = heads_.back();
    heads_.pop_back();
    last_table_ = entry.table = first.table;
    entry.position = first.position;

    std::string_view rest = first.value.substr(std::min(first.value.size(), 2 + change_version::bytes));
    entry.tallies = {};
    if (rest.empty() || ((first.value[1] & change_has_tallies) != 0 && !codec::take_bytes(rest, entry.tallies)) ||
        !codec::take_bytes(rest, entry.before))
        throw error(errc::data_corrupted, "a record of a change feed is damaged");
    entry.after = rest;
    entry.kind = static_cast<change_kind>(first.value[0]);
    int const merges = (first.value[1] & change_is_merge) + (first.value[1] >> further_merges_shift);
    entry.source = {change_version::load(first.value.substr(2)), static_cast<std::uint8_t>(merges)};
    entry.truncate_options = entry.kind == change_kind::truncate ? std::exchange(entry.source.merges, 0) : 0;
    if (entry.source.version.time == mvcc::unstamped) entry.source.version.time = first.position.time;
    return true;
}

}  // namespace phantomdb::exec
