/// @file Defines `saga_service` and the sessions in which steps run.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/functions/json_build.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/sagas/service.hpp>
#include <phantomdb/sql/session/notifications.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/document_edit.hpp>

#include <map>
#include <memory>
#include <mutex>
#include <utility>

namespace phantomdb::sql {

namespace {

/// Makes a JSON object of the first row that a statement returns.
class saga_row_sink final : public result_sink {
public:
    explicit saga_row_sink(session_core& session) : session_(session) {}

    void begin_rows(std::vector<result_column> const& columns) override { columns_ = &columns; }
    bool rows(row_block const& block) override {
        if (block.rows == 0 || !object_.empty()) return true;  // later rows may have effects
        arena memory;
        exec::call_context context = session_.call(memory);
        document_builder builder;
        builder.begin_object();
        for (std::size_t i = 0; i < columns_->size(); ++i) {
            result_column const& column = (*columns_)[i];
            if (column.type.id == type_id::void_ || column.name == "?column?") continue;
            builder.key(column.name);
            exec::functions::detail::build_json(builder, context, column.type,
                                                block.nulls[i][0] ? nullable_datum() : block.columns[i][0]);
        }
        builder.end_object();
        object_ = builder.take();
        return true;
    }
    /// Empty: there was no row.
    std::string const& object() const { return object_; }

private:
    session_core& session_;
    std::vector<result_column> const* columns_ = nullptr;
    std::string object_;
};

/// Runs steps in a session that is logged in as the saga's owner, so that no SET ROLE leads to more rights than the owner has.
class saga_session_host final : public sagas::step_host {
public:
    explicit saga_session_host(instance::shared_state& shared) : shared_(shared) {}

    exec::sql_transaction& begin(sagas::definition const& saga) override {
        auto const catalog = shared_.catalog.current();
        login wanted{catalog->database(saga.database), catalog->role(saga.owner), saga.search_path};
        if (!wanted.database) throw error(errc::invalid_catalog_name, "the database of the saga does not exist");
        if (!wanted.role) throw error(errc::undefined_object, "the owner of the saga does not exist");
        if (!session_ || session_->is_terminated() || wanted != login_) open(std::move(wanted));
        session_->clear_interrupt();
        session_->begin(block_state::block);
        session_->start_statement(false);
        return *session_->transaction();
    }

    std::string run(sagas::step_definition const& step, sagas::record const& one) override {
        session_core& session = *session_;
        cancellable const here(session.cancel_flag());
        bool const undoes = one.status == sagas::phase::undoing;
        auto const alarm = undoes ? statement_timer::alarm() : alarm_at(one.deadline);
        std::string const token = sagas::token_of(one);
        std::string state = one.state;
        try {
            for (prepared_statement const& statement : prepared(undoes ? step.undo : step.work)) {
                nullable_datum const parameters[] = {datum{std::string_view(state)}, datum{std::string_view(token)},
                                                     datum{std::string_view(one.key)}};
                saga_row_sink sink(session);
                session.watch.begin_message(statement.text());
                session.watch.statement(statement, false, [&] {
                    return monitor::rows_in_tag(run_statement(session, statement, parameters, sink));
                });
                if (!sink.object().empty()) state = concatenate(document_view(state), document_view(sink.object()));
            }
        } catch (error const& failure) {
            session.watch.count_error(failure.code);
            // What was interrupted only knows that it is to stop; the session knows why.
            if (failure.code == errc::query_canceled && session.cancel.is_raised()) session.cancel.stop();
            throw;
        }
        if (!is_valid_document(state)) throw error(errc::data_exception, "the state is nested too deeply");
        return state;
    }

    void commit() override {
        bool has_set = false;
        {
            cancellable const here(session_->cancel_flag());  // for deferred triggers
            // Ahead of the commit, which forgets that they have changed settings.
            if (!session_->routines.deferred.empty()) pl::fire_deferred(*session_, true);
            has_set = session_->settings.mark() != 0;
            session_->commit();
        }
        end_step(has_set);
    }
    void rollback() noexcept override {
        if (!session_) return;
        session_->rollback();
        end_step(false);
    }
    void rest() noexcept override { replace_session(nullptr); }

    void interrupt() noexcept override {
        std::lock_guard const hold(mutex_);
        is_interrupted_ = true;
        if (session_) session_->interrupt(mvcc::interrupt_reason::shutdown);
    }
    std::int32_t session_number() const override {
        std::lock_guard const hold(mutex_);
        return session_ ? session_->number() : 0;
    }

private:
    /// A session serves while the descriptors are the same objects: rights and stored settings are as at its start.
    struct login {
        std::shared_ptr<schema::database_descriptor const> database;
        std::shared_ptr<schema::role_descriptor const> role;
        std::string search_path;
        friend bool operator==(login const&, login const&) = default;
    };

    void open(login wanted) {
        replace_session(nullptr);
        session_options options;
        options.database = wanted.database->name;
        options.user = wanted.role->name;
        options.application_name = "saga worker";
        options.settings = {{"search_path", wanted.search_path}};
        options.is_worker = true;
        replace_session(std::make_unique<session_core>(shared_, std::move(options)));
        login_ = std::move(wanted);
    }
    void replace_session(std::unique_ptr<session_core> next) noexcept {
        statements_.clear();
        std::lock_guard const hold(mutex_);
        if (next && is_interrupted_) next->interrupt(mvcc::interrupt_reason::shutdown);
        session_.swap(next);
    }

    /// The next step may be of another saga, and must find nothing of this one in the session.
    void end_step(bool has_set) noexcept {
        session_core& session = *session_;
        session.watch.become_idle();
        session.numbers_taken = {};
        if (has_set || session.holds_advisory_locks() || session.temporary.schema_id() != 0 ||
            !session.client.portals.empty() || !session.client.prepared.empty() ||
            !session.notifications->channels().empty())
            replace_session(nullptr);
    }

    statement_timer::alarm alarm_at(std::int64_t deadline) {
        if (deadline == 0) return {};
        return shared_.timer->set(
            std::chrono::milliseconds((deadline - session_->clock()) / 1000 + 1),
            [&session = *session_] { session.interrupt(mvcc::interrupt_reason::statement_timeout); });
    }

    std::vector<prepared_statement> const& prepared(std::string const& text) {
        constexpr std::size_t most_texts = 256;
        if (auto const known = statements_.find(text); known != statements_.end()) return known->second;
        if (statements_.size() >= most_texts) statements_.clear();
        return statements_.emplace(text, statements_of_step(text)).first->second;
    }

    instance::shared_state& shared_;
    mutable std::mutex mutex_;  // for other threads: guards which session there is
    bool is_interrupted_ = false;
    std::unique_ptr<session_core> session_;
    login login_;
    std::map<std::string, std::vector<prepared_statement>> statements_;  // compiled for that session
};

std::size_t configured_saga_workers(instance::shared_state const& shared) {
    return static_cast<std::size_t>(shared.configuration.number("phantomdb.saga_workers"));
}

}  // namespace

saga_service::saga_service(instance::shared_state& shared)
    : shared_(shared), workers_(shared.engine, sagas::sql_queue(), 0, [&shared] {
          return std::make_unique<saga_session_host>(shared);
      }) {}

void saga_service::configure() { workers_.set_limit(configured_saga_workers(shared_)); }

std::vector<prepared_statement> statements_of_step(std::string const& text) {
    parsed_script const script = parse(text);
    std::vector<prepared_statement> statements;
    for (statement const& one : script.statements()) {
        if (!is_query(one.node)) {
            throw error(errc::feature_not_supported, "a step has SELECT, INSERT, UPDATE, DELETE and MERGE only")
                .with_hint("Put other statements into a function, and select that.");
        }
        prepared_statement& next = statements.emplace_back();
        next.script = script;
        next.parsed = one;
        next.given_types = {{type_id::jsonb}, {type_id::text}, {type_id::text}};
    }
    return statements;
}

}  // namespace phantomdb::sql
