/// @file Defines the servers that a comparison starts: phantomd, and PostgreSQL or, where it is not installed, phantomd again.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cluster/real_cluster.hpp"
#include "compare/running/twin_databases.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

namespace phantomdb::compare {

/// Both are ended with this object.
class started_servers {
public:
    /// Without `with_postgres` the reference is phantomd with other plans: all tables are B+trees, and no index is there only for speed.
    /// Unless `groups` is 0, the subject is a cluster of three nodes whose tables are hashed over so many Raft groups.
    explicit started_servers(bool with_postgres = test::private_postgres::shared() != nullptr, int groups = 0)
        : groups_(groups) {
        start_subject();
        auto const to_cluster = [this](std::string const& database) {
            return cluster_->connection(++connections_ % 3 + 1) +
                   " sslmode=disable gssencmode=disable dbname=" + database;
        };
        pair_.subject = {groups != 0 ? to_cluster : connections_to(phantomd_), true, true};
        if (groups != 0) pair_.subject.count_waiters = [this] { return count_waiters(); };
        pair_.restart_subject = [this] { restart(); };
        if (with_postgres) {
            pair_.reference = {[](std::string const& database) {
                                   return test::private_postgres::shared()->connection(database) +
                                          " sslmode=disable gssencmode=disable options='-c jit=off'";
                               },
                               false, true};
            return;
        }
        // A server of its own, for sessions that define something wait for each other throughout a server.
        peer_ = std::make_unique<test::phantomd_server>(folder_ / "peer", options);
        pair_.reference = {connections_to(peer_), true, false};
    }
    started_servers(started_servers const&) = delete;
    started_servers& operator=(started_servers const&) = delete;

    server_pair const& pair() const { return pair_; }

    /// What the last phantomd that died had written to its log.
    std::string const& last_words() const { return last_words_; }

private:
    static inline std::vector<std::string> const options{"--set", "fsync=off", "--log-level", "error"};

    static std::function<std::string(std::string const&)> connections_to(
        std::unique_ptr<test::phantomd_server> const& server) {
        return [&server](std::string const& database) {
            return server->connection("sslmode=disable gssencmode=disable dbname=" + database);
        };
    }

    std::size_t count_waiters() {
        std::size_t count = 0;
        for (auto const& node : observers_)
            count += node->query("select 1 from pg_locks where not granted").rows.size();
        return count;
    }

    void start_subject() {
        if (groups_ == 0) {
            phantomd_ =
                std::make_unique<test::phantomd_server>(folder_ / ("data" + std::to_string(restarts_)), options);
            return;
        }
        std::vector<std::string> settings = test::steady_leader(options);
        settings.insert(settings.end(), {"--set", "phantomdb.on_follower=serve"});
        cluster_ = std::make_unique<test::real_cluster>(3, settings);
        cluster_->use_groups(groups_);
        observers_.clear();
        for (int const node : {1, 2, 3})
            observers_.push_back(std::make_unique<test::sql_client>(cluster_->connection(node)));
    }
    void restart() {
        last_words_ = cluster_ ? cluster_->log(1) + cluster_->log(2) + cluster_->log(3) : phantomd_->log();
        phantomd_.reset();
        cluster_.reset();
        ++restarts_;
        start_subject();
    }

    int const groups_;
    std::atomic<int> connections_{0};
    std::unique_ptr<test::real_cluster> cluster_;
    std::vector<std::unique_ptr<test::sql_client>> observers_;
    test::temporary_folder folder_;
    int restarts_ = 0;
    std::string last_words_;
    std::unique_ptr<test::phantomd_server> phantomd_;
    std::unique_ptr<test::phantomd_server> peer_;
    server_pair pair_;
};

}  // namespace phantomdb::compare
