/// @file Defines the members of `debugger`.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/sql/debug/debugger.hpp>
#include <phantomdb/sql/monitor/activity.hpp>
#include <phantomdb/sql/monitor/moments.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>

#include <algorithm>
#include <array>
#include <numeric>
#include <optional>
#include <set>

namespace phantomdb::sql::debug {

namespace {

/// Interrupts do not know who waits for what, so both threads look at theirs now and then.
constexpr std::chrono::milliseconds interrupt_poll{50};

/// A session in an open transaction, with the roles and settings that `model` has now.
std::unique_ptr<session_core> session_like(session_core& model) {
    session_options options;
    options.database = model.options.database;
    options.user = model.options.user;
    options.identity = model.options.identity;
    options.client_address = model.options.client_address;
    options.application_name = "debugger of " + std::to_string(model.number());
    auto copy = std::make_unique<session_core>(model.shared, std::move(options));
    copy->debugging.is_debugged = true;
    copy->set_server_address(std::string(model.server_endpoint()));
    copy->set_role("session_authorization", model.facts.session_user, session_settings::scope::session);
    copy->set_role("role", model.settings.raw("role"), session_settings::scope::session);
    if (copy->authorization.login_role != model.authorization.login_role ||
        copy->authorization.session_role != model.authorization.session_role || copy->role != model.role) {
        throw error(errc::insufficient_privilege,
                    "a role of this session was dropped or renamed, and another has its name")
            .with_hint("Connect again to use the debugger.");
    }
    copy->begin(block_state::block);
    copy->numbers_taken = model.numbers_taken;
    copy->modes.level = model.modes.level;
    copy->modes.level_name = model.modes.level_name;
    copy->modes.read_only = model.modes.read_only || copy->routing().follows;

    session_settings settings = model.settings;
    settings.is_superuser = copy->settings.is_superuser;
    settings.on_role_change = copy->settings.on_role_change;
    settings.on_reported_change = nullptr;
    settings.active().formats.names = &copy->objects;
    copy->settings = std::move(settings);
    return copy;
}

/// A stopped statement is an idle transaction, and gets no longer than one.
std::chrono::milliseconds stop_limit_of(session_settings const& settings) {
    std::int64_t const own_ms = std::stoll(settings.raw("phantomdb.debug_timeout"));
    std::int64_t const idle_ms = settings.active().idle_in_transaction_timeout_ms;
    return std::chrono::milliseconds(idle_ms > 0 ? std::min(own_ms, idle_ms) : own_ms);
}

std::string rows_from_to(std::uint64_t first, std::uint64_t last) {
    return first == last ? "row " + std::to_string(first)
                         : "rows " + std::to_string(first) + " to " + std::to_string(last);
}

}  // namespace

/// One call of the owner that moves the statement. While it lives, a statement that stands still stays where it is, except in `run_unheld`.
class debugger::command {
public:
    explicit command(debugger& of) : of_(of) {
        std::unique_lock hold(of.mutex_);
        of.hold_statement(hold);
        of.is_busy_ = true;
    }
    command(command const&) = delete;
    ~command() {
        std::lock_guard const hold(of_.mutex_);
        of_.is_held_ = of_.is_busy_ = false;
    }

private:
    debugger& of_;
};

debugger::debugger(session_core& owner, std::string text)
    : owner_(owner), text_(std::move(text)), stop_limit_(stop_limit_of(owner.settings)) {
    constexpr std::size_t stack_bytes = std::size_t{8} << 20;  // as a client's thread in the server
    statement_.script = parse(text_);
    if (statement_.script.statements().size() != 1 || !is_query(statement_.script.statements().front().node)) {
        throw error(errc::feature_not_supported, "the debugger takes one statement that has a plan")
            .with_hint("That is a SELECT, INSERT, UPDATE, DELETE or MERGE.");
    }
    statement_.parsed = statement_.script.statements().front();
    if (owner.temporary.schema_id() != 0) {  // without this, a name might mean another table there
        auto const as_owner_sees_it = compile(owner, prepared_statement(statement_));
        for (auto const& table : as_owner_sees_it->bound.tables) {
            if (table->schema != owner.temporary.schema_id()) continue;
            throw error(errc::feature_not_supported, "the debugger cannot read temporary table " + table->name)
                .with_detail("It runs the statement in a session of its own.");
        }
    }
    session_ = session_like(owner);
    pid_ = session_->number();
    thread_ = env::stacked_thread(stack_bytes, [this] { run(); });
    try {
        await_stop();
        if (plan_.all().empty() && failure_) std::rethrow_exception(failure_);
    } catch (...) {
        abort();
        thread_.join();
        throw;
    }
}

debugger::~debugger() {
    abort();
    thread_.join();
}

// ---- the owner's thread ----

void debugger::hold_statement(std::unique_lock<std::mutex>& hold) {
    changed_.wait(hold, [&] { return !is_ending_; });
    if (status_.phase != debug_phase::stopped) {
        throw error(errc::object_not_in_prerequisite_state, "the statement in the debugger has ended")
            .with_detail(status_.message)
            .with_hint("Start it again.");
    }
    is_held_ = true;
}

/// A condition may take any time, and even wait for a lock of the statement. So that is free to end, and `work` must not use `chunk_`.
template <class Work>
void debugger::run_unheld(Work const& work) {
    std::unique_lock hold(mutex_);
    is_held_ = false;
    is_testing_ = true;
    hold.unlock();
    std::exception_ptr failure;
    try {
        work();
    } catch (...) {
        failure = std::current_exception();
    }
    hold.lock();
    is_testing_ = false;
    hold_statement(hold);
    if (failure) std::rethrow_exception(failure);
}

void debugger::step() {
    command const one(*this);
    go(goal::any_chunk);
}

void debugger::next() {
    command const one(*this);
    go(goal::new_operator);
}

void debugger::finish() {
    command const one(*this);
    go(goal::end);
}

void debugger::run_to(int operator_number) {
    command const one(*this);
    go(goal::one_operator, plan_.stop_at(operator_number).plan_node);
}

void debugger::run_to(int operator_number, std::string const& condition) {
    command const one(*this);
    query::node const target = plan_.stop_at(operator_number).plan_node;
    std::optional<row_condition> test;
    run_unheld([&] { test.emplace(owner_, plan_.stop_at(operator_number), condition); });
    if (std::exchange(searched_for_, condition) != condition) searched_rows_ = 0;
    // The chunk at which it stands comes first, and a search goes on where the last has ended: no row is passed over.
    if (status().operator_number != plan_.number_of(target)) go(goal::one_operator, target);
    for (; chunk_ != nullptr; go(goal::one_operator, target)) {
        debugged_operator& source = plan_.stop_at(operator_number);
        std::size_t const first = searched_rows_, end = chunk_->count;
        exec::tuple_store untested(source.types);
        for (std::size_t i = first; i < end; ++i)
            untested.push_cells([&](std::size_t c) { return chunk_->at(source.positions[c], chunk_->row(i)); });
        std::vector<std::size_t> found;
        std::size_t place = first;
        run_unheld([&] {
            for (; place < end && found.size() < sample_rows_max; ++place) {
                owner_.cancel.check();
                if (test->holds(untested, place - first)) found.push_back(place);
            }
        });
        searched_rows_ = place;
        if (found.empty()) continue;
        std::lock_guard const hold(mutex_);
        std::uint64_t const before = status_.counters[static_cast<std::size_t>(target)].rows - chunk_->count;
        source.keep(*chunk_, found, before);
        status_.message = "Stopped at " + plan_.title(status_.operator_number) + ": the condition holds for row " +
                          std::to_string(before + found.front() + 1) +
                          (found.size() > 1 ? " and " + std::to_string(found.size() - 1) + " more." : ".");
        return;
    }
    std::lock_guard const hold(mutex_);
    if (status_.phase == debug_phase::finished)
        status_.message = "No further row met the condition. " + status_.message;
}

void debugger::abort() noexcept {
    std::unique_lock hold(mutex_);
    is_aborting_ = true;
    if (session_) session_->interrupt(mvcc::interrupt_reason::shutdown);  // which no routine can catch
    changed_.notify_all();
    changed_.wait(hold, [&] { return status_.phase > debug_phase::stopped; });
}

debug_status debugger::status() const {
    std::lock_guard const hold(mutex_);
    return status_;
}

void debugger::go(goal where, query::node target) {
    {
        std::lock_guard const hold(mutex_);
        goal_ = where;
        target_ = target;
        status_.phase = debug_phase::running;
    }
    changed_.notify_all();
    await_stop();
}

void debugger::await_stop() {
    auto const has_stopped = [&] {
        std::unique_lock hold(mutex_);
        return changed_.wait_for(hold, interrupt_poll, [&] { return status_.phase != debug_phase::running; });
    };
    try {
        while (!has_stopped()) {
            owner_.cancel.check();
            if (!waits_for_owner()) continue;
            throw error(errc::lock_not_available, "the statement in the debugger waits for a lock of this session")
                .with_hint("Give the lock back or end the transaction, and start the debugger again.");
        }
    } catch (...) {
        abort();
        throw;
    }
    std::unique_lock hold(mutex_);
    std::vector<notice> notices = std::exchange(notices_, {});
    hold.unlock();
    for (notice& said : notices) owner_.note(std::move(said));
}

/// The lock table cannot find this deadlock: it does not know that the owner waits for the statement.
bool debugger::waits_for_owner() const {
    if (!monitor::has_lock_waits(owner_.shared)) return false;
    monitor::activity const present(owner_.shared);
    // A session holds locks under several ids, and counts as one. Typed code has no session.
    auto const party_of = [&](std::uint64_t lock_owner) {
        monitor::session_row const* const row = present.session_of(lock_owner);
        return row == nullptr ? lock_owner : monitor::session_lock_owner(row->who.pid, 0);
    };
    std::set<std::uint64_t> awaited{monitor::session_lock_owner(pid_, 0)};
    for (std::size_t known = 0; known != awaited.size();) {
        known = awaited.size();
        for (auto const& request : present.waits) {
            if (!awaited.contains(party_of(request.transaction))) continue;
            for (auto const& blocker : request.blockers) awaited.insert(party_of(blocker.transaction));
        }
    }
    return awaited.contains(monitor::session_lock_owner(owner_.number(), 0));
}

// ---- the statement's thread ----

void debugger::run() noexcept {
    session_core& session = *session_;
    exec::operator_stopwatch stopwatch;
    stopwatch_ = &stopwatch;
    debug_status end;
    std::exception_ptr failure;
    auto const fail = [&](sqlstate code, std::string const& message) {
        env::memory_gauge::exemption const to_its_end;
        failure = std::current_exception();
        end.phase = debug_phase::failed;
        end.operator_number = plan_.number_of(failed_at_);
        end.sqlstate = code.view();
        end.message =
            "Failed" + (end.operator_number == 0 ? "" : " in " + plan_.title(end.operator_number)) + ": " + message;
    };
    try {
        env::memory_gauge::begin_statement();
        cancellable const here(session.cancel_flag());
        session.output.sink = this;
        session.watch.observer = this;
        session.watch.begin_message(text_);
        session.start_statement();
        std::string const tag = run_query(session, statement_, {}, *this, &counters_);
        end.phase = debug_phase::finished;
        end.message = "Finished: " + tag + (statement_.compiled->bound.read_only ? "." : ", rolled back.");
    } catch (error const& wrong) {
        fail(wrong.code, wrong.what());
    } catch (mvcc::statement_restart const&) {
        fail(errc::serialization_failure, "could not serialize access due to concurrent update");
    } catch (std::bad_alloc const&) {
        fail(errc::out_of_memory, "out of memory");
    } catch (std::exception const& wrong) {
        fail(errc::internal_error, wrong.what());
    } catch (leaving const&) {
    }

    env::memory_gauge::exemption const to_its_end;
    std::unique_lock hold(mutex_);
    std::unique_ptr<session_core> ended = std::move(session_);
    hold.unlock();
    bool const was_interrupted = ended->cancel.is_raised() && end.phase != debug_phase::finished;
    ended->settings.on_role_change = nullptr;  // the settings may go back to roles that only the owner has had
    ended.reset();                             // rolls back, before the owner hears of the end
    if (has_expired_ || was_interrupted) {
        end = {};
        end.phase = has_expired_ ? debug_phase::expired : debug_phase::aborted;
        end.message = has_expired_ ? "Rolled back after standing still for " + std::to_string(stop_limit_.count()) +
                                         " ms (phantomdb.debug_timeout)."
                                   : "Aborted and rolled back.";
    }
    end.counters = std::move(counters_);
    end.times = stopwatch.times();
    hold.lock();
    status_ = std::move(end);
    failure_ = failure;
    chunk_ = nullptr;
    is_ending_ = false;
    changed_.notify_all();
}

void debugger::begin_plan(std::shared_ptr<compiled_query const> const& running) {
    debugged_plan fresh(*session_, *running);
    bool const is_first = plan_.all().empty();
    auto const is_alike = [](debugged_operator const& a, debugged_operator const& b) {
        return a.plan_node == b.plan_node && a.name == b.name && a.types == b.types && a.positions == b.positions;
    };
    if (!is_first) {
        // What the owner has asked for is in terms of the plan that it knows.
        if (!std::ranges::equal(plan_.all(), fresh.all(), is_alike))
            throw error(errc::serialization_failure, "the statement had to start over, and its plan has changed");
        on_notice({severity::notice,
                   sqlstate{"00000"},
                   "the statement starts over, as another transaction has changed one of its rows",
                   {},
                   {}});
    }
    plan_ = std::move(fresh);
    failed_at_ = query::none;
    stopwatch_->begin_plan(running->plan.nodes.size());
    if (is_first) stand_still(0, "Stopped before the first operator.", nullptr);
}

query::node debugger::switch_to(query::node plan_node) noexcept {
    query::node const before = stopwatch_->switch_to(plan_node);
    if (failed_at_ == query::none && std::uncaught_exceptions() > 0) failed_at_ = before;
    return before;
}

void debugger::passes(query::node plan_node, exec::chunk const& rows) {
    if (std::lock_guard const hold(mutex_); is_aborting_) throw leaving();
    int const number = plan_.number_of(plan_node);
    if (number == 0) return;
    stopwatch_->book();
    std::uint64_t const passed = counters_[static_cast<std::size_t>(plan_node)].rows, before = passed - rows.count;
    std::array<std::size_t, sample_rows_max> first_places;
    std::iota(first_places.begin(), first_places.end(), std::size_t{0});
    plan_.stop_at(number).keep(rows, std::span(first_places).first(std::min(rows.count, sample_rows_max)), before);
    if (goal_ == goal::any_chunk || (goal_ == goal::new_operator && before == 0) ||
        (goal_ == goal::one_operator && target_ == plan_node)) {
        stand_still(number,
                    "Stopped at " + plan_.title(number) + ", which passes on " + rows_from_to(before + 1, passed) + ".",
                    &rows);
    }
}

void debugger::stand_still(int operator_number, std::string message, exec::chunk const* rows) {
    monitor::session_watch::waiting const shown(session_->watch, monitor::wait_kind::client);
    auto const deadline = std::chrono::steady_clock::now() + stop_limit_;
    std::unique_lock hold(mutex_);
    status_ = {debug_phase::stopped,
               operator_number,
               std::move(message),
               {},
               monitor::moment_now() + stop_limit_.count() * 1000,
               counters_,
               stopwatch_->times()};
    chunk_ = rows;
    searched_rows_ = 0;
    changed_.notify_all();
    while (status_.phase == debug_phase::stopped) {
        has_expired_ = !is_held_ && std::chrono::steady_clock::now() >= deadline;
        is_ending_ = is_aborting_ || has_expired_ || (!is_held_ && session_->cancel.is_raised());
        if (is_ending_ && is_testing_) owner_.interrupt(mvcc::interrupt_reason::user_request);
        if (is_ending_) throw leaving();
        changed_.wait_for(hold, interrupt_poll);
    }
    stopwatch_->skip();
}

void debugger::on_notice(notice const& said) {
    constexpr std::size_t kept_max = 1000;
    std::lock_guard const hold(mutex_);
    if (notices_.size() < kept_max) notices_.push_back(said);
}

}  // namespace phantomdb::sql::debug
