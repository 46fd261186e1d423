/// @file Defines what server/faults.hpp declares.
#pragma once

#include <phantomdb/server/conversation.hpp>
#include <phantomdb/server/faults.hpp>
#include <phantomdb/sql/parse/parser.hpp>

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <system_error>
#include <thread>
#include <vector>

namespace phantomdb::server {

namespace {

constexpr char const* faults_name = "phantomdb.faults";  // of the file and of the setting

/// In lower case, behind blanks and comments; empty where there is no statement.
std::string first_keyword(std::string_view text) {
    auto const skip_past = [&](std::string_view end) {
        text.remove_prefix(std::min(text.find(end), text.size() - end.size()) + end.size());
    };
    for (;;) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n\f;("), text.size()));
        if (text.starts_with("--")) skip_past("\n");
        else if (text.starts_with("/*")) skip_past("*/");
        else break;
    }
    std::string word;
    for (char const letter : text) {
        auto const lower = static_cast<char>(letter | 0x20);
        if (lower < 'a' || lower > 'z') break;
        word += lower;
    }
    return word;
}

bool is_keyword_among(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}

/// The first word of each statement that meets faults.
std::vector<std::string> words_that_meet_faults(std::string_view text, bool is_idle) {
    std::vector<std::string> words{first_keyword(text)};
    if (text.find(';') != text.npos) {
        try {
            sql::parsed_script const script = sql::parse_uninterrupted(text);
            words.clear();
            for (auto const& part : script.statements()) words.push_back(first_keyword(script.text(part)));
        } catch (error const&) {  // the session will report it
        }
    }
    // Drivers and pools send these whenever they like; a replay has to draw the same without them.
    std::erase_if(words, [&](std::string const& word) {
        return is_keyword_among(word, {"", "show", "set", "reset", "discard", "deallocate"}) ||
               (is_idle && is_keyword_among(word, {"rollback", "abort"}));
    });
    return words;
}

bool is_stream_name(std::string_view name) {
    auto const is_number = [](std::string_view part) {
        return !part.empty() && part.size() <= 20 && part.find_first_not_of("0123456789") == part.npos;
    };
    std::size_t const dot = name.find('.');
    return is_number(name.substr(0, dot)) && (dot == name.npos || is_number(name.substr(dot + 1)));
}

}  // namespace

void fault_source::claim_directory(std::filesystem::path const& directory) {
    std::error_code failure;
    if (std::filesystem::exists(directory / faults_name, failure)) return;
    if (std::filesystem::exists(directory, failure) && !std::filesystem::is_empty(directory, failure)) {
        throw error(errc::object_not_in_prerequisite_state,
                    "directory \"" + directory.string() + "\" holds data that a server with --faults did not make")
            .with_hint("Faults are for tests. Name a directory that is empty or does not exist yet.");
    }
    std::filesystem::create_directories(directory, failure);
    if (!std::ofstream(directory / faults_name))
        throw error(errc::io_error, "could not create file \"" + (directory / faults_name).string() + "\"");
}

fault_source::fault_source(fault_options options, std::filesystem::path const& directory)
    : options_(options), path_(directory / faults_name), story_(path_, std::ios::app) {
    if (!story_) throw error(errc::io_error, "could not create file \"" + path_.string() + "\"");
}

std::string fault_source::name_connection() {
    std::lock_guard const hold(mutex_);
    return std::to_string(options_.seed) + '.' + std::to_string(++connections_);
}

std::uint64_t fault_source::next_seed(std::string const& database, std::string const& stream) {
    constexpr std::size_t most_streams = 100'000;
    std::uint64_t seed = 0;
    for (char const digit : stream) seed = sim::mix(seed, static_cast<unsigned char>(digit));
    std::lock_guard const hold(mutex_);
    if (transactions_.size() > most_streams) transactions_.clear();
    return sim::mix(seed, ++transactions_[{database, stream}]);
}

/// A story that cannot be written does not stop the test.
void fault_source::write_line(std::string const& line) {
    constexpr std::uint64_t most_bytes = std::uint64_t{64} << 20;
    std::lock_guard const hold(mutex_);
    if ((story_bytes_ += line.size()) > most_bytes) {
        std::error_code ignored;
        std::filesystem::resize_file(path_, story_bytes_ = 0, ignored);
    }
    story_.clear();
    story_ << line << std::endl;
}

client_faults::client_faults(fault_source& source, sql::session_options& options)
    : source_(source), database_(options.database) {
    auto const is_ours = [](auto const& setting) { return setting.first == faults_name; };
    auto const found = std::ranges::find_if(options.settings, is_ours);
    has_chosen_ = found != options.settings.end();
    stream_ = has_chosen_ ? found->second : source.name_connection();
    std::erase_if(options.settings, is_ours);
    if (stream_ == "off" || is_stream_name(stream_)) return;
    throw error(errc::invalid_parameter_value, "invalid value for parameter \"phantomdb.faults\": \"" + stream_ + '"')
        .with_hint("Specify off, a seed, or a seed and a client's number, as in 17.2.");
}

void client_faults::greet(reply_buffer& replies) const {
    replies.parameter_status(faults_name, stream_);
    if (has_chosen_) return;  // it knows, and libpq would print the warning for each connection of a pool
    replies.notice({sql::severity::warning, sqlstate{"01000"}, "this server makes faults on purpose",
                    "It was started with --faults " + std::to_string(source_.options_.seed) +
                        ". This connection has phantomdb.faults=" + stream_ + '.',
                    "Use it for tests only."});
}

void client_faults::draw_fate() {
    fault_options const& chosen = source_.options_;
    random_ = sim::random_source(source_.next_seed(database_, stream_));
    std::uint64_t const percent = random_.below(100);
    has_fate_ = true;
    fate_ = fate::none;
    if (percent < 8 && chosen.dropped_connections) fate_ = fate::drop;
    if (percent >= 8 && percent < 20 && chosen.conflicts) fate_ = fate::conflict;
    if (percent >= 20 && percent < 35 && chosen.lost_answers) fate_ = fate::lost_answer;
    statements_left_ = random_.below(random_.chance(1, 2) ? 4 : 16);
}

client_faults::action client_faults::before_statement(std::string_view text, sql::transaction_status status) {
    if (stream_ == "off") return action::none;
    // A batch is idle between its statements, so that alone does not tell a new transaction.
    bool const is_idle = status == sql::transaction_status::idle;
    if (std::exchange(was_in_block_, !is_idle) && is_idle) has_fate_ = false;
    may_commit_ = may_commit_ && is_idle && has_fate_;
    std::vector<std::string> const words = words_that_meet_faults(text, is_idle);
    if (words.empty()) return action::none;
    std::string const& word = words.front();
    bool const begins_another = !is_idle && words.size() > 1 && is_keyword_among(words.back(), {"begin", "start"});
    tell(loggable(text));
    if (is_keyword_among(word, {"rollback", "abort"}) || status == sql::transaction_status::failed) {
        if (begins_another) has_fate_ = false;
        return action::none;
    }

    if (!has_fate_) draw_fate();
    bool const is_late = random_.chance(1, 4);
    std::uint64_t const delay_ms = 1 + random_.below(random_.chance(1, 10) ? 20 : 4);
    if (is_late && source_.options_.late_answers) {
        std::this_thread::sleep_for(std::chrono::milliseconds(delay_ms));
        tell("FAULT: that runs only now, " + std::to_string(delay_ms) + " ms late");
    }
    bool const is_commit = !is_idle && is_keyword_among(word, {"commit", "end"});
    bool const is_alone = is_idle && !is_keyword_among(word, {"begin", "start"});
    bool const is_due = is_commit || is_alone || statements_left_ == 0;
    if (!is_due) --statements_left_;
    if (is_due && fate_ == fate::drop) {
        tell("FAULT: the connection is dropped before that runs");
        return action::drop;
    }
    if (is_due && fate_ == fate::conflict && !is_idle) {
        fate_ = fate::none;
        tell("FAULT: that fails with 40001");
        return is_commit ? action::fail_commit : action::fail_statement;
    }
    auto const reads = [](std::string const& one) {
        return is_keyword_among(one, {"select", "values", "table", "explain"});
    };
    may_commit_ = may_commit_ || !is_idle || !std::ranges::all_of(words, reads);
    if (begins_another) has_fate_ = false;
    return action::none;
}

bool client_faults::loses_answer(sql::transaction_status status) {
    if (status != sql::transaction_status::idle) return false;
    has_fate_ = false;
    if (!std::exchange(may_commit_, false) || fate_ != fate::lost_answer) return false;
    tell("FAULT: that has run, but its answer is lost with the connection");
    return true;
}

void client_faults::tell(std::string_view what) {
    std::string line = "client " + stream_ + ": " + std::string(what);
    std::ranges::replace_if(line, [](char letter) { return static_cast<unsigned char>(letter) < ' '; }, ' ');
    source_.write_line(line);
}

}  // namespace phantomdb::server
