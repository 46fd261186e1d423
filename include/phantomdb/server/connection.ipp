#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/env/peers.hpp>
#include <phantomdb/server/access/wire_credentials.hpp>
#include <phantomdb/server/admission.hpp>
#include <phantomdb/server/connection.hpp>
#include <phantomdb/server/scram.hpp>
#include <phantomdb/server/socket_transport.hpp>
#include <phantomdb/sql/follower_sessions.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/session_audit.hpp>
#include <phantomdb/sql/tls_settings.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <cstring>
#include <thread>

namespace phantomdb::server {

namespace {

/// A client may come with a role, a password or a database that it has just made on another node. A node that is cut off lets clients
/// in by what it knows, to read locally.
void catch_up_for_login(cluster::replica* replica) {
    if (replica == nullptr || replica->takes_writes() || replica->leader().node == raft::nobody) return;
    try {
        replica->wait_for_reads(std::chrono::milliseconds(250));
    } catch (error const&) {
    }
}

bool requests_logical_replication(startup_message const& message) {
    std::string_view const mode = message.parameter("replication");
    if (mode == "database") return true;
    if (mode.empty() || !phantomdb::detail::parse_boolean(mode)) return false;
    throw error(errc::feature_not_supported, "physical replication is not supported: replication=" + std::string(mode))
        .with_hint(
            "Connect with replication=database for logical replication, or use phantomdb_backup() for a backup.");
}

sql::session_options session_options_of(startup_message const& message, std::string user, std::string client_address) {
    sql::session_options options;
    options.user = std::move(user);
    options.database = message.parameter("database");
    if (options.database.empty()) options.database = options.user;
    options.application_name = message.parameter("application_name");
    options.client_address = std::move(client_address);
    options.is_replication = requests_logical_replication(message);
    options.settings = read_command_line_options(message.parameter("options"));
    for (auto const& [name, text] : message.parameters) {
        if (name != "user" && name != "database" && name != "options" && name != "application_name" &&
            name != "replication" && name != ticket_parameter) {
            options.settings.emplace_back(name, text);
        }
    }
    return options;
}

std::string tls_groups_of(server_context const& context) {
    return sql::tls_policy_of(context.store.shared().configuration).offered_groups();
}

/// Cuts to the length of a name, and tells the client.
void shorten_application_name(std::string& name, reply_buffer& replies) {
    std::size_t size = 63;
    if (name.size() <= size) return;
    while (size > 0 && utf8::is_continuation(name[size])) --size;
    replies.notice({sql::severity::notice,
                    sqlstate{"42622"},
                    "identifier \"" + name + "\" will be truncated to \"" + name.substr(0, size) + '"',
                    {},
                    {}});
    name.resize(size);
}

}  // namespace

connection::connection(server_context& context, std::unique_ptr<transport> wire, peer_address peer)
    : context_(context), wire_(std::move(wire)), peer_(std::move(peer)), channel_(*wire_) {}

connection::~connection() = default;

void connection::stop() {
    stopping_ = true;
    std::lock_guard const lock(session_mutex_);
    if (session_) session_->terminate();
    wire_->stop_reading();
}

void connection::cut() {
    stop();
    wire_->cut();
}

void connection::end_where_deposed(bool leads) {
    if (leads || !needs_leadership_ || deposed_.exchange(true)) return;
    wire_->stop_reading();  // what runs ends by itself; its commit learns what became of it
}

void connection::end_as_cut_off() {
    if (needs_some_leader_ && !deposed_.exchange(true)) wire_->stop_reading();
}

void connection::end_if_shed() {
    if (is_shed(context_, peer_) && is_at_rest_ && !is_shed_.exchange(true)) wire_->stop_reading();
}

void connection::end_if_token_expired() {
    if (has_token_expired(token_expires_s_)) stop();
}

error connection::reason_to_end() const {
    if (has_token_expired(token_expires_s_))
        return error(errc::admin_shutdown, "terminating connection because its token has expired")
            .with_hint("Connect with a new token.");
    if (is_shed_) {
        return error(errc::admin_shutdown, "terminating connection because this node is draining")
            .with_hint("Connect to another node.");
    }
    if (stopping_) return error(errc::admin_shutdown, "terminating connection due to administrator command");
    return error(errc::admin_shutdown, "terminating connection because this node is no longer the leader")
        .with_hint("Connect again.");
}

void connection::end_if_abandoned() {
    if (!started_ || stopping_ || deposed_) return;
    // Whoever sends its last statement and closes has from one call to the next for it to be done.
    if (!std::exchange(was_closed_, wire_->is_closed_by_peer())) return;
    std::lock_guard const lock(session_mutex_);
    if (session_) session_->terminate();
}

std::optional<std::chrono::steady_clock::duration> connection::handshake_time() const {
    if (started_) return std::nullopt;
    return std::chrono::steady_clock::now() - opened_;
}

void connection::serve() noexcept {
    try {
        if (auto options = start()) converse(std::move(*options));
    } catch (error const& caught) {
        if (!channel_.broken() && caught.code != errc::connection_failure) refuse(caught);
    } catch (std::exception const& caught) {
        refuse(error(errc::internal_error, caught.what()));
    }
    wire_->finish();
    wire_->cut();
}

/// Tells the client why the connection ends, if it still listens.
void connection::refuse(error const& what) {
    ++context_.counters.refused;
    if (!started_ && !asked_.client_address.empty()) sql::monitor::audit_refused_login(context_.store, asked_, what);
    context_.log.write(log_level::warning, "connection failed",
                       {{"client", peer_.text}, {"sqlstate", what.code.view()}, {"message", what.message}});
    try {
        channel_.replies().failure(what, error_severity::fatal);
        channel_.flush();
    } catch (std::exception const&) {
        // gone already
    }
}

bool connection::answer_browser() {
    std::string const request = channel_.take_unread();
    if (!request.starts_with("GET ") || request.find("text/html") == request.npos) return false;
    console_place const& console = context_.console;
    bool const reaches = !console.url.empty() && (peer_.local || !console.is_loopback);
    std::string answer =
        reaches ? "HTTP/1.1 307 Temporary Redirect\r\nLocation: " + console.url : "HTTP/1.1 400 Bad Request";
    answer += "\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\nThis port is for PostgreSQL clients. ";
    if (console.url.empty()) answer += "The console is off; phantomd --http ADDRESS turns it on.\n";
    else answer += "The console is at " + console.url + (reaches ? "\n" : " on the server's own machine.\n");
    wire_->write(answer);
    return true;
}

std::optional<startup_message> connection::read_first_messages() {
    using kind = startup_message::kind;
    for (;;) {
        std::optional<frame> first;
        try {
            first = channel_.next_startup();
        } catch (error const&) {
            if (!answer_browser()) throw;
        }
        if (!first) return std::nullopt;
        startup_message message = read_startup(first->body);
        if (message.what == kind::start) return message;
        if (message.what == kind::cancel_request) {
            context_.sessions.cancel(message.process_id, message.cancel_key);
            forwarded_connections::key const key{message.process_id, message.cancel_key};
            if (auto const where = context_.forwarded.find(key); !where.empty())
                forward_cancel(where, key, tls_groups_of(context_));
            return std::nullopt;
        }
        bool const encrypt = message.what == kind::ssl_request && wire_->can_encrypt();
        // What came in clear behind the request would be taken for encrypted: somebody sits in between.
        if (channel_.has_unread()) {
            throw error(errc::protocol_violation, "received unencrypted data after an encryption request");
        }
        channel_.replies().byte(encrypt ? 'S' : 'N');
        channel_.flush();
        if (encrypt) wire_->encrypt();
    }
}

std::optional<sql::session_options> connection::start() {
    auto message = read_first_messages();
    if (!message) return std::nullopt;
    asked_.user = message->parameter("user");
    asked_.database = message->parameter("database");
    asked_.application_name = message->parameter("application_name");
    asked_.client_address = peer_.text;
    require_tls();
    if (!peer_.on_socket_file) require_key_exchange(context_, *wire_);
    refuse_if_draining(context_, peer_);
    if (message->minor > 0 || !message->unknown_options.empty()) {
        channel_.replies().negotiate_protocol_version(message->unknown_options);
        message->minor = 0;
        message->unknown_options.clear();
    }
    identify_client(*message);
    bool const has_ticket = !message->parameter(ticket_parameter).empty();
    bool const may_be_forwarded = context_.store.replica() && !message->parameter("phantomdb.on_follower").empty();
    if (may_be_forwarded && !has_ticket && context_.access->has_rules() &&
        context_.store.replica()->outdated_node() != raft::nobody)
        throw error(errc::invalid_authorization,
                    "a node of an earlier release cannot forward clients to a node with authentication rules")
            .with_hint("Upgrade all nodes.");
    // The rules of the node that the client has reached apply, wherever its session runs.
    if (context_.access->has_rules() || has_ticket) authenticate(has_ticket);
    if (!has_ticket && forward(*message)) return std::nullopt;
    if (!client_.is_authenticated) authenticate(may_be_forwarded);
    channel_.replies().authentication_ok();
    require_session_room(context_, client_.user);
    token_expires_s_ = client_.identity.expires_s;
    sql::session_options options = session_options_of(*message, client_.user, client_.address);
    options.identity = std::make_shared<sql::client_identity const>(client_.identity);
    return options;
}

void connection::identify_client(startup_message const& message) {
    if (asked_.user.empty())
        throw error(errc::invalid_authorization, "no PostgreSQL user name specified in startup packet");
    client_ = {asked_.user,          asked_.database.empty() ? asked_.user : asked_.database,
               peer_.text,           peer_.local,
               peer_.on_socket_file, identity_of(*wire_)};
    auto const* const socket = dynamic_cast<socket_transport const*>(wire_.get());
    if (socket != nullptr && peer_.on_socket_file && (context_.access->has_rules() || context_.store.replica()))
        client_.identity.system_user = env::peer_user_name(socket->socket().descriptor());
    if (std::ranges::none_of(message.parameters, [](auto const& entry) { return entry.first == ticket_parameter; }))
        return;

    auto described = context_.store.shared().tickets->redeem(message.parameter(ticket_parameter));
    if (!described || described->user != client_.user || described->database != client_.database)
        throw error(errc::invalid_authorization, "the ticket of a forwarded connection is not valid")
            .with_hint("Connect again.");
    if (!peer_.local && !client_.identity.is_encrypted() && !described->is_authenticated) {
        if (auto const rule = context_.access->rule_for(*described); rule && rule->method == "oauth")
            throw error(errc::invalid_authorization, "OAuth bearer authentication requires TLS on the leader");
    }
    client_ = std::move(*described);
    if (!context_.access->has_rules()) client_.is_local = client_.is_local && peer_.local;
    asked_.client_address = client_.address;
}

void connection::require_tls() const {
    auto const* const socket = dynamic_cast<socket_transport const*>(wire_.get());
    if ((socket != nullptr && socket->encrypted()) || !needs_tls(context_, peer_)) return;
    std::string const wanted = context_.store.setting("phantomdb.require_tls");
    throw error(errc::invalid_authorization, "this server takes connections over TLS only")
        .with_detail("phantomdb.require_tls is \"" + wanted + "\", and the connection is not encrypted.")
        .with_hint(wire_->can_encrypt() ? "Connect with sslmode=require."
                                        : "Start the server with --tls-cert and --tls-key, which it lacks.");
}

bool connection::wants_leader(startup_message const& message) const {
    std::string_view constexpr mode_name = "phantomdb.on_follower", reads_name = "phantomdb.read_consistency";
    std::string mode, reads;
    auto const look = [&](std::string_view name, std::string_view text) {
        if (name == mode_name) mode = text;
        if (name == reads_name) reads = text;
    };
    for (auto const& [name, text] : read_command_line_options(message.parameter("options"))) look(name, text);
    for (auto const& [name, text] : message.parameters) look(name, text);
    if (!mode.empty()) return mode == "forward";
    return reads != "local" && reads != "salvage" && reads != "salvage_partial" &&
           sql::forwards_sessions(context_.store);
}

bool connection::forward(startup_message const& message) {
    cluster::replica* const replica = context_.store.replica();
    auto* const client = dynamic_cast<socket_transport*>(wire_.get());
    if (replica == nullptr || client == nullptr || !wants_leader(message)) return false;
    if (context_.forwarded.count() >= context_.sessions.capacity())
        throw error(errc::too_many_connections, "sorry, too many clients already");
    forwarded_connections::membership member(context_.forwarded);

    // Where nobody leads, or the leader has just gone, the next one is about to be found.
    auto const until = std::chrono::steady_clock::now() + sql::cluster_timeout(context_.store);
    std::optional<reached_server> there;
    cluster::leader_place leader;
    std::optional<sql::access::ticket_reply> reply;
    while (!there) {
        leader = replica->leader();
        if (leader.is_self && replica->takes_writes()) return false;
        auto const left =
            std::chrono::duration_cast<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
        if (stopping_ || left.count() <= 0) {
            throw error(sqlstate("57P03"), "the leader of the cluster cannot be reached from this node")
                .with_detail(leader.node == 0 ? "There is no leader at the moment."
                                              : "Node " + std::to_string(leader.node) + " is the leader.")
                .with_hint(
                    leader.node != 0 && !leader.is_self && leader.clients.empty()
                        ? "Start that node with --cluster-clients, so that this one knows where clients reach it."
                        : "Try again.");
        }
        if (leader.node != 0 && !leader.is_self && !leader.clients.empty())
            there = reach_server(leader.clients, left, tls_groups_of(context_));
        if (there) {
            // A leader of an earlier release has no rules, and takes no tickets.
            reply = replica->leader_lacks_group_calls() ? sql::access::ticket_reply()
                                                        : sql::request_ticket(context_.store, client_);
            if (!reply || replica->leader().node != leader.node) there.reset();
        }
        if (!there) std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    require_safe_hop(*there, leader.node, leader.clients, *reply);
    channel_.flush();
    context_.log.write(log_level::info, "connection passed on",
                       {{"client", peer_.text}, {"node", leader.node}, {"address", leader.clients}});
    relay::hooks with;
    with.stopping = [this] { return stopping_.load(); };
    with.is_shed = [this] { return is_shed(context_, peer_); };
    with.still_leads = [replica, node = leader.node] { return replica->leader().node == node; };
    with.started = [&](backend_stream const& said) {
        started_ = true;
        ++context_.counters.connections;
        if (auto const key = said.cancel_key()) member.is_known_as(*key, leader.clients);
    };
    with.farewell = [](error const& why) {
        reply_buffer bytes;
        bytes.failure(why, error_severity::fatal);
        return bytes.bytes();
    };
    relay(*client, *there->wire, std::move(with))
        .run(forwarded_startup(message, reply->ticket) + channel_.take_unread());
    context_.log.write(log_level::info, "forwarded connection ended", {{"client", peer_.text}, {"node", leader.node}});
    return true;
}

void connection::require_safe_hop(reached_server const& there, std::uint64_t node, std::string const& address,
                                  sql::access::ticket_reply const& reply) const {
    bool const has_rules = client_.is_authenticated || reply.has_rules;
    if (has_rules && reply.ticket.empty())
        throw error(errc::feature_not_supported, "the leader's release does not support authentication rules")
            .with_hint("Upgrade it.");
    if (there.loopback && !peer_.local && !has_rules) {
        throw error(errc::invalid_authorization,
                    "a connection from another machine is not forwarded to a loopback address")
            .with_detail("Node " + std::to_string(node) + " is reached at " + address +
                         ", where it trusts every client.")
            .with_hint("Start it with --cluster-clients and an address that other machines reach.");
    }
    if (client_.identity.is_encrypted() && !there.wire->encrypted() && !there.loopback) {
        throw error(errc::invalid_authorization, "an encrypted connection is not forwarded to a node without TLS")
            .with_hint("Start node " + std::to_string(node) + " with --tls-cert and --tls-key.");
    }
    bool const uses_tls = there.wire->encrypted() || !reply.certificates.empty();
    if (has_rules && uses_tls && !reply.certificates.contains(there.wire->peer_fingerprint()))
        throw error(errc::invalid_authorization,
                    "the server at " + address + " does not show the certificate of node " + std::to_string(node));
    require_key_exchange(context_, *there.wire);
}

void connection::authenticate(bool is_forwarded) {
    catch_up_for_login(context_.store.replica());
    // A forwarded client has seen the other node's certificate.
    auto const* const socket = is_forwarded ? nullptr : dynamic_cast<socket_transport const*>(wire_.get());
    wire_credentials proof(channel_, client_.user, context_.mock_secret, socket ? socket->certificate_hash() : "");
    context_.access->authenticate(context_, client_, proof);
    client_.is_authenticated = true;
}

/// Gives the cluster a moment to settle.
template <class Condition>
void connection::wait_while(Condition unsettled) const {
    auto const until = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    while (unsettled() && !stopping_ && std::chrono::steady_clock::now() < until) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

/// Between two transactions of a connection that was made to the leader: ends it where another node leads now. It does not wait for
/// the next sweep: writes refused with 25006 would leave a pool with this connection.
void connection::end_if_deposed(cluster::replica const& replica) {
    if (!needs_leadership_ || replica.takes_writes()) return;
    wait_while([&] { return !replica.takes_writes() && replica.leader().node == 0; });
    if (replica.leader().node != 0) end_where_deposed(replica.takes_writes());
}

void connection::converse(sql::session_options options) {
    std::string const user = options.user, database = options.database;
    auto const* const replica = context_.store.replica();
    options.on_terminate = [this] {
        stopping_ = true;
        wire_->stop_reading();
    };
    options.on_temporary_file = [&events = context_.log](std::string_view path, std::uint64_t bytes) {
        events.write(log_level::info, "temporary file",
                     {{"path", std::string(path)}, {"bytes", static_cast<std::int64_t>(bytes)}});
    };
    options.on_logged_statement = [this](std::string_view text) {
        context_.log.write(log_level::info, "statement", session_->log_subject(), {{"statement", loggable(text)}});
    };
    // A node that was elected just now takes writes in a moment. Whoever looks for the leader would pass it by.
    if (replica != nullptr) wait_while([&] { return !replica->takes_writes() && replica->leader().is_self; });
    bool const leads = replica != nullptr && replica->takes_writes();  // before the session looks: it tells the client
    shorten_application_name(options.application_name, channel_.replies());
    std::optional<client_faults> faults;
    if (context_.faults) faults.emplace(*context_.faults, options);
    conversation_options protocol = context_.options;
    protocol.is_replication = options.is_replication;
    sql::session session(context_.store, std::move(options));
    session.set_server_address(local_address_of(*wire_));
    needs_leadership_ = (leads || replica == nullptr) && !session.writes_anywhere();
    needs_some_leader_ = (leads || replica == nullptr) && sql::has_default_follower_mode(context_.store, session.id());
    std::int32_t cancel_key = 0;
    std::memcpy(&cancel_key, sql::random_bytes(sizeof cancel_key).data(), sizeof cancel_key);
    session_registry::membership const member(context_.sessions, session, cancel_key);
    {
        std::lock_guard const lock(session_mutex_);
        session_ = &session;
    }
    /// No `stop` reaches the session once it begins to end.
    struct farewell {
        connection& from;
        std::int32_t id;
        ~farewell() {
            std::lock_guard const lock(from.session_mutex_);
            from.session_ = nullptr;
            from.context_.log.write(log_level::info, "session ended", {{"session", id}});
        }
    } const at_end{*this, session.id()};

    started_ = true;
    ++context_.counters.connections;
    context_.log.write(
        log_level::info, "session started",
        {{"session", session.id()}, {"client", client_.address}, {"user", user}, {"database", database}});
    conversation talk(session, channel_, context_.log, context_.counters, faults ? &*faults : nullptr, protocol);
    talk.greet(cancel_key);
    auto const must_end = [&](bool begins) {
        // Within a transaction the commit knows more.
        if (replica != nullptr && begins && session.status() == sql::transaction_status::idle) {
            end_if_deposed(*replica);
            if (is_shed(context_, peer_)) is_shed_ = true;
        }
        return stopping_ || deposed_ || is_shed_;
    };
    talk.run(must_end, [this] { return reason_to_end(); }, &is_at_rest_);
}

}  // namespace phantomdb::server
