/// @file Implements the typed API's database and transaction (database/remote.hpp) over a pool of connections.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/client/feed_cursor.hpp>
#include <phantomdb/client/object_batch.hpp>
#include <phantomdb/client/remote_migration.hpp>
#include <phantomdb/client/remote_schema.hpp>
#include <phantomdb/client/row_batches.hpp>
#include <phantomdb/client/sessions.hpp>

namespace phantomdb::client {

namespace {

void find_object(round_trip_runner run, remote_table const& table, array_view<nullable_datum> key,
                 stored_row_sink use) {
    bound_values values;
    if (!table.bind_key(key, values)) return;
    std::string row;
    run([&](server_connection& connection) {
        row.clear();
        connection.queue(table.find, values);
        connection.sync([&](description const& described, std::string_view fields) {
            message_reader in(fields);
            row = table.take_row(described.columns, in);
        });
    });
    if (!row.empty()) use(table.layout, row);
}

/// A constant query computes in UTC and with ISO dates, even if SQL text in its transaction has chosen other settings.
void in_default_formats(server_connection& connection, round_trip step) {
    std::string before, after;
    for (auto const& [name, value] : default_formats) {
        if (connection.setting(name) == value) continue;
        before += "set local " + std::string(name) + " to default;";
        after += "set local " + std::string(name) + " to " + sql::quote_text(connection.setting(name)) + ";";
    }
    if (!before.empty()) connection.run_script(before);
    step(connection);
    if (!after.empty()) connection.run_script(after);
}

struct counted_scope {
    int& count;
    ~counted_scope() { --count; }
};

class typed_transaction final : public remote_work {
public:
    typed_transaction(std::shared_ptr<remote_schema const> schema, std::shared_ptr<server_transaction> transaction)
        : schema_(std::move(schema)), transaction_(std::move(transaction)) {}
    ~typed_transaction() override { transaction_->rollback(); }

    void find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use) override {
        find_object([&](round_trip step) { run_statement(step); }, schema_->of(table), key, use);
    }
    void run(remote_query const& query) override {
        query_call call(*schema_, query);
        if (query.is_collected) {
            return run_statement([&](server_connection& connection) {
                in_default_formats(connection, [&](server_connection&) { call.collect(connection); });
            });
        }
        counted_scope const running{++running_reads_};
        auto const guarded = [&](round_trip step) {
            transaction_->run_guarded([&](server_connection& connection) { in_default_formats(connection, step); });
        };
        read_in_batches(guarded, call.sql(), call.values(), [&](description const& described, std::string_view fields) {
            return call.deliver(described, fields);
        });
    }
    void change_objects(table_shape const& table, function_ref<void(object_changes&)> make) override {
        object_batch batch(schema_->of(table));
        pass_objects(make, batch);
        bool has_results = false;
        transaction_->run_guarded([&](server_connection& connection) { has_results = batch.write(connection); });
        if (has_results) pass_objects(make, batch);
    }
    std::unique_ptr<remote_session> open_session() override { return session_within(transaction_); }

    void commit() override { refuse_running_write(), transaction_->commit(); }
    void rollback() override { refuse_running_write(), transaction_->rollback(); }
    bool is_active() const override { return transaction_->is_active(); }

    std::uint64_t savepoint() override {
        static constinit std::atomic<std::uint64_t> next_number{std::uint64_t{1} << 63};  // Embedded ones count from 1.
        run_command("savepoint", savepoints_.size());
        return savepoints_.emplace_back(next_number++);
    }
    void rollback_to(std::uint64_t savepoint) override {
        savepoints_.resize(run_command("rollback to", depth_of(savepoint)) + 1);
    }
    void release(std::uint64_t savepoint) override { savepoints_.resize(run_command("release", depth_of(savepoint))); }

private:
    /// The program's range may call back into the transaction.
    void pass_objects(function_ref<void(object_changes&)> make, object_batch& batch) {
        counted_scope const running{++running_writes_};
        make(batch);
    }
    void refuse_running_write() const {
        if (running_writes_ > 0)
            throw error(errc::object_not_in_prerequisite_state, "the transaction cannot end while it runs a statement");
    }

    void run_statement(round_trip step) {
        try {
            transaction_->run_guarded(step);
        } catch (error const& failure) {
            if (!is_stale_statement(failure)) throw;
            transaction_->run_guarded(step);
        }
    }

    std::size_t depth_of(std::uint64_t savepoint) const {
        auto const known = std::ranges::find(savepoints_, savepoint);
        if (known == savepoints_.end())
            throw error(errc::invalid_savepoint, "the savepoint does not exist in this transaction");
        return static_cast<std::size_t>(known - savepoints_.begin());
    }
    std::size_t run_command(std::string const& command, std::size_t depth) {
        if (running_writes_ + running_reads_ > 0)
            throw error(errc::object_not_in_prerequisite_state,
                        "savepoints cannot be used while the transaction runs a statement");
        transaction_->run([&](server_connection& connection) {
            connection.queue(statement(command + " phantomdb_" + std::to_string(depth)));
            connection.sync();
        });
        return depth;
    }

    std::shared_ptr<remote_schema const> schema_;
    std::shared_ptr<server_transaction> transaction_;
    std::vector<std::uint64_t> savepoints_;
    int running_writes_ = 0, running_reads_ = 0;
};

class typed_database final : public remote_database {
public:
    typed_database(address settings, open_options const& options, array_view<table_shape const*> shapes)
        : pool_(std::make_shared<connection_pool>(std::move(settings), options.client)),
          schema_(std::make_shared<remote_schema>(open_schema(pool_, options, shapes), shapes)) {}

    void find(table_shape const& table, array_view<nullable_datum> key, stored_row_sink use) override {
        find_object([&](round_trip step) { pool_->run(step); }, schema_->of(table), key, use);
    }
    void run(remote_query const& query) override {
        query_call call(*schema_, query);
        bool is_untouched = true;  // The program has seen no row, so the query can start again.
        auto const deliver = [&](description const& described, std::string_view fields) {
            is_untouched = false;
            return call.deliver(described, fields);
        };
        auto const read = [&](server_connection& connection) {
            if (query.is_collected) call.collect(connection);
            else read_in_batches([&](round_trip step) { step(connection); }, call.sql(), call.values(), deliver);
        };
        pool_->run(read, &is_untouched);
    }
    std::unique_ptr<remote_session> open_session() override { return session_beside(*pool_); }

    untyped_work begin(mvcc::isolation level) override {
        retry_timer timer(pool_->options());
        return work_over(std::make_shared<server_transaction>(pool_, transaction_options{level}, timer));
    }
    void transact(mvcc::isolation level, function_ref<void(untyped_work&&)> attempt) override {
        apply_once(pool_, {level},
                   [&](std::shared_ptr<server_transaction> const& transaction) { attempt(work_over(transaction)); });
    }

    std::unique_ptr<feed_source> open_feed(array_view<table_shape const*> tables, std::string_view since) override {
        return std::make_unique<typed_feed>(pool_, schema_, tables, since);
    }
    void keep_changes(table_shape const& table, std::int64_t seconds) override {
        require_feeds(*pool_);
        run_idempotent("alter table " + identifier(table.name) +
                       (seconds == 0 ? " reset (keep_changes)"
                                     : " set (keep_changes = '" + std::to_string(seconds) + " seconds')"));
    }
    void checkpoint() override { run_idempotent("checkpoint"); }

    std::shared_ptr<connection_pool> const& connections() const { return pool_; }

private:
    untyped_work work_over(std::shared_ptr<server_transaction> transaction) const {
        return untyped_work(new typed_transaction(schema_, std::move(transaction)));
    }
    void run_idempotent(std::string const& text) {
        pool_->run([&](server_connection& connection) { connection.run_script(text); });
    }

    std::shared_ptr<connection_pool> pool_;
    std::shared_ptr<remote_schema const> schema_;
};

std::shared_ptr<remote_database> connect_database(std::string const& url, open_options& options,
                                                  array_view<table_shape const*> shapes) {
    address settings = parse_address(url);
    std::string& database = settings.startup["database"];
    if (database.empty()) database = options.database;
    if (options.database != database && options.database != open_options().database)
        throw error(errc::invalid_parameter_value, "the URL and the option `database` name different databases");
    options.database = database;
    check_utf8(options.database + options.schema);
    settings.startup["search_path"] = identifier(options.schema) + ", public";
    if (!options.synchronous_commit) settings.startup["synchronous_commit"] = "off";
    if (options.lock_timeout.count != 0)
        settings.startup["lock_timeout"] = std::to_string(clamped_ms(options.lock_timeout));
    return std::make_shared<typed_database>(std::move(settings), options, shapes);
}

}  // namespace

pool::pool(untyped_database const& db) : resets_sessions_(true) {
    if (db.remote() == nullptr)
        throw error(errc::feature_not_supported, "a database in a directory has no connections");
    connections_ = static_cast<typed_database const*>(db.remote())->connections();
}

}  // namespace phantomdb::client

bool phantomdb::detail::offer_client() {
    remote_database::connect = client::connect_database;
    return true;
}
