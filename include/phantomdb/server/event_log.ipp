#pragma once

#include <phantomdb/server/event_log.hpp>
#include <phantomdb/sql/monitor/moments.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

#include <spdlog/logger.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>

#include <algorithm>
#include <span>
#include <vector>

namespace phantomdb::server {

namespace {

void append_json_string(std::string& line, std::string_view text, std::size_t longest_field = SIZE_MAX) {
    line += '"';
    for (char const c : sql::monitor::valid_text(text, longest_field)) {
        if (c == '"' || c == '\\') {
            line += '\\', line += c;
        } else if (static_cast<unsigned char>(c) < 0x20) {
            constexpr char digits[] = "0123456789abcdef";
            line += "\\u00", line += digits[(c >> 4) & 1], line += digits[c & 15];
        } else {
            line += c;
        }
    }
    line += '"';
}

/// Quoted only where it would not read as one word.
void append_word(std::string& line, std::string_view text) {
    bool const plain = !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
        return static_cast<unsigned char>(c) > ' ' && c != '"' && c != '=' && c != '\\';
    });
    if (plain) line += text;
    else append_json_string(line, text);
}

spdlog::level::level_enum spdlog_level(log_level level) {
    switch (level) {
        case log_level::debug: return spdlog::level::debug;
        case log_level::info: return spdlog::level::info;
        case log_level::warning: return spdlog::level::warn;
        case log_level::error: return spdlog::level::err;
    }
    return spdlog::level::info;
}

std::string event_line(log_format format, std::string_view event, std::span<log_field const> fields,
                       std::size_t longest_field = SIZE_MAX) {
    std::string line;
    auto const add = [&](log_field const& field) {
        if (auto const* text = std::get_if<std::string_view>(&field.what); text && text->empty()) return;
        bool const json = format == log_format::json;
        if (!line.empty()) line += json ? ',' : ' ';
        if (json) append_json_string(line, field.name), line += ':';
        else line += field.name, line += '=';
        if (auto const* number = std::get_if<std::int64_t>(&field.what)) line += std::to_string(*number);
        else if (json) append_json_string(line, std::get<std::string_view>(field.what), longest_field);
        else append_word(line, std::get<std::string_view>(field.what));
    };
    add({"event", event});
    for (auto const& field : fields) add(field);
    return line;
}

}  // namespace

std::string log_line(log_format format, std::string_view event, std::initializer_list<log_field> fields) {
    return event_line(format, event, fields);
}

struct event_log::writer {
    log_format format;
    spdlog::logger logger{"phantomd", std::make_shared<spdlog::sinks::stderr_sink_mt>()};
    sql::monitor::recent<sql::monitor::log_event> last{2000};

    void write(log_level level, std::string_view event, std::span<log_field const> fields) {
        logger.log(spdlog_level(level), event_line(format, event, fields));
        auto const name = spdlog::level::to_string_view(spdlog_level(level));
        last.add({0,
                  sql::monitor::moment_now(),
                  {name.data(), name.size()},
                  '{' + event_line(log_format::json, event, fields, sql::monitor::shown_text_bytes) + '}'});
    }
};

event_log::event_log(log_format format, log_level least) : writer_(new writer{format}), least_(least) {
    std::string const pattern = format == log_format::json ? R"({"time":"%Y-%m-%dT%H:%M:%S.%fZ","level":"%l",%v})"
                                                           : "time=%Y-%m-%dT%H:%M:%S.%fZ level=%l %v";
    writer_->logger.set_formatter(std::make_unique<spdlog::pattern_formatter>(pattern, spdlog::pattern_time_type::utc));
    writer_->logger.set_level(spdlog_level(least));
    writer_->logger.flush_on(spdlog::level::debug);
}

event_log::~event_log() = default;

void event_log::write(log_level level, std::string_view event, std::initializer_list<log_field> fields) {
    if (wants(level)) writer_->write(level, event, fields);
}

void event_log::write(log_level level, std::string_view event, sql::monitor::log_subject const& subject,
                      std::initializer_list<log_field> fields) {
    if (!wants(level)) return;
    // As a text: readers of JSON lose digits of large numbers.
    std::string const id = subject.statement_id == 0 ? "" : std::to_string(subject.statement_id);
    std::vector<log_field> all(fields);
    all.emplace(all.begin(), "session", subject.pid);
    all.emplace_back("user", subject.user);
    all.emplace_back("database", subject.database);
    all.emplace_back("application", subject.application);
    all.emplace_back("statement_id", id);
    all.emplace_back("trace_id", subject.trace_id);
    writer_->write(level, event, all);
}

std::deque<sql::monitor::log_event> event_log::last_events() const { return writer_->last.copy(); }

void event_log::flush() { writer_->logger.flush(); }

}  // namespace phantomdb::server
