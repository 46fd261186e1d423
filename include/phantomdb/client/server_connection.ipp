/// @file Writes the client's messages, and follows the server's replies.
#pragma once

#include <phantomdb/client/errors.hpp>
#include <phantomdb/client/login.hpp>
#include <phantomdb/client/server_connection.hpp>

#include <charconv>
#include <exception>

namespace phantomdb::client {

namespace {

[[noreturn]] void refuse_reply() {
    throw error(errc::protocol_violation, "the server's reply is not PostgreSQL's protocol");
}

error read_error(message_reader in) {
    error failure(errc::internal_error, "");
    while (std::uint8_t const field = in.byte()) {
        std::string_view const text = in.string();
        switch (field) {
            case 'C': text.copy(failure.code.code, 5); break;
            case 'M': failure.message = text; break;
            case 'D': failure.detail = text; break;
            case 'H': failure.hint = text; break;
            case 'W': failure.context = text; break;
            case 'P': std::from_chars(text.data(), text.data() + text.size(), failure.position); break;
            case 's': failure.schema_name = text; break;
            case 't': failure.table_name = text; break;
            case 'c': failure.column_name = text; break;
            case 'd': failure.type_name = text; break;
            case 'n': failure.constraint_name = text; break;
            default: break;
        }
    }
    return failure;
}

void read_columns(message_reader in, description& into) {
    into.columns.resize(in.count(19));
    for (description::column& column : into.columns) {
        column.name = in.string();
        in.bytes(6);  // its table and its number there
        column.type = take_type(in);
        in.bytes(8);  // size, modifier and format
    }
}

void append_formats(std::string& out, std::string_view formats) {
    if (formats.empty()) formats = {"\0\1", 2};
    append_int16(out, formats.size() / 2);
    out += formats;
}

}  // namespace

template <class Write>
void server_connection::append_message(char type, Write const& write) {
    std::size_t const start = output_.size();
    try {
        output_ += type;
        append_sized(output_, 4, write);
    } catch (...) {
        output_.resize(start);
        throw;
    }
}

// ---- the start and the end ----

server_connection::server_connection(address const& settings, host const& target, instant until)
    : deadline(until), channel_(std::in_place, settings, target, until) {
    constexpr std::size_t protocol_version = 3 << 16;
    append_sized(output_, 4, [&] {
        append_int32(output_, protocol_version);
        for (auto const& [name, value] : settings.startup) {
            if (!value.empty()) append_string(output_, name), append_string(output_, value);
        }
        output_ += '\0';
    });
    channel_->send(output_);
    log_in(settings);
}

void server_connection::log_in(address const& settings) {
    login attempt(settings, channel_->certificate_hash());
    while (status_ == 0) {
        message const next = next_message();
        if (next.type == 'E') throw read_error(message_reader(next.body));
        if (attempt.is_accepted() ? next.type != 'K' && next.type != 'Z' : next.type != 'R') refuse_reply();
        if (next.type == 'K') {
            cancel_key_ = next.body;
        } else if (next.type == 'Z') {
            status_ = 'I';
        } else if (auto const reply = attempt.answer(next.body)) {
            append_message('p', [&] { output_ += *reply; });
            channel_->send(output_);
        }
    }
}

server_connection::~server_connection() {
    try {
        output_.assign("X\0\0\0\4", 5);
        if (channel_) channel_->send(output_);
    } catch (std::exception const&) {
        close();
    }
}

// ---- the pipeline ----

void server_connection::forget_statements() {
    for (auto const& entry : statements_)
        append_message('C', [&] { append_string(output_, 'S' + entry.second->name); });
    statements_.clear();
    has_stale_statements_ = false;
}

std::shared_ptr<server_connection::prepared> const& server_connection::prepare(statement const& sql) {
    constexpr std::size_t most_statements = 512;
    if (has_stale_statements_) forget_statements();
    if (auto const known = statements_.find(sql.definition); known != statements_.end()) return known->second;
    if (statements_.size() >= most_statements) forget_statements();
    auto entry = std::make_shared<prepared>();
    entry->name = "pdb" + std::to_string(++names_);
    append_message('P', [&] { append_string(output_, entry->name), output_ += sql.definition; });
    append_message('D', [&] { append_string(output_, 'S' + entry->name); });
    describing_.push_back(entry);
    return statements_[sql.definition] = std::move(entry);
}

void server_connection::bind(portal const& open, bound_values const& values) {
    append_message('B', [&] {
        append_string(output_, open.name);
        append_string(output_, open.source->name);
        append_formats(output_, values.formats);
        append_int16(output_, values.count);
        output_ += values.fields;
        append_formats(output_, values.result_formats);
    });
}

void server_connection::queue(statement const& sql, bound_values const& values) {
    portal const unnamed{"", prepare(sql)};
    bind(unnamed, values);
    queue_fetch(unnamed, 0);
}

server_connection::portal server_connection::queue_portal(statement const& sql, bound_values const& values) {
    portal open{"pdb" + std::to_string(++names_), prepare(sql)};
    bind(open, values);
    return open;
}

void server_connection::queue_fetch(portal const& open, std::size_t most_rows) {
    append_message('E', [&] { append_string(output_, open.name), append_int32(output_, most_rows); });
    executing_.push_back(open.source);
}

void server_connection::queue_close(portal const& open) {
    append_message('C', [&] { append_string(output_, 'P' + open.name); });
}

void server_connection::sync(field_sink sink) {
    append_message('S', [] {});
    exchange(sink);
}
void server_connection::sync() {
    sync([](description const&, std::string_view) {});
}

std::shared_ptr<description const> server_connection::describe(statement const& sql) {
    auto entry = prepare(sql);
    if (!entry->is_described) sync();
    return entry;
}

std::string server_connection::run_script(std::string_view text) {
    check_utf8(text);
    if (!output_.empty()) sync();
    append_message('Q', [&] { append_string(output_, text); });
    std::string value;
    exchange([&](description const&, std::string_view fields) {
        message_reader in(fields);
        value = fields.empty() ? "" : take_field(in).value_or("");
    });
    return value;
}

// ---- replies ----

void server_connection::exchange(field_sink sink) {
    std::exception_ptr failure;
    cancel_requests_ = 0;
    try {
        if (!channel_) throw error(errc::connection_failure, "the connection to the server has been lost");
        channel_->send(output_);
        failure = read_replies(sink);
    } catch (...) {
        close();
        output_.clear();
        failure = std::current_exception();
    }
    describing_.clear();
    executing_.clear();
    if (!failure) return;
    std::erase_if(statements_, [](auto const& entry) { return !entry.second->is_described; });
    std::rethrow_exception(failure);
}

/// Returns the first error after which the connection can go on, and throws the others.
std::exception_ptr server_connection::read_replies(field_sink sink) {
    std::exception_ptr failure;
    description of_script;
    std::size_t described = 0, executed = 0;
    auto const entry_of = [&](auto const& pipeline, std::size_t position) -> description& {
        if (position < pipeline.size()) return *pipeline[position];
        if (!describing_.empty() || !executing_.empty()) refuse_reply();
        return of_script;
    };
    for (;;) {
        message const next = next_message();
        message_reader in(next.body);
        switch (next.type) {
            case 'D': {
                description const& row = entry_of(executing_, executed);
                if (in.count(4) != row.columns.size()) refuse_reply();
                try {
                    if (!failure) sink(row, next.body.substr(2));
                } catch (...) {
                    failure = std::current_exception();
                }
                break;
            }
            case 'C':
            case 'I':  // The statement is empty.
            case 's':  // The portal has further rows.
                ++executed;
                tag_ = next.type == 'C' ? in.string() : next.type == 'I' ? "EMPTY" : "";
                if (tag_ == "COMMIT" || tag_ == "PREPARE TRANSACTION") ++commits_;
                if (tag_ == "DISCARD ALL" || tag_ == "DEALLOCATE ALL") statements_.clear();
                break;
            case 't':
                for (std::size_t count = in.count(4); count > 0; --count)
                    entry_of(describing_, described).parameters.push_back(take_type(in));
                break;
            case 'T': read_columns(in, entry_of(describing_, described)); [[fallthrough]];
            case 'n':
                if (described < describing_.size()) describing_[described++]->is_described = true;
                break;
            case 'E': {
                bool const is_fatal = next.body.find(std::string_view("\0VFATAL\0", 8)) != next.body.npos;
                if (is_fatal) throw read_error(in);
                error const reported = read_error(in);
                has_stale_statements_ |= is_stale_statement(reported);
                if (!failure) failure = std::make_exception_ptr(reported);
                break;
            }
            case 'Z':
                if (!failure && (described < describing_.size() || executed < executing_.size())) refuse_reply();
                status_ = static_cast<char>(in.byte());
                return failure;
            case '1':  // Parse, Bind and Close are complete.
            case '2':
            case '3': break;
            case 'G':
            case 'H': throw error(errc::feature_not_supported, "COPY from or to the client is not supported");
            default: refuse_reply();
        }
    }
}

/// Skips notices and notifications, and records the settings that the server reports.
server_connection::message server_connection::next_message() {
    constexpr std::size_t largest_login_message = 65'536;
    for (;;) {
        while (channel_->input().size() < 5) await_input();
        auto const size = static_cast<std::size_t>(message_reader(channel_->input().substr(1)).int32());
        if (size < 4 || size > (status_ == 0 ? largest_login_message : std::size_t{INT32_MAX})) refuse_reply();
        while (channel_->input().size() <= size) await_input();
        message const next{channel_->input()[0], channel_->input().substr(5, size - 4)};
        channel_->consume(size + 1);
        if (next.type == 'S') {
            message_reader in(next.body);
            std::string const name(in.string());
            settings_[name] = in.string();
        } else if (next.type != 'N' && next.type != 'A') {
            return next;
        }
    }
}

// ---- waiting ----

/// A server ignores a cancel request that overtakes its statement, so the request is repeated. A server that still does
/// not reply loses its connection.
void server_connection::await_input() {
    constexpr int most_cancel_requests = 10;
    bool const can_be_cancelled = cancel_flag != nullptr || cancellable::is_possible();
    do {
        if (has_passed(deadline)) throw deadline_exceeded();
        if (!can_be_cancelled || !is_cancelled() || (cancel_requests_ > 0 && !has_passed(next_cancel_request_)))
            continue;
        if (status_ == 0 || ++cancel_requests_ > most_cancel_requests)
            throw error(errc::query_canceled, "canceling statement due to user request");
        request_cancel();
        next_cancel_request_ = time_after(time_limit(200));
    } while (!channel_->receive(can_be_cancelled ? std::min(deadline, current_time() + cancellation_poll) : deadline));
}

bool server_connection::is_cancelled() const {
    return cancellable::is_requested() || (cancel_flag != nullptr && cancel_flag->load());
}

/// Waits until the server has handled the request, so that it cannot hit a later statement. Throws if that is not certain.
void server_connection::request_cancel() const {
    cancellable const must_finish(nullptr);
    address plain;
    plain.tls = protection::disable;
    std::string request;
    append_sized(request, 4, [&] { request += "\x04\xd2\x16\x2e" + cancel_key_; });
    instant const until = time_after(time_limit(2000));
    try {
        channel side(plain, channel_->peer(), until);
        side.send(request);
        side.receive(until);
    } catch (error const& failure) {
        if (failure.code == errc::connection_failure) return;  // The server replies by closing the connection.
    }
    throw error(errc::query_canceled, "canceling statement due to user request");
}

std::size_t server_connection::changed_rows() const {
    std::size_t count = 0;
    std::from_chars(tag_.data() + (tag_.rfind(' ') + 1), tag_.data() + tag_.size(), count);
    return count;
}

std::string_view server_connection::setting(std::string_view name) const {
    auto const entry = settings_.find(name);
    return entry == settings_.end() ? std::string_view() : entry->second;
}

}  // namespace phantomdb::client
