/// @file Implements the SQL functions of query/function_slot_list.hpp.
#pragma once

#include <phantomdb/functions/row_function.hpp>
#include <phantomdb/sql/bind/slot_calls.hpp>
#include <phantomdb/sql/replication/functions.hpp>
#include <phantomdb/sql/replication/slot_decoder.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace replication {

namespace {

logical_lsn lsn_argument(nullable_datum const& argument) {
    return argument.null ? 0 : mvcc::load_big_endian<logical_lsn>(argument.value.t);
}

logical_lsn advance_slot(session_core& session, std::string const& name, logical_lsn target) {
    if (target == 0) throw error(errc::invalid_parameter_value, "invalid target WAL LSN");
    active_slot const slot(session, name);
    exec::sql_view const view = session.shared.engine.view();
    target = std::min(target, exec::end_lsn(view));
    if (logical_lsn const minimum = slot.confirmed(view); target < minimum) {
        throw error(errc::object_not_in_prerequisite_state,
                    "cannot advance replication slot to " + lsn_text(target) + ", minimum is " + lsn_text(minimum));
    }
    slot.confirm(target);
    return target;
}

std::vector<command_option> option_pairs(std::span<nullable_datum const> texts) {
    if (std::ranges::any_of(texts, &nullable_datum::null))
        throw error(errc::feature_not_supported, "array must not contain nulls");
    if (texts.size() % 2 != 0) throw error(errc::feature_not_supported, "array must have even number of elements");
    std::vector<command_option> options;
    for (std::size_t i = 0; i < texts.size(); i += 2)
        options.push_back({std::string(texts[i].value.t), std::string(texts[i + 1].value.t)});
    return options;
}

/// The arguments are the slot, the last LSN, the number of messages, and the options.
void emit_slot_changes(session_core& session, std::span<nullable_datum const> arguments, bool consumes,
                       exec::row_emitter const& on_row) {
    active_slot const slot(session, std::string(arguments[0].value.t));
    slot_decoder decoder(session, slot, 0, option_pairs(arguments.subspan(3)));
    decoding_limits limits{exec::end_lsn(session.shared.engine.view())};
    if (logical_lsn const last = lsn_argument(arguments[1]); last != 0) limits.lsn = std::min(limits.lsn, last);
    if (!arguments[2].null && arguments[2].value.i != 0)
        limits.messages = static_cast<std::uint64_t>(std::max<std::int64_t>(arguments[2].value.i, 0));
    // As in PostgreSQL, a LIMIT in the query does not limit what is consumed.
    for (bool wants_rows = true; decoder.has_more() && (wants_rows || consumes);) {
        for (logical_message const& message : decoder.read(limits)) {
            std::string const lsn = lsn_bytes(message.lsn);
            nullable_datum const row[] = {datum{std::string_view(lsn)}, datum{std::int64_t{message.xid}},
                                          datum{std::string_view(message.data)}};
            wants_rows = wants_rows && on_row(row);
        }
    }
    if (consumes) slot.confirm(decoder.position());
}

/// As in PostgreSQL, errors in the slot and the options come first.
[[noreturn]] void refuse_textual_changes(session_core& session, function_id which,
                                         std::span<nullable_datum const> arguments) {
    active_slot const slot(session, std::string(arguments[0].value.t));
    slot_decoder const decoder(session, slot, 0, option_pairs(arguments.subspan(3)));
    throw error(errc::feature_not_supported,
                "logical decoding output plugin \"pgoutput\" produces binary output, but function \"" +
                    std::string(signature_of(which).name) + "(name,pg_lsn,integer,text[])\" expects textual data");
}

}  // namespace

nullable_datum call_slot_function(session_core& session, function_id which, exec::call_context& context,
                                  std::span<nullable_datum const> arguments) {
    if (which == function_id::export_snapshot) return datum{context.memory.copy(export_own_snapshot(session))};
    if (which == function_id::emit_text_message || which == function_id::emit_binary_message) {
        logical_lsn const lsn =
            emit_message(session, arguments[0].value.i != 0, arguments[1].value.t, arguments[2].value.t);
        return datum{context.memory.copy(lsn_bytes(lsn))};
    }
    if (which == function_id::drop_slot) {
        require_slot_access(session);
        drop_slot(session, std::string(arguments[0].value.t), false);
        return datum{std::string_view("")};
    }
    exec::sql_view const view = session.shared.engine.view();
    if (!view.get(exec::system_identifier_key())) return {};
    return datum{context.memory.copy(lsn_bytes(exec::end_lsn(view)))};
}

}  // namespace replication

void session_core::slot_rows(function_id which, std::span<nullable_datum const> arguments,
                             exec::row_emitter const& on_row) {
    if (which == function_id::create_physical_slot || which == function_id::create_physical_slot_options)
        replication::refuse_physical_replication(std::string(signature_of(which).name));
    replication::require_slot_access(*this);
    if (arguments[0].null) throw error(errc::null_value_not_allowed, "slot name must not be null");
    if (reads_slot_as_text(which)) replication::refuse_textual_changes(*this, which, arguments);
    if (which == function_id::peek_slot || which == function_id::consume_slot)
        return replication::emit_slot_changes(*this, arguments, which == function_id::consume_slot, on_row);

    std::string const name(arguments[0].value.t);
    auto const flag = [&](std::size_t i) { return i < arguments.size() && arguments[i].value.i != 0; };
    if (which >= function_id::copy_slot && which <= function_id::copy_slot_plugin) {
        std::string const lsn = replication::lsn_bytes(
            replication::copy_slot(*this, name, std::string(arguments[1].value.t),
                                   arguments.size() > 3 ? arguments[3].value.t : replication::output_plugin,
                                   arguments.size() > 2 ? std::optional(flag(2)) : std::nullopt));
        nullable_datum const row[] = {arguments[1], datum{std::string_view(lsn)}};
        on_row(row);
        return;
    }
    if (flag(3)) replication::refuse_two_phase_decoding();
    std::string const lsn = replication::lsn_bytes(
        which == function_id::advance_slot
            ? replication::advance_slot(*this, name, replication::lsn_argument(arguments[1]))
            : exec::end_lsn(replication::create_slot(*this, name, arguments[1].value.t, flag(2)).view));
    nullable_datum const row[] = {arguments[0], datum{std::string_view(lsn)}};
    on_row(row);
}

}  // namespace phantomdb::sql
