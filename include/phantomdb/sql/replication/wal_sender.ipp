/// @file Implements the replication commands, and the stream of START_REPLICATION.
///
///     to the client     'w' · LSN · LSN · time · a message of pgoutput
///                       'k' · LSN up to which all is sent · time · whether a reply is due
///     from the client   'r' · written LSN · flushed LSN · applied LSN · time · whether a reply is due
#pragma once

#include <phantomdb/codec/message_reader.hpp>
#include <phantomdb/sql/replication/slot_decoder.hpp>
#include <phantomdb/sql/replication/wal_sender.hpp>

#include <chrono>

namespace phantomdb::sql::replication {

namespace {

/// Sends a slot's changes until the client ends the stream.
class slot_stream {
public:
    slot_stream(session_core& session, command const& start, replication_link& link)
        : session_(session),
          link_(link),
          slot_(session, start.slot),
          decoder_(session, slot_, start.start_lsn, start.plugin_options),
          timeout_(std::stoll(session.settings.raw("wal_sender_timeout"))) {}

    void run() {
        link_.open();
        while (!link_.is_done()) {
            session_.cancel.check();
            require_leadership();
            send_batch();
            if (!decoder_.has_more()) await_commit();
            receive_feedback();
            if (link_.is_done() || clock::now() - stored_at_ >= poll_interval) store_position();
            check_timeout();
        }
        link_.close();
    }

private:
    using clock = std::chrono::steady_clock;
    /// An idle stream reads feedback this often, and a busy one commits the slot's position no more often.
    static constexpr std::chrono::milliseconds poll_interval{50};

    void require_leadership() const {
        if (session_.shared.shard->epoch() == epoch_) return;
        throw error(errc::admin_shutdown, "terminating connection because this node is no longer the leader")
            .with_hint("Connect again.");
    }

    void append_time(std::string& frame) const {
        mvcc::append_big_endian(frame, static_cast<std::uint64_t>(session_.clock()));
    }

    void send_batch() {
        for (logical_message const& message : decoder_.read()) {
            std::string frame = "w" + lsn_bytes(message.lsn) + lsn_bytes(message.lsn);
            append_time(frame);
            link_.send(frame += message.data);
        }
        // This lets the client confirm commits of which nothing was published.
        if (decoder_.position() > announced_) send_keepalive(false);
        link_.flush();
    }

    void send_keepalive(bool requests_reply) {
        announced_ = decoder_.position();
        std::string frame = "k" + lsn_bytes(announced_);
        append_time(frame);
        link_.send(frame += static_cast<char>(requests_reply));
    }

    void await_commit() const {
        monitor::session_watch::waiting const shown(session_.watch, monitor::wait_kind::sleep);
        session_.shared.shard->feed().await(
            poll_interval, [this] { return exec::end_lsn(session_.shared.engine.view()) > decoder_.position(); });
    }

    void receive_feedback() {
        try {
            while (auto const message = link_.receive()) apply_feedback(*message);
        } catch (error const&) {
            require_leadership();
            store_position();  // Clients send their last position right before they disconnect.
            session_.cancel.check();
            throw;
        }
    }

    void apply_feedback(std::string_view message) {
        heard_at_ = clock::now();
        awaits_reply_ = false;
        codec::message_reader reader(message);
        std::uint8_t const type = reader.byte();
        if (type == 'h') return;  // Hot standby feedback concerns only physical replication.
        if (type != 'r') throw error(errc::protocol_violation, "unexpected message type in a replication stream");
        auto const flushed = mvcc::load_big_endian<logical_lsn>(reader.bytes(32), sizeof(logical_lsn));
        flushed_ = std::max(flushed_, std::min(flushed, decoder_.position()));
        if (reader.byte() != 0) send_keepalive(false);
    }

    void store_position() {
        if (flushed_ == stored_) return;
        slot_.confirm(flushed_);
        stored_ = flushed_;
        stored_at_ = clock::now();
    }

    void check_timeout() {
        if (timeout_.count() == 0 || link_.is_done()) return;
        auto const silence = clock::now() - heard_at_;
        if (silence >= timeout_ && awaits_reply_)
            throw error(errc::connection_failure, "terminating walsender process due to replication timeout");
        if (silence < timeout_ / 2 || std::exchange(awaits_reply_, true)) return;
        heard_at_ = clock::now() - timeout_ / 2;  // The client has the second half, even if the server was slow.
        send_keepalive(true);
    }

    session_core& session_;
    replication_link& link_;
    std::uint64_t const epoch_ = session_.shared.shard->epoch();
    active_slot const slot_;
    slot_decoder decoder_;
    std::chrono::milliseconds const timeout_;
    logical_lsn announced_ = 0, flushed_ = 0, stored_ = 0;
    clock::time_point heard_at_ = clock::now(), stored_at_;
    bool awaits_reply_ = false;
};

struct reply_field {
    std::string_view name;
    nullable_datum cell;
    type_id type = type_id::text;
};

void send_reply_row(result_sink& sink, std::initializer_list<reply_field> fields) {
    static constexpr std::uint8_t null_flags[] = {0, 1};
    std::vector<result_column> columns;
    row_block row{1, {}, {}};
    for (reply_field const& field : fields) {
        columns.push_back({std::string(field.name), {field.type}});
        row.columns.push_back(&field.cell.value);
        row.nulls.push_back(&null_flags[field.cell.null ? 1 : 0]);
    }
    sink.begin_rows(columns);
    sink.rows(row);
}

nullable_datum text_or_null(std::string_view text) { return text.empty() ? nullable_datum() : datum{text}; }

void identify_system(session_core& session, result_sink& sink) {
    std::string const identifier = std::to_string(system_identifier(session));
    // A failover never forks the committed history, and a restore draws a new identifier, so there is one timeline.
    send_reply_row(sink, {{"systemid", text_or_null(identifier)},
                          {"timeline", datum{std::int64_t{1}}, type_id::int4},
                          {"xlogpos", text_or_null(lsn_text(exec::end_lsn(session.shared.engine.view())))},
                          {"dbname", text_or_null(session.options.database)}});
}

void require_state_for_snapshot(session_context const& session, snapshot_action action) {
    auto const require = [&](bool holds, std::string const& rule) {
        if (holds) return;
        std::string const name = action == snapshot_action::used ? "use" : "export";
        throw error(sqlstate{"25000"}, "CREATE_REPLICATION_SLOT ... (SNAPSHOT '" + name + "') must " + rule);
    };
    bool const is_in_block = session.current.block == block_state::block;
    if (action == snapshot_action::exported) require(!is_in_block, "not be called inside a transaction");
    if (action != snapshot_action::used) return;
    require(is_in_block, "be called inside a transaction");
    require(session.modes.level == mvcc::isolation::repeatable_read,
            "be called in REPEATABLE READ isolation mode transaction");
    require(!session.current.statement_ran, "be called before any query");
    require(session.current.savepoints.empty(), "not be called in a subtransaction");
}

void run_slot_creation(session_core& session, command const& request, result_sink& sink) {
    require_state_for_snapshot(session, request.snapshot);
    exported_snapshot const start = create_slot(session, request.slot, request.plugin, request.is_temporary);
    if (request.snapshot == snapshot_action::used) use_snapshot(session, start);
    std::string const identifier = request.snapshot == snapshot_action::exported ? export_snapshot(session, start) : "";
    send_reply_row(sink, {{"slot_name", text_or_null(request.slot)},
                          {"consistent_point", text_or_null(lsn_text(exec::end_lsn(start.view)))},
                          {"snapshot_name", text_or_null(identifier)},
                          {"output_plugin", text_or_null(output_plugin)}});
}

}  // namespace

void run_replication_command(session_core& session, std::string_view text, result_sink& sink, replication_link& link) {
    if (session.current.block == block_state::idle) session.current.exported.clear();
    command const request = parse_command(text);
    session.refuse_failed();
    require_slot_access(session);
    switch (request.kind) {
        case command_kind::identify_system: identify_system(session, sink); break;
        case command_kind::create_slot: run_slot_creation(session, request, sink); break;
        case command_kind::drop_slot: drop_slot(session, request.slot, request.waits); break;
        case command_kind::start_replication:
            if (session.current.block != block_state::idle)
                throw error(errc::active_sql_transaction, "START_REPLICATION cannot run inside a transaction block");
            slot_stream(session, request, link).run();
            sink.complete("COPY 0");
            break;
    }
    sink.complete(request.tag);
}

}  // namespace phantomdb::sql::replication
