/// @file Defines what sql/routine/invoke.hpp declares, and how a call enters and leaves its routine.
#pragma once

#include <phantomdb/functions/single_row.hpp>
#include <phantomdb/sql/models/functions.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/routine/invoke.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::pl {

routine_surroundings::routine_surroundings(session_core& session, schema::routine_descriptor const& entry)
    : session_(session) {
    if (!entry.security_definer && entry.settings.empty() && entry.body_path.empty()) return;
    mark_before_ = mark_after_ = session.settings.mark();
    if (entry.security_definer) {
        auto const owner = session.catalog().role(owner_of(session.catalog(), entry.access, entry.schema));
        if (!owner) refuse_access(entry.word(), entry.name);
        user_before_ = owner->name;
        user_before_.swap(session.facts.user);  // rows of the caller may point into it
        role_before_ = std::exchange(session.role, owner->id);
        was_definer_ = std::exchange(session.authorization.acts_as_definer, true);
        session.forget_current_schema();
    }
    try {
        for (std::string const& setting : entry.settings)
            set(setting.substr(0, setting.find('=')), setting.substr(setting.find('=') + 1));
        if (!entry.body_path.empty()) set("search_path", entry.body_path);
    } catch (...) {
        restore();
        throw;
    }
}

void routine_surroundings::set(std::string const& name, std::string const& text) {
    std::string const before = session_.settings.is_known(name) ? session_.settings.raw(name) : "";
    if (before != text) session_.settings.set(name, text, session_settings::scope::transaction);
    settings_before_.emplace(settings_before_.begin(), name, before);
    mark_after_ = session_.settings.mark();
}

void routine_surroundings::restore() noexcept {
    try {
        if (!settings_before_.empty() && session_.settings.mark() == mark_after_) {
            session_.settings.rollback_to(mark_before_);
        } else {  // what else the body has set stays
            for (auto const& [name, text] : settings_before_) {
                if (!session_.settings.was_set_since(mark_after_, name))
                    session_.settings.set(name, text, session_settings::scope::transaction);
            }
        }
    } catch (std::exception const&) {  // then they end with the transaction
    }
    // The statements of the routine have applied its settings, and the caller's statement continues.
    if (!settings_before_.empty()) session_.apply_spill_settings();
    if (role_before_ == 0) return;
    session_.role = role_before_;
    session_.facts.user.swap(user_before_);
    session_.authorization.acts_as_definer = was_definer_;
    session_.forget_current_schema();
}

invocation::invocation(session_core& session, std::shared_ptr<program> code)
    : state_(session.routines),
      code_(std::move(code)),
      surroundings_(session, *code_->routine),
      caller_view_(state_.caller_view),
      fixed_view_(state_.fixed_view) {
    if (!session.transaction())
        throw error(errc::feature_not_supported, "a routine cannot run outside of a transaction");
    auto& catalogs = state_.borrowed_catalogs;
    if (catalogs.empty() || catalogs.back() != session.context().catalog) catalogs.push_back(session.context().catalog);
    if (code_->idle_frames.empty()) code_->idle_frames.push_back(std::make_shared<frame>(session, *code_));
    frame_ = std::move(code_->idle_frames.back());
    code_->idle_frames.pop_back();
    frame_->reset();
    frame_->caller = std::exchange(state_.innermost, frame_.get());
    state_.fixed_view = state_.caller_view =
        code_->routine->changes == 'v' && !state_.is_in_index ? nullptr : caller_view_;
}

invocation::~invocation() {
    state_.innermost = frame_->caller;
    state_.caller_view = caller_view_;
    state_.fixed_view = fixed_view_;
    if (code_->idle_frames.size() < code_->idle_frames.capacity()) code_->idle_frames.push_back(std::move(frame_));
}

void invocation::pass(std::span<nullable_datum const> inputs) {
    for (std::size_t i = 0; i < inputs.size(); ++i) {
        std::size_t const number = code_->inputs[i];
        schema::declared_type const& declared = code_->variables[number].declared;
        // The binder has converted each argument to its parameter's domain.
        frame_->assign({number}, {declared.value_type(), inputs[i], declared.domain});
    }
}

std::shared_ptr<program> cached_program(session_context& session, std::string_view key,
                                        function_ref<std::shared_ptr<program>()> make) {
    constexpr std::size_t idle_frames_max = 32;
    session_state& state = session.routines;
    if (std::exchange(state.programs_version, session.catalog().version()) != session.catalog().version())
        state.programs.clear();
    auto& programs = state.programs[session.role];
    if (auto const known = programs.find(key); known != programs.end()) return known->second;
    auto code = make();
    code->idle_frames.reserve(idle_frames_max);
    return programs.emplace(key, std::move(code)).first->second;
}

std::shared_ptr<schema::routine_descriptor const> routine_with_id(session_context& session, schema::object_id id) {
    if (auto entry = session.catalog().get<schema::routine_descriptor>(id)) return entry;
    throw error(errc::undefined_function, "function with OID " + std::to_string(id) + " does not exist");
}

namespace {

/// The right to call is asked for here, once for a role and a version of the catalog.
std::shared_ptr<program> program_of_call(session_core& session, nullable_datum const& site_text) {
    auto const compile_call = [&] {
        call_site const site = call_site::read(site_text.value.t);
        auto const entry = routine_with_id(session, site.routine);
        if (rights_on(session.catalog(), session.role, guarded_object_of(session.catalog(), *entry)) == 0)
            refuse_access(entry->word(), entry->name);
        routine_surroundings const inside(session, *entry);
        return compile_routine(session, entry, site, 0);
    };
    auto code = cached_program(session, site_text.value.t, compile_call);
    if (!code->is_sql || code->routine->body.find('\\') == std::string::npos) return code;
    // PostgreSQL parses a body in SQL for each statement, so its backslashes follow the setting. PL/pgSQL is parsed once.
    char const* const strings = session.settings.active().standard_strings ? " standard" : " escaped";
    return cached_program(session, std::string(site_text.value.t).append(strings), compile_call);
}

bool is_spared_by_null(program const& code, std::span<nullable_datum const> arguments) {
    return code.routine->strict && std::ranges::any_of(arguments, &nullable_datum::null);
}

nullable_datum call_model_routine(session_context& session, schema::routine_descriptor const& routine,
                                  std::span<nullable_datum const> arguments, arena& memory) {
    std::vector<exec::kernel_input> types(1);
    for (auto const& parameter : routine.parameters) types.push_back({.type = parameter.declared.type});
    return exec::call_for_one_row(
        {arguments.data(), types.data(), arguments.size()}, routine.result.type,
        [&](exec::kernel_arguments const& work) { call_model(session, &routine, memory, work); });
}

/// Whether a CALL or DO that begins now may end the transaction.
bool may_end_transaction(session_context const& session) {
    if (session.routines.innermost) return session.routines.innermost->may_commit;
    return session.current.block == block_state::implicit && !session.running.in_script && !session.is_attached();
}

std::shared_ptr<prepared_statement const> query_of_arguments(prepared_statement const& call) {
    return call.inner ? call.inner : inner_statement(call, call.node());
}

}  // namespace

nullable_datum call_function(session_core& session, std::span<nullable_datum const> arguments, arena& memory) {
    auto code = program_of_call(session, arguments[0]);
    if (is_spared_by_null(*code, arguments)) return {};
    if (code->is_model) return call_model_routine(session, *code->routine, arguments, memory);
    invocation call(session, std::move(code));
    call.pass(arguments.subspan(1));
    call->run();
    nullable_datum result = call->returned_value();
    if (!result.null) result.value = kept_in(memory, call->scalar(program::result).type().id, result.value);
    return result;
}

std::string run_do(session_core& session, ast node) {
    auto entry = std::make_shared<schema::routine_descriptor>();
    entry->name = "inline_code_block";
    entry->language = "plpgsql";
    entry->result = {{type_id::void_}};
    for (ast option : node.list("args"))
        (option.text("defname") == "as" ? entry->body : entry->language) = option["arg"].text("sval");
    if (entry->language == "sql")
        throw error(errc::feature_not_supported, "language \"sql\" does not support inline code execution");
    if (entry->language != "plpgsql")
        throw error(errc::undefined_object, "language \"" + entry->language + "\" does not exist");
    bool const may_commit = may_end_transaction(session);
    session.current.statement_ran = true;
    invocation call(session, compile_routine(session, entry, {}, 0));
    call->may_commit = may_commit;
    call->run();
    return "DO";
}

std::optional<std::vector<result_column>> call_columns(session_core& session, prepared_statement const& prepared) {
    auto columns = compile(session, *query_of_arguments(prepared))->bound.calls.back().columns;
    return columns.empty() ? std::nullopt : std::optional(std::move(columns));
}

std::string run_call(session_core& session, prepared_statement const& prepared,
                     std::span<nullable_datum const> parameters, result_sink& sink) {
    auto const source = query_of_arguments(prepared);
    auto const query = compile(session, *source);
    if (parameters.size() < query->bound.parameters.size())
        throw error(errc::protocol_violation, "too few parameters for the CALL");
    session.current.statement_ran = true;
    std::vector<value> values;
    session.query(*source, parameters, [&](std::span<nullable_datum const> row) {
        for (std::size_t i = 0; i < row.size(); ++i)
            values.push_back(row[i].null ? value() : value(query->bound.columns[i].type, row[i].value));
    });
    std::vector<nullable_datum> arguments;
    for (value const& held : values) arguments.push_back(held.get());
    auto const code = program_of_call(session, arguments[0]);
    record_variable outputs;
    {
        bool const may_commit = may_end_transaction(session) && !code->is_sql && !code->routine->security_definer &&
                                code->routine->settings.empty();
        invocation call(session, code);
        call->may_commit = may_commit;
        call.pass(std::span(arguments).subspan(1));
        call->run();
        outputs = call->returned_record();
    }
    if (!outputs.shape) return "CALL";
    std::vector<datum> cells;
    std::vector<std::uint8_t> nulls;
    for (value const& field : outputs.fields) cells.push_back(field.get().value), nulls.push_back(field.is_null());
    row_block row;
    row.rows = 1;
    for (std::size_t c = 0; c < cells.size(); ++c) row.columns.push_back(&cells[c]), row.nulls.push_back(&nulls[c]);
    sink.begin_rows(*outputs.shape);
    sink.rows(row);
    return "CALL";
}

}  // namespace phantomdb::sql::pl

namespace phantomdb::sql {

bool session_core::run_model(function_id which, exec::call_context& call, exec::kernel_arguments const& work) {
    auto const code = calls_routine(which) ? pl::program_of_call(*this, work.inputs[0].values[0]) : nullptr;
    if (code && !code->is_model) return false;
    call_model(*this, code ? code->routine.get() : nullptr, call.memory, work);
    return true;
}

/// Rows are emitted outside of the routine: the operators above must not run with the routine's role and settings.
void session_core::routine_rows(std::span<nullable_datum const> arguments,
                                std::function<bool(std::span<nullable_datum const>)> const& on_row) {
    auto const code = pl::program_of_call(*this, arguments[0]);
    if (code->is_model) {
        arena memory;
        nullable_datum const only = pl::call_model_routine(*this, *code->routine, arguments, memory);
        on_row({&only, 1});
        return;
    }
    pl::variable const& result = code->variables[pl::program::result];
    bool const has_fields = result.shape && !arguments[0].value.t.ends_with('*');
    std::vector<sql_type> types;
    if (!has_fields) types.push_back(result.declared.value_type());
    else
        for (result_column const& column : *result.shape) types.push_back(column.type);
    if (result.declared.row_type() != 0 && has_fields && types != pl::call_site::read(arguments[0].value.t).columns)
        throw error(errc::datatype_mismatch, "function return row and query-specified return row do not match");
    exec::tuple_store rows(types);
    bool const is_row_by_row = arguments[0].value.t.find(pl::call_site::row_by_row_mark) != std::string_view::npos;
    std::optional<pl::query_result> opened;
    auto const compute_rows = [&] {
        pl::invocation invoked(*this, code);
        invoked->on_row = [&] {
            rows.push_cells([&](std::size_t c) {
                return has_fields ? invoked->returned_record().fields[c].get() : invoked->returned_value();
            });
        };
        if (!opened && !pl::is_spared_by_null(*code, arguments)) {
            invoked.pass(arguments.subspan(1));
            if (is_row_by_row) opened = invoked->open_result();
            else invoked->run();
        }
        if (!code->routine->returns_set) invoked->on_row();
        return opened && invoked->return_next_rows(*opened);
    };
    std::vector<nullable_datum> cells(types.size());
    for (bool has_more = true; has_more; rows.clear()) {
        has_more = compute_rows();
        for (std::size_t r = 0; r < rows.size(); ++r) {
            for (std::size_t c = 0; c < cells.size(); ++c) cells[c] = rows.at(r, c);
            if (!on_row(cells)) return;
        }
        if (has_more && !on_row({})) return;  // No cells: the rows so far are passed on now.
    }
}

}  // namespace phantomdb::sql
