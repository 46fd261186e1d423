/// @file Defines what database/untyped_saga.hpp declares.
///
/// In a simulation one runner stands for a program on every node. Its own engine only starts and steers, on whichever node the caller's
/// transaction is; each node has another engine, with the workers.
#pragma once

#include <phantomdb/database/node_transactions.hpp>
#include <phantomdb/database/untyped_saga.hpp>
#include <phantomdb/database/work_engine.hpp>
#include <phantomdb/instance/sagas/control.hpp>
#include <phantomdb/instance/sagas/worker_pool.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/uuid.hpp>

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

    /// Stores the definition if this node takes writes.
    void introduce() {
        try {
            define(parts());
        } catch (error const& failure) {
            if (typed_writes_anywhere(parts()) && detail::is_transient(failure)) return;  // The first write stores it.
            if (failure.code != errc::read_only_sql_transaction) throw;
        }
    }
    void start_workers(std::size_t limit);
    node_program program_of_nodes(saga_options const& options) const;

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

    /// Stores the definition, also after it was dropped or another version has stored its own. A follower that cannot
    /// write only checks it.
    /// `patience`: for a caller whose own transaction may hold what a step waits for; the lock table cannot see that circle. 40001 then.
    void define(data_directory::engine& node, mvcc::interrupt* cancel = nullptr, time_limit patience = {}) {
        exec::sql_view const view = node.view();
        auto const stored = sagas::read_definition(view, sagas::definition_key(wanted.database, wanted.name));
        if (stored && is_in_force(*stored)) return;
        if (checked(view, stored) != stored) {
            exec::sql_transaction transaction = detail::begin_routed(node);
            detail::require_writable(node, transaction);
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
            sagas::commit(node, transaction);
        }
        is_checked = true;
    }

    /// The transaction of `work`, ready for a change of these sagas.
    exec::sql_transaction& enter(untyped_work& work) {
        data_directory::engine& node = work.directory()->parts();
        bool const is_own = node.simulation ? node.simulation == parts().simulation : work.directory() == directory;
        if (!is_own || work.place().database != database_name)
            throw error(errc::invalid_parameter_value, "the transaction is of another database than the saga");
        work.parts().require_open();
        detail::catch_up_with_leader(node);  // Records are read before they are locked.
        detail::require_writable(node, work.parts().transaction);
        exec::sql_transaction& transaction = work.parts().for_sagas();
        // With a share of the lock it would wait for itself.
        if (!transaction.holds(sagas::definition_key(wanted.database, wanted.name), mvcc::lock_mode::key_share))
            define(node, nullptr, std::chrono::seconds(1));
        return transaction;
    }

    std::optional<sagas::record> await_end(std::string const& record_key, std::int64_t timeout) const {
        auto const& simulation = parts().simulation;
        if (!simulation) {
            if (parts().group.await_reads) parts().group.await_reads();
            return sagas::await_end(parts(), record_key, timeout, [] {});
        }
        // A simulated client outlives the node that it asks, so it asks another one every second.
        auto const now = [&] { return sagas::steady_time(parts()).count(); };
        for (std::int64_t const end = now() + timeout;;) {
            auto const node = simulation->choose_node(simulation_hooks::purpose::single_read);
            auto one = sagas::await_end(node->parts(), record_key, std::min(end - now(), sagas::one_second), [] {});
            if (!one || one->is_over() || now() >= end) return one;
        }
    }

    std::function<untyped_work()> const begin;
    saga_shape const shape;
    std::shared_ptr<data_directory> directory;
    std::string database_name;
    sagas::definition wanted;
    std::atomic<bool> is_checked{false};
    std::shared_ptr<void> simulated_programs;
    std::optional<sagas::worker_pool> workers;  // last: they use the rest
};

class untyped_saga::engine::host final : public sagas::step_host {
public:
    explicit host(engine& runner) : runner_(runner) {}

    void prepare(sagas::definition const& saga) override {
        try {
            if (!runner_.is_in_force(saga)) runner_.define(runner_.parts(), stopper_.flag());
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
        std::string state = call(step, one, [&] {
            return function(*work_, one.state, {one.key, token, one.attempts + 1, one.is_in_doubt});
        });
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
    /// A simulation is told of the step, so that it can kill the node at each moment of it.
    std::string call(sagas::step_definition const& step, sagas::record const& one,
                     function_ref<std::string()> function) {
        auto const& simulation = runner_.parts().simulation;
        if (!simulation) return function();
        char const* const direction = one.status == sagas::phase::undoing ? "/undo" : "";
        simulation->threads().before_step(runner_.wanted.name + '/' + step.name + direction, one.key);
        try {
            return function();
        } catch (...) {
            simulation->threads().step_throws();
            throw;
        }
    }

    engine& runner_;
    work_stopper stopper_;
    std::optional<untyped_work> work_;
};

void untyped_saga::engine::start_workers(std::size_t limit) {
    workers.emplace(parts(), sagas::queue_of(wanted), limit, [this] { return std::make_unique<host>(*this); });
}

node_program untyped_saga::engine::program_of_nodes(saga_options const& options) const {
    node_program program;
    program.main = [begin_work = begin, type = shape, options](function_ref<void()> await_end) {
        engine runner(begin_work, type, options);
        runner.introduce();
        runner.start_workers(options.workers);
        await_end();
    };
    program.unfinished_work = [saga = wanted](data_directory::engine& node) {
        std::string text;
        sagas::each_unfinished(node.view(), saga, [&](sagas::record const& one) {
            if (!text.empty()) return;
            text = "saga \"" + saga.name + "\" with key \"" + one.key + "\" is " + std::string(name_of(one.status)) +
                   " step \"" + one.path.back() + '"' + (one.attempts > 0 ? ", which fails: " + one.error : "");
        });
        return text;
    };
    return program;
}

untyped_saga::untyped_saga(std::function<untyped_work()> begin, saga_shape shape, saga_options const& options)
    : engine_(std::make_unique<engine>(std::move(begin), shape, options)) {
    engine_->introduce();
    auto const& simulation = engine_->parts().simulation;
    if (!simulation) engine_->start_workers(options.workers);
    else if (options.workers > 0)
        engine_->simulated_programs = simulation->threads().run_on_every_node(engine_->program_of_nodes(options));
}
untyped_saga::untyped_saga(untyped_saga&&) noexcept = default;
untyped_saga& untyped_saga::operator=(untyped_saga&&) noexcept = default;
untyped_saga::~untyped_saga() = default;

std::string untyped_saga::start(untyped_work& work, std::string state, saga_start const& how) const {
    sagas::start_request request{how.key, std::move(state), {}, 0};
    if (how.within.count != 0) request.within = engine::microseconds_of(how.within);
    exec::sql_transaction& transaction = engine_->enter(work);
    auto const saga = sagas::find_definition(transaction.latest_view(), engine_->wanted.database, engine_->wanted.name);
    data_directory::engine& node = work.directory()->parts();
    if (node.simulation) {
        std::uint64_t const high = node.simulation->random_seed();
        request.id = to_text(make_random_uuid(high, node.simulation->random_seed()));
    }
    return sagas::start(transaction, saga, std::move(request), node.clock()).key;
}

bool untyped_saga::steer(untyped_work& work, std::string_view key, order what) const {
    static_assert(static_cast<int>(order::forget_by_force) == static_cast<int>(sagas::order::forget_by_force));
    exec::sql_transaction& transaction = engine_->enter(work);
    auto const saga = sagas::find_definition(transaction.latest_view(), engine_->wanted.database, engine_->wanted.name);
    return sagas::steer(
        transaction, saga, key, static_cast<sagas::order>(what), [](sagas::record const&) { return true; },
        work.directory()->parts().clock());
}

std::optional<untyped_saga::report> untyped_saga::wait(std::string_view key, std::optional<time_limit> timeout) const {
    auto const one = engine_->await_end(sagas::record_key(engine_->wanted, key),
                                        timeout ? engine::microseconds_of(*timeout) : sagas::longest_span);
    if (!one) return std::nullopt;
    static_assert(static_cast<int>(saga_status::undone) == static_cast<int>(sagas::phase::undone));
    return report{{static_cast<saga_status>(one->status), one->is_over() ? std::string() : one->path.back(),
                   one->attempts, one->error, one->reason},
                  one->state};
}

}  // namespace phantomdb
