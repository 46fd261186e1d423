/// @file Defines what database/sagas/untyped_saga.hpp declares.
#pragma once

#include <phantomdb/database/sagas/control.hpp>
#include <phantomdb/database/sagas/untyped_saga.hpp>
#include <phantomdb/database/sagas/worker_pool.hpp>
#include <phantomdb/database/untyped_work.ipp>
#include <phantomdb/value/document.hpp>

#include <algorithm>
#include <atomic>
#include <utility>

namespace phantomdb {

struct untyped_saga::engine {
    class host;

    engine(std::function<untyped_work()> begin_work, saga_shape const& type, saga_options const& options)
        : begin(std::move(begin_work)), shape(type) {
        untyped_work const work = begin();
        directory = work.directory();
        auto const catalog = parts().catalog->current();
        database_name = work.place().database;
        wanted.database = catalog->find_database(database_name)->id;
        wanted.name = shape.name;
        wanted.is_typed = true;
        for (saga_step_shape const& step : shape.steps)
            wanted.steps.push_back({std::string(step.name), {}, {}, step.undo != nullptr, step.is_outside});
        wanted.policy.first_pause = microseconds_of(options.first_pause);
        wanted.policy.longest_pause = microseconds_of(options.longest_pause);
        wanted.policy.attempts = options.attempts;
        wanted.policy.within = microseconds_of(options.within);
        wanted.policy.keep = microseconds_of(options.keep);
        sagas::require_sound(wanted);
    }

    /// Beyond what is allowed it stays beyond, without an overflow.
    static std::int64_t microseconds_of(time_limit span) {
        return std::clamp<std::int64_t>(span.count, -1, sagas::longest_span) * 1000;
    }
    data_directory::engine& parts() const { return directory->parts(); }

    /// Why this program cannot read a state; empty if it can.
    std::string obstacle_in(std::string_view state) const {
        try {
            shape.read_state(state);
            return {};
        } catch (error const& failure) {
            return "its state does not fit the program: " + failure.message;
        }
    }

    /// `wanted`, with the rights of the stored definition. 42710, 55006.
    sagas::definition checked(exec::sql_view const& view, std::optional<sagas::definition> const& stored) const {
        sagas::definition next = wanted;
        if (!stored) return next;
        if (!stored->is_typed) {
            throw error(errc::duplicate_object, "saga \"" + wanted.name + "\" is defined in SQL")
                .with_hint("Use another name, or remove it with phantom.drop_saga.");
        }
        next.starters = stored->starters;
        sagas::require_continuable(view, next, [&](sagas::record const& one) {
            bool const is_from_client =
                one.starter != 0 && one.path.size() == 1;  // must not keep a program from starting
            return is_from_client ? std::string() : obstacle_in(one.state);
        });
        return next;
    }

    /// Whether `stored` is this program's, and was checked against the sagas that run.
    bool is_in_force(sagas::definition const& stored) const {
        return is_checked && stored.is_typed && stored.steps == wanted.steps && stored.policy == wanted.policy;
    }

    /// Stores the definition, also after it was dropped or another version has stored its own. A node that does not lead only checks
    /// it, and stores it when it first writes.
    /// `patience`: for a caller whose own transaction may hold what a step waits for; the lock table cannot see that circle. 40001 then.
    void define(mvcc::interrupt* cancel = nullptr, time_limit patience = {}) {
        exec::sql_view const view = parts().view();
        auto const stored = sagas::read_definition(view, sagas::definition_key(wanted.database, wanted.name));
        if (stored && is_in_force(*stored)) return;
        if (checked(view, stored) != stored) {
            if (parts().group.refuse_writes) parts().group.refuse_writes();
            exec::sql_transaction transaction = parts().begin({});
            transaction.set_cancel(cancel);
            transaction.set_lock_timeout(patience);
            std::optional<sagas::definition> locked;
            try {
                locked = sagas::lock_definition(transaction, wanted.database, wanted.name);
            } catch (error const& failure) {
                if (failure.code != errc::lock_not_available) throw;
                throw error(errc::serialization_failure,
                            "saga \"" + wanted.name + "\" cannot be defined while its steps run")
                    .with_hint("Run the transaction again.");
            }
            sagas::write_definition(transaction, checked(transaction.latest_view(), locked));
            transaction.commit();
        }
        is_checked = true;
    }

    /// The transaction of `work`, ready for a change of these sagas.
    exec::sql_transaction& enter(untyped_work& work) {
        if (work.directory() != directory || work.place().database != database_name)
            throw error(errc::invalid_parameter_value, "the transaction is of another database than the saga");
        if (parts().group.refuse_writes) parts().group.refuse_writes();
        exec::sql_transaction& transaction = work.parts().for_sagas();
        // With a share of the lock it would wait for itself.
        if (!transaction.holds(sagas::definition_key(wanted.database, wanted.name), mvcc::lock_mode::key_share))
            define(nullptr, std::chrono::seconds(1));
        return transaction;
    }

    std::function<untyped_work()> const begin;
    saga_shape const shape;
    std::shared_ptr<data_directory> directory;
    std::string database_name;
    sagas::definition wanted;
    std::atomic<bool> is_checked{false};
    std::optional<sagas::worker_pool> workers;  // last: they use the rest
};

class untyped_saga::engine::host final : public sagas::step_host {
public:
    explicit host(engine& runner) : runner_(runner) {}

    void prepare(sagas::definition const& saga) override {
        try {
            if (!runner_.is_in_force(saga)) runner_.define(stopper_.flag());
        } catch (error const& failure) {
            throw sagas::unfit_host(failure.code, failure.message);
        }
    }

    exec::sql_transaction& begin(sagas::definition const&) override {
        untyped_work::engine& work = work_.emplace(runner_.begin()).parts();
        work.is_step = true;
        work.stopper = &stopper_;
        work.transaction.set_cancel(stopper_.flag());
        return work.transaction;
    }

    std::string run(sagas::step_definition const& step, sagas::record const& one) override {
        // By name: another version of the program may have stored its definition since.
        auto const& steps = runner_.shape.steps;
        auto const own = std::find_if(steps.begin(), steps.end(), [&](auto const& it) { return it.name == step.name; });
        auto const function = own == steps.end()                    ? nullptr
                              : one.status == sagas::phase::undoing ? own->undo
                                                                    : own->work;
        if (function == nullptr)
            throw error(errc::object_not_in_prerequisite_state, "this program lacks step \"" + step.name + "\"");
        if (std::string obstacle = runner_.obstacle_in(one.state); !obstacle.empty())
            throw sagas::unreadable_state(errc::datatype_mismatch, std::move(obstacle));
        std::string const token = sagas::token_of(one);
        std::string state = function(*work_, one.state, {one.key, token, one.attempts + 1, one.is_in_doubt});
        if (!is_valid_document(state))
            throw error(errc::character_not_in_repertoire, "the step left text in the state that is not UTF-8");
        return state;
    }

    void commit() override {
        work_->parts().is_step = false;
        work_->commit();
        work_.reset();
    }
    void rollback() noexcept override { work_.reset(); }
    void interrupt() noexcept override { stopper_.stop(); }

private:
    engine& runner_;
    work_stopper stopper_;
    std::optional<untyped_work> work_;
};

untyped_saga::untyped_saga(std::function<untyped_work()> begin, saga_shape shape, saga_options const& options)
    : engine_(std::make_unique<engine>(std::move(begin), shape, options)) {
    if (engine_->parts().simulation) throw error(errc::feature_not_supported, "simulated nodes run no sagas");
    try {
        engine_->define();
    } catch (error const& failure) {
        if (failure.code != errc::read_only_sql_transaction) throw;
    }
    engine_->workers.emplace(engine_->parts(), sagas::queue_of(engine_->wanted), options.workers,
                             [runner = engine_.get()] { return std::make_unique<engine::host>(*runner); });
}
untyped_saga::untyped_saga(untyped_saga&&) noexcept = default;
untyped_saga& untyped_saga::operator=(untyped_saga&&) noexcept = default;
untyped_saga::~untyped_saga() = default;

std::string untyped_saga::start(untyped_work& work, std::string state, saga_start const& how) const {
    sagas::start_request request{how.key, std::move(state), {}, 0};
    if (how.within.count != 0) request.within = engine::microseconds_of(how.within);
    exec::sql_transaction& transaction = engine_->enter(work);
    auto const saga = sagas::find_definition(transaction.latest_view(), engine_->wanted.database, engine_->wanted.name);
    return sagas::start(transaction, saga, std::move(request), engine_->parts().clock()).key;
}

bool untyped_saga::steer(untyped_work& work, std::string_view key, order what) const {
    static_assert(static_cast<int>(order::forget_by_force) == static_cast<int>(sagas::order::forget_by_force));
    exec::sql_transaction& transaction = engine_->enter(work);
    auto const saga = sagas::find_definition(transaction.latest_view(), engine_->wanted.database, engine_->wanted.name);
    return sagas::steer(
        transaction, saga, key, static_cast<sagas::order>(what), [](sagas::record const&) { return true; },
        engine_->parts().clock());
}

std::optional<untyped_saga::report> untyped_saga::wait(std::string_view key, std::optional<time_limit> timeout) const {
    auto& parts = engine_->parts();
    if (parts.group.await_reads) parts.group.await_reads();
    auto const one = sagas::await_end(parts, sagas::record_key(engine_->wanted, key),
                                      timeout ? std::optional(engine::microseconds_of(*timeout)) : std::nullopt, [] {});
    if (!one) return std::nullopt;
    static_assert(static_cast<int>(saga_status::undone) == static_cast<int>(sagas::phase::undone));
    return report{{static_cast<saga_status>(one->status), one->is_over() ? std::string() : one->path.back(),
                   one->attempts, one->error, one->reason},
                  one->state};
}

}  // namespace phantomdb
