/// @file Defines the members of `audit_log`.
#pragma once

#include <phantomdb/env/file_stream.hpp>
#include <phantomdb/sql/monitor/audit_log.hpp>
#include <phantomdb/sql/monitor/json_lines.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/storage/sealed_lines.hpp>

#include <boost/json/serialize.hpp>

#include <utility>

namespace phantomdb::sql::monitor {

namespace {

constexpr std::pair<char const*, std::string audit_entry::*> audit_texts[] = {
    {"kind", &audit_entry::kind},           {"action", &audit_entry::action},
    {"outcome", &audit_entry::outcome},     {"usename", &audit_entry::user},
    {"rolename", &audit_entry::role},       {"datname", &audit_entry::database},
    {"client", &audit_entry::client},       {"application_name", &audit_entry::application},
    {"statement", &audit_entry::statement}, {"sqlstate", &audit_entry::code},
    {"message", &audit_entry::message}};

constexpr std::string_view checksum_member = ",\"crc32c\":", torn_mark = " (torn)";

std::string with_checksum(std::string_view members) {
    return std::string(members).append(checksum_member) + std::to_string(codec::crc32c(members)) + '}';
}

/// The lines of earlier releases have no checksum.
bool is_intact_audit_line(std::string const& line) {
    std::size_t const end = line.rfind(checksum_member);
    return end == std::string::npos ? json_line(line).is_valid() : line == with_checksum(line.substr(0, end));
}

std::string audit_line(audit_entry const& entry) {
    boost::json::object line;
    line["at"] = entry.at + unix_offset_us;
    if (entry.pid != 0) line["pid"] = entry.pid;
    for (auto const& [name, member] : audit_texts) {
        if (!(entry.*member).empty()) line[name] = valid_text(entry.*member);
    }
    std::string members = boost::json::serialize(line);
    members.pop_back();
    return with_checksum(members);
}

}  // namespace

audit_log::audit_log(std::string const& directory) : directory_(directory), folder_(directory + "/audit") {
    enrollment_ = env::enroll_for_rotation(folder_, [this](std::uint32_t, function_ref<void()>) {
        std::lock_guard const hold(mutex_);
        changes_.file.reset();
        logins_.file.reset();
        storage::reseal_line_files(folder_, folder_);
    });
}

std::string audit_log::path_of(stream const& which, bool is_older) const {
    return folder_ + "/" + which.name + (is_older ? ".1.jsonl" : ".jsonl");
}

void audit_log::open(stream& which) {
    environment_.create_directory(folder_);
    which.file = std::make_shared<env::native::file_type>(environment_.open(path_of(which), env::open_mode::write));
    which.is_new = true;
    // A line that a crash or a full disk has torn must not take the next one with it.
    char last = '\n';
    std::uint64_t const size = which.file->size();
    if (size > 0) which.file->read_at(size - 1, {&last, 1});
    if (last != '\n') which.file->write_at(size, std::string(torn_mark) + '\n');
}

void audit_log::append(audit_entry const& entry, configuration const& settings) noexcept {
    stream& into = entry.kind == "login" ? logins_ : changes_;
    try {
        std::string const wanted = settings.value("phantomdb.audit");
        if (wanted == "off" || (wanted == "changes" && &into == &logins_)) return;
        file_limit_bytes_ = static_cast<std::uint64_t>(settings.number("phantomdb.audit_file_size")) << 10;
        syncs_ = settings.value("fsync") == "on";
        std::string line = audit_line(entry);
        if (&into == &logins_ && entry.code.empty()) {
            constexpr std::size_t most_waiting = 10'000;
            std::lock_guard const hold(waiting_mutex_);
            if (waiting_logins_.size() < most_waiting) return waiting_logins_.push_back(std::move(line));
        }
        std::lock_guard const hold(mutex_);
        write_waiting_logins();
        write(into, line);
    } catch (std::exception const&) {
        is_failing_ = true;
    }
}

void audit_log::write_waiting_logins() noexcept {
    std::unique_lock hold(waiting_mutex_);
    auto const lines = std::exchange(waiting_logins_, {});
    hold.unlock();
    for (std::string const& line : lines) write(logins_, line);
}

void audit_log::write(stream& into, std::string const& line) noexcept {
    try {
        if (!into.file) open(into);
        if (into.file->size() >= file_limit_bytes_) {
            std::exchange(into.file, nullptr)->sync();
            environment_.rename(path_of(into), path_of(into, true));
            open(into);
        }
        std::uint64_t const offset = into.file->size();
        into.file->write_at(offset, storage::seal_line(sealing_, offset, line));
        into.needs_sync = syncs_;
        is_failing_ = false;
    } catch (std::exception const&) {
        into.file.reset();
        is_failing_ = true;
    }
}

void audit_log::sync() noexcept {
    for (stream* const which : {&changes_, &logins_}) {
        std::unique_lock hold(mutex_);
        write_waiting_logins();
        if (!std::exchange(which->needs_sync, false) || !which->file) continue;
        auto const file = which->file;
        bool const is_new = std::exchange(which->is_new, false);
        hold.unlock();
        try {
            file->sync();
            if (!is_new) continue;
            environment_.sync_directory(folder_);
            environment_.sync_directory(directory_);
        } catch (std::exception const&) {
            is_failing_ = true;
        }
    }
}

void audit_log::read(std::function<void(audit_entry const&)> const& visit) {
    for (stream const* const which : {&changes_, &logins_}) {
        std::unique_lock hold(mutex_);  // no renaming between the two
        write_waiting_logins();
        env::file_stream files[] = {env::file_stream(path_of(*which, true)), env::file_stream(path_of(*which))};
        hold.unlock();
        for (env::file_stream& file : files) {
            std::string const path = path_of(*which, &file == files);
            std::uint64_t offset = 0;
            for (std::string stored; std::getline(file.stream(), stored); offset += stored.size() + 1) {
                std::string_view text = stored;
                if (text.ends_with(torn_mark))
                    text.remove_suffix(torn_mark.size());  // Only its newline may be missing.
                json_line const line(storage::unseal_line(sealing_, offset, text, path).value_or(""));
                if (!line.is_valid()) continue;
                audit_entry entry;
                entry.at = line.moment("at");
                entry.pid = static_cast<std::int32_t>(line.number("pid"));
                for (auto const& [name, member] : audit_texts) entry.*member = line.text(name);
                visit(entry);
            }
        }
    }
}

void verify_audit_log(std::string const& directory, storage::verification const& to) {
    std::string const folder = env::join(directory, "audit");
    env::sealing const sealing = env::sealing_of(folder);
    for (char const* const name : {"changes.1.jsonl", "changes.jsonl", "logins.1.jsonl", "logins.jsonl"}) {
        std::string const path = env::join(folder, name);
        env::file_stream file(path);
        std::uint64_t offset = 0;
        bool follows_old_line = false;
        // A last line without a newline is torn, or is being written.
        for (std::string stored; std::getline(file.stream(), stored).good(); offset += stored.size() + 1) {
            if (stored.ends_with(torn_mark)) continue;
            std::optional<std::string> line;
            storage::avoids_damage([&] { line = storage::unseal_line(sealing, offset, stored, path); });
            bool const has_checksum = line && line->find(checksum_member) != std::string::npos;
            bool const is_intact = line && (line->ends_with(torn_mark) || is_intact_audit_line(*line));
            // Earlier releases wrote no checksums, and did not mark torn lines.
            if (is_intact && !has_checksum && !line->ends_with(torn_mark)) follows_old_line = true;
            if (has_checksum) follows_old_line = false;
            if (!is_intact && !follows_old_line) to.on_finding({path, offset, "the line is damaged"});
        }
    }
}

}  // namespace phantomdb::sql::monitor
