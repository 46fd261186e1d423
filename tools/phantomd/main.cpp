/// phantomd: serves a data directory to PostgreSQL clients.
#include <phantomdb/base/config.hpp>
#include <phantomdb/cluster/options.hpp>
#include <phantomdb/env/address.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/models/onnx_session.hpp>
#include <phantomdb/server/background_log.hpp>
#include <phantomdb/server/faults.hpp>
#include <phantomdb/server/http/port.hpp>
#include <phantomdb/server/http/service.hpp>
#include <phantomdb/server/listener.hpp>
#include <phantomdb/server/monitoring.hpp>
#include <phantomdb/server/node_setup.hpp>
#include <phantomdb/server/started_cluster.hpp>
#include <phantomdb/sql/backups/archives.hpp>
#include <phantomdb/sql/scram_verifier.hpp>
#include <phantomdb/sql/shards/cluster_starter.hpp>
#include <phantomdb/sql/tls_settings.hpp>
#include <phantomdb/value/named_time_zone.hpp>

#include "first_password.hpp"
#include "heap_trimmer.hpp"
#include "key_options.hpp"
#include "maintenance.hpp"
#include "ping.hpp"
#include "platform.hpp"
#include "subscriptions.hpp"

#include <CLI/CLI.hpp>

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

namespace {

using namespace phantomdb;
using server::log_level;

struct command_line {
    std::filesystem::path data, port_file, tls_certificate, tls_key, first_password_file;
    std::string backup, restore, check, since, archive, until, encrypt;
    master_key key;
    bool ends_archiving = false;
    server::listener_options listening;
    std::optional<std::vector<std::string>> listen;  ///< what is not said here is in the configuration
    std::optional<std::size_t> max_connections;
    bool has_socket_option = false;
    bool has_configured_hosts = false;  ///< The setting `listen_addresses` decides where to listen.
    server::authentication who_must_authenticate = server::authentication::automatic;
    server::log_format format = server::log_format::text;
    log_level level = log_level::info;
    std::optional<std::int64_t> slow_ms;
    std::int64_t login_timeout_s = 60, drain_s = 0;
    std::optional<std::string> http, ping, can_stop;
    server::http::service_options web;
    bool synchronous_commit = true;
    std::vector<std::string> settings;
    std::optional<std::uint64_t> fault_seed;
    std::vector<std::string> fault_kinds;
    bool stops_at_eof = false;
    cluster::cluster_words cluster;
    std::atomic<bool> node_failed{false};  ///< it takes no part in its cluster any more
};

constexpr char const* first_help = R"help(Example: start one server, then connect to it from another terminal:
  phantomd --data shop.phantom --listen 127.0.0.1:5433
  psql -h 127.0.0.1 -p 5433 -U postgres

Serves a PhantomDB data directory over PostgreSQL's protocol.)help";

constexpr char const* more_help = R"help(
If the data directory has a pg_hba.conf, that file decides who may connect. Otherwise:
Local clients (loopback and Unix socket) are trusted until a role has a password, and local superusers until a superuser
has one. From then on, and always for clients from other machines, SCRAM-SHA-256 is required. The first password comes
from --first-password-file or the variable PHANTOMDB_FIRST_PASSWORD; or set it before the server starts, or over a local
connection:
  phantomsql DIR -c "alter role postgres password '...'"

To back up or check a running server:
  psql -c "select phantomdb_backup('/path/file')"
  psql -c "select * from phantomdb_check()"

A cluster of three nodes, each with its own data directory; clients may connect to any of them:
  phantomd -D n1 --node-id 1 --peers 1=h1:7000,2=h2:7000,3=h3:7000 ...

Signals: on SIGTERM or SIGINT, /ready returns 503, the --drain time passes, a leader transfers its leadership, all
sessions end and the server stops. A second signal skips the wait. SIGHUP reloads settings, rules and certificates.
With NOTIFY_SOCKET set, systemd is notified when clients can connect and when the server stops.
Exit status: 0 after a clean stop, 1 if the server could not start or stop (see standard error).
--backup and --restore: 0 on success, 1 on failure.
--check: 0 if no problem was found, 1 if problems are listed on standard output, 2 if the check could not run.)help";

/// An option that takes one of a few words.
template <class T>
void add_choice(CLI::App& app, std::string const& name, T& into, std::map<std::string, T> const& choices,
                std::string const& help) {
    std::vector<std::string> words;
    for (auto const& [word, meaning] : choices) words.push_back(word);
    app.add_option_function<std::string>(
           name, [&into, choices](std::string const& word) { into = choices.at(word); }, help)
        ->check(CLI::IsMember(words));
}

void describe_http(CLI::App& app, command_line& line) {
    app.add_option_function<std::string>(
           "--http", [&line](std::string const& address) { line.http = address; },
           "host:port for the console, SQL over HTTP, /health, /ready and /metrics; '' turns HTTP off. Default: "
           "127.0.0.1:8432 or one of the next ports. A non-loopback address requires TLS and a password")
        ->group("HTTP");
    app.add_option("--http-name", line.web.names,
                   "a host name that browsers use for this server, besides localhost; may be repeated")
        ->group("HTTP");
    app.add_option("--metrics", line.web.metrics_address,
                   "host:port for /health, /ready and /metrics alone, without TLS or a password")
        ->group("HTTP");
    app.add_option("--drain", line.drain_s, "seconds to keep serving after SIGTERM while /ready returns 503")
        ->check(CLI::Range(0, 3600))
        ->capture_default_str()
        ->group("HTTP");
    app.add_option_function<std::string>(
           "--ping", [&line](std::string const& address) { line.ping = address; },
           "request /ready at host:port (default: 127.0.0.1:8432) and exit with status 0 if the server is ready, else "
           "1")
        ->expected(0, 1)
        ->group("HTTP");
    app.add_option_function<std::string>(
           "--can-stop", [&line](std::string const& address) { line.can_stop = address; },
           "request /can-stop at host:port (default: 127.0.0.1:8432) and exit with status 0 if the cluster can do "
           "without that node, else 1")
        ->expected(0, 1)
        ->excludes("--ping")
        ->group("HTTP");
}

void describe_faults(CLI::App& app, command_line& line) {
    auto const take_seed = [&line](std::string const& said) {
        auto const read = std::from_chars(said.data(), said.data() + said.size(), line.fault_seed.emplace());
        if (read.ec != std::errc{} || read.ptr != said.data() + said.size())
            throw CLI::ValidationError("--faults", "the seed is a whole number, 0 or more");
    };
    auto* const faults = app.add_option_function<std::string>(
                                "--faults", take_seed,
                                "for testing applications: delay responses, drop connections, fail transactions with "
                                "40001 and lose responses to COMMIT, at random from this seed")
                             ->type_name("SEED")
                             ->excludes("--backup", "--restore", "--check", "--archive", "--no-archive")
                             ->group("Testing");
    app.add_option("--fault-kinds", line.fault_kinds, "inject only these faults (comma-separated)")
        ->delimiter(',')
        ->check(CLI::IsMember({"late_answer", "dropped_connection", "conflict", "lost_answer"}))
        ->needs(faults)
        ->group("Testing");
    app.add_flag("--stop-at-eof", line.stops_at_eof, "stop when standard input ends, as it does when a test is killed")
        ->group("Testing");
}

server::fault_options fault_options_of(command_line const& line) {
    auto const is_wanted = [&](char const* kind) {
        return line.fault_kinds.empty() || std::ranges::count(line.fault_kinds, kind) > 0;
    };
    return {*line.fault_seed, is_wanted("late_answer"), is_wanted("dropped_connection"), is_wanted("conflict"),
            is_wanted("lost_answer")};
}

void stop_at_end_of_input() {
    std::thread([] {
        char ignored[256];
        for (ssize_t count = 1; count > 0 || (count < 0 && errno == EINTR);)
            count = ::read(STDIN_FILENO, ignored, sizeof ignored);
        request_stop();
    }).detach();
}

void describe(CLI::App& app, command_line& line) {
    app.description(first_help);
    app.allow_windows_style_options(false);  // A path may begin with a slash.
    app.footer(more_help);
    app.set_version_flag("--version", std::string("phantomd ") + version_text);
    app.add_option("--data,-D", line.data, "data directory; created if it does not exist");
    auto* backup = app.add_option("--backup", line.backup,
                                  "back up the data directory to this file, which must not exist, and exit");
    auto* restore = app.add_option(
        "--restore", line.restore,
        "create the data directory from this backup file or archive URL, and exit; with --node-id and --peers, "
        "for the first node of a new cluster");
    auto* check = app.add_option("--check", line.check, "check the integrity of this data directory, and exit");
    auto const not_empty = [](std::string const& said) { return said.empty() ? "must not be empty" : ""; };
    app.add_option("--since", line.since, "write only what has changed since this earlier backup")->needs(backup);
    auto* archived = app.add_option("--archive", line.archive,
                                    "archive all commits to this directory, s3:// URL or file:// URL from now on; with "
                                    "--restore: replay the commits archived there");
    archived->check(not_empty)->excludes(backup)->excludes(check);
    app.add_flag("--no-archive", line.ends_archiving, "stop copying commits to an archive")
        ->excludes(archived, backup, restore, check);
    app.add_option("--until", line.until, "do not restore commits after this time, for example '2026-03-01 14:30+01'")
        ->check(not_empty)
        ->needs(restore);
    backup->excludes(restore);
    check->excludes(backup)->excludes(restore);
    app.add_option_function<std::vector<std::string>>(
        "--listen", [&line](std::vector<std::string> const& said) { line.listen = said; },
        "host:port to listen on, may be repeated; port 0 picks a free port; '' for none. Default: listen_addresses and "
        "port in phantomdb.conf, or 127.0.0.1:5432");
    app.add_option("--socket-dir", line.listening.socket_folder, "directory for the Unix socket, .s.PGSQL.<port>");
    add_choice(
        app, "--auth", line.who_must_authenticate,
        {{"auto", server::authentication::automatic},
         {"trust", server::authentication::trust},
         {"scram", server::authentication::scram}},
        "which clients need a password: auto (the default; see below), trust (no local client), scram (all clients)");
    app.add_option(
        "--first-password-file", line.first_password_file,
        "if no superuser has a password yet, set the password of the role postgres to the first line of this file");
    app.add_option("--max-connections", line.max_connections,
                   "maximum number of concurrent sessions (max_connections; default: 100)")
        ->check(CLI::Range(1, 100000));
    app.add_option("--login-timeout", line.login_timeout_s, "seconds a client may take to log in")
        ->check(CLI::Range(1, 3600))
        ->capture_default_str();
    auto* certificate = app.add_option("--tls-cert", line.tls_certificate, "certificate (PEM) for TLS connections");
    auto* key = app.add_option("--tls-key", line.tls_key, "key (PEM) of the certificate");
    certificate->needs(key);
    key->needs(certificate);
    app.add_option("--port-file", line.port_file, "file to write the port to once clients can connect");
    add_choice(app, "--log-format", line.format,
               {{"text", server::log_format::text}, {"json", server::log_format::json}},
               "format of the log, which has one line per event on standard error (default: text)");
    add_choice(app, "--log-level", line.level,
               {{"debug", log_level::debug},
                {"info", log_level::info},
                {"warning", log_level::warning},
                {"error", log_level::error}},
               "minimum level to log (default: info)");
    app.add_option("--log-slow-ms", line.slow_ms,
                   "log statements that take this many milliseconds or more (log_min_duration_statement)");
    app.add_flag_callback(
        "--no-synchronous-commit", [&line] { line.synchronous_commit = false; },
        "acknowledge commits before they are on disk (a crash may lose the last ones)");
    app.add_option("--set,-c", line.settings,
                   "NAME=VALUE: a setting, which overrides phantomdb.conf in the data directory; may be repeated");
    add_key_options(app, line.key);
    app.add_option("--encrypt", line.encrypt, "create the data directory as an encrypted copy of this one, and exit")
        ->check(not_empty)
        ->excludes(backup, restore, check)
        ->group("Encryption");
    describe_http(app, line);
    describe_faults(app, line);
    for (cluster::cluster_option const& option : cluster::cluster_option_table) {
        app.add_option_function<std::string>(
               "--" + std::string(option.name),
               [&line, name = option.name](std::string const& said) { line.cluster.on_command_line(name, said); },
               std::string(option.help) + "; in phantomdb.conf: " + option.name_in_file())
            ->group("Cluster");
    }
}

/// What --set says.
std::map<std::string, std::string> settings_of(command_line const& line) {
    std::map<std::string, std::string> made;
    for (auto const& said : line.settings) {
        auto const equal = said.find('=');
        if (equal == std::string::npos) {
            throw error(errc::invalid_parameter_value, "--set \"" + said + "\" has no value")
                .with_hint("Use --set NAME=VALUE.");
        }
        made[said.substr(0, equal)] = said.substr(equal + 1);
    }
    return made;
}

net::tls_policy tls_policy_of(command_line const& line) {
    return sql::tls_policy_of(sql::configuration(line.data.string(), settings_of(line)));
}

/// Where to listen, and for how many: as options say, or else the configuration.
void configure_listening(command_line& line) {
    sql::configuration const files(line.data.string(), settings_of(line));
    line.listening.max_connections =
        line.max_connections.value_or(static_cast<std::size_t>(files.number("max_connections")));
    line.has_socket_option = !line.listening.socket_folder.empty();
    if (!line.has_socket_option) line.listening.socket_folder = files.value("unix_socket_directories");
    if (line.listen) {
        line.listening.addresses = *line.listen;
    } else {
        line.listening.addresses.clear();
        line.has_configured_hosts = files.now()->values.contains("listen_addresses");
        std::string const hosts = line.has_configured_hosts ? files.value("listen_addresses") : "127.0.0.1";
        std::istringstream names(hosts);
        for (std::string name; std::getline(names, name, ',');) {
            std::erase(name, ' ');
            if (name.empty()) continue;
            auto const address =
                env::parse_address(name == "*" ? "0.0.0.0" : name, static_cast<std::uint16_t>(files.number("port")));
            if (!address)
                throw error(errc::invalid_parameter_value,
                            "\"" + name + "\" in listen_addresses is not a valid address");
            line.listening.addresses.push_back(env::text_of(*address));
        }
    }
    std::erase(line.listening.addresses, "");
}

server::http::service_options http_options(command_line const& line) {
    auto options = line.web;
    options.tls = line.listening.tls;
    options.patience = line.listening.login_timeout;
    if (line.http && !line.http->empty()) options.addresses = {*line.http};
    // Who serves on a Unix socket alone may rely on its folder's permissions, and gets no other way in unasked.
    if (line.http || line.listening.addresses.empty()) return options;
    options.is_optional = true;
    for (int number = server::http::default_port; number < server::http::default_port + 10; ++number) {
        std::string const port = ':' + std::to_string(number);
        auto const has_port = [&](std::string const& address) { return address.ends_with(port); };
        if (std::ranges::none_of(line.listening.addresses, has_port)) options.addresses.push_back("127.0.0.1" + port);
    }
    return options;
}

/// Names the settings that somebody relies on and that do nothing.
void warn_of_vain_settings(command_line const& line, server::event_log& log) {
    sql::configuration const files(line.data.string(), settings_of(line));
    for (auto const& [name, said] : files.now()->values) {
        auto const* const known = sql::find_setting(name);
        if (name == "phantomdb.home_region" || name == "phantomdb.survive") {
            log.write(log_level::warning, "setting without effect",
                      {{"name", name}, {"file", said.file}, {"next", "set goals with phantom.set_goal"}});
        }
        if (!known || !known->is_vain(said.text)) continue;
        log.write(log_level::warning, "setting without effect", {{"name", known->name}, {"file", said.file}});
    }
}

/// What the command line and the configuration say of a cluster.
std::optional<cluster::cluster_options> cluster_of(command_line const& line) {
    return cluster::read_cluster_options(server::with_started_cluster(line.cluster, line.data));
}

std::shared_ptr<cluster::replica_options const> replica_of(cluster::cluster_options member, command_line& line,
                                                           server::event_log& log) {
    if (member.clients.empty() && !line.listening.addresses.empty()) {
        auto const first = env::parse_address(line.listening.addresses.front());
        if (first && first->port != 0 && !cluster::detail::is_any_host(first->host))
            member.clients = env::text_of(*first);
    }
    // A node that cannot take part must not look as if it did.
    return server::logged_replica(std::move(member), log, [&line] {
        line.node_failed = true;
        request_stop();
    });
}

/// Opening replays the log, which can take a while: says so once a second.
sql::instance open_store(command_line& line, server::event_log& log, server::background_log& background,
                         server::http::service& web) {
    sql::instance_options options;
    if (auto member = cluster_of(line)) {
        options.replica = replica_of(std::move(*member), line, log);
    } else if (!line.fault_seed) {
        options.starter = std::make_shared<sql::cluster_starter>([&line, &log](std::string_view address) {
            return replica_of(server::configure_first_node(line.data, address), line, log);
        });
    }
    options.synchronous_commit = line.synchronous_commit;
    options.settings = settings_of(line);
    if (line.slow_ms) options.settings["log_min_duration_statement"] = std::to_string(*line.slow_ms);
    // A value from the configuration files must not be repeated here, or it would hide later changes to those files.
    if (line.max_connections) options.settings["max_connections"] = std::to_string(*line.max_connections);
    if (line.has_socket_option) options.settings["unix_socket_directories"] = line.listening.socket_folder.string();
    std::string addresses;
    for (auto const& text : line.listening.addresses) {
        auto const address = env::parse_address(text);
        addresses += (addresses.empty() ? "" : ", ") + (address ? address->host : text);
        if (line.listen && address && &text == &line.listening.addresses.front())
            options.settings["port"] = std::to_string(address->port);
    }
    if (!line.has_configured_hosts) options.settings["listen_addresses"] = addresses;
    auto last = std::chrono::steady_clock::now();
    options.progress = [&log, &web, last](std::string_view step, std::uint64_t done, std::uint64_t total) mutable {
        std::string const obstacle =
            std::string(step) + (done == 0 || total == 0 ? "" : ' ' + std::to_string(done * 100 / total) + " %");
        web.set_obstacle(obstacle);
        auto const now = std::chrono::steady_clock::now();
        if (total == 0 || (now - last < std::chrono::seconds(1) && done != total)) return;
        last = now;
        log.write(log_level::info, "opening", {{"step", step}, {"done", done}, {"total", total}});
        notify_supervisor("STATUS=" + obstacle);
    };
    options.on_background_event = [&background](mvcc::background_event const& event) { background.write(event); };
    return sql::instance::open(line.data, std::move(options));
}

/// The last of a clean stop. A log that is not put away is replayed by the next start, so this may fail.
void put_log_away(sql::instance& store, server::event_log& log) {
    try {
        store.checkpoint();
    } catch (error const& failure) {
        log.write(log_level::warning, "no checkpoint at the stop",
                  {{"sqlstate", failure.code.view()}, {"message", failure.message}});
    }
}

/// Appears complete or not at all, for whoever waits for it.
void write_port_file(std::filesystem::path const& path, int port) {
    auto const unfinished = path.string() + ".part";
    std::ofstream file(unfinished);
    file << port << '\n';
    file.close();
    std::error_code failed;
    if (file) std::filesystem::rename(unfinished, path, failed);
    if (!file || failed) throw error(errc::io_error, "could not write the port file \"" + path.string() + "\"");
}

/// Where a missing password is in the way, also names the way to give one that suits a container.
server::listener open_listener(server::server_context& context, command_line const& line) {
    try {
        return server::listener(context, line.listening);
    } catch (error& failure) {
        if (failure.code == errc::invalid_authorization)
            failure.hint += " Or start with --first-password-file, or with the variable PHANTOMDB_FIRST_PASSWORD.";
        throw;
    }
}

/// Returns the psql command that reaches the listener's first address from this machine.
std::string psql_command(server::listener const& listener, server::listener_options const& options) {
    std::string host = std::filesystem::absolute(options.socket_folder.empty() ? "." : options.socket_folder).string();
    if (auto const address = env::parse_address(listener.addresses().front()); address && !options.addresses.empty())
        host = address->host == "0.0.0.0" ? "127.0.0.1" : address->host == "::" ? "::1" : address->host;
    return "psql -h " + host + " -p " + std::to_string(listener.port()) + " -U postgres";
}

int serve(command_line& line, server::event_log& log) {
    set_startup_signals();
    phantomd::heap_trimmer const trimmer;
    auto const begun = std::chrono::steady_clock::now();
    auto const data = std::filesystem::absolute(line.data).string();
    log.write(log_level::info, "starting", {{"version", version_text}, {"pid", env::process_id()}, {"data", data}});
    std::error_code unreadable;  // Opening the directory reports this.
    bool const is_first_start = !std::filesystem::exists(line.data / "log", unreadable) &&
                                !std::filesystem::exists(line.data / "store", unreadable);
    auto const first_password = read_first_password(line.first_password_file);
    std::optional<server::tls_identity> identity;
    if (!line.tls_certificate.empty()) identity.emplace(line.tls_certificate, line.tls_key);
    configure_listening(line);
    warn_of_vain_settings(line, log);
    if (line.fault_seed) {
        if (cluster_of(line)) {
            throw error(errc::feature_not_supported, "a node of a cluster cannot be started with --faults")
                .with_hint("Start a single server.");
        }
        server::fault_source::claim_directory(line.data);
    }
    line.listening.login_timeout = std::chrono::seconds(line.login_timeout_s);
    line.listening.tls = identity ? &*identity : nullptr;

    server::http::service web(http_options(line), log);
    line.listening.hands_over = true;
    line.listening.on_drain = [&] {
        web.set_obstacle(line.node_failed ? "node failed" : "stopping");
        notify_supervisor("STOPPING=1\nSTATUS=stopping");
        return std::chrono::seconds(line.node_failed ? 0 : line.drain_s);
    };

    server::background_log background(log);
    sql::instance store = open_store(line, log, background, web);
    std::optional<server::fault_source> faults;
    if (line.fault_seed) {  // at once: opening has removed the mark, and this writes it again
        faults.emplace(fault_options_of(line), line.data);
        log.write(log_level::warning, "making faults on purpose", {{"seed", std::to_string(*line.fault_seed)}});
    }
    if (first_password) set_first_password(store, *first_password, log);
    server::server_context context{.store = store,
                                   .log = log,
                                   .who_must_authenticate = line.who_must_authenticate,
                                   .sessions = server::session_registry(line.listening.max_connections),
                                   .counters = {},
                                   .mock_secret = sql::random_bytes(32),
                                   .faults = faults ? &*faults : nullptr};
    server::monitoring const monitored(context, line.listening.tls);
    if (!identity && store.setting("phantomdb.require_tls") != "off") {
        log.write(log_level::warning, "TLS is required, and there is no certificate",
                  {{"next", "start with --tls-cert and --tls-key; until then clients are refused"}});
    }
    server::listener listener = open_listener(context, line);
    server::http::service::attachment const attachment(web, context);
    web.set_obstacle({});
    auto const took = std::chrono::steady_clock::now() - begun;
    for (auto const& address : listener.addresses()) log.write(log_level::info, "listening", {{"address", address}});
    if (find_named_time_zone("Europe/London") == nullptr) {
        log.write(
            log_level::warning, "no time zones by name",
            {{"hint", "Install tzdata: clients that send a TimeZone such as Europe/London are refused without it."}});
    }
    if (is_first_start) {
        log.write(log_level::info, "how to connect",
                  {{"command", psql_command(listener, line.listening)}, {"console", web.console_url()}});
    }
    log.write(log_level::info, "ready",
              {{"port", listener.port()},
               {"milliseconds", std::chrono::duration_cast<std::chrono::milliseconds>(took).count()},
               {"console", web.console_url()},
               {"metrics", web.metrics_url()}});
    if (!line.port_file.empty()) write_port_file(line.port_file, listener.port());
    notify_supervisor("READY=1\nSTATUS=serving at " + listener.addresses().front());

    auto subscriptions = std::make_optional<subscription_runner>(store, log);
    if (line.stops_at_eof) stop_at_end_of_input();
    bool const sessions_ended = listener.run();
    subscriptions.reset();
    bool const clean = web.stop() && sessions_ended;
    auto const stored = store.counters();
    log.write(log_level::info, "stopped",
              {{"connections", context.counters.connections.load()},
               {"refused", context.counters.refused.load()},
               {"statements", context.counters.statements.load()},
               {"errors", context.counters.errors.load()},
               {"commits", stored.commits},
               {"rollbacks", stored.rollbacks},
               {"cache_hits", stored.cache_hits},
               {"cache_misses", stored.cache_misses}});
    if (!line.port_file.empty()) std::filesystem::remove(line.port_file);
    if (!clean) {
        // What was acknowledged is in the log on disk; the threads that don't end may still use everything else.
        log.write(log_level::error, "some statements did not end");
        log.flush();
        std::_Exit(1);
    }
    put_log_away(store, log);
    return line.node_failed ? 1 : 0;
}

/// Warns of the options that `task`, which exits without serving, does not use.
void warn_of_unused_options(CLI::App const& app, std::string_view task, std::set<std::string> const& used) {
    for (CLI::Option const* const option : app.get_options()) {
        std::string const name = option->get_name();
        bool const is_used = name == task || option->get_group() == "Encryption" || used.contains(name) ||
                             used.contains(option->get_group());
        if (option->count() > 0 && !is_used)
            std::cerr << "phantomd: warning: " << name << " has no effect with " << task << '\n';
    }
}

}  // namespace

int main(int argument_count, char* arguments[]) {
    prepare_process();
    phantomdb::models::disable_onnx_telemetry();
    command_line line;
    CLI::App app;
    describe(app, line);
    try {
        app.parse(argument_count, arguments);
    } catch (CLI::ParseError const& said) {
        return app.exit(said) == 0 ? 0 : 1;
    }
    if (auto const& address = line.ping ? line.ping : line.can_stop) {
        return ping(address->empty() ? "127.0.0.1:" + std::to_string(server::http::default_port) : *address,
                    line.ping ? "/ready" : "/can-stop");
    }
    if (!line.check.empty()) {
        warn_of_unused_options(app, "--check", {});
        return check(line.check, line.key);
    }
    if (line.data.empty()) {
        std::cerr << "phantomd: --data is required\nRun with --help for more information.\n";
        return 1;
    }
    if (!line.backup.empty()) {
        warn_of_unused_options(app, "--backup", {"--data", "--since"});
        return backup(line.data, line.backup, line.since, line.key);
    }
    if (!line.encrypt.empty()) {
        warn_of_unused_options(app, "--encrypt", {"--data"});
        return encrypt_copy(line.encrypt, line.data, line.key);
    }
    if (!line.restore.empty()) {
        warn_of_unused_options(
            app, "--restore",
            {"--data", "--archive", "--until", "Cluster", log_archive::is_url(line.restore) ? "--set" : "--data"});
        return restore(line.restore, line.data, line.archive, line.until, line.cluster, line.key,
                       [&] { return tls_policy_of(line); });
    }
    server::event_log log(line.format, line.level);
    try {
        auto const keys = encryption::unlock(line.data.string(), line.key.get());
        if (line.ends_archiving || !line.archive.empty())
            sql::backups::choose_archive(line.data.string(), line.archive, tls_policy_of(line),
                                         cluster_of(line).has_value());
        return serve(line, log);
    } catch (error const& failure) {
        log.write(log_level::error, "failed",
                  {{"sqlstate", failure.code.view()},
                   {"message", failure.message},
                   {"detail", failure.detail},
                   {"hint", failure.hint}});
    } catch (std::exception const& failure) {
        log.write(log_level::error, "failed", {{"message", failure.what()}});
    }
    return 1;
}
