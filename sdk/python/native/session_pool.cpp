#include "session_pool.hpp"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <new>
#include <utility>

namespace phantomdb::python {
namespace {

using activity = pooled_session::activity;

/// Notices SIGINT while the main thread is in the engine. Python's own handler only sets a flag, which nothing would
/// look at until the statement has ended. Only the main thread can change Python's handlers, so it stays the same.
class interrupt_trap {
public:
    static void set() {
        has_fired = false;
        ::sigaction(SIGINT, nullptr, &previous);
        is_set =
            (previous.sa_flags & SA_SIGINFO) == 0 && previous.sa_handler != SIG_DFL && previous.sa_handler != SIG_IGN;
        if (!is_set) return;
        struct sigaction trap = previous;
        trap.sa_handler = [](int number) {
            previous.sa_handler(number);
            has_fired = true;
        };
        ::sigaction(SIGINT, &trap, nullptr);
    }

    static void remove() {
        if (std::exchange(is_set, false)) ::sigaction(SIGINT, &previous, nullptr);
    }

    static inline std::atomic<bool> has_fired{false};

private:
    static inline struct sigaction previous{};
    static inline bool is_set = false;
};

double seconds_since(std::chrono::steady_clock::time_point start) {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
}

void read_formats(pooled_session& session) {
    std::string lines;
    for (char const* const name : {"TimeZone", "DateStyle", "IntervalStyle"}) {
        char const* const setting = phantomdb_setting(session.handle, name);
        if (setting == nullptr) throw std::bad_alloc();
        lines.append(setting).append("\n");
    }
    session.formats = std::make_shared<std::string const>(std::move(lines));
    session.settings_version = phantomdb_settings_version(session.handle);
    session.has_new_formats = true;
}

bool ends_session(phantomdb_error const* error) {
    return std::strcmp(phantomdb_error_field(error, PHANTOMDB_FIELD_SEVERITY), "FATAL") == 0;
}

}  // namespace

pooled_session::~pooled_session() {
    forget_statements();
    phantomdb_disconnect(handle);
}

void pooled_session::forget_statements() {
    for (auto const& entry : statements) phantomdb_statement_free(entry.second);
    statements.clear();
}

session_pool::session_pool(std::shared_ptr<phantomdb_database> database, std::string name)
    : database_(std::move(database)), name_(std::move(name)), watchdog_([this] { keep_watch(); }) {}

session_pool::~session_pool() {
    {
        std::lock_guard const lock(mutex_);
        has_ended_ = true;
    }
    wake_.notify_one();
    watchdog_.join();
}

pooled_session& session_pool::take() {
    if (idle_.empty()) {
        idle_.reserve(sessions_.size() + 1);
        std::lock_guard const lock(mutex_);
        return sessions_.emplace_back();
    }
    pooled_session& session = *idle_.back();
    idle_.pop_back();
    return session;
}

void session_pool::give_back(pooled_session& session) noexcept { idle_.push_back(&session); }

phantomdb_error* session_pool::execute(pooled_session& session, request const& statement, phantomdb_result** result) {
    constexpr std::size_t most_statements = 256;
    if (!session.formats || session.settings_version != phantomdb_settings_version(session.handle))
        read_formats(session);
    std::string& key = session.key;
    key.assign(statement.text).push_back('\0');
    key.append(reinterpret_cast<char const*>(statement.types.data()), statement.types.size_bytes());
    auto entry = session.statements.find(key);
    if (entry == session.statements.end()) {
        if (session.statements.size() >= most_statements) session.forget_statements();
        entry = session.statements.emplace(key, nullptr).first;
    }
    phantomdb_statement*& prepared = entry->second;
    if (prepared == nullptr) {
        auto const& types = statement.types;
        if (auto* const error = phantomdb_prepare(session.handle, key.c_str(), types.data(), types.size(), &prepared))
            return error;
    }
    return phantomdb_execute(prepared, statement.parameters.data(), statement.parameters.size(), result);
}

response session_pool::run(pooled_session& session, request const& statement) noexcept {
    response answer{.seconds_left = statement.seconds};
    if (session.handle == nullptr) {
        answer.error = phantomdb_connect(database_.get(), name_.c_str(), nullptr, &session.handle);
        if (answer.error != nullptr) return answer;
    }
    session.seconds = statement.seconds;
    session.is_on_main_thread = statement.is_on_main_thread;
    session.state = activity::running;
    if (is_asleep_) {
        std::lock_guard const lock(mutex_);
        is_asleep_ = false;
        wake_.notify_one();
    }
    try {
        answer.error = execute(session, statement, &answer.result);
    } catch (std::bad_alloc const&) {  // Nothing has run.
        answer.error = nullptr;
    }
    if (session.state.exchange(activity::idle) == activity::watched) {
        std::lock_guard const lock(mutex_);  // From here on, no cancel request can reach the next statement.
        if (session.is_on_main_thread) interrupt_trap::remove();
        answer.seconds_left -= seconds_since(session.watched_since);
        answer.was_stopped = session.was_stopped;
    }
    if (answer.error != nullptr && ends_session(answer.error)) {
        session.forget_statements();
        session.formats.reset();
        phantomdb_disconnect(std::exchange(session.handle, nullptr));
    }
    return answer;
}

/// Returns whether the session runs a statement. A cancel request is repeated, because an early one has no effect.
bool session_pool::look_at(pooled_session& session) {
    activity state = activity::running;
    if (session.state.compare_exchange_strong(state, activity::watched)) {
        session.watched_since = std::chrono::steady_clock::now();
        session.was_stopped = false;
        if (session.is_on_main_thread) interrupt_trap::set();
    } else if (state == activity::idle) {
        return false;
    }
    session.was_stopped = is_stopping_ || seconds_since(session.watched_since) >= session.seconds ||
                          (session.is_on_main_thread && interrupt_trap::has_fired);
    if (session.was_stopped) phantomdb_cancel(session.handle);
    return true;
}

void session_pool::keep_watch() {
    constexpr std::chrono::milliseconds tick{10};
    constexpr int idle_ticks_before_sleep = 100;
    auto const is_idle = [](pooled_session const& session) { return session.state == activity::idle; };
    std::unique_lock lock(mutex_);
    for (int idle_ticks = 0; !has_ended_; ++idle_ticks) {
        for (pooled_session& session : sessions_) {
            if (look_at(session)) idle_ticks = 0;
        }
        if (idle_ticks < idle_ticks_before_sleep) {
            wake_.wait_for(lock, tick);
            continue;
        }
        is_asleep_ = true;  // A statement that starts after this line sees it, and one that started before is found.
        if (std::ranges::all_of(sessions_, is_idle)) wake_.wait(lock, [&] { return has_ended_ || !is_asleep_; });
        is_asleep_ = false;
        idle_ticks = 0;
    }
}

}  // namespace phantomdb::python
