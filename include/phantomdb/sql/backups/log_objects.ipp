/// @file Writes, finds, reads and merges the objects of the WAL.
#pragma once

#include <phantomdb/sql/backups/log_objects.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::sql::backups {

namespace {

constexpr std::size_t log_object_bytes = std::size_t{16} << 20;

std::string log_folder(group_id group) { return "log/" + std::to_string(group) + '/'; }
std::string log_object_name(group_id group, storage::lsn_type previous) {
    return storage::detail::numbered(log_folder(group), previous);
}

}  // namespace

class log_objects::writer final : public log_archive::entry_writer {
public:
    writer(log_objects& log, group_id group, archive_position const& start)
        : log_(log), group_(group), pending_{start, start} {}

    archive_position const& position() const override { return pending_.end; }
    void add(std::string_view batch) override { add_at(pending_.end.lsn + 1, batch); }

    /// A single server skips the LSNs of refused commits.
    void add_at(storage::lsn_type lsn, std::string_view batch) {
        pending_.end.segment = pending_.start.lsn + 1;
        pending_.end.lsn = lsn - 1;
        pending_.end.advance(batch);
        codec::append_varint(pending_.entries, lsn);
        codec::append_bytes(pending_.entries, batch);
        if (pending_.entries.size() >= log_object_bytes) sync();
    }

    void sync() override {
        if (pending_.entries.empty()) return;
        log_.home().require_present();
        if (!log_.put(log_object_name(group_, pending_.start.lsn), pending_))
            throw error(errc::object_in_use, "another writer has continued archive \"" + log_.location() + '"');
        log_.ends_[group_].position = pending_.start = pending_.end;
        std::string().swap(pending_.entries);
    }

private:
    log_objects& log_;
    group_id const group_;
    object pending_;
};

class log_objects::appender final : public log_archive::record_appender {
public:
    appender(repository_address address, std::shared_ptr<env::key_ring> ring, std::string const& identity)
        : log_(std::move(address), std::move(ring)) {
        log_.home().claim({false, identity}, log_.ring_.get(), 0);
        if (auto const end = log_.end(cluster::root_group)) writer_.emplace(log_, cluster::root_group, end->position);
    }

    storage::lsn_type last() const override { return writer_ ? writer_->position().lsn : 0; }
    bool ends_with(std::string_view batch) const override {
        return log_archive::entry_checksum(last(), batch) == writer_->position().checksum;
    }
    std::uint64_t newest_segment() const override { return 0; }
    void add(storage::lsn_type lsn, std::string_view batch) override {
        if (!writer_) writer_.emplace(log_, cluster::root_group, archive_position{lsn - 1});
        writer_->add_at(lsn, batch);
    }
    void sync() override {
        if (writer_) writer_->sync();
    }
    void check() override {
        auto const end = log_.end(cluster::root_group);
        if ((end ? end->position.lsn : 0) != last())
            throw error(errc::object_in_use, "archive \"" + log_.location() + "\" was changed by another program");
    }

private:
    log_objects log_;
    std::optional<writer> writer_;
};

class log_objects::reader final : public log_archive::entry_reader {
public:
    reader(log_objects& log, group_id group, log_archive::position_test const& is_early_enough)
        : log_(log), group_(group), folder_(log_folder(group)), names_(log.list(group)) {
        if (names_.empty()) return;
        auto const newest = log_.load_if_intact(names_.back().name, false);
        last_ = newest ? newest->end.lsn : names_.back().previous + 1;
        std::string const& name = names_[log.find_start(names_, is_early_enough)].name;
        auto const first = log.load(name, false);
        if (!first) throw log.home().damaged(name);
        position_ = first->start;
    }

    archive_position const& position() const override { return position_; }
    std::string_view batch() const override { return batch_; }
    std::optional<log_archive::instant> mark() const override { return mark_; }
    storage::lsn_type last_lsn() const override { return last_; }
    std::string const& folder() const override { return folder_; }

    bool next() override {
        if (is_at_end()) return false;
        if (rest_.empty() && !open_next()) {
            names_ = log_.list(group_);  // The object may have been merged meanwhile.
            if (!open_next()) return false;
        }
        return take_entry(position_);
    }

private:
    bool take_entry(archive_position& at) {
        storage::lsn_type lsn = 0;
        if (!codec::take_varint(rest_, lsn) || !codec::take_bytes(rest_, batch_) || lsn <= at.lsn) return false;
        at.lsn = lsn - 1;
        mark_ = at.advance(batch_);
        return true;
    }

    /// Finds an object that has the next entry, and the same entry before it.
    bool open_next() {
        constexpr int most_candidates = 4;  // Objects overlap only if two nodes began the log at once.
        auto candidate = std::ranges::upper_bound(names_, position_.lsn, {}, &object_name::previous);
        for (int tried = 0; candidate != names_.begin() && tried < most_candidates; ++tried) {
            auto loaded = log_.load_if_intact((--candidate)->name, true);
            if (!loaded) continue;
            rest_ = entries_ = std::move(loaded->entries);
            archive_position at = loaded->start;
            while (at.lsn < position_.lsn && take_entry(at)) {
            }
            bool const agrees = at.checksum == position_.checksum || at.checksum == 0 || position_.checksum == 0;
            if (at.lsn == position_.lsn && agrees && !rest_.empty()) return true;
        }
        rest_ = {};
        return false;
    }

    log_objects& log_;
    group_id const group_;
    std::string const folder_;
    std::vector<object_name> names_;
    archive_position position_;
    storage::lsn_type last_ = 0;
    std::string entries_;
    std::string_view rest_, batch_;
    std::optional<log_archive::instant> mark_;
};

/// Leaves out the objects that a merged one covers.
std::vector<log_objects::object_name> log_objects::list(group_id group, std::string const& after,
                                                        std::vector<object_name>* covered) {
    using storage::detail::is_numbered, storage::detail::number_of;
    std::vector<object_name> all, names;
    for (auto const& [name, bytes] : repository_.store().list(log_folder(group), after)) {
        std::string const head = name.substr(0, 16);
        if (is_numbered(head, "") && (name == head || is_numbered(name, head + '-')))
            all.push_back({log_folder(group) + name, number_of(head), name == head ? 0 : number_of(name), bytes});
    }
    std::ranges::sort(all, {}, [](object_name const& entry) { return std::pair(entry.previous, ~entry.merged_last); });
    storage::lsn_type merged_to = 0;
    for (object_name const& entry : all) {
        if (std::max(entry.previous + 1, entry.merged_last) > merged_to) names.push_back(entry);
        else if (covered != nullptr) covered->push_back(entry);
        merged_to = std::max(merged_to, entry.merged_last);
    }
    return names;
}

std::optional<log_objects::object> log_objects::load(std::string const& name, bool with_entries) {
    std::size_t const head_bytes = 2 * archive_position::stored_bytes + repository_.overhead_bytes();
    auto bytes = repository_.store().get(name, with_entries ? 0 : head_bytes);
    if (!bytes) return std::nullopt;
    if (bytes->size() < head_bytes) throw repository_.damaged(name);
    std::string const head = repository_.unseal(name, bytes->substr(0, head_bytes));
    auto const start = archive_position::parse(head),
               end = archive_position::parse(head.substr(archive_position::stored_bytes));
    if (!start || !end || end->lsn <= start->lsn) throw repository_.damaged(name);
    return object{*start, *end, with_entries ? repository_.unpack(name, std::move(bytes->erase(0, head_bytes))) : ""};
}

std::optional<log_objects::object> log_objects::load_if_intact(std::string const& name, bool with_entries) {
    try {
        return load(name, with_entries);
    } catch (error const& failure) {
        if (failure.code != errc::data_corrupted) throw;
        return std::nullopt;
    }
}

bool log_objects::put(std::string const& name, object const& content) {
    return repository_.store().put_if_absent(name, repository_.seal(name, content.start.bytes() + content.end.bytes()) +
                                                       repository_.pack(name, content.entries));
}

/// A list costs much more than a read, so it mostly asks for the name that would come next.
std::optional<log_archive::archive_end> log_objects::end(group_id group) {
    constexpr std::chrono::seconds trusted_for{30};
    known_end known = std::exchange(ends_[group], {});
    if (auto const now = std::chrono::steady_clock::now();
        known.position.lsn == 0 || now > known.listed_at + trusted_for) {
        auto names =
            list(group, known.position.segment > 1 ? storage::detail::numbered("", known.position.segment - 2) : "");
        if (names.empty() && known.position.lsn != 0) names = list(group);
        if (names.empty()) return std::nullopt;
        auto const newest = load(names.back().name, false);
        if (!newest) throw repository_.damaged(names.back().name);
        known = {newest->end, now};
    }
    while (auto const next = load(log_object_name(group, known.position.lsn), false)) known.position = next->end;
    ends_[group] = known;
    return log_archive::archive_end{known.position};
}

std::string log_objects::file_name(group_id group, log_archive::archive_end const& end) const {
    return log_object_name(group, end.position.segment - 1);
}

std::unique_ptr<log_archive::entry_writer> log_objects::append(group_id group, std::uint64_t,
                                                               archive_position const& start) {
    return std::make_unique<writer>(*this, group, start);
}

std::unique_ptr<log_archive::entry_reader> log_objects::read(group_id group,
                                                             log_archive::position_test const& is_early_enough) {
    return std::make_unique<reader>(*this, group, is_early_enough);
}

std::unique_ptr<log_archive::record_appender> log_objects::open_appender(repository_address address,
                                                                         std::shared_ptr<env::key_ring> ring,
                                                                         std::string const& identity) {
    return std::make_unique<appender>(std::move(address), std::move(ring), identity);
}

/// An object without a readable or known beginning counts like the next one that has it, so old damage does not matter.
std::size_t log_objects::find_start(std::vector<object_name> const& names,
                                    log_archive::position_test const& is_early_enough) {
    auto const late = std::ranges::partition_point(names, [&](object_name const& first) {
        for (auto const* entry = &first; entry <= &names.back(); ++entry) {
            auto const head = load_if_intact(entry->name, false);
            if (head && is_early_enough(head->start)) return true;
            if (head && head->start.time != archive_position::unknown_time) break;
        }
        return false;
    });
    return late == names.begin() ? 0 : static_cast<std::size_t>(late - names.begin()) - 1;
}

std::vector<group_id> log_objects::groups() {
    std::vector<group_id> result;
    for (auto const& [name, bytes] : repository_.store().list("log/", "")) {
        group_id group = 0;
        if (std::from_chars(name.data(), name.data() + name.size(), group).ec == std::errc()) result.push_back(group);
    }
    return result;
}

void log_objects::merge(group_id group, std::size_t kept, function_ref<void()> step) {
    auto const names = list(group);
    auto const is_small = [&](std::size_t i) {
        return i + kept < names.size() && names[i].merged_last == 0 && names[i].bytes < log_object_bytes / 16;
    };
    for (std::size_t next = 0; next < names.size();) {
        std::size_t const first = next++;
        auto merged = is_small(first) && is_small(next) ? load_if_intact(names[first].name, true) : std::nullopt;
        for (; merged && is_small(next) && merged->entries.size() < log_object_bytes; ++next) {
            step();
            auto const part = load_if_intact(names[next].name, true);
            if (!part || part->start.bytes() != merged->end.bytes()) break;
            merged->entries += part->entries;
            merged->end = part->end;
        }
        if (next > first + 1) put(storage::detail::numbered(names[first].name + '-', merged->end.lsn), *merged);
    }
    std::vector<object_name> covered;
    list(group, {}, &covered);
    for (object_name const& entry : covered) step(), repository_.store().remove(entry.name);
}

void log_objects::remove_before(group_id group, log_archive::position_test const& is_early_enough,
                                function_ref<void()> step) {
    auto names = list(group);
    names.resize(find_start(names, is_early_enough));
    for (object_name const& entry : names) step(), repository_.store().remove(entry.name);
}

}  // namespace phantomdb::sql::backups
