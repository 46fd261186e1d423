/// @file Defines how `open_options::cluster` makes a program a node of a cluster.
///
/// 1. The options are translated to phantomd's flags, and validated by the same code before any file is created.
/// 2. The directory is opened with a replica, which waits until the cluster has a catalog.
/// 3. Shards are enabled if the options request them. `untyped_database` then migrates.
/// 4. When the last handle is destroyed, a leader transfers its leadership.
#pragma once

#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/database/node_opener.hpp>
#include <phantomdb/database/node_transactions.hpp>
#include <phantomdb/server/background_log.hpp>
#include <phantomdb/server/hand_over.hpp>
#include <phantomdb/server/node_setup.hpp>
#include <phantomdb/server/program_node.hpp>
#include <phantomdb/sql/connection.hpp>
#include <phantomdb/sql/replica_node.hpp>
#include <phantomdb/sql/shards/cluster_goals.hpp>

#include <array>
#include <exception>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::server {

namespace {

/// A member of `node_options` with its flag in phantomd. An empty value is not passed on.
struct node_flag {
    std::string_view flag, member;
    std::string value;
};

std::array<node_flag, cluster::cluster_option_table.size()> node_flags_of(node_options const& options) {
    return std::to_array<node_flag>({{"node-id", "node", options.node == 0 ? "" : std::to_string(options.node)},
                                     {"peers", "peers", options.peers},
                                     {"join", "join", options.join},
                                     {"cluster-listen", "listen", options.listen},
                                     {"cluster-advertise", "advertise", options.advertise},
                                     {"cluster-clients", "clients", options.clients},
                                     {"cluster-name", "name", options.name},
                                     {"place", "place", options.place},
                                     {"cluster-tls-ca", "tls_ca", options.tls_ca},
                                     {"cluster-tls-cert", "tls_cert", options.tls_cert},
                                     {"cluster-tls-key", "tls_key", options.tls_key}});
}

/// Replaces the flags in an error's text by the names that a program uses.
std::string with_member_names(std::string text) {
    for (node_flag const& option : node_flags_of({})) {
        std::string const flag = "--" + std::string(option.flag);
        for (std::size_t at = 0; (at = text.find(flag, at)) != std::string::npos;)
            text.replace(at, flag.size(), "cluster." + std::string(option.member));
    }
    return text;
}

/// The validated options. A second `open` of the directory in one process must have the same.
struct node_configuration {
    cluster::cluster_options member;
    std::map<std::string, std::string> settings;

    friend bool operator==(node_configuration const&, node_configuration const&) = default;
};

node_configuration read_node_configuration(std::string const& directory, node_options const& options) {
    if (options.shard_copies < 0) raise(errc::invalid_parameter_value, "cluster.shard_copies must not be negative");
    if (options.timeout.count < 0) raise(errc::invalid_parameter_value, "cluster.timeout must not be negative");
    cluster::cluster_words words;
    for (node_flag const& option : node_flags_of(options)) {
        if (!option.value.empty()) words.on_command_line(option.flag, option.value);
    }
    std::map<std::string, std::string> settings;
    for (sql::configuration_line const& line : sql::parse_configuration(options.settings, {})) {
        if (!line.problem.empty()) {
            throw error(errc::invalid_parameter_value,
                        "line " + std::to_string(line.line) + " of cluster.settings is invalid: " + line.problem)
                .with_hint("Write one \"name = value\" on each line, as in phantomdb.conf.");
        }
        if (!words.in_file(line.name, line.value)) settings[line.name] = line.value;
    }
    auto member = read_node_options(std::move(words), directory);
    if (!member) {
        throw error(errc::invalid_parameter_value, "the cluster options lack cluster.node")
            .with_hint("Specify this node's id in the cluster.");
    }
    return {*std::move(member), std::move(settings)};
}

/// A replica reports to its log until the directory has closed, so these logs last as long as the process.
event_log& program_node_log(bool is_verbose) {
    static event_log& all = *new event_log(log_format::text, log_level::info);
    static event_log& errors = *new event_log(log_format::text, log_level::error);
    return is_verbose ? all : errors;
}

/// Typed transactions on this node write through the leader.
class program_node final : public sql::replica_node {
public:
    program_node(sql::instance::shared_state& state, node_configuration configuration, event_log& log)
        : replica_node(state), configuration_(std::move(configuration)), log_(log) {}
    ~program_node() override {
        try {
            hand_over(*shared().replica, log_);
        } catch (std::exception const&) {
            return;  // The other nodes elect a leader, as they do after a crash.
        }
    }

    node_configuration const& configuration() const { return configuration_; }

    bool writes_anywhere() const override { return true; }
    mvcc::transaction_options route(mvcc::transaction_options options) const override {
        options.may_be_remote = shared().replica->takes_writes() || shared().replica->leader_takes_calls();
        options.leader_timeout_ms =
            static_cast<std::uint32_t>(shared().configuration.number("phantomdb.cluster_timeout"));
        return options;
    }
    void prepare_schema_change(exec::sql_transaction& transaction, schema::catalog const& next,
                               exec::own_definitions const& changes) const override {
        sql::ddl::require_upgraded_nodes(*shared().replica);
        replica_node::prepare_schema_change(transaction, next, changes);
    }

private:
    node_configuration configuration_;
    event_log& log_;
};

std::unique_ptr<data_directory> start_program_node(std::string const& directory,
                                                   node_configuration const& configuration, event_log& log,
                                                   phantomdb::detail::cluster_deadline const& deadline) {
    sql::instance_options options;
    options.settings = configuration.settings;
    if (!sql::configuration(directory, options.settings).now()->values.contains("phantomdb.on_follower"))
        options.settings["phantomdb.on_follower"] = "serve";
    if (!std::filesystem::exists(std::filesystem::path(directory) / cluster::node_file::name)) {
        // The replica would report unusable certificates and addresses only after it has created its files.
        cluster::transport const trial(cluster::transport_options_of(configuration.member), {});
    }
    options.replica = logged_replica(configuration.member, log);
    options.on_background_event = [background = std::make_shared<background_log>(log)](auto const& event) {
        background->write(event);
    };
    std::string obstacle = "waiting for the other nodes";
    options.progress = [&](std::string_view step, std::uint64_t, std::uint64_t) {
        obstacle = step;
        log.write(log_level::info, "opening", {{"step", step}});
    };
    options.gives_up = [&] { return deadline.has_passed(); };
    try {
        auto opened = sql::open_unshared(directory, std::move(options));
        auto& shared = *static_cast<sql::instance::shared_state*>(opened->parts().sql_part.get());
        opened->parts().node = std::make_shared<program_node>(shared, configuration, log);
        return opened;
    } catch (error const& failure) {
        if (failure.code != errc::admin_shutdown) throw;
        throw error(errc::cannot_connect_now, "this node did not join its cluster within cluster.timeout")
            .with_detail("It was " + obstacle + '.')
            .with_hint("Start the other nodes, or raise cluster.timeout. Set cluster.logs to see refused connections.");
    }
}

/// Sets the goal `copies` unless the cluster has one, so that a restart does not undo an operator's choice.
void enable_shards(sql::instance const& node, int copies, phantomdb::detail::cluster_deadline const& deadline) {
    auto const attempt = [&] {
        data_directory::engine& parts = node.shared().engine;
        parts.group.await_reads();
        if (sql::read_goals(parts.view()).copies) return;
        sql::session_options session;
        session.settings.emplace_back("phantomdb.on_follower", "serve");
        phantomdb::connection(node, std::move(session))
            .run("select phantom.set_goal('copies', '" + std::to_string(copies) + "')");
    };
    deadline.retry(attempt, [](error const& failure) {
        // A goal cannot be set until every member has reported.
        return phantomdb::detail::is_transient(failure) || failure.code == errc::object_not_in_prerequisite_state;
    });
}

std::shared_ptr<data_directory> open_program_node(std::string const& directory, node_options const& options) try {
    phantomdb::detail::cluster_deadline const deadline(options.timeout);
    node_configuration const configuration = read_node_configuration(directory, options);
    auto opened = data_directory::share(directory, [&] {
        return start_program_node(directory, configuration, program_node_log(options.logs), deadline);
    });
    auto const* const node = dynamic_cast<program_node const*>(opened->parts().node.get());
    if (node == nullptr || node->configuration() != configuration) {
        throw error(errc::cant_change_runtime_param,
                    "this program has \"" + directory + "\" open with other cluster options")
            .with_hint("Pass the options where the database is first opened; later callers share them.");
    }
    if (options.shard_copies > 0) enable_shards(sql::instance::join(opened), options.shard_copies, deadline);
    return opened;
} catch (error& failure) {
    failure.message = with_member_names(failure.message);
    failure.hint = with_member_names(failure.hint);
    throw;
}

}  // namespace

}  // namespace phantomdb::server

bool phantomdb::detail::offer_cluster_nodes() {
    open_cluster_node = server::open_program_node;
    open_with_sql_library = [](std::string const& directory) { return sql::open_unshared(directory, {}); };
    return true;
}
