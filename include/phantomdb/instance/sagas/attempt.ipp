/// @file Defines what instance/sagas/attempt.hpp declares.
#pragma once

#include <phantomdb/codec/archive.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/sagas/attempt.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/sagas/progress.hpp>
#include <phantomdb/instance/sagas/threads.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <new>
#include <optional>
#include <utility>

namespace phantomdb::sagas {

error current_failure() {
    constexpr sqlstate external_routine_exception{"38000"};
    try {
        throw;
    } catch (error const& failure) {
        return failure;
    } catch (mvcc::statement_restart const&) {
        return error(errc::serialization_failure, "could not serialize access due to concurrent update");
    } catch (std::bad_alloc const&) {
        return error(errc::out_of_memory, "out of memory");
    } catch (std::exception const& failure) {
        return error(external_routine_exception, failure.what());
    } catch (...) {
        return error(external_routine_exception, "the step threw something that is not a std::exception");
    }
}

namespace {

class step_attempt {
public:
    step_attempt(data_directory::engine& parts, std::string const& record_key)
        : parts_(parts), record_key_(record_key), definition_key_(definition_key_of(record_key)) {
        exec::sql_view const view = for_single_records(parts.view());
        auto const one = view.get(record_key_);
        if (!one) return;
        auto const saga = view.get(definition_key_);
        if (!saga) throw error(errc::data_corrupted, "a saga has no definition");
        record_bytes_ = *one;
        definition_bytes_ = *saga;
        record_ = codec::unpack<record>(record_bytes_);
        saga_ = codec::unpack<definition>(definition_bytes_);
        read_at_ = view.base().lsn();
    }

    attempt_outcome make(step_host& host, bool forgives_conflict, std::atomic<bool> const& is_stopping) {
        if (record_bytes_.empty() || !record_.is_due(now())) return attempt_outcome::rests;
        if (record_.is_over()) return note(nullptr);
        if (!can_continue(saga_, record_)) throw error(errc::data_corrupted, "a saga does not fit its definition");
        host.prepare(saga_);
        if (is_overdue(saga_, record_, now())) return note(after_deadline(saga_, record_, now()));
        try {
            return run_step(host);
        } catch (unreadable_state const& failure) {
            host.rollback();
            // A client's mistake is refused. Anything else waits for a program that can read it: so does an outside step, which
            // an earlier version may have called just before it was killed.
            if (record_.starter != 0 && record_.status == phase::running && record_.path.size() == 1 &&
                record_.attempts == 0 && !current_step(saga_, record_).is_outside)
                return note(turned_back(saga_, record_, failure.message, now(), false));
            return note(after_failure(saga_, record_, failure, now()));
        } catch (...) {
            error const failure = current_failure();
            host.rollback();
            if (is_stopping) return attempt_outcome::rests;
            if (is_conflict(failure) && forgives_conflict) return attempt_outcome::conflict;
            return note(after_failure(saga_, record_, failure, now()));
        }
    }

private:
    std::int64_t now() const { return parts_.clock(); }

    bool is_conflict(error const& failure) const {
        constexpr sqlstate unknown_outcome{"08007"}, no_leader{"57P03"};
        if (failure.code == errc::serialization_failure || failure.code == errc::deadlock_detected) return true;
        if (parts_.host->epoch() != epoch_) return true;
        // Within the step, these may be the answers of some other database.
        return !is_in_step_ && (failure.code == unknown_outcome || failure.code == no_leader);
    }

    /// Nothing if the locks are held and all is as it was read.
    std::optional<attempt_outcome> obstacle(exec::sql_transaction& transaction) const {
        if (!share_definition_of(transaction, record_key_, mvcc::lock_wait::skip))
            return attempt_outcome::definition_locked;
        if (!transaction.lock(record_key_, mvcc::lock_mode::update, mvcc::lock_wait::skip))
            return attempt_outcome::record_locked;
        return is_unchanged(transaction) ? std::nullopt : std::optional(attempt_outcome::goes_on);
    }
    bool is_unchanged(exec::sql_transaction const& transaction) const {
        return transaction.latest(record_key_) == record_bytes_ &&
               transaction.latest(definition_key_) == definition_bytes_;
    }

    attempt_outcome run_step(step_host& host) {
        step_definition const& step = current_step(saga_, record_);
        // A crash must not take back the record while the outside keeps the effect.
        if (step.is_outside && parts_.shard) parts_.shard->sync(read_at_);
        exec::sql_transaction& transaction = host.begin(saga_);
        if (auto const outcome = obstacle(transaction)) return host.rollback(), *outcome;
        is_in_step_ = true;
        std::string state = host.run(step, record_);
        is_in_step_ = false;
        if (!is_unchanged(transaction))
            throw error(errc::object_in_use, "a step cannot steer or define the saga that it belongs to");
        record next = after_success(saga_, record_, now());
        next.state = std::move(state);
        write_record(transaction, saga_, &record_, &next);
        host.commit();
        return committed(&next);
    }

    /// Changes the record alone; null erases it.
    attempt_outcome note(record const* next) {
        exec::sql_transaction transaction = parts_.begin({});
        if (auto const outcome = obstacle(transaction)) return *outcome;
        transaction.set_synchronous(next != nullptr);  // an erasure that is lost is made again
        write_record(transaction, saga_, &record_, next);
        commit(parts_, transaction);
        return committed(next);
    }
    attempt_outcome note(record const& next) { return note(&next); }

    attempt_outcome committed(record const* next) const {
        if (next && !next->is_over()) return attempt_outcome::goes_on;
        parts_.saga_board->announce_end(record_key_);
        return attempt_outcome::rests;
    }

    data_directory::engine& parts_;
    std::string const& record_key_;
    std::string const definition_key_;
    std::string record_bytes_, definition_bytes_;  // empty: there is no record
    record record_;
    definition saga_;
    storage::lsn_type read_at_ = 0;
    std::uint64_t const epoch_ = parts_.host->epoch();
    bool is_in_step_ = false;
};

}  // namespace

attempt_outcome advance(data_directory::engine& parts, step_host& host, std::string const& record_key,
                        bool forgives_conflict, std::atomic<bool> const& is_stopping) {
    return step_attempt(parts, record_key).make(host, forgives_conflict, is_stopping);
}

}  // namespace phantomdb::sagas
