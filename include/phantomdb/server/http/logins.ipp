#pragma once

#include <phantomdb/server/access/access_control.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/server/http/channel.hpp>
#include <phantomdb/server/http/logins.hpp>

#include <algorithm>
#include <cstring>

namespace phantomdb::server::http {

/// Destroyed without the mutex of `logins`: the end of a session may wait for the log.
struct logins::entry {
    static constexpr std::chrono::hours lifetime{8};
    static constexpr std::chrono::milliseconds longest_idle = std::chrono::minutes(30);

    event_log& log;
    credential const proof;
    peer_address const peer;
    std::atomic<bool> is_terminated{false};
    sql::session session;
    session_registry::membership const membership;
    // Guarded by the mutex of `logins`.
    transport* client = nullptr;  ///< of the request that has the session
    std::chrono::steady_clock::time_point idle_until = std::chrono::steady_clock::now() + longest_idle;

    entry(server_context& context, credential shown, peer_address from, sql::session_options options)
        : log(context.log),
          proof(std::move(shown)),
          peer(std::move(from)),
          session(context.store, with_hooks(std::move(options))),
          membership(context.sessions, session, random_key()) {}
    ~entry() { log.write(log_level::info, "session ended", {{"session", session.id()}}); }

    sql::session_options with_hooks(sql::session_options options) {
        options.on_terminate = [this] { is_terminated = true; };
        options.on_temporary_file = [&events = log](std::string_view path, std::uint64_t bytes) {
            events.write(log_level::info, "temporary file",
                         {{"path", std::string(path)}, {"bytes", static_cast<std::int64_t>(bytes)}});
        };
        options.on_logged_statement = [this](std::string_view text) {
            log.write(log_level::info, "statement", session.log_subject(), {{"statement", loggable(text)}});
        };
        return options;
    }

    static std::int32_t random_key() {
        std::int32_t key = 0;
        std::memcpy(&key, sql::random_bytes(sizeof key).data(), sizeof key);
        return key;
    }

    void terminate() {
        is_terminated = true;
        session.terminate();
    }
};

logins::~logins() {
    terminate_all();
    sweeper_.stop();
}

std::string logins::open(credential proof, peer_address const& peer, std::string server_address,
                         sql::session_options options) {
    std::string const user = options.user = proof.role.name, database = options.database;
    refuse_if_draining(context_, peer);
    require_session_room(context_, user);
    auto const login = std::make_shared<entry>(context_, std::move(proof), peer, std::move(options));
    login->session.set_server_address(std::move(server_address));
    ++context_.counters.connections;
    context_.log.write(
        log_level::info, "session started",
        {{"session", login->session.id()}, {"client", peer.text}, {"user", user}, {"database", database}});
    std::string token = sql::base64(sql::random_bytes(32));
    std::lock_guard const lock(mutex_);
    if (is_stopping_) throw error(errc::cannot_connect_now, "the database system is shutting down");
    static constexpr std::chrono::milliseconds sweep_interval{200};
    sweeper_.start(sweep_interval, [this] {
        sweep();
        return sweep_interval;
    });
    entries_[sql::sha256(token)] = login;
    return token;
}

bool logins::is_valid(entry const& login) const {
    auto const now = std::chrono::steady_clock::now();
    if (login.is_terminated || now > login.proof.since + entry::lifetime) return false;
    if (login.client == nullptr && now > login.idle_until) return false;
    auto const role = context_.store.find_role(login.proof.role.name);
    if (!role || role->id != login.proof.role.id || !role->can_login || role->password != login.proof.role.password)
        return false;
    if (login.proof.showed_password) return !password_has_expired(*role);
    if (login.proof.rule) return !has_token_expired(login.proof.identity.expires_s);
    return !context_.access->has_rules() && !needs_password(context_, login.peer, &*role);
}

std::shared_ptr<logins::entry> const& logins::find(std::string_view token) const {
    if (is_stopping_) throw error(errc::admin_shutdown, "the database system is shutting down");
    auto const found = entries_.find(sql::sha256(token));
    if (found != entries_.end() && is_valid(*found->second)) return found->second;
    throw refusal(status::unauthorized,
                  error(errc::invalid_authorization, "the session has ended, or the token is wrong")
                      .with_hint("POST /api/login returns a token; send it as \"Authorization: Bearer TOKEN\"."));
}

credential logins::credential_of(std::string_view token) {
    std::lock_guard const lock(mutex_);
    return find(token)->proof;
}

void logins::cancel(std::string_view token) {
    std::lock_guard const lock(mutex_);
    if (entry& login = *find(token); login.client != nullptr) login.session.cancel();
}

void logins::close(std::string_view token, std::chrono::seconds grace) {
    std::shared_ptr<entry> login;
    std::lock_guard const lock(mutex_);
    login = find(token);
    login->idle_until = std::min(login->idle_until, std::chrono::steady_clock::now() + grace);
    if (grace.count() != 0) return;
    if (login->client != nullptr) login->terminate();
    entries_.erase(sql::sha256(token));
}

void logins::terminate_all() {
    std::lock_guard const lock(mutex_);
    is_stopping_ = true;
    for (auto const& [hash, login] : entries_) login->terminate();
    sweeper_.request_stop();
}

void logins::sweep() {
    std::vector<std::shared_ptr<entry>> ended;
    std::lock_guard const lock(mutex_);
    if (is_stopping_) return;
    for (auto place = entries_.begin(); place != entries_.end();) {
        entry& login = *place->second;
        if (has_token_expired(login.proof.identity.expires_s)) login.terminate();
        // A statement that runs may finish: it can be the one that changes the password.
        if (login.client != nullptr && login.client->is_closed_by_peer()) login.session.cancel();
        if (login.client != nullptr || is_valid(login)) {
            ++place;
        } else {
            ended.push_back(std::move(place->second));
            place = entries_.erase(place);
        }
    }
}

logins::lease::lease(logins& all, std::string_view token, transport& client) : all_(all) {
    std::lock_guard const lock(all_.mutex_);
    auto const& login = all_.find(token);
    if (login->client != nullptr) {
        throw refusal(status::conflict, error(errc::object_in_use, "the session is running another statement")
                                            .with_hint("Wait for it, cancel it, or open another session."));
    }
    login->client = &client;
    entry_ = login;
}

logins::lease::~lease() { release(); }

sql::session& logins::lease::session() const { return entry_->session; }

void logins::lease::release() {
    auto const login = std::move(entry_);
    if (!login) return;
    auto const limit = login->session.service().idle_limit;
    std::lock_guard const lock(all_.mutex_);
    login->client = nullptr;
    login->idle_until = std::chrono::steady_clock::now() +
                        (limit.count() == 0 ? entry::longest_idle : std::min(limit, entry::longest_idle));
}

}  // namespace phantomdb::server::http
