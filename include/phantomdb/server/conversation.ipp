#pragma once

#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/server/conversation.hpp>
#include <phantomdb/server/replication_wire.hpp>
#include <phantomdb/server/statement_log.hpp>
#include <phantomdb/sql/session/statement_text.hpp>
#include <phantomdb/value/binary_io.hpp>
#include <phantomdb/value/recoding.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/utf8.hpp>

#include <algorithm>
#include <new>
#include <utility>

namespace phantomdb::server {

namespace {

std::vector<std::int16_t> const all_text;

/// These end the session, too.
bool is_fatal(sqlstate code) {
    return code == errc::admin_shutdown || code == errc::idle_session_timeout ||
           code == errc::idle_in_transaction_session_timeout;
}

}  // namespace

std::string_view loggable(std::string_view statement) {
    constexpr std::size_t longest = 2000;
    return sql::monitor::may_hold_password(statement) ? "<mentions a password>"
                                                      : sql::monitor::cut_text(statement, longest);
}

void conversation::run(std::function<bool(bool begins)> const& must_end, std::function<error()> const& reason,
                       std::atomic<bool>* is_at_rest) {
    auto const rest = [&](bool rests) {
        if (is_at_rest != nullptr) is_at_rest->store(rests, std::memory_order_relaxed);
    };
    while (!over_) {
        rest(is_idle_ && session_.status() == sql::transaction_status::idle);
        if (is_idle_ && was_idle_for_too_long()) break;
        auto const message = channel_.next();
        rest(false);
        if (must_end(std::exchange(is_idle_, false))) report(reason());
        else if (!message) return;
        else handle(*message);
        running_ = {};
        executed_.reset();
        // After Flush a client may keep its prepared statement for later.
        if (is_idle_ || (message && (message->type == frontend::execute || message->type == frontend::flush)))
            deadline_.reset();
        if (is_idle_) shrink_buffers();
    }
    channel_.flush();
}

/// An idle connection does not keep the memory of its largest message.
void conversation::shrink_buffers() {
    constexpr std::size_t kept_bytes = std::size_t{128} << 10;
    channel_.shrink(kept_bytes);
    if (query_text_.capacity() > kept_bytes) std::string().swap(query_text_);
    if (heard_.capacity() > kept_bytes) std::string().swap(heard_);
    if (values_.reserved() > kept_bytes) values_ = arena();
}

void conversation::send_notifications() {
    for (auto const& one : session_.take_notifications()) {
        channel_.replies().notification(*one);
        channel_.flush_if_full();
    }
}

bool conversation::wait_listening(std::chrono::milliseconds limit) {
    using std::chrono::milliseconds;
    if (channel_.has_unread()) return true;
    if (!bell_) {
        bell_ = std::make_shared<env::doorbell const>();
        session_.on_notification([bell = bell_] { bell->ring(); });
    }
    auto const until = std::chrono::steady_clock::now() + limit;
    for (;;) {
        send_notifications();
        channel_.flush();
        milliseconds left = std::chrono::hours(1);
        if (limit.count() != 0) left = std::chrono::ceil<milliseconds>(until - std::chrono::steady_clock::now());
        if (channel_.wire().wait_or_wake(left, bell_->descriptor())) return true;
        if (left.count() <= 0) return false;
        bell_->clear();  // before the inbox is emptied, so that no ring is lost
    }
}

bool conversation::was_idle_for_too_long() {
    auto const limit = session_.service().idle_limit;
    bool const listens = session_.is_listening() && session_.status() == sql::transaction_status::idle;
    if (listens ? wait_listening(limit) : limit.count() == 0 || channel_.wait(limit)) return false;
    if (session_.status() == sql::transaction_status::idle) {
        report(error(errc::idle_session_timeout, "terminating connection due to idle-session timeout"));
    } else {
        report(error(errc::idle_in_transaction_session_timeout,
                     "terminating connection due to idle-in-transaction timeout"));
    }
    return true;
}

template <class Step>
bool conversation::attempt(Step step) {
    try {
        step();
        return true;
    } catch (error const& caught) {
        if (channel_.broken()) throw;
        report(caught);
    } catch (std::bad_alloc const&) {
        report(error(errc::out_of_memory, "out of memory"));
    } catch (std::exception const& caught) {
        report(error(errc::internal_error, caught.what()));
    }
    return false;
}

void conversation::handle(frame const& message) {
    env::memory_gauge::begin_statement();
    channel_.replies().speak(session_.client_encoding());
    switch (message.type) {
        case frontend::terminate: over_ = true; return;
        case frontend::sync: return sync();
        default: break;
    }
    if (skipping_) return;
    switch (message.type) {
        case frontend::query: return query(message.body);
        case frontend::parse: return step(&conversation::parse, message.body);
        case frontend::bind: return step(&conversation::bind, message.body);
        case frontend::describe: return step(&conversation::describe, message.body);
        case frontend::execute: return step(&conversation::execute, message.body);
        case frontend::close: return step(&conversation::close, message.body);
        case frontend::flush: return channel_.flush();
        case frontend::function_call:
            if (!attempt([&] { call_function(message.body); })) session_.fail();
            return ready();
        default: return;  // the rest of a COPY that failed
    }
}

/// `statement_timeout` also limits the time from a statement's first message to its Execute.
void conversation::check_deadline() {
    auto const limit = session_.statement_limit();
    if (limit.count() == 0) return;
    auto const now = std::chrono::steady_clock::now();
    if (!deadline_) deadline_ = now + limit;
    if (now > *deadline_) throw error(errc::query_canceled, "canceling statement due to statement timeout");
}

void conversation::step(void (conversation::*action)(std::string_view), std::string_view body) {
    if (attempt([&] {
            check_deadline();
            (this->*action)(body);
        }))
        return;
    session_.fail();
    skipping_ = true;
}

void conversation::query(std::string_view body) {
    auto const started = std::chrono::steady_clock::now();
    attempt([&] {
        std::string_view const text = running_ = query_text_.assign(heard(read_text(body)));
        session_.close_portal("");
        unnamed_.reset();
        wire_sink sink(channel_, session_, wire_sink::protocol::simple, all_text, changed_);
        ++counters_.statements;
        if (faults_ && !survives_fault()) return;
        if (options_.is_replication) run_replication(text, sink);
        else session_.run(text, sink);
    });
    log_if_slow(started);
    ready();
}

void conversation::run_replication(std::string_view text, wire_sink& sink) {
    replication_wire link(channel_);
    try {
        session_.run_replication(text, sink, link);
    } catch (error const& failure) {
        over_ = link.has_left() || failure.code == errc::connection_failure || failure.code == errc::protocol_violation;
        if (!link.has_left() || failure.code != errc::connection_failure) throw;
    }
}

void conversation::parse(std::string_view body) {
    if (options_.is_replication)
        throw error(errc::protocol_violation, "extended query protocol not supported in a replication connection");
    parse_message const message = read_parse(body);
    std::string_view const text = running_ = heard(message.text);
    std::vector<sql_type> types;
    types.reserve(message.parameter_types.size());
    for (auto const oid : message.parameter_types) {
        auto const [found, id] = oid == 0 ? type_lookup{true, type_id::unknown} : type_by_oid(oid);
        object_names const& names = *session_.formats().names;
        if (sql_type const own = found ? sql_type{} : names.find_type(oid); own.id != type_id::unknown) {
            types.push_back(own);
            continue;
        }
        if (!found) {
            throw error(errc::feature_not_supported,
                        "parameters of type OID " + std::to_string(oid) + " are not supported");
        }
        types.push_back({id});
    }
    if (message.name.empty()) unnamed_.reset();  // gone even if what replaces it is wrong
    auto made = session_.prepare(text, types);
    if (message.name.empty()) unnamed_ = std::move(made);
    else session_.keep(message.name, std::move(made));
    channel_.replies().parse_complete();
}

/// What the client wrote, as UTF-8. Valid until the next call.
std::string_view conversation::heard(std::string_view written) {
    text_encoding const* const encoding = session_.client_encoding();
    if (encoding != nullptr) return heard_ = encoding->decode(written);
    check_utf8(written);
    return written;
}

void conversation::read_ahead(std::string_view body) {
    constexpr std::size_t most_binds = 256;
    if (binds_read_ahead_ > 0) return void(--binds_read_ahead_);
    std::vector<std::string_view> const later = coming_binds(channel_.unread(), most_binds - 1);
    if (later.empty() || !session_.lacks_rows()) return;
    std::size_t taken = 0;
    std::vector<sql_type> const* types = nullptr;
    auto const next = [&]() -> sql::prepared_statement const* {
        if (taken > later.size()) return nullptr;
        read_bind(++taken == 1 ? body : later[taken - 2], bind_);
        sql::prepared_statement const& statement = *find_statement(bind_.statement);
        types = &session_.parameters(statement);
        values_.reset();
        return bind_.parameters.size() == types->size() ? &statement : nullptr;
    };
    session_.read_ahead(next,
                        [&](std::size_t i) { return i < types->size() ? read_parameter(i, (*types)[i]) : value(); });
    binds_read_ahead_ = std::max<std::size_t>(taken, 1) - 1;
    deadline_.reset();  // the wait was for other statements, too
}

void conversation::bind(std::string_view body) {
    read_ahead(body);
    read_bind(body, bind_);
    auto const& statement = find_statement(bind_.statement);
    std::vector<sql_type> const& types = session_.parameters(*statement);
    if (bind_.parameters.size() != types.size()) {
        throw error(errc::protocol_violation, "bind message supplies " + std::to_string(bind_.parameters.size()) +
                                                  " parameters, but prepared statement \"" +
                                                  std::string(bind_.statement) + "\" requires " +
                                                  std::to_string(types.size()));
    }
    values_.reset();
    std::vector<value> parameters;
    parameters.reserve(bind_.parameters.size());
    for (std::size_t i = 0; i < bind_.parameters.size(); ++i) {
        parameters.push_back(read_parameter(i, types[i]));
    }
    auto bound = session_.bind(statement, std::move(parameters));
    std::size_t const columns = session_.columns(*bound).size();
    if (bind_.result_formats.size() > 1 && bind_.result_formats.size() != columns) {
        throw error(errc::protocol_violation, "bind message has " + std::to_string(bind_.result_formats.size()) +
                                                  " result formats but query has " + std::to_string(columns) +
                                                  " columns");
    }
    bool const asks_for_binary = std::ranges::any_of(bind_.result_formats, [](auto format) { return format != 0; });
    if (asks_for_binary) session_.set_formats(*bound, bind_.result_formats);
    session_.keep_portal(bind_.portal, std::move(bound));
    channel_.replies().bind_complete();
}

value conversation::read_parameter(std::size_t index, sql_type type) {
    auto const& given = bind_.parameters[index];
    if (type.id == type_id::unknown) type.id = type_id::text;
    if (given.null) return value(type);
    bool const binary = bind_.parameter_is_binary(index);
    bool text_is_sound = false;
    try {
        std::string_view bytes = given.bytes;
        if (!binary) {
            bytes = heard(bytes);
            text_is_sound = true;
        } else if (auto const* const encoding = session_.client_encoding()) {
            bytes = heard_ = sql::recoding::from_client(type.id, bytes, *encoding, session_.formats());
        }
        if (binary) return value(type, parse_binary(type, bytes, values_, session_.formats()));
        return value(type, parse_text(type, bytes, values_, session_.formats()));
    } catch (error& wrong) {
        std::string const number = std::to_string(index + 1);
        if (wrong.code == errc::invalid_binary_representation) wrong.message += " in bind parameter " + number;
        wrong.context = bind_.portal.empty() ? "unnamed portal" : "portal \"" + std::string(bind_.portal) + "\"";
        wrong.context += " parameter $" + number + (text_is_sound ? " = '...'" : "");
        throw;
    }
}

void conversation::describe(std::string_view body) {
    named_object const wanted = read_describe(body);
    auto& replies = channel_.replies();
    auto const describe_rows = [&](bool are_there, auto const& columns, auto const& formats) {
        if (are_there) replies.row_description(columns, formats);
        else replies.no_data();
    };
    if (wanted.kind == 'S') {
        auto const statement = find_statement(wanted.name);
        replies.parameter_description(session_.parameter_oids(*statement));  // they stay, also where the columns cannot
        auto const description = session_.describe(*statement);
        describe_rows(description.returns_rows, description.columns, all_text);
    } else {
        sql::portal const& portal = *session_.find_portal(wanted.name);
        describe_rows(session_.returns_rows(portal), session_.columns(portal), session_.formats_of(portal));
    }
}

void conversation::execute(std::string_view body) {
    auto const started = std::chrono::steady_clock::now();
    execute_message const message = read_execute(body);
    executed_ = session_.find_portal(message.portal);  // a copy: the statement may end its own transaction
    running_ = session_.text_of(*executed_);
    wire_sink sink(channel_, session_, wire_sink::protocol::extended, session_.formats_of(*executed_), changed_);
    ++counters_.statements;
    if (faults_ && !survives_fault()) return;
    bool const was_in_block = faults_ && session_.status() == sql::transaction_status::active;
    constexpr std::string_view sync_message("S\0\0\0\4", 5);
    if (!faults_ && message.max_rows == 0 && channel_.unread().starts_with(sync_message)) session_.expect_sync();
    switch (session_.execute(*executed_, message.max_rows, sink)) {
        case sql::session::outcome::suspended: channel_.replies().portal_suspended(); break;
        case sql::session::outcome::complete:
        case sql::session::outcome::empty: break;  // the sink has said so
    }
    log_if_slow(started);
    if (was_in_block && faults_->loses_answer(session_.status())) drop();  // a Flush may come before Sync
}

bool conversation::survives_fault() {
    switch (faults_->before_statement(running_, session_.status())) {
        case client_faults::action::none: return true;
        case client_faults::action::drop: drop(); return false;
        case client_faults::action::fail_statement: session_.fail(); break;
        case client_faults::action::fail_commit: {
            struct : sql::result_sink {
                void begin_rows(std::vector<sql::result_column> const&) override {}
                bool rows(sql::row_block const&) override { return true; }
                void parameter_changed(std::string_view name, std::string_view now) override {
                    (*changed)[std::string(name)] = now;
                }
                setting_values* changed = nullptr;
            } silence;
            silence.changed = &changed_;
            session_.run("rollback", silence);
        }
    }
    throw error(errc::serialization_failure, "could not serialize access due to a fault made on purpose")
        .with_detail("The server was started with --faults.")
        .with_hint("Run the transaction again.");
}

void conversation::drop() {
    channel_.replies().clear();
    over_ = true;
}

void conversation::close(std::string_view body) {
    named_object const unwanted = read_close(body);
    if (unwanted.kind == 'S') {
        if (unwanted.name.empty()) unnamed_.reset();
        else session_.forget(unwanted.name);
    } else {
        session_.close_portal(unwanted.name);
    }
    channel_.replies().close_complete();
}

void conversation::sync() {
    skipping_ = false;
    binds_read_ahead_ = 0;
    attempt([&] {
        wire_sink sink(channel_, session_, wire_sink::protocol::extended, all_text, changed_);
        session_.sync(sink);
    });
    ready();
}

void conversation::greet(std::int32_t cancel_key) {
    for (auto& [name, now] : session_.reported_settings()) changed_[name] = std::move(now);
    report_settings();
    if (faults_) faults_->greet(channel_.replies());
    channel_.replies().backend_key(session_.id(), cancel_key);
    ready();
}

/// Only what really changed since the client was told: SET LOCAL that was rolled back is no news.
void conversation::report_settings() {
    for (auto& [name, now] : changed_) {
        auto const [known, is_new] = reported_.try_emplace(name);
        if (!is_new && known->second == now) continue;
        channel_.replies().parameter_status(name, now);
        known->second = std::move(now);
    }
    changed_.clear();
}

void conversation::ready() {
    if (faults_ && !over_ && faults_->loses_answer(session_.status())) drop();
    if (over_) return;
    if (session_.is_listening()) send_notifications();
    report_settings();
    channel_.replies().ready(session_.status());
    channel_.flush();  // what comes next may take long
    is_idle_ = true;
}

std::shared_ptr<sql::prepared_statement const> const& conversation::find_statement(std::string_view name) const {
    if (!name.empty()) return session_.find_kept(name);
    if (unnamed_) return unnamed_;
    throw error(errc::invalid_sql_statement_name, "unnamed prepared statement does not exist");
}

void conversation::report(error const& what) {
    ++counters_.errors;
    bool const fatal = is_fatal(what.code);
    over_ = over_ || fatal;
    channel_.replies().failure(what, fatal ? error_severity::fatal : error_severity::error);
    channel_.flush_due();
    log_failed_statement(log_, session_, running_, what);
}

void conversation::log_if_slow(std::chrono::steady_clock::time_point started) {
    log_statement_if_slow(log_, session_, running_, started, options_.slow_statement);
}

}  // namespace phantomdb::server
