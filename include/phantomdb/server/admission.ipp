#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/server/access/access_control.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/sql/follower_sessions.hpp>

namespace phantomdb::server {

void require_some_password(server_context const& context, std::string const& address) {
    if (context.access->has_rules()) return;
    sql::instance& store = context.store;
    // What a node finds in its directory may be from before a password was set: then its cluster is asked.
    if (!store.password_set() && store.replica() != nullptr) {
        try {
            store.replica()->wait_for_reads(sql::cluster_timeout(store));
        } catch (error const&) {  // nobody can tell
        }
    }
    if (store.password_set()) return;
    throw error(errc::invalid_authorization, "refusing to listen on " + address +
                                                 ": it can be reached from other machines, and no role has a password")
        .with_hint("Set one first: phantomsql DIR -c \"alter role postgres password '...'\".");
}

bool needs_tls(server_context const& context, peer_address const& peer) {
    if (peer.on_socket_file) return false;
    std::string const wanted = context.store.setting("phantomdb.require_tls");
    return wanted != "off" && !(wanted == "remote" && peer.local);
}

bool needs_password(server_context const& context, peer_address const& peer, schema::role_descriptor const* role) {
    auto const who = context.who_must_authenticate;
    if (!peer.local || who == authentication::scram) return true;
    if (who == authentication::trust) return false;
    // The password of another role must not leave the server without a superuser that can log in.
    return role != nullptr && role->superuser ? context.store.superuser_password_set() : context.store.password_set();
}

bool password_has_expired(schema::role_descriptor const& role) {
    using namespace std::chrono;
    constexpr std::int64_t from_1970_to_2000 = 946'684'800'000'000;
    auto const now = duration_cast<microseconds>(system_clock::now().time_since_epoch()).count() - from_1970_to_2000;
    return role.valid_until && *role.valid_until < now;
}

schema::role_descriptor authenticate_role(
    server_context const& context, peer_address const& peer, std::string const& user,
    function_ref<bool(std::optional<sql::scram_verifier> const&)> knows_password) {
    auto const role = context.store.find_role(user);
    if (needs_password(context, peer, role ? &*role : nullptr)) require_password(context, user, knows_password);
    return require_login_role(context, user);
}

void require_password(server_context const& context, std::string const& user,
                      function_ref<bool(std::optional<sql::scram_verifier> const&)> knows_password) {
    auto role = context.store.find_role(user);
    bool const has_expired = role && password_has_expired(*role);
    if (has_expired) context.log.write(log_level::warning, "password has expired", {{"user", user}});
    // Whoever asks is not told whether the role is there, has a password, or had one.
    std::string const stored = role && !has_expired ? role->password : "";
    bool const is_right = knows_password(sql::scram_verifier::parse(stored));
    role = context.store.find_role(user);  // the client may have taken its time
    if (!is_right || (role && role->password != stored))
        throw error(errc::invalid_password, "password authentication failed for user \"" + user + "\"");
}

schema::role_descriptor require_login_role(server_context const& context, std::string const& user) {
    auto role = context.store.find_role(user);
    if (!role) throw error(errc::invalid_authorization, "role \"" + user + "\" does not exist");
    if (!role->can_login) throw error(errc::invalid_authorization, "role \"" + user + "\" is not permitted to log in");
    return std::move(*role);
}

void require_key_exchange(server_context const& context, transport const& wire) {
    if (context.store.setting("phantomdb.require_post_quantum") != "on" ||
        net::is_post_quantum(identity_of(wire).group))
        return;
    throw error(errc::invalid_authorization, "this server requires TLS with a post-quantum key exchange")
        .with_hint("Connect with sslmode=require and OpenSSL 3.5 or newer.");
}

bool is_shed(server_context const& context, peer_address const& peer) {
    return !peer.on_socket_file && context.store.replica() != nullptr && context.store.replica()->sheds_sessions();
}

void refuse_if_draining(server_context const& context, peer_address const& peer) {
    if (!is_shed(context, peer)) return;
    throw error(errc::cannot_connect_now, "this node is draining and accepts no new sessions")
        .with_hint("Connect to another node. There, phantom.undrain_node ends the draining.");
}

void require_session_room(server_context const& context, std::string const& user) {
    if (!context.sessions.has_room()) throw error(errc::too_many_connections, "sorry, too many clients already");
    auto const role = context.store.find_role(user);
    if (role && role->superuser) return;
    auto const reserved = std::stoull(context.store.setting("superuser_reserved_connections"));
    if (context.sessions.has_room(static_cast<std::size_t>(reserved))) return;
    throw error(errc::too_many_connections,
                "remaining connection slots are reserved for non-replication superuser connections");
}

}  // namespace phantomdb::server
