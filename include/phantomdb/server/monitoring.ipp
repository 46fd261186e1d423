/// @file Defines the members of `monitoring`.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/server/connection.hpp>
#include <phantomdb/server/monitoring.hpp>
#include <phantomdb/server/span_export.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/index_health.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/replication/slot_limits.hpp>

#include <openssl/ssl.h>

#include <array>
#include <chrono>

namespace phantomdb::server {

namespace {

std::int64_t end_of_certificate(tls_identity const* identity) {
    auto const context = identity ? identity->context() : nullptr;
    X509 const* const certificate = context ? SSL_CTX_get0_certificate(context.get()) : nullptr;
    int days = 0, seconds = 0;
    if (certificate == nullptr || ASN1_TIME_diff(&days, &seconds, nullptr, X509_get0_notAfter(certificate)) != 1)
        return 0;
    return sql::monitor::moment_now() + days * sql::monitor::day_us + seconds * sql::monitor::second_us;
}

void warn_of_unusable_indexes(schema::catalog const& catalog, event_log& log) {
    for (auto const& [id, table] : catalog.tables()) {
        for (schema::index_descriptor const& index : table->indexes) {
            std::string_view const reason = sql::monitor::reindex_reason(index);
            auto const parent = reason.empty() ? nullptr : catalog.schema(table->schema);
            auto const database = parent ? catalog.database(parent->database) : nullptr;
            if (!database) continue;
            std::string const name = sql::quote_name(table->schema_name) + "." + sql::quote_name(index.name);
            log.write(log_level::warning, "index needs REINDEX",
                      {{"database", database->name},
                       {"index", name},
                       {"message", reason},
                       {"next", "REINDEX INDEX " + name}});
        }
    }
}

}  // namespace

class monitoring::state final : sql::monitor::server_facts {
public:
    state(server_context& context, tls_identity const* identity)
        : context_(context),
          records_(*context.store.shared().monitored),
          identity_(identity),
          sampler_(context.store.shared()) {}

    void start() {
        records_.attach(*this);
        repeat(tasks_[0], "sampling failed", [this] { return sampler_.step(); });
        repeat(tasks_[1], "spans dropped", [this] { return export_spans(); });
        repeat(tasks_[2], "slot check failed", [this] { return check_slots(); });
    }

    ~state() {
        for (env::repeating_task& task : tasks_) task.request_stop();
        for (env::repeating_task& task : tasks_) task.stop();
        records_.audit.sync();
        records_.detach(*this);
    }

private:
    static constexpr std::chrono::milliseconds usual_pause{1000};

    /// Calls `step`, which returns the next pause, until the stop and once more then. Logs one failure a minute at most.
    template <class Step>
    void repeat(env::repeating_task& task, std::string_view failure_event, Step step) {
        auto round = [this, failure_event, step, quiet_until = std::chrono::steady_clock::now()](bool) mutable {
            try {
                if (records_.attach(*this)) return step();
            } catch (std::bad_alloc const&) {  // the log would need memory, too
            } catch (std::exception const& failure) {
                if (std::chrono::steady_clock::now() < quiet_until) return usual_pause;
                quiet_until = std::chrono::steady_clock::now() + std::chrono::minutes(1);
                context_.log.write(log_level::warning, failure_event, {{"message", failure.what()}});
            }
            return usual_pause;
        };
        task.start_with_last_round({}, std::move(round));
    }

    std::chrono::milliseconds check_slots() {
        sql::replication::enforce_slot_limits(context_.store.shared());
        return usual_pause;
    }

    std::chrono::milliseconds export_spans() {
        std::deque<sql::monitor::reported_run> runs;
        records_.spans.with_items([&](auto& waiting) { runs.swap(waiting); });
        std::string const endpoint = context_.store.setting("phantomdb.otlp_endpoint");
        if (!runs.empty() && !endpoint.empty()) send_spans(endpoint, runs);
        return usual_pause;
    }

    std::deque<sql::monitor::log_event> log_events() const override { return context_.log.last_events(); }
    std::uint64_t refused_connections() const override { return context_.counters.refused; }
    std::size_t connections_max() const override { return context_.sessions.capacity(); }
    std::int64_t certificate_end() const override { return end_of_certificate(identity_); }

    void log_run(std::string_view event, sql::monitor::reported_run const& entry) override {
        auto const& who = entry.who;
        context_.log.write(
            log_level::info, event,
            {who.pid, who.user, who.database, who.application, entry.run.identity->id, entry.trace.trace_id()},
            {{"sqlstate", entry.failure},
             {"microseconds", entry.run.duration_ns / 1000},
             {"rows", entry.run.rows},
             {"statement", entry.text},
             {"plan", entry.plan}});
    }

    void log_alert(sql::monitor::alert const& changed) override {
        if (!changed.holds()) return context_.log.write(log_level::info, "alert resolved", {{"name", changed.name}});
        context_.log.write(log_level::warning, "alert",
                           {{"name", changed.name},
                            {"severity", changed.severity},
                            {"message", changed.summary},
                            {"next", changed.advice}});
    }

    void log_lock_wait(sql::monitor::session_row const& waiter, std::string_view lock, std::string_view blockers,
                       std::int64_t waited_us) override {
        auto const& who = waiter.who;
        context_.log.write(
            log_level::warning, "lock wait", {who.pid, who.user, who.database, who.application, waiter.statement_id},
            {{"lock", lock}, {"blockers", blockers}, {"microseconds", waited_us}, {"statement", waiter.text}});
    }

    server_context& context_;
    sql::monitor::records& records_;
    tls_identity const* const identity_;
    sql::monitor::sampler sampler_;
    std::array<env::repeating_task, 3> tasks_;
};

monitoring::monitoring(server_context& context, tls_identity const* identity)
    : state_(std::make_unique<state>(context, identity)) {
    warn_of_unusable_indexes(*context.store.shared().catalog.current(), context.log);
    state_->start();
}

monitoring::~monitoring() = default;

}  // namespace phantomdb::server
